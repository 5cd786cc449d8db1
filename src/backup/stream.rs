//! The streamer, which copies every change of a cluster to its bucket.
//!
//! ```text
//! finder.rs    chooses a member
//! follow.rs    watches it, and decides whether a timeline continues
//! spool.rs     keeps segments on disk
//! here         uploads those in order, and gives each timeline a snapshot
//! ```
//!
//! It only ever adds objects, and readers skip revisions that they already have. So two streamers do no
//! harm, and neither needs a lock.

mod finder;
mod follow;
mod spool;

use std::{
    cell::{Cell, RefCell},
    collections::BTreeSet,
    convert::Infallible,
    fs,
    path::Path,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use jiff::Timestamp;
use tokio::{
    sync::Notify,
    time::{Instant, sleep, timeout},
};

use super::{
    bucket,
    log::{Log, names::TimelineName},
    snapshot::{self, Confirmed, Place},
};
use crate::{
    clients::{input, kubernetes::Clock},
    stack::Address,
    value::{limit, member::Id, streamer::Health},
};
pub use finder::Finder;
use spool::Spool;

const SECOND: Duration = Duration::from_secs(1);
/// How long requests to the bucket may fail, for whatever reason. A new container gets the Secret's new values.
const FAILING: Duration = Duration::from_secs(300);
/// How often at most one cluster is asked for a snapshot, and how soon again if that has failed.
const SNAPSHOTS_EVERY: Duration = Duration::from_secs(600);
const AFTER_A_FAILURE: Duration = Duration::from_secs(10);
/// How long the last segments have to arrive once the pod is to end.
const LAST_UPLOADS: Duration = Duration::from_secs(8);

/// A running streamer.
pub struct Streamer<'a> {
    finder: Finder<'a>,
    log: Log<'a>,
    below: &'a Address,
    /// Where a snapshot is until it is in the bucket.
    place: Place<'a>,
    clock: &'a Clock,
    say: &'a dyn Fn(&str),
    spool: RefCell<Spool>,
    has_closed: Notify,
    /// The leases whose time is not in the log yet.
    leases: RefCell<BTreeSet<i64>>,
    /// The last timeline that is known to have a snapshot.
    based: Cell<Option<TimelineName>>,
    /// How many timelines it has begun.
    timelines: Cell<u64>,
    failing_since: Cell<Option<Instant>>,
}

impl<'a> Streamer<'a> {
    /// Takes over the segments that an earlier container has left in the folder.
    pub fn new(
        finder: Finder<'a>,
        bucket: &'a bucket::Bucket,
        below: &'a Address,
        place: Place<'a>,
        clock: &'a Clock,
        say: &'a dyn Fn(&str),
    ) -> Result<Self, String> {
        bucket
            .can_read_back(below)
            .map_err(|error| format!("nothing could be restored from the log: {error}"))?;
        let spool =
            Spool::open(&place.folder.join("segments")).map_err(|error| on_disk(place.folder, &error))?;
        let log = Log::of(bucket, below, place.namespace, place.stack);
        let (has_closed, leases, based, timelines, failing_since) = Default::default();
        Ok(Streamer {
            finder,
            log,
            below,
            place,
            clock,
            say,
            spool: spool.into(),
            has_closed,
            leases,
            based,
            timelines,
            failing_since,
        })
    }

    /// Works until it cannot continue, and returns why. Keeps `health` up to date.
    pub async fn run(&self, health: &Arc<Mutex<Health>>) -> String {
        let report = async {
            while self.failing_since.get().is_none_or(|since| since.elapsed() < FAILING) {
                *health.lock().unwrap_or_else(PoisonError::into_inner) = self.health();
                sleep(SECOND / 4).await;
            }
        };
        tokio::select! {
            error = self.follow() => on_disk(self.place.folder, &error),
            never = self.upload() => match never {},
            never = self.save_snapshots() => match never {},
            () = report => format!("requests to the bucket have failed for {} s", FAILING.as_secs()),
        }
    }

    /// Stores what it has, as far as there is time for that.
    pub async fn finish(&self) {
        let mut leases = Vec::new();
        if !self.leases.borrow().is_empty()
            && let Ok(Ok((_, client))) = timeout(SECOND, self.finder.find(None)).await
        {
            leases = self.ask_about(&client).await;
        }
        if self.spool.borrow().has_open() || !leases.is_empty() {
            drop(self.spool.borrow_mut().close(&leases, self.clock.now()));
        }
        drop(timeout(LAST_UPLOADS, async { while let Ok(true) = self.upload_next().await {} }).await);
    }

