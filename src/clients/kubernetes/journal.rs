//! Reads and writes the journal's ConfigMap. It is only replaced if it has not changed since it was read.

use std::collections::BTreeMap;

use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, Writer, content::Content, parse::metadata_field, path};
use crate::{
    desired::{FIELD_MANAGER, MANAGED_BY, Names, STACK_LABEL, protected},
    value::object::{Kind, ObjectKey},
    world::observed::{Journal, Lookup, journal::Unreadable},
};

/// The version of the journal's ConfigMap that was read or written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Version {
    resource_version: String,
    /// The ConfigMap's UID, which identifies the install.
    pub(crate) uid: String,
    /// Whether the journal has the current format.
    pub(crate) is_migrated: bool,
}

impl Reader {
    /// Reads the journal, without the records that earlier formats kept on other objects.
    ///
    /// # Errors
    ///
    /// [`Error::NewerJournal`], or a [fatal](Error::is_fatal) error.
    pub async fn journal(&self, names: &Names) -> Result<Lookup<(Journal, Version)>, Error> {
        self.read_journal_at(&names.journal()).await
    }

    /// Reads the journal, with everything that a run has to write back.
    ///
    /// # Errors
    ///
    /// As [`Reader::journal`], or any error from reading the objects that a migration needs.
    pub async fn whole_journal(&self, names: &Names) -> Result<Lookup<(Journal, Version)>, Error> {
        let key = names.journal();
        let response = self.get(&key).await;
        let journal = parse_response(&key, response.clone(), &[])?;
        if journal.found().is_none_or(|(_, version)| version.is_migrated) {
            return Ok(journal);
        }
        let service = self.get(&names.peer_service()).await?;
        let lease = self.get(&names.lease()).await?;
        parse_response(&key, response, &Vec::from_iter(service.iter().chain(&lease)))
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

    /// Like [`Reader::journal`], for the journal in this ConfigMap.
    pub(crate) async fn read_journal_at(&self, key: &ObjectKey) -> Result<Lookup<(Journal, Version)>, Error> {
        parse_response(key, self.get(key).await, &[])
    }
}

impl Writer {
    /// Fails if a newer version of the tool has written the journal. Other problems with the journal are reported
    /// by the code that reads its contents.
    pub(super) async fn require_known_journal_format(&self, names: &Names) -> Result<(), Error> {
        let key = names.journal();
        let response = self.http.get(&path::object(&key)).await;
        parse_response(&key, response.map(Some), &[]).map(drop)
    }

    /// Writes the journal: creates it if `read` is `None`, or else replaces the
    /// version that was read.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] or [`Error::AlreadyExists`] if another run has written
    /// it, or if it was deleted. [`Error::EarlierJournal`] if it needs a migration.
    pub async fn write_journal(
        &self,
        names: &Names,
        journal: &Journal,
        read: Option<&Version>,
    ) -> Result<Version, Error> {
        let key = names.journal();
        let data = journal.to_stored().ok_or_else(|| Error::EarlierJournal(key.clone()))?;
        let mut body = json!({
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": { "name": key.name, "namespace": key.namespace, "labels": {
                STACK_LABEL: names.stack,
                MANAGED_BY: FIELD_MANAGER,
            }, "annotations": protected(BTreeMap::new()) },
            "data": data,
        });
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
        Ok(parse_version(&response.body, journal))
    }
}

/// Interprets the response to a read of the journal's ConfigMap. See [`Journal::from_stored`] for `beside`.
pub(super) fn parse_response(
    key: &ObjectKey,
    response: Result<Option<Value>, Error>,
    beside: &[&Value],
) -> Result<Lookup<(Journal, Version)>, Error> {
    let body = match response {
        Ok(Some(body)) => body,
        Ok(None) => return Ok(Lookup::Absent),
        Err(error) if error.is_fatal() => return Err(error),
        Err(error) => return Ok(Lookup::Failed(error.to_string())),
    };
    match Journal::from_stored(&body["data"], beside) {
        Ok(journal) => {
            let version = parse_version(&body, &journal);
            Ok(Lookup::Found((journal, version)))
        }
        Err(Unreadable::Newer(evidence)) => Err(Error::NewerJournal { journal: key.clone(), evidence }),
        Err(Unreadable::Unfamiliar(reason)) => Ok(Lookup::Failed(format!(
            "`{key}` is not a valid journal for this version: {reason}. If a newer version of etcdctl-stack \
             has written it, use that version. Otherwise, undo the edit that was made to it"
        ))),
        Err(Unreadable::Damaged(reason)) => Ok(Lookup::Failed(format!(
            "`{key}` is not a valid journal: {reason}. If it cannot be repaired and all members are running, \
             delete that ConfigMap. The next apply records the members again in a new journal. The history of \
             past runs will be lost, and `--restore previous` will no longer work"
        ))),
    }
}

fn parse_version(body: &Value, journal: &Journal) -> Version {
    Version {
        resource_version: metadata_field(body, "resourceVersion").to_owned(),
        uid: metadata_field(body, "uid").to_owned(),
        is_migrated: !journal.needs_migration,
    }
}
