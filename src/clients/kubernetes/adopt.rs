//! Adopts objects that another tool created, and previews the adoption with dry runs.
//!
//! Adoption takes two writes. The first transfers the other managers' fields to us without changing their values.
//! The second is a normal apply without force, which removes the fields that we do not set.
//!
//! Dry runs cannot be chained, so for a preview we compute the final object ourselves and dry-run an update to it.
//! The server then fills in defaults and runs validation and admission.
//! <https://kubernetes.io/docs/reference/using-api/server-side-apply/#transferring-ownership>

use std::collections::BTreeMap;

use futures::future::join_all;
use http::Method;
use serde_json::{Value, json};

use super::{
    Error, Reader, Writer,
    content::Content,
    dry_run::{dry_run_from_error, to_dry_run},
    path,
    request::Http,
    secret,
};
use crate::{
    desired::FIELD_MANAGER,
    value::{
        field::{
            takeover::{self, NOBODY, Predecessor},
            token,
        },
        object::{Object, ObjectKey},
    },
    world::observed::{Conflict, DryRun},
};

/// How many times to retry a dry run if the object changed after we read it.
const MAX_RETRIES: u32 = 5;

impl Reader {
    /// Dry-runs the adoption of these objects concurrently.
    pub async fn ask_adopting(&self, wanted: &[Object]) -> BTreeMap<ObjectKey, DryRun> {
        let results = wanted.iter().map(async |object| {
            let mut attempt = 0;
            loop {
                match self.dry_run_adoption(object).await {
                    Err(error) if error.is_stale() && attempt < MAX_RETRIES => attempt += 1,
                    Err(error) => return (object.key.clone(), dry_run_from_error(error)),
                    Ok(dry_run) => return (object.key.clone(), dry_run),
                }
            }
        });
        let mut results = join_all(results).await.into_iter().collect();
        self.explain_webhook_failures(&mut results).await;
        results
    }

    async fn dry_run_adoption(&self, wanted: &Object) -> Result<DryRun, Error> {
        let key = &wanted.key;
        let live = self.get(key).await?.ok_or_else(|| Error::Stale(format!("`{key}` no longer exists")))?;
        let predecessors = takeover::predecessors(&live, &wanted.body);
        let remaining = self.remaining_conflicts(wanted, &live, &predecessors).await?;
        let forced = dry_run_forced_apply(&self.http, wanted, &live).await?;
        let mut after = takeover::succeeded(&forced, &predecessors);
        if let Some(metadata) = after["metadata"].as_object_mut() {
            metadata.remove("managedFields");
        }
        let path = path::dry_run(key);
        let response = self
            .http
            .ask(Method::PATCH, &path, Content::JsonPatch(&replacement_patch(&live, &after)))
            .await?;
        let adopted = to_dry_run(wanted, Ok(response));
        if remaining.is_empty() {
            return Ok(adopted);
        }
        Ok(DryRun::Conflict { conflicts: remaining, forced: Box::new(adopted) })
    }

    /// Returns the conflicts that would remain after we take the previous managers' fields.
    async fn remaining_conflicts(
        &self,
        wanted: &Object,
        live: &Value,
        predecessors: &[Predecessor],
    ) -> Result<Vec<Conflict>, Error> {
        let body = secret::apply_body(wanted, live);
        let path = path::dry_run(&wanted.key);
        let conflicts = match self.http.ask(Method::PATCH, &path, Content::Apply(&body)).await {
            Ok(_) => Vec::new(),
            Err(Error::Conflict(conflicts)) => conflicts,
            Err(error) => return Err(error),
        };
        let is_transferred = |conflict: &Conflict| {
            predecessors.iter().any(|predecessor| predecessor.sets(&conflict.field, &conflict.manager))
        };
        Ok(conflicts.into_iter().filter(|conflict| !is_transferred(conflict)).collect())
    }
}

impl Writer {
    /// Transfers the previous managers' fields to us, and removes the annotations by which kubectl and Helm
    /// recognize their objects. No other value changes. Does nothing if the object is already adopted.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if the object no longer exists or does not match `uid` and `version`.
    pub async fn adopt(&self, wanted: &Object, uid: &str, version: Option<&str>) -> Result<(), Error> {
        let key = &wanted.key;
        let live = self.get_existing(key).await?;
        let text = |field: &str| live["metadata"][field].as_str().unwrap_or_default();
        if text("uid") != uid || version.is_some_and(|version| text("resourceVersion") != version) {
            return Err(Error::Stale(format!("`{key}` was recreated or modified")));
        }
        let predecessors = takeover::predecessors(&live, &wanted.body);
        let annotations = takeover::release_annotations(&live);
        if predecessors.is_empty() && annotations.is_empty() {
            return Ok(());
        }
        let has_unmanaged_fields = predecessors.iter().any(|predecessor| predecessor.manager == NOBODY);
        let managed = if has_unmanaged_fields {
            dry_run_forced_apply(&self.http, wanted, &live).await?
        } else {
            live.clone()
        };
        let patch = ownership_patch(&live, &takeover::handed_over(&managed, &predecessors), &annotations);
        let path = format!("{}?fieldManager={FIELD_MANAGER}", path::object(key));
        self.http.send(Method::PATCH, &path, Content::JsonPatch(&patch)).await.map(drop)
    }
}

/// Returns the object that a forced apply would store.
async fn dry_run_forced_apply(http: &Http, wanted: &Object, live: &Value) -> Result<Value, Error> {
    let path = format!("{}&force=true", path::dry_run(&wanted.key));
    Ok(http.ask(Method::PATCH, &path, Content::Apply(&secret::apply_body(wanted, live))).await?.body)
}

/// Builds a JSON patch that turns `live` into `after`. Unlike a PUT, it needs only the permissions of an apply.
fn replacement_patch(live: &Value, after: &Value) -> Value {
    let fields = |body: &Value| body.as_object().cloned().unwrap_or_default();
    let put =
        |(name, value): (String, Value)| json!({ "op": "add", "path": format!("/{name}"), "value": value });
    let removed_fields = fields(live).into_iter().filter(|(name, _)| after.get(name).is_none());
    let remove = removed_fields.map(|(name, _)| json!({ "op": "remove", "path": format!("/{name}") }));
    fields(after).into_iter().map(put).chain(remove).collect()
}

/// Builds a JSON patch that replaces `managedFields` and removes `annotations`. The patch repeats the object's UID
/// and resource version, so that the server rejects it if either has changed.
fn ownership_patch(live: &Value, managers: &Value, annotations: &[String]) -> Value {
    let put = |field: &str, value: &Value| json!({ "op": "add", "path": format!("/metadata/{field}"), "value": value });
    let preconditions = ["uid", "resourceVersion"].map(|field| put(field, &live["metadata"][field]));
    let removals = annotations.iter().map(|name| {
        let name = token(name);
        json!({ "op": "remove", "path": format!("/metadata/annotations/{name}") })
    });
    preconditions.into_iter().chain([put("managedFields", managers)]).chain(removals).collect()
}
