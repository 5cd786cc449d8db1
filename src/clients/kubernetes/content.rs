//! The body types of API requests.

use serde_json::Value;

/// A request's body, which also determines its headers.
#[derive(Clone, Copy)]
pub enum Content<'a> {
    /// No body.
    None,
    /// A JSON object.
    Json(&'a Value),
    /// A JSON object, sent while impersonating the given user.
    JsonAs(&'a Value, &'a str),
    /// The body of a server-side apply.
    Apply(&'a Value),
    /// A JSON patch, which the server applies atomically.
    /// <https://www.rfc-editor.org/rfc/rfc6902>
    JsonPatch(&'a Value),
    /// A JSON merge patch.
    Merge(&'a Value),
    /// No body. Requests only the objects' metadata, so that the response contains no Secret values.
    Metadata,
}
