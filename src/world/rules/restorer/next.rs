//! What is to be done next about a pod that works on a snapshot? The answer is the same whoever follows the pod: a
//! run, `backup` or `drill`.
//!
//! It depends on the pod's progress and on its task. For example, a pod that is `Done` has succeeded if it was to
//! store a snapshot. If it was to serve a copy, it has failed, because its etcd should still be running.

use super::{Progress, proves_no_database};

/// What a pod is there for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// To get a snapshot from a member and store it in the bucket, perhaps after proving it.
    Save { is_proven: bool },
    /// To store a snapshot from this machine in the bucket.
    Store,
    /// To send the bucket a few requests.
    Ask,
    /// To serve a restored copy of a snapshot.
    Prove,
    /// To serve a copy of the database on a volume.
    ReadVolume,
    /// To verify a snapshot, and keep it until the members have stopped.
    Hold,
    /// To restore a snapshot on the first member's volume.
    Restore,
}

/// The next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Wait for the pod to start. A known reason is in parentheses, after a space.
    AwaitStart(String),
    /// Ask the pod how far its transfer has got.
    Watch,
    /// Send the snapshot to the pod.
    Send,
    /// Tell the pod that the members have stopped.
    MarkStopped,
    /// Let the pod work.
    Wait,
    /// Take the result. If the pod serves a copy, its etcd may not answer yet.
    Finish,
    /// Do without the pod, for this reason.
    DoWithout(String),
    /// Give up: the pod was taken away, which says nothing about the snapshot. The message follows the pod's name.
    Evicted(String),
    /// Give up: the task failed for this reason.
    Failed(String),
}

impl Task {
    /// Decides what to do about the pod with this name. `is_unsent` is `true` while this machine still has a
    /// snapshot to send to the pod.
    pub fn next(self, name: &str, progress: Progress, is_unsent: bool) -> Next {
        match (progress, self) {
            (Progress::Evicted(how), _) => Next::Evicted(how),
            (Progress::NeedsHelp(reason), _) => Next::DoWithout(reason),
            (Progress::Waits(reason), _) => Next::AwaitStart(reason),
            (Progress::Moves, Task::Ask) => Next::Wait,
            (Progress::Moves, _) => Next::Watch,
            (Progress::Receives, _) if is_unsent => Next::Send,
            // A volume must not count as having no data just because the pod could not read it.
            (Progress::Failed(reason), Task::ReadVolume) if !proves_no_database(&reason) => {
                Next::DoWithout(reason)
            }
            (Progress::Failed(reason), _) => Next::Failed(reason),
            // A pod that serves a copy never ends by itself.
            (Progress::Done, Task::Prove) => Next::Failed("etcd exited in the drill pod".to_owned()),
            (Progress::Done, Task::ReadVolume) => Next::DoWithout(format!("etcd exited in {name}")),
            (Progress::Done, _) | (Progress::Holds, Task::Hold) | (_, Task::Prove | Task::ReadVolume) => {
                Next::Finish
            }
            (Progress::Holds, Task::Restore) => Next::MarkStopped,
            (Progress::Receives | Progress::Holds | Progress::Restores, _) => Next::Wait,
        }
    }

    /// What is waited for while the pod with this name works, in words that follow "waiting for".
    pub fn awaited(self, name: &str) -> String {
        let work = match self {
            Task::Save { is_proven: true } | Task::Prove => "restore a copy and read all of it",
            Task::Save { is_proven: false } | Task::Store => "store the snapshot",
            Task::ReadVolume => "copy the database and read all of it",
            Task::Ask => "get an answer from the bucket",
            Task::Hold => "verify the snapshot",
            Task::Restore => "restore the snapshot",
        };
        format!("{name} to {work}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_progress_means_something_else_for_each_task() {
        let [damaged, unknown] = ["checksum error", "input/output error"].map(str::to_owned);
        for (task, progress, is_unsent, next) in [
            (Task::Store, Progress::Receives, true, Next::Send),
            (Task::Store, Progress::Receives, false, Next::Wait),
            (Task::Store, Progress::Done, false, Next::Finish),
            (Task::Save { is_proven: true }, Progress::Restores, false, Next::Wait),
            (Task::Prove, Progress::Restores, false, Next::Finish),
            (Task::Prove, Progress::Moves, false, Next::Watch),
            (Task::Prove, Progress::Done, false, Next::Failed("etcd exited in the drill pod".to_owned())),
            (Task::Prove, Progress::Failed(unknown.clone()), false, Next::Failed(unknown.clone())),
            (Task::ReadVolume, Progress::Failed(unknown.clone()), false, Next::DoWithout(unknown)),
            (Task::ReadVolume, Progress::Failed(damaged.clone()), false, Next::Failed(damaged)),
            (Task::ReadVolume, Progress::Done, false, Next::DoWithout("etcd exited in pod".to_owned())),
            (Task::Hold, Progress::Holds, true, Next::Finish),
            (Task::Restore, Progress::Holds, true, Next::MarkStopped),
        ] {
            assert_eq!(task.next("pod", progress.clone(), is_unsent), next, "{task:?}, {progress:?}");
        }
    }
}
