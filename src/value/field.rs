//! Field paths and field ownership in Kubernetes objects.
//!
//! The API server records in `managedFields` which fields each manager has set. We read paths from there, and display
//! them in the format of the server's conflict errors. We never parse that format, because keys that contain dots make
//! it ambiguous. <https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management>
//!
//! ```text
//! managedFields   f:spec f:containers k:{"name":"etcd"} f:image
//! shown           spec.containers[name="etcd"].image
//! ```

use std::{collections::BTreeMap, fmt, sync::Arc};

use serde_json::{Map, Value};

mod owned;
mod position;

pub use owned::Owned;
use position::{ItemPositions, PositionHint};

pub mod revert;
pub mod takeover;

/// The name of our field manager.
pub const OURS: &str = "etcdctl-stack";

/// One segment of a field path. It uses `Arc` to be cheap to clone, because an object has hundreds of paths and
/// planning reads them often.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Segment {
    /// A field of an object, or a key of a map.
    Field(Arc<str>),
    /// A list item, identified by the JSON-encoded values of its key fields.
    Item(Arc<BTreeMap<String, String>>, PositionHint),
    /// An item of a set, identified by its JSON-encoded value.
    SetItem(Arc<str>),
    /// A list item, identified by its index.
    Index(usize),
}

/// The path of a field.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Path(Vec<Segment>);

/// Formats a field manager and the time of its last write: `kubectl (subresource scale), 2026-11-20T18:25:21Z`.
pub fn who(manager: &str, subresource: Option<&str>, time: Option<&str>) -> String {
    let subresource = subresource.map_or_default(|name| format!(" (subresource {name})"));
    let time = time.map_or_default(|time| format!(", {time}"));
    format!("{manager}{subresource}{time}")
}

/// One entry of `managedFields`: a field manager, its operation and the fields that it owns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The name of the field manager.
    pub manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// `scale` for `kubectl scale`, `status` for controllers.
    pub subresource: Option<String>,
    /// The time of the manager's last change, in the API server's format.
    pub time: Option<String>,
    /// The fields that the manager owns, sorted.
    pub fields: Vec<Path>,
}

impl Owner {
    /// Formats the manager and the time of its last write for the user.
    pub fn describe(&self) -> String {
        who(&self.manager, self.subresource.as_deref(), self.time.as_deref())
    }

    /// Returns true if this entry comes from this tool's server-side applies.
    pub fn is_us(&self) -> bool {
        self.manager == OURS && self.operation == "Apply"
    }

    /// Returns the owned fields that have no owned children. Owning a parent only means that the manager created that
    /// map or list item.
    pub fn leaves(&self) -> impl Iterator<Item = &Path> {
        // In sorted order, a field's children come directly after it.
        let next = self.fields.iter().skip(1).map(Some).chain([None]);
        let pairs = self.fields.iter().zip(next);
        pairs.filter(|(path, next)| next.is_none_or(|next| !next.is_within(path))).map(|(path, _)| path)
    }
}

/// Escapes a field name for use in a JSON Pointer. <https://www.rfc-editor.org/rfc/rfc6901#section-3>
pub fn token(name: &str) -> String {
    name.replace('~', "~0").replace('/', "~1")
}

/// Yields a JSON pointer and all of its ancestors.
pub(crate) fn pointer_and_ancestors(pointer: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(pointer), |part| part.rsplit_once('/').map(|(parent, _)| parent))
}

