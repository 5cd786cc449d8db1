//! Backups: snapshots and the change log, the folders, buckets and claims that keep them, and the way from there
//! to the data of a restore. A snapshot is proven by restoring and reading a copy, because etcd's checksum only
//! shows that it has arrived whole.
//!
//! ```text
//! route.rs        where a snapshot goes, and who takes it there
//! on_request.rs   `backup` and `drill`: by_pod.rs, or else this file, drill.rs and store.rs
//! in_pod.rs       this tool in the pods of desired/jobs/backup.rs: scheduled.rs, then store.rs
//! asked.rs        what `--restore` and `drill` name, and where that is
//! store/pod.rs    a pod that reads a store for this machine
//! follow.rs       runs such a pod
//! keys.rs         what differs under a prefix, and changes.rs what has happened there
//! stream.rs       copies every change to the bucket, where log.rs finds it
//! ```
//!
//! Nothing here changes etcd. In Kubernetes, it only creates and deletes its own pods.

pub(crate) mod asked;
pub mod bucket;
mod by_pod;
mod changes;
mod drill;
mod failure;
mod follow;
pub mod image;
pub(crate) mod in_pod;
pub(crate) mod keys;
pub(crate) mod log;
mod on_request;
pub(crate) mod route;
mod scheduled;
pub mod snapshot;
pub(crate) mod store;
mod stream;

use std::{path::Path, time::Duration};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    backup::snapshot::{Confirmed, Place, Saved},
    clients::{
        etcd::Client,
        kubernetes::{self, Reader, Writer},
        tunnel::{self, Operator},
    },
    desired::Desired,
    value::{member::DataHash, object::ObjectKey, version::Version},
    world::{
        observed::{Lookup, Observed, Pod},
        roster::{Known, Roster},
        rules::{
            memory,
            snapshots::{self, Candidate},
        },
    },
};

pub(crate) use by_pod::Reported;
pub(crate) use changes::{Changes, Keys, Row};
pub use drill::Drill;
pub(crate) use failure::Failure;
pub(crate) use follow::{as_nodes_allow, transfer_in};
pub(crate) use on_request::{Taken, Work};
pub use scheduled::Members;
pub(crate) use scheduled::certificate_in;
pub(crate) use store::Stored;
pub(crate) use stream::{Finder, Streamer};

/// Why there is no backup, or no proof.
#[derive(Debug, Error)]
pub enum Error {
    /// Nobody can be asked for a snapshot.
    #[error("no healthy member can send a snapshot: {0}")]
    Nobody(String),
    /// No snapshot was saved.
    #[error("{0}")]
    Snapshot(#[from] snapshot::Error),
    /// No snapshot was saved, because a member was killed for memory.
    #[error("the snapshot failed, because {0}")]
    Killed(String),
    /// The API server refused something.
    #[error("{0}")]
    Cluster(#[from] kubernetes::Error),
    /// A copy of the snapshot could not be restored or read.
    #[error("the snapshot cannot be restored: {0}")]
    Bad(String),
    /// Its pod is gone, which says nothing about the snapshot.
    #[error("`{0}` was deleted before it was done")]
    Deleted(ObjectKey),
    /// Its node took the pod away, which says nothing about the snapshot either.
    #[error("`{0}` {1}")]
    Evicted(ObjectKey, String),
    /// The copy did not arrive in its pod.
    #[error("the snapshot could not be sent: {0}")]
    NotSent(String),
    /// A pod cannot get the snapshot by itself, so it has to go through this machine.
    #[error("{0}")]
    NeedsHelp(String),
    /// A pod has saved the snapshot, but could not prove it or store it.
    #[error("{0}")]
    NotStored(String),
    /// Its pod needs a Secret that does not exist.
    #[error(
        "the drill cannot start: {0}; run `apply`, or create it yourself if `[tls.existing]` names it. Before an adoption, use `backup --no-drill`"
    )]
    NoSecret(String),
    /// The image of the stack cannot restore a snapshot.
    #[error(
        "etcd {0} has no `etcdutl`, which a drill needs; use `backup --no-drill` until the cluster runs 3.5"
    )]
    TooOld(Version),
    /// It took too long.
    #[error("timed out after {} s: {last}; `--step-timeout` allows more time", .time.as_secs())]
    Late {
        /// How long it waited.
        time: Duration,
        /// What it was doing by then.
        last: String,
    },
}

/// A snapshot, and what the member that sent it has.
#[derive(Debug, Serialize, Deserialize)]
pub struct Backup {
    /// The file.
    pub saved: Saved,
    /// The member's name.
    pub member: String,
    /// The hash of its data up to the snapshot's revision, if it told.
    pub hash: Option<DataHash>,
}

