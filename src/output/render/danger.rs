//! How dangerous a plan is: the order of several, and how many there are of
//! each.

use crate::plan::{Cost, Ending, Plan, Verb};

/// How bad it is; the worst first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Danger {
    /// Its apply failed.
    Stopped,
    /// There is no plan, or not everything could be read.
    Error,
    /// It is blocked.
    Blocked,
    /// It deletes data, or something that cannot be created again.
    Loss,
    /// The cluster is unavailable for a while.
    Downtime,
    /// Members restart.
    Restart,
    /// Something changes.
    Update,
    /// All of it is new.
    Create,
    /// There is nothing to do.
    None,
}

impl Danger {
    /// The danger of a plan that has not been applied yet.
    pub fn of(plan: &Plan) -> Self {
        let costs = |wanted: fn(&Cost) -> bool| plan.steps.iter().flat_map(|step| &step.costs).any(wanted);
        match plan {
            _ if !plan.unread.is_empty() => Danger::Error,
            _ if !plan.blocked.is_empty() => Danger::Blocked,
            _ if costs(|cost| {
                matches!(cost, Cost::DataLoss { .. } | Cost::Deletion { .. } | Cost::Rollback)
            }) =>
            {
                Danger::Loss
            }
            _ if !plan.needs().at_risk.is_empty() => Danger::Loss,
            _ if plan.intended.end == Some(Ending::Destroy) && !plan.is_empty() => Danger::Loss,
            _ if costs(|cost| matches!(cost, Cost::Downtime { .. })) => Danger::Downtime,
            _ if costs(|cost| matches!(cost, Cost::Restart { .. })) => Danger::Restart,
            _ if plan.is_empty() => Danger::None,
            _ if plan.voters.before == 0 && plan.with(Verb::Create) == plan.changes.len() => Danger::Create,
            _ => Danger::Update,
        }
    }
}

/// How many stacks there are of each danger, in words; a danger without stacks is
/// left out.
pub fn counted(dangers: &[Danger]) -> Vec<(Danger, String)> {
    let named = [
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
    let all = named.into_iter().map(|(danger, name)| (danger, number(danger), name));
    all.filter(|(_, number, _)| *number > 0)
        .map(|(danger, number, name)| (danger, format!("{number} {name}")))
        .collect()
}
