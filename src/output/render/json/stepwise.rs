//! Finds the objects that change only because members join or leave, such as a StatefulSet whose replica count
//! changes.

use crate::{
    plan::{Action, Plan, Step, Verb},
    value::object::{Object, ObjectKey},
};

/// Counts the existing objects that are updated by membership steps and by no other step. A step is a membership step
/// if it has a `tally`.
pub fn count(plan: &Plan) -> usize {
    let updated = plan.changes.iter().filter(|change| change.verb == Verb::Update).map(|change| &change.key);
    let only_in_membership_steps = |key: &&ObjectKey| {
        plan.steps.iter().all(|step| step.tally.is_some() || object_applied_by_step(step, key).is_none())
    };
    updated
        .filter(only_in_membership_steps)
        .chain(&plan.unchanged)
        .filter(|key| last_applied(plan, key).is_some())
        .count()
}

/// Returns the last version of the object that the plan applies, or `None` if no step applies it.
pub fn last_applied<'a>(plan: &'a Plan, key: &ObjectKey) -> Option<&'a Object> {
    plan.steps.iter().rev().find_map(|step| object_applied_by_step(step, key))
}

fn object_applied_by_step<'a>(step: &'a Step, key: &ObjectKey) -> Option<&'a Object> {
    step.actions.iter().rev().find_map(|action| match action {
        Action::Apply { object, .. } if object.key == *key => Some(object),
        _ => None,
    })
}
