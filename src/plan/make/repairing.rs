//! Plans a guard's repair. The plan uses the usual steps, but is limited to its *scope*: the repairs that the guard
//! requested.
//!
//! Only the objects that the repair depends on are compared, so an edited Service cannot prevent a member from
//! rejoining. Unrelated restarts, volume expansion and pruning are left out.
//!
//! For example, the scope is `lost-node` for `orders-2`. The plan compares only the StatefulSet and the bootstrap
//! ConfigMap, saves a snapshot, and replaces `orders-2`. Preconditions stop the run if the member comes back before
//! it is removed, or if a user scales the StatefulSet.

use std::collections::{BTreeMap, BTreeSet};

use super::request::Request;
use crate::{
    plan::{
        Action, Blocked, Change, Code, Draft, Expects, IssueReason, Placeholder, Precondition, RestartReason,
        Scope, Step, Verb,
        actions::{Inputs, pvc_without_spec, restart_pod},
        check,
        compare::{self, Comparison},
        data::{snapshot::Snapshot, unused_pvc::is_unused},
        empty::empty,
        members::{
            budget,
            member_state::{self, MemberState},
            membership::{self, Moves},
            procedures::{RepairBounds, Volume},
        },
        model::{context::PlanContext, facts::replicas},
        order, recorded_cluster,
        trust::{bindings, certificates::days_left, due_leaves::leaves_to_renew},
    },
    value::{object::ObjectKey, reason::Phase, repair::Repair},
    world::{observed::journal::Replaced, roster::MemberFacts},
};

/// Plans the repairs in `scope`: recreating a pod, changing members, or just renewing certificates. Repairs never
/// prune objects, so the journal's inventory stays the same.
pub fn plan(mut request: Request<'_>, scope: &Scope, snapshot: Snapshot) -> Draft {
    let Request { desired, observed, .. } = request;
    narrow_to_scope(&mut request, scope);
    let recorded = recorded_cluster(desired, &observed.live).ok().flatten();
    let context = PlanContext { bootstrapped: true, recorded, removals: &[], ..request.context() };
    let mut comparison = compare_in_scope(&request, context, scope);
    let inputs = Inputs::of(context, &comparison, snapshot);
    let mut plan = empty(desired, observed, context.roster, context.now);
    if let Some(ordinal) = scope.recreate {
        plan.steps.push(recreate_pod_step(&inputs, ordinal));
    } else if scope.involves_members() {
        plan_member_repair(&mut plan, scope, &inputs, &mut comparison);
    } else {
        plan.steps = order::steps_for_repair(&inputs, &budget::Schedule::default(), &[]);
    }
    if scope.involves_members() {
        add_replica_count_preconditions(context, &mut plan.steps);
    }
    bindings::add_to_repair(&mut plan, desired, &observed.live);
    let journal = observed.live.journal.found();
    if !scope.has(Repair::Sizes) {
        plan.guard.size = journal.and_then(|journal| journal.guard.size);
    }
    // Certificates may be renewed in the middle of another repair, which stays unfinished.
    plan.complete &= context.resolved_intent.repairs.keys().all(|repair| scope.has(*repair));
    let Comparison { changes, blocked, failed_reads, .. } = comparison;
    let inventory = journal.map_or_default(|journal| journal.inventory.clone());
    Draft {
        changes,
        blocked,
        failed_reads,
        inventory,
        resolved_intent: context.resolved_intent.clone(),
        ..plan
    }
}

/// Limits `request.resolved_intent` to the operations that this run should perform and record. An operation from an
/// unfinished repair is only kept if it has started or is still needed. This keeps the guard from acting on stale
/// evidence.
fn narrow_to_scope(request: &mut Request<'_>, scope: &Scope) {
    let Request { desired, observed, intent, roster, resolved_intent, .. } = request;
    let begun = intent.unfinished_run(&observed.live).map(|run| run.resolved_intent.repairs.clone());
    resolved_intent.repairs = begun.unwrap_or_default();
    resolved_intent.repairs.remove(&Repair::Certificates);
    resolved_intent.repairs.extend(scope.repairs.clone());
    if !scope.involves_members() {
        return;
    }
    // If etcd still lists a member, replacing that member requires fresh evidence. For a member that kept its data in
    // its pod, the loss of the pod is evidence enough.
    let is_still_listed = |old: &Replaced| old.id.is_some_and(|id| roster.with_id(id).is_some());
    resolved_intent.replace.retain(|name, old| {
        desired.names.data_in_pods || intent.replace.contains(name) || !is_still_listed(old)
    });
    // Two kinds of out-of-scope repair stay in the journal to be finished later. One is a repair that has already
    // removed a member. The other is a resize whose circuit breaker has not tripped: the journal already has the
    // new size, so the guard would not detect again that the repair is needed.
    let has_tripped_breaker = |repair| {
        observed.live.journal.found().is_some_and(|journal| journal.guard.breakers.contains_key(&repair))
    };
    let must_finish_later = |repair: Repair| match repair {
        Repair::Sizes => !has_tripped_breaker(repair),
        _ => repair.replaces() && !resolved_intent.replace.is_empty(),
    };
    resolved_intent.repairs.retain(|repair, _| scope.has(*repair) || must_finish_later(*repair));
    let is_full = roster.has_space_alarm();
    resolved_intent.maintain = scope.any(Repair::defragments) && (is_full || !roster.has_quorum());
    if resolved_intent.maintain && !scope.has(Repair::History) {
        // `space` defragments without deleting history.
        resolved_intent.mark_compaction_done();
    }
}

