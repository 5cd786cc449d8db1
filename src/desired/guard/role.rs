//! The guard's Role. It grants only what the enabled repairs need, and limits rules to named objects wherever
//! Kubernetes allows that.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::{
    desired::{Desired, labels::set_unless_empty},
    stack::Guard,
    value::{
        object::{Kind, ObjectKey},
        repair::Repair,
    },
};

/// One rule of a Role.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rule {
    pub group: &'static str,
    pub resource: &'static str,
    pub verbs: &'static [&'static str],
    /// The rule's `resourceNames`. If empty, the rule covers every object.
    pub names: BTreeSet<String>,
}

impl Rule {
    fn for_all_objects(kind: Kind, verbs: &'static [&'static str]) -> Self {
        Rule { group: kind.group_version().0, resource: kind.plural(), verbs, names: BTreeSet::new() }
    }

    /// Returns one rule per kind, limited to the objects in `keys`.
    fn for_named_objects(
        verbs: &'static [&'static str],
        keys: impl IntoIterator<Item = ObjectKey>,
    ) -> Vec<Self> {
        let mut kinds: BTreeMap<Kind, BTreeSet<String>> = BTreeMap::new();
        for key in keys {
            kinds.entry(key.kind).or_default().insert(key.name);
        }
        kinds.into_iter().map(|(kind, names)| Rule { names, ..Rule::for_all_objects(kind, verbs) }).collect()
    }

    pub(super) fn to_json(&self) -> Value {
        let mut body =
            json!({ "apiGroups": [self.group], "resources": [self.resource], "verbs": self.verbs });
        set_unless_empty(&mut body, "resourceNames", &self.names);
        body
    }
}

/// All rules of the guard's Role.
pub fn rules(desired: &Desired, guard: &Guard) -> Vec<Rule> {
    let names = &desired.names;
    let events = Rule { group: "", resource: "events", verbs: &["create"], names: BTreeSet::new() };
    let mut all = Rule::for_named_objects(&["get"], objects_read_by_name(desired));
    all.extend(Rule::for_named_objects(&["list", "watch"], [names.journal(), names.stateful_set()]));
    all.push(Rule::for_all_objects(Kind::Pod, &["get", "list", "watch"]));
    all.extend([Rule::for_all_objects(Kind::PersistentVolumeClaim, &["get", "list"]), events]);
    all.extend(rules_to_repair(desired, guard.allowed()));
    all
}

fn objects_read_by_name(desired: &Desired) -> Vec<ObjectKey> {
    let Desired { stack, names, .. } = desired;
    let key_in_namespace = |kind: Kind, name: &str| ObjectKey::new(kind, &names.namespace, name);
    let guard_kinds =
        [Kind::ConfigMap, Kind::ServiceAccount, Kind::RbacRole, Kind::RoleBinding, Kind::Deployment];
    let provided = names.provided();
    let trusted = provided
        .values()
        .filter_map(|source| source.trust.as_ref())
        .map(|source| key_in_namespace(source.kind, &source.name));
    let users = stack.auth.iter().flat_map(|auth| auth.users.values());
    let passwords =
        users.filter_map(|user| Some(key_in_namespace(Kind::Secret, user.password_secret.as_ref()?)));
    (desired.objects().into_iter().map(|object| object.key.clone()))
        .chain(guard_kinds.map(|kind| names.guard(kind)))
        .chain([names.journal(), names.lease()])
        .chain(provided.values().map(|source| key_in_namespace(Kind::Secret, &source.secret)))
        .chain(trusted)
        .chain(names.imported())
        .chain(passwords)
        .chain(names.root_password().map(|(key, _)| key))
        .collect()
}

/// Returns the write permissions that these repairs need.
pub fn rules_to_repair(desired: &Desired, repairs: impl IntoIterator<Item = Repair>) -> Vec<Rule> {
    let Desired { stack, names, .. } = desired;
    let max_members = stack.sizes().and_then(BTreeSet::last).copied().unwrap_or(stack.members);
    let members = || 0..usize::from(max_members);
    let mut update = Vec::new();
    let mut patch = Vec::new();
    let mut delete = Vec::new();
    for repair in repairs {
        update.extend([names.journal(), names.lease()]);
        if repair.replaces() || matches!(repair, Repair::LostPod | Repair::Sizes) {
            patch.push(names.bootstrap());
            delete.extend(members().map(|ordinal| names.pod(ordinal)));
        }
        if repair.deletes_pvcs(names.data_in_pods) {
            patch.extend(members().map(|ordinal| names.pvc(ordinal)));
            delete.extend(members().map(|ordinal| names.pvc(ordinal)));
        }
        if repair == Repair::Certificates {
            let leaves = desired.secrets.iter().filter(|secret| secret.ca.is_some());
            patch.extend(leaves.map(|secret| secret.object.key.clone()));
            // The serial numbers of client certificates are recorded in the CA's Secret.
            patch.extend((!stack.tls.users.is_empty()).then(|| names.client_ca()));
        }
        patch.extend(repair.scales().then(|| names.stateful_set()));
        if repair == Repair::Sizes {
            patch.extend(desired.size_dependent_objects());
        }
    }
    let all: [(&[&str], _); 3] = [(&["update"], update), (&["patch"], patch), (&["delete"], delete)];
    all.into_iter().flat_map(|(verbs, keys)| Rule::for_named_objects(verbs, keys)).collect()
}
