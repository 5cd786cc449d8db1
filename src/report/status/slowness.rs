//! Reports slow disks, slow peer connections, frequent elections and memory pressure. Each kind of problem is
//! reported once, for the worst-affected member.
//!
//! The latency thresholds come from etcd. A latency above the FAQ's recommendation goes into `notes`. A latency above
//! the threshold of etcd's alert goes into `attention`.
//! <https://etcd.io/docs/v3.6/faq/#performance>
//! <https://github.com/etcd-io/etcd/blob/main/contrib/mixin/alerts/alerts.libsonnet>

use jiff::Timestamp;

use super::{ClusterStatus, MemberStatus};
use crate::{
    stack::{Stack, StorageKind},
    value::{
        metrics::{Latency, MANY_ELECTIONS, Performance, WINDOW_SECONDS},
        quantity::Quantity,
    },
    world::roster::Roster,
};

/// The p99 thresholds in microseconds, as `[FAQ recommendation, alert]`.
const WAL_FSYNC: [u64; 2] = [10_000, 500_000];
const BACKEND_COMMIT: [u64; 2] = [25_000, 250_000];
/// The p99 threshold of etcd's alert on peer round trips, in microseconds. The FAQ recommends no value.
///
/// A slow round trip only produces a note. Peers probe each other rarely, so a slow startup skews the percentile for a
/// long time.
const ROUND_TRIP: u64 = 150_000;
/// With fewer slow samples than this, a high percentile is treated as noise.
const MIN_SLOW_SAMPLES: u64 = 10;
/// The percentage of the memory limit at which to warn. etcd defines no such threshold.
const MEMORY_WARNING_PERCENT: u64 = 90;

/// Adds performance findings to the status's `notes` and `attention`.
pub fn add(status: &mut ClusterStatus, roster: &Roster<'_>, stack: &Stack, now: Timestamp) {
    let measured = status.members.iter().filter_map(|member| Some((member, member.performance.as_ref()?)));
    let measured: Vec<(&MemberStatus, &Performance)> = measured.collect();
    let memory_warning = memory_pressure_warning(&measured, roster, stack);
    // A member that is short of memory stalls on page faults. In the metrics of that member and its peers, the stalls
    // look like a slow disk or network. All members have the same memory limit and data, so ignore every member's
    // latencies if any member is short of memory.
    let killed = status.members.iter().filter_map(|member| member.killed_for_memory).max();
    let is_recent = |at: Timestamp| now.duration_since(at).as_secs() < i64::from(WINDOW_SECONDS);
    let unless_starved =
        |is_starved: bool| if is_starved || memory_warning.is_some() { &[] } else { &measured[..] };
    let recent = unless_starved(killed.is_some_and(is_recent));
    let since_start = unless_starved(killed.is_some());
    let disk = slow_disk_finding(recent, since_start);
    let connection_note = slow_peer_connection_note(since_start, &status.members);
    let urgent: Vec<String> = lossy_member_warning(recent)
        .or_else(|| frequent_elections_warning(recent))
        .into_iter()
        .chain(memory_warning)
        .collect();
    let uncounted = if urgent.is_empty() { incomplete_log_note(recent, stack) } else { None };
    match disk {
        Some(DiskFinding { is_urgent: true, line }) => status.attention.push(line.into()),
        Some(DiskFinding { is_urgent: false, line }) => status.notes.push(line.into()),
        None => {}
    }
    status.add_notes(connection_note.into_iter().chain(uncounted));
    status.add_attention(urgent);
}

type Measured<'a> = [(&'a MemberStatus, &'a Performance)];

/// Returns the lower bound of the p99 latency if it reaches `threshold` and there are enough slow samples.
fn p99_above(latency: &Latency, threshold: u64) -> Option<u64> {
    Some(latency.p99_above_microseconds).filter(|took| *took >= threshold && latency.slow >= MIN_SLOW_SAMPLES)
}

struct DiskFinding {
    /// Whether the line belongs in `attention` rather than in `notes`.
    is_urgent: bool,
    line: String,
}

/// Reports the slowest disk. Recent stalled writes take priority over percentiles since startup.
fn slow_disk_finding(recent: &Measured<'_>, since_start: &Measured<'_>) -> Option<DiskFinding> {
    const ADVICE: &str =
        "which delays requests and can trigger leader elections. Use a faster or dedicated disk";
    let stalls =
        recent.iter().filter_map(|(member, figures)| Some((figures.recent?.stalled_writes, &member.name)));
    if let Some((stalls @ 3.., name)) = stalls.max() {
        return Some(DiskFinding {
            is_urgent: true,
            line: format!(
                "the disk of {name} is slow: {stalls} writes took over 1 s in the last 15 minutes, {ADVICE}"
            ),
        });
    }
    let kinds = since_start.iter().flat_map(|(member, figures)| {
        let kinds =
            [("log", figures.wal_fsync, WAL_FSYNC), ("database", figures.backend_commit, BACKEND_COMMIT)];
        kinds.into_iter().filter_map(|(what, latency, [advised, alert])| {
            let took = p99_above(&latency?, advised)?;
            Some((took >= alert, took, &member.name, what, advised))
        })
    });
    let (is_urgent, took, name, what, advised) = kinds.max()?;
    let figure =
        format!("since the member started, 1% of the writes to its {what} took over {} ms", took / 1000);
    Some(DiskFinding {
        is_urgent,
        line: format!("the disk of {name} is slow: {figure} (etcd advises {} ms), {ADVICE}", advised / 1000),
    })
}

