#!/bin/sh
# Installs a release of etcdctl-stack, with its man pages and completions.
#
#   PREFIX    where to install it: /usr/local for root, and ~/.local for everyone else
#   SHA256    the checksum that the archive must have; by default, the one that the release lists
#   RELEASE   the URL of the release's files, such as that of a mirror
#
# The copy of this script in a release has that release's URL filled in.
set -eu

fail() {
  echo "etcdctl-stack was not installed: $*" >&2
  exit 1
}

download() {
  curl --fail --silent --show-error --location --retry 3 --output "$work/$1" "$release/$1" ||
    fail "cannot download $release/$1"
}

# put FILE PATH: renamed into place, so that a running program or a full disk leaves the old file intact.
put() {
  if ! { mkdir -p "$prefix/${2%/*}" && cp "$1" "$prefix/$2.new" && mv -f "$prefix/$2.new" "$prefix/$2"; }; then
    rm -f "$prefix/$2.new"
    fail "cannot write to $prefix; set PREFIX to another folder"
  fi
}

# In a function, so that a download that was cut short runs nothing.
main() {
  release=${RELEASE:-https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0}
  if [ "$(id -u)" = 0 ]; then prefix=${PREFIX:-/usr/local}; else prefix=${PREFIX:-$HOME/.local}; fi
  case $release in */OWNER/*) fail "use the install.sh of a release, or set RELEASE to the URL of its files" ;; esac
  case $(uname -sm) in
    'Linux x86_64') target=x86_64-unknown-linux-musl ;;
    'Linux aarch64') target=aarch64-unknown-linux-musl ;;
    'Darwin x86_64') target=x86_64-apple-darwin ;;
    'Darwin arm64') target=aarch64-apple-darwin ;;
    *) fail "there is no binary for $(uname -sm); build one with cargo install" ;;
  esac
  command -v curl > /dev/null || fail "install curl first"
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT TERM

  archive=etcdctl-stack-$target.tar.gz
  download "$archive"
  expected=${SHA256:-}
  if [ -z "$expected" ]; then
    download SHA256SUMS
    expected=$(awk -v file="$archive" '$2 == file { print $1 }' "$work/SHA256SUMS")
  fi
  [ -n "$expected" ] || fail "the release lists no checksum for $archive"
  found=$({ sha256sum 2> /dev/null || shasum -a 256; } < "$work/$archive" | cut -d' ' -f1)
  [ "$found" = "$expected" ] || fail "the checksum of $archive is $found, but should be $expected"

  tar -xzf "$work/$archive" -C "$work"
  for page in "$work"/man/*.1; do put "$page" "share/man/man1/${page##*/}"; done
  put "$work/completions/etcdctl-stack.bash" share/bash-completion/completions/etcdctl-stack
  put "$work/completions/etcdctl-stack.zsh" share/zsh/site-functions/_etcdctl-stack
  put "$work/completions/etcdctl-stack.fish" share/fish/vendor_completions.d/etcdctl-stack.fish
  put "$work/etcdctl-stack" bin/etcdctl-stack
  echo "Installed $prefix/bin/etcdctl-stack"
  case :$PATH: in
    *":$prefix/bin:"*) ;;
    *) echo "Add $prefix/bin to your PATH." ;;
  esac
}

main
