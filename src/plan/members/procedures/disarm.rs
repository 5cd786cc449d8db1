//! Clears the NOSPACE alarm once the database fits within the quota, so that etcd accepts writes again.
//!
//! A member that still has the old quota would raise the alarm again. We therefore wait until all members have
//! restarted. Learners and members without a PVC cannot restart. If they are being replaced, we wait until they have
//! been removed.

use super::{
    restart,
    state::{Move, Space, State},
};
use crate::plan::{Action, Step, actions::Inputs};

#[derive(Debug)]
struct Disarm;

pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let cannot_restart = |ordinal: &usize| {
        state.is_learner(*ordinal)
            || state.members.contains_key(ordinal) && state.without_pvc.contains(ordinal)
    };
    let awaits_removal = state.replace.keys().any(cannot_restart);
    let is_due = state.space == Space::Regained && restart::next(state).is_none() && !awaits_removal;
    is_due.then(|| Box::new(Disarm) as _)
}

impl Move for Disarm {
    fn change(&self, state: &mut State) {
        state.space = Space::Free;
    }

    fn step(&self, _: &Inputs<'_>, _: &State, _: &State) -> Step {
        Step::new("clear the NOSPACE alarm, so that etcd accepts writes again", vec![Action::Disarm])
    }
}
