//! The journal, in which each run records its progress for later runs.
//!
//! Plans are based on the live objects, the member list and the PVCs. The journal is only used for what those
//! cannot show:
//!
//! - whether the cluster was bootstrapped (once its ID is recorded, it is never bootstrapped again);
//! - who the members are while there is no quorum to list them;
//! - which PVC holds each member's data, and therefore which members have lost their data;
//! - which objects, etcd users and roles were created by runs, and may therefore be deleted;
//! - which etcd version an unfinished upgrade started from;
//! - what an unfinished run was asked to do, the snapshot that it saved, and the settings from before it;
//! - whether the Helm chart's Jobs need a reviewed plan;
//! - how many repairs the guard has made, and which of `guard.sizes` was chosen.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    Inventory,
    audit::Audit,
    guard::{GuardRecord, Proofs},
};
pub use crate::value::intent::Ending;
use crate::value::{
    access::SecretVersion,
    certificate::Side,
    field::Owned,
    key_restore::{KeyRestore, Origin},
    member::{Contents, DataPlace, Id},
    object::{Kind, ObjectKey},
    point,
    revocation::LIST_SUFFIX,
    safeguard::SafeguardSettings,
    snapshot_name::is_compressed,
    source::Moving,
};

mod accounts;

pub use accounts::{Account, AccountRecord};

/// The format version, `MAJOR.MINOR`. Increment it whenever you add a field or a value, or change what one means.
/// A run rewrites the whole journal, so a release must not modify a journal that it only partly understands.
pub const FORMAT_VERSION: &str = "1.8";

/// The last format without [`ResolvedIntent::undone`] and revoked clients.
pub(crate) const EIGHTH_FORMAT: &str = "1.7";

/// The last format without [`Journal::expect_required_since`].
pub(crate) const SEVENTH_FORMAT: &str = "1.6";

/// The last format without compressed snapshots.
pub(crate) const SIXTH_FORMAT: &str = "1.5";

/// The last format without moves and snapshots on PVCs.
pub(crate) const FIFTH_FORMAT: &str = "1.4";

/// The last format without [`ResolvedIntent::key_restore`] and point-in-time restores.
pub(crate) const FOURTH_FORMAT: &str = "1.3";

/// The last format without the guard.
pub const THIRD_FORMAT: &str = "1.2";

/// The last format without [`DataPlace::wal_dir`].
pub const SECOND_FORMAT: &str = "1.1";

/// The last format without [`ResolvedIntent::read`] and [`ResolvedIntent::reissue`].
pub const FIRST_FORMAT: &str = "1.0";

/// The journal of one stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Journal {
    /// The current or last run.
    pub run: Option<RunRecord>,
    /// Earlier runs, newest first. Plans never depend on them.
    #[serde(default)]
    pub history: Vec<PastRun>,
    /// The cluster's bootstrap. A run records it just before the bootstrap makes its first change.
    #[serde(rename = "founding")]
    pub bootstrap: Option<BootstrapRecord>,
    /// The cluster ID, recorded as soon as the first member serves clients.
    pub cluster_id: Option<Id>,
    /// The etcd version that the members were last meant to run. It is recorded in case the StatefulSet is deleted.
    #[serde(default)]
    pub version: Option<String>,
    /// The oldest etcd version that a member ran when the last run began. The value is carried over while a
    /// member is unhealthy. It is cleared when members switch data directories, or when a run that restarts
    /// members finishes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_version: Option<String>,
    /// Where the stack file said that members keep their data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<DataPlace>,
    /// The members as last verified, by name.
    pub members: BTreeMap<String, RecordedMember>,
    /// Every object that a run has applied, including objects that the stack file no longer asks for.
    pub inventory: Inventory,
    /// The etcd users and roles that runs have created.
    #[serde(default, skip_serializing_if = "AuthRecord::is_empty")]
    pub auth: AuthRecord,
    /// The etcd users and roles that runs have deleted or kept. They are stored beside the journal, so that earlier
    /// releases can still read the journal.
    #[serde(skip)]
    pub accounts: AccountRecord,
    /// The active data directory. `None` if the stack has only ever had the default, `Names::default_data_dir`.
    #[serde(rename = "folder", default, skip_serializing_if = "Option::is_none")]
    pub data_dir: Option<String>,
    /// The data directory that `--restore previous` returns to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The UIDs of PVCs that hold data of members removed from this cluster. Only recorded for a restored
    /// cluster, where a leftover PVC does not necessarily hold any of the cluster's data.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub left: BTreeSet<String>,
    /// The dormant clusters, by data directory.
    #[serde(rename = "set_aside", default, skip_serializing_if = "BTreeMap::is_empty")]
    pub dormant_clusters: BTreeMap<String, DormantCluster>,
    /// The guard's counters and circuit breakers.
    #[serde(default, skip_serializing_if = "GuardRecord::is_empty")]
    pub guard: GuardRecord,
    /// The move that imports this stack's initial data from another etcd cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub moving: Option<Moving>,
    /// When the Helm chart's `tool.require_expect` was turned on. While this is set, the chart's Jobs apply nothing
    /// without a digest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect_required_since: Option<Timestamp>,
}

