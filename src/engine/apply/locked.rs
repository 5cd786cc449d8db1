//! The stages of a run that holds the lock: plan again, execute, and check that no work is left.

use std::time::Duration;

use super::{Settings, compare, old_source};
use crate::{
    clients::kubernetes,
    desired::Desired,
    engine::{
        execute::{Failure, LiveWorld, Options, SnapshotState, StopSignal, World as _, execute, finished},
        handle::{Handle, LockWait, PendingApply, Ready},
        identity::is_dead,
        observe::{Planned, observe_adjusted},
        rollback,
    },
    plan::{
        Action, Caller, Intent, Plan, WarningCode,
        after_restore::{client_restart_warning, only_sets_users},
        backup_choice::steps_until_restored_data_is_served,
        backup_test::{self, Verdict},
        helm,
        revocation::describe_unenforced,
    },
    report::{Event, Outcome, Report, reasons, unfinished},
    value::message::{Message, message},
};

mod rebuild;

/// How long to wait for a run's changes to take effect, while a fresh plan still has steps.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to keep replanning after a problem that may be transient, such as a blocked plan or a failed
/// read. This is well below the time it takes the lock to expire.
const TRANSIENT_TIMEOUT: Duration = Duration::from_secs(12);

/// A run that holds the lock.
pub(super) struct Locked<'a> {
    handle: &'a Handle,
    /// The approved plan, and the inputs for planning again.
    approved: &'a PendingApply<'a>,
    settings: Settings,
    options: Options,
    world: LiveWorld,
}

/// The result of replanning under the lock. The new plan is never blocked.
pub(super) enum Replanned {
    /// The approved plan, or its remaining steps.
    Approved(Planned),
    /// A plan that differs from the approved plan. Its allowances have not been checked.
    Changed(Planned),
}

/// Why the check for remaining work failed at the end of a run.
struct FailedCheck {
    reason: Message,
    details: Vec<Message>,
}

/// Why none of the steps was carried out.
pub enum Refused {
    /// The API server failed, or could not be reached.
    Cluster(kubernetes::Error),
    /// The plan is blocked now.
    Blocked(Box<Planned>),
    /// The stack file came from the journal, and another run has applied a different file since.
    Changed,
    /// The API server would store an object differently than predicted. The message names the object and the
    /// field.
    Prediction(String),
    /// The plan needs an allowance that was not given.
    NotAllowed(Box<Planned>),
}

impl<'a> Locked<'a> {
    /// Creates the namespace if that is the plan's first step, then acquires the lock, which lives in that namespace.
    ///
    /// If another run holds the lock, this calls `waits_for` once and waits for up to `lock_timeout`. The wait can be
    /// longer if the holder is a guard, or has stopped renewing the lock.
    pub async fn acquire(
        handle: &'a Handle,
        Ready { pending: approved, digest }: &'a Ready<'a>,
        mut settings: Settings,
        waits_for: impl FnMut(&kubernetes::Error),
    ) -> Result<Self, kubernetes::Error> {
        let Planned { plan, desired, .. } = &approved.planned;
        let Settings { step_timeout, lock_timeout, .. } = settings;
        let made_namespace = create_namespace_if_planned(handle, plan).await?;
        let who = handle.who();
        let clock = handle.machine_clock();
        // All attempts share one writer, because the writer tracks how long the lock has gone without renewal.
        let writer = handle.writer();
        let lock = async || {
            let snapshot_dir =
                approved.caller.destination.as_ref().and_then(|destination| destination.snapshot_dir.clone());
            let snapshots = SnapshotState::new(snapshot_dir, step_timeout);
            LiveWorld::locked(handle.reader(), writer.clone(), desired, who, clock, is_dead, snapshots).await
        };
        let wait = LockWait {
            guard_timeout: lock_timeout.max(step_timeout),
            user_timeout: lock_timeout,
            ..handle.guard_lock_wait(&desired.names, Duration::from_secs(1))
        };
        let mut world = wait.retry_while_locked(lock, waits_for).await?;
        world.person = settings.person.take();
        let options = Options {
            approved: digest.clone(),
            steps_before: usize::from(made_namespace),
            made_namespace,
            who: who.to_owned(),
            tool_version: env!("CARGO_PKG_VERSION").to_owned(),
            stack: approved.file.text.clone(),
            commit: settings.commit.clone(),
            pipeline: settings.pipeline.clone(),
            step_timeout,
        };
        Ok(Locked { handle, approved, settings, options, world })
    }

