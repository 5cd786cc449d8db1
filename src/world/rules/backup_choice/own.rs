//! Tells the snapshots of a running stack from those of other clusters with the same names.
//!
//! For example, staging and production both have a stack `orders`, and share a snapshot directory. A snapshot of
//! staging is no backup of production.

use super::snapshot_base_name;
use crate::{
    value::{install::InstallMark, member::Id},
    world::observed::Journal,
};

/// The etcd clusters that a stack's journal knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnClusters {
    /// The ID of the install.
    install: String,
    /// The current cluster, and those that restores have replaced.
    cluster_ids: Vec<Id>,
    /// The backup that the last run restored or is restoring, if any.
    restored: Option<String>,
}

impl OwnClusters {
    /// Returns `None` if the journal knows no cluster, in which case any snapshot may be the stack's.
    pub fn of(journal: &Journal, install: &str) -> Option<Self> {
        let dormant = journal.dormant_clusters.values().filter_map(|dormant| dormant.cluster_id);
        let cluster_ids: Vec<Id> = journal.cluster_id.into_iter().chain(dormant).collect();
        let restored =
            journal.run.as_ref().and_then(|run| run.resolved_intent.restored_backup()).map(str::to_owned);
        (!cluster_ids.is_empty()).then(|| OwnClusters { install: install.to_owned(), cluster_ids, restored })
    }

    /// Whether the journal knows this cluster ID.
    pub fn includes(&self, cluster: Id) -> bool {
        self.cluster_ids.contains(&cluster)
    }

    /// Whether a snapshot with this cluster ID and these marks has the data of one of these clusters. Another install's
    /// snapshot only does if its cluster ID is random, because a fixed token gives unrelated clusters the same ID.
    pub fn has_saved(&self, cluster: Id, marks: &[InstallMark]) -> bool {
        let may_share_data = marks.is_empty() || marks.iter().any(|mark| mark.has_random_cluster_id);
        marks.iter().any(|mark| mark.install == self.install) || self.includes(cluster) && may_share_data
    }

    /// Returns the name of the snapshot that the last run restored or is restoring.
    pub fn restored(&self) -> Option<&str> {
        self.restored.as_deref().map(snapshot_base_name)
    }
}
