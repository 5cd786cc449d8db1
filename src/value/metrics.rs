//! Parses a member's metrics and log for details that its status lacks: peer connections, latencies and WAL size.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::member::Id;

mod performance;

pub(crate) use performance::{Defragmentation, MANY_ELECTIONS, WINDOW_SECONDS};
pub use performance::{Latency, Performance, Recent};

/// Connectivity, load and performance data from one member's metrics and log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberMetrics {
    /// The peers that the member reports as connected, or `None` if the metric is missing.
    ///
    /// This metric is unreliable on its own. A newly joined member double-counts the first peer to contact it, so that
    /// peer still appears connected after a disconnect. A delayed error can also mark a working connection as lost. See
    /// `server/etcdserver/api/rafthttp/peer_status.go`.
    pub connected: Option<BTreeSet<Id>>,
    /// The peers that the member recently logged as unreachable, each with the error.
    pub unreached: BTreeMap<Id, String>,
    /// The peers that do not respond to this tool, but are connected to this member. Excludes peers that the member has
    /// recently logged a warning about.
    pub heard: BTreeSet<Id>,
    /// Whether every outgoing peer connection has failed since the member started. Incoming ones may still work.
    pub dials_nobody: bool,
    /// The number of snapshots that the member is currently sending to clients.
    pub snapshots: u64,
    /// The number of open file descriptors, including connections.
    pub open_files: u64,
    /// A lower bound on the peak size of the WAL since the member started, in bytes.
    pub log_bytes: u64,
    /// The number of failed requests since the member started, by gRPC method and status code.
    pub refused: BTreeMap<(String, String), u64>,
    /// The member's disk and network latencies and other performance figures.
    pub performance: Performance,
}

impl MemberMetrics {
    /// Parses a member's `/metrics` page.
    pub fn of_metrics(page: &str) -> Self {
        let refused = count_failed_requests(page);
        // We search the page many times, so first drop the unused gRPC metrics that make up most of it.
        let is_needed = |line: &&str| {
            ["etcd_", "go_memstats_", "process_"].iter().any(|start| line.starts_with(start))
                || line.contains("\"Snapshot\"")
        };
        let page = &page.lines().filter(is_needed).collect::<Vec<_>>().join("\n");
        let peer = |(labels, count): (&str, f64)| {
            let id = label_value(labels, "Remote")?;
            Some((id.parse::<Id>().ok()?, count > 0.0))
        };
        let peers: Vec<(Id, bool)> = series(page, "etcd_network_active_peers").filter_map(peer).collect();
        let connected = peers.iter().filter(|(_, is_active)| *is_active).map(|(id, _)| *id);
        let metric_value = |name: &str| metric_value(page, name);
        // etcd only trims the WAL after a Raft snapshot. So the WAL has been at least as large as the average number of
        // bytes written between snapshots.
        let intervals =
            metric_value("etcd_debugging_snap_save_total_duration_seconds_count").map(|saved| saved + 1.0);
        let average =
            metric_value("etcd_disk_wal_write_bytes_total").zip(intervals).map(|(all, count)| all / count);
        let sum = |name: &str| series(page, name).map(|(_, count)| count).sum::<f64>();
        // etcd counts stream heartbeats under sender 0. Only the member that opened a stream receives heartbeats, so
        // this series proves that the member has dialled a peer.
        let has_dialled = page.contains("etcd_network_peer_received_bytes_total{From=\"0\"}");
        MemberMetrics {
            refused,
            heard: BTreeSet::new(),
            dials_nobody: !peers.is_empty() && connected.clone().next().is_none() && !has_dialled,
            snapshots: (sum("grpc_server_started_total") - sum("grpc_server_handled_total")) as u64,
            open_files: sum("process_open_fds") as u64,
            connected: (!peers.is_empty()).then(|| connected.collect()),
            unreached: BTreeMap::new(),
            log_bytes: average.map_or(0, |bytes| bytes as u64),
            performance: Performance::of_metrics(page),
        }
    }

    /// Returns true if the member's log or metrics say that it cannot reach the peer `id`.
    pub(crate) fn cannot_reach(&self, id: Id) -> bool {
        self.unreached.contains_key(&id) || self.connected.as_ref().is_some_and(|all| !all.contains(&id))
    }
}

