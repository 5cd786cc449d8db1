//! Describes a restore of individual keys into a running cluster. These types never contain the keys' values.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{key::Key, member::Id, message::Message};

/// The keys to restore into a running cluster. These fields fully determine the list, even while clients write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct KeyRestore {
    /// The prefix of the keys to restore. Empty for all keys.
    pub prefix: Key,
    /// Whether changed keys are reset, and newer ones deleted. Otherwise only missing keys are created.
    pub overwrite: bool,
    /// Where the old values come from.
    pub origin: Origin,
    /// The revision that the old values are compared with. Keys that change after this revision are left alone.
    pub planned_at: i64,
    /// The cluster that `planned_at` refers to. Not set if the same run creates the cluster.
    pub cluster_id: Option<Id>,
}

/// Where the values to restore come from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    /// An earlier revision of the cluster. It is read from etcd or, if it has been compacted, from the change log.
    Revision(i64),
    /// A snapshot.
    Snapshot {
        /// The SHA-256 of the snapshot's database.
        sha256: String,
        /// The snapshot's local path, or its URL in a bucket.
        path: String,
    },
}

impl Origin {
    /// Returns `(argument, identity)`. The argument is what the user passes to `--restore`. The identity is for
    /// comparing origins, and does not depend on a snapshot's path.
    pub(crate) fn argument_and_identity(&self) -> (String, String) {
        match self {
            Origin::Revision(revision) => (format!("@{revision}"), format!("@{revision}")),
            Origin::Snapshot { sha256, path } => (path.clone(), sha256.clone()),
        }
    }

    /// Clears a snapshot's path, so that the origin compares equal wherever the file is stored.
    pub(crate) fn forget_path(&mut self) {
        if let Origin::Snapshot { path, .. } = self {
            path.clear();
        }
    }
}

/// What a restore does with a key that differs from its old state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    /// The key is missing, and will be created.
    Create,
    /// The key will be reset to its old value.
    Reset,
    /// The key was created after the restore point, and will be deleted.
    Delete,
    /// The key was written after the restore point, and is left unchanged.
    Stays,
    /// The key is skipped because it had or has a lease. A lock must not be restored without its holder.
    Leased,
}

/// How the current keys differ from the keys at the restore point.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct KeyChanges {
    /// The prefix of the compared keys. Empty for all keys.
    pub prefix: Key,
    /// A description of where the old keys were read from.
    pub source: Message,
    /// The revision that the old keys were compared with.
    pub compared_with: i64,
    /// The number of missing keys to create.
    pub create: usize,
    /// The number of keys to reset to their old values.
    pub reset: usize,
    /// The number of keys to delete because they were created after the restore point.
    pub delete: usize,
    /// The number of keys that were written after the restore point and are left unchanged.
    pub stay: usize,
    /// The number of keys that differ, but are skipped because they had or have a lease.
    pub leased: usize,
    /// The size of the keys and values that are written.
    pub bytes: u64,
    /// The total size of the old keys and values, which a run keeps in memory. Not serialized.
    #[serde(skip)]
    pub old_bytes: u64,
    /// Each key that differs, with the size of its old value. Only used for terminal output, and not serialized.
    #[serde(skip)]
    pub listed: Vec<(Fate, Key, u64)>,
}

impl KeyChanges {
    /// Adds a key to the list and updates the totals.
    pub fn add(&mut self, fate: Fate, key: Key, old_size: u64) {
        match fate {
            Fate::Create => self.create += 1,
            Fate::Reset => self.reset += 1,
            Fate::Delete => self.delete += 1,
            Fate::Stays => self.stay += 1,
            Fate::Leased => self.leased += 1,
        }
        if matches!(fate, Fate::Create | Fate::Reset | Fate::Delete) {
            self.bytes += key.0.len() as u64 + old_size;
        }
        self.listed.push((fate, key, old_size));
    }

    /// Returns the number of keys to create, reset or delete.
    pub fn writes(&self) -> usize {
        self.create + self.reset + self.delete
    }
}

/// Why the old keys cannot be compared with the current ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotCompared {
    /// The cluster has not reached the revision `planned_at`.
    PlannedAtInFuture,
    /// etcd has compacted the revision `planned_at`.
    PlannedAtCompacted,
    /// etcd has compacted the revision to restore.
    Compacted {
        /// The oldest revision that etcd still has.
        oldest: i64,
        /// Why the change log cannot provide the revision either. `None` if there is no change log.
        log: Option<Message>,
    },
    /// Any other failure, with an error message and optional advice.
    Failed(Message, Option<Message>),
    /// A member is currently unresponsive.
    NoResponse(String),
}

/// Estimates the bytes that one key and its value add to a transaction. The key counts twice, because it also appears
/// in the transaction's condition.
pub(crate) fn estimate_transaction_bytes(key: &Key, value: u64) -> u64 {
    2 * key.0.len() as u64 + value + 48
}

/// The fixed overhead of a transaction request, in bytes.
pub(crate) const REQUEST: u64 = 128;
