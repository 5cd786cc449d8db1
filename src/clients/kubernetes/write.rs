//! Creates, applies, patches and deletes objects. Only [`Writer::apply_taking`] and [`Writer::put_secret`] force an
//! apply, and only for fields that the user has named.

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
        revocation::RECORD_KEY,
    },
    world::observed::{Conflict, Lookup},
};

/// An existing Secret that values can be written to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claimed {
    uid: String,
    resource_version: String,
    /// Whether the Secret already contains `tls.crt`.
    pub holds_a_certificate: bool,
    /// The record of client certificates, which has to survive when the CA in this Secret is renewed or rotated.
    client_record: Option<Vec<u8>>,
}

/// The precondition for writing an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expect {
    /// The object must not exist.
    Absent,
    /// The object must be the one that was read earlier.
    Present {
        /// The object's UID. It stops an apply from recreating a deleted object, which a resource version would not
        /// do.
        uid: String,
        /// The object's resource version, if the object must also be unchanged.
        resource_version: Option<String>,
    },
}

impl Writer {
    /// Creates an object.
    ///
    /// # Errors
    ///
    /// [`Error::AlreadyExists`] if the object exists, or any other request error.
    pub async fn create(&self, object: &Object) -> Result<Object, Error> {
        let key = &object.key;
        let path = format!(
            "{}?fieldManager={FIELD_MANAGER}&fieldValidation=Strict",
            path::collection(key.kind, key.namespace.as_deref())
        );
        let mut response = self.http.send(Method::POST, &path, Content::Json(&object.body)).await;
        if let Err(refusal) = &response
            && let Some(fitted) = self.http.fit_rejected_pod_to_limit_ranges(object, refusal).await
        {
            response = self.http.send(Method::POST, &path, Content::Json(&fitted)).await;
        }
        Ok(secret::object(key, response?.body, &object.body))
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
                let live = self.get_existing(&object.key).await?;
                secret::apply_body(object, &live)
            }
            _ => object.body.clone(),
        };
        self.send_apply(&object.key, body, expect).await
    }

    /// Applies our fields of an existing object, and takes the fields in `take` from their managers. Fields and
    /// managers use the notation that users type, for example `spec.replicas` and `kubectl`.
    ///
    /// A forced apply takes every conflicting field. It is therefore only sent after a dry run, with the same body
    /// and resource version, has shown that there are no other conflicts.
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
        let live = self.get_existing(&object.key).await?;
        let version = &live["metadata"]["resourceVersion"];
        if live["metadata"]["uid"] != *uid {
            return Err(Error::Stale(format!("`{}` was recreated", object.key)));
        }
        if resource_version.as_ref().is_some_and(|expected| version != expected.as_str()) {
            return Err(Error::Stale(format!("`{}` was modified", object.key)));
        }
        self.apply_with_allowed_conflicts(&object.key, secret::apply_body(object, &live), take).await
    }

    /// Applies `body`, which must include the UID and resource version. Forces the apply only if a dry run reports
    /// conflicts and all of them are in `take`.
    async fn apply_with_allowed_conflicts(
        &self,
        key: &ObjectKey,
        body: Value,
        take: &[Conflict],
    ) -> Result<Object, Error> {
        let force = match self.http.ask(Method::PATCH, &path::dry_run(key), Content::Apply(&body)).await {
            Ok(_) => "",
            Err(Error::Conflict(conflicts)) if conflicts.iter().all(|conflict| take.contains(conflict)) => {
                "&force=true"
            }
            Err(error) => return Err(error),
        };
        let path = format!("{}{force}", path::patch(key));
        let response = self.http.send(Method::PATCH, &path, Content::Apply(&body)).await?;
        Ok(secret::object(key, response.body, &body))
    }

    /// Deletes the object with this UID, using the object's own grace period. Does nothing if it is already
    /// deleted, being deleted, or was recreated.
    pub async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Error> {
        self.delete_with_grace_period(key, uid, None).await
    }

    /// Like [`Writer::delete`], but `seconds` overrides the object's grace period.
    pub(crate) async fn delete_with_grace_period(
        &self,
        key: &ObjectKey,
        uid: &str,
        seconds: Option<u32>,
    ) -> Result<(), Error> {
        let mut options = json!({ "preconditions": { "uid": uid } });
        if let Some(seconds) = seconds {
            options["gracePeriodSeconds"] = json!(seconds);
        }
        match self.send_delete(key, options).await {
            Err(error @ Error::Stale(_)) => match self.get_if_exists(key).await? {
                Some(live) if live["metadata"]["uid"] == uid => Err(error),
                _ => Ok(()),
            },
            deleted => deleted,
        }
    }

    /// Deletes the object only if it has not changed since it was read. Its dependents are deleted in the
    /// background. Does nothing if the object is already deleted.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn delete_as_read(&self, object: &Object) -> Result<(), Error> {
        let preconditions = json!({ "uid": object.uid(), "resourceVersion": object.resource_version() });
        let options = json!({ "preconditions": preconditions, "propagationPolicy": "Background" });
        self.send_delete(&object.key, options).await
    }

    /// Deletes the object with this UID and version but keeps its dependents, such as a StatefulSet's pods. Does
    /// nothing if the object is already deleted.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Error> {
        let preconditions = json!({ "uid": uid, "resourceVersion": version });
        self.send_delete(key, json!({ "preconditions": preconditions, "propagationPolicy": "Orphan" })).await
    }

    async fn send_delete(&self, key: &ObjectKey, mut options: Value) -> Result<(), Error> {
        options["apiVersion"] = json!("v1");
        options["kind"] = json!("DeleteOptions");
        match self.http.send(Method::DELETE, &path::object(key), Content::Json(&options)).await {
            Ok(_) | Err(Error::NotFound(_)) => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Requests more storage for the PVC with this UID and version. Uses a merge patch. If we applied the size
    /// instead, our next apply of the PVC's annotations would remove it.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified.
    pub async fn grow(&self, key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> Result<(), Error> {
        let body = json!({
            "metadata": { "uid": uid, "resourceVersion": version },
            "spec": { "resources": { "requests": { "storage": size } } },
        });
        self.merge_into_existing(key, &body).await
    }

    /// Sets annotations on the object with this UID. Uses a merge patch. With server-side apply, every later apply
    /// would have to repeat the annotations, and would conflict if another manager had changed them.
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

    /// Sends a merge patch for the metadata of the object with this UID.
    pub(crate) async fn patch_metadata(
        &self,
        key: &ObjectKey,
        uid: &str,
        mut patch: Value,
    ) -> Result<(), Error> {
        patch["uid"] = json!(uid);
        self.merge_into_existing(key, &json!({ "metadata": patch })).await
    }

    /// Checks that the Secret with this UID still exists, or creates an empty Secret if `uid` is `None`.
    ///
    /// Server-side apply has no "must not exist" precondition, so it could modify a Secret that someone else has
    /// just created. We therefore only apply values to a Secret that we have already read or created.
    ///
    /// # Errors
    ///
    /// [`Error::AlreadyExists`] or [`Error::Stale`] if it is not as expected.
    pub async fn claim_secret(&self, object: &Object, uid: Option<&str>) -> Result<Claimed, Error> {
        let key = &object.key;
        let body = match uid {
            Some(_) => self.get_existing(key).await?,
            None => {
                let path = path::collection(key.kind, key.namespace.as_deref());
                let path = format!("{path}?fieldManager={FIELD_MANAGER}");
                self.http.send(Method::POST, &path, Content::Json(&empty_secret(object))).await?.body
            }
        };
        let text = |field: &str| body["metadata"][field].as_str().unwrap_or_default().to_owned();
        if uid.is_some_and(|uid| uid != text("uid")) {
            return Err(Error::Stale(format!("`{key}` was recreated")));
        }
        let mut values = secret::decode_data(&body);
        Ok(Claimed {
            uid: text("uid"),
            resource_version: text("resourceVersion"),
            holds_a_certificate: values.contains_key("tls.crt"),
            client_record: values.remove(RECORD_KEY),
        })
    }

    /// Writes `values` to a Secret that [`Writer::claim_secret`] has checked or created. Takes the fields in
    /// `take`, as [`Writer::apply_taking`] does.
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
        if crate::value::binding::secret_copy_key_from_annotation(object).as_ref() == Some(&object.key) {
            // This Secret also holds the address and password that an application reads, so keep its other keys.
            values = secret::decode_data(&self.get_if_exists(&object.key).await?.unwrap_or_default())
                .into_iter()
                .chain(values)
                .collect();
        }
        values.extend(claimed.client_record.clone().map(|record| (RECORD_KEY.to_owned(), record)));
        let mut body = object.body.clone();
        body["data"] = secret::encode_data(values);
        if !take.is_empty() {
            body["metadata"]["uid"] = json!(claimed.uid);
            body["metadata"]["resourceVersion"] = json!(claimed.resource_version);
            return self.apply_with_allowed_conflicts(&object.key, body, take).await;
        }
        let expect = Expect::Present {
            uid: claimed.uid.clone(),
            resource_version: Some(claimed.resource_version.clone()),
        };
        self.send_apply(&object.key, body, &expect).await
    }

    /// Reads the certificate and key from a CA's Secret.
    pub async fn pair(&self, key: &ObjectKey) -> Lookup<Credentials> {
        match self.http.get(&path::object(key)).await {
            Ok(body) => match secret::ca_credentials(&body) {
                Some(found) => Lookup::Found(found),
                None => Lookup::Failed(format!("`{key}` does not contain a certificate and its key")),
            },
            Err(Error::NotFound(_)) => Lookup::Absent,
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn send_apply(&self, key: &ObjectKey, mut body: Value, expect: &Expect) -> Result<Object, Error> {
        match expect {
            // No precondition can require that an object does not exist. So we check first, and use the status code
            // to detect a concurrent creation. That race overwrites nothing, because an apply without force
            // conflicts with foreign fields.
            Expect::Absent => {
                if self.get_if_exists(key).await?.is_some() {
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
        let response = self.http.send(Method::PATCH, &path::patch(key), Content::Apply(&body)).await?;
        if *expect == Expect::Absent && response.code != 201 {
            return Err(Error::Stale(format!(
                "`{key}` was created by another tool or user at the same time"
            )));
        }
        Ok(secret::object(key, response.body, &body))
    }

    pub(super) async fn get_if_exists(&self, key: &ObjectKey) -> Result<Option<Value>, Error> {
        self.http.get_if_exists(&path::object(key)).await
    }

    /// Reads an object that we have seen before. Fails with [`Error::Stale`] if the object was deleted.
    pub(super) async fn get_existing(&self, key: &ObjectKey) -> Result<Value, Error> {
        self.http.get(&path::object(key)).await.map_err(Error::stale_if_not_found)
    }

    /// Sends a merge patch for an object that we have seen before. Fails with [`Error::Stale`] if it was deleted.
    pub(super) async fn merge_into_existing(&self, key: &ObjectKey, patch: &Value) -> Result<(), Error> {
        let patched = self.http.send(Method::PATCH, &path::patch(key), Content::Merge(patch)).await;
        patched.map(drop).map_err(Error::stale_if_not_found)
    }
}

/// Builds an empty Secret with only its identifying labels, because a later apply cannot remove fields that were
/// set at creation.
fn empty_secret(object: &Object) -> Value {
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
