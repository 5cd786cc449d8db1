//! The stored form of the journal, which is the `data` of its ConfigMap:
//!
//! ```text
//! format_version: "2.0"
//! journal: '{"requires":[],"run":{...},"members":{...},...}'
//! access.json: '{...}'      a copy of the journal's field `access`, for backup pods
//! ```
//!
//! Every write replaces the whole journal, so a version must not write a journal that it only partly understands. It
//! keeps the unknown fields of the journal and of its runs. It refuses the journal if `requires` names a feature that
//! it does not have.

use serde_json::{Map, Value, json};

use super::{Journal, earlier};
use crate::value::revocation::ACCESS_KEY;

/// The format that every run writes.
pub const FORMAT_VERSION: &str = "2.0";

/// The feature of a journal with holds on backups. A version without it would remove the holds from the CronJob.
const HOLDS: &str = "holds";

/// The JSON fields that this version does not know, by name.
pub type UnknownFields = Map<String, Value>;

/// Why a stored journal cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unreadable {
    /// A newer version has written the journal. The text says how we know, as a predicate.
    Newer(String),
    /// The journal has a value that this version does not know. A newer version may have written it.
    Unfamiliar(String),
    /// No version writes such a journal.
    Damaged(String),
}

impl Journal {
    /// Parses the `data` of the journal's ConfigMap.
    ///
    /// Earlier formats kept two records on the peer Service and the Lease. Pass those objects in `beside`, unless you
    /// need neither `template_change` nor `failed_backup_test`.
    ///
    /// # Errors
    ///
    /// Fails unless this version could write the journal back without losing or contradicting anything.
    pub fn from_stored(data: &Value, beside: &[&Value]) -> Result<Journal, Unreadable> {
        let format = data["format_version"].as_str().unwrap_or(earlier::FORMATS[0]);
        let is_earlier = earlier::FORMATS.contains(&format);
        if !is_earlier && format != FORMAT_VERSION {
            return Err(Unreadable::Newer(format!(
                "has format {format}, but this version only reads formats up to {FORMAT_VERSION}"
            )));
        }
        let damaged = |error: serde_json::Error| Unreadable::Damaged(error.to_string());
        let text = data["journal"].as_str().ok_or(Unreadable::Damaged("it has no key `journal`".into()))?;
        let mut fields: UnknownFields = serde_json::from_str(text).map_err(damaged)?;
        if is_earlier {
            let journal = serde_json::from_value(fields.into()).map_err(damaged)?;
            return earlier::migrate(journal, data, beside).map_err(damaged);
        }
        let mut features = fields.remove("requires").unwrap_or(json!([]));
        if let Some(features) = features.as_array_mut() {
            features.retain(|feature| feature != HOLDS);
        }
        if features != json!([]) {
            return Err(Unreadable::Newer(format!(
                "requires {features}, which this version does not support"
            )));
        }
        serde_json::from_value(fields.into()).map_err(|error| Unreadable::Unfamiliar(error.to_string()))
    }

    /// Returns the `data` of the journal's ConfigMap, or `None` while the journal
    /// [needs a migration](Journal::needs_migration).
    pub fn to_stored(&self) -> Option<Value> {
        if self.needs_migration {
            return None;
        }
        let mut journal = json!(self);
        let has_holds = self.backups.as_ref().is_some_and(|backups| !backups.holds.is_empty());
        journal["requires"] = if has_holds { json!([HOLDS]) } else { json!([]) };
        let mut data = json!({ "format_version": FORMAT_VERSION, "journal": journal.to_string() });
        if let Some(access) = journal.get("access") {
            data[ACCESS_KEY] = access.to_string().into();
        }
        Some(data)
    }
}
