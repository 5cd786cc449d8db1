//! A cluster that will not have a quorum again: what is left of its data, and where.
//!
//! Members that answer can send what they have. The volume of any other may still hold a database,
//! whatever keeps its member from starting. So data only counts as lost once its claim is gone, or its
//! volume was read.

use std::collections::BTreeSet;

use super::{
    OF_ANOTHER_CLUSTER,
    lost::{is_mostly_lost, may_revive, voters},
    pending, stalled,
};
use crate::{
    plan::{
        Blocked, Code, Command,
        data::way_back,
        model::{blocked::saves, facts::is_scaled_to_zero, given::Given},
        trust::lost_authority,
    },
    value::member::quorum,
    world::{
        observed::{
            Journal, Observed,
            journal::{Restored, Source},
        },
        roster::{Known, Roster, claims_of},
    },
};

/// Where data is left, by ordinal.
#[derive(Clone, Debug, Default)]
pub struct Remains {
    /// Members that can send it.
    pub answering: BTreeSet<usize>,
    /// Members whose volumes have to be read.
    pub volumes: BTreeSet<usize>,
    /// Whether the members stop before that, because they might serve again and write more.
    pub stops_first: bool,
}

/// What is left, if the cluster can only continue with that; or why it cannot, or need not.
pub fn remains(given: Given<'_>) -> Result<Remains, Blocked> {
    remains_of(given, false)
}

/// The same if a person asks for it, who may also give up a cluster that has not served for a while.
pub fn remains_on_request(given: Given<'_>) -> Result<Remains, Blocked> {
    remains_of(given, stalled::recoverable_from(given.roster).is_some_and(|from| from <= given.now))
}

fn remains_of(given: Given<'_>, is_given_up: bool) -> Result<Remains, Blocked> {
    let Given { desired, observed: Observed { live, .. }, roster, intended, .. } = given;
    let all_voters = voters(desired, live, roster);
    if let Some(reason) = too_early(given, &all_voters, is_given_up) {
        return Err(reason);
    }
    let stops_first = may_revive(desired, live, roster);
    let answers = |known: &Known<'_>| known.answer().is_some() && !lost_authority::locks_us_out(intended);
    let answering: Vec<&Known<'_>> = all_voters.iter().copied().filter(|known| answers(known)).collect();
    let to_read = all_voters.iter().copied().filter(|known| stops_first || !answers(known));
    let may_have_data = |known: &&Known<'_>| {
        // No new pod can use a claim that is being deleted.
        known.may_hold_data()
            && !known.claim_is_terminating()
            && intended.read.get(&known.name).is_none_or(|revision| *revision > OF_ANOTHER_CLUSTER)
    };
    let (stranded, volumes): (Vec<&Known<'_>>, Vec<&Known<'_>>) =
        to_read.filter(may_have_data).partition(|known| known.is_stranded());
    // The first volume takes the recovered data.
    let is_needed =
        stranded.iter().any(|known| known.ordinal == 0) || answering.is_empty() && volumes.is_empty();
    if is_needed && let Some(help) = help_for_stranded(&stranded) {
        let reason = format!("the volume of {} is out of reach", names(&stranded));
        return Err(Blocked::because(Code::CannotRecover, reason, help));
    }
    // Stopping the members would delete that data before any was saved.
    if stops_first
        && answering.is_empty()
        && !volumes.is_empty()
        && let Some(reason) = kept_by_pods(given, &all_voters, true)
    {
        return Err(reason);
    }
    let ordinals = |members: &[&Known<'_>]| members.iter().map(|known| known.ordinal).collect();
    let remains = Remains { answering: ordinals(&answering), volumes: ordinals(&volumes), stops_first };
    if volumes.iter().any(|known| !intended.read.contains_key(&known.name)) {
        return Ok(remains);
    }
    let answered_revisions = answering.iter().filter_map(|known| Some(known.answer()?.revision));
    let best = answered_revisions.chain(intended.read.values().flatten().copied()).chain(rescued(given)).max();
    match best.and_then(|best| way_back::has_more(given, best)) {
        Some(reason) => Err(reason),
        _ if answering.is_empty() && volumes.is_empty() => Err(data_gone(given, &all_voters)),
        _ => Ok(remains),
    }
}

