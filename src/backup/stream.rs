//! The streamer, which copies every change of a cluster to its bucket.
//!
//! ```text
//! finder.rs    chooses a member
//! follow.rs    watches that member, on the timeline that follow/join.rs chooses
//! base.rs      saves a base snapshot for each timeline
//! gaps.rs      finds the gaps between timelines
//! spool.rs     queues segments on disk
//! this file    uploads the queued segments in order
//! ```
//!
//! The streamer only adds objects, and readers skip duplicate revisions. Two streamers can therefore run at the
//! same time without a lock.

mod base;
mod finder;
mod follow;
mod gaps;
mod spool;

use std::{
    cell::{Cell, RefCell},
    collections::BTreeSet,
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
    value::{install::Install, limit, streamer::Health},
    world::observed::ancestry::LogGap,
};
pub use finder::Finder;
use spool::Spool;

const SECOND: Duration = Duration::from_secs(1);
/// How long bucket requests may keep failing before the streamer exits. The restarted container picks up any new
/// credentials from the Secret.
const BUCKET_FAILURE_TIMEOUT: Duration = Duration::from_secs(300);
/// How long to keep uploading queued segments during shutdown.
const SHUTDOWN_UPLOAD_TIMEOUT: Duration = Duration::from_secs(8);

/// A running streamer.
pub struct Streamer<'a> {
    finder: Finder<'a>,
    log: Log<'a>,
    below: &'a Address,
    /// Where snapshots and segments are kept on disk until they are uploaded.
    place: Place<'a>,
    install: Install,
    clock: &'a Clock,
    say: &'a dyn Fn(&str),
    spool: RefCell<Spool>,
    /// Wakes the uploader when a segment is closed.
    segment_closed: Notify,
    /// The IDs of the leases whose TTL still has to be looked up.
    leases: RefCell<BTreeSet<i64>>,
    /// The last timeline that is known to have a snapshot.
    timeline_with_base: Cell<Option<TimelineName>>,
    /// How many timelines this streamer has started.
    timelines: Cell<u64>,
    failing_since: Cell<Option<Instant>>,
}

impl<'a> Streamer<'a> {
    /// Creates a streamer, which resumes from any segments that a previous container left on disk.
    pub fn new(
        finder: Finder<'a>,
        bucket: &'a bucket::Bucket,
        below: &'a Address,
        place: Place<'a>,
        install: Install,
        clock: &'a Clock,
        say: &'a dyn Fn(&str),
    ) -> Result<Self, String> {
        bucket
            .require_decryptable(below)
            .map_err(|error| format!("the change log would not be restorable: {error}"))?;
        let spool = Spool::open(&place.dir.join("segments"))
            .map_err(|error| disk_error_message(place.dir, &error))?;
        let log = Log::of(bucket, below, place.namespace, place.stack);
        Ok(Streamer {
            finder,
            log,
            below,
            place,
            install,
            clock,
            say,
            spool: spool.into(),
            segment_closed: Notify::new(),
            leases: RefCell::default(),
            timeline_with_base: Cell::new(None),
            timelines: Cell::new(0),
            failing_since: Cell::new(None),
        })
    }

    /// Streams changes until a fatal error, and returns its message. Keeps `health` and `gaps` up to date.
    pub async fn run(&self, health: &Arc<Mutex<Health>>, gaps: &Mutex<Vec<LogGap>>) -> String {
        let report = async {
            while self.failing_since.get().is_none_or(|since| since.elapsed() < BUCKET_FAILURE_TIMEOUT) {
                *health.lock().unwrap_or_else(PoisonError::into_inner) = self.health();
                sleep(SECOND / 4).await;
            }
        };
        tokio::select! {
            error = self.run_watch_loop() => disk_error_message(self.place.dir, &error),
            never = self.run_upload_loop() => match never {},
            never = self.save_snapshots() => match never {},
            never = self.track_gaps(gaps) => match never {},
            () = report => format!("requests to the bucket have failed for {} s", BUCKET_FAILURE_TIMEOUT.as_secs()),
        }
    }

    /// Closes the open segment and uploads as much of the queue as the shutdown timeout allows.
    pub async fn finish(&self) {
        let mut leases = Vec::new();
        if !self.leases.borrow().is_empty()
            && let Ok(Ok((_, client))) = timeout(SECOND, self.finder.find(None)).await
        {
            leases = self.fetch_lease_ttls_and_db_size(&client).await;
        }
        if self.spool.borrow().has_open_segment() || !leases.is_empty() {
            drop(self.spool.borrow_mut().close(&leases, self.clock.now()));
        }
        drop(
            timeout(SHUTDOWN_UPLOAD_TIMEOUT, async { while let Ok(true) = self.upload_next().await {} })
                .await,
        );
    }

    fn health(&self) -> Health {
        let spool = self.spool.borrow();
        let has_snapshot = spool.timeline().is_some() && spool.timeline() == self.timeline_with_base.get();
        let stored = if has_snapshot {
            spool.stored().and_then(|at| Timestamp::from_millisecond(at).ok())
        } else {
            None
        };
        Health { stored, timelines: self.timelines.get() }
    }

    async fn run_upload_loop(&self) -> ! {
        let mut is_failing = false;
        loop {
            match self.upload_next().await {
                Ok(true) if is_failing => {
                    (self.say)("Segments are being uploaded to the bucket again");
                    is_failing = false;
                }
                Ok(true) => {}
                Ok(false) => self.segment_closed.notified().await,
                Err(error) => {
                    if !is_failing {
                        (self.say)(&format!("Segments are kept on disk until they can be uploaded: {error}"));
                    }
                    is_failing = true;
                    sleep(SECOND).await;
                }
            }
        }
    }

    /// Uploads a queued note or, if there is none, the oldest segment. Returns false if nothing is queued.
    async fn upload_next(&self) -> Result<bool, bucket::Error> {
        // Notes go first, because a timeline without its `Began` note would be mistaken for format 1.
        let note = self.spool.borrow().any_queued_note();
        if let Some((timeline, note, path)) = note {
            self.track_bucket_failures(self.log.upload_note(&timeline, &note).await)?;
            return fs::remove_file(&path)
                .map(|()| true)
                .map_err(|reason| bucket::Error::File { path, reason });
        }
        let Some(next) = self.spool.borrow().oldest_segment() else { return Ok(false) };
        let bytes = input::file(&next.path, limit::SEGMENT);
        let bytes = bytes.map_err(|reason| bucket::Error::File { path: next.path.clone(), reason })?;
        self.track_bucket_failures(
            self.log.bucket.write(&bytes, &self.log.segment_address(&next.timeline, &next.name)).await,
        )?;
        self.spool.borrow_mut().delete_oldest_segment();
        Ok(true)
    }

    /// Updates `failing_since` from the result of a bucket request, and passes the result on.
    fn track_bucket_failures<T>(&self, result: Result<T, bucket::Error>) -> Result<T, bucket::Error> {
        if result.is_ok() {
            self.failing_since.set(None);
        } else if self.failing_since.get().is_none() {
            self.failing_since.set(Some(Instant::now()));
        }
        result
    }
}

fn disk_error_message(dir: &Path, error: &std::io::Error) -> String {
    format!("cannot write to `{}`: {error}", dir.display())
}
