//! Chooses the next change to the members, based only on their current state.
//!
//! A *move* is a single change, such as promoting a learner, and becomes one step of the plan. [`next`] takes a
//! [`State`] and returns the next [`Move`]. The planner calls it repeatedly, simulating each move on the state,
//! until none is left. An interrupted run is resumed simply by planning again.
//!
//! Each submodule implements one *procedure*: it decides when its moves apply, and defines their steps and their
//! effect on the state. This file only sets the procedures' priority. The numbers below are ordinals.
//!
//! ```text
//! bootstrap   allow 0 to bootstrap, start 0, record the cluster ID
//! grow        add 1 as a learner, start 1, seal the cluster, promote 1, add 2 ...
//! shrink      save a snapshot, remove 4, delete its PVC, remove 3 ...
//! replace     save a snapshot, remove 1, delete its PVC and pod, continue with grow
//! restart     restart 2, restart 1, restart 0 (the leader goes last)
//! resize      expand the volumes of 0, 1 and 2
//! recreate    recreate the StatefulSet while its pods keep running
//! unbound     recreate the StatefulSet, then the PVC that has never had a volume
//! disarm      clear the NOSPACE alarm
//! rotate      issue certificates from the new CA, then stop trusting the old CA
//! stop        stop all members, for hibernation or a restore
//! restore     stage a snapshot, stop all members, switch them to the restored data
//! maintain    compact, defragment 2, defragment 1, defragment 0
//! ```
//!
//! Ending an outage has the highest priority, followed by finishing a change that is in progress, and then starting
//! a new one. Members join one at a time as learners, because adding a voter that never starts can cost the cluster
//! its quorum. A member is removed from etcd before its pod is deleted, and dead members are removed before new
//! ones are added.
//! <https://etcd.io/docs/v3.6/learning/design-learner/>
//! <https://etcd.io/docs/v3.6/op-guide/runtime-configuration/>

use crate::{
    desired::Window,
    plan::{Blocked, Code, Step, actions::Inputs},
    value::member::can_lose,
};

mod bootstrap;
mod disarm;
mod grow;
mod maintain;
mod recreate;
mod replace;
mod resize;
mod restart;
mod restore;
mod rotate;
mod shrink;
mod state;
mod stop;
mod unbound;

#[cfg(test)]
mod tests;

pub use restart::due_for_restart;
pub use state::{
    Discard, FirstPvc, Gone, Listed, Maintenance, Move, Recreation, RepairBounds, Replacing, Restoring,
    Rollout, Shrinking, Space, State, Volume,
};

/// Returns the next move, or `None` if this plan can do nothing more.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    if let Some(restoring) = &state.restore {
        return Some(restore::next(state, restoring));
    }
    if state.needs_another_plan() {
        return None;
    }
    if let Some(growth) = resize::before_new_template(state) {
        return Some(growth);
    }
    // No pod starts without the bootstrap ConfigMap.
    if state.recorded && state.window.is_none() && !state.recreate.is_theirs && !state.hibernates {
        return Some(grow::seal());
    }
    if !state.refusing.is_empty() {
        return Some(restart::for_invalid_ca(state));
    }
    if !state.recorded {
        return Some(bootstrap::next(state));
    }
    let is_stopping = state.replicas == 0 && state.recreate.gone.is_none();
    if state.hibernates && (!state.has_pods || state.quorum || is_stopping) {
        return stop::for_hibernation(state);
    }
    if let Some(gone) = &state.recreate.gone {
        return Some(recreate::create_missing(state, gone));
    }
    let urgent = recreate::raise_replicas(state)
        .or_else(|| resize::for_crashing_member(state))
        .or_else(|| restart::for_unresponsive_members(state));
    if state.quorum {
        urgent.or_else(|| next_move_with_quorum(state))
    } else {
        urgent.or_else(|| grow::start_unstarted_voter(state)).or_else(|| seal_bootstrap_list_if_open(state))
    }
}

fn seal_bootstrap_list_if_open(state: &State) -> Option<Box<dyn Move>> {
    (state.window != Some(Window::Sealed)).then(grow::seal)
}

/// Returns a procedure's next move, or `None` if it has nothing to do in this state.
type Procedure = fn(&State) -> Option<Box<dyn Move>>;

