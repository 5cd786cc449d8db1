//! Reacts to someone scaling the StatefulSet, by either resizing the cluster or resetting the replica count.
//!
//! If the cluster can have the new size, `adjust_to_live` has already put that size into `desired.stack.members`, and
//! the needed repair is `sizes`. If the replicas differ from the desired size, the repair is `replicas`, which sets
//! them back. An *old PVC* has the data of a member that was removed from this cluster, and must be deleted before a
//! new member joins at its ordinal.
//!
//! For example, a cluster has 3 members and `guard.sizes = [3, 5]`. After a scale to 4, the replicas are set back
//! to 3. After a scale to 5, the cluster grows, once the two new pods run and all voters are healthy. If `orders-3`
//! has an old PVC from an earlier shrink, deleting that PVC is a separate repair, and counts against
//! `guard.max_replacements`.

use super::{GuardContext, NeededRepair, health_obstacle, quorum_obstacle};
use crate::{
    plan::{
        Intent, Plan, Precondition,
        data::unused_pvc::is_unused,
        model::facts::{foreign_replica_owners, replicas, was_scaled_to_zero},
    },
    value::{command::Command, field::Owned, object::Object, reason::Phase, repair::Repair},
    world::roster::MemberFacts,
};

/// Returns the repairs needed after an external scale: reset the replica count or resize the cluster, and delete the
/// old PVCs that block new members. Empty if nobody else has scaled, or if the journal already has the new size.
pub fn scaling_repairs(context: GuardContext<'_>) -> Vec<NeededRepair> {
    let GuardContext { desired, observed, journal, .. } = context;
    let Some(set) = observed.live.object(&desired.names.stateful_set()) else { return Vec::new() };
    let Some(scaled) = describe_external_scaling(set) else { return Vec::new() };
    // The StatefulSet's generation identifies the fault. Each scaling therefore gets its own wait and is counted
    // separately, even if it interrupts the repair of an earlier scaling.
    let set_back = |proof: String, take: Option<Owned>| {
        let needed = NeededRepair {
            identity: generation(set).to_string(),
            command: Command::apply(Intent { take: take.into_iter().collect(), ..Intent::default() }),
            ..NeededRepair::new(context, Repair::Replicas, proof)
        };
        let undoes_a_shrink = journal.guard.size.is_some_and(|size| size < desired.stack.members);
        let pvcs = if undoes_a_shrink { old_pvc_repairs(context, &needed) } else { Vec::new() };
        [needed].into_iter().chain(pvcs).collect()
    };
    let Some(scaler) = foreign_replica_owners(set).into_iter().next() else { return set_back(scaled, None) };
    let scaled_to = replicas(set);
    let wanted = desired.stack.members;
    if scaled_to != usize::from(wanted) {
        let (why, take) = match desired.stack.sizes() {
            None => (format!("but the cluster has {wanted} members"), Some(scaler)),
            Some(sizes) if sizes.iter().any(|size| usize::from(*size) == scaled_to) => {
                (format!("which leaves no quorum of {wanted} members"), None)
            }
            Some(_) => ("which is not one of `guard.sizes`".to_owned(), None),
        };
        return set_back(format!("{scaled}, {why}"), take);
    }
    let Some(size) = journal.guard.size.filter(|size| *size != wanted) else { return Vec::new() };
    let needed =
        NeededRepair::new(context, Repair::Sizes, format!("{scaled}, and the cluster has {size} members"));
    if wanted < size {
        return vec![NeededRepair {
            obstacle: quorum_obstacle(context),
            is_exempt_from_limits: true,
            ..needed
        }];
    }
    // A learner that never starts would keep every other member from being replaced.
    let not_ready = members_yet_to_join(context).find(|member| !can_join(context, member));
    let obstacle = not_ready.map(|member| format!("the pod of {} has not started yet", member.name));
    let growth = NeededRepair { obstacle: health_obstacle(context, None).or(obstacle), ..needed.clone() };
    [growth].into_iter().chain(old_pvc_repairs(context, &needed)).collect()
}

/// Returns the members within the desired size that are not in etcd's member list.
fn members_yet_to_join<'a>(context: GuardContext<'a>) -> impl Iterator<Item = &'a MemberFacts<'a>> {
    context
        .roster
        .members()
        .take(context.desired.stack.members.into())
        .filter(|member| member.listed.is_none())
}

/// Returns a `sizes` repair for each PVC that a scale-up would delete, so that each PVC is counted against the limit.
/// The wait and the command are copied from `base`.
fn old_pvc_repairs(context: GuardContext<'_>, base: &NeededRepair) -> Vec<NeededRepair> {
    let repair_for_pvc = |member: &MemberFacts<'_>| {
        let subject = member.name.clone();
        let pvc = member.pvc?;
        let proof = format!("PVC `{}` has the data of a former member", pvc.name);
        Some(NeededRepair {
            repair: Repair::Sizes,
            subject,
            identity: pvc.uid.clone(),
            proof,
            ..base.clone()
        })
    };
    members_yet_to_join(context)
        .filter(|member| has_former_member_pvc(context, member))
        .filter_map(repair_for_pvc)
        .collect()
}

/// Describes who set the replica count, and to what. Returns `None` if only this tool has set it.
fn describe_external_scaling(set: &Object) -> Option<String> {
    let manager = foreign_replica_owners(set).into_iter().next().map(|scaler| scaler.manager);
    let who = manager.or_else(|| was_scaled_to_zero(set).then(|| "someone".to_owned()))?;
    Some(format!("{who} has set the replicas to {}", replicas(set)))
}

/// Describes who scaled the StatefulSet after a repair was planned, if anyone did. If that scaling stops the run, the
/// run does not count as a failure.
///
/// `before` and `now` are the StatefulSet at the start and end of the run. If the StatefulSet was scaled between
/// planning and the start of the run, `before` does not match the replica count that the first step expects.
pub fn scaled_during(plan: &Plan, before: &Object, now: &Object) -> Option<String> {
    let is_unexpected = |precondition: &Precondition| matches!(precondition, Precondition::Replicas { one_of } if !one_of.contains(&replicas(before)));
    let has_changed =
        generation(before) != generation(now) || plan.steps.first()?.before.iter().any(is_unexpected);
    if has_changed { describe_external_scaling(now) } else { None }
}

fn generation(set: &Object) -> u64 {
    set.body["metadata"]["generation"].as_u64().unwrap_or_default()
}

/// Returns true if a new member's pod is running and we know what its volume contains.
fn can_join(context: GuardContext<'_>, member: &MemberFacts<'_>) -> bool {
    let is_known =
        context.desired.names.data_in_pods || is_unused(member) || has_former_member_pvc(context, member);
    is_known && member.pod.is_some_and(|pod| pod.phase == Phase::Running && !pod.terminating)
}

/// Returns true if the PVC of `member` has the data of a member that was removed from this cluster: the PVC is
/// annotated with the cluster's ID, but etcd lists no member at that ordinal.
pub fn has_former_member_pvc(context: GuardContext<'_>, member: &MemberFacts<'_>) -> bool {
    let is_ours = member
        .pvc
        .is_some_and(|pvc| pvc.cluster_id.is_some() && pvc.cluster_id == context.journal.cluster_id);
    is_ours && member.listed.is_none()
}