    fn health(&self) -> Health {
        let spool = self.spool.borrow();
        let has_snapshot = spool.timeline().is_some() && spool.timeline() == self.based.get();
        let stored =
            spool.stored().filter(|_| has_snapshot).and_then(|at| Timestamp::from_millisecond(at).ok());
        Health { stored, timelines: self.timelines.get() }
    }

    async fn upload(&self) -> Infallible {
        let mut failure = None;
        loop {
            match self.upload_next().await {
                Ok(true) if failure.take().is_some() => (self.say)("The bucket takes segments again"),
                Ok(true) => {}
                Ok(false) => self.has_closed.notified().await,
                Err(error) => {
                    let text = format!("Segments wait on disk: {error}");
                    if failure.replace(text).is_none() {
                        (self.say)(failure.as_deref().unwrap_or_default());
                    }
                    sleep(SECOND).await;
                }
            }
        }
    }

    /// Stores the oldest segment; `false` if none waits.
    async fn upload_next(&self) -> Result<bool, bucket::Error> {
        let Some(next) = self.spool.borrow().oldest() else { return Ok(false) };
        let bytes = input::file(&next.path, limit::SEGMENT);
        let bytes = bytes.map_err(|reason| bucket::Error::File { path: next.path.clone(), reason })?;
        self.asked(self.log.bucket.write(&bytes, &self.log.address_of(&next.timeline, &next.name)).await)?;
        self.spool.borrow_mut().forget_oldest();
        Ok(true)
    }

    /// Notes whether the bucket works.
    fn asked<T>(&self, answer: Result<T, bucket::Error>) -> Result<T, bucket::Error> {
        self.failing_since
            .set(answer.is_err().then(|| self.failing_since.get().unwrap_or_else(Instant::now)));
        answer
    }

    async fn save_snapshots(&self) -> Infallible {
        let mut last: Option<(Id, Instant)> = None;
        loop {
            let timeline = self.spool.borrow().timeline();
            if let Some(timeline) = timeline.filter(|timeline| self.based.get() != Some(*timeline)) {
                let is_too_soon = last.is_some_and(|(cluster, at)| {
                    cluster == timeline.cluster_id && at.elapsed() < SNAPSHOTS_EVERY
                });
                match self.has_snapshot(timeline).await {
                    Ok(true) => self.based.set(Some(timeline)),
                    Ok(false) if !is_too_soon => match self.save_snapshot().await {
                        Ok(()) => last = Some((timeline.cluster_id, Instant::now())),
                        Err(why) => {
                            (self.say)(&format!("The timeline has no snapshot yet: {why}"));
                            sleep(AFTER_A_FAILURE).await;
                        }
                    },
                    Ok(false) | Err(_) => sleep(AFTER_A_FAILURE).await,
                }
            }
            sleep(SECOND / 4).await;
        }
    }

    async fn has_snapshot(&self, timeline: TimelineName) -> Result<bool, bucket::Error> {
        Ok(self.log.snapshots().await?.iter().any(|one| timeline.may_continue(one)))
    }

    /// Only an upload is tried again: a member should not have to send its database twice.
    async fn save_snapshot(&self) -> Result<(), String> {
        let (folder, (_, client)) = (self.place.folder.join("snapshot"), self.finder.find(None).await?);
        let _none = fs::remove_dir_all(&folder);
        let place = Place { folder: &folder, ..self.place };
        let saved = snapshot::save(&client, Confirmed::ByQuorum, place, self.clock.now()).await;
        let saved = saved.map_err(|error| error.to_string())?;
        loop {
            match self.log.bucket.store(&saved.path, self.below).await {
                Ok(address) => break (self.say)(&format!("Stored {address}")),
                Err(error) => (self.say)(&format!("A snapshot waits on disk: {error}")),
            }
            sleep(AFTER_A_FAILURE).await;
        }
        fs::remove_dir_all(&folder).map_err(|error| on_disk(&folder, &error))
    }
}

fn on_disk(folder: &Path, error: &std::io::Error) -> String {
    format!("cannot write to `{}`: {error}", folder.display())
}
