//! The entry point for planning and applying. A handle holds the connection to one Kubernetes cluster, a
//! clock, and the identity used for locks.
//!
//! ```text
//! Handle::propose    computes the plan, or the remainder of an approved run
//! Proposal::ready    runs the checks that do not need the lock
//! Handle::apply      locks, replans, compares, executes and unlocks
//! ```
//!
//! Handles share nothing, and one handle serves any number of stacks at once. Its futures are not
//! `Send`: spawn a run with `tokio::task::spawn_local`.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;

use super::{
    apply::{Locked, Refused, Runner},
    execute::{Options, Stop},
    identity,
    observe::{Planned, Purpose, observe_with_local_snapshots},
    rollback,
    stack_file::StackFile,
};
use crate::{
    backup::{
        route::{FolderFrom, Risk, Route, Saver},
        snapshot,
    },
    clients::kubernetes::{Answers, Clock, Cluster, Connect, Error, Reader, Writer},
    plan::{
        Action, Allowances, Approval, Intent, NotApproved, Plan, SnapshotFile, Warning, WarningCode,
        move_in::{Stage, Unfinished},
    },
    report::{Event, Report},
    stack::{Cloud, Stack},
    world::observed::Journal,
};

mod guarded;

/// Plans and applies stacks in one Kubernetes cluster. Cheap to clone.
#[derive(Clone)]
pub struct Handle {
    cluster: Cluster,
    clock: Clock,
    who: String,
    snapshots: Option<PathBuf>,
}

/// A plan that is meant to be applied.
pub struct Proposal<'a> {
    /// The plan, with the desired and observed state behind it.
    pub planned: Planned,
    file: &'a StackFile,
    intent: Intent,
    approval: Option<&'a Approval>,
}

/// A proposal that has passed the checks before a run.
pub struct Ready<'a> {
    proposal: Proposal<'a>,
    digest: String,
}

/// How a plan is applied.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The costs that the user accepts, such as downtime or data loss.
    pub allowances: Allowances,
    /// The timeout for each wait within a step.
    pub step_timeout: Duration,
    /// How long to wait for another run to release the lock.
    pub lock_timeout: Duration,
    /// The local directory for snapshots. If `None`, a pod saves them in the stack's bucket.
    pub snapshots: Option<PathBuf>,
}

/// Why a run cannot begin. Nothing was changed.
#[derive(Debug, thiserror::Error)]
pub enum NotReady {
    /// A request to the API server failed.
    #[error("{0}")]
    Cluster(#[from] Error),
    /// The local clock differs too much from the API server's.
    #[error("{0}")]
    Clock(String),
    /// Part of the live state could not be read. The plan's `unread` has the details.
    #[error("not everything could be read")]
    Unread,
    /// The approval does not cover this plan.
    #[error("the approval does not cover this plan")]
    NotApproved(NotApproved),
    /// The plan is blocked. Its `blocked` field has the reasons.
    #[error("the plan is blocked")]
    Blocked,
    /// The snapshot to restore is missing from this path, or has changed.
    #[error("`{0}` is not on this machine, or has changed since the plan was made")]
    NoSnapshot(String),
}

impl Handle {
    /// Connects as kubectl would. From then on, `clock` is corrected to match the API server's time.
    ///
    /// # Errors
    ///
    /// Fails if [`Cluster::connect`] does.
    pub async fn connect(options: &Connect, clock: Clock) -> Result<Self, Error> {
        let cluster = Cluster::connect(options).await?.with_clock(&clock);
        Ok(Handle { cluster, who: identity::for_current_process(clock.now()), clock, snapshots: None })
    }

    /// Makes plans consider the snapshots in this local directory, as well as those in the stack's bucket.
    #[must_use]
    pub fn with_snapshots_in(self, folder: Option<PathBuf>) -> Self {
        Handle { snapshots: folder, ..self }
    }

    /// Returns a handle for reading many stacks in one pass. The handle caches the API responses that the stacks
    /// share. The cache is never refreshed, so do not apply plans with this handle.
    #[must_use]
    pub fn sharing(self, answers: &Answers) -> Self {
        Handle { cluster: self.cluster.with_response_cache(answers), ..self }
    }

    /// Returns the current time. Once the API server has responded, the time is corrected to match the server's
    /// clock.
    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// Returns the identity under which runs hold locks.
    pub fn who(&self) -> &str {
        &self.who
    }

    /// Returns the uncorrected local clock.
    pub(crate) fn machine_clock(&self) -> fn() -> Timestamp {
        self.clock.local_clock()
    }

