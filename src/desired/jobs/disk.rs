//! Sizes the disk space of pods that hold a snapshot.
//!
//! Without a request, a pod may be scheduled on a node that has no room. Without a limit, the pod gets a LimitRange's
//! default limit, and is evicted if it exceeds that default.

use serde_json::{Value, json};

pub(crate) use crate::value::object::DISK;
use crate::value::{
    object::{Object, items},
    quantity::Quantity,
};

/// The init containers that write a restored database next to the snapshot.
const RESTORING_CONTAINERS: [&str; 2] = ["restore", "verify"];
/// Room for the restored database's WAL and for small files.
const OVERHEAD_BYTES: u64 = 144 << 20;

/// Gives a pod enough disk space for a snapshot of size `bytes` and for each database restored from it.
pub fn with_disk(mut pod: Object, bytes: u64) -> Object {
    let spec = &mut pod.body["spec"];
    let size = needed(spec, bytes);
    request(spec, size);
    pod
}

/// Returns the disk space that a pod needs for a snapshot of size `bytes`.
pub fn needed(spec: &Value, bytes: u64) -> Quantity {
    let copies = items(&spec["initContainers"])
        .filter(|container| RESTORING_CONTAINERS.iter().any(|name| container["name"] == *name));
    let total = bytes.saturating_mul(1 + copies.count() as u64);
    Quantity::in_mebibytes(total.saturating_add(total / 64).saturating_add(OVERHEAD_BYTES))
}

/// Raises the size of the pod's ephemeral volume. If the pod has no such volume, sets the first container's
/// `ephemeral-storage` request and limit instead, which count for the whole pod.
pub fn request(spec: &mut Value, size: Quantity) {
    match spec.pointer_mut("/volumes/0/ephemeral/volumeClaimTemplate/spec") {
        // Cloud providers allocate volumes in whole gibibytes.
        Some(pvc) => {
            let request = &mut pvc["resources"]["requests"]["storage"];
            let minimum = request.as_str().and_then(|size| size.parse().ok()).unwrap_or(Quantity::ZERO);
            *request = json!(size.round_up_to_gib().max(minimum));
        }
        None => {
            let resources = &mut spec["containers"][0]["resources"];
            resources["requests"][DISK] = json!(size);
            resources["limits"][DISK] = json!(size);
        }
    }
}

/// Sets a pod's `ephemeral-storage` request to zero, and keeps the limit. A rootless kubelet reports no disk
/// capacity, so its node cannot satisfy any request.
pub fn clear_disk_request(spec: &mut Value) {
    if let Some(request) = spec.pointer_mut(&format!("/containers/0/resources/requests/{DISK}")) {
        *request = json!("0");
    }
}

/// Limits a pod to the disk space that a snapshot of size `bytes` needs, without reserving any of that space.
pub fn limit_without_request(spec: &mut Value, bytes: u64) {
    let size = needed(spec, bytes);
    request(spec, size);
    clear_disk_request(spec);
}

/// Returns a pod's `ephemeral-storage` request and limit.
pub fn disk_request_and_limit(spec: &Value) -> [Option<Quantity>; 2] {
    ["requests", "limits"].map(|kind| spec["containers"][0]["resources"][kind][DISK].as_str()?.parse().ok())
}

/// Returns the volume, mount and flag that keep a temporary etcd's WAL in memory.
///
/// etcd preallocates 61 MiB for the current WAL file, and another 61 MiB for the next.
pub(super) fn in_memory_wal(name: &str, size: &str) -> (Value, Value, String) {
    let volume = json!({ "name": name, "emptyDir": { "medium": "Memory", "sizeLimit": size } });
    (volume, json!({ "name": name, "mountPath": format!("/{name}") }), format!("--wal-dir=/{name}/wal"))
}
