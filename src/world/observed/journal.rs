//! The journal, in which each run records its progress for later runs.
//!
//! Plans are based on the live objects, the member list and the PVCs. The journal is only used for what those
//! cannot show:
//!
//! - whether the cluster was bootstrapped (once its ID is recorded, it is never bootstrapped again);
//! - who the members are while there is no quorum to list them;
//! - which PVC holds each member's data, and therefore which members have lost their data;
//! - which objects, etcd users and roles were created by runs, and may therefore be deleted;
//! - which certificates are revoked, and whether the backups have a record of that;
//! - which etcd version an unfinished upgrade started from;
//! - what an unfinished run was asked to do, and the snapshot that it saved;
//! - which backup settings were last in force, and what the last Helm upgrade has replaced;
//! - which pod template last worked, and whether the backup has failed its test;
//! - whether the Helm chart's Jobs need a reviewed plan;
//! - how many repairs the guard has made, and which of `guard.sizes` was chosen.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{FailedTest, Inventory, guard::GuardRecord, template_record::TemplateRecord};
pub use crate::value::intent::Ending;
use crate::value::{
    key_restore::KeyRestore,
    member::{DataPlace, Id},
    source::Moving,
};

mod access;
mod accounts;
pub(crate) mod earlier;
mod format;
mod resolved_intent;
mod run;
mod safeguards;
mod token;

pub use access::{Access, Accounts, StoredCas, Upload};
pub use accounts::{Account, AccountRecord, AuthRecord};
pub use format::{FORMAT_VERSION, UnknownFields, Unreadable};
pub use resolved_intent::{Adopted, Replaced, ResolvedIntent, RestoreSource, Restored};
pub use run::{PastRun, RunRecord, Snapshot, StepCount};
pub use safeguards::{BackupRecord, HelmUpgrade};
pub use token::SpentToken;

/// The journal of one stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    /// The etcd users and roles that runs have deleted or kept.
    #[serde(default, skip_serializing_if = "AccountRecord::is_empty")]
    pub accounts: AccountRecord,
    /// The users and roles of others that came with the recovery of a lost stack, and that its record did not know. They
    /// count as drift until the user lists or deletes them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub undecided_accounts: BTreeSet<Account>,
    /// The journal's part of the record that is kept beside the backups.
    #[serde(default, skip_serializing_if = "Access::is_empty")]
    pub access: Access,
    /// Whether that record has reached the backups. `None` until a run has had one to store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record_upload: Option<Upload>,
    /// The backup location, if the stack was created from another stack's backup there and only reads it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub read_only_store: Option<String>,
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
    /// The change to the pod template that is in progress, and the last one that failed.
    #[serde(default, skip_serializing_if = "TemplateRecord::is_empty")]
    pub template_change: TemplateRecord,
    /// The last test of the backup, if it has failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_backup_test: Option<FailedTest>,
    /// The backup settings. `None` until a run has recorded them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backups: Option<BackupRecord>,
    /// The last upgrade of the Helm release, unless a run has since applied a file that is not from Helm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub helm_upgrade: Option<HelmUpgrade>,
    /// The [hash](SpentToken::table) of every `[once]` table that has been spent, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub spent_tables: Vec<String>,
    /// The fields that a newer version has added.
    #[serde(flatten)]
    pub unknown: UnknownFields,
    /// Whether the stored journal still has an earlier format. It cannot be written until a user's run clears this.
    #[serde(skip)]
    pub needs_migration: bool,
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
