//! One watch on all keys, and the rule that says whether a timeline continues.
//!
//! A connection watches from the last revision of a timeline, not from the next one. The timeline continues if
//! the cluster has reached that revision, and sends the same changes for it. That covers restores, gaps, and
//! disks that were rolled back.
//!
//! The watch of a member that is cut off stays open and silent. Only a linearizable read shows that.

use std::{collections::VecDeque, io, mem, pin::pin, time::Duration};

use futures::{StreamExt as _, stream};
use tokio::time::{Instant, sleep, timeout};

use super::{SECOND, Streamer, spool::Position};
use crate::{
    backup::log::{
        self,
        names::TimelineName,
        recipe,
        segment::{End, Lease, fingerprint},
    },
    clients::etcd::{self, Client, Ended, Watch, Watched, Written},
    value::{key::Key, limit::ETCD_KEYS, member::Id},
};

/// How many revisions are caught up at most: that stalls the member's writes for longer and longer.
const FAR_BEHIND: i64 = 50_000;
/// How long a watch may take to begin, and how long it may stay behind a read without any progress.
const BEGINS_WITHIN: Duration = Duration::from_secs(10);
const STALLED: Duration = Duration::from_secs(5);
/// How long a segment waits to learn about its leases, how many are asked about at once, and how many can
/// wait for the next segment.
const FOR_LEASES: Duration = Duration::from_millis(300);
const AT_ONCE: usize = 32;
const LEASES: usize = 20_000;

/// Why a connection has ended.
enum Interruption {
    /// Another member, or a later attempt, may do.
    Member(String),
    /// The timeline cannot continue.
    Gap(String),
    Disk(io::Error),
}

impl From<etcd::Error> for Interruption {
    fn from(error: etcd::Error) -> Self {
        Interruption::Member(error.to_string())
    }
}

impl From<Ended> for Interruption {
    fn from(ended: Ended) -> Self {
        match ended {
            Ended::Failed(error) => error.into(),
            other => Interruption::Gap(other.to_string()),
        }
    }
}

impl From<io::Error> for Interruption {
    fn from(error: io::Error) -> Self {
        Interruption::Disk(error)
    }
}

/// A watch that has begun.
struct Begun {
    watch: Watch,
    /// Of the revision that it began with.
    fingerprint: Vec<u8>,
    /// The later changes that came with those.
    later: Vec<Written>,
}

/// What a linearizable read has shown: the cluster had at least this revision when it was asked.
struct Reading {
    asked: i64,
    cluster_id: Id,
    revision: i64,
}

