//! The results of a plan's preflight checks.

use serde::{Deserialize, Serialize};

use crate::value::message::{Message, message};

/// The result of one of a plan's preflight checks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// What was checked.
    #[serde(rename = "name")]
    pub kind: CheckKind,
    /// The result.
    pub outcome: CheckOutcome,
    /// A description for the user, such as `StorageClass fast-ssd (expandable, WaitForFirstConsumer)`.
    pub detail: Message,
}

/// What a check is about. JSON output and saved plans have the serialized name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckKind {
    /// Admission control, which an offline plan cannot ask.
    Admission,
    /// A pod can mount the PVC in `backup.claim`.
    BackupPvc,
    /// The pods that a plan deletes can be created again.
    #[serde(rename = "new pods")]
    NewPods,
    /// The members' pods can be scheduled.
    Nodes,
    /// The voters are connected to each other.
    #[serde(rename = "links")]
    PeerConnections,
    /// The user has the permissions for the plan.
    #[serde(rename = "rights")]
    Permissions,
    /// The dry run of a new pod.
    Pod,
    /// The dry run of a new PVC.
    #[serde(rename = "claim")]
    Pvc,
    /// The cluster has a quorum. A plan only has this check if too few members are reachable to tell.
    Quorum,
    /// The namespace's ResourceQuotas have room.
    Quota,
    /// The promise to roll back, which only JSON output and saved plans list as a check.
    Rollback,
    /// An earlier run's snapshot still exists. A plan only has this check while that is unknown.
    Snapshot,
    /// The StorageClass exists.
    StorageClass,
    /// The cluster has suitable PersistentVolumes.
    Volumes,
    /// A check that only another release makes, in a saved plan.
    #[serde(untagged)]
    Other(String),
}

impl CheckKind {
    /// The checks that dry-run a new pod and a new PVC.
    pub(crate) const DRY_RUNS: [CheckKind; 2] = [CheckKind::Pod, CheckKind::Pvc];

    /// Returns the name to show to the user.
    pub(crate) fn display_name(&self) -> &str {
        match self {
            CheckKind::Admission => "admission",
            CheckKind::BackupPvc => "backup PVC",
            CheckKind::NewPods => "new pods",
            CheckKind::Nodes => "nodes",
            CheckKind::PeerConnections => "links",
            CheckKind::Permissions => "permissions",
            CheckKind::Pod => "pod",
            CheckKind::Pvc => "PVC",
            CheckKind::Quorum => "quorum",
            CheckKind::Quota => "quota",
            CheckKind::Rollback => "rollback",
            CheckKind::Snapshot => "snapshot",
            CheckKind::StorageClass => "StorageClass",
            CheckKind::Volumes => "volumes",
            CheckKind::Other(name) => name,
        }
    }
}

impl Check {
    /// Returns the check for a plan that depends on the snapshot at `path`, which is not known to exist.
    pub(crate) fn unconfirmed_snapshot(path: &str, reason: impl Into<Message>) -> Self {
        let detail = message!("whether `{path}` still exists: {reason}", path, reason = reason.into());
        Check::new(CheckKind::Snapshot, CheckOutcome::Unchecked, detail)
    }

    pub(crate) fn new(kind: CheckKind, outcome: CheckOutcome, detail: impl Into<Message>) -> Self {
        Check { kind, outcome, detail: detail.into() }
    }
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckOutcome {
    /// Nothing is wrong.
    Pass,
    /// The check found a problem. The node and volume checks describe the problem in a warning, and the other checks in
    /// a [`Blocked`](super::blocked::Blocked).
    Fail,
    /// The check could not run. `Check::detail` says why.
    Unchecked,
}
