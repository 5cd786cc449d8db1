//! Tells the user what to check before following a remedy.
//!
//! Each function returns a caveat: a sentence that begins with ". " so that it can follow another, or an empty
//! text if there is nothing to check.
//!
//! For example, the PVC of `orders-0` was deleted, the cluster has no quorum, and a restore is advised. This tool
//! does not read volumes that have no PVC, so the advice adds that a Released volume may still have the data.

use crate::{
    desired::Desired,
    plan::{Intent, Plan, data::served, model::context::PlanContext},
    value::{
        command::Command,
        message::{Message, message},
        reason::Phase,
    },
    world::{
        observed::{KnownSnapshot, Live},
        roster::{MemberFacts, pvc_names_of},
    },
};

/// Warns about volumes that we have not read and that might still hold the data. A bound PVC is reported if no member
/// has started on it. Otherwise, the caveat is about the Released volume of a deleted PVC. Empty if the cluster has a
/// quorum or keeps its data in pods.
pub fn unread_volumes(PlanContext { desired, roster, .. }: PlanContext<'_>) -> Message {
    if desired.names.data_in_pods || roster.has_quorum() {
        return Message::default();
    }
    // If a member has started on a PVC, etcd's exit message tells us what the PVC contains.
    let is_unread = |member: &&MemberFacts<'_>| {
        member.pvc.is_some_and(|pvc| pvc.phase == Phase::Bound)
            && !member.may_hold_data()
            && member.crash_output().is_none()
    };
    let pvcs = pvc_names_of(roster.members().filter(is_unread)).join(", ");
    if !pvcs.is_empty() {
        return message!(
            ". This tool has not read {pvcs}. A PVC that was bound to an existing volume may hold newer \
             data",
            pvcs
        );
    }
    if roster.members().all(|member| member.may_hold_data()) {
        return Message::default();
    }
    message!(
        ". A volume that {list} lists as Released may still have the data of a deleted PVC",
        list = Command::kubectl(["get", "pv"])
    )
}

/// Warns if the snapshot is not from the recorded cluster. Snapshots are looked up by stack name and namespace,
/// which a stack in another Kubernetes cluster may share.
pub fn other_cluster_caveat(context: PlanContext<'_>, snapshot: &KnownSnapshot) -> String {
    if context.recorded == Some(snapshot.cluster_id) {
        return String::new();
    }
    format!(
        ". Check that cluster {} belonged to this stack. Snapshots are found by stack name and namespace, \
         so this snapshot could be from another Kubernetes cluster",
        snapshot.cluster_id
    )
}

/// Names the PVCs and objects that the advised `apply` deletes because of unrelated changes in the stack file, and
/// the safeguards that it gives up. They are easy to overlook, because the advised command already allows them.
pub fn other_deletions_caveat(intent: &Intent, plan: &Plan) -> String {
    let needed = plan.grants();
    let is_repaired = |pvc: &String| {
        intent.restore.is_some() || intent.replace.iter().any(|member| pvc.ends_with(&format!("-{member}")))
    };
    let pvcs = needed.deleted_pvcs().into_iter().filter(|pvc| !is_repaired(pvc));
    let losses: Vec<String> = pvcs.chain(needed.describe_deleted_objects()).collect();
    let mut caveat = String::new();
    if !losses.is_empty() {
        caveat = format!(
            ". Because of other changes in the stack file, this command also deletes {}",
            losses.join(", ")
        );
    }
    caveat
        .extend(needed.safeguards().iter().map(|safeguard| format!(". This command {}", safeguard.effect())));
    caveat
}

/// Says which writes the plan discards, if it needs `--allow-rollback`.
pub fn rollback(plan: &Plan, desired: &Desired, live: &Live) -> Message {
    served::describe_discarded_writes(plan, desired, live)
        .map_or_default(|writes| message!(". It {writes}", writes))
}

/// If the intent allows a new CA, lists the alternatives that let clients keep their certificates.
pub fn new_ca(intent: &Intent) -> &'static str {
    if !intent.allow_new_certificates {
        return "";
    }
    ". To let clients keep their certificates, first restore the Secret of the lost CA. If \
     `[tls.existing]` was removed from the stack file by mistake, add it back instead"
}
