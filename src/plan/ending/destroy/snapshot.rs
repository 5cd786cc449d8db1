//! Saves a snapshot before the members stop, if possible.

use super::{
    Deletions, Desired, Draft, Ending, Intent, Journal, Live, Members, Observed,
    clients::{can_be_disconnected, has_untested_template, is_disconnected, survives_restart},
    recorded_cluster,
};
use crate::{
    plan::{Blocked, Check, Code, Command, Warning, WarningCode},
    value::{
        member::quorum,
        message::{Message, message},
    },
    world::{
        observed::{
            EtcdState, FailedRead, Lookup,
            journal::{RunRecord, Snapshot},
        },
        roster::Roster,
        rules::pvcs::was_never_bound,
    },
};

/// Why no snapshot can be saved now.
struct Obstacle {
    reason: String,
    /// What the user should do first. `None` selects the default advice, which is to bring the members back.
    first_step: Option<Message>,
}

/// Returns true if the run saves a snapshot. If it cannot, a plan that deletes data is blocked unless an
/// earlier run's snapshot is available or the user passes `--skip-snapshot`.
pub fn snapshot(
    plan: &mut Draft,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    intent: &Intent,
    deletions: &Deletions,
) -> bool {
    let nothing_left = desired.names.data_in_pods && deletions.pods.is_empty();
    if intent.skip_snapshot || nothing_left || has_never_started(desired, observed) {
        return false;
    }
    let obstacle = match &observed.members {
        Members::Read(etcd_state) if !etcd_state.linearizable => {
            plan.blocked.push(no_quorum_reason(etcd_state));
            return false;
        }
        Members::Read(_) if desired.names.data_in_pods => return true,
        Members::Read(_)
            if let Some(obstacle) = obstacle_to_disconnecting(desired, observed, roster, deletions) =>
        {
            obstacle
        }
        Members::Read(_) => {
            plan.warnings.extend(stuck_pod_warning(roster));
            return true;
        }
        Members::NotRunning => Obstacle { reason: "no member is running".to_owned(), first_step: None },
        Members::Failed(reason) => {
            Obstacle { reason: FailedRead::members(reason).to_string(), first_step: None }
        }
    };
    let saved = earlier_snapshot_path(desired, &observed.live);
    block_or_warn_without_snapshot(plan, saved, &observed.live, deletions, obstacle);
    false
}

fn no_quorum_reason(etcd_state: &EtcdState) -> Blocked {
    let responding = etcd_state.statuses.iter().find(|(_, status)| status.is_ok());
    let save = responding.map(|(name, _)| Message::from(Command::save_member_snapshot(name)));
    Blocked::because(
        Code::NoSnapshot,
        "no snapshot can be saved, because the members have no quorum. If a member stops now, it may never \
         respond again",
        message!(
            "first save the remaining data with {save}, then continue with `--skip-snapshot`",
            save = save.unwrap_or_default()
        ),
    )
}

/// Checks that a cluster with a quorum can restart its members to disconnect the clients.
fn obstacle_to_disconnecting(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    deletions: &Deletions,
) -> Option<Obstacle> {
    let set = desired.names.stateful_set();
    let has_clients = !is_disconnected(desired, &observed.live);
    let restartable =
        deletions.pods.iter().filter(|ordinal| survives_restart(desired, observed, **ordinal)).count();
    let lost = roster.members().find_map(|member| Some((&member.name, member.pvc_problem_before_destroy()?)));
    let cannot_restart = |problem: &str, first_step: Message| {
        let reason = format!("members have to restart to disconnect clients, but {problem}");
        Some(Obstacle { reason, first_step: Some(first_step) })
    };
    if has_clients && deletions.pods.is_empty() {
        Some(Obstacle { reason: format!("`{set}` or its pods cannot be read"), first_step: None })
    } else if has_clients && restartable < quorum(roster.voters()) {
        let problem = format!("only {restartable} of {} could be scheduled again", deletions.pods.len());
        cannot_restart(&problem, message!("make nodes schedulable first (`kubectl uncordon`)"))
    } else if has_clients && let Some((name, problem)) = lost {
        cannot_restart(
            &format!("the PVC of {name} {problem}"),
            message!("first repair that member as {status} advises", status = Command::tool("status")),
        )
    } else if has_untested_template(desired, observed) {
        cannot_restart(
            "no responding member runs the current pod template",
            "revert any stack file change that failed to roll out. Then run `apply` before you destroy the \
             stack"
                .into(),
        )
    } else if !can_be_disconnected(desired, &observed.live) {
        // Without a StatefulSet, nothing can tell the members to listen elsewhere.
        Some(Obstacle { reason: format!("clients cannot be disconnected without `{set}`"), first_step: None })
    } else {
        None
    }
}

