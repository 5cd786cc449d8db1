//! Which timeline, snapshot and segments lead to a point, by their names alone.

use jiff::{SignedDuration, Timestamp};

use super::{
    Error,
    names::{SegmentName, TimelineName},
};
use crate::{
    backup::snapshot::Kept,
    stack::Address,
    value::{
        member::Id,
        point::{Point, to_the_second},
    },
};

/// An idle streamer stores a segment every minute.
const QUIET: SignedDuration = SignedDuration::from_secs(90);

/// A segment in the bucket.
#[derive(Clone, Debug)]
pub struct Listed {
    pub name: SegmentName,
    pub address: Address,
    pub cluster_id: Id,
    pub bytes: u64,
}

/// A run of revisions without a gap.
#[derive(Clone, Debug)]
pub struct Timeline {
    pub name: TimelineName,
    /// Its folders, in order.
    pub hours: Vec<String>,
    /// The segment that has got furthest.
    pub newest: Listed,
    /// The snapshots that it continues, the newest first.
    pub bases: Vec<Kept>,
}

/// A revision, and about when it was the newest.
pub type Moment = (i64, Timestamp);

impl Timeline {
    /// Takes its bases from these snapshots. `first` is the oldest revision that it still has.
    pub fn with_bases(self, snapshots: &[Kept], first: i64) -> Self {
        let (last, ended) = self.end();
        let is_base = |one: &&Kept| {
            self.name.may_continue(one)
                && (first - 1..=last).contains(&one.revision)
                && one.saved_at.duration_since(ended) <= QUIET
        };
        Timeline { bases: snapshots.iter().filter(is_base).cloned().collect(), ..self }
    }

    /// The first moment that it can restore; `None` without a snapshot.
    pub fn beginning(&self) -> Option<Moment> {
        self.bases.last().map(|base| (base.revision, base.saved_at))
    }

    /// The last one.
    pub fn end(&self) -> Moment {
        (self.newest.name.last, self.newest.name.closed)
    }

    /// The newest snapshot at or before a revision, preferably a proven one. The oldest one also has the
    /// revisions just before its own.
    pub fn base_for(&self, revision: i64) -> Option<&Kept> {
        let mut before = self.bases.iter().filter(|base| base.revision <= revision);
        before.clone().find(|base| base.proven_at.is_some()).or(before.next()).or(self.bases.last())
    }

    fn covers(&self, point: Point) -> bool {
        let (Some(from), to) = (self.beginning(), self.end()) else { return false };
        match point {
            Point::Revision(revision) => (from.0..=to.0).contains(&revision),
            Point::Time(time) => (from.1..=to.1).contains(&time),
            Point::End => true,
        }
    }

    /// Whether two streamers have written both at the same time, or they are the same.
    fn is_twin_of(&self, other: &Timeline) -> bool {
        self.name.cluster_id == other.name.cluster_id
            && self.name.began <= other.end().1
            && other.name.began <= self.end().1
    }

    /// What to type for a point on it, whatever other timelines there are.
    fn typed(&self, point: Point) -> String {
        let (revision, time) = match point {
            Point::Revision(revision) => (revision, Timestamp::MAX),
            Point::Time(time) => (i64::MAX, time),
            Point::End => (i64::MAX, Timestamp::MAX),
        };
        let base = self.bases.iter().find(|base| base.revision <= revision && base.saved_at <= time);
        format!("{}@{point}", base.map(|base| base.path.display().to_string()).unwrap_or_default())
    }
}

/// Sorts timelines by their ends, the newest first. One that has a successor loses the snapshots since then.
pub fn sorted(mut all: Vec<Timeline>) -> Vec<Timeline> {
    let names: Vec<TimelineName> = all.iter().map(|one| one.name).collect();
    for one in &mut all {
        let later = |next: &&TimelineName| next.cluster_id == one.name.cluster_id && next.began > one.end().1;
        let next = names.iter().filter(later).map(|next| next.began).min();
        one.bases.retain(|base| next.is_none_or(|next| base.saved_at < next));
    }
    all.sort_by_key(|one| std::cmp::Reverse((one.end().1, one.name)));
    all
}

