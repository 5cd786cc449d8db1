//! Reads and writes the Secrets that applications mount. If a copied Secret already exists, `get` and `patch`
//! permissions on its name are enough.

use std::collections::BTreeMap;

use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, Writer, content::Content, path, request::Http, secret};
use crate::{
    clients::pki,
    desired::{FIELD_MANAGER, STACK_LABEL, protected},
    value::{
        binding::{Binding, Binds, Bound, COPY_OF, FULL_HOST, FULL_URI, OF_CERTIFICATE},
        object::{Kind, ObjectKey},
    },
    world::observed::Password,
};

type Values = BTreeMap<String, Vec<u8>>;

impl Reader {
    /// Compares a binding Secret with its desired contents. For a copied Secret, also dry-runs a write.
    pub(crate) async fn inspect_binding(&self, binding: &Binding) -> Result<Bound, Error> {
        let key = &binding.object.key;
        let read = |key| async move { Ok(self.get(key).await?.unwrap_or_default()) };
        let (found, wanted) = read_found_and_desired(binding, read).await?;
        let mut bound = compare_binding_secret(binding, &found, &wanted);
        if binding.targets_secret_copy() {
            // The plan is not approved yet, so the dry run sends empty values instead of secrets.
            let mut body = binding.object.body.clone();
            body["data"] = json!({ "tls.crt": "", "tls.key": "" });
            match self
                .http
                .ask(Method::PATCH, &format!("{}&force=true", path::dry_run(key)), Content::Apply(&body))
                .await
            {
                Err(error) if error.is_fatal() => return Err(error),
                result => bound.refusal = result.err().map(|error| error.to_string()),
            }
        }
        Ok(bound)
    }
}

/// The outcome of writing a binding's Secret.
#[must_use]
pub(crate) enum BindingOutcome {
    /// The Secret was written, or no write was needed.
    Done,
    /// We refused to write, for this reason.
    Refused(String),
}

impl Writer {
    /// Performs the write that `binds` selects.
    pub(crate) async fn write_binding(
        &self,
        binding: &Binding,
        binds: Binds,
    ) -> Result<BindingOutcome, Error> {
        let key = &binding.object.key;
        let read = |key| get_or_null(&self.http, key);
        let (found, mut wanted) = read_found_and_desired(binding, read).await?;
        let bound = compare_binding_secret(binding, &found, &wanted);
        let mut body = binding.object.body.clone();
        if bound.has_password && (binds == Binds::Renewal || !wanted.contains_key("password")) {
            wanted.extend(secret::decode_data(&found).remove_entry("password"));
        }
        let mut needed = OF_CERTIFICATE.into_iter().chain(binding.password.as_ref().map(|_| "password"));
        match binds {
            Binds::Password => {
                let existing_password =
                    if bound.has_password { secret::decode_data(&found).remove("password") } else { None };
                return self.store_password(binding, existing_password).await;
            }
            Binds::Nothing if !bound.is_ours => return Ok(BindingOutcome::Done),
            Binds::Nothing => body["metadata"] = json!({ "name": key.name }),
            _ if bound.is_taken => {
                return Ok(BindingOutcome::Refused(format!(
                    "`{key}` now contains data that does not belong to this stack"
                )));
            }
            _ if !needed.all(|name| wanted.contains_key(name)) => {
                return Ok(BindingOutcome::Refused(format!(
                    "the certificate or the password for `{key}` is gone"
                )));
            }
            Binds::Values | Binds::Renewal => body["data"] = secret::encode_data(wanted),
        }
        // Force the apply to overwrite manual edits. The resource version makes the apply fail if the Secret has
        // changed since we checked it.
        let mut path = path::patch(key);
        if bound.exists {
            body["metadata"]["resourceVersion"] = found["metadata"]["resourceVersion"].clone();
            path.push_str("&force=true");
        }
        self.http.send(Method::PATCH, &path, Content::Apply(&body)).await.map(|_| BindingOutcome::Done)
    }

