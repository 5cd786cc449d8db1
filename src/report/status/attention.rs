//! Finds conditions that will become problems unless the user acts.

use std::collections::BTreeMap;

use super::{ClusterStatus, MemberStatus};
use crate::{
    plan::Command,
    value::{member::Role, quantity::count, version::Version},
    world::rules::memory,
};

/// The percentage of a quota or volume at which it counts as nearly full.
pub(super) const NEARLY_FULL: i64 = 80;
/// The number of free bytes above which defragmentation is worthwhile.
const WORTH_IT: i64 = 100 << 20;
/// A certificate with fewer days left should have been renewed.
pub const SOON: i64 = 30;

const FREE: &str = "reclaims it, and deletes the old values of keys (current ones stay)";
const ROOM: &str = "deletes the old values of keys (current ones stay); if that frees too \
                    little, raise `etcd.quota` or delete keys";
const RENEW: &str = "run `apply`, or renew it with the program that issued it";

/// Returns the conditions that need attention, most urgent first.
pub fn attention(status: &ClusterStatus) -> Vec<String> {
    let members = &status.members;
    let space = Vec::from_iter(space(members));
    [killed(members), one_node(status), space, certificates(status), version(members)].concat()
}

/// Reports OOM-killed members even if they have recovered, because the kill is likely to recur.
fn killed(members: &[MemberStatus]) -> Vec<String> {
    let line = |member: &MemberStatus| {
        let at = member.killed_for_memory?.strftime("%Y-%m-%d %H:%M UTC");
        let back = if member.healthy == Some(true) { ", and is running again" } else { "" };
        Some(format!(
            "{} was killed for memory on {at}{back}: {}{}",
            member.name,
            memory::RAISE,
            watchers(member, members).unwrap_or_default()
        ))
    };
    members.iter().filter_map(line).collect()
}

/// Reports the killed member's watcher count, because a client that leaks watchers will exhaust any memory limit.
/// If that member has no metrics, the member with the most watchers is used. Returns `None` if the count is zero or
/// unknown.
fn watchers(killed: &MemberStatus, members: &[MemberStatus]) -> Option<String> {
    let of = |member: &MemberStatus| Some((member.performance.as_ref()?.watchers?, member.name.clone()));
    let (number, name) = of(killed).or_else(|| members.iter().filter_map(of).max())?;
    let watchers = count(usize::try_from(number).ok()?, "watcher");
    (number > 0).then(|| {
        format!(". {name} now has {watchers}; if that number keeps rising, a client may be leaking them")
    })
}

/// Reports nodes that host several voters and whose failure would cost the cluster its quorum.
fn one_node(status: &ClusterStatus) -> Vec<String> {
    let (Some(quorum), Some(up)) = (status.quorum, status.voters_up) else { return Vec::new() };
    let mut nodes: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    let voters = status.members.iter().filter(|member| member.role == Some(Role::Voter));
    for member in voters.filter(|member| member.healthy == Some(true)) {
        nodes.entry(member.node.as_deref().unwrap_or_default()).or_default().push(&member.name);
    }
    let is_needed = |(node, members): &(&str, Vec<&str>)| {
        !node.is_empty() && members.len() > 1 && up >= quorum && up - members.len() < quorum
    };
    let needed = nodes.into_iter().filter(is_needed);
    needed
        .map(|(node, members)| {
            format!("if {node} fails, the cluster loses its quorum: {} run there", members.join(" and "))
        })
        .collect()
}

fn space(members: &[MemberStatus]) -> Option<String> {
    let share = |member: &MemberStatus| {
        let quota = i64::try_from(member.quota?).ok().filter(|quota| *quota > 0)?;
        Some(member.db_size? * 100 / quota)
    };
    let fullest = members.iter().filter_map(share).max().unwrap_or(0);
    let free = members.iter().filter_map(|member| Some((member.db_size?, member.db_size_in_use?)));
    let is_loose = free.into_iter().any(|(size, used)| size - used > WORTH_IT && used * 2 < size);
    let maintain = Command::maintain();
    if fullest < NEARLY_FULL {
        return is_loose.then(|| format!("more than half of the database is free space: {maintain} {FREE}"));
    }
    let full = format!("the database takes up {fullest}% of its quota");
    Some(if is_loose {
        format!("{full}, and most of that is free space: {maintain} {FREE}")
    } else {
        format!("{full}: {maintain} {ROOM}")
    })
}

fn certificates(status: &ClusterStatus) -> Vec<String> {
    let soon = status.certificates.iter().filter(|one| one.days_left < SOON);
    soon.map(|one| match one.days_left {
        days if days < 0 => format!("the certificate in {} has expired: {RENEW}", one.secret),
        0 | 1 => format!("the certificate in {} expires within two days: {RENEW}", one.secret),
        days => format!("the certificate in {} expires in {days} days: {RENEW}", one.secret),
    })
    .collect()
}

fn version(members: &[MemberStatus]) -> Vec<String> {
    let versions = members.iter().filter_map(|member| member.version.as_ref()?.parse::<Version>().ok());
    let Some(oldest) = versions.min() else { return Vec::new() };
    let minor = format!("{}.{}", oldest.major, oldest.minor);
    let newest = Version::newest(&minor).filter(|newest| *newest > oldest);
    let patch = newest.map(|newest| {
        format!("etcd {oldest} lacks the fixes in {newest}: set `cluster.version` to \"{newest}\"")
    });
    let last = (oldest.minor <= 5)
        .then(|| format!("etcd {minor} is out of date: see docs/upgrades.md for how to upgrade to 3.6"));
    patch.into_iter().chain(last).collect()
}
