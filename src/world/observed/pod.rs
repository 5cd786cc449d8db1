//! The members' pods, and the templates that they were created from.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Eviction, LastExit, PodProblem, StopHook};
use crate::value::{certificate::Side, quantity::Quantity, reason::Phase};

/// The usual upper bound on the duration of a start or restart, in seconds.
const SETTLE_SECONDS: i64 = 30;

/// Details of a member's pod that another tool created. Such a pod runs until the adoption restarts it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ForeignPod {
    /// The `--initial-advertise-peer-urls` that etcd was started with, if they could be read.
    pub peer_urls: Option<String>,
}

/// A member's pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pod {
    /// The pod's name, `<stack>-<ordinal>`.
    pub name: String,
    /// The pod's UID.
    pub uid: String,
    /// When the pod was created.
    #[serde(default)]
    pub created: Option<Timestamp>,
    /// The pod's IP address, once assigned. Not serialized.
    #[serde(skip)]
    pub ip: Option<std::net::IpAddr>,
    /// The node that the pod was scheduled on.
    pub node: Option<String>,
    /// The pod's phase.
    pub phase: Phase,
    /// Whether the pod passes its readiness probe.
    pub ready: bool,
    /// Since when the pod has not been Ready, if known. Not serialized.
    #[serde(skip)]
    pub unready_since: Option<Timestamp>,
    /// When the pod's readiness last changed, if known. Not serialized.
    #[serde(skip)]
    pub readiness_changed: Option<Timestamp>,
    /// The stack's selector labels that the pod lacks, each as `NAME=VALUE`. Not serialized.
    #[serde(skip)]
    pub missing_labels: Vec<String>,
    /// Whether the pod is being deleted.
    pub terminating: bool,
    /// The image of the etcd container.
    pub image: Option<String>,
    /// The client port that etcd was started with.
    pub client_port: Option<u16>,
    /// The sides (client or peer) on which etcd was started without TLS.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub plain: BTreeSet<Side>,
    /// Whether etcd is known to use a self-signed certificate for its peers (`--peer-auto-tls`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_self_signed_peers: bool,
    /// The pod's `preStop` hook, if another tool created the pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop_hook: Option<StopHook>,
    /// Set if another tool is known to have created the pod. Not serialized.
    #[serde(skip)]
    pub foreign: Option<ForeignPod>,
    /// Whether the pod runs without a PVC. A PVC may still exist, because the StatefulSet controller creates an
    /// empty one when it adopts a pod.
    #[serde(rename = "mounts_no_claim", default, skip_serializing_if = "std::ops::Not::not")]
    pub mounts_no_pvc: bool,
    /// How often the etcd container was restarted.
    pub restarts: i32,
    /// When the etcd container last exited in this pod. `None` if it has never exited or the time is unknown. Not
    /// serialized.
    #[serde(skip)]
    pub exited_at: Option<Timestamp>,
    /// The details of that exit. `None` if there was no exit or they are unknown. Not serialized.
    #[serde(skip)]
    pub last_exit: Option<LastExit>,
    /// Whether one of the kubelet's probes is known to send requests to the client port. Not serialized.
    #[serde(skip)]
    pub is_probed_on_client_port: bool,
    /// When the etcd container was OOM-killed, if that was its last exit. It may have restarted since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub killed_for_memory: Option<Timestamp>,
    /// The last eviction of a pod with this name. Only looked up while the pod is not Ready. Not serialized.
    #[serde(skip)]
    pub evicted: Option<Eviction>,
    /// An upper bound on the pod's quota usage, by resource name, such as `limits.memory`. Not serialized.
    #[serde(skip)]
    pub counted: BTreeMap<String, Quantity>,
    /// The finalizers that other controllers are known to have set.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<String>,
    /// The `controller-revision-hash` label, which names the template that the pod was created from.
    pub revision: Option<String>,
    /// The UID of the controller that owns the pod.
    pub owner: Option<String>,
    /// Why the pod is not running: `CrashLoopBackOff`, `OOMKilled`, `ImagePullBackOff`, `Unschedulable` or
    /// `Evicted`, with the message from the kubelet or scheduler.
    #[serde(rename = "trouble")]
    pub problem: Option<PodProblem>,
}

impl Pod {
    /// Whether etcd has exited in good order, and has not started again. Unless etcd has PID 1, it ends a clean shutdown
    /// by raising SIGTERM again, which gives the exit code 143.
    pub(crate) fn has_shut_down(&self) -> bool {
        self.last_exit
            .as_ref()
            .is_some_and(|exit| exit.restarted_at.is_none() && [0, 143].contains(&exit.code))
    }

    /// Whether etcd is running and the pod is not being deleted.
    pub(crate) fn is_running(&self) -> bool {
        self.phase == Phase::Running && self.problem.is_none() && !self.terminating
    }

    /// If etcd is down because a probe failed, and has logged no fault of its own, describes that.
    pub(crate) fn describe_stop_by_kubelet(&self) -> Option<String> {
        let exit = self.last_exit.as_ref().filter(|exit| exit.failed_probe.is_some())?;
        self.problem.as_ref()?.is_unexplained_exit().then(|| exit.describe_reason())
    }

    /// Whether the pod has been unready for longer than a start or restart usually takes.
    pub(crate) fn is_unready_too_long(&self, now: Timestamp) -> bool {
        self.unready_since.is_some_and(|since| now.duration_since(since).as_secs() >= SETTLE_SECONDS)
    }

    /// Whether an unready pod was once Ready.
    ///
    /// The kubelet marks a new pod as unready within seconds of its creation. If `unready_since` is later than that, the
    /// pod was Ready in between.
    pub(crate) fn was_ready(&self) -> bool {
        self.created
            .zip(self.unready_since)
            .is_some_and(|(created, since)| since.duration_since(created).as_secs() > 10)
    }

    /// Whether the pod's readiness has been stable long enough for EndpointSlices and the guard to reflect it.
    pub(crate) fn has_stable_readiness(&self, now: Timestamp) -> bool {
        let changed = self.readiness_changed.or(self.unready_since);
        !self.terminating
            && changed.map_or(self.ready, |at| now.duration_since(at).as_secs() >= SETTLE_SECONDS)
    }
}

/// A ControllerRevision, which holds one version of a StatefulSet's pod template.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The revision's name. Every pod created from the revision carries the name as a label.
    pub name: String,
    /// The revision number. Higher is newer.
    pub number: i64,
    /// The UID of the owning StatefulSet.
    pub owner: Option<String>,
    /// The template, as the API server shows it in the StatefulSet.
    pub template: Value,
}
