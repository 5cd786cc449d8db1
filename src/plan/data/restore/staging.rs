//! Decides whether a restore uploads the snapshot before stopping the members, and estimates the downtime.
//!
//! A snapshot is *staged* if a pod receives and verifies it while the members are still serving clients. Staging
//! needs more disk space, but the transfer causes no downtime. This module also builds the restore's pods for dry
//! runs.
//!
//! For example, a 1 GiB snapshot is restored into a running cluster. It is staged, and the plan expects about 30 s of
//! downtime: 8 s for the pods, and 20 s to restore at 50 MiB/s. `--stop-first` adds the time to send the snapshot.

use super::rebuild;
use crate::{
    desired::{
        DISK, Desired, Staging, holder_pvc, pod_from_cron_job, restore_pod, restorer, with_disk, with_staging,
    },
    plan::{
        Blocked, Code, Command, Intent, Restore, Warning, WarningCode,
        data::{backup_choice, keys},
        model::{admission_help, context::PlanContext, facts::replicas},
        objects::dry_runs::changed_cron_jobs,
    },
    value::{
        message::message,
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
        reason::Phase,
    },
    world::{
        observed::{Live, Observed, Pvc, journal::RestoreSource},
        roster::{MemberFacts, Roster},
    },
};

/// How many seconds it takes for one pod to stop, and for two to start.
const POD_RESTART_SECONDS: u64 = 8;
/// The combined speed of restoring a snapshot with etcdutl and loading it in etcd, on a 125 MB/s disk.
const RESTORE_BYTES_PER_SECOND: u64 = 50 << 20;

/// How a snapshot gets to the first member.
#[derive(Clone, Debug, Default)]
pub struct Delivery {
    /// The pod that receives the snapshot while the members run; `None` if they stop first.
    pub staged: Option<Object>,
    /// The size of the snapshot; 0 if that is not known.
    pub bytes: u64,
}

impl Delivery {
    /// Decides whether to upload the snapshot before stopping the members. That is only worthwhile if they appear to
    /// be serving clients.
    pub fn of(context: PlanContext<'_>, intent: &Intent) -> Self {
        let PlanContext { desired, observed, roster, .. } = context;
        let serves = roster.has_quorum() || roster.serves_unseen();
        let is_snapshot =
            context.restore.is_some_and(|restored| matches!(restored.source, RestoreSource::Snapshot { .. }));
        let staged = if serves && is_snapshot {
            snapshot_staging_pod(desired, &observed.live, intent, context.resolved_intent.restored_backup())
        } else {
            None
        };
        Delivery { staged, bytes: snapshot_bytes(intent) }
    }

    /// Describes the expected downtime, as in "about 30 s". Returns `None` if the snapshot's size is unknown.
    pub fn describe_expected_downtime(&self) -> Option<String> {
        if self.bytes == 0 {
            return None;
        }
        let time = match POD_RESTART_SECONDS + self.bytes / RESTORE_BYTES_PER_SECOND {
            seconds @ ..=90 => format!("{} s", seconds.next_multiple_of(5)),
            seconds => format!("{} min", seconds.div_ceil(60)),
        };
        let sending = if self.staged.is_some() { "" } else { ", plus the time to send the snapshot" };
        Some(format!("about {time}{sending}"))
    }

    /// Warns if responding members will be stopped before a snapshot at a URL is downloaded. A corrupt snapshot would
    /// then only be detected once the cluster is down.
    pub fn unverified_download_warning(&self, context: PlanContext<'_>) -> Option<Warning> {
        let RestoreSource::Snapshot { path, .. } = &context.restore?.source else { return None };
        (self.staged.is_none() && path.contains("://") && context.roster.has_responses()).then(|| {
            WarningCode::SnapshotVerifiedLate.warning(message!(
                "the snapshot will not be downloaded and verified until the members have stopped. To \
                 verify it before any downtime, run {drill}",
                drill = Command::tool("drill").arg(path),
            ))
        })
    }

    /// Blocks the plan if the API server rejected a dry run of one of the restore's pods or PVCs. One pod only runs
    /// after the members stop. That pod is allowed to exceed a ResourceQuota if stopping the members frees the
    /// resource.
    pub fn block_if_dry_run_rejected(&self, context: PlanContext<'_>) -> Option<Blocked> {
        let rejection =
            |key: &ObjectKey| Some((key.clone(), context.observed.dry_runs.get(key)?.rejection()?));
        let staged = self.staged.clone().map(|pod| with_disk(pod, self.bytes));
        let staging_objects = staged.iter().cloned().chain(staged.as_ref().and_then(holder_pvc));
        if let Some((key, message)) = staging_objects.into_iter().find_map(|object| rejection(&object.key)) {
            let refused = admission_help::blocked_by_rejection(&key, message);
            if !admission_help::is_resource_limit_error(message) {
                return Some(refused);
            }
            let help = if key.kind == Kind::PersistentVolumeClaim {
                "ask for a quota or LimitRange that allows one more PVC, which is at least as large as a member's".to_owned()
            } else {
                self.resource_limit_help(message)
            };
            return Some(Blocked { help: Some(format!("{help}. {STOP_FIRST_HINT}").into()), ..refused });
        }
        let (key, message) = rejection(&restorer(&context.desired.names))?;
        let is_disk = message.contains(DISK);
        // The members stop before the restore pod is created, which frees their share of the ResourceQuota.
        let frees = !is_disk || context.desired.stack.resources.requests.contains_key(DISK);
        if admission_help::is_quota_exceeded(message) && frees {
            return None;
        }
        let refused = admission_help::blocked_by_rejection(&key, message);
        Some(if is_disk {
            Blocked::because(Code::PodRefused, refused.reason, self.resource_limit_help(message))
        } else {
            refused
        })
    }

