//! Repairs a StatefulSet that was deleted or scaled down. Also recreates the StatefulSet if its immutable fields must
//! change.
//!
//! Recreating the StatefulSet orphans its pods. They keep running, and the new StatefulSet adopts them because it has
//! the same name and selector. If the run is interrupted between deleting and creating the StatefulSet, no controller
//! would replace a lost pod, so the next plan creates the StatefulSet before changing any member.

use super::{
    grow, resize,
    restart::describe_returning_members,
    state::{Gone, Listed, Move, State, Volume},
};
use crate::{
    desired::Window,
    plan::{
        Action, Precondition, Step, Wait,
        actions::{Inputs, apply_with_replicas, no_new_foreign_fields, uid},
        ownership::adopt,
    },
    value::quantity::count,
};

#[derive(Debug)]
enum Recreate {
    /// Scale back up to this many replicas, because members that etcd still lists have no pods.
    BringBack(usize),
    /// Delete and recreate the StatefulSet while its pods keep running.
    KeepingPods,
    /// Create the missing StatefulSet with this many replicas. It adopts any orphaned pods.
    CreateMissing(usize),
}

/// Recreates the StatefulSet if needed, once its replicas match etcd's member list. Until then, other procedures keep
/// using the old StatefulSet.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let listed = state.members.keys().copied();
    (state.recreate.is_due && listed.eq(0..state.replicas)).then(|| Box::new(Recreate::KeepingPods) as _)
}

