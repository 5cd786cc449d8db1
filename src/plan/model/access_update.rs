//! What a plan tells its run about the stack's record.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    value::{
        certificate::{Serial, Side},
        member::Id,
    },
    world::observed::journal::Account,
};

/// The facts about access that a run adds to the journal, and how the run stores the record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccessUpdate {
    /// The serial numbers that are already revoked.
    pub revoked: BTreeSet<Serial>,
    /// See [`Journal::undecided_accounts`](crate::world::observed::Journal::undecided_accounts).
    pub undecided_accounts: BTreeSet<Account>,
    /// What a restore takes over from the record beside the backups.
    pub recovered: Recovered,
    /// See [`Journal::read_only_store`](crate::world::observed::Journal::read_only_store).
    pub read_only_store: Option<String>,
    /// Where the record goes. `None` if the run stores none.
    pub destination: Option<RecordDestination>,
}

/// The part of an earlier install's record that the journal lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recovered {
    /// The earlier clusters.
    pub clusters: BTreeSet<Id>,
    /// The public key hashes of the client CAs that were replaced.
    pub former_client_cas: BTreeSet<String>,
    /// The users and roles that the restore must not bring back.
    pub deleted: BTreeSet<Account>,
    /// The users and roles of others.
    pub kept: BTreeSet<Account>,
    /// The users that may have a password in the snapshot.
    pub had_password: BTreeSet<String>,
    /// See [`Access::unrecorded_before`](crate::world::observed::journal::Access::unrecorded_before).
    pub unrecorded_before: Option<jiff::Timestamp>,
}

/// Where and how a run stores the record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RecordDestination {
    /// A hash of the backup location and the keys to encrypt to. `None` if the record goes beside local snapshots.
    pub store: Option<String>,
    /// The CAs to store, each with the start of the name that this tool gives it. A CA with another name came from the
    /// user, and is not stored.
    pub cas: BTreeMap<Side, String>,
}
