//! The stack's record, which is kept beside its backups.
//!
//! A snapshot holds etcd's keys, users and roles. It does not say which certificates were issued or revoked, or which
//! users were deleted later. The namespace does, but a recovery cannot rely on the namespace. The record has these facts,
//! and no secret.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::journal::{Access, Accounts};
use crate::value::{member::Id, message::Message, revocation::ClientCertificate};

/// One version of a stack's record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StackRecord {
    /// What the journal knows.
    pub access: Access,
    /// The certificates that the client CA's Secret records.
    pub certificates: Vec<ClientCertificate>,
}

impl StackRecord {
    /// Whether a recovery would learn nothing from this record, so that it need not be stored.
    pub fn is_empty(&self) -> bool {
        let Access { former_client_cas, revoked, accounts, cas, .. } = &self.access;
        self.certificates.is_empty()
            && former_client_cas.is_empty()
            && revoked.is_empty()
            && *accounts == Accounts::default()
            && cas.is_none()
    }

    /// Whether the stack has ever accepted one of these client CAs.
    pub(crate) fn knows_any_of(&self, cas: &BTreeSet<&str>) -> bool {
        self.access.client_cas.union(&self.access.former_client_cas).any(|key| cas.contains(key.as_str()))
    }
}

/// A record that was read from a store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundRecord {
    /// The record.
    pub record: StackRecord,
    /// The path or address of the record's encrypted CAs, if that file exists.
    pub cas_file: Option<String>,
}

/// What the stores hold for the restore of one snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Records {
    /// The newest records of each install.
    pub found: Vec<FoundRecord>,
    /// The cluster that the snapshot was taken from, if its name says so.
    pub snapshot_cluster: Option<Id>,
    /// Whether the snapshot is another stack's, and is in this stack's backup location.
    pub shares_store: bool,
    /// Why a store could not be listed, or a record could not be read.
    pub unread: Vec<Message>,
}

impl Records {
    /// Returns the newest record that descends from the snapshot's cluster, or else the newest of all.
    ///
    /// An empty cluster that took the place of the lost one has a newer record, but knows nothing about the snapshot.
    pub fn newest(&self) -> Option<&FoundRecord> {
        self.newest_where(|_| true)
    }

    /// Returns the record whose CAs a recovery restores: the newest that names any, unless the stack has since moved to
    /// another client CA.
    ///
    /// That need not be the newest record of all. A recovered stack's journal only names the CAs once a run has stored
    /// them again, and a backup may store the journal's record before that.
    pub fn newest_with_cas(&self) -> Option<&FoundRecord> {
        let current = self.newest_where(|access| access.cas.is_some() || !access.client_cas.is_empty())?;
        if current.record.access.cas.is_some() {
            return Some(current);
        }
        let trusted = &current.record.access.client_cas;
        self.newest_where(|access| access.cas.is_some() && !access.client_cas.is_disjoint(trusted))
    }

    fn newest_where(&self, is_wanted: impl Fn(&Access) -> bool) -> Option<&FoundRecord> {
        self.found.iter().filter(|found| is_wanted(&found.record.access)).max_by_key(|found| {
            let access = &found.record.access;
            (self.snapshot_cluster.is_some_and(|id| access.clusters.contains(&id)), access.changed_at)
        })
    }

    /// Returns every record.
    pub fn all(&self) -> impl Iterator<Item = &StackRecord> {
        self.found.iter().map(|found| &found.record)
    }
}
