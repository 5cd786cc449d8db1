#!/bin/sh
# Plans, applies and checks the stacks in stacks/, in any CI system. docs/pull-requests.md explains it.
#
#   other-ci.sh plan    saves the plans in plans/. Keep that folder as an artifact.
#   other-ci.sh apply   applies exactly the plans in plans/, and fails if one of them has changed
#   other-ci.sh drift   exits with 2 if someone changed a stack by hand, or a certificate is due for renewal
#
# It needs etcdctl-stack on PATH, and KUBECONFIG. That kubeconfig gives root on etcd, so only let jobs of
# your protected default branch have it.
set -eu

# Never prompt, and do not count on a snapshot that stays on this machine.
export ESTACK_IN_AUTOMATION=1

case ${1:-} in
  plan)
    # The plan of a stack file that has since been deleted must not be applied.
    rm -rf plans
    etcdctl-stack plan stacks/ --out plans/
    ;;
  apply) etcdctl-stack apply plans/ --strict-snapshot --lock-timeout 10m ;;
  drift) etcdctl-stack plan stacks/ --drift ;;
  *)
    echo "usage: $0 plan|apply|drift" >&2
    exit 1
    ;;
esac