/// A cluster whose data is in an inactive data directory on the members' volumes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DormantCluster {
    /// Whether the directory holds a freshly restored snapshot that no member has used yet.
    #[serde(default)]
    pub is_new: bool,
    /// How the cluster was bootstrapped.
    #[serde(rename = "founding")]
    pub bootstrap: Option<BootstrapRecord>,
    /// The cluster ID, if one was recorded.
    pub cluster_id: Option<Id>,
    /// The cluster's members, by name.
    pub members: BTreeMap<String, RecordedMember>,
    /// The UIDs of PVCs that hold data of removed members.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub left: BTreeSet<String>,
    /// The etcd version of the cluster's data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The users and roles that runs have created in the cluster.
    #[serde(default, skip_serializing_if = "AuthRecord::is_empty")]
    pub auth: AuthRecord,
}

impl Journal {
    /// Returns the oldest format that can represent this journal, so that older releases can keep working on the
    /// stack for as long as possible.
    pub fn format(&self) -> &'static str {
        let reads_volumes_or_reissues =
            |run: &RunRecord| !run.resolved_intent.read.is_empty() || !run.resolved_intent.reissue.is_empty();
        let restores_point_or_keys =
            |run: &RunRecord| match run.resolved_intent.restore.as_ref().map(|restored| &restored.source) {
                Some(RestoreSource::Snapshot { path, .. }) => point::split_url_and_revision(path).is_some(),
                _ => run.resolved_intent.key_restore.is_some(),
            };
        let moves_or_uses_pvc =
            |run: &RunRecord| match run.resolved_intent.restore.as_ref().map(|restore| &restore.source) {
                Some(RestoreSource::Cluster(_)) => true,
                Some(RestoreSource::Snapshot { path, .. }) if path.starts_with("pvc://") => true,
                _ => run.snapshot.as_ref().is_some_and(|saved| saved.path.starts_with("pvc://")),
            };
        // An older release would report a compressed snapshot as damaged, possibly while the members are stopped.
        let uses_compressed_snapshot =
            |run: &RunRecord| match run.resolved_intent.restore.as_ref().map(|restore| &restore.source) {
                Some(RestoreSource::Snapshot { path, .. }) if is_compressed(path) => true,
                _ => run.snapshot.as_ref().is_some_and(|saved| is_compressed(&saved.path)),
            };
        // An older release would delete the revocation list, and let the revoked clients back in.
        let is_revocation_list =
            |key: &ObjectKey| key.kind == Kind::ConfigMap && key.name.ends_with(LIST_SUFFIX);
        if self.run.as_ref().is_some_and(|run| run.resolved_intent.undone.is_some())
            || self.inventory.keys().any(is_revocation_list)
        {
            FORMAT_VERSION
        } else if self.expect_required_since.is_some() {
            EIGHTH_FORMAT
        } else if self.run.as_ref().is_some_and(uses_compressed_snapshot) {
            SEVENTH_FORMAT
        } else if self.moving.is_some() || self.run.as_ref().is_some_and(moves_or_uses_pvc) {
            SIXTH_FORMAT
        } else if self.run.as_ref().is_some_and(restores_point_or_keys) {
            FIFTH_FORMAT
        } else if self.has_guard_state() {
            FOURTH_FORMAT
        } else if self.place.as_ref().is_some_and(|place| place.wal_dir.is_some()) {
            THIRD_FORMAT
        } else if self.run.as_ref().is_some_and(reads_volumes_or_reissues) {
            SECOND_FORMAT
        } else {
            FIRST_FORMAT
        }
    }

    fn has_guard_state(&self) -> bool {
        let deleted = self.run.iter().flat_map(|run| run.resolved_intent.delete.keys());
        !self.guard.is_empty()
            || self.inventory.keys().chain(deleted).any(|key| key.kind.is_guard_kind())
            || self.run.as_ref().is_some_and(RunRecord::is_repair)
            || self.history.iter().any(|run| !run.repairs.is_empty())
    }

    /// If the latest run is a repair by the guard, returns the last run that a user started.
    pub fn before_repairs(&self) -> Option<&PastRun> {
        if !self.run.as_ref().is_some_and(RunRecord::is_repair) {
            return None;
        }
        self.history.iter().find(|run| run.repairs.is_empty())
    }

    /// Returns when the unfinished restore was first attempted. If the restore took a snapshot of the members' data, it
    /// did so at or after this time.
    pub(crate) fn restore_started_at(&self) -> Option<Timestamp> {
        let run = self.unfinished().filter(|run| run.resolved_intent.restore.is_some())?;
        // Round down, because the timestamps in snapshot names are in whole seconds.
        Timestamp::from_second(run.changing_since().as_second()).ok()
    }

    /// What the unfinished run restores, if it is a restore, a recovery or a move.
    pub(crate) fn unfinished_restore(&self) -> Option<&Restored> {
        self.unfinished()?.resolved_intent.restore.as_ref()
    }

    /// Whether the unfinished run is a `--restore previous`.
    pub(crate) fn is_restoring_previous(&self) -> bool {
        self.unfinished_restore().is_some_and(Restored::is_undo)
    }

    /// If the unfinished run creates a cluster and then restores keys into it, returns those keys. Returns `None` once
    /// they have been restored.
    pub(crate) fn keys_to_restore_into_new_cluster(&self) -> Option<&KeyRestore> {
        let resolved_intent = &self.unfinished()?.resolved_intent;
        resolved_intent
            .key_restore
            .as_ref()
            .filter(|keys| keys.cluster_id.is_none() && !resolved_intent.keys_restored)
    }

    /// The run that has started but not finished its plan.
    pub fn unfinished(&self) -> Option<&RunRecord> {
        self.run.as_ref().filter(|run| run.finished_at.is_none())
    }
}

