//! Maintenance after each scheduled snapshot: verifies the change log, and prunes expired data.

use std::{path::Path, time::Duration};

use futures::{TryStreamExt as _, stream};
use jiff::Timestamp;

use super::{
    Error, Log,
    catalog::Catalog,
    names::hour_dir_name,
    notes::Note,
    recipe::Recipe,
    retention::{MAX_CLOCK_SKEW, oldest_needed_snapshot, with_recorded_random_ids},
    timeline::Timeline,
};
use crate::{
    backup::{bucket, snapshot::StoredSnapshot},
    stack::Address,
    value::{install::Install, member::DataHash},
    world::rules::backup_choice::Lineage,
};

/// How many times to check, a second apart, whether the log has caught up with a new snapshot.
const CATCH_UP_ATTEMPTS: usize = 20;
/// How many objects are deleted concurrently.
const CONCURRENT_DELETES: usize = 16;

/// The result of checking the log against a member's hash.
#[derive(Debug)]
pub enum Verdict {
    /// Replaying the log on this snapshot gives the member's hash.
    Same(Address),
    /// Replaying the log on this snapshot does not give the member's hash. The second field is the replay's hash.
    Differs(Address, DataHash),
    /// Nothing could be compared, for this reason.
    Unproven(&'static str),
}

impl Log<'_> {
    /// Verifies the log from the previous check up to the snapshot `new`, and records the result in a note.
    ///
    /// `member` is a member's hash at the revision of `new`. The base for the replay is downloaded to `dir`.
    pub async fn prove(&self, new: &Address, member: DataHash, dir: &Path) -> Result<Verdict, Error> {
        for _ in 0..CATCH_UP_ATTEMPTS {
            let catalog = self.catalog().await?;
            let path = new.to_string();
            let stored = catalog.snapshot_at(&path);
            if let Some((stored, timeline)) = stored.zip(catalog.timelines_with_base(&path).first()) {
                return self.verify_timeline(timeline, stored, member, dir).await;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        Ok(Verdict::Unproven(
            "the log has not caught up with this snapshot; use `status` to check that the streamer is \
             running",
        ))
    }

    async fn verify_timeline(
        &self,
        timeline: &Timeline,
        new: &StoredSnapshot,
        member: DataHash,
        dir: &Path,
    ) -> Result<Verdict, Error> {
        let compared = timeline.checked_ranges().iter().map(|range| range.to).max();
        let mut earlier = timeline
            .bases
            .iter()
            .filter(|snapshot| snapshot.path != new.path && snapshot.revision <= new.revision);
        let base =
            earlier.clone().find(|snapshot| Some(snapshot.revision) <= compared).or(earlier.next_back());
        let (from, base) =
            match base.map(|base| (base.revision, base.path.to_string_lossy().parse::<Address>())) {
                Some((revision, Ok(base))) if revision < new.revision => (revision, base),
                Some(_) => return Ok(Verdict::Unproven("nothing has changed since the last snapshot")),
                None => return Ok(Verdict::Unproven("this is the first snapshot of its timeline")),
            };
        let hash = async {
            let recipe = Recipe::of(self.bucket, &base, new.revision).await?;
            recipe.hash(self.bucket, &self.bucket.fetch(&base, dir).await?, member.compacted).await
        };
        let verdict = hash
            .await
            .map(|hash| if hash == member { Verdict::Same(base) } else { Verdict::Differs(base, hash) });
        let note = match &verdict {
            Ok(Verdict::Same(_)) => Note::Proven,
            // The stored data is not at fault. Record nothing, so that the next Job retries these revisions.
            Err(error)
                if !error.is_damage()
                    && !matches!(
                        error,
                        Error::Bucket(bucket::Error::Key(_) | bucket::Error::Unusable(..))
                    ) =>
            {
                return verdict;
            }
            _ => Note::Broken,
        };
        self.upload_note(&timeline.name, &note(from, new.revision)).await?;
        verdict
    }

    /// Deletes the install's hourly folders that are not needed to restore any point from `since` on. Returns the
    /// number of segments deleted.
    pub async fn prune(&self, since: Timestamp, install: &Install) -> Result<usize, bucket::Error> {
        // A snapshot may be unreadable only temporarily, so keep its log too.
        let mut snapshots =
            self.bucket.list_snapshots(&self.below, &self.namespace, &self.stack).await?.snapshots;
        self.bucket.test_decryption(&mut snapshots).await;
        let snapshots =
            snapshots.into_iter().map(|snapshot| StoredSnapshot { unreadable: None, ..snapshot }).collect();
        let (timelines, choice) = self.list_timelines_and_choice().await?;
        let catalog = Catalog::new(snapshots, timelines, choice);
        let mut deleted = 0;
        // `Same` notes are derived from segments, so upload the notes before deleting any segments.
        for Timeline { name, notes, .. } in &catalog.timelines {
            for note in notes.iter().filter(|note| matches!(note, Note::Same(..))) {
                if self.bucket.size(&self.address_of_note(name, note)).await?.is_none() {
                    self.upload_note(name, note).await?;
                }
            }
        }
        for timeline in own_timelines(&catalog, install) {
            let hours = outdated_hours(&catalog, timeline, since);
            for hour in hours {
                let all = self.list_segments_in_hour(&timeline.name, hour).await?;
                deleted += all.len();
                let all = stream::iter(all.into_iter().map(Ok));
                all.try_for_each_concurrent(CONCURRENT_DELETES, async |segment| {
                    self.bucket.delete(&segment.address).await
                })
                .await?;
            }
            let is_old = |note: &Note| match note {
                Note::Proven(_, to) | Note::Broken(_, to) => *to < timeline.first - 1,
                _ => false,
            };
            for note in timeline.notes.iter().filter(|note| hours == timeline.hours || is_old(note)) {
                self.bucket.delete(&self.address_of_note(&timeline.name, note)).await?;
            }
        }
        Ok(deleted)
    }
}

/// Returns the timelines that the install may prune.
pub fn own_timelines<'a>(catalog: &'a Catalog, install: &Install) -> Vec<&'a Timeline> {
    let install = with_recorded_random_ids(install, catalog);
    let is_own = |timeline: &&Timeline| install.owns_timeline(timeline.name.cluster_id, &timeline.marks());
    catalog.timelines.iter().filter(is_own).collect()
}

/// Returns the hourly folders that are not needed to restore any point from `since` on.
///
/// A timeline that has ended keeps its last hours for as long as it has a base snapshot.
pub fn outdated_hours<'a>(catalog: &Catalog, timeline: &'a Timeline, since: Timestamp) -> &'a [String] {
    let first = oldest_needed_snapshot(&timeline.bases, since)
        .and_then(|oldest_needed| oldest_needed.saved_at.checked_sub(MAX_CLOCK_SKEW).ok());
    match first.map(hour_dir_name) {
        Some(first) => &timeline.hours[..timeline.hours.partition_point(|hour| *hour < first)],
        None if timeline.bases.is_empty() && timeline.end().1 < since => {
            // If the history has branched, keep the last hour. We need this timeline to tell which branch later
            // timelines belong to.
            let keeps_last_hour = Lineage::of(&catalog.known, None).has_branches(timeline.name.cluster_id);
            &timeline.hours[..timeline.hours.len() - usize::from(keeps_last_hour)]
        }
        None => &[],
    }
}
