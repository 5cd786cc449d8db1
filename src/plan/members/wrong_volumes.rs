//! Restricts plans while a member's volume may hold the data of another member or cluster (an `IdentityMismatch`).

use crate::{
    desired::Desired,
    plan::{Blocked, Code, Draft, WarningCode},
    value::{command::Command, message::message},
    world::{
        observed::{IdentityMismatch, Journal, Live, journal::Restored},
        roster::{MemberFacts, Roster},
    },
};

/// Blocks the plan unless it replaces each affected member, restores the cluster or destroys or releases the stack.
/// Otherwise a restart could let such a member serve the wrong data again.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, roster: &Roster<'_>) {
    let names = &desired.names;
    let status = Command::tool("status");
    // `status` suggests no repair for a stack that is meant to have no members.
    let help = if desired.stack.hibernate {
        message!(
            "first remove `cluster.hibernate` from the stack file. Then {status} says what to do",
            status
        )
    } else {
        message!("{status} says what to do", status)
    };
    let resolved_intent = &plan.resolved_intent;
    let mut reasons = Vec::new();
    for member in roster.members() {
        let Some(what) = member.describe_identity_mismatch().map(|what| format!("{} {what}", member.name))
        else {
            continue;
        };
        let restores = resolved_intent
            .restore
            .as_ref()
            .is_some_and(|restore| !restore.is_recovery() || member.mismatch_that_caused_stop().is_some());
        // With `IdentityMismatch::Unseen`, etcd finds no data and cannot start, so a restart is harmless. The plan may
        // also be needed to bring the other members back.
        let is_harmless =
            member.identity_mismatch() == Some(&IdentityMismatch::Unseen) && plan.blocked.is_empty();
        if !is_harmless
            && !restores
            && resolved_intent.end.is_none()
            && !resolved_intent.replace.contains_key(&member.name)
        {
            reasons.push(Blocked::because(Code::OtherCluster, what, help.clone()));
        } else if member.pvc.is_some_and(|pvc| plan.grants().deleted_pvcs().contains(&pvc.name)) {
            plan.warnings.push(WarningCode::MismatchedPvcDeleted.warning(format!(
                "{what}. This plan deletes that PVC without saving a snapshot of its data"
            )));
        } else if resolved_intent.restore.as_ref().is_some_and(Restored::is_recovery)
            && member.identity_mismatch() == Some(&IdentityMismatch::Unseen)
        {
            plan.warnings.push(WarningCode::MismatchedVolumeIgnored.warning(format!(
                "{what}. The recovery ignores a volume that holds another member's data, even if that \
                 volume has the most recent writes"
            )));
        }
    }
    if reasons.is_empty() {
        return;
    }
    // Drop the plan's other blocking reasons, which would wrongly describe these members as dead. But without
    // `cluster.data_folder`, a volume that looks empty is no other member's, so those reasons may well be right.
    let may_all_be_empty = names.data_dir_prefix.is_none()
        && roster
            .members()
            .filter_map(MemberFacts::identity_mismatch)
            .all(|mismatch| *mismatch == IdentityMismatch::Unseen);
    if !may_all_be_empty {
        plan.blocked.clear();
    }
    // During an unfinished `destroy` or `release`, `status` only repeats the first reason, so another one must lead.
    let is_ending = live
        .journal
        .found()
        .and_then(Journal::unfinished)
        .is_some_and(|run| run.resolved_intent.end.is_some());
    let position = if is_ending { plan.blocked.len() } else { 0 };
    plan.blocked.splice(position..position, reasons);
}
