//! Decides what to do next with a pod that works on a snapshot. Runs, `backup` and `drill` all share this logic.
//!
//! The decision depends on the pod's progress and its task. For example, `Done` means success for a pod that stores
//! a snapshot. For a pod that serves restored data it means failure, because etcd should still be running.

use super::{Progress, proves_no_database};

/// The job that a snapshot pod performs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// Take a snapshot from a member and store it in the bucket. If `is_proven`, test-restore it first.
    Save { is_proven: bool },
    /// Upload a snapshot from this machine to the bucket.
    Store,
    /// Send a few requests to the bucket.
    Ask,
    /// Leave a note in the bucket that a run can do without.
    Note,
    /// Let this machine read the backups.
    Relay,
    /// List the data directories on a volume. The pod exits with an error even if it succeeds.
    List,
    /// Restore a snapshot and run etcd on the result.
    Prove,
    /// Copy the database from a member's volume and run etcd on the copy.
    ReadVolume,
    /// Verify a snapshot, and keep it until the members have stopped.
    Hold,
    /// Restore a snapshot onto the first member's volume.
    Restore,
}

/// What the caller should do next with a snapshot pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Wait for the pod to start. The text is either empty or has the form `" (reason)"`.
    AwaitStart(String),
    /// Ask the pod how far its transfer has got.
    Watch,
    /// Send the snapshot to the pod.
    Send,
    /// Tell the pod that the members have stopped.
    MarkStopped,
    /// Let the pod work.
    Wait,
    /// Collect the result. If the pod runs etcd, that etcd may not be responding yet.
    Finish,
    /// Continue without the pod, which cannot perform the task for this reason.
    DoWithout(String),
    /// Give up because the pod was evicted. The snapshot may be fine. The text is a phrase to put after the pod's
    /// name.
    Evicted(String),
    /// Give up: the task failed for this reason.
    Failed(String),
}

/// What this machine still has to send to a pod.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ToSend {
    Snapshot,
    Nothing,
}

impl Task {
    /// Decides what to do about the pod with this name.
    pub fn next(self, name: &str, progress: Progress, to_send: ToSend) -> Next {
        match (progress, self) {
            (Progress::Evicted(how), _) => Next::Evicted(how),
            (Progress::NeedsHelp(reason), _) => Next::DoWithout(reason),
            (Progress::Waits(reason), _) => Next::AwaitStart(reason),
            (Progress::Failed(_), Task::List) | (Progress::Moves, Task::Relay) => Next::Finish,
            (Progress::Moves, Task::Ask | Task::Note) => Next::Wait,
            (Progress::Moves, _) => Next::Watch,
            (Progress::Receives, _) if to_send == ToSend::Snapshot => Next::Send,
            // A failure to read the volume does not prove that it has no data.
            (Progress::Failed(reason), Task::ReadVolume) if !proves_no_database(&reason) => {
                Next::DoWithout(reason)
            }
            (Progress::Failed(reason), _) => Next::Failed(reason),
            // These pods run etcd, which should never exit by itself.
            (Progress::Done, Task::Prove) => Next::Failed("etcd exited in the drill pod".to_owned()),
            (Progress::Done, Task::Relay) => Next::DoWithout(format!("{name} has exited")),
            (Progress::Done, Task::ReadVolume) => Next::DoWithout(format!("etcd exited in {name}")),
            (Progress::Done, _) | (Progress::Holds, Task::Hold) | (_, Task::Prove | Task::ReadVolume) => {
                Next::Finish
            }
            (Progress::Holds, Task::Restore) => Next::MarkStopped,
            (Progress::Receives | Progress::Holds | Progress::Restores, _) => Next::Wait,
        }
    }

    /// Describes the work of the pod `name`, as a phrase to put after "waiting for".
    pub fn awaited(self, name: &str) -> String {
        let work = match self {
            Task::Save { is_proven: true } | Task::Prove => "test-restore the snapshot and read all its data",
            Task::Save { is_proven: false } | Task::Store => "store the snapshot",
            Task::ReadVolume => "copy the database and read all its data",
            Task::Ask | Task::Note => "get a response from the bucket",
            Task::Relay => "accept a connection",
            Task::List => "list the data directories on the volume",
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
    fn next_action_for_a_restore_pod_depends_on_its_task_and_progress() {
        let [damaged, unknown] = ["checksum error", "input/output error"].map(str::to_owned);
        for (task, progress, to_send, next) in [
            (Task::Store, Progress::Receives, ToSend::Snapshot, Next::Send),
            (Task::Store, Progress::Receives, ToSend::Nothing, Next::Wait),
            (Task::Store, Progress::Done, ToSend::Nothing, Next::Finish),
            (Task::Save { is_proven: true }, Progress::Restores, ToSend::Nothing, Next::Wait),
            (Task::Prove, Progress::Restores, ToSend::Nothing, Next::Finish),
            (Task::Prove, Progress::Moves, ToSend::Nothing, Next::Watch),
            (
                Task::Prove,
                Progress::Done,
                ToSend::Nothing,
                Next::Failed("etcd exited in the drill pod".to_owned()),
            ),
            (Task::Prove, Progress::Failed(unknown.clone()), ToSend::Nothing, Next::Failed(unknown.clone())),
            (Task::ReadVolume, Progress::Failed(unknown.clone()), ToSend::Nothing, Next::DoWithout(unknown)),
            (Task::ReadVolume, Progress::Failed(damaged.clone()), ToSend::Nothing, Next::Failed(damaged)),
            (
                Task::ReadVolume,
                Progress::Done,
                ToSend::Nothing,
                Next::DoWithout("etcd exited in pod".to_owned()),
            ),
            (Task::Hold, Progress::Holds, ToSend::Snapshot, Next::Finish),
            (Task::Restore, Progress::Holds, ToSend::Snapshot, Next::MarkStopped),
        ] {
            assert_eq!(task.next("pod", progress.clone(), to_send), next, "{task:?}, {progress:?}");
        }
    }
}
