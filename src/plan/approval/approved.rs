//! Whether an approval covers a plan: it is the approved one, or the rest of the run that the
//! approved one began.

use jiff::Timestamp;

use super::same_action::{is_left_of, not_ours};
use crate::{
    plan::{Intent, Plan, Restore},
    world::observed::{
        Journal, Live, Lookup, Target,
        journal::{Run, Source},
    },
};

/// Someone has approved a plan that was made earlier.
#[derive(Clone, Debug)]
pub struct Approval {
    /// The first digits of its digest, or all, in lower case and without dashes.
    pub digest: String,
    /// What else is known of it, if it is a saved plan.
    pub saved: Option<SavedApproval>,
}

/// A saved plan is for one Kubernetes cluster, and can be applied once.
#[derive(Clone, Debug)]
pub struct SavedApproval {
    /// The cluster that it was made for.
    pub target: Target,
    /// When the last run before it began.
    pub last_run: Option<Timestamp>,
}

/// Why an approval does not cover a plan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotApproved {
    /// It is for another Kubernetes cluster.
    OtherCluster {
        /// The UID of that cluster.
        approved: String,
        /// The UID of this one.
        found: String,
    },
    /// It was used before.
    CarriedOut {
        /// By which run.
        who: String,
        /// When that began.
        at: Timestamp,
    },
    /// The plan is another one now.
    Changed,
    /// Others have set these fields since the approved run began.
    Added(Vec<String>),
}

impl Approval {
    /// The intent that resumes an interrupted run of this very approval. The journal
    /// holds its operations by the identity that each member had then; by name they
    /// would now mean other members.
    pub(crate) fn resumed(&self, live: &Live, intent: &Intent) -> Option<Intent> {
        let run = live.journal.found()?.unfinished()?;
        if !run.digest.starts_with(&self.digest) || !self.repeats(intent, run) {
            return None;
        }
        let Intent { end, delete, skip_snapshot, stop_first, verify, restore, .. } = intent.clone();
        let restore = restore.filter(|typed| is_elsewhere(typed, run));
        Some(Intent { end, delete, skip_snapshot, stop_first, verify, restore, ..Intent::default() })
    }

    /// The whole approved digest: that of this plan, or of the run that this plan resumes.
    pub(crate) fn covers(&self, plan: &Plan, live: &Live, intent: &Intent) -> Result<String, NotApproved> {
        let journal = live.journal.found();
        if let Some(SavedApproval { target, last_run }) = &self.saved {
            if let (Lookup::Found(approved), Lookup::Found(found)) =
                (&target.cluster_uid, &plan.target.cluster_uid)
                && approved != found
            {
                return Err(NotApproved::OtherCluster { approved: approved.clone(), found: found.clone() });
            }
            let used = journal.and_then(|journal| carried_out(&self.digest, *last_run, journal));
            if let Some((who, at)) = used
                && !plan.is_empty()
            {
                return Err(NotApproved::CarriedOut { who: who.to_owned(), at });
            }
        }
        if let Some(digest) = plan.digest.as_ref().filter(|digest| digest.0.starts_with(&self.digest)) {
            return Ok(digest.0.clone());
        }
        // The approved plan was carried out, and the guard has only repaired since.
        let before = journal.and_then(Journal::before_repairs).filter(|run| run.finished_at.is_some());
        if let Some(run) = before.filter(|run| plan.is_empty() && run.digest.starts_with(&self.digest)) {
            return Ok(run.digest.clone());
        }
        let is_this = |run: &&Run| {
            let unfinished = run.finished_at.is_none() || plan.is_empty();
            // No operation may be added or given up after the approval.
            let asked =
                plan.intended.is_same(&run.intended) || (plan.is_empty() && self.repeats(intent, run));
            unfinished
                && asked
                && run.digest.starts_with(&self.digest)
                && is_left_of(run, plan, intent.skip_snapshot)
        };
        let run =
            journal.and_then(|journal| journal.run.as_ref()).filter(is_this).ok_or(NotApproved::Changed)?;
        let new = not_ours(plan).into_iter().filter(|(hash, _)| !run.not_ours.contains(hash));
        let new: Vec<String> = new.map(|(_, message)| message).collect();
        if plan.is_empty() || new.is_empty() { Ok(run.digest.clone()) } else { Err(NotApproved::Added(new)) }
    }

    /// Whether the flags still match this run. A saved plan always does.
    fn repeats(&self, typed: &Intent, run: &Run) -> bool {
        self.saved.is_some() || typed.repeats(&run.intended)
    }
}

/// Who has finished a run with this digest that began after another one, and when it began.
pub fn carried_out<'a>(
    digest: &str,
    after: Option<Timestamp>,
    journal: &'a Journal,
) -> Option<(&'a str, Timestamp)> {
    let last = journal.run.iter().map(|run| (&run.digest, &run.who, run.started_at, run.finished_at));
    let before = journal.history.iter().map(|run| (&run.digest, &run.who, run.started_at, run.finished_at));
    let is_this = |(its, _, started, finished): &(&String, &String, Timestamp, Option<Timestamp>)| {
        *its == digest && finished.is_some() && after.is_none_or(|last| *started > last)
    };
    last.chain(before).find(is_this).map(|(_, who, started, _)| (who.as_str(), started))
}

/// Whether this is a snapshot in another place than the one that the run would read.
fn is_elsewhere(typed: &Restore, run: &Run) -> bool {
    match (typed, run.intended.restore.as_ref().map(|restored| &restored.source)) {
        (Restore::Snapshot { path, .. }, Some(Source::Snapshot { path: recorded, .. })) => path != recorded,
        _ => false,
    }
}

#[cfg(test)]
#[path = "../../../tests/approvals/covers.rs"]
mod tests;
