//! Decides on one membership change at a time, from what is there.
//!
//! [`next`] looks at a [`State`] and returns the single next [`Move`], or nothing if none
//! is left. A plan is the result of calling it repeatedly, each time on the state that
//! the last move leaves behind. So an interrupted plan resumes by itself: the state says
//! how far it got.
//!
//! Each procedure is a file. It says when it applies and which move is next, and for each
//! move its preconditions, steps, waits, costs and resulting state. This file only says
//! which procedure comes first.
//!
//! ```text
//! bootstrap   open the founding window, start 0, record the cluster
//! grow        invite 1 (learner, window), start 1, seal, promote 1, invite 2 ...
//! shrink      save a snapshot, retire 4, delete its claim, retire 3 ...
//! replace     save a snapshot, remove 1, empty 1; then it grows again
//! restart     restart 2, restart 1, restart 0, the leader last
//! resize      grow the volumes of 0, 1 and 2
//! recreate    the StatefulSet, around its pods
//! disarm      clear the alarm of a database that was full
//! rotate      issue certificates by the next authority, trust only that one
//! stop        all members, to hibernate or for a restore
//! restore     bring a snapshot in, stop all members, and start them with other data
//! maintain    delete the history, defragment 2, defragment 1, defragment 0
//! ```
//!
//! What helps a cluster that is not serving comes first, then what is in progress, then
//! what is wanted. Members join as learners, one at a time: a voter that is added before
//! it runs can freeze the cluster for good. They leave before their pods do, and a dead
//! one leaves before another is added.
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

#[cfg(test)]
mod tests;

pub use restart::due_for_restart;
pub use state::{
    Gone, Listed, Maintenance, Move, Recreation, RepairBounds, Replacing, Restoring, Rollout, Shrinking,
    Space, State, Volume,
};

/// The single next move; `None` if nothing is left.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    if let Some(restoring) = &state.restore {
        return Some(restore::next(state, restoring));
    }
    if state.needs_another_plan() {
        return None;
    }
    // No pod starts without the bootstrap ConfigMap.
    if state.recorded && state.window.is_none() && !state.recreate.is_theirs && !state.hibernates {
        return Some(grow::seal());
    }
    if !state.refusing.is_empty() {
        return Some(restart::together(state));
    }
    if !state.recorded {
        return Some(bootstrap::next(state));
    }
    let is_stopping = state.replicas == 0 && state.recreate.gone.is_none();
    if state.hibernates && (!state.has_pods || state.quorum || is_stopping) {
        return stop::to_hibernate(state);
    }
    if let Some(gone) = &state.recreate.gone {
        return Some(recreate::recreate_move(state, gone));
    }
    let urgent = recreate::raise_replicas(state)
        .or_else(|| resize::for_crashing_member(state))
        .or_else(|| restart::revive(state));
    if state.quorum {
        urgent.or_else(|| with_quorum(state))
    } else {
        urgent.or_else(|| grow::rescue(state)).or_else(|| seal(state))
    }
}

fn seal(state: &State) -> Option<Box<dyn Move>> {
    (state.window != Some(Window::Sealed)).then(grow::seal)
}

/// The next move of a cluster that serves.
fn with_quorum(state: &State) -> Option<Box<dyn Move>> {
    let when =
        |applies: bool, next: fn(&State) -> Option<Box<dyn Move>>| if applies { next(state) } else { None };
    let may_join = !state.joins_wait && state.space != Space::Regained;
    // No member pauses while another is dead.
    maintain::next(state)
        .map(|next| replace::dead(state).unwrap_or(next))
        .or_else(|| disarm::next(state))
        .or_else(|| recreate::before_rejoining(state))
        .or_else(|| recreate::before_replacing(state))
        .or_else(|| replace::dead(state))
        .or_else(|| grow::join(state))
        .or_else(|| seal(state))
        .or_else(|| grow::record(state))
        .or_else(|| shrink::before_a_replacement(state))
        .or_else(|| when(may_join, replace::rejoin))
        .or_else(|| restart::resizing(state))
        .or_else(|| resize::next(state))
        .or_else(|| recreate::next(state))
        // Writes are refused until every member has the larger quota.
        .or_else(|| when(state.space == Space::Regained, restart::next))
        .or_else(|| replace::next(state))
        .or_else(|| shrink::next(state))
        // New members may depend on a change to the running ones, such as being allowed
        // next to them.
        .or_else(|| when(can_lose(state.voters()) > 0, restart::next))
        .or_else(|| when(may_join, grow::next))
        .or_else(|| restart::next(state))
        // By then every member has loaded the authorities that it needs.
        .or_else(|| rotate::next(state))
}

/// A move as a step, with the state before and after it.
#[derive(Clone, Debug)]
pub struct Moved {
    /// Before.
    pub before: State,
    /// What is done.
    pub step: Step,
    /// After.
    pub after: State,
}

/// Whether every member has the current template after these moves. Pods that have outlived their
/// StatefulSet only restart in the next plan.
pub fn leaves_no_restarts(moves: &[Moved]) -> bool {
    let outlived = moves.first().is_some_and(|first| first.before.has_orphans());
    !outlived && moves.last().is_none_or(|last| last.after.quorum && last.after.rollout.outdated.is_empty())
}

/// All remaining moves, as steps, or the reason that they do not end.
pub fn moves(state: State, inputs: &Inputs<'_>) -> Result<Vec<Moved>, Blocked> {
    let all: Vec<_> = every(state).take(MOST).collect();
    if all.len() == MOST {
        return Err(Blocked::because(
            Code::NotSupportedYet,
            format!("the changes to the members do not end within {MOST} steps"),
            "apply one change at a time, and report this as a bug",
        ));
    }
    let steps = all.into_iter().map(|(before, one, after)| {
        let mut step = one.step(inputs, &before, &after);
        step.tally = step.tally.or_else(|| (after.voters() > 0).then(|| after.tally()));
        Moved { before, step, after }
    });
    Ok(steps.collect())
}

/// More moves than any plan has: seven members, each replaced and restarted.
const MOST: usize = 200;

/// Each move, between the states before and after it.
fn every(mut state: State) -> impl Iterator<Item = (State, Box<dyn Move>, State)> {
    std::iter::from_fn(move || {
        let (one, before) = (next(&state)?, state.clone());
        one.change(&mut state);
        Some((before, one, state.clone()))
    })
}
