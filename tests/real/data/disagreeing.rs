//! Tests conflicting records of which data directory is current, and interrupted restores that are followed
//! by a second fault.

use super::abandoning::{INTO_A_NEW_DATA_DIR, restored_until, runs};
use crate::harness::{
    changing::{bootstrapped, members},
    killing::interrupted_in,
    kubernetes::{Place, says},
    snapshots::{ALLOWED, has, saved},
    typing::{after, quoted},
};

/// A cluster whose `key` was `old` before a restore, and is `new` since.
pub fn restored(name: &str, count: usize) -> Place {
    let place = bootstrapped(name, count);
    place.etcdctl(&["put", "key", "old"]).expect(0);
    place.apply(&[&["--restore", &saved(&place)], &ALLOWED[..]].concat());
    place.etcdctl(&["put", "key", "new"]).expect(0);
    place
}

/// The command that `status` prints after this label.
pub fn advised(place: &Place, label: &str) -> String {
    after(&runs(place, "status", &[]).stdout, label)[0].to_owned()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_original_data_is_recoverable_when_the_first_pvc_is_lost_during_a_restore() {
    let (place, _) = restored_until("first", 3, INTO_A_NEW_DATA_DIR);
    place.kubectl(&["delete", "pvc", "data-first-0"]).expect(0);
    says(&runs(&place, "plan", &[]).expect(3), &["--restore previous"]);
    says(&place.types(&advised(&place, "Next: ")).expect(5), &["first-0 is lost", "has to be replaced"]);
    place.proposes_to_replace("first-0");
    // The new PVC has a static volume, which could be someone else's. So replacing the member is the last resort.
    let status = place.sees(&["first-0 finds none of its own data"]);
    place.types(&quoted(&status.stdout, "etcdctl-stack apply")[0]).expect(0);
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "new");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_offers_original_or_restored_data_despite_an_edited_stateful_set() {
    let (place, _) = restored_until("edited", 1, INTO_A_NEW_DATA_DIR);
    place.kubectl(&["delete", "configmap", "edited-journal"]).expect(0);
    place.kubectl(&["set", "image", "statefulset/edited", "etcd=registry.k8s.io/etcd:v3.5.37"]).expect(0);
    let status = runs(&place, "status", &[]);
    says(&status, &[&place.named_directory()]);
    assert!(after(&status.stdout, " 2. ")[0].contains("--take"));
    place.types(after(&status.stdout, " 1. ")[0]).expect(0);
    assert_eq!(has(&place, "key"), "new");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_partly_restored_in_memory_cluster_needs_approval_to_serve_clients() {
    let source = bootstrapped("keys", 1);
    source.etcdctl(&["put", "key", "kept"]).expect(0);
    let file = saved(&source);
    let place = Place::new("empty", "[storage]\nkind = \"memory\"\n");
    interrupted_in(&place, &["--restore", &file], "record the cluster ID");
    place.is_blocked_by("plan::needs_rollback", &["--restore", &file, "--prefix", "/none/"]);
    place.kubectl(&["delete", "configmap", "empty-journal"]).expect(0);
    place.is_blocked_by("plan::needs_rollback", &[]);
    place.types(&quoted(&runs(&place, "status", &[]).stdout, "etcdctl-stack apply")[0]).expect(0);
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "kept");
    assert!(!place.get("service", "empty-peer").to_string().contains("missing-keys"));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_readopting_a_restored_stack_requires_its_active_data_directory() {
    let place = restored("again", 1);
    let data_dir = place.get("configmap", "again-bootstrap")["data"]["data-folder"].clone();
    runs(&place, "release", &["--auto-approve"]).expect(0);
    let selector = &place.get("statefulset", "again")["spec"]["selector"]["matchLabels"];
    let labels = selector.to_string().replace(':', "=");
    let inherited = format!("{}[inherited]\nlabels = {labels}\n", members(1));
    place.write(&format!("{inherited}data_dir = \"other\"\n"));
    says(
        &runs(&place, "plan", &[]).expect(3),
        &["etcdctl-stack/folders", data_dir.as_str().expect("a name")],
    );
    place.write(&format!("{inherited}data_dir = {data_dir}\n"));
    let refused = runs(&place, "plan", &[]).expect(3);
    let adoptions = after(&refused.stdout, " --adopt ").into_iter().flat_map(|object| ["--adopt", object]);
    let flags: Vec<&str> = adoptions.chain(["--allow-downtime"]).collect();
    runs(&place, "apply", &flags).expect(0);
    assert_eq!(has(&place, "key"), "new");
}
