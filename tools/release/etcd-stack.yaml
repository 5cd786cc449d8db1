apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: etcd-stack
spec:
  version: v0.1.0
  homepage: https://github.com/OWNER/etcdctl-stack
  shortDescription: Provision etcd clusters from a TOML stack file
  description: |
    Plans and applies etcd clusters: shows what would change in Kubernetes and
    in etcd, in what order, and how many members can be lost at every step.
  caveats: |
    Where the help or a plan says `etcdctl-stack`, type `kubectl etcd-stack`.
  platforms:
    - selector:
        matchLabels: {os: darwin, arch: arm64}
      uri: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-aarch64-apple-darwin.tar.gz
      sha256: "SHA256-OF-aarch64-apple-darwin"
      bin: etcdctl-stack
    - selector:
        matchLabels: {os: darwin, arch: amd64}
      uri: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-apple-darwin.tar.gz
      sha256: "SHA256-OF-x86_64-apple-darwin"
      bin: etcdctl-stack
    - selector:
        matchLabels: {os: linux, arch: arm64}
      uri: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-aarch64-unknown-linux-musl.tar.gz
      sha256: "SHA256-OF-aarch64-unknown-linux-musl"
      bin: etcdctl-stack
    - selector:
        matchLabels: {os: linux, arch: amd64}
      uri: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-unknown-linux-musl.tar.gz
      sha256: "SHA256-OF-x86_64-unknown-linux-musl"
      bin: etcdctl-stack
