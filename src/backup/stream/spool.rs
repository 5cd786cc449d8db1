//! The segments that are not in the bucket yet: one that is open, and closed ones that wait. They are files,
//! so that they outlast an outage of the bucket, and the container.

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

/// When a segment is closed: after this long, at this size, or after a minute without any change. That
/// shows that a quiet cluster still has its streamer.
const OPEN_FOR: Duration = Duration::from_millis(1500);
const LARGE: usize = 8 << 20;
const QUIET_FOR: Duration = Duration::from_secs(60);
/// How many bytes may wait.
const ROOM: u64 = 1 << 30;
/// The folder for notes that wait.
const NOTES: &str = "notes";

/// How far a timeline has got.
#[derive(Clone, Debug)]
pub struct Position {
    pub timeline: TimelineName,
    /// As the open segment would end now.
    pub end: End,
}

/// A closed segment.
#[derive(Clone, Debug)]
pub struct Waiting {
    pub path: PathBuf,
    pub timeline: TimelineName,
    pub name: SegmentName,
    bytes: u64,
    /// Up to when the segments before it are complete.
    since: i64,
}

pub struct Spool {
    folder: PathBuf,
    pub position: Option<Position>,
    /// With the time at which it got its first revision.
    open: Option<(Encoder<File>, Instant)>,
    /// When the last segment was closed, and up to when that was complete.
    closed: (Instant, i64),
    waiting: VecDeque<Waiting>,
}

impl Spool {
    /// Finds what an earlier container has left.
    pub fn open(folder: &Path) -> io::Result<Self> {
        fs::create_dir_all(folder.join(NOTES))?;
        let read = |entry: fs::DirEntry| {
            let file = entry.file_name();
            let (timeline, name) = file.to_str()?.split_once('+')?;
            let (timeline, name) = (TimelineName::parse(timeline)?, SegmentName::parse(name)?);
            Some(Waiting {
                path: entry.path(),
                timeline,
                name,
                bytes: entry.metadata().ok()?.len(),
                since: 0,
            })
        };
        let mut waiting: Vec<Waiting> = fs::read_dir(folder)?.flatten().filter_map(read).collect();
        waiting.sort_by_key(|one| (one.timeline, one.name));
        // A node that loses its power may leave files that are cut short. What follows them is of no use.
        let whole = |one: &Waiting| {
            let packed = input::file(&one.path, limit::SEGMENT).ok()?;
            let end = Segment::decode(&packed, one.timeline.cluster_id, &one.name).ok()?.end;
            Some(Position { timeline: one.timeline, end })
        };
        let (whole, position) = waiting.iter().map_while(whole).enumerate().last().unzip();
        waiting.drain(whole.map_or(0, |last| last + 1)..).try_for_each(|one| fs::remove_file(one.path))?;
        let (folder, closed) = (folder.to_owned(), (Instant::now(), 0));
        let mut spool = Spool { folder, position: None, open: None, closed, waiting: waiting.into() };
        position.into_iter().for_each(|position| spool.resume(position));
        Ok(spool)
    }

    /// Continues after a segment that is closed.
    pub fn resume(&mut self, mut position: Position) {
        (position.end.first, position.end.before) = (position.end.last + 1, position.end.fingerprint.clone());
        self.closed.1 = position.end.complete;
        self.position = Some(position);
    }

    pub fn timeline(&self) -> Option<TimelineName> {
        self.position.as_ref().map(|position| position.timeline)
    }

    /// Adds the next revision.
    pub fn add(&mut self, changes: &[Written], now: Timestamp) -> io::Result<()> {
        let Some(Position { end, .. }) = &mut self.position else { return Ok(()) };
        let (encoder, _) = match &mut self.open {
            Some(open) => open,
            none => none.insert((Encoder::new(File::create(self.folder.join("open"))?), Instant::now())),
        };
        // Rounded up, so that no point in time includes a later write.
        let arrived = now.as_millisecond() + 1;
        encoder.add(Stamp { revision: end.last + 1, arrived, absent: end.complete }, changes)?;
        (end.last, end.fingerprint) = (end.last + 1, fingerprint(changes));
        Ok(())
    }

    /// Whether it is time to close a segment.
    pub fn is_due(&self) -> bool {
        match &self.open {
            Some((encoder, since)) => encoder.bytes >= LARGE || since.elapsed() >= OPEN_FOR,
            None => self.closed.0.elapsed() >= QUIET_FOR,
        }
    }

    pub fn has_open(&self) -> bool {
        self.open.is_some()
    }

    /// Closes the open segment, or an empty one.
    pub fn close(&mut self, leases: &[Lease], now: Timestamp) -> io::Result<()> {
        let Some(Position { timeline, end }) = self.position.clone() else { return Ok(()) };
        let open = self.folder.join("open");
        let encoder =
            self.open.take().map_or_else(|| File::create(&open).map(Encoder::new), |open| Ok(open.0))?;
        let bytes = encoder.finish(leases, &end)?.metadata()?.len();
        let closed = Timestamp::from_millisecond(now.as_millisecond() + 1).unwrap_or(now);
        let name = SegmentName::new(end.first, end.last, closed);
        let path = self.folder.join(format!("{timeline}+{name}"));
        fs::rename(open, &path)?;
        self.waiting.push_back(Waiting { path, timeline, name, bytes, since: self.closed.1 });
        self.closed.0 = Instant::now();
        self.resume(Position { timeline, end });
        Ok(())
    }

    /// Keeps a note until it is in the bucket.
    pub fn note(&self, timeline: &TimelineName, note: &Note) -> io::Result<()> {
        fs::write(self.folder.join(NOTES).join(format!("{timeline}+{note}")), "")
    }

    /// One of those, and its file.
    pub fn any_note(&self) -> Option<(TimelineName, Note, PathBuf)> {
        fs::read_dir(self.folder.join(NOTES)).ok()?.flatten().find_map(|entry| {
            let file = entry.file_name();
            let (timeline, note) = file.to_str()?.split_once('+')?;
            Some((TimelineName::parse(timeline)?, Note::parse(note)?, entry.path()))
        })
    }

    pub fn oldest(&self) -> Option<Waiting> {
        self.waiting.front().cloned()
    }

    /// Deletes the oldest one, which is in the bucket. Should its file stay, it is only stored again.
    pub fn forget_oldest(&mut self) {
        drop(self.waiting.pop_front().map(|one| fs::remove_file(one.path)));
    }

    pub fn is_full(&self) -> bool {
        self.waiting.iter().map(|one| one.bytes).sum::<u64>() >= ROOM
    }

    /// The time up to which the bucket has every write.
    pub fn stored(&self) -> Option<i64> {
        let unstored = self.waiting.front().map(|one| one.since).or(self.has_open().then_some(self.closed.1));
        unstored.or(Some(self.position.as_ref()?.end.complete))
    }
}
