//! The one-time operations of a run, in the form from which another run can resume them.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{
    value::{
        certificate::Side,
        field::Owned,
        intent::Ending,
        key_restore::{KeyRestore, Origin},
        member::{Contents, Id},
        object::{Kind, ObjectKey},
        repair::Proofs,
    },
    world::observed::Inventory,
};

/// The one-time operations requested for a run.
///
/// Each target is recorded by the ID or UID that it had when the operation was requested. The operation is done once
/// nothing has that ID or UID. A resumed run therefore needs no flags, and never replaces a member or restarts a pod
/// twice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ResolvedIntent {
    /// Members to replace, by name.
    #[serde(default)]
    pub replace: BTreeMap<String, Replaced>,
    /// Pods to restart: name and UID.
    #[serde(default)]
    pub restart: BTreeMap<String, String>,
    /// The CAs to rotate, each identified by the SHA-256 of its public key.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub rotate: BTreeMap<Side, String>,
    /// The client CA that clients no longer need, identified by the SHA-256 of its public key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retire: Option<String>,
    /// Unknown members to remove.
    #[serde(default)]
    pub remove: BTreeSet<Id>,
    /// Fields to take from other managers.
    #[serde(default)]
    pub take: BTreeSet<Owned>,
    /// Objects to adopt.
    #[serde(default)]
    pub adopt: BTreeSet<Adopted>,
    /// Whether the whole stack is destroyed or released.
    #[serde(default)]
    pub end: Option<Ending>,
    /// Objects to delete along with the stack, although they would be kept by default.
    #[serde(default)]
    pub delete: Inventory,
    /// Whether to compact and defragment the databases.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub maintain: bool,
    /// The members that maintenance has defragmented so far. `None` until compaction is done or skipped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub maintained: Option<BTreeSet<String>>,
    /// The restore, recovery or move that replaces the cluster's data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restore: Option<Restored>,
    /// The data directory that `--restore previous` leaves, if clients may have seen its revisions. The run then
    /// continues with a [`RestoreSource::Rebuild`]. `None` if no rebuild was planned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undone: Option<String>,
    /// The keys to restore into the running cluster.
    #[serde(rename = "put_back", default, skip_serializing_if = "Option::is_none")]
    pub key_restore: Option<KeyRestore>,
    /// Whether the keys of `key_restore` have been restored.
    #[serde(rename = "keys_are_back", default, skip_serializing_if = "std::ops::Not::not")]
    pub keys_restored: bool,
    /// The database revision on each volume that a recovery has read, by member name. The revision is `None` if the
    /// volume has no usable database.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub read: BTreeMap<String, Option<i64>>,
    /// The sides (client or peer) that get a new CA because their old CA was lost.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub reissue: BTreeSet<Side>,
    /// What the guard repairs, and why. Empty if a user started the run.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub repairs: Proofs,
}

impl ResolvedIntent {
    /// Whether maintenance has completed or skipped compaction.
    pub(crate) fn is_past_compaction(&self) -> bool {
        self.maintained.is_some()
    }

    /// Marks compaction as done, so that maintenance goes on to defragment without deleting more history.
    pub(crate) fn mark_compaction_done(&mut self) {
        self.maintained.get_or_insert_default();
    }

    /// Whether maintenance has defragmented this member.
    pub(crate) fn has_defragmented(&self, member: &str) -> bool {
        self.maintained.as_ref().is_some_and(|done| done.contains(member))
    }

    /// Whether this is the first phase of a `--restore previous`, and a [`RestoreSource::Rebuild`] has to follow.
    pub fn owes_rebuild(&self) -> bool {
        self.undone.is_some() && self.restore.is_some() && !self.is_rebuild()
    }

    /// Whether this is the second phase of a `--restore previous`.
    pub fn is_rebuild(&self) -> bool {
        self.restore.as_ref().is_some_and(Restored::is_rebuild)
    }

    /// Returns the ID of the source cluster, if this is a move.
    pub(crate) fn move_source_id(&self) -> Option<Id> {
        if let RestoreSource::Cluster(id) = self.restore.as_ref()?.source { Some(id) } else { None }
    }

