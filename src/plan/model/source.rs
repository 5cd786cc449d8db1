//! Attributes each changed field to the stack file, an API server default, admission control or another field
//! manager.
//!
//! The dry-run result lists each field's managers. Defaults and fields added by admission control have no manager,
//! so a table of defaults tells them apart.

use std::{cell::LazyCell, collections::BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    change::{self, Difference, FieldIndex, Part},
    defaults::Defaults,
};
use crate::value::{
    field::{self, OURS},
    object::Kind,
    quantity::Quantity,
};

/// One field that differs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FieldChange {
    /// The field's path, with list items identified by their merge key: `spec.ports[client].port`.
    pub path: String,
    /// The current value, or `None` if the field is added.
    pub before: Option<Value>,
    /// The new value, or `None` if the field is removed.
    pub after: Option<Value>,
    /// The cause of the change.
    pub source: ChangeSource,
}

/// The cause of a change to a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ChangeSource {
    /// The stack file requests the change.
    Stack,
    /// The value is an API server default in this Kubernetes version.
    Default,
    /// An admission policy or webhook sets the value.
    Admission,
    /// Another field manager owns the field.
    Other,
}

/// The versions of an object that are needed to attribute its changes.
pub struct Sides<'a> {
    /// The kind of object.
    pub kind: Kind,
    /// The live object, or the apply body if the object does not exist yet.
    pub before: &'a Value,
    /// The dry-run result, or the apply body if no dry run was possible.
    pub after: &'a Value,
    /// The apply body.
    pub sent: &'a Value,
    /// The API server's default values.
    pub defaults: Defaults,
}

/// Returns every field that differs, with the cause of each change.
pub fn differences(sides: &Sides<'_>) -> Vec<FieldChange> {
    let Sides { before, after, sent, .. } = sides;
    let indexes = LazyCell::new(|| Indexes {
        before: FieldOwnership::of(before),
        after: FieldOwnership::of(after),
        sent: FieldIndex::of(sent),
    });
    let found = change::differences(before, after).into_iter();
    found.map(|difference| sides.with_source(difference, &indexes)).collect()
}

/// What is looked up for each changed field.
struct Indexes<'a> {
    before: FieldOwnership,
    after: FieldOwnership,
    sent: FieldIndex<'a>,
}

/// JSON pointers to an object's fields, grouped by whether this tool or another field manager owns them.
struct FieldOwnership {
    ours: BTreeSet<String>,
    others: BTreeSet<String>,
}

impl FieldOwnership {
    fn of(body: &Value) -> FieldOwnership {
        let owners = field::owners(body);
        let (ours, others): (Vec<_>, Vec<_>) = owners.iter().partition(|owner| owner.manager == OURS);
        let pointers = |owners: Vec<&field::Owner>| {
            let leaves = owners.into_iter().flat_map(|owner| owner.leaves());
            leaves.filter_map(|path| path.pointer(body)).collect()
        };
        FieldOwnership { ours: pointers(ours), others: pointers(others) }
    }
}

impl Sides<'_> {
    fn with_source(&self, difference: Difference, indexes: &Indexes<'_>) -> FieldChange {
        let source = self.classify_source(&difference, indexes);
        let Difference { path, before, after } = difference;
        FieldChange {
            path,
            before: before.map(|part| part.value),
            after: after.map(|part| part.value),
            source,
        }
    }

    fn classify_source(
        &self,
        difference: &Difference,
        Indexes { before, after, sent }: &Indexes<'_>,
    ) -> ChangeSource {
        // A dry-run result always lists us as a field manager. If we own no fields, there was no dry run, and `after`
        // is the apply body.
        if after.ours.is_empty() {
            let theirs = |part: &Part| before.ours.is_empty() && overlaps_owned_field(&before.others, part);
            let removes_foreign_field =
                difference.after.is_none() && difference.before.as_ref().is_some_and(theirs);
            return if removes_foreign_field { ChangeSource::Other } else { ChangeSource::Stack };
        }
        let (body, owned, part) = match (&difference.after, &difference.before) {
            (Some(part), _) => (self.after, after, part),
            (None, Some(part)) => (self.before, before, part),
            (None, None) => return ChangeSource::Stack,
        };
        let was_ours =
            || difference.before.as_ref().is_some_and(|part| overlaps_owned_field(&before.ours, part));
        if overlaps_owned_field(&owned.ours, part) {
            if has_sent_value(sent, difference) { ChangeSource::Stack } else { ChangeSource::Admission }
        } else if overlaps_owned_field(&owned.others, part) {
            ChangeSource::Other
        } else if was_ours() {
            ChangeSource::Stack
        } else if self.defaults.is_default(self.kind, body, part) {
            ChangeSource::Default
        } else {
            ChangeSource::Admission
        }
    }
}

/// Returns true if a field that we own still has the value that we sent. A mutating webhook can change the
/// value without taking ownership.
fn has_sent_value(sent: &FieldIndex<'_>, difference: &Difference) -> bool {
    let Some(after) = &difference.after else { return true };
    sent.value_at(&difference.path).is_none_or(|sent| {
        change::contains_sent_fields(sent, &after.value) || Quantity::are_equal(sent, &after.value)
    })
}

/// Returns true if `owned` contains the field, one of its ancestors or one of its descendants.
fn overlaps_owned_field(owned: &BTreeSet<String>, Part { pointer, .. }: &Part) -> bool {
    let below = format!("{pointer}/");
    field::pointer_and_ancestors(pointer).any(|ancestor| owned.contains(ancestor))
        || owned.range(below.clone()..).next().is_some_and(|next| next.starts_with(&below))
}