    /// Returns a reader.
    pub fn reader(&self) -> Reader {
        self.cluster.reader()
    }

    /// Returns a writer.
    pub fn writer(&self) -> Writer {
        self.cluster.writer()
    }

    /// Fails if the stack is for another context.
    pub(crate) fn require_matching_context(&self, stack: &Stack) -> Result<(), Error> {
        let context = self.cluster.context();
        match &stack.context {
            Some(wanted) if wanted != context && context != "in-cluster" => Err(Error::Context(format!(
                "the stack file is for context `{wanted}`, but you are using `{context}`"
            ))),
            _ => Ok(()),
        }
    }

    /// Observes the stack and computes a plan.
    ///
    /// # Errors
    ///
    /// Fails if the stack is for another context, or the API server cannot be queried at all.
    pub async fn plan(&self, file: &StackFile, intent: &Intent) -> Result<Planned, Error> {
        self.survey_for(Purpose::Run, file, intent).await
    }

    /// Like [`Handle::plan`], for a plan that is only shown. It starts no pod to look for a snapshot.
    pub(crate) async fn preview(&self, file: &StackFile, intent: &Intent) -> Result<Planned, Error> {
        self.survey_for(Purpose::Preview, file, intent).await
    }

    async fn survey_for(
        &self,
        purpose: Purpose,
        file: &StackFile,
        intent: &Intent,
    ) -> Result<Planned, Error> {
        self.require_matching_context(&file.checked.stack)?;
        let folder = self.snapshots.as_deref();
        let stack = &file.checked.stack;
        let mut planned = Box::pin(observe_with_local_snapshots(
            folder,
            purpose,
            &self.reader(),
            stack,
            intent,
            self.clock.local_clock(),
        ))
        .await?;
        file.add_expect_requirement(&mut planned);
        rollback::block_repeated_attempt(&mut planned, &file.file, &file.text, self.now());
        rollback::announce(&mut planned);
        file.add_locations_and_warnings(&mut planned, intent);
        let skew = self.clock.is_wrong().map(|message| Warning::new(WarningCode::ClockSkew, message));
        planned.plan.warnings.extend(skew);
        Ok(planned)
    }

    /// Computes the plan to apply. If `approval` is `None`, applying the plan counts as approving it.
    ///
    /// # Errors
    ///
    /// [`NotReady::Cluster`] or [`NotReady::Clock`].
    pub async fn propose<'a>(
        &self,
        file: &'a StackFile,
        mut intent: Intent,
        approval: Option<&'a Approval>,
    ) -> Result<Proposal<'a>, NotReady> {
        let mut planned = self.plan(file, &intent).await?;
        if let Some(what) = self.clock.is_wrong() {
            return Err(NotReady::Clock(what));
        }
        // If the caller passed an approval, do not interrupt the guard's repair yet, because the approval could be
        // stale. If it is valid, the run asks the guard to yield later, when acquiring the lock.
        if approval.is_none() && self.take_over_from_guard(&file.names(), &planned.observed.live).await? {
            planned = self.plan(file, &intent).await?;
        }
        let resumed =
            approval.and_then(|approval| approval.intent_to_resume(&planned.observed.live, &intent));
        if let Some(resumed) = resumed.filter(|resumed| *resumed != intent) {
            intent = resumed;
            planned = self.plan(file, &intent).await?;
        }
        intent.pin_key_revision(&planned.plan.intended);
        Ok(Proposal { planned, file, intent, approval })
    }

    /// Acquires the lock, applies the plan and releases the lock.
    ///
    /// # Errors
    ///
    /// Fails if the run was refused before its steps began. Later failures are in the report.
    pub async fn apply(
        &self,
        ready: &Ready<'_>,
        settings: &Settings,
        stop: &Stop,
        events: &mut dyn FnMut(Event),
    ) -> Result<Report, Refused> {
        let Planned { plan, desired, observed } = ready.planned();
        let folder = settings.snapshots.as_deref();
        let route = Route::of(
            &desired.stack,
            Saver::Run(FolderFrom::from_library_setting(folder), Risk::of(plan, |_| true)),
        );
        if let Some(reason) = route.block_if_folder_unwritable(plan, folder) {
            let plan = Plan { blocked: vec![reason], ..plan.clone() };
            return Err(Refused::Blocked(Box::new(Planned {
                plan,
                desired: desired.clone(),
                observed: observed.clone(),
            })));
        }
        let locked = Box::pin(self.lock(ready, settings, |_| {})).await.map_err(Refused::Cluster)?;
        let ended = Box::pin(locked.run(ready.planned(), stop, events)).await;
        locked.unlock().await;
        ended
    }

    /// Performs only the locking phase of [`Handle::apply`], so that the caller can show progress while waiting for
    /// the lock.
    pub(crate) async fn lock<'a>(
        &'a self,
        ready: &'a Ready<'a>,
        settings: &'a Settings,
        waits_for: impl FnMut(&Error),
    ) -> Result<Locked<'a, impl AsyncFn(&Intent) -> Result<Planned, Error>>, Error> {
        let Proposal { planned, file, intent, .. } = &ready.proposal;
        let runner = Runner {
            cluster: &self.cluster,
            plan: async move |intent: &Intent| self.plan(file, intent).await,
            intent: intent.clone(),
            permissions: &settings.allowances,
            options: Options {
                approved: ready.digest.clone(),
                steps_before: 0,
                who: self.who.clone(),
                tool_version: env!("CARGO_PKG_VERSION").to_owned(),
                stack: file.text.clone(),
                step_timeout: settings.step_timeout,
            },
            lock_timeout: settings.lock_timeout,
            snapshots: settings.snapshots.clone(),
            clock: self.clock.local_clock(),
            is_dead: identity::is_dead,
        };
        runner.begin(planned, waits_for).await
    }
}

