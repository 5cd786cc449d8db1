//! Describes a timeline and selects the segments that lead to a revision, using only object names.

use super::{
    Error,
    names::{SegmentName, TimelineName},
    notes::Note,
};
use crate::{
    backup::snapshot::StoredSnapshot,
    stack::Address,
    value::{install::InstallMark, member::Id, point::Point},
    world::observed::ancestry::{Moment, Origin},
};

/// A segment's entry in a bucket listing.
#[derive(Clone, Debug)]
pub struct Listed {
    pub name: SegmentName,
    pub address: Address,
    pub cluster_id: Id,
    pub bytes: u64,
}

/// A range of revisions that was checked against a member's hash.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct CheckedRange {
    pub from: i64,
    pub to: i64,
    pub has_passed: bool,
}

/// A run of revisions without a gap.
#[derive(Clone, Debug)]
pub struct Timeline {
    pub name: TimelineName,
    /// The names of the hourly folders, oldest first.
    pub hours: Vec<String>,
    /// The oldest revision that has not been pruned.
    pub first: i64,
    pub notes: Vec<Note>,
    /// The segment with the highest revision.
    pub newest: Listed,
    /// The snapshots on top of which this timeline can be replayed, newest first.
    pub bases: Vec<StoredSnapshot>,
}

impl Timeline {
    /// Returns the earliest restorable revision and its time, or `None` if the timeline has no base snapshot.
    pub fn earliest_restorable(&self) -> Option<Moment> {
        self.bases.last().map(|base| (base.revision, base.saved_at))
    }

    /// Returns the last revision, and the time at which the newest segment was closed.
    pub fn end(&self) -> Moment {
        (self.newest.name.last, self.newest.name.closed)
    }

    /// Returns the marks of the installs that have written to the timeline.
    pub fn marks(&self) -> Vec<InstallMark> {
        let mark = |note: &Note| if let Note::Install(mark) = note { Some(mark.clone()) } else { None };
        self.notes.iter().filter_map(mark).collect()
    }

    pub fn covers(&self, point: Point) -> bool {
        let Some(from) = self.earliest_restorable() else { return false };
        let to = self.end();
        match point {
            Point::Revision(revision) => (from.0..=to.0).contains(&revision),
            Point::Time(time) => (from.1..=to.1).contains(&time),
            Point::End => true,
        }
    }

    /// Returns the revisions at which to compare this timeline with others. The last revision is always included. A
    /// branch also includes its start revision, unless that revision has been pruned.
    pub fn revisions_to_compare(&self) -> Vec<i64> {
        let has_start =
            self.notes.contains(&Note::Began(Origin::Branch)) && self.first - 1 <= self.name.start;
        if has_start { vec![self.name.start, self.end().0] } else { vec![self.end().0] }
    }

    /// Returns the revision ranges that were checked against a member's hash, in ascending order.
    pub(crate) fn checked_ranges(&self) -> Vec<CheckedRange> {
        let noted = self.notes.iter().filter_map(|note| match *note {
            Note::Proven(from, to) => Some(CheckedRange { from, to, has_passed: true }),
            Note::Broken(from, to) => Some(CheckedRange { from, to, has_passed: false }),
            _ => None,
        });
        // Format 1 has no notes. Instead, a snapshot's `proves_log` flag means that the log was verified from the
        // previous snapshot up to this snapshot.
        let earlier = self.bases.windows(2).filter(|pair| pair[0].proves_log);
        let mut all: Vec<_> = noted
            .chain(earlier.map(|pair| CheckedRange {
                from: pair[1].revision,
                to: pair[0].revision,
                has_passed: true,
            }))
            .collect();
        all.sort_unstable();
        all
    }

    /// Follows the verified ranges from the oldest base until the first gap. Returns the revision and time of the
    /// newest base reached.
    pub fn proven_up_to(&self) -> Option<Moment> {
        let first = self.earliest_restorable()?.0;
        let mut reach: Option<i64> = None;
        for CheckedRange { from, to, has_passed } in self.checked_ranges() {
            if has_passed && to >= first && from <= reach.unwrap_or(first) {
                reach = reach.max(Some(to));
            }
        }
        let reach = reach?;
        self.bases.iter().find(|base| base.revision <= reach).map(|base| (base.revision, base.saved_at))
    }

    /// Returns the revision ranges that failed verification and end after the oldest base.
    pub fn failed_ranges(&self) -> Vec<(i64, i64)> {
        let Some((first, _)) = self.earliest_restorable() else { return Vec::new() };
        self.checked_ranges()
            .into_iter()
            .filter_map(|CheckedRange { from, to, has_passed }| {
                (!has_passed && to > first).then_some((from, to))
            })
            .collect()
    }
}

/// Selects the fewest segments that lead from a snapshot's revision, `from`, to revision `to`.
///
/// If a segment contains `from` itself, it comes first, so that the log can be checked against the snapshot.
pub fn select_segment_chain(mut all: Vec<Listed>, from: i64, to: i64) -> Result<Vec<Listed>, Error> {
    all.sort_by_key(|segment| std::cmp::Reverse((segment.name.first, segment.name.closed)));
    let overlap = all.iter().find(|segment| segment.name.has(from));
    let mut chain: Vec<Listed> = overlap.into_iter().cloned().collect();
    let mut reaches = overlap.map_or(from, |overlap| overlap.name.last);
    while reaches < to {
        let candidates = std::iter::from_fn(|| all.pop_if(|segment| segment.name.first <= reaches + 1));
        let Some(next) =
            candidates.filter(|segment| segment.name.last > reaches).max_by_key(|segment| segment.name.last)
        else {
            let why = format!("the segment with revision {} is missing", reaches + 1);
            return Err(Error::Segment(why).with_last_restorable_revision(reaches));
        };
        reaches = next.name.last;
        chain.push(next);
    }
    Ok(chain)
}
