//! Removes members that are being replaced, are dead, or do not belong to this stack. A
//! replacement joins like any other member.

use super::{
    grow,
    shrink::{remove_member, scale_away_member, with_snapshot_first},
    state::{Move, Replacing, State, Volume},
};
use crate::{
    plan::{
        Action, Cost, Precondition, RestartReason, Step, Wait,
        actions::{Inputs, restart_pod},
    },
    value::member::Id,
};

#[derive(Debug)]
enum Replace {
    /// Remove a member from etcd.
    Remove(usize),
    /// Remove an unknown member from etcd.
    RemoveUnknown(Id),
    /// Recreate a pod that stores its data without a PVC, so that it gets one.
    RecreateWithVolume(usize),
}

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let is_first = state.replace.values().all(|progress| *progress == Replacing::Listed);
    // While joins are postponed, remove at most one member, and only if it has lost its PVC. Such a member cannot
    // restart, so it would keep the downgrade or peer TLS switch from finishing.
    let may_leave =
        |ordinal: &usize| !state.joins_postponed || (is_first && state.without_pvc.contains(ordinal));
    let listed =
        |(ordinal, progress): (&usize, &Replacing)| (*progress == Replacing::Listed).then_some(*ordinal);
    let ordinal = state.replace.iter().filter_map(listed).find(may_leave)?;
    let has_volume = state.pvcs.contains_key(&ordinal) || state.in_pods;
    let removal = if has_volume { Replace::Remove(ordinal) } else { Replace::RecreateWithVolume(ordinal) };
    Some(with_snapshot_first(state, Box::new(removal)))
}

/// Replaces a member instead of restarting it. The member keeps its data in its pod, so a restart would delete the
/// data.
pub fn instead_of_restart(state: &State, ordinal: usize) -> Box<dyn Move> {
    with_snapshot_first(state, Box::new(Replace::Remove(ordinal)))
}

/// Removes the next member that is in the way: an unknown member, a departing learner, or a departing voter that is
/// dead. No other member can join or leave while etcd still lists such a member.
pub fn remove_dead(state: &State) -> Option<Box<dyn Move>> {
    let should_remove = |ordinal: &&usize| {
        let asked = state.replace.get(ordinal) == Some(&Replacing::Listed);
        let leaves = **ordinal >= state.wanted && state.voters() > 1;
        // A learner with the highest ordinal is left to `grow`, which also removes its pod.
        let is_below = state.members.keys().next_back() > Some(*ordinal);
        if state.is_learner(**ordinal) {
            asked || (leaves && is_below)
        } else {
            (asked || leaves) && state.is_dead(**ordinal)
        }
    };
    let unknown = state.unknown_members.first_key_value().map(|(id, _)| Replace::RemoveUnknown(*id));
    // Remove corrupt members last. They still vote, and removing the others may need their votes.
    let ours =
        state.members.keys().filter(should_remove).min_by_key(|ordinal| state.corrupt.contains(ordinal));
    // If someone has already scaled the pod away, use the normal scale-down, which also updates the journal.
    let has_no_pod =
        |ordinal: &&usize| state.shrink.follows_replicas && **ordinal >= state.wanted.max(state.replicas);
    let is_idle = |ordinal: &&usize| should_remove(ordinal) || state.is_learner(**ordinal);
    let highest = state.members.keys().next_back().filter(is_idle).filter(has_no_pod);
    if let Some(ordinal) = highest
        && unknown.is_none()
        && state.corrupt.is_empty()
    {
        return Some(with_snapshot_first(state, scale_away_member(*ordinal)));
    }
    let removal = unknown.or(ours.map(|ordinal| Replace::Remove(*ordinal)))?;
    Some(with_snapshot_first(state, Box::new(removal)))
}

/// Lets a member that was removed for replacement join again.
pub fn rejoin(state: &State) -> Option<Box<dyn Move>> {
    let removed =
        |(ordinal, progress): (&usize, &Replacing)| (*progress == Replacing::Removed).then_some(*ordinal);
    let may_join =
        |ordinal: &usize| state.bounds.as_ref().is_none_or(|bounds| !bounds.unplaced.contains(ordinal));
    let ordinal = state.replace.iter().filter_map(removed).find(may_join)?;
    Some(grow::add_as_learner(state, ordinal))
}

impl Move for Replace {
    fn change(&self, state: &mut State) {
        match self {
            Replace::Remove(ordinal) => {
                state.mark_removed(*ordinal);
                if *ordinal < state.wanted {
                    state.replace.insert(*ordinal, Replacing::Removed);
                }
            }
            Replace::RemoveUnknown(id) => {
                state.unknown_members.remove(id);
            }
            Replace::RecreateWithVolume(ordinal) => {
                state.mark_restarted(*ordinal);
                state.pvcs.insert(*ordinal, Volume::Fresh);
                state.sick.insert(*ordinal);
                state.unresponsive.insert(*ordinal);
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        match self {
            Replace::Remove(ordinal) => remove_member_step(inputs, before, *ordinal),
            Replace::RemoveUnknown(id) => remove_unknown_member(inputs, *id),
            Replace::RecreateWithVolume(ordinal) => {
                recreate_pod_with_empty_volume_step(inputs, before, *ordinal)
            }
        }
    }
}

fn remove_member_step(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let member = names.member(ordinal);
    let title = match ordinal < before.wanted {
        true => format!("remove {member}, so that a new member can take its place"),
        false if before.is_learner(ordinal) => format!("remove {member}, which has not finished joining"),
        false => format!("remove {member}, which is unhealthy"),
    };
    Step::new(title, vec![remove_member(inputs, before, ordinal)])
        .requires([Precondition::Removable { peer_url: names.peer_url(ordinal) }])
}

/// Recreates a pod with an empty volume. etcd cannot start in it yet, because the cluster is sealed.
fn recreate_pod_with_empty_volume_step(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Step {
    let name = inputs.desired.names.member(ordinal);
    let restart = restart_pod(inputs, ordinal, RestartReason::NoVolume, before.leader_candidates(ordinal));
    let may_restart = Precondition::MayRestart { ordinal, full: false, unreachable: false };
    Step::new(
        format!("recreate the pod of {name} with a volume, discarding the data stored in the old pod"),
        vec![restart],
    )
    .requires([Precondition::Sealed, may_restart])
    .waits_for([Wait::Emptied { ordinal, pvc_uid: String::new() }])
    .costing([Cost::Restart { member: name }])
}

fn remove_unknown_member(inputs: &Inputs<'_>, id: Id) -> Step {
    let peer_url = inputs.context.roster.unknown().find(|member| member.id == id);
    let peer_url = peer_url.and_then(|member| member.peer_urls.first()).cloned().unwrap_or_default();
    let action = Action::RemoveMember {
        name: peer_url.clone(),
        peer_url: peer_url.clone(),
        id: Some(id),
        hand_over: Vec::new(),
    };
    let title = format!("remove member {id} at {peer_url}, which does not belong to this stack");
    Step::new(title, vec![action]).requires([Precondition::Removable { peer_url }])
}
