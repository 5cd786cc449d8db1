//! From an approved plan to its report: create the namespace, take the lock, plan
//! again, compare, carry out, and check that nothing is left.
//!
//! ```text
//! Runner::begin     the namespace, which the lock lives in; then the lock
//! Locked::run       plan again: still the approved plan? carry it out, check
//! Locked::unlock
//! ```
//!
//! It does not print, prompt or handle signals: its caller does.

use std::{path::PathBuf, time::Duration};

use jiff::Timestamp;

use crate::{
    backup::route::{FolderFrom, Risk, Route, Saver},
    clients::kubernetes::{self, Cluster},
    engine::{
        execute::{LiveWorld, Options, Stop, World as _, execute, execute_after, finished},
        observe::Planned,
    },
    plan::{
        Action, Intent, Plan,
        after_restore::{clients_to_restart, only_sets_users},
        backup_test,
        way_back::chosen_after,
    },
    report::{Allowances, Event, Outcome, Report, reasons, unfinished},
};

mod compare;
mod lock_wait;
mod old_source;

pub(super) use lock_wait::LockWait;

/// How long a plan may still have steps after the last one was done.
const TAKES_EFFECT: Duration = Duration::from_secs(5);
/// How long that plan may be blocked or incomplete. Well below the time for which the lock is held.
const PASSES: Duration = Duration::from_secs(12);

/// One run of an approved plan.
pub struct Runner<'a, P> {
    /// The cluster.
    pub cluster: &'a Cluster,
    /// Makes the plan again.
    pub plan: P,
    /// The one-time operations that were requested.
    pub intent: Intent,
    /// The permissions that the user gave.
    pub permissions: &'a Allowances,
    /// Who runs this, and how long a step may take.
    pub options: Options,
    /// How long to wait for another run.
    pub lock_timeout: Duration,
    /// Where snapshots are saved.
    pub snapshots: Option<PathBuf>,
    /// Tells the time.
    pub clock: fn() -> Timestamp,
    /// Whether the run that holds the lock is known to be over.
    pub is_dead: fn(&str) -> bool,
}

/// A run that holds the lock.
pub struct Locked<'a, P> {
    runner: Runner<'a, P>,
    pub(crate) world: LiveWorld,
    /// Who has chosen the folder for snapshots.
    pub(crate) folder_from: FolderFrom,
    /// Whether the run stops if its snapshot cannot get into the bucket.
    pub(crate) strict_snapshot: bool,
}

/// The plan that was made under the lock. It is not blocked.
pub(crate) enum Replanned {
    /// The approved one, or what is left of it.
    Approved(Planned),
    /// Another one. Its allowances have not been checked.
    Changed(Planned),
}

/// Why none of the steps was carried out.
pub enum Refused {
    /// The API server failed, or could not be reached.
    Cluster(kubernetes::Error),
    /// The plan is blocked now.
    Blocked(Box<Planned>),
    /// The plan has changed since it was approved.
    Changed,
    /// The API server would not store an object as predicted: which, and where.
    Prediction(String),
    /// The plan needs an allowance that was not given.
    NotAllowed(Box<Planned>),
}

impl<'a, P> Runner<'a, P>
where
    P: AsyncFn(&Intent) -> Result<Planned, kubernetes::Error>,
{
    /// Creates the namespace, if that is the first step, and takes the lock.
    /// Waits for another run as long as the user said, and always long enough to
    /// see that it has died.
    pub async fn begin(
        mut self,
        approved: &Planned,
        waits_for: impl FnMut(&kubernetes::Error),
    ) -> Result<Locked<'a, P>, kubernetes::Error> {
        self.options.steps_before = usize::from(self.make_namespace(&approved.plan).await?);
        let Runner { cluster, clock, is_dead, lock_timeout, .. } = self;
        let (names, who, step_timeout) =
            (&approved.desired.names, &self.options.who, self.options.step_timeout);
        // One writer for all attempts: it remembers how long the lock has not been renewed.
        let writer = cluster.writer();
        let lock = async || {
            let (reader, folder) = (cluster.reader(), self.snapshots.clone());
            LiveWorld::locked(reader, writer.clone(), names.clone(), who, clock, is_dead, folder).await
        };
        let (for_guard, pause) = (lock_timeout.max(step_timeout), Duration::from_secs(1));
        let wait = LockWait { cluster, clock, names, who, for_guard, for_person: lock_timeout, pause };
        let world = wait.until(lock, waits_for).await?.with_stack(&approved.desired, step_timeout);
        let folder_from = FolderFrom::setting(self.snapshots.as_deref());
        Ok(Locked { folder_from, strict_snapshot: false, runner: self, world })
    }

    /// Creates the namespace, and returns true, if that is the plan's first step.
    async fn make_namespace(&self, plan: &Plan) -> Result<bool, kubernetes::Error> {
        let first = plan.steps.first().and_then(|step| step.actions.first());
        let Some(Action::CreateNamespace { object }) = first else { return Ok(false) };
        match self.cluster.writer().create(object).await {
            Ok(_) | Err(kubernetes::Error::AlreadyExists(_)) => Ok(true),
            Err(error) => Err(error),
        }
    }
}

