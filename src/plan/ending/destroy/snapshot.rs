//! Saves a snapshot before the members stop, if possible.

use super::{
    Deletions, Desired, Ending, Intent, Journal, Live, Members, Observed, Plan,
    clients::{can_be_disconnected, is_disconnected, is_untried, survives_restart},
    recorded_cluster,
};
use crate::{
    plan::{Blocked, Code, model::blocked::saves},
    value::member::quorum,
    world::{
        observed::{
            Unread,
            journal::{Run, Snapshot},
        },
        roster::Roster,
        rules::claims::{Doubt, doubt},
    },
};

/// Whether a snapshot is saved. If data is deleted, this machine must have a snapshot of
/// it, or the user must say that none is needed.
pub fn snapshot(
    plan: &mut Plan,
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    goes: &Deletions,
) -> bool {
    let live = &observed.live;
    let nothing_left = desired.names.data_in_pods && goes.pods.is_empty();
    if intent.skip_snapshot || nothing_left || is_empty(desired, observed) {
        return false;
    }
    let back = goes.pods.iter().filter(|ordinal| survives_restart(desired, observed, **ordinal)).count();
    let lost = without_its_claim(desired, observed).filter(|_| !is_disconnected(desired, live));
    let replace = lost.as_ref().map(|(name, _)| format!("first run `apply --replace {name}`"));
    let mut first = None;
    let why = match &observed.members {
        // Members that answer now may not answer after a restart.
        Members::Read(reading) if !reading.linearizable => {
            let answers = reading.statuses.iter().find(|(_, status)| status.is_ok());
            plan.blocked.push(Blocked::because(
                Code::NoSnapshot,
                "no snapshot can be saved, because the members have no quorum: a member that stops now may \
                 never answer again"
                    .to_owned(),
                format!(
                    "first save the remaining data with {}, then continue with `--skip-snapshot`",
                    answers.map(|(name, _)| saves(name)).unwrap_or_default()
                ),
            ));
            return false;
        }
        Members::Read(_) if desired.names.data_in_pods => return true,
        Members::Read(_) if goes.pods.is_empty() && !is_disconnected(desired, live) => {
            format!("`{}` does not belong to this stack, and keeps running", desired.names.stateful_set())
        }
        Members::Read(reading)
            if back < quorum(reading.membership.voters()) && !is_disconnected(desired, live) =>
        {
            first = Some("make nodes schedulable first (`kubectl uncordon`)");
            format!(
                "members have to restart to disconnect clients, but only {back} of {} could be scheduled \
                 again",
                goes.pods.len()
            )
        }
        Members::Read(_) if let Some((name, doubt)) = &lost => {
            first = replace.as_deref();
            format!("members have to restart to disconnect clients, but the claim of {name} {doubt}")
        }
        Members::Read(_) if is_untried(desired, observed) => {
            first = Some(
                "first run `apply`; if the last rollout failed, revert that change in the stack file before you do",
            );
            "members have to restart to disconnect clients, but no responding member runs the current pod template"
                .to_owned()
        }
        Members::Read(_) if can_be_disconnected(desired, live) => {
            plan.warnings.extend(stuck_pod_warning(&Roster::of(&desired.names, observed)));
            return true;
        }
        // Without a StatefulSet, nothing can tell them to listen elsewhere.
        Members::Read(_) => {
            format!("clients cannot be disconnected without `{}`", desired.names.stateful_set())
        }
        Members::NotRunning => "no member is running".to_owned(),
        Members::Failed(reason) => Unread::members(reason).to_string(),
    };
    without(plan, saved(desired, live), goes.deletes_data(), &why, first);
    false
}

/// A member that `apply` would refuse to restart, and what happened to its claim.
fn without_its_claim(desired: &Desired, observed: &Observed) -> Option<(String, Doubt)> {
    let cluster = observed.live.journal.found().and_then(|journal| journal.cluster_id);
    Roster::of(&desired.names, observed).members().filter(|known| known.pod.is_some()).find_map(|known| {
        let doubt = doubt(known.claim, known.record, cluster).filter(|doubt| *doubt != Doubt::Unrecorded)?;
        Some((known.name.clone(), doubt))
    })
}

