class EtcdctlStack < Formula
  desc "Provision etcd clusters on Kubernetes from a TOML stack file"
  homepage "https://github.com/OWNER/etcdctl-stack"
  version "0.1.0"
  license "Apache-2.0"

  on_macos do
    on_arm do
      url "https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-aarch64-apple-darwin.tar.gz"
      sha256 "SHA256-OF-aarch64-apple-darwin"
    end
    on_intel do
      url "https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-apple-darwin.tar.gz"
      sha256 "SHA256-OF-x86_64-apple-darwin"
    end
  end

  on_linux do
    on_arm do
      url "https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-aarch64-unknown-linux-musl.tar.gz"
      sha256 "SHA256-OF-aarch64-unknown-linux-musl"
    end
    on_intel do
      url "https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-unknown-linux-musl.tar.gz"
      sha256 "SHA256-OF-x86_64-unknown-linux-musl"
    end
  end

  def install
    bin.install "etcdctl-stack"
    man1.install Dir["man/*.1"]
    bash_completion.install "completions/etcdctl-stack.bash" => "etcdctl-stack"
    zsh_completion.install "completions/etcdctl-stack.zsh" => "_etcdctl-stack"
    fish_completion.install "completions/etcdctl-stack.fish"
  end

  test do
    system bin/"etcdctl-stack", "init", "orders.toml"
    system bin/"etcdctl-stack", "check", "orders.toml"
  end
end
