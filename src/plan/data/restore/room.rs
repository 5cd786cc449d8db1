//! Checks that each member's volume has enough free space for a restore.
//!
//! A restore writes a new data directory next to the old one. It needs the size of the snapshot, plus 128 MB for
//! etcd's write-ahead log (WAL). A member frees 64 MB when it stops.
//!
//! For example, a snapshot of 500 MB needs 628 MB. If a kubelet has measured 600 MB free, the plan only warns,
//! because the member frees enough by stopping. With 550 MB free, the plan is blocked if the cluster has a quorum.

use super::{
    check_database_quota,
    staging::{largest_database_bytes, snapshot_bytes},
    version::needs_etcdutl,
};
use crate::{
    plan::{Blocked, Code, Intent, Warning, WarningCode, model::context::PlanContext},
    value::quantity::Quantity,
    world::{
        observed::{DormantCluster, Live, Pvc},
        roster::{MemberFacts, Roster},
        rules::room::NEW_LOG,
    },
};

/// The size of the WAL file that etcd preallocates. A member frees this space when it stops.
const PREALLOCATED_WAL_BYTES: u64 = NEW_LOG / 2;

/// Blocks the restore if the first member's volume is too small for both its current database and the snapshot. `bytes`
/// is the snapshot's size. The check works even if free space was not measured. Returns `None` if the volume's capacity
/// is unknown.
pub(super) fn check_volume_capacity(roster: &Roster<'_>, bytes: u64) -> Option<Blocked> {
    let first = roster.at(0)?;
    let capacity = first.pvc?.capacity?;
    let database_bytes = first.response().map_or(0, |status| u64::try_from(status.db_size).unwrap_or(0));
    (Quantity::from_bytes(database_bytes.saturating_add(bytes)) > capacity).then(|| {
        Blocked::because(
            Code::NoRoom,
            format!(
                "the snapshot does not fit alongside the existing data of {}: the volume's capacity is only \
                 {capacity}",
                first.name
            ),
            "first set a larger `storage.size`, and apply",
        )
    })
}

/// Blocks a rebuild whose copy of the database would not fit on the first member's volume, or would fill the quota.
pub(super) fn check_rebuild_size(context: PlanContext<'_>) -> Option<Blocked> {
    let bytes = rebuilt_bytes(context)?;
    check_volume_capacity(context.roster, bytes).or_else(|| check_database_quota(context.desired, bytes))
}

/// Returns the size of the database that a rebuild restores. `None` for any other plan, or if no member responds.
fn rebuilt_bytes(context: PlanContext<'_>) -> Option<u64> {
    largest_database_bytes(context.roster).filter(|_| context.resolved_intent.is_rebuild())
}

/// Blocks the restore if a kubelet reports too little free space on a volume, even counting what the member frees by
/// stopping. Only applies with a quorum, because a cluster that is down has nothing to lose by trying.
pub fn check_free_space(context: PlanContext<'_>, intent: &Intent) -> Option<Blocked> {
    let (member, free) = first_member_short_of_space(
        context,
        restored_bytes(context, intent).saturating_add(NEW_LOG - PREALLOCATED_WAL_BYTES),
    )?;
    if !context.roster.has_quorum() {
        return None;
    }
    let reason = format!(
        "the volume of {} (PVC {}) has {free} free, but the restore needs {}",
        member.name,
        member.pvc?.name,
        describe_required_space(context, intent)
    );
    let help = "free up space on that volume, or first apply a larger `storage.size`. The kubelet measures free space every \
     1 to 2 minutes";
    Some(Blocked::because(Code::NoRoom, reason, help))
}

