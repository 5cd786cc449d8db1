//! What follows each scheduled snapshot: the log is proven against it, and what is too old is deleted.

use std::{path::Path, time::Duration};

use futures::{TryStreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};

use super::{Error, Log, names::hour, recipe::Recipe, timeline::Timeline};
use crate::{
    backup::{
        bucket,
        snapshot::{self, Kept},
    },
    stack::Address,
    value::member::DataHash,
};

/// How many seconds the log has to reach a new snapshot.
const CATCHING_UP: usize = 20;
/// By how much the clocks of two nodes may differ.
const SKEW: SignedDuration = SignedDuration::from_mins(10);
/// How many objects are deleted at once.
const AT_ONCE: usize = 16;

/// What comparing the log with a member has shown.
#[derive(Debug)]
pub enum Verdict {
    /// This snapshot and the log after it give the member's hash.
    Same(Address),
    /// They give this other one.
    Differs(Address, DataHash),
    /// Nothing could be compared, for this reason.
    Unproven(&'static str),
}

impl Log<'_> {
    /// Compares what a member has at the revision of a new snapshot with the one before it and the log. That
    /// one is copied to the folder.
    pub async fn prove(&self, new: &Address, member: DataHash, folder: &Path) -> Result<Verdict, Error> {
        let snapshots = self.snapshots().await?;
        let Some(kept) = snapshots.iter().find(|one| one.path == Path::new(&new.to_string())) else {
            return Ok(Verdict::Unproven("the bucket does not list the new snapshot yet"));
        };
        for _ in 0..CATCHING_UP {
            let all = self.timelines(&snapshots).await?;
            let Some(timeline) = all.iter().find(|one| one.bases.contains(kept)) else {
                tokio::time::sleep(Duration::from_secs(1)).await;
                continue;
            };
            let base =
                timeline.bases.iter().find(|one| one.path != kept.path && one.revision <= kept.revision);
            let base = match base.map(|base| (base.revision, base.path.to_string_lossy().parse::<Address>()))
            {
                Some((revision, Ok(base))) if revision < kept.revision => base,
                Some(_) => return Ok(Verdict::Unproven("nothing has changed since the last snapshot")),
                None => return Ok(Verdict::Unproven("this is the first snapshot of its timeline")),
            };
            let recipe = Recipe::of(self.bucket, &base, kept.revision).await?;
            let hash =
                recipe.hash(self.bucket, &self.bucket.fetch(&base, folder).await?, member.compacted).await?;
            if hash != member {
                return Ok(Verdict::Differs(base, hash));
            }
            if let Some(mut proof) = self.bucket.proof(new, kept.bytes).await? {
                proof.proves_log = true;
                self.bucket.write_proof(new, &proof).await?;
            }
            return Ok(Verdict::Same(base));
        }
        Ok(Verdict::Unproven("it does not reach this snapshot; `status` says whether the streamer runs"))
    }

    /// Deletes the hours that no point since this time needs. Returns how many segments they had.
    pub async fn prune(&self, since: Timestamp) -> Result<usize, bucket::Error> {
        // A snapshot that cannot be read now keeps its log all the same.
        let snapshots = self.snapshots().await?.into_iter().map(|one| Kept { unreadable: None, ..one });
        let mut deleted = 0;
        for timeline in self.timelines(&snapshots.collect::<Vec<_>>()).await? {
            for hour in outdated_hours(&timeline, since) {
                let all = self.hour(&timeline.name, hour).await?;
                deleted += all.len();
                let all = stream::iter(all.into_iter().map(Ok));
                all.try_for_each_concurrent(AT_ONCE, async |one| self.bucket.delete(&one.address).await)
                    .await?;
            }
        }
        Ok(deleted)
    }
}

/// The snapshots of a cluster that are more than this many, and that no point since a time needs.
pub fn outdated<'a>(
    all: &'a [Kept],
    cluster_id: &str,
    keep: usize,
    since: Option<Timestamp>,
) -> Vec<&'a Kept> {
    let mut outdated = snapshot::outdated(all, cluster_id, keep);
    if let Some(since) = since {
        let anchor = anchor(all.iter().filter(|one| one.cluster_id == cluster_id), since);
        outdated.retain(|one| anchor.is_some_and(|anchor| one.saved_at < anchor.saved_at));
    }
    outdated
}

/// The snapshot that the points since this time need, besides all newer ones: the newest proven one before.
fn anchor<'a>(snapshots: impl IntoIterator<Item = &'a Kept>, since: Timestamp) -> Option<&'a Kept> {
    let before = snapshots.into_iter().filter(|one| one.proven_at.is_some() && one.saved_at <= since);
    before.max_by_key(|one| one.saved_at)
}

/// A timeline that has ended keeps its last hours for as long as it has a snapshot.
pub fn outdated_hours(timeline: &Timeline, since: Timestamp) -> &[String] {
    let first = anchor(&timeline.bases, since).and_then(|anchor| anchor.saved_at.checked_sub(SKEW).ok());
    match first.map(hour) {
        Some(first) => &timeline.hours[..timeline.hours.partition_point(|hour| *hour < first)],
        None if timeline.bases.is_empty() && timeline.end().1 < since => &timeline.hours,
        None => &[],
    }
}
