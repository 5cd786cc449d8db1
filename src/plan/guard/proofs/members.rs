//! Finds the members that are proven to have lost their data, and chooses a repair for each.
//!
//! ```text
//! lost-pod      the member kept its data in its pod, and a new pod lacks the data, or etcd reports it lost
//! lost-volume   etcd exits, and says that the data on its volume is missing or damaged
//! lost-node     the volume is tied to a node that was deleted
//! ```
//!
//! For example, etcd in the pod of `orders-1` exits on an empty volume. A failed mount looks the same, so at first the
//! repair is only to recreate the pod. If etcd exits in the second pod too, the repair is to replace the member;
//! `waits` describes the last check before its PVC is deleted. If `orders-1` is only unresponsive, no repair is proven
//! to be needed, and the guard only reports the member.

use super::{GuardContext, NeededRepair, Waits, health_obstacle, quorum_obstacle};
use crate::{
    plan::data::lost_in_pods,
    value::{
        command::Command,
        policy_delay::stored_error_may_be_filtered,
        repair::{EMPTY_VOLUME_RULE, Repair},
    },
    world::{
        observed::{IdentityMismatch, Members, guard::Unreached},
        roster::{DataLossProof, MemberFacts},
    },
};

/// Returns a repair for every member that is proven to have lost its data.
pub fn lost_member_repairs(context: GuardContext<'_>, waits: &mut Waits) -> Vec<NeededRepair> {
    context.roster.members().filter_map(|member| lost_member_repair(context, waits, member)).collect()
}

/// Returns the repair that a member needs, or `None` if nothing proves that its data is lost.
///
/// `lost-pod` deletes no data, so it only requires a quorum, and is exempt from the limits. The other two repairs
/// delete a PVC, so they require the other voters to be healthy. A volume must also appear lost in more than one pod,
/// because a failed mount looks empty too.
fn lost_member_repair(
    context: GuardContext<'_>,
    waits: &mut Waits,
    member: &MemberFacts<'_>,
) -> Option<NeededRepair> {
    let (repair, proof) = repair_and_proof(context, member)?;
    let subject = member.name.clone();
    if repair == Repair::LostPod {
        let needed = NeededRepair::new(context, repair, proof);
        return Some(NeededRepair {
            subject,
            obstacle: quorum_obstacle(context),
            is_exempt_from_limits: true,
            ..needed
        });
    }
    let pvc = member.pvc.filter(|pvc| !pvc.terminating && !context.desired.names.data_in_pods);
    let id = member.id()?;
    let command = Command::replace(&subject).with_data_loss_allowance(pvc.map(|pvc| pvc.name.clone()));
    let obstacle = health_obstacle(context, Some(member));
    let needed = NeededRepair {
        subject,
        identity: id.to_string(),
        command,
        obstacle,
        ..NeededRepair::new(context, repair, proof)
    };
    if repair == Repair::LostNode {
        return Some(needed);
    }
    let pod_uid = &member.pod?.uid;
    let needed = NeededRepair { pod_uid: Some(pod_uid.clone()), ..needed };
    let is_second_pod = waits.was_lost_in_earlier_pod(id, pod_uid);
    // The recorded PVC is gone already, so no data is deleted, and the proof needs no second pod.
    if member.has_new_unannotated_pvc() {
        return Some(needed);
    }
    if !is_second_pod {
        return Some(needed.with_pod_recreation_only(member.ordinal, "only its pod is recreated for now"));
    }
    let needed =
        NeededRepair { proof: format!("{}, even after its pod was recreated", needed.proof), ..needed };
    if waits.is_proof_fresh(id, pod_uid, context.now) {
        return Some(NeededRepair { wait: Default::default(), ..needed });
    }
    Some(NeededRepair { stale_proof: Some((member.ordinal, id)), ..needed })
}

/// Returns the unhealthy members whose data is not proven to be lost, each with a message for the user. Proving
/// `lost-node` requires reading the nodes and PersistentVolumes. If that read failed and the member's volume is
/// unreachable, the message mentions the failure.
pub fn unhealthy_without_proof<'a>(
    context: GuardContext<'a>,
) -> impl Iterator<Item = (&'a MemberFacts<'a>, String)> {
    context.roster.members().filter(move |member| repair_and_proof(context, member).is_none()).filter_map(
        move |member| {
            let live = &context.observed.live;
            let what = match (member.listed, member.condition()) {
                (None, _) => member.record.map(|_| "is not in etcd's member list".to_owned())?,
                (_, Some(condition)) if member.pod_problem().is_some() => condition.to_string(),
                _ => match unreached(context, member) {
                    Some(Unreached { address, error, .. }) => {
                        format!("does not answer the guard at {address}: {error}")
                    }
                    None => context.roster.complaint(member)?,
                },
            };
            let explanation = match (live.nodes.known(), live.volumes.known()) {
                (Err(why), _) | (_, Err(why)) if member.is_volume_unreachable() => {
                    format!(" ({why})")
                }
                _ if member.identity_mismatch() == Some(&IdentityMismatch::Unseen) => {
                    format!(": {EMPTY_VOLUME_RULE}")
                }
                _ => String::new(),
            };
            Some((
                member,
                format!("{} {what}, but there is no proof that its data is lost{explanation}", member.name),
            ))
        },
    )
}

/// Describes the guard's failure to connect to a member whose pod is running. Returns `None` if there was no
/// failure, or if the error is unrelated to the network, such as a rejected certificate.
pub fn unreached(context: GuardContext<'_>, member: &MemberFacts<'_>) -> Option<Unreached> {
    let pod = member.pod.filter(|pod| pod.is_running() && member.identity_mismatch().is_none())?;
    let error = match &context.observed.members {
        Members::Failed(why) => why,
        _ => member.status?.as_ref().err()?,
    };
    // The observed state holds a member's error only as text, because recordings store it that way.
    if !stored_error_may_be_filtered(error) {
        return None;
    }
    Some(Unreached {
        member: member.name.clone(),
        address: (pod.ip?, pod.client_port?).into(),
        error: error.clone(),
    })
}

/// Returns the repair that a member needs and a description of the proof. Returns `None` if data loss is not
/// proven, if the member is leaving in a scale-down anyway, or if it has never had data.
fn repair_and_proof(
    GuardContext { desired, roster, .. }: GuardContext<'_>,
    member: &MemberFacts<'_>,
) -> Option<(Repair, String)> {
    let name = &member.name;
    let wanted = desired.stack.members.into();
    let in_pods = desired.names.data_in_pods;
    let can_be_replaced = if in_pods {
        lost_in_pods::members_to_replace(roster, wanted).any(|(lost, _)| lost.ordinal == member.ordinal)
    } else {
        // If a member has never started, its exit proves nothing: the pod could have read an outdated bootstrap
        // ConfigMap.
        member.ordinal < wanted && member.has_started()
    };
    Some(match member.proof_of_data_loss()? {
        _ if !can_be_replaced => return None,
        DataLossProof::NewPod => (
            Repair::LostPod,
            format!("{name} kept its data in its pod, and a new pod has started without it"),
        ),
        DataLossProof::Exit(loss) if in_pods => {
            (Repair::LostPod, format!("{name} keeps its data in its pod, and its log shows that {loss}"))
        }
        DataLossProof::Exit(loss) => (Repair::LostVolume, format!("the log of {name} shows that {loss}")),
        DataLossProof::NodeDeleted(volume) => {
            (Repair::LostNode, format!("the volume of {name}, `{volume}`, is on a node that was deleted"))
        }
    })
}
