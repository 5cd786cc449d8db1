//! What can only a person check before following a remedy?
//!
//! Each function returns a caveat: a sentence that begins with ". " so that it can follow another, or an empty
//! string if there is nothing to check.
//!
//! For example, the PVC of `orders-0` was deleted, the cluster has no quorum, and a restore is advised. This tool
//! does not read volumes that have no claim, so the advice adds that a Released volume may still have the data.

use crate::{
    desired::Desired,
    plan::{Intent, Plan, data::served, model::given::Given, needed},
    world::{
        observed::{KnownSnapshot, Live},
        roster::{Known, claims_of},
    },
};

/// Warns of volumes that may have the data, although no claim that is known to be this cluster's leads to them: a
/// bound claim on which no member has started, or else the Released volume of a deleted claim. Empty if the cluster
/// has a quorum or keeps its data in pods.
pub fn unread_volumes(Given { desired, roster, .. }: Given<'_>) -> String {
    if desired.names.data_in_pods || roster.has_quorum() {
        return String::new();
    }
    // A member that has started on a claim has shown what is there.
    let is_unread = |known: &&Known<'_>| {
        known.claim.is_some_and(|claim| claim.phase == "Bound")
            && !known.may_hold_data()
            && known.last_words().is_none()
    };
    let claims = claims_of(roster.members().filter(is_unread)).join(", ");
    if !claims.is_empty() {
        return format!(
            ". Nobody has read {claims}, which may have been bound to an old volume with newer data"
        );
    }
    let is_any_gone = roster.members().any(|known| !known.may_hold_data());
    let released =
        ". A volume that `kubectl get pv` lists as Released may still have the data of a deleted PVC";
    if is_any_gone { released.to_owned() } else { String::new() }
}

/// Warns if the snapshot is not of the recorded cluster. Snapshots are found by the names of stack and namespace,
/// which stacks in other Kubernetes clusters may have too.
pub fn another_cluster(given: Given<'_>, snapshot: &KnownSnapshot) -> String {
    if given.recorded == Some(snapshot.cluster_id) {
        return String::new();
    }
    format!(
        ". Check that cluster {} was this stack, and not one with the same names in another context",
        snapshot.cluster_id
    )
}

/// Names the claims and objects that the advised `apply` also deletes, because of other changes in the stack file.
/// The advised command has the allowances for them, so they would otherwise be easy to overlook.
pub fn other_losses(intent: &Intent, plan: &Plan) -> String {
    let needed = needed(plan);
    let is_repaired = |claim: &&String| {
        intent.restore.is_some() || intent.replace.iter().any(|member| claim.ends_with(&format!("-{member}")))
    };
    let claims = needed.data_loss.iter().filter(|claim| !is_repaired(claim)).cloned();
    let losses: Vec<String> = claims.chain(needed.delete.iter().map(ToString::to_string)).collect();
    if losses.is_empty() {
        return String::new();
    }
    format!(". Other changes in the stack file also make it delete {}", losses.join(", "))
}

/// Says which writes the plan gives up, if it needs `--allow-rollback`.
pub fn rollback(plan: &Plan, desired: &Desired, live: &Live) -> String {
    served::given_up(plan, desired, live).map(|writes| format!(". It {writes}")).unwrap_or_default()
}

/// If the intent allows a new CA, names the cheaper ways out, with which clients keep their certificates.
pub fn authority(intent: &Intent) -> &'static str {
    if !intent.allow_new_certificates {
        return "";
    }
    ". Clients keep their certificates if you can restore the Secret of the lost CA first, or if the stack \
     file only lacks its `[tls.existing]`"
}
