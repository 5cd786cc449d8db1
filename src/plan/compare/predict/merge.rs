//! Merges an applied object into a live object, using the merge strategies of Kubernetes' built-in types.
//! <https://kubernetes.io/docs/reference/using-api/server-side-apply/#merge-strategy>

use serde_json::{Map, Value, json};

use crate::{
    plan::model::defaults::Defaults,
    value::{field::Path, object::Kind},
};

/// The maps that server-side apply replaces as a whole instead of merging them.
const ATOMIC_MAPS: [&str; 8] = [
    "selector",
    "labelSelector",
    "namespaceSelector",
    "nodeSelector",
    "fieldRef",
    "resourceFieldRef",
    "secretKeyRef",
    "configMapKeyRef",
];

/// The fields that the API server adds by default inside atomic values.
const DEFAULTED_FIELDS: [&str; 6] =
    ["apiVersion", "divisor", "protocol", "expirationSeconds", "status", "creationTimestamp"];

/// Returns the fields that identify an item of this list, or an empty slice if the list is atomic.
fn list_merge_keys(kind: Kind, list: &str) -> &'static [&'static str] {
    match list {
        "containers" | "initContainers" | "env" | "volumes" | "imagePullSecrets" => &["name"],
        "volumeMounts" => &["mountPath"],
        "volumeDevices" => &["devicePath"],
        "hostAliases" => &["ip"],
        "topologySpreadConstraints" => &["topologyKey", "whenUnsatisfiable"],
        "ports" if kind == Kind::Service => &["port", "protocol"],
        "ports" => &["containerPort", "protocol"],
        _ => &[],
    }
}

/// The context for merging one object.
#[derive(Clone, Copy)]
pub struct Merge {
    /// The kind of object.
    pub kind: Kind,
    /// The API server's default values.
    pub defaults: Defaults,
}

impl Merge {
    /// Returns the result of merging `sent` into `live`.
    pub fn merge_into(&self, sent: &Value, live: &Value) -> Value {
        self.merge_value("", sent, Some(live))
    }

    /// Removes a field that no manager sets any more, or resets it if the API server has a default for it.
    pub fn remove_unset_field(&self, field: &Path, body: &mut Value) {
        let Some(pointer) = field.pointer(body) else { return };
        match self.defaults.value(self.kind, body, &pointer) {
            Some(default) => {
                if let Some(value) = body.pointer_mut(&pointer) {
                    *value = default.clone();
                }
            }
            None => field.remove(body),
        }
    }

    /// Merges the value at `path`, which uses the notation of `Defaults`, such as `spec.ports[].protocol`.
    fn merge_value(&self, path: &str, sent: &Value, live: Option<&Value>) -> Value {
        let name = path.rsplit('.').next().unwrap_or_default();
        match (sent, live) {
            (_, None) => self.with_defaults(path, sent),
            (Value::Object(sent), Some(Value::Object(live))) if !ATOMIC_MAPS.contains(&name) => {
                self.merge_object(path, sent, live)
            }
            (Value::Array(sent), Some(Value::Array(live)))
                if !list_merge_keys(self.kind, name).is_empty() =>
            {
                self.merge_list(path, list_merge_keys(self.kind, name), sent, live)
            }
            (_, Some(live)) if equals_ignoring_defaults(sent, live) => live.clone(),
            _ => sent.clone(),
        }
    }

    fn with_defaults(&self, path: &str, sent: &Value) -> Value {
        let mut value = sent.clone();
        self.defaults.fill(self.kind, path, &mut value);
        value
    }

    fn merge_object(&self, path: &str, sent: &Map<String, Value>, live: &Map<String, Value>) -> Value {
        let mut merged = live.clone();
        for (name, value) in sent {
            // The server omits empty values.
            let is_empty = value.is_null() || *value == json!({}) || *value == json!([]);
            if is_empty && !live.contains_key(name) {
                continue;
            }
            let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            merged.insert(name.clone(), self.merge_value(&path, value, live.get(name)));
        }
        Value::Object(merged)
    }

