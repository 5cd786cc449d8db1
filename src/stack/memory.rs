//! How the quota, the memory limit and Go's own limit follow from one another.
//!
//! ```text
//! storage.size  ->  etcd.quota  ->  resources.limits.memory  ->  GOMEMLIMIT
//! 8Gi               3686Mi          16Gi                         4608MiB
//! ```
//!
//! etcd maps its database into memory, but the kernel can drop those pages. What it cannot drop is
//! the heap, which has the recent writes and an index of all keys. The writes can be about as large as
//! the quota. The index takes the same for every key, so with tiny values it is several times as
//! large. `.github/internals/figures.md` has the figures.

use super::{Stack, Storage, StorageKind};
use crate::value::quantity::Quantity;

/// The heap of a member whose database is full of values of 200 bytes or more, in percent of the quota.
const FULL_PERCENT: u64 = 110;

/// The same with short keys and empty values, which the default limit has to hold too.
const TINY_PERCENT: u64 = 375;

/// What a member needs besides that, for connections and buffers.
const OVERHEAD: u64 = 64 << 20;

/// How much of the memory limit the Go runtime may use, in percent. The rest is for the kernel,
/// and for pages of the database that have not been written yet.
const HEAP_PERCENT: u64 = 90;

/// The smallest memory limit that holds a database of this quota, unless its values are tiny.
/// `in_memory` is how much data is stored in memory.
pub(super) fn needed(quota: u64, in_memory: Quantity) -> Quantity {
    limit_for(quota, FULL_PERCENT) + in_memory
}

/// The same, rounded up to whole gibibytes.
pub(super) fn rounded_up_limit(quota: u64, in_memory: Quantity) -> Quantity {
    in_gibibytes(limit_for(quota, FULL_PERCENT)) + in_memory
}

/// The limit that holds it whatever its values are, in whole gibibytes.
pub(super) fn default_limit(quota: u64, in_memory: Quantity) -> Quantity {
    in_gibibytes(limit_for(quota, TINY_PERCENT)) + in_memory
}

/// In whole mebibytes.
fn limit_for(quota: u64, percent: u64) -> Quantity {
    let heap = (quota / 100).saturating_mul(percent).saturating_add(OVERHEAD);
    let bytes = (heap / HEAP_PERCENT).saturating_mul(100);
    Quantity::from_bytes((bytes >> 20) << 20)
}

/// Rounds up to whole gibibytes.
pub(super) fn in_gibibytes(amount: Quantity) -> Quantity {
    Quantity::from_bytes(amount.bytes().div_ceil(1 << 30).saturating_mul(1 << 30))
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
    /// Whether the data is in the pod's memory.
    pub(crate) fn is_in_memory(&self) -> bool {
        self.kind == StorageKind::Memory
    }

    /// How much data counts as memory of the container.
    pub(super) fn in_memory(&self) -> Quantity {
        if self.is_in_memory() { self.size } else { Quantity::ZERO }
    }
}

impl Stack {
    /// The default memory limit for a quota in releases that did not allow for tiny values; `None` if the
    /// file sets a limit.
    pub(crate) fn limit_without_tiny_values(&self, quota: u64) -> Option<Quantity> {
        Some(rounded_up_limit(quota, self.storage.in_memory()).max(self.resources.former_memory_limit?))
    }

    /// Whether members have a lower memory limit than the default of this release.
    pub(crate) fn has_less_than_default_memory(&self) -> bool {
        let default = default_limit(self.etcd.quota, self.storage.in_memory());
        self.resources.former_memory_limit.is_some()
            && self.resources.limits.get("memory").is_some_and(|limit| *limit < default)
    }

    /// How many bytes the Go runtime of a member should stay below; `None` without a memory limit.
    /// Otherwise it lets the heap grow to twice what is in use, and is killed for garbage.
    ///
    /// The part of the default limit that is for tiny values does not count: a node may not have that much,
    /// and garbage must not get members evicted. Go exceeds its own limit for what is in use.
    pub fn heap_limit(&self) -> Option<u64> {
        let limit = *self.resources.limits.get("memory")?;
        let usual = self.limit_without_tiny_values(self.etcd.quota).unwrap_or(limit);
        Some(heap(limit.min(usual), self.storage.in_memory()))
    }
}
