# Fails if someone changed a stack by hand, so that you get notified. Copy this file to
# .github/workflows/drift.yaml. docs/pull-requests.md explains it.
#
# It needs an environment `etcd-plan` that only the branch main can deploy to, with the secret
# PLAN_KUBECONFIG: a kubeconfig for the identity in deploy/plan-only.yaml and
# deploy/plan-only-members.yaml.
name: etcd drift

on:
  schedule:
    - cron: "17 5 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: etcdctl-stack-drift
  cancel-in-progress: true

jobs:
  drift:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: etcd-plan
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: OWNER/etcdctl-stack@0000000000000000000000000000000000000000 # v0.1.0
        with:
          command: drift
          kubeconfig: ${{ secrets.PLAN_KUBECONFIG }}
          sha256: "SHA256-OF-x86_64-unknown-linux-musl"
