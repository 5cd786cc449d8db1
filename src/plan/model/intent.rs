//! One-time operations, as they were requested: by name.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{
    value::{
        certificate::Side,
        field::Owned,
        key::Key,
        member::{Contents, Id},
        object::Named,
        put_back::Origin,
        repair::Repair,
    },
    world::observed::{
        Intended, Journal, Live,
        guard::Proofs,
        journal::{Ending, Run, Source},
    },
};

/// What is requested besides the stack file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Intent {
    /// Members to remove, empty and let rejoin, by name.
    pub replace: BTreeSet<String>,
    /// Whether every member is to be restarted.
    pub restart: bool,
    /// Authorities to replace.
    pub rotate: BTreeSet<Side>,
    /// Whether no client needs the former client authority any more.
    pub retire: bool,
    /// Whether to give up lost authorities for new ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub allow_new_certificates: bool,
    /// Unknown members to remove, by ID.
    pub remove: BTreeSet<Id>,
    /// Fields to take from other managers.
    pub take: BTreeSet<Owned>,
    /// Objects of others to adopt.
    pub adopt: BTreeSet<Named>,
    /// Whether to adopt the objects and claims that a backup tool has restored.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub adopt_restored: bool,
    /// Whether to delete or release the stack as a whole.
    pub end: Option<Ending>,
    /// What to delete with it that would otherwise stay.
    pub delete: BTreeSet<Named>,
    /// Whether to compact and defragment the databases.
    pub maintain: bool,
    /// The data to continue with, instead of the cluster's own.
    pub restore: Option<Restore>,
    /// Limits that to the keys with this prefix, which are put back while the cluster serves.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<Key>,
    /// Whether that also resets changed keys, and deletes newer ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub overwrite: bool,
    /// The revision that those keys are compared with; by default, the current one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned_at: Option<i64>,
    /// Whether the plan of a whole restore says which keys it changes.
    #[serde(skip)]
    pub show_keys: bool,
    /// Whether to save no snapshot before a restore, or before members or data are deleted.
    pub skip_snapshot: bool,
    /// Whether a restore stops the members before it sends the snapshot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stop_first: bool,
    /// Whether to give up what an unfinished run was asked to do.
    pub abandon: bool,
    /// Whether to ask the API server even about objects that an apply would not change.
    pub verify: bool,
    /// What the plan is limited to, if it is the guard's.
    #[serde(skip)]
    pub scope: Option<Scope>,
}

/// The repairs that a plan is for. It leaves out every difference that they do not depend on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Scope {
    /// Each with its proof.
    pub repairs: Proofs,
    /// The member whose pod is only recreated, to find out whether its volume is really lost.
    pub recreate: Option<usize>,
}

impl Scope {
    /// Whether one of the repairs is like this.
    pub(crate) fn any(&self, is: impl Fn(Repair) -> bool) -> bool {
        self.repairs.keys().copied().any(is)
    }

    pub(crate) fn has(&self, repair: Repair) -> bool {
        self.repairs.contains_key(&repair)
    }

    /// Whether more than Secrets are needed to plan it.
    pub(crate) fn is_about_members(&self) -> bool {
        self.any(|repair| repair != Repair::Certificates)
    }
}

/// Data to restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Restore {
    /// What the members had before the last restore.
    Previous,
    /// What members and their volumes still have, after most members were lost.
    Survivors,
    /// A snapshot on this machine, or in the stack's bucket.
    Snapshot {
        /// The file, or its address.
        path: String,
        /// The SHA-256 of its database. That of a file was verified; a pod verifies one in a bucket.
        sha256: String,
        /// Its size.
        #[serde(default)]
        bytes: u64,
        /// What it says about its cluster.
        #[serde(default)]
        contents: Contents,
    },
    /// A revision of the cluster, for keys that are put back.
    Revision(i64),
    /// The etcd that etcdctl's variables name, which moves in.
    Moved,
}

