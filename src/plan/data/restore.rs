//! Works out which data a restore loads, and checks that the restore can start.
//!
//! The data comes from a snapshot, the data directory from before the last restore (`--restore previous`), the
//! surviving members (a *recovery*, `--recover`), or the source cluster of a move. `--restore previous` is usually
//! followed by a *rebuild*, which raises the revision.
//!
//! ```text
//! snapshot   upload it · save the current data · stop all members · restore into a new directory · bootstrap
//! previous   save the current data · stop all members · switch to the previous directory · start all members
//! rebuild    save the current data · stop all members · restore their data into a new directory · bootstrap
//! ```
//!
//! The old data is kept: members just switch to another data directory on their volumes. If there is no cluster yet,
//! one is bootstrapped from the snapshot. A restore is *pending* until the members are switched. After that, an
//! ordinary plan finishes the job.
//!
//! For example, the members use the directory `data`, and `--restore a.db` is interrupted after it has stopped them.
//! The journal records that `a.db` replaces `data`, and `data` is still active, so the next `apply` resumes the
//! restore. Once the members point at the new directory, `--restore previous` returns to `data`.

use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Command, Help, Intent, OPERATIONS, Restore, Warning, WarningCode,
        data::data_dirs,
        model::{
            context::PlanContext,
            facts::{can_log_in, current_data_dir, recorded_cluster},
        },
        ownership::adopt_cluster,
        trust::lost_ca,
    },
    value::{
        member::{Contents, Id},
        message::{Message, message},
        quantity::Quantity,
        source::Phase,
    },
    world::{
        observed::{
            Live, Observed, Pvc, ResolvedIntent,
            journal::{RestoreSource, Restored, RunRecord},
        },
        roster::{MemberFacts, Roster},
        rules::space::MAINTAIN_DELETES,
    },
};

mod larger;
mod lost;
pub mod previous;
pub mod rebuild;
mod recover;
mod room;
mod saving;
mod staging;
pub mod stalled;
mod version;

pub use larger::{ordinals_to_enlarge, ordinals_with_undersized_pvcs};
pub use lost::{has_lost_restored_volume, is_beyond_repair, may_revive};

use recover::describe_recoverable_data;
pub use recover::{
    Remains, check_enough_voters_are_recorded, describe_writes_only_in_wal, recoverable_data,
    recoverable_data_on_request, recovery_advice,
};
pub use room::{check_free_space, required_space_warning};
use room::{check_rebuild_size, check_volume_capacity};
pub use saving::{data_to_rescue, has_read_write_once_pod_pvc, needs_new_snapshot, reusable_snapshot};
use staging::largest_database_bytes;
pub use staging::{Delivery, recovering_pod, snapshot_objects_to_dry_run};
pub use version::{changes_version, old_version};
use version::{check_restore_version, version_for_data};

/// The revision that `ResolvedIntent::read` stores for a volume with another cluster's data. No real database has
/// revision 0.
const FOREIGN_DATA_REVISION: Option<i64> = Some(0);

/// Stores the requested restore in `resolved_intent`, and returns any problems that block it. If the restore is
/// pending, also removes the operations on the old cluster's members from `resolved_intent`.
pub fn resolve(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
    resolved_intent: &mut ResolvedIntent,
) -> Vec<Blocked> {
    if intent.restore.is_some() {
        // If the user repeats the restore command, read the volumes again: one of them may have been repaired.
        resolved_intent.read.retain(|_, revision| *revision == FOREIGN_DATA_REVISION);
    }
    let mut blocked;
    (resolved_intent.restore, blocked) = requested_restore(desired, live, roster, intent);
    rebuild::resolve(desired, live, roster, intent, resolved_intent);
    // Record which volumes hold another cluster's data. Once the pods are gone, a recovery has no other way to tell.
    if pending(desired, live, resolved_intent).is_some_and(|restored| restored.is_recovery()) {
        let foreign = roster.members().filter(|member| member.has_other_cluster_data());
        resolved_intent.read.extend(foreign.map(|member| (member.name.clone(), FOREIGN_DATA_REVISION)));
    }
    if pending(desired, live, resolved_intent).is_some() {
        blocked.extend(check_conflicting_flags(intent));
        // The other operations apply to members that will not exist in the restored cluster.
        let ResolvedIntent { rotate, take, adopt, restore, undone, read, reissue, .. } =
            std::mem::take(resolved_intent);
        *resolved_intent = ResolvedIntent {
            rotate,
            take,
            adopt,
            restore,
            undone,
            read,
            reissue,
            ..ResolvedIntent::default()
        };
    } else if resolved_intent.owes_rebuild() {
        // The run could never finish, because its second phase needs running members.
        blocked.extend(block_if_hibernating(desired));
    }
    blocked
}

