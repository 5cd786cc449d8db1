//! Why a PVC's volume has not grown, as the resizer or the kubelet reports it on the PVC since Kubernetes 1.32.
//! <https://kubernetes.io/docs/concepts/storage/persistent-volumes/#recovering-from-failure-when-expanding-volumes>

use serde::{Deserialize, Serialize};

/// The latest failure to reach the size that a PVC requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExpansionFailure {
    /// What the failure means for the expansion.
    pub cause: ExpansionCause,
    /// The message of the PVC's condition. This text is untrusted.
    pub message: String,
}

/// The cause of an [`ExpansionFailure`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExpansionCause {
    /// The driver has refused to give the volume the requested size.
    SizeRefused,
    /// The driver only expands a volume that no pod uses. A StatefulSet never leaves its PVCs unused.
    NeedsDetach,
    /// The volume has grown, but its file system only grows when it is mounted again.
    NeedsRemount,
    /// The volume has grown, but the driver has refused to grow its file system.
    FileSystemRefused,
    /// Any other error. Kubernetes tries again, and may succeed.
    Other,
}
