//! The streamer, which copies every change of a cluster to its bucket.
//!
//! ```text
//! finder.rs    chooses a member
//! follow.rs    watches it, on the timeline that follow/join.rs chooses
//! base.rs      gives each timeline a snapshot
//! spool.rs     keeps segments on disk
//! here         uploads those in order
//! ```
//!
//! It only ever adds objects, and readers skip revisions that they already have. So two streamers do no
//! harm, and neither needs a lock.

mod base;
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
    snapshot::Place,
};
use crate::{
    clients::{input, kubernetes::Clock},
    stack::Address,
    value::{limit, streamer::Health},
};
pub use finder::Finder;
use spool::Spool;

const SECOND: Duration = Duration::from_secs(1);
/// How long requests to the bucket may fail, for whatever reason. A new container gets the Secret's new values.
const FAILING: Duration = Duration::from_secs(300);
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

    /// Stores a note, or else the oldest segment; `false` if none waits.
    async fn upload_next(&self) -> Result<bool, bucket::Error> {
        // Without its origin, a timeline would pass for one of format 1.
        let note = self.spool.borrow().any_note();
        if let Some((timeline, note, path)) = note {
            self.asked(self.log.note(&timeline, &note).await)?;
            return fs::remove_file(&path)
                .map(|()| true)
                .map_err(|reason| bucket::Error::File { path, reason });
        }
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
}

fn on_disk(folder: &Path, error: &std::io::Error) -> String {
    format!("cannot write to `{}`: {error}", folder.display())
}