fn block_if_hibernating(desired: &Desired) -> Option<Blocked> {
    let help = "first remove `cluster.hibernate` from the stack file";
    desired.stack.hibernate.then(|| cannot_restore("the cluster is set to hibernate", help))
}

/// Returns the restore requested by the command line or by an unfinished run, and any problems that block it.
/// Repeating the unfinished run's command resumes that run, and keeps the data that it has already restored.
fn requested_restore(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
) -> (Option<Restored>, Vec<Blocked>) {
    let begun = intent.unfinished_run(live).and_then(|run| run.resolved_intent.restore.clone());
    let is_returning = begun.as_ref().is_some_and(Restored::is_undo);
    let mut blocked = Vec::new();
    let source = match &intent.restore {
        None | Some(Restore::Revision(_)) => {
            // The stack file might have changed, so recheck the snapshot's compatibility until a member has started
            // on its data.
            let needs_recheck = |run: &&RunRecord| {
                pending(desired, live, &run.resolved_intent).is_some()
                    || live.journal.found().is_some_and(|journal| journal.cluster_id.is_none())
            };
            let left = intent
                .unfinished_run(live)
                .filter(needs_recheck)
                .and_then(|run| run.resolved_intent.restore.as_ref());
            if let Some(Restored { source: RestoreSource::Snapshot { contents, .. }, .. }) = left {
                blocked.extend(check_snapshot_compatibility(desired, *contents));
            }
            return (begun, blocked);
        }
        Some(Restore::Snapshot { path, sha256, bytes, contents }) => {
            blocked.extend(check_snapshot_compatibility(desired, *contents));
            let is_down = !roster.has_quorum() && live.object(&desired.names.stateful_set()).is_some();
            let is_full = || if is_down { None } else { check_database_quota(desired, *bytes) };
            blocked.extend(check_volume_capacity(roster, *bytes).or_else(is_full));
            RestoreSource::Snapshot { sha256: sha256.clone(), path: path.clone(), contents: *contents }
        }
        Some(Restore::Survivors) => RestoreSource::Survivors,
        Some(Restore::Moved) => return (restore_for_move_in(live, begun), blocked),
        // Resume an interrupted `--restore previous`. If that run has already switched directories, "previous" now
        // means the directory that the run left. Treating the command as a new request would therefore undo the
        // switch.
        Some(Restore::Previous) if is_returning => return (begun, blocked),
        Some(Restore::Previous) => match previous::previous_data_directory(desired, live, roster) {
            Ok(data_dir) => RestoreSource::DataDir(data_dir),
            Err(reason) => return (None, vec![reason]),
        },
    };
    let is_same = |begun: &Restored| intent.restore.as_ref().is_some_and(|asked| asked.is(&begun.source));
    let data_dir = active_data_dir(desired, live);
    // Once the members have switched directories, the restore only starts over if the restored data is lost too.

    let continues =
        |begun: &Restored| begun.instead_of == data_dir || !is_beyond_repair(desired, live, roster);
    let restored = match begun.filter(|begun| is_same(begun) && continues(begun)) {
        Some(begun) => Restored { source, ..begun },
        None => {
            let old_version =
                version_for_data(desired, live, roster.etcd_state).map(|version| version.to_string());
            Restored { source, instead_of: data_dir, old_version }
        }
    };
    (Some(restored), blocked)
}

