//! The labels and annotations that a stack file sets on its PVCs.
//!
//! The StatefulSet controller copies this metadata to each PVC and becomes its field manager. `managedFields` therefore
//! cannot tell us which entries came from the stack file. We list our entries in an extra annotation, so that a later
//! plan can remove them and keep all other entries.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::object::items;

/// The annotation that lists which labels and annotations came from the stack file.
const MANAGED_NAMES_ANNOTATION: &str = "etcdctl-stack/claim-metadata";

/// The PVC labels and annotations that come from a stack file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PvcMetadata {
    /// `storage.labels`.
    pub labels: BTreeMap<String, String>,
    /// `storage.annotations`.
    pub annotations: BTreeMap<String, String>,
}

impl PvcMetadata {
    /// Returns true if there are no labels and no annotations.
    pub fn is_empty(&self) -> bool {
        self.labels.is_empty() && self.annotations.is_empty()
    }

    /// Reads the labels and annotations that a stack file has set on a PVC or PVC template.
    pub(crate) fn from_pvc(pvc: &Value) -> Self {
        let metadata = &pvc["metadata"];
        let names: Value = metadata["annotations"][MANAGED_NAMES_ANNOTATION]
            .as_str()
            .and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default();
        let table = |table: &str| {
            let entry = |name: &str| Some((name.to_owned(), metadata[table][name].as_str()?.to_owned()));
            items(&names[table]).filter_map(Value::as_str).filter_map(entry).collect()
        };
        PvcMetadata { labels: table("labels"), annotations: table("annotations") }
    }

    /// Returns a merge patch for a PVC's `metadata` that replaces `before` with `self`.
    pub(crate) fn merge_patch_from(&self, before: &PvcMetadata) -> Value {
        let table = |before: &BTreeMap<String, String>, after: &BTreeMap<String, String>| {
            let removed = before.keys().map(|name| (name.clone(), Value::Null));
            Value::Object(
                removed.chain(after.iter().map(|(name, value)| (name.clone(), json!(value)))).collect(),
            )
        };
        let mut patch = json!({
            "labels": table(&before.labels, &self.labels),
            "annotations": table(&before.annotations, &self.annotations),
        });
        let labels = Vec::from_iter(self.labels.keys());
        let annotations = Vec::from_iter(self.annotations.keys());
        let names = json!({ "labels": labels, "annotations": annotations }).to_string();
        patch["annotations"][MANAGED_NAMES_ANNOTATION] = json!((!self.is_empty()).then_some(names));
        patch
    }

    /// Sets these labels and annotations on a PVC or PVC template, replacing those from an earlier stack file.
    pub(crate) fn apply_to_pvc(&self, pvc: &mut Value) {
        let patch = self.merge_patch_from(&PvcMetadata::from_pvc(pvc));
        for table in ["labels", "annotations"] {
            for (name, value) in patch[table].as_object().into_iter().flatten() {
                match pvc.pointer_mut(&format!("/metadata/{table}")).and_then(Value::as_object_mut) {
                    Some(entries) if value.is_null() => drop(entries.shift_remove(name)),
                    _ if value.is_null() => {}
                    _ => pvc["metadata"][table][name] = value.clone(),
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_metadata_set_by_the_stack_file_is_removed() {
        let plain = json!({ "metadata": { "labels": { "theirs": "1" }, "annotations": { "note": "2" } } });
        let wanted = PvcMetadata { labels: [("ours".into(), "3".into())].into(), ..PvcMetadata::default() };
        let mut pvc = plain.clone();
        wanted.apply_to_pvc(&mut pvc);
        assert_eq!(
            (PvcMetadata::from_pvc(&pvc), &pvc["metadata"]["labels"]),
            (wanted, &json!({ "theirs": "1", "ours": "3" }))
        );
        PvcMetadata::default().apply_to_pvc(&mut pvc);
        assert_eq!(pvc, plain);
    }
}
