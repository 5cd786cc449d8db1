//! What is the plan for a guard's repair? It has the usual moves and steps, but only those within its *scope*: the
//! repairs that the guard has asked for.
//!
//! Only the objects that the repair depends on are compared, so an edited Service cannot hold up a member that
//! joins again. Nothing restarts, grows or is pruned on the way.
//!
//! For example, the scope is `lost-node` for `orders-2`. The plan compares only the StatefulSet and the bootstrap
//! ConfigMap, saves a snapshot, and replaces `orders-2`. The step that removes the member requires it to be still
//! down, and every step requires the replicas to be as planned, so the run stops if the member comes back or a
//! person scales the StatefulSet.

use std::collections::{BTreeMap, BTreeSet};

use super::request::Request;
use crate::{
    plan::{
        Action, Blocked, Change, Code, Expects, Fill, IssueReason, Plan, Precondition, RestartReason, Scope,
        Step, Verb,
        actions::{Inputs, bare_claim, restart_pod},
        check,
        compare::{self, Comparison},
        data::{snapshot::Snapshot, unused::is_unused},
        empty::empty,
        members::{
            budget,
            member_state::{self, MemberState},
            membership::{self, Moves},
            procedures::{RepairBounds, Volume},
        },
        model::{facts::replicas, given::Given},
        order, recorded_cluster,
        trust::{bindings, certificates::days_left, due_leaves::due_leaves},
    },
    value::{object::ObjectKey, repair::Repair},
    world::{observed::journal::Replaced, roster::Known},
};

/// Makes the plan for the repairs in `scope`: a new pod for one member, changes of the members, or only the renewal
/// of certificates. A repair prunes nothing, so the plan keeps the journal's inventory.
pub fn plan(mut request: Request<'_>, scope: &Scope, snapshot: Snapshot) -> Plan {
    let Request { desired, observed, .. } = request;
    narrow_to_scope(&mut request, scope);
    let recorded = recorded_cluster(desired, &observed.live).ok().flatten();
    let given = Given { bootstrapped: true, recorded, removals: &[], ..request.given() };
    let mut comparison = compare(&request, given, scope);
    let inputs = Inputs::of(given, &comparison, snapshot);
    let mut plan = empty(desired, observed, given.roster, given.now);
    if let Some(ordinal) = scope.recreate {
        plan.steps.push(recreate(&inputs, ordinal));
    } else if scope.is_about_members() {
        plan_members(&mut plan, given, scope, &inputs, &mut comparison);
    } else {
        plan.steps = order::of_a_repair(&inputs, &budget::Schedule::default(), &[]);
    }
    if scope.is_about_members() {
        require_expected_replicas(given, &mut plan.steps);
    }
    bindings::add_to_repair(&mut plan, desired, &observed.live);
    let journal = observed.live.journal.found();
    if !scope.has(Repair::Sizes) {
        plan.guard.size = journal.and_then(|journal| journal.guard.size);
    }
    // Certificates may be renewed in the middle of another repair, which stays unfinished.
    plan.complete &= given.intended.repairs.keys().all(|repair| scope.has(*repair));
    let Comparison { changes, blocked, unread, .. } = comparison;
    let inventory = journal.map(|journal| journal.inventory.clone()).unwrap_or_default();
    Plan { changes, blocked, unread, inventory, intended: given.intended.clone(), ..plan }
        .sealed(desired, observed)
}

/// Rewrites `request.intended`, which includes what an unfinished repair had asked for, to what this run is to do
/// and record. Of the unfinished repair, it keeps only what has been begun and what is still true, so that the
/// guard does not act on a proof that no longer holds.
fn narrow_to_scope(request: &mut Request<'_>, scope: &Scope) {
    let Request { desired, observed, intent, roster, intended, .. } = request;
    let begun = intent.unfinished_run(&observed.live).map(|run| run.intended.repairs.clone());
    intended.repairs = begun.unwrap_or_default();
    intended.repairs.remove(&Repair::Certificates);
    intended.repairs.extend(scope.repairs.clone());
    if !scope.is_about_members() {
        return;
    }
    // A member that was not removed yet needs a new proof. For a member that kept its data in
    // its pod, the lost pod is proof enough.
    let is_untouched = |old: &Replaced| old.id.is_some_and(|id| roster.with_id(id).is_some());
    intended.replace.retain(|name, old| {
        desired.names.data_in_pods || intent.replace.contains(name) || !is_untouched(old)
    });
    // Two kinds of repairs outside the scope stay on record, to be finished later. One is a repair that has removed
    // a member. The other is a resize, unless its breaker is open: the journal has the new size already, so nothing
    // else would prove that the resize is needed.
    let is_stopped = |repair| {
        observed.live.journal.found().is_some_and(|journal| journal.guard.breakers.contains_key(&repair))
    };
    let is_owed = |repair: Repair| match repair {
        Repair::Sizes => !is_stopped(repair),
        _ => repair.replaces() && !intended.replace.is_empty(),
    };
    intended.repairs.retain(|repair, _| scope.has(*repair) || is_owed(*repair));
    let is_full = roster.has_space_alarm();
    intended.maintain = scope.any(Repair::defragments) && (is_full || !roster.has_quorum());
    if intended.maintain && !scope.has(Repair::History) {
        // `space` defragments without deleting history.
        intended.pass_compaction();
    }
}

