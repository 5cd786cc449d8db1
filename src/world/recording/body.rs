//! Strips the fields that change on their own from a Kubernetes object.

use serde_json::{Value, json};

use crate::value::{
    field::OURS,
    object::{Kind, Object},
};

/// Returns the part of an object's body that goes into a recording.
pub fn without_volatile_fields(object: &Object) -> Value {
    let mut body = object.body.clone();
    let status = status_fields_to_record(object.key.kind, &body["status"]);
    let Some(fields) = body.as_object_mut() else { return body };
    fields.remove("status");
    fields.extend(status.map(|status| ("status".to_owned(), status)));
    let Some(metadata) = fields.get_mut("metadata").and_then(Value::as_object_mut) else { return body };
    for field in ["resourceVersion", "creationTimestamp", "selfLink"] {
        metadata.remove(field);
    }
    // The generation changes with every spec update. We only keep a StatefulSet's generation, which tells us whether
    // the controller has seen the latest update.
    if object.key.kind != Kind::StatefulSet {
        metadata.remove("generation");
    }
    if let Some(entries) = metadata.get_mut("managedFields").and_then(Value::as_array_mut) {
        entries.retain(|entry| entry["subresource"] != "status");
        entries.iter_mut().for_each(trim_managed_fields_entry);
    }
    body
}

/// Returns the status fields that a plan depends on.
fn status_fields_to_record(kind: Kind, status: &Value) -> Option<Value> {
    let names: &[&str] = match kind {
        Kind::StatefulSet => &["observedGeneration", "updateRevision"],
        Kind::Namespace => &["phase"],
        _ => &[],
    };
    let found = names.iter().filter_map(|name| Some((*name, status.get(*name)?)));
    let kept: serde_json::Map<String, Value> =
        found.map(|(name, value)| (name.to_owned(), value.clone())).collect();
    (!kept.is_empty()).then(|| json!(kept))
}

/// Trims a `managedFields` entry. The timestamp is only kept for other managers.
fn trim_managed_fields_entry(entry: &mut Value) {
    let is_ours = entry["manager"] == OURS;
    let Some(fields) = entry.as_object_mut() else { return };
    fields.remove("apiVersion");
    fields.remove("fieldsType");
    if is_ours {
        fields.remove("time");
    }
}
