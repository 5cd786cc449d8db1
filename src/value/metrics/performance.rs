//! A member's disk latency, network latency and memory use, parsed from its metrics and log.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use serde::Serialize;
use serde_json::Value;

use super::{label_value, metric_value, series};
use crate::value::member::Id;

/// How many seconds of log to search for recent elections and slow writes. etcd's own alert on leader changes uses the
/// same window.
pub(crate) const WINDOW_SECONDS: u32 = 15 * 60;
/// The number of elections within `WINDOW_SECONDS` at which etcd's own alert fires.
pub(crate) const MANY_ELECTIONS: u64 = 4;

/// One member's performance figures. Unless noted otherwise, they cover the time since the member started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Performance {
    /// The latency of syncing the WAL to disk.
    pub wal_fsync: Option<Latency>,
    /// The latency of committing the database to disk.
    pub backend_commit: Option<Latency>,
    /// The round-trip time to each peer.
    pub round_trip: BTreeMap<Id, Latency>,
    /// The number of leader changes that the member has seen, including the first leader after it started.
    pub leader_changes: u64,
    /// The memory used by the etcd process that the kernel cannot reclaim.
    pub memory_bytes: u64,
    /// The current number of watchers, or `None` if the metric is missing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub watchers: Option<u64>,
    /// Counts from the last 15 minutes of the log. `None` if the metrics looked fine or the log could not be read.
    pub recent: Option<Recent>,
    /// Whether the member has been defragmented.
    #[serde(skip)]
    pub(crate) was_defragmented: bool,
    /// The defragmentations in the last 15 minutes of the log, oldest first. Only read for `status`.
    #[serde(skip)]
    pub(crate) defragmentations: Vec<Defragmentation>,
}

/// The bounds of the histogram bucket that contains the 99th percentile of a latency.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Latency {
    /// The total number of samples.
    pub samples: u64,
    /// The bucket's lower bound. More than 1% of the samples took longer than this.
    pub p99_above_microseconds: u64,
    /// The bucket's upper bound, or `None` for the `+Inf` bucket. 99% of the samples took at most this long.
    pub p99_at_most_microseconds: Option<u64>,
    /// The number of samples above the bucket's lower bound.
    #[serde(skip)]
    pub(crate) slow: u64,
    /// Whether any sample took more than a second. etcd also logs WAL syncs that are this slow.
    #[serde(skip)]
    has_stalled: bool,
}

/// Counts of recent events in a member's log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Recent {
    /// The number of leader changes.
    pub elections: u64,
    /// How often the member lost its leader, and then found the same leader again.
    pub leader_losses: u64,
    /// The number of WAL syncs that took more than a second.
    pub stalled_writes: u64,
    /// Whether the log was so long that only its end was read.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_partial: bool,
}

/// A defragmentation that a member has logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Defragmentation {
    pub finished_at: Timestamp,
    /// How long the member served no requests.
    pub took: SignedDuration,
    pub freed_bytes: u64,
}

impl Defragmentation {
    /// Finds the defragmentations in a log, oldest first.
    pub(crate) fn all_in_log(log: &str) -> Vec<Self> {
        let parse = |line: &str| {
            let entry: Value = serde_json::from_str(line).ok()?;
            Some(Defragmentation {
                finished_at: entry["ts"].as_str()?.parse().ok()?,
                took: entry["took"].as_str()?.parse().ok()?,
                freed_bytes: entry["current-db-size-bytes-diff"].as_i64()?.min(0).unsigned_abs(),
            })
        };
        log.lines()
            .filter(|line| line.contains("\"finished defragmenting directory\""))
            .filter_map(parse)
            .collect()
    }
}