    /// Returns the number of steps that were completed before the lock was acquired.
    pub fn steps_before(&self) -> usize {
        self.options.steps_before
    }

    /// Applies `planned`, which was computed under the lock, and records the run with `digest`.
    pub async fn execute_and_verify(
        &self,
        planned: &Planned,
        digest: &str,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        let plan = &planned.plan;
        let options = Options { approved: digest.to_owned(), ..self.options.clone() };

        self.report_steps_before_lock(events);
        if plan.resolved_intent.restore.is_none() && plan.resolved_intent.key_restore.is_none() {
            // The pod that has listed the backups must not keep their PVC, or a member's place in a quota.
            self.world.end_relay_pod().await;
        }
        let report = Box::pin(self.execute_or_postpone_rebuild(planned, &options, stop, events)).await;
        // After a move is rolled back to its source, the stack is meant to have no cluster, so the checks
        // below do not apply.
        if plan.steps.iter().any(|step| step.actions.contains(&Action::GiveSourceBack)) {
            return report;
        }

        let mut report = if plan.resolved_intent.owes_rebuild() && report.outcome == Outcome::Completed {
            Box::pin(self.rebuild_and_verify(report.done, &options, stop, events)).await
        } else {
            self.finish_and_verify(planned, report, &options, stop, events).await
        };
        // The snapshots are safe on this machine, and a warning names those that stay there.
        let is_cluster_back = report.outcome == Outcome::Completed && !stop.is_stop_requested();
        drop(Box::pin(self.world.upload_postponed(is_cluster_back)).await);
        self.test_backup_if_due(planned, &mut report, stop, events).await;
        self.blame_lost_lock(plan, &mut report).await;
        let total_steps = self.steps_before() + plan.steps.len();
        Box::pin(old_source::check_source_stays_stopped(
            &self.world,
            planned,
            total_steps,
            &mut report,
            events,
        ))
        .await;
        self.warn_of_stray_snapshots(events).await;
        self.warn_to_restart_clients(planned, &report, events);
        Box::pin(self.warn_of_unenforced_revocation(planned, &report, events)).await;
        report
    }

    /// Executes one plan, and rolls back its pod template if a member cannot start with it.
    async fn execute_plan(
        &self,
        planned: &Planned,
        options: &Options,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        if let Some(destination) = &self.approved.caller.destination {
            self.world
                .set_snapshot_route(destination.route(&planned.plan, &planned.desired, &planned.observed))
                .await;
        }
        if planned.plan.access_update.read_only_store.is_some() {
            self.world.only_read_bucket().await;
        }
        let reader = self.handle.reader();
        let replan = async |desired: &Desired| {
            observe_adjusted(&reader, desired, self.handle.machine_clock())
                .await
                .map_err(|error| error.to_string())
        };
        Box::pin(rollback::execute(planned, &self.world, options, stop, replan, events)).await
    }

    /// Reports the creation of the namespace, if the run had to do that before it could acquire the lock.
    fn report_steps_before_lock(&self, events: &mut dyn FnMut(Event)) {
        for (index, step) in self.approved.planned.plan.steps.iter().take(self.steps_before()).enumerate() {
            events(Event::StepComplete { number: index + 1, title: step.title.clone(), milliseconds: 0 });
        }
    }

