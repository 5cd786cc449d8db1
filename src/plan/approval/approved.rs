//! Checks that a plan is either the approved plan, or what remains of it after an interrupted run.

use jiff::Timestamp;

use super::same_action::{fields_set_by_others, is_left_of};
use crate::{
    plan::{Intent, Plan, Restore},
    world::observed::{
        Journal, Live, Lookup, Target,
        journal::{RestoreSource, RunRecord},
    },
};

/// The user's approval of an earlier plan.
#[derive(Clone, Debug)]
pub struct Approval {
    /// The approved plan's digest, or a prefix of it, in lower case and without dashes.
    pub digest: String,
    /// Extra restrictions that apply if the approval comes from a saved plan.
    pub saved: Option<SavedApproval>,
}

/// Restricts a saved plan to one Kubernetes cluster and a single use.
#[derive(Clone, Debug)]
pub struct SavedApproval {
    /// The Kubernetes cluster that the plan was made for.
    pub target: Target,
    /// The start time of the last run before the plan was made.
    pub last_run: Option<Timestamp>,
}

/// Why an approval does not cover a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotApproved {
    /// The saved plan was made for a different Kubernetes cluster.
    OtherCluster {
        /// The UID of the cluster that the plan was made for.
        approved: String,
        /// The UID of the cluster that we are connected to.
        found: String,
    },
    /// The saved plan has already been applied.
    CarriedOut {
        /// Who applied the plan.
        who: String,
        /// When that run started.
        at: Timestamp,
    },
    /// The current plan differs from the approved plan.
    Changed,
    /// Other field managers or admission have set these fields since the approved run started.
    Added(Vec<String>),
}

impl Approval {
    /// If the approved run was interrupted, returns the intent that resumes it.
    ///
    /// Operations on members are left out, because the journal already records them by each member's identity.
    /// Resolving the names again could select a member that the run has already replaced.
    pub(crate) fn intent_to_resume(&self, live: &Live, intent: &Intent) -> Option<Intent> {
        let run = live.journal.found()?.unfinished()?;
        if !run.digest.starts_with(&self.digest) || !self.requests_same_operations(intent, run) {
            return None;
        }
        let Intent { end, delete, skip_snapshot, stop_first, verify, restore, .. } = intent.clone();
        let restore = restore.filter(|requested| has_different_snapshot_path(requested, run));
        Some(Intent { end, delete, skip_snapshot, stop_first, verify, restore, ..Intent::default() })
    }

    /// Checks that this approval covers `plan`, and returns the plan's full digest. If the approved run has already
    /// started, returns that run's digest instead.
    pub(crate) fn require_plan_covered(
        &self,
        plan: &Plan,
        live: &Live,
        intent: &Intent,
    ) -> Result<String, NotApproved> {
        let journal = live.journal.found();
        if let Some(SavedApproval { target, last_run }) = &self.saved {
            if let (Lookup::Found(approved), Lookup::Found(found)) =
                (&target.cluster_uid, &plan.target.cluster_uid)
                && approved != found
            {
                return Err(NotApproved::OtherCluster { approved: approved.clone(), found: found.clone() });
            }
            let used = journal.and_then(|journal| find_completed_run(&self.digest, *last_run, journal));
            if let Some((who, at)) = used
                && !plan.is_empty()
            {
                return Err(NotApproved::CarriedOut { who: who.to_owned(), at });
            }
        }
        if let Some(digest) = plan.digest.as_ref().filter(|digest| digest.0.starts_with(&self.digest)) {
            return Ok(digest.0.clone());
        }
        // The approved run finished, and the only runs since then were repairs by the guard.
        let before = journal.and_then(Journal::before_repairs).filter(|run| run.finished_at.is_some());
        if let Some(run) = before.filter(|run| plan.is_empty() && run.digest.starts_with(&self.digest)) {
            return Ok(run.digest.clone());
        }
        let is_approved_run = |run: &&RunRecord| {
            let unfinished = run.finished_at.is_none() || plan.is_empty();
            // No operation may be added or dropped after the approval.
            let has_same_operations = plan.resolved_intent.is_same(&run.resolved_intent)
                || (plan.is_empty() && self.requests_same_operations(intent, run));
            unfinished
                && has_same_operations
                && run.digest.starts_with(&self.digest)
                && is_left_of(run, plan, intent.skip_snapshot)
        };
        let run = journal
            .and_then(|journal| journal.run.as_ref())
            .filter(is_approved_run)
            .ok_or(NotApproved::Changed)?;
        let new = fields_set_by_others(plan)
            .into_iter()
            .filter(|(hash, _)| !run.fields_set_by_others.contains(hash));
        let new: Vec<String> = new.map(|(_, message)| message).collect();
        if plan.is_empty() || new.is_empty() { Ok(run.digest.clone()) } else { Err(NotApproved::Added(new)) }
    }

    /// Returns true if the command-line flags request the same operations as `run`. Always true for a saved plan.
    fn requests_same_operations(&self, requested: &Intent, run: &RunRecord) -> bool {
        self.saved.is_some() || requested.repeats(&run.resolved_intent)
    }
}

/// Looks for a finished run with this digest that started later than `after`. Returns who ran it and when it started.
fn find_completed_run<'a>(
    digest: &str,
    after: Option<Timestamp>,
    journal: &'a Journal,
) -> Option<(&'a str, Timestamp)> {
    let last = journal.run.iter().map(|run| (&run.digest, &run.who, run.started_at, run.finished_at));
    let before = journal.history.iter().map(|run| (&run.digest, &run.who, run.started_at, run.finished_at));
    let is_approved_run =
        |(run_digest, _, started, finished): &(&String, &String, Timestamp, Option<Timestamp>)| {
            *run_digest == digest && finished.is_some() && after.is_none_or(|last| *started > last)
        };
    last.chain(before).find(is_approved_run).map(|(_, who, started, _)| (who.as_str(), started))
}

/// Returns true if the user gave a different snapshot path from the one that `run` recorded.
fn has_different_snapshot_path(requested: &Restore, run: &RunRecord) -> bool {
    match (requested, run.resolved_intent.restore.as_ref().map(|restored| &restored.source)) {
        (Restore::Snapshot { path, .. }, Some(RestoreSource::Snapshot { path: recorded, .. })) => {
            path != recorded
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
