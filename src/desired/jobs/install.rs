//! Tells the containers that store backups which install they belong to. See `value::install`.
//!
//! We use environment variables, because an image of an earlier release ignores them. It would reject a new flag, and
//! stop making backups.
//!
//! A backup tool restores the CronJob with the original's ID in it, so the Job has to notice that it is a copy. It has no
//! Kubernetes permissions, and so cannot read any UID. But it can look up the client Service, which gets a new cluster IP
//! when it is restored. The CronJob therefore also holds the IP that the Service had at the last `apply`.

use serde_json::{Value, json};

use super::append;
use crate::{
    desired::Names,
    stack::Stack,
    value::{
        object::{Object, items},
        retention::Hold,
    },
};

/// The install's ID.
pub const ID_VARIABLE: &str = "ESTACK_INSTALL";
/// The first member's peer URL, the cluster token and the data directory. They show whether the cluster ID is random.
pub const PEER_URL_VARIABLE: &str = "ESTACK_FIRST_PEER_URL";
pub const TOKEN_VARIABLE: &str = "ESTACK_CLUSTER_TOKEN";
pub const DATA_DIR_VARIABLE: &str = "ESTACK_DATA_FOLDER";
/// The client Service's name, and the cluster IP that the Service had when the CronJob was applied.
pub const SERVICE_VARIABLE: &str = "ESTACK_SERVICE";
pub const SERVICE_IP_VARIABLE: &str = "ESTACK_SERVICE_IP";
/// The holds on existing backups, as JSON. Kubernetes expands the variable in `HOLDS_ARGUMENT`.
const HOLDS_VARIABLE: &str = "ESTACK_HOLDS";
/// This is a flag, so that an older image fails instead of deleting the held backups.
const HOLDS_ARGUMENT: &str = "--holds=$(ESTACK_HOLDS)";

/// The variables whose values come from live objects.
const LIVE_VARIABLES: [&str; 3] = [ID_VARIABLE, SERVICE_IP_VARIABLE, HOLDS_VARIABLE];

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
        from_bootstrap(DATA_DIR_VARIABLE, "data-folder"),
    ];
    // A token from the stack file is not random, whatever it looks like.
    if stack.token.is_none() {
        variables.push(from_bootstrap(TOKEN_VARIABLE, "initial-cluster-token"));
    }
    append(&mut container["env"], variables);
}

/// Adds the variables that tell the original from a copy. The IP has no value until [`set_service_ip`] is called.
pub fn add_service_variables(container: &mut Value, names: &Names) {
    // The name has no namespace, so that a copy in another namespace does not find the original's Service.
    let service = json!({ "name": SERVICE_VARIABLE, "value": names.client_service().name });
    append(&mut container["env"], [service, json!({ "name": SERVICE_IP_VARIABLE })]);
}

/// Returns the JSON pointers of the values that the object needs from live objects, but does not have yet.
pub fn unknown_pointers(body: &Value) -> Vec<String> {
    let variables = LIVE_VARIABLES.into_iter().filter_map(|name| variable_pointer(body, name));
    let values = variables.map(|variable| format!("{variable}/value"));
    values.filter(|value| body.pointer(value).is_none()).collect()
}

/// Returns the install's ID, if the object has it.
pub fn id_in(body: &Value) -> Option<&str> {
    variable_in(body, ID_VARIABLE)
}

/// Sets or clears the install's ID. Does nothing if the object stores no backups.
pub fn set_id(body: &mut Value, id: Option<&str>) {
    set_variable(body, ID_VARIABLE, id);
}

/// Returns the cluster IP that a backup CronJob expects the client Service to have.
pub fn service_ip_in(body: &Value) -> Option<&str> {
    variable_in(body, SERVICE_IP_VARIABLE)
}

/// Copies the cluster IP of the live client Service, or clears it if there is none. Only changes the backup CronJob.
pub fn set_service_ip(body: &mut Value, service: Option<&Object>) {
    let ip = service.and_then(|service| service.body["spec"]["clusterIP"].as_str());
    set_variable(body, SERVICE_IP_VARIABLE, ip.filter(|ip| *ip != "None"));
}

/// Makes a backup CronJob keep held backups. The holds have no value until [`set_holds`] is called.
pub fn add_holds(cron_job: &mut Value) {
    remove_holds(cron_job);
    if let Some(containers) = cron_job.pointer_mut(CONTAINER_LISTS[0]) {
        append(&mut containers[0]["env"], [json!({ "name": HOLDS_VARIABLE })]);
        append(&mut containers[0]["args"], [json!(HOLDS_ARGUMENT)]);
    }
}

/// Undoes [`add_holds`].
pub fn remove_holds(cron_job: &mut Value) {
    let Some(containers) = cron_job.pointer_mut(CONTAINER_LISTS[0]) else { return };
    for list in ["env", "args"] {
        if let Some(Value::Array(entries)) = containers[0].get_mut(list) {
            entries.retain(|entry| *entry != HOLDS_ARGUMENT && entry["name"] != HOLDS_VARIABLE);
        }
    }
}

/// Sets or clears the value of the holds. Does nothing unless [`add_holds`] was called.
pub fn set_holds(body: &mut Value, holds: Option<&[Hold]>) {
    set_variable(body, HOLDS_VARIABLE, holds.map(|holds| json!(holds).to_string()).as_deref());
}

/// Returns true if the object keeps held backups.
pub fn has_holds(body: &Value) -> bool {
    variable_pointer(body, HOLDS_VARIABLE).is_some()
}

/// Returns the holds of a backup CronJob, or `None` if their value cannot be read.
pub fn holds_in(body: &Value) -> Option<Vec<Hold>> {
    if has_holds(body) {
        serde_json::from_str(variable_in(body, HOLDS_VARIABLE)?).ok()
    } else {
        Some(Vec::new())
    }
}

/// Returns the JSON pointer of a variable, or `None` if the object's first container does not have it.
fn variable_pointer(body: &Value, name: &str) -> Option<String> {
    CONTAINER_LISTS.into_iter().find_map(|containers| {
        let variables = format!("{containers}/0/env");
        let index = items(body.pointer(&variables)?).position(|variable| variable["name"] == name)?;
        Some(format!("{variables}/{index}"))
    })
}

fn variable_in<'a>(body: &'a Value, name: &str) -> Option<&'a str> {
    body.pointer(&variable_pointer(body, name)?)?["value"].as_str()
}

fn set_variable(body: &mut Value, name: &str, value: Option<&str>) {
    let variable = variable_pointer(body, name).and_then(|pointer| body.pointer_mut(&pointer));
    if let Some(variable) = variable {
        *variable = json!({ "name": name });
        if let Some(value) = value {
            variable["value"] = json!(value);
        }
    }
}
