//! Lists the advice rules by priority. The first rule in `RULES` that has advice wins.
//!
//! The rules that prevent data loss come first. They are followed by fixes that keep all data, then repairs that
//! discard data, and finally faults whose cause is less certain.
//!
//! For example, the node of `orders-1` is cordoned, so its pod is Pending and its volume is out of reach. Both
//! `nodes::advise_on_unschedulable_pods` and `advise_repair` have advice. The first says to uncordon the node. The
//! second would delete the PVC.

use self::Rule::{Conditional, Plain};
use super::{
    Advice, PlannedAdvice, Remedy, advise_adopting_restored_stack, advise_after_quorum_loss, advise_repair,
    causes, choices, edits, fallback_remedy, first_member, identity, last_copy, nodes, path, restarting,
    surroundings, template, unexplained,
};
use crate::{
    plan::{
        Action, Code, Intent, Plan,
        data::{misdirected::Misdirected, missing_keys, move_in::Unfinished, vanished},
        model::context::PlanContext,
        trust::revocation,
    },
    value::message::{Message, message},
};

/// A function that takes the plain plan and returns advice, or `None` if the rule does not apply.
enum Rule {
    /// A rule whose advice is unconditionally safe.
    Plain(fn(PlanContext<'_>, &Plan) -> Option<Remedy>),
    /// A rule whose advice may include a last resort.
    Conditional(fn(PlanContext<'_>, &Plan) -> Option<Advice>),
}

/// Each comment explains why the rule must come before those below it.
const RULES: &[Rule] = &[
    // The migration's source is read-only or stopped, and all other plans are blocked until the migration finishes.
    Conditional(advise_on_unfinished_move),
    // Members that are pointed at the wrong data directory would appear to belong to another cluster, and would serve
    // different data after a restart.
    Plain(advise_correcting_data_directory),
    // A member that finds its data directory empty would appear to have lost its data.
    Conditional(choices::return_to_previous_data),
    // The `apply` that a later rule advises would let clients into a cluster that is still missing keys.
    Plain(advise_restoring_missing_keys),
    // A pod on the wrong data stays in the Service, and clients keep writing to it.
    Conditional(advise_on_wrong_volumes),
    // Any replacement that a later rule advises could copy the damage, or delete the only sound data.
    Plain(|context, _| unless_restoring(context, || causes::advise_on_undecided_damage(context))),
    // Any later advice that starts the members would serve the older data.
    Plain(|context, plan| unless_restoring(context, || choices::choose_data_directory(context, plan))),
    // The advice to remove a finalizer would delete the last copy of the data.
    Conditional(|context, _| unless_restoring(context, || last_copy::preserve_data(context))),
    // The later rules need a cluster, and the plain plan would create an empty one.
    Conditional(advise_restoring_vanished_stack),
    // A stray endpoint receives clients' writes, and a member that is missing from the Services would appear
    // broken.
    Conditional(path::fix_service_routing),
    // Members that refuse every client or cannot start without the list would look like any other outage.
    Conditional(|context, _| advise_rebuilding_revocation_list(context)),
    // A certificate trust mismatch prevents this tool from diagnosing anything else.
    Conditional(surroundings::fix_trust_mismatch),
    // No restarted or replaced member could connect with an expired peer certificate.
    Plain(|context, _| surroundings::renew_external_peer_certificate(context)),
    // etcd may still be running on a NotReady node, so its member must not be replaced or treated as lost.
    Conditional(|context, _| nodes::advise_on_not_ready_nodes(context)),
    // PVCs that Velero has restored have new UIDs, so `advise_repair` would replace members that still have their data.
    Conditional(|context, _| advise_adopting_restored_stack(context)),
    // A finalizer, or an API server that refuses the pod, would block a replacement member too.
    Conditional(|context, _| surroundings::remove_blocking_finalizer(context)),
    Conditional(surroundings::fix_refused_pod),
    // The rules below would ask for a working StorageClass, although the stack file already names another class.
    Plain(advise_recreating_unbound_pvc),
    // The rules below would blame the nodes or the volume for a pod that fails because of its template. A foreign field
    // comes first, because reverting the stack file would keep that field.
    Conditional(edits::revert_placement_edits),
    Conditional(template::revert_if_member_cannot_start),
    // The repairs would mistake a cordoned node for a lost one, and delete its PVC.
    Conditional(|context, _| nodes::advise_on_unschedulable_pods(context)),
    // An alarm for an unlisted member prevents the member removal that `advise_repair` would advise.
    Conditional(|context, _| causes::advise_on_inherited_alarm(context)),
    // A suspended backup fills the database, and a later rule would blame the stack file's quota.
    Plain(|context, _| causes::abort_stalled_snapshot(context)),
    // `advise_repair` would mistake a changed peer URL for a member that was removed.
    Conditional(edits::restore_peer_url),
    // If someone has lowered a limit by hand, the next rule would blame the stack file.
    Conditional(edits::revert_lowered_memory_limit),
    // A larger limit keeps the data, and a replaced member would hit the same limit.
    Conditional(causes::raise_limits),
    // The later rules need a recorded cluster.
    Plain(first_member::fix_cause),
    // This abandons the current cluster, so all fixable causes come first. It precedes `advise_repair` because
    // replacing a member needs a quorum.
    Conditional(advise_after_quorum_loss),
    // An expired client or operator certificate would make the `apply` of a later rule fail.
    Plain(|context, _| surroundings::renew_external_certificates(context)),
    // A repair needs members that stay up, and the later rules would give other advice in each phase of the cycle.
    Plain(restarting::stop_repeated_kills),
    // Replace a member that is known to be lost before the later rules guess why it is unresponsive.
    Conditional(advise_repair),
    // An edited NetworkPolicy or pod template looks like a network partition.
    Conditional(edits::revert_suspect_edits),
    // The next rule matches the same fault, but cannot name the pod template fields that caused it.
    Conditional(template::revert_if_dialing_fails),
    // The next rule would blame the network between the nodes.
    Plain(|context, _| path::recreate_pod_without_routes(context)),
    // A confirmed peer connection failure is more specific than the advice for unexplained faults.
    Conditional(|context, _| {
        Some(unexplained::offer_recovery_without_quorum(context, path::fix_peer_connection(context)?))
    }),
    Conditional(unexplained::generic_advice),
    // Any fault of another member matters more than a restart that is still in time.
    Plain(template::wait_for_restarting_member),
    // These rules assume that no member is down, so they come last.
    Plain(path::advise_on_external_network_fault),
    Conditional(restarting::advise_between_restarts),
    Plain(|context, _| path::advise_on_unreachable_members(context)),
];

pub(super) fn first_matching_advice(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    RULES.iter().find_map(|rule| match rule {
        Plain(rule) => rule(context, plain_plan).map(Advice::from),
        Conditional(rule) => rule(context, plain_plan),
    })
}

/// Skips a rule during an unfinished restore, which has already chosen the data to continue with.
fn unless_restoring<T>(context: PlanContext<'_>, advice: impl FnOnce() -> Option<T>) -> Option<T> {
    if context.resolved_intent.restore.is_none() { advice() } else { None }
}

fn advise_on_unfinished_move(context: PlanContext<'_>, _: &Plan) -> Option<Advice> {
    Some(Unfinished::of(context.desired, context.observed)?.finish_or_abandon_advice().into())
}

fn advise_correcting_data_directory(context: PlanContext<'_>, _: &Plan) -> Option<Remedy> {
    let Misdirected { reason, patch } = Misdirected::find(context.desired, context.observed)?;
    Some(Remedy::Kubectl {
        arguments: patch,
        purpose: message!("corrects the ConfigMap, because {reason}", reason),
    })
}

fn advise_rebuilding_revocation_list(context: PlanContext<'_>) -> Option<Advice> {
    if !revocation::is_list_broken(context.desired, &context.observed.live) {
        return None;
    }
    let planned = PlannedAdvice::plan_with_needed_flags(context, Intent::default());
    let purpose = if revocation::consent::is_list_lost(context.desired, &context.observed.live) {
        "lets the members start without the lost revocation list. Removed clients may then connect again"
    } else {
        "rebuilds the revocation list"
    };
    planned.plan.is_applicable().then(|| planned.into_advice(purpose))
}

/// If the plain plan also deletes data or objects, the advice is to read that plan first.
fn advise_recreating_unbound_pvc(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let mut actions = plain_plan.steps.iter().flat_map(|step| &step.actions);
    let recreates_pvc = actions.any(|action| matches!(action, Action::RecreateUnboundPvc { .. }));
    if !recreates_pvc || !plain_plan.is_applicable() {
        return None;
    }
    let purpose = "recreates the PVC that has no volume, as `[storage]` now describes it".into();
    Some(match fallback_remedy(plain_plan, &Message::default(), None, context.now).remedy {
        Remedy::Apply { flags, .. } => Remedy::Apply { flags, purpose },
        read_plan_first => read_plan_first,
    })
}

fn advise_restoring_missing_keys(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let command = missing_keys::command(context.desired, &context.observed.live, context.resolved_intent)?;
    let what = message!(
        "{command} puts back any keys that are still missing from the new cluster, and then lets \
             clients connect",
        command
    );
    plain_plan.is_applicable().then_some(Remedy::ByHand { what })
}

/// Advises on mixed-up volumes. Without a quorum, or during a replacement or restore, an identity mismatch only counts
/// if it blocks the plan. A volume that merely looks empty must not delay the repair of the other members.
fn advise_on_wrong_volumes(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let PlanContext { roster, resolved_intent, .. } = context;
    let is_at_rest =
        roster.has_quorum() && resolved_intent.replace.is_empty() && resolved_intent.restore.is_none();
    let blocks = plain_plan.is_blocked_by(Code::OtherCluster);
    if is_at_rest || blocks { identity::advise_on_identity_mismatches(context) } else { None }
}

fn advise_restoring_vanished_stack(context: PlanContext<'_>, _: &Plan) -> Option<Advice> {
    unless_restoring(context, || {
        vanished::snapshot(context.desired, &context.observed.live)?;
        choices::restore_backup(context)
    })
}
