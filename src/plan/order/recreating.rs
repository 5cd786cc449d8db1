//! Recreates Services and Secrets whose immutable fields differ. The membership steps recreate the StatefulSet.

use super::Inputs;
use crate::{
    plan::{
        Action, Step,
        actions::{apply, no_new_foreign_fields, uid},
    },
    value::object::{Object, ObjectKey},
};

pub fn recreate_service_step(inputs: &Inputs<'_>, service: &Object) -> Option<Step> {
    let what = &inputs.recreated.get(&service.key)?.what;
    let actions = delete_action(inputs, &service.key).into_iter().chain([apply(inputs, service, Vec::new())]);
    let step = Step::new(format!("recreate {}: {what}", service.key), actions.collect());
    Some(step.requires([no_new_foreign_fields(inputs, &service.key)]))
}

/// Returns the action that deletes the object, or `None` if the object is not being recreated.
pub fn delete_action(inputs: &Inputs<'_>, key: &ObjectKey) -> Option<Action> {
    inputs.recreated.get(key)?;
    Some(Action::Delete { key: key.clone(), uid: uid(inputs, key) })
}