impl<P> Locked<'_, P>
where
    P: AsyncFn(&Intent) -> Result<Planned, kubernetes::Error>,
{
    /// How many steps were done before the lock was taken.
    pub fn steps_before(&self) -> usize {
        self.runner.options.steps_before
    }

    /// Carries the plan out, if it is still the approved one.
    pub async fn run(
        &self,
        approved: &Planned,
        stop: &Stop,
        events: &mut dyn FnMut(Event),
    ) -> Result<Report, Refused> {
        let Replanned::Approved(planned) = self.plan_again(approved).await? else {
            return Err(Refused::Changed);
        };
        Ok(self.carry_out(approved, &planned, &self.runner.options.approved, stop, events).await)
    }

    /// Carries out a plan that was made under the lock, and records it with this digest. `first` is the plan
    /// that the lock was taken for.
    pub(crate) async fn carry_out(
        &self,
        first: &Planned,
        planned: &Planned,
        digest: &str,
        stop: &Stop,
        events: &mut dyn FnMut(Event),
    ) -> Report {
        for (index, step) in first.plan.steps.iter().take(self.steps_before()).enumerate() {
            events(Event::StepComplete { number: index + 1, title: step.title.clone(), milliseconds: 0 });
        }
        let (plan, names) = (&planned.plan, &planned.desired.names);
        let options = Options { approved: digest.to_owned(), ..self.runner.options.clone() };
        let risk = Risk::of(plan, |in_folder| self.runner.permissions.missing(in_folder).is_empty());
        let route = Route::of(&planned.desired.stack, Saver::Run(self.folder_from, risk));
        self.world.follow(route.strict_if(self.strict_snapshot)).await;
        let mut report = Box::pin(execute(plan, names, &self.world, &options, stop, events)).await;
        let mut last = plan.clone();
        // Then the stack is meant to stay without a cluster.
        if plan.steps.iter().any(|step| step.actions.contains(&Action::GiveSourceBack)) {
            return report;
        }
        while report.outcome == Outcome::Completed {
            let (done, left) = (report.done, self.left().await);
            if let Some(users) =
                left.as_ref().ok().filter(|left| !last.complete && left.complete && only_sets_users(left))
            {
                let options = Options { steps_before: 0, ..options.clone() };
                report =
                    Box::pin(execute_after(done, users, names, &self.world, &options, stop, events)).await;
                last = users.clone();
                continue;
            }
            let (number, title) = (done + 1, "check that nothing is left to do".to_owned());
            match self.check_again(&last, left).await {
                Ok(left) => report.left = left,
                Err((reason, details)) => {
                    report.outcome = Outcome::Stopped { number, title, reason, details }
                }
            }
            break;
        }
        if report.outcome == Outcome::Completed
            && backup_test::is_due(&planned.desired, &planned.observed.live, plan)
        {
            let is_slow = planned.desired.stack.bucket_for_pods().is_some();
            let note = |text: &str| Event::StepNote { number: report.done, text: text.to_owned() };
            if is_slow {
                events(note("testing the backup, for up to 3 minutes"));
            }
            match Box::pin(self.world.test_backup(stop)).await {
                Some(text) => events(Event::Warning { code: "apply::backup_test".to_owned(), text }),
                None if is_slow && planned.desired.stack.hibernate => {
                    events(note(
                        "a pod can use the bucket; no member was asked, because the stack hibernates",
                    ));
                }
                None if is_slow => events(note("the backup has passed its test")),
                None => {}
            }
        }
        let steps = self.steps_before() + plan.steps.len();
        Box::pin(old_source::check(&self.world, planned, steps, &mut report, events)).await;
        if let Some(text) = self.world.stray_snapshots().await {
            events(Event::Warning { code: "apply::snapshot_not_in_bucket".to_owned(), text });
        }
        let is_served =
            chosen_after(plan, names).is_some_and(|steps| self.steps_before() + steps <= report.done);
        if let Some(text) =
            clients_to_restart(&planned.desired, &planned.observed, &plan.intended).filter(|_| is_served)
        {
            events(Event::Warning { code: "apply::restart_clients".to_owned(), text });
        }
        report
    }

    /// Releases the lock.
    pub async fn unlock(self) {
        self.world.unlock().await;
    }

    /// Plans again while holding the lock, and compares.
    pub(crate) async fn plan_again(&self, approved: &Planned) -> Result<Replanned, Refused> {
        // A member that an interrupted run has started cannot be asked for a moment, as its pod comes up.
        let resumes = unfinished(&approved.plan, &approved.observed.live, self.world.now()).is_some();
        let began = tokio::time::Instant::now();
        let planned = loop {
            let planned = (self.runner.plan)(&self.runner.intent).await.map_err(Refused::Cluster)?;
            let patience = match planned.plan.is_applicable() {
                false if resumes => PASSES,
                _ if planned.plan.lacks_service_account() => PASSES,
                _ => Duration::ZERO,
            };
            if began.elapsed() >= patience {
                break planned;
            }
            tokio::time::sleep(Duration::from_millis(250)).await;
        };
        if !planned.plan.is_applicable() {
            return Err(Refused::Blocked(Box::new(planned)));
        }
        let now = self.world.now();
        if !compare::is_same(approved, &planned, self.steps_before())
            && !compare::is_less(approved, &planned, now)
        {
            return Ok(Replanned::Changed(planned));
        }
        if let Some(differs) = compare::broken_prediction(approved, &planned) {
            return Err(Refused::Prediction(differs));
        }
        if !self.runner.permissions.missing(&planned.plan).is_empty() {
            return Err(Refused::NotAllowed(Box::new(planned)));
        }
        Ok(Replanned::Approved(planned))
    }

    /// Checks that nothing is left to do, except what the plan said another plan
    /// would follow up on. Returns the titles of those steps, or else a reason and its details.
    async fn check_again(
        &self,
        plan: &Plan,
        left: Result<Plan, String>,
    ) -> Result<Vec<String>, (String, Vec<String>)> {
        let left = left.map_err(|reason| (reason, Vec::new()))?;
        if left.is_empty() && left.unread.is_empty() {
            if !plan.complete {
                finished(&self.world).await.map_err(|failure| (failure.to_string(), Vec::new()))?;
            }
            return Ok(Vec::new());
        }
        if !plan.complete && left.is_applicable() {
            return Ok(left.steps.into_iter().map(|step| step.title).collect());
        }
        let help = left.blocked.iter().filter_map(|blocked| blocked.help.clone()).collect();
        Err((describe_leftovers(&left), help))
    }

    /// The plan for what is left, after the changes have had time to take effect.
    /// One-time operations are done, so they are not requested again.
    async fn left(&self) -> Result<Plan, String> {
        let intent = Intent { end: self.runner.intent.end, ..Intent::default() };
        let began = tokio::time::Instant::now();
        loop {
            let planned = (self.runner.plan)(&intent).await;
            let plan = planned.map(|planned| planned.plan).map_err(|error| error.to_string());
            let patience = match &plan {
                Ok(plan) if plan.is_empty() && plan.unread.is_empty() => Duration::ZERO,
                Ok(plan) if only_sets_users(plan) => Duration::ZERO,
                Ok(plan) if plan.is_applicable() => TAKES_EFFECT,
                _ => PASSES,
            };
            if began.elapsed() >= patience {
                return plan;
            }
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
    }
}

/// What is in a plan that should be empty.
fn describe_leftovers(plan: &Plan) -> String {
    if !plan.is_applicable() {
        return format!("all steps are done, but the next plan is blocked: {}", reasons(plan).join("; "));
    }
    let titles: Vec<&str> = plan.steps.iter().map(|step| step.title.as_str()).collect();
    format!("all steps are done, but the next plan still has steps: {}", titles.join("; "))
}
