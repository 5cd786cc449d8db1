//! Adopts a cluster that another tool runs, keeping its pods, data and addresses.
//!
//! `[inherited]` in the stack file holds the cluster's existing names. An adoption begins with these steps:
//!
//! 1. Save a snapshot.
//! 2. Record the cluster ID. From then on, the cluster belongs to this stack.
//! 3. Disarm the `preStop` hooks, which would remove members from the cluster.
//!
//! After that, the cluster is planned like any other. The StatefulSet is recreated while its pods keep
//! running, and then the members restart one at a time with our pod template.

use std::collections::BTreeSet;

use super::adopt::{is_adoption_requested, is_foreign};
use crate::{
    desired::Desired,
    plan::{Blocked, Code, Warning, WarningCode, model::context::PlanContext},
    value::{
        certificate::Side,
        command::Command,
        member::{Id, quorum},
        message::{Message, message},
        object::{Object, other_containers},
        options::{data_dir_on_volume, has_self_signed_peers},
        service_ports,
    },
    world::{
        observed::{
            Live, Members, Observed,
            journal::{Adopted, RunRecord},
        },
        roster::{MemberFacts, Roster},
    },
};

pub mod addresses;
mod data_location;
mod parent_charts;
pub mod previous_owners;
pub(in crate::plan) mod process_user;
mod refusals;
mod running_options;

pub use refusals::adoption_blockers;

/// Returns the advice for a cluster that cannot be adopted.
fn new_stack_advice() -> Message {
    message!(
        "move the cluster into a new stack with `--move-in`, which keeps every write and its revision (see \
         docs/moving.md). If the cluster runs a version older than etcd 3.4, stop the clients instead, save \
         a snapshot with {backup}, and restore it into a new stack with `--restore SNAPSHOT`",
        backup = Command::tool("backup").arg("--no-drill")
    )
}

/// Returns the StatefulSet if it still belongs to another tool and is being adopted with `[inherited]`.
pub fn stateful_set_to_adopt<'a>(
    desired: &Desired,
    live: &'a Live,
    adopt: &BTreeSet<Adopted>,
) -> Option<&'a Object> {
    let found = live.object(&desired.names.stateful_set())?;
    let is_theirs = is_adoption_requested(adopt, found) && is_foreign(desired, found);
    (is_theirs && !desired.names.inherited.is_nothing()).then_some(found)
}

impl<'a> PlanContext<'a> {
    /// Returns the [`stateful_set_to_adopt`] of this plan.
    pub fn stateful_set_to_adopt(self) -> Option<&'a Object> {
        stateful_set_to_adopt(self.desired, &self.observed.live, &self.resolved_intent.adopt)
    }
}

/// Returns true if the members generate their own peer certificates (`--peer-auto-tls`).
pub fn uses_peer_auto_tls(set: &Object, live: &Live) -> bool {
    let mut pods = live.pods.found().into_iter().flatten();
    live.as_started(set).etcd().is_some_and(has_self_signed_peers)
        && !pods.any(|pod| pod.plain.contains(&Side::Peer))
}

/// Blocks an unfinished adoption if the members would not find their data after a restart. An older version of this
/// tool might have started the adoption without reading the members' etcd options.
pub fn data_loss_blocker(desired: &Desired, live: &Live, set: &Object) -> Option<Blocked> {
    let set = &*live.as_started(set);
    let misplaced = || running_options::misplaced_data_refusals(desired, live, set).into_iter().next();
    let first = data_location::refusal(desired, live, set).or_else(misplaced)?;
    Some(refusals::refusal_to_blocker(set, first))
}

/// Returns true if the StatefulSet was deleted during an adoption, before any member used the stack's
/// certificates.
pub fn was_deleted_early(desired: &Desired, live: &Live) -> bool {
    let (Some(journal), Some(pods)) = (live.journal.found(), live.pods.found()) else { return false };
    let is_unused = match pods.as_slice() {
        [] => journal.members.is_empty(),
        pods => pods.iter().all(|pod| pod.plain.len() == Side::BOTH.len()),
    };
    is_unused && adoption_of_deleted_set(desired, live).is_some()
}

