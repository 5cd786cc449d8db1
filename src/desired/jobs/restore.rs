//! The pod that restores a snapshot into a new folder on the first member's volume, with
//! nothing but etcd's own image.
//!
//! ```text
//! receive   a scratch etcd, which takes the snapshot from this tool as from a leader
//! restore   etcdutl, once the whole file is there and can be read
//! ```
//!
//! Its folder is named after the pod's UID: no other attempt ever uses it. The new cluster gets
//! an ID that is derived from it too, so members of the former one cannot join.

use serde_json::{Value, json};

use super::{SHARED, schedule};
use crate::{
    desired::{Names, stateful_set},
    stack::Stack,
    value::object::{DATA_MOUNT, Kind, Object, ObjectKey},
};

/// The label with the first half of the snapshot's SHA-256; a whole one is too long.
pub const SNAPSHOT_LABEL: &str = "etcdctl-stack/snapshot";

/// The same pod, marked with the snapshot that it is for.
pub fn for_snapshot(mut pod: Object, sha256: &str) -> Object {
    let half: String = sha256.chars().take(32).collect();
    pod.body["metadata"]["labels"][SNAPSHOT_LABEL] = json!(half);
    pod
}

/// Where the scratch etcd listens for other members.
pub const RECEIVER: u16 = 2380;

/// Where that etcd keeps the snapshot.
pub const FILE: &str = "/incoming/receiver/member/snap/7fffffffffffffff.snap.db";

/// The folder that a pod with this UID restores into.
pub fn restored_folder(pod_uid: &str) -> String {
    format!("data-{pod_uid}")
}

/// Names the pod that restores a snapshot for the first member.
pub fn restorer(names: &Names) -> ObjectKey {
    key(names, "restore")
}

fn key(names: &Names, what: &str) -> ObjectKey {
    ObjectKey::new(Kind::Pod, &names.namespace, &format!("{}-{what}", names.stack))
}

/// More revisions than a cluster ever writes until the next restore.
const MANY: usize = 1_000_000_000;

/// The pod that restores a snapshot for the first member. `former` is how many clusters the members
/// have had.
pub fn restore_pod(stack: &Stack, names: &Names, former: usize) -> Object {
    let (first, url) = (names.member(0), names.peer_url(0));
    let mut arguments =
        restoring(FILE, &format!("{DATA_MOUNT}/{}", restored_folder("$(POD_UID)")), &first, &url);
    // Revisions that clients have seen are never given out again, and watches from one of them end
    // with an error, so that clients read everything again.
    // A snapshot may be from before or after any earlier restore, so each skips more than all of them
    // have together.
    let skipped = format!("--bump-revision={}", MANY * ((1 << former.clamp(1, 33)) - 1));
    let new_cluster = ["--initial-cluster-token=$(POD_UID)", &skipped, "--mark-compacted"];
    arguments.extend(new_cluster.map(str::to_owned));
    let mounts = json!([incoming(), { "name": "data", "mountPath": DATA_MOUNT }]);
    let mut restorer = container(stack, "restore", "etcdutl", json!(arguments), mounts);
    restorer["env"] =
        json!([{ "name": "POD_UID", "valueFrom": { "fieldRef": { "fieldPath": "metadata.uid" } } }]);
    let claim = json!({ "claimName": names.claim(0).name });
    let mut pod = pod(stack, names, "restore");
    pod.body["spec"]["containers"] = json!([restorer]);
    if let Some(volumes) = pod.body["spec"]["volumes"].as_array_mut() {
        volumes.push(json!({ "name": "data", "persistentVolumeClaim": claim }));
    }
    pod
}

/// The folder that the containers of such a pod share.
pub fn incoming() -> Value {
    json!({ "name": "incoming", "mountPath": SHARED })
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

/// A pod that takes a snapshot, and nothing else yet.
pub fn pod(stack: &Stack, names: &Names, what: &str) -> Object {
    let key = key(names, what);
    let receive = [
        "--name=receiver",
        "--data-dir=/incoming/receiver",
        "--listen-client-urls=http://127.0.0.1:2379",
        "--advertise-client-urls=http://127.0.0.1:2379",
        "--listen-peer-urls=http://127.0.0.1:2380",
        "--initial-advertise-peer-urls=http://127.0.0.1:2380",
        "--initial-cluster=receiver=http://127.0.0.1:2380",
        "--max-snapshots=0",
        "--unsafe-no-fsync",
    ];
    let mut receiver = container(stack, "receive", "etcd", json!(receive), json!([incoming()]));
    receiver["restartPolicy"] = json!("Always");
    receiver["startupProbe"] = json!({
        "exec": { "command": ["/usr/local/bin/etcdutl", "snapshot", "status", FILE] },
        "periodSeconds": 1,
        "timeoutSeconds": 300,
        "failureThreshold": 86400,
    });
    let mut spec = json!({
        "restartPolicy": "Never",
        "automountServiceAccountToken": false,
        "enableServiceLinks": false,
        "terminationGracePeriodSeconds": 1,
        "securityContext": stateful_set::security(stack),
        "initContainers": [receiver],
        "volumes": [{ "name": "incoming", "emptyDir": {} }],
    });
    if let Some(affinity) = &stack.placement.affinity {
        spec["affinity"] = affinity.clone();
    }
    stateful_set::run_as_members_do(&mut spec, stack);
    let mut metadata = schedule::pod_metadata(stack, names);
    (metadata["name"], metadata["namespace"]) = (json!(key.name), json!(key.namespace));
    let body = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec });
    Object { key, body }
}

pub fn container(stack: &Stack, name: &str, program: &str, arguments: Value, mounts: Value) -> Value {
    json!({
        "name": name,
        "image": stateful_set::image(stack),
        "imagePullPolicy": stack.image.pull_policy,
        "command": [format!("/usr/local/bin/{program}")],
        "args": arguments,
        "resources": { "requests": stack.resources.requests, "limits": stack.resources.limits },
        "securityContext": stateful_set::locked_down(),
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": mounts,
    })
}
