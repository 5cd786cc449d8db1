//! Expands PVCs one at a time, before the StatefulSet's volume claim template changes.

use super::{
    restart,
    state::{Move, State},
};
use crate::plan::{
    Action, Step, Wait,
    actions::{Inputs, claim_uid},
};

/// Grow a member's volume.
#[derive(Debug)]
struct Resize(usize);

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    state.rollout.small.first().map(|ordinal| Box::new(Resize(*ordinal)) as _)
}

/// Expands the next volume that has to grow before the pod template changes. A crashing member comes first, because its
/// disk may be full.
pub fn before_new_template(state: &State) -> Option<Box<dyn Move>> {
    let rollout = &state.rollout;
    let ordinal = *rollout.grows_first.iter().min_by_key(|ordinal| !rollout.crashing.contains(ordinal))?;
    if rollout.resizing.contains(&ordinal) {
        return Some(restart::with_old_template(ordinal));
    }
    Some(Box::new(Resize(ordinal)))
}

/// Expands the volume of a crashing member, whose disk may be full. This needs no quorum.
pub fn for_crashing_member(state: &State) -> Option<Box<dyn Move>> {
    let ordinal = state
        .rollout
        .small
        .intersection(&state.rollout.crashing)
        .find(|ordinal| !state.rollout.resizing.contains(ordinal))?;
    Some(Box::new(Resize(*ordinal)))
}

impl Move for Resize {
    fn change(&self, state: &mut State) {
        state.rollout.small.remove(&self.0);
        state.rollout.grows_first.remove(&self.0);
    }

    fn step(&self, inputs: &Inputs<'_>, _: &State, _: &State) -> Step {
        let ordinal = self.0;
        let key = inputs.desired.names.claim(ordinal);
        let size = inputs.desired.stack.storage.size;
        let claim = inputs.roster.at(ordinal).and_then(|known| known.claim);
        let has = claim.and_then(|claim| claim.requested.filter(|asked| *asked < size).or(claim.capacity));
        let from = has.map(|has| format!("{has} -> ")).unwrap_or_default();
        let uid = claim_uid(inputs, ordinal);
        let title = format!("grow {key} {from}{size} and wait until its volume and file system have grown");
        Step::new(title, vec![Action::Grow { ordinal, claim: key.name, uid, size }])
            .waits_for([Wait::Grown { ordinal, size }])
    }
}
