//! Reads and writes the journal, and reads the stack's credentials. The journal is JSON in a ConfigMap, and is only
//! replaced if it has not changed since it was read.
//!
//! The format version has its own ConfigMap key, outside the JSON. Older releases reject unknown JSON fields but
//! ignore unknown ConfigMap keys, so they can still share a stack with this release.

use std::collections::BTreeMap;

use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, Writer, audit, content::Content, path, secret};
use crate::{
    desired::{FIELD_MANAGER, MANAGED_BY, Names, STACK_LABEL, protected},
    value::{
        certificate::Credentials,
        object::{Kind, ObjectKey},
    },
    world::observed::{
        Journal, Lookup,
        journal::{
            EIGHTH_FORMAT, FIFTH_FORMAT, FIRST_FORMAT, FORMAT_VERSION, FOURTH_FORMAT, SECOND_FORMAT,
            SEVENTH_FORMAT, SIXTH_FORMAT, THIRD_FORMAT,
        },
    },
};

/// The ConfigMap's key for [`Journal::accounts`]. Earlier releases ignore it, and drop it when they write.
const ACCOUNTS: &str = "accounts.v1";

/// The formats that this release can read. A journal without a format version is in the first format.
const KNOWN_FORMATS: [&str; 9] = [
    FIRST_FORMAT,
    SECOND_FORMAT,
    THIRD_FORMAT,
    FOURTH_FORMAT,
    FIFTH_FORMAT,
    SIXTH_FORMAT,
    SEVENTH_FORMAT,
    EIGHTH_FORMAT,
    FORMAT_VERSION,
];

/// The ConfigMap's key for the last run's `settings_before`. Earlier releases ignore it, and drop it when they write.
const SETTINGS_BEFORE: &str = "settings_before.v1";

/// The version of the journal's ConfigMap that was read or written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    resource_version: String,
    /// The ConfigMap's UID, which identifies the install.
    pub(crate) uid: String,
}

impl Reader {
    /// Reads the journal.
    ///
    /// # Errors
    ///
    /// [`Error::NewerJournal`], or a [fatal](Error::is_fatal) error.
    pub async fn journal(&self, names: &Names) -> Result<Lookup<(Journal, Version)>, Error> {
        self.read_journal_at(&names.journal()).await
    }

    /// Lists stacks as `(namespace, name)`. `None` searches all namespaces.
    pub(crate) async fn list_stacks(&self, namespace: Option<&str>) -> Result<Vec<(String, String)>, Error> {
        let path = format!("{}?labelSelector={STACK_LABEL}", path::collection(Kind::ConfigMap, namespace));
        let stack_of_journal = |item: Value| {
            let text = |pointer: &str| item.pointer(pointer)?.as_str();
            let namespace = text("/metadata/namespace")?;
            let stack = item["metadata"]["labels"][STACK_LABEL].as_str()?;
            let is_journal = text("/metadata/name")? == Names::journal_of(namespace, stack).name;
            is_journal.then(|| (namespace.to_owned(), stack.to_owned()))
        };
        self.http.list_all_pages(&path, Content::Metadata, stack_of_journal).await
    }

    /// Reads the journal in this ConfigMap.
    pub(crate) async fn read_journal_at(&self, key: &ObjectKey) -> Result<Lookup<(Journal, Version)>, Error> {
        Ok(match self.get(key).await {
            Ok(Some(body)) => {
                require_known_format(key, &body)?;
                parse_journal(&body).map_or_else(
                    |reason| Lookup::Failed(describe_invalid_journal(key, &reason)),
                    Lookup::Found,
                )
            }
            Ok(None) => Lookup::Absent,
            Err(error) if error.is_fatal() => return Err(error),
            Err(error) => Lookup::Failed(error.to_string()),
        })
    }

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

impl Writer {
    /// Fails if a newer version of the tool has written the journal. Other problems with the journal are reported
    /// by the code that reads its contents.
    pub(super) async fn require_known_journal_format(&self, names: &Names) -> Result<(), Error> {
        match self.http.get(&path::object(&names.journal())).await {
            Ok(response) => require_known_format(&names.journal(), &response.body),
            Err(error) if error.is_fatal() => Err(error),
            Err(_) => Ok(()),
        }
    }

