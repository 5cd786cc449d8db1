//! Transfers field ownership when we adopt an object that another tool created.
//!
//! A *predecessor* is a field manager that owns at least one field that we also set. All of its fields are transferred
//! to us, and the next apply removes those that we do not set. All other managers keep their fields: for example, a
//! user who added an annotation, or anyone who wrote through a subresource.
//!
//! ```text
//! helm      spec.ports, spec.selector, metadata.labels.chart   transferred to us
//! kubectl   metadata.annotations.note                          kept
//! kubectl   spec.replicas, through the subresource `scale`     kept
//! ```

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::{OURS, Owner, Path, managed_fields_entries, owners};

/// The manager name that the API server gives to fields that were set before it started tracking managers.
pub const NOBODY: &str = "before-first-apply";

/// A previous field manager of an adopted object, and the fields that it owns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Predecessor {
    /// The name of the field manager.
    pub manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// The manager's fields, as shown in the plan. Empty if the API server did not record managers.
    pub fields: Vec<String>,
}

impl Predecessor {
    fn from_owner(owner: &Owner) -> Self {
        Predecessor {
            manager: owner.manager.clone(),
            operation: owner.operation.clone(),
            fields: owner.fields.iter().map(Path::to_string).collect(),
        }
    }

    /// Returns true if `other` has the same manager and operation, and `self` owns every field that `other` owns.
    pub fn covers(&self, other: &Predecessor) -> bool {
        (&self.manager, &self.operation) == (&other.manager, &other.operation)
            && other.fields.iter().all(|field| self.fields.contains(field))
    }

    /// Returns true if this predecessor is `manager` and owns `field`. `NOBODY` owns every field.
    pub fn sets(&self, field: &str, manager: &str) -> bool {
        self.manager == manager && (manager == NOBODY || self.fields.iter().any(|owned| owned == field))
    }

    fn matches_owner(&self, owner: &Owner) -> bool {
        owner.subresource.is_none() && self.manager == owner.manager && self.operation == owner.operation
    }
}

/// Returns an object's field managers, except this tool and writers of the `status` subresource.
pub fn others(body: &Value) -> Vec<Predecessor> {
    let owners = owners(body).into_iter();
    let is_other = |owner: &Owner| owner.manager != OURS && owner.subresource.as_deref() != Some("status");
    owners.filter(is_other).map(|owner| Predecessor::from_owner(&owner)).collect()
}

/// Returns the predecessors of `live`. These are the other managers that own a field that `wanted` also sets.
pub fn predecessors(live: &Value, wanted: &Value) -> Vec<Predecessor> {
    let owners = owners(live);
    if owners.is_empty() {
        let manager = NOBODY.to_owned();
        let operation = "Update".to_owned();
        return vec![Predecessor { manager, operation, fields: Vec::new() }];
    }
    let is_predecessor = |owner: &&Owner| {
        let sets = owner.fields.iter().any(|path| is_set_by_apply(path, wanted));
        !owner.is_us() && owner.subresource.is_none() && sets
    };
    owners.iter().filter(is_predecessor).map(Predecessor::from_owner).collect()
}

/// Returns true if applying `wanted` sets the field at `path`.
///
/// Managers share the label and annotation maps, so an apply sets their entries but not the maps themselves. Every
/// apply of a Secret sets `data`, even though `wanted` omits it.
fn is_set_by_apply(path: &Path, wanted: &Value) -> bool {
    let shared = [Path::of(&["metadata", "labels"]), Path::of(&["metadata", "annotations"])];
    let is_value = wanted["kind"] == "Secret" && path.is_within(&Path::of(&["data"]));
    !shared.contains(path) && (is_value || path.get(wanted).is_some())
}

