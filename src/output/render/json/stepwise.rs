//! Objects that are as wanted, except for what steps change as members come and go: the
//! StatefulSet's replicas and the bootstrap list, for example.

use crate::{
    plan::{Action, Plan, Step, Verb},
    value::object::{Object, ObjectKey},
};

/// How many there are. Only the steps that move members have a tally.
pub fn count(plan: &Plan) -> usize {
    let updated = plan.changes.iter().filter(|change| change.verb == Verb::Update).map(|change| &change.key);
    let only_by_moves =
        |key: &&ObjectKey| plan.steps.iter().all(|step| step.tally.is_some() || sent(step, key).is_none());
    updated.filter(only_by_moves).chain(&plan.unchanged).filter(|key| last_sent(plan, key).is_some()).count()
}

/// An object as the last step that applies it leaves it.
pub fn last_sent<'a>(plan: &'a Plan, key: &ObjectKey) -> Option<&'a Object> {
    plan.steps.iter().rev().find_map(|step| sent(step, key))
}

fn sent<'a>(step: &'a Step, key: &ObjectKey) -> Option<&'a Object> {
    step.actions.iter().rev().find_map(|action| match action {
        Action::Apply { object, .. } if object.key == *key => Some(object),
        _ => None,
    })
}
