//! Constants and progress reports for snapshot transfers.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// How long a transfer may stall before it fails. There is no overall timeout. Surviving a one-minute outage takes two
/// minutes, because TCP's backoff can add almost another minute.
pub const SILENCE: Duration = Duration::from_secs(120);

/// The exit code that this tool uses in a pod to report a snapshot or change log that is damaged, or that no
/// key opens.
pub const DAMAGED: u8 = 65;

/// Starts every error that this tool prints. A pod's error is found by this prefix. Do not reword it, because the pod
/// may run another release.
pub(crate) const ERROR_PREFIX: &str = "error: ";

/// The Raft index with which we upload a snapshot to a temporary etcd. etcd names the stored file after this index.
pub const SNAPSHOT_INDEX: u64 = i64::MAX.unsigned_abs();

/// A signal to the pod that receives a snapshot. It is sent as an empty file, and stored next to the snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferSignal {
    /// The snapshot has been uploaded completely.
    Arrived,
    /// The members have stopped.
    Stopped,
}

impl TransferSignal {
    /// Returns the Raft index with which the signal's file is uploaded.
    pub fn index(self) -> u64 {
        SNAPSHOT_INDEX - 1 - self as u64
    }
}

/// The progress of a transfer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transfer {
    /// A description of the transfer, such as `sending the snapshot`.
    pub what: String,
    /// The number of bytes transferred so far.
    pub bytes: u64,
    /// The total number of bytes to transfer.
    pub total: u64,
    /// The rate over the last few seconds or, once the transfer is done, its overall average.
    pub bytes_per_second: u64,
}

impl Transfer {
    /// Returns true if all bytes have been transferred.
    pub fn is_done(&self) -> bool {
        self.bytes >= self.total
    }

    /// Returns the progress from 0 to 100, rounded down.
    pub fn percent(&self) -> u64 {
        self.bytes.saturating_mul(100).checked_div(self.total).map_or(100, |percent| percent.min(100))
    }

    /// Estimates the remaining time at the current rate. Returns `None` if the transfer has stalled.
    pub fn seconds_left(&self) -> Option<u64> {
        match (self.total.saturating_sub(self.bytes), self.bytes_per_second) {
            (0, _) => Some(0),
            (_, 0) => None,
            (left, rate) => Some(left.div_ceil(rate)),
        }
    }
}

/// A progress update from a long-running operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// The progress of a transfer.
    Moved(Transfer),
    /// What the operation is waiting for.
    Waits(String),
    /// A notice that the operation has fallen back to another method, with the reason.
    Note(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percent_rounds_down_and_time_left_rounds_up() {
        let at = |bytes, total, bytes_per_second| {
            let transfer = Transfer { what: String::new(), bytes, total, bytes_per_second };
            (transfer.percent(), transfer.seconds_left())
        };
        assert_eq!(at(999, 1000, 10), (99, Some(1)));
        assert_eq!(at(500, 1000, 0), (50, None));
        assert_eq!([at(1000, 1000, 0), at(0, 0, 0)], [(100, Some(0)); 2]);
    }
}
