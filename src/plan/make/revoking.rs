//! Lets a plan take access away even if the members cannot restart afterwards.
//!
//! A revocation may be urgent, and is safe on any cluster that has a quorum. For example, the PVC of `orders-1` is
//! being deleted, which blocks every restart. The plan then only changes the users and roles, and is not `complete`.
//! Its run records the restarts in the journal and fails, and the plan that replaces `orders-1` performs them.

use crate::{
    desired::Desired,
    plan::{Action, Blocked, Code, Draft, Step, WarningCode},
    value::{
        access::Change,
        object::{Kind, ObjectKey},
    },
};

/// The blocking reasons that only mean that a member is not safe to restart.
const OBSTACLES_TO_RESTARTS: [Code; 11] = [
    Code::Alarm,
    Code::PvcLost,
    Code::Finalizer,
    Code::MemberLost,
    Code::MembersCut,
    Code::NoNode,
    Code::PodRefused,
    Code::Quota,
    Code::QuotaReached,
    Code::Unhealthy,
    Code::UnknownMemberLeads,
];

/// If a plan only changes access and restarts the members, and just the restarts are blocked, leaves them to the next
/// plan.
pub fn postpone_blocked_restarts(plan: &mut Draft, desired: &Desired) {
    let is_obstacle = |blocked: &Blocked| OBSTACLES_TO_RESTARTS.into_iter().any(|code| blocked.is(code));
    if plan.blocked.is_empty()
        || !plan.blocked.iter().all(is_obstacle)
        || !only_revokes_and_restarts(plan, desired)
    {
        return;
    }
    plan.steps.retain(|step| !is_restart(step));
    plan.complete = false;
    plan.warnings.retain(|warning| warning.code != WarningCode::RestartClosesWatches);
    plan.warnings.push(WarningCode::RestartPostponed.warning(
        "the members cannot restart now, so watches that are already open keep their old access. This run \
         changes the users and roles, and then fails. The next `apply` that can restart the members does so",
    ));
    let obstacles = std::mem::take(&mut plan.blocked).into_iter();
    plan.warnings.extend(obstacles.map(|blocked| blocked.into_warning(WarningCode::RestartPostponed)));
}

fn only_revokes_and_restarts(plan: &Draft, desired: &Desired) -> bool {
    // The guard's mandate names a hash of the whole stack, so every edit changes it.
    let is_guard = |key: &ObjectKey| desired.guard.iter().any(|object| object.key == *key);
    let changes_user = |action: &Action| matches!(action, Action::ChangeAuth { change, .. } if ![Change::Enable, Change::Disable].contains(change));
    let changes_users = |step: &Step| step.actions.iter().all(changes_user);
    let leaves_members_alone = |step: &Step| {
        step.actions.iter().all(|action| match action {
            Action::Bind { .. } => true,
            Action::Apply { object, .. } => is_guard(&object.key),
            _ => false,
        })
    };
    !plan.resolved_intent.restart.is_empty()
        && plan.resolved_intent.replace.is_empty()
        && plan.resolved_intent.restore.is_none()
        && plan.changes.iter().all(|change| change.key.kind == Kind::Secret || is_guard(&change.key))
        && plan.steps.iter().any(changes_users)
        && plan.steps.iter().all(|step| changes_users(step) || leaves_members_alone(step) || is_restart(step))
}

fn is_restart(step: &Step) -> bool {
    step.actions.iter().all(|action| matches!(action, Action::Restart { .. }))
}