    /// Replans after a completed run, and returns the report updated with any remaining work. The report of a run
    /// that did not complete is returned unchanged.
    ///
    /// A restore cannot plan its changes to users and roles until the restored cluster is running. If only those
    /// changes remain, they are applied first. There is at most one such follow-up plan, because it is only applied if
    /// it is `complete`.
    async fn finish_and_verify(
        &self,
        planned: &Planned,
        mut report: Report,
        options: &Options,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        let names = &planned.desired.names;
        let mut last_plan = planned.plan.clone();
        while report.outcome == Outcome::Completed {
            let done = report.done;
            let remaining = self.plan_remaining().await;
            if let Ok(remaining) = &remaining {
                warn_of_new_accounts(remaining, events);
            }
            if let Ok(users) = &remaining
                && !last_plan.complete
                && users.complete
                && only_sets_users(users)
            {
                let options = Options { steps_before: done, made_namespace: false, ..options.clone() };
                report = Box::pin(execute(users, names, &self.world, &options, stop, events)).await;
                last_plan = users.clone();
                continue;
            }
            self.report_remaining_steps(&last_plan, remaining, &mut report).await;
            break;
        }
        report
    }

    /// If the run has stopped and its lock is lost, reports only the lost lock. A rollback or a final check may have
    /// failed because of another run's changes. `destroy` and `release` delete the lock themselves.
    async fn blame_lost_lock(&self, plan: &Plan, report: &mut Report) {
        if matches!(report.outcome, Outcome::Stopped { .. })
            && plan.resolved_intent.end.is_none()
            && let Err(Failure::LockLost(reason)) = self.world.hold_lock().await
        {
            report.outcome = Outcome::LockLost(reason);
        }
    }

    /// Adds any steps that remain after `plan` to the report. Marks the run as stopped if the check for remaining work
    /// fails.
    async fn report_remaining_steps(
        &self,
        plan: &Plan,
        remaining: Result<Plan, String>,
        report: &mut Report,
    ) {
        match self.require_no_unexpected_steps(plan, remaining).await {
            Ok(titles) => report.left = titles,
            Err(FailedCheck { reason, details }) => {
                let title = "check that nothing is left to do".to_owned();
                report.outcome = Outcome::Stopped { number: report.done + 1, title, reason, details };
            }
        }
    }

    /// Tests the backup after a completed run. Marks the run as stopped if a test that must pass has failed.
    async fn test_backup_if_due(
        &self,
        planned: &Planned,
        report: &mut Report,
        stop: &StopSignal,
        events: &mut dyn FnMut(Event),
    ) {
        let is_due = report.outcome == Outcome::Completed
            && backup_test::is_due(&planned.desired, &planned.observed.live, &planned.plan);
        if !is_due {
            return;
        }
        let is_slow = planned.desired.stack.bucket_for_pods().is_some();
        let note = |text: &str| Event::StepNote { number: report.done, text: text.into() };
        if is_slow {
            events(note("testing the backup, for up to 6 minutes"));
        }
        let say_waiting = |waiting_for| events(Event::StepProgress { number: report.done, waiting_for });
        let live = &planned.observed.live;
        let file = self.approved.file;
        // A repeated failure keeps its time. Otherwise frequent syncs would fail for as long as the bucket does.
        let failing_since =
            helm::failed_backup_test_of_upgrade(&file.file, &file.text, live, self.world.now());
        let must_pass = failing_since.is_some()
            || backup_test::must_pass(&planned.desired, live, &planned.plan.resolved_intent);
        let warning = |text| Event::Warning { code: "apply::backup_test".to_owned(), text };
        match Box::pin(self.world.test_backup(must_pass, failing_since, stop, say_waiting)).await {
            Verdict::Failed(text) if must_pass => {
                events(warning(text));
                report.outcome = Outcome::Stopped {
                    number: report.done + 1,
                    title: "test the backup".to_owned(),
                    reason: "the plan was applied, but the scheduled backups have failed their test".into(),
                    details: Vec::new(),
                };
            }
            Verdict::Failed(text) | Verdict::Inconclusive(text) => events(warning(text)),
            Verdict::NoProblem if is_slow && planned.desired.stack.hibernate => {
                events(note(
                    "a pod can access the bucket, but the connection to etcd was not tested because the \
                     stack is hibernating",
                ));
            }
            Verdict::NoProblem if is_slow => events(note("the backup has passed its test")),
            Verdict::NoProblem => {}
        }
    }

