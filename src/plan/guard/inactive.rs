//! Decides whether the guard may act at all. It *stands down* if it cannot read the stack, if there is no cluster
//! to repair, or if a user is changing the stack.
//!
//! For example, a user's `apply` is killed after 2 of 5 steps. While that run still holds the lock, the guard reports
//! nothing. Once the lock has expired, the guard reports the unfinished run, but still repairs nothing, because
//! starting a new run would erase the user's approval.

use super::GuardContext;
use crate::{
    plan::compare,
    value::{
        command::Command,
        message::{Message, message},
    },
    world::observed::{FailedRead, guard::is_guard},
};

/// Why a guard does not repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inactive {
    /// The guard cannot read the stack.
    Unreadable,
    /// The journal does not match the guard's mandate (its ConfigMap), or one of the two was written by another
    /// version.
    Mandate,
    /// The guard lacks a permission for a repair that is due.
    Forbidden,
    /// The guard cannot reach any member, although some are Ready.
    Unreachable,
    /// Someone has paused the guard.
    Paused,
    /// A user's run is in progress.
    RunInProgress,
    /// A user's run has stopped part way. A new run would erase its approval.
    RunUnfinished,
    /// The cluster is hibernating or does not exist.
    NoCluster,
}

impl Inactive {
    /// Returns the reason as a metric label value.
    pub fn label(self) -> &'static str {
        match self {
            Inactive::Unreadable => "unreadable",
            Inactive::Mandate => "mandate",
            Inactive::Forbidden => "forbidden",
            Inactive::Unreachable => "unreachable",
            Inactive::Paused => "paused",
            Inactive::RunInProgress => "run_in_progress",
            Inactive::RunUnfinished => "run_unfinished",
            Inactive::NoCluster => "no_cluster",
        }
    }
}

/// Returns why the guard must not act, with an optional message for the user. Returns `None` if the guard is free to
/// act.
///
/// A pause is checked last, because a paused guard still collects proofs. If any other reason applies too, the guard
/// must not collect proofs.
pub fn inactive_reason(
    GuardContext { desired, observed, journal, now, .. }: GuardContext<'_>,
) -> Option<(Inactive, Option<Message>)> {
    let live = &observed.live;
    let names = &desired.names;
    let needed = [names.stateful_set(), names.bootstrap()];
    let objects = needed.iter().filter_map(|key| FailedRead::of(format!("`{key}`"), live.objects.get(key)?));
    if let Some(failed_read) =
        compare::failed_reads(observed).chain(objects).chain(FailedRead::of("the lock", &live.lease)).next()
    {
        return Some((Inactive::Unreadable, Some(message!("{failed_read}", failed_read))));
    }
    if let Some(run) = journal.unfinished().filter(|run| !run.is_repair()) {
        if live.lock_holder(now).is_some_and(|holder| !is_guard(&holder.identity)) {
            return Some((Inactive::RunInProgress, None));
        }
        let done = run.steps.done;
        let total = run.steps.all;
        let message = message!(
            "a run started by a user has stopped after {done} of {total} steps, and repairs are suspended \
             until that run is finished. Resume it with {apply}",
            done,
            total,
            apply = Command::plain_apply()
        );
        return Some((Inactive::RunUnfinished, Some(message)));
    }
    let has_ended = journal.run.as_ref().is_none_or(|run| run.resolved_intent.end.is_some());
    if desired.stack.hibernate || has_ended || journal.cluster_id.is_none() {
        return Some((Inactive::NoCluster, None));
    }
    let pause = live.paused(now)?;
    let until = pause.until.strftime("%Y-%m-%d %H:%M UTC");
    let message = message!(
        "{who} has paused the guard until {until}. To end the pause early, run {resume}",
        who = pause.by,
        until,
        resume = Command::tool("guard resume")
    );
    Some((Inactive::Paused, Some(message)))
}
