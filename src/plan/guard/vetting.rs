//! Checks that the guard may execute a plan without a user's approval.
//!
//! The planner is not trusted to stay within a repair. This module lists the actions that each repair may contain,
//! and an action that is not listed keeps the whole plan from running.
//!
//! For example, the plan of `lost-node` for `orders-2` may save a snapshot, remove `orders-2` while it is
//! unresponsive, delete its PVC, and let it join again. If the plan also restarted `orders-0`, none of its steps
//! would run.

use super::{GuardContext, proofs::has_former_member_pvc};
use crate::{
    plan::{Action, Check, CheckKind, CheckOutcome, Cost, Plan, Scope, Step},
    value::{
        binding::Binds,
        certificate::Writes,
        message::{Message, message},
        object::Kind,
        repair::Repair,
    },
    world::roster::MemberFacts,
};

/// Returns the first of these reasons to reject the plan, or `None` if the guard may execute it:
///
/// - The plan is blocked, or something that it depends on could not be read.
/// - A step has an action that no repair in `scope` allows, or costs more than a restart or a deleted PVC.
/// - It is unknown whether the replacement of a member would find a node.
/// - The plan has no steps, although the repair is not finished.
pub fn objection(context: GuardContext<'_>, scope: &Scope, plan: &Plan) -> Option<Message> {
    let is_allowed = |step: &Step| {
        let is_listed =
            |action: &Action| scope.any(|repair| repair_allows(context, scope, plan, repair, action));
        let is_allowed_cost = |cost: &Cost| matches!(cost, Cost::Restart { .. } | Cost::DataLoss { .. });
        step.actions.iter().all(is_listed) && step.costs.iter().all(is_allowed_cost)
    };
    let forbidden_step = || plan.steps.iter().find(|step| !is_allowed(step));
    (plan.blocked.first().map(|blocked| blocked.reason.clone()))
        .or_else(|| plan.failed_reads.first().map(|failed_read| message!("{failed_read}", failed_read)))
        .or_else(|| {
            forbidden_step()
                .map(|step| message!("this step needs manual approval: {title}", title = step.title))
        })
        .or_else(|| reject_unchecked_placement(context, scope, plan))
        .or_else(|| (plan.steps.is_empty() && !plan.complete).then(|| why_no_steps(context).into()))
}

/// Explains why an incomplete plan has no steps.
fn why_no_steps(context: GuardContext<'_>) -> &'static str {
    if context.roster.has_quorum() {
        "a member that was removed cannot join yet"
    } else {
        "there is no quorum"
    }
}

/// Rejects a plan that replaces a member if the nodes or volumes could not be checked. Removing a member cannot be
/// undone, so we must know that its replacement can be scheduled.
fn reject_unchecked_placement(context: GuardContext<'_>, scope: &Scope, plan: &Plan) -> Option<Message> {
    if !scope.any(Repair::replaces) || crate::plan::removed(&plan.steps).next().is_none() {
        return None;
    }
    let is_unknown = |check: &&Check| {
        check.kind == CheckKind::Volumes && check.outcome == CheckOutcome::Unchecked
            || check.kind == CheckKind::Nodes && context.observed.live.nodes.found().is_none()
    };
    let unknown = plan.checks.iter().find(is_unknown)?;
    Some(message!(
        "the guard cannot check whether a node has room for a new member ({detail}). See `deploy/guard.yaml` \
         for the required permissions",
        detail = unknown.detail
    ))
}

/// Returns true if the plan of `repair` may contain `action`. Any action that is not listed here is refused, so a
/// new kind of action is forbidden to the guard until someone adds it.
fn repair_allows(
    context: GuardContext<'_>,
    scope: &Scope,
    plan: &Plan,
    repair: Repair,
    action: &Action,
) -> bool {
    let GuardContext { desired, roster, .. } = context;
    let names = &desired.names;
    let joins = repair.replaces() || matches!(repair, Repair::LostPod | Repair::Sizes);
    let is_replaced = |ordinal: usize| {
        joins && repair != Repair::Sizes && plan.resolved_intent.replace.contains_key(&names.member(ordinal))
    };
    let has_old_pvc =
        |member: &MemberFacts<'_>| member.record.is_none() && has_former_member_pvc(context, member);
    match action {
        Action::Issue { object, writes: Writes::Another | Writes::ByNext, .. } => {
            let mut leaves = desired.secrets.iter().filter(|secret| secret.ca.is_some());
            repair == Repair::Certificates && leaves.any(|leaf| leaf.object.key == object.key)
        }
        // A missing ID means that the member had already left etcd's member list at planning time.
        Action::RemoveMember { id: None, .. } | Action::ForgetMember { .. } => repair.scales(),
        Action::RemoveMember { name, .. } => names.ordinal_named(name).is_some_and(|ordinal| {
            let leaves = repair == Repair::Sizes && ordinal >= desired.stack.members.into();
            leaves || is_replaced(ordinal) && roster.at(ordinal).and_then(MemberFacts::response).is_none()
        }),
        Action::Empty { ordinal, .. } | Action::DeletePvc { ordinal, .. } => {
            is_replaced(*ordinal) || repair == Repair::Sizes && roster.at(*ordinal).is_some_and(has_old_pvc)
        }
        Action::AddLearner { ordinal, .. } => is_replaced(*ordinal) || repair == Repair::Sizes,
        Action::StartAgain { .. } | Action::Promote { .. } | Action::RecordMember { .. } => joins,
        Action::Apply { object, .. } if object.key == names.bootstrap() => joins,
        Action::Apply { object, .. } if object.key == names.stateful_set() => repair.scales(),
        Action::Apply { object, .. } if object.key.kind == Kind::PersistentVolumeClaim => {
            let mut leaving = roster.members().skip(desired.stack.members.into());
            repair == Repair::Sizes && leaving.any(|member| names.pvc(member.ordinal) == object.key)
        }
        Action::Apply { object, .. } => {
            repair == Repair::Sizes && desired.size_dependent_objects().any(|key| key == object.key)
        }
        Action::Restart { ordinal, .. } => repair == Repair::LostVolume && scope.recreate == Some(*ordinal),
        Action::Snapshot => repair.needs_snapshot(names.data_in_pods),
        Action::Bind { binds: Binds::Renewal, .. } => repair == Repair::Certificates,
        Action::Compact => repair == Repair::History,
        Action::Defragment { .. } | Action::Disarm => repair.defragments(),
        _ => false,
    }
}
