//! Labels: for selecting pods, and for identifying the stack's objects.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{Names, STACK_LABEL, protected};
use crate::{
    stack::Stack,
    value::object::{Object, ObjectKey},
};

/// The labels that all of the stack's objects and pods have. Services, the budget and the
/// StatefulSet select pods by them, unless the cluster came with labels of its own. The
/// last one keeps them from selecting the pods of a Helm release with the same name.
pub fn ours(names: &Names) -> BTreeMap<String, String> {
    [
        ("app.kubernetes.io/name", "etcd"),
        ("app.kubernetes.io/instance", &names.stack),
        ("app.kubernetes.io/component", "etcd"),
        (STACK_LABEL, &names.stack),
    ]
    .map(|(key, value)| (key.to_owned(), value.to_owned()))
    .into()
}

/// An object's metadata: labels and annotations from the stack file, and our own.
pub fn metadata(stack: &Stack, names: &Names, key: &ObjectKey) -> Value {
    let mut labels = stack.labels.clone();
    labels.extend(ours(names));
    // Monitors may look for Services by the labels that they came with.
    labels.extend(names.inherited.labels.clone());
    labels.insert(super::MANAGED_BY.to_owned(), super::FIELD_MANAGER.to_owned());
    let mut metadata = json!({ "name": key.name });
    if let Some(namespace) = &key.namespace {
        metadata["namespace"] = json!(namespace);
    }
    metadata["labels"] = json!(labels);
    metadata["annotations"] = json!(protected(stack.annotations.clone()));
    if !names.inherited.is_nothing() {
        let (name, keep) = super::KEPT_FROM_HELM;
        metadata["annotations"][name] = json!(keep);
    }
    metadata
}

/// An object with that metadata and these further fields.
pub fn object(stack: &Stack, names: &Names, key: ObjectKey, rest: Value) -> Object {
    let mut body = json!({
        "apiVersion": key.kind.api_version(),
        "kind": key.kind.to_string(),
        "metadata": metadata(stack, names, &key),
    });
    if let (Some(body), Value::Object(rest)) = (body.as_object_mut(), rest) {
        body.extend(rest);
    }
    Object { key, body }
}
