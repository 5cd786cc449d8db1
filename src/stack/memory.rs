//! Derives the container's memory limit and `GOMEMLIMIT` from etcd's quota.
//!
//! ```text
//! storage.size  ->  etcd.quota  ->  resources.limits.memory  ->  GOMEMLIMIT
//! 8Gi               3686Mi          16Gi                         4608MiB
//! ```
//!
//! etcd maps its database into memory, but the kernel can reclaim those pages. The kernel cannot reclaim the heap,
//! which holds the recent writes and an index of all keys. The writes can be about as large as the quota. The index has
//! a fixed cost per key, so with tiny values it grows to several times the quota. See `.github/internals/figures.md`
//! for measurements.

use super::{Stack, Storage, StorageKind};
use crate::value::quantity::Quantity;

/// The heap size, as a percentage of the quota, when the database is full of values of 200 bytes or more.
const TYPICAL_HEAP_PERCENT_OF_QUOTA: u64 = 110;

/// The heap size, as a percentage of the quota, when the database is full of short keys with empty values. The
/// default memory limit covers this case.
const WORST_HEAP_PERCENT_OF_QUOTA: u64 = 375;

/// The additional heap that a member needs for connections and buffers, in bytes.
const HEAP_OVERHEAD_BYTES: u64 = 64 << 20;

/// How much of the memory limit the Go runtime may use, in percent. The rest is for the kernel,
/// and for pages of the database that have not been written yet.
const HEAP_PERCENT_OF_LIMIT: u64 = 90;

/// Returns the smallest memory limit for a database that fills `quota`, assuming that its values are not tiny.
/// `in_memory` is the size of the data volume if that is memory-backed, and otherwise zero.
pub(super) fn min_memory_limit(quota: u64, in_memory: Quantity) -> Quantity {
    memory_limit_for(quota, TYPICAL_HEAP_PERCENT_OF_QUOTA) + in_memory
}

/// Returns the smallest memory limit for `quota`, rounded up to whole GiB, plus `in_memory`.
pub(super) fn min_memory_limit_rounded_up(quota: u64, in_memory: Quantity) -> Quantity {
    memory_limit_for(quota, TYPICAL_HEAP_PERCENT_OF_QUOTA).round_up_to_gib() + in_memory
}

/// Returns a memory limit that is enough even for a database full of tiny values.
pub(super) fn default_memory_limit(quota: u64, in_memory: Quantity) -> Quantity {
    memory_limit_for(quota, WORST_HEAP_PERCENT_OF_QUOTA).round_up_to_gib() + in_memory
}

/// Returns the memory limit that a heap needs, rounded down to whole MiB. The heap's size is `percent` of the quota,
/// plus a fixed overhead.
fn memory_limit_for(quota: u64, percent: u64) -> Quantity {
    let heap = (quota / 100).saturating_mul(percent).saturating_add(HEAP_OVERHEAD_BYTES);
    let bytes = (heap / HEAP_PERCENT_OF_LIMIT).saturating_mul(100);
    Quantity::from_bytes((bytes >> 20) << 20)
}

/// Returns the largest quota that fits in a memory limit, in whole MiB, or `None` if that is less than 16 MiB.
pub(super) fn largest_quota(limit: Quantity, in_memory: Quantity) -> Option<Quantity> {
    let mebibytes = (heap_budget(limit, in_memory).checked_sub(HEAP_OVERHEAD_BYTES)?
        / TYPICAL_HEAP_PERCENT_OF_QUOTA
        * 100)
        >> 20;
    (mebibytes >= 16).then(|| Quantity::from_bytes(mebibytes << 20))
}

fn heap_budget(limit: Quantity, in_memory: Quantity) -> u64 {
    let bytes =
        u128::from(limit.bytes().saturating_sub(in_memory.bytes())) * u128::from(HEAP_PERCENT_OF_LIMIT) / 100;
    u64::try_from(bytes).unwrap_or(u64::MAX)
}

impl Storage {
    /// Returns true if the data is in a memory-backed `emptyDir`.
    pub(crate) fn is_in_memory(&self) -> bool {
        self.kind == StorageKind::Memory
    }

    /// Returns how much of the storage counts against the container's memory limit.
    pub(super) fn memory_backed_size(&self) -> Quantity {
        if self.is_in_memory() { self.size } else { Quantity::ZERO }
    }
}

impl Stack {
    /// Returns the default memory limit of earlier releases, which did not account for tiny values. Returns `None`
    /// if the stack file overrides the default.
    pub(crate) fn legacy_default_memory_limit(&self, quota: u64) -> Option<Quantity> {
        Some(
            min_memory_limit_rounded_up(quota, self.storage.memory_backed_size())
                .max(self.resources.former_memory_limit?),
        )
    }

    /// Returns this release's default memory limit for a database with this quota.
    pub(crate) fn default_memory_limit_for(&self, quota: u64) -> Quantity {
        default_memory_limit(quota, self.storage.memory_backed_size())
    }

    /// Returns true if the members still have the lower default memory limit of an earlier release. Always false if the
    /// stack file sets a limit.
    pub(crate) fn has_less_than_default_memory(&self) -> bool {
        let default = self.default_memory_limit_for(self.etcd.quota);
        self.resources.former_memory_limit.is_some()
            && self.resources.limits.get("memory").is_some_and(|limit| *limit < default)
    }

    /// Returns `GOMEMLIMIT` in bytes, or `None` if the container has no memory limit. Without this setting, Go lets
    /// the heap grow to twice the live data, and uncollected garbage can get a member OOM-killed.
    ///
    /// The default memory limit includes headroom for a database of tiny values. `GOMEMLIMIT` excludes that headroom,
    /// because garbage would otherwise fill it and could get a member evicted from a small node. `GOMEMLIMIT` is a soft
    /// limit, so live data can still use the headroom.
    pub fn heap_limit(&self) -> Option<u64> {
        let limit = *self.resources.limits.get("memory")?;
        let usual = self.legacy_default_memory_limit(self.etcd.quota).unwrap_or(limit);
        Some(heap_budget(limit.min(usual), self.storage.memory_backed_size()))
    }
}
