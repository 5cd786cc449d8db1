//! Restarts pods one at a time, the leader last, keeping their volumes. Each restart waits until every voter is
//! healthy, unless the member is already down.

use std::collections::BTreeSet;

use super::{
    replace,
    state::{Move, Space, State},
};
use crate::{
    plan::{
        Action, Cost, Precondition, RestartReason, Step, Wait,
        actions::{Inputs, pod_uid, restart_pod},
    },
    value::member::can_lose,
};

#[derive(Debug)]
enum Restart {
    /// Restart one running member.
    One(usize),
    /// Restart one running member so that its file system grows, before the new pod template is applied.
    WithOldTemplate(usize),
    /// Restart members that are already down, all at once.
    Revive(BTreeSet<usize>),
    /// Restart members that have not responded since their pods changed, all at once.
    Unreachable(BTreeSet<usize>),
    /// Restart members that reject each other because they loaded an invalid CA, all at once.
    Together(BTreeSet<usize>),
}

/// Restarts the next outdated member: followers from the highest ordinal down, then the leader. A lagging member goes
/// first: the change might fix the lag, and no other member can restart while a member lags.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let follows = |ordinal: &&usize| Some(**ordinal) != state.leader;
    let voters = || state.rollout.outdated.iter().filter(|ordinal| state.members.contains_key(ordinal));
    let behind = voters().find(|ordinal| state.behind.contains(ordinal));
    let chosen = behind.or_else(|| voters().rev().find(follows)).or_else(|| voters().next())?;
    if state.in_pods {
        return Some(replace::instead_of_restart(state, *chosen));
    }
    Some(Box::new(Restart::One(*chosen)))
}

/// Restarts a member whose file system is only resized when its pod starts.
pub fn for_file_system_resize(state: &State) -> Option<Box<dyn Move>> {
    state.rollout.resizing.first().map(|ordinal| Box::new(Restart::One(*ordinal)) as _)
}

/// Restarts a member so that its file system grows. The member restarts again later, to get the new pod template.
pub fn with_old_template(ordinal: usize) -> Box<dyn Move> {
    Box::new(Restart::WithOldTemplate(ordinal))
}

/// Restarts outdated members that are down, or have been unreachable since their pods changed. These restarts do
/// not wait for every voter to be healthy.
pub fn for_unresponsive_members(state: &State) -> Option<Box<dyn Move>> {
    let due = |among| Some(due_for_restart(state, among)).filter(|due| !due.is_empty());
    let restart = due(&state.unresponsive).map(Restart::Revive);
    Some(Box::new(restart.or_else(|| due(&state.unreachable).map(Restart::Unreachable))?))
}

/// Returns the members in `among` that are outdated, or whose file systems wait for a restart. Skips members that are
/// leaving, have lost their data, or keep their data in their pods.
pub fn due_for_restart(state: &State, among: &BTreeSet<usize>) -> BTreeSet<usize> {
    let is_leaving = |ordinal: &usize| state.quorum && state.is_leaving(*ordinal);
    let holds_data = |ordinal: &usize| {
        state.in_pods || (state.replace.contains_key(ordinal) && !state.pvcs.contains_key(ordinal))
    };
    let is_due = |ordinal: &usize| {
        state.rollout.outdated.contains(ordinal) || state.rollout.resizing.contains(ordinal)
    };
    among
        .iter()
        .copied()
        .filter(is_due)
        .filter(|ordinal| !is_leaving(ordinal) && !holds_data(ordinal) && !state.lost.contains(ordinal))
        .collect()
}

/// Restarts all members that have loaded an invalid CA, at the same time.
pub fn for_invalid_ca(state: &State) -> Box<dyn Move> {
    Box::new(Restart::Together(state.refusing.clone()))
}

