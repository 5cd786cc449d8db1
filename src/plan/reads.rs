//! What has to be read besides a stack's objects and members, and when.
//!
//! Every plan begins with the set [`PLAN`]. Then [`lacking`] says what only this plan depends on, until
//! that is nothing. So a healthy stack without changes costs no dry-run and no list of nodes.

use std::collections::BTreeSet;

use self::Read::*;
use super::{
    Ending, Intent, Plan, Restore, applications, check, deletes, new_defaults,
    ownership::{renamed_stack, restored},
    stops,
};
use crate::{
    desired::{Desired, STACK_LABEL},
    value::{certificate::Side, object::Kind},
    world::{
        observed::{Live, Members, Observed, Pod},
        rules::links,
    },
};

/// One question to the API server, the members or a bucket. Answers are noted in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Read {
    /// The Secrets with passwords of etcd's users.
    Passwords,
    /// The Secrets that applications mount.
    Bindings,
    /// Which of the stack's kinds this Kubernetes does not know.
    Kinds,
    /// The LimitRanges, which the pods beside the members have to satisfy.
    LimitRanges,
    /// Whether the guard may list nodes.
    GuardView,
    /// The pod templates of a StatefulSet that is gone. Only they say which defaults its pods have.
    Revisions,
    /// What another tool has around a cluster that can be adopted.
    Former,
    /// Whether the snapshot that the last run saved is still there.
    SavedSnapshot,
    /// What else is in the namespace of a stack that is destroyed.
    Neighbours,
    /// Which other stacks in the namespace of a new stack were adopted.
    AdoptedStacks,
    /// The Events of members that have no pod, or one that is not Ready.
    Setbacks,
    /// What a change depends on: permissions, classes, nodes, quotas, earlier templates.
    Surroundings,
    /// The permissions that only an adoption needs.
    PermissionsToAdopt,
    /// The permission to delete objects of this kind.
    PermissionToDelete(Kind),
    /// What the API server would make of each object.
    DryRuns,
    /// Which authorities the members have loaded for each other.
    Peers,
    /// The nodes, without the rest of the surroundings.
    Nodes,
    /// The volumes that claims could be bound to.
    Volumes,
    /// Whether the guard may list nodes, volumes and classes.
    WholeGuardView,
    /// What the guard says keeps it from its work.
    GuardObstacles,
    /// The Prometheus objects, which choose the rules and monitors that are loaded.
    Prometheuses,
    /// The EndpointSlices of both Services.
    Slices,
    /// The NetworkPolicies of the namespace.
    Policies,
    /// The clients that members have rejected lately.
    Rejections,
    /// The users and roles of etcd.
    Auth,
    /// What Kubernetes and the logs say about members that do not serve.
    Evidence,
    /// The stack's snapshots, if its cluster may have to continue with other data.
    Snapshots,
    /// The source of a move.
    Source,
    /// The users and roles in the snapshot that is to be restored.
    SnapshotAuth,
    /// Whether the claim for backups exists.
    BackupClaim,
    /// The room on the members' volumes, before a snapshot is restored.
    FreeSpace,
    /// How keys differ from those that are to be restored.
    Keys,
    /// A dry-run of the pod that recovers, with room for the largest database.
    RecoveringPod,
    /// A dry-run of the next pod of the member with this ordinal.
    Successor(usize),
    /// The members' metrics, which say whom they reach.
    Vitals,
}

/// Reads that are made side by side.
pub(crate) type Reads = BTreeSet<Read>;

/// What has to be known before a read can begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Milestone {
    /// The stack file.
    File,
    /// The stack's objects and pods.
    Objects,
    /// The members' answers.
    Members,
}

/// What every plan begins with.
pub(crate) const PLAN: &[Read] = &[
    Passwords,
    Bindings,
    Kinds,
    LimitRanges,
    GuardView,
    Revisions,
    Former,
    SavedSnapshot,
    Neighbours,
    AdoptedStacks,
    Setbacks,
    Auth,
    Evidence,
    Snapshots,
    Source,
    SnapshotAuth,
    BackupClaim,
    FreeSpace,
    Keys,
    RecoveringPod,
];
/// Everything but dry-runs, as a recording has it.
pub(crate) const LOOK: &[Read] = &[Passwords, Kinds, Former, SavedSnapshot, Surroundings, Peers, Auth];
/// What a guard always reads: no dry-run, no peer port, and no nodes or volumes.
pub(crate) const GUARD: &[Read] = &[Passwords, Bindings, Kinds, Revisions, Former, SavedSnapshot, Vitals];

