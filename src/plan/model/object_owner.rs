//! Decides whether an object belongs to the stack and may be deleted. Plans and runs share these explanations.
//!
//! A label can be copied and a name can be reused. So an object is deleted only if a run
//! recorded its UID, it carries the stack's labels, and no other object owns it.

use std::collections::BTreeSet;

use crate::{
    desired::{CLUSTER_ID, Desired, FIELD_MANAGER, MANAGED_BY, STACK_LABEL},
    value::{
        field::takeover,
        git_ops::GitOpsResource,
        object::{Kind, Object, ObjectKey},
    },
    world::observed::{Inventory, Live},
};

/// Explains why an object's labels do not match this stack. Returns `None` if they match.
pub fn others(found: &Object, stack: &str) -> Option<String> {
    let missing_label = |label: &str| Some(format!("it has no label `{label}`"));
    match (found.label(STACK_LABEL), found.label(MANAGED_BY)) {
        (Some(label), Some(manager)) if label == stack && manager == FIELD_MANAGER => None,
        (Some(label), _) if label != stack => Some(format!("it belongs to stack `{label}`")),
        (_, Some(manager)) if manager != FIELD_MANAGER => Some(format!("it is managed by `{manager}`")),
        (None, _) => missing_label(STACK_LABEL),
        (Some(_), _) => missing_label(MANAGED_BY),
    }
}

/// Returns true if the object has neither of the labels that `release` removes, so no stack or chart claims it.
pub(crate) fn is_unclaimed(found: &Object) -> bool {
    found.label(STACK_LABEL).is_none() && found.label(MANAGED_BY).is_none()
}

/// Returns the StatefulSet if it is as `release` leaves it: unclaimed, but with this tool's cluster ID annotation.
pub(crate) fn released_stateful_set<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Object> {
    let set = live.object(&desired.names.stateful_set())?;
    (is_unclaimed(set) && set.annotation(CLUSTER_ID).is_some()).then_some(set)
}

/// Whether the stack file describes an object.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum InStackFile {
    Described,
    Absent,
}

impl InStackFile {
    pub(crate) fn of(desired: &Desired, key: &ObjectKey) -> Self {
        if desired.has(key) { InStackFile::Described } else { InStackFile::Absent }
    }
}

/// Explains why we cannot be sure that this stack created the object. Returns `None` if the object is certainly ours.
/// If no UID is recorded, matching labels are only enough if the stack file describes the object.
pub fn why_not_ours(object: &Object, known: &Inventory, in_file: InStackFile, stack: &str) -> Option<String> {
    match known.uid(&object.key) {
        Some(uid) if object.uid() != Some(uid) => Some("someone recreated it".to_owned()),
        None if in_file == InStackFile::Absent => Some(
            "it was created by an interrupted apply, and its UID was never recorded in the journal"
                .to_owned(),
        ),
        _ => stays_because(object, stack),
    }
}

/// Explains why an object must not be deleted, or returns `None` if deleting it is allowed. Namespaces and PVCs lack
/// the stack's labels and are selected by name, so only their owner references are checked.
pub fn stays_because(object: &Object, stack: &str) -> Option<String> {
    let labelled = !matches!(object.key.kind, Kind::PersistentVolumeClaim | Kind::Namespace);
    let label_mismatch = if labelled { others(object, stack) } else { None };
    label_mismatch.or_else(|| Some(format!("it belongs to {}", first_owner_reference(object)?)))
}

/// Returns the object's first owner reference, such as `Deployment/web`.
pub fn first_owner_reference(object: &Object) -> Option<String> {
    let owner = object.body.pointer("/metadata/ownerReferences/0")?;
    let text = |field: &str| owner[field].as_str().unwrap_or_default();
    Some(format!("{}/{}", text("kind"), text("name")))
}

/// Names the Flux or Argo CD resource that applies `object` from Git, if any.
pub fn gitops_resource_name(object: &Object) -> Option<String> {
    GitOpsResource::of(object)
        .filter(|applied_by| applied_by.name.is_some())
        .map(|applied_by| applied_by.to_string())
}

/// Returns the object's other field managers, ignoring controllers that only write its status.
pub fn set_by_others(object: &Object) -> Vec<String> {
    let names: BTreeSet<String> =
        takeover::others(&object.body).into_iter().map(|other| other.manager).collect();
    names.into_iter().collect()
}
