//! Protects the PVCs that `destroy` keeps. The plan must not delete their owners, or the CAs needed to use
//! their data.
//!
//! Kubernetes deletes a PVC together with its owner. With `whenDeleted: Delete` that owner is the
//! StatefulSet, and with `whenScaled: Delete` it is a pod.
//! <https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#persistentvolumeclaim-retention>

use super::{
    Blocked, Claim, Deletions, Desired, Live, Named, Plan, claim_key, holds_data_of, is_authority,
    left_claims,
};
use crate::plan::Code;
use crate::value::object::Object;

/// The StatefulSet field that controls whether its PVCs are deleted.
const POLICY: &str = "persistentVolumeClaimRetentionPolicy";

/// Returns the ordinals whose PVCs are kept. Blocks the plan if those PVCs would be deleted anyway or become
/// unusable.
pub fn keep(plan: &mut Plan, desired: &Desired, live: &Live, goes: &Deletions) -> Vec<usize> {
    let kept: Vec<&Claim> = left_claims(live, goes).collect();
    let stops =
        [policy(desired, live, goes), owned(desired, goes, &kept), claim_being_deleted(desired, goes, &kept)];
    plan.blocked.extend(stops.into_iter().flatten());
    let needed = authority(plan, desired, live, goes, &kept);
    plan.blocked.extend(needed);
    let names = &desired.names;
    (0..super::ORDINALS)
        .filter(|ordinal| kept.iter().any(|one| one.name == names.claim(*ordinal).name))
        .collect()
}

/// Returns true if deleting or scaling down the StatefulSet would delete its PVCs.
pub fn takes_claims_along(set: &Object) -> bool {
    let policy = set.body.pointer(&format!("/spec/{POLICY}"));
    let retains = |when: &str| policy.and_then(|policy| policy.get(when)).is_none_or(|how| how == "Retain");
    !(retains("whenDeleted") && retains("whenScaled"))
}

fn policy(desired: &Desired, live: &Live, goes: &Deletions) -> Option<Blocked> {
    let set = desired.names.stateful_set();
    (goes.has(&set) && takes_claims_along(live.object(&set)?)).then(|| {
        Blocked::because(
            Code::ClaimsNotKept,
            format!("deleting `{set}` would delete its PVCs and their data (`spec.{POLICY}`)"),
            "run `apply`, which sets the policy back to `Retain` or says how to, then plan again",
        )
    })
}

fn owned(desired: &Desired, goes: &Deletions, kept: &[&Claim]) -> Option<Blocked> {
    let tied = |claim: &&&Claim| !claim.owners.is_empty();
    let describe =
        |claim: &&Claim| format!("{} belongs to {}", named(desired, claim), claim.owners.join(", "));
    let owned: Vec<String> = kept.iter().filter(tied).map(describe).collect();
    (stops(desired, goes) && !owned.is_empty()).then(|| {
        Blocked::because(
            Code::ClaimsNotKept,
            format!("deleting the owners of PVCs would delete the PVCs and their data: {}", owned.join("; ")),
            "a StatefulSet stops owning its PVCs soon after its policy is set back to `Retain`; remove any \
             other owner, or delete the PVCs and their data as well by naming them with `--delete`",
        )
    })
}

/// Blocks the plan if a kept PVC is terminating, since it will disappear as soon as its pod stops.
fn claim_being_deleted(desired: &Desired, goes: &Deletions, kept: &[&Claim]) -> Option<Blocked> {
    let held = |claim: &&&Claim| {
        claim.terminating && goes.pods.iter().any(|ordinal| desired.names.claim(*ordinal).name == claim.name)
    };
    let held: Vec<String> = kept.iter().filter(held).map(|claim| named(desired, claim)).collect();
    let (are, pods_stop, them, their) = match held.len() {
        1 => ("is", "its pod stops", "it", "its"),
        _ => ("are", "their pods stop", "them", "their"),
    };
    (!held.is_empty()).then(|| {
        Blocked::because(
            Code::ClaimsNotKept,
            format!("{} {are} marked for deletion, and will be gone once {pods_stop}", held.join(", ")),
            format!("name {them} with `--delete`, or save {their} data first"),
        )
    })
}

/// Returns true if the run stops members, and so may delete the owner of a PVC.
fn stops(desired: &Desired, goes: &Deletions) -> bool {
    !goes.pods.is_empty() || goes.has(&desired.names.stateful_set())
}

/// Blocks the plan if it deletes a CA but keeps PVCs, because members with data need their original CAs to
/// start.
fn authority(
    plan: &Plan,
    desired: &Desired,
    live: &Live,
    goes: &Deletions,
    kept: &[&Claim],
) -> Option<Blocked> {
    let needs = |claim: &&&Claim| {
        holds_data_of(plan, live, claim) || (plan.recorded.is_none() && claim.cluster_id.is_some())
    };
    let claims: Vec<String> = kept.iter().filter(needs).map(|claim| named(desired, claim)).collect();
    let keys = goes.applied().map(|target| &target.key).filter(|key| is_authority(desired, key));
    let keys: Vec<String> = keys.map(|key| format!("`{key}`")).collect();
    (!claims.is_empty() && !keys.is_empty()).then(|| {
        Blocked::because(
            Code::AuthorityNeeded,
            format!("{} would be unusable without {}", claims.join(", "), keys.join(", ")),
            "name the PVCs with `--delete` as well, or leave the CA out of `--delete`",
        )
    })
}

fn named(desired: &Desired, claim: &Claim) -> String {
    Named::from(&claim_key(desired, claim)).to_string()
}
