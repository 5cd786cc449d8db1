//! Kubernetes objects as JSON, and the keys that identify them.

use std::{collections::BTreeMap, fmt, str::FromStr};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

mod kind;
pub(crate) mod selector;

pub use kind::Kind;
pub(crate) use kind::Scope;

/// Returns true if `labels` contains every label in `selector`.
pub fn selects(selector: &Value, labels: &BTreeMap<String, String>) -> bool {
    let has = |(name, value): (&String, &Value)| labels.get(name).is_some_and(|has| value == has.as_str());
    selector.as_object().is_some_and(|wanted| wanted.iter().all(has))
}

/// An object's kind, namespace (none for cluster-wide kinds) and name, written as
/// `StatefulSet/etcd-orders/orders`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(into = "String", try_from = "String")]
pub struct ObjectKey {
    /// The object's kind.
    pub kind: Kind,
    /// The object's namespace, or `None` for a cluster-wide kind.
    pub namespace: Option<String>,
    /// The object's name.
    pub name: String,
}

impl ObjectKey {
    /// The key of an object in a namespace.
    pub fn new(kind: Kind, namespace: &str, name: &str) -> Self {
        ObjectKey { kind, namespace: Some(namespace.to_owned()), name: name.to_owned() }
    }

    /// The key of a cluster-wide object.
    pub fn cluster_wide(kind: Kind, name: &str) -> Self {
        ObjectKey { kind, namespace: None, name: name.to_owned() }
    }
}

/// An object of a stack, as users name it: `Service/orders`, with or without the
/// namespace before the name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Named {
    /// The object's kind.
    pub kind: Kind,
    /// The object's name.
    pub name: String,
}

impl Named {
    /// Returns true if this names an etcd user or role instead of a Kubernetes object.
    pub fn is_of_etcd(&self) -> bool {
        self.kind.scope() == Scope::Etcd
    }

    /// Returns true if `key` has the same kind and name.
    pub fn is(&self, key: &ObjectKey) -> bool {
        self.kind == key.kind && self.name == key.name
    }
}

impl From<&ObjectKey> for Named {
    fn from(key: &ObjectKey) -> Self {
        Named { kind: key.kind, name: key.name.clone() }
    }
}

impl FromStr for Named {
    type Err = String;

    fn from_str(typed: &str) -> Result<Self, String> {
        let parts = typed.split_once('/').filter(|(_, name)| !name.is_empty());
        let (kind, name) = parts.ok_or("write it as `KIND/NAME`, such as `Service/orders`")?;
        let kind: Kind = kind.parse().map_err(|()| format!("stacks have no objects of kind `{kind}`"))?;
        // Strip the namespace, which plans print before the name. The names of users, roles and clients may contain slashes.
        let name = match name.rsplit_once('/') {
            Some((_, bare_name)) if !matches!(kind.scope(), Scope::Etcd | Scope::Allowance) => bare_name,
            _ => name,
        };
        Ok(Named { kind, name: name.to_owned() })
    }
}

impl fmt::Display for Named {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.kind, self.name)
    }
}

/// Formats the key as `StatefulSet/etcd-orders/orders` or `Namespace/etcd-orders`.
impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from(self.clone()))
    }
}

impl From<ObjectKey> for String {
    fn from(ObjectKey { kind, namespace, name }: ObjectKey) -> Self {
        match namespace {
            Some(namespace) => format!("{kind}/{namespace}/{name}"),
            None => format!("{kind}/{name}"),
        }
    }
}

impl TryFrom<String> for ObjectKey {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let parts: Vec<&str> = text.split('/').collect();
        let kind = |kind: &str| kind.parse().map_err(|()| format!("`{kind}` is not a kind of object"));
        match parts.as_slice() {
            [kind_name, name] => Ok(ObjectKey::cluster_wide(kind(kind_name)?, name)),
            [kind_name, namespace, name] => Ok(ObjectKey::new(kind(kind_name)?, namespace, name)),
            _ => Err(format!("`{text}` does not name an object: expected KIND/NAMESPACE/NAME")),
        }
    }
}

/// The placeholder for a value that may be secret.
pub const NOT_SHOWN: &str = "(not shown)";

/// Iterates over a JSON array. Yields nothing for other values.
pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// Returns the object's condition of this type, if its status is `True`.
pub(crate) fn true_condition<'a>(object: &'a Value, kind: &str) -> Option<&'a Value> {
    items(&object["status"]["conditions"])
        .find(|condition| condition["type"] == kind && condition["status"] == "True")
}

