//! Works out how to safely stop a pod that another tool created.
//!
//! Such a pod may have a `preStop` hook that removes its member from the cluster, even on an ordinary restart. We
//! *disarm* the hook first, by running a script that breaks one of the hook's dependencies.
//!
//! For example, a hook that runs `etcdctl member remove` is disarmed by wrapping `etcdctl` in that container with a
//! script that refuses `member` commands.

use crate::{
    value::hook::program,
    world::observed::{Pod, StopHook},
};

/// How to keep a pod's `preStop` hook from removing its member from the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Armed<'a> {
    /// Running this script in this container makes the hook fail.
    Disarm { container: &'a str, script: &'static str },
    /// We don't know how to disable the hook that runs this program, so the pod must not be stopped.
    Unknown { command: &'a str },
}

/// Returns how to disable the pod's `preStop` hook, or `None` if it has no hook or the hook only waits.
pub fn how_to_disarm(pod: &Pod) -> Option<Armed<'_>> {
    let StopHook { container, command, needs } = pod.stop_hook.as_ref()?;
    Some(match needs {
        Some(needs) => Armed::Disarm { container, script: needs.taken_away() },
        None => Armed::Unknown { command: program(command) },
    })
}

/// Like `how_to_disarm`, but returns `None` if the pod is not running or is already terminating, because stopping such a
/// pod does not trigger its `preStop` hook.
pub fn how_to_disarm_if_running(pod: &Pod) -> Option<Armed<'_>> {
    if pod.is_running() { how_to_disarm(pod) } else { None }
}