impl<'a> Proposal<'a> {
    /// Returns the digest for the run to record. Fails unless the plan is approved and can be applied.
    pub(crate) fn digest(&self) -> Result<String, NotReady> {
        let Planned { plan, observed, .. } = &self.planned;
        if !plan.unread.is_empty() {
            return Err(NotReady::Unread);
        }
        let digest = match self.approval {
            Some(approval) => approval
                .require_plan_covered(plan, &observed.live, &self.intent)
                .map_err(NotReady::NotApproved)?,
            None => plan.digest.as_ref().map(|digest| digest.0.clone()).unwrap_or_default(),
        };
        if plan.is_applicable() { Ok(digest) } else { Err(NotReady::Blocked) }
    }

    /// Runs the checks that do not need the lock. Returns `None` if the stack has already been destroyed or released,
    /// because a run would create the stack's lock and journal again.
    ///
    /// # Errors
    ///
    /// Fails if the plan cannot be applied, or the approval does not cover it.
    pub fn ready(self) -> Result<Option<Ready<'a>>, NotReady> {
        let digest = self.digest()?;
        let Planned { plan, desired, observed } = &self.planned;
        let is_begun = observed.live.journal.found().and_then(Journal::unfinished).is_some();
        // After an unfinished move, `destroy` must run even without steps, to record that the copied data was
        // abandoned.
        let has_copy = Unfinished::of(desired, observed)
            .is_some_and(|moving| matches!(moving.stage, Stage::Stopped | Stage::CopyLost(_)));
        if plan.is_empty() && self.intent.end.is_some() && !is_begun && !has_copy {
            return Ok(None);
        }
        match find_missing_local_snapshot(plan) {
            Some(path) => Err(NotReady::NoSnapshot(path.to_owned())),
            None => Ok(Some(Ready { proposal: self, digest })),
        }
    }
}

impl<'a> Ready<'a> {
    /// The plan, with the desired and observed state behind it.
    pub fn planned(&self) -> &Planned {
        &self.proposal.planned
    }

    /// Returns the one-time operations that were requested.
    pub(crate) fn intent(&self) -> &Intent {
        &self.proposal.intent
    }

    /// Returns the digest that the run records.
    pub(crate) fn digest(&self) -> &str {
        &self.digest
    }

    /// Proposes a newer plan for the same file and intent. The earlier approval does not carry over.
    pub(crate) fn propose_newer_plan(&self, planned: Planned) -> Proposal<'a> {
        let Proposal { file, intent, .. } = &self.proposal;
        Proposal { planned, file, intent: intent.clone(), approval: None }
    }
}

/// Checks the local snapshots that the plan restores, and returns the path of the first that is missing or has
/// changed. Without this check, the restore would stop all members before failing.
fn find_missing_local_snapshot(plan: &Plan) -> Option<&str> {
    let restored = plan.steps.iter().flat_map(|step| &step.actions).filter_map(|action| match action {
        Action::Restore { snapshot, .. } => snapshot.as_ref(),
        _ => None,
    });
    // Snapshots in a bucket are verified by a pod instead.
    let is_missing = |file: &&SnapshotFile| {
        Cloud::of(&file.path).is_none() && !snapshot::is_there(Path::new(&file.path), &file.sha256)
    };
    restored.into_iter().find(is_missing).map(|file| file.path.as_str())
}