/// Why nothing may be given up yet.
fn too_early(given: Given<'_>, all_voters: &[&Known<'_>], is_given_up: bool) -> Option<Blocked> {
    let Given { desired, observed: Observed { live, .. }, roster, .. } = given;
    let not_yet = |reason: String, help: String| Some(Blocked::because(Code::CannotRecover, reason, help));
    let run = live.journal.found().and_then(Journal::unfinished);
    if !live.shows_what_is_left() {
        let reason = "its PVCs, pods or journal could not be read, so nothing is known to be lost";
        return not_yet(reason.to_owned(), "plan again once they can be read".to_owned());
    }
    if roster.has_quorum() {
        let help = if run.is_some_and(|run| run.intended.restore.is_some()) {
            "`--abandon` drops the unfinished recovery"
        } else {
            "`status` shows each member, and `--replace` rebuilds a single one from the others"
        };
        return not_yet(
            "the cluster has a quorum, so there is nothing to recover".to_owned(),
            help.to_owned(),
        );
    }
    if let Some((pod, node)) = all_voters.iter().find_map(|known| Some((&known.name, known.unseen_on()?))) {
        return not_yet(
            format!("{pod} is on {node}, which does not answer, so the member may still be running there"),
            format!(
                "bring {node} back. If it is gone for good, delete it (`kubectl delete node {node}`), and plan again"
            ),
        );
    }
    if all_voters.len() < quorum(roster.voters()) {
        let member =
            roster.members().find(|known| known.answer().is_some()).map_or("NAME", |known| &known.name);
        let help = format!(
            "save a snapshot from a member that still answers: run {}, then use {}",
            saves(member),
            Command::restore_any()
        );
        return not_yet("the journal does not record enough of the members".to_owned(), help);
    }
    // Stopped members have no logs to show that they cannot start.
    let begun = run.and_then(|run| pending(desired, live, &run.intended));
    if is_given_up
        || is_mostly_lost(desired, live, roster)
        || begun.is_some_and(Restored::is_recovery) && is_scaled_to_zero(desired, live)
    {
        return None;
    }
    let left: Vec<&Known<'_>> = all_voters.iter().copied().filter(|known| !known.cannot_start_again()).collect();
    if help_for_stranded(&left).is_none()
        && let Some(reason) = stalled::too_early(given)
    {
        return Some(reason);
    }
    let (reason, first) = match all_voters.len() {
        1 => (
            format!("{}, the only member, still has its volume", names(&left)),
            "bring its pod back: once it runs".to_owned(),
        ),
        count => (
            format!("{} of {count} members still have their volumes: {}", left.len(), names(&left)),
            format!("bring their pods back: once {} of them run", quorum(count)),
        ),
    };
    let stranded = help_for_stranded(&left).map(|how| format!(". {how}")).unwrap_or_default();
    not_yet(reason, format!("{first}, the cluster recovers by itself, and nothing is lost{stranded}"))
}

/// Data that only the pods of silent members can still read.
fn kept_by_pods(given: Given<'_>, all_voters: &[&Known<'_>], has_other_volumes: bool) -> Option<Blocked> {
    let is_kept_by_its_pod = |known: &&Known<'_>| {
        known.pod.is_some_and(|pod| !pod.terminating) && known.may_hold_data() && known.claim_is_terminating()
    };
    let kept: Vec<&Known<'_>> = all_voters.iter().copied().filter(is_kept_by_its_pod).collect();
    kept.first()?;
    let mut help = "keep its pod, because the data is deleted with it. Follow \"Copying a member's database\" in docs/runbooks.md".to_owned();
    if has_other_volumes {
        let pods: Vec<&str> = kept.iter().map(|known| known.name.as_str()).collect();
        help += &format!(
            ". Or give that data up with `kubectl -n {} delete pod {}`, and recover from the other volumes",
            given.desired.names.namespace,
            pods.join(" ")
        );
    }
    let reason = format!(
        "no member answers, and the PVC of {} is being deleted, so no other pod can read it",
        names(&kept)
    );
    Some(Blocked::because(Code::ClaimLost, reason, help))
}

fn data_gone(given: Given<'_>, all_voters: &[&Known<'_>]) -> Blocked {
    let Given { desired, observed: Observed { live, .. }, .. } = given;
    if let Some(reason) = kept_by_pods(given, all_voters, false) {
        return reason;
    }
    let reason = match all_voters {
        [only] => format!("{}, the only member, has lost its data", only.name),
        _ => format!("all {} members have lost their data ({})", all_voters.len(), names(all_voters)),
    };
    let help = where_saved(given).or_else(|| way_back::help(desired, live)).unwrap_or_else(|| {
        format!(
            "{}. If you have one elsewhere, go back to it with {}",
            live.snapshots.describe_none(),
            Command::restore_any()
        )
    });
    Blocked::because(Code::DataGone, reason, help)
}

/// The revision that an interrupted recovery has saved.
fn rescued(given: Given<'_>) -> Option<i64> {
    let run = given.observed.live.journal.found()?.unfinished()?;
    pending(given.desired, &given.observed.live, &run.intended).filter(|begun| begun.is_recovery())?;
    Some(run.snapshot.as_ref()?.revision)
}

