# The demo on kind, with the official image of etcd. The other tests build their own.
name: Kind

on:
  schedule:
    - cron: "43 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  demo:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - run: kind create cluster --config tests/kind.yaml --wait 5m
      - run: kubectl wait nodes --all --for=condition=Ready --timeout=5m
      - run: make demo "KUBECONFIG=$HOME/.kube/config"
