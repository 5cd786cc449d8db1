# Posts the plan of each stack as a comment on the pull request. Copy this file to
# .github/workflows/plan.yaml. docs/pull-requests.md explains it.
#
# It needs an environment `etcd-plan` that only the branch main can deploy to, with the secret
# PLAN_KUBECONFIG: a kubeconfig for the identity in deploy/plan-only.yaml and
# deploy/plan-only-members.yaml.
#
# GitHub runs this file as it is on main, and the action takes only stack files from the pull request.
# Never add a step that checks out the pull request or runs its code: that code would get root on etcd.
name: etcd plan

on:
  pull_request_target:
    branches: [main]
    # `edited` is sent when a pull request is retargeted to main.
    types: [opened, reopened, synchronize, edited]
    # If this check is required, do not add `paths:`: GitHub would wait for it forever.
  # In a merge queue, the jobs are skipped, which counts as passed. Nobody could approve a plan there,
  # and `apply` compares again after the merge.
  merge_group:

permissions: {}

concurrency:
  group: etcdctl-stack-plan-${{ github.event.pull_request.number || github.ref }}
  cancel-in-progress: true

jobs:
  # Dependabot changes no stack files. A skipped job counts as passed.
  plan:
    if: github.event_name == 'pull_request_target' && github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: etcd-plan
    permissions:
      contents: read
      pull-requests: write
    steps:
      # This checks out main, and fetches the other branches so that the action can merge the pull request.
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: OWNER/etcdctl-stack@0000000000000000000000000000000000000000 # v0.1.0
        with:
          command: plan
          kubeconfig: ${{ secrets.PLAN_KUBECONFIG }}
          sha256: "SHA256-OF-x86_64-unknown-linux-musl"

  # This job has no environment, so it sees the secrets that every branch can read.
  exposure:
    if: github.event_name == 'pull_request_target'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions: {}
    steps:
      - name: Check that no branch can read a kubeconfig
        env:
          IS_EXPOSED: ${{ secrets.PLAN_KUBECONFIG != '' || secrets.APPLY_KUBECONFIG != '' || secrets.ETCD_APP_KEY != '' }}
        run: |
          if [ "$IS_EXPOSED" = true ]; then
            echo '::error::PLAN_KUBECONFIG, APPLY_KUBECONFIG or ETCD_APP_KEY is a secret of the repository or the organization, so every branch can read it. Delete that secret, revoke its token or key, and store a new one in the environment'
            exit 1
          fi