/// Returns the object's `managedFields` with the predecessors' fields transferred to us.
pub fn handed_over(body: &Value, predecessors: &[Predecessor]) -> Value {
    let owners = owners(body);
    let is_ours = |owner: &Owner| {
        owner.is_us() || predecessors.iter().any(|predecessor| predecessor.matches_owner(owner))
    };
    let pairs = || managed_fields_entries(body).zip(&owners);
    let transferred = pairs().filter(|(_, owner)| is_ours(owner));
    let fields = transferred.fold(Map::new(), |all, (entry, _)| {
        merge_field_sets(all, entry["fieldsV1"].as_object().cloned().unwrap_or_default())
    });
    let ours = json!({
        "manager": OURS,
        "operation": "Apply",
        "apiVersion": body["apiVersion"],
        "fieldsType": "FieldsV1",
        "fieldsV1": fields,
    });
    let others = pairs().filter(|(_, owner)| !is_ours(owner)).map(|(entry, _)| entry.clone());
    [ours].into_iter().chain(others).collect()
}

/// Merges two `fieldsV1` trees. An empty node means that the manager owns the field itself. If the merge adds children
/// to such a node, the node needs a `.` entry to record that ownership.
pub(super) fn merge_field_sets(
    mut merged: Map<String, Value>,
    other: Map<String, Value>,
) -> Map<String, Value> {
    for (key, child) in other {
        let existing = merged.remove(&key).and_then(|existing| existing.as_object().cloned());
        let child = child.as_object().cloned().unwrap_or_default();
        let both = match existing {
            Some(mut existing) => {
                if existing.is_empty() != child.is_empty() {
                    existing.insert(".".to_owned(), json!({}));
                }
                merge_field_sets(existing, child)
            }
            None => child,
        };
        merged.insert(key, Value::Object(both));
    }
    merged
}

/// Predicts the object after adoption, when our apply has removed the fields that only the predecessors set.
///
/// `forced` is the result of a forced apply, so it contains both our fields and the predecessors' fields.
pub fn succeeded(forced: &Value, predecessors: &[Predecessor]) -> Value {
    let owners = owners(forced);
    let (theirs, kept): (Vec<&Owner>, Vec<&Owner>) = owners
        .iter()
        .partition(|owner| predecessors.iter().any(|predecessor| predecessor.matches_owner(owner)));
    let is_kept =
        |path: &Path| kept.iter().any(|owner| owner.fields.iter().any(|field| field.is_within(path)));
    let mut to_remove: Vec<&Path> =
        theirs.iter().flat_map(|owner| &owner.fields).filter(|path| !is_kept(path)).collect();
    to_remove.sort_by_key(|path| path.0.len());
    let mut body = forced.clone();
    to_remove.iter().for_each(|path| path.remove(&mut body));
    for name in release_annotations(forced) {
        Path::of(&["metadata", "annotations", &name]).remove(&mut body);
    }
    body
}

