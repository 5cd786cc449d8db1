//! Pods that have lost their StatefulSet or their place in it, and a StatefulSet that
//! must be recreated, because an immutable field differs.
//!
//! The StatefulSet is deleted but its pods are not: they keep running, and the next one
//! adopts them, since it has the same selector and name. A run that ends in between
//! leaves pods that nothing would restart, so the next plan creates the StatefulSet
//! before it does anything else.

use super::{
    grow, resize,
    restart::describe_returning,
    state::{Gone, Listed, Move, State, Volume},
};
use crate::{
    desired::Window,
    plan::{
        Action, Precondition, Step, Wait,
        actions::{Inputs, same_managers, sized, uid},
        ownership::adopt,
    },
    value::quantity::count,
};

#[derive(Debug)]
enum Recreate {
    /// Raise the replicas to this number: someone removed pods of members.
    BringBack(usize),
    /// Recreate the StatefulSet around its pods.
    KeepingPods,
    /// Create the StatefulSet again with this many replicas, around the existing pods.
    MakeAgain(usize),
}

/// Only while its replicas match what etcd lists; otherwise they are brought into line
/// first, with the StatefulSet as it is.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let listed = state.members.keys().copied();
    (state.recreate.is_due && listed.eq(0..state.replicas)).then(|| Box::new(Recreate::KeepingPods) as _)
}

/// The same, before a dead member is replaced: its new volume comes from the claim template. Other
/// volumes must grow first, so not if that needs a restart or a member that is down.
pub fn before_replacing(state: &State) -> Option<Box<dyn Move>> {
    let can_grow = state.rollout.resizing.is_empty() && state.rollout.small.is_disjoint(&state.sick);
    let needs_it = |one: &usize| state.recreate.is_theirs || state.claims.get(one) == Some(&Volume::Held);
    let is_dead = |one: &usize| state.is_dead(*one) && needs_it(one);
    if !can_grow || !state.replace.keys().any(is_dead) {
        return None;
    }
    let recreate = next(state)?;
    if state.window == Some(Window::Sealed) {
        resize::next(state).or(Some(recreate))
    } else {
        state.recreate.is_theirs.then(grow::seal)
    }
}

/// The same, before a member that has left joins again: another tool's StatefulSet cannot start it.
pub fn before_rejoining(state: &State) -> Option<Box<dyn Move>> {
    let all_have_pods = state.members.keys().all(|ordinal| *ordinal < state.replicas);
    let is_due = state.recreate.is_theirs
        && state.recreate.is_due
        && all_have_pods
        && state.members.len() < state.replicas;
    is_due.then(|| {
        if state.window == Some(Window::Sealed) { Box::new(Recreate::KeepingPods) as _ } else { grow::seal() }
    })
}

/// Members that have started but have no pod: someone lowered the replicas. Those that
/// are leaving or being replaced need not come back, unless the quorum needs them.
pub fn raise_replicas(state: &State) -> Option<Box<dyn Move>> {
    let started = |(ordinal, listed): &(&usize, &Listed)| {
        let stays = **ordinal < state.wanted && !state.replace.contains_key(ordinal);
        (stays || !state.quorum) && listed.has_started()
    };
    let highest = state.members.iter().rev().find(started)?.0;
    // Without their pods, members that keep their data there have none to come back with.
    (state.replicas <= *highest && !state.in_pods).then(|| Box::new(Recreate::BringBack(highest + 1)) as _)
}

/// What needs no StatefulSet comes first: an unrecorded member could not be told from
/// another one later.
pub fn recreate_move(state: &State, gone: &Gone) -> Box<dyn Move> {
    if state.window != Some(Window::Sealed) {
        return grow::seal();
    }
    let record = if state.quorum { grow::record(state) } else { None };
    record.unwrap_or_else(|| Box::new(Recreate::MakeAgain(gone.replicas)))
}

