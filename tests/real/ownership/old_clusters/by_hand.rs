//! Tests adopting clusters whose etcd options cannot all be read from the StatefulSet.

use std::{fs, path::PathBuf};

use super::{described, printed::serves};
use crate::harness::{
    kubernetes::{Place, kubectl, says, wait_until},
    typing::quoted,
};

const MANIFEST: &str = include_str!("by-hand.yaml");
const ADOPT: [&str; 2] = ["--adopt", "StatefulSet/locks"];

/// The manifest with these replacements, in a file.
fn manifest(place: &Place, changes: &[(&str, &str)]) -> PathBuf {
    let text = changes.iter().fold(MANIFEST.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    });
    place.write_file("by-hand.yaml", text)
}

fn running(changes: &[(&str, &str)]) -> Place {
    let place = Place::with_namespace("locks", "");
    place.kubectl(&["apply", "-f", &manifest(&place, changes).to_string_lossy()]).expect(0);
    serves(&place, 1);
    place.etcdctl(&["put", "lock", "mine"]).expect(0);
    place
}

/// The stack file has the folder of the log, and is refused without it.
#[track_caller]
fn keeps_the_wal_dir(place: &Place) {
    let text = fs::read_to_string(&place.file).expect("a stack file");
    place.tool("plan", &[&ADOPT[..], &["--allow-downtime"]].concat()).expect(0);
    fs::write(&place.file, text.replace("\nwal_dir = \"log\"", "\n")).expect("a writable file");
    let refusal = place.is_blocked_by("plan::adopt_cluster", &ADOPT);
    assert!(refusal.to_string().contains("/volume/log"), "{refusal:#}");
}

/// Its ConfigMap no longer has the folder, but the member still uses it.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_detects_a_wal_dir_that_was_since_removed_from_the_config_map() {
    let place = running(&[("  MAX_TXN_OPS:", "  WAL_DIR: /volume/log\n  MAX_TXN_OPS:")]);
    let remove = r#"--patch=[{ "op": "remove", "path": "/data/WAL_DIR" }]"#;
    place.kubectl(&["patch", "configmap", "settings", "--type=json", remove]).expect(0);
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    for line in ["max-txn-ops = \"100\"", "accept_plain = true", "--cors: its value comes from a Secret"] {
        assert!(text.contains(line) && !text.contains("open-sesame"), "{line}\n{text}");
    }
    keeps_the_wal_dir(&place);
}

/// The script and the file that it writes could as well be inside the image.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_detects_a_wal_dir_in_a_generated_config_file() {
    let script = r#"[sh, -c, 'printf "%s\n" "name: locks-0" "data-dir: /volume/data" "wal-dir: /volume/log"
            "listen-client-urls: http://0.0.0.0:2379" "advertise-client-urls: http://locks-0.locks:2379"
            "listen-peer-urls: http://0.0.0.0:2380" "initial-advertise-peer-urls: http://locks-0.locks:2380"
            "max-txn-ops: 200" > etcd.yaml; ETCD_CONFIG_FILE=etcd.yaml exec etcd']"#;
    let place = running(&[
        ("registry.k8s.io/etcd:v3.6.18", "localhost/old-etcd:3.4"),
        ("[etcd, --name=locks-0, --data-dir=/volume/data]", script),
    ]);
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    assert!(text.contains("max-txn-ops = \"200\"") && text.contains("data_dir = \"data\""), "{text}");
    keeps_the_wal_dir(&place);
}

/// At this level, the log does not show the start: as if it had been rotated.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_member_without_a_shell_is_adopted_after_adding_a_debug_container() {
    let place = running(&[("  MAX_TXN_OPS:", "  LOG_LEVEL: warn\n  MAX_TXN_OPS:")]);
    fs::remove_file(&place.file).expect("a file of this test");
    let from = format!("{}/locks", place.namespace);
    let refused = place.tool("init", &["--from", &from]).expect(1);
    says(&refused, &["`ConfigMap/settings`"]);
    let advice = refused.stderr.split('`').find_map(|part| part.strip_prefix("kubectl")).expect("a command");
    let advice = advice.replace("busybox", "localhost/old-etcd:3.4");
    kubectl(&advice.split_whitespace().collect::<Vec<_>>()).expect(0);
    wait_until("the member can be asked", 40, || place.tool("init", &["--from", &from]).code == 0);
    place.tool("apply", &[&ADOPT[..], &["--auto-approve", "--allow-downtime"]].concat()).expect(0);
    says(&place.etcdctl(&["get", "lock"]).expect(0), &["mine"]);
    assert!(place.get("pod", "locks-0").to_string().contains("--max-txn-ops=100"));
}

/// Without `--data-dir`, etcd writes beside its volume, and the stack file cannot change that.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_is_blocked_when_the_data_directory_is_not_on_the_volume() {
    let place = running(&[(", --data-dir=/volume/data", "")]);
    let pods = place.pods();
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    fs::write(&place.file, text.replace("[inherited]\n", "[inherited]\ndata_dir = \".\"\n")).expect("a file");
    let adopts =
        || place.tool("apply", &[&ADOPT[..], &["--auto-approve", "--allow-downtime"]].concat()).expect(3);
    let unknown = adopts();
    println!("{}", unknown.stdout);
    says(&unknown, &["plan::adopt_cluster", "`locks-0.etcd`", "--move-in"]);
    for advice in quoted(&unknown.stdout, "kubectl") {
        place.types(&advice.replace("busybox", "localhost/old-etcd:3.4")).expect(0);
    }
    wait_until("the member can be asked", 40, || !adopts().stdout.contains("relative path"));
    println!("{}", adopts().stdout);
    says(&adopts(), &["plan::adopt_cluster", "/locks-0.etcd`", "--move-in"]);
    assert_eq!(place.pods(), pods);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_detects_the_default_data_directory_on_the_volume() {
    let place = running(&[(", --data-dir=/volume/data]", "]\n          workingDir: /volume")]);
    described(&place);
    place.tool("apply", &[&ADOPT[..], &["--auto-approve", "--allow-downtime"]].concat()).expect(0);
    says(&place.etcdctl(&["get", "lock"]).expect(0), &["mine"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_of_host_path_data_is_blocked_and_suggests_move_in() {
    let (_, templates) = MANIFEST.split_once("  volumeClaimTemplates:").expect("claims come last");
    let dir = format!("/tmp/locks-{}", std::process::id());
    let volume = format!("      volumes: [{{ name: volume, hostPath: {{ path: {dir} }} }}]\n");
    let place = running(&[(&format!("  volumeClaimTemplates:{templates}"), &volume)]);
    described(&place);
    let refused = place.tool("plan", &ADOPT).expect(3);
    println!("{}", refused.stdout);
    says(&refused, &["plan::adopt_cluster", &dir, "--move-in"]);
}
