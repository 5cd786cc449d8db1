//! Binding Secrets, which contain everything that an application needs to connect to etcd as one user.
//!
//! The key names follow <https://servicebinding.io>.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::object::{Kind, Object, ObjectKey};

/// If a user's Secret is copied to another namespace, this annotation on the original names the copy
/// (`NAMESPACE/NAME`). We use it to find a copy that the stack file no longer lists.
pub(crate) const COPY: &str = "etcdctl-stack/copy";
/// This annotation on a copied Secret names the stack that is allowed to write the copy (`NAMESPACE/NAME`).
pub(crate) const COPY_OF: &str = "etcdctl-stack/copy-of";

/// The Secret key for the Service's fully qualified domain name. Earlier releases did not write this key.
pub(crate) const FULL_HOST: &str = "full_host";
/// The Secret key for the URL with the fully qualified domain name. Earlier releases did not write this key.
pub(crate) const FULL_URI: &str = "full_uri";

/// The Secret keys for the CA bundle, the certificate and the private key.
pub(crate) const OF_CERTIFICATE: [&str; 3] = ["ca.crt", "tls.crt", "tls.key"];

/// All keys of a binding Secret, apart from the three TLS keys.
pub(crate) const KEYS: [&str; 9] =
    ["type", "provider", "host", "port", "uri", FULL_HOST, FULL_URI, "username", "password"];

/// A Secret with everything that an application needs to connect. The credentials are only referenced here.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Binding {
    /// The Secret to write, without its data.
    pub object: Object,
    /// The Secret with the user's certificate. It is the same as `object`, unless that is in another namespace.
    pub original: ObjectKey,
    /// The Secret with the user's password.
    pub password: Option<ObjectKey>,
    /// The values that are not secret: the cluster's address and the user name.
    pub values: BTreeMap<String, String>,
}

/// Which part of an application's connection Secret to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Binds {
    /// Creates the password Secret if it is missing. Reuses the password in the copied Secret, or generates one.
    Password,
    /// Writes all values.
    Values,
    /// Writes all values but keeps an existing password, because etcd may not have the new password yet.
    Renewal,
    /// Removes everything that this stack wrote to the copied Secret.
    Nothing,
}

/// The observed state of a binding Secret.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bound {
    /// Whether the Secret exists.
    pub exists: bool,
    /// Whether the Secret belongs to this stack.
    pub is_ours: bool,
    /// Whether the Secret contains data but does not belong to this stack.
    pub is_taken: bool,
    /// The other stack that has written the Secret, as `NAMESPACE/NAME`.
    pub other_stack: Option<String>,
    /// Whether the Secret already contains everything that we would write.
    pub is_current: bool,
    /// Whether the Secret contains a password for this user.
    pub has_password: bool,
    /// The public key hash of the CA that signed the Secret's certificate.
    pub signed_by: Option<String>,
    /// Why the API server would reject a write to the Secret.
    pub refusal: Option<String>,
}

impl Binding {
    /// Returns true if the binding is written to a copy of the user's Secret in another namespace.
    pub(crate) fn targets_secret_copy(&self) -> bool {
        self.object.key != self.original
    }

    /// Describes the write in the imperative, for use in a plan.
    pub(crate) fn describe(&self, binds: Binds) -> String {
        match (binds, &self.password) {
            (Binds::Password, Some(key)) => format!("store a password in {key}"),
            (Binds::Nothing, _) => format!("remove the credentials from {}", self.object.key),
            _ => format!("write the address and the credentials to {}", self.object.key),
        }
    }
}

/// Reads the `COPY` annotation of a user's Secret. Returns `None` if the annotation is missing or invalid.
pub(crate) fn secret_copy_key_from_annotation(original: &Object) -> Option<ObjectKey> {
    let (namespace, name) = original.annotation(COPY)?.split_once('/')?;
    let is_name = |text: &str| {
        text.starts_with(|c: char| c.is_ascii_alphanumeric())
            && text.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c))
    };
    (is_name(namespace) && is_name(name)).then(|| ObjectKey::new(Kind::Secret, namespace, name))
}