impl Streamer<'_> {
    /// Watches one member after another. Only a disk that fails ends it.
    pub(super) async fn follow(&self) -> io::Error {
        let (mut failed, mut gap, mut said) = (None, None, String::new());
        loop {
            let ended = match self.finder.find(failed.as_deref()).await {
                Ok((address, client)) => self.connection(failed.insert(address), &client, &mut gap).await,
                Err(why) => Err(Interruption::Member(why)),
            };
            // In a disaster, this is the last one.
            if self.spool.borrow().has_open()
                && let Err(error) = self.close(&[])
            {
                return error;
            }
            let why = match ended {
                Ok(()) => "the disk has no room for more segments".to_owned(),
                Err(Interruption::Member(why)) => why,
                Err(Interruption::Gap(why)) => gap.insert(why).clone(),
                Err(Interruption::Disk(error)) => return error,
            };
            if mem::replace(&mut said, why.clone()) == why {
                sleep(SECOND / 2).await;
            } else {
                (self.say)(&format!("Not watching: {why}"));
                sleep(SECOND / 10).await;
            }
            while self.spool.borrow().is_full() {
                sleep(SECOND).await;
            }
        }
    }

    /// Watches a member until the disk is full.
    async fn connection(
        &self,
        address: &str,
        client: &Client,
        gap: &mut Option<String>,
    ) -> Result<(), Interruption> {
        let (cluster_id, Begun { mut watch, later, .. }) = self.join(client, gap).await?;
        (self.say)(&format!("Watching {address} from revision {}", self.last()));
        let next_reading = async || {
            sleep(SECOND / 2).await;
            let late = || Interruption::Member(format!("{address} did not confirm a read within a second"));
            timeout(SECOND, self.read(client)).await.map_err(|_| late())?
        };
        let (mut reading, mut ahead, mut moved) = (pin!(next_reading()), VecDeque::new(), Instant::now());
        self.take(&later)?;
        loop {
            tokio::select! {
                watched = watch.next() => if let Watched::Changes(changes) = watched? {
                    self.take(&changes)?;
                    moved = Instant::now();
                },
                read = &mut reading => {
                    ahead.push_back(read?);
                    reading.set(next_reading());
                }
            }
            while let Some(read) = ahead.pop_front_if(|read| read.revision <= self.last()) {
                if read.cluster_id != cluster_id {
                    return Err(Interruption::Member(format!("{address} is of another cluster now")));
                }
                self.spool.borrow_mut().position.iter_mut().for_each(|at| at.end.complete = read.asked);
                moved = Instant::now();
            }
            if moved.elapsed() > STALLED {
                return Err(Interruption::Member(format!("the watch on {address} makes no progress")));
            }
            if self.spool.borrow().is_due() {
                self.close(&self.ask_about(client).await)?;
                if self.spool.borrow().is_full() {
                    return Ok(());
                }
            }
        }
    }

    /// Begins to watch: on its own timeline, on the newest one of this cluster, or on a new one.
    async fn join(&self, client: &Client, gap: &mut Option<String>) -> Result<(Id, Begun), Interruption> {
        let own = self.spool.borrow().position.clone();
        let cluster_id = self.read(client).await?.cluster_id;
        let known = match own.filter(|own| own.timeline.cluster_id == cluster_id) {
            Some(own) => Ok(own),
            None => self.newest_in_bucket(cluster_id).await?,
        };
        // After the bucket, or another streamer could have got further than this.
        let Reading { asked, revision, .. } = self.read(client).await?;
        let why = match (gap.clone(), known) {
            (Some(why), _) | (None, Err(why)) => why,
            (_, Ok(known)) if known.end.last > revision => {
                format!("the cluster is back at revision {revision}")
            }
            (_, Ok(known)) if revision - known.end.last > FAR_BEHIND => {
                format!("the log is {} revisions behind", revision - known.end.last)
            }
            (_, Ok(known)) => match begin(client, known.end.last).await {
                Ok(begun) if begun.fingerprint == known.end.fingerprint => {
                    self.spool.borrow_mut().resume(known);
                    return Ok((cluster_id, begun));
                }
                Ok(_) => format!("the cluster has other changes at revision {}", known.end.last),
                Err(Interruption::Gap(why)) => why,
                Err(other) => return Err(other),
            },
        };
        let begun = match begin(client, revision).await {
            // That revision is too large, and on an idle cluster it stays the last one. The snapshot has it.
            Err(Interruption::Gap(_)) => {
                let watch = client.watch(&Key::default(), revision + 1, ETCD_KEYS).await?;
                Begun { watch, fingerprint: Vec::new(), later: Vec::new() }
            }
            begun => begun?,
        };
        let timeline = TimelineName::new(cluster_id, revision, self.clock.now());
        let (fingerprint, in_use) =
            (begun.fingerprint.clone(), client.status().await?.db_size_in_use.unsigned_abs());
        let end =
            End { cluster_id: cluster_id.0, first: 0, last: revision, fingerprint, complete: asked, in_use };
        self.spool.borrow_mut().resume(Position { timeline, end });
        self.close(&[])?;
        *gap = None;
        self.timelines.set(self.timelines.get() + 1);
        (self.say)(&format!("Timeline {timeline} begins, because {why}"));
        Ok((cluster_id, begun))
    }

    /// Where the newest timeline of a cluster ends, or why that is of no use.
    async fn newest_in_bucket(&self, cluster_id: Id) -> Result<Result<Position, String>, Interruption> {
        let not_now = |error: &dyn ToString| Interruption::Member(error.to_string());
        let all = self.asked(self.log.timelines(&[]).await).map_err(|error| not_now(&error))?;
        let Some(newest) = all.iter().find(|one| one.name.cluster_id == cluster_id) else {
            return Ok(Err(format!("cluster {cluster_id} has none yet")));
        };
        match recipe::read(self.log.bucket, &newest.newest).await {
            Ok(segment) => Ok(Ok(Position { timeline: newest.name, end: segment.end })),
            Err(error @ log::Error::Bucket(crate::backup::bucket::Error::Refused { .. })) => {
                Err(not_now(&error))
            }
            Err(error) => Ok(Err(error.to_string())),
        }
    }

    async fn read(&self, client: &Client) -> Result<Reading, Interruption> {
        let asked = self.clock.now().as_millisecond();
        let (cluster_id, revision) = client.revision().await?;
        Ok(Reading { asked, cluster_id, revision })
    }

    fn last(&self) -> i64 {
        self.spool.borrow().position.as_ref().map_or(0, |position| position.end.last)
    }

    fn take(&self, changes: &[Written]) -> Result<(), Interruption> {
        let now = self.clock.now();
        for changes in changes.chunk_by(|one, other| one.record.revision == other.record.revision) {
            let (revision, last) = (changes[0].record.revision, self.last());
            if revision != last + 1 {
                return Err(Interruption::Gap(format!("revision {revision} came after {last}")));
            }
            self.spool.borrow_mut().add(changes, now)?;
            let mut leases = self.leases.borrow_mut();
            let room = LEASES.saturating_sub(leases.len());
            leases.extend(changes.iter().map(|one| one.record.lease).filter(|lease| *lease != 0).take(room));
        }
        Ok(())
    }

    /// Learns what events do not say: the size of the database, and for how long leases were granted. Those
    /// that are not answered in time stay in the set.
    pub(super) async fn ask_about(&self, client: &Client) -> Vec<Lease> {
        let (mut granted, leases) = (Vec::new(), self.leases.borrow().clone());
        let of_leases = async {
            let asked = stream::iter(leases).map(async |id| (id, client.granted(id).await));
            let mut answers = pin!(asked.buffer_unordered(AT_ONCE));
            while let Some((id, answer)) = answers.next().await {
                let Ok(seconds) = answer else { continue };
                self.leases.borrow_mut().remove(&id);
                granted.extend(seconds.map(|seconds| Lease { id, seconds }));
            }
        };
        let of_size = async {
            let Ok(status) = client.status().await else { return };
            let in_use = status.db_size_in_use.unsigned_abs();
            self.spool.borrow_mut().position.iter_mut().for_each(|at| at.end.in_use = in_use);
        };
        let _late = timeout(FOR_LEASES, async { tokio::join!(of_leases, of_size) }).await;
        granted
    }

    fn close(&self, leases: &[Lease]) -> io::Result<()> {
        self.has_closed.notify_one();
        self.spool.borrow_mut().close(leases, self.clock.now())
    }
}

/// Watches all keys from a revision that the member has. That of a new or restored cluster has no changes.
async fn begin(client: &Client, revision: i64) -> Result<Begun, Interruption> {
    let begun = async {
        let mut watch = client.watch(&Key::default(), revision, ETCD_KEYS).await?;
        let mut changes = match watch.soon().await? {
            Watched::Changes(changes) => changes,
            Watched::Reached(_) => Vec::new(),
        };
        let later = changes.split_off(changes.partition_point(|one| one.record.revision <= revision));
        Ok(Begun { watch, fingerprint: fingerprint(&changes), later })
    };
    timeout(BEGINS_WITHIN, begun)
        .await
        .map_err(|_| Interruption::Member("its watch does not begin".to_owned()))?
}
