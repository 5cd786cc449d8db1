//! The Secrets that applications mount. A copy is not among the stack's objects: it is in a namespace of others, and
//! nothing that goes wrong there may hold up a repair.

use std::collections::BTreeMap;

use serde_json::json;

use super::{Desired, Names, protected};
use crate::{
    stack::User,
    value::{
        binding::{Binding, COPY, COPY_OF, copy_of},
        object::{Kind, Object, ObjectKey},
    },
};

impl Desired {
    /// Where clients in the Kubernetes cluster find etcd.
    pub(crate) fn address(&self) -> String {
        format!(
            "{}://{}:{}",
            if self.uses_tls() { "https" } else { "http" },
            host(&self.names),
            self.names.ports.client
        )
    }

    /// The Secret of each user that names a namespace.
    pub(crate) fn bindings(&self) -> Vec<(&User, Binding)> {
        self.stack.tls.users.iter().filter_map(|user| Some((user, self.binding(user)?))).collect()
    }

    fn binding(&self, user: &User) -> Option<Binding> {
        let (key, names) = (user.mounted.as_ref()?, &self.names);
        let own =
            self.secrets.iter().find(|secret| secret.object.key == *key).map(|secret| secret.object.clone());
        let object = own.unwrap_or_else(|| {
            let mut copy = bare_copy(names, key);
            copy.body["metadata"]["labels"] = json!(self.stack.labels);
            describe(&mut copy, user);
            copy
        });
        let known = self.stack.auth.as_ref().and_then(|auth| auth.users.get(&user.name));
        let password = known.and_then(|known| {
            Some(ObjectKey::new(Kind::Secret, &names.namespace, known.password_secret.as_ref()?))
        });
        let values = [
            ("type", "etcd".to_owned()),
            ("provider", "etcdctl-stack".to_owned()),
            ("host", host(names)),
            ("port", names.ports.client.to_string()),
            ("uri", self.address()),
        ];
        let values = values.into_iter().chain(password.as_ref().map(|_| ("username", user.name.clone())));
        let values = values.map(|(name, value)| (name.to_owned(), value)).collect();
        Some(Binding { object, original: names.user_secret(user), password, values })
    }
}

/// The copy that a live Secret names, as far as is needed to empty it.
pub(crate) fn named_by(names: &Names, original: &Object) -> Option<Binding> {
    let key = copy_of(original).filter(|key| key.namespace != original.key.namespace)?;
    Some(Binding {
        object: bare_copy(names, &key),
        original: original.key.clone(),
        password: None,
        values: BTreeMap::new(),
    })
}

/// Adds what a user's entry says to the Secret with its certificate.
pub(super) fn mark_original(original: &mut Object, user: &User) {
    if let Some(ObjectKey { namespace: Some(namespace), name, .. }) = &user.mounted {
        original.body["metadata"]["annotations"][COPY] = json!(format!("{namespace}/{name}"));
    }
    if user.mounted.as_ref().is_none_or(|key| *key == original.key) {
        describe(original, user);
    }
}

fn describe(secret: &mut Object, user: &User) {
    for (field, all) in [("labels", &user.labels), ("annotations", &user.annotations)] {
        all.iter().for_each(|(name, value)| secret.body["metadata"][field][name] = json!(value));
    }
}

fn bare_copy(names: &Names, key: &ObjectKey) -> Object {
    let annotations =
        protected([(COPY_OF.to_owned(), format!("{}/{}", names.namespace, names.stack))].into());
    let metadata = json!({ "name": key.name, "namespace": key.namespace, "annotations": annotations });
    Object { key: key.clone(), body: json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata }) }
}

fn host(names: &Names) -> String {
    format!("{}.{}.svc{}", names.client_service().name, names.namespace, names.client_domain())
}
