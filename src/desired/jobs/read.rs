//! The pods that read a member's volume, without changing anything there. The one that reads the database has these
//! containers:
//!
//! ```text
//! restore   etcdutl, which restores the member's database file to temporary storage
//! serve     etcd, which serves the restored data
//! ```
//!
//! The write-ahead log is not replayed, so the copy can lack the last writes of a member that did not stop cleanly.

use serde_json::{Value, json};

use super::{
    append, disk,
    drill::{RestoredCluster, restored_cluster},
    receive::{container, key},
    schedule,
    stage::{ContainerKind, colocate_with_member, colocated_resources},
};
use crate::{
    desired::Names,
    stack::Stack,
    value::object::{DATA_MOUNT, Object, ObjectKey, items},
};

/// The key of the reader pod. One name is enough, because volumes are read one at a time.
pub fn volume_reader_key(names: &Names) -> ObjectKey {
    key(names, "read")
}

/// Builds a pod that serves the database in `data_dir`. Set `is_mounted` if the member's pod has
/// the volume mounted, so that both pods run on the same node.
pub fn volume_reader_pod(
    stack: &Stack,
    names: &Names,
    ordinal: usize,
    data_dir: &str,
    is_mounted: bool,
) -> Object {
    let RestoredCluster { mut restore, mut serve, volumes } = restored_cluster(
        stack,
        names,
        &format!("{}/member/snap/db", names.data_path(&names.member(ordinal), data_dir)),
    );
    // Unlike a snapshot, a database file has no trailing hash.
    append(&mut restore["args"], [json!("--skip-hash-check")]);
    append(
        &mut restore["volumeMounts"],
        [json!({ "name": "data", "mountPath": DATA_MOUNT, "readOnly": true })],
    );
    for container in [&mut restore, &mut serve] {
        container["resources"] = colocated_resources(stack, ContainerKind::Regular);
    }
    let pvc = json!({ "name": "data", "persistentVolumeClaim": { "claimName": names.pvc(ordinal).name } });
    let mut spec = json!({
        "terminationGracePeriodSeconds": 1,
        "activeDeadlineSeconds": schedule::DEADLINE_SECONDS,
        "containers": [serve],
        "volumes": [{ "name": "incoming", "emptyDir": {} }, pvc],
    });
    // The pod holds one restored database of unknown size, so allow for the full quota.
    disk::limit_without_request(&mut spec, stack.etcd.quota);
    spec["initContainers"] = json!([restore]);
    append(&mut spec["volumes"], volumes);
    schedule::configure_to_run_once(&mut spec, stack);
    if is_mounted {
        colocate_with_member(&mut spec, names, ordinal);
    }
    schedule::pod(stack, names, volume_reader_key(names), spec)
}

/// Builds a pod that lists the data directories on the first member's volume, while that member runs.
///
/// The etcd image has no shell. But etcd logs each file in its `--data-dir` that it does not know, and then exits
/// because it cannot listen on this address, which is reserved for documentation. See [`listed_data_dirs`].
pub fn volume_lister_pod(stack: &Stack, names: &Names) -> Object {
    let arguments = json!([
        format!("--data-dir={}", names.data_path(&names.member(0), "")),
        "--listen-peer-urls=http://192.0.2.1:2380",
        "--log-level=warn",
        "--log-outputs=/dev/termination-log",
    ]);
    let mounts = json!([{ "name": "data", "mountPath": DATA_MOUNT, "readOnly": true }]);
    let mut list = container(stack, "list", "etcd", arguments, mounts);
    list["resources"] = colocated_resources(stack, ContainerKind::Regular);
    let mut spec = json!({
        "terminationGracePeriodSeconds": 1,
        "activeDeadlineSeconds": schedule::DEADLINE_SECONDS,
        "containers": [list],
        "volumes": [{ "name": "data", "persistentVolumeClaim": { "claimName": names.pvc(0).name } }],
    });
    schedule::configure_to_run_once(&mut spec, stack);
    colocate_with_member(&mut spec, names, 0);
    schedule::pod(stack, names, volume_reader_key(names), spec)
}

/// Returns the names that a finished [`volume_lister_pod`] has logged.
pub fn listed_data_dirs(pod: &Object) -> Vec<String> {
    let logs = items(&pod.body["status"]["containerStatuses"])
        .filter_map(|container| container["state"]["terminated"]["message"].as_str());
    let entries = logs.flat_map(str::lines).filter_map(|line| serde_json::from_str::<Value>(line).ok());
    entries.filter_map(|entry| entry["filename"].as_str().map(str::to_owned)).collect()
}
