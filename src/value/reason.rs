//! The words with which Kubernetes reports the state of a pod or a PVC. They are parsed here, so that no other code
//! compares their spelling.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Defines an enum whose variants are spelled as Kubernetes spells them. Any other word is kept in `Other`.
macro_rules! kubernetes_words {
    ($(#[$doc:meta])* $name:ident: $($word:ident),+ $(,)?) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "Kubernetes documents these words")]
        pub enum $name {
            $($word,)+
            #[serde(untagged)]
            Other(String),
        }

        impl From<&str> for $name {
            fn from(word: &str) -> Self {
                match word {
                    $(stringify!($word) => $name::$word,)+
                    other => $name::Other(other.to_owned()),
                }
            }
        }

        impl Default for $name {
            fn default() -> Self {
                $name::Other(String::new())
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(match self {
                    $($name::$word => stringify!($word),)+
                    $name::Other(word) => word,
                })
            }
        }
    };
}

kubernetes_words! {
    /// The `status.phase` of a pod or a PVC.
    Phase: Pending, Running, Succeeded, Failed, Bound, Lost,
}

kubernetes_words! {
    /// The `reason` of a container's state, a pod's condition or an Event.
    Reason:
    // The scheduler and the controllers.
    Unschedulable, SchedulingGated, SchedulerError, FailedScheduling, FailedCreate, Evicted, Preempted,
    // Volumes.
    ProvisioningFailed, ExternalProvisioning, ExternalExpanding, FailedBinding, FailedAttachVolume, FailedMount,
    // A container that has not started.
    ContainerCreating, PodInitializing, ErrImagePull, ImagePullBackOff, ErrImageNeverPull, InvalidImageName,
    CreateContainerConfigError, CreateContainerError, StartError, ContainerCannotRun, Failed,
    // A container that has run.
    Unhealthy, BackOff, CrashLoopBackOff, Completed, Error, OOMKilled, Unknown, ContainerStatusUnknown,
}

impl Phase {
    /// Reads the phase from an object's `status`.
    pub(crate) fn of(status: &Value) -> Self {
        status["phase"].as_str().unwrap_or_default().into()
    }
}

impl Reason {
    /// Reads the reason of a state, a condition or an Event.
    pub(crate) fn of(part: &Value) -> Self {
        part["reason"].as_str().unwrap_or_default().into()
    }

    /// Whether every container passes through this state as it starts.
    pub(crate) fn is_normal_start(&self) -> bool {
        matches!(self, Reason::ContainerCreating | Reason::PodInitializing)
    }

    /// Whether the kubelet cannot get the container's image.
    pub(crate) fn is_of_image(&self) -> bool {
        use Reason::{ErrImageNeverPull, ErrImagePull, ImagePullBackOff, InvalidImageName};
        matches!(self, ErrImagePull | ImagePullBackOff | ErrImageNeverPull | InvalidImageName)
    }

    /// Whether the container will not start unless someone intervenes. A single failed pull does not count.
    pub(crate) fn is_stuck(&self) -> bool {
        self.is_of_image() && *self != Reason::ErrImagePull
            || matches!(self, Reason::CreateContainerConfigError | Reason::CreateContainerError)
    }

    /// Whether the container's process has exited.
    pub(crate) fn is_exit(&self) -> bool {
        matches!(self, Reason::CrashLoopBackOff | Reason::Completed | Reason::Error | Reason::OOMKilled)
    }

    /// Whether an Event with this reason says why a PVC has no volume.
    pub(crate) fn is_about_provisioning(&self) -> bool {
        matches!(self, Reason::ProvisioningFailed | Reason::ExternalProvisioning | Reason::FailedBinding)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn known_and_unknown_words_are_stored_and_shown_as_they_were_read() {
        for word in ["OOMKilled", "SomethingNew", ""] {
            let reason = Reason::from(word);
            assert_eq!(reason.to_string(), word);
            assert_eq!(serde_json::to_value(&reason).unwrap(), word);
            assert_eq!(serde_json::from_value::<Reason>(word.into()).unwrap(), reason);
        }
    }
}
