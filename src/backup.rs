//! Saves snapshots and the change log to directories, buckets and PVCs, and finds the data for a restore.
//!
//! etcd's checksum only shows that a snapshot was transferred intact. A snapshot is *proven* once a drill has
//! restored it in a pod and read all of its data. A *proof* is the small file that records this.
//!
//! ```text
//! to_bucket.rs    gets a new snapshot into the bucket; detour.rs tracks the attempts
//! on_request.rs   the `backup` and `drill` commands; uses by_pod.rs, or else this file, drill.rs and store.rs
//! in_pod.rs       runs inside the pods of desired/jobs/backup.rs; uses scheduled.rs and store.rs
//! restore_arg.rs  parses and resolves the argument of `--restore` and `drill`
//! record.rs       writes and reads the stack's record and its encrypted CAs
//! rehearsal.rs    the parts of `drill --in` that differ from other drills
//! this_install.rs finds out which install a new backup belongs to
//! store/pod.rs    manages the relay pod, which reads a store on behalf of this machine
//! follow.rs       creates and deletes a backup or drill pod; helper_pod.rs waits for it
//! keys.rs         compares the keys under a prefix; changes.rs lists their history
//! usage.rs        adds up what fills a database, from a snapshot that is not kept
//! stream.rs       writes every change to the bucket; log.rs reads those changes
//! ```
//!
//! This module never writes to etcd. In Kubernetes, it only creates and deletes its own pods.

pub mod bucket;
mod by_pod;
mod changes;
pub(crate) mod detour;
mod drill;
pub(crate) mod error;
mod failure;
mod follow;
pub(crate) mod helper_pod;
pub mod image;
pub(crate) mod in_pod;
pub(crate) mod keys;
pub(crate) mod log;
mod on_request;
pub(crate) mod record;
pub(crate) mod rehearsal;
pub(crate) mod restore_arg;
mod scheduled;
pub mod snapshot;
pub(crate) mod store;
mod stream;
pub(crate) mod this_install;
mod to_bucket;
pub mod usage;

use std::{path::Path, time::Duration};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{
    backup::snapshot::{Confirmed, Place, SavedSnapshot},
    clients::{
        etcd::Client,
        kubernetes::{Reader, Writer},
        tunnel::{self, Operator},
    },
    desired::Desired,
    value::{
        certificate::Credentials,
        member::DataHash,
        usage::{Scope, Usage},
    },
    world::{
        observed::{Lookup, Observed, Pod},
        roster::{MemberFacts, Roster},
        rules::{
            memory,
            snapshots::{self, Candidate},
        },
    },
};

pub(crate) use bucket::{help_for_wrong_setting, reports_missing_key};
pub(crate) use by_pod::Reported;
pub(crate) use changes::{Changes, Keys, Row};
pub use error::Error;
pub(crate) use failure::BackupFailure;
pub(crate) use follow::with_schedulable_disk_request;
pub(crate) use helper_pod::transfer_in;
pub use log::recipe::Recipe;
pub(crate) use on_request::{Taken, Work};
pub use scheduled::Members;
pub(crate) use scheduled::read_certificate;
pub(crate) use store::Stored;
pub(crate) use stream::{Finder, Streamer};

/// A saved snapshot, with the name and data hash of the member that sent it.
#[derive(Debug, Serialize, Deserialize)]
pub struct Backup {
    /// The snapshot file.
    pub saved: SavedSnapshot,
    /// The member's name.
    pub member: String,
    /// The member's data hash at the snapshot's revision, or `None` if the member did not report it.
    pub hash: Option<DataHash>,
}

impl Backup {
    /// Saves a snapshot of this member. Without a quorum, the member is not asked for its hash.
    async fn save_from_member(
        client: &Client,
        member: String,
        confirmed: Confirmed,
        place: Place<'_>,
        now: Timestamp,
    ) -> Result<Self, snapshot::Error> {
        let saved = snapshot::save(client, confirmed, place, now).await?;
        let hash =
            if confirmed == Confirmed::ByQuorum { client.hash(saved.revision).await.ok() } else { None };
        Ok(Backup { saved, member, hash })
    }

    /// Describes how the restored cluster's hash differs from the member's hash. Returns `None` if the hashes match or
    /// cannot be compared. Compaction changes a hash, so a comparison needs equal compaction revisions.
    pub fn differs_from(&self, restored: &RestoredState) -> Option<String> {
        let hash = self.hash.filter(|hash| hash.contradicts(restored.hash))?;
        let member = &self.member;
        let restored_hash = restored.hash.hash;
        Some(format!(
            "the restored copy differs from {member}: its hash is {restored_hash:x}, not {:x}",
            hash.hash
        ))
    }

    fn require_same_hash(&self, restored: &RestoredState) -> Result<(), BackupFailure> {
        self.differs_from(restored).map_or(Ok(()), |difference| Err(BackupFailure::Differs(difference)))
    }
}

/// The state of a cluster that was restored from a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestoredState {
    /// The restored cluster's latest revision.
    pub revision: i64,
    /// The data hash up to the requested revision.
    pub hash: DataHash,
    /// The number of keys, if they were counted.
    pub keys: Option<i64>,
}

/// A cluster whose snapshots are saved and proven.
pub struct BackupSource<'a> {
    /// Reads from the API server.
    pub reader: Reader,
    /// Creates and deletes the pod of a drill.
    pub writer: Writer,
    /// The desired stack, with its version replaced by the running cluster's version.
    pub desired: &'a Desired,
    /// The credentials to use instead of the stack's admin certificate.
    pub credentials: Option<Credentials>,
}