/// Returns the restore for `--move-in`, reusing an unfinished move if there is one. A new move copies from the
/// cluster that is already fenced, or else from the cluster at `ETCDCTL_ENDPOINTS`. Returns `None` if no source is
/// known.
fn restore_for_move_in(live: &Live, begun: Option<Restored>) -> Option<Restored> {
    begun.filter(|begun| matches!(begun.source, RestoreSource::Cluster(_))).or_else(|| {
        let moving = live.journal.found().and_then(|journal| journal.moving.as_ref());
        let fenced = moving.filter(|moving| moving.phase > Phase::Open).map(|moving| moving.fence.cluster_id);
        let source =
            RestoreSource::Cluster(fenced.or_else(|| live.source.as_ref()?.as_ref().ok()?.cluster_id())?);
        Some(Restored { source, instead_of: None, old_version: None })
    })
}

fn cannot_restore(reason: impl Into<Message>, help: impl Into<Help>) -> Blocked {
    Blocked::because(Code::CannotRestore, reason, help)
}

/// Blocks a snapshot that is incompatible with the stack's etcd version, or whose auth settings would lock this tool
/// out. Without this check, the restore would fail after the members had stopped.
pub(super) fn check_snapshot_compatibility(desired: &Desired, contents: Contents) -> Option<Blocked> {
    let runs = desired.stack.version;
    // etcd 3.6 and newer start despite an unfinished downgrade, which the restore then cancels.
    if let Some(to) = contents.downgrade.filter(|to| runs.minor == 5 && *to != 5) {
        return Some(cannot_restore(
            format!(
                "the snapshot was saved during a downgrade to etcd 3.{to}, so {runs} would refuse to start with it"
            ),
            format!(
                "choose another snapshot, or restore this one into a stack that runs etcd 3.{to} or newer"
            ),
        ));
    }
    // etcd 3.5 ignores the data format, but a format that is too new for 3.6 would break the next upgrade.
    if let Some(format) = contents.format.filter(|format| *format > runs.minor.max(6)) {
        return Some(cannot_restore(
            format!("the snapshot has the data format of etcd 3.{format}, which is too new for {runs}"),
            format!("choose an older snapshot, or restore this one into a stack that runs etcd 3.{format}"),
        ));
    }
    (contents.has_auth && !can_log_in(desired)).then(|| {
        cannot_restore(
            "the snapshot has auth enabled, so this tool needs to log in with a client certificate, but the \
             members are not configured to verify client certificates",
            "under `[tls.client]`, set `mode = \"mutual\"`",
        )
    })
}

/// Blocks the restore if `bytes` of data plus one maximum-size request would reach `etcd.quota`, because the restored
/// cluster would reject writes.
pub(super) fn check_database_quota(desired: &Desired, bytes: u64) -> Option<Blocked> {
    let etcd = &desired.stack.etcd;
    let needs = bytes.saturating_add(etcd.max_request);
    (needs >= etcd.quota).then(|| {
        Blocked::because(
            Code::NoRoom,
            format!(
                "the restored data leaves no room for writes: `etcd.quota` is {}",
                Quantity::from_bytes(etcd.quota)
            ),
            format!(
                "set `etcd.quota` above {}, and raise `storage.size` if necessary. Free space in the source's database \
                 counts too, unless you defragment the source first",
                Quantity::in_mebibytes(needs)
            ),
        )
    })
}

