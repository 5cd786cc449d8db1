//! Tells the containers that store backups which install they belong to. See `value::install`.
//!
//! We use environment variables, because an image of an earlier release ignores them. It would reject a new flag, and
//! stop making backups.

use serde_json::{Value, json};

use super::append;
use crate::{desired::Names, stack::Stack, value::object::items};

/// The install's ID.
pub const ID_VARIABLE: &str = "ESTACK_INSTALL";
/// The first member's peer URL, the cluster token and the data directory. They show whether the cluster ID is random.
pub const PEER_URL_VARIABLE: &str = "ESTACK_FIRST_PEER_URL";
pub const TOKEN_VARIABLE: &str = "ESTACK_CLUSTER_TOKEN";
pub const FOLDER_VARIABLE: &str = "ESTACK_DATA_FOLDER";

/// Where a CronJob, a Deployment and a pod have their containers.
const CONTAINER_LISTS: [&str; 3] =
    ["/spec/jobTemplate/spec/template/spec/containers", "/spec/template/spec/containers", "/spec/containers"];

/// Adds the variables to a container. The ID has no value until [`set_id`] is called, because it comes from the live
/// journal.
pub fn add_variables(container: &mut Value, stack: &Stack, names: &Names) {
    let from_bootstrap = |name: &str, key: &str| {
        let reference = json!({ "name": names.bootstrap().name, "key": key, "optional": true });
        json!({ "name": name, "valueFrom": { "configMapKeyRef": reference } })
    };
    let mut variables = vec![
        json!({ "name": ID_VARIABLE }),
        json!({ "name": PEER_URL_VARIABLE, "value": names.peer_url(0) }),
        from_bootstrap(FOLDER_VARIABLE, "data-folder"),
    ];
    // A token from the stack file is not random, whatever it looks like.
    if stack.token.is_none() {
        variables.push(from_bootstrap(TOKEN_VARIABLE, "initial-cluster-token"));
    }
    if container["env"].is_null() {
        container["env"] = json!([]);
    }
    append(&mut container["env"], variables);
}

/// Returns the JSON pointer of the ID's variable, or `None` if the object stores no backups.
fn id_pointer(body: &Value) -> Option<String> {
    CONTAINER_LISTS.into_iter().find_map(|containers| {
        let variables = format!("{containers}/0/env");
        let index = items(body.pointer(&variables)?).position(|variable| variable["name"] == ID_VARIABLE)?;
        Some(format!("{variables}/{index}"))
    })
}

/// Returns the JSON pointer at which the install's ID belongs, if the object needs the ID but does not have it yet.
pub fn unknown_id_pointer(body: &Value) -> Option<String> {
    let value = format!("{}/value", id_pointer(body)?);
    body.pointer(&value).is_none().then_some(value)
}

/// Returns the install's ID, if the object has it.
pub fn id_in(body: &Value) -> Option<&str> {
    body.pointer(&id_pointer(body)?)?["value"].as_str()
}

/// Sets or clears the install's ID. Does nothing if the object stores no backups.
pub fn set_id(body: &mut Value, id: Option<&str>) {
    let variable = id_pointer(body).and_then(|pointer| body.pointer_mut(&pointer));
    if let Some(variable) = variable {
        *variable = json!({ "name": ID_VARIABLE });
        if let Some(id) = id {
            variable["value"] = json!(id);
        }
    }
}
