//! Saves a base snapshot for each timeline. Without a base, none of the timeline's revisions can be restored.

use std::{fs, mem, time::Duration};

use tokio::time::{Instant, sleep};

use super::{SECOND, Streamer, disk_error_message};
use crate::{
    backup::{
        bucket,
        log::{names::TimelineName, notes::Note},
        snapshot::{self, Confirmed, Place, marks},
    },
    value::member::Id,
    world::rules::backup_choice::snapshot_base_name,
};

/// The maximum number of snapshots per `RATE_LIMIT_WINDOW`. Repeated gaps could otherwise keep starting new timelines,
/// each of which takes a snapshot.
const MAX_SNAPSHOTS_PER_WINDOW: usize = 3;
const RATE_LIMIT_WINDOW: Duration = Duration::from_secs(600);
const RETRY_DELAY: Duration = Duration::from_secs(10);

impl Streamer<'_> {
    pub(super) async fn save_snapshots(&self) -> ! {
        let mut recent = Vec::<(Id, Instant)>::new();
        let mut last_logged = String::new();
        loop {
            sleep(SECOND / 4).await;
            let timeline = self.spool.borrow().timeline();
            let Some(timeline) = timeline.filter(|timeline| self.timeline_with_base.get() != Some(*timeline))
            else {
                continue;
            };
            recent
                .retain(|(cluster, at)| *cluster == timeline.cluster_id && at.elapsed() < RATE_LIMIT_WINDOW);
            let outcome = match self.log.catalog_without_proofs().await {
                Ok(catalog)
                    if catalog
                        .timelines
                        .iter()
                        .any(|listed| listed.name == timeline && !listed.bases.is_empty()) =>
                {
                    Ok(())
                }
                Ok(_) if recent.len() >= MAX_SNAPSHOTS_PER_WINDOW => Err(format!(
                    "rate limit reached: the cluster has already sent {MAX_SNAPSHOTS_PER_WINDOW} snapshots \
                     within {} s",
                    RATE_LIMIT_WINDOW.as_secs()
                )),
                Ok(_) => self
                    .save_snapshot(timeline)
                    .await
                    .map(|()| recent.push((timeline.cluster_id, Instant::now()))),
                Err(error) => Err(error.to_string()),
            };
            match outcome.map_err(|why| format!("Timeline {timeline} has no snapshot yet: {why}")) {
                Ok(()) => self.timeline_with_base.set(Some(timeline)),
                Err(text) => {
                    if mem::replace(&mut last_logged, text.clone()) != text {
                        (self.say)(&text);
                    }
                    sleep(RETRY_DELAY).await;
                }
            }
        }
    }

    /// Takes a snapshot and uploads it. Retries the upload until it succeeds, so that the member does not have to
    /// send its database again.
    async fn save_snapshot(&self, timeline: TimelineName) -> Result<(), String> {
        let dir = self.place.dir.join("snapshot");
        let (_, client) = self.finder.find(None).await?;
        let _ignored = fs::remove_dir_all(&dir);
        let place = Place { dir: &dir, ..self.place };
        let saved = snapshot::save(&client, Confirmed::ByQuorum, place, self.clock.now()).await;
        let path = saved.map_err(|error| error.to_string())?.path;
        let bucket = self.log.bucket;
        let file = path.file_name().unwrap_or_default().to_string_lossy();
        // A new timeline may have started in the meantime, or the snapshot may have come from another cluster.
        let belongs_to_timeline = self.spool.borrow().timeline() == Some(timeline)
            && file.contains(&timeline.cluster_id.to_string());
        let address = self.below.below(&bucket.name_with_suffixes(&file));
        let mark = marks::for_new_snapshot(&file, &self.install);
        let store = async || {
            if belongs_to_timeline {
                self.log.upload_note(&timeline, &Note::Saved(snapshot_base_name(&file).to_owned())).await?;
            }
            if !matches!(bucket.size(&address).await, Ok(Some(_))) {
                bucket.upload_snapshot_to(&path, &address, mark.as_slice()).await?;
            }
            Ok::<_, bucket::Error>(())
        };
        while let Err(error) = store().await {
            (self.say)(&format!("A snapshot is kept on disk until it can be uploaded: {error}"));
            sleep(RETRY_DELAY).await;
        }
        (self.say)(&format!("Stored {address}"));
        fs::remove_dir_all(&dir).map_err(|error| disk_error_message(&dir, &error))
    }
}
