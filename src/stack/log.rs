//! How much disk etcd's write-ahead log may take beside the database.
//!
//! ```text
//! storage.size  ->  etcd.quota  ->  room for the log  ->  etcd.snapshot_count   --max-wals
//! 8Gi               3686Mi          1843Mi                1228                  5
//! 1Gi               460Mi           230Mi                 153                   3
//! ```
//!
//! The quota does not count the log, and etcd keeps every entry since its last snapshot, which it takes
//! after a number of entries of any size. So that number is chosen for entries of the largest size.
//! It follows the quota and not the size, so that a volume can grow without a restart.
//!
//! No option bounds the rest: etcd only looks for files to delete every 30 s (`purgeFileInterval` in
//! `server/etcdserver/server.go`). `.github/internals/figures.md` has the figures.

use super::{Etcd, Stack, Storage, StorageKind, memory::in_gibibytes};
use crate::value::quantity::Quantity;

/// etcd's own default since 3.6.
pub(crate) const USUAL_SNAPSHOT_COUNT: u64 = 10_000;

/// How many files etcd keeps by default, even if it no longer needs them.
const USUAL_FILES: u64 = 5;

/// The size of each.
const FILE: u64 = 64_000_000;

/// What is allowed for the writes between two deletions: more than 250 MiB a second.
const BURST: u64 = 8 << 30;

/// An adopted cluster may have a quota that its volume cannot hold.
fn room(quota: u64, size: Quantity) -> u64 {
    (quota / 2).min(size.bytes() / 4).max(FILE)
}

/// The default number of entries between two snapshots.
pub(super) fn snapshot_count(quota: u64, size: Quantity, max_request: u64) -> u64 {
    (room(quota, size) / max_request.max(1)).clamp(1, USUAL_SNAPSHOT_COUNT)
}

/// How many files to keep, if there is no room for the usual number.
pub(super) fn files(quota: u64, size: Quantity) -> Option<u64> {
    Some(room(quota, size) / FILE).filter(|files| *files < USUAL_FILES)
}

impl Storage {
    /// Whether the data is in the pod, on the disk of its node.
    pub(crate) fn is_on_node(&self) -> bool {
        self.kind == StorageKind::Node
    }
}

impl Etcd {
    /// The size of the entries between two snapshots, if each is as large as a request can be.
    pub(crate) fn largest_log(&self) -> u64 {
        self.snapshot_count.saturating_mul(self.max_request)
    }
}

impl Stack {
    /// Whether those entries leave no room for a full database.
    pub(crate) fn log_can_fill_the_disk(&self) -> bool {
        self.etcd.largest_log().saturating_add(self.etcd.quota) > self.storage.size.bytes()
    }

    /// The file's limit for a pod's disk, if members can reach it with their data.
    pub(crate) fn evicting_disk_limit(&self) -> Option<Quantity> {
        let limit = *self.resources.limits.get("ephemeral-storage")?;
        (self.storage.is_on_node() && limit < self.lowest_disk_limit()).then_some(limit)
    }

    /// The lowest limit for a pod's disk that its member stays below, in whole gibibytes: the database,
    /// its copy during a defragmentation, and the log.
    pub(crate) fn lowest_disk_limit(&self) -> Quantity {
        let Etcd { quota, .. } = self.etcd;
        let parts = [quota, quota, self.etcd.largest_log(), USUAL_FILES * FILE, BURST];
        let bytes = parts.into_iter().fold(0, u64::saturating_add).max(self.storage.size.bytes());
        in_gibibytes(Quantity::from_bytes(bytes))
    }
}
