//! What keeps a member out although nothing is wrong with it: only something around the stack can change that.

use super::Remedy;
use crate::{
    plan::{Plan, model::given::Given, trust::fit},
    world::{
        roster::Known,
        rules::{certificates::Misfit, finalizers::Hold, links, stopping::Obstacle},
    },
};

/// Certificates that keep this tool from seeing anything else.
pub fn misfit(Given { desired, observed, roster, .. }: Given<'_>) -> Option<Remedy> {
    let misfit = fit::misfit(desired, observed).filter(|_| roster.reading.is_none())?;
    Some(Remedy::ByHand { what: format!("{misfit}, so this tool cannot connect: {}", Misfit::HELP) })
}

/// A finalizer on the pod of a member that is down, or on the claim of one that was removed.
pub fn hold(Given { desired, roster, .. }: Given<'_>) -> Option<Remedy> {
    let of = |known: &Known<'_>| {
        let given_up = known.claim.filter(|_| roster.has_quorum() && known.listed.is_none());
        Hold::on_deletion(known.pod.filter(|_| known.answer().is_none()), given_up).next()
    };
    let hold = roster.members().find_map(of)?;
    Some(Remedy::Kubectl {
        arguments: hold.removal(&desired.names.namespace),
        purpose: format!("only if its program will not let go: {hold}"),
    })
}

/// A pod that the API server refuses, unless the plan changes it.
pub fn refused_pod(Given { desired, roster, .. }: Given<'_>, plain: &Plan) -> Option<Remedy> {
    let is_changed = plain.changes.iter().any(|change| change.key == desired.names.stateful_set());
    let is_it =
        |known: &&Known<'_>| known.refusal.is_some() && !known.claim.is_some_and(|claim| claim.terminating);
    let name = &roster.members().find(is_it).filter(|_| !is_changed)?.name;
    let what =
        format!("fix what refuses the pod of {name}. The StatefulSet keeps trying, at growing intervals");
    Some(Remedy::ByHand { what })
}

/// Members that cannot reach each other.
pub fn cut(Given { roster, .. }: Given<'_>) -> Option<Remedy> {
    let cut = links::cuts(roster.reading?).into_iter().next()?;
    let [one, other] = cut.ends.clone();
    let (one, other) = if one < other { (one, other) } else { (other, one) };
    Some(Remedy::ByHand { what: format!("reconnect {one} and {other}: {}", Obstacle::Cut(cut).help()) })
}