/// Returns true if `field` equals `whole` or is nested inside it. Both are paths in display form.
pub fn is_in(field: &str, whole: &str) -> bool {
    field.strip_prefix(whole).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

/// Parses an object's `managedFields`.
pub fn owners(body: &Value) -> Vec<Owner> {
    owners_where(body, |_| true)
}

/// Parses the `managedFields` entries that match `is_wanted`. Parsing an entry's `fields` is slow, so `is_wanted` is
/// called while `fields` is still empty.
pub(crate) fn owners_where(body: &Value, is_wanted: impl Fn(&Owner) -> bool) -> Vec<Owner> {
    let with_fields = |entry: &Value| {
        let owner = parse_owner_without_fields(entry);
        if !is_wanted(&owner) {
            return None;
        }
        Some(Owner { fields: flatten_field_set(&entry["fieldsV1"], body), ..owner })
    };
    managed_fields_entries(body).filter_map(with_fields).collect()
}

/// Parses an object's `managedFields`, but leaves each entry's `fields` empty.
pub(crate) fn owners_without_fields(body: &Value) -> Vec<Owner> {
    managed_fields_entries(body).map(parse_owner_without_fields).collect()
}

/// Returns the manager that wrote to the object most recently, with `fields` left empty.
pub(crate) fn last_manager(body: &Value) -> Option<Owner> {
    owners_without_fields(body).into_iter().max_by_key(|owner| owner.time.clone())
}

fn managed_fields_entries(body: &Value) -> impl Iterator<Item = &Value> {
    body.pointer("/metadata/managedFields").and_then(Value::as_array).into_iter().flatten()
}

fn parse_owner_without_fields(entry: &Value) -> Owner {
    let text = |field: &str| {
        entry.get(field).and_then(Value::as_str).filter(|text| !text.is_empty()).map(str::to_owned)
    };
    Owner {
        manager: text("manager").unwrap_or_default(),
        operation: text("operation").unwrap_or_default(),
        subresource: text("subresource"),
        time: text("time"),
        fields: Vec::new(),
    }
}

/// Flattens a `fieldsV1` tree into sorted paths: its leaves, plus the maps and list items that the manager created.
fn flatten_field_set(set: &Value, body: &Value) -> Vec<Path> {
    let mut found = Vec::new();
    collect_paths(set, body, &mut Path::default(), &mut found);
    found.sort();
    found
}

/// `value` is the part of the object that `set` describes, or null if the object lacks that part.
fn collect_paths(set: &Value, value: &Value, path: &mut Path, found: &mut Vec<Path>) {
    let Some(children) = set.as_object() else { return };
    if (children.is_empty() || children.contains_key(".")) && !path.0.is_empty() {
        found.push(path.clone());
    }
    let mut positions = ItemPositions::of(value);
    for (key, child) in children {
        let Some(mut segment) = parse_segment(key) else { continue };
        if let Segment::Item(keys, hint) = &mut segment {
            *hint = positions.hint_for(keys);
        }
        let is_leaf = child.as_object().is_none_or(Map::is_empty);
        let child_value = if is_leaf { None } else { segment.select(value) };
        path.0.push(segment);
        collect_paths(child, child_value.unwrap_or(&Value::Null), path, found);
        path.0.pop();
    }
}

/// Parses one key of a `fieldsV1` tree. See `fieldpath/serialize-pe.go` in `sigs.k8s.io/structured-merge-diff`.
fn parse_segment(key: &str) -> Option<Segment> {
    let (kind, rest) = key.split_once(':')?;
    match kind {
        "f" => Some(Segment::Field(rest.into())),
        "k" => {
            let keys: Map<String, Value> = serde_json::from_str(rest).ok()?;
            let keys = keys.into_iter().map(|(key, value)| (key, value.to_string())).collect();
            Some(Segment::Item(Arc::new(keys), PositionHint::default()))
        }
        "v" => Some(Segment::SetItem(rest.into())),
        "i" => rest.parse().ok().map(Segment::Index),
        _ => None,
    }
}

impl Path {
    /// Builds a path from field names, such as `["spec", "replicas"]`.
    pub fn of(fields: &[&str]) -> Path {
        Path(fields.iter().map(|field| Segment::Field((*field).into())).collect())
    }

    /// Returns true if this path equals `other` or is nested inside it.
    pub fn is_within(&self, other: &Path) -> bool {
        self.0.starts_with(&other.0)
    }

    /// Returns true if `text` is this path's display form, with or without a leading dot.
    pub fn is_shown_as(&self, text: &str) -> bool {
        self.to_string() == text.strip_prefix('.').unwrap_or(text)
    }

    /// Returns the path's ancestors, outermost first, followed by the path itself.
    pub fn prefixes(&self) -> impl Iterator<Item = Path> {
        (1..=self.0.len()).map(|length| Path(self.0[..length].to_vec()))
    }

    /// Returns the path's segments as strings for matching. A list item becomes its key in brackets, such as `[etcd]`.
    pub fn words(&self) -> Vec<String> {
        self.0.iter().map(Segment::to_match_string).collect()
    }

    /// Returns the last segment, formatted as in [`words`](Path::words).
    pub fn last_word(&self) -> Option<String> {
        self.0.last().map(Segment::to_match_string)
    }

    /// Returns the path's segments as JSON. A list item becomes an object with the keys that identify it.
    pub fn keys(&self) -> Vec<Value> {
        let parsed = |text: &str| serde_json::from_str(text).unwrap_or_else(|_| Value::from(text));
        let key = |segment: &Segment| match segment {
            Segment::Field(name) => Value::from(&**name),
            Segment::Item(keys, _) => keys.iter().map(|(key, value)| (key.clone(), parsed(value))).collect(),
            Segment::SetItem(value) => [("value".to_owned(), parsed(value))].into_iter().collect(),
            Segment::Index(index) => Value::from(*index),
        };
        self.0.iter().map(key).collect()
    }

    /// Returns the value at this path in `body`.
    pub fn get<'a>(&self, body: &'a Value) -> Option<&'a Value> {
        self.0.iter().try_fold(body, |value, segment| segment.select(value))
    }

    /// Converts the path to a JSON Pointer into `body`, with list items resolved to indexes. Returns `None` if `body`
    /// does not have the field. <https://www.rfc-editor.org/rfc/rfc6901>
    pub fn pointer(&self, body: &Value) -> Option<String> {
        let mut value = body;
        let mut pointer = String::new();
        for segment in &self.0 {
            let token = match segment {
                Segment::Field(name) => token(name),
                _ => segment.item_index(value.as_array()?)?.to_string(),
            };
            value = segment.select(value)?;
            pointer.extend(["/", &token]);
        }
        Some(pointer)
    }

    /// Removes the field from `body`, along with any parents that become empty.
    pub fn remove(&self, body: &mut Value) {
        let Some((first, rest)) = self.0.split_first() else { return };
        let rest = Path(rest.to_vec());
        // Recurses into a child, and returns true if the child itself must be removed.
        let remove_from_child = |child: &mut Value| {
            rest.remove(child);
            let keys = if let Segment::Item(keys, _) = first { keys.len() } else { 0 };
            rest.0.is_empty()
                || child.as_object().is_some_and(|fields| fields.len() == keys)
                || child.as_array().is_some_and(Vec::is_empty)
        };
        if let Value::Array(items) = body {
            let is_empty = first.item_index(items).is_some_and(|index| remove_from_child(&mut items[index]));
            // If the removed field was one of the item's keys, this second lookup fails and the item is kept.
            if is_empty && let Some(index) = first.item_index(items) {
                items.remove(index);
            }
        } else if let (Value::Object(fields), Segment::Field(name)) = (body, first)
            && fields.get_mut(&**name).is_some_and(remove_from_child)
        {
            fields.remove(&**name);
        }
    }
}