    /// Merges two lists in the order of `sent`. An item that is only in `live` stays after the item that preceded it.
    fn merge_list(&self, path: &str, keys: &[&str], sent: &[Value], live: &[Value]) -> Value {
        let is_same = |item: &Value, other: &Value| {
            keys.iter().all(|key| merge_key_value(item, key) == merge_key_value(other, key))
        };
        let is_only_live = |live: &&Value| !sent.iter().any(|sent| is_same(sent, live));
        let path = format!("{path}[]");
        let mut merged: Vec<Value> = live.iter().take_while(is_only_live).cloned().collect();
        for item in sent {
            let found = live.iter().position(|live| is_same(item, live));
            merged.push(self.merge_value(&path, item, found.map(|index| &live[index])));
            let behind = found.map_or(&[][..], |index| &live[index + 1..]);
            merged.extend(behind.iter().take_while(is_only_live).cloned());
        }
        Value::Array(merged)
    }
}

/// Returns the value of a list item's merge key. `protocol` defaults to TCP, as it does on the API server.
fn merge_key_value(item: &Value, key: &str) -> Value {
    match item.get(key) {
        Some(value) => value.clone(),
        None if key == "protocol" => json!("TCP"),
        None => Value::Null,
    }
}

/// Returns true if `live` equals `sent`, ignoring fields that the API server adds by default.
fn equals_ignoring_defaults(sent: &Value, live: &Value) -> bool {
    match (sent, live) {
        (Value::Object(sent), Value::Object(live)) => {
            let filled = |name: &String| sent.contains_key(name) || DEFAULTED_FIELDS.contains(&name.as_str());
            sent.iter()
                .all(|(name, sent)| live.get(name).is_some_and(|live| equals_ignoring_defaults(sent, live)))
                && live.keys().all(filled)
        }
        (Value::Array(sent), Value::Array(live)) => {
            sent.len() == live.len()
                && sent.iter().zip(live).all(|(sent, live)| equals_ignoring_defaults(sent, live))
        }
        _ => sent == live,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merge_into(sent: Value, live: Value) -> Value {
        Merge { kind: Kind::StatefulSet, defaults: Defaults::of(None) }.merge_into(&sent, &live)
    }

    #[test]
    fn merge_keeps_foreign_fields_and_server_defaults() {
        let live = json!({ "spec": { "hostNetwork": true, "containers": [
            { "name": "proxy", "image": "p" },
            { "name": "etcd", "image": "a", "args": ["--x=1"], "env": [
                { "name": "A", "value": "1" },
                { "name": "THEIRS", "value": "2" },
                { "name": "POD", "valueFrom": { "fieldRef": { "apiVersion": "v1", "fieldPath": "p" } } },
            ], "ports": [{ "name": "c", "containerPort": 1, "protocol": "TCP" }] },
        ] } });
        let sent = json!({ "spec": { "containers": [{ "name": "etcd", "image": "b", "args": ["--y=1"], "env": [
            { "name": "A", "value": "3" },
            { "name": "POD", "valueFrom": { "fieldRef": { "fieldPath": "p" } } },
        ], "ports": [{ "name": "d", "containerPort": 1 }], "tolerations": [] }] } });
        let mut after = live.clone();
        let etcd = &mut after["spec"]["containers"][1];
        etcd["image"] = json!("b");
        etcd["args"] = json!(["--y=1"]);
        etcd["env"][0]["value"] = json!("3");
        etcd["ports"][0]["name"] = json!("d");
        assert_eq!(merge_into(sent, live), after);
    }

    #[test]
    fn an_atomic_map_is_replaced_instead_of_merged() {
        let live = json!({ "selector": { "a": "1", "b": "2" }, "labels": { "a": "1", "b": "2" } });
        let sent = json!({ "selector": { "a": "1" }, "labels": { "a": "3" } });
        let after = json!({ "selector": { "a": "1" }, "labels": { "a": "3", "b": "2" } });
        assert_eq!(merge_into(sent, live), after);
    }

    #[test]
    fn new_list_items_get_server_defaults() {
        let volumes = |all: Value| json!({ "spec": { "template": { "spec": { "volumes": all } } } });
        let sent = volumes(
            json!([{ "name": "a", "secret": { "secretName": "s" } }, { "name": "b", "emptyDir": {} }]),
        );
        let filled = json!([
            { "name": "a", "secret": { "secretName": "s", "defaultMode": 420 } },
            { "name": "b", "emptyDir": {} },
        ]);
        assert_eq!(merge_into(sent, volumes(json!([]))), volumes(filled));
    }
}
