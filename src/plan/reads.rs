//! Decides which data to fetch in addition to a stack's objects and members, and when.
//!
//! Planning starts with the reads in [`PLAN`]. The caller then fetches whatever [`missing_reads`] returns and plans
//! again, until nothing is missing. A healthy stack without changes therefore needs no dry runs or node list.

use std::collections::BTreeSet;

use self::Read::*;
use super::{
    CheckKind, Draft, Ending, Intent, Restore, Warning, WarningCode, applications,
    check::{self, migration},
    data::{encryption, restore::rebuild, vanished},
    deletes,
    ending::has_foreign_pods,
    model::facts::is_scaled_to_zero,
    new_defaults,
    ownership::{renamed_stack, restored},
    stops,
    trust::recovery,
};
use crate::{
    desired::Desired,
    value::{certificate::Side, object::Kind},
    world::{
        observed::{Fetched, Live, Members, Observed, Pod},
        rules::{peer_connections, placement::may_karpenter_manage_unread_nodes},
    },
};

/// A query to the API server, the members or a bucket. Results are stored in the order of the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Read {
    /// The Secrets with passwords of etcd's users.
    Passwords,
    /// The Secrets that applications mount.
    Bindings,
    /// Which of the stack's object kinds the API server does not support.
    Kinds,
    /// The LimitRanges, which the guard's and the CronJobs' pods must satisfy.
    LimitRanges,
    /// The PodDisruptionBudgets of the namespace.
    Budgets,
    /// Whether the guard may list nodes.
    GuardView,
    /// The ControllerRevisions of a deleted StatefulSet. They are the only record of which defaults its pods received.
    Revisions,
    /// The objects that another tool created for a cluster that can be adopted.
    PreviousOwner,
    /// The Helm release that a cluster can return to, when its unfinished adoption is given up.
    ReleaseBeforeAdoption,
    /// Whether the snapshot that the last run saved is still there.
    SavedSnapshot,
    /// Like `SavedSnapshot`, but waits for the store, and starts a pod if this machine cannot read it.
    SavedSnapshotThoroughly,
    /// The other contents of the namespace, when destroying a stack.
    Neighbours,
    /// The last runs of the other stacks in the same namespace, when creating a stack.
    OtherStacks,
    /// The Events of members whose pod is missing or not Ready, or whose etcd was recently stopped.
    Setbacks,
    /// The data for checking a change: permissions, StorageClasses, nodes, quotas and earlier pod templates.
    Surroundings,
    /// The permissions that only an adoption needs.
    PermissionsToAdopt,
    /// The permission to delete objects of this kind.
    PermissionToDelete(Kind),
    /// A server-side dry run of each object.
    DryRuns,
    /// TLS handshakes on the peer ports, which show the CAs that the members have loaded.
    Peers,
    /// The nodes, without the rest of `Surroundings`.
    Nodes,
    /// The volumes that PVCs could be bound to.
    Volumes,
    /// The retained volumes that have lost their PVC in this namespace.
    ReleasedVolumes,
    /// Whether the guard may list nodes, volumes and StorageClasses.
    WholeGuardView,
    /// The obstacles that the running guard reports.
    GuardObstacles,
    /// The newest journal format that the running guard understands.
    GuardJournalFormat,
    /// The helper pods, the Jobs of the CronJobs, and the problem that the last scheduled backup reported.
    Jobs,
    /// The gaps in the change log.
    LogGaps,
    /// The Prometheus objects, whose selectors determine which rules and monitors are loaded.
    Prometheuses,
    /// The EndpointSlices of both Services.
    Slices,
    /// The NetworkPolicies of the namespace.
    Policies,
    /// The clients that members have rejected recently.
    Rejections,
    /// The users and roles of etcd.
    Auth,
    /// What Kubernetes and the logs say about members that do not serve.
    Evidence,
    /// The stack's snapshots, for when a restore may be needed.
    Snapshots,
    /// Like `Snapshots`, but waits for the store, and starts a pod if this machine cannot read it.
    SnapshotsThoroughly,
    /// The records beside the backups, for a restore.
    Records,
    /// The source cluster of a migration.
    Source,
    /// The users and roles in the snapshot that is to be restored.
    SnapshotAuth,
    /// Whether the PVC for backups exists.
    BackupPvc,
    /// The volume of the PVC for backups.
    BackupVolume,
    /// The public facts about the private keys in the bucket's Secret.
    BackupKeys,
    /// The free space on the members' volumes, before a snapshot is restored.
    FreeSpace,
    /// The differences between the live keys and the keys to restore.
    Keys,
    /// A dry run of the recovery pod, sized for the largest database.
    RecoveringPod,
    /// A dry run of the replacement pod for the member with this ordinal.
    Successor(usize),
    /// The members' metrics, which show their peer connections.
    Metrics,
    /// Like `Metrics`, but with the followers' logs, which show a broken connection minutes before the metrics do.
    PeerConnections,
}

