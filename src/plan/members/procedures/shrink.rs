//! Scales the cluster down, after saving a snapshot. Members are removed from the highest ordinal down, because
//! that is the order in which a StatefulSet removes pods.

use super::state::{Move, Replacing, State, Volume};
use crate::{
    plan::{
        Action, Cost, Precondition, Step, Wait,
        actions::{Inputs, apply_with_replicas, pvc_uid},
        data::snapshot::Snapshot,
    },
    world::roster::MemberFacts,
};

#[derive(Debug)]
enum Shrink {
    /// Save a snapshot before members or data are deleted.
    Save,
    /// Remove the highest ordinal from etcd, and scale its pod away.
    Retire(usize),
    /// Delete the PVC of an ordinal that has no pod.
    DeletePvc(usize),
    /// Delete the PVC and pod of a removed member, so that the StatefulSet recreates both.
    Empty(usize),
}

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    if state.keeps_size() {
        return None;
    }
    let listed = state.members.keys().next_back().copied();
    let pod = state.replicas.checked_sub(1);
    let recorded = state.shrink.recorded_only.last().copied();
    let highest = listed.into_iter().chain(pod).chain(recorded).max()?;
    let is_leftover = |(ordinal, volume): &(&usize, &Volume)| {
        **ordinal >= state.wanted.max(highest + 1) && **volume == Volume::Old
    };
    if state.deletes_pvcs()
        && let Some((ordinal, _)) = state.pvcs.iter().rev().find(is_leftover)
    {
        return Some(with_snapshot_first(state, Box::new(Shrink::DeletePvc(*ordinal))));
    }
    if highest < state.wanted {
        return None;
    }
    Some(if state.members.contains_key(&highest) {
        with_snapshot_first(state, scale_away_member(highest))
    } else {
        scale_away_member(highest)
    })
}

/// Scales down before a replacement joins, since the replacement may need a departing member's node. The number of
/// voters only drops below the desired size if no other node is available.
pub fn before_replacement_joins(state: &State) -> Option<Box<dyn Move>> {
    let are_removed = state.replace.values().all(|progress| *progress == Replacing::Removed);
    let min_voters = if state.shrink.is_crowded { 1 } else { state.wanted };
    if !state.replace.is_empty() && are_removed && state.voters() > min_voters { next(state) } else { None }
}

pub fn scale_away_member(ordinal: usize) -> Box<dyn Move> {
    Box::new(Shrink::Retire(ordinal))
}

/// Deletes a used volume, so that a member can join on an empty one.
pub fn delete_old_volume(state: &State, ordinal: usize) -> Box<dyn Move> {
    let has_pod = state.replicas > ordinal;
    with_snapshot_first(
        state,
        Box::new(if has_pod { Shrink::Empty(ordinal) } else { Shrink::DeletePvc(ordinal) }),
    )
}

/// Returns a move that saves a snapshot if the plan still needs a snapshot. Otherwise returns `next_move`.
pub fn with_snapshot_first(state: &State, next_move: Box<dyn Move>) -> Box<dyn Move> {
    if state.snapshot.is_owed() { Box::new(Shrink::Save) } else { next_move }
}

impl Move for Shrink {
    fn change(&self, state: &mut State) {
        match self {
            Shrink::Save => state.snapshot = Snapshot::Saved,
            Shrink::Retire(ordinal) => {
                state.mark_removed(*ordinal);
                state.replicas = state.replicas.min(*ordinal);
                if state.in_pods {
                    state.pvcs.remove(ordinal);
                }
            }
            Shrink::DeletePvc(ordinal) => {
                state.pvcs.remove(ordinal);
                state.rollout.unbound.remove(ordinal);
            }
            Shrink::Empty(ordinal) => {
                state.rollout.unbound.remove(ordinal);
                state.pvcs.insert(*ordinal, Volume::Fresh);
                // The new pod is made from the current template.
                state.rollout.outdated.remove(ordinal);
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        match self {
            Shrink::Save => Step::snapshot(),
            Shrink::Retire(ordinal) => scale_down_step(inputs, before, *ordinal),
            Shrink::DeletePvc(ordinal) => delete_pvc_step(inputs, *ordinal),
            Shrink::Empty(ordinal) => delete_pvc_and_pod_step(inputs, *ordinal),
        }
    }
}

/// Removes a member, lowers the replicas and waits until the pod is gone. This is a single step, because the pod
/// should not keep running after etcd has removed its member.
fn scale_down_step(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let name = names.member(ordinal);
    let peer_url = names.peer_url(ordinal);
    let replicas = before.replicas.min(ordinal);
    let title = match before.members.contains_key(&ordinal) {
        true if replicas == before.replicas => format!("remove {name}, which has no pod"),
        false if replicas == before.replicas => format!("record in the journal that {name} is gone"),
        true => {
            format!(
                "remove {name}, replicas {} -> {replicas}, then wait until its pod is gone",
                before.replicas
            )
        }
        false => format!("replicas {} -> {replicas}: etcd does not list {name}", before.replicas),
    };
    let remove = remove_member(inputs, before, ordinal);
    let scale = apply_with_replicas(inputs, before.recreate.is_due, replicas);
    Step::new(title, vec![remove, scale, Action::ForgetMember { name }])
        .requires([Precondition::Removable { peer_url }])
        .waits_for([Wait::Gone { ordinal }])
}

fn delete_pvc_step(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let key = names.pvc(ordinal);
    let uid = pvc_uid(inputs, ordinal);
    let why = if ordinal < usize::from(inputs.desired.stack.members) {
        "a joining member needs an empty volume"
    } else {
        "`storage.on_scale_down` is `delete`"
    };
    let delete = Action::DeletePvc { ordinal, pvc: key.name.clone(), uid: uid.clone() };
    Step::new(format!("delete {key}: {why}"), vec![delete])
        .requires([Precondition::NotListed { peer_url: names.peer_url(ordinal) }])
        .waits_for([Wait::PvcGone { ordinal, uid }])
        .costing([Cost::DataLoss { pvc: key.name }])
}

fn delete_pvc_and_pod_step(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let name = names.member(ordinal);
    let key = names.pvc(ordinal);
    let uid = pvc_uid(inputs, ordinal);
    let emptied = Wait::Emptied { ordinal, pvc_uid: uid.clone() };
    let (title, cost, action) = if names.data_in_pods {
        // The other members have all the data that is deleted with the pod.
        let title = format!("recreate the pod of {name}, without data");
        (title, Cost::Restart { member: name.clone() }, Action::DeletePvc { ordinal, pvc: name, uid })
    } else {
        let title = format!("delete {key} and the pod of {name}, then wait until both are recreated");
        (title, Cost::DataLoss { pvc: key.name }, Action::Empty { ordinal, name, pvc_uid: uid })
    };
    let not_listed = Precondition::NotListed { peer_url: names.peer_url(ordinal) };
    Step::new(title, vec![action]).requires([not_listed]).waits_for([emptied]).costing([cost])
}

/// Builds the action that removes one of the stack's members from etcd.
pub fn remove_member(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Action {
    let names = &inputs.desired.names;
    // A member that could not restart to load new CAs rejects our connections, so it cannot be asked to transfer
    // leadership. If that member is the leader, the others hold an election instead.
    let is_left_behind = before.unresponsive.contains(&ordinal) && before.without_pvc.contains(&ordinal);
    Action::RemoveMember {
        name: names.member(ordinal),
        peer_url: names.peer_url(ordinal),
        id: inputs.context.roster.at(ordinal).and_then(MemberFacts::id),
        hand_over: if is_left_behind { Vec::new() } else { before.leader_candidates(ordinal) },
    }
}
