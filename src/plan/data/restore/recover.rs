//! A cluster that will never have a quorum again: who has lost their data, and what is left.

use std::collections::BTreeSet;

use super::pending;
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code,
        model::{blocked::saves, given::Given},
    },
    value::{certificate::Side, crash_log, member::quorum},
    world::{
        observed::{Journal, Live, Observed, Pod, journal::Source},
        roster::{Known, Roster},
        rules::claims::{Doubt, doubt},
    },
};

/// The members that still answer, if the cluster can only continue with what they have; or why it
/// cannot, or need not.
pub(super) fn survivors(given: Given<'_>) -> Result<BTreeSet<usize>, Blocked> {
    let Given { observed: Observed { live, .. }, roster, .. } = given;
    let stop = |reason: String, help: String| Err(Blocked::because(Code::CannotRecover, reason, help));
    if roster.has_quorum() {
        let run = live.journal.found().and_then(Journal::unfinished);
        let help = match run.is_some_and(|run| run.intended.restore.is_some()) {
            true => "`--abandon` drops the unfinished recovery",
            false => "`status` shows each member, and `--replace` rebuilds a single one from the others",
        };
        return stop("the cluster has a quorum, so there is nothing to recover".to_owned(), help.to_owned());
    }
    let known = || roster.members().filter(|known| known.record.is_some());
    let unsure = known().find_map(|known| {
        let (pod, node) = (known.pod?, known.node?);
        (!node.ready && known.answer().is_none()).then(|| (pod.name.clone(), node.name.clone()))
    });
    if let Some((pod, node)) = unsure {
        return stop(
            format!("{pod} is on {node}, which does not answer, so the member may still be running there"),
            format!(
                "bring {node} back. If it is gone for good, delete it (`kubectl delete node {node}`), and plan again"
            ),
        );
    }
    let all = known().count();
    // Members of an adopted cluster are only recorded once they have volumes.
    if all == 0 || all < quorum(roster.voters()) {
        let help = format!(
            "save a snapshot from a member that still answers: run {}, then use `--restore SNAPSHOT`",
            saves(
                roster.members().find(|known| known.answer().is_some()).map_or("NAME", |known| &known.name)
            )
        );
        return stop("the journal does not record enough of the members".to_owned(), help);
    }
    let (lost, left): (Vec<&Known<'_>>, Vec<&Known<'_>>) = known().partition(|known| is_lost(live, known));
    let names =
        |all: &[&Known<'_>]| all.iter().map(|known| known.name.as_str()).collect::<Vec<_>>().join(", ");
    if !is_mostly_lost(live, roster) {
        let help = format!(
            "{}, the cluster recovers by itself, and nothing is lost{}",
            match all {
                1 => "bring its pod back: once it runs".to_owned(),
                _ => format!("bring their pods back: once {} of them run", quorum(all)),
            },
            unreachable(&left).map(|how| format!(". {how}")).unwrap_or_default()
        );
        return stop(
            match all {
                1 => format!("{}, the only member, still has its volume", names(&left)),
                _ => format!("{} of {all} members still have their volumes: {}", left.len(), names(&left)),
            },
            help,
        );
    }
    let answers: BTreeSet<usize> =
        left.iter().filter(|known| known.answer().is_some()).map(|known| known.ordinal).collect();
    match answers.is_empty() {
        true => Err(Blocked::because(
            Code::DataGone,
            match all {
                1 => format!("{}, the only member, has lost its data", names(&lost)),
                _ => format!(
                    "{} of {all} members have lost their data ({}), and no other one answers{}",
                    lost.len(),
                    names(&lost),
                    if left.is_empty() { String::new() } else { format!("; still there: {}", names(&left)) }
                ),
            },
            begun(given.desired, live).unwrap_or_else(|| {
                let kept = match left.is_empty() {
                    true => "",
                    false => {
                        ". Do not delete the claims of members that still have their volumes: their data may be newer"
                    }
                };
                let copy = cannot_log_in(given.desired, &left).unwrap_or_default();
                format!(
                    "{copy}go back to the newest snapshot with `apply FILE --restore SNAPSHOT`; `etcdctl-stack backups FILE` \
                     lists them{kept}"
                )
            }),
        )),
        false => Ok(answers),
    }
}

/// Checking a password takes a quorum, so a running member without client TLS can seem dead.
fn cannot_log_in(desired: &Desired, left: &[&Known<'_>]) -> Option<String> {
    desired.names.root_password()?;
    let is_it =
        |pod: &Pod| pod.phase == "Running" && pod.trouble.is_none() && pod.plain.contains(&Side::Client);
    let name = &left.iter().find(|known| known.pod.is_some_and(is_it))?.name;
    Some(format!(
        "{name} is running, but cannot check the password of `root` without a quorum. To keep its data, follow \
         \"Copying a member's database\" in docs/runbooks.md. Otherwise, "
    ))
}

/// What to do about volumes that no node can use. Their node may come back, and only people
/// know whether it does.
fn unreachable(left: &[&Known<'_>]) -> Option<String> {
    let no_node = |known: &&&Known<'_>| {
        let trouble = known.pod.and_then(|pod| pod.trouble.as_ref());
        trouble.is_some_and(|trouble| {
            let message = &trouble.message;
            message.contains("volume node affinity") || message.contains("PersistentVolume's node affinity")
        })
    };
    let claims = left.iter().filter(no_node).filter_map(|known| Some(known.claim?.name.as_str()));
    let claims: Vec<&str> = claims.collect();
    (!claims.is_empty()).then(|| {
        format!(
            "No node can use the volume of {}. Delete the claim only if the volume is gone for \
             good, then plan again",
            claims.join(", ")
        )
    })
}

/// Where an interrupted run has saved what the last members had.
fn begun(desired: &Desired, live: &Live) -> Option<String> {
    let run = live.journal.found()?.unfinished()?;
    let restored = pending(desired, live, &run.intended)?;
    let path = &run.snapshot.as_ref()?.path;
    let who = run.who.split('/').next().unwrap_or_default();
    let resume = match restored.source {
        Source::Survivors => "resume the recovery on that machine, or ",
        Source::Snapshot { .. } | Source::Folder(_) => "",
    };
    Some(format!(
        "{who} saved the members' data to `{path}`. To continue with that data, {resume}pass that file \
         or a copy of it to `--restore`"
    ))
}

/// What to do about a cluster without a quorum that will never have one again.
pub fn recovery_advice(given: Given<'_>) -> Option<Blocked> {
    let names = &given.desired.names;
    if names.data_in_pods || given.roster.has_quorum() {
        return None;
    }
    match survivors(given) {
        Err(stop) => Some(stop).filter(|stop| stop.is(Code::DataGone)),
        Ok(left) => {
            let live = &given.observed.live;
            let lost = given.roster.members().filter(|known| known.record.is_some() && is_lost(live, known));
            let lost: Vec<&str> = lost.map(|known| known.name.as_str()).collect();
            let left: Vec<String> = left.iter().map(|ordinal| names.member(*ordinal)).collect();
            Some(Blocked::because(
                Code::NoQuorum,
                format!(
                    "the cluster has no quorum, because {} {} data for good",
                    lost.join(", "),
                    if lost.len() == 1 { "has lost its" } else { "have lost their" }
                ),
                format!(
                    "do not restart {}, which would stop answering. `apply FILE --recover` saves what is left, and restores \
                     it",
                    left.join(" or ")
                ),
            ))
        }
    }
}

/// Whether too few of the recorded members have their data to ever be a quorum again.
pub fn is_mostly_lost(live: &Live, roster: &Roster<'_>) -> bool {
    let recorded = || roster.members().filter(|known| known.record.is_some());
    let all = recorded().count();
    all > 0 && recorded().filter(|known| !is_lost(live, known)).count() < quorum(all)
}

/// Whether a member's data is gone for good.
pub fn is_lost(live: &Live, known: &Known<'_>) -> bool {
    let cluster = live.journal.found().and_then(|journal| journal.cluster_id);
    let words = known.pod.and_then(|pod| pod.trouble.as_ref()?.last_words.as_deref());
    // A claim that was bound again may have all its data: only a member that starts shows it.
    let is_certain = |doubt| doubt != Doubt::Unrecorded && (doubt != Doubt::Recreated || known.pod.is_some());
    known.answer().is_none()
        && (doubt(known.claim, known.record, cluster).is_some_and(is_certain)
            || words.and_then(crash_log::loss).is_some()
            || volume_is_gone(known))
}

/// Whether the volume of a claim was deleted: no pod can use it.
pub fn volume_is_gone(known: &Known<'_>) -> bool {
    known.claim.is_some_and(|claim| claim.phase == "Lost")
}
