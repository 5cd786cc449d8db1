//! Which data does a cluster continue with instead of its own, and can it do so now?
//!
//! The data is a snapshot, what the members had before the last restore (`--restore previous`), what is left on the
//! survivors (a *recovery*, `--recover`), or the source of a move.
//!
//! ```text
//! snapshot   bring it in · save a snapshot · stop all members · restore into a new folder · found from there
//! previous   save a snapshot · stop all members · name the former folder · start all members
//! ```
//!
//! No data is deleted: members look into another folder on their volumes. If there is no cluster, a new cluster is
//! founded from the snapshot. A restore is *pending* until the members are pointed at the other folder. From then
//! on, an ordinary plan does the rest.
//!
//! For example, the members use the folder `data`, and `--restore a.db` is interrupted after it has stopped them.
//! The journal says "`a.db` instead of `data`", and `data` is still in use, so the next `apply` resumes the
//! restore. Once the members point at the new folder, `--restore previous` leads back to `data`.

use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Command, Intent, OPERATIONS, Restore,
        data::folders,
        model::{
            blocked,
            facts::{can_log_in, data_folder, recorded_cluster},
            given::Given,
        },
        ownership::adopt_cluster,
        trust::lost_authority,
    },
    value::{
        member::{Contents, Id},
        quantity::Quantity,
        shell::backquoted,
        source::Phase,
    },
    world::{
        observed::{
            Claim, Intended, Live, Observed,
            journal::{Restored, Run, Source},
        },
        roster::{Known, Roster},
    },
};

mod larger;
mod lost;
pub mod previous;
mod recover;
mod room;
mod saving;
mod staging;
pub mod stalled;
mod version;

pub use larger::too_small;
pub use lost::{has_lost_restored_volume, is_beyond_repair, may_revive};

use recover::describe_remains;
pub use recover::{Remains, only_in_logs, recovery_advice, remains, remains_on_request};
use room::no_room;
pub use room::{lacks_room, room_needed};
pub use saving::{already_saved, are_exclusive, saves_again, to_rescue};
use staging::largest_database;
pub use staging::{Delivery, recovering_pod, restoring_pod, snapshot_pods};
pub use version::{changes_version, old_version};
use version::{version_for_data, wrong_version};

/// Marks a volume in `Intended::read` that has the data of another cluster. No real database has revision 0.
const OF_ANOTHER_CLUSTER: Option<i64> = Some(0);

/// Records in `intended` what is to be restored, and returns the reasons why it cannot be. A pending restore also
/// drops the operations that are about the old cluster's members.
pub fn resolve(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
    intended: &mut Intended,
) -> Vec<Blocked> {
    if intent.restore.is_some() {
        // A restore that is typed again reads the volumes again, because a volume may have been repaired since.
        intended.read.retain(|_, revision| *revision == OF_ANOTHER_CLUSTER);
    }
    let mut blocked;
    (intended.restore, blocked) = requested(desired, live, roster, intent);
    // Once the pods are gone, only the journal keeps a recovery from reading another cluster's volume.
    if pending(desired, live, intended).is_some_and(|restored| restored.is_recovery()) {
        let foreign = roster.members().filter(|known| known.is_foreign());
        intended.read.extend(foreign.map(|known| (known.name.clone(), OF_ANOTHER_CLUSTER)));
    }
    if pending(desired, live, intended).is_some() {
        blocked.extend(dropped(intent));
        // The rest is about members that the restored cluster does not have.
        let Intended { rotate, take, adopt, restore, read, reissue, .. } = std::mem::take(intended);
        *intended = Intended { rotate, take, adopt, restore, read, reissue, ..Intended::default() };
    }
    blocked
}

