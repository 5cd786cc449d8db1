//! The one Secret that an application mounts, with the key names of <https://servicebinding.io>.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::object::{Kind, Object, ObjectKey};

/// On a user's Secret: where its copy is, as `NAMESPACE/NAME`. This is how a copy is found once the stack file
/// no longer names it.
pub(crate) const COPY: &str = "etcdctl-stack/copy";
/// On a copy: the stack that may write it, as `NAMESPACE/NAME`.
pub(crate) const COPY_OF: &str = "etcdctl-stack/copy-of";

/// The key with the Service's name and the cluster's domain. Earlier releases did not write it.
pub(crate) const FULL_HOST: &str = "full_host";
/// The key with the URL of that name. Earlier releases did not write it.
pub(crate) const FULL_URI: &str = "full_uri";

/// The keys with the CAs, the certificate and its private key.
pub(crate) const OF_CERTIFICATE: [&str; 3] = ["ca.crt", "tls.crt", "tls.key"];

/// Its keys beside those of a certificate.
pub(crate) const KEYS: [&str; 9] =
    ["type", "provider", "host", "port", "uri", FULL_HOST, FULL_URI, "username", "password"];

/// What goes into such a Secret. It only names the Secrets that have the secret values.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Binding {
    /// The Secret without values.
    pub object: Object,
    /// The Secret with the user's certificate. In the stack's own namespace, that is the same one.
    pub original: ObjectKey,
    /// The Secret with the user's password.
    pub password: Option<ObjectKey>,
    /// The address and the user's name.
    pub values: BTreeMap<String, String>,
}

/// What is written for a binding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Binds {
    /// The Secret with the password, unless it exists: with the password of the copy, or else a new one.
    Password,
    /// All values.
    Values,
    /// The same, but a password that is there stays: etcd may not have a newer one yet.
    Renewal,
    /// Nothing of ours stays in the copy.
    Nothing,
}

/// Such a Secret as it was found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bound {
    /// Whether it exists.
    pub exists: bool,
    /// Whether it names this stack.
    pub is_ours: bool,
    /// Whether it has data that this stack has not written.
    pub is_taken: bool,
    /// Whether it has everything that would be written.
    pub is_current: bool,
    /// Whether it has a password for this user.
    pub has_password: bool,
    /// The key of the CA that has signed its certificate.
    pub signed_by: Option<String>,
    /// Why the API server would refuse to write it.
    pub refusal: Option<String>,
}

impl Binding {
    /// Whether it is in another namespace.
    pub(crate) fn is_copy(&self) -> bool {
        self.object.key != self.original
    }

    /// What writing it does, imperative.
    pub(crate) fn describe(&self, binds: Binds) -> String {
        match (binds, &self.password) {
            (Binds::Password, Some(key)) => format!("store a password in {key}"),
            (Binds::Nothing, _) => format!("remove the credentials from {}", self.object.key),
            _ => format!("write the address and the credentials to {}", self.object.key),
        }
    }
}

/// The Secret that a user's Secret names as its copy.
pub(crate) fn copy_of(original: &Object) -> Option<ObjectKey> {
    let (namespace, name) = original.annotation(COPY)?.split_once('/')?;
    let is_name = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_alphanumeric())
            && text.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c))
    };
    (is_name(namespace) && is_name(name)).then(|| ObjectKey::new(Kind::Secret, namespace, name))
}
