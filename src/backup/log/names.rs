//! The names in a change log, which are its only index.
//!
//! ```text
//! NAMESPACE_STACK.changes/CLUSTER-REVISION-TIME/YYYYMMDDTHH/FIRST-LAST-TIME.v1.gz[.age]
//! ```

use std::fmt;

use jiff::{Timestamp, civil::DateTime, tz::Offset};

use crate::{
    backup::snapshot::TIME,
    value::{member::Id, recipient::ENCRYPTED},
};

/// Two streamers may close the same revisions within a second.
const PRECISE: &str = "%Y%m%dT%H%M%S%.3fZ";
/// The format of segments that this release writes and reads.
const VERSION: u32 = 1;

/// The folder of a timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TimelineName {
    /// To the second.
    pub began: Timestamp,
    pub cluster_id: Id,
    /// The revision that the cluster had by then. The log has those after it.
    pub start: i64,
}

impl TimelineName {
    pub fn new(cluster_id: Id, start: i64, now: Timestamp) -> Self {
        TimelineName { began: Timestamp::from_second(now.as_second()).unwrap_or(now), cluster_id, start }
    }

    pub fn parse(name: &str) -> Option<Self> {
        let [cluster_id, start, began] = parts(name)?;
        Some(TimelineName {
            began: time(began, TIME)?,
            cluster_id: cluster_id.parse().ok()?,
            start: revision(start)?,
        })
    }
}

impl fmt::Display for TimelineName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:019}-{}", self.cluster_id, self.start, self.began.strftime(TIME))
    }
}

/// A segment. In an empty one, `first` is the revision after `last`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentName {
    pub last: i64,
    /// All of its revisions had arrived by then.
    pub closed: Timestamp,
    pub first: i64,
    version: u32,
}

impl SegmentName {
    pub fn new(first: i64, last: i64, closed: Timestamp) -> Self {
        SegmentName { last, closed, first, version: VERSION }
    }

    /// Reads the name of an object, which may be encrypted, or of a later format.
    pub fn parse(name: &str) -> Option<Self> {
        let (rest, version) = name.trim_end_matches(ENCRYPTED).strip_suffix(".gz")?.rsplit_once(".v")?;
        let [first, last, closed] = parts(rest)?;
        let (first, last) = (revision(first)?, revision(last)?);
        Some(SegmentName { last, closed: time(closed, PRECISE)?, first, version: version.parse().ok()? })
    }

    /// Whether it has the changes of a revision, or at least their fingerprint.
    pub fn has(&self, revision: i64) -> bool {
        (self.first.min(self.last)..=self.last).contains(&revision)
    }

    pub fn is_of_a_known_format(&self) -> bool {
        self.version == VERSION
    }
}

impl fmt::Display for SegmentName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SegmentName { last, closed, first, version } = self;
        write!(f, "{first:019}-{last:019}-{}.v{version}.gz", closed.strftime(PRECISE))
    }
}

/// The folder for the segments that are closed at this time. Such names sort by time.
pub fn hour(time: Timestamp) -> String {
    time.strftime("%Y%m%dT%H").to_string()
}

fn parts(name: &str) -> Option<[&str; 3]> {
    name.split('-').collect::<Vec<_>>().try_into().ok()
}

/// Leaves room to count on.
fn revision(text: &str) -> Option<i64> {
    text.parse().ok().filter(|revision| *revision < i64::MAX / 2)
}

fn time(text: &str, format: &str) -> Option<Timestamp> {
    Offset::UTC.to_timestamp(DateTime::strptime(format, text).ok()?).ok()
}