/// Compares only the objects that the repair depends on. Differences in the StatefulSet and the bootstrap ConfigMap
/// are not applied, but may block the plan.
fn compare_in_scope(request: &Request<'_>, context: PlanContext<'_>, scope: &Scope) -> Comparison {
    let PlanContext { desired, observed, now, .. } = context;
    let mut leaves = leaves_to_renew(desired, &observed.live, now);
    if !scope.has(Repair::Certificates) {
        leaves.clear();
    }
    let member_objects = [desired.names.stateful_set(), desired.names.bootstrap()];
    let mut keys: Vec<ObjectKey> = leaves.keys().copied().cloned().collect();
    if scope.involves_members() {
        keys.extend(member_objects.clone());
    }
    if scope.has(Repair::Sizes) {
        keys.extend(desired.size_dependent_objects());
    }
    let mut comparison = compare::compare_selected(context, &keys);
    comparison.blocked.extend(request.repair_blockers(&keys));
    let changes = std::mem::take(&mut comparison.changes).into_iter();
    let (kept, applied): (Vec<Change>, Vec<Change>) =
        changes.partition(|change| member_objects.contains(&change.key));
    comparison.blocked.extend(kept.iter().filter_map(block_if_removed_by_others));
    // The guard does not recreate deleted objects.
    comparison.changes = applied.into_iter().filter(|change| change.verb != Verb::Create).collect();
    comparison.template = Default::default();
    // Only issue the leaf certificates that are due for renewal. The guard never renews a CA.
    let reason = |(key, leaf): (&ObjectKey, _)| (key.clone(), IssueReason::Expiring(days_left(leaf, now)));
    comparison.issues = leaves.into_iter().map(reason).collect();
    comparison
}

/// Blocks the repair if `change` shows that someone deleted or recreated the object, or removed one of its fields.
///
/// Returns `None` if only values differ. Edited values are already reported as conflicts, and any other difference
/// comes from admission control.
fn block_if_removed_by_others(change: &Change) -> Option<Blocked> {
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

/// Fills in the steps and checks for a repair that involves members. The usual procedures choose the steps, while
/// `RepairBounds` limits whether the cluster may be resized and which members may join.
fn plan_member_repair(plan: &mut Draft, scope: &Scope, inputs: &Inputs<'_>, comparison: &mut Comparison) {
    let context = inputs.context;
    let state = match member_state::state(context, comparison, inputs.snapshot) {
        MemberState::Known(mut state) => {
            if scope.has(Repair::Sizes) {
                state.pvcs.extend(
                    ordinals_with_unused_pvcs(context)
                        .into_iter()
                        .map(|ordinal| (ordinal, Volume::Elsewhere)),
                );
            }
            let bounds = RepairBounds {
                changes_size: scope.any(Repair::scales),
                unplaced: members_awaiting_pods(context),
            };
            MemberState::Known(Box::new(state.restricted_to_repair(bounds)))
        }
        not_known => not_known,
    };
    let members = membership::plan_member_changes(&state, inputs, comparison);
    let (checks, failed) = check::run_preflight_checks(
        context,
        &members,
        &BTreeMap::new(),
        &comparison.template,
        &[],
        &mut comparison.warnings,
    );
    let Moves { moves, voters, can_lose, complete, .. } = members;
    let complete = complete && members_awaiting_pods(context).is_empty();
    // Without volumes, the member's replacement pod already exists, so failed checks need not block the repair.
    if !context.desired.names.data_in_pods {
        comparison.blocked.extend(failed);
    }
    // Only a resize changes the PodDisruptionBudget. Replacing a member needs no change: the budget ignores a member
    // that is down, whether or not etcd lists it.
    let budget = if scope.has(Repair::Sizes) {
        budget::schedule(context, &moves, comparison)
    } else {
        Default::default()
    };
    let mut steps = order::steps_for_repair(inputs, &budget, &moves);
    let compaction_index = steps.iter().position(|step| step.actions.contains(&Action::Compact));
    if inputs.snapshot.is_owed()
        && let Some(index) = compaction_index
    {
        steps.insert(index, Step::snapshot());
    }
    for step in &mut steps {
        add_still_down_precondition(context, step);
        annotate_learner_pvc(inputs, scope, step);
    }
    plan.steps = steps;
    plan.checks = checks;
    plan.voters = voters;
    plan.can_lose = can_lose;
    plan.complete = complete;
}

/// Returns the ordinals whose PVCs hold no data, so that new members can reuse them.
fn ordinals_with_unused_pvcs(context: PlanContext<'_>) -> BTreeSet<usize> {
    // A scale-up only starts once the guard knows what each new PVC contains. If the journal has the new size, the
    // scale-up has started, so a PVC without a cluster ID is unused. This holds even if the pod that found the PVC
    // empty is gone.
    let size = context.observed.live.journal.found().and_then(|journal| journal.guard.size);
    let was_unused = |member: &MemberFacts<'_>| {
        let is_unannotated = member.pvc.is_some_and(|pvc| pvc.cluster_id.is_none() && !pvc.terminating);
        let is_out = member.pod.is_none() && member.record.is_none() && !member.has_started();
        size == Some(context.desired.stack.members) && is_unannotated && is_out
    };
    context.ordinals_where(|member| is_unused(member) || was_unused(member))
}

