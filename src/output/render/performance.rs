//! Renders the members' performance metrics for `status -v`.

use super::style::{Style, bytes, count, escaped};
use crate::{
    report::status::{ClusterStatus, MemberStatus},
    value::metrics::Latency,
};

/// Renders latencies, leader changes and memory use for each member that reported metrics.
pub fn performance_section(status: &ClusterStatus, style: Style) -> String {
    let line = |member: &MemberStatus| {
        let metrics = member.performance.as_ref()?;
        let peer =
            |other: &MemberStatus| Some((format!("to {}", other.name), *metrics.round_trip.get(&other.id?)?));
        let disk = [("log", metrics.wal_fsync), ("database", metrics.backend_commit)];
        let disk = disk.into_iter().filter_map(|(what, latency)| Some((what.to_owned(), latency?)));
        let latencies = disk.chain(status.members.iter().filter_map(peer));
        let mut parts: Vec<String> =
            latencies.map(|(what, latency)| format!("{what} {}", format_p99(latency))).collect();
        parts.push(count(usize::try_from(metrics.leader_changes).unwrap_or(usize::MAX), "leader") + " seen");
        parts.push(format!("memory {}", bytes(metrics.memory_bytes)));
        Some(style.line(&format!("  {}  ", escaped(&member.name)), 4, parts.join(" · ")))
    };
    let lines: String = status.members.iter().filter_map(line).collect();
    if lines.is_empty() { lines } else { format!("Since each member started (99th percentiles):\n{lines}\n") }
}

fn format_p99(latency: Latency) -> String {
    let (sign, microseconds) = match latency.p99_at_most_microseconds {
        Some(upper_bound) => ('≤', upper_bound),
        None => ('>', latency.p99_above_microseconds),
    };
    format!("{sign} {} ms", microseconds as f64 / 1000.0)
}