    /// Creates the password Secret if it is missing. The Secret is never updated, because a new resource version is
    /// taken to mean a new password.
    async fn store_password(
        &self,
        binding: &Binding,
        existing_password: Option<Vec<u8>>,
    ) -> Result<BindingOutcome, Error> {
        let Some((key, password)) =
            binding.password.as_ref().zip(existing_password.or_else(pki::generate_password))
        else {
            return Ok(BindingOutcome::Refused("no password could be generated".to_owned()));
        };
        let mut metadata = json!({ "name": key.name, "annotations": protected(BTreeMap::new()) });
        metadata["labels"] = get_or_null(&self.http, &binding.original).await?["metadata"]["labels"].take();
        let data = secret::encode_data([("password".to_owned(), password)].into());
        let body = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data });
        let path = format!(
            "{}?fieldManager={FIELD_MANAGER}",
            path::collection(Kind::Secret, key.namespace.as_deref())
        );
        match self.http.send(Method::POST, &path, Content::Json(&body)).await {
            Ok(_) | Err(Error::AlreadyExists(_)) => Ok(BindingOutcome::Done),
            Err(error) => Err(error),
        }
    }
}

/// Reads an object. Returns `Value::Null` if it does not exist.
async fn get_or_null(http: &Http, key: &ObjectKey) -> Result<Value, Error> {
    Ok(http.get_if_exists(&path::object(key)).await?.unwrap_or_default())
}

/// Returns the binding's live Secret, and the data that it should have. Only the required keys are taken from the source
/// Secrets. `read` returns `Value::Null` for a Secret that does not exist.
async fn read_found_and_desired<'a, Reading: Future<Output = Result<Value, Error>>>(
    binding: &'a Binding,
    read: impl Fn(&'a ObjectKey) -> Reading,
) -> Result<(Value, Values), Error> {
    let (found, original) = futures::try_join!(read(&binding.object.key), read(&binding.original))?;
    let mut all = secret::decode_data(&original);
    all.retain(|name, _| OF_CERTIFICATE.contains(&name.as_str()));
    if let Some(key) = &binding.password {
        let password = secret::decode_data(&read(key).await?).remove_entry("password");
        all.extend(password.filter(|(_, value)| (1..=Password::LONGEST).contains(&value.len())));
    }
    all.extend(binding.values.iter().map(|(name, value)| (name.clone(), value.clone().into_bytes())));
    Ok((found, all))
}

fn compare_binding_secret(binding: &Binding, found: &Value, wanted: &Values) -> Bound {
    let live_values = secret::decode_data(found);
    let metadata = &found["metadata"];
    let wanted_metadata = &binding.object.body["metadata"];
    let (field, owner_key) =
        if binding.targets_secret_copy() { ("annotations", COPY_OF) } else { ("labels", STACK_LABEL) };
    let is_ours = metadata[field][owner_key] == wanted_metadata[field][owner_key];
    let has_all = |field: &str| {
        wanted_metadata[field]
            .as_object()
            .into_iter()
            .flatten()
            .all(|(name, value)| metadata[field][name] == *value)
    };
    // Earlier releases did not write `FULL_HOST` and `FULL_URI`. Adding them can wait for the next write.
    let is_as_wanted = |(name, value): (&String, &Vec<u8>)| {
        live_values.get(name).map_or([FULL_HOST, FULL_URI].contains(&name.as_str()), |found| found == value)
    };
    Bound {
        exists: !found.is_null(),
        is_ours,
        is_taken: !is_ours && !live_values.is_empty(),
        other_stack: metadata["annotations"][COPY_OF].as_str().filter(|_| !is_ours).map(str::to_owned),
        is_current: has_all("labels") && has_all("annotations") && wanted.iter().all(is_as_wanted),
        has_password: is_ours
            && live_values.contains_key("password")
            && live_values.get("username") == wanted.get("username"),
        signed_by: secret::facts(found).certificate.and_then(|facts| facts.ok()?.signed_by),
        refusal: None,
    }
}
