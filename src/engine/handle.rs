//! The entry point for planning and applying. A handle holds the connection to one Kubernetes cluster, a
//! clock, and the identity used for locks.
//!
//! ```text
//! Handle::plan_to_apply computes the plan, or the remainder of an approved run
//! PendingApply::ready   runs the checks that do not need the lock
//! Handle::apply         locks, replans, compares, executes and unlocks
//! ```
//!
//! Handles share nothing, and one handle serves any number of stacks at once. Its futures are not
//! `Send`: spawn a run with `tokio::task::spawn_local`.

use std::path::{Path, PathBuf};

use jiff::Timestamp;

use super::{
    identity,
    observe::{Backups, Planned, Purpose, gather},
    stack_file::StackFile,
};
use crate::{
    backup::snapshot,
    clients::kubernetes::{Clock, Cluster, Connect, Error, Reader, ResponseCache, Writer},
    plan::{
        Action, Approval, Caller, Intent, NotApproved, Plan, SnapshotFile, WarningCode,
        move_in::{Stage, Unfinished},
        once,
    },
    stack::{Cloud, Stack},
    world::observed::Journal,
};

mod guarded;
mod lock_wait;

pub(super) use lock_wait::LockWait;

/// Plans and applies stacks in one Kubernetes cluster. Cheap to clone.
#[derive(Clone)]
pub struct Handle {
    cluster: Cluster,
    clock: Clock,
    who: String,
    snapshots: Option<PathBuf>,
}

/// A plan that is meant to be applied.
pub struct PendingApply<'a> {
    /// The plan, with the desired and observed state behind it.
    pub planned: Planned,
    pub(super) file: &'a StackFile,
    pub(super) intent: Intent,
    pub(super) caller: Caller,
    approval: Option<&'a Approval>,
}

/// A `PendingApply` that has passed the checks before a run.
pub struct Ready<'a> {
    pub(super) pending: PendingApply<'a>,
    pub(super) digest: String,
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
    /// Part of the live state could not be read. The plan's `failed_reads` has the details.
    #[error("not everything could be read")]
    ReadFailed,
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
    pub async fn connect(options: &Connect, clock: Clock) -> Result<Self, Error> {
        let cluster = Cluster::connect(options).await?.with_clock(&clock);
        Ok(Handle { cluster, who: identity::for_current_process(clock.now()), clock, snapshots: None })
    }

    /// Makes plans consider the snapshots in this local directory, as well as those in the stack's bucket.
    #[must_use]
    pub fn with_snapshots_in(self, snapshot_dir: Option<PathBuf>) -> Self {
        Handle { snapshots: snapshot_dir, ..self }
    }

    /// Returns a handle for reading many stacks in one pass. The handle caches the API responses that the stacks
    /// share. The cache is never refreshed, so do not apply plans with this handle.
    #[must_use]
    pub fn sharing(self, cache: &ResponseCache) -> Self {
        Handle { cluster: self.cluster.with_response_cache(cache), ..self }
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
    pub async fn plan(&self, file: &StackFile, intent: &Intent, caller: &Caller) -> Result<Planned, Error> {
        self.plan_for(Purpose::Run, file, intent, caller).await
    }

    /// Like [`Handle::plan`], for a plan that is only shown. It starts no pod to look for a snapshot.
    pub(crate) async fn preview(
        &self,
        file: &StackFile,
        intent: &Intent,
        caller: &Caller,
    ) -> Result<Planned, Error> {
        self.plan_for(Purpose::Preview, file, intent, caller).await
    }

    /// Observes the stack and computes a plan for this purpose.
    pub(crate) async fn plan_for(
        &self,
        purpose: Purpose,
        file: &StackFile,
        intent: &Intent,
        caller: &Caller,
    ) -> Result<Planned, Error> {
        let stack = &file.checked.stack;
        self.require_matching_context(stack)?;
        let snapshot_dir = self.snapshots.as_deref();
        let reader = self.reader();
        let mut caller = caller.clone();
        let mut gather_for = async |intent: &Intent| {
            let backups = Backups { snapshot_dir, in_bucket: caller.listed_backups.take() };
            Box::pin(gather(backups, purpose, &reader, stack, intent, self.clock.local_clock())).await
        };
        let mut gathered = gather_for(intent).await?;
        let reduced = once::without_spent_operations(intent, &file.checked, &gathered.observed.live);
        if let Some(reduced) = &reduced {
            gathered = gather_for(reduced).await?;
        }
        let intent = reduced.as_ref().unwrap_or(intent);
        let skew = self.clock.is_wrong().map(|message| WarningCode::ClockSkew.warning(message));
        caller.warnings.extend(skew);
        Ok(gathered.plan(file, intent, caller, self.now(), None))
    }

    /// Computes the plan to apply. If `approval` is `None`, applying the plan counts as approving it.
    ///
    /// # Errors
    ///
    /// [`NotReady::Cluster`] or [`NotReady::Clock`].
    pub async fn plan_to_apply<'a>(
        &self,
        file: &'a StackFile,
        mut intent: Intent,
        mut caller: Caller,
        approval: Option<&'a Approval>,
    ) -> Result<PendingApply<'a>, NotReady> {
        let mut planned = self.plan(file, &intent, &caller).await?;
        // A later plan can come long after this one.
        caller.listed_backups = None;
        if let Some(what) = self.clock.is_wrong() {
            return Err(NotReady::Clock(what));
        }
        // If the caller passed an approval, do not interrupt the guard's repair yet, because the approval could be
        // stale. If it is valid, the run asks the guard to yield later, when acquiring the lock.
        if approval.is_none() && self.take_over_from_guard(&file.names(), &planned.observed.live).await? {
            planned = self.plan(file, &intent, &caller).await?;
        }
        let resumed =
            approval.and_then(|approval| approval.intent_to_resume(&planned.observed.live, &intent));
        if let Some(resumed) = resumed.filter(|resumed| *resumed != intent) {
            intent = resumed;
            planned = self.plan(file, &intent, &caller).await?;
        }
        intent.pin_key_revision(&planned.plan.resolved_intent);
        Ok(PendingApply { planned, file, intent, caller, approval })
    }
}

impl<'a> PendingApply<'a> {
    /// Returns the digest for the run to record. Fails unless the plan is approved and can be applied.
    pub(crate) fn digest(&self) -> Result<String, NotReady> {
        let Planned { plan, observed, .. } = &self.planned;
        if !plan.failed_reads.is_empty() {
            return Err(NotReady::ReadFailed);
        }
        let digest = match self.approval {
            Some(approval) => approval
                .require_plan_covered(plan, &observed.live, &self.intent)
                .map_err(NotReady::NotApproved)?,
            None => plan.digest.as_ref().map_or_default(|digest| digest.0.clone()),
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
            None => Ok(Some(Ready { pending: self, digest })),
        }
    }
}

impl<'a> Ready<'a> {
    /// The plan, with the desired and observed state behind it.
    pub fn planned(&self) -> &Planned {
        &self.pending.planned
    }

    /// Returns the one-time operations that were requested.
    pub(crate) fn intent(&self) -> &Intent {
        &self.pending.intent
    }

    /// Proposes a newer plan for the same file and intent. The earlier approval does not carry over.
    pub(super) fn pending_apply_for(&self, planned: Planned) -> PendingApply<'a> {
        let PendingApply { file, intent, caller, .. } = &self.pending;
        PendingApply { planned, file, intent: intent.clone(), caller: caller.clone(), approval: None }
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
