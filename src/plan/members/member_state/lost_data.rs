//! Finds the members that have lost their data, or would lose it, and explains what that means for the plan.

use std::collections::BTreeSet;

use super::{Listed, State};
use crate::{
    desired::Window,
    plan::{
        Blocked, Code, Intent, Warning, WarningCode, members::procedures::due_for_restart,
        model::context::PlanContext,
    },
    value::{command::Command, member::quorum, message::message},
    world::{
        observed::Journal,
        roster::{MemberFacts, Roster},
        rules::pvcs::PvcProblem,
    },
};

/// Returns the voters that have lost their data, provided that this plan can restore quorum without them. Their
/// pods will wait on empty volumes, because members of a sealed cluster cannot start without data.
pub fn dispensable_lost_voters(context: PlanContext<'_>, state: &State) -> BTreeSet<usize> {
    let listed = super::listed_members(context);
    let is_returning = context.resolved_intent.restore.is_some()
        && context.observed.live.journal.found().is_some_and(Journal::is_restoring_previous);
    let lost = context.ordinals_where(|member| match listed.get(&member.ordinal) {
        None => false,
        Some(_) if member.pod.is_some() => member.cannot_start_again(),
        Some((super::UNKNOWN_ID, _)) => member.pvc.is_none(),
        // A resumed `--restore previous` accepts replaced volumes, because its original plan already named those
        // members.
        Some(_) if is_returning && member.recorded_pvc_problem() == Some(PvcProblem::Another) => true,
        // Only a missing PVC proves the loss. A recreated PVC may hold older data of this member.
        Some(_) => member.recorded_pvc_problem() == Some(PvcProblem::Absent),
    });
    let is_enough = state.voters().saturating_sub(lost.len()) >= quorum(state.voters());
    // A missing bootstrap ConfigMap is recreated as sealed before any pod starts.
    let is_sealed =
        state.window.as_ref().map_or(!state.recreate.is_theirs, |window| *window == Window::Sealed);
    let highest = state.members.keys().next_back();
    let restarts =
        !state.refusing.is_empty() || !due_for_restart(state, &state.unresponsive).is_subset(&lost);
    let starts_pods = restarts
        || state.recreate.gone.is_some()
        || highest.is_some_and(|highest| state.replicas <= *highest);
    let can_regain_quorum = !state.quorum && !state.in_pods && is_sealed && is_enough && starts_pods;
    if can_regain_quorum { lost } else { BTreeSet::new() }
}

/// Warns about each voter that has lost its data, and stays down while the plan brings the others back.
pub fn lost_data_warnings(context: PlanContext<'_>, state: &State) -> Vec<Warning> {
    let warning = |ordinal: &usize| {
        let member = context.desired.names.member(*ordinal);
        WarningCode::MemberDataLost.warning(format!(
            "{member} cannot restart with its data, so it has to be replaced once the other members are running"
        ))
    };
    state.lost.iter().map(warning).collect()
}

