//! What else is in a stack's namespace.

use std::collections::{BTreeMap, BTreeSet};

use super::Live;

/// The objects in the namespace that do not belong to the stack. Omits objects that Kubernetes creates in every
/// namespace, and objects that controllers derive from other objects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Neighbours {
    /// The object names, by kind, such as `ConfigMap` or `Deployment.apps`.
    pub objects: BTreeMap<String, BTreeSet<String>>,
    /// The objects owned by one of the stack's objects, as `KIND/NAME`. Kubernetes deletes them along with their
    /// owner.
    pub owned: BTreeSet<String>,
    /// Kinds that could not be listed.
    pub unread: BTreeSet<String>,
}

impl Live {
    /// Returns the other objects in the namespace. If they were not read, every kind counts as unlisted.
    pub(crate) fn known_neighbours(&self) -> Neighbours {
        self.neighbours.found().cloned().unwrap_or_else(|| Neighbours {
            unread: ["anything that does not belong to the stack".to_owned()].into(),
            ..Neighbours::default()
        })
    }
}

impl Neighbours {
    /// Formats the number of objects of each kind. Returns `None` if there are no objects.
    pub fn describe(&self) -> Option<String> {
        let counts = self.objects.iter().map(|(kind, names)| format!("{} {kind}", names.len()));
        let counts: Vec<String> = counts.collect();
        (!counts.is_empty()).then(|| counts.join(", "))
    }

    /// Formats the kinds that could not be listed, if any.
    pub fn describe_unread(&self) -> Option<String> {
        let kinds: Vec<&str> = self.unread.iter().map(String::as_str).collect();
        (!kinds.is_empty()).then(|| kinds.join(", "))
    }
}
