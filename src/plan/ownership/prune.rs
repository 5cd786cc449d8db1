//! Finds objects that are no longer in the stack file, and decides which of them can be deleted. An object is
//! kept if anyone else has set a field in it.

use std::collections::BTreeSet;

use super::inventory::recorded_inventory;
use crate::{
    desired::Desired,
    plan::{
        Change, Confidence, Verb,
        model::object_owner::{InStackFile, set_by_others, why_not_ours},
    },
    value::object::{Object, ObjectKey},
    world::observed::Live,
};

/// An object that the stack file no longer names.
pub struct LeftOver<'a> {
    /// The live object.
    pub object: &'a Object,
    /// The object's UID if it can be deleted, or the reason to keep it.
    pub goes: Result<String, String>,
}

/// Returns the live objects that are no longer in the stack file.
pub fn find_leftover_objects<'a>(desired: &Desired, live: &'a Live) -> Vec<LeftOver<'a>> {
    let known = recorded_inventory(desired, live);
    let wanted: BTreeSet<&ObjectKey> = desired.objects().into_iter().map(|object| &object.key).collect();
    let found = live.objects.iter().filter(|(key, _)| !wanted.contains(key));
    let found = found.filter_map(|(_, found)| found.found());
    found
        .map(|object| {
            let why = why_not_ours(object, &known, InStackFile::Absent, &desired.stack.name)
                .or_else(|| describe_other_managers(object));
            let uid = object.uid().unwrap_or_default().to_owned();
            LeftOver { object, goes: why.map_or(Ok(uid), Err) }
        })
        .collect()
}

fn describe_other_managers(object: &Object) -> Option<String> {
    let others = set_by_others(object);
    (!others.is_empty()).then(|| format!("{} set fields in it", others.join(", ")))
}

/// Builds the change that deletes an object. `why` becomes its note, unless it is empty.
pub fn delete(found: &Object, why: &str) -> Change {
    Change {
        confidence: Confidence::Verified,
        before: Some(found.body.clone()),
        notes: if why.is_empty() { Vec::new() } else { vec![why.to_owned()] },
        ..Change::new(&found.key, Verb::Delete)
    }
}
