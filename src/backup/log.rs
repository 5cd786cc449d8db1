//! A stack's change log: every revision since its snapshots, stored in the same bucket.
//!
//! The log consists of timelines. A timeline is a sequence of revisions without a gap, stored as segments that are
//! grouped by hour. A base is a snapshot on which a timeline's segments can be replayed.
//!
//! ```text
//! names.rs                object names
//! segment.rs              the segment format
//! notes.rs                metadata about a timeline
//! compare.rs              finds timelines that share a history
//! catalog.rs              finds the timeline for a restore point
//! lazy.rs                 reads only the proofs that a restore depends on
//! ambiguous_revision.rs   checks whether several clusters have used a revision number
//! timeline.rs             selects the segments that lead to a revision
//! recipe.rs               resolves a restore point and downloads its segments
//! build.rs                turns a base and its segments into an ordinary snapshot
//! upkeep.rs               verifies and prunes the log
//! ```

mod ambiguous_revision;
pub mod build;
pub mod catalog;
mod compare;
pub mod lazy;
pub mod names;
pub mod needed;
pub mod notes;
pub mod recipe;
pub mod retention;
pub mod segment;
pub mod timeline;
pub mod upkeep;

#[cfg(test)]
mod tests;

use std::fmt;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use jiff::Timestamp;

use super::{
    bucket::{self, Bucket, plain_name},
    snapshot::{self, StoredSnapshot},
};
use crate::{
    stack::Address,
    value::{point::format_utc_seconds, snapshot_name::stack_of_snapshot},
    world::observed::ancestry::Choice,
};
use catalog::Catalog;
use names::{SegmentName, TimelineName, hour_dir_name};
use notes::Note;
use timeline::{Listed, Timeline};

/// How many timelines are listed concurrently.
const CONCURRENT_LISTINGS: usize = 8;
/// The name prefix of the objects that record which data the user chose to continue with.
const CHOICE_PREFIX: &str = "choice-";

/// Why a point cannot be restored.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{0}")]
    Bucket(#[from] bucket::Error),
    #[error("{0}")]
    Snapshot(#[from] snapshot::Error),
    /// The change log does not cover the point. `nearest` has at most one point on each side of it.
    #[error("{what}")]
    NoSuchPoint { what: String, nearest: Vec<NearestPoint> },
    /// The point is ambiguous. Each choice is an unambiguous `--restore` argument and its description.
    #[error("{what}")]
    Undecided { what: String, choices: Vec<(String, String)> },
    #[error("the snapshot no longer has revision {wanted}: its oldest restore point is `{base}@{oldest}`")]
    Compacted { wanted: i64, oldest: i64, base: String },
    /// A segment is missing, damaged or in an unknown format.
    #[error("{0}")]
    Segment(String),
    #[error("{why}; the latest available restore point is `{base}@{reaches}`")]
    Broken { why: String, reaches: i64, base: String },
    #[error("the snapshot and the change log have different histories: they differ at revision {0}")]
    OtherHistory(i64),
}

impl Error {
    /// Turns a `Segment` error into `Broken`, adding the last revision that can still be restored.
    fn with_last_restorable_revision(self, reaches: i64) -> Self {
        match self {
            Error::Segment(why) => Error::Broken { why, reaches, base: String::new() },
            other => other,
        }
    }

    /// Rewrites each `@POINT` in the message as `SNAPSHOT@POINT`, so that the user can pass it to `--restore`.
    pub fn with_base(mut self, name: &dyn fmt::Display) -> Self {
        match &mut self {
            Error::Compacted { base, .. } | Error::Broken { base, .. } => *base = name.to_string(),
            Error::NoSuchPoint { nearest, .. } => {
                for point in nearest {
                    point.base.get_or_insert_with(|| name.to_string());
                }
            }
            _ => {}
        }
        self
    }

    /// Returns true if the stored data is at fault, so that reading it from elsewhere would not help.
    pub fn is_damage(&self) -> bool {
        match self {
            Error::Bucket(bucket::Error::Snapshot(error)) | Error::Snapshot(error) => error.is_damage(),
            Error::Bucket(_) => false,
            _ => true,
        }
    }
}

/// A point that can be restored instead of the requested one.
#[derive(Debug)]
pub struct NearestPoint {
    /// The base snapshot, unless the revision alone selects the point.
    base: Option<String>,
    revision: i64,
    /// When the revision was written, if that is known.
    time: Option<Timestamp>,
}

impl fmt::Display for NearestPoint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "`{}@{}`", self.base.as_deref().unwrap_or_default(), self.revision)?;
        self.time.map_or(Ok(()), |time| write!(formatter, ", from {}", format_utc_seconds(time)))
    }
}