impl Performance {
    /// Parses a member's `/metrics` page.
    pub(super) fn of_metrics(page: &str) -> Self {
        let latency = |name: &str| Latency::from_histogram(series(page, name));
        let trips = || series(page, "etcd_network_peer_round_trip_time_seconds_bucket");
        let peers = trips()
            .filter(|(labels, _)| labels.contains("+Inf"))
            .filter_map(|(labels, _)| label_value(labels, "To"));
        let round_trip_to = |peer: &str| {
            let buckets = trips().filter(|(labels, _)| label_value(labels, "To") == Some(peer));
            Some((peer.parse().ok()?, Latency::from_histogram(buckets)?))
        };
        let count = |name: &str| metric_value(page, name).map_or(0, |value| value as u64);
        Performance {
            wal_fsync: latency("etcd_disk_wal_fsync_duration_seconds_bucket"),
            backend_commit: latency("etcd_disk_backend_commit_duration_seconds_bucket"),
            round_trip: peers.filter_map(round_trip_to).collect(),
            leader_changes: count("etcd_server_leader_changes_seen_total"),
            memory_bytes: count("go_memstats_sys_bytes")
                .saturating_sub(count("go_memstats_heap_released_bytes")),
            watchers: metric_value(page, "etcd_debugging_mvcc_watcher_total").map(|count| count as u64),
            recent: None,
            was_defragmented: count("etcd_disk_backend_defrag_duration_seconds_count") > 0,
            defragmentations: Vec::new(),
        }
    }

    /// Returns true if the metrics show many elections or a stalled write. Only the log can tell whether they happened
    /// recently. The comparison uses `>` because `leader_changes` also counts the first leader.
    pub(crate) fn needs_log_to_confirm_problems(&self) -> bool {
        self.leader_changes > MANY_ELECTIONS || self.wal_fsync.is_some_and(|latency| latency.has_stalled)
    }
}

impl Recent {
    pub(crate) fn of_log(log: &str) -> Self {
        let count = |words: &str| log.lines().filter(|line| line.contains(words)).count() as u64;
        let found = log
            .lines()
            .filter(|line| line.contains(" elected leader ") || line.contains(" changed leader from "));
        let mut terms =
            Vec::from_iter(found.filter_map(|line| {
                line.split_once(" at term ")?.1.split(|c: char| !c.is_ascii_digit()).next()
            }));
        let leaders_found = terms.len() as u64;
        terms.dedup();
        let terms = terms.len() as u64;
        let starts = count("\"starting etcd server\"");
        Recent {
            // The first leader that a member finds after its start is not a change.
            elections: terms.saturating_sub(starts),
            leader_losses: (leaders_found - terms).saturating_sub(starts),
            stalled_writes: count("slow fdatasync"),
            is_partial: false,
        }
    }
}

impl Latency {
    /// Finds the 99th percentile in a histogram's buckets, given in ascending order. Returns `None` without samples.
    fn from_histogram<'a>(buckets: impl Iterator<Item = (&'a str, f64)>) -> Option<Self> {
        let bucket = |(labels, count): (&str, f64)| {
            Some((label_value(labels, "le")?.parse::<f64>().ok()?, count as u64))
        };
        let buckets: Vec<(f64, u64)> = buckets.filter_map(bucket).collect();
        let samples = buckets.last().map(|(_, count)| *count).filter(|count| *count > 0)?;
        let at = buckets.iter().position(|(_, count)| *count as f64 >= samples as f64 * 0.99)?;
        let (above, faster) = at.checked_sub(1).map_or((0.0, 0), |before| buckets[before]);
        let microseconds = |seconds: f64| (seconds * 1e6).round() as u64;
        Some(Latency {
            samples,
            p99_above_microseconds: microseconds(above),
            p99_at_most_microseconds: Some(buckets[at].0).filter(|bound| bound.is_finite()).map(microseconds),
            slow: samples.saturating_sub(faster),
            has_stalled: buckets.iter().any(|(bound, count)| *bound >= 1.0 && *count < samples),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn elected(term: u64) -> String {
        format!(r#"{{"msg":"raft.node: a1 elected leader a2 at term {term}"}}"#)
    }

    #[test]
    fn finding_the_same_leader_again_is_no_election() {
        let recent = Recent::of_log(&[7, 8, 8, 8, 8, 8].map(elected).join("\n"));
        assert_eq!((recent.elections, recent.leader_losses), (2, 4));
    }

    #[test]
    fn first_leader_after_a_start_is_not_counted_as_a_change() {
        let [first, second] = [2, 3].map(elected);
        let started = r#"{"msg":"starting etcd server"}"#;
        assert_eq!(Recent::of_log(&[first.as_str(), &second].join("\n")).elections, 2);
        assert_eq!(Recent::of_log(&[started, &first, &second].join("\n")).elections, 1);
    }
}
