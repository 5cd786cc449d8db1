//! A member that joins: it is listed as a learner, started while the window is open for
//! it alone, and promoted once the cluster is sealed again and it has caught up.

use super::{
    shrink,
    state::{Listed, Move, State, Volume},
};
use crate::{
    desired::Window,
    plan::{
        Action, Precondition, Step, Wait,
        actions::{Inputs, claim_uid, record_member, sized, window},
    },
};

#[derive(Debug)]
enum Grow {
    /// List an ordinal as a learner and allow only it to join.
    Invite(usize),
    /// Start an invited ordinal and wait for it to join.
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
    (!state.keeps_size()).then(|| invite(state, unlisted))
}

/// Invites an ordinal, on an unused volume.
pub fn invite(state: &State, ordinal: usize) -> Box<dyn Move> {
    match state.claims.get(&ordinal) {
        Some(Volume::Fresh | Volume::Elsewhere) | None => Box::new(Grow::Invite(ordinal)),
        Some(_) => shrink::empty(state, ordinal),
    }
}

/// Continues with the current learner, or removes it if it is no longer wanted.
pub fn join(state: &State) -> Option<Box<dyn Move>> {
    let (ordinal, listed) = state.members.iter().find(|(ordinal, _)| state.learns(**ordinal))?;
    let last = state.members.keys().next_back() == Some(ordinal);
    let volume = state.claims.get(ordinal);
    let used = volume.is_some_and(|volume| *volume != Volume::Elsewhere) && state.replicas <= *ordinal;
    // Without a pod, nothing has started on its claim. So the claim is an older one,
    // which can be deleted once the learner is not listed.
    if last && (*ordinal >= state.wanted || (*listed == Listed::Invited && used)) {
        return Some(shrink::retire((*ordinal).max(state.replicas.saturating_sub(1))));
    }
    Some(Box::new(match (listed, &state.window) {
        (Listed::Invited, _) => admit(state, *ordinal),
        (_, Some(Window::Sealed)) => Grow::Promote(*ordinal),
        (..) => Grow::Seal,
    }))
}

fn admit(state: &State, ordinal: usize) -> Grow {
    let is_open = matches!(&state.window, Some(Window::Joining { ordinal: open, members })
        if *open == ordinal && members.iter().eq(state.members.keys()));
    if is_open { Grow::Start(ordinal) } else { Grow::Invite(ordinal) }
}

/// A voter that was added by hand to a single member and never started has cost the
/// cluster its quorum; only starting it restores that.
pub fn rescue(state: &State) -> Option<Box<dyn Move>> {
    // An old list does not tell who has started since.
    let survivors_answer =
        state.silent.iter().all(|ordinal| state.members.get(ordinal) == Some(&Listed::Unstarted));
    if state.quorum || !survivors_answer {
        return None;
    }
    let asked = |(ordinal, listed): &(&usize, &Listed)| {
        **listed == Listed::Unstarted && state.replace.contains_key(ordinal)
    };
    let (ordinal, _) = state.members.iter().find(asked)?;
    Some(Box::new(admit(state, *ordinal)))
}

/// From then on, no member can start without its data.
pub fn seal() -> Box<dyn Move> {
    Box::new(Grow::Seal)
}

/// A healthy voter that is not in the journal.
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
                state.window = Some(Window::Joining { ordinal: *ordinal, members: state.listed() });
            }
            Grow::Start(ordinal) => started(state, *ordinal),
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
            Grow::Invite(ordinal) => open(inputs, before, *ordinal, &after.listed()),
            Grow::Start(ordinal) => start(inputs, before, *ordinal),
            Grow::Seal => Step::new(
                "seal the cluster: members without data can no longer start",
                vec![window(inputs, &Window::Sealed)],
            ),
            Grow::Promote(ordinal) => promote(inputs, *ordinal),
            Grow::RecordMember(ordinal) => Step::new(
                format!("record {} in the journal", member(*ordinal)),
                vec![record_member(inputs, *ordinal)],
            ),
        }
    }
}

fn started(state: &mut State, ordinal: usize) {
    let joined = match state.members.get(&ordinal) {
        // Its start restores the quorum.
        Some(Listed::Unstarted) => {
            state.quorum = true;
            // Members that answer know a leader again.
            state.sick = state.silent.clone();
            state.replace.remove(&ordinal);
            state.unrecorded.insert(ordinal);
            Listed::Voter
        }
        _ => Listed::Learner,
    };
    state.members.insert(ordinal, joined);
    state.claims.insert(ordinal, Volume::Held);
    state.answers(ordinal);
    state.replicas = state.replicas.max(ordinal + 1);
}