/// Returns the advice for [`Error::NoSuchPoint`].
pub(super) fn suggest_points(nearest: &[NearestPoint]) -> String {
    match nearest {
        [] => "specify a snapshot or `latest` instead. To record a change log for future restores, set \
               `backup.continuous`"
            .to_owned(),
        [only] => format!("the nearest point is {only}"),
        [before, .., after] => format!("the nearest points are {before}, and {after}"),
    }
}

/// Returns the name of the folder that holds a stack's change log and its recorded choices.
pub fn dir_name(namespace: &str, stack: &str) -> String {
    format!("{namespace}_{stack}.changes")
}

/// Picks the name of the newest recorded choice among the names in a change log's folder.
pub fn newest_choice(names: impl Iterator<Item = String>) -> Option<String> {
    names.filter(|name| name.starts_with(CHOICE_PREFIX)).max()
}

/// A handle to one stack's change log.
pub struct Log<'a> {
    pub bucket: &'a Bucket,
    /// The bucket folder that holds the stack's snapshots.
    below: Address,
    namespace: String,
    stack: String,
}

impl<'a> Log<'a> {
    pub fn of(bucket: &'a Bucket, below: &Address, namespace: &str, stack: &str) -> Self {
        Log { bucket, below: below.clone(), namespace: namespace.to_owned(), stack: stack.to_owned() }
    }

    /// Parses a snapshot's name, and returns its stack's log and the snapshot's metadata. Returns `None` if the name
    /// cannot be parsed, for example because the snapshot was renamed.
    pub fn for_snapshot(bucket: &'a Bucket, snapshot: &Address) -> Option<(Self, StoredSnapshot)> {
        let name = plain_name(snapshot);
        let (namespace, stack) = stack_of_snapshot(name)?;
        let stored =
            StoredSnapshot { path: snapshot.to_string().into(), ..snapshot::named(namespace, stack, name)? };
        Some((Log::of(bucket, &snapshot.parent(), namespace, stack), stored))
    }

    fn prefix(&self) -> Address {
        self.below.below(&dir_name(&self.namespace, &self.stack))
    }

    /// Returns the address to upload a segment to.
    pub fn segment_address(&self, timeline: &TimelineName, segment: &SegmentName) -> Address {
        let name = self.bucket.name_with_suffixes(&segment.to_string());
        self.prefix().below(&format!("{timeline}/{}/{name}", hour_dir_name(segment.closed)))
    }

    /// Uploads a note about a timeline.
    pub async fn upload_note(&self, timeline: &TimelineName, note: &Note) -> Result<(), bucket::Error> {
        self.bucket.write(b"{}", &self.address_of_note(timeline, note)).await
    }

    fn address_of_note(&self, timeline: &TimelineName, note: &Note) -> Address {
        self.prefix().below(&format!("{timeline}/{note}"))
    }

    /// Lists the stack's snapshots and timelines, and reads every proof.
    pub async fn catalog(&self) -> Result<Catalog, bucket::Error> {
        let listing = self.bucket.list_snapshots(&self.below, &self.namespace, &self.stack).await?;
        let (timelines, choice) = self.list_timelines_and_choice().await?;
        Ok(Catalog::from_listing(listing, timelines, choice))
    }

    /// Like `catalog`, but cheaper: does not read which snapshots have been verified.
    pub async fn catalog_without_proofs(&self) -> Result<Catalog, bucket::Error> {
        let listed = self.bucket.list_without_proofs(&self.below, &self.namespace, &self.stack).await?;
        let (timelines, choice) = self.list_timelines_and_choice().await?;
        Ok(Catalog::new(
            listed.snapshots.into_iter().map(|entry| entry.snapshot).collect(),
            timelines,
            choice,
        ))
    }