/// What is to be restored, as it was requested now or by an unfinished run, and why it cannot be. If the restore of
/// the unfinished run is typed again, it continues that run, and does not replace the data that the run has
/// restored.
fn requested(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
) -> (Option<Restored>, Vec<Blocked>) {
    let begun = intent.unfinished_run(live).and_then(|run| run.intended.restore.clone());
    let returns = begun.as_ref().is_some_and(|begun| matches!(begun.source, Source::Folder(_)));
    let mut blocked = Vec::new();
    let source = match &intent.restore {
        None | Some(Restore::Revision(_)) => {
            // The stack file may have changed, and no member has shown yet that it can serve the snapshot.
            let is_left = |run: &&Run| {
                pending(desired, live, &run.intended).is_some()
                    || live.journal.found().is_some_and(|journal| journal.cluster_id.is_none())
            };
            let left =
                intent.unfinished_run(live).filter(is_left).and_then(|run| run.intended.restore.as_ref());
            if let Some(Restored { source: Source::Snapshot { contents, .. }, .. }) = left {
                blocked.extend(unusable(desired, *contents));
            }
            return (begun, blocked);
        }
        Some(Restore::Snapshot { path, sha256, bytes, contents }) => {
            blocked.extend(unusable(desired, *contents));
            let is_down = !roster.has_quorum() && live.object(&desired.names.stateful_set()).is_some();
            let is_full = || if is_down { None } else { over_quota(desired, *bytes) };
            blocked.extend(no_room(roster, *bytes).or_else(is_full));
            Source::Snapshot { sha256: sha256.clone(), path: path.clone(), contents: *contents }
        }
        Some(Restore::Survivors) => Source::Survivors,
        Some(Restore::Moved) => return (moved(live, begun), blocked),
        // An interrupted `--restore previous` is resumed. If it has already switched folders, "previous" now means
        // the data that it has left, and asking again would switch back.
        Some(Restore::Previous) if returns => return (begun, blocked),
        Some(Restore::Previous) => match previous::folder(desired, live, roster) {
            Ok(folder) => Source::Folder(folder),
            Err(reason) => return (None, vec![reason]),
        },
    };
    let is_same = |begun: &Restored| intent.restore.as_ref().is_some_and(|asked| asked.is(&begun.source));
    let folder = in_use(desired, live);
    // Once members have switched folders, the restore only starts over if that data is lost too.

    let continues = |begun: &Restored| begun.instead_of == folder || !is_beyond_repair(desired, live, roster);
    let restored = match begun.filter(|begun| is_same(begun) && continues(begun)) {
        Some(begun) => Restored { source, ..begun },
        None => {
            let old_version =
                version_for_data(desired, live, roster.reading).map(|version| version.to_string());
            Restored { source, instead_of: folder, old_version }
        }
    };
    (Some(restored), blocked)
}

/// What `--move-in` restores: the move that has begun, or else a move from the cluster that was fenced, or else
/// from the cluster that answers. `None` if there is none of these.
fn moved(live: &Live, begun: Option<Restored>) -> Option<Restored> {
    begun.filter(|begun| matches!(begun.source, Source::Cluster(_))).or_else(|| {
        let moving = live.journal.found().and_then(|journal| journal.moving.as_ref());
        let fenced = moving.filter(|moving| moving.phase > Phase::Open).map(|moving| moving.fence.cluster_id);
        let source = Source::Cluster(fenced.or_else(|| live.source.as_ref()?.as_ref().ok()?.cluster_id())?);
        Some(Restored { source, instead_of: None, old_version: None })
    })
}

fn cannot(reason: impl Into<String>, help: impl Into<String>) -> Blocked {
    Blocked::because(Code::CannotRestore, reason, help)
}

