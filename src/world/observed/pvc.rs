//! The members' PVCs and their StorageClasses.

use serde::{Deserialize, Serialize};

use super::{ExpansionCause, ExpansionFailure, Pod};
use crate::value::{
    command::Command,
    member::Id,
    message::{Message, message},
    pvc_metadata::PvcMetadata,
    quantity::Quantity,
    reason::Phase,
};

/// A member's PVC. Also represents a pod that stores its data without a PVC; see [`Pvc::of_pod`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pvc {
    /// The PVC's name, such as `data-<stack>-<ordinal>`.
    pub name: String,
    /// The PVC's UID.
    pub uid: String,
    /// The `resourceVersion`, for conditional writes.
    pub version: String,
    /// `Pending`, `Bound` or `Lost`.
    pub phase: Phase,
    /// The ID of the cluster whose data the PVC holds, from an annotation.
    pub cluster_id: Option<Id>,
    /// The data directory of the cluster `cluster_id`, from an annotation. Not set for the default directory.
    #[serde(rename = "folder", default, skip_serializing_if = "Option::is_none")]
    pub data_dir: Option<String>,
    /// The value of `cluster.data_folder`, from an annotation that is set along with the cluster ID.
    #[serde(rename = "own_folder", default, skip_serializing_if = "Option::is_none")]
    pub data_dir_prefix: Option<String>,
    /// The annotation that holds a `VolumeRecord` as JSON. The record describes the data directories on the volumes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
    /// Whether the PVC is being deleted.
    pub terminating: bool,
    /// The PVC's owners, such as `StatefulSet/orders`. Kubernetes deletes the PVC along with them.
    pub owners: Vec<String>,
    /// The name of the StorageClass.
    pub class: Option<String>,
    /// The requested size.
    pub requested: Option<Quantity>,
    /// The actual size of the volume.
    pub capacity: Option<Quantity>,
    /// The PVC's condition during a volume expansion: `Resizing` or `FileSystemResizePending`.
    pub growing: Option<String>,
    /// Why the volume has not reached the requested size, if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expansion_failure: Option<ExpansionFailure>,
    /// Whether the PVC is known to lack the annotations that keep Argo CD from pruning it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub prunable: bool,
    /// Whether the PVC is known to be `ReadWriteOncePod`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_exclusive: bool,
    /// The finalizers that other controllers are known to have set.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<String>,
    /// The labels and annotations that came from a stack file.
    #[serde(default, skip_serializing_if = "PvcMetadata::is_empty")]
    pub metadata: PvcMetadata,
    /// The name of the bound PersistentVolume. Not serialized.
    #[serde(skip)]
    pub volume: Option<String>,
}

impl Pvc {
    /// Whether the volume was provisioned for an earlier PVC. A provisioner names a volume after the UID of its PVC.
    pub(crate) fn has_inherited_volume(&self) -> bool {
        self.volume.as_ref().is_some_and(|name| name.starts_with("pvc-") && !name.ends_with(&self.uid))
    }

    /// Whether the PVC with this UID is among `pvcs`, and its volume has not been deleted.
    pub(crate) fn is_listed_with_volume(pvcs: &[Pvc], uid: &str) -> bool {
        pvcs.iter().any(|pvc| pvc.uid == uid && pvc.phase != Phase::Lost)
    }

    /// Builds a stand-in `Pvc` for a pod that stores its data without a PVC. Deleting such a pod loses the data, just
    /// as deleting a PVC would.
    pub fn of_pod(pod: &Pod) -> Self {
        Pvc {
            name: pod.name.clone(),
            uid: pod.uid.clone(),
            phase: Phase::Bound,
            terminating: pod.terminating,
            ..Pvc::default()
        }
    }

    /// Whether the PVC has never had a volume. Kubernetes never unbinds a PVC.
    pub(crate) fn is_unbound(&self) -> bool {
        self.phase == Phase::Pending && self.volume.is_none()
    }

    /// Whether the PVC has a volume that is smaller than its request.
    pub(crate) fn is_expanding(&self) -> bool {
        self.capacity.is_some() && self.capacity < self.requested
    }