impl Backup {
    /// Saves a snapshot of this member. Without a quorum, the member is not asked for its hash.
    async fn of(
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

    /// How a restored copy differs from the member. A compaction in between changes the hash, but
    /// not what the copy can do.
    pub fn differs_from(&self, copy: &Copy) -> Option<String> {
        let hash = self.hash.filter(|it| it.compacted == copy.hash.compacted && *it != copy.hash)?;
        let (member, is) = (&self.member, copy.hash.hash);
        Some(format!("the restored copy differs from {member}: its hash is {is:x}, not {:x}", hash.hash))
    }

    fn agrees_with(&self, copy: &Copy) -> Result<(), Failure> {
        self.differs_from(copy).map_or(Ok(()), |difference| Err(Failure::Differs(difference)))
    }
}

/// What a restored copy has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Copy {
    /// Its newest revision.
    pub revision: i64,
    /// The hash of its data, up to the revision that was asked for.
    pub hash: DataHash,
}

/// A cluster whose snapshots are saved and proven.
pub struct Source<'a> {
    /// Reads from the API server.
    pub reader: Reader,
    /// Creates and deletes the pod of a drill.
    pub writer: Writer,
    /// The stack, with the version that runs.
    pub desired: &'a Desired,
}

/// The member that is asked for a snapshot.
struct Sender<'a> {
    ordinal: usize,
    pod: &'a Pod,
    /// The size of its database.
    bytes: u64,
}

impl Source<'_> {
    async fn operator(&self) -> Result<Operator, Error> {
        let names = &self.desired.names;
        let credentials = match self.reader.credentials(names).await {
            Lookup::Found(found) => Some(found),
            Lookup::Absent => None,
            Lookup::Failed(reason) => return Err(Error::Nobody(reason)),
        };
        let password = self.reader.root_password(names).await.map_err(Error::Nobody)?;
        Ok(Operator { credentials, password })
    }

    /// A healthy follower, or the leader if there is none.
    fn sender<'o>(&self, observed: &'o Observed) -> Result<Sender<'o>, Error> {
        let roster = Roster::of(&self.desired.names, observed);
        let candidate = |known: &Known<'_>| {
            let status = match roster.complaint(known) {
                Some(complaint) => Err(format!("{} {complaint}", known.name)),
                None => Ok(known.answer()?.clone()),
            };
            Some(Candidate { ordinal: known.ordinal, name: known.name.clone(), status })
        };
        let voters: Vec<Candidate> =
            roster.members().filter(|it| it.is_voter()).filter_map(candidate).collect();
        let sender = |ordinal: usize| {
            let known = roster.at(ordinal)?;
            let bytes = u64::try_from(known.answer()?.db_size).unwrap_or(self.desired.stack.etcd.quota);
            Some(Sender { ordinal, pod: known.pod?, bytes })
        };
        // The roster's complaints cover the cluster's ID and its alarms.
        let senders = match snapshots::senders(&voters, None, &[]) {
            Err(complaints) if !complaints.is_empty() => return Err(Error::Nobody(complaints.join("; "))),
            senders => senders.unwrap_or_default(),
        };
        senders.into_iter().find_map(sender).ok_or_else(|| Error::Nobody("none answers".to_owned()))
    }

    /// A connection to that member, and its ordinal.
    pub(crate) async fn follower(&self, observed: &Observed) -> Result<(usize, Client), Error> {
        let Sender { ordinal, pod, .. } = self.sender(observed)?;
        let member = tunnel::client(&self.reader, &self.desired.names, ordinal, pod, &self.operator().await?);
        Ok((ordinal, member.map_err(|error| Error::Nobody(error.to_string()))?))
    }

    /// Saves a snapshot of a healthy follower, or of the leader if there is none.
    ///
    /// # Errors
    ///
    /// If no member is healthy, or the file cannot be written. Then nothing is left behind.
    pub async fn save(&self, observed: &Observed, folder: &Path, now: Timestamp) -> Result<Backup, Error> {
        let names = &self.desired.names;
        let (ordinal, member) = self.follower(observed).await?;
        let place = Place { folder, namespace: &names.namespace, stack: &names.stack };
        match Backup::of(&member, names.member(ordinal), Confirmed::ByQuorum, place, now).await {
            Err(error @ snapshot::Error::Member(_)) => {
                Err(self.killed(ordinal, now).await.map_or(error.into(), Error::Killed))
            }
            made => Ok(made?),
        }
    }

    /// Says that a member was killed for memory since this time, once the kubelet reports it.
    async fn killed(&self, ordinal: usize, since: Timestamp) -> Option<String> {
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
