//! Builds URL paths for the Kubernetes API.

use std::collections::BTreeMap;

use crate::{
    desired::FIELD_MANAGER,
    value::object::{Kind, ObjectKey},
};

/// The discovery URL that lists the resources in this kind's API group and version.
pub fn group_discovery(kind: Kind) -> String {
    match kind.group_version() {
        ("", version) => format!("/api/{version}"),
        (group, version) => format!("/apis/{group}/{version}"),
    }
}

/// The URL of a collection.
pub fn collection(kind: Kind, namespace: Option<&str>) -> String {
    let root = group_discovery(kind);
    match namespace {
        Some(namespace) => format!("{root}/namespaces/{namespace}/{}", kind.plural()),
        None => format!("{root}/{}", kind.plural()),
    }
}

/// The URL that lists the pods with all of these labels.
pub fn pods_with_labels(namespace: &str, labels: &BTreeMap<String, String>) -> String {
    let labels: Vec<String> = labels.iter().map(|(name, value)| format!("{name}%3D{value}")).collect();
    format!("{}?labelSelector={}", collection(Kind::Pod, Some(namespace)), labels.join("%2C"))
}

/// The URL of an object.
pub fn object(key: &ObjectKey) -> String {
    format!("{}/{}", collection(key.kind, key.namespace.as_deref()), key.name)
}

/// The URL for patching an object with our field manager. The server rejects unknown fields.
pub fn patch(key: &ObjectKey) -> String {
    format!("{}?fieldManager={FIELD_MANAGER}&fieldValidation=Strict", object(key))
}

/// The URL for a dry run of [`patch`].
pub fn dry_run(key: &ObjectKey) -> String {
    format!("{}&dryRun=All", patch(key))
}
