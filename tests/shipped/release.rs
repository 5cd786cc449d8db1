//! Tests the scripts in `tools/release/` by packaging the binary under test and installing it from a
//! local folder.

use std::{
    fs,
    path::Path,
    process::{Command, Output},
};

use etcdctl_stack::{stack::parse_and_check, value::version::Version};
use serde_json::Value;

const PROJECT: &str = env!("CARGO_MANIFEST_DIR");
const COMMIT: &str = "0123456789abcdef0123456789abcdef01234567";

fn shell(dir: &Path, script: &str) -> Output {
    let mut bash = Command::new("bash");
    bash.args(["-ec", script]).current_dir(dir).env("PROJECT", PROJECT).env("COMMIT", COMMIT);
    bash.env("TOOL", env!("CARGO_BIN_EXE_etcdctl-stack")).output().expect("bash is there")
}

#[track_caller]
fn succeeds(dir: &Path, script: &str) -> String {
    let output = shell(dir, script);
    assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// A folder with a release in `dist`. Its program calls the binary, which would take long to compress.
fn released() -> tempfile::TempDir {
    let dir = tempfile::tempdir().expect("a folder");
    let script = r#"
        mkdir dist
        for target in {x86_64,aarch64}-{unknown-linux-musl,apple-darwin}; do
          printf '#!/bin/sh\n# %s\nexec "$TOOL" "$@"\n' "$target" > program
          chmod +x program
          "$PROJECT/tools/release/pack" "dist/etcdctl-stack-$target.tar.gz" ./program
        done
        "$PROJECT/tools/release/manifests" dist Acme/stack "$COMMIT" > notes.md"#;
    succeeds(dir.path(), script);
    dir
}

const INSTALL: &str = r#"RELEASE="file://$PWD/dist" PREFIX="$PWD/my prefix" sh < dist/install.sh"#;

#[test]
fn installer_installs_the_binary_with_its_manual_and_shell_completions() {
    let dir = released();
    succeeds(dir.path(), INSTALL);
    let prefix = dir.path().join("my prefix");
    let version = succeeds(&prefix, "bin/etcdctl-stack --version");
    assert_eq!(version, concat!("etcdctl-stack ", env!("CARGO_PKG_VERSION"), "\n"));
    succeeds(&prefix, "grep -q expect share/man/man1/etcdctl-stack-apply.1");
    succeeds(&prefix, ". share/bash-completion/completions/etcdctl-stack; complete -p etcdctl-stack");
}

#[test]
fn installer_rejects_a_modified_archive_or_a_missing_checksum() {
    let dir = released();
    for (damage, reason) in [
        ("for archive in dist/*.gz; do echo >> $archive; done", "but should be"),
        (": > dist/SHA256SUMS", "lists no checksum"),
        ("rm dist/*.gz", "cannot download"),
    ] {
        let output = shell(dir.path(), &format!("{damage}; {INSTALL}"));
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && said.contains(reason), "{damage}: {said}");
        assert!(!dir.path().join("my prefix").exists(), "{damage}");
    }
}

#[test]
fn release_manifests_list_every_archive_checksum_and_have_no_placeholders() {
    let dir = released();
    let read = |name: &str| fs::read_to_string(dir.path().join("dist").join(name)).expect("it was written");
    let left = shell(dir.path(), "grep -rIE 'OWNER/etcdctl|SHA256-OF|0{40}' dist notes.md");
    assert_eq!(String::from_utf8_lossy(&left.stdout), "");
    succeeds(dir.path(), "cd dist; sha256sum --check --strict SHA256SUMS");
    assert!(read("github-plan.yaml").contains(&format!("uses: Acme/stack@{COMMIT}")));

    let plugin: Value = serde_saphyr::from_str(&read("etcd-stack.yaml")).expect("YAML");
    let platforms = plugin["spec"]["platforms"].as_array().expect("platforms");
    assert_eq!(platforms.len(), 4);
    let files = concat!("https://github.com/Acme/stack/releases/download/v", env!("CARGO_PKG_VERSION"), "/");
    for platform in platforms {
        let [url, sum] = ["uri", "sha256"].map(|key| platform[key].as_str().expect("text"));
        let archive = url.strip_prefix(files).expect("a file of this release");
        assert!(read("SHA256SUMS").contains(&format!("{sum}  {archive}\n")), "{platform}");
        assert!(
            read("etcdctl-stack.rb").contains(&format!("url \"{url}\"\n      sha256 \"{sum}\"")),
            "{url}"
        );
    }
}

#[test]
fn newer_patch_release_of_etcd_fails_the_weekly_check() {
    let dir = tempfile::tempdir().expect("a folder");
    let check = |published: &str| {
        let go =
            format!("go() {{ echo 'go.etcd.io/etcd/server/v3 v3.5.0 v3.6.0 {published}'; }}; export -f go");
        shell(dir.path(), &format!(r#"{go}; "$PROJECT/tools/etcd-versions" check"#)).status.success()
    };
    assert!(check("v3.7.0 v3.7.100-rc.0 v3.8.0"));
    for minor in Version::MINORS {
        assert!(!check(&format!("v3.7.0 v3.{minor}.100")), "3.{minor}");
    }
    assert!(!check(""), "the list has no release of 3.7");
    assert!(crate::read(".github/workflows/advisories.yaml").contains("run: tools/etcd-versions check"));
}

#[test]
fn missing_default_etcd_image_blocks_publishing_a_release() {
    let dir = tempfile::tempdir().expect("a folder");
    let check = |missing: &str| {
        let skopeo = format!("skopeo() {{ [ \"${{*: -1}}\" != 'docker://{missing}' ]; }}; export -f skopeo");
        shell(dir.path(), &format!(r#"{skopeo}; "$PROJECT/tools/release/etcd-images""#))
    };
    assert!(check("none").status.success());
    let file = "[stack]\nname = \"a\"\nnamespace = \"a\"\n";
    let repository = parse_and_check("a.toml", file).expect("a good file").stack.image.repository;
    let newest = Version::MINORS.map(|minor| Version::newest(&format!("3.{minor}")).expect("a release"));
    let current = newest.map(|version| format!("{repository}:v{version}"));
    let older = Version::INTERMEDIATE.map(|version| format!("gcr.io/etcd-development/etcd:v{version}"));
    for image in current.iter().chain(&older) {
        let output = check(image);
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(
            !output.status.success() && said.starts_with(&format!("cannot find {image}:")),
            "{image}: {said}"
        );
    }
    let jobs = &crate::documents(".github/workflows/release.yaml")[0]["jobs"];
    assert!(crate::strings(&jobs["publish"]["needs"]).iter().any(|job| job == "etcd-images"));
}
