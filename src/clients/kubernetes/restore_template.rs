//! Restores a StatefulSet's pod template from a ControllerRevision.
//!
//! This happens in the client, because templates are redacted before they leave it.

use serde_json::Value;

use super::{Error, Expect, Writer, content::Content, parse, path};
use crate::value::{
    field::{self, revert},
    object::Object,
};

impl Writer {
    /// Applies the StatefulSet with this UID, but with the pod template of the ControllerRevision `revision`.
    /// `applied` is the body that replaced that template. A field that another manager has changed since keeps its
    /// value and its owner.
    ///
    /// # Errors
    ///
    /// [`Error::NotFound`] if the revision is gone, and [`Error::Stale`] if the StatefulSet was recreated or is modified
    /// at the same time.
    pub async fn restore_template(&self, applied: &Object, uid: &str, revision: &str) -> Result<(), Error> {
        let key = &applied.key;
        let old = self.template_of_revision(key.namespace.as_deref().unwrap_or_default(), revision).await?;
        let live = self.get_existing(key).await?;
        let mut reverted = revert::with_old_template(applied, &live, &old);
        let resource_version = Some(parse::metadata_field(&live, "resourceVersion").to_owned());
        let expect = Expect::Present { uid: uid.to_owned(), resource_version };
        let conflicts = match self.apply(&reverted, &expect).await {
            Err(Error::Conflict(conflicts)) => conflicts,
            result => return result.map(drop),
        };
        for path in field::owners(&live).iter().flat_map(|owner| &owner.fields) {
            if conflicts.iter().any(|conflict| path.is_shown_as(&conflict.field)) {
                path.remove(&mut reverted.body);
            }
        }
        self.apply(&reverted, &expect).await.map(drop)
    }

    /// Reads a revision with `list`, which is the only permission that the shipped Roles grant for revisions.
    async fn template_of_revision(&self, namespace: &str, name: &str) -> Result<Value, Error> {
        let path =
            path::with_name(&path::in_namespace("/apis/apps/v1", namespace, "controllerrevisions"), name);
        let found =
            self.http.list_all_pages(&path, Content::None, |item| parse::revision(&item)).await?.pop();
        let gone = || Error::NotFound(format!("the ControllerRevision `{name}` no longer exists"));
        found.map(|revision| revision.template).ok_or_else(gone)
    }
}