/// If the StatefulSet is gone, returns the unfinished run that was adopting it.
pub fn adoption_of_deleted_set<'a>(desired: &Desired, live: &'a Live) -> Option<&'a RunRecord> {
    let key = desired.names.stateful_set();
    let run = live.journal.found()?.unfinished()?;
    (live.object(&key).is_none() && run.resolved_intent.adopt.iter().any(|adopted| adopted.object == key))
        .then_some(run)
}

/// Returns the cluster ID that the members report, while their StatefulSet is waiting to be adopted.
pub fn cluster(desired: &Desired, observed: &Observed, adopt: &BTreeSet<Adopted>) -> Option<Id> {
    stateful_set_to_adopt(desired, &observed.live, adopt)?;
    match &observed.members {
        Members::Read(etcd_state) => Some(etcd_state.membership.cluster_id),
        Members::NotRunning | Members::Failed(_) => None,
    }
}

/// Returns true if the adoption has not started: neither the journal nor the StatefulSet has a cluster ID.
/// PVC annotations are ignored, because they can be left over from an abandoned adoption.
pub fn is_adoption_unstarted(desired: &Desired, live: &Live) -> bool {
    let set = live.object(&desired.names.stateful_set());
    live.journal.found().is_none_or(|journal| journal.cluster_id.is_none())
        && set.is_none_or(|set| set.annotation(crate::desired::CLUSTER_ID).is_none())
}

/// Returns true if the plan starts an adoption, and so first saves a snapshot and records the cluster.
pub fn starts_adoption(context: PlanContext<'_>) -> bool {
    context.stateful_set_to_adopt().is_some()
        && is_adoption_unstarted(context.desired, &context.observed.live)
}

/// Returns true if an adopted member has no PVC, which is the case with some older charts. A restart would lose the
/// member's data, so the member must rejoin with a volume.
pub fn has_no_volume(desired: &Desired, observed: &Observed, member: &MemberFacts<'_>) -> bool {
    let inherited = !desired.names.inherited.is_nothing();
    let were_pvcs_read = observed.live.pvcs.found().is_some();
    let is_running = member.listed.is_some() && member.pod.is_some();
    inherited && were_pvcs_read && is_running && member.pvc.is_none() && member.record.is_none()
}

/// Returns a reason not to stop the members if an adopted member has no volume yet. Deleting that member's pod would
/// delete its data.
pub fn missing_volume_blocker(desired: &Desired, live: &Live) -> Option<Blocked> {
    let is_adopted = !desired.names.inherited.is_nothing() && !desired.names.data_in_pods;
    let pod = live.pods.found()?.iter().find(|pod| is_adopted && pod.mounts_no_pvc)?;
    Some(Blocked::because(
        Code::AdoptCluster,
        format!("{} has no volume yet, so its data would be deleted with its pod", pod.name),
        message!(
            "finish the adoption first. If that is not possible, run `etcdctl snapshot save` with `kubectl \
             exec`, copy the file out of the pod, and check the copy. Only then delete pod {pod}",
            pod = pod.name
        ),
    ))
}

