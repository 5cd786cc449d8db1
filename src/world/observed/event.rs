//! What Kubernetes reports about an object.

use std::fmt;

use jiff::Timestamp;

use super::Pod;
use crate::value::shell::inert;

/// An event about a pod, its StatefulSet or its claim.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The claim that it is about; `None` if it is about the pod.
    pub claim: Option<String>,
    /// One word, such as `FailedScheduling`.
    pub reason: String,
    /// The rest.
    pub message: String,
}

impl Event {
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
