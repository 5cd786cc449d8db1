//! Was a member killed for memory during an operation? etcd cannot log that itself, and may be back within seconds,
//! so only the status of its pod tells.

use jiff::{SignedDuration, Timestamp};

use crate::world::observed::Pod;

/// The advice for a member that was killed for memory.
pub const RAISE: &str = "raise `resources.limits.memory`, unless its node was out of memory";

/// How long the kubelet may take to report such a kill.
pub const REPORTED_WITHIN: std::time::Duration = std::time::Duration::from_secs(5);

/// A message with advice, if the pod's member was killed for memory since an operation `began`; otherwise `None`.
pub fn killed_since(pod: &Pod, began: Timestamp) -> Option<String> {
    // Kubernetes reports whole seconds, so a kill just after `began` may be dated up to a second before it.
    let at = pod.killed_for_memory.filter(|at| *at + SignedDuration::from_secs(1) > began)?;
    Some(format!("{} was killed for memory at {}: {RAISE}", pod.name, at.strftime("%H:%M:%S UTC")))
}
