//! Builds the steps that delete objects that are no longer in the stack file.
//!
//! They come last in the plan, so that any replacements already exist. The PodDisruptionBudget is deleted last of all.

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

/// Returns a deletion cost if the object is a Secret, because no later run can recreate its contents.
pub fn permanent_cost(key: &ObjectKey) -> Option<Cost> {
    (key.kind == Kind::Secret).then(|| Cost::Deletion { object: Named::from(key) })
}
