//! Tracks what has been seen of a helper pod, reports each change once, and detects when the pod has stalled.

use std::{mem::discriminant, time::Duration};

use tokio::time::Instant;

use crate::{
    backup::error::Error,
    clients::progress::report,
    value::{
        object::Object,
        pod_start::START_TIMEOUT,
        policy_delay::POLICY_DELAY,
        transfer::{Transfer, Update},
    },
    world::rules::restorer::{Progress, Task, finished_transfers},
};

/// The state that is kept between two polls of a pod.
pub(super) struct Watch {
    /// Whether the pod has started and no snapshot remains to be sent to it.
    pub has_begun: bool,
    /// The pod's progress at the last successful poll.
    stage: Option<Progress>,
    /// The words that last followed "waiting for".
    awaited: String,
    last_progress_at: Instant,
    bytes_moved: u64,
    reported_transfers: usize,
}

impl Watch {
    pub fn start() -> Self {
        Watch {
            has_begun: false,
            stage: None,
            awaited: String::new(),
            last_progress_at: Instant::now(),
            bytes_moved: 0,
            reported_transfers: 0,
        }
    }

    /// Records the pod's stage. A new stage restarts the timeout, but a new reason for the same stage does not.
    pub fn record_stage(&mut self, stage: Progress) {
        if self.stage.as_ref().map(discriminant) != Some(discriminant(&stage)) {
            self.last_progress_at = Instant::now();
        }
        self.stage = Some(stage);
    }

    pub fn report_finished_transfers(&mut self, pod: &Object) {
        for transfer in finished_transfers(pod).skip(self.reported_transfers) {
            report(Update::Moved(transfer));
            self.reported_transfers += 1;
        }
    }

    /// Reports a running transfer, and restarts the timeout if the transfer has advanced.
    pub fn report_transfer(&mut self, transfer: Transfer) {
        if self.bytes_moved != transfer.bytes {
            self.bytes_moved = transfer.bytes;
            self.last_progress_at = Instant::now();
        }
        report(Update::Moved(transfer));
    }

    pub fn report_wait(&mut self, awaited: String) {
        if self.awaited != awaited {
            self.awaited.clone_from(&awaited);
            report(Update::Waits(awaited));
        }
    }

    /// Fails if the pod `name` has made no progress for `time`. A pod that only sends a few requests gets
    /// `START_TIMEOUT` to start.
    pub fn require_progress(&self, task: Task, name: &str, time: Duration) -> Result<(), Error> {
        let is_moving = matches!(self.stage, Some(Progress::Moves));
        let is_brief = matches!(task, Task::Ask | Task::Note | Task::Relay);
        let has_start_timeout = is_brief && matches!(self.stage, Some(Progress::Waits(_)));
        let time = if has_start_timeout {
            START_TIMEOUT
        } else if is_moving && self.bytes_moved == 0 && !matches!(task, Task::Note | Task::Relay) {
            // The pod might be waiting for a NetworkPolicy to admit it. Extend the timeout, so that the pod can report
            // a blocked connection itself.
            time + POLICY_DELAY
        } else {
            time
        };
        if self.last_progress_at.elapsed() < time {
            return Ok(());
        }
        let last = if is_moving && !is_brief {
            format!("waiting for {name} to transfer the snapshot")
        } else {
            format!("waiting for {}", self.awaited)
        };
        Err(if has_start_timeout { Error::NotStarted { time, last } } else { Error::Late { time, last } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timeout_is_extended_only_for_a_starting_relay_or_a_transfer_without_bytes() {
        let is_late = |task, stage, bytes_moved| {
            let watch = Watch { stage: Some(stage), bytes_moved, ..Watch::start() };
            watch.require_progress(task, "pod", Duration::ZERO).is_err()
        };
        assert!(!is_late(Task::Ask, Progress::Waits(String::new()), 0));
        assert!(is_late(Task::Store, Progress::Waits(String::new()), 0));
        assert!(!is_late(Task::Store, Progress::Moves, 0));
        assert!(is_late(Task::Store, Progress::Moves, 1));
        assert!(is_late(Task::Note, Progress::Moves, 0));
    }
}
