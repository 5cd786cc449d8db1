//! The parts of a run that support the rollback of a pod template: keeping the record on the peer Service, and noticing
//! that a restarted member cannot start. `rules::starting` decides what counts as a failure.

use std::time::Duration;

use jiff::Timestamp;

use super::{
    Halt, Options, Run, Stop, World,
    until::{Deadline, PollOutcome, Probe, SECOND},
};
use crate::{
    desired::{Names, TEMPLATE_RECORD},
    plan::{Action, Plan},
    report::{Event, Report},
    world::{
        observed::template_record::TemplateRecord,
        rules::starting::{Patience, StartFailure, has_never_started},
    },
};

/// How long a rollback waits for a crash-looping container that is running at that moment to exit again.
const NEXT_CRASH_TIMEOUT: Duration = Duration::from_secs(60);

/// What a run does about its change to the pod template, besides the plan's steps.
#[derive(Default)]
pub(crate) struct TemplateChange {
    /// The record to store before the first step.
    pub record_at_start: Option<TemplateRecord>,
    /// The record to store after the last step.
    pub record_at_end: Option<TemplateRecord>,
    /// When to give up on a member that cannot start. With `None`, only the step's timeout applies.
    pub patience: Option<Patience>,
    /// Set if this run is the rollback itself.
    pub rollback: Option<Rollback>,
}

/// What a rollback needs to know about the run that failed.
#[derive(Clone)]
pub(crate) struct Rollback {
    /// The member that could not start.
    pub ordinal: usize,
    /// The actions that put the failed run's template back, in case that member starts at the last moment.
    pub undo: Vec<Action>,
}

/// What a run has seen of the member that it waits for.
#[derive(Default)]
pub(super) struct Watched {
    /// The pod's latest failure, and when the pod first failed in that way.
    first_failure: Option<(StartFailure, Timestamp)>,
    /// Whether the pod was failing at the last check, or was between two crashes.
    is_failing: bool,
    /// The member that the run has given up on.
    given_up: Option<usize>,
}

/// Like `execute`, but also returns the ordinal of the member that could not start, if that is why the run stopped.
pub(crate) async fn execute_template_change<W: World>(
    plan: &Plan,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &Stop,
    change: TemplateChange,
    events: &mut dyn FnMut(Event),
) -> (Report, Option<usize>) {
    let mut run = Run { template_change: change, ..Run::new(world, names, options, stop, events) };
    let report = run.execute_plan(plan).await;
    (report, run.watched.given_up)
}

impl<W: World> Run<'_, W> {
    /// Records the run in the journal and its change on the peer Service, in an order that survives a kill between the
    /// two writes.
    pub(super) async fn record_run_and_template_change(&mut self, plan: &Plan) -> Result<(), Halt> {
        let record = self.template_change.record_at_start.clone();
        if self.template_change.rollback.is_some() {
            // This record says that the journal has a rollback, so it must not come first.
            self.record_run_start(plan).await?;
            self.store_template_record(record).await
        } else {
            // The journal is about to lose the previous stack file and version, from which the record is derived.
            self.store_template_record(record).await?;
            self.record_run_start(plan).await
        }
    }

    /// Stores the record on the peer Service. Does nothing if `record` is `None`.
    pub(super) async fn store_template_record(&mut self, record: Option<TemplateRecord>) -> Result<(), Halt> {
        let Some(record) = record else { return Ok(()) };
        self.annotate_peer_service(TEMPLATE_RECORD, record.to_annotation().as_deref()).await
    }

    /// Checks the new pod of a restarted member, and fails if the pod has been unable to start for too long. After
    /// Ctrl-C there will be no rollback, so the run then keeps waiting.
    pub(super) async fn fail_if_unable_to_start(
        &mut self,
        ordinal: usize,
        old_uid: &str,
    ) -> Result<(), Halt> {
        let Some(patience) = self.template_change.patience.clone() else { return Ok(()) };
        let pod = self.pod(ordinal).await?.filter(|pod| pod.uid != old_uid);
        if self.stop.is_stop_requested() {
            self.watched = Watched::default();
            return Ok(());
        }
        let Some(pod) = pod else {
            self.watched = Watched::default();
            return Ok(());
        };
        let has_error = patience.failure(ordinal, &pod).is_some();
        self.watched.is_failing = has_error || patience.may_crash_again(ordinal, &pod);
        // A crash-looping container runs now and then, which must not reset the time.
        let Some(failure) = StartFailure::of(&pod) else { return Ok(()) };
        let since = match self.watched.first_failure {
            Some((earlier, since)) if earlier == failure => since,
            _ => self.world.now(),
        };
        self.watched.first_failure = Some((failure, since));
        match patience.limit(failure) {
            Some(limit) if has_error && self.has_elapsed(since, limit) => {
                self.give_up_if_failing(ordinal);
                let reason = format!("{} has been unable to start for {} s", pod.name, limit.as_secs());
                Err(self.diagnose_timeout(ordinal, reason).await)
            }
            _ => Ok(()),
        }
    }

    /// Notes that the run ends because of this member, if the member's pod was failing at the last check.
    pub(super) fn give_up_if_failing(&mut self, ordinal: usize) {
        self.watched.given_up = self.watched.is_failing.then_some(ordinal);
    }

    /// Before a rollback changes anything, fails unless the member still cannot start.
    pub(super) async fn require_failing_before_rollback(&mut self) -> Result<(), Halt> {
        match self.template_change.rollback.clone() {
            Some(Rollback { ordinal, .. }) if !self.is_still_failing(ordinal).await? => {
                Err(self.started_after_all(ordinal))
            }
            _ => Ok(()),
        }
    }

    /// Repeats that check just before a rollback deletes the pod. If the member has started in the meantime, puts the
    /// new template back, so that its next pod does not get an older etcd.
    pub(super) async fn require_failing_before_deletion(&mut self) -> Result<(), Halt> {
        let Some(Rollback { ordinal, undo }) = self.template_change.rollback.clone() else { return Ok(()) };
        if self.is_still_failing(ordinal).await? {
            return Ok(());
        }
        for action in &undo {
            Box::pin(self.perform_action(action)).await?;
        }
        Err(self.started_after_all(ordinal))
    }

    async fn is_still_failing(&mut self, ordinal: usize) -> Result<bool, Halt> {
        let Some(patience) = self.template_change.patience.clone() else { return Ok(false) };
        let failing = self.poll_until_done(Deadline::After(NEXT_CRASH_TIMEOUT), SECOND, async |run| {
            let pod = run.pod(ordinal).await?.filter(|pod| !pod.terminating);
            Ok(match pod {
                None => Probe::Done(true),
                Some(pod) if patience.failure(ordinal, &pod).is_some() => Probe::Done(true),
                Some(pod) if patience.may_crash_again(ordinal, &pod) => Probe::NotYet(()),
                // Kubernetes retries a pull or a mount without reporting an error.
                Some(pod) if has_never_started(&pod) => Probe::NotYet(()),
                Some(_) => Probe::Done(false),
            })
        });
        Ok(matches!(failing.await?, PollOutcome::Done(true)))
    }

    fn started_after_all(&self, ordinal: usize) -> Halt {
        Halt::because(format!(
            "{} no longer shows an error, so it keeps the new pod template",
            self.names.member(ordinal)
        ))
    }
}
