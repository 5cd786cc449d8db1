# Publishes a release for each tag such as v0.2.0: archives, checksums, SBOMs, an image for both
# processors, the Helm chart, signed build provenance for each, and the manual.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/ci.yaml
    permissions:
      contents: read

  build:
    strategy:
      matrix:
        include:
          - runner: ubuntu-24.04
            targets: x86_64-unknown-linux-musl aarch64-unknown-linux-musl
          - runner: macos-15
            targets: aarch64-apple-darwin x86_64-apple-darwin
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: The tag names the version in Cargo.toml
        env:
          TAG: ${{ github.ref_name }}
        run: grep -qx "version = \"${TAG#v}\"" Cargo.toml
      - name: The manual describes a published tool
        run: tools/release/check-manual
      - name: Install the Rust that the tests use
        run: |
          rust=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$rust" --profile minimal
          rustup default "$rust"
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - name: Install QEMU, to run the arm64 binary
        if: runner.os == 'Linux'
        run: sudo apt-get update -qq && sudo apt-get install -y -qq qemu-user-static
      - name: Build
        env:
          TARGETS: ${{ matrix.targets }}
          ETCDCTL_STACK_RUNBOOK: ${{ github.server_url }}/${{ github.repository }}/blob/HEAD/docs/alerts.md
        run: |
          read -ra targets <<< "$TARGETS"
          tools/release/build "${targets[@]}"
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: ${{ matrix.runner }}
          path: dist/
          if-no-files-found: error

  etcd-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: The default images of etcd exist
        run: tools/release/etcd-images

  publish:
    needs: [test, build, etcd-images]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: dist
          merge-multiple: true
      - name: Add the installer, manifests and checksums
        run: tools/release/manifests dist "$GITHUB_REPOSITORY" "$GITHUB_SHA" > "$RUNNER_TEMP/notes.md"
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-checksums: dist/SHA256SUMS
      - name: Push the image
        env:
          TOKEN: ${{ github.token }}
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}"
          docker login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<< "$TOKEN"
          for processor in x86_64 aarch64; do
            skopeo copy "docker-archive:dist/image-$processor.tar" "docker://$image-$processor"
          done
          docker manifest create "$image" "$image-x86_64" "$image-aarch64"
          docker manifest push "$image"
      - name: Push the chart, with that image as its default
        env:
          TOKEN: ${{ github.token }}
        run: |
          repository="ghcr.io/${GITHUB_REPOSITORY,,}" version=${GITHUB_REF_NAME#v}
          sed -i "s|^  image: \"\"$|  image: $repository:$version|" deploy/chart/values.yaml
          helm lint --strict deploy/chart
          helm package deploy/chart --destination "$RUNNER_TEMP"
          helm registry login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<< "$TOKEN"
          helm push "$RUNNER_TEMP/etcd-$version.tgz" "oci://$repository/charts"
      - name: Find the digests of both
        id: pushed
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          for pair in "image=$image" "chart=$image/charts/etcd"; do
            sum=$(skopeo inspect --raw "docker://${pair#*=}:${GITHUB_REF_NAME#v}" | sha256sum)
            printf '%s\n' "$pair" "${pair%%=*}_digest=sha256:${sum%% *}" >> "$GITHUB_OUTPUT"
          done
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ steps.pushed.outputs.image }}
          subject-digest: ${{ steps.pushed.outputs.image_digest }}
          push-to-registry: true
          create-storage-record: false
      - uses: actions/attest-build-provenance@a2bbfa25375fe432b6a289bc6b6cd05ecd0c4c32 # v4.1.0
        with:
          subject-name: ${{ steps.pushed.outputs.chart }}
          subject-digest: ${{ steps.pushed.outputs.chart_digest }}
          push-to-registry: true
          create-storage-record: false
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file "$RUNNER_TEMP/notes.md" dist/*

  manual:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      - name: Build the manual
        run: tools/manual "$RUNNER_TEMP/manual" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME"
      - name: Replace the branch gh-pages with it
        working-directory: ${{ runner.temp }}/manual
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh auth setup-git
          git init --initial-branch gh-pages
          git add --all
          git -c "user.name=$GITHUB_ACTOR" -c "user.email=$GITHUB_ACTOR@users.noreply.github.com" commit --message "Manual of $GITHUB_REF_NAME"
          git push --force "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" gh-pages

  # On a runner that has never logged in. An organisation's first packages are private: see releasing.md.
  pull:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - name: Anyone can pull the image and the chart
        run: |
          repository="ghcr.io/${GITHUB_REPOSITORY,,}" version=${GITHUB_REF_NAME#v}
          docker run --rm "$repository:$version" --version
          helm pull "oci://$repository/charts/etcd" --version "$version"
