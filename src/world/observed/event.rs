//! What Kubernetes reports about an object.

use std::fmt;

use jiff::Timestamp;

use super::Pod;
use crate::value::{object::ObjectKey, shell::inert};

/// An event about a pod, its StatefulSet or its claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The claim that it is about; `None` if it is about the pod.
    pub claim: Option<String>,
    /// One word, such as `FailedScheduling`.
    pub reason: String,
    /// The rest.
    pub message: String,
    /// When it was last reported; `None` if that is not known.
    pub at: Option<Timestamp>,
}

impl Event {
    /// Whether a later change has answered the Event: the pod has become Ready since, or the Secret or ConfigMap that
    /// the kubelet missed exists now.
    pub(crate) fn is_answered(&self, pod: &Pod, existing: &[&ObjectKey]) -> bool {
        let is_ready_since = pod.ready
            && self.claim.is_none()
            && self.at.zip(pod.readiness_changed).is_some_and(|(at, ready)| at <= ready);
        let was_missed = |key: &&ObjectKey| {
            self.message.contains(&format!(
                "{} \"{}\" not found",
                key.kind.to_string().to_lowercase(),
                key.name
            ))
        };
        is_ready_since || existing.iter().any(was_missed)
    }

    /// How long ago it was last reported, as in `3 min ago`.
    pub(crate) fn age(&self, now: Timestamp) -> Option<String> {
        let seconds = now.duration_since(self.at?).as_secs().max(0);
        Some(if seconds < 120 { format!("{seconds} s ago") } else { format!("{} min ago", seconds / 60) })
    }

    /// Whether it says more than the pod's own state.
    pub(crate) fn adds_to(&self, pod: &Pod) -> bool {
        let is = |reason: &str| self.claim.is_none() && self.reason == reason;
        // The pod's own condition says so while it holds.
        if is("FailedScheduling") {
            return false;
        }
        let Some(trouble) = &pod.trouble else { return true };
        if trouble.is_of_image() && is("Failed")
            || trouble.exit_code.is_some() && (is("BackOff") || is("Unhealthy"))
        {
            return false;
        }
        !self.message.ends_with(&trouble.message)
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(claim) = &self.claim {
            write!(f, "PVC {claim}: ")?;
        }
        write!(f, "{}: {}", inert(&self.reason), inert(&self.message))
    }
}

/// The kubelet or the scheduler has ended a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Eviction {
    /// When.
    pub at: Timestamp,
    /// Why, in their words.
    pub message: String,
}