fn slow_peer_connection_note(measured: &Measured<'_>, all: &[MemberStatus]) -> Option<String> {
    // While a member is down, its peers keep recording the last round-trip time that they measured to that member.
    let name = |id| {
        all.iter()
            .find(|member| member.id == Some(id) && member.healthy == Some(true))
            .map(|member| &member.name)
    };
    let connections = measured.iter().flat_map(|(member, figures)| {
        let trips = figures.round_trip.iter();
        trips.filter_map(|(id, latency)| Some((p99_above(latency, ROUND_TRIP)?, &member.name, name(*id)?)))
    });
    let (took, from, to) = connections.max()?;
    Some(format!(
        "the peer connection from {from} to {to} is slow: since {from} started, 1% of its round trips took \
         over {} ms (etcd alerts at {} ms). Check the network and the CPU load on both members' nodes",
        took / 1000,
        ROUND_TRIP / 1000
    ))
}

/// Names a member that keeps losing a leader which the others still have.
fn lossy_member_warning(measured: &Measured<'_>) -> Option<String> {
    let losses =
        measured.iter().filter_map(|(member, figures)| Some((figures.recent?.leader_losses, *member)));
    let (most, member) =
        losses.max_by_key(|(count, _)| *count).filter(|(count, _)| *count >= MANY_ELECTIONS)?;
    let node = member.node.as_deref().unwrap_or("its node");
    Some(format!(
        "{} has lost its leader {most} times in the last 15 minutes, without a new election. The likely cause is \
         the network between {node} and the leader's node",
        member.name
    ))
}

fn frequent_elections_warning(measured: &Measured<'_>) -> Option<String> {
    let most = measured.iter().filter_map(|(_, figures)| Some(figures.recent?.elections)).max()?;
    (most >= MANY_ELECTIONS).then(|| {
        format!(
            "the leader has changed {most} times in the last 15 minutes, and writes pause each time. Unless \
             someone restarted members, check their disks, CPU load and network, or raise \
             `etcd.election_timeout`"
        )
    })
}

/// Reports a member's total number of leader changes since startup, if its log cannot show how many were recent.
fn incomplete_log_note(measured: &Measured<'_>, stack: &Stack) -> Option<String> {
    let logs_elections = ["debug", "info"].contains(&stack.etcd.log_level.to_string().as_str());
    let counts = measured.iter().filter(|(_, figures)| figures.needs_log_to_confirm_problems()).filter_map(
        |(member, figures)| {
            let why = match figures.recent {
                None => "cannot be read",
                Some(recent) if recent.is_partial => "grows too fast to read the last 15 minutes",
                Some(_) if logs_elections || figures.leader_changes <= MANY_ELECTIONS => return None,
                Some(_) => "does not record elections at this `etcd.log_level`",
            };
            Some((figures.leader_changes, &member.name, why))
        },
    );
    let (leaders, name, why) = counts.max()?;
    Some(format!(
        "recent elections and stalled writes may be missing from this report, because the log of {name} \
         {why}. Leader changes since the member started: {leaders}"
    ))
}

fn memory_pressure_warning(measured: &Measured<'_>, roster: &Roster<'_>, stack: &Stack) -> Option<String> {
    let shares = measured.iter().filter_map(|(member, figures)| {
        let facts = roster.members().find(|facts| facts.name == member.name)?;
        let limit = *facts.pod?.counted.get("limits.memory")?;
        let log = roster.metrics(facts)?.log_bytes;
        let files = facts.response()?.db_size.unsigned_abs() + log;
        let held = figures.memory_bytes + if stack.storage.kind == StorageKind::Memory { files } else { 0 };
        Some(((held * 100).checked_div(limit.bytes())?, &member.name, limit))
    });
    let (share, name, limit): (u64, _, Quantity) = shares.max()?;
    (share >= MEMORY_WARNING_PERCENT).then(|| {
        format!(
            "{name} is using {share}% of its {limit} memory limit, and will be OOM-killed if it reaches \
             the limit: raise `resources.limits.memory`"
        )
    })
}
