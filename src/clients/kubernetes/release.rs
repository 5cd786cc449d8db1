//! Releases an object: the tool no longer manages it, and every value is kept.
//!
//! An empty apply would remove the fields that no other manager has set. Instead, we patch `managedFields` to drop
//! our entries, provided that the object has not changed since we read it. The server ignores an empty list, so to
//! clear `managedFields` we send a list with one empty entry.
//! <https://kubernetes.io/docs/reference/using-api/server-side-apply/#clearing-managedfields>

use http::Method;
use serde_json::{Value, json};

use super::{Error, Writer, content::Content, path};
use crate::{
    desired::{FIELD_MANAGER, MANAGED_BY, STACK_LABEL},
    value::object::{Kind, Object, items},
};

impl Writer {
    /// Stops managing the object.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if it was recreated or modified since it was read.
    pub async fn release(&self, object: &Object) -> Result<(), Error> {
        let Some(patch) = release_patch(object) else { return Ok(()) };
        let path = format!("{}?fieldManager={FIELD_MANAGER}", path::object(&object.key));
        self.http
            .send(Method::PATCH, &path, Content::Merge(&patch))
            .await
            .map_err(Error::stale_if_not_found)?;
        Ok(())
    }
}

/// Builds the merge patch that removes our labels and field ownership. Returns `None` if the object has neither.
fn release_patch(object: &Object) -> Option<Value> {
    let entries = items(&object.body["metadata"]["managedFields"]);
    let (ours, others): (Vec<_>, Vec<_>) = entries.partition(|entry| entry["manager"] == FIELD_MANAGER);
    // A PVC keeps its labels, because they come from the StatefulSet's template.
    let labels = [STACK_LABEL, MANAGED_BY].into_iter();
    let labels = labels
        .filter(|label| object.key.kind != Kind::PersistentVolumeClaim && object.label(label).is_some());
    let labels: serde_json::Map<String, Value> =
        labels.map(|label| (label.to_owned(), Value::Null)).collect();
    if labels.is_empty() && ours.is_empty() {
        return None;
    }
    let managed = if others.is_empty() { json!([{}]) } else { json!(others) };
    let mut metadata = json!({
        "uid": object.uid(),
        "resourceVersion": object.resource_version(),
        "managedFields": managed,
    });
    if !labels.is_empty() {
        metadata["labels"] = Value::Object(labels);
    }
    Some(json!({ "metadata": metadata }))
}
