//! The journal's part of the record that is kept beside the stack's backups.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

use super::{Account, Journal};
use crate::value::{
    certificate::{Serial, Side},
    member::Id,
};

/// Who has access to the stack and who has lost it, apart from the certificates that the client CA's Secret records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Access {
    /// When a run last saw a change to the record. Of two records, the later one is right.
    pub changed_at: Timestamp,
    /// The IDs of the stack's clusters, including those of the installs that it was recovered from.
    pub clusters: BTreeSet<Id>,
    /// The public key hashes of the CAs whose client certificates the members accept.
    pub client_cas: BTreeSet<String>,
    /// The public key hashes of the client CAs that have been replaced.
    pub former_client_cas: BTreeSet<String>,
    /// The serial numbers of all revoked certificates. With `[tls.existing]`, no Secret records them.
    pub revoked: BTreeSet<Serial>,
    /// When the stack was recovered with its CA, but without a record. Some earlier certificates may be unknown.
    pub unrecorded_before: Option<Timestamp>,
    /// The etcd users and roles.
    pub accounts: Accounts,
    /// The encrypted CAs beside the record. `None` without `backup.include_cas`.
    pub cas: Option<StoredCas>,
}

/// The etcd users and roles of a stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Accounts {
    /// Those that runs have created.
    pub created: BTreeSet<Account>,
    /// Those that runs have deleted.
    pub deleted: BTreeSet<Account>,
    /// Those of others, which runs have kept.
    pub kept: BTreeSet<Account>,
    /// The users that have or had a password.
    pub had_password: BTreeSet<String>,
}

/// A file with a stack's encrypted CAs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StoredCas {
    /// The hash in the file's name, which covers the CAs' certificates and the keys that they are encrypted to.
    pub hash: String,
    /// The public key hashes of each side's CA, followed during a rotation by that of its successor.
    pub keys: BTreeMap<Side, Vec<String>>,
}

/// Whether the current record has reached the backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Upload {
    /// The record is stored. The value is a hash of the record and of its destination.
    Done(String),
    /// The last attempt has failed.
    Failed {
        /// When the attempt was made.
        at: Timestamp,
        /// The error.
        why: String,
        /// Whether the current CAs are missing too. A scheduled backup stores the record, but not the CAs.
        lacks_cas: bool,
    },
}

impl Access {
    /// Whether nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Access::default()
    }

    /// Makes this record later than all earlier ones of the install, even if the clock has gone back.
    pub(crate) fn mark_changed(&mut self, now: Timestamp) {
        self.changed_at = now.max(self.changed_at + SignedDuration::from_millis(1));
    }

    /// Records which client CAs the members accept now.
    pub(crate) fn trust(&mut self, client_cas: BTreeSet<String>) {
        self.former_client_cas = &(&self.former_client_cas | &self.client_cas) - &client_cas;
        self.client_cas = client_cas;
    }
}

impl Journal {
    /// Copies the accounts and the cluster ID into [`Journal::access`].
    pub(crate) fn update_access(&mut self, now: Timestamp) {
        let with_password =
            self.auth.users.iter().filter(|(_, secret)| secret.is_some()).map(|(name, _)| name);
        let accounts = Accounts {
            created: self.auth.accounts().collect(),
            deleted: self.accounts.deleted.clone(),
            kept: self.accounts.kept.clone().unwrap_or_default(),
            had_password: with_password.chain(&self.auth.had_password).cloned().collect(),
        };
        let has_new_cluster = self.cluster_id.is_some_and(|id| self.access.clusters.insert(id));
        if has_new_cluster || accounts != self.access.accounts {
            self.access.accounts = accounts;
            self.access.mark_changed(now);
        }
    }
}
