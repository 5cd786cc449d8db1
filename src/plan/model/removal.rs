//! A field that someone else set, and that a plan removes.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::{
    plan::{ChangeSource, FieldChange},
    value::object::{NOT_SHOWN, ObjectKey},
};

/// A foreign field to remove.
#[derive(Clone, Debug, PartialEq)]
pub struct Removal {
    /// The object that contains the field.
    pub key: ObjectKey,
    /// The object's UID.
    pub uid: String,
    /// The field's path, as the API server prints it.
    pub field: String,
    /// The field managers that own the field.
    pub managers: BTreeSet<String>,
    /// The field's value, or `None` if it must not be shown.
    pub value: Option<Value>,
}

impl Removal {
    /// Returns the entry that shows this removal in the object's diff.
    pub fn change(&self) -> FieldChange {
        let before = self.value.clone().unwrap_or_else(|| json!(NOT_SHOWN));
        FieldChange {
            path: self.field.clone(),
            before: Some(before),
            after: None,
            source: ChangeSource::Other,
        }
    }
}
