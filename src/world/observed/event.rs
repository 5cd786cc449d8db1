//! Kubernetes Events about a member.

use std::fmt;

use jiff::Timestamp;

use super::Pod;
use crate::value::{object::ObjectKey, reason::Reason};

/// An Event about a pod, its StatefulSet or its PVC.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The name of the PVC, if the Event is about a PVC.
    pub pvc: Option<String>,
    /// The Event's reason, such as `FailedScheduling`.
    pub reason: Reason,
    /// The Event's message.
    pub message: String,
    /// When the Event was last reported, if known.
    pub at: Option<Timestamp>,
}

impl Event {
    /// Whether the Event is obsolete: the pod has since become Ready, or the Secret or ConfigMap that the kubelet
    /// could not find now exists.
    pub(crate) fn is_obsolete(&self, pod: &Pod, existing: &[&ObjectKey]) -> bool {
        let is_ready_since = pod.ready
            && self.pvc.is_none()
            && self.at.zip(pod.readiness_changed).is_some_and(|(at, ready)| at <= ready);
        let was_reported_missing = |key: &&ObjectKey| {
            self.message.contains(&format!(
                "{} \"{}\" not found",
                key.kind.to_string().to_lowercase(),
                key.name
            ))
        };
        is_ready_since || existing.iter().any(was_reported_missing)
    }

    /// Formats the time since the Event was last reported, such as `3 min ago`.
    pub(crate) fn describe_age(&self, now: Timestamp) -> Option<String> {
        let seconds = now.duration_since(self.at?).as_secs().max(0);
        Some(if seconds < 120 { format!("{seconds} s ago") } else { format!("{} min ago", seconds / 60) })
    }

    /// Whether the Event has information that the pod's status lacks.
    pub(crate) fn adds_information_to(&self, pod: &Pod) -> bool {
        let is_pod_event = |reason: Reason| self.pvc.is_none() && self.reason == reason;
        // The pod's conditions already report a scheduling failure for as long as it lasts.
        if is_pod_event(Reason::FailedScheduling) {
            return false;
        }
        let Some(problem) = &pod.problem else { return true };
        if problem.is_of_image() && is_pod_event(Reason::Failed)
            || problem.exit_code.is_some()
                && (is_pod_event(Reason::BackOff) || is_pod_event(Reason::Unhealthy))
        {
            return false;
        }
        !self.message.ends_with(&problem.message)
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(pvc) = &self.pvc {
            write!(f, "PVC {pvc}: ")?;
        }
        write!(f, "{}: {}", self.reason, self.message)
    }
}

/// The eviction of a pod by the kubelet or the scheduler.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Eviction {
    /// When the pod was evicted.
    pub at: Timestamp,
    /// The message from the kubelet or scheduler.
    pub message: String,
}