/// Compares only the objects that the repair depends on: what is wrong with them, and what the repair changes in
/// them. Differences in the StatefulSet and the bootstrap ConfigMap are not applied, but may block the plan.
fn compare(request: &Request<'_>, given: Given<'_>, scope: &Scope) -> Comparison {
    let Given { desired, observed, now, .. } = given;
    let mut leaves = due_leaves(desired, &observed.live, now);
    leaves.retain(|_, _| scope.has(Repair::Certificates));
    let of_members = [desired.names.stateful_set(), desired.names.bootstrap()];
    let mut keys: Vec<ObjectKey> = leaves.keys().copied().cloned().collect();
    if scope.is_about_members() {
        keys.extend(of_members.clone());
    }
    if scope.has(Repair::Sizes) {
        keys.extend(desired.following_the_size());
    }
    let mut comparison = compare::only(given, &keys);
    comparison.blocked.extend(request.obstacles(&keys));
    let changes = std::mem::take(&mut comparison.changes).into_iter();
    let (kept, applied): (Vec<Change>, Vec<Change>) =
        changes.partition(|change| of_members.contains(&change.key));
    comparison.blocked.extend(kept.iter().filter_map(removed_by_others));
    // An object that was deleted stays deleted.
    comparison.changes = applied.into_iter().filter(|change| change.verb != Verb::Create).collect();
    comparison.template = Default::default();
    // Only the certificates that are due are issued. Their authority may be due as well, but a guard never renews
    // it.
    let reason = |(key, leaf): (&ObjectKey, _)| (key.clone(), IssueReason::Expiring(days_left(leaf, now)));
    comparison.issues = leaves.into_iter().map(reason).collect();
    comparison
}

/// Blocks the repair if someone has deleted or replaced the object of `change`, or has removed a field from it.
///
/// `None` if only values differ. A value that someone has changed is reported as a conflict already, and any other
/// value that differs comes from admission.
fn removed_by_others(change: &Change) -> Option<Blocked> {
    let key = &change.key;
    let reason = match change.verb {
        Verb::Update => {
            let field = change.fields.iter().find(|field| field.before.is_none())?;
            format!("`{}` was removed from `{key}` since the last apply", field.path)
        }
        _ => format!("`{key}` was deleted or replaced since the last apply"),
    };
    Some(Blocked::because(Code::ChangedByOthers, reason, "`apply` puts it back"))
}

/// Fills `plan` with the steps and checks of a repair that concerns the members. The usual procedures choose the
/// moves, within a `RepairBounds`: whether the number of members may change, and which members may not join yet.
fn plan_members(
    plan: &mut Plan,
    given: Given<'_>,
    scope: &Scope,
    inputs: &Inputs<'_>,
    comparison: &mut Comparison,
) {
    let state = match member_state::state(given, comparison, inputs.snapshot) {
        MemberState::Known(mut state) => {
            if scope.has(Repair::Sizes) {
                state
                    .claims
                    .extend(unused_claims(given).into_iter().map(|ordinal| (ordinal, Volume::Elsewhere)));
            }
            let bounds = RepairBounds { changes_size: scope.any(Repair::scales), unplaced: unplaced(given) };
            MemberState::Known(Box::new(state.within(bounds)))
        }
        not_known => not_known,
    };
    let (members, findings) = membership::membership(given, &state, inputs, comparison);
    findings.add_to(comparison);
    let (checks, failed) = check::checks(given, &members, &BTreeMap::new(), &mut comparison.warnings);
    let Moves { moves, voters, can_lose, complete, .. } = members;
    let complete = complete && unplaced(given).is_empty();
    // Failed checks do not block a member without a volume, because that member has its new pod already.
    if !given.desired.names.data_in_pods {
        comparison.blocked.extend(failed);
    }
    // Only a resize changes the PodDisruptionBudget. A member that is down does not count for the budget, whether
    // or not etcd lists it.
    let budget = if scope.has(Repair::Sizes) {
        budget::schedule(given, &moves, comparison)
    } else {
        Default::default()
    };
    let mut steps = order::of_a_repair(inputs, &budget, &moves);
    let compacts = steps.iter().position(|step| step.actions.contains(&Action::Compact));
    if inputs.snapshot.is_owed()
        && let Some(index) = compacts
    {
        steps.insert(index, Step::snapshot());
    }
    for step in &mut steps {
        require_still_down(given, step);
        mark_claim_of_learner(inputs, scope, step);
    }
    (plan.steps, plan.checks, plan.voters, plan.can_lose, plan.complete) =
        (steps, checks, voters, can_lose, complete);
}

