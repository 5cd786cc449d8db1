//! What follows when members that keep their data in their pods lose those pods?
//!
//! While a quorum is left, the others have a copy, so nobody needs to ask for such a member to join again. Once too
//! few voters have data to form a quorum, there is no way back but the snapshot of a survivor, or an older backup.
//!
//! For example, if one of three members loses its pod, the next plan replaces that member. If two lose their pods
//! at once, the plan is blocked, and advises `--recover`, which saves the data of the third and starts a new
//! cluster with its keys.

use crate::{
    plan::{
        Blocked, Code, Command, Ending, Intent,
        data::way_back,
        model::{facts::recorded_cluster, given::Given},
    },
    value::{
        member::{Role, quorum},
        repair::Repair,
    },
    world::{
        observed::journal::Replaced,
        roster::{Known, Roster},
    },
};

/// The members that have lost their data and that the others can bring back, as members to replace. `wanted` is the
/// size in the stack file: members beyond it leave anyway, and are left out.
pub fn lost<'a>(roster: &'a Roster<'a>, wanted: usize) -> impl Iterator<Item = (&'a Known<'a>, Replaced)> {
    let highest = roster.highest_listed();
    roster.members().take(wanted).filter(move |known| Some(known.ordinal) <= highest).filter_map(|known| {
        let claim_uid = known.record.map(|record| record.claim_uid.clone());
        let is_gone = match known.listed {
            Some(_) => known.has_started() && !known.has_data_in_pod(),
            // A run that was replacing the member was interrupted, or someone removed the member.
            None => known.record.is_some(),
        };
        is_gone.then(|| (known, Replaced { id: known.id(), started: true, claim_uid }))
    })
}

/// Warns, before a cluster without volumes is founded, how many lost pods would cost all data.
pub fn warning(given: Given<'_>) -> Option<String> {
    let members = usize::from(given.desired.stack.members);
    let fatal = members - quorum(members) + 1;
    let is_guarded = given.desired.stack.guard.as_ref().is_some_and(|guard| guard.may(Repair::LostPod));
    let when = if is_guarded { "with the help of the guard" } else { "with the next `apply`" };
    (given.desired.names.data_in_pods && !given.bootstrapped).then(|| {
        format!(
            "members keep their data in their pods: one that loses its pod gets the data back from the others \
             {when}, and if {fatal} of {members} are lost before that, all data is lost"
        )
    })
}

/// Refuses to give up the pods while a member that does not answer may have the newest data in its pod. `None` if
/// there is no such member, or if a quorum of voters answers, because one of those has every acknowledged write.
pub fn unsaved(Given { desired, roster, .. }: Given<'_>) -> Option<Blocked> {
    let answers =
        roster.members().filter_map(Known::answer).filter(|status| status.role == Role::Voter).count();
    let is_unread = |known: &&Known<'_>| {
        known.has_data_in_pod() && known.answer().is_none() && known.pod.is_some_and(|pod| !pod.terminating)
    };
    // Every acknowledged write is on one member of any quorum.
    let name = &roster.members().find(is_unread).filter(|_| answers < quorum(roster.voters()))?.name;
    Some(Blocked::because(
        Code::CannotRecover,
        format!("{name} does not answer, and its pod may have newer data than any other copy"),
        Blocked::with_last_resort(
            &format!("keep the pod of {name}, and bring the member back"),
            "it cannot be brought back",
            &format!("give its data up with `kubectl -n {} delete pod {name}`", desired.names.namespace),
        ),
    ))
}

/// The advice for a cluster without volumes in which no member answers: bring back a member whose pod may still
/// have data, or else restore a backup, or else start with an empty cluster.
pub fn starting_over(given @ Given { desired, observed, .. }: Given<'_>) -> String {
    let help =
        unsaved(given).and_then(|reason| reason.help).or_else(|| way_back::help(desired, &observed.live));
    help.unwrap_or_else(|| {
        format!(
            "{}. If you have one elsewhere, use {}. For an empty cluster, start over with {}",
            observed.live.snapshots.describe_none(),
            Command::restore_any(),
            Command::apply(Intent { end: Some(Ending::Destroy), skip_snapshot: true, ..Intent::default() })
        )
    })
}

/// Blocks the plan of a cluster without volumes in which too few voters have data to ever form a quorum again. The
/// help names the best data that is left: a survivor's, or a backup that has more. `None` if the cluster has a
/// quorum or may regain it.
pub fn beyond_repair(given: Given<'_>) -> Option<Blocked> {
    let roster = given.roster;
    // If the journal was deleted, only the pods show who the members are.
    let are_unrecorded = roster.members().all(|known| known.record.is_none())
        && matches!(recorded_cluster(given.desired, &given.observed.live), Ok(Some(_)));
    // A learner may have all the data, but it has no vote. Nor has a member that was removed.
    let votes = |known: &&Known<'_>| match roster.reading {
        Some(_) => known.is_voter(),
        None if are_unrecorded => known.pod.is_some(),
        None => known.record.is_some(),
    };
    let (with_data, lost): (Vec<_>, Vec<_>) =
        roster.members().filter(votes).partition(|known| known.has_data_in_pod());
    let (voters, needed) = (with_data.len() + lost.len(), quorum(with_data.len() + lost.len()));
    if !given.desired.names.data_in_pods || roster.has_quorum() || voters == 0 || with_data.len() >= needed {
        return None;
    }
    let names: Vec<&str> = lost.iter().map(|known| known.name.as_str()).collect();
    let help = match roster.newest_voter() {
        Some(known) if let Some(more) = way_back::has_more(given, known.answer()?.revision) => more.help?,
        Some(known) => format!(
            "keep the pod of {}: {} saves its data, and starts a new cluster with the keys",
            known.name,
            Command::recover()
        ),
        None => starting_over(given),
    };
    Some(Blocked::because(
        Code::DataGone,
        format!(
            "{} of {voters} members lost their data with their pods ({}); a quorum needs {needed} with data, so the \
             cluster cannot recover",
            lost.len(),
            names.join(", ")
        ),
        help,
    ))
}
