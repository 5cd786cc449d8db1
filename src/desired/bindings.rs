//! The Secrets that applications mount to connect to etcd.
//!
//! A copy of a user's Secret is not one of the stack's objects. It lives in an application's namespace, and a
//! failure there must never block a repair.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{Desired, Names, protected};
use crate::{
    stack::User,
    value::{
        binding::{Binding, COPY, COPY_OF, FULL_HOST, FULL_URI, secret_copy_key_from_annotation},
        object::{Kind, Object, ObjectKey},
    },
};

impl Desired {
    /// The URL of the client Service inside the Kubernetes cluster.
    pub(crate) fn client_service_url(&self) -> String {
        self.client_url_for_host(&client_service_host(&self.names))
    }

    fn client_url_for_host(&self, host: &str) -> String {
        format!("{}://{host}:{}", super::client_scheme(&self.stack), self.names.ports.client)
    }

    /// The namespaces in which the stack file gives an application a Secret.
    pub(crate) fn application_namespaces(&self) -> BTreeSet<&str> {
        self.stack.tls.users.iter().filter_map(|user| user.mounted.as_ref()?.namespace.as_deref()).collect()
    }

    /// The users whose applications mount their Secrets in this namespace.
    pub(crate) fn users_with_secret_in(&self, namespace: &str) -> Vec<&User> {
        let is_in_namespace = |key: &ObjectKey| key.namespace.as_deref() == Some(namespace);
        self.stack
            .tls
            .users
            .iter()
            .filter(|user| user.mounted.as_ref().is_some_and(is_in_namespace))
            .collect()
    }

    /// Whether a live NetworkPolicy is the one that the stack file describes.
    pub(crate) fn matches_desired_policy(&self, policy: &Value) -> bool {
        self.network_policy.as_ref().is_some_and(|own| policy["metadata"]["name"] == own.key.name)
    }

    /// Returns the application Secret of each user that sets `namespace`.
    pub(crate) fn bindings(&self) -> Vec<(&User, Binding)> {
        self.stack.tls.users.iter().filter_map(|user| Some((user, self.binding_for_user(user)?))).collect()
    }

    fn binding_for_user(&self, user: &User) -> Option<Binding> {
        let key = user.mounted.as_ref()?;
        let names = &self.names;
        let own = self.secret(key).map(|secret| secret.object.clone());
        let object = own.unwrap_or_else(|| {
            let mut copy = empty_secret_copy(names, key);
            copy.body["metadata"]["labels"] = json!(self.stack.labels);
            add_user_metadata(&mut copy, user);
            copy
        });
        let auth_user = self.stack.auth.as_ref().and_then(|auth| auth.users.get(&user.name));
        let password = auth_user.and_then(|auth_user| {
            Some(ObjectKey::new(Kind::Secret, &names.namespace, auth_user.password_secret.as_ref()?))
        });
        let values = [
            ("type", "etcd".to_owned()),
            ("provider", "etcdctl-stack".to_owned()),
            ("host", client_service_host(names)),
            ("port", names.ports.client.to_string()),
            ("uri", self.client_service_url()),
            (FULL_HOST, client_service_fqdn(names)),
            (FULL_URI, self.client_url_for_host(&client_service_fqdn(names))),
        ];
        let values = values.into_iter().chain(password.as_ref().map(|_| ("username", user.name.clone())));
        let values = values.map(|(name, value)| (name.to_owned(), value)).collect();
        Some(Binding { object, original: names.user_secret(user), password, values })
    }
}

/// Returns a binding for the copy of the live Secret `original`, if an annotation on `original` names a copy in
/// another namespace. The binding has no values, and is only meant for emptying the copy.
pub(crate) fn binding_for_annotated_copy(names: &Names, original: &Object) -> Option<Binding> {
    let key =
        secret_copy_key_from_annotation(original).filter(|key| key.namespace != original.key.namespace)?;
    Some(Binding {
        object: empty_secret_copy(names, &key),
        original: original.key.clone(),
        password: None,
        values: BTreeMap::new(),
    })
}

/// Annotates a user's certificate Secret with the name of the Secret that the application mounts. If the Secret has no
/// separate copy, also adds the labels and annotations that the stack file sets for the user.
pub(super) fn annotate_user_secret(original: &mut Object, user: &User) {
    if let Some(ObjectKey { namespace: Some(namespace), name, .. }) = &user.mounted {
        original.body["metadata"]["annotations"][COPY] = json!(format!("{namespace}/{name}"));
    }
    if user.mounted.as_ref().is_none_or(|key| *key == original.key) {
        add_user_metadata(original, user);
    }
}

fn add_user_metadata(secret: &mut Object, user: &User) {
    for (field, entries) in [("labels", &user.labels), ("annotations", &user.annotations)] {
        entries.iter().for_each(|(name, value)| secret.body["metadata"][field][name] = json!(value));
    }
}

fn empty_secret_copy(names: &Names, key: &ObjectKey) -> Object {
    let annotations =
        protected([(COPY_OF.to_owned(), format!("{}/{}", names.namespace, names.stack))].into());
    let metadata = json!({ "name": key.name, "namespace": key.namespace, "annotations": annotations });
    Object { key: key.clone(), body: json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata }) }
}

fn client_service_host(names: &Names) -> String {
    format!("{}.{}.svc{}", names.client_service().name, names.namespace, names.client_domain_suffix())
}

/// The client Service's fully qualified name, which resolves without a DNS search list.
fn client_service_fqdn(names: &Names) -> String {
    format!("{}.{}.svc.{}", names.client_service().name, names.namespace, names.domain)
}