/// Warns if the restored data leaves no room for writes. This does not block the restore of a cluster that is down,
/// because a single read-only member is better than none, and the volumes cannot be expanded first.
pub fn full_database_warning(desired: &Desired, roster: &Roster<'_>, intent: &Intent) -> Option<Warning> {
    let bytes = match intent.restore.as_ref()? {
        Restore::Snapshot { bytes, .. } => *bytes,
        Restore::Survivors => largest_database_bytes(roster)?,
        Restore::Previous | Restore::Revision(_) | Restore::Moved => return None,
    };
    let Blocked { reason, .. } = check_database_quota(desired, bytes)?;
    Some(WarningCode::RestoredDatabaseFull.warning(message!(
        "{reason}. No member can join while the database is full, so `apply` may stop after starting the \
         first member. Raise the quota now if `storage.size` allows it; otherwise run {maintain} afterwards, \
         which {MAINTAIN_DELETES}",
        reason,
        maintain = Command::maintain(),
        MAINTAIN_DELETES,
    )))
}

/// Returns the intended restore, unless the members have already been switched to the restored data directory.
pub fn pending<'a>(
    desired: &Desired,
    live: &Live,
    resolved_intent: &'a ResolvedIntent,
) -> Option<&'a Restored> {
    resolved_intent.restore.as_ref().filter(|restored| restored.instead_of == active_data_dir(desired, live))
}

/// Returns the unfinished run and its restore, if that restore is still [`pending`].
pub(super) fn pending_run<'a>(desired: &Desired, live: &'a Live) -> Option<(&'a RunRecord, &'a Restored)> {
    let run = live.journal.found()?.unfinished()?;
    Some((run, pending(desired, live, &run.resolved_intent)?))
}

/// Returns the members' data directory, or `None` if the stack has never had a cluster. A destroyed cluster still
/// counts if its PVCs were kept.
pub(super) fn active_data_dir(desired: &Desired, live: &Live) -> Option<String> {
    let was_there = !matches!(recorded_cluster(desired, live), Ok(None));
    let is_there = live.object(&desired.names.bootstrap()).is_some();
    (is_there || was_there || data_dirs::has_unrecorded_cluster(desired, live))
        .then(|| current_data_dir(desired, live))
}

/// Returns the cluster ID after the restore. It is only known for `--restore previous`, because every other restore
/// bootstraps a new cluster.
pub fn cluster_id_after_restore(live: &Live, restored: &Restored) -> Option<Id> {
    match &restored.source {
        RestoreSource::Snapshot { .. }
        | RestoreSource::Rebuild
        | RestoreSource::Survivors
        | RestoreSource::Cluster(_) => None,
        RestoreSource::DataDir(data_dir) => live.journal.found()?.dormant_clusters.get(data_dir)?.cluster_id,
    }
}

