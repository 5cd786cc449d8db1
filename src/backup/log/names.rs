//! Formats and parses the names of change log objects. The log has no index other than these names.
//!
//! ```text
//! NAMESPACE_STACK.changes/CLUSTER-REVISION-TIME/YYYYMMDDTHH/FIRST-LAST-TIME.v1.gz[.age]
//! ```

use std::fmt;

use jiff::Timestamp;

use crate::{
    backup::snapshot::{TIME, parse_time},
    value::{member::Id, recipient::ENCRYPTED},
};

/// The time format in segment names. It has milliseconds, because two streamers may close segments with the same
/// revisions within one second.
const TIME_WITH_MILLIS: &str = "%Y%m%dT%H%M%S%.3fZ";
/// The format of segments that this release writes and reads.
const VERSION: u32 = 1;

/// The name of a timeline's folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TimelineName {
    /// When the timeline began, truncated to whole seconds.
    pub began: Timestamp,
    pub cluster_id: Id,
    /// The cluster's revision when the timeline began. The first logged revision is `start + 1`.
    pub start: i64,
}

impl TimelineName {
    pub fn new(cluster_id: Id, start: i64, now: Timestamp) -> Self {
        TimelineName { began: Timestamp::from_second(now.as_second()).unwrap_or(now), cluster_id, start }
    }

    pub fn parse(name: &str) -> Option<Self> {
        let [cluster_id, start, began] = split_into_three_fields(name)?;
        Some(TimelineName {
            began: parse_time(began, TIME)?,
            cluster_id: cluster_id.parse().ok()?,
            start: parse_revision(start)?,
        })
    }
}

impl fmt::Display for TimelineName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:019}-{}", self.cluster_id, self.start, self.began.strftime(TIME))
    }
}

/// The name of a segment with revisions `first..=last`. In an empty segment, `first` is `last + 1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SegmentName {
    pub last: i64,
    /// When the segment was closed. All of its revisions had arrived by then.
    pub closed: Timestamp,
    pub first: i64,
    version: u32,
}

impl SegmentName {
    pub fn new(first: i64, last: i64, closed: Timestamp) -> Self {
        SegmentName { last, closed, first, version: VERSION }
    }

    /// Parses an object name. Also accepts encrypted segments and unknown format versions.
    pub fn parse(name: &str) -> Option<Self> {
        let (rest, version) = name.trim_end_matches(ENCRYPTED).strip_suffix(".gz")?.rsplit_once(".v")?;
        let [first, last, closed] = split_into_three_fields(rest)?;
        let first = parse_revision(first)?;
        let last = parse_revision(last)?;
        Some(SegmentName {
            last,
            closed: parse_time(closed, TIME_WITH_MILLIS)?,
            first,
            version: version.parse().ok()?,
        })
    }

    /// Returns true if the segment contains `revision`. An empty segment counts as containing `last`, because its
    /// trailer has that revision's fingerprint.
    pub fn has(&self, revision: i64) -> bool {
        (self.first.min(self.last)..=self.last).contains(&revision)
    }

    pub fn has_known_format(&self) -> bool {
        self.version == VERSION
    }
}

impl fmt::Display for SegmentName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SegmentName { last, closed, first, version } = self;
        write!(f, "{first:019}-{last:019}-{}.v{version}.gz", closed.strftime(TIME_WITH_MILLIS))
    }
}

/// Returns the folder name for segments closed at `time`. These names sort chronologically.
pub fn hour_dir_name(time: Timestamp) -> String {
    time.strftime("%Y%m%dT%H").to_string()
}

fn split_into_three_fields(name: &str) -> Option<[&str; 3]> {
    name.split('-').collect::<Vec<_>>().try_into().ok()
}

/// Rejects huge values, so that arithmetic on revisions cannot overflow.
fn parse_revision(text: &str) -> Option<i64> {
    text.parse().ok().filter(|revision| *revision < i64::MAX / 2)
}
