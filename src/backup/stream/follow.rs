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

/// The timeout for a watch that is behind the cluster's revision and makes no progress.
const STALL_TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout for fetching lease TTLs and the database size before a segment is closed.
const LOOKUP_TIMEOUT: Duration = Duration::from_millis(300);
/// How many leases are looked up concurrently.
const CONCURRENT_LEASE_LOOKUPS: usize = 32;
/// How many leases may be queued for a lookup. Further leases are dropped.
const MAX_PENDING_LEASES: usize = 20_000;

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
struct RevisionRead {
    /// When the request was sent, in Unix milliseconds.
    sent_at: i64,
    cluster_id: Id,
    revision: i64,
}

impl Streamer<'_> {
    /// Watches a member, and reconnects whenever the watch is interrupted. Only returns on a disk error.
    pub(super) async fn run_watch_loop(&self) -> io::Error {
        let mut failed = None;
        let mut pending_break = None;
        let mut last_logged = String::new();
        loop {
            let ended = match self.finder.find(failed.as_deref()).await {
                Ok((address, client)) => {
                    self.watch_member(failed.insert(address), &client, &mut pending_break).await
                }
                Err(why) => Err(Interruption::Member(why)),
            };
            // Close the segment now, so that the last writes are uploaded even if the cluster never comes back.
            if self.spool.borrow().has_open_segment()
                && let Err(error) = self.close_segment(&[])
            {
                return error;
            }
            let why = match ended {
                Ok(()) => "the disk has no room for more segments".to_owned(),
                Err(Interruption::Member(why)) => why,
                Err(Interruption::Break(why)) => pending_break.insert(why).to_string(),
                Err(Interruption::Disk(error)) => return error,
            };
            if mem::replace(&mut last_logged, why.clone()) == why {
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
    async fn watch_member(
        &self,
        address: &str,
        client: &Client,
        pending_break: &mut Option<Break>,
    ) -> Result<(), Interruption> {
        let (cluster_id, Begun { mut watch, later, .. }) =
            self.join_or_start_timeline(client, pending_break).await?;
        (self.say)(&format!("Watching {address} from revision {}", self.last_spooled_revision()));
        let next_read = async || {
            sleep(SECOND / 2).await;
            let late =
                || Interruption::Member(format!("{address} did not respond to a read request within 1 s"));
            timeout(SECOND, self.read_revision(client)).await.map_err(|_| late())?
        };
        let mut current_read = pin!(next_read());
        let mut pending_reads = VecDeque::new();
        let mut last_progress = Instant::now();
        let mut divergence = pin!(self.wait_for_divergence(client));
        self.spool_changes(&later)?;
        loop {
            tokio::select! {
                watched = watch.next() => if let Watched::Changes(changes) = watched? {
                    self.spool_changes(&changes)?;
                    last_progress = Instant::now();
                },
                why = &mut divergence => return Err(Interruption::Break(why)),
                read = &mut current_read => {
                    pending_reads.push_back(read?);
                    current_read.set(next_read());
                }
            }
            // Once the watch reaches a read's revision, the log is complete up to the time of that read.
            while let Some(read) =
                pending_reads.pop_front_if(|read| read.revision <= self.last_spooled_revision())
            {
                if read.cluster_id != cluster_id {
                    return Err(Interruption::Member(format!("{address} now belongs to another cluster")));
                }
                if let Some(position) = &mut self.spool.borrow_mut().position {
                    position.end.complete = read.sent_at;
                }
                last_progress = Instant::now();
            }
            if last_progress.elapsed() > STALL_TIMEOUT {
                return Err(Interruption::Member(format!("the watch on {address} makes no progress")));
            }
            if self.spool.borrow().should_close_segment() {
                self.close_segment(&self.fetch_lease_ttls_and_db_size(client).await)?;
                if self.spool.borrow().is_full() {
                    return Ok(());
                }
            }
        }
    }

    async fn read_revision(&self, client: &Client) -> Result<RevisionRead, Interruption> {
        let sent_at = self.clock.now().as_millisecond();
        let (cluster_id, revision) = client.cluster_id_and_revision().await?;
        Ok(RevisionRead { sent_at, cluster_id, revision })
    }

    fn last_spooled_revision(&self) -> i64 {
        self.spool.borrow().position.as_ref().map_or(0, |position| position.end.last)
    }

    fn spool_changes(&self, changes: &[Written]) -> Result<(), Interruption> {
        let now = self.clock.now();
        for changes in changes.chunk_by(|left, right| left.record.revision == right.record.revision) {
            let revision = changes[0].record.revision;
            let last = self.last_spooled_revision();
            if revision != last + 1 {
                return Err(Interruption::Break(Break::Gap(format!(
                    "revision {revision} came after {last}"
                ))));
            }
            self.spool.borrow_mut().add(changes, now)?;
            let mut leases = self.leases.borrow_mut();
            let room = MAX_PENDING_LEASES.saturating_sub(leases.len());
            leases.extend(
                changes.iter().map(|change| change.record.lease).filter(|lease| *lease != 0).take(room),
            );
        }
        Ok(())
    }

    /// Fetches the lease TTLs and the database size, which watch events lack. Returns the TTLs and stores the size in
    /// the spool. If a lease lookup fails or times out, the lease stays queued for the next segment.
    pub(super) async fn fetch_lease_ttls_and_db_size(&self, client: &Client) -> Vec<Lease> {
        let mut granted = Vec::new();
        let leases = self.leases.borrow().clone();
        let fetch_leases = async {
            let lookups = stream::iter(leases).map(async |id| (id, client.granted_lease_ttl(id).await));
            let mut responses = pin!(lookups.buffer_unordered(CONCURRENT_LEASE_LOOKUPS));
            while let Some((id, response)) = responses.next().await {
                let Ok(seconds) = response else { continue };
                self.leases.borrow_mut().remove(&id);
                granted.extend(seconds.map(|seconds| Lease { id, seconds }));
            }
        };
        let fetch_size = async {
            let Ok(status) = client.status().await else { return };
            let in_use = status.db_size_in_use.unsigned_abs();
            if let Some(position) = &mut self.spool.borrow_mut().position {
                position.end.in_use = in_use;
            }
        };
        let _late = timeout(LOOKUP_TIMEOUT, async { tokio::join!(fetch_leases, fetch_size) }).await;
        granted
    }

    fn close_segment(&self, leases: &[Lease]) -> io::Result<()> {
        self.segment_closed.notify_one();
        self.spool.borrow_mut().close(leases, self.clock.now())
    }
}
