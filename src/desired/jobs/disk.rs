//! The disk that a pod needs for a snapshot. Without a request, it may get a node that has no room.
//! Without a limit, it gets the default of a LimitRange, and is evicted beyond that.

use serde_json::{Value, json};

pub(crate) use crate::value::object::DISK;
use crate::value::{
    object::{Object, items},
    quantity::Quantity,
};

/// The containers that restore a copy beside the snapshot.
const COPYING: [&str; 2] = ["restore", "verify"];
/// Room for the log of a restored copy, and for small files.
const SLACK: u64 = 144 << 20;

/// The same pod with room for a snapshot of this size, and for each copy that it makes.
pub fn with_disk(mut pod: Object, bytes: u64) -> Object {
    let spec = &mut pod.body["spec"];
    let size = needed(spec, bytes);
    request(spec, size);
    pod
}

/// How much a pod needs for a snapshot of this size.
pub fn needed(spec: &Value, bytes: u64) -> Quantity {
    let copies = items(&spec["initContainers"]).filter(|one| COPYING.iter().any(|name| one["name"] == *name));
    let all = bytes.saturating_mul(1 + copies.count() as u64);
    Quantity::in_mebibytes(all.saturating_add(all / 64).saturating_add(SLACK))
}

/// Asks for this much: as a volume if the pod has one for the snapshot, or else on its node. The
/// limit of any one container counts for the whole pod.
pub fn request(spec: &mut Value, size: Quantity) {
    match spec.pointer_mut("/volumes/0/ephemeral/volumeClaimTemplate/spec") {
        // Clouds count volumes in whole gibibytes.
        Some(claim) => {
            let whole = Quantity::from_bytes(size.bytes().div_ceil(1 << 30).saturating_mul(1 << 30));
            claim["resources"] = json!({ "requests": { "storage": whole } });
        }
        None => {
            let resources = &mut spec["containers"][0]["resources"];
            (resources["requests"][DISK], resources["limits"][DISK]) = (json!(size), json!(size));
        }
    }
}

/// Keeps a pod's limit, but reserves nothing. A kubelet without root does not count disk, so its node
/// has none to offer.
pub fn reserve_nothing(spec: &mut Value) {
    if let Some(request) = spec.pointer_mut(&format!("/containers/0/resources/requests/{DISK}")) {
        *request = json!("0");
    }
}

/// What a pod requests on its node, and its limit.
pub fn disk_of(spec: &Value) -> [Option<Quantity>; 2] {
    ["requests", "limits"].map(|kind| spec["containers"][0]["resources"][kind][DISK].as_str()?.parse().ok())
}

/// Keeps the log of a scratch etcd in memory: the volume, its mount, and etcd's flag.
///
/// etcd allocates 61 MiB for its log, and as much again for the next file.
pub(super) fn log_in_memory(name: &str, size: &str) -> (Value, Value, String) {
    let volume = json!({ "name": name, "emptyDir": { "medium": "Memory", "sizeLimit": size } });
    (volume, json!({ "name": name, "mountPath": format!("/{name}") }), format!("--wal-dir=/{name}/wal"))
}
