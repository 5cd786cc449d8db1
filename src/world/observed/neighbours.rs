//! What else is in a stack's namespace.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The objects in the namespace that do not belong to the stack. Omits objects that Kubernetes creates in every
/// namespace, and objects that controllers derive from other objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Neighbours {
    /// The object names, by kind, such as `ConfigMap` or `Deployment.apps`.
    pub objects: BTreeMap<String, BTreeSet<String>>,
    /// The objects owned by one of the stack's objects, as `KIND/NAME`. Kubernetes deletes them along with their
    /// owner.
    #[serde(default)]
    pub owned: BTreeSet<String>,
    /// Kinds that could not be listed.
    pub unread: BTreeSet<String>,
    /// Other stacks, each with the number of PVCs that hold its data. Read for every plan.
    #[serde(default)]
    pub stacks: BTreeMap<String, usize>,
    /// The other stacks that are known to have adopted their cluster. Only read for a new stack. Not serialized.
    #[serde(skip)]
    pub adopted: BTreeSet<String>,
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
