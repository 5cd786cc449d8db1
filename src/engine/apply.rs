//! The one way to apply a plan: lock, plan again, compare, execute, verify and unlock.

use std::time::Duration;

use super::{
    execute::{Person, StopSignal},
    handle::{Handle, PendingApply, Ready},
    observe::Planned,
};
use crate::{
    clients::kubernetes::Error,
    plan::{Allowances, Plan},
    report::{Event, Report},
    world::observed::audit::{Commit, Pipeline},
};

mod compare;
mod locked;
mod old_source;

pub use locked::Refused;
use locked::{Locked, Replanned};

/// How a plan is applied.
pub struct Settings {
    /// The costs that the user accepts, such as downtime or data loss.
    pub allowances: Allowances,
    /// The timeout for each wait within a step.
    pub step_timeout: Duration,
    /// How long to wait for another run to release the lock.
    pub lock_timeout: Duration,
    /// Whether the stack file was read from the journal. If so, the run is refused once another run has applied a
    /// different file.
    pub is_file_from_journal: bool,
    /// The Git commit of the stack file, for the journal.
    pub commit: Option<Commit>,
    /// The CI job and the approver, for the journal.
    pub pipeline: Pipeline,
    /// Responds to the questions of a `--move-in`.
    pub person: Option<Person>,
}

/// Shows a run to the user, and makes the decisions that are the user's.
pub trait Supervisor {
    /// The result of a run that has no report.
    type Abort;

    /// Reports that the run is waiting for another run to release the lock.
    fn on_lock_wait(&self, error: &Error);

    /// Runs beside the run from the moment that it holds the lock, and may ask it to stop. If this future completes,
    /// the run is aborted in the middle of its step.
    fn watch(&self, stop: &StopSignal) -> impl Future<Output = Self::Abort>;

    /// Decides whether to continue with a plan that changed before the run got the lock.
    ///
    /// # Errors
    ///
    /// Fails unless the changed plan is approved, and has the allowances that it needs.
    fn approve_changed_plan<'a>(&self, changed: PendingApply<'a>) -> Result<Ready<'a>, Self::Abort>;

    /// Reports why no step was started under the lock. `steps_before` counts the steps that came before the lock.
    fn on_refusal(&self, refused: &Refused, steps_before: usize) -> Self::Abort;

    /// Reports progress.
    fn on_event(&self, event: Event);

    /// Reports how the run of `plan` ended. This comes before the lock is released, which is slow if the API server is
    /// down.
    fn on_end(&self, report: &Report, plan: &Plan);
}

impl Handle {
    /// Acquires the lock, applies the plan and releases the lock.
    ///
    /// # Errors
    ///
    /// Fails if the run was refused before its steps began, or was aborted. Other failures are in the report.
    pub async fn apply<S: Supervisor>(
        &self,
        ready: &Ready<'_>,
        settings: Settings,
        supervisor: &S,
    ) -> Result<Report, S::Abort> {
        let locked = Box::pin(Locked::acquire(self, ready, settings, |error| supervisor.on_lock_wait(error)))
            .await
            .map_err(|error| supervisor.on_refusal(&Refused::Cluster(error), 0))?;
        let stop = StopSignal::default();
        let ended = tokio::select! {
            // The supervisor must be listening for signals before the first step starts.
            biased;
            abort = supervisor.watch(&stop) => Err(abort),
            ended = Box::pin(run_under_lock(&locked, ready, &stop, supervisor)) => ended,
        };
        locked.unlock().await;
        ended
    }
}

/// Plans again, and executes the new plan if it is approved.
async fn run_under_lock<S: Supervisor>(
    locked: &Locked<'_>,
    ready: &Ready<'_>,
    stop: &StopSignal,
    supervisor: &S,
) -> Result<Report, S::Abort> {
    let replanned = locked.plan_again().await;
    let replanned = replanned.map_err(|refused| supervisor.on_refusal(&refused, locked.steps_before()))?;
    let execute = async |planned: &Planned, approved: &Ready<'_>| {
        let mut events = |event| supervisor.on_event(event);
        let report = locked.execute_and_verify(planned, &approved.digest, stop, &mut events).await;
        supervisor.on_end(&report, &approved.planned().plan);
        report
    };
    Ok(match replanned {
        Replanned::Approved(planned) => execute(&planned, ready).await,
        Replanned::Changed(planned) => {
            let changed = supervisor.approve_changed_plan(ready.pending_apply_for(planned))?;
            execute(changed.planned(), &changed).await
        }
    })
}