/// Explains what a restore does with the data on the members' volumes, and whether it can be undone. Returns `None`
/// for a move, or if there is no such data.
///
/// `saves_snapshot` is true if the plan saves a snapshot. `deletes_pvcs` is true if it deletes undersized PVCs.
pub fn warning(context: PlanContext<'_>, saves_snapshot: bool, deletes_pvcs: bool) -> Option<Warning> {
    let live = &context.observed.live;
    let roster = context.roster;
    let restored = context.restore?;
    let data_dir = restored.instead_of.as_ref()?;
    let journal = live.journal.found()?;
    if context.desired.names.data_in_pods || journal.cluster_id.is_none() {
        return None;
    }
    if let Some(member) = roster.members().find(|member| member.is_pvc_terminating())
        && !restored.is_rebuild()
    {
        let name = &member.name;
        let first = if restored.is_recovery() || saves_snapshot {
            "Once a snapshot is saved".into()
        } else {
            message!(
                "This plan saves no snapshot, so first run {save}. Then",
                save = Command::save_member_snapshot(name),
            )
        };
        return Some(WarningCode::RestoreWithTerminatingPvc.warning(message!(
            "the PVC of {name} is being deleted, so `apply` will refuse to stop the members. {first}, \
             delete pod {name} (this deletes its data) and apply again. Writes that are not in the \
             restored snapshot are lost",
            name,
            first,
        )));
    }
    Some(match &restored.source {
        // The members never had volumes, so there is no old data to warn about.
        RestoreSource::Snapshot { .. }
            if journal.members.is_empty() && live.pvcs.found().is_some_and(Vec::is_empty) =>
        {
            return None;
        }
        RestoreSource::DataDir(_) | RestoreSource::Cluster(_) => return None,
        RestoreSource::Survivors => {
            let lost = match may_revive(context.desired, live, roster) {
                true => "writes will be lost unless at least one member has saved them to its database",
                false => "any writes that were not replicated to a surviving member will be lost",
            };
            let old = match deletes_pvcs {
                true => "The old, smaller volumes will be deleted. From then until the first member \
                    starts, the saved snapshot is the only copy of the data"
                    .to_owned(),
                false => format!(
                    "The remaining members' current data stays on their volumes, in the directory `{data_dir}`"
                ),
            };
            WarningCode::RecoveryLosesWrites.warning(format!(
                "{lost}{}. The cluster gets a new ID, and its revision jumps ahead by at least a \
                 billion. {old}",
                describe_recoverable_data(context)
            ))
        }
        RestoreSource::Snapshot { .. } if recoverable_data_on_request(context).is_ok() => {
            WarningCode::RestoreDiscardsNewerData.warning(message!(
                "members or their volumes may still have newer data{details}. To keep that data instead of \
                 restoring the snapshot, use {recover}. `--restore previous` cannot undo this restore",
                details = describe_recoverable_data(context),
                recover = Command::recover(),
            ))
        }
        RestoreSource::Snapshot { .. } if live.pvcs.found().is_some_and(Vec::is_empty) => return None,
        RestoreSource::Snapshot { .. }
            if roster.members().any(|member| member.record.is_some() && member.cannot_start_again()) =>
        {
            WarningCode::RestoreUndoUncertain.warning(format!(
                "you may not be able to undo this restore, because not every member still has its data. \
                 The remaining data stays on the volumes, in the directory `{data_dir}`"
            ))
        }
        RestoreSource::Snapshot { .. } if changes_version(context) => {
            WarningCode::RestoreUndoImpossible.warning(format!(
                "`--restore previous` cannot undo this restore, because it also changes the etcd version. \
                 The current data stays on the members' volumes, in the directory `{data_dir}`"
            ))
        }
        RestoreSource::Snapshot { .. } => WarningCode::RestoreKeepsOldData.warning(format!(
            "the members' current data stays on their volumes, in the directory `{data_dir}`, so you can undo \
             this restore with `--restore previous`. {}",
            room::describe_databases_on_volumes(live)
        )),
        RestoreSource::Rebuild => WarningCode::RestoreKeepsOldData.warning(format!(
            "this plan finishes `--restore previous`: it raises the revision, so that clients' watches fail \
             instead of missing changes. No write is lost, and the cluster gets a new ID. The members' \
             current data also stays on their volumes, in the directory `{data_dir}`"
        )),
    })
}

/// Rejects a flag that cannot be combined with a restore, so that it is not silently ignored.
fn check_conflicting_flags(intent: &Intent) -> Option<Blocked> {
    let flag = OPERATIONS
        .iter()
        .find(|operation| operation.waits_for_restore && operation.is_requested_by(intent))?
        .flag();
    let help = format!("finish the restore first, then apply again with `{flag}`");
    Some(cannot_restore(format!("`{flag}` cannot be combined with a restore"), help))
}