/// Counts failed requests by method and code. Streams are left out, because a watch ends with an error whenever its
/// client disconnects. Requests that the client has cancelled are also left out.
fn count_failed_requests(page: &str) -> BTreeMap<(String, String), u64> {
    let refusal = |(labels, count): (&str, f64)| {
        let code = label_value(labels, "grpc_code")?;
        let method = label_value(labels, "grpc_method")?;
        let is_refusal = label_value(labels, "grpc_type")? == "unary" && !["OK", "Canceled"].contains(&code);
        is_refusal.then(|| ((method.to_owned(), code.to_owned()), count as u64))
    };
    series(page, "grpc_server_handled_total").filter(|(_, count)| *count > 0.0).filter_map(refusal).collect()
}

fn label_value<'a>(labels: &'a str, name: &str) -> Option<&'a str> {
    Some(labels.split_once(&format!("{name}=\""))?.1.split_once('"')?.0)
}

/// How many seconds of log to read to find all unreachable peers. etcd logs each of them every five seconds.
pub(crate) const RECENT_SECONDS: u32 = 7;

/// Returns the peers that a log reports as unreachable, each with its latest error.
pub(crate) fn parse_unreachable_peers(log: &str) -> BTreeMap<Id, String> {
    let parse_line = |line: &str| {
        let entry: Value = serde_json::from_str(line).ok()?;
        if entry["msg"] != "prober detected unhealthy status" {
            return None;
        }
        let id = entry["remote-peer-id"].as_str()?.parse().ok()?;
        Some((id, entry["error"].as_str()?.to_owned()))
    };
    log.lines().filter_map(parse_line).collect()
}

/// Reads the database quota, in bytes, from a `/metrics` page.
pub(crate) fn parse_quota_bytes(page: &str) -> Option<u64> {
    metric_value(page, "etcd_server_quota_backend_bytes").map(|bytes| bytes as u64)
}

/// Reads from a `/metrics` page whether the member has a leader. Returns `None` if the metric is missing.
pub(crate) fn parse_has_leader(page: &str) -> Option<bool> {
    metric_value(page, "etcd_server_has_leader").map(|value| value > 0.0)
}

/// Reads the member's ID from its `/metrics` page.
pub(crate) fn parse_own_member_id(page: &str) -> Option<Id> {
    series(page, "etcd_server_id").next()?.0.split('"').nth(1)?.parse().ok()
}

/// The value of a metric that has one series.
fn metric_value(page: &str, name: &str) -> Option<f64> {
    series(page, name).next().map(|(_, value)| value)
}

/// The labels and the value of each series with this name.
fn series<'a>(page: &'a str, name: &'a str) -> impl Iterator<Item = (&'a str, f64)> {
    page.lines().filter_map(move |line| {
        let (labels, value) = line.strip_prefix(name)?.rsplit_once(' ')?;
        (labels.is_empty() || labels.starts_with('{')).then_some((labels, value.parse().ok()?))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_give_the_connected_peers_and_a_minimum_wal_size() {
        let page = "# HELP etcd_network_active_peers The current number of active peer connections.\n\
                    etcd_network_active_peers{Local=\"a0\",Remote=\"a1\"} 2\n\
                    etcd_network_active_peers{Local=\"a0\",Remote=\"a2\"} 0\n\
                    etcd_disk_wal_write_bytes_total_of_something_else 5\n\
                    etcd_disk_wal_write_bytes_total 3e+06\n\
                    etcd_debugging_snap_save_total_duration_seconds_count 2\n";
        let metrics = MemberMetrics::of_metrics(page);
        let connected = Some([Id(0xa1)].into());
        assert_eq!(metrics, MemberMetrics { connected, log_bytes: 1_000_000, ..MemberMetrics::default() });
        assert_eq!([0xa1, 0xa2, 0xa3].map(|id| metrics.cannot_reach(Id(id))), [false, true, true]);
        assert!(!MemberMetrics::of_metrics("404 page not found").cannot_reach(Id(0xa1)));
    }

    #[test]
    fn unreachable_peers_are_parsed_from_prober_warnings() {
        let log = r#"{"level":"warn","msg":"prober found high clock drift","remote-peer-id":"a1"}
{"level":"warn","msg":"prober detected unhealthy status","remote-peer-id":"a1","rtt":"0s"}
{"level":"warn","msg":"prober detected unhealthy status","remote-peer-id":"a2","error":"dial tcp: i/o timeout"}
{"level":"warn","msg":"prober det"#;
        assert_eq!(parse_unreachable_peers(log), [(Id(0xa2), "dial tcp: i/o timeout".to_owned())].into());
    }
}
