//! Finds out which keys a run must write to restore them, and which keys have changed since the plan.

use std::collections::BTreeSet;

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::keys::{self, Purpose, Sources},
    clients::etcd::{self, Ended, KeyWrite},
    engine::execute::Failure,
    plan::SnapshotFile,
    value::{
        key::Key,
        key_restore::{KeyRestore, NotCompared, Origin},
        message::message,
    },
};

/// How a watch of past changes ended, if the request itself did not fail.
enum WatchOutcome {
    /// Every revision was read. Holds the keys that changed.
    Complete(BTreeSet<Key>),
    /// The watch ended early, for example because the history was compacted.
    Incomplete(Failure),
}

impl LiveWorld {
    /// Returns the writes needed to restore the requested keys. Compares those keys with the data that the member
    /// `via` had at the plan's revision.
    pub(super) async fn compute_key_writes(
        &self,
        via: usize,
        asked: &KeyRestore,
    ) -> Result<Vec<KeyWrite>, Failure> {
        let member = self.client(via).await?;
        let stack = &self.desired.stack;
        let sources = Sources { member: Some(&member), stack, dir: self.snapshot_dir().ok() };
        let compared = self
            .while_renewing_lock(async { Ok(Box::pin(keys::compare(asked, sources, Purpose::Run)).await) });
        match compared.await? {
            Ok((_, writes)) => Ok(writes),
            Err(NotCompared::NoResponse(why)) => {
                self.members.lock().await.remove(&via);
                Err(Failure::NotNow(why))
            }
            Err(NotCompared::Failed(why, _)) => Err(refused(why)),
            Err(_) => Err(history_compacted_failure()),
        }
    }

    /// Reads all keys of a snapshot as a run would, and writes nothing. Fails if the snapshot cannot be read or has
    /// too many keys.
    pub(super) async fn require_readable_keys(&self, file: &SnapshotFile) -> Result<(), Failure> {
        let origin = Origin::Snapshot { sha256: file.sha256.clone(), path: file.path.clone() };
        let all_keys =
            KeyRestore { prefix: Key::default(), overwrite: true, origin, planned_at: 0, cluster_id: None };
        let sources = Sources { member: None, stack: &self.desired.stack, dir: self.snapshot_dir().ok() };
        Box::pin(keys::compare(&all_keys, sources, Purpose::Run)).await.map(drop).map_err(|error| match error
        {
            NotCompared::Failed(why, Some(help)) => refused(message!("{why}; {help}", why, help)),
            NotCompared::Failed(why, None) => refused(why),
            NotCompared::NoResponse(why) => refused(why),
            _ => history_compacted_failure(),
        })
    }

    /// Returns the keys under the prefix that were written or deleted after the plan's revision. Fails if
    /// etcd has compacted that part of its history.
    pub(super) async fn keys_changed_since_plan(
        &self,
        via: usize,
        asked: &KeyRestore,
    ) -> Result<BTreeSet<Key>, Failure> {
        let watch = async |member: etcd::Client| {
            let mut changed = BTreeSet::new();
            let revisions = (asked.planned_at + 1, member.cluster_id_and_revision().await?.1);
            let note = |change: etcd::Written| changed.extend([Key(change.record.key.to_vec())]);
            match member.for_each_change(&asked.prefix, revisions, note).await {
                Ok(()) => Ok(WatchOutcome::Complete(changed)),
                Err(Ended::Failed(error)) => Err(error),
                Err(Ended::Compacted(_)) => Ok(WatchOutcome::Incomplete(history_compacted_failure())),
                Err(ended) => Ok(WatchOutcome::Incomplete(refused(ended))),
            }
        };
        self.while_renewing_lock(async {
            match self.send_member_request(via, watch).await? {
                WatchOutcome::Complete(changed) => Ok(changed),
                WatchOutcome::Incomplete(failure) => Err(failure),
            }
        })
        .await
    }
}

fn history_compacted_failure() -> Failure {
    refused("etcd has compacted its history since the plan was made: run `plan` again for the next steps")
}
