//! Compares a live object with a dry-run result, field by field.
//!
//! The API server has defaulted and normalized both objects, so every difference is real. List items are matched by
//! their merge key, and command line arguments by their flag.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use serde_json::{Value, json};

use crate::value::{field::token, object::words};

/// Metadata fields that the API server maintains.
const SERVER_METADATA: [&str; 6] =
    ["managedFields", "resourceVersion", "generation", "creationTimestamp", "uid", "selfLink"];

/// Returns the object without its status and the metadata that the API server maintains.
pub fn stable(body: &Value) -> Value {
    let mut body = body.clone();
    if let Some(object) = body.as_object_mut() {
        object.remove("status");
    }
    if let Some(metadata) = body.get_mut("metadata").and_then(Value::as_object_mut) {
        for field in SERVER_METADATA {
            metadata.remove(field);
        }
    }
    body
}

/// A field that differs between two versions of an object.
#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    /// The field's path, with list items identified by their merge key: `spec.ports[client].port`.
    pub path: String,
    /// The field in the old object, or `None` if it is added.
    pub before: Option<Part>,
    /// The field in the new object, or `None` if it is removed.
    pub after: Option<Part>,
}

/// A value inside an object, and its location.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    /// The JSON pointer to the value. For an argument such as `--flag=1`, this points to the whole argument.
    pub pointer: String,
    /// The value. For an argument such as `--flag=1`, this is only the text after `=`.
    pub value: Value,
}

/// Returns every field that differs, sorted by path.
pub fn differences(before: &Value, after: &Value) -> Vec<Difference> {
    if before == after {
        return Vec::new();
    }
    let whole = |body: &Value| Part { pointer: String::new(), value: stable(body) };
    let mut found = Vec::new();
    collect_differences("", Some(whole(before)), Some(whole(after)), &mut found);
    found.sort_by(|a, b| a.path.cmp(&b.path));
    found
}

/// Returns true if two JSON pointers are equal, or one is an ancestor of the other.
pub fn pointers_overlap(pointer: &str, other: &str) -> bool {
    let is_below =
        |pointer: &str, other: &str| pointer.strip_prefix(other).is_some_and(|rest| rest.starts_with('/'));
    pointer == other || is_below(pointer, other) || is_below(other, pointer)
}

/// All fields of an object, by the paths that [`differences`] returns. Building the index visits the object once,
/// whereas following a single path would list all siblings at every level.
pub struct FieldIndex<'a>(BTreeMap<String, IndexedField<'a>>);

struct IndexedField<'a> {
    keys: Vec<Value>,
    value: Cow<'a, Value>,
}

impl<'a> FieldIndex<'a> {
    /// Indexes the fields of `body`.
    pub fn of(body: &'a Value) -> Self {
        let mut index = FieldIndex(BTreeMap::new());
        index.add_children("", &[], body);
        index
    }

    fn add_children(&mut self, path: &str, keys: &[Value], parent: &'a Value) {
        for (path, (position, value)) in child_values_by_path(path, parent).unwrap_or_default() {
            let key = match parent {
                Value::Array(items) => position.parse().ok().and_then(|at: usize| item_selector(&items[at])),
                _ => Some(json!(position)),
            };
            let Some(key) = key else { continue };
            let keys = [keys, &[key]].concat();
            // An owned value is the text of an argument, which has no children.
            if let Cow::Borrowed(child) = value {
                self.add_children(&path, &keys, child);
            }
            self.0.insert(path, IndexedField { keys, value });
        }
    }

    /// Returns the value of a field.
    pub fn value_at(&self, path: &str) -> Option<&Value> {
        Some(&self.0.get(path)?.value)
    }

    /// Splits a path into a list of keys, or returns `None` if the object has no such field. A list item is
    /// represented by its merge key, as in `{"name": "etcd"}`, so it still matches if the list is reordered.
    pub fn keys(&self, path: &str) -> Option<&[Value]> {
        Some(&self.0.get(path)?.keys)
    }
}

/// Returns the path of the first field of `owned` that is missing or different in `stored`. Extra fields in
/// `stored` are ignored.
pub fn broken_at(owned: &Value, stored: &Value) -> Option<String> {
    first_mismatch("", &stable(owned), stored)
}

/// Returns true if `stored` contains every field of `sent` with the same value.
pub fn contains_sent_fields(sent: &Value, stored: &Value) -> bool {
    first_mismatch("", sent, stored).is_none()
}

