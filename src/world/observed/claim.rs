//! The members' claims, and their StorageClasses.

use serde::{Deserialize, Serialize};

use super::Pod;
use crate::value::{claim_metadata::ClaimMetadata, member::Id, quantity::Quantity};

/// A member's claim, or its pod if that holds the data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Claim {
    /// Its name, such as `data-<stack>-<ordinal>`.
    pub name: String,
    /// The server's identity for it.
    pub uid: String,
    /// The version that a write can be made conditional on.
    pub version: String,
    /// `Pending`, `Bound` or `Lost`.
    pub phase: String,
    /// The cluster whose data it contains, as recorded on it.
    pub cluster_id: Option<Id>,
    /// The folder with that data, as recorded on it after a restore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// `cluster.data_folder`, as recorded on it with the cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_folder: Option<String>,
    /// What runs have recorded on it about the folders on the volumes, as JSON.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// Whether it is being deleted.
    pub terminating: bool,
    /// Its owners, with which it is deleted: `StatefulSet/orders`.
    pub owners: Vec<String>,
    /// Its StorageClass.
    pub class: Option<String>,
    /// The requested size.
    pub requested: Option<Quantity>,
    /// The actual size of its volume.
    pub capacity: Option<Quantity>,
    /// What its expansion is waiting for, as reported by the server: `Resizing`
    /// or `FileSystemResizePending`.
    pub growing: Option<String>,
    /// Whether it is known to lack the annotations that keep Argo CD from pruning it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub prunable: bool,
    /// Whether it is known that only one pod at a time can use it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_exclusive: bool,
    /// The finalizers that other programs are known to have set on it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<String>,
    /// The labels and annotations that it has from a stack file.
    #[serde(default, skip_serializing_if = "ClaimMetadata::is_empty")]
    pub metadata: ClaimMetadata,
    /// The name of its volume. It is never stored.
    #[serde(skip)]
    pub volume: Option<String>,
}

impl Claim {
    /// Whether the PVC with this UID is among `claims`, and its volume has not been deleted.
    pub(crate) fn has_volume(claims: &[Claim], uid: &str) -> bool {
        claims.iter().any(|claim| claim.uid == uid && claim.phase != "Lost")
    }

    /// A pod that holds its member's data itself: it is gone with the pod, as with a claim.
    pub fn of_pod(pod: &Pod) -> Self {
        Claim {
            name: pod.name.clone(),
            uid: pod.uid.clone(),
            version: String::new(),
            phase: "Bound".to_owned(),
            cluster_id: None,
            terminating: pod.terminating,
            owners: Vec::new(),
            class: None,
            requested: None,
            capacity: None,
            growing: None,
            prunable: false,
            is_exclusive: false,
            finalizers: Vec::new(),
            volume: None,
            metadata: ClaimMetadata::default(),
            folder: None,
            own_folder: None,
            record: None,
        }
    }

    /// Whether its volume has grown except for the file system. With some drivers, that only
    /// grows when the pod starts.
    pub fn waits_for_restart(&self) -> bool {
        self.growing.as_deref() == Some("FileSystemResizePending")
    }
}

/// A StorageClass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorageClass {
    /// Its name.
    pub name: String,
    /// Whether claims without a class use it.
    pub is_default: bool,
    /// Whether its volumes can grow.
    pub expandable: bool,
    /// `Immediate` or `WaitForFirstConsumer`.
    pub binding_mode: String,
}
