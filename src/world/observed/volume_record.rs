//! A partial copy of the journal, stored as an annotation on the members' PVCs.
//!
//! A restore does not overwrite the members' data. It writes to a new data directory (a "folder" in field names) and
//! switches the members to it, so one volume can hold several clusters. The journal says which cluster is in which
//! directory, but the volumes can outlive the journal, which `release` or a user can delete. We therefore store that
//! mapping on the PVCs too. We also store which directory last served clients.
//!
//! Every PVC gets the same record, so that it survives the loss of a volume. Earlier releases update only the first
//! PVC's record, or none at all; `reconcile` decides how far a record can be trusted. Most stacks never need a
//! record: see `should_be_written`.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    Pvc,
    journal::{AuthRecord, DormantCluster, Journal, RestoreSource},
    served::Served,
};
use crate::value::{data_directory, source::Demands};

/// The format version. Increment it whenever you add a field or a value, or change what one means.
const FORMAT: u32 = 1;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct VolumeRecord {
    format: u32,
    pub served: Served,
    /// The journal fields that describe each directory's cluster and any unfinished move.
    pub journal: Journal,
    /// The file names of the snapshots that those clusters were restored from, keyed by SHA-256.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub snapshots: BTreeMap<String, String>,
    /// During a move, the requirements that the stack must meet to hold the source cluster's data, such as enough
    /// space. We store this because the source may be unreachable by the time the move is resumed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub demands: Option<Demands>,
}

impl VolumeRecord {
    /// Parses the annotation's value. Fails if it is malformed, or has a newer format than this release supports.
    pub fn parse(text: &str) -> Result<Self, String> {
        #[derive(Deserialize)]
        struct Header {
            format: u32,
        }

        // Read the format first, because a newer record may have fields that this release rejects.
        let Header { format } = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if format > FORMAT {
            return Err(format!("it was written by a later release of this tool (format {format})"));
        }
        serde_json::from_str(text).map_err(|error| error.to_string())
    }

    /// Whether runs maintain a record for this stack. They do if the stack has a data directory other than the one
    /// that it was bootstrapped in, or if a move is in progress.
    pub fn is_kept_for(journal: &Journal) -> bool {
        let has_switched =
            journal.data_dir.as_deref().is_some_and(|data_dir| !data_directory::is_named(data_dir));
        has_switched || !journal.dormant_clusters.is_empty() || journal.moving.is_some()
    }

    /// Whether the record should be written to these PVCs. `data_dir` is the active data directory.
    ///
    /// Normally each PVC's cluster ID and folder annotations are enough. The record is needed during a restore or a
    /// move, and until the members have been seen serving from `data_dir`. Once a record exists, it is kept up to date.
    pub fn should_be_written(&self, journal: &Journal, data_dir: &str, pvcs: &[Pvc]) -> bool {
        let is_needed = journal.unfinished_restore().is_some()
            || journal.moving.is_some()
            || self.served != Served::seen_serving_from(data_dir);
        Self::is_kept_for(journal) && (is_needed || pvcs.iter().any(|pvc| pvc.record.is_some()))
    }

    /// Replaces the record's copy of the journal. Also drops any `snapshots` and `demands` that no longer apply.
    pub fn copy_from(&mut self, journal: &Journal) {
        self.format = FORMAT;
        self.journal = journal_subset_to_store(journal);
        self.snapshots.extend(snapshot_being_restored(journal));
        self.snapshots.retain(|sha256, _| has_cluster_restored_from(&self.journal, sha256));
        if journal.moving.is_none() {
            self.demands = None;
        }
    }

    /// Whether this record is older than the journal's cluster ID. If so, that cluster has served clients since the
    /// record was written, because a run only adds the ID to the journal once the first member serves.
    pub fn predates_cluster_of(&self, journal: &Journal) -> bool {
        journal.cluster_id.is_some_and(|id| !self.journal.knows_cluster(id))
    }