impl Intent {
    /// Makes later plans compare keys with the same revision as this one, although clients write.
    pub(crate) fn pin(&mut self, planned: &Intended) {
        let keys =
            self.restore.as_ref().and(planned.put_back.as_ref()).filter(|keys| keys.cluster_id.is_some());
        (self.planned_at, self.show_keys) = (self.planned_at.or(keys.map(|keys| keys.planned_at)), false);
    }

    /// The interrupted run that this resumes, unless it is given up.
    pub fn unfinished_run<'a>(&self, live: &'a Live) -> Option<&'a Run> {
        live.journal.found().and_then(Journal::unfinished).filter(|_| !self.abandon)
    }
}

impl Restore {
    /// A snapshot of which only the place is known.
    pub(crate) fn unread(path: String) -> Self {
        Restore::Snapshot { path, sha256: String::new(), bytes: 0, contents: Contents::default() }
    }

    /// The same as the origin of keys that are put back, if it can be one.
    pub(crate) fn origin(&self) -> Option<Origin> {
        match self.clone() {
            Restore::Snapshot { path, sha256, .. } => Some(Origin::Snapshot { sha256, path }),
            Restore::Revision(revision) => Some(Origin::Revision(revision)),
            Restore::Previous | Restore::Survivors | Restore::Moved => None,
        }
    }

    /// Whether a run restores this. A snapshot is the same wherever its file is.
    pub fn is(&self, source: &Source) -> bool {
        match (self, source) {
            (Restore::Snapshot { sha256, .. }, Source::Snapshot { sha256: other, .. }) => sha256 == other,
            (Restore::Previous, Source::Folder(_))
            | (Restore::Survivors, Source::Survivors)
            | (Restore::Moved, Source::Cluster(_)) => true,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        value::object::{Kind, ObjectKey},
        world::observed::journal::Restored,
    };

    #[test]
    fn a_run_resumes_with_the_same_operations_or_with_none() {
        let source = Source::Snapshot {
            sha256: "a".to_owned(),
            path: "/here".to_owned(),
            contents: Contents::default(),
        };
        let restore = Some(Restored { source, instead_of: None, old_version: None });
        let run = Intended { restore, remove: [Id(1)].into(), ..Intended::default() };
        let snapshot = |sha256: &str| {
            Some(Restore::Snapshot {
                path: "/there".into(),
                sha256: sha256.into(),
                bytes: 0,
                contents: Contents::default(),
            })
        };
        let none = Intent::default;
        let all = || Intent { restore: snapshot("a"), remove: [Id(1)].into(), ..none() };
        for intent in [none(), all(), Intent { restore: None, ..all() }, Intent { abandon: true, ..all() }] {
            assert!(intent.repeats(&run), "{intent:?}");
        }
        for intent in [
            Intent { abandon: true, ..none() },
            Intent { abandon: true, restore: None, ..all() },
            Intent { restore: snapshot("b"), ..all() },
            Intent { restore: Some(Restore::Previous), ..all() },
            Intent { remove: [Id(2)].into(), ..all() },
            Intent { restart: true, ..all() },
        ] {
            assert!(!intent.repeats(&run), "{intent:?}");
        }
    }

    #[test]
    fn abandon_can_drop_the_deletions_of_a_destroy() {
        let claim = ObjectKey::new(Kind::PersistentVolumeClaim, "ns", "data-orders-0");
        let mut run = Intended { end: Some(Ending::Destroy), ..Intended::default() };
        let destroy = Intent { end: run.end, abandon: true, ..Intent::default() };
        assert!(destroy.repeats(&run) && !Intent { end: None, ..destroy.clone() }.repeats(&run));
        run.delete.record(&claim, "uid");
        assert!(!destroy.repeats(&run));
        assert!(Intent { delete: [Named::from(&claim)].into(), ..destroy }.repeats(&run));
    }
}