impl Segment {
    fn to_match_string(&self) -> String {
        let bare = |value: &str| serde_json::from_str(value).unwrap_or_else(|_| value.to_owned());
        match self {
            Segment::Field(name) => name.to_string(),
            Segment::Item(keys, _) => {
                let all = || keys.values().map(|value| bare(value)).collect();
                let keys: Vec<String> = keys.get("name").map_or_else(all, |name| vec![bare(name)]);
                format!("[{}]", keys.join(","))
            }
            Segment::SetItem(value) => format!("[{}]", bare(value)),
            Segment::Index(index) => format!("[{index}]"),
        }
    }

    /// Returns the child of `value` that this segment selects.
    fn select<'a>(&self, value: &'a Value) -> Option<&'a Value> {
        match self {
            Segment::Field(name) => value.get(&**name),
            _ => value.get(self.item_index(value.as_array()?)?),
        }
    }

    /// Returns the index of the list item that this segment selects.
    fn item_index(&self, items: &[Value]) -> Option<usize> {
        match self {
            Segment::Index(index) => (*index < items.len()).then_some(*index),
            Segment::Item(_, hint) => {
                hint.nearest_first(items.len()).find(|index| self.identifies_item(&items[*index]))
            }
            _ => items.iter().position(|item| self.identifies_item(item)),
        }
    }

    fn identifies_item(&self, item: &Value) -> bool {
        match self {
            Segment::Item(keys, _) => keys.iter().all(|(key, value)| match item.get(key) {
                Some(actual) => serializes_to(actual, value),
                // A port's `protocol` may be omitted, because the API server defaults it to TCP.
                None => key == "protocol" && value == "\"TCP\"",
            }),
            Segment::SetItem(value) => serializes_to(item, value),
            Segment::Field(_) | Segment::Index(_) => false,
        }
    }
}

