//! Helpers that edit objects as another field manager would.

use etcdctl_stack::value::object::ObjectKey;
use serde_json::{Value, json};

use crate::harness::worlds::World;

/// Another manager sets these fields of an object, and the server records that.
pub fn sets(world: &mut World, key: &ObjectKey, manager: &str, fields: Value) {
    let entry = json!({ "manager": manager, "operation": "Update", "time": "2026-11-17T09:12:44Z", "fieldsV1": fields });
    let metadata = &mut world.body(key)["metadata"];
    if !metadata["managedFields"].is_array() {
        metadata["managedFields"] = json!([]);
    }
    metadata["managedFields"].as_array_mut().expect("a list").push(entry);
}

/// Another manager edits the pod template, and the server records these fields.
pub fn edits_pod(world: &mut World, fields: Value, edit: impl Fn(&mut Value)) {
    let key = world.desired.names.stateful_set();
    edit(&mut world.body(&key)["spec"]["template"]["spec"]);
    sets(world, &key, "kubectl-edit", json!({ "f:spec": { "f:template": { "f:spec": fields } } }));
}

/// The same of the etcd container.
pub fn edits_etcd(world: &mut World, fields: Value, edit: impl Fn(&mut Value)) {
    let fields = json!({ "f:containers": { "k:{\"name\":\"etcd\"}": fields } });
    edits_pod(world, fields, |pod| edit(&mut pod["containers"][0]));
}

/// Another manager adds an environment variable to etcd.
pub fn adds_env(world: &mut World, name: &str, value: &str) {
    let item = format!("k:{{\"name\":\"{name}\"}}");
    let fields = json!({ "f:env": { item: { ".": {}, "f:name": {}, "f:value": {} } } });
    edits_etcd(world, fields, |etcd| {
        etcd["env"].as_array_mut().expect("a list").push(json!({ "name": name, "value": value }));
    });
}
