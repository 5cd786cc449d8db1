# Plans pull requests from forks against the recordings in state/, and writes the plans to the job's
# summary. Copy this file to .github/workflows/plan-offline.yaml. docs/pull-requests.md explains it.
#
# A pull request can edit this workflow, so never give it a secret.
name: etcd plan offline

on:
  pull_request:
  # In a merge queue, the job is skipped, which counts as passed.
  merge_group:

permissions: {}

concurrency:
  group: etcdctl-stack-plan-offline-${{ github.ref }}
  cancel-in-progress: true

jobs:
  offline:
    if: github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name != github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: OWNER/etcdctl-stack@0000000000000000000000000000000000000000 # v0.1.0
        with:
          command: plan-offline
          sha256: "SHA256-OF-x86_64-unknown-linux-musl"
