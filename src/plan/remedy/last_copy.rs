//! Advice that protects the last copy of the data in a cluster without a quorum.
//!
//! These rules are about clusters that will not serve again as they are: their PVCs are being deleted, their data
//! is only in the pods that are left, their volumes are full and cannot grow, or their journal is incomplete.
//!
//! For example, a namespace is being deleted, its pods are gone, and only a finalizer keeps the three PVCs. The
//! usual advice for a finalizer is to remove it, which could delete the volumes. The advice here is to set their
//! reclaim policy to `Retain` first.

use super::{Advice, PlannedAdvice, Remedy, blocker_help, choices, describe_blocker};
use crate::{
    plan::{
        Code,
        data::{lost_in_pods, restore},
        model::context::PlanContext,
    },
    value::{member::quorum, message::message, quantity::Quantity},
    world::{observed::Pvc, roster::MemberFacts},
};

/// The patch that keeps a PersistentVolume when its PVC is deleted.
pub(super) const RETAIN_PATCH: &str = r#"{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}"#;

/// Advises how to preserve the data. Returns `None` if the cluster has a quorum, or if none of the first three cases
/// in the module comment applies.
pub fn preserve_data(context: PlanContext<'_>) -> Option<Advice> {
    if context.roster.has_quorum() {
        return None;
    }
    advise_retaining_volumes(context)
        .map(Advice::from)
        .or_else(|| advise_on_quorum_loss_without_pvcs(context))
        .or_else(|| advise_larger_volumes(context).map(Advice::from))
}

/// Advises saving and restoring a member's snapshot if the quorum is lost for good, but the journal records too few
/// members for a recovery.
pub fn advise_saving_without_recovery(
    context @ PlanContext { roster, .. }: PlanContext<'_>,
) -> Option<Remedy> {
    let is_lost =
        |member: &&MemberFacts<'_>| member.is_voter() && member.has_started() && member.cannot_start_again();
    let lost = roster.members().filter(is_lost).count();
    if lost == 0 || roster.voters() - lost >= quorum(roster.voters()) {
        return None;
    }
    let refusal = restore::check_enough_voters_are_recorded(context)?;
    let what = message!(
        "{help}. The quorum is lost for good, and `--recover` is blocked, because {reason}",
        help = refusal.help_message(),
        reason = refusal.reason
    );
    Some(Remedy::ByHand { what })
}

/// Advises retaining the volumes of terminating PVCs that might hold the data. A PVC counts if its pod is gone or
/// terminating, because only a finalizer then protects the PVC. Returns `None` if there is no such PVC.
fn advise_retaining_volumes(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Remedy> {
    let going = roster.members().filter(|member| member.may_hold_data() && member.is_pvc_terminating());
    let stopped = going.filter(|member| member.pod.is_none_or(|pod| pod.terminating));
    let held: Vec<&Pvc> =
        stopped.filter_map(|member| member.pvc).filter(|pvc| !pvc.finalizers.is_empty()).collect();
    let volumes: Vec<&str> = held.iter().filter_map(|pvc| pvc.volume.as_deref()).collect();
    if volumes.is_empty() {
        return None;
    }
    let keep = ["-p", RETAIN_PATCH];
    Some(Remedy::Kubectl {
        arguments: ["patch", "pv"].into_iter().chain(volumes).chain(keep).map(str::to_owned).collect(),
        purpose: format!(
            "keeps the volumes of {}. These PVCs still have the data, but they are terminating and will be \
             deleted as soon as the finalizer `{}` is removed. Run this command before you remove the \
             finalizer, then see \"A finalizer holds a pod or a PVC\" in docs/runbooks.md",
            held.iter().map(|pvc| pvc.name.as_str()).collect::<Vec<_>>().join(", "),
            held[0].finalizers.join("`, `"),
        )
        .into(),
    })
}

/// Advises on a stack without PVCs that has lost too many pods to regain a quorum. Returns `None` for any other
/// stack.
///
/// An unresponsive member might have the newest data, so the first advice is to bring that member back. Next, the
/// advice is to restore a backup if no voter responds or the backup is newer. Otherwise, it is to recover from the
/// voter with the newest data. If that recovery is blocked, the advice is to save the voter's data.
fn advise_on_quorum_loss_without_pvcs(context: PlanContext<'_>) -> Option<Advice> {
    let reason = lost_in_pods::check_quorum_recoverable(context)?;
    let recover = PlannedAdvice::plan_recovery(context);
    if let Some(unsaved) = lost_in_pods::check_unsaved_data(context) {
        return Some(blocker_help(&unsaved).into());
    }
    let refusal = recover.plan.blocked.first().cloned();
    match context.roster.most_up_to_date_voter() {
        None => choices::restore_backup(context).or(Some(reason.help?.into())),
        Some(_) if recover.plan.is_blocked_by(Code::SnapshotIsNewer) => choices::restore_backup(context),
        Some(MemberFacts { name, .. }) if let Some(refusal) = refusal => Some(
            Remedy::Save {
                member: name.clone(),
                purpose: message!(
                    "saves the data that is left. `--recover` is blocked: {blocker}",
                    blocker = describe_blocker(&refusal)
                ),
            }
            .into(),
        ),
        Some(MemberFacts { name, .. }) => {
            let purpose = format!(
                "saves the data of {name} before it is lost with the pod, and starts a new cluster with \
                 the saved keys"
            );
            Some(choices::advise_with_backup_choices(context, recover, purpose))
        }
    }
}

/// Advises a larger `storage.size` if the quorum was lost to full volumes that cannot be expanded. A recovery can
/// then move the data to larger volumes.
///
/// Returns `None` if enough members are left, or if the stack file already asks for more than each full volume has.
fn advise_larger_volumes(context @ PlanContext { desired, roster, .. }: PlanContext<'_>) -> Option<Remedy> {
    let voters = roster.members().filter(|member| member.record.is_some()).count();
    let full: Vec<&MemberFacts<'_>> =
        roster.members().filter(|member| member.is_full_and_unexpandable()).collect();
    let small = restore::ordinals_with_undersized_pvcs(context);
    if voters.saturating_sub(full.len()) >= quorum(voters)
        || full.iter().all(|member| small.contains(&member.ordinal))
    {
        return None;
    }
    let size = desired.stack.storage.size.max(twice_largest_pvc_size(roster.members()));
    Some(Remedy::Edit {
        set: [("storage.size".to_owned(), size.to_string())].into(),
        purpose: format!(
            "the volumes of {} are full and cannot grow. First try to free space on them. If you cannot, \
             make this change so that `--recover` can move the data to larger volumes",
            full.iter().map(|member| member.name.as_str()).collect::<Vec<_>>().join(", ")
        )
        .into(),
    })
}

fn twice_largest_pvc_size<'a>(members: impl Iterator<Item = &'a MemberFacts<'a>>) -> Quantity {
    let largest = members.filter_map(|member| member.pvc?.requested).map(|size| size.bytes()).max();
    Quantity::in_mebibytes(2 * largest.unwrap_or(0))
}
