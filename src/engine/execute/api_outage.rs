//! Waits out an outage of the API server, so that the run can continue and, if it has to, roll back.
//!
//! A run writes nothing once its lock has gone unrenewed for too long. It keeps trying to renew the lock, which only
//! succeeds if no other run has taken it in the meantime. The run then repeats the interrupted part of its step from
//! the start, because whatever it checked before the outage may no longer hold.
//!
//! For example, a run has found all voters healthy, and is about to delete the pod of `orders-2` when the API server
//! goes away for 35 s. Afterwards the run checks the voters again, and only then deletes the pod.

use super::{Failure, Halt, Run, World, until::SECOND};
use crate::{
    plan::{Action, Step},
    world::observed::Lookup,
};

/// Whether a run may start the step again after performing some of its actions. Other actions, such as a restore, keep
/// state within the run, so only a new plan can resume them.
pub(super) fn can_start_again(step: &Step) -> bool {
    step.actions
        .iter()
        .all(|action| matches!(action, Action::Apply { .. } | Action::Grow { .. } | Action::Restart { .. }))
}

impl<W: World> Run<'_, W> {
    /// Runs `work`, and runs it again after each outage of the API server that makes it fail.
    pub(super) async fn repeat_after_outages(
        &mut self,
        mut work: impl AsyncFnMut(&mut Self) -> Result<(), Halt>,
    ) -> Result<(), Halt> {
        while let Err(halt) = Box::pin(work(self)).await {
            self.wait_out_outage(halt).await?;
        }
        Ok(())
    }

    /// If an outage explains `halt`, waits until the API server answers and the lock is renewed. Otherwise fails with
    /// `halt`. Also fails after the step timeout, or if another run has taken the lock.
    ///
    /// A guard's repair does not wait, because the guard plans again in its next round.
    pub(super) async fn wait_out_outage(&mut self, halt: Halt) -> Result<(), Halt> {
        if self.is_repair || !self.world.has_lock_and_journal() {
            return Err(halt);
        }
        match halt {
            Halt::LockLost(_) => {}
            Halt::Stopped { .. } if self.why_api_server_is_unreachable().await.is_some() => {}
            Halt::Stopped { .. } | Halt::UnableToStart { .. } | Halt::Interrupted | Halt::BrokenOff => {
                return Err(halt);
            }
        }
        // `poll_until_done` cannot be used, because it fails as soon as the lock cannot be renewed.
        let began = self.world.now();
        loop {
            self.fail_if_aborted()?;
            let reason = match self.world.try_to_hold_lock().await {
                Ok(()) => self.why_api_server_is_unreachable().await,
                Err(Failure::Unknown(reason)) => Some(reason),
                Err(lost) => return Err(lost.into()),
            };
            let Some(reason) = reason else { return Ok(()) };
            if self.has_elapsed(began, self.options.step_timeout) {
                return Err(Failure::unrenewed_lock(&reason).into());
            }
            self.report_waiting_for(format!("the API server to answer: {reason}"));
            self.world.sleep(SECOND).await;
        }
    }

    /// Reads the lock's Lease, because every run has the permission to do that.
    async fn why_api_server_is_unreachable(&self) -> Option<String> {
        match self.world.object(&self.names.lease()).await {
            Lookup::Failed(reason) => Some(reason),
            Lookup::Found(_) | Lookup::Absent => None,
        }
    }
}