    /// Rebuilds a deleted journal from the record. The result has no run history.
    ///
    /// `data_dir` is the data directory named in the bootstrap ConfigMap, if there is one.
    pub fn to_journal(&self, pvcs: &[Pvc], data_dir: Option<&str>) -> Journal {
        let mut journal = self.journal.clone();
        // The recorded members may be out of date, because the guard replaces members without updating the
        // record. Where possible we drop them, so that the planner identifies members by their PVCs instead.
        if pvcs_can_identify_members(&journal, pvcs, data_dir) {
            journal.members.clear();
            journal.version = None;
            if let Some(bootstrap) = &mut journal.bootstrap {
                bootstrap.pvc_uid = None;
            }
        }
        journal
    }

    /// Serializes the record as the annotation's JSON value.
    pub fn text(&self) -> String {
        serde_json::json!(self).to_string()
    }
}

/// Returns true if the PVCs' cluster ID annotations are enough to tell who the members of the journal's cluster
/// are. `active_data_dir` is the data directory named in the bootstrap ConfigMap.
fn pvcs_can_identify_members(journal: &Journal, pvcs: &[Pvc], active_data_dir: Option<&str>) -> bool {
    let Some(cluster_id) = journal.cluster_id else { return false };

    // The annotations only describe the active directory. If a restore has already switched to another one, the
    // recorded members are all we know about the old cluster, and `--restore previous` needs them.
    if active_data_dir.is_some_and(|data_dir| journal.dormant_clusters.contains_key(data_dir)) {
        return false;
    }

    // Every recorded PVC that still exists must carry this cluster's ID, or we would lose track of its member.
    let bootstrap_uid = journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
    let recorded_uids: Vec<&String> =
        journal.members.values().map(|member| &member.pvc_uid).chain(bootstrap_uid).collect();
    let is_annotated = |pvc: &Pvc| pvc.cluster_id == Some(cluster_id);
    pvcs.iter().any(is_annotated)
        && pvcs.iter().filter(|pvc| recorded_uids.contains(&&pvc.uid)).all(is_annotated)
}

/// Returns true if the active cluster or a dormant one was restored from the snapshot with this SHA-256.
fn has_cluster_restored_from(journal: &Journal, sha256: &str) -> bool {
    journal.bootstraps().any(|bootstrap| bootstrap.snapshot.as_deref() == Some(sha256))
}

/// If an unfinished run is restoring a snapshot, returns the snapshot's SHA-256 and file name.
fn snapshot_being_restored(journal: &Journal) -> Option<(String, String)> {
    let restore = journal.unfinished_restore()?;
    let RestoreSource::Snapshot { sha256, path, .. } = &restore.source else { return None };
    let file_name = path.rsplit('/').next()?;
    Some((sha256.clone(), file_name.to_owned()))
}

/// Returns the part of the journal that goes into the record.
fn journal_subset_to_store(journal: &Journal) -> Journal {
    let trim_dormant = |(data_dir, cluster): (&String, &DormantCluster)| {
        // Only two kinds of dormant cluster can still be started: one that was just restored, and the one that
        // `--restore previous` goes back to. For the rest, the ID is all we keep.
        let can_be_started = cluster.is_new || journal.before.as_ref() == Some(data_dir);
        let trimmed = if can_be_started {
            DormantCluster { auth: AuthRecord::default(), ..cluster.clone() }
        } else {
            DormantCluster { cluster_id: cluster.cluster_id, ..DormantCluster::default() }
        };
        (data_dir.clone(), trimmed)
    };
    // We want the etcd version of the data in the active directory. If a restore is replacing that data, the
    // version is kept in the unfinished run, which the record does not include.
    let version = journal.version_of_active_data();
    Journal {
        bootstrap: journal.bootstrap.clone(),
        cluster_id: journal.cluster_id,
        version: version.map(str::to_owned),
        place: journal.place.clone(),
        members: journal.members.clone(),
        data_dir: journal.data_dir.clone(),
        before: journal.before.clone(),
        dormant_clusters: journal.dormant_clusters.iter().map(trim_dormant).collect(),
        moving: journal.moving.clone(),
        ..Journal::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_format_with_a_new_field_is_reported_as_a_later_release() {
        let text = serde_json::json!({ "format": FORMAT + 1, "added": true }).to_string();
        let error = VolumeRecord::parse(&text).unwrap_err();
        assert!(error.contains("a later release"), "{error}");
    }
}