/// Why members with this stack file could not continue with a snapshot: its etcd version does not fit, or its auth
/// would lock this tool out. Without this check, that would only show once the members are stopped.
pub(super) fn unusable(desired: &Desired, contents: Contents) -> Option<Blocked> {
    let runs = desired.stack.version;
    // Newer versions start anyway, and the restore then cancels the downgrade.
    if let Some(to) = contents.downgrade.filter(|to| runs.minor == 5 && *to != 5) {
        return Some(cannot(
            format!(
                "the snapshot was saved during a downgrade to etcd 3.{to}, so {runs} would refuse to start with it"
            ),
            format!(
                "choose another snapshot, or restore this one into a stack that runs etcd 3.{to} or newer"
            ),
        ));
    }
    // etcd 3.5 ignores the format, but its next upgrade would not.
    if let Some(format) = contents.format.filter(|format| *format > runs.minor.max(6)) {
        return Some(cannot(
            format!("the snapshot has the data format of etcd 3.{format}, which is too new for {runs}"),
            format!("choose an older snapshot, or restore this one into a stack that runs etcd 3.{format}"),
        ));
    }
    (contents.has_auth && !can_log_in(desired)).then(|| {
        cannot(
            "the snapshot has auth enabled, so members that check no certificates would refuse this tool",
            "under `[tls.client]`, set `mode = \"mutual\"`",
        )
    })
}

/// Refuses data of this size if it leaves no room for the largest request within `etcd.quota`. The restored cluster
/// would refuse writes.
pub(super) fn over_quota(desired: &Desired, bytes: u64) -> Option<Blocked> {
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
                "set `etcd.quota` above {}, and raise `storage.size` if necessary",
                Quantity::in_mebibytes(needs)
            ),
        )
    })
}

/// Warns that the restored data leaves no room for writes. A cluster that is down gets this warning instead of the
/// refusal of `over_quota`: one member that serves reads is still a gain, and its volumes cannot grow first.
pub fn stays_full(desired: &Desired, roster: &Roster<'_>, intent: &Intent) -> Option<String> {
    let bytes = match intent.restore.as_ref()? {
        Restore::Snapshot { bytes, .. } => *bytes,
        Restore::Survivors => largest_database(roster)?,
        Restore::Previous | Restore::Revision(_) | Restore::Moved => return None,
    };
    let Blocked { reason, .. } = over_quota(desired, bytes)?;
    Some(format!(
        "{reason}. No member can join until there is room, so `apply` may stop at one member. Raise the quota now if \
         `storage.size` allows it; otherwise run {} afterwards",
        Command::maintain()
    ))
}

/// The intended restore, if the members still use the folder that it replaces. `None` if there is no restore, or if
/// they already point at the restored data.
pub fn pending<'a>(desired: &Desired, live: &Live, intended: &'a Intended) -> Option<&'a Restored> {
    intended.restore.as_ref().filter(|restored| restored.instead_of == in_use(desired, live))
}

/// The folder that members use; `None` if there was never a cluster. A cluster that was destroyed still counts if
/// its claims were kept.
pub(super) fn in_use(desired: &Desired, live: &Live) -> Option<String> {
    let was_there = !matches!(recorded_cluster(desired, live), Ok(None));
    let is_there = live.object(&desired.names.bootstrap()).is_some();
    (is_there || was_there || folders::has_unrecorded_cluster(desired, live))
        .then(|| data_folder(desired, live))
}

/// The ID that the cluster will have after the restore. It is only known for a return to an earlier folder: every
/// other restore founds a new cluster.
pub fn cluster_id(live: &Live, restored: &Restored) -> Option<Id> {
    match &restored.source {
        Source::Snapshot { .. } | Source::Survivors | Source::Cluster(_) => None,
        Source::Folder(folder) => live.journal.found()?.set_aside.get(folder)?.cluster_id,
    }
}

