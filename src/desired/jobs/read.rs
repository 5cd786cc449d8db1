//! The pod that reads the database on a member's volume, without changing anything there.
//!
//! ```text
//! restore   etcdutl, from the member's database file into the pod itself
//! serve     etcd with the copy
//! ```
//!
//! The file is complete without the write-ahead log, except for the writes of the last moment before
//! its member stopped.

use serde_json::json;

use super::{
    append, disk,
    drill::{Copy, copy},
    receive::key,
    schedule,
    stage::{beside_a_member, beside_member},
};
use crate::{
    desired::Names,
    stack::Stack,
    value::object::{DATA_MOUNT, Object, ObjectKey},
};

/// Names it. Volumes are read one after another.
pub fn volume_reader(names: &Names) -> ObjectKey {
    key(names, "read")
}

/// The pod for the data in this folder. `is_mounted` says whether the member's pod keeps the volume
/// on its node.
pub fn reading_pod(stack: &Stack, names: &Names, ordinal: usize, folder: &str, is_mounted: bool) -> Object {
    let Copy { mut restore, mut serve, volumes } =
        copy(stack, names, &format!("{}/member/snap/db", names.data_path(&names.member(ordinal), folder)));
    // Only a snapshot ends with a hash.
    append(&mut restore["args"], [json!("--skip-hash-check")]);
    append(
        &mut restore["volumeMounts"],
        [json!({ "name": "data", "mountPath": DATA_MOUNT, "readOnly": true })],
    );
    for container in [&mut restore, &mut serve] {
        container["resources"] = beside_a_member(stack, false);
    }
    let claim =
        json!({ "name": "data", "persistentVolumeClaim": { "claimName": names.claim(ordinal).name } });
    let mut spec = json!({
        "terminationGracePeriodSeconds": 1,
        "activeDeadlineSeconds": schedule::LONGEST,
        "containers": [serve],
        "volumes": [{ "name": "incoming", "emptyDir": {} }, claim],
    });
    // It holds one copy, whose size is not known.
    let most = disk::needed(&spec, stack.etcd.quota);
    disk::request(&mut spec, most);
    disk::reserve_nothing(&mut spec);
    spec["initContainers"] = json!([restore]);
    append(&mut spec["volumes"], volumes);
    schedule::run_once(&mut spec, stack);
    if is_mounted {
        beside_member(&mut spec, names, ordinal);
    }
    schedule::pod(stack, names, volume_reader(names), spec)
}
