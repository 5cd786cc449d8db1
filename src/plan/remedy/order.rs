//! Which rule gives the advice, if several have some?
//!
//! The first in `RULES` does. The order has four parts: what keeps data from being lost, faults around the members
//! that can be mended without giving up any data, repairs that give up data, and faults whose cause is less certain.
//!
//! For example, the node of `orders-1` is cordoned, so its pod is Pending and its volume is out of reach. Both
//! `nodes::closed` and `repair` have advice. The first says to uncordon the node. The second would delete the claim.

use self::Rule::{Conditional, Plain};
use super::{
    Advice, Remedy, causes, choices, edits, from_a_backup, identity, last_copy, nodes, path, repair,
    surroundings, template, unexplained, without_quorum,
};
use crate::plan::{
    Code, Plan,
    data::{misdirected::Misdirected, missing_keys, move_in::Unfinished, vanished},
    model::given::Given,
};

/// A rule gets the plain plan too. `None` means that it has no advice.
enum Rule {
    /// Its advice is safe whatever this tool does not know.
    Plain(fn(Given<'_>, &Plan) -> Option<Remedy>),
    /// Its advice may have a last resort.
    Conditional(fn(Given<'_>, &Plan) -> Option<Advice>),
}

/// Each comment says why a rule cannot stand later.
const RULES: &[Rule] = &[
    // A source is fenced or stopped, and every other plan is blocked until the move ends.
    Plain(unfinished_move),
    // The members would be taken for those of another cluster, and any restart would serve other data.
    Plain(misdirected_members),
    // A member that finds its directory empty would be taken for one that has lost its data.
    Plain(choices::without_restored_data),
    // Any later `apply` would let clients into a cluster without its keys.
    Plain(cluster_without_keys),
    // A pod on the wrong data stays in the Service, and clients keep writing to it.
    Conditional(mixed_up_volume),
    // Any later advice that starts the members would serve the older data.
    Plain(|given, plan| unless_restoring(given, || choices::between_folders(given, plan))),
    // The advice about finalizers would delete what keeps the last copy.
    Conditional(|given, _| unless_restoring(given, || last_copy::to_keep(given))),
    // The later rules need a cluster, and the plain plan would create an empty one.
    Plain(vanished_stack),
    // A stray endpoint takes clients' writes, and a member outside the Services would be taken for a broken one.
    Conditional(path::to_the_members),
    // With certificates that do not fit, this tool sees nothing else as it is.
    Plain(surroundings::misfit),
    // etcd may still run on a silent node, so its member is neither replaced nor given up.
    Conditional(|given, _| nodes::silent(given)),
    // Claims that Velero has restored are not the recorded ones, and `repair` would replace members that have data.
    Conditional(|given, _| from_a_backup(given)),
    // A finalizer, or an API server that refuses the pod, would stop a new member just as it stops the old one.
    Conditional(|given, _| surroundings::hold(given)),
    Plain(surroundings::refused_pod),
    // The repairs would take a cordoned node for a lost one, and delete its claim.
    Conditional(|given, _| nodes::closed(given)),
    // An alarm about no member forbids the removal that `repair` would advise.
    Conditional(|given, _| causes::inherited_alarm(given)),
    // A suspended backup fills the database, for which the stack file would be blamed.
    Plain(|given, _| causes::stalled_snapshot(given)),
    // `repair` would take a changed peer URL for a member that was removed.
    Plain(edits::moved_member),
    // A limit that someone has lowered would be blamed on the stack file.
    Plain(edits::resources_taken_back),
    // A larger limit keeps the data, and a replaced member would hit the same limit.
    Plain(causes::in_stack_file),
    // This gives up the cluster, so every cause that can be mended comes first. A replacement needs a quorum.
    Conditional(without_quorum),
    // A member that is known to be lost is replaced before anything is concluded from its silence.
    Conditional(repair),
    // An edited NetworkPolicy or pod template looks like a network that is cut.
    Plain(edits::taken_back),
    // `between_members` matches the same fault, but cannot name the fields of the template that have caused it.
    Plain(template::of_mute_members),
    // A proven cut comes before the advice for faults that no rule knows.
    Conditional(|given, _| Some(unexplained::or_recover(given, path::between_members(given)?))),
    Conditional(unexplained::way_out),
    // This is for healthy members, so the rules for the others come first.
    Plain(path::outside_the_stack),
];

pub(super) fn first(given: Given<'_>, plain_plan: &Plan) -> Option<Advice> {
    RULES.iter().find_map(|rule| match rule {
        Plain(rule) => rule(given, plain_plan).map(Advice::from),
        Conditional(rule) => rule(given, plain_plan),
    })
}

/// An unfinished restore has chosen its data already, so no advice offers other data.
fn unless_restoring<T>(given: Given<'_>, advice: impl FnOnce() -> Option<T>) -> Option<T> {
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
fn mixed_up_volume(given: Given<'_>, plain_plan: &Plan) -> Option<Advice> {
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
