//! A field that someone else set, and that a plan removes.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::{
    plan::{FieldChange, Source},
    value::object::{NOT_SHOWN, ObjectKey},
};

/// A foreign field to remove.
#[derive(Clone, Debug, PartialEq)]
pub struct Removal {
    /// The object.
    pub key: ObjectKey,
    /// The object's UID.
    pub uid: String,
    /// The field, as the server shows it.
    pub field: String,
    /// Everyone who set it.
    pub managers: BTreeSet<String>,
    /// Its value, if it may be shown.
    pub value: Option<Value>,
}

impl Removal {
    /// How it appears among the differences of its object.
    pub fn change(&self) -> FieldChange {
        let before = self.value.clone().unwrap_or_else(|| json!(NOT_SHOWN));
        FieldChange { path: self.field.clone(), before: Some(before), after: None, source: Source::Other }
    }
}
