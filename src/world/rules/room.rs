//! Checks that a member's volume has space for a second copy of its database. etcd exits if the volume fills up.
//!
//! For example, defragmenting a database with 900 MiB in use writes a new file of up to 900 MiB before it deletes
//! the old one. With 500 MiB free, that is refused.

use crate::value::{
    command::Command,
    member::Status,
    message::{Message, message},
    quantity::Quantity,
};

/// The bytes that a new data directory needs for etcd's write-ahead log: one active 64 MB file, and a second that
/// is preallocated.
pub(crate) const NEW_LOG: u64 = 128_000_000;

/// Returns `(problem, advice)` if `free` bytes are not enough to defragment the member. The problem is a phrase to
/// put after the member's name.
pub fn check_space_to_defragment(status: &Status, free: u64) -> Option<(String, Message)> {
    let needs = status.db_size_in_use.unsigned_abs();
    if free >= needs {
        return None;
    }
    let free = Quantity::in_mebibytes(free);
    let needs = Quantity::in_mebibytes(needs);
    let help = message!(
        "free up space on the volume, or raise `storage.size`. The kubelet updates volume usage every 1 to 2 \
         minutes. If old revisions take up most of the database, {compact} deletes them",
        compact = Command::tool("connect").syntax("-- etcdctl compact").arg(status.revision)
    );
    Some((format!("has {free} free on its volume, but a copy of its data takes up to {needs}"), help))
}
