//! Does each member's volume have room for a restore?
//!
//! A restore writes a new folder beside the old one. That takes the size of the snapshot, and 128 MB for etcd's
//! write-ahead log. A member frees 64 MB when it stops.
//!
//! For example, a snapshot of 500 MB needs 628 MB. If a kubelet has measured 600 MB free, the plan only warns,
//! because the member frees enough by stopping. With 550 MB free, the plan is blocked if the cluster has a quorum.

use super::{staging::size, version::needs_etcdutl};
use crate::{
    plan::{Blocked, Code, Intent, model::given::Given},
    value::quantity::Quantity,
    world::{
        observed::DormantCluster,
        roster::{Known, Roster},
        rules::room::NEW_LOG,
    },
};

/// The bytes that a member frees when it stops: etcd allocates the next file of its log in advance.
const NEXT_FILE: u64 = NEW_LOG / 2;

/// Refuses a snapshot of `bytes` that, together with the first member's database, exceeds the capacity of that
/// member's volume. This needs no measurement of free space. `None` if it may fit, or if the capacity is unknown.
pub(super) fn no_room(roster: &Roster<'_>, bytes: u64) -> Option<Blocked> {
    let first = roster.at(0)?;
    let capacity = first.claim?.capacity?;
    let database_bytes = first.answer().map_or(0, |status| u64::try_from(status.db_size).unwrap_or(0));
    (Quantity::from_bytes(database_bytes.saturating_add(bytes)) > capacity).then(|| {
        Blocked::because(
            Code::NoRoom,
            format!(
                "the snapshot does not fit next to the data that {} has now: its volume has only {capacity}",
                first.name
            ),
            "first set a larger `storage.size`, and apply",
        )
    })
}

/// Refuses to stop a cluster with a quorum if a kubelet has measured too little room on a volume, even with what
/// the member frees by stopping. A cluster that is down has nothing to lose by trying.
pub fn lacks_room(given: Given<'_>, intent: &Intent) -> Option<Blocked> {
    let (known, free) = too_full(given, size(intent).saturating_add(NEW_LOG - NEXT_FILE))
        .filter(|_| given.roster.has_quorum())?;
    let reason = format!(
        "the volume of {} (PVC {}) has {free} free, but the restore needs {}",
        known.name,
        known.claim?.name,
        amount(intent)
    );
    let help = "free space there, or first apply a larger `storage.size`; the kubelet measures it every 1 to 2 minutes";
    Some(Blocked::because(Code::NoRoom, reason, help))
}

/// The warning that says how much room the restore needs on each volume, and whether the kubelets have measured
/// that much. `None` if the restore writes no new folder, or if the first member has no claim yet.
pub fn room_needed(given: Given<'_>, intent: &Intent) -> Option<String> {
    let claim = given.roster.at(0)?.claim.filter(|_| needs_etcdutl(given))?;
    let free = &given.observed.live.free_bytes;
    let unmeasured = |known: &Known<'_>| match free.get(&known.name) {
        Some(Ok(_)) => None,
        Some(Err(why)) => Some(format!(" ({why})")),
        None => Some(String::new()),
    };
    let is_on_claim =
        |dormant: &DormantCluster| dormant.members.values().any(|member| member.claim_uid == claim.uid);
    let holds_more = given
        .observed
        .live
        .journal
        .found()
        .is_some_and(|journal| journal.set_aside.values().any(is_on_claim));
    let earlier =
        if holds_more { ". The volumes still hold data from before an earlier restore" } else { "" };
    let verdict =
        match (too_full(given, size(intent).saturating_add(NEW_LOG)), staying(given).find_map(unmeasured)) {
            (Some((known, free)), _) => {
                format!("That of {} has only {free}, besides what its member frees by stopping", known.name)
            }
            (None, Some(why)) => format!("Check that yourself, because it was not measured{why}{earlier}"),
            (None, None) => "The kubelets have measured that much".to_owned(),
        };
    Some(format!("on each member's volume, the restore needs {}. {verdict}", amount(intent)))
}

/// The members that have a claim, and that the stack file still asks for.
fn staying<'a>(Given { desired, roster, .. }: Given<'a>) -> impl Iterator<Item = &'a Known<'a>> {
    roster.members().take(desired.stack.members.into()).filter(|known| known.claim.is_some())
}

/// The first staying member whose volume was measured to have less than `needs` bytes free, and its free space,
/// rounded down to mebibytes. `None` if there is no such member, or if the restore writes no new folder.
fn too_full<'a>(given: Given<'a>, needs: u64) -> Option<(&'a Known<'a>, Quantity)> {
    staying(given).filter(|_| needs_etcdutl(given)).find_map(|known| {
        let free = *given.observed.live.free_bytes.get(&known.name)?.as_ref().ok()?;
        (free < needs).then(|| (known, Quantity::in_mebibytes(free >> 20 << 20)))
    })
}

/// The room that the restore needs, in words. It has no total if the size of the snapshot is not known.
fn amount(intent: &Intent) -> String {
    match size(intent) {
        0 => {
            format!("room for a copy of the database, and {} for etcd's log", Quantity::in_mebibytes(NEW_LOG))
        }
        bytes => format!(
            "{} for the snapshot and etcd's log",
            Quantity::in_mebibytes(bytes.saturating_add(NEW_LOG))
        ),
    }
}
