//! Describes the members' recent restarts, for `status` and `probe --from`.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use crate::{
    value::quantity::{count, join_with_and},
    world::{
        observed::Live,
        rules::restarts::{self, Restart},
    },
};

/// Exits that are at most this far apart count as simultaneous.
const SAME_MOMENT: SignedDuration = SignedDuration::from_secs(2);

const STOPPED_TOGETHER: &str = ". All members stopped together, outside any run of this tool. If someone has put \
    older copies of their volumes back, the later writes are lost, and clients that watch keys must be restarted";

/// Describes the members that keep restarting, with one message for each reason.
pub fn warnings(live: &Live, now: Timestamp) -> Vec<String> {
    let warning = |group: Vec<Restart<'_>>| {
        let keep = if group.len() == 1 { "keeps" } else { "keep" };
        Some(format!(
            "{} {keep} restarting ({} in total). {}",
            names(&group),
            count_exits(&group),
            describe_last_exit(&group)?
        ))
    };
    group_by_reason(restarts::repeated(live, now)).filter_map(warning).collect()
}

/// Describes the other members that restarted recently and are running again.
pub fn notes(live: &Live, now: Timestamp) -> Vec<String> {
    let mut single = restarts::recent(live, now);
    single.retain(|restart| !restart.is_repeated && restart.pod.is_running());
    let note = |group: Vec<Restart<'_>>| {
        Some(format!(
            "{} restarted recently ({} in total). {}{}",
            names(&group),
            count_exits(&group),
            describe_last_exit(&group)?,
            if have_all_stopped_together(&group, live) { STOPPED_TOGETHER } else { "" }
        ))
    };
    group_by_reason(single).filter_map(note).collect()
}

/// Whether the group has every member of a cluster of several, and their processes exited at the same moment. A failed
/// probe or a lack of memory already explains an exit.
fn have_all_stopped_together(group: &[Restart<'_>], live: &Live) -> bool {
    let is_everyone = group.len() > 1 && live.pods.found().is_some_and(|pods| pods.len() == group.len());
    let is_close = |one: &Restart<'_>| {
        group.iter().all(|other| one.exited_at.duration_since(other.exited_at) <= SAME_MOMENT)
    };
    let is_explained =
        |one: &Restart<'_>| one.exit.failed_probe.is_some() || one.exit.is_out_of_memory_kill();
    is_everyone && group.iter().all(is_close) && !group.iter().any(is_explained)
}

fn group_by_reason(restarts: Vec<Restart<'_>>) -> impl Iterator<Item = Vec<Restart<'_>>> {
    let mut groups: BTreeMap<String, Vec<Restart<'_>>> = BTreeMap::new();
    for restart in restarts {
        groups.entry(restart.exit.describe_reason()).or_default().push(restart);
    }
    groups.into_values()
}

fn count_exits(group: &[Restart<'_>]) -> String {
    count(group.iter().filter_map(|restart| usize::try_from(restart.exit.count).ok()).sum::<usize>(), "exit")
}

fn names(group: &[Restart<'_>]) -> String {
    join_with_and(&Vec::from_iter(group.iter().map(|restart| restart.pod.name.as_str())))
}

fn describe_last_exit(group: &[Restart<'_>]) -> Option<String> {
    let Restart { exit, exited_at, .. } = group.iter().max_by_key(|restart| restart.exited_at)?;
    let event = exit.failed_probe.as_ref().and_then(|probe| probe.message.as_ref());
    let event = event.map_or_default(|message| format!(". Event: {message}"));
    Some(format!("At {}, {}{event}", exited_at.strftime("%H:%M:%S UTC"), exit.describe_reason()))
}