fn first_mismatch(path: &str, owned: &Value, stored: &Value) -> Option<String> {
    if owned == stored {
        return None;
    }
    match (child_values_by_path(path, owned), child_values_by_path(path, stored)) {
        (Some(owned), Some(stored)) => owned.iter().find_map(|(name, (_, value))| {
            first_mismatch(name, value, stored.get(name).map_or(&Value::Null, |(_, stored)| stored))
        }),
        // Items without a name are compared by position.
        _ if let (Some(owned), Some(stored)) = (owned.as_array(), stored.as_array())
            && owned.len() == stored.len() =>
        {
            let mut pairs = owned.iter().zip(stored).enumerate();
            pairs.find_map(|(index, (owned, stored))| {
                first_mismatch(&format!("{path}[{index}]"), owned, stored)
            })
        }
        // An empty map or list has no entries that could be missing.
        _ if *owned == json!({}) || *owned == json!([]) => None,
        _ => Some(path.to_owned()),
    }
}

fn collect_differences(path: &str, before: Option<Part>, after: Option<Part>, found: &mut Vec<Difference>) {
    let is_set = |part: &Part| !part.value.is_null();
    let before = before.filter(is_set);
    let after = after.filter(is_set);
    if before.as_ref().map(|part| &part.value) == after.as_ref().map(|part| &part.value) {
        return;
    }
    let parts = |part: &Option<Part>| child_values_with_pointers(path, part.as_ref()?);
    match (parts(&before), parts(&after)) {
        (Some(mut before), Some(mut after)) => {
            let names: BTreeSet<String> = before.keys().chain(after.keys()).cloned().collect();
            for name in names {
                collect_differences(&name, before.remove(&name), after.remove(&name), found);
            }
        }
        _ => found.push(Difference { path: path.to_owned(), before, after }),
    }
}

/// Like `child_values_by_path`, but returns owned values with their JSON pointers.
fn child_values_with_pointers(path: &str, whole: &Part) -> Option<BTreeMap<String, Part>> {
    let part = |(name, (at, value)): (String, Child<'_>)| {
        (name, Part { pointer: format!("{}/{}", whole.pointer, token(&at)), value: value.into_owned() })
    };
    Some(child_values_by_path(path, &whole.value)?.into_iter().map(part).collect())
}

/// A child's map key or list index, and its value.
type Child<'a> = (Cow<'a, str>, Cow<'a, Value>);

/// Returns the entries of a map or list, keyed by their full paths. Returns `None` for scalars, empty collections,
/// and lists whose items have no unique names.
fn child_values_by_path<'a>(path: &str, whole: &'a Value) -> Option<BTreeMap<String, Child<'a>>> {
    match whole {
        Value::Object(fields) if !fields.is_empty() => Some(
            fields
                .iter()
                .map(|(key, value)| (join_path(path, key), (key.into(), Cow::Borrowed(value))))
                .collect(),
        ),
        Value::Array(items) if !items.is_empty() => {
            let child = |(index, item): (usize, &'a Value)| {
                let (name, value) = item_name_and_value(item)?;
                Some((format!("{path}[{name}]"), (index.to_string().into(), value)))
            };
            let all: BTreeMap<String, Child<'_>> =
                items.iter().enumerate().map(child).collect::<Option<_>>()?;
            // Items with the same name can only be told apart by position.
            (all.len() == items.len()).then_some(all)
        }
        _ => None,
    }
}

fn join_path(path: &str, key: &str) -> String {
    match (path.is_empty(), key.contains(['.', '/'])) {
        (_, true) => format!("{path}[{key:?}]"),
        (true, false) => key.to_owned(),
        (false, false) => format!("{path}.{key}"),
    }
}

/// Returns a list item's name and value. The name is the value of its merge key. An argument such as `--flag=1` is
/// split into the flag and its value.
/// <https://kubernetes.io/docs/reference/using-api/server-side-apply/#merge-strategy>
fn item_name_and_value(item: &Value) -> Option<(String, Cow<'_, Value>)> {
    if let Some(flag) = item.as_str() {
        let (name, value) = flag.strip_prefix("--")?.split_once('=')?;
        return Some((format!("--{name}"), Cow::Owned(json!(value))));
    }
    let key = MERGE_KEYS.iter().find_map(|key| item.get(key)).or_else(|| item.pointer("/metadata/name"))?;
    Some((words(key), Cow::Borrowed(item)))
}

/// The merge keys of Kubernetes' built-in lists, in order of preference.
const MERGE_KEYS: [&str; 7] = ["mountPath", "name", "containerPort", "port", "topologyKey", "ip", "type"];