/// Warns about a pod on a NotReady node, because no kubelet would confirm its deletion.
fn stuck_pod_warning(roster: &Roster<'_>) -> Option<Warning> {
    roster.members().find_map(|member| {
        let pod = &member.name;
        let node = member.not_ready_node()?;
        Some(WarningCode::PodOnUnresponsiveNode.warning(format!(
            "{pod} cannot be stopped while {node} does not answer, so the run will stall before the \
             snapshot: first bring {node} back, or delete the node if it is gone for good"
        )))
    })
}

/// Warns or blocks the plan when no snapshot can be saved. `saved` holds the path of an earlier run's snapshot. If
/// there is no such snapshot, its error holds advice for the user.
fn block_or_warn_without_snapshot(
    plan: &mut Draft,
    saved: Result<String, Message>,
    live: &Live,
    deletions: &Deletions,
    obstacle: Obstacle,
) {
    let Obstacle { reason, first_step } = obstacle;
    match (saved, deletions.deletes_data()) {
        (Ok(path), true)
            if let Some(why) = live.why_snapshot_is_unconfirmed()
                && is_in_store(&path) =>
        {
            plan.checks.push(Check::unconfirmed_snapshot(&path, why));
            plan.warnings.push(WarningCode::FinalSnapshotUnconfirmed.warning(format!(
                "the final snapshot `{path}` is not known to exist. `destroy` looks for it first, and is \
                 blocked if it cannot find it"
            )));
        }
        (Ok(path), true) => plan.warnings.push(WarningCode::FinalSnapshotSaved.warning(format!(
            "the data to be deleted was saved to `{path}` after all clients were disconnected"
        ))),
        (Err(default_help), true) => plan.blocked.push(Blocked::because(
            Code::NoSnapshot,
            format!("no snapshot can be saved before the data is deleted: {reason}"),
            first_step.map_or(default_help, |first_step| {
                message!("{first_step}, or delete the data without a snapshot: `--skip-snapshot`", first_step)
            }),
        )),
        (Ok(_), false) => {}
        (Err(_), false) => plan
            .warnings
            .push(WarningCode::NoFinalSnapshot.warning(format!(
                "no snapshot will be saved, because {reason}; the volumes keep their data"
            ))),
    }
}

/// Returns true if no member has ever started. A missing cluster ID is not enough, because the first member
/// serves clients before the ID is recorded.
fn has_never_started(desired: &Desired, observed: &Observed) -> bool {
    let live = &observed.live;
    let bootstrap = live.journal.found().and_then(|journal| journal.bootstrap.as_ref());
    let may_have_bootstrapped = bootstrap.is_some_and(|bootstrap| {
        let mut pvcs = live.pvcs.found().into_iter().flatten();
        bootstrap.pvc_uid.is_some() && !pvcs.any(|pvc| was_never_bound(pvc, bootstrap))
    });
    let responds = matches!(observed.members, Members::Read(_));
    matches!(recorded_cluster(desired, live), Ok(None)) && !may_have_bootstrapped && !responds
}