fn open(inputs: &Inputs<'_>, before: &State, ordinal: usize, listed: &[usize]) -> Step {
    let names = &inputs.desired.names;
    let (name, peer_url) = (names.member(ordinal), names.peer_url(ordinal));
    let open = window(inputs, &Window::Joining { ordinal, members: listed.to_vec() });
    if !before.quorum {
        return Step::new(format!("allow only {name} to join, which restores the quorum"), vec![open]);
    }
    let is_new = !before.members.contains_key(&ordinal);
    let add = is_new.then(|| Action::AddLearner { ordinal, name: name.clone(), peer_url: peer_url.clone() });
    let claim = if is_new { unused_claim(inputs, before, ordinal) } else { None };
    let title = format!("add {name} as a learner (only {name} may join)");
    Step::new(title, add.into_iter().chain([open]).collect())
        .requires([Precondition::VotersHealthy, Precondition::NoOtherLearner { peer_url }])
        .requires(claim)
}

/// A joining member starts on an unused volume: there is no claim, or it is not the one
/// that was deleted.
fn unused_claim(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Option<Precondition> {
    if before.in_pods {
        // Any other pod waits without data.
        let record = inputs.roster.at(ordinal)?.record?;
        return Some(Precondition::ClaimIsNot { ordinal, uid: record.claim_uid.clone() });
    }
    match before.claims.get(&ordinal) {
        // The controller may have created an empty one.
        None if inputs.roster.at(ordinal)?.pod.is_some_and(|pod| pod.mounts_no_claim) => return None,
        None => return Some(Precondition::ClaimAbsent { ordinal }),
        // The member looks for data in a folder that is not there.
        Some(Volume::Elsewhere) => return None,
        Some(_) => {}
    }
    let deleted = inputs.intended.replace.get(&inputs.desired.names.member(ordinal));
    let deleted = deleted.map_or_else(|| Some(claim_uid(inputs, ordinal)), |old| old.claim_uid.clone());
    deleted.map(|uid| Precondition::ClaimIsNot { ordinal, uid })
}

fn start(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let (name, peer_url) = (names.member(ordinal), names.peer_url(ordinal));
    let replicas = before.replicas.max(ordinal + 1);
    let title = if before.replicas <= ordinal {
        format!("replicas {ordinal} -> {replicas}, then wait until {name} has joined")
    } else {
        format!("start {name} and wait until it has joined")
    };
    // A pod that existed before the window opened is waiting out its back-off.
    let again = Action::StartAgain { ordinal, name, peer_url: peer_url.clone() };
    let is_left_alone = before.keeps_size() && replicas == before.replicas;
    let scale = (!is_left_alone).then(|| sized(inputs, before.recreate.is_due, replicas));
    // Without a quorum there is no member list; starting this member restores the quorum.
    let listed = before.quorum.then(|| Precondition::Listed { peer_url: peer_url.clone() });
    let create = create_pod_directly(inputs, before, ordinal);
    Step::new(title, scale.into_iter().chain([again]).chain(create).collect())
        .requires(listed)
        .requires([Precondition::Replicas { one_of: vec![before.replicas, replicas] }])
        .waits_for([Wait::Joined { ordinal, peer_url }])
}

/// The pod, if the StatefulSet's controller will not create it: it stops at a lower one that
/// lacks a volume.
fn create_pod_directly(inputs: &Inputs<'_>, before: &State, ordinal: usize) -> Option<Action> {
    let desired = inputs.desired;
    let lacks_volume = |lower: &usize| !before.claims.contains_key(lower);
    let stops = before.replace.keys().any(|lower| *lower < ordinal && lacks_volume(lower));
    let claim = desired.claim_of(ordinal)?;
    stops.then(|| Action::CreatePod { ordinal, claim, pod: desired.pod_of(ordinal) })
}

fn promote(inputs: &Inputs<'_>, ordinal: usize) -> Step {
    let names = &inputs.desired.names;
    let (name, peer_url) = (names.member(ordinal), names.peer_url(ordinal));
    let title = format!("promote {name} once it is connected and has caught up");
    let promote = Action::Promote { ordinal, name, peer_url: peer_url.clone() };
    Step::new(title, vec![promote, record_member(inputs, ordinal)])
        .requires([Precondition::VotersHealthy, Precondition::Listed { peer_url: peer_url.clone() }])
        .waits_for([Wait::Voting { ordinal, peer_url }])
}
