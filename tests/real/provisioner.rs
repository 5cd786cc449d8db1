//! Tests stacks whose volumes come from Rancher's local-path-provisioner, as in kind and k3s. Each test installs the
//! provisioner, so these tests run one at a time.

use std::process::Command;

use serde_json::json;

use crate::{
    commands::examples::follow_the_tutorial,
    harness::{
        changing::members,
        identities::Identity,
        kubernetes::{Place, kubectl, says, wait_until},
        load::Load,
        own_cluster::own,
        s3::IMAGE,
        script::Script,
        snapshots::{ALLOWED, has},
    },
};

const STORAGE: &str = "[storage]\nclass = \"local-path\"\n";

/// Runs the provisioner. Call this before creating any `Place`, so that it is still there to delete the volumes.
///
/// Returns `None` on a cluster that is not the tests' own.
fn install_provisioner() -> Option<Script> {
    let program = own("CLUSTER_LOCAL_PATH", "a provisioner")?;
    let (script, first_line) = Script::start(&mut Command::new(program));
    assert_eq!(first_line, "ready");
    Some(script)
}

fn volume_of(place: &Place, pvc: &str) -> String {
    place.kubectl(&["get", "pvc", pvc, "-o", "jsonpath={.spec.volumeName}"]).stdout
}

#[track_caller]
fn wait_until_deleted(volume: &str) {
    assert!(volume.starts_with("pvc-"), "`{volume}` is not from a provisioner");
    wait_until("the provisioner has deleted the volume", 120, || {
        kubectl(&["get", "pv", volume, "--ignore-not-found"]).expect(0).stdout.is_empty()
    });
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_tutorial_works_with_provisioned_volumes() {
    let Some(_provisioner) = install_provisioner() else { return };
    follow_the_tutorial(STORAGE);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_are_added_and_removed_with_provisioned_volumes() {
    let Some(_provisioner) = install_provisioner() else { return };
    let file = |count: usize| format!("{}{STORAGE}on_scale_down = 'delete'\n", members(count));
    let place = Place::applied("orders", &file(3));
    let load = Load::start(&place);
    place.write(&file(4));
    place.apply(&[]);
    place.is_settled(4);

    let removed = volume_of(&place, "data-orders-3");
    place.write(&file(3));
    place.apply(&["--allow-data-loss", "data-orders-3"]);
    wait_until_deleted(&removed);
    place.is_settled(3);
    load.finish("scaling with a provisioner");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_compressed_backup_on_a_provisioned_pvc_is_restored() {
    let Some(_provisioner) = install_provisioner() else { return };
    let backup = format!("[backup]\nclaim = 'backups'\nimage = '{IMAGE}'\ncompress = true\n");
    let place = Place::with_namespace("orders", &format!("{}{STORAGE}{backup}", members(1)));
    let pvc = json!({
        "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "backups" },
        "spec": {
            "storageClassName": "local-path", "accessModes": ["ReadWriteOnce"],
            "resources": { "requests": { "storage": "1Gi" } },
        },
    });
    place.gets(&pvc.to_string());
    place.apply(&[]);
    place.put(&["key", "saved"]);
    let snapshot = place.tool("backup", &[]).expect(0).stdout.trim().to_owned();
    assert!(snapshot.starts_with("pvc://backups/") && snapshot.ends_with(".zst"), "{snapshot}");
    place.put(&["key", "later"]);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    place.is_settled(1);
    assert_eq!(has(&place, "key"), "saved");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_replaces_a_provisioned_volume_that_was_wiped() {
    let Some(_provisioner) = install_provisioner() else { return };
    let guard =
        format!("[guard]\nimage = '{IMAGE}'\nrepairs = ['lost-volume']\nskip_snapshot = true\nwait = '3s'\n");
    let place = Place::new("orders", &format!("{}{STORAGE}{guard}", members(3))).in_shared_directory();
    place.apply(&[]);
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let load = Load::start(&place);
    let wiped = volume_of(&place, "data-orders-1");
    place.empty("orders-1");
    wait_until("the guard has repaired the member", 400, || {
        volume_of(&place, "data-orders-1") != wiped && place.health() == true && place.is_ready("orders-1")
    });
    wait_until_deleted(&wiped);
    says(&place.tool("history", &[]).expect(0), &["by the guard"]);
    load.finish("a provisioned volume is wiped");
}
