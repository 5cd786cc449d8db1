//! What Kubernetes reports about an object.

use std::fmt;

use jiff::Timestamp;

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

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(claim) = &self.claim {
            write!(f, "claim {claim}: ")?;
        }
        write!(f, "{}: {}", self.reason, self.message)
    }
}

/// The kubelet has ended a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Eviction {
    /// When.
    pub at: Timestamp,
    /// Why, in the kubelet's words.
    pub message: String,
}