fn serializes_to(value: &Value, json: &str) -> bool {
    // Fast path: most keys are strings without escapes, which can be compared without serializing.
    let name = json
        .strip_prefix('"')
        .and_then(|rest| rest.strip_suffix('"'))
        .filter(|name| !name.contains(['\\', '"']));
    if let Some((name, text)) = name.zip(value.as_str()) {
        return name == text;
    }
    let written = value.to_string();
    written == json
}

/// Uses the format of the API server's conflict errors, without the leading dot. See `fieldpath/element.go` in
/// `sigs.k8s.io/structured-merge-diff`.
impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, segment) in self.0.iter().enumerate() {
            match segment {
                Segment::Field(name) if index == 0 => f.write_str(name)?,
                Segment::Field(name) => write!(f, ".{name}")?,
                Segment::Item(keys, _) => {
                    let keys: Vec<String> =
                        keys.iter().map(|(key, value)| format!("{key}={value}")).collect();
                    write!(f, "[{}]", keys.join(","))?;
                }
                Segment::SetItem(value) => write!(f, "[={value}]")?,
                Segment::Index(index) => write!(f, "[{index}]")?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn edited_object() -> Value {
        json!({
            "metadata": { "managedFields": [
                { "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": {
                    "f:spec": { "f:replicas": {} },
                } },
                { "manager": "kubectl-edit", "operation": "Update", "time": "2026-11-20T18:25:21Z", "fieldsV1": {
                    "f:metadata": { "f:annotations": { ".": {}, "f:a.b/c": {} }, "f:finalizers": { "v:\"x\"": {} } },
                    "f:spec": { "f:containers": { "k:{\"name\":\"etcd\"}": {
                        "f:env": { "k:{\"name\":\"ETCD_DEBUG\"}": { ".": {}, "f:name": {}, "f:value": {} } },
                        "f:ports": { "k:{\"containerPort\":2379,\"protocol\":\"TCP\"}": { "f:name": {} } },
                    } } },
                } },
            ] },
            "spec": { "replicas": 3, "containers": [{
                "name": "etcd", "image": "i",
                "env": [{ "name": "A", "value": "1" }, { "name": "ETCD_DEBUG", "value": "2" }],
                "ports": [{ "containerPort": 2379, "name": "client" }],
            }] },
        })
    }

    fn displayed_fields(owner: &Owner) -> Vec<String> {
        owner.fields.iter().map(Path::to_string).collect()
    }

    #[test]
    fn fields_are_shown_as_the_server_shows_them() {
        let owners = owners(&edited_object());
        assert!(owners[0].is_us() && !owners[1].is_us());
        assert_eq!(displayed_fields(&owners[0]), ["spec.replicas"]);
        assert_eq!(
            displayed_fields(&owners[1]),
            [
                "metadata.annotations",
                "metadata.annotations.a.b/c",
                "metadata.finalizers[=\"x\"]",
                "spec.containers[name=\"etcd\"].env[name=\"ETCD_DEBUG\"]",
                "spec.containers[name=\"etcd\"].env[name=\"ETCD_DEBUG\"].name",
                "spec.containers[name=\"etcd\"].env[name=\"ETCD_DEBUG\"].value",
                "spec.containers[name=\"etcd\"].ports[containerPort=2379,protocol=\"TCP\"].name",
            ]
        );
    }

    #[test]
    fn a_field_is_removed_together_with_parents_that_become_empty() {
        let body = edited_object();
        let owner = &owners(&body)[1];
        let named = |text: &str| owner.fields.iter().find(|path| path.is_shown_as(text)).unwrap();
        let value = named(".spec.containers[name=\"etcd\"].env[name=\"ETCD_DEBUG\"].value");
        assert_eq!(value.get(&body), Some(&json!("2")));
        let port = named("spec.containers[name=\"etcd\"].ports[containerPort=2379,protocol=\"TCP\"].name");
        assert_eq!(port.get(&body), Some(&json!("client")));
        let mut left = body.clone();
        value.remove(&mut left);
        let env = &left["spec"]["containers"][0]["env"];
        assert_eq!(env, &json!([{ "name": "A", "value": "1" }]));
        Path::of(&["spec", "replicas"]).remove(&mut left);
        assert_eq!(left.pointer("/spec/replicas"), None);
    }

    #[test]
    fn a_field_has_a_json_pointer() {
        let mut body = edited_object();
        body["metadata"]["annotations"] = json!({ "a.b/c": "~" });
        let owner = &owners(&body)[1];
        let pointers: Vec<Option<String>> = owner.leaves().map(|path| path.pointer(&body)).collect();
        let expected = [
            Some("/metadata/annotations/a.b~1c"),
            None,
            Some("/spec/containers/0/env/1/name"),
            Some("/spec/containers/0/env/1/value"),
            Some("/spec/containers/0/ports/0/name"),
        ];
        assert_eq!(pointers, expected.map(|pointer| pointer.map(str::to_owned)));
    }

    #[test]
    fn items_of_a_long_list_are_found_after_the_list_has_changed() {
        let with_names = |numbers: &[usize]| {
            let key = |number| (format!("k:{}", json!({ "name": format!("V{number}") })), json!({}));
            let owned: Map<String, Value> = numbers.iter().map(key).collect();
            let env: Value = numbers.iter().map(|number| json!({ "name": format!("V{number}") })).collect();
            json!({ "metadata": { "managedFields": [{ "fieldsV1": { "f:env": owned } }] }, "env": env })
        };
        let all = Vec::from_iter(0..100);
        let reversed = Vec::from_iter((0..100).rev());
        let fields = owners(&with_names(&all)).remove(0).fields;
        assert_eq!(fields, owners(&with_names(&reversed)).remove(0).fields);
        for numbers in [&all[..], &reversed, &all[90..], &all[..3], &[]] {
            let body = with_names(numbers);
            let found = Vec::from_iter(fields.iter().filter_map(|path| path.get(&body)));
            assert_eq!(found.len(), numbers.len());
        }
    }

    #[test]
    fn a_child_path_is_within_its_parent_but_not_vice_versa() {
        let whole = Path::of(&["spec"]);
        assert!(
            Path::of(&["spec", "replicas"]).is_within(&whole)
                && !whole.is_within(&Path::of(&["spec", "replicas"]))
        );
    }
}
