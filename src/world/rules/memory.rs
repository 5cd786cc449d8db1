//! Detects a member that was OOM-killed during an operation. etcd cannot log the kill and may restart within
//! seconds, so the pod's status is the only evidence.

use jiff::{SignedDuration, Timestamp};

use crate::world::observed::Pod;

/// The advice to give when a member was OOM-killed.
pub const RAISE: &str = "raise `resources.limits.memory`, unless the node itself ran out of memory";

/// How long the kubelet may take to report an OOM kill.
pub const REPORTED_WITHIN: std::time::Duration = std::time::Duration::from_secs(5);

/// If the member was OOM-killed after `began`, returns an error message with advice.
pub fn killed_since(pod: &Pod, began: Timestamp) -> Option<String> {
    // Kubernetes reports whole seconds, so a kill just after `began` may be dated up to a second before it.
    let at = pod.killed_for_memory.filter(|at| *at + SignedDuration::from_secs(1) > began)?;
    Some(format!("{} was OOM-killed at {}: {RAISE}", pod.name, at.strftime("%H:%M:%S UTC")))
}
