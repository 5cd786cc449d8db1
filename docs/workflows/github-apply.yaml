# Applies approved plans after a merge. Copy this file to .github/workflows/apply.yaml.
# docs/pull-requests.md explains it.
#
# It needs an environment `etcd` that only the branch main can deploy to, with the secret
# APPLY_KUBECONFIG: a kubeconfig for the identity in deploy/apply.yaml.
#
# To resume after a failure, run the failed job again.
name: etcd apply

on:
  push:
    branches: [main]
    paths: ["stacks/**"]

permissions: {}

# One run at a time, and every run gets its turn. `queue` works on github.com since May 2026. Where
# it does not, remove it. A third run then cancels the second: run that one again, because each run
# applies the pull requests that started it.
concurrency:
  group: etcdctl-stack-apply
  cancel-in-progress: false
  queue: max

jobs:
  apply:
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    environment: etcd
    permissions:
      contents: read
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: OWNER/etcdctl-stack@0000000000000000000000000000000000000000 # v0.1.0
        with:
          command: apply
          # A snapshot that stays on the runner is deleted with it.
          strict-snapshot: true
          kubeconfig: ${{ secrets.APPLY_KUBECONFIG }}
          sha256: "SHA256-OF-x86_64-unknown-linux-musl"
