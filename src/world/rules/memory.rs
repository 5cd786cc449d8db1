//! Members that were killed for memory. etcd cannot log that itself, and may be back within seconds.

use jiff::{SignedDuration, Timestamp};

use crate::world::observed::Pod;

/// What to do about it.
pub const RAISE: &str = "raise `resources.limits.memory`, unless its node was out of memory";

/// How long the kubelet may take to report it.
pub const REPORTED_WITHIN: std::time::Duration = std::time::Duration::from_secs(5);

/// Says that a member was killed for memory during an operation that began at this time, if it was.
pub fn killed_since(pod: &Pod, began: Timestamp) -> Option<String> {
    // Kubernetes reports whole seconds.
    let at = pod.killed_for_memory.filter(|at| *at + SignedDuration::from_secs(1) > began)?;
    Some(format!("{} was killed for memory at {}: {RAISE}", pod.name, at.strftime("%H:%M:%S UTC")))
}