/// The warning of a restore that replaces a cluster on volumes: what becomes of the current data, and whether the
/// restore can be undone. `None` for a move, and if there is no such data.
///
/// `saves` says whether the plan saves a snapshot, and `deletes_claims` whether it deletes claims that are too
/// small.
pub fn warning(given: Given<'_>, saves: bool, deletes_claims: bool) -> Option<String> {
    let (live, roster, restored) = (&given.observed.live, given.roster, given.restore?);
    let (folder, journal) = (restored.instead_of.as_ref()?, live.journal.found()?);
    if given.desired.names.data_in_pods || journal.cluster_id.is_none() {
        return None;
    }
    if let Some(known) = roster.members().find(|known| known.claim_is_terminating()) {
        let name = &known.name;
        let first = if restored.is_recovery() || saves {
            "Once a snapshot is saved".to_owned()
        } else {
            format!("This plan saves no snapshot, so first run {}. Then", blocked::saves(name))
        };
        return Some(format!(
            "the PVC of {name} is being deleted, so `apply` will refuse to stop the members. {first}, \
             delete pod {name}, which deletes its data, and apply again. Writes that are not in the restored \
             snapshot are lost"
        ));
    }
    Some(match &restored.source {
        // Members that never had volumes have left nothing behind.
        Source::Snapshot { .. } if journal.members.is_empty() && live.claims.found().is_some_and(Vec::is_empty) => return None,
        Source::Cluster(_) => return None,
        Source::Survivors => {
            let lost = match may_revive(given.desired, live, roster) {
                true => "writes that no member has saved to its database are gone",
                false => "any writes that reached only the lost members are gone",
            };
            let old = match deletes_claims {
                true => "Once the small volumes are deleted, the saved snapshot is the only copy until the first member runs".to_owned(),
                false => format!("What the remaining members have now stays on their volumes, in the folder {}", backquoted(folder)),
            };
            format!(
                "{lost}{}. The cluster gets a new ID, and its revision jumps ahead by at least a billion. {old}",
                describe_remains(given)
            )
        }
        Source::Snapshot { .. } if remains_on_request(given).is_ok() => format!(
            "members or their volumes may still have newer data{}. To keep that data instead of \
             restoring the snapshot, use {}. `--restore previous` cannot undo this restore",
            describe_remains(given),
            Command::recover()
        ),
        Source::Snapshot { .. } if live.claims.found().is_some_and(Vec::is_empty) => return None,
        Source::Snapshot { .. }
            if roster.members().any(|known| known.record.is_some() && known.cannot_start_again()) =>
        {
            format!(
                "do not count on undoing this restore, because not every member still has its data. Whatever is left \
             stays on the volumes, in the folder {}",
                backquoted(folder)
            )
        }
        Source::Snapshot { .. } if changes_version(given) => format!(
            "`--restore previous` cannot undo this restore, because it also changes the etcd version. The current data \
             stays on the members' volumes, in the folder {}",
            backquoted(folder)
        ),
        Source::Snapshot { .. } => format!(
            "what the members have now stays on their volumes, in the folder {}: `--restore previous` returns to \
             it. Until a member is replaced, its volume holds both databases",
            backquoted(folder)
        ),
        Source::Folder(_) => {
            "revisions may go back too: restart every client that watches keys, or it will silently miss changes"
                .to_owned()
        }
    })
}

/// Refuses a one-time operation that was typed together with a restore, and that the restore would silently drop.
fn dropped(intent: &Intent) -> Option<Blocked> {
    let flag =
        OPERATIONS.iter().find(|operation| operation.waits_for_restore && operation.is_in(intent))?.flag();
    let help = format!("finish the restore first, then apply again with `{flag}`");
    Some(cannot(format!("`{flag}` cannot be combined with a restore"), help))
}

