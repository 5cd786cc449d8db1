//! Objects that earlier stack files named and this one does not: which of them may be
//! deleted, and why others stay. One stays as soon as anyone else has set a field in it.

use std::collections::BTreeSet;

use super::inventory::known;
use crate::{
    desired::Desired,
    plan::{
        Change, Confidence, Verb,
        model::object_owner::{set_by_others, why_not_ours},
    },
    value::object::{Object, ObjectKey},
    world::observed::Live,
};

/// An object that the stack file no longer names.
pub struct LeftOver<'a> {
    /// The object as it is.
    pub object: &'a Object,
    /// Its UID, or why it stays.
    pub goes: Result<String, String>,
}

/// Every one that still exists.
pub fn left_over<'a>(desired: &Desired, live: &'a Live) -> Vec<LeftOver<'a>> {
    let known = known(desired, live);
    let wanted: BTreeSet<&ObjectKey> = desired.objects().into_iter().map(|object| &object.key).collect();
    let found = live.objects.iter().filter(|(key, _)| !wanted.contains(key));
    let found = found.filter_map(|(_, found)| found.found());
    found
        .map(|object| {
            let why = why_not_ours(object, &known, false, &desired.stack.name).or_else(|| in_use(object));
            let uid = object.uid().unwrap_or_default().to_owned();
            LeftOver { object, goes: why.map_or(Ok(uid), Err) }
        })
        .collect()
}

fn in_use(object: &Object) -> Option<String> {
    let others = set_by_others(object);
    (!others.is_empty()).then(|| format!("{} set fields in it", others.join(", ")))
}

/// The change that deletes an object, and why.
pub fn delete(found: &Object, why: &str) -> Change {
    Change {
        confidence: Confidence::Verified,
        before: Some(found.body.clone()),
        notes: if why.is_empty() { Vec::new() } else { vec![why.to_owned()] },
        ..Change::new(&found.key, Verb::Delete)
    }
}