/// Returns an object that identifies a list item, such as `{"name": "etcd"}` or `{"flag": "--name"}`.
fn item_selector(item: &Value) -> Option<Value> {
    if item.is_string() {
        return Some(json!({ "flag": item_name_and_value(item)?.0 }));
    }
    let own = MERGE_KEYS.iter().find_map(|key| Some(json!({ *key: item.get(key)? })));
    own.or_else(|| Some(json!({ "metadata": { "name": item.pointer("/metadata/name")? } })))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn diff_lines(before: Value, after: Value) -> Vec<String> {
        let show = |part: Option<Part>| part.map_or("none".to_owned(), |part| part.value.to_string());
        differences(&before, &after)
            .into_iter()
            .map(|change| format!("{}: {} -> {}", change.path, show(change.before), show(change.after)))
            .collect()
    }

    #[test]
    fn diff_ignores_status_and_server_metadata() {
        let before = json!({ "metadata": { "name": "a", "resourceVersion": "1", "generation": 1 }, "status": { "x": 1 } });
        let after = json!({ "metadata": { "name": "a", "resourceVersion": "2", "managedFields": [] } });
        assert_eq!(diff_lines(before, after), Vec::<String>::new());
    }

    #[test]
    fn list_items_are_matched_by_name_and_arguments_by_flag() {
        let before = json!({ "env": [{ "name": "A", "value": "1" }, { "name": "B", "value": "2" }], "args": ["--a=1", "--b=2"] });
        let after = json!({ "env": [{ "name": "B", "value": "3" }, { "name": "A", "value": "1" }], "args": ["--b=2", "--a=5"] });
        assert_eq!(diff_lines(before, after), ["args[--a]: \"1\" -> \"5\"", "env[B].value: \"2\" -> \"3\""]);
    }

    #[test]
    fn diff_detects_changes_in_list_items_with_duplicate_names() {
        let spread = |skew: u32| json!({ "spread": [{ "topologyKey": "zone", "maxSkew": 1 }, { "topologyKey": "zone", "maxSkew": skew }] });
        assert_eq!(diff_lines(spread(1), spread(2)).len(), 1);
        assert_eq!(diff_lines(spread(2), spread(2)).len(), 0);
        let mounts = |first: &str| json!({ "volumeMounts": [{ "name": "v", "mountPath": first }, { "name": "v", "mountPath": "/b" }] });
        assert_eq!(
            diff_lines(mounts("/a"), mounts("/c")),
            [
                r#"volumeMounts[/a]: {"name":"v","mountPath":"/a"} -> none"#,
                r#"volumeMounts[/c]: none -> {"name":"v","mountPath":"/c"}"#
            ]
        );
        assert_eq!(broken_at(&mounts("/a"), &mounts("/c")).as_deref(), Some("volumeMounts[/a]"));
    }

    #[test]
    fn added_and_removed_labels_are_reported_by_key() {
        let before = json!({ "metadata": { "labels": { "a.b/c": "1", "x": "y" } } });
        let after = json!({ "metadata": { "labels": { "x": "y", "team": "db" } } });
        assert_eq!(
            diff_lines(before, after),
            ["metadata.labels.team: none -> \"db\"", "metadata.labels[\"a.b/c\"]: \"1\" -> none"]
        );
    }
    #[test]
    fn diff_paths_resolve_to_values_keys_and_json_pointers() {
        let body = json!({ "spec": { "list": [{ "name": "a" }, { "name": "b", "args": ["--x=1", "--y=2"] }] },
            "metadata": { "labels": { "a.b/c": "1" } } });
        let index = FieldIndex::of(&body);
        for (path, value) in [
            ("spec.list[b].args[--y]", json!("2")),
            ("metadata.labels[\"a.b/c\"]", json!("1")),
            ("spec.list[a]", json!({ "name": "a" })),
        ] {
            assert_eq!(index.value_at(path), Some(&value), "{path}");
        }
        assert_eq!(index.value_at("spec.list[c].args"), None);
        for (path, expected) in [
            ("spec.list[b].args[--y]", json!(["spec", "list", { "name": "b" }, "args", { "flag": "--y" }])),
            ("metadata.labels[\"a.b/c\"]", json!(["metadata", "labels", "a.b/c"])),
        ] {
            assert_eq!(index.keys(path).map(Value::from), Some(expected), "{path}");
        }
        assert_eq!(index.keys("spec.list[c].args"), None);
        let pvcs = json!({ "claims": [{ "metadata": { "name": "data" }, "size": 1 }] });
        assert_eq!(
            FieldIndex::of(&pvcs).keys("claims[data].size").map(Value::from),
            Some(json!(["claims", { "metadata": { "name": "data" } }, "size"]))
        );
        let mut other = body.clone();
        other["spec"]["list"][1]["args"] = json!(["--y=3", "--x=1"]);
        let found = differences(&body, &other).remove(0);
        let places = [found.before, found.after].map(|part| part.map(|part| part.pointer));
        assert_eq!(places, ["/spec/list/1/args/1", "/spec/list/1/args/0"].map(|at| Some(at.to_owned())));
    }
}
