//! Limits the disk space that etcd's write-ahead log (WAL) uses alongside the database.
//!
//! ```text
//! storage.size  ->  etcd.quota  ->  room for the log  ->  etcd.snapshot_count   --max-wals
//! 8Gi               3686Mi          1843Mi                1228                  5
//! 1Gi               460Mi           230Mi                 153                   3
//! ```
//!
//! The quota does not include the WAL. etcd keeps every entry since its last Raft snapshot, and takes a snapshot every
//! `snapshot_count` entries, however large they are. We therefore choose the count as if every entry had the maximum
//! size. The count depends on the quota rather than the volume size, so that growing a volume does not restart the
//! members.
//!
//! Obsolete WAL files can still pile up, because etcd only purges them every 30 s and no option changes that
//! (`purgeFileInterval` in `server/etcdserver/server.go`). See `.github/internals/figures.md` for measurements.

use super::{Etcd, Stack, Storage, StorageKind};
use crate::value::quantity::Quantity;

/// etcd's default for `--snapshot-count` since 3.6.
pub(crate) const USUAL_SNAPSHOT_COUNT: u64 = 10_000;

/// The number of WAL files that etcd keeps by default, even if it no longer needs them.
const ETCD_DEFAULT_WAL_FILES: u64 = 5;

/// The size of one WAL file.
const WAL_FILE_BYTES: u64 = 64_000_000;

/// Disk space for the WAL that is written between two purges. This covers more than 250 MiB per second.
const WAL_BURST_BYTES: u64 = 8 << 30;

/// Returns the bytes available for the WAL, normally half the quota. An adopted cluster's quota can exceed its volume,
/// so the budget is capped at a quarter of the volume. It is never less than one WAL file.
fn wal_budget(quota: u64, size: Quantity) -> u64 {
    (quota / 2).min(size.bytes() / 4).max(WAL_FILE_BYTES)
}

/// Returns the default number of entries between two Raft snapshots.
pub(super) fn default_snapshot_count(quota: u64, size: Quantity, max_request: u64) -> u64 {
    (wal_budget(quota, size) / max_request.max(1)).clamp(1, USUAL_SNAPSHOT_COUNT)
}

/// Returns the value for `--max-wals`, or `None` if there is room for etcd's default.
pub(super) fn max_wal_files(quota: u64, size: Quantity) -> Option<u64> {
    Some(wal_budget(quota, size) / WAL_FILE_BYTES).filter(|files| *files < ETCD_DEFAULT_WAL_FILES)
}

impl Storage {
    /// Returns true if the data is in an `emptyDir` on the node's disk.
    pub(crate) fn is_on_node_disk(&self) -> bool {
        self.kind == StorageKind::Node
    }
}

impl Etcd {
    /// Returns the bytes of WAL between two Raft snapshots if every entry has the maximum request size.
    pub(crate) fn worst_case_wal_bytes(&self) -> u64 {
        self.snapshot_count.saturating_mul(self.max_request)
    }
}

impl Stack {
    /// Returns true if a full database and the largest WAL together exceed `storage.size`.
    pub(crate) fn can_wal_fill_disk(&self) -> bool {
        self.etcd.worst_case_wal_bytes().saturating_add(self.etcd.quota) > self.storage.size.bytes()
    }

    /// Returns the configured `ephemeral-storage` limit if a member's data could exceed it and get the pod evicted.
    pub(crate) fn disk_limit_if_too_low(&self) -> Option<Quantity> {
        let limit = *self.resources.limits.get("ephemeral-storage")?;
        (self.storage.is_on_node_disk() && limit < self.min_safe_disk_limit()).then_some(limit)
    }

    /// Returns the lowest safe `ephemeral-storage` limit, in whole GiB. It covers the database, the copy made
    /// during defragmentation, and the WAL.
    pub(crate) fn min_safe_disk_limit(&self) -> Quantity {
        let Etcd { quota, .. } = self.etcd;
        let parts = [
            quota,
            quota,
            self.etcd.worst_case_wal_bytes(),
            ETCD_DEFAULT_WAL_FILES * WAL_FILE_BYTES,
            WAL_BURST_BYTES,
        ];
        let bytes = parts.into_iter().fold(0, u64::saturating_add).max(self.storage.size.bytes());
        Quantity::from_bytes(bytes).round_up_to_gib()
    }
}
