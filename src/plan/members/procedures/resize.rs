//! Expands PVCs one at a time, before the StatefulSet's volume claim template changes.

use super::{
    restart,
    state::{Move, Rollout, State},
};
use crate::{
    plan::{
        Action, Step, Wait,
        actions::{Inputs, pvc_uid},
    },
    world::rules::pvcs::expansion::request_to_lower,
};

/// Grow a member's volume. If its file system needs a restart, a second such move waits for it after that restart.
#[derive(Debug)]
struct Resize(usize);

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    state.rollout.small.first().map(|ordinal| Box::new(Resize(*ordinal)) as _)
}

/// Expands a volume whose file system will then need a restart.
pub fn before_restarts(state: &State) -> Option<Box<dyn Move>> {
    expandable_before_restart(&state.rollout).next().map(|ordinal| Box::new(Resize(ordinal)) as _)
}

/// Leaves out the volumes that wait for a restart already, because Kubernetes finishes one expansion before the next.
fn expandable_before_restart(rollout: &Rollout) -> impl Iterator<Item = usize> {
    rollout.remounting.difference(&rollout.resizing).copied()
}

/// Expands the next volume that has to grow before the pod template changes. A crashing member comes first, because its
/// disk may be full.
pub fn before_new_template(state: &State) -> Option<Box<dyn Move>> {
    let rollout = &state.rollout;
    let ordinal =
        expandable_before_restart(rollout).find(|ordinal| rollout.grows_first.contains(ordinal)).or_else(
            || rollout.grows_first.iter().copied().min_by_key(|ordinal| !rollout.crashing.contains(ordinal)),
        )?;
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
        if state.rollout.remounting.remove(&self.0) {
            state.rollout.resizing.insert(self.0);
            return;
        }
        state.rollout.small.remove(&self.0);
        state.rollout.grows_first.remove(&self.0);
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let ordinal = self.0;
        let key = inputs.desired.names.pvc(ordinal);
        let size = inputs.desired.stack.storage.size;
        let pvc = inputs.context.roster.at(ordinal).and_then(|member| member.pvc);
        let has = pvc.and_then(|pvc| pvc.requested.filter(|asked| *asked < size).or(pvc.capacity));
        let from = has.map_or_default(|has| format!("{has} -> "));
        let uid = pvc_uid(inputs, ordinal);
        let lowers_from = pvc.and_then(|pvc| request_to_lower(inputs.live, pvc, size));
        let instead =
            lowers_from.map_or_default(|request| format!(", instead of the {request} that it requests,"));
        let (what, wait) = if before.rollout.remounting.contains(&ordinal) {
            ("only its file system has yet to grow", Wait::Expanded { ordinal, size })
        } else {
            ("its volume and file system have grown", Wait::Grown { ordinal, size })
        };
        let title = format!("grow {key} {from}{size}{instead} and wait until {what}");
        Step::new(title, vec![Action::Grow { ordinal, pvc: key.name, uid, size, lowers_from }])
            .waits_for([wait])
    }
}
