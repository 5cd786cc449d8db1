//! Reports on a run that ends before its last step.
//!
//! A run that has lost its lock says nothing about the cluster, because another run may have changed it. For example, a
//! restore is frozen after it has stopped the members, and another run finishes the restore. When the first run wakes
//! up, the cluster is healthy, although the run's own steps say that it is down.

use super::{Failure, Halt, Run, World};
use crate::plan::Plan;

impl<W: World> Run<'_, W> {
    /// Emits the events that describe what the run leaves behind, and returns the reason why it ends. `done` is the
    /// number of completed steps.
    ///
    /// If the lock was lost, that reason replaces `halt`. A run that wakes up may first notice a timeout, or a change
    /// that the other run has made.
    pub(super) async fn report_early_end(&mut self, plan: &Plan, done: usize, halt: Halt) -> Halt {
        let reason = match (self.world.try_to_hold_lock().await, halt) {
            (Err(Failure::LockLost(reason)), _) => reason,
            (_, Halt::LockLost(reason)) => {
                // No other run is known to have taken over, so the source of a move may still refuse writes.
                self.report_unfinished_move().await;
                reason
            }
            (_, halt) => {
                self.report_outage(plan, done).await;
                self.report_unfinished_move().await;
                return halt;
            }
        };
        Halt::LockLost(reason + &self.describe_missed_rollback(plan, done).unwrap_or_default())
    }

    /// Returns a sentence that takes back the plan's promise of a rollback, and names the member whose restart was
    /// unfinished. Returns `None` if the plan made no such promise, or if no step has begun.
    fn describe_missed_rollback(&self, plan: &Plan, done: usize) -> Option<String> {
        if !plan.promises_rollback() || done == 0 && !self.has_begun {
            return None;
        }
        let step = if self.has_begun { plan.steps.get(done) } else { None };
        let restarted = step.and_then(|step| step.rolling_restarts().next());
        let member = restarted.map(|ordinal| {
            format!("had not seen {} return from its restart, and ", self.names.member(ordinal))
        });
        Some(format!(". This run {}has not rolled back its edit", member.unwrap_or_default()))
    }
}
