//! Resolves a restore point to a base snapshot and a list of segments, and builds a snapshot from them.

use std::path::{Path, PathBuf};

use futures::{StreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};
use tokio::sync::mpsc;

use super::{
    Error, Log, NearestPoint, build,
    catalog::Catalog,
    lazy::LazyCatalog,
    names::TimelineName,
    segment::Segment,
    timeline::{self, Listed, Timeline},
};
use crate::{
    backup::{
        bucket::{self, Bucket, Described, plain_name},
        snapshot::{self, StoredSnapshot},
    },
    clients::progress::Meter,
    stack::Address,
    value::{
        canonical::sha256_of_text,
        command::Command,
        member::{DataHash, Id},
        message::{Message, message},
        point::{Point, format_utc_seconds},
    },
    world::rules::backup_choice::BackupAssessment,
};

/// How many segments are read ahead.
const READ_AHEAD: usize = 32;
/// The plan shows a warning if the streamer's lag at the requested time exceeds this threshold.
const LAG_WARNING_THRESHOLD: SignedDuration = SignedDuration::from_secs(5);

/// A restore point, resolved to a base snapshot and a revision.
#[derive(Clone, Debug)]
pub struct Found {
    pub base: Address,
    pub revision: i64,
    /// Explanations and warnings for the user who reviews the restore.
    pub notes: Vec<PointNote>,
}

/// A message about a restore point.
#[derive(Clone, Debug)]
pub enum PointNote {
    /// Says which revision the point resolves to.
    Resolved(String),
    /// Describes a timeline that cannot be restored.
    UnrestorableTimeline(String),
    /// The point is in a range of revisions that failed verification.
    FailedVerification(String),
    /// The streamer was behind at the requested time.
    StreamerLagged(Message),
}

/// Which timelines to search for a point.
#[derive(Clone, Copy)]
pub enum On<'a> {
    Any,
    /// Prefer this cluster's timelines, if one of them covers the point. Has no effect on `@end`.
    Cluster(Id),
    /// Only the timelines that continue this snapshot, which may belong to another stack.
    Snapshot(&'a Address),
}

