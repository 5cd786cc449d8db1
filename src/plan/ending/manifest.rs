//! Builds a manifest from a live object, for the steps of `destroy` and `release` that must not apply edits of the stack
//! file.

use crate::value::{field, object::Object};

/// The metadata fields that are set by an object's creator rather than by the API server.
const METADATA: [&str; 4] = ["name", "namespace", "labels", "annotations"];

/// Returns a manifest that changes nothing when applied. It is the live object, minus the status, the server-generated
/// metadata and other managers' fields.
pub fn no_op_manifest(live: &Object) -> Object {
    let mut object = live.clone();
    let owners = field::owners(&live.body);
    let (ours, others): (Vec<_>, Vec<_>) = owners.iter().partition(|owner| owner.is_us());
    let ours: Vec<&field::Path> = ours.iter().flat_map(|owner| &owner.fields).collect();
    // Remove a foreign list item as a whole. Removing only the item's name would make its other fields impossible to
    // locate.
    let theirs = others.iter().flat_map(|owner| &owner.fields);
    theirs
        .filter(|path| !ours.iter().any(|our| our.is_within(path)))
        .for_each(|path| path.remove(&mut object.body));
    if let Some(fields) = object.body.as_object_mut() {
        fields.remove("status");
    }
    if let Some(metadata) = object.body["metadata"].as_object_mut() {
        metadata.retain(|field, _| METADATA.contains(&field.as_str()));
    }
    object
}
