//! Describes a restore of individual keys into a running cluster. These types never contain the keys' values.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{key::Key, member::Id};

/// The keys to put back. Their list follows from this alone, so it stays the same while clients write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PutBack {
    /// What they begin with; empty for all keys.
    pub prefix: Key,
    /// Whether changed keys are reset, and newer ones deleted. Otherwise only missing keys are created.
    pub overwrite: bool,
    /// Where their old values come from.
    pub origin: Origin,
    /// The revision that those are compared with. A key that changes after it is left alone.
    pub planned_at: i64,
    /// The cluster that this revision is of; `None` if the same run creates it.
    pub cluster_id: Option<Id>,
}

/// Where old values come from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Origin {
    /// A revision of the cluster: from etcd's history if that still has it, or else from the change log.
    Revision(i64),
    /// A snapshot.
    Snapshot {
        /// The SHA-256 of its database.
        sha256: String,
        /// The file, on the machine of the run; or its address in a bucket.
        path: String,
    },
}

impl Origin {
    /// Returns the origin as a `--restore` argument, and an identifier for comparing origins regardless of file path.
    pub(crate) fn typed(&self) -> (String, String) {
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

/// How the keys differ from what they were.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct KeyChanges {
    /// What they begin with; empty for all keys.
    pub prefix: Key,
    /// Where the old keys were read, in words.
    pub source: String,
    /// The revision that they were compared with.
    pub compared_with: i64,
    /// How many are missing, and are created.
    pub create: usize,
    /// How many get their old values.
    pub reset: usize,
    /// How many are newer, and are deleted.
    pub delete: usize,
    /// How many were written since, and stay.
    pub stay: usize,
    /// How many differ, but are left alone because they had or have a lease.
    pub leased: usize,
    /// The size of the keys and values that are written.
    pub bytes: u64,
    /// The size of all old keys with their values, which a run keeps in memory. It is not saved.
    #[serde(skip)]
    pub old_bytes: u64,
    /// Each key that differs, with the size of its old value. It is only for a terminal, and never saved.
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
        log: Option<String>,
    },
    /// Any other failure, with an error message and optional advice.
    Failed(String, Option<String>),
    /// A member is currently unresponsive.
    NoAnswer(String),
}

/// Estimates the bytes that one key and its value add to a transaction. The key counts twice, because it also appears
/// in the comparison.
pub(crate) fn size_in_a_request(key: &Key, value: u64) -> u64 {
    2 * key.0.len() as u64 + value + 48
}

/// The fixed overhead of a transaction request, in bytes.
pub(crate) const REQUEST: u64 = 128;