/// The etcd users and roles that runs have created, and whether they enabled auth.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AuthRecord {
    /// Whether a run set out to enable auth, and no run has disabled it since.
    pub enabled: bool,
    /// The role names.
    pub roles: BTreeSet<String>,
    /// The users, each with the version of the Secret that its password was read from. A different version is
    /// treated as a changed password.
    pub users: BTreeMap<String, Option<SecretVersion>>,
    /// The users that had a password when they were deleted or recreated. A snapshot may still contain that
    /// password.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub had_password: BTreeSet<String>,
}

impl AuthRecord {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == AuthRecord::default()
    }

    /// Whether runs currently manage no users, roles or auth setting. Unlike `is_empty`, this ignores
    /// `had_password`.
    pub fn is_nothing(&self) -> bool {
        !self.enabled && self.roles.is_empty() && self.users.is_empty()
    }
}

/// One run of `apply`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RunRecord {
    /// The digest that was approved.
    pub digest: String,
    /// The content hash of each approved action, in order.
    pub actions: Vec<String>,
    /// The members whose removal was approved.
    #[serde(default)]
    pub removed: BTreeSet<Id>,
    /// The hashes of the foreign fields that the plan showed, and of the fields that it showed admission control
    /// changing.
    #[serde(rename = "not_ours", default)]
    pub fields_set_by_others: BTreeSet<String>,
    /// The user, host and process that started the run.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When the run started.
    pub started_at: Timestamp,
    /// When the run finished its plan. `None` if it has not.
    pub finished_at: Option<Timestamp>,
    /// If the preceding runs did not finish, the time at which the first of those runs started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earliest_start: Option<Timestamp>,
    /// The one-time operations that were requested.
    #[serde(rename = "intended", default)]
    pub resolved_intent: ResolvedIntent,
    /// The plan's change counts, as text.
    #[serde(default)]
    pub summary: String,
    /// Who made the run and what it changes. `None` if it changes nothing, or if an earlier release made it.
    ///
    /// This is stored at the end of `summary`, which earlier releases preserve.
    #[serde(skip)]
    pub audit: Option<Audit>,
    /// The number of total and completed steps.
    #[serde(default)]
    pub steps: StepCount,
    /// The snapshot that the run saved.
    #[serde(default)]
    pub snapshot: Option<Snapshot>,
    /// The text of the applied stack file, which is the baseline for drift detection.
    #[serde(default)]
    pub stack: String,
    /// The settings of the last `apply` that succeeded, while they differ from those in `stack`. `None` if they are the
    /// same or unknown.
    ///
    /// They are stored beside the journal, so that an older image can still roll back a failed Helm upgrade.
    #[serde(skip)]
    pub settings_before: Option<SafeguardSettings>,
}

