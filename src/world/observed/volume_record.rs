//! What the first member's PVC records about the folders on the volumes, in an annotation.
//!
//! People delete journals and StatefulSets, and `release` and `destroy` do too. The data stays, so what tells its
//! folders apart has to stay with it. Every restore and move writes to the first member's volume, so that PVC has
//! the record. A stack that has only ever used one folder has none.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    Claim,
    journal::{DormantCluster, Journal, Made, Source},
    served::Served,
};
use crate::value::{member::Id, source::Demands};

/// The version of the record. It rises with every new field, value or meaning.
const FORMAT: u32 = 1;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct VolumeRecord {
    format: u32,
    pub served: Served,
    /// What the journal says about the clusters in the folders, and about an unfinished move.
    journal: Journal,
    /// The names of the snapshots that those clusters began with, by their SHA-256.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub snapshots: BTreeMap<String, String>,
    /// What the data of an unfinished move needs from the stack file. Its source may no longer answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub demands: Option<Demands>,
}

impl VolumeRecord {
    /// The record on this PVC, or why it cannot be read.
    pub fn on(claim: &Claim) -> Result<Option<Self>, String> {
        let Some(text) = &claim.record else { return Ok(None) };
        let record: VolumeRecord = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if record.format > FORMAT {
            return Err(format!("it has format {}, which a later release has written", record.format));
        }
        // An earlier release restores without updating the record, but marks the PVC with the new cluster.
        let is_outdated = claim.cluster_id.is_some_and(|id| !record.names(id)) && record.has_marked_claim();
        Ok((!is_outdated).then_some(record))
    }

    /// Whether runs keep a record for the stack with this journal.
    pub fn is_kept_for(journal: &Journal) -> bool {
        journal.folder.is_some() || !journal.set_aside.is_empty() || journal.moving.is_some()
    }

    /// The record that goes with this journal. `stored` is the one on the PVC, and `folder` the one in use.
    pub fn updated(stored: Option<&VolumeRecord>, journal: &Journal, folder: &str) -> Self {
        let served = match stored.filter(|stored| !stored.is_behind(journal)) {
            None => Served::by_journal(journal, folder),
            // A cluster ID is only recorded once the first member serves.
            Some(stored) if journal.cluster_id.is_some_and(|id| !stored.names(id)) => Served::only(folder),
            Some(stored) => stored.served.clone(),
        };
        let mut snapshots = stored.map(|stored| stored.snapshots.clone()).unwrap_or_default();
        snapshots.extend(snapshot_being_restored(journal));
        let copy = folders_of(journal);
        let foundings = copy.set_aside.values().map(|one| &one.founding).chain([&copy.founding]).flatten();
        let in_use: Vec<&String> = foundings.filter_map(|founding| founding.snapshot.as_ref()).collect();
        snapshots.retain(|sha256, _| in_use.contains(&sha256));
        let demands = stored.and_then(|stored| stored.demands).filter(|_| journal.moving.is_some());
        VolumeRecord { format: FORMAT, served, journal: copy, snapshots, demands }
    }

    /// Whether it says more than the marks on the PVCs: the members may change folders, or have just done so.
    pub fn is_needed(&self, journal: &Journal, folder: &str) -> bool {
        let restores = journal.unfinished().is_some_and(|run| run.intended.restore.is_some());
        restores || journal.moving.is_some() || self.served != Served::only(folder)
    }

    /// The journal of a stack whose own was deleted. It has no runs. `folder` is the one that the bootstrap
    /// ConfigMap names.
    pub fn into_journal(self, claims: &[Claim], folder: Option<&str>) -> Journal {
        let mut journal = self.journal;
        let is_misleading = |uid: &String| {
            claims.iter().any(|claim| claim.uid == *uid && claim.cluster_id != journal.cluster_id)
        };
        let first = journal.founding.iter().flat_map(|founding| &founding.claim_uid);
        let mut used = journal.members.values().map(|member| &member.claim_uid).chain(first);
        // A guard replaces members without updating the record, so the marks on the PVCs come first. But marks only
        // speak for the folder in use, and a restore may have left this one.
        let is_left = folder.is_some_and(|folder| journal.set_aside.contains_key(folder));
        if journal.cluster_id.is_some() && !is_left && !used.any(is_misleading) {
            (journal.members, journal.version) = (BTreeMap::new(), None);
            journal.founding.iter_mut().for_each(|founding| founding.claim_uid = None);
        }
        journal
    }

    pub fn text(&self) -> String {
        serde_json::json!(self).to_string()
    }

    fn names(&self, cluster: Id) -> bool {
        self.journal.cluster_id == Some(cluster) || self.journal.is_dormant(cluster)
    }

    /// Whether a mark that it does not know can only be a later one.
    fn has_marked_claim(&self) -> bool {
        self.journal.cluster_id.is_some() || self.journal.founding.is_some()
    }

    /// Whether a run has finished in another folder without updating the record, as one of an earlier release does.
    fn is_behind(&self, journal: &Journal) -> bool {
        let is_finished = journal.run.as_ref().is_some_and(|run| run.finished_at.is_some());
        is_finished && journal.folder.is_some() && self.journal.folder != journal.folder
    }
}

fn snapshot_being_restored(journal: &Journal) -> Option<(String, String)> {
    let Source::Snapshot { sha256, path, .. } = &journal.unfinished()?.intended.restore.as_ref()?.source
    else {
        return None;
    };
    Some((sha256.clone(), path.rsplit('/').next()?.to_owned()))
}

/// The part of a journal that is about folders. Of a cluster that no command returns to, only the ID is kept.
fn folders_of(journal: &Journal) -> Journal {
    let dormant = |(folder, cluster): (&String, &DormantCluster)| {
        let kept = if cluster.is_new || journal.before.as_ref() == Some(folder) {
            DormantCluster { auth: Made::default(), ..cluster.clone() }
        } else {
            DormantCluster { cluster_id: cluster.cluster_id, ..DormantCluster::default() }
        };
        (folder.clone(), kept)
    };
    let in_use = journal.folder.as_deref();
    let version =
        in_use.and_then(|folder| journal.version_being_replaced(folder)).or(journal.version.as_deref());
    Journal {
        founding: journal.founding.clone(),
        cluster_id: journal.cluster_id,
        version: version.map(str::to_owned),
        place: journal.place.clone(),
        members: journal.members.clone(),
        folder: journal.folder.clone(),
        before: journal.before.clone(),
        set_aside: journal.set_aside.iter().map(dormant).collect(),
        moving: journal.moving.clone(),
        ..Journal::default()
    }
}
