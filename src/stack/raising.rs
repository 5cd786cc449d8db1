//! Suggests larger settings for a stack that has run out of memory, quota or disk space.

use super::{Stack, check::volume_for, memory};
use crate::value::quantity::Quantity;

fn twice(amount: Quantity) -> Quantity {
    amount + amount
}

impl Stack {
    /// Suggests a memory limit of at least twice the current one. Returns `None` if there is no limit.
    pub(crate) fn more_memory(&self) -> Option<Quantity> {
        let enough = memory::rounded_up_limit(self.etcd.quota, self.storage.in_memory());
        Some(twice(*self.resources.limits.get("memory")?).max(enough))
    }

    /// Suggests a quota for a database that is full at `bytes`. Also returns a new volume size if the current
    /// volume is too small for that quota.
    pub(crate) fn more_quota(&self, bytes: u64) -> (Quantity, Option<Quantity>) {
        let quota = twice(Quantity::in_mebibytes(bytes.max(self.etcd.quota)));
        let size = Quantity::from_bytes(volume_for(quota.bytes()));
        (quota, Some(size).filter(|size| *size > self.storage.size))
    }

    /// Suggests a new size for volumes that are full.
    pub(crate) fn more_disk(&self) -> Quantity {
        twice(self.storage.size)
    }
}