/// Returns a warning that says how much space the restore needs on each volume, and whether that much is free.
/// Returns `None` if the restore writes no new data directory, or if the first member has no PVC yet.
pub fn required_space_warning(context: PlanContext<'_>, intent: &Intent) -> Option<Warning> {
    let pvc = context.roster.at(0)?.pvc?;
    if !needs_etcdutl(context) {
        return None;
    }
    let free = &context.observed.live.free_bytes;
    let unmeasured = |member: &MemberFacts<'_>| match free.get(&member.name) {
        Some(Ok(_)) => None,
        Some(Err(why)) => Some(format!(" ({why})")),
        None => Some(String::new()),
    };
    let holds_more = count_dormant_databases(&context.observed.live, pvc) > 0;
    let earlier =
        if holds_more { ". The volumes still hold data from before an earlier restore" } else { "" };
    let verdict = match (
        first_member_short_of_space(context, restored_bytes(context, intent).saturating_add(NEW_LOG)),
        remaining_members_with_pvcs(context).find_map(unmeasured),
    ) {
        (Some((member, free)), _) => {
            format!(
                "The volume of {} has only {free} free, which may not be enough. Stopping the member will \
                 free some more space",
                member.name
            )
        }
        (None, Some(why)) => {
            format!("Check the free space yourself, because it was not measured{why}{earlier}")
        }
        (None, None) => "The kubelets report enough free space".to_owned(),
    };
    Some(WarningCode::RestoreSpace.warning(format!(
        "on each member's volume, the restore needs {}. {verdict}",
        describe_required_space(context, intent)
    )))
}

/// Returns a sentence that says how many databases the volumes hold after a restore.
pub(super) fn describe_databases_on_volumes(live: &Live) -> String {
    let pvcs = live.pvcs.found().into_iter().flatten();
    match pvcs.map(|pvc| count_dormant_databases(live, pvc)).max().unwrap_or(0) {
        0 => {
            "Each volume holds both the old and the restored database until its member is replaced".to_owned()
        }
        earlier => format!(
            "Each volume then holds up to {} databases until its member is replaced: the restored one, the \
             current one, and {earlier} left by earlier restores",
            earlier + 2
        ),
    }
}

/// Counts the inactive data directories that the journal records for this PVC.
fn count_dormant_databases(live: &Live, pvc: &Pvc) -> usize {
    let is_on_pvc =
        |dormant: &&DormantCluster| dormant.members.values().any(|member| member.pvc_uid == pvc.uid);
    live.journal.found().map_or(0, |journal| journal.dormant_clusters.values().filter(is_on_pvc).count())
}

/// Returns the members that have a PVC and are not being removed by a scale-down.
fn remaining_members_with_pvcs<'a>(
    PlanContext { desired, roster, .. }: PlanContext<'a>,
) -> impl Iterator<Item = &'a MemberFacts<'a>> {
    roster.members().take(desired.stack.members.into()).filter(|member| member.pvc.is_some())
}

/// Finds the first member with less than `needs` bytes free, and returns it with its free space in whole MiB. Ignores
/// members that are being removed. Returns `None` if the restore writes no new data directory.
fn first_member_short_of_space<'a>(
    context: PlanContext<'a>,
    needs: u64,
) -> Option<(&'a MemberFacts<'a>, Quantity)> {
    if !needs_etcdutl(context) {
        return None;
    }
    remaining_members_with_pvcs(context).find_map(|member| {
        let free = *context.observed.live.free_bytes.get(&member.name)?.as_ref().ok()?;
        (free < needs).then(|| (member, Quantity::in_whole_mebibytes(free)))
    })
}

/// Returns the size of the database to restore, or 0 if it is not known.
fn restored_bytes(context: PlanContext<'_>, intent: &Intent) -> u64 {
    rebuilt_bytes(context).unwrap_or_else(|| snapshot_bytes(intent))
}

/// Describes the disk space that the restore needs. Gives a total only if the snapshot's size is known.
fn describe_required_space(context: PlanContext<'_>, intent: &Intent) -> String {
    match restored_bytes(context, intent) {
        0 => {
            format!("room for a copy of the database, and {} for etcd's log", Quantity::in_mebibytes(NEW_LOG))
        }
        bytes => format!(
            "{} for the snapshot and etcd's log",
            Quantity::in_mebibytes(bytes.saturating_add(NEW_LOG))
        ),
    }
}