/// A set of reads that run concurrently.
pub(crate) type Reads = BTreeSet<Read>;

/// What has to be known before a read can begin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Milestone {
    /// The stack file.
    File,
    /// The stack's objects and pods.
    Objects,
    /// The members' responses.
    Members,
}

/// The initial reads for every plan.
pub(crate) const PLAN: &[Read] = &[
    Passwords,
    Bindings,
    Kinds,
    LimitRanges,
    Budgets,
    GuardView,
    GuardJournalFormat,
    Revisions,
    PreviousOwner,
    SavedSnapshot,
    Neighbours,
    OtherStacks,
    Setbacks,
    Auth,
    Evidence,
    Snapshots,
    Records,
    Source,
    SnapshotAuth,
    BackupPvc,
    FreeSpace,
    Keys,
    RecoveringPod,
];
/// The reads for observing a stack without planning, for example to make a recording. There are no dry runs.
pub(crate) const LOOK: &[Read] = &[Passwords, Kinds, PreviousOwner, SavedSnapshot, Surroundings, Peers, Auth];
/// The reads for every round of the guard. They leave out dry runs, peer ports, nodes and volumes.
pub(crate) const GUARD: &[Read] =
    &[Passwords, Bindings, Kinds, Revisions, PreviousOwner, SavedSnapshot, Metrics];

/// Returns the reads in `set` that start at the milestone `reached` and apply to this stack.
pub(crate) fn reads_due_at(
    set: &[Read],
    reached: Milestone,
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
) -> Reads {
    let live = &observed.live;
    let names = &desired.names;
    let stateful_set = live.object(&names.stateful_set());
    let waits_for = |read: Read| match read {
        Passwords | Kinds | LimitRanges | Budgets | GuardView | BackupPvc => Milestone::File,
        Auth | Evidence | Snapshots | Keys | RecoveringPod | Metrics => Milestone::Members,
        _ => Milestone::Objects,
    };
    let applies = |read: Read| match read {
        Revisions => stateful_set.is_none() && live.pods.found().is_some_and(|pods| !pods.is_empty()),
        PreviousOwner => !live.previous_owner.is_absent(),
        LimitRanges => intent.end.is_none() && (!desired.schedules.is_empty() || !desired.guard.is_empty()),
        Budgets => intent.end.is_none(),
        GuardJournalFormat => migration::image_of_remaining_guard(desired, live, intent).is_some(),
        Neighbours => intent.end == Some(Ending::Destroy),
        OtherStacks => intent.end.is_none() && renamed_stack::is_new(desired, live),
        Snapshots => {
            let chooses_data = intent.restore.is_some() && intent.prefix.is_none()
                || intent.unfinished_run(live).is_some_and(|run| run.resolved_intent.chooses_data_to_keep())
                || !restored::pvcs(desired, live).is_empty();
            (chooses_data || is_unexpectedly_without_quorum(desired, observed)) && intent.end.is_none()
        }
        FreeSpace if rebuild::is_next(desired, live, intent) => true,
        FreeSpace | SnapshotAuth => {
            matches!(intent.restore, Some(Restore::Snapshot { .. }))
                && intent.prefix.is_none()
                && !names.data_in_pods
        }
        Records => recovery::backup_to_restore(desired, live, intent).is_some(),
        Source => super::move_in::needs_source_status(live, intent),
        Evidence => intent.end.is_none() && !desired.stack.hibernate,
        _ => true,
    };
    set.iter().copied().filter(|read| waits_for(*read) == reached && applies(*read)).collect()
}