/// In a stack without volumes, returns the members that should rejoin but whose new pods are not running yet.
/// Adding them has to wait, because a learner that cannot start prevents every other member from joining.
fn members_awaiting_pods(
    context @ PlanContext { desired, observed, resolved_intent, .. }: PlanContext<'_>,
) -> BTreeSet<usize> {
    let replica_count = observed.live.object(&desired.names.stateful_set()).map_or(0, replicas);
    let waits = |member: &MemberFacts<'_>| {
        let is_out =
            |old: &Replaced| member.listed.is_none_or(|entry| old.is_still(entry.id, !entry.name.is_empty()));
        let runs = member.pod.is_some_and(|pod| pod.phase == Phase::Running && !pod.terminating);
        desired.names.data_in_pods && !runs && resolved_intent.replace.get(&member.name).is_some_and(is_out)
    };
    context.ordinals_where(|member| member.ordinal < replica_count && waits(member))
}

/// Adds a `StillDown` precondition if `step` removes a member in order to replace it. The member may have recovered
/// while the preceding snapshot was being saved.
fn add_still_down_precondition(context: PlanContext<'_>, step: &mut Step) {
    let replaced = step.actions.iter().filter_map(|action| match action {
        Action::RemoveMember { name, .. } if context.resolved_intent.replace.contains_key(name) => {
            context.desired.names.ordinal_named(name)
        }
        _ => None,
    });
    step.before.extend(replaced.map(|ordinal| Precondition::StillDown { ordinal }));
}

/// If `step` removes a learner during a scale-down, first annotates the learner's PVC with the cluster ID.
///
/// A PVC normally gets that annotation when its member becomes a voter. A learner's PVC holds data too, and without
/// the annotation the guard could neither reuse nor delete it in a later scale-up.
fn annotate_learner_pvc(inputs: &Inputs<'_>, scope: &Scope, step: &mut Step) {
    let mark = |action: &Action| {
        let Action::RemoveMember { name, .. } = action else { return None };
        let member = inputs.context.roster.at(inputs.desired.names.ordinal_named(name)?)?;
        if !member.has_started() {
            return None;
        }
        let pvc = member.pvc.filter(|pvc| pvc.cluster_id.is_none() && member.record.is_none())?;
        let object = pvc_without_spec(inputs, member.ordinal);
        let expects = Expects::Uid(pvc.uid.clone());
        Some(Action::Apply { object, expects, placeholders: vec![Placeholder::ClusterId], take: Vec::new() })
    };
    if scope.has(Repair::Sizes)
        && !inputs.desired.names.data_in_pods
        && let Some(marked) = step.actions.iter().find_map(mark)
    {
        step.actions.insert(0, marked);
    }
}

/// Adds a precondition on the StatefulSet's replica count to every step. A user's scaling takes priority over the
/// guard, so an unexpected count must stop the run. The counts that the step itself sets are also accepted.
fn add_replica_count_preconditions(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    steps: &mut [Step],
) {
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

/// Builds a step that recreates a member's pod and keeps its PVC. The step does not wait for the member, because
/// the guard is only testing whether it can start.
fn recreate_pod_step(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let name = inputs.desired.names.member(ordinal);
    let title = format!(
        "recreate the pod of {name} and keep its PVC, in case the volume looks empty because of a failed \
         mount"
    );
    let restart = restart_pod(inputs, ordinal, RestartReason::Asked, Vec::new());
    Step::new(title, vec![restart]).requires([Precondition::StillDown { ordinal }])
}
