//! Describes an unfinished run, for display in the plan that resumes the run.

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    plan::{OPERATIONS, Plan, action_hashes, resumes},
    world::observed::{
        LeaseHolder, Live, ResolvedIntent,
        journal::{Ending, StepCount},
    },
};

/// The run that a plan resumes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unfinished {
    /// Who started the run.
    pub who: String,
    /// When the run started.
    #[schemars(with = "String")]
    pub started_at: Timestamp,
    /// The digest of the approved plan.
    pub digest: String,
    /// The total and completed step counts.
    pub steps: StepCount,
    /// Descriptions of the run's one-time operations.
    pub asked_for: Vec<String>,
    /// Whether the run holds the lock, which means that it is still in progress.
    pub holds_lock: bool,
}

/// Returns the unfinished run that this plan resumes, if any.
pub fn unfinished(plan: &Plan, live: &Live, now: Timestamp) -> Option<Unfinished> {
    let run = live.journal.found()?.unfinished()?;
    // Abandoning a restore and resuming it both start the members, so the steps alone cannot tell the two apart.
    let abandons = run.resolved_intent.restore.is_some() && plan.resolved_intent.restore.is_none();
    if abandons || !resumes(&run.actions, &action_hashes(&plan.steps)) {
        return None;
    }
    let holds = |holder: &&LeaseHolder| holder.holds_lock_at(now) && holder.identity == run.who;
    Some(Unfinished {
        who: run.who.clone(),
        started_at: run.started_at,
        digest: run.digest.clone(),
        steps: run.steps,
        asked_for: describe_requested_operations(&run.resolved_intent),
        holds_lock: live.lease.found().filter(holds).is_some(),
    })
}

/// Formats one-time operations as a `; requested: ...` suffix, or as an empty string if there are none.
pub fn requested(asked: &[String]) -> String {
    if asked.is_empty() { String::new() } else { format!("; requested: {}", asked.join("; ")) }
}

/// Describes each requested one-time operation.
pub fn describe_requested_operations(resolved_intent: &ResolvedIntent) -> Vec<String> {
    let end = resolved_intent.end.map(|end| match end {
        Ending::Destroy => "destroy the stack".to_owned(),
        Ending::Release => "release the stack".to_owned(),
    });
    end.into_iter()
        .chain(OPERATIONS.iter().flat_map(|operation| (operation.describe)(resolved_intent)))
        .collect()
}

/// Shortens a run's identity for display, for example to `ann@laptop/4711`. The dropped suffix only distinguishes
/// processes that had the same PID.
pub fn short_name(identity: &str) -> &str {
    match identity.rsplit_once('/') {
        Some((who, process)) => {
            let number = process.split(['.', '-']).next().unwrap_or_default();
            identity.get(..who.len() + 1 + number.len()).unwrap_or(identity)
        }
        None => identity,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_name_drops_the_suffix_after_the_pid() {
        let long = "ann@laptop/4711.81523.b00t-pid4026531836";
        assert_eq!(
            [long, "ci@runner/12-17000", "ci@run", ""].map(short_name),
            ["ann@laptop/4711", "ci@runner/12", "ci@run", ""]
        );
    }
}
