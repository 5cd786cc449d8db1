//! The pod that restores a snapshot into a new folder on the first member's volume.
//!
//! ```text
//! receive   a scratch etcd, which takes the snapshot from this tool as from a leader
//! restore   etcdutl, once the whole file is there
//! ```
//!
//! Its folder is named after the pod's UID: no other attempt ever uses it. The new cluster gets
//! an ID that is derived from it too, so members of the former one cannot join.

use serde_json::{Value, json};

use super::{
    append,
    receive::{container, incoming, key, pod, received_file},
};
use crate::{
    desired::Names,
    stack::Stack,
    value::{
        object::{DATA_MOUNT, Object, ObjectKey},
        quantity::Quantity,
    },
};

/// The folder that a pod with this UID restores into.
pub fn restored_folder(pod_uid: &str) -> String {
    format!("data-{pod_uid}")
}

/// Names the pod that restores a snapshot for the first member.
pub fn restorer(names: &Names) -> ObjectKey {
    key(names, "restore")
}

/// More revisions than a cluster ever writes until the next restore.
const MANY: usize = 1_000_000_000;

/// The pod that restores a snapshot for the first member. `former` is how many clusters the members
/// have had.
pub fn restore_pod(stack: &Stack, names: &Names, former: usize) -> Object {
    restore_pod_past(stack, names, former, 0)
}

/// The same if clients may have seen revisions that are this far ahead of the snapshot's.
pub fn restore_pod_past(stack: &Stack, names: &Names, former: usize, ahead: usize) -> Object {
    // Revisions that clients have seen are never given out again, and watches from one of them end
    // with an error, so that clients read everything again.
    // A snapshot may be from before or after any earlier restore, so each skips more than all of them
    // have together.
    let billions = ((1 << former.clamp(1, 33)) - 1).max((ahead + MANY / 2).div_ceil(MANY));
    restore_pod_with(stack, names, &[&format!("--bump-revision={}", MANY * billions), "--mark-compacted"])
}

fn restore_pod_with(stack: &Stack, names: &Names, flags: &[&str]) -> Object {
    let (first, url) = (names.member(0), names.peer_url(0));
    let mut arguments =
        restoring(&received_file(), &names.data_path(&first, &restored_folder("$(POD_UID)")), &first, &url);
    arguments
        .extend(["--initial-cluster-token=$(POD_UID)"].iter().chain(flags).map(|flag| (*flag).to_owned()));
    let mounts = json!([incoming(), { "name": "data", "mountPath": DATA_MOUNT }]);
    let mut restorer = container(stack, "restore", "etcdutl", json!(arguments), mounts);
    restorer["env"] =
        json!([{ "name": "POD_UID", "valueFrom": { "fieldRef": { "fieldPath": "metadata.uid" } } }]);
    let claim = json!({ "claimName": names.claim(0).name });
    let mut pod = pod(stack, names, "restore");
    (pod.body["spec"]["initContainers"][0]["resources"], restorer["resources"]["requests"]) = shares(stack);
    pod.body["spec"]["containers"] = json!([restorer]);
    append(&mut pod.body["spec"]["volumes"], [json!({ "name": "data", "persistentVolumeClaim": claim })]);
    // It may be the first to use the volume, which decides where the member runs.
    if let Some(affinity) = &stack.placement.affinity {
        pod.body["spec"]["affinity"] = affinity.clone();
    }
    pod
}

/// The same for a move. No write is missing, so revisions stay, and watches continue.
pub fn moving_pod(stack: &Stack, names: &Names) -> Object {
    restore_pod_with(stack, names, &[])
}

/// The resources of the receiver, and the requests of what restores. Both run at once, and together they
/// have to fit where the member was.
fn shares(stack: &Stack) -> (Value, Value) {
    let (mut requests, mut limits, mut rest) = (json!({}), json!({}), stack.resources.requests.clone());
    for (name, usual) in [("cpu", Quantity::milli(100)), ("memory", Quantity::mebi(128))] {
        let Some(all) = rest.get_mut(name) else { continue };
        let share = usual.min(*all);
        (requests[name], *all) = (json!(share), share.max(*all - share));
        let most = if name == "cpu" { Quantity::milli(1000) } else { Quantity::mebi(256) };
        stack.resources.limits.get(name).into_iter().for_each(|limit| limits[name] = json!(most.min(*limit)));
    }
    (json!({ "requests": requests, "limits": limits }), json!(rest))
}

/// Restores into a folder, for a cluster of one member.
pub fn restoring(file: &str, folder: &str, member: &str, url: &str) -> Vec<String> {
    vec![
        "snapshot".to_owned(),
        "restore".to_owned(),
        file.to_owned(),
        format!("--data-dir={folder}"),
        format!("--name={member}"),
        format!("--initial-cluster={member}={url}"),
        format!("--initial-advertise-peer-urls={url}"),
    ]
}
