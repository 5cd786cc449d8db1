//! Recreates the PVC of a joining member, if that PVC has never had a volume and does not match the stack file.
//!
//! For example, `data-orders-0` is Pending because the provisioner of its class is not running, and the stack file now
//! names another class. A PVC cannot change its class, so the plan recreates the StatefulSet and then the PVC. The
//! learner has never started, so it stays in etcd, and no allowance is needed.

use super::{
    grow, recreate,
    state::{Listed, Move, State},
};
use crate::{
    desired::Window,
    plan::{
        Action, Step, Wait,
        actions::{Inputs, pvc_uid},
    },
};

#[derive(Debug)]
struct RecreatePvc(usize);

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let is_joining = |ordinal: &usize| {
        state.members.get(ordinal) == Some(&Listed::Invited) && *ordinal < state.wanted.min(state.replicas)
    };
    let ordinal = state.rollout.unbound.iter().copied().find(is_joining)?;
    if state.recreate.is_due {
        let recreate = recreate::next(state)?;
        return Some(if state.window == Some(Window::Sealed) { recreate } else { grow::seal() });
    }
    // `--replace` deletes the PVC anyway.
    if state.replace.contains_key(&ordinal) { None } else { Some(Box::new(RecreatePvc(ordinal))) }
}

impl Move for RecreatePvc {
    fn change(&self, state: &mut State) {
        state.rollout.unbound.remove(&self.0);
    }

    fn step(&self, inputs: &Inputs<'_>, _: &State, _: &State) -> Step {
        let ordinal = self.0;
        let key = inputs.desired.names.pvc(ordinal);
        let uid = pvc_uid(inputs, ordinal);
        let title = format!("recreate {key} and its pod: the PVC has never had a volume");
        Step::new(title, vec![Action::RecreateUnboundPvc { ordinal, pvc: key.name, uid: uid.clone() }])
            .waits_for([Wait::Emptied { ordinal, pvc_uid: uid }])
    }
}
