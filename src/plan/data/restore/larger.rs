//! Lets a recovery move to larger volumes when the StorageClass cannot expand the existing ones.
//!
//! Each new PVC must have the same name as the old one. So the recovery saves the data, deletes the old PVCs, and
//! recreates the StatefulSet with the new size.
//!
//! For example, three members are down because their 1Gi volumes are full. `--recover` is blocked, and suggests
//! doubling `storage.size`. With the new size, it saves the newest database, deletes the three PVCs, and restores
//! onto new ones.

use std::collections::BTreeSet;

use crate::{
    desired::parse_applied_stack,
    plan::{Blocked, Code, model::context::PlanContext},
    value::quantity::Quantity,
    world::{
        observed::{Pvc, journal::Restored},
        roster::MemberFacts,
        rules::pvcs::expansion::may_allow_expansion,
    },
};

/// Returns the ordinals of members whose PVCs are assured less than `storage.size` and cannot be expanded. Unlike
/// `members::volumes`, this ignores any capacity beyond the request, and includes PVCs that are not bound.
pub fn ordinals_with_undersized_pvcs(context: PlanContext<'_>) -> BTreeSet<usize> {
    let is_resumed = resumes_recovery_with_this_size(context);
    let is_small = |pvc: &Pvc| {
        pvc.assured_size() < Some(context.desired.stack.storage.size)
            && (is_resumed || !may_allow_expansion(&context.observed.live, pvc))
    };
    context.ordinals_where(|member| member.pvc.is_some_and(is_small))
}

/// Whether an unfinished recovery was approved with the same `storage.size`. That run has already found that the
/// smaller PVCs cannot be expanded. The evidence may be gone, because stopping the members detaches their volumes.
fn resumes_recovery_with_this_size(context: PlanContext<'_>) -> bool {
    let Some(run) = context.observed.live.journal.found().and_then(|journal| journal.unfinished()) else {
        return false;
    };
    run.resolved_intent.restore.as_ref().is_some_and(Restored::is_recovery)
        && parse_applied_stack(&run.stack)
            .is_some_and(|stack| stack.storage.size == context.desired.stack.storage.size)
}

/// Returns the ordinals of members whose PVCs the restore replaces with larger ones. There are none unless the plan
/// recreates the StatefulSet, because the old StatefulSet would create PVCs of the old size again.
pub fn ordinals_to_enlarge(context: PlanContext<'_>, recreates_stateful_set: bool) -> BTreeSet<usize> {
    if recreates_stateful_set { ordinals_with_undersized_pvcs(context) } else { BTreeSet::new() }
}

/// Returns true if the restore is allowed to recreate the StatefulSet. The restore must be a recovery from full
/// volumes, and every PVC must end up with the desired size. A node must be able to mount each undersized PVC, or the
/// recovery would delete that PVC without reading it.
pub fn may_recreate_stateful_set(context: PlanContext<'_>) -> bool {
    let size = context.desired.stack.storage.size;
    let small = ordinals_with_undersized_pvcs(context);
    let fits = |member: &MemberFacts<'_>| {
        small.contains(&member.ordinal) && !member.is_volume_unreachable()
            || member.pvc.is_none_or(|pvc| pvc.requested == Some(size))
    };
    // An unfinished restore is enough, because members that it has stopped have no logs to show a full volume.
    let run = context.observed.live.journal.found().and_then(|journal| journal.unfinished());
    let is_due = run.is_some_and(|run| run.resolved_intent.restore.is_some())
        || context.roster.members().any(MemberFacts::is_full_and_unexpandable);
    context.restore.is_some_and(Restored::is_recovery) && is_due && context.roster.members().all(fits)
}

/// Blocks a recovery onto a full volume that cannot be expanded and is not being replaced. Suggests doubling
/// `storage.size`.
pub fn check_full_volumes(context: PlanContext<'_>, recreated: bool) -> Option<Blocked> {
    if !context.restore.is_some_and(Restored::is_recovery) {
        return None;
    }
    let small = ordinals_to_enlarge(context, recreated);
    let member = context
        .roster
        .members()
        .find(|member| member.is_full_and_unexpandable() && !small.contains(&member.ordinal))?;
    let larger = Quantity::in_mebibytes(2 * member.pvc?.requested?.bytes());
    let reason =
        format!("the volume of {} is full and cannot grow, so nothing can be restored onto it", member.name);
    let help = format!("set `storage.size` to \"{larger}\" or more: `--recover` then moves to new volumes");
    Some(Blocked::because(Code::NoRoom, reason, help).with_stack_key("storage.size"))
}
