//! What else is in a stack's namespace.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// Objects that do not belong to the stack, except those that Kubernetes creates
/// in every namespace and those that controllers derive from other objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Neighbours {
    /// Their names, by kind: `ConfigMap`, `Deployment.apps`.
    pub objects: BTreeMap<String, BTreeSet<String>>,
    /// Objects that an object of the stack owns, as `KIND/NAME`: Kubernetes
    /// deletes them with it.
    #[serde(default)]
    pub owned: BTreeSet<String>,
    /// Kinds that could not be listed.
    pub unread: BTreeSet<String>,
    /// Other stacks, each with the number of claims that have its data. They are
    /// read for every plan.
    #[serde(default)]
    pub stacks: BTreeMap<String, usize>,
    /// Those of the other stacks that are known to have adopted their cluster. They are only read for a new stack, and
    /// never stored.
    #[serde(skip)]
    pub adopted: BTreeSet<String>,
}

impl Neighbours {
    /// The number of objects of each kind, for a person; `None` if there are
    /// none.
    pub fn describe(&self) -> Option<String> {
        let counts = self.objects.iter().map(|(kind, names)| format!("{} {kind}", names.len()));
        let counts: Vec<String> = counts.collect();
        (!counts.is_empty()).then(|| counts.join(", "))
    }

    /// What could not be listed, for a person.
    pub fn describe_unread(&self) -> Option<String> {
        let kinds: Vec<&str> = self.unread.iter().map(String::as_str).collect();
        (!kinds.is_empty()).then(|| kinds.join(", "))
    }
}
