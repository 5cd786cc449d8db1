//! Says why a member is down. `status`, plans and runs all use this one table, and its one description.

use std::fmt;

use super::MemberFacts;
use crate::{
    value::reason::{Phase, Reason},
    world::{
        observed::{Event, Node, Pod, PodProblem, Pvc},
        rules::{finalizers::Hold, pvcs::disk_waits::find_disk_event},
    },
};

/// Why a member does not respond. If several conditions apply, the first one is chosen.
pub(crate) enum Condition<'a> {
    /// The member has the data of another member or cluster, as the text describes. It may even respond.
    WrongVolume(String),
    /// The pod is Ready, but etcd has not opened its client port.
    ReadyWithoutClientPort,
    /// The other voters hear from the member, although its kubelet does not respond.
    VotesUnseen { node: &'a str },
    /// The pod's node is NotReady, so the pod's status may be out of date.
    OnNotReadyNode { node: &'a str, is_deleted: bool },
    /// A finalizer blocks the deletion of the pod or the PVC.
    Held(Hold),
    /// The API server refuses to create the pod, with this message.
    Rejected(&'a str),
    /// The pod is being deleted.
    Deleted,
    /// The kubelet has stopped etcd, as the text describes.
    StoppedByKubelet(String),
    /// The member kept its data in a pod that has been recreated.
    LostWithPod,
    /// The pod's status shows an error.
    Failing(&'a PodProblem),
    /// The pod has not started, for the reason in the Event, if there is one.
    Pending(Option<&'a Event>),
}

/// What Kubernetes shows about one member.
#[derive(Clone, Copy)]
pub(crate) struct PodFacts<'a> {
    pub pod: Option<&'a Pod>,
    pub pvc: Option<&'a Pvc>,
    pub node: Option<&'a Node>,
    /// Why the API server refuses to create the pod.
    pub refusal: Option<&'a str>,
    /// The warnings about a Pending pod and its PVC. Empty if the caller prints them itself.
    pub events: &'a [Event],
}

impl<'a> Condition<'a> {
    /// Returns the condition that Kubernetes shows, or `None` if the pod seems to run or is merely missing.
    pub fn of_pod(PodFacts { pod, pvc, node, refusal, events }: PodFacts<'a>) -> Option<Self> {
        if let Some((pod, node)) = pod.zip(node.filter(|node| !node.ready)) {
            return Some(Condition::OnNotReadyNode { node: &node.name, is_deleted: pod.terminating });
        }
        if let Some(hold) = Hold::blocking_deletion(pod, pvc).next() {
            return Some(Condition::Held(hold));
        }
        let Some(pod) = pod else { return refusal.map(Condition::Rejected) };
        let disk_event = find_disk_event(events);
        Some(match &pod.problem {
            _ if pod.terminating => Condition::Deleted,
            _ if let Some(reason) = pod.describe_stop_by_kubelet() => Condition::StoppedByKubelet(reason),
            // The scheduler only says that a PVC is unbound, but the PVC's Event says why.
            Some(_) if pod.node.is_none() && disk_event.is_some() => Condition::Pending(disk_event),
            Some(problem) => Condition::Failing(problem),
            None if pod.phase == Phase::Pending => {
                // The PVC's other Events are about an expansion, which does not keep a pod from starting.
                let is_useful = |event: &&Event| event.pvc.is_none() && event.adds_information_to(pod);
                Condition::Pending(disk_event.or_else(|| events.iter().find(is_useful)))
            }
            None => return None,
        })
    }

    /// Describes the condition, for use after a colon or in parentheses.
    pub fn describe(&self) -> String {
        match self {
            Condition::WrongVolume(description) => format!("it {description}"),
            Condition::ReadyWithoutClientPort => "its pod is Ready, but it does not answer".to_owned(),
            Condition::VotesUnseen { node } => format!("the kubelet of {node} is not responding"),
            Condition::OnNotReadyNode { node, is_deleted: false } => format!("on {node}, which is not Ready"),
            Condition::OnNotReadyNode { node, is_deleted: true } => format!(
                "on {node}, which is not Ready: the pod will be recreated when the node recovers or you delete \
                 the node"
            ),
            Condition::Held(hold) => hold.to_string(),
            Condition::Rejected(why) => format!("the StatefulSet could not create its pod: {why}"),
            Condition::Deleted => "Terminating".to_owned(),
            Condition::StoppedByKubelet(reason) => reason.clone(),
            Condition::LostWithPod => {
                "its data was lost when its previous pod was deleted, and the member cannot start without data"
                    .to_owned()
            }
            Condition::Failing(problem) => problem.describe(),
            Condition::Pending(None) => "Pending".to_owned(),
            Condition::Pending(Some(event)) => format!("Pending: {event}"),
        }
    }

    /// Whether the condition only says what can be seen, so that the cause has to come from Events and logs.
    pub(super) fn is_only_symptom(&self) -> bool {
        matches!(self, Condition::ReadyWithoutClientPort | Condition::Pending(_))
    }
}

/// Writes a phrase that follows the member's name.
impl fmt::Display for Condition<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let start = match self {
            Condition::WrongVolume(description) => return f.write_str(description),
            Condition::ReadyWithoutClientPort => return f.write_str("is Ready, but does not answer"),
            Condition::Deleted => return f.write_str("is being deleted"),
            Condition::Pending(_) => return f.write_str("has not started"),
            Condition::Failing(problem) if problem.reason == Reason::Completed => {
                return f.write_str("has exited and is being restarted");
            }
            Condition::VotesUnseen { .. } => "still votes, but its status cannot be read:",
            Condition::OnNotReadyNode { .. } => "is",
            Condition::Held(_) | Condition::Rejected(_) => "is down:",
            Condition::StoppedByKubelet(_) | Condition::LostWithPod | Condition::Failing(_) => {
                "is not running:"
            }
        };
        write!(f, "{start} {}", self.describe())
    }
}

impl MemberFacts<'_> {
    /// Returns the member's condition. `None` if it responds with its own data, or if nothing shows why it does not.
    pub(crate) fn condition(&self) -> Option<Condition<'_>> {
        let MemberFacts { pod, pvc, node, refusal, .. } = *self;
        if let Some(description) = self.describe_identity_mismatch() {
            Some(Condition::WrongVolume(description))
        } else if self.response().is_some() {
            None
        } else if self.is_ready_without_client_port() {
            Some(Condition::ReadyWithoutClientPort)
        } else if self.is_unresponsive_but_voting() {
            Some(Condition::VotesUnseen { node: self.not_ready_node().unwrap_or("its former node") })
        } else {
            let has_no_data = pod.is_some_and(|pod| pod.mounts_no_pvc) && self.has_logged_empty_volume();
            match Condition::of_pod(PodFacts { pod, pvc, node, refusal, events: &[] })? {
                Condition::Failing(problem) if has_no_data && problem.shows_data_loss() => {
                    Some(Condition::LostWithPod)
                }
                condition => Some(condition),
            }
        }
    }
}
