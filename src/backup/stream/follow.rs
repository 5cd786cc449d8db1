//! One watch on all keys.
//!
//! The watch of a member that is cut off stays open and silent. Only a linearizable read shows that.

mod join;

use std::{collections::VecDeque, io, mem, pin::pin, time::Duration};

use futures::{StreamExt as _, stream};
use tokio::time::{Instant, sleep, timeout};

use super::{SECOND, Streamer};
use crate::{
    backup::log::segment::Lease,
    clients::etcd::{self, Client, Ended, Watched, Written},
    value::member::Id,
};
use join::{Begun, Break};

/// How long a watch may stay behind a read without any progress.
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
    Break(Break),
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
            other => Interruption::Break(Break::Gap(other.to_string())),
        }
    }
}

impl From<io::Error> for Interruption {
    fn from(error: io::Error) -> Self {
        Interruption::Disk(error)
    }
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
                Err(Interruption::Break(why)) => gap.insert(why).to_string(),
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
        gap: &mut Option<Break>,
    ) -> Result<(), Interruption> {
        let (cluster_id, Begun { mut watch, later, .. }) = self.join(client, gap).await?;
        (self.say)(&format!("Watching {address} from revision {}", self.last()));
        let next_reading = async || {
            sleep(SECOND / 2).await;
            let late = || Interruption::Member(format!("{address} did not confirm a read within a second"));
            timeout(SECOND, self.read(client)).await.map_err(|_| late())?
        };
        let (mut reading, mut ahead, mut moved) = (pin!(next_reading()), VecDeque::new(), Instant::now());
        let mut rival = pin!(self.rival(client));
        self.take(&later)?;
        loop {
            tokio::select! {
                watched = watch.next() => if let Watched::Changes(changes) = watched? {
                    self.take(&changes)?;
                    moved = Instant::now();
                },
                why = &mut rival => return Err(Interruption::Break(why)),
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
                return Err(Interruption::Break(Break::Gap(format!(
                    "revision {revision} came after {last}"
                ))));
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
