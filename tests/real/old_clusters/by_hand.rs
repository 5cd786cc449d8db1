//! A cluster from a manifest whose StatefulSet does not show etcd's options, and which may be part of a
//! larger Helm release.

use std::{fs, path::PathBuf};

use super::{described, helm, install};
use crate::kubernetes::{Ended, Place, kubectl, says, wait_until};

const MANIFEST: &str = include_str!("by-hand.yaml");
const ADOPT: [&str; 2] = ["--adopt", "StatefulSet/locks"];
const SEPARATE_LOG: &str = "its write-ahead log is in a separate folder, `/volume/log`";

/// The manifest with these replacements, in a file.
fn manifest(place: &Place, changes: &[(&str, &str)]) -> PathBuf {
    let text = changes.iter().fold(MANIFEST.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replace(old, new)
    });
    let file = place.file.with_file_name("by-hand.yaml");
    fs::write(&file, text).expect("a writable folder");
    file
}

fn running(changes: &[(&str, &str)]) -> Place {
    let place = Place::new("locks", "");
    kubectl(&["create", "namespace", &place.namespace]).expect(0);
    place.kubectl(&["apply", "-f", &manifest(&place, changes).to_string_lossy()]).expect(0);
    wait_until("the member serves", 90, || place.etcdctl(&["put", "lock", "mine"]).code == 0);
    place
}

fn plan(place: &Place) -> Ended {
    place.tool("plan", &ADOPT)
}

/// Its ConfigMap no longer has the folder, but the member still uses it.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn a_log_folder_from_a_config_map_stops_the_adoption_even_after_an_edit() {
    let place = running(&[("  MAX_TXN_OPS:", "  WAL_DIR: /volume/log\n  MAX_TXN_OPS:")]);
    let remove = r#"--patch=[{ "op": "remove", "path": "/data/WAL_DIR" }]"#;
    place.kubectl(&["patch", "configmap", "settings", "--type=json", remove]).expect(0);
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    for line in ["max-txn-ops = \"100\"", "accept_plain = true", "--cors: its value comes from a Secret"] {
        assert!(text.contains(line) && !text.contains("open-sesame"), "{line}\n{text}");
    }
    says(&plan(&place).expect(3), &[SEPARATE_LOG]);
}

/// The script and the file that it writes could as well be inside the image.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn a_log_folder_from_a_file_that_a_script_writes_stops_the_adoption() {
    let script = r#"[sh, -c, 'printf "%s\n" "name: locks-0" "data-dir: /volume/data" "wal-dir: /volume/log"
            "listen-client-urls: http://0.0.0.0:2379" "advertise-client-urls: http://locks-0.locks:2379"
            "listen-peer-urls: http://0.0.0.0:2380" "initial-advertise-peer-urls: http://locks-0.locks:2380"
            "max-txn-ops: 200" > etcd.yaml; ETCD_CONFIG_FILE=etcd.yaml exec etcd']"#;
    let place = running(&[
        ("registry.k8s.io/etcd:v3.6.16", "localhost/old-etcd:3.4"),
        ("[etcd, --name=locks-0, --data-dir=/volume/data]", script),
    ]);
    described(&place);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    assert!(text.contains("max-txn-ops = \"200\"") && text.contains("data_dir = \"data\""), "{text}");
    says(&plan(&place).expect(3), &[SEPARATE_LOG]);
}

/// At this level, the log does not show the start: as if it had been rotated.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn a_member_that_cannot_be_asked_is_adopted_once_it_has_a_debug_container() {
    let place = running(&[("  MAX_TXN_OPS:", "  LOG_LEVEL: warn\n  MAX_TXN_OPS:")]);
    fs::remove_file(&place.file).expect("a file of this test");
    let from = format!("{}/locks", place.namespace);
    let refused = place.tool("init", &["--from", &from]).expect(1);
    says(&refused, &["`ConfigMap/settings` may set some", "its image has no shell"]);
    let advice = refused.stderr.split('`').find_map(|part| part.strip_prefix("kubectl")).expect("a command");
    let advice = advice.replace("busybox", "localhost/old-etcd:3.4");
    kubectl(&advice.split_whitespace().collect::<Vec<_>>()).expect(0);
    wait_until("the member can be asked", 40, || place.tool("init", &["--from", &from]).code == 0);
    place.tool("apply", &[&ADOPT[..], &["--auto-approve", "--allow-downtime"]].concat()).expect(0);
    says(&place.etcdctl(&["get", "lock"]).expect(0), &["mine"]);
    assert!(place.get("pod", "locks-0").to_string().contains("--max-txn-ops=100"));
}

/// The release runs another program too, so etcd is taken out of it, and it is not set aside.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn a_release_that_is_rolled_back_and_upgraded_does_not_delete_an_adopted_cluster() {
    let place = Place::new("locks", "");
    kubectl(&["create", "namespace", &place.namespace]).expect(0);
    let kept = "metadata: { name: locks, annotations: { helm.sh/resource-policy: keep } }";
    install(&place, &manifest(&place, &[("metadata: { name: locks }", kept)]));
    wait_until("the member serves", 90, || place.etcdctl(&["put", "lock", "mine"]).code == 0);
    let chart = place.file.with_file_name("chart");
    let (settings, _) = MANIFEST.split_once("---\napiVersion: v1\nkind: Service").expect("a Service");
    fs::write(chart.join("templates/all.yaml"), settings).expect("a writable file");
    let upgrade = || helm(&place, &["upgrade", "orders", &chart.to_string_lossy()]).expect(0);
    upgrade();
    place.kubectl(&["annotate", "statefulset", "locks", "meta.helm.sh/release-name-"]).expect(0);
    described(&place);
    place.tool("apply", &[&ADOPT[..], &["--auto-approve", "--allow-downtime"]].concat()).expect(0);
    // It fails, but leaves a revision that lists etcd.
    helm(&place, &["rollback", "orders", "1"]);
    upgrade();
    place.kubectl(&["get", "statefulset/locks", "service/locks"]).expect(0);
    says(&place.tool("plan", &[]).expect(0), &["No changes"]);
}
