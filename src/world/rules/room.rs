//! Whether a member's volume has room for another copy of its database. etcd ends if the volume fills up.

use crate::value::{member::Status, quantity::Quantity};

/// What a new folder takes besides its database: etcd allocates a file of 64 MB for its log, and the next one.
pub(crate) const NEW_LOG: u64 = 128_000_000;

/// Why a member cannot be defragmented, in words that follow its name, and what helps. `free` is the room on its volume.
pub fn against_defragmenting(status: &Status, free: u64) -> Option<(String, String)> {
    let needs = status.db_size_in_use.unsigned_abs();
    let [free, needs] = [Some(free).filter(|free| *free < needs)?, needs].map(Quantity::in_mebibytes);
    let help = format!(
        "free space there, or raise `storage.size`; the kubelet measures it every 1 to 2 minutes. If old values take up most of \
         the database, `etcdctl-stack connect FILE -- etcdctl compact {}` deletes those",
        status.revision
    );
    Some((format!("has {free} free on its volume, but a copy of its data takes up to {needs}"), help))
}