    /// Writes the journal: creates it if `read` is `None`, or else replaces the
    /// version that was read.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] or [`Error::AlreadyExists`] if another run has written
    /// it, or if it was deleted.
    pub async fn write_journal(
        &self,
        names: &Names,
        journal: &Journal,
        read: Option<&Version>,
    ) -> Result<Version, Error> {
        let key = names.journal();
        let stored = audit::move_into_summaries(journal.clone());
        let text = serde_json::to_string(&stored).map_err(|error| Error::Server(error.to_string()))?;
        let mut body = json!({
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": { "name": key.name, "namespace": key.namespace, "labels": {
                STACK_LABEL: names.stack,
                MANAGED_BY: FIELD_MANAGER,
            }, "annotations": protected(BTreeMap::new()) },
            "data": { "format_version": journal.format(), "journal": text },
        });
        if !journal.accounts.is_empty() {
            body["data"][ACCOUNTS] = json!(json!(journal.accounts).to_string());
        }
        if let Some(settings) = journal.run.as_ref().and_then(|run| run.settings_before.as_ref()) {
            body["data"][SETTINGS_BEFORE] = json!(json!(settings).to_string());
        }
        let response = match read {
            None => {
                let path = path::collection(Kind::ConfigMap, key.namespace.as_deref());
                self.http.send(Method::POST, &path, Content::Json(&body)).await?
            }
            Some(version) => {
                body["metadata"]["resourceVersion"] = json!(version.resource_version);
                self.http
                    .send(Method::PUT, &path::object(&key), Content::Json(&body))
                    .await
                    .map_err(Error::stale_if_not_found)?
            }
        };
        Ok(parse_version(&response.body))
    }
}

fn require_known_format(key: &ObjectKey, body: &Value) -> Result<(), Error> {
    match body.pointer("/data/format_version").and_then(Value::as_str) {
        Some(format) if !KNOWN_FORMATS.contains(&format) => {
            Err(Error::NewerJournal { journal: key.clone(), format: format.to_owned() })
        }
        _ => Ok(()),
    }
}

/// Describes a corrupt journal. The message suggests deleting the journal. The next apply then creates a new
/// journal from the members that respond.
fn describe_invalid_journal(key: &ObjectKey, reason: &str) -> String {
    format!(
        "`{key}` is not a valid journal: {reason}. If it cannot be repaired and all members are running, \
         delete that ConfigMap. The next apply records the members again in a new journal. The history of \
         past runs will be lost, and `--restore previous` will no longer work"
    )
}

fn parse_version(body: &Value) -> Version {
    let metadata = |field: &str| body["metadata"][field].as_str().unwrap_or_default().to_owned();
    Version { resource_version: metadata("resourceVersion"), uid: metadata("uid") }
}

fn parse_journal(body: &Value) -> Result<(Journal, Version), String> {
    let text = body.pointer("/data/journal").and_then(Value::as_str).ok_or("it has no key `journal`")?;
    let mut journal: Journal = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if let Some(accounts) = body["data"][ACCOUNTS].as_str() {
        journal.accounts = serde_json::from_str(accounts).map_err(|error| error.to_string())?;
    }
    if let Some((run, settings)) = journal.run.as_mut().zip(body["data"][SETTINGS_BEFORE].as_str()) {
        run.settings_before = Some(serde_json::from_str(settings).map_err(|error| error.to_string())?);
    }
    Ok((audit::move_out_of_summaries(journal), parse_version(body)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_in_format_1_are_read_from_beside_the_journal() {
        let accounts = include_str!("../../../tests/fixtures/journals/accounts.v1.json");
        let journal = include_str!("../../../tests/fixtures/journals/1.8.json");
        let body = json!({ "data": { "journal": journal, "accounts.v1": accounts } });
        let read = parse_journal(&body).unwrap().0.accounts;
        assert_eq!(json!(read), serde_json::from_str::<Value>(accounts).unwrap());
    }

    #[test]
    fn earlier_settings_in_format_1_are_read_from_beside_the_journal() {
        let settings = include_str!("../../../tests/fixtures/journals/settings_before.v1.json");
        let journal = include_str!("../../../tests/fixtures/journals/1.8.json");
        let body = json!({ "data": { "journal": journal, "settings_before.v1": settings } });
        let read = parse_journal(&body).unwrap().0.run.unwrap().settings_before;
        assert_eq!(json!(read), serde_json::from_str::<Value>(settings).unwrap());
    }
}