/// Recreates the StatefulSet before a dead member is replaced, so that the member's new PVC uses the new template.
///
/// The other members' volumes must be expanded first. Returns `None` if an expansion needs a restart or involves an
/// unhealthy member.
pub fn before_replacing(state: &State) -> Option<Box<dyn Move>> {
    let can_grow = state
        .rollout
        .small
        .iter()
        .all(|ordinal| !state.rollout.needs_restart_to_grow(*ordinal) && !state.sick.contains(ordinal));
    let needs_new_template =
        |ordinal: &usize| state.recreate.is_theirs || state.pvcs.get(ordinal) == Some(&Volume::Held);
    let is_dead = |ordinal: &usize| state.is_dead(*ordinal) && needs_new_template(ordinal);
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

/// Recreates another tool's StatefulSet before a removed member rejoins. The other tool's StatefulSet cannot start the
/// new member.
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

/// Scales the StatefulSet back up if someone scaled away members that have already started. Members that are being
/// removed or replaced are only brought back if there is no quorum.
pub fn raise_replicas(state: &State) -> Option<Box<dyn Move>> {
    let started = |(ordinal, listed): &(&usize, &Listed)| {
        (state.stays(**ordinal) || !state.quorum) && listed.has_started()
    };
    let highest = state.members.iter().rev().find(started)?.0;
    // Members that kept their data in their pods have lost it, so new pods would not bring them back.
    (state.replicas <= *highest && !state.in_pods).then(|| Box::new(Recreate::BringBack(highest + 1)) as _)
}

/// Returns the next move when the StatefulSet is missing. The cluster is sealed and the members are recorded before the
/// StatefulSet is created. The identity of an unrecorded member could not be verified afterwards.
pub fn create_missing(state: &State, gone: &Gone) -> Box<dyn Move> {
    if state.window != Some(Window::Sealed) {
        return grow::seal();
    }
    let record = if state.quorum { grow::record(state) } else { None };
    record.unwrap_or_else(|| Box::new(Recreate::CreateMissing(gone.replicas)))
}

impl Move for Recreate {
    fn change(&self, state: &mut State) {
        match self {
            Recreate::BringBack(replicas) => {
                (state.replicas..*replicas).for_each(|ordinal| mark_pod_created(state, ordinal));
                state.replicas = *replicas;
            }
            Recreate::KeepingPods => state.recreate.is_due = false,
            Recreate::CreateMissing(replicas) => {
                let pods = state.recreate.gone.take().map_or_default(|gone| gone.pods);
                let missing = (0..*replicas).filter(|ordinal| !pods.contains(ordinal));
                missing.for_each(|ordinal| mark_pod_created(state, ordinal));
                state.replicas = *replicas;
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
        match self {
            Recreate::BringBack(replicas) => scale_up_step(inputs, before, *replicas),
            Recreate::KeepingPods => recreate_stateful_set_step(inputs, before, after),
            Recreate::CreateMissing(replicas) => create_missing_stateful_set_step(inputs, before, *replicas),
        }
    }
}

/// Returns true if a new pod for this ordinal would find the member's data.
fn has_data(state: &State, ordinal: usize) -> bool {
    !state.lost.contains(&ordinal) && (state.pvcs.contains_key(&ordinal) || state.stays(ordinal))
}

/// Updates the state for a newly created pod. A pod without data cannot start, because the cluster is sealed.
fn mark_pod_created(state: &mut State, ordinal: usize) {
    if has_data(state, ordinal) {
        state.mark_restarted(ordinal);
    } else if state.replace.contains_key(&ordinal) {
        state.pvcs.entry(ordinal).or_insert(Volume::Fresh);
    }
}

/// Returns true for a voter that has its data. Learners and members being replaced may never start, so steps do not
/// wait for them.
fn should_wait_for(state: &State, ordinal: usize) -> bool {
    state.members.get(&ordinal) == Some(&Listed::Voter)
        && !state.replace.contains_key(&ordinal)
        && has_data(state, ordinal)
}

fn scale_up_step(inputs: &Inputs<'_>, before: &State, replicas: usize) -> Step {
    let names = &inputs.desired.names;
    let ordinals = || before.replicas..replicas;
    let with_data = |ordinal: &usize| has_data(before, *ordinal);
    let members: Vec<String> = ordinals().filter(with_data).map(|ordinal| names.member(ordinal)).collect();
    let voters = |ordinal: &usize| should_wait_for(before, *ordinal);
    // If a member lacks data, the cluster must be sealed, or that member could bootstrap a second cluster.
    let lacks_data = !before.lost.is_empty() || members.len() < ordinals().len();
    let title =
        format!("replicas {} -> {replicas}: {}", before.replicas, describe_returning_members(&members));
    Step::new(title, vec![apply_with_replicas(inputs, before.recreate.is_due, replicas)])
        .requires([Precondition::RecordedPvcs { ordinals: ordinals().filter(voters).collect() }])
        .requires([Precondition::Replicas { one_of: vec![before.replicas, replicas] }])
        .requires(lacks_data.then_some(Precondition::Sealed))
        .waits_for([Wait::Back { ordinals: (0..replicas).filter(voters).collect() }])
}

fn recreate_stateful_set_step(inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
    let key = inputs.desired.names.stateful_set();
    let replicas = before.replicas;
    let what = inputs.recreated.get(&key).map_or_default(|recreated| recreated.what.clone());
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
    // `FirstListed` only holds if every replica is a member, so it is omitted otherwise. Omitting it is safe: applying
    // the StatefulSet also checks that every member keeps its pod, and that no pod is created for a non-member.
    let all_have_pods = before.members.len() == replicas;
    Step::new(title, vec![orphan, apply_with_replicas(inputs, after.recreate.is_due, replicas)])
        .requires([Precondition::Sealed, Precondition::Replicas { one_of: vec![replicas] }])
        .requires(all_have_pods.then_some(Precondition::FirstListed { members: replicas }))
        .requires([no_new_foreign_fields(inputs, &key)])
        .waits_for([Wait::Adopted { replicas }])
}

fn create_missing_stateful_set_step(inputs: &Inputs<'_>, before: &State, replicas: usize) -> Step {
    let names = &inputs.desired.names;
    let pods = before.recreate.gone.as_ref().map_or_default(|gone| gone.pods.clone());
    let missing: Vec<usize> = (0..replicas).filter(|ordinal| !pods.contains(ordinal)).collect();
    let back: Vec<usize> =
        missing.iter().copied().filter(|ordinal| should_wait_for(before, *ordinal)).collect();
    let with_data = missing.iter().filter(|ordinal| has_data(before, **ordinal));
    let members: Vec<String> = with_data.map(|ordinal| names.member(*ordinal)).collect();
    let how = match members.as_slice() {
        [] => " to adopt the running pods".to_owned(),
        all => format!(": {}", describe_returning_members(all)),
    };
    let title = format!("create {} with {}{how}", names.stateful_set(), count(replicas, "replica"));
    Step::new(title, vec![apply_with_replicas(inputs, before.recreate.is_due, replicas)])
        .requires([Precondition::Sealed, Precondition::RecordedPvcs { ordinals: back.clone() }])
        .requires([Precondition::Replicas { one_of: vec![0, replicas] }])
        .waits_for([Wait::Adopted { replicas }])
        .waits_for((!back.is_empty()).then_some(Wait::Back { ordinals: back }))
}
