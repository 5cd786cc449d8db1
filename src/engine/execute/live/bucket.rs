//! What a run asks of the places with backups, apart from moving snapshots.

use std::time::Duration;

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        self,
        store::{self, Store},
    },
    desired::saver,
    engine::execute::{Failure, World as _},
    world::{observed::ancestry::Choice, rules::way_back::Judge},
};

/// How long a pod may do nothing.
const IDLE: Duration = Duration::from_secs(45);

impl LiveWorld {
    pub(super) async fn store_choice(&self, via: usize, source: Option<String>) -> Result<(), Failure> {
        let (stack, folder) = (&self.source()?.desired.stack, self.snapshot_folder().ok());
        let left_to_a_pod = self.while_moving(async {
            let all = store::everywhere(stack, folder).await;
            // After the listing, so that no backup of this cluster is ahead of it.
            let (cluster_id, revision) = self.client(via).await?.revision().await?;
            let choice = Judge::of(&all).settle(Choice {
                at: self.now(),
                cluster_id,
                revision,
                source,
                left: [].into(),
            });
            let Some(bucket) = Store::in_bucket(stack) else {
                let folder = folder.filter(|_| !all.found.is_empty());
                let Some(folder) = folder.map(|folder| Store::in_folder(stack, folder.to_owned())) else {
                    return Ok(None);
                };
                return folder.record(&choice).await.map(|()| None).map_err(refused);
            };
            let why = match all.unread {
                Some(why) => Some(why),
                None => bucket.record(&choice).await.err().map(|error| error.to_string()),
            };
            Ok(why.map(|why| (choice, why)))
        });
        match left_to_a_pod.await? {
            None => Ok(()),
            Some((_, why)) if stack.bucket_for_pods().is_none() => Err(refused(why)),
            Some((choice, _)) => {
                self.ask_pod("record", vec![format!("--choice={}", serde_json::json!(choice))]).await
            }
        }
    }

    async fn ask_pod(&self, part: &str, arguments: Vec<String>) -> Result<(), Failure> {
        match self.in_pod(&saver(&self.names), self.source()?.ask_pod(part, arguments, IDLE)).await? {
            Err(
                backup::Error::Bad(why)
                | backup::Error::NeedsHelp(why)
                | backup::Error::Late { last: why, .. },
            ) => Err(refused(why)),
            done => done.map_err(refused),
        }
    }
}
