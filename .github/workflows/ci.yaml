name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # Together, these jobs run what .ci/run runs.
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    # Enough for a job without a cache.
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: lint, command: make lint }
          - { name: promises, command: make test }
          - { name: local, command: tests/run rest-local }
          - { name: servers, command: tests/run rest-servers }
    env:
      CARGO_INCREMENTAL: "0"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      # Rust's libraries, the test servers and the linters. The scripts rebuild whatever is out of date.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/etcdctl-stack
          key: ${{ matrix.name }}-${{ hashFiles('Cargo.*', 'tests/lint', 'tests/cluster/build', 'tests/cluster/common', 'tests/cluster/programs/**') }}
      # The tests start a Kubernetes of their own, as root.
      - name: Run
        env:
          COMMAND: ${{ matrix.command }}
        run: |
          sudo --preserve-env=CARGO_INCREMENTAL env "PATH=$PATH" "HOME=$HOME" \
            "CARGO_TARGET_DIR=$HOME/.cache/etcdctl-stack/target" bash -c "$COMMAND"
      - name: Let the cache read what root has built
        run: sudo chown -R "$USER" ~/.cargo ~/.cache/etcdctl-stack