/// Formats a JSON value for display. Strings are printed without quotes.
pub fn words(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// The label that all objects of a stack have.
pub const STACK_LABEL: &str = "etcdctl-stack/stack";

/// The Kubernetes resource name for a node's local disk space.
pub(crate) const DISK: &str = "ephemeral-storage";

/// The label that names the program that manages an object.
/// <https://kubernetes.io/docs/concepts/overview/working-with-objects/common-labels/>
pub const MANAGED_BY: &str = "app.kubernetes.io/managed-by";

/// The label with the zone of a node.
pub const ZONE: &str = "topology.kubernetes.io/zone";

/// The environment variable that sets the S3 endpoint.
pub const ENDPOINT_VARIABLE: &str = "AWS_ENDPOINT_URL";

/// The environment variables that set a bucket's endpoint, for all storage providers.
pub const ENDPOINT_VARIABLES: [&str; 4] =
    [ENDPOINT_VARIABLE, "AWS_ENDPOINT_URL_S3", "GOOGLE_BASE_URL", "AZURE_STORAGE_ENDPOINT"];

/// The variable that names the storage account on Azure.
pub(crate) const AZURE_ACCOUNT_VARIABLE: &str = "AZURE_STORAGE_ACCOUNT_NAME";

/// Returns true for the environment variables that name a bucket's server or account.
pub(crate) fn is_bucket_server_variable(name: &str) -> bool {
    ENDPOINT_VARIABLES.contains(&name) || name == AZURE_ACCOUNT_VARIABLE
}

/// Where the data volume of a member is mounted.
pub const DATA_MOUNT: &str = "/var/lib/etcd";

/// The name of the container that runs etcd.
pub const CONTAINER: &str = "etcd";

/// Finds the etcd container in the list of containers or container statuses at `pointer`.
///
/// The etcd container is not always first, because webhooks can inject sidecars. Other tools can give the container a
/// different name, so we fall back to matching the image.
pub fn etcd_container<'a>(body: &'a Value, pointer: &str) -> Option<&'a Value> {
    let all = body.pointer(pointer)?.as_array()?;
    let runs_etcd =
        |container: &&Value| container["image"].as_str().is_some_and(|image| image.contains("etcd"));
    all.iter().find(|container| container["name"] == CONTAINER).or_else(|| all.iter().find(runs_etcd))
}

/// The names of the containers in a pod's `spec` that do not run etcd, init containers included.
pub fn other_containers(spec: &Value) -> impl Iterator<Item = &str> {
    let etcd = etcd_container(spec, "/containers");
    let all = items(&spec["initContainers"]).chain(items(&spec["containers"]));
    all.filter(move |container| Some(*container) != etcd).filter_map(|container| container["name"].as_str())
}

/// A complete object as JSON: `apiVersion`, `kind`, `metadata` and the rest.
///
/// The body of a Secret never contains `data`, so its values are not shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Object {
    /// The object's kind, namespace and name.
    pub key: ObjectKey,
    /// The object's JSON, with the same name and namespace as `key`.
    pub body: Value,
}

impl Object {
    /// Returns the object's UID, or `None` if it has not been created yet.
    pub fn uid(&self) -> Option<&str> {
        self.body.pointer("/metadata/uid").and_then(Value::as_str)
    }

    /// Returns the object's `creationTimestamp`.
    pub(crate) fn created(&self) -> Option<jiff::Timestamp> {
        self.body["metadata"]["creationTimestamp"].as_str()?.parse().ok()
    }

    /// Returns the object's `resourceVersion`, for use in conditional updates.
    pub fn resource_version(&self) -> Option<&str> {
        self.body.pointer("/metadata/resourceVersion").and_then(Value::as_str)
    }

    /// The name of a StatefulSet's first PVC template.
    pub fn pvc_template(&self) -> Option<&str> {
        self.body.pointer("/spec/volumeClaimTemplates/0/metadata/name")?.as_str()
    }

    /// The container that runs etcd in the pod template of a StatefulSet.
    pub fn etcd(&self) -> Option<&Value> {
        etcd_container(&self.body, "/spec/template/spec/containers")
    }

    /// The desired number of pods of a StatefulSet; `None` if it is not set.
    pub fn replicas(&self) -> Option<usize> {
        self.body.pointer("/spec/replicas")?.as_u64()?.try_into().ok()
    }

    /// The ControllerRevision from which a StatefulSet creates pods. It lags behind an edit of the pod template until
    /// the controller has observed that edit.
    pub(crate) fn update_revision(&self) -> Option<&str> {
        self.body.pointer("/status/updateRevision")?.as_str()
    }

    /// The value of an annotation.
    pub fn annotation(&self, name: &str) -> Option<&str> {
        self.body.get("metadata")?.get("annotations")?.get(name)?.as_str()
    }

    /// The value of a label.
    pub fn label(&self, name: &str) -> Option<&str> {
        self.body.get("metadata")?.get("labels")?.get(name)?.as_str()
    }
}

/// Returns true if the text can be the name of a Kubernetes object, a UID or a label value.
pub(crate) fn is_name(text: &str) -> bool {
    let has_name_characters = text.chars().all(|c| c.is_ascii_alphanumeric() || "-._:".contains(c));
    has_name_characters && text.len() <= 253 && text.starts_with(|c: char| c.is_ascii_alphanumeric())
}
