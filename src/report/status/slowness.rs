//! Why etcd is slow, or is about to run out of memory: a line for each kind, about the member that has it worst.
//!
//! Each threshold is etcd's own. Past that of its FAQ, a line is a note; past that of its alerts, it needs attention.
//! <https://etcd.io/docs/v3.6/faq/#performance>
//! <https://github.com/etcd-io/etcd/blob/main/contrib/mixin/alerts/alerts.libsonnet>

use jiff::Timestamp;

use super::{ClusterStatus, MemberStatus};
use crate::{
    stack::{Stack, StorageKind},
    value::{
        quantity::Quantity,
        vitals::{Latency, MANY_ELECTIONS, Performance, WINDOW_SECONDS},
    },
    world::roster::Roster,
};

/// The 99th percentiles of the FAQ and of the alerts, in microseconds.
const WAL_FSYNC: [u64; 2] = [10_000, 500_000];
const BACKEND_COMMIT: [u64; 2] = [25_000, 250_000];
/// Only an alert has one for this. Probes are so few that a slow start would keep it firing, so it stays a note.
const ROUND_TRIP: u64 = 150_000;
/// Fewer slow samples are chance.
const ENOUGH: u64 = 10;
/// From this share of its limit on, memory is short. etcd has no threshold for it.
const SHORT: u64 = 90;

/// Adds the lines.
pub fn add(status: &mut ClusterStatus, roster: &Roster<'_>, stack: &Stack, now: Timestamp) {
    let measured = status.members.iter().filter_map(|member| Some((member, member.performance.as_ref()?)));
    let measured: Vec<(&MemberStatus, &Performance)> = measured.collect();
    let short = memory(&measured, roster, stack);
    // A member without memory waits for its own pages, which its figures and the others' cannot tell from a
    // slow disk or link. All members have the same limit, and the same data.
    let killed = status.members.iter().filter_map(|member| member.killed_for_memory).max();
    let is_recent = |at: Timestamp| now.duration_since(at).as_secs() < i64::from(WINDOW_SECONDS);
    let unless = |is_starved: bool| if is_starved || short.is_some() { &[] } else { &measured[..] };
    let (recent, since_start) = (unless(killed.is_some_and(is_recent)), unless(killed.is_some()));
    let (disk, link) = (disk(recent, since_start), link(since_start, &status.members));
    let urgent: Vec<String> = elections(recent).into_iter().chain(short).collect();
    let uncounted = uncounted(recent, stack).filter(|_| urgent.is_empty());
    match disk {
        Some((true, line)) => status.attention.push(line),
        Some((false, line)) => status.notes.push(line),
        None => {}
    }
    status.notes.extend(link.into_iter().chain(uncounted));
    status.attention.extend(urgent);
}

type Measured<'a> = [(&'a MemberStatus, &'a Performance)];

/// What more than 1% took, if that is proven to be above this threshold.
fn above(latency: &Latency, threshold: u64) -> Option<u64> {
    Some(latency.p99_above_microseconds).filter(|took| *took >= threshold && latency.slow >= ENOUGH)
}

/// Whether the line needs attention, and the line.
fn disk(recent: &Measured<'_>, since_start: &Measured<'_>) -> Option<(bool, String)> {
    const SO: &str = "so writes wait and leaders can be lost: give it a faster disk, or one of its own";
    let stalls =
        recent.iter().filter_map(|(member, figures)| Some((figures.recent?.stalled_writes, &member.name)));
    if let Some((stalls @ 3.., name)) = stalls.max() {
        return Some((
            true,
            format!("the disk of {name} is slow: {stalls} writes took over 1 s in the last 15 minutes, {SO}"),
        ));
    }
    let kinds = since_start.iter().flat_map(|(member, figures)| {
        let kinds =
            [("log", figures.wal_fsync, WAL_FSYNC), ("database", figures.backend_commit, BACKEND_COMMIT)];
        kinds.into_iter().filter_map(|(what, latency, [advised, alert])| {
            let took = above(&latency?, advised)?;
            Some((took >= alert, took, &member.name, what, advised))
        })
    });
    let (is_urgent, took, name, what, advised) = kinds.max()?;
    let figure = format!("since it started, 1% of the writes to its {what} took over {} ms", took / 1000);
    Some((
        is_urgent,
        format!("the disk of {name} is slow: {figure} (etcd advises {} ms), {SO}", advised / 1000),
    ))
}

fn link(measured: &Measured<'_>, all: &[MemberStatus]) -> Option<String> {
    // While a member is down, etcd records the last round trip to it again and again.
    let name = |id| {
        all.iter()
            .find(|member| member.id == Some(id) && member.healthy == Some(true))
            .map(|member| &member.name)
    };
    let links = measured.iter().flat_map(|(member, figures)| {
        let trips = figures.round_trip.iter();
        trips.filter_map(|(id, latency)| Some((above(latency, ROUND_TRIP)?, &member.name, name(*id)?)))
    });
    let (took, from, to) = links.max()?;
    Some(format!(
        "the link from {from} to {to} is slow: since {from} started, 1% of its round trips took over {} ms (etcd alerts \
         at {} ms). Check the network and the processors of their nodes",
        took / 1000,
        ROUND_TRIP / 1000
    ))
}

fn elections(measured: &Measured<'_>) -> Option<String> {
    let most = measured.iter().filter_map(|(_, figures)| Some(figures.recent?.elections)).max()?;
    (most >= MANY_ELECTIONS).then(|| {
        format!(
            "the leader has changed {most} times in the last 15 minutes, and writes pause each time. Unless someone \
             restarted members, check their disks, processors and network, or raise `etcd.election_timeout`"
        )
    })
}

/// The count since a member's start, if its log does not show how many elections were recent.
fn uncounted(measured: &Measured<'_>, stack: &Stack) -> Option<String> {
    let logs_elections = ["debug", "info"].contains(&stack.etcd.log_level.to_string().as_str());
    let counts =
        measured.iter().filter(|(_, figures)| figures.needs_log()).filter_map(|(member, figures)| {
            let why = match figures.recent {
                None => "cannot be read",
                Some(recent) if recent.is_partial => "grows too fast to read the last 15 minutes",
                Some(_) if logs_elections || figures.leader_changes <= MANY_ELECTIONS => return None,
                Some(_) => "has no elections at this `etcd.log_level`",
            };
            Some((figures.leader_changes, &member.name, why))
        });
    let (leaders, name, why) = counts.max()?;
    Some(format!(
        "recent elections and stalled writes may be missing here, because the log of {name} {why}. Leaders since it started: {leaders}"
    ))
}

fn memory(measured: &Measured<'_>, roster: &Roster<'_>, stack: &Stack) -> Option<String> {
    let shares = measured.iter().filter_map(|(member, figures)| {
        let known = roster.members().find(|known| known.name == member.name)?;
        let limit = *known.pod?.counted.get("limits.memory")?;
        let log = roster.vitals(known)?.log_bytes;
        let files = known.answer()?.db_size.unsigned_abs() + log;
        let held = figures.memory_bytes + if stack.storage.kind == StorageKind::Memory { files } else { 0 };
        Some(((held * 100).checked_div(limit.bytes())?, &member.name, limit))
    });
    let (share, name, limit): (u64, _, Quantity) = shares.max()?;
    (share >= SHORT).then(|| {
        format!("{name} holds {share}% of its {limit} of memory, and is killed at the limit: raise `resources.limits.memory`")
    })
}
