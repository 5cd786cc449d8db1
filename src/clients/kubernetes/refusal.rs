//! Records why a Job of the Helm chart failed.
//!
//! The reason is stored in a separate ConfigMap, because a Helm rollback deletes the Job and its log. The journal
//! and the Lease cannot hold the reason, because they might not exist yet.

use std::collections::BTreeMap;

use http::Method;
use serde_json::{Value, json};

use super::{Error, Reader, Writer, content::Content, path};
use crate::{
    desired::protected,
    value::object::{Kind, ObjectKey},
};

/// The label that identifies these ConfigMaps. Its value is the stack's name.
const LABEL: &str = "etcdctl-stack/refused";
/// The key of the refused stack file.
const STACK_FILE: &str = "stack.toml";

impl Reader {
    /// Returns the stack file that a Job refused to apply because the stack may have been lost.
    pub(crate) async fn read_refused_file(
        &self,
        namespace: &str,
        stack: &str,
    ) -> Result<Option<String>, Error> {
        let body = self.get(&refusal_key(namespace, stack)).await?;
        let body = body.filter(|body| body["metadata"]["labels"][LABEL] == stack).unwrap_or_default();
        Ok(body["data"][STACK_FILE].as_str().map(str::to_owned))
    }

    /// Returns the recorded reasons for one stack, or for every stack in the namespace. They only add detail to a
    /// status report, so errors give an empty list.
    pub(crate) async fn read_refusals(&self, namespace: &str, stack: Option<&str>) -> Vec<String> {
        let reason = |body: Value| {
            body["metadata"]["labels"].get(LABEL)?;
            body["data"]["reason"].as_str().map(str::to_owned)
        };
        match stack {
            Some(stack) => {
                Vec::from_iter(self.get(&refusal_key(namespace, stack)).await.ok().flatten().and_then(reason))
            }
            None => {
                let path =
                    format!("{}?labelSelector={LABEL}", path::collection(Kind::ConfigMap, Some(namespace)));
                self.http.list_all_pages(&path, Content::None, reason).await.unwrap_or_default()
            }
        }
    }
}

impl Writer {
    /// Records why the file with this hash was not applied. `file` is its text, if other commands need it.
    pub(crate) async fn record_refusal(
        &self,
        namespace: &str,
        stack: &str,
        hash: &str,
        reason: &str,
        file: Option<&str>,
    ) -> Result<(), Error> {
        let key = refusal_key(namespace, stack);
        let mut body = json!({
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "metadata": { "name": key.name, "labels": { LABEL: stack }, "annotations": protected(BTreeMap::new()) },
            "data": { "file": hash, "reason": reason },
        });
        if let Some(file) = file {
            body["data"][STACK_FILE] = json!(file);
        }
        self.http.send(Method::PATCH, &path::patch(&key), Content::Apply(&body)).await.map(drop)
    }

    /// Deletes the recorded refusal if `is_obsolete` returns true for the hash of the refused stack file.
    pub(crate) async fn delete_obsolete_refusal(
        &self,
        namespace: &str,
        stack: &str,
        is_obsolete: impl Fn(&str) -> bool,
    ) -> Result<(), Error> {
        let key = refusal_key(namespace, stack);
        let body = self
            .get_if_exists(&key)
            .await?
            .filter(|body| body["metadata"]["labels"][LABEL] == stack)
            .unwrap_or_default();
        match body["metadata"]["uid"].as_str().zip(body["data"]["file"].as_str()) {
            Some((uid, hash)) if is_obsolete(hash) => self.delete(&key, uid).await,
            _ => Ok(()),
        }
    }
}

fn refusal_key(namespace: &str, stack: &str) -> ObjectKey {
    ObjectKey::new(Kind::ConfigMap, namespace, &format!("{stack}-refusal"))
}
