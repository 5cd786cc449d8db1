//! Timeouts for requests to etcd.

use std::time::Duration;

/// The timeout for dialling and the TLS handshake combined.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// The deadline for `Status`, which a member serves from memory. A starting member serves no clients until it has a
/// quorum. Until then, it accepts this request but does not respond.
pub const STATUS_DEADLINE: Duration = Duration::from_secs(5);

/// The deadline for reads. It matches etcd's own timeout of 5 s plus two election timeouts of 1 s (`ReqTimeout` in
/// `server/config/config.go`).
pub const READ_DEADLINE: Duration = Duration::from_secs(7);

/// The deadline for writes. It exceeds etcd's own timeout of 7 s, so that we receive etcd's response.
pub const CHANGE_DEADLINE: Duration = Duration::from_secs(10);
/// The deadline for reading a page of keys, allowing for a slow network.
pub const PAGE_DEADLINE: Duration = Duration::from_secs(60);
/// The deadline for compaction and defragmentation, which may write 8 GiB to a slow disk.
pub const LONG_DEADLINE: Duration = Duration::from_secs(900);
/// The deadline for hashing, which may read 8 GiB from a slow disk.
pub const HASH_DEADLINE: Duration = Duration::from_secs(300);
