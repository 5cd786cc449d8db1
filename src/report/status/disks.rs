//! Reports evicted members and write-ahead logs (WALs) that could fill a volume.

use crate::{
    desired::Desired,
    stack::StorageKind,
    value::quantity::Quantity,
    world::{
        roster::{MemberFacts, Roster},
        rules::space::NEARLY_FULL_PERCENT,
    },
};

/// The size of the next WAL segment, which etcd preallocates.
const PREALLOCATED_WAL_BYTES: u64 = 64_000_000;

/// Reports each eviction. If WALs have nearly filled any volumes, also reports the fullest of those volumes.
pub fn disk_warnings(desired: &Desired, roster: &Roster<'_>) -> Vec<String> {
    let eviction = |member: &MemberFacts<'_>| {
        let eviction = member.pod?.evicted.as_ref()?;
        let at = eviction.at.strftime("%Y-%m-%d %H:%M UTC");
        Some(format!("{} was evicted on {at}: {}", member.name, eviction.message))
    };
    roster.members().filter_map(eviction).chain(large_wal_warning(desired, roster)).collect()
}

fn large_wal_warning(desired: &Desired, roster: &Roster<'_>) -> Option<String> {
    let storage = &desired.stack.storage;
    // Node storage shares the node's disk, so there is no volume size to compare with.
    if storage.kind == StorageKind::Node {
        return None;
    }
    let usage = |member: &MemberFacts<'_>| {
        let log = roster.metrics(member)?.log_bytes;
        let size = member.pvc.and_then(|pvc| pvc.capacity).unwrap_or(storage.size);
        let database = u64::try_from(member.response()?.db_size).ok()?;
        let percent_used = ((log + PREALLOCATED_WAL_BYTES + database) * 100).checked_div(size.bytes())?;
        // A large database is covered by the quota warning.
        (log > database).then(|| (percent_used, member.name.clone(), log, size))
    };
    let (percent_used, name, log, size) = roster.members().filter_map(usage).max()?;
    (percent_used >= NEARLY_FULL_PERCENT).then(|| {
        format!(
            "the write-ahead log of {name} has reached {}, so the member's {size} of storage can fill up \
             before the database reaches its quota: lower `etcd.snapshot_count`, or raise `storage.size` if \
             the volumes can grow",
            Quantity::in_mebibytes(log)
        )
    })
}
