//! Finds conditions that will become problems unless the user acts.

use std::collections::BTreeMap;

use super::{ClusterStatus, MemberStatus};
use crate::{
    desired::{Desired, Names},
    value::{
        command::Command,
        member::Role,
        message::{Message, message},
        quantity::count,
        version::{Outdated, Version},
    },
    world::rules::{
        memory,
        space::{self, MAINTAIN_DELETES, NEARLY_FULL_PERCENT},
    },
};

/// The number of free bytes above which defragmentation is worthwhile.
const MIN_RECLAIMABLE_BYTES: i64 = 100 << 20;
/// A certificate that expires in fewer than this many days should already have been renewed.
pub const SOON: i64 = 30;

const DEFRAGMENT_ADVICE: &str =
    "defragmenting frees enough space and deletes nothing (see docs/runbooks.md#the-database-is-full)";
const RENEW_ADVICE: &str = "run `apply`, or renew the certificate with the program that issued it";
const EXTERNAL_RENEW_ADVICE: &str =
    "renew it with the program that issued it. This tool does not write that Secret";

/// Returns the conditions that need attention, most urgent first.
pub fn collect_warnings(status: &ClusterStatus, desired: &Desired) -> Vec<Message> {
    let members = &status.members;
    let urgent = oom_warnings(members).into_iter().chain(shared_node_warnings(status)).map(Message::from);
    urgent
        .chain(database_space_warning(members))
        .chain(certificate_expiry_warnings(status, &desired.names).into_iter().map(Message::from))
        .chain(version_warnings(members, desired))
        .collect()
}

/// Reports OOM-killed members even if they have recovered, because the kill is likely to recur.
fn oom_warnings(members: &[MemberStatus]) -> Vec<String> {
    let line = |member: &MemberStatus| {
        let at = member.killed_for_memory?.strftime("%Y-%m-%d %H:%M UTC");
        let recovery = if member.healthy == Some(true) { ", and is running again" } else { "" };
        Some(format!(
            "{} was OOM-killed on {at}{recovery}: {}{}",
            member.name,
            memory::RAISE,
            describe_watchers(member, members).unwrap_or_default()
        ))
    };
    members.iter().filter_map(line).collect()
}

/// Reports the killed member's watcher count, because a client that leaks watchers will exhaust any memory limit.
/// If that member has no metrics, the member with the most watchers is used. Returns `None` if the count is zero or
/// unknown.
fn describe_watchers(killed: &MemberStatus, members: &[MemberStatus]) -> Option<String> {
    let watchers_of =
        |member: &MemberStatus| Some((member.performance.as_ref()?.watchers?, member.name.clone()));
    let (number, name) = watchers_of(killed).or_else(|| members.iter().filter_map(watchers_of).max())?;
    let watchers = count(usize::try_from(number).ok()?, "watcher");
    (number > 0).then(|| {
        format!(". {name} now has {watchers}; if that number keeps rising, a client may be leaking watches")
    })
}

/// Reports nodes that host several voters and whose failure would cost the cluster its quorum.
fn shared_node_warnings(status: &ClusterStatus) -> Vec<String> {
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

/// Returns how much of its quota a member's database takes up, if known.
pub(super) fn percent_of_quota(member: &MemberStatus) -> Option<u64> {
    (member.db_size?.unsigned_abs() * 100).checked_div(member.quota?)
}

/// Whether defragmenting frees enough space in a member's database. `None` if that is unknown.
fn is_defragmenting_enough(member: &MemberStatus) -> Option<bool> {
    Some(space::is_defragmenting_enough(member.db_size_in_use?.unsigned_abs(), member.quota?))
}

fn database_space_warning(members: &[MemberStatus]) -> Option<Message> {
    let fullest = members.iter().filter_map(percent_of_quota).max().unwrap_or(0);
    let free = members.iter().filter_map(|member| Some((member.db_size?, member.db_size_in_use?)));
    let is_fragmented =
        free.into_iter().any(|(size, used)| size - used > MIN_RECLAIMABLE_BYTES && used * 2 < size);
    let maintain = Command::maintain();
    if fullest < NEARLY_FULL_PERCENT {
        return is_fragmented.then(|| {
            message!(
                "more than half of the database is free space: {maintain} reclaims it, and {deletes}",
                maintain,
                deletes = MAINTAIN_DELETES,
            )
        });
    }
    let full = format!("the database takes up {fullest}% of its quota");
    Some(if members.iter().filter_map(is_defragmenting_enough).min() == Some(true) {
        let alternative = space::advise_maintenance(maintain);
        message!(
            "{full}: {advice}. Alternatively, {alternative}",
            full,
            advice = DEFRAGMENT_ADVICE,
            alternative
        )
    } else {
        let advice = space::advise_checking_usage(maintain);
        message!("{full}: {advice}. Otherwise, raise `etcd.quota`", full, advice)
    })
}

fn certificate_expiry_warnings(status: &ClusterStatus, names: &Names) -> Vec<String> {
    let external: Vec<String> =
        names.provided().into_keys().chain(names.imported()).map(|key| key.name).collect();
    let soon = status.certificates.iter().filter(|certificate| certificate.days_left < SOON);
    soon.map(|certificate| {
        let expires = match certificate.days_left {
            ..0 => "has expired".to_owned(),
            0 | 1 => "expires within two days".to_owned(),
            days => format!("expires in {days} days"),
        };
        let advice =
            if external.contains(&certificate.secret) { EXTERNAL_RENEW_ADVICE } else { RENEW_ADVICE };
        format!("the certificate in {} {expires}: {advice}", certificate.secret)
    })
    .collect()
}

fn version_warnings(members: &[MemberStatus], desired: &Desired) -> Vec<Message> {
    let versions = members.iter().filter_map(|member| member.version.as_ref()?.parse::<Version>().ok());
    let Some(oldest) = versions.min() else { return Vec::new() };
    let patch = Outdated::of(oldest).map(|outdated| {
        let fix = describe_version_fix(outdated, desired);
        message!("{faults}. {fix}", faults = outdated.to_string(), fix)
    });
    let minor = (oldest.minor <= 5).then(|| {
        format!("etcd 3.{} is out of date: see docs/upgrades.md for how to upgrade to 3.6", oldest.minor)
    });
    patch.into_iter().chain(minor.map(Message::from)).collect()
}

/// Says how to leave an outdated release. If an upgrade is pending, the advice keeps that upgrade's minor version.
fn describe_version_fix(running: Outdated, desired: &Desired) -> Message {
    let image = &desired.stack.image;
    let wanted = desired.later_versions.last().copied().or(Version::of_tag(&image.tag));
    let wanted = wanted.or(desired.stack.version_pinned.then_some(desired.stack.version));
    let newest = match wanted.filter(|wanted| *wanted > running.version) {
        None => running.newest,
        Some(wanted) if let Some(outdated) = Outdated::of(wanted) => outdated.newest,
        // A digest or a floating tag may still select the old release.
        Some(wanted) if image.digest.is_some() || Version::of_tag(&image.tag).is_none() => wanted,
        Some(_) => {
            let apply = Command::plain_apply();
            return message!("The stack file already asks for a newer release, so run {apply}", apply);
        }
    };
    message!("To upgrade, {edit}", edit = image.describe_edit_to(newest))
}
