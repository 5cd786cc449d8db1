//! The few writes: create, apply, fill a Secret, delete. Only
//! [`Writer::apply_taking`] uses force, and only for fields that the user has
//! named.

use std::collections::BTreeMap;

use http::Method;
use serde_json::{Value, json};

use super::{Error, Writer, content::Content, path, secret};
use crate::{
    desired::{FIELD_MANAGER, MANAGED_BY, STACK_LABEL},
    value::{
        certificate::Credentials,
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
    },
    world::observed::{Conflict, Lookup},
};

/// An existing Secret that values can be written to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claimed {
    uid: String,
    resource_version: String,
    /// Whether it has a certificate already.
    pub holds_a_certificate: bool,
}

/// What an object must be when it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expect {
    /// Not there.
    Absent,
    /// The one that was read.
    Present {
        /// Its UID: unlike a resource version, it keeps an apply from recreating
        /// an object that was deleted.
        uid: String,
        /// Its version, if it must not have changed in the meantime.
        resource_version: Option<String>,
    },
}

impl Writer {
    /// Creates an object.
    ///
    /// # Errors
    ///
    /// [`Error::AlreadyExists`], and those of every request.
    pub async fn create(&self, object: &Object) -> Result<Object, Error> {
        let key = &object.key;
        let path = format!(
            "{}?fieldManager={FIELD_MANAGER}&fieldValidation=Strict",
            path::collection(key.kind, key.namespace.as_deref())
        );
        let mut answer = self.http.send(Method::POST, &path, Content::Json(&object.body)).await;
        if let Err(refusal) = &answer
            && let Some(fitted) = self.http.fit_refused_pod(object, refusal).await
        {
            answer = self.http.send(Method::POST, &path, Content::Json(&fitted)).await;
        }
        Ok(secret::object(key, answer?.body, &object.body))
    }

    /// Applies our fields of an object, without force. A Secret keeps its
    /// values.
    ///
    /// # Errors
    ///
    /// [`Error::Conflict`] if another manager owns a field with a different
    /// value, [`Error::Stale`] if the object is not as expected.
    pub async fn apply(&self, object: &Object, expect: &Expect) -> Result<Object, Error> {
        let body = match (object.key.kind, expect) {
            (Kind::Secret, Expect::Present { .. }) => {
                let live = self.http.get(&path::object(&object.key)).await.map_err(Error::or_gone)?.body;
                secret::apply_body(object, &live)
            }
            _ => object.body.clone(),
        };
        self.send_apply(&object.key, body, expect).await
    }

    /// Applies our fields of an existing object, and takes the fields in `take`
    /// from the managers named there, both as users write them: `spec.replicas`
    /// and `kubectl`.
    ///
    /// Force takes every conflicting field. So it is only used after a dry-run of
    /// the same body, at the same version of the object, that has no other
    /// conflicts.
    ///
    /// # Errors
    ///
    /// As [`Writer::apply`].
    pub async fn apply_taking(
        &self,
        object: &Object,
        expect: &Expect,
        take: &[Conflict],
    ) -> Result<Object, Error> {
        let Expect::Present { uid, resource_version } = expect else {
            return self.apply(object, expect).await;
        };
        let live = self.http.get(&path::object(&object.key)).await.map_err(Error::or_gone)?.body;
        let version = &live["metadata"]["resourceVersion"];
        if live["metadata"]["uid"] != *uid {
            return Err(Error::Stale(format!("`{}` was recreated", object.key)));
        }
        if resource_version.as_ref().is_some_and(|expected| version != expected.as_str()) {
            return Err(Error::Stale(format!("`{}` was modified", object.key)));
        }
        self.send_taking(&object.key, secret::apply_body(object, &live), take).await
    }

    /// Applies a body that names UID and version, with force only if a dry-run
    /// conflicts in no other fields than these.
    async fn send_taking(&self, key: &ObjectKey, body: Value, take: &[Conflict]) -> Result<Object, Error> {
        let force = match self.http.ask(Method::PATCH, &path::dry_run(key), Content::Apply(&body)).await {
            Ok(_) => "",
            Err(Error::Conflict(conflicts)) if conflicts.iter().all(|one| take.contains(one)) => {
                "&force=true"
            }
            Err(error) => return Err(error),
        };
        let path = format!("{}{force}", path::patch(key));
        let answer = self.http.send(Method::PATCH, &path, Content::Apply(&body)).await?;
        Ok(secret::object(key, answer.body, &body))
    }