/// Returns the snapshot that an earlier destroy saved, if the StatefulSet and its pods are gone. The snapshot
/// has all the data as long as no member has started since.
pub fn complete_destroy_snapshot<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Snapshot> {
    let (_, snapshot) = last_destroy_snapshot(live)?;
    let stateful_set = live.objects.get(&desired.names.stateful_set())?;
    (stateful_set.is_absent() && live.pods.found()?.is_empty()).then_some(snapshot)
}

/// Returns true if the StatefulSet is gone, but no `destroy` has saved a snapshot. That is how the source of a
/// `--move-in` is stopped. Nothing else shows such a move, because the new stack is only a client of its source.
pub fn may_have_moved_out(desired: &Desired, live: &Live) -> bool {
    live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent)
        && last_destroy_snapshot(live).is_none()
        && !desired.stack.hibernate
}

/// The last run and its snapshot, if that run was destroying the stack.
fn last_destroy_snapshot(live: &Live) -> Option<(&RunRecord, &Snapshot)> {
    let run =
        live.journal.found()?.run.as_ref().filter(|run| run.resolved_intent.end == Some(Ending::Destroy))?;
    Some((run, run.snapshot.as_ref()?))
}

/// Returns the path of an earlier run's snapshot. If that snapshot is incomplete or unavailable, the error has advice
/// for the user.
fn earlier_snapshot_path(desired: &Desired, live: &Live) -> Result<String, Message> {
    let restart_advice = match live.journal.found().and_then(Journal::unfinished) {
        _ if desired.stack.hibernate => {
            message!(
                "remove `cluster.hibernate` and wake the members with {apply}",
                apply = Command::abandon()
            )
        }
        Some(_) => message!("bring the members back with {apply}", apply = Command::abandon()),
        None => message!("bring the members back with {apply}", apply = Command::plain_apply()),
    };
    if may_have_moved_out(desired, live) {
        return Err(message!(
            "if you moved the data to another stack with `--move-in`, do not start these members again, and \
             delete their data without a snapshot: `--skip-snapshot`. Otherwise {restart_advice} first",
            restart_advice
        ));
    }
    let Some((run, snapshot)) = last_destroy_snapshot(live) else {
        return Err(message!(
            "{restart_advice} first, or delete the data without a snapshot: `--skip-snapshot`",
            restart_advice
        ));
    };
    let pods = live.pods.found();
    if pods.is_some_and(|pods| !pods.is_empty() && pods.iter().all(|pod| pod.terminating)) {
        return Err("the members are stopping: run this again once their pods are gone".into());
    }
    let path = &snapshot.path;
    if complete_destroy_snapshot(desired, live).is_none() {
        return Err(message!(
            "clients may have written since `{path}` was saved: {restart_advice} first, or delete the data \
             without a newer snapshot: `--skip-snapshot`",
            path,
            restart_advice
        ));
    }
    let who = run.who.split('/').next().unwrap_or_default();
    if live.has_snapshot {
        Ok(path.clone())
    } else if let Some(reason) = live.saved_snapshot.failure() {
        Err(message!(
            "{who} saved a snapshot to `{path}`, but it cannot be confirmed that the snapshot still exists: \
             {reason}. Fix that, {restart_advice} first, or delete the data without checking that snapshot: \
             `--skip-snapshot`",
            who,
            path,
            reason = reason.trim_end_matches('.'),
            restart_advice
        ))
    } else if is_in_store(path) {
        Err(message!(
            "{who} saved a snapshot to `{path}`, but it is no longer there: {restart_advice} first, or \
             delete the data without a snapshot: `--skip-snapshot`",
            who,
            path,
            restart_advice
        ))
    } else {
        Err(message!(
            "{who} saved a snapshot to `{path}`, but this machine does not have that file. Run this \
             command on the machine that has the file. Alternatively, {restart_advice} so that a new \
             snapshot can be saved, or delete the data without checking that snapshot: `--skip-snapshot`",
            who,
            path,
            restart_advice
        ))
    }
}

/// Whether a snapshot's path is in a bucket or on a PVC, rather than on a machine.
fn is_in_store(path: &str) -> bool {
    path.contains("://")
}