/// Warns of a pod whose deletion no kubelet would confirm.
fn stuck_pod_warning(roster: &Roster<'_>) -> Option<String> {
    roster.members().find_map(|known| {
        let (pod, node) = (&known.name, known.silent_node()?);
        Some(format!(
            "{pod} cannot be stopped while {node} does not answer, so the run will stall before the snapshot: first bring \
             {node} back, or delete it if it is gone for good"
        ))
    })
}

/// Says why no snapshot can be saved now, and what that means. `saved` is the file from
/// an earlier run, or what to do without one.
fn without(
    plan: &mut Plan,
    saved: Result<String, String>,
    deletes_data: bool,
    why: &str,
    first: Option<&str>,
) {
    match (saved, deletes_data) {
        (Ok(path), true) => plan.warnings.push(format!(
            "the data to be deleted was saved to `{path}` after all clients were disconnected"
        )),
        (Err(way_out), true) => plan.blocked.push(Blocked::because(
            Code::NoSnapshot,
            format!("no snapshot can be saved before the data is deleted: {why}"),
            first.map_or(way_out, |first| {
                format!("{first}, or delete the data without a copy: `--skip-snapshot`")
            }),
        )),
        (Ok(_), false) => {}
        (Err(_), false) => plan
            .warnings
            .push(format!("no snapshot will be saved, because {why}; the volumes keep their data")),
    }
}

/// Whether no member has ever started. A founder serves before its cluster is recorded.
fn is_empty(desired: &Desired, observed: &Observed) -> bool {
    let live = &observed.live;
    let founding = live.journal.found().and_then(|journal| journal.founding.as_ref());
    let may_have_bootstrapped = founding.is_some_and(|founding| founding.claim_uid.is_some());
    let answers = matches!(observed.members, Members::Read(_));
    matches!(recorded_cluster(desired, live), Ok(None)) && !may_have_bootstrapped && !answers
}

/// The snapshot that an earlier run saved before it stopped the members. As long as none
/// has started since, it has all their data.
pub fn complete<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Snapshot> {
    let (_, snapshot) = last(live)?;
    let stateful_set = live.objects.get(&desired.names.stateful_set())?;
    (stateful_set.is_absent() && live.pods.found()?.is_empty()).then_some(snapshot)
}

/// The last run and its snapshot, if that run was destroying the stack.
fn last(live: &Live) -> Option<(&Run, &Snapshot)> {
    let run = live.journal.found()?.run.as_ref()?;
    Some((run, run.snapshot.as_ref()?)).filter(|_| run.intended.end == Some(Ending::Destroy))
}

/// The file that an earlier run saved, if this machine still has it; otherwise what to do
/// without it.
fn saved(desired: &Desired, live: &Live) -> Result<String, String> {
    let back = match live.journal.found().and_then(Journal::unfinished) {
        _ if desired.stack.hibernate => {
            "remove `cluster.hibernate` and wake the members with `apply --abandon`"
        }
        Some(_) => "bring the members back with `apply --abandon`",
        None => "bring the members back with `apply`",
    };
    let Some((run, snapshot)) = last(live) else {
        return Err(format!("{back} first, or delete the data without a copy: `--skip-snapshot`"));
    };
    let pods = live.pods.found();
    if pods.is_some_and(|pods| !pods.is_empty() && pods.iter().all(|pod| pod.terminating)) {
        return Err("the members are stopping: run this again once their pods are gone".to_owned());
    }
    let path = &snapshot.path;
    if complete(desired, live).is_none() {
        return Err(format!(
            "clients may have written since `{path}` was saved: {back} first, or delete the data without a newer \
             copy: `--skip-snapshot`"
        ));
    }
    let who = run.who.split('/').next().unwrap_or_default();
    match live.has_snapshot {
        true => Ok(path.clone()),
        false if path.contains("://") => Err(format!(
            "{who} saved a snapshot to `{path}`, but it is no longer there: {back} first, or delete the data \
             without a copy: `--skip-snapshot`"
        )),
        false => Err(format!(
            "{who} saved a snapshot to `{path}`, but this machine does not have that file. Run this where \
             the file is, {back}, or delete the data without checking that copy: `--skip-snapshot`"
        )),
    }
}
