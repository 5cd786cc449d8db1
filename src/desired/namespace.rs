//! The stack's namespace. Other applications can share the namespace, so the tool only sets the stack's labels and
//! annotations on a namespace that it creates.

use serde_json::json;

use super::{FIELD_MANAGER, Names, protected};
use crate::{stack::Stack, value::object::Object};

/// The namespace to create. An existing one is left alone.
pub fn namespace(stack: &Stack, names: &Names) -> Object {
    let key = names.namespace_key();
    let mut labels = stack.labels.clone();
    labels.insert(super::MANAGED_BY.to_owned(), FIELD_MANAGER.to_owned());
    let annotations = protected(stack.annotations.clone());
    let body = json!({
        "apiVersion": "v1",
        "kind": "Namespace",
        "metadata": { "name": key.name, "labels": labels, "annotations": annotations },
    });
    Object { key, body }
}