    async fn list_timelines_and_choice(&self) -> Result<(Vec<Timeline>, Option<Choice>), bucket::Error> {
        let (prefixes, objects) = self.bucket.list_one_level(&self.prefix()).await?;
        let names: Vec<TimelineName> = prefixes.iter().filter_map(|name| TimelineName::parse(name)).collect();
        let all = stream::iter(names).map(|name| self.list_timeline(name)).buffered(CONCURRENT_LISTINGS);
        let mut timelines: Vec<Timeline> = all.try_collect::<Vec<_>>().await?.into_iter().flatten().collect();
        self.note_shared_histories(&mut timelines).await;
        let choice = match newest_choice(objects.into_iter().map(|(name, _)| name)) {
            Some(name) => self.bucket.read(&self.prefix().below(&name)).await?,
            None => None,
        };
        // An unparsable choice is ignored, so it does not mark any backup as abandoned.
        Ok((timelines, choice.and_then(|json| serde_json::from_slice(&json).ok())))
    }

    /// Records which data the user chose to continue with. Only the newest choice is ever read.
    pub async fn record(&self, choice: &Choice) -> Result<(), bucket::Error> {
        let name = format!("{CHOICE_PREFIX}{}.v1.json", choice.at.strftime(snapshot::TIME));
        self.bucket.write(serde_json::json!(choice).to_string().as_bytes(), &self.prefix().below(&name)).await
    }

    /// Summarizes a timeline by listing its first and last hours. Returns `None` if it has no segments.
    async fn list_timeline(&self, name: TimelineName) -> Result<Option<Timeline>, bucket::Error> {
        let prefix = self.prefix().below(&name.to_string());
        let (mut hours, notes) = self.bucket.list_one_level(&prefix).await?;
        hours.sort();
        let Some(first) = hours.first() else { return Ok(None) };
        let mut first_hour = self.list_segments_in_hour(&name, first).await?;
        // If the server uses real directories, it still lists hourly folders that pruning has emptied.
        if first_hour.is_empty() {
            let found = self.bucket.find_first_below(&prefix, SegmentName::parse).await?;
            let Some(first) = found.map(|segment| hour_dir_name(segment.closed)) else { return Ok(None) };
            hours.retain(|hour| *hour >= first);
            first_hour = self.list_segments_in_hour(&name, &first).await?;
        }
        let mut last_hour = Vec::new();
        while let ([_, .., last], []) = (&hours[..], &last_hour[..]) {
            last_hour = self.list_segments_in_hour(&name, last).await?;
            if last_hour.is_empty() {
                hours.pop();
            }
        }
        let Some(newest) = first_hour.iter().chain(&last_hour).max_by_key(|segment| segment.name).cloned()
        else {
            return Ok(None);
        };
        let first = first_hour
            .iter()
            .chain(&last_hour)
            .map(|segment| segment.name.first)
            .min()
            .unwrap_or(newest.name.first);
        let notes = notes.iter().filter_map(|(name, _)| Note::parse(name)).collect();
        Ok(Some(Timeline { name, hours, first, newest, notes, bases: Vec::new() }))
    }

    /// Lists a timeline's segments, an hour at a time. The result is not sorted.
    ///
    /// Starts at the hour of `since` and goes forward until a segment satisfies `is_enough`. Then adds earlier hours
    /// until a segment starts at or before `revision + 1`.
    pub async fn list_segments(
        &self,
        timeline: &Timeline,
        since: Timestamp,
        revision: i64,
        is_enough: impl Fn(&SegmentName) -> bool,
    ) -> Result<Vec<Listed>, bucket::Error> {
        let since = hour_dir_name(since);
        let (earlier, later) = timeline.hours.split_at(timeline.hours.partition_point(|hour| *hour < since));
        let mut all: Vec<Listed> = Vec::new();
        for hour in later {
            if all.iter().any(|segment| is_enough(&segment.name)) {
                break;
            }
            all.extend(self.list_segments_in_hour(&timeline.name, hour).await?);
        }
        for hour in earlier.iter().rev() {
            if all.iter().any(|segment| segment.name.first - 1 <= revision) {
                break;
            }
            all.extend(self.list_segments_in_hour(&timeline.name, hour).await?);
        }
        Ok(all)
    }

    /// Lists the segments in one hour's folder.
    pub async fn list_segments_in_hour(
        &self,
        timeline: &TimelineName,
        hour: &str,
    ) -> Result<Vec<Listed>, bucket::Error> {
        let prefix = self.prefix().below(&format!("{timeline}/{hour}"));
        let cluster_id = timeline.cluster_id;
        let listed = |(name, bytes): (String, u64)| {
            Some(Listed { name: SegmentName::parse(&name)?, address: prefix.below(&name), cluster_id, bytes })
        };
        Ok(self.bucket.list_one_level(&prefix).await?.1.into_iter().filter_map(listed).collect())
    }
}