/// Returns the reads for a plan that may change something. Such a plan must be fully checked before approval.
pub(crate) fn for_changes(live: &Live) -> Reads {
    select_reads([
        (Surroundings, true),
        (DryRuns, true),
        (Peers, true),
        (PermissionsToAdopt, !live.previous_owner.is_absent()),
    ])
}

/// Returns the reads that `plan` depends on and that are not in `done`.
pub(crate) fn missing_reads(
    plan: &Draft,
    intent: &Intent,
    desired: &Desired,
    observed: &Observed,
    done: &Reads,
) -> Reads {
    let has_nothing_to_check =
        plan.is_empty() && plan.failed_reads.is_empty() && plan.warnings.iter().all(needs_no_further_reads);
    // The dry runs may change the steps, so postpone the reads that depend on the steps.
    if !has_nothing_to_check && !done.contains(&DryRuns) {
        return &for_changes(&observed.live) - done;
    }
    let is_unhealthy = matches!(&observed.members, Members::Read(etcd_state)
        if etcd_state.has_unresponsive_member() || !etcd_state.alarms.is_empty() || peer_connections::responding_voters(etcd_state).any(|(_, status)| status.leader.0 == 0));
    let mut problems = observed.live.pods.found().into_iter().flatten().flat_map(|pod| &pod.problem);
    let is_stranded = problems.any(|problem| problem.is_volume_affinity_conflict());
    // A suggested command, such as a restore, might stop all pods. An autoscaler could then remove the emptied nodes,
    // so the command's `--allow` flags depend on whether the volumes are local.
    let has_messages = !plan.blocked.is_empty() || !plan.warnings.is_empty() && !has_nothing_to_check;
    let may_advise = has_messages || is_unexpectedly_without_quorum(desired, observed);
    let may_have_autoscaler = check::placement::has_autoscaler(desired, &observed.live)
        || may_karpenter_manage_unread_nodes(&observed.live);
    let may_empty_nodes = may_advise && may_have_autoscaler;
    let may_rely_on_pvc = desired.stack.backup_pvc_name().is_some()
        && (may_empty_nodes || !plan.pvcs_on_emptied_nodes().is_empty());
    let live = &observed.live;
    let depends_on_snapshots = vanished::creates_empty_cluster(plan, live);
    let stops = stops::data_to_fetch(desired, observed, plan);
    let has_applications = !desired.application_namespaces().is_empty();
    let mut reads = select_reads([
        (PeerConnections, stops.peer_connections),
        (Metrics, is_unhealthy && !stops.peer_connections && !done.contains(&PeerConnections)),
        (ReleaseBeforeAdoption, intent.end == Some(Ending::Release) && has_foreign_pods(&observed.live)),
        (Volumes, plan.binds_volumes() || may_empty_nodes || is_stranded),
        (SavedSnapshotThoroughly, plan.checks.iter().any(|check| check.kind == CheckKind::Snapshot)),
        (
            SnapshotsThoroughly,
            depends_on_snapshots && plan.is_applicable() && live.snapshots.unread.is_some(),
        ),
        (BackupVolume, may_rely_on_pvc || check::backup_volume::applies_to(plan, desired, intent)),
        (Snapshots, depends_on_snapshots),
        (ReleasedVolumes, depends_on_snapshots || live.backup_pvc == Fetched::Absent),
        (BackupKeys, encryption::depends_on_private_keys(plan, desired, &observed.live, intent)),
        (Policies, has_applications && applications::should_check(plan, intent)),
        (Policies, check::ambient::has_policy_in_ambient_mode(desired, live)),
        (Volumes, check::guard::enables_limited_volume_repair(desired, live)),
    ]);
    reads.extend(stops.pod.map(Successor));
    reads.extend(deletes(plan).into_iter().map(PermissionToDelete));
    &reads - done
}

/// Whether a plan without changes can show this warning without the checks for a change.
fn needs_no_further_reads(warning: &Warning) -> bool {
    new_defaults::is_template_warning(warning) || warning.code == WarningCode::SeveralBudgets
}