    /// Whether the user is choosing which data the stack continues with: through a full restore, a recovery, or
    /// the adoption of volumes that a backup tool has restored.
    pub(crate) fn chooses_data_to_keep(&self) -> bool {
        self.restore.is_some()
            || self.key_restore.as_ref().is_some_and(|keys| keys.prefix.0.is_empty())
            || self.adopt.iter().any(|adopted| adopted.object.kind == Kind::PersistentVolumeClaim)
    }

    /// Returns the path of the snapshot or point in time that replaces all of the cluster's data. The data can be
    /// restored onto volumes or key by key. Returns `None` for all other plans, including plans with `--prefix`.
    pub fn restored_backup(&self) -> Option<&str> {
        let keys = self.key_restore.as_ref().filter(|keys| keys.prefix.0.is_empty()).map(|keys| &keys.origin);
        match (self.restore.as_ref().map(|restored| &restored.source), keys) {
            (Some(RestoreSource::Snapshot { path, .. }), _) | (None, Some(Origin::Snapshot { path, .. })) => {
                Some(path)
            }
            _ => None,
        }
    }

    /// Whether `self` and `other` request the same operations, ignoring the snapshot's path.
    pub fn is_same(&self, other: &ResolvedIntent) -> bool {
        let without_paths = |mut resolved_intent: ResolvedIntent| {
            if let Some(Restored { source: RestoreSource::Snapshot { path, .. }, .. }) =
                &mut resolved_intent.restore
            {
                path.clear();
            }
            resolved_intent.key_restore.iter_mut().for_each(|keys| keys.origin.forget_path());
            resolved_intent
        };
        without_paths(self.clone()) == without_paths(other.clone())
    }
}

/// A request to replace the cluster's data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Restored {
    /// Where the new data comes from.
    pub source: RestoreSource,
    /// The data directory that the members used before the restore, or `None` if there was no cluster. The data counts
    /// as replaced once the members use a different directory.
    pub instead_of: Option<String>,
    /// The etcd version of the data in `instead_of`. A restore updates the pod template first, so the StatefulSet
    /// may no longer show that version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_version: Option<String>,
}

impl Restored {
    /// Whether the data comes from the surviving members (`--recover`).
    pub fn is_recovery(&self) -> bool {
        self.source == RestoreSource::Survivors
    }

    /// Whether this is the second phase of a `--restore previous`.
    pub fn is_rebuild(&self) -> bool {
        self.source == RestoreSource::Rebuild
    }

    /// Whether this is either phase of a `--restore previous`.
    pub fn is_undo(&self) -> bool {
        matches!(self.source, RestoreSource::DataDir(_) | RestoreSource::Rebuild)
    }
}

/// Where restored data comes from.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RestoreSource {
    /// A snapshot.
    Snapshot {
        /// The SHA-256 of the snapshot's database.
        sha256: String,
        /// A file path on the machine that ran the restore, or a bucket or PVC URL with an optional `@REVISION`.
        path: String,
        /// A summary of the snapshot's contents, so that a resumed restore can be checked against a changed stack
        /// file. Older journals lack this field.
        #[serde(default)]
        contents: Contents,
    },
    /// A data directory that the members used earlier.
    #[serde(rename = "folder")]
    DataDir(String),
    /// The members' current data, which `--restore previous` has switched back to. Restoring it raises its revision.
    Rebuild,
    /// The data left on the surviving members and volumes after a majority was lost.
    Survivors,
    /// The external etcd cluster with this ID, which is the source of a move.
    Cluster(Id),
}

/// An object of another tool that the stack adopts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Adopted {
    /// The object to adopt.
    pub object: ObjectKey,
    /// The object's UID. A different object with the same name is not adopted.
    pub uid: String,
}

/// A member that is to be replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Replaced {
    /// The member's ID, or `None` if etcd no longer listed the member.
    pub id: Option<Id>,
    /// Whether the member had ever started.
    pub started: bool,
    /// The UID of the PVC whose data is deleted, or `None` if the member had no PVC.
    #[serde(rename = "claim_uid")]
    pub pvc_uid: Option<String>,
}

impl Replaced {
    /// Whether the member that etcd now lists with `id` still has to be replaced. If the member has started for the
    /// first time since the request, it no longer needs replacing.
    pub fn is_still(&self, id: Id, started: bool) -> bool {
        self.id == Some(id) && (self.started || !started)
    }
}