/// Explains how to recover a cluster that lost quorum before its members had volumes. Recreating their pods
/// would not bring the data back.
pub fn lost_quorum_without_pvcs_blocker(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    set: &Object,
) -> Option<Blocked> {
    if set.pvc_template().is_some() || matches!(observed.members, Members::Failed(_)) {
        return None;
    }
    let run = observed.live.journal.found().and_then(|journal| journal.unfinished());
    let saved = run.and_then(|run| run.snapshot.as_ref());
    let snapshot = match (roster.members().find(|member| member.response().is_some()), saved) {
        (Some(member), _) => {
            message!(
                "save a snapshot of {member} with {save}",
                member = member.name,
                save = Command::save_member_snapshot(&member.name)
            )
        }
        (None, Some(saved)) => {
            message!("find the snapshot that the adoption saved as `{path}`", path = saved.path)
        }
        (None, None) => "find the newest snapshot".into(),
    };
    let delete = Command::kubectl(["--namespace", &desired.stack.namespace, "delete", "statefulset"]);
    let delete = delete.args([&set.key.name, "--cascade=foreground"]);
    Some(Blocked::because(
        Code::AdoptCluster,
        "the cluster has no quorum, and its members have no volumes yet",
        message!(
            "without a volume, a member loses its data when its pod is deleted. If fewer than {quorum} \
             members still have their original pods, restore the cluster from a snapshot: (1) {snapshot}; \
             (2) run {delete}, which permanently deletes the data in the remaining pods; (3) apply with \
             `--restore SNAPSHOT`, which needs a stack file with volumes",
            quorum = quorum(desired.stack.members.into()),
            snapshot,
            delete
        ),
    ))
}

/// Reports that the other tool's StatefulSet was scaled down. We cannot scale it up, because it is not
/// adopted yet.
pub fn scaled_down_blocker(desired: &Desired, replicas: usize) -> Blocked {
    let key = desired.names.stateful_set();
    let scale = Command::kubectl(["--namespace", &desired.stack.namespace, "scale", "statefulset"]);
    let scale = scale.args([&key.name, "--replicas"]).arg(replicas);
    Blocked::because(
        Code::AdoptCluster,
        format!(
            "`{key}` no longer runs every member. This tool cannot scale the StatefulSet up until it \
             is adopted"
        ),
        message!("start the missing members, then plan again: {scale}", scale),
    )
}

/// Warns about the containers and access restrictions that an adoption removes from the pods. The plan's diff does not
/// show these losses, because the StatefulSet is recreated.
pub fn dropped_pod_settings_warning(context: PlanContext<'_>) -> Option<Warning> {
    let found = context.stateful_set_to_adopt()?;
    let found = context.observed.live.as_started(found);
    let old = &found.body["spec"]["template"]["spec"];
    let limits = running_options::dropped_access_limits(context.desired, &found).into_iter();
    let containers = other_containers(old).map(|name| format!("container `{name}`"));
    let losses: Vec<String> = containers.chain(limits.map(|name| format!("`--{name}`"))).collect();
    (!losses.is_empty()).then(|| {
        WarningCode::AdoptionDropsPodSettings
            .warning(format!("once they restart, the pods will no longer have {}", losses.join(", ")))
    })
}

/// Warns about the ports that the client Service loses.
pub fn dropped_ports_warning(
    context @ PlanContext { desired, observed, .. }: PlanContext<'_>,
) -> Option<Warning> {
    context.stateful_set_to_adopt()?;
    let service = observed.live.object(&desired.client_service.key)?;
    let ports =
        service_ports::describe_extra_ports(&service.body, Some(desired.names.ports.client)).join(", ");
    (!ports.is_empty()).then(|| {
        WarningCode::AdoptionDropsPorts.warning(format!(
            "`{}` loses {ports}: {}",
            service.key,
            service_ports::WITHOUT_A_PORT
        ))
    })
}

/// Warns if the data directory in the stack file cannot be checked against the StatefulSet.
pub fn unchecked_data_dir_warning(context: PlanContext<'_>) -> Option<Warning> {
    let found = context.stateful_set_to_adopt()?;
    let found = &*context.observed.live.as_started(found);
    (found.pvc_template().is_some() && data_dir_of(found).is_none()).then(|| {
        WarningCode::DataDirectoryUnchecked.warning(format!(
            "the members' data directory cannot be determined from the StatefulSet. Check now that the \
             directory `{}` on each volume has a `member` subdirectory, because `inherited.data_dir` \
             cannot be corrected after the adoption",
            context.desired.names.default_data_dir()
        ))
    })
}

/// Returns the data directory relative to the volume, or `None` if the StatefulSet does not show it.
fn data_dir_of(set: &Object) -> Option<String> {
    data_dir_on_volume(set.etcd()?, set.pvc_template()?)
}
