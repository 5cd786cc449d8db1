//! How fast a member's disk and links are, and how much memory it holds, by its own metrics and log.

use std::collections::BTreeMap;

use serde::Serialize;

use super::{series, total};
use crate::value::member::Id;

/// How many seconds of a log show whether elections or slow writes are a matter of now. etcd's own alert
/// about elections looks as far back.
pub(crate) const WINDOW_SECONDS: u32 = 15 * 60;
/// From this many elections in that time on, etcd's alert fires.
pub(crate) const MANY_ELECTIONS: u64 = 4;

/// The figures of one member. Unless they say otherwise, they cover the time since it started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Performance {
    /// Writing its write-ahead log to the disk.
    pub wal_fsync: Option<Latency>,
    /// Writing its database to the disk.
    pub backend_commit: Option<Latency>,
    /// The round trip to each other member.
    pub round_trip: BTreeMap<Id, Latency>,
    /// How many leaders it has seen.
    pub leader_changes: u64,
    /// The memory of its process that the kernel cannot take back.
    pub memory_bytes: u64,
    /// How many watchers it has now; `None` if it does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub watchers: Option<u64>,
    /// What it has logged in the last 15 minutes; `None` if the figures gave no reason to read that, or it
    /// could not be read.
    pub recent: Option<Recent>,
}

/// The bucket of a histogram that has the 99th percentile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Latency {
    /// How often it was measured.
    pub samples: u64,
    /// More than 1% took longer than this.
    pub p99_above_microseconds: u64,
    /// 99% took at most this long; `None` beyond the last bucket.
    pub p99_at_most_microseconds: Option<u64>,
    /// How many are in that bucket or a later one.
    #[serde(skip)]
    pub(crate) slow: u64,
    /// Whether any took more than a second, which etcd also logs.
    #[serde(skip)]
    has_stalled: bool,
}

/// Counts from a member's log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Recent {
    /// New leaders.
    pub elections: u64,
    /// Writes of its write-ahead log that took more than a second.
    pub stalled_writes: u64,
    /// Whether it has logged so much that only the last part was read.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_partial: bool,
}

impl Performance {
    /// Reads the page `/metrics`.
    pub(super) fn of_metrics(page: &str) -> Self {
        let of_all = |name: &str| Latency::of(series(page, name));
        let trips = || series(page, "etcd_network_peer_round_trip_time_seconds_bucket");
        let peers = trips()
            .filter(|(labels, _)| labels.contains("+Inf"))
            .filter_map(|(labels, _)| label(labels, "To"));
        let to = |peer: &str| {
            let buckets = trips().filter(|(labels, _)| label(labels, "To") == Some(peer));
            Some((peer.parse().ok()?, Latency::of(buckets)?))
        };
        let count = |name: &str| total(page, name).map_or(0, |value| value as u64);
        Performance {
            wal_fsync: of_all("etcd_disk_wal_fsync_duration_seconds_bucket"),
            backend_commit: of_all("etcd_disk_backend_commit_duration_seconds_bucket"),
            round_trip: peers.filter_map(to).collect(),
            leader_changes: count("etcd_server_leader_changes_seen_total"),
            memory_bytes: count("go_memstats_sys_bytes")
                .saturating_sub(count("go_memstats_heap_released_bytes")),
            watchers: total(page, "etcd_debugging_mvcc_watcher_total").map(|count| count as u64),
            recent: None,
        }
    }

    /// Whether only the log can tell if what has been counted is over. The first leader is no change.
    pub(crate) fn needs_log(&self) -> bool {
        self.leader_changes > MANY_ELECTIONS || self.wal_fsync.is_some_and(|latency| latency.has_stalled)
    }
}

impl Recent {
    pub(crate) fn of_log(log: &str) -> Self {
        let count = |words: &[&str]| {
            log.lines().filter(|line| words.iter().any(|it| line.contains(it))).count() as u64
        };
        Recent {
            elections: count(&[" elected leader ", " changed leader from "]),
            stalled_writes: count(&["slow fdatasync"]),
            is_partial: false,
        }
    }
}

impl Latency {
    /// From the buckets of a histogram, in their order; `None` without a sample.
    fn of<'a>(buckets: impl Iterator<Item = (&'a str, f64)>) -> Option<Self> {
        let bucket =
            |(labels, count): (&str, f64)| Some((label(labels, "le")?.parse::<f64>().ok()?, count as u64));
        let buckets: Vec<(f64, u64)> = buckets.filter_map(bucket).collect();
        let samples = buckets.last().map(|(_, count)| *count).filter(|count| *count > 0)?;
        let at = buckets.iter().position(|(_, count)| *count as f64 >= samples as f64 * 0.99)?;
        let (above, faster) = at.checked_sub(1).map_or((0.0, 0), |before| buckets[before]);
        let microseconds = |seconds: f64| (seconds * 1e6).round() as u64;
        Some(Latency {
            samples,
            p99_above_microseconds: microseconds(above),
            p99_at_most_microseconds: Some(buckets[at].0).filter(|most| most.is_finite()).map(microseconds),
            slow: samples.saturating_sub(faster),
            has_stalled: buckets.iter().any(|(most, count)| *most >= 1.0 && *count < samples),
        })
    }
}

fn label<'a>(labels: &'a str, name: &str) -> Option<&'a str> {
    Some(labels.split_once(&format!("{name}=\""))?.1.split_once('"')?.0)
}