impl Log<'_> {
    /// Resolves `point` to a base snapshot and a revision.
    pub async fn find(&self, on: On<'_>, point: Point, now: Timestamp) -> Result<Found, Error> {
        let mut lazy = LazyCatalog::list(self).await?;
        let catalog = lazy.read(Catalog::restore_candidates).await;
        let address = |base: &StoredSnapshot| {
            base.path.to_string_lossy().parse().map_err(|_| snapshot::Error::Unreadable)
        };
        let describe_end =
            |(last, at)| format!("the change log ends with revision {last}, at {}", format_utc_seconds(at));
        let mut among: Vec<&Timeline> = catalog.timelines.iter().collect();
        match on {
            On::Snapshot(base) => among = catalog.timelines_with_base(&base.to_string()),
            _ if point == Point::End => {
                let (base, end) = catalog.end()?;
                let assessment = BackupAssessment::of(&catalog.known);
                let what = if end.is_change_log_end() {
                    describe_end((end.revision, end.saved_at))
                } else {
                    format!(
                        "the change log does not have the newest data, so `@end` is {}",
                        assessment.describe(&end)
                    )
                };
                let mut notes = vec![PointNote::Resolved(what)];
                notes.extend(
                    assessment
                        .describe_unrestorable_timelines()
                        .into_iter()
                        .map(PointNote::UnrestorableTimeline),
                );
                return Ok(Found { base: address(base)?, revision: end.revision, notes });
            }
            On::Cluster(id)
                if among.iter().any(|timeline| timeline.name.cluster_id == id && timeline.covers(point)) =>
            {
                among.retain(|timeline| timeline.name.cluster_id == id);
            }
            On::Cluster(_) | On::Any => {}
        }
        let timeline = catalog.choose_timeline(&among, point, now)?;
        let (revision, mut notes) = match point {
            Point::Revision(revision) => (revision, Vec::new()),
            Point::Time(time) => self.revision_at(timeline, time).await?,
            Point::End => (timeline.end().0, vec![PointNote::Resolved(describe_end(timeline.end()))]),
        };
        let broken =
            timeline.failed_ranges().into_iter().filter(|(from, to)| (from + 1..*to).contains(&revision));
        notes.extend(broken.map(|(from, to)| {
            PointNote::FailedVerification(format!(
                "the change log failed verification between revisions {from} and {to}"
            ))
        }));
        let base = match on {
            On::Snapshot(base) => base.clone(),
            _ => {
                let base_in = |catalog: &Catalog| {
                    let timeline = catalog.timelines.iter().find(|other| other.name == timeline.name)?;
                    catalog.base_for(timeline, Point::Revision(revision)).cloned()
                };
                let catalog =
                    lazy.read(|catalog| Vec::from_iter(base_in(catalog).map(|base| base.path))).await;
                address(&base_in(&catalog).ok_or(snapshot::Error::Unreadable)?)?
            }
        };
        Ok(Found { base, revision, notes })
    }

    /// Returns the last revision that the streamer had received at `time`, and notes for the user.
    pub async fn revision_at(
        &self,
        timeline: &Timeline,
        time: Timestamp,
    ) -> Result<(i64, Vec<PointNote>), Error> {
        let around = self.list_segments(timeline, time, i64::MAX, |name| name.closed >= time).await?;
        let first = around
            .iter()
            .filter(|segment| segment.name.closed >= time)
            .min_by_key(|segment| segment.name.closed);
        let Segment { revisions, end, .. } = read(self.bucket, first.unwrap_or(&timeline.newest)).await?;
        let at = |milliseconds| Timestamp::from_millisecond(milliseconds).unwrap_or_default();
        let next = revisions.iter().map(|(stamp, _)| *stamp).find(|stamp| at(stamp.arrived) > time);
        let (revision, known) =
            next.map_or((end.last, end.complete), |next| (next.revision - 1, next.absent));
        let mut notes = vec![PointNote::Resolved(format!(
            "revision {revision} is the last revision that the streamer had received by {time}"
        ))];
        if time.duration_since(at(known)) > LAG_WARNING_THRESHOLD {
            let until = next.map_or_default(|next| format!(" and {}", format_utc_seconds(at(next.arrived))));
            let when = if next.is_some() { "between" } else { "after" };
            notes.push(PointNote::StreamerLagged(message!(
                "the streamer was behind at that time, so this restore point may lack writes made before \
                 the requested time. The first excluded revision is {first}, written {when} {since}{until}. \
                 {changes} lists the excluded changes",
                first = revision + 1,
                when,
                since = format_utc_seconds(at(known)),
                until,
                changes = Command::tool("changes").arg("--since").arg(revision)
            )));
        }
        Ok((revision, notes))
    }
}

/// The base and the segments needed to build a snapshot at a revision.
///
/// The planner and the pod that builds the snapshot each compute the recipe, and must get the same result.
#[derive(Debug)]
pub struct Recipe {
    base: Address,
    revision: i64,
    /// `None` if the base is used without any segments.
    timeline: Option<TimelineName>,
    segments: Vec<Listed>,
}

impl Recipe {
    /// Selects the segments that lead from `base` to `revision`. Fails if the listing shows that some are missing.
    /// Damaged segments are only detected later.
    pub async fn of(bucket: &Bucket, base: &Address, revision: i64) -> Result<Recipe, Error> {
        let base_only = Recipe { base: base.clone(), revision, timeline: None, segments: Vec::new() };
        let Some((log, stored)) =
            Log::for_snapshot(bucket, base).filter(|(_, stored)| stored.revision < revision)
        else {
            return Ok(base_only);
        };
        let catalog = log.catalog_without_proofs().await?;
        let all = catalog.timelines_with_base(&base.to_string());
        // Pick the oldest timeline, so that the recipe does not change when another streamer starts.
        let Some(timeline) =
            all.iter().filter(|timeline| timeline.end().0 >= revision).min_by_key(|timeline| timeline.name)
        else {
            let last = all.iter().map(|timeline| timeline.end().0).max().unwrap_or(stored.revision);
            return Err(Error::NoSuchPoint {
                what: format!(
                    "the change log does not cover the range from that snapshot to revision {revision}"
                ),
                nearest: vec![NearestPoint { base: Some(base.to_string()), revision: last, time: None }],
            });
        };
        let listed = log
            .list_segments(timeline, stored.saved_at, stored.revision, |name| name.last >= revision)
            .await?;
        let segments = timeline::select_segment_chain(listed, stored.revision, revision)?;
        Ok(Recipe { timeline: Some(timeline.name), segments, ..base_only })
    }

