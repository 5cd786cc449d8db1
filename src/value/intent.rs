//! One-time operations as the user typed them, before names are resolved to IDs and UIDs.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    certificate::Side,
    field::Owned,
    key::Key,
    member::{Contents, Id},
    object::Named,
    repair::{Proofs, Repair},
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
    /// The path or address of the snapshot, if `restore` names a downloaded or converted copy of it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub copied_from: Option<String>,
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
    /// Whether the stack file's `[once]` table has requested the operations, instead of flags.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_from_table: bool,
    /// Whether to run the members on their current data instead of rebuilding it, and leave `--restore previous`
    /// unfinished. A run sets this after its rebuild has failed.
    #[serde(skip)]
    pub postpones_rebuild: bool,
    /// The repairs that a guard's plan is limited to. `None` for other plans.
    #[serde(skip)]
    pub scope: Option<Scope>,
}

impl Intent {
    /// Returns `operations` with this intent's options, and with the deletions that its allowances request.
    #[must_use]
    pub fn with_operations(&self, operations: Intent) -> Intent {
        let Intent { skip_snapshot, stop_first, verify, .. } = *self;
        Intent { skip_snapshot, stop_first, verify, delete: &self.delete | &operations.delete, ..operations }
    }

    /// Whether anything but a deletion is requested in addition to the stack file.
    pub fn has_operations(&self) -> bool {
        *self != self.with_operations(Intent::default())
    }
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

impl Restore {
    /// Refers to a snapshot that has not been read, so only its path is known.
    pub(crate) fn unread_snapshot(path: String) -> Self {
        Restore::Snapshot { path, sha256: String::new(), bytes: 0, contents: Contents::default() }
    }
}

/// Whether a stack is destroyed or released.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Ending {
    /// The objects that runs created are deleted, except those that hold data or CAs.
    Destroy,
    /// The cluster keeps running unchanged, but is no longer managed.
    #[serde(rename = "forget")]
    Release,
}