    /// Warns about snapshots that were meant for the bucket but only exist on this machine.
    async fn warn_of_stray_snapshots(&self, events: &mut dyn FnMut(Event)) {
        if let Some(text) = self.world.describe_failed_uploads().await {
            events(Event::Warning { code: "apply::snapshot_not_in_bucket".to_owned(), text });
        }
    }

    /// Once members serve the restored data, warns that clients must restart. Warns even if a later step failed.
    fn warn_to_restart_clients(&self, planned: &Planned, report: &Report, events: &mut dyn FnMut(Event)) {
        let Planned { plan, desired, observed } = planned;
        let is_served = steps_until_restored_data_is_served(plan, &desired.names)
            .is_some_and(|steps| self.steps_before() + steps <= report.done);
        if let Some(warning) = client_restart_warning(desired, observed, &plan.resolved_intent)
            && is_served
        {
            events(Event::Warning { code: "apply::restart_clients".to_owned(), text: warning.message });
        }
    }

    /// Warns if the run has stopped before every member enforces the revocation list.
    async fn warn_of_unenforced_revocation(
        &self,
        planned: &Planned,
        report: &Report,
        events: &mut dyn FnMut(Event),
    ) {
        if planned.desired.revocation_list.is_none() || !matches!(report.outcome, Outcome::Stopped { .. }) {
            return;
        }
        let left = self.handle.preview(self.approved.file, &Intent::default(), &Caller::default()).await;
        if let Some(text) = left.ok().and_then(|left| describe_unenforced(&left.desired, &left.observed.live))
        {
            events(Event::Warning { code: "apply::revocation_not_in_force".to_owned(), text: text.into() });
        }
    }

    /// Releases the lock.
    pub async fn unlock(self) {
        self.world.unlock().await;
    }

    /// Replans under the lock, and compares the result with the approved plan.
    pub async fn plan_again(&self) -> Result<Replanned, Refused> {
        let PendingApply { planned: approved, file, intent, caller, .. } = self.approved;
        // If an interrupted run has just started a member, that member is briefly unreachable while its pod
        // comes up.
        let resumes = unfinished(&approved.plan, &approved.observed.live, self.world.now()).is_some();
        let began = tokio::time::Instant::now();
        let planned = loop {
            let planned = self.handle.plan(file, intent, caller).await.map_err(Refused::Cluster)?;
            let timeout = match planned.plan.is_applicable() {
                false if resumes => TRANSIENT_TIMEOUT,
                _ if planned.plan.lacks_service_account(&planned.observed) => TRANSIENT_TIMEOUT,
                _ => Duration::ZERO,
            };
            if began.elapsed() >= timeout {
                break planned;
            }
            tokio::time::sleep(Duration::from_millis(250)).await;
        };
        if !planned.plan.is_applicable() {
            return Err(Refused::Blocked(Box::new(planned)));
        }
        let last_run = planned.observed.live.journal.found().and_then(|journal| journal.run.as_ref());
        if self.settings.is_file_from_journal && last_run.is_some_and(|run| run.stack != self.options.stack) {
            return Err(Refused::Changed);
        }
        let now = self.world.now();
        if !compare::matches_approved(approved, &planned, self.steps_before())
            && !compare::is_remainder_of_approved(approved, &planned, now)
        {
            return Ok(Replanned::Changed(planned));
        }
        if let Some(mismatch) = compare::describe_misprediction(approved, &planned) {
            return Err(Refused::Prediction(mismatch));
        }
        if !self.settings.allowances.missing(&planned.plan).is_empty() {
            return Err(Refused::NotAllowed(Box::new(planned)));
        }
        Ok(Replanned::Approved(planned))
    }

