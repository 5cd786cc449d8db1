//! Compares what the backup Jobs and the streamer report with what is in the store.
//!
//! A Job's success only shows that a snapshot existed once. A lifecycle rule may have deleted it since. `status` starts
//! no pod, so it only sees a bucket for which this machine has credentials.

use jiff::Timestamp;
use serde::Serialize;

use super::ClusterStatus;
use crate::{
    desired::Desired,
    plan::is_store_in_use,
    value::{command::Command, message::message},
    world::observed::{Live, Snapshots},
};

/// What `status` has seen in the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StoredBackups {
    /// Whether the store was listed, or is known not to exist.
    pub checked: bool,
    /// When the stack's newest snapshot in the store was saved. `None` if none was seen.
    pub newest_snapshot: Option<Timestamp>,
}

/// Reports backups that should be in the store, but are not. Does nothing unless a Job or the streamer has reported a
/// success.
pub fn add(status: &mut ClusterStatus, desired: &Desired, live: &Live) {
    let Snapshots { found, unread, is_bucket_missing, effort, ancestry, .. } = &live.snapshots;
    // A healthy stack's status only says that the store was not checked. In an outage, the reason matters.
    if status.healthy != Some(true) || status.continuous_backup == Some(false) {
        status.add_notes(unread.clone());
    }
    if status.last_backup.is_none() && status.continuous_backup != Some(true) {
        return;
    }
    let checked =
        is_store_in_use(desired, live) && effort.is_some() && (unread.is_none() || *is_bucket_missing);
    let stored = || found.iter().filter(|backup| backup.path.contains("://") && !backup.is_change_log_end());
    let newest_snapshot = stored().map(|snapshot| snapshot.saved_at).max();
    status.stored_backups = Some(StoredBackups { checked, newest_snapshot });
    if !checked {
        return;
    }
    let timelines =
        ancestry.timelines.iter().filter(|timeline| Some(timeline.cluster_id) == status.cluster_id);
    let newest_timeline = timelines.max_by_key(|timeline| timeline.end);
    let lacks_base = newest_timeline.is_some_and(|newest| newest.typed.is_none());
    let lacks_log =
        status.continuous_backup == Some(true) && status.cluster_id.is_some() && newest_timeline.is_none();
    if lacks_base || lacks_log || newest_snapshot.is_none() {
        status.continuous_backup = status.continuous_backup.map(|_| false);
    }
    let problem = if *is_bucket_missing {
        "the bucket does not exist, so no backup can be restored. Create it"
    } else if newest_snapshot.is_none() {
        "the bucket has no snapshot of this stack, so no backup can be restored. Find out what has deleted them"
    } else if lacks_base {
        "the change log has no base snapshot, so its writes cannot be restored. Find out what has deleted it"
    } else if lacks_log {
        "the bucket has no change log of this cluster, so only snapshots can be restored. Find out what has deleted it"
    } else {
        return;
    };
    status.attention.push(message!("{problem}, and run {backup}", problem, backup = Command::tool("backup")));
}