/// The member that is asked for a snapshot.
struct Sender<'a> {
    ordinal: usize,
    pod: &'a Pod,
    /// The size of the member's database.
    bytes: u64,
}

impl BackupSource<'_> {
    async fn load_operator(&self) -> Result<Operator, Error> {
        if self.credentials.is_some() {
            return Ok(Operator { credentials: self.credentials.clone(), password: None });
        }
        let names = &self.desired.names;
        let credentials = match self.reader.credentials(names).await {
            Lookup::Found(found) => Some(found),
            Lookup::Absent => None,
            Lookup::Failed(reason) => return Err(Error::Nobody(reason)),
        };
        let password = self.reader.root_password(names).await.map_err(Error::Nobody)?;
        Ok(Operator { credentials, password })
    }

    /// Picks a healthy follower, or the leader if there is none.
    fn choose_snapshot_member<'o>(&self, observed: &'o Observed) -> Result<Sender<'o>, Error> {
        let roster = Roster::of(&self.desired.names, observed);
        let candidate = |member: &MemberFacts<'_>| {
            let status = match roster.complaint(member) {
                Some(complaint) => Err(format!("{} {complaint}", member.name)),
                None => Ok(member.response()?.clone()),
            };
            Some(Candidate { ordinal: member.ordinal, name: member.name.clone(), status })
        };
        let voters: Vec<Candidate> =
            roster.members().filter(|member| member.is_voter()).filter_map(candidate).collect();
        let sender = |ordinal: usize| {
            let member = roster.at(ordinal)?;
            let bytes = u64::try_from(member.response()?.db_size).unwrap_or(self.desired.stack.etcd.quota);
            Some(Sender { ordinal, pod: member.pod?, bytes })
        };
        // `Roster::complaint` has already checked the cluster ID and the alarms.
        let senders = match snapshots::rank_snapshot_sources(&voters, None, &[]) {
            Err(complaints) if !complaints.is_empty() => return Err(Error::Nobody(complaints.join("; "))),
            senders => senders.unwrap_or_default(),
        };
        senders.into_iter().find_map(sender).ok_or_else(|| Error::Nobody("none answers".to_owned()))
    }

    /// Returns the ordinal of a healthy follower and a client for it. Falls back to the leader.
    pub(crate) async fn connect_to_follower(&self, observed: &Observed) -> Result<(usize, Client), Error> {
        let Sender { ordinal, pod, .. } = self.choose_snapshot_member(observed)?;
        let member =
            tunnel::client(&self.reader, &self.desired.names, ordinal, pod, &self.load_operator().await?);
        Ok((ordinal, member.map_err(|error| Error::Nobody(error.to_string()))?))
    }

    /// Saves a snapshot of a healthy follower, or of the leader if there is none.
    ///
    /// # Errors
    ///
    /// Fails if no member is healthy or the file cannot be written. No partial file is left behind.
    pub async fn save(&self, observed: &Observed, dir: &Path, now: Timestamp) -> Result<Backup, Error> {
        let names = &self.desired.names;
        let (ordinal, member) = self.connect_to_follower(observed).await?;
        let place = Place { dir, namespace: &names.namespace, stack: &names.stack };
        let saved = Backup::save_from_member(&member, names.member(ordinal), Confirmed::ByQuorum, place, now);
        let backup = self.explain_oom_kill(saved.await, ordinal, now).await?;
        self.mark_local_snapshot(&backup.saved.path).await?;
        Ok(backup)
    }

    /// Measures what fills the database of the member that [`BackupSource::save`] would choose. Also returns that
    /// member's name.
    pub(crate) async fn measure_usage(
        &self,
        observed: &Observed,
        dir: &Path,
        scope: Scope,
        now: Timestamp,
    ) -> Result<(String, Usage), Error> {
        let (ordinal, member) = self.connect_to_follower(observed).await?;
        let measured = usage::measure(&member, dir, scope).await;
        let usage = self.explain_oom_kill(measured, ordinal, now).await?;
        Ok((self.desired.names.member(ordinal), usage))
    }

    /// Passes on the result of a snapshot that began at `since`. If the member broke off because it was OOM-killed, the
    /// error says so.
    async fn explain_oom_kill<T>(
        &self,
        result: Result<T, snapshot::Error>,
        ordinal: usize,
        since: Timestamp,
    ) -> Result<T, Error> {
        match result {
            Err(error @ snapshot::Error::Member(_)) => {
                Err(self.wait_for_oom_kill(ordinal, since).await.map_or(error.into(), Error::Killed))
            }
            result => Ok(result?),
        }
    }

    /// Records next to a new local snapshot that it belongs to this install and this Kubernetes cluster.
    pub(crate) async fn mark_local_snapshot(&self, file: &Path) -> Result<(), snapshot::Error> {
        snapshot::marks::record(file, &this_install::read(&self.reader, self.desired).await)?;
        match self.reader.kubernetes_cluster().await {
            Some(cluster) => snapshot::marks::record_kubernetes_cluster(file, &cluster),
            None => Ok(()),
        }
    }

    /// Waits briefly for the kubelet to report that the member was OOM-killed after `since`, and describes the
    /// kill.
    async fn wait_for_oom_kill(&self, ordinal: usize, since: Timestamp) -> Option<String> {
        let reported = async {
            loop {
                let pod = self.reader.pod(&self.desired.names, ordinal).await;
                if let Some(killed) = memory::killed_since(pod.found()?, since) {
                    return Some(killed);
                }
                tokio::time::sleep(Duration::from_millis(500)).await;
            }
        };
        tokio::time::timeout(memory::REPORTED_WITHIN, reported).await.ok()?
    }
}