/// Those reads of a set that can begin at this milestone, and that apply to this stack.
pub(crate) fn due(
    set: &[Read],
    reached: Milestone,
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
) -> Reads {
    let (live, names) = (&observed.live, &desired.names);
    let stateful_set = live.object(&names.stateful_set());
    let waits_for = |read: Read| match read {
        Passwords | Kinds | LimitRanges | GuardView => Milestone::File,
        Auth | Evidence | Snapshots | Keys | RecoveringPod | Vitals => Milestone::Members,
        _ => Milestone::Objects,
    };
    let applies = |read: Read| match read {
        Revisions => stateful_set.is_none() && live.pods.found().is_some_and(|pods| !pods.is_empty()),
        Former => {
            !names.inherited.is_nothing() && stateful_set.is_some_and(|set| set.label(STACK_LABEL).is_none())
        }
        LimitRanges => intent.end.is_none() && (!desired.schedules.is_empty() || !desired.guard.is_empty()),
        Neighbours => intent.end == Some(Ending::Destroy),
        AdoptedStacks => intent.end.is_none() && renamed_stack::is_new(desired, live),
        Snapshots => {
            let chooses_data = intent.restore.is_some() && intent.prefix.is_none()
                || intent.unfinished_run(live).is_some_and(|run| run.intended.chooses_data())
                || !restored::claims(desired, live).is_empty();
            (chooses_data || is_down(desired, observed)) && intent.end.is_none()
        }
        FreeSpace | SnapshotAuth => {
            matches!(intent.restore, Some(Restore::Snapshot { .. }))
                && intent.prefix.is_none()
                && !names.data_in_pods
        }
        Source => super::move_in::is_about_source(live, intent),
        Evidence => intent.end.is_none() && !desired.stack.hibernate,
        _ => true,
    };
    set.iter().copied().filter(|read| waits_for(*read) == reached && applies(*read)).collect()
}

/// What a plan needs if it may change something: it will be approved, so it must have every answer.
pub(crate) fn for_changes(live: &Live) -> Reads {
    with([
        (Surroundings, true),
        (DryRuns, true),
        (Peers, true),
        (PermissionsToAdopt, !live.former.is_absent()),
    ])
}

/// What a plan depends on that is not `done` yet.
pub(crate) fn lacking(
    plan: &Plan,
    intent: &Intent,
    desired: &Desired,
    observed: &Observed,
    done: &Reads,
) -> Reads {
    let is_quiet = plan.is_empty()
        && plan.unread.is_empty()
        && plan.warnings.iter().all(|warning| new_defaults::is_standing(desired, warning));
    // The steps of such a plan are not final, so nothing is read for them yet.
    if !is_quiet && !done.contains(&DryRuns) {
        return &for_changes(&observed.live) - done;
    }
    let is_unwell = matches!(&observed.members, Members::Read(reading)
        if reading.is_anybody_silent() || !reading.alarms.is_empty() || links::answering(reading).any(|(_, status)| status.leader.0 == 0));
    let mut troubles = observed.live.pods.found().into_iter().flatten().flat_map(|pod| &pod.trouble);
    let is_stranded = troubles.any(|trouble| trouble.is_of_stranded_volume());
    // The advice may be a restore, which empties the nodes of local volumes.
    let may_empty_nodes = is_down(desired, observed) && desired.stack.placement.autoscaler;
    let mut reads =
        with([(Vitals, is_unwell), (Volumes, plan.binds_volumes() || may_empty_nodes || is_stranded)]);
    let has_applications = !desired.application_namespaces().is_empty();
    reads.extend((has_applications && applications::are_due(plan, intent)).then_some(Policies));
    reads.extend(check::ambient::meets_policy(desired, &observed.live).then_some(Policies));
    reads.extend(check::guard::approves_limited_repair(desired, &observed.live).then_some(Volumes));
    let stops = stops::wanted(desired, observed, plan);
    reads.extend(stops.links.then_some(Vitals));
    reads.extend(stops.pod.map(Successor));
    reads.extend(deletes(plan).into_iter().map(PermissionToDelete));
    &reads - done
}

/// What `status` shows, and a plan has not read.
pub(crate) fn for_status(desired: &Desired, observed: &Observed) -> Reads {
    let streamer = desired.streamer.as_ref().and_then(|wanted| observed.live.object(&wanted.key));
    let is_behind = streamer.is_some_and(|found| found.body["status"]["unavailableReplicas"].is_number());
    let has_service = observed.live.object(&desired.names.client_service()).is_some();
    with([
        (Slices, has_service),
        (Policies, has_service && observed.live.network.policies.is_absent()),
        (Rejections, has_service && desired.uses_tls()),
        (Snapshots, is_behind && observed.live.snapshots == Default::default()),
        (Nodes, observed.live.nodes.found().is_none()),
        (WholeGuardView, true),
        (Prometheuses, desired.stack.monitoring.rules || desired.stack.monitoring.pod_monitor),
        (GuardObstacles, observed.live.object(&desired.names.guard(Kind::Deployment)).is_some()),
        (Peers, !observed.handshakes.values().any(|said| said.contains_key(&Side::Peer))),
        (Vitals, matches!(&observed.members, Members::Read(reading) if reading.vitals.is_empty())),
    ])
}

/// Where a new member could run, if a guard may need one. There may be thousands of nodes.
pub(crate) fn for_repairs(desired: &Desired, live: &Live) -> Reads {
    let replaces =
        desired.stack.guard.iter().flat_map(|guard| &guard.repairs).any(|repair| repair.replaces());
    let may_go = |pod: &Pod| pod.trouble.is_some() && (replaces || pod.node.is_none());
    let may_replace = desired.claim.is_some() && live.pods.found().into_iter().flatten().any(may_go);
    with([(Nodes, may_replace), (Volumes, may_replace)])
}

/// Whether a cluster that should run has no quorum.
fn is_down(desired: &Desired, observed: &Observed) -> bool {
    !desired.stack.hibernate && !matches!(&observed.members, Members::Read(reading) if reading.linearizable)
}

/// The reads whose conditions hold.
fn with(table: impl IntoIterator<Item = (Read, bool)>) -> Reads {
    table.into_iter().filter_map(|(read, holds)| holds.then_some(read)).collect()
}