impl Move for Recreate {
    fn change(&self, state: &mut State) {
        match self {
            Recreate::BringBack(replicas) => {
                (state.replicas..*replicas).for_each(|ordinal| gets_a_pod(state, ordinal));
                state.replicas = *replicas;
            }
            Recreate::KeepingPods => state.recreate.is_due = false,
            Recreate::MakeAgain(replicas) => {
                let pods = state.recreate.gone.take().map(|gone| gone.pods).unwrap_or_default();
                let missing = (0..*replicas).filter(|ordinal| !pods.contains(ordinal));
                missing.for_each(|ordinal| gets_a_pod(state, ordinal));
                state.replicas = *replicas;
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
        match self {
            Recreate::BringBack(replicas) => pods_come_back(inputs, before, *replicas),
            Recreate::KeepingPods => recreate_keeping_pods(inputs, before, after),
            Recreate::MakeAgain(replicas) => create_again(inputs, before, *replicas),
        }
    }
}

/// Whether a new pod finds the data of its member.
fn has_data(state: &State, ordinal: usize) -> bool {
    let goes = state.replace.contains_key(&ordinal) || ordinal >= state.wanted;
    !state.lost.contains(&ordinal) && (state.claims.contains_key(&ordinal) || !goes)
}

/// A pod without data waits on a new volume, because the cluster is sealed.
fn gets_a_pod(state: &mut State, ordinal: usize) {
    if has_data(state, ordinal) {
        state.restarted(ordinal);
    } else if state.replace.contains_key(&ordinal) {
        state.claims.entry(ordinal).or_insert(Volume::Fresh);
    }
}

/// Whether to wait for a member: one that is being replaced, or is a learner, may not start.
fn votes(state: &State, ordinal: usize) -> bool {
    state.members.get(&ordinal) == Some(&Listed::Voter)
        && !state.replace.contains_key(&ordinal)
        && has_data(state, ordinal)
}

fn pods_come_back(inputs: &Inputs<'_>, before: &State, replicas: usize) -> Step {
    let names = &inputs.desired.names;
    let ordinals = || before.replicas..replicas;
    let with_data = |ordinal: &usize| has_data(before, *ordinal);
    let members: Vec<String> = ordinals().filter(with_data).map(|ordinal| names.member(ordinal)).collect();
    let voters = |ordinal: &usize| votes(before, *ordinal);
    // A member without data could otherwise found a cluster of its own.
    let lacks_data = !before.lost.is_empty() || members.len() < ordinals().len();
    let title = format!("replicas {} -> {replicas}: {}", before.replicas, describe_returning(&members));
    Step::new(title, vec![sized(inputs, before.recreate.is_due, replicas)])
        .requires([Precondition::RecordedClaims { ordinals: ordinals().filter(voters).collect() }])
        .requires([Precondition::Replicas { one_of: vec![before.replicas, replicas] }])
        .requires(lacks_data.then_some(Precondition::Sealed))
        .waits_for([Wait::Back { ordinals: (0..replicas).filter(voters).collect() }])
}

fn recreate_keeping_pods(inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
    let key = inputs.desired.names.stateful_set();
    let replicas = before.replicas;
    let what = inputs.recreated.get(&key).map(|recreated| recreated.what.clone()).unwrap_or_default();
    let title = match inputs.adopting.get(&key) {
        Some(from) => {
            format!(
                "replace {key} from {} with this stack's own, without restarting its pods",
                adopt::makers(from)
            )
        }
        None => format!("recreate {key} without restarting its pods: {what}"),
    };
    let orphan = Action::Orphan { uid: uid(inputs, &key), key: key.clone(), replicas };
    // Applying it checks anyway that no listed member loses its pod, and that no other gets one.
    let all_have_pods = before.members.len() == replicas;
    Step::new(title, vec![orphan, sized(inputs, after.recreate.is_due, replicas)])
        .requires([Precondition::Sealed, Precondition::Replicas { one_of: vec![replicas] }])
        .requires(all_have_pods.then_some(Precondition::FirstListed { members: replicas }))
        .requires([same_managers(inputs, &key)])
        .waits_for([Wait::Adopted { replicas }])
}

fn create_again(inputs: &Inputs<'_>, before: &State, replicas: usize) -> Step {
    let names = &inputs.desired.names;
    let pods = before.recreate.gone.as_ref().map(|gone| gone.pods.clone()).unwrap_or_default();
    let missing: Vec<usize> = (0..replicas).filter(|ordinal| !pods.contains(ordinal)).collect();
    let back: Vec<usize> = missing.iter().copied().filter(|ordinal| votes(before, *ordinal)).collect();
    let with_data = missing.iter().filter(|ordinal| has_data(before, **ordinal));
    let members: Vec<String> = with_data.map(|ordinal| names.member(*ordinal)).collect();
    let how = match members.as_slice() {
        [] => " to adopt the running pods".to_owned(),
        all => format!(": {}", describe_returning(all)),
    };
    let title = format!("create {} with {}{how}", names.stateful_set(), count(replicas, "replica"));
    Step::new(title, vec![sized(inputs, before.recreate.is_due, replicas)])
        .requires([Precondition::Sealed, Precondition::RecordedClaims { ordinals: back.clone() }])
        .requires([Precondition::Replicas { one_of: vec![0, replicas] }])
        .waits_for([Wait::Adopted { replicas }])
        .waits_for((!back.is_empty()).then_some(Wait::Back { ordinals: back }))
}
