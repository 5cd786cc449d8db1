//! Saves a base snapshot for each timeline. Without a base, none of the timeline's revisions can be restored.

use std::{convert::Infallible, fs, mem, time::Duration};

use tokio::time::{Instant, sleep};

use super::{SECOND, Streamer, on_disk};
use crate::{
    backup::{
        bucket,
        log::{names::TimelineName, notes::Note},
        snapshot::{self, Confirmed, Place},
    },
    value::member::Id,
    world::rules::way_back::name_of,
};

/// Limits the snapshots taken from a cluster per time window, in case repeated gaps keep starting new timelines.
const SNAPSHOTS: usize = 3;
const WITHIN: Duration = Duration::from_secs(600);
const AFTER_A_FAILURE: Duration = Duration::from_secs(10);

impl Streamer<'_> {
    pub(super) async fn save_snapshots(&self) -> Infallible {
        let (mut recent, mut said) = (Vec::<(Id, Instant)>::new(), String::new());
        loop {
            sleep(SECOND / 4).await;
            let timeline = self.spool.borrow().timeline();
            let Some(timeline) = timeline.filter(|timeline| self.based.get() != Some(*timeline)) else {
                continue;
            };
            recent.retain(|(cluster, at)| *cluster == timeline.cluster_id && at.elapsed() < WITHIN);
            let based = match self.log.outline().await {
                Ok(all) if all.timelines.iter().any(|one| one.name == timeline && !one.bases.is_empty()) => {
                    Ok(())
                }
                Ok(_) if recent.len() >= SNAPSHOTS => {
                    Err(format!("the cluster has already sent {SNAPSHOTS} within {} s", WITHIN.as_secs()))
                }
                Ok(_) => self
                    .save_snapshot(timeline)
                    .await
                    .map(|()| recent.push((timeline.cluster_id, Instant::now()))),
                Err(error) => Err(error.to_string()),
            };
            match based.map_err(|why| format!("Timeline {timeline} has no snapshot yet: {why}")) {
                Ok(()) => self.based.set(Some(timeline)),
                Err(text) => {
                    if mem::replace(&mut said, text.clone()) != text {
                        (self.say)(&text);
                    }
                    sleep(AFTER_A_FAILURE).await;
                }
            }
        }
    }

    /// Takes a snapshot and uploads it. Retries the upload until it succeeds, so that the member does not have to
    /// send its database again.
    async fn save_snapshot(&self, timeline: TimelineName) -> Result<(), String> {
        let (folder, (_, client)) = (self.place.folder.join("snapshot"), self.finder.find(None).await?);
        let _none = fs::remove_dir_all(&folder);
        let place = Place { folder: &folder, ..self.place };
        let saved = snapshot::save(&client, Confirmed::ByQuorum, place, self.clock.now()).await;
        let path = saved.map_err(|error| error.to_string())?.path;
        let (bucket, file) = (self.log.bucket, path.file_name().unwrap_or_default().to_string_lossy());
        // A new timeline may have started in the meantime, or the snapshot may have come from another cluster.
        let is_its_own = self.spool.borrow().timeline() == Some(timeline)
            && file.contains(&timeline.cluster_id.to_string());
        let address = self.below.below(&bucket.name_for(&file));
        let store = async || {
            if is_its_own {
                self.log.note(&timeline, &Note::Saved(name_of(&file).to_owned())).await?;
            }
            if !matches!(bucket.size(&address).await, Ok(Some(_))) {
                bucket.store_as(&path, &address).await?;
            }
            Ok::<_, bucket::Error>(())
        };
        while let Err(error) = store().await {
            (self.say)(&format!("A snapshot waits on disk: {error}"));
            sleep(AFTER_A_FAILURE).await;
        }
        (self.say)(&format!("Stored {address}"));
        fs::remove_dir_all(&folder).map_err(|error| on_disk(&folder, &error))
    }
}
