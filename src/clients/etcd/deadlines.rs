//! How long a member may take.

use std::time::Duration;

/// How long dialling and the TLS handshake can take together.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// For `Status`, which a member answers from memory. If it cannot serve requests
/// because there is no quorum, it accepts the request but never answers.
pub const STATUS_DEADLINE: Duration = Duration::from_secs(5);

/// For what needs a quorum and changes nothing: etcd itself gives up after 5 s
/// and two election timeouts of 1 s (`ReqTimeout` in its
/// `server/config/config.go`).
pub const READ_DEADLINE: Duration = Duration::from_secs(7);

/// For changes: longer than etcd's own 7 s, so that its answer arrives and the
/// outcome is known.
pub const CHANGE_DEADLINE: Duration = Duration::from_secs(10);
/// For a page of keys over a slow link.
pub const PAGE_DEADLINE: Duration = Duration::from_secs(60);
/// For writing 8 GiB to a slow disk.
pub const LONG_DEADLINE: Duration = Duration::from_secs(900);
/// For reading 8 GiB from a slow disk.
pub const HASH_DEADLINE: Duration = Duration::from_secs(300);