/// Returns the names of the tracking annotations that kubectl and Helm have put on the object.
pub fn release_annotations(body: &Value) -> Vec<String> {
    let all = body.pointer("/metadata/annotations").and_then(Value::as_object);
    let names = all.into_iter().flatten().map(|(name, _)| name);
    let of_release = |name: &&String| {
        name.starts_with("meta.helm.sh/") || *name == "kubectl.kubernetes.io/last-applied-configuration"
    };
    names.filter(of_release).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn managed_fields_entry(manager: &str, operation: &str, fields: Value) -> Value {
        json!({ "manager": manager, "operation": operation, "apiVersion": "v1", "fieldsV1": fields })
    }

    fn live_object() -> Value {
        let port = |number: u16| format!("k:{{\"port\":{number},\"protocol\":\"TCP\"}}");
        json!({
            "apiVersion": "v1",
            "metadata": {
                "labels": { "app": "etcd", "chart": "etcd-1" },
                "annotations": { "meta.helm.sh/release-name": "orders", "note": "by ann" },
                "managedFields": [
                    managed_fields_entry("helm", "Update", json!({
                        "f:metadata": {
                            "f:labels": { ".": {}, "f:app": {}, "f:chart": {} },
                            "f:annotations": { ".": {}, "f:meta.helm.sh/release-name": {} },
                        },
                        "f:spec": { "f:selector": {}, "f:ports": {
                            ".": {},
                            port(2379): { ".": {}, "f:port": {}, "f:name": {} },
                            port(9999): { ".": {}, "f:port": {} },
                        } },
                    })),
                    managed_fields_entry("kubectl", "Update", json!({ "f:metadata": { "f:annotations": { "f:note": {} } } })),
                ],
            },
            "spec": {
                "selector": { "app": "etcd" },
                "ports": [{ "name": "c", "port": 2379, "protocol": "TCP" }, { "port": 9999, "protocol": "TCP" }],
            },
        })
    }

    fn desired_object() -> Value {
        json!({
            "metadata": { "labels": { "app": "etcd", "ours": "1" } },
            "spec": { "ports": [{ "name": "c", "port": 2379, "protocol": "TCP" }] },
        })
    }

    /// The live object with our fields, as the server would return it.
    fn force_applied_object() -> Value {
        let mut body = live_object();
        body["metadata"]["labels"]["ours"] = json!("1");
        let ours = managed_fields_entry(
            OURS,
            "Apply",
            json!({
                "f:metadata": { "f:labels": { "f:app": {}, "f:ours": {} } },
                "f:spec": { "f:ports": { "k:{\"port\":2379,\"protocol\":\"TCP\"}": { ".": {}, "f:port": {}, "f:name": {} } } },
            }),
        );
        body["metadata"]["managedFields"].as_array_mut().unwrap().push(ours);
        body
    }

    #[test]
    fn only_managers_that_set_our_fields_are_predecessors() {
        let named = |live: &Value| -> Vec<String> {
            predecessors(live, &desired_object()).into_iter().map(|predecessor| predecessor.manager).collect()
        };
        assert_eq!(named(&live_object()), ["helm"]);
        let mut scaled = live_object();
        scaled["metadata"]["managedFields"][0]["subresource"] = json!("scale");
        assert_eq!(named(&scaled), Vec::<String>::new());
        assert_eq!(named(&json!({ "metadata": {} })), [NOBODY]);
    }

    #[test]
    fn fields_that_only_predecessors_set_are_removed_and_others_are_kept() {
        let after = succeeded(&force_applied_object(), &predecessors(&live_object(), &desired_object()));
        assert_eq!(after["metadata"]["labels"], json!({ "app": "etcd", "ours": "1" }));
        assert_eq!(after["metadata"]["annotations"], json!({ "note": "by ann" }));
        assert_eq!(after["spec"], json!({ "ports": [{ "name": "c", "port": 2379, "protocol": "TCP" }] }));
    }

    #[test]
    fn fields_of_previous_managers_are_merged_into_our_managed_fields_entry() {
        let mut body = live_object();
        let ours = managed_fields_entry(
            OURS,
            "Apply",
            json!({ "f:metadata": { "f:labels": {} }, "f:spec": { "f:selector": { "f:a": {} } } }),
        );
        body["metadata"]["managedFields"].as_array_mut().unwrap().push(ours);
        let entries = handed_over(&body, &predecessors(&live_object(), &desired_object()));
        let names: Vec<&str> =
            entries.as_array().unwrap().iter().filter_map(|entry| entry["manager"].as_str()).collect();
        assert_eq!(names, [OURS, "kubectl"]);
        let fields = &entries[0]["fieldsV1"];
        assert_eq!(fields["f:metadata"]["f:labels"], json!({ ".": {}, "f:app": {}, "f:chart": {} }));
        assert_eq!(fields["f:spec"]["f:selector"], json!({ ".": {}, "f:a": {} }));
        assert_eq!(predecessors(&json!({ "metadata": { "managedFields": entries } }), &desired_object()), []);
    }
}