/// The procedures for a cluster that has a quorum, in order of priority. Each comment explains the position.
const PROCEDURES_WITH_QUORUM: &[Procedure] = &[
    // A full database blocks most other moves, and maintenance frees space.
    remove_dead_members_then_maintain,
    // The NOSPACE alarm blocks client writes and joins, so it is cleared as early as possible.
    disarm::next,
    // Another tool's StatefulSet cannot start a new member, so it is recreated before any join.
    recreate::before_rejoining,
    // A replacement's PVC must come from the new template, so the StatefulSet is recreated before the dead member is
    // removed. Recreating requires the replicas to match the member list, and after the removal they would not.
    recreate::before_replacing,
    // A learner whose PVC gets no volume could never finish joining.
    unbound::next,
    // Joins and rolling restarts require every voter to be healthy.
    replace::remove_dead,
    // Only one learner may exist at a time, so a join in progress finishes before another change begins.
    grow::continue_join,
    // No member is joining at this point. Sealing ensures that no pod recreated below can start without data.
    seal_bootstrap_list_if_open,
    // The journal must identify each member and its PVC before the moves below stop any pod.
    grow::record,
    // The replacement that joins next may need the node of a departing member.
    shrink::before_replacement_joins,
    // A removed member rejoins before another member is restarted or replaced, which restores fault tolerance.
    rejoin_if_allowed,
    // The restarts below remove the evidence that these volumes need a restart too. Once they are expanded, their own PVCs
    // show it, so an interrupted run can resume.
    resize::before_restarts,
    // Some file systems only grow when their pod restarts. Those restarts come first, because `resize::next` waits for
    // the file system to grow.
    restart::for_file_system_resize,
    // Existing PVCs are expanded before the volume claim template changes.
    resize::next,
    // The members that are replaced or added below must get their PVCs from the new template.
    recreate::next,
    // etcd refuses writes until every member has the larger quota, so these restarts precede membership changes.
    restart_for_larger_quota,
    // A replacement starts with the current pod template, so replacing first saves a restart.
    replace::next,
    // Scaling down first avoids restarting members that are about to leave.
    shrink::next,
    // New members may depend on a change to the running pods, such as relaxed anti-affinity.
    restart_if_fault_tolerant,
    // A cluster that tolerates no failures grows first, so that its restarts can avoid downtime.
    grow_if_allowed,
    // Any restarts that are still pending cause downtime, so they come as late as possible.
    restart::next,
    // Certificates from a new CA are only issued after every member has restarted and loaded that CA.
    rotate::next,
];

/// Returns the next move for a cluster that has a quorum.
fn next_move_with_quorum(state: &State) -> Option<Box<dyn Move>> {
    PROCEDURES_WITH_QUORUM.iter().find_map(|procedure| procedure(state))
}

/// Defragmentation pauses a member, so dead members that are due to leave are removed before maintenance.
fn remove_dead_members_then_maintain(state: &State) -> Option<Box<dyn Move>> {
    let maintenance = maintain::next(state)?;
    Some(replace::remove_dead(state).unwrap_or(maintenance))
}

fn may_add_members(state: &State) -> bool {
    !state.joins_postponed && state.space != Space::Regained
}

fn rejoin_if_allowed(state: &State) -> Option<Box<dyn Move>> {
    if may_add_members(state) { replace::rejoin(state) } else { None }
}

fn grow_if_allowed(state: &State) -> Option<Box<dyn Move>> {
    if may_add_members(state) { grow::next(state) } else { None }
}

fn restart_for_larger_quota(state: &State) -> Option<Box<dyn Move>> {
    if state.space == Space::Regained { restart::next(state) } else { None }
}

fn restart_if_fault_tolerant(state: &State) -> Option<Box<dyn Move>> {
    if can_lose(state.voters()) > 0 { restart::next(state) } else { None }
}

/// The step for one move, with the states before and after it.
#[derive(Clone, Debug)]
pub struct Moved {
    pub before: State,
    pub step: Step,
    pub after: State,
}

/// Returns true if every member has the current pod template after these moves. Orphaned pods count as outdated,
/// because only the next plan can restart them.
pub fn leaves_no_restarts(moves: &[Moved]) -> bool {
    let has_orphans = moves.first().is_some_and(|first| first.before.has_orphans());
    !has_orphans
        && moves.last().is_none_or(|last| last.after.quorum && last.after.rollout.outdated.is_empty())
}

/// Plans all remaining moves. Fails if they do not converge, which would be a bug.
pub fn plan_remaining_moves(state: State, inputs: &Inputs<'_>) -> Result<Vec<Moved>, Blocked> {
    let all: Vec<_> = simulate_moves(state).take(MAX_MOVES).collect();
    if all.len() == MAX_MOVES {
        return Err(Blocked::because(
            Code::NotSupportedYet,
            format!("the changes to the members could not be planned within the limit of {MAX_MOVES} steps"),
            "apply one change at a time, and report this as a bug",
        ));
    }
    let steps = all.into_iter().map(|(before, next_move, after)| {
        let mut step = next_move.step(inputs, &before, &after);
        step.tally = step.tally.or_else(|| (after.voters() > 0).then(|| after.tally()));
        Moved { before, step, after }
    });
    Ok(steps.collect())
}

/// Guards against an endless loop. Even replacing and restarting seven members takes fewer moves.
const MAX_MOVES: usize = 200;

/// Simulates the remaining moves, yielding each as `(state before, move, state after)`.
fn simulate_moves(mut state: State) -> impl Iterator<Item = (State, Box<dyn Move>, State)> {
    std::iter::from_fn(move || {
        let next_move = next(&state)?;
        let before = state.clone();
        next_move.change(&mut state);
        Some((before, next_move, state.clone()))
    })
}
