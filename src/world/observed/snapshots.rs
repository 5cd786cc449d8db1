//! The snapshots of a stack that this machine can find.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{Ancestry, Destroy, Live, Lookup};
use crate::value::{
    kubernetes_cluster::KubernetesCluster, member::Id, message::Message, point::format_utc_seconds,
};

/// The revision of a database that nothing was ever written to.
pub const EMPTY_REVISION: i64 = 1;

/// How hard to look for a snapshot in a bucket or on a PVC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effort {
    /// Uses a short timeout, and no relay pod unless the command has already used one.
    Quick,
    /// Reads the store as `backups` does, through a relay pod if this machine cannot.
    Thorough,
}

/// The result of searching for a stack's snapshots.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshots {
    /// The snapshots, in no particular order.
    pub found: Vec<KnownSnapshot>,
    /// The locations that were listed, such as a directory or a bucket.
    pub places: Vec<String>,
    /// The error message, if a location could not be listed.
    pub unread: Option<Message>,
    /// Whether the server says that the bucket does not exist. That also counts as unread.
    pub is_bucket_missing: bool,
    /// How hard the search was. `None` if there was no search, so an empty `found` proves nothing.
    pub effort: Option<Effort>,
    /// Where the snapshots' data came from.
    pub ancestry: Ancestry,
}

/// A snapshot, as its name describes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownSnapshot {
    /// A file path or bucket URL. For the end of a change log, this is `@end`, optionally preceded by a URL.
    pub path: String,
    /// The cluster that the snapshot was taken from.
    pub cluster_id: Id,
    /// A lower bound on the snapshot's revision.
    pub revision: i64,
    /// When the snapshot was saved.
    pub saved_at: Timestamp,
    /// The snapshot's size, before any compression.
    pub bytes: u64,
}

/// A backup test that failed during a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FailedTest {
    /// When the test failed.
    pub at: Timestamp,
    /// Why the test failed.
    pub why: String,
    /// Whether the test has also failed its run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failed_run: bool,
}

impl Snapshots {
    /// Merges in the results from another location.
    pub(crate) fn add(
        &mut self,
        Snapshots { found, places, unread, is_bucket_missing, effort, ancestry }: Snapshots,
    ) {
        self.is_bucket_missing |= is_bucket_missing;
        self.effort = self.effort.max(effort);
        self.found.extend(found);
        self.places.extend(places);
        self.unread = self
            .unread
            .take()
            .into_iter()
            .chain(unread)
            .reduce(|first, second| Message::join([first, second], "; "));
        self.ancestry.timelines.extend(ancestry.timelines);
        self.ancestry.marks.extend(ancestry.marks);
        self.ancestry.destroyed.extend(ancestry.destroyed);
        self.ancestry.destroys.extend(ancestry.destroys);
        self.ancestry.kubernetes_clusters.extend(ancestry.kubernetes_clusters);
        let choices = self.ancestry.choice.take().into_iter().chain(ancestry.choice);
        self.ancestry.choice = choices.max_by_key(|choice| (choice.at, choice.left.len()));
    }

    /// Leaves out the local snapshots that are known to be those of a stack in a cluster other than `here`.
    pub(crate) fn without_unrelated(mut self, here: Option<&KubernetesCluster>) -> Self {
        self.found.retain(|backup| {
            let both = self.ancestry.kubernetes_clusters.get(&backup.path).zip(here);
            !both.is_some_and(|(saved_in, here)| saved_in.is_unrelated_to(here))
        });
        self
    }

    /// Returns the message for when no snapshot was found, with the locations searched and any listing error.
    pub fn describe_none(&self) -> Message {
        let places: Vec<String> = self.places.iter().map(|place| format!("`{place}`")).collect();
        let searched =
            (!places.is_empty()).then(|| format!("there is no snapshot in {}", places.join(" or ")).into());
        let parts: Vec<Message> = searched.into_iter().chain(self.unread.clone()).collect();
        if parts.is_empty() { "no snapshot is known".into() } else { Message::join(parts, ", and ") }
    }
}

impl Live {
    /// Returns when the last `destroy` that may have run in this Kubernetes cluster deleted the stack's data.
    pub(crate) fn last_destroyed_at(&self) -> Option<Timestamp> {
        let may_be_here = |destroy: &&Destroy| {
            let both = destroy.kubernetes_cluster.as_ref().zip(self.target.cluster_uid.found());
            both.is_none_or(|(destroyed_in, here)| destroyed_in == here)
        };
        self.snapshots.ancestry.destroys.iter().filter(may_be_here).map(|destroy| destroy.at).max()
    }

    /// Whether the PVCs, pods and journal were all read. They are needed to tell whether any data still exists.
    pub(crate) fn has_read_pvcs_pods_and_journal(&self) -> bool {
        !(matches!(self.pvcs, Lookup::Failed(_))
            || matches!(self.pods, Lookup::Failed(_))
            || matches!(self.journal, Lookup::Failed(_)))
    }
}

impl KnownSnapshot {
    /// The subdirectory of the snapshot directory that holds snapshots of a move's source.
    pub(crate) const MOVED: &str = "moved";

    /// Whether this is a snapshot of a move's source.
    pub(crate) fn is_from_move_source(&self) -> bool {
        self.path.rsplit('/').nth(1) == Some(Self::MOVED)
    }

    /// Whether this entry is the end of a change log rather than a snapshot.
    pub(crate) fn is_change_log_end(&self) -> bool {
        self.path.ends_with("@end")
    }

    /// Returns the phrase that messages use for this backup when it is the newest.
    pub(crate) fn describe_as_newest(&self) -> &'static str {
        if self.is_change_log_end() { "the end of the change log" } else { "the newest snapshot" }
    }
}

impl std::fmt::Display for KnownSnapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.is_change_log_end() {
            return write!(f, "revision {}, streamed {}", self.revision, format_utc_seconds(self.saved_at));
        }
        write!(f, "revision {}, saved {}", self.revision, self.saved_at.strftime("%Y-%m-%d %H:%M UTC"))
    }
}