    /// Deletes the object with this UID, with its grace period. Does nothing if
    /// it is already deleted, being deleted, or was recreated.
    ///
    /// # Errors
    ///
    /// Those of every request.
    pub async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Error> {
        self.delete_within(key, uid, None).await
    }

    /// The same with a grace period of this many seconds.
    pub(crate) async fn delete_within(
        &self,
        key: &ObjectKey,
        uid: &str,
        seconds: Option<u32>,
    ) -> Result<(), Error> {
        let mut options = json!({ "preconditions": { "uid": uid } });
        seconds.into_iter().for_each(|seconds| options["gracePeriodSeconds"] = json!(seconds));
        match self.send_delete(key, options).await {
            Err(error @ Error::Stale(_)) => match self.find(key).await? {
                Some(live) if live["metadata"]["uid"] == uid => Err(error),
                _ => Ok(()),
            },
            deleted => deleted,
        }
    }

    /// Deletes the object only if it has not changed since it was read, and what
    /// it owns after it. Does nothing if it is already deleted.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn delete_as_read(&self, object: &Object) -> Result<(), Error> {
        let preconditions = json!({ "uid": object.uid(), "resourceVersion": object.resource_version() });
        let options = json!({ "preconditions": preconditions, "propagationPolicy": "Background" });
        self.send_delete(&object.key, options).await
    }

    /// Deletes the object with this UID and version, but not what it owns: a
    /// StatefulSet without its pods. Does nothing if it is already deleted.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Error> {
        let preconditions = json!({ "uid": uid, "resourceVersion": version });
        self.send_delete(key, json!({ "preconditions": preconditions, "propagationPolicy": "Orphan" })).await
    }

    async fn send_delete(&self, key: &ObjectKey, mut options: Value) -> Result<(), Error> {
        (options["apiVersion"], options["kind"]) = (json!("v1"), json!("DeleteOptions"));
        match self.http.send(Method::DELETE, &path::object(key), Content::Json(&options)).await {
            Ok(_) | Err(Error::NotFound(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Requests a larger volume for the claim with this UID and version. This is
    /// not an apply, because the next apply of the claim's annotation would drop
    /// the size.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn grow(&self, key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> Result<(), Error> {
        let body = json!({
            "metadata": { "uid": uid, "resourceVersion": version },
            "spec": { "resources": { "requests": { "storage": size } } },
        });
        let grown = self.http.send(Method::PATCH, &path::patch(key), Content::Merge(&body)).await;
        grown.map(drop).map_err(Error::or_gone)
    }

    /// Sets annotations on the object with this UID. This is not an apply, because the next apply
    /// would have to repeat them, and would conflict with a value that others have set.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated.
    pub async fn annotate(
        &self,
        key: &ObjectKey,
        uid: &str,
        annotations: &BTreeMap<String, String>,
    ) -> Result<(), Error> {
        self.patch_metadata(key, uid, json!({ "annotations": annotations })).await
    }

    /// The same with any merge patch for the object's metadata.
    pub(crate) async fn patch_metadata(
        &self,
        key: &ObjectKey,
        uid: &str,
        mut patch: Value,
    ) -> Result<(), Error> {
        patch["uid"] = json!(uid);
        let body = json!({ "metadata": patch });
        let annotated = self.http.send(Method::PATCH, &path::patch(key), Content::Merge(&body)).await;
        annotated.map(drop).map_err(Error::or_gone)
    }

    /// Makes sure that a Secret exists: the one with this UID, or a new one
    /// without values if there is no UID.
    ///
    /// An apply creates a missing object and changes an existing one, and no
    /// precondition can require that it does not exist. So values are only
    /// applied to a Secret that was seen before.
    ///
    /// # Errors
    ///
    /// [`Error::AlreadyExists`] or [`Error::Stale`] if it is not as expected.
    pub async fn claim_secret(&self, object: &Object, uid: Option<&str>) -> Result<Claimed, Error> {
        let key = &object.key;
        let body = match uid {
            Some(_) => self.http.get(&path::object(key)).await.map_err(Error::or_gone)?.body,
            None => {
                let path = path::collection(key.kind, key.namespace.as_deref());
                let path = format!("{path}?fieldManager={FIELD_MANAGER}");
                self.http.send(Method::POST, &path, Content::Json(&bare(object))).await?.body
            }
        };
        let text = |field: &str| body["metadata"][field].as_str().unwrap_or_default().to_owned();
        if uid.is_some_and(|uid| uid != text("uid")) {
            return Err(Error::Stale(format!("`{key}` was recreated")));
        }
        let holds_a_certificate = secret::values(&body).contains_key("tls.crt");
        Ok(Claimed { uid: text("uid"), resource_version: text("resourceVersion"), holds_a_certificate })
    }

    /// Applies these values to a Secret that was claimed, and takes the fields in
    /// `take` like [`Writer::apply_taking`].
    ///
    /// # Errors
    ///
    /// As [`Writer::apply`].
    pub async fn put_secret(
        &self,
        object: &Object,
        mut values: BTreeMap<String, Vec<u8>>,
        claimed: &Claimed,
        take: &[Conflict],
    ) -> Result<Object, Error> {
        if crate::value::binding::copy_of(object).as_ref() == Some(&object.key) {
            // An application reads its address and password from this very Secret.
            values = secret::values(&self.find(&object.key).await?.unwrap_or_default())
                .into_iter()
                .chain(values)
                .collect();
        }
        let mut body = object.body.clone();
        body["data"] = secret::encoded(values);
        if !take.is_empty() {
            body["metadata"]["uid"] = json!(claimed.uid);
            body["metadata"]["resourceVersion"] = json!(claimed.resource_version);
            return self.send_taking(&object.key, body, take).await;
        }
        let expect = Expect::Present {
            uid: claimed.uid.clone(),
            resource_version: Some(claimed.resource_version.clone()),
        };
        self.send_apply(&object.key, body, &expect).await
    }

    /// The certificate and key in an authority's Secret.
    pub async fn pair(&self, key: &ObjectKey) -> Lookup<Credentials> {
        match self.http.get(&path::object(key)).await {
            Ok(answer) => match secret::authority(&answer.body) {
                Some(found) => Lookup::Found(found),
                None => Lookup::Failed(format!("`{key}` does not contain a certificate and its key")),
            },
            Err(Error::NotFound(_)) => Lookup::Absent,
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn send_apply(&self, key: &ObjectKey, mut body: Value, expect: &Expect) -> Result<Object, Error> {
        match expect {
            // No precondition can require that an object does not exist. So we
            // check first, and see afterwards whether it was created in the
            // meantime. Nothing is lost then: without force, foreign fields are a
            // conflict.
            Expect::Absent => {
                if self.find(key).await?.is_some() {
                    return Err(Error::AlreadyExists(format!("`{key}` already exists")));
                }
            }
            Expect::Present { uid, resource_version } => {
                body["metadata"]["uid"] = json!(uid);
                if let Some(version) = resource_version {
                    body["metadata"]["resourceVersion"] = json!(version);
                }
            }
        }
        let answer = self.http.send(Method::PATCH, &path::patch(key), Content::Apply(&body)).await?;
        if *expect == Expect::Absent && answer.code != 201 {
            return Err(Error::Stale(format!(
                "`{key}` was created by another tool or user at the same time"
            )));
        }
        Ok(secret::object(key, answer.body, &body))
    }

    pub(super) async fn find(&self, key: &ObjectKey) -> Result<Option<Value>, Error> {
        self.http.find(&path::object(key)).await
    }
}

/// A Secret with nothing but the labels that identify it: a later apply cannot
/// remove what was set at creation.
fn bare(object: &Object) -> Value {
    let labels = [STACK_LABEL, MANAGED_BY].map(|label| (label, object.label(label)));
    json!({
        "apiVersion": object.key.kind.api_version(),
        "kind": object.key.kind.to_string(),
        "metadata": {
            "name": object.key.name,
            "namespace": object.key.namespace,
            "labels": labels.into_iter().collect::<BTreeMap<_, _>>(),
        },
        "type": object.body["type"],
    })
}
