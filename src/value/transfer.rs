//! A snapshot on its way from one place to another, and how far it has got.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// How long a transfer can go without moving a byte. Nothing else limits its time. After an outage
/// of a minute, TCP can wait almost as long again before it retries.
pub const SILENCE: Duration = Duration::from_secs(120);

/// The exit code with which this tool says in a pod that a snapshot or the change log is damaged.
pub const DAMAGED: u8 = 65;

/// The index under which a scratch etcd keeps a snapshot that is sent to it.
pub const SNAPSHOT_INDEX: u64 = i64::MAX.unsigned_abs();

/// A signal to the pod that takes a snapshot: an empty file, kept beside the snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// All of the snapshot is there.
    Arrived,
    /// The members have stopped.
    Stopped,
}

impl Mark {
    /// The index under which it is kept.
    pub fn index(self) -> u64 {
        SNAPSHOT_INDEX - 1 - self as u64
    }
}

/// How far a transfer has got.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    /// What is being done: `sending the snapshot`.
    pub what: String,
    /// How many bytes have moved.
    pub bytes: u64,
    /// How many there are.
    pub total: u64,
    /// The rate of the last seconds; once all have moved, that of the whole transfer.
    pub bytes_per_second: u64,
}

impl Transfer {
    /// Whether all bytes have moved.
    pub fn is_done(&self) -> bool {
        self.bytes >= self.total
    }

    /// From 0 to 100, rounded down.
    pub fn percent(&self) -> u64 {
        self.bytes.saturating_mul(100).checked_div(self.total).map_or(100, |percent| percent.min(100))
    }

    /// How long the rest takes at this rate; `None` while nothing moves.
    pub fn seconds_left(&self) -> Option<u64> {
        match (self.total.saturating_sub(self.bytes), self.bytes_per_second) {
            (0, _) => Some(0),
            (_, 0) => None,
            (left, rate) => Some(left.div_ceil(rate)),
        }
    }
}

/// What slow work tells whoever watches it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// How far a transfer has got.
    Moved(Transfer),
    /// What it is waiting for.
    Waits(String),
    /// That it takes another way than expected, and why.
    Note(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percent_and_time_left_never_promise_too_much() {
        let at = |bytes, total, bytes_per_second| {
            let transfer = Transfer { what: String::new(), bytes, total, bytes_per_second };
            (transfer.percent(), transfer.seconds_left())
        };
        assert_eq!(at(999, 1000, 10), (99, Some(1)));
        assert_eq!(at(500, 1000, 0), (50, None));
        assert_eq!([at(1000, 1000, 0), at(0, 0, 0)], [(100, Some(0)); 2]);
    }
}