    /// Returns the size that the PVC is sure to end up with, at least. This is its request, unless the driver has yet to
    /// expand the volume to that size.
    pub(crate) fn assured_size(&self) -> Option<Quantity> {
        if self.is_expanding() && !self.waits_for_restart() { self.capacity } else { self.requested }
    }

    /// Returns why the expansion that is under way has failed, if it has.
    pub(crate) fn expansion_cause(&self) -> Option<ExpansionCause> {
        self.expansion_failure.as_ref().filter(|_| self.is_expanding()).map(|failure| failure.cause)
    }

    /// Says that the volume is smaller than the PVC's request, and why. Quotes the driver's error, if there is one.
    /// Returns `None` unless the PVC is expanding.
    pub(crate) fn describe_pending_expansion(&self) -> Option<String> {
        let (capacity, requested) = self.capacity.zip(self.requested).filter(|_| self.is_expanding())?;
        let why = match self.expansion_cause() {
            Some(ExpansionCause::SizeRefused) => "the storage driver has refused that size",
            Some(ExpansionCause::NeedsDetach) => {
                "the expansion was refused, usually because the storage driver only expands volumes that no pod uses"
            }
            Some(ExpansionCause::NeedsRemount) => "its file system only grows when the pod restarts",
            Some(ExpansionCause::FileSystemRefused) => {
                "the storage driver has refused to grow its file system"
            }
            Some(ExpansionCause::Other) => "its expansion has failed, and Kubernetes keeps trying",
            None if self.waits_for_restart() => {
                "the storage driver has yet to resize its file system, which some drivers only do when the pod restarts"
            }
            None => {
                "the storage driver has yet to expand its volume. If that persists, check the PVC's Events, and that \
                 the driver's resizer is running"
            }
        };
        let error = self.expansion_failure.as_ref().map(|failure| format!(" ({})", failure.message));
        Some(format!(
            "PVC `{}` requests {requested} but has {capacity}: {why}{}",
            self.name,
            error.unwrap_or_default()
        ))
    }

    /// Says how to get past an expansion that has failed. Returns `None` as long as waiting may still help.
    pub(crate) fn suggest_expansion_fix(&self) -> Option<Message> {
        let capacity = self.capacity?;
        Some(match self.expansion_cause()? {
            ExpansionCause::SizeRefused => message!(
                "set `storage.size` to a size above {capacity} that the driver accepts, and apply, which \
                 corrects the PVC's request. Kubernetes does not let the request return to {capacity}",
                capacity
            ),
            ExpansionCause::NeedsRemount => message!(
                "apply the larger `storage.size` again, which restarts each member whose file system has to \
                 grow"
            ),
            ExpansionCause::NeedsDetach | ExpansionCause::FileSystemRefused => message!(
                "if the driver's error names a cause that you can fix, such as a snapshot of the volume, \
                 fix that. Otherwise replace the volume. With the larger `storage.size`, {plan} shows how",
                plan = Command::tool("plan")
            ),
            ExpansionCause::Other => return None,
        })
    }

    /// Whether the volume has been expanded but its file system has not. Some drivers only resize the file system
    /// when the pod starts.
    pub fn waits_for_restart(&self) -> bool {
        self.growing.as_deref() == Some("FileSystemResizePending")
    }
}

/// A StorageClass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StorageClass {
    /// The name of the StorageClass.
    pub name: String,
    /// Whether PVCs that name no class use this one.
    pub is_default: bool,
    /// Whether the class allows volume expansion.
    pub expandable: bool,
    /// `Immediate` or `WaitForFirstConsumer`.
    pub binding_mode: String,
    /// The provisioner that creates the volumes, if known. Not serialized.
    #[serde(skip)]
    pub provisioner: Option<String>,
}

impl StorageClass {
    /// Whether a PVC with this `storageClassName` uses the class.
    pub(crate) fn is_selected_by(&self, class_name: Option<&str>) -> bool {
        class_name.map_or(self.is_default, |name| self.name == name)
    }
}
