//! The on-disk queue of segments and notes to upload. It survives bucket outages and container restarts.
//!
//! At most one segment is open for writing. The others are closed and ready for upload.

use std::{
    collections::VecDeque,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;
use tokio::time::Instant;

use crate::{
    backup::log::{
        names::{SegmentName, TimelineName},
        notes::Note,
        segment::{Encoder, End, Lease, Segment, Stamp, fingerprint},
    },
    clients::{etcd::Written, input},
    value::limit,
};

/// A segment is closed once it has been open for this long.
const MAX_SEGMENT_AGE: Duration = Duration::from_millis(1500);
/// A segment is closed early once it reaches this uncompressed size.
const MAX_SEGMENT_BYTES: usize = 8 << 20;
/// After this long without changes, an empty segment is written to show that the streamer is still running.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(60);
/// The total size of queued segments at which the streamer stops watching.
const MAX_QUEUED_BYTES: u64 = 1 << 30;
/// The subdirectory for queued notes.
const NOTES_DIRECTORY: &str = "notes";

/// The streamer's position in a timeline.
#[derive(Clone, Debug)]
pub struct Position {
    pub timeline: TimelineName,
    /// The trailer that the open segment would get if it were closed now.
    pub end: End,
}

/// A closed segment that is waiting for upload.
#[derive(Clone, Debug)]
pub struct Waiting {
    pub path: PathBuf,
    pub timeline: TimelineName,
    pub name: SegmentName,
    bytes: u64,
    /// The earlier segments contain every write up to this time. 0 if this segment was recovered after a container
    /// restart.
    previous_complete: i64,
}

pub struct Spool {
    dir: PathBuf,
    pub position: Option<Position>,
    /// The open segment, and when it received its first revision.
    open: Option<(Encoder<File>, Instant)>,
    /// When the last segment was closed.
    last_closed_at: Instant,
    /// The time up to which the closed segments have every write.
    closed_complete: i64,
    waiting: VecDeque<Waiting>,
}

impl Spool {
    /// Opens the spool, and recovers the closed segments that a previous container left.
    pub fn open(dir: &Path) -> io::Result<Self> {
        fs::create_dir_all(dir.join(NOTES_DIRECTORY))?;
        let read = |entry: fs::DirEntry| {
            let file = entry.file_name();
            let (timeline, name) = file.to_str()?.split_once('+')?;
            let timeline = TimelineName::parse(timeline)?;
            let name = SegmentName::parse(name)?;
            Some(Waiting {
                path: entry.path(),
                timeline,
                name,
                bytes: entry.metadata().ok()?.len(),
                previous_complete: 0,
            })
        };
        let mut waiting: Vec<Waiting> = fs::read_dir(dir)?.flatten().filter_map(read).collect();
        waiting.sort_by_key(|segment| (segment.timeline, segment.name));
        // A power failure may leave truncated files. Delete the first damaged segment and all that follow it, because
        // they cannot be replayed across the gap.
        let read_position = |segment: &Waiting| {
            let packed = input::file(&segment.path, limit::SEGMENT).ok()?;
            let end = Segment::decode(&packed, segment.timeline.cluster_id, &segment.name).ok()?.end;
            Some(Position { timeline: segment.timeline, end })
        };
        let mut intact = 0;
        let mut position = None;
        for end in waiting.iter().map_while(read_position) {
            intact += 1;
            position = Some(end);
        }
        waiting.drain(intact..).try_for_each(|segment| fs::remove_file(segment.path))?;
        let mut spool = Spool {
            dir: dir.to_owned(),
            position: None,
            open: None,
            last_closed_at: Instant::now(),
            closed_complete: 0,
            waiting: waiting.into(),
        };
        if let Some(position) = position {
            spool.resume(position);
        }
        Ok(spool)
    }

    /// Prepares to write the segment that follows `position`, which is the end of a closed segment.
    pub fn resume(&mut self, mut position: Position) {
        position.end.first = position.end.last + 1;
        position.end.before = position.end.fingerprint.clone();
        self.closed_complete = position.end.complete;
        self.position = Some(position);
    }

    pub fn timeline(&self) -> Option<TimelineName> {
        self.position.as_ref().map(|position| position.timeline)
    }

    /// Appends the changes of the next revision, opening a segment if necessary.
    pub fn add(&mut self, changes: &[Written], now: Timestamp) -> io::Result<()> {
        let Some(Position { end, .. }) = &mut self.position else { return Ok(()) };
        let (encoder, _) = match &mut self.open {
            Some(open) => open,
            none => none.insert((Encoder::new(File::create(self.dir.join("open"))?), Instant::now())),
        };
        // Round up, so that a restore to a given time never includes a later write.
        let arrived = now.as_millisecond() + 1;
        encoder.add(Stamp { revision: end.last + 1, arrived, absent: end.complete }, changes)?;
        end.last += 1;
        end.fingerprint = fingerprint(changes);
        Ok(())
    }

    /// Whether it is time to close a segment.
    pub fn should_close_segment(&self) -> bool {
        match &self.open {
            Some((encoder, since)) => {
                encoder.bytes >= MAX_SEGMENT_BYTES || since.elapsed() >= MAX_SEGMENT_AGE
            }
            None => self.last_closed_at.elapsed() >= HEARTBEAT_INTERVAL,
        }
    }

    pub fn has_open_segment(&self) -> bool {
        self.open.is_some()
    }

    /// Closes the open segment and queues it for upload. If none is open, queues an empty segment.
    pub fn close(&mut self, leases: &[Lease], now: Timestamp) -> io::Result<()> {
        let Some(Position { timeline, end }) = self.position.clone() else { return Ok(()) };
        let open = self.dir.join("open");
        let encoder = match self.open.take() {
            Some((encoder, _)) => encoder,
            None => Encoder::new(File::create(&open)?),
        };
        let bytes = encoder.finish(leases, &end)?.metadata()?.len();
        let closed = Timestamp::from_millisecond(now.as_millisecond() + 1).unwrap_or(now);
        let name = SegmentName::new(end.first, end.last, closed);
        let path = self.dir.join(format!("{timeline}+{name}"));
        fs::rename(open, &path)?;
        self.waiting.push_back(Waiting {
            path,
            timeline,
            name,
            bytes,
            previous_complete: self.closed_complete,
        });
        self.last_closed_at = Instant::now();
        self.resume(Position { timeline, end });
        Ok(())
    }

    /// Queues a note for upload.
    pub fn queue_note(&self, timeline: &TimelineName, note: &Note) -> io::Result<()> {
        fs::write(self.dir.join(NOTES_DIRECTORY).join(format!("{timeline}+{note}")), "")
    }

    /// Returns an arbitrary queued note, with its timeline and the path of its file.
    pub fn any_queued_note(&self) -> Option<(TimelineName, Note, PathBuf)> {
        fs::read_dir(self.dir.join(NOTES_DIRECTORY)).ok()?.flatten().find_map(|entry| {
            let file = entry.file_name();
            let (timeline, note) = file.to_str()?.split_once('+')?;
            Some((TimelineName::parse(timeline)?, Note::parse(note)?, entry.path()))
        })
    }

    pub fn oldest_segment(&self) -> Option<Waiting> {
        self.waiting.front().cloned()
    }

    /// Deletes the oldest segment after its upload. Errors are ignored: at worst, the file is uploaded again.
    pub fn delete_oldest_segment(&mut self) {
        drop(self.waiting.pop_front().map(|segment| fs::remove_file(segment.path)));
    }

    pub fn is_full(&self) -> bool {
        self.waiting.iter().map(|segment| segment.bytes).sum::<u64>() >= MAX_QUEUED_BYTES
    }

    /// Returns the time up to which the bucket has every write, in Unix milliseconds.
    pub fn stored(&self) -> Option<i64> {
        let unstored = self
            .waiting
            .front()
            .map(|segment| segment.previous_complete)
            .or(self.has_open_segment().then_some(self.closed_complete));
        unstored.or(Some(self.position.as_ref()?.end.complete))
    }
}
