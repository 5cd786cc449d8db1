//! What a request carries.

use serde_json::Value;

/// What a request carries.
#[derive(Clone, Copy)]
pub enum Content<'a> {
    /// Nothing.
    None,
    /// A JSON object.
    Json(&'a Value),
    /// The same on behalf of this user.
    JsonAs(&'a Value, &'a str),
    /// The body of a server-side apply.
    Apply(&'a Value),
    /// A list of changes, all or none.
    /// <https://www.rfc-editor.org/rfc/rfc6902>
    JsonPatch(&'a Value),
    /// A JSON merge patch.
    Merge(&'a Value),
    /// Nothing. Only the metadata of objects is requested, so that no values of
    /// Secrets are sent.
    Metadata,
}
