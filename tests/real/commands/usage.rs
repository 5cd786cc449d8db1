//! Tests `usage` and the advice that leads to it, on a database that one application has filled with old revisions.

use std::{fs, os::unix::process::ExitStatusExt as _, process::Stdio};

use serde_json::json;

use crate::harness::{
    kubernetes::{Ended, Place, says, signal},
    typing::quoted,
};

const VALUE_BYTES: u64 = 500_000;
/// A key whose prefix has to be escaped and quoted.
const KEY: &str = "/jobs $(x)`/state";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_usage_names_the_prefix_that_fills_the_database_and_leaves_no_snapshot() {
    let place = Place::applied("usage", "[cluster]\nmembers = 3\n[etcd]\nquota = \"64Mi\"\n");
    place.etcdctl(&["put", "/web/a", "a-secret-value"]).expect(0);
    let script = format!(
        "while head -c {VALUE_BYTES} /dev/zero | etcdctl --command-timeout=60s put \"$0\"; do :; done"
    );
    says(&place.tool("connect", &["--", "sh", "-c", &script, KEY]), &["database space exceeded"]);
    let writes =
        place.etcdctl(&["get", KEY, "--keys-only", "-w", "json"]).expect(0).json()["kvs"][0]["version"]
            .as_u64();
    let old_revisions = writes.expect("a version") - 1;

    let status = place.sees(&["NOSPACE", "Next: `etcdctl-stack usage", "Last resort"]);
    let advice = status.stdout.split_once("Next:").expect("advice").1;
    let shown = place.types(&quoted(advice, "etcdctl-stack usage")[0]).expect(0);
    assert!(!shown.stdout.contains("a-secret-value"));

    let (_, descend) = shown.stdout.split_once("largest prefix:  ").expect("a suggestion");
    let inside = place.types(&format!("{} --json", descend.lines().next().expect("a line"))).expect(0).json();
    let bytes = KEY.len() as u64 + VALUE_BYTES;
    let total = json!({ "keys": 1, "live_bytes": bytes, "old_revisions": old_revisions, "old_bytes": old_revisions * bytes });
    assert_eq!((&inside["prefix"], &inside["total"]), (&json!(r"/jobs\x20$(x)\x60/"), &total));
    assert_eq!(inside["largest_keys"][0]["name"], r"/jobs\x20$(x)\x60/state");

    leaves_no_file_when_it_is_stopped(&place);

    place.types(&quoted(advice, "etcdctl-stack apply")[0]).expect(0);
    place.etcdctl(&["put", "/web/b", "1"]).expect(0);
    assert_eq!(place.tool("usage", &["--json"]).expect(0).json()["total"]["old_revisions"], 0);
}

fn leaves_no_file_when_it_is_stopped(place: &Place) {
    let dir = tempfile::tempdir().expect("a folder");
    for name in ["INT", "KILL"] {
        let mut command = place.command("usage", &[]);
        command.env("ESTACK_SNAPSHOT_DIR", dir.path()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("it starts");
        let descriptors = format!("/proc/{}/fd", child.id());
        let has_snapshot_open = || {
            let mut open = fs::read_dir(&descriptors).expect("it runs").flatten();
            open.any(|file| {
                fs::read_link(file.path()).is_ok_and(|path| path.starts_with(dir.path()))
                    && fs::metadata(file.path()).is_ok_and(|found| found.is_file() && found.len() > 0)
            })
        };
        while !has_snapshot_open() {
            assert!(child.try_wait().expect("our own child").is_none(), "it has ended before its download");
            std::thread::sleep(std::time::Duration::from_millis(2));
        }
        signal(&child, &format!("-{name}"));
        let output = child.wait_with_output().expect("it ends");
        if name == "INT" {
            Ended::of(output).expect(130);
        } else {
            assert_eq!(output.status.signal(), Some(9));
        }
        assert_eq!(dir.path().read_dir().expect("a folder").count(), 0);
    }
}
