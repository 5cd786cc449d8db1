//! Adds a member to the cluster.
//!
//! The member is added as a learner, and the bootstrap ConfigMap allows only that learner to start without data. Once
//! the learner has started, the cluster is sealed again. The learner is promoted when it has caught up.

use super::{
    shrink,
    state::{Listed, Move, State, Volume},
};
use crate::{
    desired::Window,
    plan::{
        Action, Precondition, Step, Wait,
        actions::{Inputs, apply_with_replicas, pvc_uid, record_member, window},
    },
};

#[derive(Debug)]
enum Grow {
    /// Add a learner to etcd, and allow only that member to start without data.
    Invite(usize),
    /// Start the new member's pod and wait for it to join.
    Start(usize),
    /// Seal the cluster: members without data can no longer start.
    Seal,
    /// Make a learner a voter.
    Promote(usize),
    /// Record a voter in the journal.
    RecordMember(usize),
}

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let unlisted = (0..state.wanted).find(|ordinal| !state.members.contains_key(ordinal))?;
    (!state.keeps_size()).then(|| add_as_learner(state, unlisted))
}

/// Adds `ordinal` as a learner. If its PVC could hold old data, returns the move that deletes the PVC instead.
pub fn add_as_learner(state: &State, ordinal: usize) -> Box<dyn Move> {
    match state.pvcs.get(&ordinal) {
        Some(Volume::Fresh | Volume::Elsewhere) | None => Box::new(Grow::Invite(ordinal)),
        Some(_) => shrink::delete_old_volume(state, ordinal),
    }
}

/// Returns the next move for the learner that is joining. Removes the learner if it is no longer wanted.
pub fn continue_join(state: &State) -> Option<Box<dyn Move>> {
    let (ordinal, listed) = state.members.iter().find(|(ordinal, _)| state.is_learner(**ordinal))?;
    let is_highest = state.members.keys().next_back() == Some(ordinal);
    let volume = state.pvcs.get(ordinal);
    let has_old_pvc = volume.is_some_and(|volume| *volume != Volume::Elsewhere) && state.replicas <= *ordinal;
    // If the learner has never had a pod, its PVC must be left over from an earlier member. Remove the learner so
    // that the PVC can be deleted.
    if is_highest && (*ordinal >= state.wanted || (*listed == Listed::Invited && has_old_pvc)) {
        return Some(shrink::scale_away_member((*ordinal).max(state.replicas.saturating_sub(1))));
    }
    Some(Box::new(match (listed, &state.window) {
        (Listed::Invited, _) => add_or_start_learner(state, *ordinal),
        (_, Some(Window::Sealed)) => Grow::Promote(*ordinal),
        (..) => Grow::Seal,
    }))
}

fn add_or_start_learner(state: &State, ordinal: usize) -> Grow {
    let is_open = matches!(&state.window, Some(Window::Joining { ordinal: open, members })
        if *open == ordinal && members.iter().eq(state.members.keys()));
    if is_open { Grow::Start(ordinal) } else { Grow::Invite(ordinal) }
}

/// Starts a voter that was added by hand but never ran, if the user passed `--replace` for it. Adding such a voter to a
/// single-member cluster breaks quorum, and quorum only returns once that voter starts.
pub fn start_unstarted_voter(state: &State) -> Option<Box<dyn Move>> {
    // If another voter is unresponsive, the member list may be stale, and the new voter may have started since.
    let survivors_answer =
        state.unresponsive.iter().all(|ordinal| state.members.get(ordinal) == Some(&Listed::Unstarted));
    if state.quorum || !survivors_answer {
        return None;
    }
    let is_requested = |(ordinal, listed): &(&usize, &Listed)| {
        **listed == Listed::Unstarted && state.replace.contains_key(ordinal)
    };
    let (ordinal, _) = state.members.iter().find(is_requested)?;
    Some(Box::new(add_or_start_learner(state, *ordinal)))
}

/// Seals the cluster, so that no member can start without data.
pub fn seal() -> Box<dyn Move> {
    Box::new(Grow::Seal)
}

/// Records the next healthy voter whose journal entry is missing or out of date.
pub fn record(state: &State) -> Option<Box<dyn Move>> {
    let ordinal = state.unrecorded.difference(&state.sick).next()?;
    Some(Box::new(Grow::RecordMember(*ordinal)))
}