/// Returns true if the last run's snapshot only counts if `read` finds it, and not if the store is unreadable.
///
/// A quick look that fails proves nothing, because a pod may be able to read the store. After a thorough look, a
/// `destroy` needs proof because it deletes the only other copy, and any other run because it can save a new snapshot.
/// A run whose members have stopped cannot, and must still be able to resume.
pub(crate) fn must_find_snapshot(read: Read, intent: &Intent, desired: &Desired, live: &Live) -> bool {
    read == SavedSnapshotThoroughly && (intent.end.is_some() || !is_scaled_to_zero(desired, live))
}

/// Returns the reads that `status` needs in addition to those of its plan.
pub(crate) fn for_status(desired: &Desired, observed: &Observed) -> Reads {
    let streamer = desired.streamer.as_ref().and_then(|wanted| observed.live.object(&wanted.key));
    let streamer_status = streamer.map(|found| &found.body["status"]);
    let is_streamer_unavailable = !desired.stack.hibernate
        && streamer_status.is_some_and(|status| {
            status["unavailableReplicas"].is_number() || status["readyReplicas"].is_null()
        });
    let cron_jobs = [desired.names.backup(), desired.names.defragment()];
    let may_have_helper_pods = cron_jobs.iter().any(|key| observed.live.object(key).is_some())
        || desired.stack.backup_pvc_name().is_some()
        || observed.live.journal.found().is_some_and(|journal| journal.unfinished().is_some());
    let has_backups = streamer.is_some() || observed.live.object(&desired.names.backup()).is_some();
    let has_service = observed.live.object(&desired.names.client_service()).is_some();
    let mut reads = select_reads([
        (Slices, has_service),
        (Policies, has_service && observed.live.network.policies == Fetched::NotRead),
        (Rejections, has_service && desired.uses_tls()),
        (Snapshots, has_backups && observed.live.snapshots.effort.is_none()),
        (Nodes, observed.live.nodes.found().is_none()),
        (WholeGuardView, true),
        (Jobs, may_have_helper_pods),
        (LogGaps, streamer.is_some() && !is_streamer_unavailable),
        (Prometheuses, desired.stack.monitoring.rules || desired.stack.monitoring.pod_monitor),
        (GuardObstacles, observed.live.object(&desired.names.guard(Kind::Deployment)).is_some()),
        (Peers, !observed.handshakes.values().any(|handshakes| handshakes.contains_key(&Side::Peer))),
        (
            PeerConnections,
            matches!(&observed.members, Members::Read(etcd_state) if peer_connections::confirmed_failures(etcd_state).is_empty()),
        ),
    ]);
    reads.extend(check::eviction::pod_to_dry_run(desired, observed).map(Successor));
    reads
}

/// Returns the reads that `status` needs once it knows the nodes.
pub(crate) fn for_status_after_nodes(desired: &Desired, live: &Live) -> Reads {
    select_reads([(Volumes, check::eviction::depends_on_unread_volumes(desired, live))])
}

/// Returns the reads that show where a replacement member could run. They are skipped unless the guard may need to
/// replace a member, because there can be thousands of nodes.
pub(crate) fn for_repairs(desired: &Desired, live: &Live) -> Reads {
    let replaces =
        desired.stack.guard.iter().flat_map(|guard| &guard.repairs).any(|repair| repair.replaces());
    let may_be_replaced = |pod: &Pod| pod.problem.is_some() && (replaces || pod.node.is_none());
    let may_replace = desired.pvc.is_some() && live.pods.found().into_iter().flatten().any(may_be_replaced);
    select_reads([(Nodes, may_replace), (Volumes, may_replace)])
}

/// Returns true if the cluster has no quorum and is not meant to be hibernating.
fn is_unexpectedly_without_quorum(desired: &Desired, observed: &Observed) -> bool {
    !desired.stack.hibernate
        && !matches!(&observed.members, Members::Read(etcd_state) if etcd_state.linearizable)
}

fn select_reads(table: impl IntoIterator<Item = (Read, bool)>) -> Reads {
    table.into_iter().filter_map(|(read, is_needed)| is_needed.then_some(read)).collect()
}
