//! Who made a run, and what it changed. Only `history` reads this, and plans never depend on it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// How many bytes each list of names may take. The journal is a ConfigMap of at most 1 MiB, and holds 61 runs.
const LIST_BYTES: usize = 1000;
/// The bytes that the stored form adds to each name, for its quotes and its comma.
const BYTES_AROUND_NAME: usize = 3;

/// The audit record of one run. It holds names, and never the value of a setting or a field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Audit {
    /// The user name under which the API server knew the run. `None` if the server could not say.
    pub kubernetes_user: Option<String>,
    /// The Git commit of the stack file. `None` if no commit is known.
    pub commit: Option<Commit>,
    /// What the run's plan changes. A run that has stopped may have changed only some of it.
    pub changed: ChangedNames,
}

/// The Git commit that was checked out when a stack file was applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Commit {
    /// The commit's full hash.
    pub id: String,
    /// Whether the applied file, merged with the files that it extends, differs from its version in the commit.
    pub has_uncommitted_changes: bool,
}

/// What a CI system says about a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Pipeline {
    /// Who approved the plan.
    pub approver: Option<String>,
    /// The address of the job.
    pub job: Option<String>,
}

impl Pipeline {
    /// Whether there is nothing to record.
    pub fn is_unknown(&self) -> bool {
        *self == Pipeline::default()
    }
}

/// The names of everything that a run changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChangedNames {
    /// The keys of the stack file that differ from the previous run's file, such as `cluster.members`.
    pub settings: NameList,
    /// The Kubernetes objects, each as `Kind/name`.
    pub objects: NameList,
    /// The etcd users.
    pub users: NameList,
    /// The etcd roles.
    pub roles: NameList,
}

/// The allowances that a run's plan needs, and whose access it begins or ends.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Effects {
    /// The `--allow-…` flags, each with one value. A prompt or a token may have given them.
    pub allowances: NameList,
    /// The clients and etcd users that get access, such as `client api`.
    pub access_began: NameList,
    /// The clients whose certificates are revoked, and the etcd users that are deleted.
    pub access_ended: NameList,
}

impl Effects {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == Effects::default()
    }

    /// Adds the effects of another part of the same run.
    pub(crate) fn add(&mut self, other: Effects) {
        self.allowances.add(other.allowances);
        self.access_began.add(other.access_began);
        self.access_ended.add(other.access_ended);
    }
}

impl ChangedNames {
    /// Adds the changes of another part of the same run.
    pub(crate) fn add(&mut self, other: ChangedNames) {
        self.settings.add(other.settings);
        self.objects.add(other.objects);
        self.users.add(other.users);
        self.roles.add(other.roles);
    }
}

/// A sorted list of names, which is cut off to bound the size of the journal.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NameList {
    /// The names that fit.
    pub names: Vec<String>,
    /// How many more names there were.
    pub omitted: usize,
}

impl NameList {
    fn add(&mut self, other: NameList) {
        self.names.extend(other.names);
        self.names.sort();
        self.names.dedup();
        self.omitted += other.omitted;
    }
}

impl FromIterator<String> for NameList {
    fn from_iter<I: IntoIterator<Item = String>>(all: I) -> Self {
        let mut list = NameList::default();
        let mut bytes_left = LIST_BYTES;
        for name in BTreeSet::from_iter(all) {
            if let Some(left) = bytes_left.checked_sub(name.len() + BYTES_AROUND_NAME) {
                bytes_left = left;
                list.names.push(name);
            } else {
                list.omitted += 1;
            }
        }
        list
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_do_not_fit_are_only_counted() {
        let too_long = "a".repeat(LIST_BYTES);
        let list: NameList = (0..500).map(|number| format!("user-{number:010}")).chain([too_long]).collect();
        assert_eq!((list.names.len(), list.omitted), (55, 446));
    }
}