fn names(members: &[&Known<'_>]) -> String {
    members.iter().map(|known| known.name.as_str()).collect::<Vec<_>>().join(", ")
}

/// What to do about volumes that no node can use.
fn help_for_stranded(among: &[&Known<'_>]) -> Option<String> {
    let claims = claims_of(among.iter().copied().filter(|known| known.is_stranded()));
    (!claims.is_empty()).then(|| {
        format!(
            "No node can use the volume of {}. Delete the PVC only if the volume is gone for \
             good, then plan again",
            claims.join(", ")
        )
    })
}

/// Where an interrupted run has saved what the last members had.
fn where_saved(Given { desired, observed: Observed { live, .. }, .. }: Given<'_>) -> Option<String> {
    let run = live.journal.found()?.unfinished()?;
    let restored = pending(desired, live, &run.intended)?;
    let path = &run.snapshot.as_ref()?.path;
    let who = run.who.split('/').next().unwrap_or_default();
    let resume = match restored.source {
        Source::Survivors => "resume the recovery on that machine, or ",
        Source::Snapshot { .. } | Source::Folder(_) | Source::Cluster(_) => "",
    };
    Some(format!(
        "{who} saved the members' data to `{path}`. To continue with that data, {resume}pass that file \
         or a copy of it to `--restore`"
    ))
}

/// What a recovery compares, and what it leaves out, as sentences that follow another.
pub(super) fn describe_remains(given: Given<'_>) -> String {
    let Given { desired, observed: Observed { live, .. }, roster, intended, .. } = given;
    let revision = |known: &Known<'_>| {
        let revision = known
            .answer()
            .map(|status| status.revision)
            .or(*intended.read.get(&known.name).unwrap_or(&None))?;
        (Some(revision) != OF_ANOTHER_CLUSTER).then(|| format!("; {} is at revision {revision}", known.name))
    };
    let snapshot =
        way_back::of_members(desired, live).map(|backup| format!("; {} has {backup}", backup.as_the_newest()));
    let stranded: Vec<&Known<'_>> = roster.members().filter(|known| known.is_stranded()).collect();
    let skipped = (!stranded.is_empty()).then(|| {
        format!("; no node can reach the volume of {}, which may have newer data", names(&stranded))
    });
    roster
        .members()
        .filter_map(revision)
        .chain(snapshot)
        .chain(skipped)
        .chain(only_in_logs(roster).map(|lost| format!(". {lost}")))
        .collect()
}

/// What a recovery loses if every database is older than its write-ahead log, as a sentence.
pub fn only_in_logs(roster: &Roster<'_>) -> Option<String> {
    let behind = |known: &Known<'_>| known.evidence()?.database_behind;
    let (databases, logs): (Vec<u64>, Vec<u64>) = roster.members().filter_map(behind).unzip();
    let (database, log) = (databases.into_iter().max()?, logs.into_iter().max()?);
    let has_others = roster.members().any(|known| known.may_hold_data() && behind(known).is_none());
    (!roster.has_answers()).then(|| {
        format!(
            "{} newest database ends at Raft entry {database}, and the write-ahead logs reach entry {log} or more. Logs are not replayed, \
             so the writes in at least {} entries are lost. The logs stay in the old folders on the volumes",
            if has_others { "Unless another volume has a better one, the" } else { "The" },
            log - database
        )
    })
}

/// What to do about a cluster without a quorum that will never have one again.
pub fn recovery_advice(given: Given<'_>) -> Option<Blocked> {
    let Given { desired, observed: Observed { live, .. }, roster, .. } = given;
    if desired.names.data_in_pods || roster.has_quorum() {
        return None;
    }
    let Remains { answering, volumes, .. } = match remains(given) {
        Err(reason) => return Some(reason).filter(|reason| !reason.is(Code::CannotRecover)),
        Ok(remains) => remains,
    };
    let lost: Vec<&Known<'_>> =
        voters(desired, live, roster).into_iter().filter(|known| known.cannot_start_again()).collect();
    let what = match lost.len() {
        // A recovery has stopped them, and is given up.
        0 => return None,
        _ if lost.iter().any(|known| known.may_hold_data()) => "cannot start again",
        1 => "has lost its data for good",
        _ => "have lost their data for good",
    };
    let list = |ordinals: &BTreeSet<usize>, between: &str| {
        let names: Vec<String> = ordinals.iter().map(|ordinal| desired.names.member(*ordinal)).collect();
        Some(names.join(between)).filter(|names| !names.is_empty())
    };
    let stay =
        list(&answering, " or ").map(|names| format!("do not restart {names}, which would stop answering"));
    let keep = list(&volumes, ", ").map(|names| {
        format!("keep the PVC of {names}: the database there may be intact, and newer than any snapshot")
    });
    let first: Vec<String> = stay.into_iter().chain(keep).collect();
    Some(Blocked::because(
        Code::NoQuorum,
        format!("the cluster has no quorum, because {} {what}", names(&lost)),
        format!("{}. {} saves what is left, and restores it", first.join("; "), Command::recover()),
    ))
}