    /// Returns the help for a pod or PVC rejected by a ResourceQuota or LimitRange. `message` is the API server's
    /// error.
    fn resource_limit_help(&self, message: &str) -> String {
        let what = if admission_help::is_quota_exceeded(message) { "quota" } else { "LimitRange" };
        if message.contains("storage") && self.bytes > 0 {
            format!(
                "ask for a {what} that allows the requested storage: the snapshot's size is {}",
                Quantity::in_mebibytes(self.bytes)
            )
        } else {
            format!("ask for a {what} that allows this pod in addition to the member pods")
        }
    }
}

const STOP_FIRST_HINT: &str = "Or add `--stop-first` to stop the members before the snapshot is \
    transferred. The downtime is longer, but the restore needs half the disk space and runs no extra pod \
    alongside the members";

/// Returns the objects to dry-run: the pods that restore snapshots or run on a schedule, and the staging pod's PVC.
/// Each object requests as much disk space as it would in a real run.
pub fn snapshot_objects_to_dry_run(desired: &Desired, live: &Live, intent: &Intent) -> Vec<Object> {
    let restoring = restoring_pod(desired, live, intent);
    let may_stage = restoring.is_some() && !rebuild::is_next(desired, live, intent);
    let staged = if may_stage { snapshot_staging_pod(desired, live, intent, None) } else { None };
    let staged = staged.map(|pod| with_disk(pod, snapshot_bytes(intent)));
    let pvc = staged.as_ref().and_then(holder_pvc);
    // The staged pod either restores the snapshot itself, or keeps it on a volume that the restoring pod reads.
    let restoring = match &staged {
        Some(_) => pvc.as_ref().map(|_| restore_pod(&desired.stack, &desired.names, 0)),
        None => restoring,
    };
    let scheduled = if intent.end.is_none() { changed_cron_jobs(desired, live) } else { Vec::new() };
    [restoring, staged, pvc]
        .into_iter()
        .flatten()
        .chain(scheduled.into_iter().map(pod_from_cron_job))
        .collect()
}

/// The pod that a requested restore needs once all members have stopped. `None` if the request needs no such pod,
/// or if the namespace does not exist yet.
fn restoring_pod(desired: &Desired, live: &Live, intent: &Intent) -> Option<Object> {
    live.object(&desired.namespace.key)?;
    let needs_pod =
        matches!(intent.restore, Some(Restore::Snapshot { .. } | Restore::Survivors | Restore::Moved))
            && !keys::is_key_restore_requested(desired, intent);
    let needs_pod = needs_pod || rebuild::is_next(desired, live, intent);
    needs_pod.then(|| with_disk(restore_pod(&desired.stack, &desired.names, 0), snapshot_bytes(intent)))
}

/// Returns the restore pod for a recovery, with enough disk space for the largest database that a member reports.
/// Returns `None` if the plan is not a recovery, or if no member responds.
pub fn recovering_pod(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Object> {
    if intent.restore != Some(Restore::Survivors) {
        return None;
    }
    let pod = restoring_pod(desired, &observed.live, intent)?;
    Some(with_disk(pod, largest_database_bytes(&Roster::of(&desired.names, observed))?))
}

/// Returns the largest database size that any member reports, in bytes.
pub fn largest_database_bytes(roster: &Roster<'_>) -> Option<u64> {
    u64::try_from(roster.members().filter_map(MemberFacts::response).map(|status| status.db_size).max()?).ok()
}

/// The size of the snapshot to restore; 0 if it is not known.
pub(super) fn snapshot_bytes(intent: &Intent) -> u64 {
    if let Some(Restore::Snapshot { bytes, .. }) = intent.restore { bytes } else { 0 }
}

/// Builds the pod that receives the snapshot while the members are running. Returns `None` if the members should stop
/// first: no pod is Ready, the user passed `--stop-first` or `--recover`, or the pod could be scheduled on a node that
/// cannot reach the first member's volume.
fn snapshot_staging_pod(
    desired: &Desired,
    live: &Live,
    intent: &Intent,
    source: Option<&str>,
) -> Option<Object> {
    let stack = &desired.stack;
    let names = &desired.names;
    let has_ready_members = live.object(&names.stateful_set()).is_some_and(|set| replicas(set) > 0)
        && live.pods.found().is_some_and(|pods| pods.iter().any(|pod| pod.ready));
    if !has_ready_members || intent.stop_first || intent.restore == Some(Restore::Survivors) {
        return None;
    }
    let has_node = live.pod(&names.member(0)).is_some_and(|pod| pod.node.is_some());
    let pvc = live.pvc(&names.pvc(0).name);
    let is_shared = pvc.is_some_and(|pvc| pvc.phase == Phase::Bound && !pvc.terminating && !pvc.is_exclusive);
    // If the first member's pod has no node, the staging volume and the member's volume could end up in different
    // zones.
    if !has_node && !is_shared && pvc.is_some_and(|pvc| pvc.phase == Phase::Bound) {
        return None;
    }
    let class = pvc.and_then(|pvc| pvc.class.clone()).or_else(|| stack.storage.class.clone());
    let size = pvc.and_then(Pvc::assured_size).unwrap_or(stack.storage.size);
    let pod = backup_choice::restore_pod(desired, live, source);
    Some(with_staging(pod, stack, names, &Staging { has_node, is_shared, class, size }))
}