/// Returns the problems that prevent the restore from starting. Most would otherwise appear only after the members
/// had stopped.
///
/// `recreate` is true if the StatefulSet has to be recreated, which is only allowed in a recovery.
pub fn check_restore_preconditions(context: PlanContext<'_>, recreate: bool) -> Vec<Blocked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let mut blocked = Vec::from_iter(if desired.names.data_in_pods {
        let reason =
            "the members keep their data in their pods, so there are no volumes with earlier data to restore";
        Some(cannot_restore(reason, "name a snapshot with `--restore`"))
    } else {
        adopt_cluster::missing_volume_blocker(desired, live)
    });
    blocked.extend(check_restore_version(context));
    blocked.extend(rebuild::check_preconditions(context).or_else(|| check_rebuild_size(context)));
    let set = desired.names.stateful_set();
    let has_pods = live.pods.found().is_some_and(|pods| !pods.is_empty());
    if live.object(&set).is_none() && has_pods && (roster.has_quorum() || roster.serves_unseen()) {
        let help = "first run `apply` without `--restore` to recreate the StatefulSet";
        blocked.push(cannot_restore(format!("`{set}` does not exist, but its pods are running"), help));
    }
    blocked.extend(block_if_hibernating(desired));
    if adopt_cluster::starts_adoption(context) {
        blocked.push(cannot_restore(
            "a cluster cannot be adopted and restored in one plan",
            "adopt it first, then restore",
        ));
    } else if recreate && !larger::may_recreate_stateful_set(context) {
        let help = "change `[storage]` before or after the restore, in a separate apply. If the old \
            storage is gone, delete the StatefulSet and plan again";
        blocked.push(cannot_restore("a restore cannot also recreate the StatefulSet", help));
    }
    blocked.extend(larger::check_full_volumes(context, recreate));
    // For a recovery without a quorum, the `recover` module checks the nodes.
    let recovers = context.restore.is_some_and(Restored::is_recovery);
    if roster.has_quorum() || !recovers && roster.has_responses() {
        blocked.extend(check_nodes_ready(roster).or_else(|| check_pods_scheduled(context)));
    }
    if roster.has_quorum() && lost_ca::is_pending(context) {
        let reason = "cannot take a snapshot before the restore, because the running members would reject \
            this tool's new certificates";
        blocked
            .push(cannot_restore(reason, "first apply with `--allow-new-certificates` alone, then restore"));
    }
    blocked
}

/// Blocks a restore while a member's node is NotReady. The kubelet would never confirm that the pod has stopped, and
/// the other members would stay down while the run waited.
fn check_nodes_ready(roster: &Roster<'_>) -> Option<Blocked> {
    let (name, node) = roster.members().find_map(|member| Some((&member.name, member.not_ready_node()?)))?;
    let help = Help::with_last_resort(format!("bring {node} back"), "it is gone for good", "delete the node");
    Some(cannot_restore(format!("{name} cannot be stopped, because {node} does not answer"), help))
}

/// Blocks a restore that would wait for an unscheduled pod. Members start in order. If no node can reach one member's
/// volume, none of the later members can start.
///
/// If the cluster has a quorum, checks all members except the last, and always the first. Without a quorum, checks
/// only the first member, because even one running member is an improvement.
fn check_pods_scheduled(context: PlanContext<'_>) -> Option<Blocked> {
    let PlanContext { desired, roster, .. } = context;
    let needed = if roster.has_quorum() { usize::from(desired.stack.members).max(2) - 1 } else { 1 };
    let keeps_volume = |member: &&MemberFacts<'_>| {
        !member.volume_is_gone() && (roster.has_quorum() || !member.cannot_start_again())
    };
    let mut members = roster.members().take(needed).filter(keeps_volume);
    let name = &members.find_map(|member| member.pod.filter(|pod| pod.node.is_none()))?.name;
    let help = if roster.has_quorum() {
        "first get its pod running again, or replace that member".into()
    } else {
        Help::with_last_resort(
            "first get its pod running again",
            "the volume is gone for good",
            "delete its PVC",
        )
    };
    Some(cannot_restore(
        format!("pod {name} is not scheduled on a node, so the restore would stall waiting for it"),
        help,
    ))
}

/// Returns true if the PVC has nothing in the active data directory, so a member can treat it as empty. This is the
/// case if the cluster was restored into a new directory and none of its members has used the PVC.
pub fn lacks_active_data(live: &Live, pvc: &Pvc) -> bool {
    live.journal.found().is_some_and(|journal| {
        let is_recorded = journal.members.values().any(|member| member.pvc_uid == pvc.uid);
        let was_used = is_recorded || journal.left.contains(&pvc.uid);
        journal.is_restored()
            && !was_used
            && (pvc.cluster_id.is_none() || pvc.cluster_id != journal.cluster_id)
    })
}
