//! A tree of Helm values, with helpers for dotted paths.

use serde_json::Value;

use super::path::ValuePath;
// Helm combines files in the same way as `extends` does.
pub(in crate::stack) use crate::stack::merged::merge_into as merge;

/// A tree of values. Each value is removed when it is used, so that the leftovers can be reported.
#[derive(Clone, Debug)]
pub struct Values(Value);

impl Values {
    /// Wraps a table of values.
    pub fn new(table: Value) -> Self {
        Self(table)
    }

    /// Returns the value at a path such as `image.tag`, unless it is empty.
    pub fn get(&self, path: &str) -> Option<&Value> {
        at(&self.0, path)
    }

    /// Returns true if a value is `null` or an empty string, which in Helm also clears the chart's default.
    pub fn is_cleared(&self, path: &str) -> bool {
        lookup(&self.0, path).is_some_and(|value| value.is_null() || value == "")
    }

    /// Removes a value, and returns it unless it is empty.
    pub fn take(&mut self, path: &str) -> Option<Value> {
        let (tables, name) = path.rsplit_once('.').unwrap_or(("", path));
        let mut tables = tables.split('.').filter(|name| !name.is_empty());
        let table = tables.try_fold(&mut self.0, |table, name| table.get_mut(name))?;
        table.as_object_mut()?.shift_remove(name).filter(|value| !is_empty(value))
    }

    /// Sets a value, creating its parent tables as needed.
    pub fn put(&mut self, path: &str, value: Value) {
        ValuePath::from_dotted_keys(path).set(&mut self.0, value);
    }

    /// Removes the top-level keys that contain a dot. Returns their names, omitting keys that only hold YAML anchors.
    pub fn take_dotted_keys(&mut self) -> Vec<String> {
        let Some(table) = self.0.as_object_mut() else { return Vec::new() };
        let dotted = table.keys().filter(|name| name.contains('.') && !is_yaml_anchor_key(name));
        let dotted = dotted.cloned().collect();
        table.retain(|name, _| !name.contains('.'));
        dotted
    }

    /// Returns the paths of all values, including empty ones.
    pub fn paths(&self) -> Vec<String> {
        leaves("", &self.0)
    }

    /// Returns the remaining paths and values, except those that equal their default.
    pub fn remaining_non_defaults(&self, defaults: &Self) -> Vec<(String, Value)> {
        let mut rest = Vec::new();
        collect_non_default_leaves("", &self.0, Some(&defaults.0), &mut rest);
        rest
    }
}

/// Returns the value at a path such as `image.tag`, unless it is empty.
pub fn at<'v>(table: &'v Value, path: &str) -> Option<&'v Value> {
    lookup(table, path).filter(|value| !is_empty(value))
}

fn lookup<'v>(table: &'v Value, path: &str) -> Option<&'v Value> {
    path.split('.').try_fold(table, |table, name| table.get(name))
}

/// Returns the paths of the leaves of `value`, prefixed with `path`. A list counts as one leaf.
pub fn leaves(path: &str, value: &Value) -> Vec<String> {
    match value.as_object().filter(|fields| !fields.is_empty()) {
        Some(fields) => {
            fields.iter().flat_map(|(name, value)| leaves(&join_path(path, name), value)).collect()
        }
        None => vec![path.to_owned()],
    }
}

/// Whether `path` is `outer` or lies below it.
pub fn is_within(path: &str, outer: &str) -> bool {
    path.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Returns true if a key starts with `.`, `_` or `x-`. By convention, such keys only hold YAML anchors.
pub fn is_yaml_anchor_key(name: &str) -> bool {
    name.starts_with(['.', '_']) || name.starts_with("x-")
}

/// Returns true if a value is empty, which charts treat as unset. A table of empty values is also empty.
pub fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.values().all(is_empty),
        Value::Bool(_) | Value::Number(_) => false,
    }
}

fn join_path(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

/// Collects the leaves that differ from their default. Of a table with `enabled: false`, only that switch is collected,
/// because the rest has no effect.
fn collect_non_default_leaves(
    path: &str,
    value: &Value,
    default: Option<&Value>,
    rest: &mut Vec<(String, Value)>,
) {
    match value {
        Value::Null | Value::String(_) | Value::Array(_)
            if is_empty(value) && default.is_some_and(|default| !is_empty(default)) =>
        {
            rest.push((path.to_owned(), value.clone()));
        }
        _ if is_empty(value) && !value.is_object() || Some(value) == default || is_yaml_anchor_key(path) => {}
        Value::Object(fields) if fields.get("enabled") == Some(&Value::Bool(false)) => {
            let is_default = default.is_some_and(|default| default["enabled"] == false);
            rest.extend((!is_default).then(|| (join_path(path, "enabled"), Value::Bool(false))));
        }
        Value::Object(fields) => {
            for (name, value) in fields {
                collect_non_default_leaves(
                    &join_path(path, name),
                    value,
                    default.and_then(|default| default.get(name)),
                    rest,
                );
            }
        }
        _ => rest.push((path.to_owned(), value.clone())),
    }
}