/// The ordinals whose claims hold no data, so that new members can join on those claims as they are.
fn unused_claims(given: Given<'_>) -> BTreeSet<usize> {
    // A growth only begins once the content of each new claim is known. So if the journal has the new size, an
    // unmarked claim is unused, even if someone has since scaled away the pod that showed this.
    let size = given.observed.live.journal.found().and_then(|journal| journal.guard.size);
    let was_unused = |known: &Known<'_>| {
        let is_bare = known.claim.is_some_and(|claim| claim.cluster_id.is_none() && !claim.terminating);
        let is_out = known.pod.is_none() && known.record.is_none() && !known.has_started();
        size == Some(given.desired.stack.members) && is_bare && is_out
    };
    given.ordinals(|known| is_unused(known) || was_unused(known))
}

/// The members without volumes that are to join again, but whose new pods do not run yet. Such a member is not
/// added yet, because a learner that cannot start would keep every other member from joining.
fn unplaced(given @ Given { desired, observed, intended, .. }: Given<'_>) -> BTreeSet<usize> {
    let replica_count = observed.live.object(&desired.names.stateful_set()).map_or(0, replicas);
    let waits = |known: &Known<'_>| {
        let is_out = |old: &Replaced| {
            known.listed.is_none_or(|member| old.is_still(member.id, !member.name.is_empty()))
        };
        let runs = known.pod.is_some_and(|pod| pod.phase == "Running" && !pod.terminating);
        desired.names.data_in_pods && !runs && intended.replace.get(&known.name).is_some_and(is_out)
    };
    given.ordinals(|known| known.ordinal < replica_count && waits(known))
}

/// Makes a step that removes a member for replacement check first that the member is still down. The snapshot
/// before that step takes a while, and the member may have come back by then.
fn require_still_down(given: Given<'_>, step: &mut Step) {
    let replaced = step.actions.iter().filter_map(|action| match action {
        Action::RemoveMember { name, .. } if given.intended.replace.contains_key(name) => {
            given.desired.names.ordinal_named(name)
        }
        _ => None,
    });
    step.before.extend(replaced.map(|ordinal| Precondition::StillDown { ordinal }));
}

/// Makes a step that removes a learner in a shrink first mark the learner's claim with the cluster's ID.
///
/// A claim normally only names its cluster once its member votes. But the claim of a learner has data too, and
/// without the mark the guard could neither use nor delete that claim when the cluster grows again.
fn mark_claim_of_learner(inputs: &Inputs<'_>, scope: &Scope, step: &mut Step) {
    let mark = |action: &Action| {
        let Action::RemoveMember { name, .. } = action else { return None };
        let known = inputs.roster.at(inputs.desired.names.ordinal_named(name)?)?;
        known.has_started().then_some(())?;
        let claim = known.claim.filter(|claim| claim.cluster_id.is_none() && known.record.is_none())?;
        let (object, expects) = (bare_claim(inputs, known.ordinal), Expects::Uid(claim.uid.clone()));
        Some(Action::Apply { object, expects, fill: vec![Fill::ClusterId], take: Vec::new() })
    };
    if scope.has(Repair::Sizes)
        && !inputs.desired.names.data_in_pods
        && let Some(marked) = step.actions.iter().find_map(mark)
    {
        step.actions.insert(0, marked);
    }
}

/// Makes each step require the replicas that it expects to find, or that it sets itself. A person who scales the
/// StatefulSet comes before the guard, so such a scale must stop the run.
fn require_expected_replicas(Given { desired, observed, .. }: Given<'_>, steps: &mut [Step]) {
    let key = desired.names.stateful_set();
    let Some(mut expected) = observed.live.object(&key).map(replicas) else { return };
    for step in steps {
        let mut one_of = vec![expected];
        for action in &step.actions {
            if let Action::Apply { object, .. } = action
                && object.key == key
            {
                expected = replicas(object);
                one_of.push(expected);
            }
        }
        one_of.dedup();
        // The replicas are checked last, because the other preconditions may take a while.
        step.before.retain(|precondition| !matches!(precondition, Precondition::Replicas { .. }));
        step.before.push(Precondition::Replicas { one_of });
    }
}

/// The step that recreates a member's pod and keeps its claim. The step does not wait for the member, because
/// whether the member starts is what the guard wants to find out.
fn recreate(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let name = inputs.desired.names.member(ordinal);
    let title = format!("recreate the pod of {name} and keep its PVC: a failed mount looks empty too");
    let restart = restart_pod(inputs, ordinal, RestartReason::Asked, Vec::new());
    Step::new(title, vec![restart]).requires([Precondition::StillDown { ordinal }])
}
