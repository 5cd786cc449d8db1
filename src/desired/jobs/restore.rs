//! The pod that restores a snapshot into a new data directory on the first member's volume.
//!
//! ```text
//! receive   a temporary etcd, which receives the snapshot from this tool
//! restore   etcdutl, which starts once the upload is complete
//! ```
//!
//! The directory is named after the pod's UID, so no two attempts share a directory. The new cluster ID is also
//! derived from that UID, so members of the old cluster cannot join.

use serde_json::{Value, json};

use super::{
    append,
    receive::{container, key, pod, received_snapshot_path, shared_mount},
};
use crate::{
    desired::Names,
    stack::Stack,
    value::{
        object::{DATA_MOUNT, Object, ObjectKey},
        quantity::Quantity,
    },
};

/// The data directory that the pod with this UID restores into.
pub fn restored_data_dir(pod_uid: &str) -> String {
    format!("data-{pod_uid}")
}

/// Returns the UID of the pod that restored into this data directory, or `None` if no restore created the directory.
pub(crate) fn restore_pod_uid(data_dir: &str) -> Option<&str> {
    data_dir.strip_prefix("data-").filter(|uid| uid.len() == 36)
}

/// The key of the restore pod.
pub fn restorer(names: &Names) -> ObjectKey {
    key(names, "restore")
}

/// More revisions than we expect any cluster to write between two restores.
const REVISION_BUMP_UNIT: usize = 1_000_000_000;

/// Builds the pod that restores a snapshot for the first member. `earlier_clusters` is the number of clusters that the
/// stack has had so far, and determines how far the revision is bumped.
pub fn restore_pod(stack: &Stack, names: &Names, earlier_clusters: usize) -> Object {
    restore_pod_past_seen_revisions(stack, names, earlier_clusters, 0)
}

/// Like [`restore_pod`], but also bumps the revision past those that clients may have seen. `ahead` is the most that
/// clients can be ahead of the snapshot, in revisions.
pub fn restore_pod_past_seen_revisions(
    stack: &Stack,
    names: &Names,
    earlier_clusters: usize,
    ahead: usize,
) -> Object {
    // Bumping the revision avoids reusing revisions that clients have seen. Marking them as compacted makes old
    // watches fail, so that clients read everything again. The snapshot may predate any earlier restore, so each
    // bump must exceed all earlier bumps combined.
    let billions = ((1 << earlier_clusters.clamp(1, 33)) - 1)
        .max((ahead + REVISION_BUMP_UNIT / 2).div_ceil(REVISION_BUMP_UNIT));
    restore_pod_with_flags(
        stack,
        names,
        &[&format!("--bump-revision={}", REVISION_BUMP_UNIT * billions), "--mark-compacted"],
    )
}

fn restore_pod_with_flags(stack: &Stack, names: &Names, flags: &[&str]) -> Object {
    let first = names.member(0);
    let url = names.peer_url(0);
    let mut arguments = restore_arguments(
        &received_snapshot_path(),
        &names.data_path(&first, &restored_data_dir("$(POD_UID)")),
        &first,
        &url,
    );
    arguments
        .extend(["--initial-cluster-token=$(POD_UID)"].iter().chain(flags).map(|flag| (*flag).to_owned()));
    let mounts = json!([shared_mount(), { "name": "data", "mountPath": DATA_MOUNT }]);
    let mut restorer = container(stack, "restore", "etcdutl", json!(arguments), mounts);
    restorer["env"] =
        json!([{ "name": "POD_UID", "valueFrom": { "fieldRef": { "fieldPath": "metadata.uid" } } }]);
    let pvc = json!({ "claimName": names.pvc(0).name });
    let mut pod = pod(stack, names, "restore");
    let (receiver_resources, restore_requests) = split_member_resources(stack);
    pod.body["spec"]["initContainers"][0]["resources"] = receiver_resources;
    restorer["resources"]["requests"] = restore_requests;
    pod.body["spec"]["containers"] = json!([restorer]);
    append(&mut pod.body["spec"]["volumes"], [json!({ "name": "data", "persistentVolumeClaim": pvc })]);
    // Use the members' affinity. If this pod is the volume's first consumer, its node determines where the member can
    // run.
    if let Some(affinity) = &stack.placement.affinity {
        pod.body["spec"]["affinity"] = affinity.clone();
    }
    pod
}

/// Builds the restore pod for a move. A move loses no writes, so we keep the revision and watches can resume.
pub fn move_in_restore_pod(stack: &Stack, names: &Names) -> Object {
    restore_pod_with_flags(stack, names, &[])
}

/// Returns the receiver's resources and the restore container's requests. Both containers run at the same time and
/// must fit on the member's node, so they split the member's requests.
fn split_member_resources(stack: &Stack) -> (Value, Value) {
    let mut requests = json!({});
    let mut limits = json!({});
    let mut rest = stack.resources.requests.clone();
    for (name, default_share) in [("cpu", Quantity::milli(100)), ("memory", Quantity::mebi(128))] {
        let Some(remaining) = rest.get_mut(name) else { continue };
        let share = default_share.min(*remaining);
        requests[name] = json!(share);
        *remaining = share.max(*remaining - share);
        let max_limit = if name == "cpu" { Quantity::milli(1000) } else { Quantity::mebi(256) };
        if let Some(limit) = stack.resources.limits.get(name) {
            limits[name] = json!(max_limit.min(*limit));
        }
    }
    (json!({ "requests": requests, "limits": limits }), json!(rest))
}

/// Returns the etcdutl arguments that restore `file` into `data_dir` as a one-member cluster.
pub fn restore_arguments(file: &str, data_dir: &str, member: &str, url: &str) -> Vec<String> {
    vec![
        "snapshot".to_owned(),
        "restore".to_owned(),
        file.to_owned(),
        format!("--data-dir={data_dir}"),
        format!("--name={member}"),
        format!("--initial-cluster={member}={url}"),
        format!("--initial-advertise-peer-urls={url}"),
    ]
}