    /// Returns a digest to use in place of the snapshot's SHA-256, which is unknown until the snapshot is built.
    pub fn identity(&self, sha256_of_base: &str) -> String {
        let timeline = self.timeline.map_or_default(|name| name.to_string());
        sha256_of_text(&format!("{sha256_of_base} {timeline} {}", self.revision))
    }

    /// Describes the snapshot for a plan, without building it. The size is an upper estimate.
    pub async fn describe(&self, bucket: &Bucket) -> Result<Described, Error> {
        let Described { sha256, bytes, contents } = bucket.describe(&self.base).await?;
        let bytes = match self.segments.last() {
            Some(last) => {
                read(bucket, last)
                    .await
                    .map_err(|error| error.with_last_restorable_revision(last.name.first - 1))?
                    .end
                    .in_use
            }
            None => bytes,
        };
        Ok(Described { sha256: self.identity(&sha256), bytes, contents })
    }

    /// Returns the path of the built snapshot in `dir`.
    pub fn file_in(&self, dir: &Path) -> PathBuf {
        file_in(dir, plain_name(&self.base), self.revision)
    }

    /// Builds the snapshot at `path`. `base` is a local copy of the base snapshot.
    pub async fn build(&self, bucket: &Bucket, base: &Path, path: &Path) -> Result<DataHash, Error> {
        let base = base.to_owned();
        let path = path.to_owned();
        let to = self.revision;
        self.stream_segments_to(bucket, move |log| build::snapshot(&base, log, to, &path)).await
    }

    /// Computes the hash that a member would report for the recipe's revision. `compacted` is the member's compaction
    /// revision.
    pub async fn hash(&self, bucket: &Bucket, base: &Path, compacted: i64) -> Result<DataHash, Error> {
        let base = base.to_owned();
        let to = self.revision;
        self.stream_segments_to(bucket, move |log| build::hash(&base, log, to, compacted)).await
    }

    /// Runs `work` on a blocking thread and streams the segments to it twice. They are downloaded again for the
    /// second pass, so they need no disk space.
    async fn stream_segments_to(
        &self,
        bucket: &Bucket,
        work: impl FnOnce(build::Segments<'_>) -> Result<DataHash, Error> + Send + 'static,
    ) -> Result<DataHash, Error> {
        let (sender, mut receiver) = mpsc::channel(2);
        let working = tokio::task::spawn_blocking(move || work(&mut || receiver.blocking_recv().flatten()));
        let meter = Meter::begin(
            "reading the change log (two passes)",
            2 * self.segments.iter().map(|segment| segment.bytes).sum::<u64>(),
        );
        'both: for _ in 0..2 {
            let all = stream::iter(self.segments.clone());
            let mut all = all
                .map(|segment| async move { (download_segment(bucket, &segment).await, segment) })
                .buffered(READ_AHEAD);
            while let Some((packed, segment)) = all.next().await {
                meter.add(usize::try_from(segment.bytes).unwrap_or_default());
                if sender
                    .send(Some(packed.and_then(|packed| decode_segment(&packed, &segment))))
                    .await
                    .is_err()
                {
                    break 'both;
                }
            }
            drop(sender.send(None).await);
        }
        let hash = working.await.unwrap_or_else(|failed| std::panic::resume_unwind(failed.into_panic()))?;
        if !self.segments.is_empty() {
            meter.finish();
        }
        Ok(hash)
    }
}

/// Returns the path in `dir` for a snapshot at `revision`, built from the snapshot named `base`.
pub fn file_in(dir: &Path, base: &str, revision: i64) -> PathBuf {
    dir.join(format!("{}@{revision}.db", base.trim_end_matches(".db")))
}

/// Downloads and decodes a segment.
pub async fn read(bucket: &Bucket, segment: &Listed) -> Result<Segment, Error> {
    decode_segment(&download_segment(bucket, segment).await?, segment)
}

async fn download_segment(bucket: &Bucket, Listed { name, address, .. }: &Listed) -> Result<Vec<u8>, Error> {
    if !name.has_known_format() {
        return Err(Error::Segment(format!("{address} was written by a newer release of this tool")));
    }
    bucket.read_whole_object(address).await.map_err(|error| match error {
        bucket::Error::Unusable(..) => Error::Segment(error.to_string()),
        other => other.into(),
    })
}

fn decode_segment(
    packed: &[u8],
    Listed { name, address, cluster_id, .. }: &Listed,
) -> Result<Segment, Error> {
    Segment::decode(packed, *cluster_id, name)
        .map_err(|why| Error::Segment(format!("{address} is damaged: {why}")))
}
