//! Builds URL paths for the Kubernetes API.
//!
//! A name can come from an annotation or a journal, which other people can edit. Put every name into a URL through
//! [`name`], so that it cannot choose another path or add a parameter.

use std::collections::BTreeMap;

use super::Error;
use crate::{
    desired::FIELD_MANAGER,
    value::object::{Kind, ObjectKey, is_name},
};

/// Returns a name for use in a URL. An invalid name is encoded and put in angle brackets, so that
/// [`require_valid_names`] rejects the URL before it is sent.
pub fn name(text: &str) -> String {
    if is_name(text) { text.to_owned() } else { format!("<{}>", encoded(text)) }
}

/// Fails if the URL was built from an invalid name.
pub fn require_valid_names(url: &str) -> Result<(), Error> {
    let Some(invalid) = url.split(['<', '>']).nth(1) else { return Ok(()) };
    let decoded: String = form_urlencoded::parse(invalid.as_bytes()).map(|(text, _)| text).collect();
    let message = format!("`{decoded}` is not a valid Kubernetes name");
    Err(Error::Invalid { message, fields: Vec::new() })
}

pub fn encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}

/// The URL of the collection `plural` in a namespace. `root` is the URL of its API group and version.
pub fn in_namespace(root: &str, namespace: &str, plural: &str) -> String {
    format!("{root}/namespaces/{}/{}", name(namespace), name(plural))
}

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
        Some(namespace) => in_namespace(&root, namespace, kind.plural()),
        None => format!("{root}/{}", kind.plural()),
    }
}

/// The URL that lists the pods with all of these labels.
pub fn pods_with_labels(namespace: &str, labels: &BTreeMap<String, String>) -> String {
    with_labels(&collection(Kind::Pod, Some(namespace)), labels)
}

/// The URL that lists the objects with all of these labels. `collection` is the URL of all objects.
pub fn with_labels(collection: &str, labels: &BTreeMap<String, String>) -> String {
    let labels: Vec<String> =
        labels.iter().map(|(label, value)| encoded(&format!("{label}={value}"))).collect();
    format!("{collection}?labelSelector={}", labels.join("%2C"))
}

/// The URL that lists only the object with this name. `collection` is the URL of all objects.
pub fn with_name(collection: &str, object_name: &str) -> String {
    format!("{collection}?fieldSelector=metadata.name%3D{}", name(object_name))
}

/// The URL of an object.
pub fn object(key: &ObjectKey) -> String {
    format!("{}/{}", collection(key.kind, key.namespace.as_deref()), name(&key.name))
}

/// The URL for patching an object with our field manager. The server rejects unknown fields.
pub fn patch(key: &ObjectKey) -> String {
    format!("{}?fieldManager={FIELD_MANAGER}&fieldValidation=Strict", object(key))
}

/// The URL for a dry run of [`patch`].
pub fn dry_run(key: &ObjectKey) -> String {
    format!("{}&dryRun=All", patch(key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_with_an_invalid_name_or_namespace_is_rejected() {
        let check = |namespace: &str, name: &str| {
            let url = dry_run(&ObjectKey::new(Kind::Secret, namespace, name));
            require_valid_names(&url).map_err(|error| error.to_string())
        };
        assert_eq!(check("shop", "sh.helm.release.v1.orders.v1"), Ok(()));
        for invalid in ["shop/configmaps/mark#", "..", "", "a?watch=true", "a%2Fb", "a,b", "a> b"] {
            let rejected = Err(format!("`{invalid}` is not a valid Kubernetes name"));
            assert_eq!(check(invalid, "orders"), rejected);
            assert_eq!(check("shop", invalid), rejected);
        }
    }
}