impl RunRecord {
    /// Marks the run as finished. A finished rebuild is forgotten, so that an older guard can read the journal again.
    pub fn finish(&mut self, now: Timestamp) {
        self.finished_at = Some(now);
        self.resolved_intent.undone = None;
        self.resolved_intent.restore.take_if(|restore| restore.is_rebuild());
    }

    /// Returns an empty run with this start time.
    pub fn started(started_at: Timestamp) -> Self {
        RunRecord {
            digest: String::new(),
            actions: Vec::new(),
            removed: BTreeSet::new(),
            fields_set_by_others: BTreeSet::new(),
            who: String::new(),
            tool_version: String::new(),
            started_at,
            finished_at: None,
            earliest_start: None,
            resolved_intent: ResolvedIntent::default(),
            summary: String::new(),
            audit: None,
            steps: StepCount::default(),
            snapshot: None,
            stack: String::new(),
            settings_before: None,
        }
    }

    /// Whether the guard started this run.
    pub fn is_repair(&self) -> bool {
        !self.resolved_intent.repairs.is_empty()
    }

    /// Returns when the current change began. That is this run's start time, unless the preceding runs did not finish.
    /// In that case it is the start time of the first of those runs.
    pub fn changing_since(&self) -> Timestamp {
        self.earliest_start.unwrap_or(self.started_at)
    }
}

/// The progress of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StepCount {
    /// All steps.
    pub all: usize,
    /// Steps that are done.
    pub done: usize,
}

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

/// A snapshot that a run saved and checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Snapshot {
    /// A file path on the machine that saved the snapshot, or a bucket or PVC URL.
    pub path: String,
    /// A lower bound on the snapshot's revision.
    pub revision: i64,
    /// The SHA-256 of the snapshot's database, used to identify the file later.
    #[serde(default)]
    pub sha256: String,
    /// When the snapshot was saved.
    pub saved_at: Timestamp,
}

/// A run that has finished, or that another run has replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PastRun {
    /// The digest that was approved.
    pub digest: String,
    /// Who started the run.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When the run started.
    pub started_at: Timestamp,
    /// When the run finished its plan. `None` if it was interrupted.
    pub finished_at: Option<Timestamp>,
    /// The plan's change counts, as text.
    pub summary: String,
    /// See [`RunRecord::audit`].
    #[serde(skip)]
    pub audit: Option<Audit>,
    /// The number of total and completed steps.
    pub steps: StepCount,
    /// The snapshot that the run saved.
    pub snapshot: Option<Snapshot>,
    /// What the guard repaired, and why. Empty if a user started the run.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub repairs: Proofs,
}

/// The bootstrap of the cluster, recorded before the first pod can start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BootstrapRecord {
    /// When the bootstrap started.
    pub started_at: Timestamp,
    /// The UID of the first member's PVC, once known. If the UID changes later, the member has a new, empty
    /// volume.
    #[serde(rename = "claim_uid")]
    pub pvc_uid: Option<String>,
    /// The SHA-256 of the snapshot that the cluster was restored from, or `None` if it started empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<String>,
}

/// A member's identity at the time that a run last verified it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordedMember {
    /// The member's peer URL.
    pub peer_url: String,
    /// The member's ID.
    pub id: Id,
    /// The UID of the member's PVC.
    #[serde(rename = "claim_uid")]
    pub pvc_uid: String,
}
