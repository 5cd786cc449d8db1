//! What has to happen before a pod of another tool can be stopped?
//!
//! Such a pod may have a `preStop` hook that removes its member from the cluster, so that a mere restart would cost
//! a member. The hook is *armed* until a script *disarms* it, by taking away something that the hook needs.
//!
//! For example, a hook that runs `etcdctl member remove` is disarmed by wrapping `etcdctl` in that container with a
//! script that refuses `member` commands.

use crate::world::observed::{Pod, StopHook};

/// What a pod's `preStop` hook needs, so that its member stays in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Armed<'a> {
    /// Running this script in this container makes the hook fail.
    Disarm { container: &'a str, script: &'static str },
    /// Nothing is known that makes this command fail, so the pod must not be stopped.
    Unknown { command: &'a str },
}

/// What the pod's `preStop` hook needs. `None` if the pod has no hook that does more than wait.
pub fn armed(pod: &Pod) -> Option<Armed<'_>> {
    let StopHook { container, command, needs } = pod.stop_hook.as_ref()?;
    Some(match needs {
        Some(needs) => Armed::Disarm { container, script: needs.taken_away() },
        None => Armed::Unknown { command },
    })
}

/// What the pod's hook needs if the pod is stopped right now. Also `None` if the pod is not running or is already
/// being deleted, because only a running container has a hook left to run.
pub fn armed_now(pod: &Pod) -> Option<Armed<'_>> {
    if !pod.terminating && pod.phase == "Running" && pod.trouble.is_none() { armed(pod) } else { None }
}