impl Move for Restart {
    fn change(&self, state: &mut State) {
        match self {
            Restart::One(ordinal) => {
                state.mark_restarted(*ordinal);
                state.rollout.resizing.remove(ordinal);
            }
            Restart::WithOldTemplate(ordinal) => {
                let outdated = state.rollout.outdated.clone();
                Restart::One(*ordinal).change(state);
                state.rollout.outdated = outdated;
            }
            Restart::Revive(ordinals) | Restart::Unreachable(ordinals) => {
                ordinals.iter().for_each(|ordinal| state.mark_restarted(*ordinal));
                state.rollout.resizing.retain(|ordinal| !ordinals.contains(ordinal));
            }
            Restart::Together(ordinals) => {
                ordinals.iter().for_each(|ordinal| state.mark_restarted(*ordinal));
                state.refusing.clear();
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
        match self {
            Restart::One(ordinal) | Restart::WithOldTemplate(ordinal) => {
                restart_step(inputs, before, after, *ordinal)
            }
            Restart::Revive(ordinals) => restart_down_members_step(inputs, before, ordinals),
            Restart::Unreachable(ordinals) => restart_unreachable_step(inputs, before, ordinals),
            Restart::Together(ordinals) => restart_together_step(inputs, before, ordinals),
        }
    }
}

fn restart_step(inputs: &Inputs<'_>, before: &State, after: &State, ordinal: usize) -> Step {
    let member = inputs.desired.names.member(ordinal);
    let causes_downtime = can_lose(before.voters()) == 0;
    let cost =
        |member: String| if causes_downtime { Cost::Downtime { member } } else { Cost::Restart { member } };
    let leads = if before.leader == Some(ordinal) && !causes_downtime {
        ", which transfers leadership first"
    } else {
        ""
    };
    let reason = match () {
        () if before.rollout.resizing.contains(&ordinal) => {
            ", because its file system grows only during a restart"
        }
        () if before.behind.contains(&ordinal) => {
            ", which is not keeping up with the leader, and wait until it has caught up"
        }
        () if before.rollout.reloading.contains(&ordinal) => ", because it loads CAs only when it starts",
        () => "",
    };
    let step =
        Step::new(format!("restart {member}{leads}{reason}"), vec![restart_action(inputs, before, ordinal)])
            .requires([may_restart_precondition(before, ordinal)])
            .waits_for([wait_for_restart(inputs, ordinal)])
            .costing([cost(member)]);
    Step { tally: Some(after.tally_with_one_voter_down()), ..step }
}

fn restart_down_members_step(inputs: &Inputs<'_>, before: &State, ordinals: &BTreeSet<usize>) -> Step {
    let members = member_names(inputs, ordinals);
    let serve = if members.len() == 1 { "serves" } else { "serve" };
    let title = format!("restart {}, which currently {serve} no requests", members.join(", "));
    let step =
        Step::new(title, ordinals.iter().map(|ordinal| restart_action(inputs, before, *ordinal)).collect())
            .requires(ordinals.iter().map(|ordinal| may_restart_precondition(before, *ordinal)))
            .waits_for(ordinals.iter().map(|ordinal| wait_for_restart(inputs, *ordinal)))
            .costing(members.into_iter().map(|member| Cost::Restart { member }));
    // Report the voter counts from before the restart, because these members stay down until the step finishes.
    Step { tally: (before.voters() > 0).then(|| before.tally()), ..step }
}

/// Builds the step that restarts unreachable members, which may still be voting. If the quorum depends on these
/// members, the step counts as downtime and has no health preconditions.
fn restart_unreachable_step(inputs: &Inputs<'_>, before: &State, ordinals: &BTreeSet<usize>) -> Step {
    let members = member_names(inputs, ordinals);
    let since = match members.len() {
        1 => "has not answered since its pod changed",
        _ => "have not answered since their pods changed",
    };
    let title = format!("restart {}, which {since}", members.join(", "));
    let step = Step { title, ..restart_down_members_step(inputs, before, ordinals) };
    if before.quorum && before.healthy() >= before.tally().quorum {
        return step;
    }
    let costs = members.into_iter().map(|member| Cost::Downtime { member }).collect();
    Step { before: Vec::new(), costs, ..step }
}

/// Builds the step that restarts members with an invalid CA. The step has no preconditions, because these members
/// cannot be queried. They restart together because a member that restarted alone would be rejected by the rest.
fn restart_together_step(inputs: &Inputs<'_>, before: &State, ordinals: &BTreeSet<usize>) -> Step {
    let members = member_names(inputs, ordinals);
    let (how, they) = match members.len() {
        1 => ("", "it has not loaded the current CAs, and refuses"),
        _ => (" together", "they have not loaded the current CAs, and refuse"),
    };
    let restart = |ordinal: &usize| restart_pod(inputs, *ordinal, RestartReason::Refusing, Vec::new());
    let title = format!("restart {}{how}: {they} new connections", members.join(", "));
    let step = Step::new(title, ordinals.iter().map(restart).collect());
    // During bootstrap there are no clients to disrupt, and the next step waits for the member anyway.
    if !before.recorded {
        return step;
    }
    step.waits_for(ordinals.iter().map(|ordinal| wait_for_restart(inputs, *ordinal)))
        .costing(members.into_iter().map(|member| Cost::Downtime { member }))
}

fn member_names(inputs: &Inputs<'_>, ordinals: &BTreeSet<usize>) -> Vec<String> {
    ordinals.iter().map(|ordinal| inputs.desired.names.member(*ordinal)).collect()
}

fn may_restart_precondition(before: &State, ordinal: usize) -> Precondition {
    let unreachable = before.unreachable.contains(&ordinal);
    Precondition::MayRestart { ordinal, full: before.space == Space::Regained, unreachable }
}

fn restart_action(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Action {
    let name = inputs.desired.names.member(ordinal);
    let asked = inputs.context.resolved_intent.restart.get(&name) == Some(&pod_uid(inputs, ordinal));
    let why = match (asked, before.rollout.resizing.contains(&ordinal)) {
        _ if before.unreachable.contains(&ordinal) => RestartReason::Unreachable,
        _ if before.rollout.grows_first.contains(&ordinal) => RestartReason::Volume,
        (true, _) => RestartReason::Asked,
        (_, true) if !before.rollout.outdated.contains(&ordinal) => RestartReason::Volume,
        _ if before.rollout.reloading.contains(&ordinal) => RestartReason::Ca,
        _ => RestartReason::Outdated,
    };
    restart_pod(inputs, ordinal, why, before.leader_candidates(ordinal))
}

fn wait_for_restart(inputs: &Inputs<'_>, ordinal: usize) -> Wait {
    let names = &inputs.desired.names;
    let pod_uid = pod_uid(inputs, ordinal);
    Wait::Restarted { ordinal, peer_url: names.peer_url(ordinal), pod_uid }
}

pub fn describe_returning_members(members: &[String]) -> String {
    let whose = if members.len() == 1 { "its" } else { "their" };
    format!("bring {} back with {whose} data", members.join(", "))
}
