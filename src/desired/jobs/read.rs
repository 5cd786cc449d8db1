//! The pod that reads the database on a member's volume, without changing anything there.
//!
//! ```text
//! restore   etcdutl, which restores the member's database file to temporary storage
//! serve     etcd, which serves the restored data
//! ```
//!
//! We don't need the WAL, because the database file only lacks the last few writes before the member stopped.

use serde_json::json;

use super::{
    append, disk,
    drill::{RestoredCluster, restored_cluster},
    receive::key,
    schedule,
    stage::{ContainerKind, colocate_with_member, colocated_resources},
};
use crate::{
    desired::Names,
    stack::Stack,
    value::object::{DATA_MOUNT, Object, ObjectKey},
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
    let disk_limit = disk::needed(&spec, stack.etcd.quota);
    disk::request(&mut spec, disk_limit);
    disk::clear_disk_request(&mut spec);
    spec["initContainers"] = json!([restore]);
    append(&mut spec["volumes"], volumes);
    schedule::configure_to_run_once(&mut spec, stack);
    if is_mounted {
        colocate_with_member(&mut spec, names, ordinal);
    }
    schedule::pod(stack, names, volume_reader_key(names), spec)
}
