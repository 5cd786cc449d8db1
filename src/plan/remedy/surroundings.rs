//! What keeps a member out although nothing is wrong with it: only something around the stack can change that.

use super::Remedy;
use crate::{
    plan::{Plan, model::given::Given, trust::fit},
    world::rules::{certificates::Misfit, links, stopping::Obstacle},
};

/// Certificates that keep this tool from seeing anything else.
pub fn misfit(Given { desired, observed, roster, .. }: Given<'_>) -> Option<Remedy> {
    if roster.reading.is_some() {
        return None;
    }
    let misfit = fit::misfit(desired, observed)?;
    Some(Remedy::ByHand { what: format!("{misfit}, so this tool cannot connect: {}", Misfit::HELP) })
}

/// A finalizer on the pod of a member that is down, or on the claim of one that was removed.
pub fn hold(Given { desired, roster, .. }: Given<'_>) -> Option<Remedy> {
    let hold = roster.members().find_map(|known| known.hold_to_lift(roster.has_quorum()))?;
    Some(Remedy::Kubectl {
        arguments: hold.removal(&desired.names.namespace),
        purpose: format!("only if its program will not let go: {hold}"),
    })
}

/// A pod that the API server refuses, unless the plan changes it.
pub fn refused_pod(Given { desired, roster, .. }: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let is_changed = plain_plan.changes.iter().any(|change| change.key == desired.names.stateful_set());
    let name = &roster.members().find(|known| known.is_refused())?.name;
    let what =
        format!("fix what refuses the pod of {name}. The StatefulSet keeps trying, at growing intervals");
    (!is_changed).then_some(Remedy::ByHand { what })
}

/// Members that cannot reach each other.
pub fn cut(Given { roster, .. }: Given<'_>) -> Option<Remedy> {
    let cut = links::cuts(roster.reading?).into_iter().next()?;
    let mut ends = cut.ends.clone();
    ends.sort();
    Some(Remedy::ByHand { what: format!("reconnect {}: {}", ends.join(" and "), Obstacle::Cut(cut).help()) })
}