impl Move for Grow {
    fn change(&self, state: &mut State) {
        match self {
            Grow::Invite(ordinal) => {
                state.members.entry(*ordinal).or_insert(Listed::Invited);
                if state.quorum {
                    state.replace.remove(ordinal);
                }
                state.window = Some(Window::Joining { ordinal: *ordinal, members: state.listed_ordinals() });
            }
            Grow::Start(ordinal) => mark_started(state, *ordinal),
            Grow::Seal => state.window = Some(Window::Sealed),
            Grow::Promote(ordinal) => {
                state.members.insert(*ordinal, Listed::Voter);
            }
            Grow::RecordMember(ordinal) => {
                state.unrecorded.remove(ordinal);
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step {
        let member = |ordinal: usize| inputs.desired.names.member(ordinal);
        match self {
            Grow::Invite(ordinal) => add_learner_step(inputs, before, *ordinal, &after.listed_ordinals()),
            Grow::Start(ordinal) => start_member_step(inputs, before, *ordinal),
            Grow::Seal => Step::new(
                "seal the cluster: members without data can no longer start",
                vec![window(inputs, &Window::Sealed)],
            ),
            Grow::Promote(ordinal) => promote_learner_step(inputs, *ordinal),
            Grow::RecordMember(ordinal) => Step::new(
                format!("record {} in the journal", member(*ordinal)),
                vec![record_member(inputs, *ordinal)],
            ),
        }
    }
}

fn mark_started(state: &mut State, ordinal: usize) {
    let joined = match state.members.get(&ordinal) {
        // Starting a voter that was added by hand restores the quorum.
        Some(Listed::Unstarted) => {
            state.quorum = true;
            // The responsive members have a leader again, so they are healthy.
            state.sick = state.unresponsive.clone();
            state.replace.remove(&ordinal);
            state.unrecorded.insert(ordinal);
            Listed::Voter
        }
        _ => Listed::Learner,
    };
    state.members.insert(ordinal, joined);
    state.pvcs.insert(ordinal, Volume::Held);
    state.mark_responsive(ordinal);
    state.replicas = state.replicas.max(ordinal + 1);
}

fn add_learner_step(inputs: &Inputs<'_>, before: &State, ordinal: usize, listed: &[usize]) -> Step {
    let names = &inputs.desired.names;
    let name = names.member(ordinal);
    let peer_url = names.peer_url(ordinal);
    let open = window(inputs, &Window::Joining { ordinal, members: listed.to_vec() });
    if !before.quorum {
        return Step::new(format!("allow only {name} to join, which restores the quorum"), vec![open]);
    }
    let is_new = !before.members.contains_key(&ordinal);
    let add = is_new.then(|| Action::AddLearner { ordinal, name: name.clone(), peer_url: peer_url.clone() });
    let pvc = if is_new { unused_pvc_precondition(inputs, before, ordinal) } else { None };
    let title = format!("add {name} as a learner (only {name} may join)");
    Step::new(title, add.into_iter().chain([open]).collect())
        .requires([Precondition::VotersHealthy, Precondition::NoOtherLearner { peer_url }])
        .requires(pvc)
}

/// Returns the precondition that keeps a new member from starting on old data. If the member has a PVC, it must not be
/// the old PVC that was deleted.
fn unused_pvc_precondition(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Option<Precondition> {
    if before.in_pods {
        // Only the pod that the journal recorded can hold old data.
        let record = inputs.context.roster.at(ordinal)?.record?;
        return Some(Precondition::PvcIsNot { ordinal, uid: record.pvc_uid.clone() });
    }
    match before.pvcs.get(&ordinal) {
        // Do not require the PVC to be absent, because the StatefulSet controller may have created an empty PVC.
        None if inputs.context.roster.at(ordinal)?.pod.is_some_and(|pod| pod.mounts_no_pvc) => return None,
        None => return Some(Precondition::PvcAbsent { ordinal }),
        // The old data is in a different directory, so the member will not see it.
        Some(Volume::Elsewhere) => return None,
        Some(_) => {}
    }
    let deleted = inputs.context.resolved_intent.replace.get(&inputs.desired.names.member(ordinal));
    let deleted = deleted.map_or_else(|| Some(pvc_uid(inputs, ordinal)), |old| old.pvc_uid.clone());
    deleted.map(|uid| Precondition::PvcIsNot { ordinal, uid })
}

fn start_member_step(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let name = names.member(ordinal);
    let peer_url = names.peer_url(ordinal);
    let replicas = before.replicas.max(ordinal + 1);
    let title = if before.replicas <= ordinal {
        format!("replicas {ordinal} -> {replicas}, then wait until {name} has joined")
    } else {
        format!("start {name} and wait until it has joined")
    };
    // A pod that existed before the member was allowed to join may be in CrashLoopBackOff.
    let again = Action::StartAgain { ordinal, name, peer_url: peer_url.clone() };
    let is_left_alone = before.keeps_size() && replicas == before.replicas;
    let scale = (!is_left_alone).then(|| apply_with_replicas(inputs, before.recreate.is_due, replicas));
    // Without a quorum there is no member list; starting this member restores the quorum.
    let listed = before.quorum.then(|| Precondition::Listed { peer_url: peer_url.clone() });
    let create = create_pod_directly(inputs, before, ordinal);
    Step::new(title, scale.into_iter().chain([again]).chain(create).collect())
        .requires(listed)
        .requires([Precondition::Replicas { one_of: vec![before.replicas, replicas] }])
        .waits_for([Wait::Joined { ordinal, peer_url }])
}

/// Creates the pod and PVC directly if the StatefulSet controller would not. The controller gets stuck if a pod with a
/// lower ordinal lacks its volume.
fn create_pod_directly(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Option<Action> {
    let desired = inputs.desired;
    let lacks_volume = |lower: &usize| !before.pvcs.contains_key(lower);
    let is_controller_stuck = before.replace.keys().any(|lower| *lower < ordinal && lacks_volume(lower));
    let pvc = desired.pvc_of(ordinal)?;
    is_controller_stuck.then(|| Action::CreatePod { ordinal, pvc, pod: desired.pod_of(ordinal) })
}

fn promote_learner_step(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let name = names.member(ordinal);
    let peer_url = names.peer_url(ordinal);
    let title = format!("promote {name} once it is connected and has caught up");
    let promote = Action::Promote { ordinal, name, peer_url: peer_url.clone() };
    Step::new(title, vec![promote, record_member(inputs, ordinal)])
        .requires([Precondition::VotersHealthy, Precondition::Listed { peer_url: peer_url.clone() }])
        .waits_for([Wait::Voting { ordinal, peer_url }])
}
