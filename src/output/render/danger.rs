//! Classifies plans by risk, so that a list of plans can be sorted and summarized.

use crate::plan::{Cost, Ending, Plan, Verb};

/// The risk level of a plan. The most severe level sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Danger {
    /// Applying the plan failed.
    Stopped,
    /// Planning failed, or part of the cluster's state could not be read.
    Error,
    /// The plan is blocked.
    Blocked,
    /// The plan deletes, endangers or rolls back data, permanently deletes an object, or needs consent to give up a
    /// safeguard.
    Loss,
    /// The cluster is unavailable for a while.
    Downtime,
    /// Members restart.
    Restart,
    /// The plan changes an existing stack without disrupting it.
    Update,
    /// The plan creates a new stack.
    Create,
    /// There is nothing to do.
    None,
}

impl Danger {
    /// Classifies a plan that has not been applied yet.
    pub fn of(plan: &Plan) -> Self {
        let has_cost = |wanted: fn(&Cost) -> bool| plan.steps.iter().flat_map(|step| &step.costs).any(wanted);
        match plan {
            _ if !plan.failed_reads.is_empty() => Danger::Error,
            _ if !plan.blocked.is_empty() => Danger::Blocked,
            _ if plan.grants().has_lasting_effect() => Danger::Loss,
            _ if plan.resolved_intent.end == Some(Ending::Destroy) && !plan.is_empty() => Danger::Loss,
            _ if has_cost(|cost| matches!(cost, Cost::Downtime { .. })) => Danger::Downtime,
            _ if has_cost(|cost| matches!(cost, Cost::Restart { .. })) => Danger::Restart,
            _ if plan.is_empty() => Danger::None,
            _ if plan.voters.before == 0 && plan.with(Verb::Create) == plan.changes.len() => Danger::Create,
            _ => Danger::Update,
        }
    }
}

/// Counts the stacks at each risk level, as in `2 blocked`. Omits levels that have no stacks.
pub fn count_by_level(dangers: &[Danger]) -> Vec<(Danger, String)> {
    let labels = [
        (Danger::Stopped, "failed"),
        (Danger::Error, "with errors"),
        (Danger::Blocked, "blocked"),
        (Danger::Loss, "with deletions"),
        (Danger::Downtime, "with downtime"),
        (Danger::Restart, "with restarts"),
        (Danger::Update, "to change"),
        (Danger::Create, "to create"),
        (Danger::None, "unchanged"),
    ];
    let number = |wanted: Danger| dangers.iter().filter(|danger| **danger == wanted).count();
    let counts = labels.into_iter().map(|(danger, name)| (danger, number(danger), name));
    counts
        .filter(|(_, number, _)| *number > 0)
        .map(|(danger, number, name)| (danger, format!("{number} {name}")))
        .collect()
}
