//! Tests root-owned volumes that ignore `fsGroup`, such as `hostPath` volumes.

use std::{fs, os::unix::fs::chown, path::PathBuf};

use serde_json::{Value, json};

use crate::harness::{
    changing::members,
    kubernetes::{Place, kubectl, says, skip_unless_may_break, wait_until},
    policies::ClusterWide,
};

/// The folder of a member's volume.
pub fn volume_dir(place: &Place, ordinal: usize) -> PathBuf {
    place.file.with_file_name(format!("volume-{ordinal}"))
}

/// A `hostPath` volume that only this member's PVC gets. The tests' nodes share this machine's files.
pub fn host_volume(place: &Place, ordinal: usize) -> ClusterWide {
    volume(
        place,
        ordinal,
        &json!({ "namespace": place.namespace, "name": format!("data-{}-{ordinal}", place.name) }),
    )
}

/// One that any PVC without a class can get.
pub fn spare_host_volume(place: &Place) -> ClusterWide {
    volume(place, 9, &Value::Null)
}

fn volume(place: &Place, ordinal: usize, pvc: &Value) -> ClusterWide {
    fs::create_dir_all(volume_dir(place, ordinal)).expect("a writable folder");
    let name = format!("{}-{ordinal}", place.namespace);
    let volume: Value = json!({
        "apiVersion": "v1", "kind": "PersistentVolume",
        "metadata": { "name": name },
        "spec": {
            "capacity": { "storage": "8Gi" }, "accessModes": ["ReadWriteOnce"], "storageClassName": "",
            "claimRef": pvc,
            "hostPath": { "path": volume_dir(place, ordinal) },
        },
    });
    let created = ClusterWide::new(place, &format!("volume-{ordinal}.json"), &volume);
    // A plan does not count a volume as free while it is Pending.
    wait_until("the controller has seen the volume", 120, || {
        kubectl(&["get", "pv", &name, "-o", "jsonpath={.status.phase}"]).expect(0).stdout != "Pending"
    });
    created
}

fn file(count: usize, pod: &str) -> String {
    format!("{}[storage]\nclass = \"\"\n[pod]\n{pod}\n", members(count))
}

const ROOT: &str = "run_as_user = 0";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_running_as_root_allows_scale_up_and_restore_on_volumes_with_mixed_owners() {
    skip_unless_may_break!("hostPath volumes");
    let place = Place::new("mixed", &file(1, ""));
    let _volumes = [0, 1].map(|ordinal| host_volume(&place, ordinal));
    chown(volume_dir(&place, 0), Some(65532), Some(65532)).expect("the tests run as root");
    place.apply(&[]);
    place.etcdctl(&["put", "order", "first"]).expect(0);
    place.write(&file(2, ""));
    says(
        &place.tool("apply", &["--auto-approve", "--step-timeout", "20s"]).expect(5),
        &["permission denied"],
    );

    place.write(&file(2, ROOT));
    place.apply(&["--allow-downtime", "--step-timeout", "90s"]);
    place.is_settled(2);
    let snapshot = place.tool("backup", &[]).expect(0).stdout;
    place.etcdctl(&["put", "order", "second"]).expect(0);
    place.apply(&["--restore", snapshot.trim(), "--allow-downtime", "--allow-rollback"]);
    place.is_settled(2);
    assert_eq!(place.etcdctl(&["get", "order", "--print-value-only"]).expect(0).stdout.trim(), "first");
}
