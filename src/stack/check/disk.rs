//! Warns about settings that could make members run out of disk space.

use crate::{
    stack::{Stack, finding::Finder, wal},
    value::quantity::Quantity,
};

const DISK_LIMIT_KEY: &str = "resources.limits.ephemeral-storage";

pub(super) fn warn_about_disk_space(f: &mut Finder, stack: &Stack) {
    if f.has_no_errors_at(&["storage.size", "etcd.quota", "etcd.max_request", "etcd.snapshot_count"]) {
        warn_about_large_wal(f, stack);
        warn_about_low_disk_limit(f, stack);
    }
}

fn warn_about_large_wal(f: &mut Finder, stack: &Stack) {
    let key = "etcd.snapshot_count";
    let etcd = &stack.etcd;
    let size = stack.storage.size;
    let default = wal::default_snapshot_count(etcd.quota, size, etcd.max_request);
    if etcd.snapshot_count > default && stack.can_wal_fill_disk() {
        let count = etcd.snapshot_count;
        let largest = Quantity::in_mebibytes(etcd.worst_case_wal_bytes());
        f.warning(
            "stack::long_log",
            key,
            format!(
                "`{key}` is {count}, so large writes can fill the volume (`storage.size` is {size}) \
                before the database reaches its quota"
            ),
        )
        .label(format!("the write-ahead log can grow to {largest}"))
        .help(format!("remove it to use the default of {default}, or lower `etcd.max_request`"));
    }
}

fn warn_about_low_disk_limit(f: &mut Finder, stack: &Stack) {
    if let Some(limit) = stack.disk_limit_if_too_low() {
        f.warning(
            "stack::small_disk_limit",
            DISK_LIMIT_KEY,
            format!(
                "`{DISK_LIMIT_KEY}` is {limit}, and members that reach this limit are evicted and lose their \
                 data"
            ),
        )
        .label("all members reach the limit at the same time")
        .help(format!("remove it, or raise it to {}", stack.min_safe_disk_limit()));
    }
}
