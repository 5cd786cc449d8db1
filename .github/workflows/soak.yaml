# The long tests, one job for each part. `tests/run list soak` names them.
name: Soak

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: tests/run list soak | jq -nrR '"names=\([inputs | split(" ")[0]])"' >> "$GITHUB_OUTPUT"

  soak:
    name: ${{ matrix.part }}
    needs: parts
    runs-on: ubuntu-24.04
    # 45 minutes for the part, and the rest to build what it needs.
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Earlier releases are built from their commits.
          fetch-depth: 0
      - name: Make room for full databases
        if: matrix.part == 'soak-quota'
        run: sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /usr/share/swift /opt/hostedtoolcache/CodeQL
      - uses: ./.github/actions/tools
      # The tests start a Kubernetes of their own, as root.
      - name: Test
        env:
          PART: ${{ matrix.part }}
        run: sudo env "PATH=$PATH" "HOME=$HOME" tests/run "$PART"
