//! How the quota, the memory limit and Go's own limit follow from one another.
//!
//! ```text
//! storage.size  ->  etcd.quota  ->  resources.limits.memory  ->  GOMEMLIMIT
//! 8Gi               3686Mi          5Gi                          4608MiB
//! ```
//!
//! etcd maps its database into memory, but the kernel can drop those pages. What it cannot drop is
//! the heap, which has the recent writes and an index of all keys. Either can be about as large as
//! the quota. `docs/measured.md` has the figures.

use super::{Stack, Storage, StorageKind};
use crate::value::quantity::Quantity;

/// The heap of a member whose database is full, in percent of the quota.
const FULL_PERCENT: u64 = 110;

/// What a member needs besides that, for connections and buffers.
const OVERHEAD: u64 = 64 << 20;

/// How much of the memory limit the Go runtime may use, in percent. The rest is for the kernel,
/// and for pages of the database that have not been written yet.
const HEAP_PERCENT: u64 = 90;

/// The smallest memory limit that holds a database of this quota, in whole mebibytes.
/// `in_memory` is how much data is stored in memory.
pub(super) fn needed(quota: u64, in_memory: Quantity) -> Quantity {
    let heap = (quota / 100).saturating_mul(FULL_PERCENT).saturating_add(OVERHEAD);
    let bytes = (heap / HEAP_PERCENT).saturating_mul(100);
    Quantity::from_bytes((bytes >> 20) << 20) + in_memory
}

/// The same, rounded up to whole gibibytes.
pub(super) fn rounded_up_limit(quota: u64, in_memory: Quantity) -> Quantity {
    let gibibytes = needed(quota, Quantity::ZERO).bytes().div_ceil(1 << 30);
    Quantity::from_bytes(gibibytes.saturating_mul(1 << 30)) + in_memory
}

/// The largest quota that a memory limit holds, in whole mebibytes; `None` if it holds none.
pub(super) fn largest_quota(limit: Quantity, in_memory: Quantity) -> Option<Quantity> {
    let mebibytes = (heap(limit, in_memory).checked_sub(OVERHEAD)? / FULL_PERCENT * 100) >> 20;
    (mebibytes >= 16).then(|| Quantity::from_bytes(mebibytes << 20))
}

fn heap(limit: Quantity, in_memory: Quantity) -> u64 {
    let bytes = u128::from(limit.bytes().saturating_sub(in_memory.bytes())) * u128::from(HEAP_PERCENT) / 100;
    u64::try_from(bytes).unwrap_or(u64::MAX)
}

impl Storage {
    /// How much data counts as memory of the container.
    pub(super) fn in_memory(&self) -> Quantity {
        if self.kind == StorageKind::Memory { self.size } else { Quantity::ZERO }
    }
}

impl Stack {
    /// How many bytes the Go runtime of a member should stay below; `None` without a memory limit.
    /// Otherwise it lets the heap grow to twice what is in use, and is killed for garbage.
    pub fn heap_limit(&self) -> Option<u64> {
        Some(heap(*self.resources.limits.get("memory")?, self.storage.in_memory()))
    }
}
