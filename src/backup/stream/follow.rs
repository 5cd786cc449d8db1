//! Watches all keys on one member, and writes the changes to the spool.
//!
//! A watch on a partitioned member stays open but delivers nothing. We detect that with regular linearizable reads.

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

/// How long a watch may lag behind a linearizable read without making progress.
const STALLED: Duration = Duration::from_secs(5);
/// How long closing a segment may wait for lease TTLs and the database size.
const FOR_LEASES: Duration = Duration::from_millis(300);
/// How many leases are looked up concurrently.
const AT_ONCE: usize = 32;
/// How many leases may be queued for a lookup. Further leases are dropped.
const LEASES: usize = 20_000;

/// Why a watch could not start or continue.
enum Interruption {
    /// A failure that a retry or another member may fix.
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

/// The result of a linearizable read. `revision` includes every write committed before the request was sent.
struct Reading {
    /// When the request was sent, in Unix milliseconds.
    asked: i64,
    cluster_id: Id,
    revision: i64,
}

impl Streamer<'_> {
    /// Watches a member, and reconnects whenever the watch is interrupted. Only returns on a disk error.
    pub(super) async fn follow(&self) -> io::Error {
        let (mut failed, mut gap, mut said) = (None, None, String::new());
        loop {
            let ended = match self.finder.find(failed.as_deref()).await {
                Ok((address, client)) => self.connection(failed.insert(address), &client, &mut gap).await,
                Err(why) => Err(Interruption::Member(why)),
            };
            // Close the segment now. If the cluster is lost for good, it holds the last writes.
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

    /// Watches one member until interrupted. Returns `Ok` if the spool is full.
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
            // Once the watch reaches a read's revision, the log is complete up to the time of that read.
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

    /// Fetches what watch events lack: lease TTLs, which are returned, and the database size, which goes in the
    /// spool. A lease whose lookup fails or times out stays queued for the next segment.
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
