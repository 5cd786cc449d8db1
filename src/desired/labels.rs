//! Helpers that build an object's metadata and set its optional fields.

use serde::Serialize;
use serde_json::{Value, json};

use super::{Names, protected};
use crate::{
    stack::Stack,
    value::object::{Kind, Object, ObjectKey},
};

/// An object's metadata: labels and annotations from the stack file, and our own.
pub fn metadata(stack: &Stack, names: &Names, key: &ObjectKey) -> Value {
    let mut labels = stack.labels.clone();
    labels.extend(names.our_labels());
    // Existing monitors may select an adopted cluster's Services by their original labels.
    labels.extend(names.inherited.labels.clone());
    labels.insert(super::MANAGED_BY.to_owned(), super::FIELD_MANAGER.to_owned());
    let mut metadata = json!({ "name": key.name });
    set_unless_empty(&mut metadata, "namespace", &key.namespace);
    metadata["labels"] = json!(labels);
    metadata["annotations"] = json!(protected(stack.annotations.clone()));
    if !names.inherited.is_nothing() {
        let (name, keep) = super::KEPT_FROM_HELM;
        metadata["annotations"][name] = json!(keep);
    }
    metadata
}

/// Builds an object from the standard [`metadata`] and the top-level fields in `rest`.
pub fn object(stack: &Stack, names: &Names, key: ObjectKey, rest: Value) -> Object {
    let mut body = json!({
        "apiVersion": key.kind.api_version(),
        "kind": key.kind.api_kind(),
        "metadata": metadata(stack, names, &key),
    });
    if let (Some(body), Value::Object(rest)) = (body.as_object_mut(), rest) {
        body.extend(rest);
    }
    Object { key, body }
}

/// Builds a pod or PVC, taking its name and namespace from `key`.
pub fn named(kind: Kind, key: ObjectKey, mut metadata: Value, spec: &Value) -> Object {
    metadata["name"] = json!(key.name);
    metadata["namespace"] = json!(key.namespace);
    let body = json!({ "apiVersion": "v1", "kind": kind.api_kind(), "metadata": metadata, "spec": spec });
    Object { key, body }
}

/// Sets a field unless the value is `None` or an empty collection, which the API server would drop.
pub fn set_unless_empty(object: &mut Value, field: &str, value: impl Serialize) {
    match json!(value) {
        Value::Null => {}
        Value::Array(items) if items.is_empty() => {}
        Value::Object(fields) if fields.is_empty() => {}
        value => object[field] = value,
    }
}