    /// Fails if work remains after `plan`, unless `plan` is not `complete` and the next plan can be applied. In that
    /// case, returns the titles of the next plan's steps. If an incomplete plan leaves no work, records the run as
    /// finished.
    async fn require_no_unexpected_steps(
        &self,
        plan: &Plan,
        left: Result<Plan, String>,
    ) -> Result<Vec<String>, FailedCheck> {
        let left = left.map_err(|reason| FailedCheck { reason: reason.into(), details: Vec::new() })?;
        if left.is_empty() && left.failed_reads.is_empty() {
            if !plan.complete {
                finished(&self.world, &left)
                    .await
                    .map_err(|failure| FailedCheck { reason: failure.message(), details: Vec::new() })?;
            }
            return Ok(Vec::new());
        }
        if !plan.complete && left.is_applicable() {
            return Ok(left.steps.iter().map(|step| step.title.clone()).collect());
        }
        let help = left.blocked.iter().filter_map(|blocked| Some(blocked.help.as_ref()?.message())).collect();
        Err(FailedCheck { reason: describe_remaining_work(&left), details: help })
    }

    /// Plans the remaining work, giving the run's changes time to take effect. One-time operations have been
    /// done, so they are not requested again. This run saves no further snapshot, so its destination is not checked.
    async fn plan_remaining(&self) -> Result<Plan, String> {
        let intent = Intent { end: self.approved.intent.end, ..Intent::default() };
        let began = tokio::time::Instant::now();
        loop {
            let planned = self.handle.plan(self.approved.file, &intent, &Caller::default()).await;
            let plan = planned.map(|planned| planned.plan).map_err(|error| error.to_string());
            let timeout = match &plan {
                Ok(plan) if plan.is_empty() && plan.failed_reads.is_empty() => Duration::ZERO,
                Ok(plan) if only_sets_users(plan) => Duration::ZERO,
                Ok(plan) if plan.is_applicable() => SETTLE_TIMEOUT,
                _ => TRANSIENT_TIMEOUT,
            };
            if began.elapsed() >= timeout {
                return plan;
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }
}

/// Creates the namespace if that is the plan's first step. Returns false if the plan has no such step.
async fn create_namespace_if_planned(handle: &Handle, plan: &Plan) -> Result<bool, kubernetes::Error> {
    let first = plan.steps.first().and_then(|step| step.actions.first());
    let Some(Action::CreateNamespace { object }) = first else { return Ok(false) };
    match handle.writer().create(object).await {
        Ok(_) | Err(kubernetes::Error::AlreadyExists(_)) => Ok(true),
        Err(error) => Err(error),
    }
}

/// Names the users and roles of others that have appeared during the run, for example with a snapshot. The plan that
/// has found them is not shown.
fn warn_of_new_accounts(remaining: &Plan, events: &mut dyn FnMut(Event)) {
    for warning in remaining.warnings.iter().filter(|warning| warning.code == WarningCode::AccountsAppeared) {
        events(Event::Warning { code: "apply::users_appeared".to_owned(), text: warning.message.clone() });
    }
}

/// Explains why a plan that should be empty is not.
fn describe_remaining_work(plan: &Plan) -> Message {
    if !plan.is_applicable() {
        return message!(
            "all steps are done, but the next plan is blocked: {why}",
            why = Message::join(reasons(plan), "; ")
        );
    }
    let titles: Vec<&str> = plan.steps.iter().map(|step| step.title.as_str()).collect();
    message!(
        "all steps are done, but a new plan shows that more steps are needed: {steps}",
        steps = titles.join("; ")
    )
}
