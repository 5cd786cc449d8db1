//! URLs of objects.

use std::collections::BTreeMap;

use crate::{
    desired::FIELD_MANAGER,
    value::object::{Kind, ObjectKey},
};

/// The URL that lists the kinds of a group.
pub fn group(kind: Kind) -> String {
    match kind.group_version() {
        ("", version) => format!("/api/{version}"),
        (group, version) => format!("/apis/{group}/{version}"),
    }
}

/// The URL of a collection.
pub fn collection(kind: Kind, namespace: Option<&str>) -> String {
    let root = group(kind);
    match namespace {
        Some(namespace) => format!("{root}/namespaces/{namespace}/{}", kind.plural()),
        None => format!("{root}/{}", kind.plural()),
    }
}

/// The URL that lists the pods with all of these labels.
pub fn pods_with(namespace: &str, labels: &BTreeMap<String, String>) -> String {
    let labels: Vec<String> = labels.iter().map(|(name, value)| format!("{name}%3D{value}")).collect();
    format!("{}?labelSelector={}", collection(Kind::Pod, Some(namespace)), labels.join("%2C"))
}

/// The URL of an object.
pub fn object(key: &ObjectKey) -> String {
    format!("{}/{}", collection(key.kind, key.namespace.as_deref()), key.name)
}

/// The URL of a change of an object by this tool. The server rejects unknown fields.
pub fn patch(key: &ObjectKey) -> String {
    format!("{}?fieldManager={FIELD_MANAGER}&fieldValidation=Strict", object(key))
}

/// The URL of the same change as a dry-run.
pub fn dry_run(key: &ObjectKey) -> String {
    format!("{}&dryRun=All", patch(key))
}
