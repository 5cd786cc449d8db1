//! Deletes objects that the stack file no longer names: after everything that may take
//! their place, and the budget after everything it protects.

use super::Inputs;
use crate::{
    plan::{Action, Cost, Precondition, Step},
    value::object::{Kind, Named, ObjectKey},
};

pub fn prune(inputs: &Inputs<'_>) -> Vec<Step> {
    let is_budget = |key: &ObjectKey| key.kind == Kind::PodDisruptionBudget;
    let (budgets, others): (Vec<_>, Vec<_>) = inputs.pruned.iter().partition(|(key, _)| is_budget(key));
    others.into_iter().chain(budgets).map(|(key, uid)| delete_step(key, uid)).collect()
}

fn delete_step(key: &ObjectKey, uid: &str) -> Step {
    let action = Action::Delete { key: key.clone(), uid: uid.to_owned() };
    Step::new(format!("delete {key}: it is no longer in the stack file"), vec![action])
        .requires([Precondition::SetByNobodyElse { key: key.clone() }])
        .costing(permanent_cost(key))
}

/// What no later run can create again as it was.
pub fn permanent_cost(key: &ObjectKey) -> Option<Cost> {
    (key.kind == Kind::Secret).then(|| Cost::Deletion { object: Named::from(key) })
}
