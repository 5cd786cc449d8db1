//! One-time operations as the user typed them, before names are resolved to IDs and UIDs.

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

/// The one-time operations and options that the user requests in addition to the stack file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Intent {
    /// The names of the members to replace. Each is removed, loses its data, and rejoins.
    pub replace: BTreeSet<String>,
    /// Whether to restart every member.
    pub restart: bool,
    /// The CAs to rotate.
    pub rotate: BTreeSet<Side>,
    /// Whether to stop trusting the old client CA.
    pub retire: bool,
    /// Whether to create new CAs in place of lost ones.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub allow_new_certificates: bool,
    /// Unknown members to remove, by ID.
    pub remove: BTreeSet<Id>,
    /// Fields to take from other managers.
    pub take: BTreeSet<Owned>,
    /// Existing objects to adopt.
    pub adopt: BTreeSet<Named>,
    /// Whether to adopt the objects and PVCs that a backup tool has restored.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub adopt_restored: bool,
    /// Whether to delete or release the stack as a whole.
    pub end: Option<Ending>,
    /// Objects to delete that would otherwise be kept.
    pub delete: BTreeSet<Named>,
    /// Whether to compact and defragment the databases.
    pub maintain: bool,
    /// The data to restore.
    pub restore: Option<Restore>,
    /// Limits the restore to keys with this prefix. The cluster stays available while they are written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prefix: Option<Key>,
    /// Whether restoring keys also reverts modified keys and deletes newer keys.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub overwrite: bool,
    /// The revision that the restored keys are compared with. Defaults to the current revision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub planned_at: Option<i64>,
    /// Whether the plan for a full restore lists the keys that would change.
    #[serde(skip)]
    pub show_keys: bool,
    /// Whether to skip the snapshot that is normally saved before restoring or deleting members or data.
    pub skip_snapshot: bool,
    /// Whether a restore stops the members before it sends the snapshot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub stop_first: bool,
    /// Whether to discard the operations of an unfinished run instead of resuming them.
    pub abandon: bool,
    /// Whether to dry-run every object, including those that appear unchanged.
    pub verify: bool,
    /// Whether to run the members on their current data instead of rebuilding it, and leave `--restore previous`
    /// unfinished. A run sets this after its rebuild has failed.
    #[serde(skip)]
    pub postpones_rebuild: bool,
    /// The repairs that a guard's plan is limited to. `None` for other plans.
    #[serde(skip)]
    pub scope: Option<Scope>,
}

/// Limits a guard's plan to certain repairs. The plan ignores unrelated differences.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// The repairs to make, each with the evidence that it is needed.
    pub repairs: Proofs,
    /// The ordinal of a member whose pod should be recreated to test whether its volume is really lost.
    pub recreate: Option<usize>,
}

impl Scope {
    /// Returns true if any repair matches the predicate.
    pub(crate) fn any(&self, predicate: impl Fn(Repair) -> bool) -> bool {
        self.repairs.keys().copied().any(predicate)
    }

    pub(crate) fn has(&self, repair: Repair) -> bool {
        self.repairs.contains_key(&repair)
    }

    /// Returns true if there is any repair other than certificate renewal, which only involves Secrets.
    pub(crate) fn involves_members(&self) -> bool {
        self.any(|repair| repair != Repair::Certificates)
    }
}

/// Data to restore.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Restore {
    /// The data that the members had before the last restore.
    Previous,
    /// The data left on surviving members and volumes after a majority of members was lost.
    Survivors,
    /// A snapshot on this machine, or in the stack's bucket.
    Snapshot {
        /// The snapshot's file path or bucket URL.
        path: String,
        /// The SHA-256 of the database. A local file has already been verified. A snapshot in a bucket is verified
        /// later, by a pod.
        sha256: String,
        /// The snapshot's size in bytes.
        #[serde(default)]
        bytes: u64,
        /// Information about the original cluster, read from the snapshot.
        #[serde(default)]
        contents: Contents,
    },
    /// An earlier revision of the running cluster to restore keys from.
    Revision(i64),
    /// The source cluster of `--move-in`, as given by the `ETCDCTL_*` environment variables.
    Moved,
}

impl Intent {
    /// Makes later plans compare keys at the same revision as `planned`, even if clients keep writing. Also turns
    /// off `show_keys`.
    pub(crate) fn pin_key_revision(&mut self, planned: &Intended) {
        let keys =
            self.restore.as_ref().and(planned.put_back.as_ref()).filter(|keys| keys.cluster_id.is_some());
        self.planned_at = self.planned_at.or(keys.map(|keys| keys.planned_at));
        self.show_keys = false;
    }

    /// Returns the interrupted run to resume. Returns `None` if there is none, or with `--abandon`.
    pub fn unfinished_run<'a>(&self, live: &'a Live) -> Option<&'a Run> {
        if self.abandon {
            return None;
        }
        live.journal.found().and_then(Journal::unfinished)
    }
}

impl Restore {
    /// Refers to a snapshot that has not been read, so only its path is known.
    pub(crate) fn unread_snapshot(path: String) -> Self {
        Restore::Snapshot { path, sha256: String::new(), bytes: 0, contents: Contents::default() }
    }

    /// Returns the source for restoring individual keys, or `None` if this data only supports a full restore.
    pub(crate) fn key_restore_origin(&self) -> Option<Origin> {
        match self.clone() {
            Restore::Snapshot { path, sha256, .. } => Some(Origin::Snapshot { sha256, path }),
            Restore::Revision(revision) => Some(Origin::Revision(revision)),
            Restore::Previous | Restore::Survivors | Restore::Moved => None,
        }
    }

    /// Returns true if `source` refers to the same data. Snapshots are compared by hash, not by path.
    pub fn is(&self, source: &Source) -> bool {
        match (self, source) {
            (Restore::Snapshot { sha256, .. }, Source::Snapshot { sha256: other, .. }) => sha256 == other,
            (Restore::Previous, Source::Folder(_) | Source::Rebuild)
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
    fn run_resumes_unless_operations_are_added_or_abandoned() {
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
    fn destroy_with_abandon_resumes_only_if_deletions_are_repeated() {
        let claim = ObjectKey::new(Kind::PersistentVolumeClaim, "ns", "data-orders-0");
        let mut run = Intended { end: Some(Ending::Destroy), ..Intended::default() };
        let destroy = Intent { end: run.end, abandon: true, ..Intent::default() };
        assert!(destroy.repeats(&run) && !Intent { end: None, ..destroy.clone() }.repeats(&run));
        run.delete.record(&claim, "uid");
        assert!(!destroy.repeats(&run));
        assert!(Intent { delete: [Named::from(&claim)].into(), ..destroy }.repeats(&run));
    }
}
