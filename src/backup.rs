//! Snapshots that are proven: a copy is restored, started, and read to the end. A checksum does not
//! prove much, because etcd verifies what it restores, not what it saves.
//!
//! ```text
//! by hand     cli/commands/backup.rs, then this file, then backup/store.rs
//! scheduled   desired/jobs/backup.rs makes the CronJob; its pod runs cli/commands/scheduled.rs,
//!             then backup/scheduled.rs, then backup/store.rs
//! ```
//!
//! Nothing here changes the cluster.

pub mod bucket;
pub mod image;
mod scheduled;
pub mod snapshot;
pub(crate) mod store;

use std::{path::Path, time::Duration};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    backup::snapshot::{Confirmed, Place, Saved},
    clients::{
        etcd,
        kubernetes::{self, Reader, Writer},
        tunnel::{self, Operator},
    },
    desired::{COPY_PORT, Desired, RECEIVER},
    value::{
        member::{DataHash, Role},
        object::{Object, ObjectKey},
        version::Version,
    },
    world::{
        observed::{Lookup, Observed},
        roster::{Known, Roster},
        rules::{
            memory,
            restorer::{Progress, progress},
            snapshots,
        },
    },
};

pub use scheduled::Members;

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
    #[error("the drill did not finish, because `{0}` was deleted")]
    Deleted(ObjectKey),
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
    #[error("the drill timed out after {} s: {last}; `--step-timeout` allows more time", .time.as_secs())]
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
    /// How a restored copy differs from the member. A compaction in between changes the hash, but
    /// not what the copy can do.
    pub fn differs_from(&self, copy: &Copy) -> Option<String> {
        let hash = self.hash.filter(|it| it.compacted == copy.hash.compacted && *it != copy.hash)?;
        let (member, is) = (&self.member, copy.hash.hash);
        Some(format!("the restored copy differs from {member}: its hash is {is:x}, not {:x}", hash.hash))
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

    /// Saves a snapshot of a healthy follower, or of the leader if there is none.
    ///
    /// # Errors
    ///
    /// If no member is healthy, or the file cannot be written. Then nothing is left behind.
    pub async fn save(&self, observed: &Observed, folder: &Path, now: Timestamp) -> Result<Backup, Error> {
        let names = &self.desired.names;
        let roster = Roster::of(names, observed);
        let votes = |known: &&Known<'_>| known.listed.is_some_and(|member| member.role == Role::Voter);
        let voters = || roster.members().filter(votes);
        let leader = roster.leader().map(|known| known.ordinal);
        let wrong = |known: &Known<'_>| roster.complaint(known);
        let mut healthy: Vec<&Known<'_>> = voters().filter(|known| wrong(known).is_none()).collect();
        snapshots::followers_first(&mut healthy, |known| Some(known.ordinal) == leader);
        let Some((known, pod)) = healthy.iter().find_map(|known| Some((*known, known.pod?))) else {
            let complaint = |known: &Known<'_>| Some(format!("{} {}", known.name, wrong(known)?));
            let complaints: Vec<String> = voters().filter_map(complaint).collect();
            let unknown = || "none answers".to_owned();
            return Err(Error::Nobody(if complaints.is_empty() { unknown() } else { complaints.join("; ") }));
        };
        let operator = self.operator().await?;
        let member = tunnel::client(&self.reader, names, known.ordinal, pod, &operator);
        let member = member.map_err(|error| Error::Nobody(error.to_string()))?;
        let place = Place { folder, namespace: &names.namespace, stack: &names.stack };
        let saved = match snapshot::save(&member, Confirmed::ByQuorum, place, now).await {
            Err(error @ snapshot::Error::Member(_)) => {
                return Err(self.killed(known.ordinal, now).await.map_or(error.into(), Error::Killed));
            }
            saved => saved?,
        };
        let hash = member.hash(saved.revision).await.ok();
        Ok(Backup { saved, member: known.name.clone(), hash })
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

    /// Restores a copy of a snapshot in this pod, and reads all of it. The pod is deleted afterwards.
    ///
    /// # Errors
    ///
    /// [`Error::Bad`] if the snapshot is of no use.
    pub async fn drill(
        &self,
        drill: Drill<'_>,
        pod: &Object,
        say: &mut impl FnMut(&str),
    ) -> Result<Copy, Error> {
        if self.desired.stack.version.is_before_3_5() {
            return Err(Error::TooOld(self.desired.stack.version));
        }
        let mut last = format!("creating {}", pod.key.name);
        let mut remember = |text: &str| {
            text.clone_into(&mut last);
            say(text);
        };
        let done = tokio::time::timeout(drill.time, self.prove(pod, &drill, &mut remember)).await;
        self.end(&pod.key).await;
        done.unwrap_or(Err(Error::Late { time: drill.time, last }))
    }

    /// Deletes the pod of a drill. If that fails, it ends by itself.
    pub async fn end(&self, pod: &ObjectKey) {
        if let Lookup::Found(found) = self.reader.object(pod).await
            && let Some(uid) = found.uid()
        {
            drop(self.writer.delete(pod, uid).await);
        }
    }

    async fn prove(
        &self,
        pod: &Object,
        drill: &Drill<'_>,
        say: &mut impl FnMut(&str),
    ) -> Result<Copy, Error> {
        self.writer.create(pod).await?;
        loop {
            let found = match self.reader.object(&pod.key).await {
                Lookup::Found(found) => found,
                Lookup::Absent => return Err(Error::Deleted(pod.key.clone())),
                Lookup::Failed(reason) => {
                    say(&reason);
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    continue;
                }
            };
            match progress(&found) {
                Progress::Failed(why) => return Err(Error::Bad(why)),
                Progress::Done => return Err(Error::Bad("etcd exited in the drill pod".to_owned())),
                Progress::Waits(why) => {
                    // Only an event tells of a Secret that cannot be mounted.
                    let events = self.reader.events(&pod.key, found.uid().unwrap_or_default()).await;
                    let of_mount = events.into_iter().find(|event| event.reason == "FailedMount");
                    let why = match of_mount.map(|event| event.message) {
                        Some(why) if why.contains("secret \"") && why.ends_with("not found") => {
                            return Err(Error::NoSecret(why));
                        }
                        Some(why) => format!(" ({why})"),
                        None => why,
                    };
                    say(&format!("waiting for {} to start{why}", pod.key.name));
                }
                Progress::Receives => {
                    say("sending a copy");
                    let receiver = tunnel::dial(&self.reader, pod.key.clone(), RECEIVER);
                    match snapshot::send(&receiver, drill.path, None).await {
                        Ok(()) | Err(snapshot::Error::Member(_)) => {}
                        Err(error) => return Err(error.into()),
                    }
                }
                Progress::Restores => {
                    say("restoring the copy, and reading all of it");
                    if let Ok(copy) = self.copy(&pod.key, drill.revision).await {
                        return Ok(copy);
                    }
                }
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
    }

    /// Asks the copy that a pod serves.
    async fn copy(&self, pod: &ObjectKey, revision: Option<i64>) -> Result<Copy, etcd::Error> {
        let names = &self.desired.names;
        let dial = tunnel::dial(&self.reader, pod.clone(), COPY_PORT);
        let refused = |error: Error| etcd::Error::Unusable(error.to_string());
        let Operator { credentials, password } = self.operator().await.map_err(refused)?;
        let client = match credentials.filter(|_| self.desired.uses_tls()) {
            Some(credentials) => etcd::Client::new(&names.host(0), dial, &credentials)?,
            None => etcd::Client::plain(&names.host(0), dial, password)?,
        };
        let status = client.status().await?;
        let hash = client.hash(revision.unwrap_or(status.revision)).await?;
        Ok(Copy { revision: status.revision, hash })
    }
}

/// What is to be proven.
#[derive(Clone, Copy, Debug)]
pub struct Drill<'a> {
    /// The snapshot.
    pub path: &'a Path,
    /// The revision up to which its data is compared; `None` for all of it.
    pub revision: Option<i64>,
    /// How long it may take.
    pub time: Duration,
}
