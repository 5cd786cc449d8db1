//! What has to happen before a pod of another tool can be stopped.

use crate::world::observed::{Pod, StopHook};

/// What a pod's `preStop` hook needs, so that its member stays in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Armed<'a> {
    /// This script in this container makes it fail.
    Disarm { container: &'a str, script: &'static str },
    /// Nothing is known that makes this command fail, so the pod must not be stopped.
    Unknown { command: &'a str },
}

/// `None` if the pod has no such hook.
pub fn armed(pod: &Pod) -> Option<Armed<'_>> {
    let StopHook { container, command, needs } = pod.stop_hook.as_ref()?;
    Some(match needs {
        Some(needs) => Armed::Disarm { container, script: needs.taken_away() },
        None => Armed::Unknown { command },
    })
}

/// The same at the moment when the pod is stopped: only a container that runs has a hook to run.
pub fn armed_now(pod: &Pod) -> Option<Armed<'_>> {
    if !pod.terminating && pod.phase == "Running" && pod.trouble.is_none() { armed(pod) } else { None }
}
