//! Suggests larger settings for a stack that has run out of memory, quota or disk space.

use super::{Stack, check::min_volume_size_for_quota, memory};
use crate::value::quantity::Quantity;

fn double_quantity(amount: Quantity) -> Quantity {
    amount + amount
}

impl Stack {
    /// Suggests a memory limit of at least twice the current one. Returns `None` if there is no limit.
    pub(crate) fn suggest_memory_limit(&self) -> Option<Quantity> {
        let enough = memory::min_memory_limit_rounded_up(self.etcd.quota, self.storage.memory_backed_size());
        Some(double_quantity(*self.resources.limits.get("memory")?).max(enough))
    }

    /// Suggests a quota for a database that is full at `bytes`. Also returns a new volume size if the current
    /// volume is too small for that quota.
    pub(crate) fn suggest_quota(&self, bytes: u64) -> (Quantity, Option<Quantity>) {
        let quota = double_quantity(Quantity::in_mebibytes(bytes.max(self.etcd.quota)));
        let size = Quantity::from_bytes(min_volume_size_for_quota(quota.bytes()));
        (quota, Some(size).filter(|size| *size > self.storage.size))
    }

    /// Suggests a new size for volumes that are full.
    pub(crate) fn suggest_volume_size(&self) -> Quantity {
        double_quantity(self.storage.size)
    }
}