/// The reasons why this restore cannot begin now. Most of them would otherwise show only after the members have
/// stopped. Some depend on the kind of restore: only a recovery may recreate the StatefulSet, and a recovery without a
/// quorum has its own checks of the nodes. `recreate` says whether the StatefulSet would have to be recreated.
pub fn refused(given: Given<'_>, recreate: bool) -> Vec<Blocked> {
    let Given { desired, observed: Observed { live, .. }, roster, .. } = given;
    let mut blocked = Vec::from_iter(if desired.names.data_in_pods {
        let reason = "the members keep their data in their pods, so there are no volumes to return to";
        Some(cannot(reason, "name a snapshot with `--restore`"))
    } else {
        adopt_cluster::half_adopted(desired, live)
    });
    blocked.extend(wrong_version(given));
    let (set, has_pods) =
        (desired.names.stateful_set(), live.pods.found().is_some_and(|pods| !pods.is_empty()));
    if live.object(&set).is_none() && has_pods && (roster.has_quorum() || roster.serves_unseen()) {
        let help = "first run `apply` without `--restore`, which creates it again";
        blocked.push(cannot(format!("`{set}` does not exist, but its pods are running"), help));
    }
    if desired.stack.hibernate {
        let help = "first remove `cluster.hibernate` from the stack file";
        blocked.push(cannot("the cluster is set to hibernate", help));
    }
    if adopt_cluster::is_recorded_first(given) {
        blocked.push(cannot(
            "a cluster cannot be adopted and restored in one plan",
            "adopt it first, then restore",
        ));
    } else if recreate && !larger::may_recreate(given) {
        let help = "change `[storage]` before or after the restore; if the old storage is gone, delete the \
                    StatefulSet and plan again";
        blocked.push(cannot("a restore cannot also recreate the StatefulSet", help));
    }
    blocked.extend(larger::still_full(given, recreate));
    // A recovery has checks of its own.
    let recovers = given.restore.is_some_and(Restored::is_recovery);
    if roster.has_quorum() || !recovers && roster.has_answers() {
        blocked.extend(on_silent_node(roster).or_else(|| unplaced(given)));
    }
    if roster.has_quorum() && lost_authority::is_pending(given) {
        let reason = "the members would refuse the new certificates, so their data could not be saved first";
        blocked.push(cannot(reason, "first apply with `--allow-new-certificates` alone, then restore"));
    }
    blocked
}

/// Refuses a restore while a member's node does not answer. No kubelet would confirm that its pod has stopped, and
/// the other members would be down while the run waits for that.
fn on_silent_node(roster: &Roster<'_>) -> Option<Blocked> {
    let (name, node) = roster.members().find_map(|known| Some((&known.name, known.silent_node()?)))?;
    let help =
        Blocked::with_last_resort(&format!("bring {node} back"), "it is gone for good", "delete the node");
    Some(cannot(format!("{name} cannot be stopped, because {node} does not answer"), help))
}

/// Refuses a restore that would wait for a member whose pod has no node. Members start in order, so a member whose
/// volume no node can reach holds up all after it. With a quorum, every member but the last is checked, and at
/// least the first. Without a quorum only the first is, because even one running member is a gain.
fn unplaced(given: Given<'_>) -> Option<Blocked> {
    let Given { desired, roster, .. } = given;
    let needed = if roster.has_quorum() { usize::from(desired.stack.members).max(2) - 1 } else { 1 };
    let keeps_volume =
        |known: &&Known<'_>| !known.volume_is_gone() && (roster.has_quorum() || !known.cannot_start_again());
    let mut members = roster.members().take(needed).filter(keeps_volume);
    let name = &members.find_map(|known| known.pod.filter(|pod| pod.node.is_none()))?.name;
    let help = if roster.has_quorum() {
        format!("first get its pod running again, or use {}", Command::replace(name))
    } else {
        Blocked::with_last_resort(
            "first get its pod running again",
            "the volume is gone for good",
            "delete its PVC",
        )
    };
    Some(cannot(format!("{name} has no node, and the restore would wait for it"), help))
}

/// Whether any data on a claim is in other folders than the one in use. That holds if the current cluster began
/// with a snapshot, and so in a new folder, and none of its members has used the claim. A member can start on such
/// a claim as if it were empty.
pub fn is_elsewhere(live: &Live, claim: &Claim) -> bool {
    live.journal.found().is_some_and(|journal| {
        let is_recorded = journal.members.values().any(|member| member.claim_uid == claim.uid);
        let was_used = is_recorded || journal.left.contains(&claim.uid);
        journal.is_restored()
            && !was_used
            && (claim.cluster_id.is_none() || claim.cluster_id != journal.cluster_id)
    })
}
