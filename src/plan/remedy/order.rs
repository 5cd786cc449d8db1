//! Which rule gives the advice, if several have some?
//!
//! The first in `RULES` does. The order has four parts: what keeps data from being lost, faults around the members
//! that can be mended without giving up any data, repairs that give up data, and faults whose cause is less certain.
//!
//! For example, the node of `orders-1` is cordoned, so its pod is Pending and its volume is out of reach. Both
//! `closed_node` and `repair` have advice. The first says to uncordon the node. The second would delete the claim.

use super::{
    Remedy, causes, choices, edits, from_a_backup, identity, last_copy, nodes, path, repair, surroundings,
    template, unexplained, without_quorum,
};
use crate::plan::{
    Code, Plan,
    data::{misdirected::Misdirected, missing_keys, move_in::Unfinished, vanished},
    model::given::Given,
};

/// A rule gets the plain plan too. `None` means that it has no advice.
type Rule = fn(Given<'_>, &Plan) -> Option<Remedy>;

/// Each comment says why a rule cannot stand later.
const RULES: &[Rule] = &[
    // A source is fenced or stopped, and every other plan is blocked until the move ends.
    unfinished_move,
    // The members would be taken for those of another cluster, and any restart would serve other data.
    misdirected_members,
    // A member that finds its directory empty would be taken for one that has lost its data.
    choices::without_restored_data,
    // Any later `apply` would let clients into a cluster without its keys.
    cluster_without_keys,
    // A pod on the wrong data stays in the Service, and clients keep writing to it.
    mixed_up_volume,
    // Any later advice that starts the members would serve the older data.
    |given, plan| unless_restoring(given, || choices::between_folders(given, plan)),
    // The advice about finalizers would delete what keeps the last copy.
    |given, _| unless_restoring(given, || last_copy::to_keep(given)),
    // The later rules need a cluster, and the plain plan would create an empty one.
    vanished_stack,
    // A stray endpoint takes clients' writes, and a member outside the Services would be taken for a broken one.
    path::to_the_members,
    // With certificates that do not fit, this tool sees nothing else as it is.
    surroundings::misfit,
    // etcd may still run on a silent node, so its member is neither replaced nor given up.
    |given, _| nodes::silent(given),
    // Claims that Velero has restored are not the recorded ones, and `repair` would replace members that have data.
    |given, _| from_a_backup(given),
    // A finalizer, or an API server that refuses the pod, would stop a new member just as it stops the old one.
    |given, _| surroundings::hold(given),
    surroundings::refused_pod,
    // The repairs would take a cordoned node for a lost one, and delete its claim.
    closed_node,
    // An alarm about no member forbids the removal that `repair` would advise.
    |given, _| causes::inherited_alarm(given),
    // A suspended backup fills the database, for which the stack file would be blamed.
    |given, _| causes::stalled_snapshot(given),
    // `repair` would take a changed peer URL for a member that was removed.
    edits::moved_member,
    // A larger limit keeps the data, and a replaced member would hit the same limit.
    causes::in_stack_file,
    // This gives up the cluster, so every cause that can be mended comes first. A replacement needs a quorum.
    without_quorum,
    // A member that is known to be lost is replaced before anything is concluded from its silence.
    repair,
    // An edited NetworkPolicy or pod template looks like a network that is cut.
    edits::taken_back,
    // `between_members` matches the same fault, but cannot name the fields of the template that have caused it.
    template::of_mute_members,
    // A proven cut comes before the advice for faults that no rule knows.
    |given, _| Some(unexplained::or_recover(given, path::between_members(given)?)),
    unexplained::way_out,
    // This is for healthy members, so the rules for the others come first.
    path::outside_the_stack,
];

pub(super) fn first(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    RULES.iter().find_map(|rule| rule(given, plain_plan))
}

/// An unfinished restore has chosen its data already, so no advice offers other data.
fn unless_restoring(given: Given<'_>, advice: impl FnOnce() -> Option<Remedy>) -> Option<Remedy> {
    given.intended.restore.is_none().then(advice)?
}

fn unfinished_move(given: Given<'_>, _: &Plan) -> Option<Remedy> {
    Some(Remedy::ByHand { what: Unfinished::of(given.desired, given.observed)?.way_on() })
}

fn misdirected_members(given: Given<'_>, _: &Plan) -> Option<Remedy> {
    let Misdirected { reason, patch } = Misdirected::find(given.desired, given.observed)?;
    Some(Remedy::Kubectl { arguments: patch, purpose: format!("corrects the ConfigMap, because {reason}") })
}

fn cluster_without_keys(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let command = missing_keys::command(given.desired, &given.observed.live, given.intended)?;
    let what =
        format!("{command} puts back the keys that the new cluster may still lack, and then lets clients in");
    plain_plan.is_applicable().then_some(Remedy::ByHand { what })
}

/// Without a quorum, or while data is being replaced, a volume that only looks empty must not hold up the others.
/// So a mixup then only counts if it blocks the plan.
fn mixed_up_volume(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let Given { roster, intended, .. } = given;
    let is_at_rest = roster.has_quorum() && intended.replace.is_empty() && intended.restore.is_none();
    let blocks = plain_plan.blocked.iter().any(|reason| reason.is(Code::OtherCluster));
    (is_at_rest || blocks).then(|| identity::mixups(given))?
}

fn vanished_stack(given: Given<'_>, _: &Plan) -> Option<Remedy> {
    unless_restoring(given, || {
        vanished::snapshot(given.desired, &given.observed.live)?;
        choices::going_back(given)
    })
}

fn closed_node(given: Given<'_>, _: &Plan) -> Option<Remedy> {
    nodes::closed(given)
}