/// Blocks the plan for each member that has lost its PVC and is not being replaced or removed.
pub fn lost_pvc_blockers(context: PlanContext<'_>, state: &State) -> Vec<Blocked> {
    let names = &context.desired.names;
    let is_leaving = |ordinal: &usize| state.is_leaving(*ordinal) || state.lost.contains(ordinal);
    let listed = || state.members.keys().filter_map(|ordinal| context.roster.at(*ordinal));
    // Skip members whose logs show the data loss, because the check of the crash logs reports them.
    let has_logged_loss = |member: &MemberFacts<'_>| {
        state.unresponsive.contains(&member.ordinal) && member.describe_logged_data_loss().is_some()
    };
    // A PVC that has never had a volume holds no data, and the plan recreates it.
    let has_no_data_yet = |member: &MemberFacts<'_>| {
        state.members.get(&member.ordinal) == Some(&Listed::Invited)
            && state.rollout.unbound.contains(&member.ordinal)
    };
    // All PVCs are recreated when, for example, a backup tool restores the namespace.
    let are_all_recreated = state.quorum
        && !state.in_pods
        && listed().all(|member| member.recorded_pvc_problem() == Some(PvcProblem::Recreated));
    let effect =
        if are_all_recreated { "may not have its latest data" } else { "cannot restart with its data" };
    let lost = listed()
        .filter(|facts| !is_leaving(&facts.ordinal) && !has_logged_loss(facts) && !has_no_data_yet(facts))
        .filter_map(|facts| {
            let what = facts.recorded_pvc_problem()?;
            let member = &facts.name;
            Some(Blocked::because(
                Code::PvcLost,
                format!("{} {what}, so {member} {effect}", names.describe_storage(facts.ordinal)),
                match what {
                    PvcProblem::Recreated if are_all_recreated => {
                        let adopt = Command::apply(Intent { adopt_restored: true, ..Intent::default() });
                        message!("if a backup tool has restored the PVCs, run {adopt} to use them", adopt)
                    }
                    PvcProblem::Recreated if !state.has_pods => message!(
                        "if every PVC holds its member's latest data, delete `{journal}` and apply. Deleting \
                         the journal also deletes the history of past runs, and `--restore previous` will no \
                         longer work",
                        journal = names.journal()
                    ),
                    PvcProblem::Another if !state.has_pods => {
                        "if the PVC is empty, delete it so that the cluster can start without this member"
                            .into()
                    }
                    _ => describe_loss(state).into(),
                },
            ))
        });
    lost.collect()
}

/// Says what it means for the cluster that a member has lost its data.
fn describe_loss(state: &State) -> &'static str {
    match state.voters() {
        1 => "no other member has a copy of the data",
        _ if state.quorum => "the member has to be replaced",
        _ => "bring the other members back first; this member cannot be replaced without a quorum",
    }
}

/// Blocks the plan if members must restart to reload their CAs, but would lose their data by restarting.
pub fn block_if_restart_loses_data(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    state: &State,
) -> Option<Blocked> {
    let loses_data =
        |ordinal: &&usize| state.in_pods || roster.at(**ordinal).is_some_and(MemberFacts::is_pvc_terminating);
    let names = state.refusing.iter().filter(loses_data).map(|ordinal| desired.names.member(*ordinal));
    let names: Vec<String> = names.collect();
    let first = names.first()?;
    if !state.in_pods {
        return Some(Blocked::because(
            Code::PvcLost,
            format!(
                "{} must restart to load the current CAs, but a restart would lose the data on a PVC that \
                 is being deleted",
                names.join(", ")
            ),
            message!(
                "do not delete the pods yet. Stop the clients, and save a snapshot with {save}. If that \
                 fails, follow \"Copying a member's database\" in docs/runbooks.md. Then delete the pods, \
                 and restore the saved file",
                save = Command::save_member_snapshot(first)
            ),
        ));
    }
    Some(Blocked::because(
        Code::Refusing,
        format!(
            "{} must restart to load the current CAs, but the members have no PVCs, so recreating their \
             pods would delete their data",
            names.join(", ")
        ),
        "kill the etcd processes on their nodes. Kubernetes then restarts the containers in the same pods, \
         so the data is kept",
    ))
}

/// Blocks the plan for each member whose crash log shows that its data is gone. Learners that have never started are
/// skipped. They might simply have read the bootstrap ConfigMap too early, before it allowed them to join.
pub fn logged_data_loss_blockers(roster: &Roster<'_>, state: &State) -> Vec<Blocked> {
    let learners = state.members.iter().filter(|(_, listed)| **listed == Listed::Learner);
    let should_run = |ordinal: &&usize| {
        !state.is_leaving(**ordinal) && !state.lost.contains(ordinal) && state.replicas > **ordinal
    };
    let all = state.unresponsive.iter().chain(learners.map(|(ordinal, _)| ordinal));
    let lost = all.filter(should_run).filter_map(|ordinal| {
        // The status of a pod can still show a crash when its member already answers again.
        let member = roster.at(*ordinal).filter(|member| member.response().is_none())?;
        let why = format!("{} is lost: {}", member.name, member.describe_logged_data_loss()?);
        Some(Blocked::because(Code::MemberLost, why, describe_loss(state)))
    });
    lost.collect()
}
