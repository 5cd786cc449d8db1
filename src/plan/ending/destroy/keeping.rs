//! Protects the PVCs that `destroy` keeps. The plan must not delete their owners, or the CAs needed to use
//! their data.
//!
//! Kubernetes deletes a PVC together with its owner. With `whenDeleted: Delete` that owner is the
//! StatefulSet, and with `whenScaled: Delete` it is a pod.
//! <https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#persistentvolumeclaim-retention>

use super::{
    Blocked, Deletions, Desired, Draft, Live, Pvc, holds_cluster_data, is_ca_secret, kept_pvcs,
    pvc_display_name,
};
use crate::plan::Code;
use crate::value::object::Object;

/// The StatefulSet field that controls whether its PVCs are deleted.
const POLICY: &str = "persistentVolumeClaimRetentionPolicy";

/// Returns the ordinals whose PVCs are kept. Blocks the plan if those PVCs would be deleted anyway or become
/// unusable.
pub fn check_kept_pvcs(
    plan: &mut Draft,
    desired: &Desired,
    live: &Live,
    deletions: &Deletions,
) -> Vec<usize> {
    let kept: Vec<&Pvc> = kept_pvcs(live, deletions).collect();
    let reasons = [
        retention_policy_reason(desired, live, deletions),
        owned_pvc_reason(desired, deletions, &kept),
        terminating_pvc_reason(desired, deletions, &kept),
    ];
    plan.blocked.extend(reasons.into_iter().flatten());
    let ca_reason = ca_needed_reason(plan, desired, live, deletions, &kept);
    plan.blocked.extend(ca_reason);
    let names = &desired.names;
    (0..super::ORDINALS)
        .filter(|ordinal| kept.iter().any(|pvc| pvc.name == names.pvc(*ordinal).name))
        .collect()
}

/// Returns true if deleting or scaling down the StatefulSet would delete its PVCs.
pub fn takes_pvcs_along(set: &Object) -> bool {
    let policy = set.body.pointer(&format!("/spec/{POLICY}"));
    let retains = |when: &str| policy.and_then(|policy| policy.get(when)).is_none_or(|how| how == "Retain");
    !(retains("whenDeleted") && retains("whenScaled"))
}

fn retention_policy_reason(desired: &Desired, live: &Live, deletions: &Deletions) -> Option<Blocked> {
    let set = desired.names.stateful_set();
    (deletions.has(&set) && takes_pvcs_along(live.object(&set)?)).then(|| {
        Blocked::because(
            Code::PvcsNotKept,
            format!("deleting `{set}` would delete its PVCs and their data (`spec.{POLICY}`)"),
            "run `apply` to set the policy back to `Retain` (it prints instructions if it cannot), then plan \
             again",
        )
    })
}

fn owned_pvc_reason(desired: &Desired, deletions: &Deletions, kept: &[&Pvc]) -> Option<Blocked> {
    let has_owner = |pvc: &&&Pvc| !pvc.owners.is_empty();
    let describe =
        |pvc: &&Pvc| format!("{} belongs to {}", pvc_display_name(desired, pvc), pvc.owners.join(", "));
    let owned: Vec<String> = kept.iter().filter(has_owner).map(describe).collect();
    (stops_members(desired, deletions) && !owned.is_empty()).then(|| {
        Blocked::because(
            Code::PvcsNotKept,
            format!("Kubernetes would garbage-collect these PVCs and their data when their owners are deleted: \
                {}", owned.join("; ")),
            "if the owner is a StatefulSet, set its PVC retention policy back to `Retain` and wait for \
             Kubernetes to remove the owner reference. Remove any other owner reference yourself. To delete the \
             PVCs and their data instead, name them with `--delete`",
        )
    })
}

/// Blocks the plan if a kept PVC is terminating, since it will disappear as soon as its pod stops.
fn terminating_pvc_reason(desired: &Desired, deletions: &Deletions, kept: &[&Pvc]) -> Option<Blocked> {
    let terminating = |pvc: &&&Pvc| {
        pvc.terminating && deletions.pods.iter().any(|ordinal| desired.names.pvc(*ordinal).name == pvc.name)
    };
    let terminating: Vec<String> =
        kept.iter().filter(terminating).map(|pvc| pvc_display_name(desired, pvc)).collect();
    let (are, pods_stop, them, their) = match terminating.len() {
        1 => ("is", "its pod stops", "it", "its"),
        _ => ("are", "their pods stop", "them", "their"),
    };
    (!terminating.is_empty()).then(|| {
        Blocked::because(
            Code::PvcsNotKept,
            format!(
                "{} {are} marked for deletion, and will be gone once {pods_stop}",
                terminating.join(", ")
            ),
            format!("name {them} with `--delete`, or save {their} data first"),
        )
    })
}

/// Returns true if the run stops members, which can delete the owner of a PVC.
fn stops_members(desired: &Desired, deletions: &Deletions) -> bool {
    !deletions.pods.is_empty() || deletions.has(&desired.names.stateful_set())
}

/// Blocks the plan if it deletes a CA but keeps PVCs, because members with data need their original CAs to
/// start.
fn ca_needed_reason(
    plan: &Draft,
    desired: &Desired,
    live: &Live,
    deletions: &Deletions,
    kept: &[&Pvc],
) -> Option<Blocked> {
    let needs_ca = |pvc: &&&Pvc| {
        holds_cluster_data(plan, live, pvc) || (plan.recorded.is_none() && pvc.cluster_id.is_some())
    };
    let pvcs: Vec<String> = kept.iter().filter(needs_ca).map(|pvc| pvc_display_name(desired, pvc)).collect();
    let keys = deletions.applied().map(|target| &target.key).filter(|key| is_ca_secret(desired, key));
    let keys: Vec<String> = keys.map(|key| format!("`{key}`")).collect();
    (!pvcs.is_empty() && !keys.is_empty()).then(|| {
        Blocked::because(
            Code::CaNeeded,
            format!("{} would be unusable without {}", pvcs.join(", "), keys.join(", ")),
            "name the PVCs with `--delete` as well, or leave the CA out of `--delete`",
        )
    })
}
