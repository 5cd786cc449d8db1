//! Adopting an object that another tool made, and asking what the result would
//! be.
//!
//! This takes two writes. The first transfers the other managers' fields to us,
//! which changes no value. The second is a normal apply without force, which
//! removes the fields that we do not set. A dry-run of the first says nothing
//! about the second, so we compute the final object and send it as an update in a
//! dry-run, which fills in defaults and runs validation and admission.
//! <https://kubernetes.io/docs/reference/using-api/server-side-apply/#transferring-ownership>

use std::collections::BTreeMap;

use futures::future::join_all;
use http::Method;
use serde_json::{Value, json};

use super::{
    Error, Reader, Writer,
    content::Content,
    dry_run::{proposal, refused},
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
    world::observed::{Conflict, Proposal},
};

/// How often a question is repeated if the object was written between the read
/// and the question.
const ATTEMPTS: u32 = 5;

impl Reader {
    /// Asks what adopting these objects would change, in parallel.
    pub async fn ask_adopting(&self, wanted: &[Object]) -> BTreeMap<ObjectKey, Proposal> {
        let answers = wanted.iter().map(async |object| {
            let mut attempt = 0;
            loop {
                match self.adopted(object).await {
                    Err(error) if error.is_stale() && attempt < ATTEMPTS => attempt += 1,
                    Err(error) => return (object.key.clone(), refused(error)),
                    Ok(proposal) => return (object.key.clone(), proposal),
                }
            }
        });
        let mut answers = join_all(answers).await.into_iter().collect();
        self.name_webhooks(&mut answers).await;
        answers
    }

    async fn adopted(&self, wanted: &Object) -> Result<Proposal, Error> {
        let key = &wanted.key;
        let live = self.get(key).await?.ok_or_else(|| Error::Stale(format!("`{key}` no longer exists")))?;
        let predecessors = takeover::predecessors(&live, &wanted.body);
        let open = self.left_conflicts(wanted, &live, &predecessors).await?;
        let forced = forced(&self.http, wanted, &live).await?;
        let mut after = takeover::succeeded(&forced, &predecessors);
        if let Some(metadata) = after["metadata"].as_object_mut() {
            metadata.remove("managedFields");
        }
        let path = path::dry_run(key);
        let answer = self.http.ask(Method::PATCH, &path, Content::JsonPatch(&update(&live, &after))).await?;
        let adopted = proposal(wanted, Ok(answer));
        Ok(match open.is_empty() {
            true => adopted,
            false => Proposal::Conflict { conflicts: open, forced: Box::new(adopted) },
        })
    }

    /// Conflicts that remain once the predecessors' fields are ours.
    async fn left_conflicts(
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
        let given = |one: &Conflict| predecessors.iter().any(|other| other.sets(&one.field, &one.manager));
        Ok(conflicts.into_iter().filter(|one| !given(one)).collect())
    }
}

impl Writer {
    /// Transfers the fields of whoever made this object to us, if it has this UID
    /// and version. Does nothing if they are ours already. No value changes
    /// except the annotations by which kubectl and Helm recognize their objects.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if the object is not as expected.
    pub async fn adopt(&self, wanted: &Object, uid: &str, version: Option<&str>) -> Result<(), Error> {
        let key = &wanted.key;
        let live = self.http.get(&path::object(key)).await.map_err(Error::or_gone)?.body;
        let text = |field: &str| live["metadata"][field].as_str().unwrap_or_default();
        if text("uid") != uid || version.is_some_and(|version| text("resourceVersion") != version) {
            return Err(Error::Stale(format!("`{key}` was recreated or modified")));
        }
        let predecessors = takeover::predecessors(&live, &wanted.body);
        let annotations = takeover::release_annotations(&live);
        if predecessors.is_empty() && annotations.is_empty() {
            return Ok(());
        }
        let nobody = predecessors.iter().any(|one| one.manager == NOBODY);
        let managed = if nobody { forced(&self.http, wanted, &live).await? } else { live.clone() };
        let patch = patch(&live, &takeover::handed_over(&managed, &predecessors), &annotations);
        let path = format!("{}?fieldManager={FIELD_MANAGER}", path::object(key));
        self.http.send(Method::PATCH, &path, Content::JsonPatch(&patch)).await.map(drop)
    }
}

/// The result of a forced apply, which is only ever a dry-run.
async fn forced(http: &Http, wanted: &Object, live: &Value) -> Result<Value, Error> {
    let path = format!("{}&force=true", path::dry_run(&wanted.key));
    Ok(http.ask(Method::PATCH, &path, Content::Apply(&secret::apply_body(wanted, live))).await?.body)
}

/// A patch that turns the object into `after`. It needs no other permissions than
/// an apply.
fn update(live: &Value, after: &Value) -> Value {
    let fields = |body: &Value| body.as_object().cloned().unwrap_or_default();
    let put =
        |(name, value): (String, Value)| json!({ "op": "add", "path": format!("/{name}"), "value": value });
    let gone = fields(live).into_iter().filter(|(name, _)| after.get(name).is_none());
    let remove = gone.map(|(name, _)| json!({ "op": "remove", "path": format!("/{name}") }));
    fields(after).into_iter().map(put).chain(remove).collect()
}

/// The patch sets the UID and version that the object already has: the server
/// rejects all of it if they have changed.
fn patch(live: &Value, managers: &Value, annotations: &[String]) -> Value {
    let put = |field: &str, value: &Value| json!({ "op": "add", "path": format!("/metadata/{field}"), "value": value });
    let fixed = ["uid", "resourceVersion"].map(|field| put(field, &live["metadata"][field]));
    let go = annotations.iter().map(|name| {
        let name = token(name);
        json!({ "op": "remove", "path": format!("/metadata/annotations/{name}") })
    });
    fixed.into_iter().chain([put("managedFields", managers)]).chain(go).collect()
}
