//! What only people can check before they follow a remedy. Each is a sentence that follows another, or
//! nothing.

use std::collections::BTreeSet;

use crate::{
    plan::{Intent, Plan, model::given::Given, needed},
    world::{
        observed::KnownSnapshot,
        roster::{Known, claims_of},
    },
};

/// Volumes that may have the data, although no claim of this cluster leads to them.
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

/// Snapshots are found by the names of stack and namespace, which other Kubernetes clusters may have too.
pub fn another_cluster(given: Given<'_>, snapshot: &KnownSnapshot) -> String {
    if given.recorded == Some(snapshot.cluster_id) {
        return String::new();
    }
    format!(
        ". Check that cluster {} was this stack, and not one with the same names in another context",
        snapshot.cluster_id
    )
}

/// A pool of nodes that is scaled to zero looks like one that is gone.
pub fn stranded(given: Given<'_>, replace: &BTreeSet<String>) -> String {
    let stranded =
        given.roster.members().filter(|known| known.is_stranded() && replace.contains(&known.name));
    let say = |known: &Known<'_>| {
        format!(". Only do that if no node will reach the volume of {} again", known.name)
    };
    stranded.map(say).collect()
}

/// What the same `apply` deletes because of other changes in the stack file.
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

/// What is cheaper than a new authority.
pub fn authority(intent: &Intent) -> &'static str {
    if !intent.allow_new_certificates {
        return "";
    }
    ". Clients keep their certificates if you can restore the Secret of the lost CA first, or if the stack \
     file only lacks its `[tls.existing]`"
}
