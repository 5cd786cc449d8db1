//! Removes one field from an object, regardless of who set the field. The JSON Patch fails if the object has
//! changed since it was read.
//! <https://www.rfc-editor.org/rfc/rfc6902>

use http::Method;
use serde_json::json;

use super::{Error, Writer, content::Content, path};
use crate::value::object::ObjectKey;

impl Writer {
    /// Removes the field at this JSON pointer from the object with this UID and
    /// version.
    ///
    /// # Errors
    ///
    /// [`Error::Stale`] if the object was recreated or modified, or any other request error.
    pub async fn remove_at(
        &self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Error> {
        let patch = json!([
            { "op": "test", "path": "/metadata/uid", "value": uid },
            { "op": "test", "path": "/metadata/resourceVersion", "value": version },
            { "op": "remove", "path": pointer },
        ]);
        match self.http.send(Method::PATCH, &path::patch(key), Content::JsonPatch(&patch)).await {
            Ok(_) => Ok(()),
            // A failed `test` operation gives the same error as any invalid patch, so read the object to tell them
            // apart.
            Err(error @ Error::Invalid { .. }) => {
                let live = self.get_existing(key).await?;
                let metadata = &live["metadata"];
                let is_unchanged = metadata["uid"] == uid && metadata["resourceVersion"] == version;
                Err(if is_unchanged { error } else { Error::Stale(format!("`{key}` was modified")) })
            }
            Err(error) => Err(error.stale_if_not_found()),
        }
    }
}