/// The one timeline that has a point. They are sorted by their ends, the newest first.
pub fn choose(all: &[Timeline], point: Point, now: Timestamp) -> Result<&Timeline, Error> {
    let mut covering = all.iter().filter(|one| one.covers(point));
    let Some(newest) = covering.next() else { return Err(not_covered(all, point, now)) };
    // A restore and a gap both continue with higher revisions. An empty cluster in place of a lost one does not.
    // Before revision 2, nothing was written.
    let is_superseded = |one: &Timeline| point == Point::End && one.end().0 < newest.name.start.max(2);
    let rivals: Vec<&Timeline> =
        covering.filter(|one| !one.is_twin_of(newest) && !is_superseded(one)).collect();
    if rivals.is_empty() {
        return Ok(newest);
    }
    let line = |one: &Timeline| {
        let ((last, ended), cluster) = (one.end(), one.name.cluster_id);
        format!(
            "`{}` (cluster {cluster}, up to revision {last} at {})",
            one.typed(point),
            to_the_second(ended)
        )
    };
    let each: Vec<String> = [newest].into_iter().chain(rivals).map(line).collect();
    Err(Error::NoSuchPoint {
        what: format!("{} timelines have `@{point}`, and their data differs", each.len()),
        help: format!("name one instead: {}", each.join(", or ")),
    })
}

/// What to type for the end of a timeline, or for one of its revisions: as little as is clear.
pub fn shortest(all: &[Timeline], one: &Timeline, point: Point) -> String {
    let is_clear = choose(all, point, Timestamp::MAX).is_ok_and(|chosen| chosen.is_twin_of(one));
    if is_clear { format!("@{point}") } else { one.typed(point) }
}

fn not_covered(all: &[Timeline], point: Point, now: Timestamp) -> Error {
    let ends = all
        .iter()
        .flat_map(|one| one.beginning().into_iter().flat_map(move |from| [(one, from), (one, one.end())]));
    let distance = |(revision, time): Moment| match point {
        Point::Revision(wanted) => i128::from(revision - wanted),
        Point::Time(wanted) => time.duration_since(wanted).as_nanos(),
        Point::End => 0,
    };
    let before = ends.clone().filter(|(_, end)| distance(*end) < 0).max_by_key(|(_, end)| distance(*end));
    let after = ends.filter(|(_, end)| distance(*end) >= 0).min_by_key(|(_, end)| distance(*end));
    let named = |(one, (revision, time)): (&Timeline, Moment)| {
        format!("`{}`, from {}", shortest(all, one, Point::Revision(revision)), to_the_second(time))
    };
    let what = match point {
        Point::Time(time) if time > now => format!("{time} is in the future"),
        Point::Time(time) => format!("the change log does not cover {time}"),
        Point::Revision(revision) => format!("the change log does not have revision {revision}"),
        Point::End => "there is no change log with a snapshot to begin from".to_owned(),
    };
    let help = match (before.map(named), after.map(named)) {
        (Some(before), Some(after)) => format!("the nearest points are {before}, and {after}"),
        (Some(only), None) | (None, Some(only)) => format!("the nearest point is {only}"),
        (None, None) => "`backup.continuous` writes one. Without it, name a snapshot, or `latest`".to_owned(),
    };
    Error::NoSuchPoint { what, help }
}

/// The fewest segments that lead from a snapshot's revision to another. The first one has the snapshot's own
/// revision if any does, so that the two can be compared.
pub fn chain(mut all: Vec<Listed>, from: i64, to: i64) -> Result<Vec<Listed>, Error> {
    all.sort_by_key(|one| std::cmp::Reverse((one.name.first, one.name.closed)));
    let seam =
        all.iter().find(|one| one.name.last == from || (one.name.first..=one.name.last).contains(&from));
    let mut chain: Vec<Listed> = seam.into_iter().cloned().collect();
    let mut reaches = seam.map_or(from, |seam| seam.name.last);
    while reaches < to {
        let begun = std::iter::from_fn(|| all.pop_if(|one| one.name.first <= reaches + 1));
        let Some(next) = begun.filter(|one| one.name.last > reaches).max_by_key(|one| one.name.last) else {
            let why = format!("the segment with revision {} is missing", reaches + 1);
            return Err(Error::Segment(why).after(reaches));
        };
        reaches = next.name.last;
        chain.push(next);
    }
    Ok(chain)
}
