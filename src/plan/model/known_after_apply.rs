//! Finds the fields whose values are only known after the plan is applied.

use serde_json::{Value, json};

use crate::{
    desired::{CLUSTER_ID, install},
    plan::{Action, Draft, Placeholder},
    value::object::ObjectKey,
};

/// Returns a JSON mask shaped like the object, with `true` for each field whose value is generated during the
/// apply.
pub fn unknown(plan: &Draft, key: &ObjectKey) -> Value {
    let mut unknown = json!({});
    for action in plan.steps.iter().flat_map(|step| &step.actions) {
        match action {
            Action::Issue { object, .. } if object.key == *key => unknown["data"] = json!(true),
            Action::Apply { object, placeholders, .. } if object.key == *key => {
                placeholders.iter().for_each(|placeholder| {
                    mark_unknown(&mut unknown, *placeholder, plan.recorded.is_some())
                });
            }
            _ => {}
        }
    }
    let wanted = plan.changes.iter().find(|change| change.key == *key).map(|change| &change.wanted);
    for pointer in wanted.into_iter().flat_map(install::unknown_pointers) {
        mark_pointer(&mut unknown, &pointer);
    }
    unknown
}

/// Sets `true` at a JSON pointer. List items before the marked one become `false`.
fn mark_pointer(unknown: &mut Value, pointer: &str) {
    let mut field = unknown;
    for segment in pointer.split('/').skip(1) {
        if let Ok(index) = segment.parse::<usize>() {
            let mut list = field.as_array().cloned().unwrap_or_default();
            list.resize(list.len().max(index + 1), json!(false));
            *field = Value::Array(list);
            field = &mut field[index];
        } else {
            if !field.is_object() {
                *field = json!({});
            }
            field = &mut field[segment];
        }
    }
    *field = json!(true);
}

fn mark_unknown(unknown: &mut Value, placeholder: Placeholder, is_bootstrapped: bool) {
    match placeholder {
        Placeholder::NewToken => unknown["data"]["initial-cluster-token"] = json!(true),
        Placeholder::Expiry => unknown["spec"]["groups"] = json!(true),
        Placeholder::DataDir => unknown["data"]["data-folder"] = json!(true),
        Placeholder::ClusterId if !is_bootstrapped => {
            unknown["metadata"] = json!({ "annotations": { CLUSTER_ID: true } });
        }
        Placeholder::ClusterId | Placeholder::LiveToken | Placeholder::LiveDataDir | Placeholder::Install => {
        }
    }
}
