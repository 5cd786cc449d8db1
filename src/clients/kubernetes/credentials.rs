//! Reads the stack's credentials from their Secrets.

use serde_json::Value;

use super::{Error, Reader, secret};
use crate::{
    desired::Names,
    value::{
        certificate::Credentials,
        object::{Kind, ObjectKey},
    },
    world::observed::Lookup,
};

impl Reader {
    /// Reads the operator's credentials.
    pub async fn credentials(&self, names: &Names) -> Lookup<Credentials> {
        self.credentials_in(names, &names.operator_secret()).await
    }

    /// Reads the password of `root`, if the stack file says where it is.
    ///
    /// # Errors
    ///
    /// If the Secret cannot be read or does not contain the password.
    pub async fn root_password(&self, names: &Names) -> Result<Option<String>, String> {
        let Some((secret, key)) = names.root_password() else { return Ok(None) };
        let body = self.get(&secret).await.map_err(|error| error.to_string())?;
        let mut values = secret::decode_data(&body.ok_or_else(|| format!("`{secret}` does not exist"))?);
        let password = values.remove(key).and_then(|value| String::from_utf8(value).ok());
        password.map(Some).ok_or_else(|| format!("`{secret}` has no password under the key `{key}`"))
    }

    /// Reads the credentials in a Secret.
    pub async fn credentials_in(&self, names: &Names, key: &ObjectKey) -> Lookup<Credentials> {
        match self.read_certificate_secret(names, key).await {
            Ok(Some(body)) => match secret::credentials(&body) {
                Some(found) => Lookup::Found(found),
                None => Lookup::Failed(format!(
                    "`{key}` must contain a CA bundle, a certificate and its private key{}",
                    self.describe_key_mismatch(names, key).await.unwrap_or_default()
                )),
            },
            Ok(None) => Lookup::Absent,
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn read_secret(&self, names: &Names, name: &str) -> Result<Option<Value>, Error> {
        self.get(&ObjectKey::new(Kind::Secret, &names.namespace, name)).await
    }

    /// Builds an error suffix that lists the expected and actual keys of a `tls.existing` Secret.
    async fn describe_key_mismatch(&self, names: &Names, key: &ObjectKey) -> Option<String> {
        let provided = names.provided().get(key).copied()?;
        let actual_keys = Vec::from_iter(
            secret::decode_data(&self.read_secret(names, &provided.secret).await.ok()??).into_keys(),
        );
        let table = if names.existing.client.as_ref() == Some(provided) { "keys" } else { "operator_keys" };
        Some(format!(
            " under {}, but its keys are {}. Set the correct key names in `tls.existing.{table}`",
            provided.keys[usize::from(provided.trust.is_some())..].join(", "),
            actual_keys.join(", ")
        ))
    }

    /// Reads a certificate's Secret. A `tls.existing` Secret is converted to the layout of our own Secrets.
    pub(super) async fn read_certificate_secret(
        &self,
        names: &Names,
        key: &ObjectKey,
    ) -> Result<Option<Value>, Error> {
        let Some(provided) = names.provided().get(key).copied() else { return self.get(key).await };
        let Some(provided_secret) = &self.read_secret(names, &provided.secret).await? else {
            return Ok(None);
        };
        let trust = match &provided.trust {
            Some(trust) => self.get(&ObjectKey::new(trust.kind, &names.namespace, &trust.name)).await?,
            None => None,
        };
        // If the configured trust bundle is missing, report no CAs instead of using those in the Secret.
        let trust = trust.or_else(|| provided.trust.as_ref().map(|_| Value::Null));
        Ok(Some(secret::to_standard_layout(provided_secret, &provided.keys, trust.as_ref())))
    }
}
