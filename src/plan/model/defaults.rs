//! A table of the API server's default field values.
//!
//! Neither defaults nor fields added by admission control have a field manager, so we need a table to tell them
//! apart. `defaults.json` lists the values set by an API server without admission policies, by minor version and
//! kind. `tests/kubernetes_api/defaults.rs` generates the file.
//!
//! ```text
//! 1.37  StatefulSet  spec.template.spec.containers[].terminationMessagePath  "/dev/termination-log"
//! ```

use std::{collections::BTreeMap, sync::LazyLock};

use serde_json::Value;

use super::change::Part;
use crate::value::object::Kind;

/// The observed default values, by Kubernetes minor version, kind and field path.
type Table = BTreeMap<String, BTreeMap<Kind, BTreeMap<String, Vec<Value>>>>;

static TABLE: LazyLock<Table> =
    LazyLock::new(|| serde_json::from_str(include_str!("defaults.json")).expect("a test writes the table"));

/// Fields that have no fixed default, because the API server allocates them or copies them from another field.
const SERVER_ASSIGNED: [(Kind, &str); 5] = [
    (Kind::Service, "spec.clusterIP"),
    (Kind::Service, "spec.clusterIPs"),
    (Kind::Service, "spec.healthCheckNodePort"),
    (Kind::Service, "spec.ipFamilies"),
    (Kind::Service, "spec.ports[].nodePort"),
];

/// The default field values of one Kubernetes minor version.
#[derive(Clone, Copy)]
pub struct Defaults(Option<&'static BTreeMap<Kind, BTreeMap<String, Vec<Value>>>>);

impl Defaults {
    /// Returns the defaults for a minor version such as `1.36`. Falls back to the newest version in the table.
    pub fn of(minor: Option<&str>) -> Self {
        let newest = || TABLE.iter().max_by_key(|(minor, _)| version_sort_key(minor)).map(|(_, table)| table);
        Defaults(minor.and_then(|minor| TABLE.get(minor)).or_else(newest))
    }

    /// Returns true if `part`, a field of `body`, has a value that the API server sets by default.
    pub fn is_default(&self, kind: Kind, body: &Value, part: &Part) -> bool {
        let table = self.0.and_then(|table| table.get(&kind));
        let path = pointer_to_table_path(body, &part.pointer);
        let is_server_assigned = SERVER_ASSIGNED.contains(&(kind, path.as_str()));
        is_server_assigned || table.is_some_and(|table| matches_defaults(table, &path, &part.value))
    }

    /// Returns the default for the field at `pointer`, if the table has exactly one value for it.
    pub fn value(&self, kind: Kind, body: &Value, pointer: &str) -> Option<&'static Value> {
        let [only] = self.0?.get(&kind)?.get(&pointer_to_table_path(body, pointer))?.as_slice() else {
            return None;
        };
        Some(only)
    }

    /// Adds the missing defaults to `part`. `path` is its location in the object, in the table's format.
    pub fn fill(&self, kind: Kind, path: &str, part: &mut Value) {
        for (full, values) in self.0.and_then(|table| table.get(&kind)).into_iter().flatten() {
            let below = full.strip_prefix(path).filter(|rest| rest.starts_with(['.', '[']));
            // Only a default that always has the same value can be filled in.
            if let (Some(rest), [only]) = (below, values.as_slice()) {
                set_if_missing(part, rest, only);
            }
        }
    }
}

/// Sets the field at `path` if the field is missing and its parent exists.
fn set_if_missing(part: &mut Value, path: &str, value: &Value) {
    if let Some(rest) = path.strip_prefix("[]") {
        let items = part.as_array_mut().into_iter().flatten();
        return items.for_each(|item| set_if_missing(item, rest, value));
    }
    let Some(name) = path.strip_prefix('.') else { return };
    let (name, rest) = name.split_at(name.find(['.', '[']).unwrap_or(name.len()));
    let Some(fields) = part.as_object_mut() else { return };
    if rest.is_empty() {
        fields.entry(name).or_insert_with(|| value.clone());
    } else if let Some(below) = fields.get_mut(name) {
        set_if_missing(below, rest, value);
    }
}

/// Returns true if `value` is a default for `path`, or is a map or list that contains only defaults.
fn matches_defaults(table: &BTreeMap<String, Vec<Value>>, path: &str, value: &Value) -> bool {
    if table.get(path).is_some_and(|values| values.contains(value)) {
        return true;
    }
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            fields.iter().all(|(name, value)| matches_defaults(table, &format!("{path}.{name}"), value))
        }
        Value::Array(items) if !items.is_empty() => {
            items.iter().all(|item| matches_defaults(table, &format!("{path}[]"), item))
        }
        _ => false,
    }
}

/// Converts a JSON pointer to the table's format: `/spec/ports/1/protocol` becomes `spec.ports[].protocol`.
fn pointer_to_table_path(body: &Value, pointer: &str) -> String {
    let mut path = String::new();
    let mut value = Some(body);
    for token in pointer.split('/').skip(1) {
        let token = token.replace("~1", "/").replace("~0", "~");
        match value {
            Some(Value::Array(items)) => {
                path.push_str("[]");
                value = token.parse().ok().and_then(|index: usize| items.get(index));
            }
            other => {
                path.push_str(if path.is_empty() { "" } else { "." });
                path.push_str(&token);
                value = other.and_then(|value| value.get(&token));
            }
        }
    }
    path
}

/// Splits a version into numbers, so that `1.9` sorts before `1.36`.
fn version_sort_key(minor: &str) -> Vec<u32> {
    minor.split('.').filter_map(|part| part.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn default_must_match_kind_path_and_value() {
        let body = json!({ "spec": { "template": { "spec": { "containers": [
            { "name": "etcd", "terminationMessagePath": "/dev/termination-log" },
        ] } } } });
        let is_default = |kind: Kind, minor: Option<&str>, value: Value| {
            let pointer = "/spec/template/spec/containers/0/terminationMessagePath".to_owned();
            Defaults::of(minor).is_default(kind, &body, &Part { pointer, value })
        };
        let default = json!("/dev/termination-log");
        assert!(is_default(Kind::StatefulSet, Some("1.36"), default.clone()));
        // A version that is not in the table gets the newest one's defaults.
        assert!(is_default(Kind::StatefulSet, Some("1.99"), default.clone()));
        assert!(is_default(Kind::StatefulSet, None, default.clone()));
        assert!(!is_default(Kind::StatefulSet, None, json!("/tmp/words")));
        assert!(!is_default(Kind::Service, None, default));
    }

    #[test]
    fn map_is_a_default_only_if_all_its_fields_are_defaults() {
        let part = |value: Value| Part { pointer: "/spec".to_owned(), value };
        let is_default = |value: Value| {
            Defaults::of(None).is_default(Kind::Service, &json!({ "spec": value }), &part(value.clone()))
        };
        assert!(is_default(json!({ "sessionAffinity": "None", "ipFamilyPolicy": "SingleStack" })));
        assert!(!is_default(json!({ "sessionAffinity": "None", "team": "db" })));
    }

    #[test]
    fn any_assigned_node_port_counts_as_a_default() {
        let body = json!({ "spec": { "ports": [{ "port": 1 }, { "port": 2, "nodePort": 32769 }] } });
        let part = Part { pointer: "/spec/ports/1/nodePort".to_owned(), value: json!(32769) };
        assert!(Defaults::of(None).is_default(Kind::Service, &body, &part));
    }

    #[test]
    fn versions_are_ordered_as_numbers() {
        assert!(version_sort_key("1.36") > version_sort_key("1.9"));
    }
}
