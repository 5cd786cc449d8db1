//! Decides what to advise for a database that is full or nearly full.
//!
//! etcd reports the size of its file, and how much of the file is in use. It does not say how much of that is old
//! revisions, which only `usage` can tell. So with a quota of 2 GiB:
//!
//! - If 1 GiB is in use, defragmenting is sure to free enough space, and a larger quota is not advised.
//! - If 1.9 GiB is in use, `--maintain` may still free most of it. The advice is to run `usage`, and to raise the quota
//!   only if the current values are what fills the database.

use crate::value::{
    command::Command,
    message::{Message, message},
};

/// The percentage of use at which a quota or volume counts as nearly full.
pub const NEARLY_FULL_PERCENT: u64 = 80;

/// What `--maintain` costs. Every message that advises `--maintain` for a lack of space says so.
pub const MAINTAIN_DELETES: &str = "deletes the old values of keys (current values are kept)";

/// Whether a database with this many bytes in use would no longer be nearly full after defragmenting.
pub fn is_defragmenting_enough(in_use: u64, quota: u64) -> bool {
    u128::from(in_use) * 100 < u128::from(quota) * u128::from(NEARLY_FULL_PERCENT)
}

/// Returns the advice for a database that defragmenting alone frees enough space in. `maintain` is the command that
/// includes `--maintain`.
pub fn advise_maintenance(maintain: impl Into<Message>) -> Message {
    let maintain: Message = maintain.into();
    message!(
        "{maintain} frees enough space, and {MAINTAIN_DELETES}. {usage}",
        maintain,
        MAINTAIN_DELETES,
        usage = describe_usage_command()
    )
}

/// Returns what to try before a larger quota, if defragmenting alone is not enough.
pub fn advise_checking_usage(maintain: impl Into<Message>) -> Message {
    let maintain: Message = maintain.into();
    message!(
        "{usage}. If that is old revisions, or keys that you then delete, run {maintain}, which \
         {MAINTAIN_DELETES}",
        usage = describe_usage_command(),
        maintain,
        MAINTAIN_DELETES
    )
}

fn describe_usage_command() -> Message {
    message!("{usage} shows what fills the database", usage = Command::tool("usage"))
}
