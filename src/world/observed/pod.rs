//! The members' pods, and the templates that they were created from.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Eviction, StopHook, Trouble};
use crate::value::{certificate::Side, quantity::Quantity};

/// How many seconds a start or a restart usually takes at most.
const SETTLES: i64 = 30;

/// What is known about a member's pod that an adoption has not restarted yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ForeignPod {
    /// The `--initial-advertise-peer-urls` that etcd was started with, if they could be read.
    pub peer_urls: Option<String>,
}

/// A member's pod.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pod {
    /// Its name, `<stack>-<ordinal>`.
    pub name: String,
    /// The server's identity for it.
    pub uid: String,
    /// When it was created.
    #[serde(default)]
    pub created: Option<Timestamp>,
    /// Its address, once it has one. It is never stored.
    #[serde(skip)]
    pub ip: Option<std::net::IpAddr>,
    /// The node that it was assigned to.
    pub node: Option<String>,
    /// `Pending`, `Running`, `Succeeded`, `Failed` or `Unknown`.
    pub phase: String,
    /// Whether it passes its readiness probe.
    pub ready: bool,
    /// Since when it has not, if that is known. It is never stored.
    #[serde(skip)]
    pub unready_since: Option<Timestamp>,
    /// When it last became Ready or stopped being so, if that is known. It is never stored.
    #[serde(skip)]
    pub readiness_changed: Option<Timestamp>,
    /// The labels of the stack's selector that it lacks, each as `NAME=VALUE`. They are never stored.
    #[serde(skip)]
    pub missing_labels: Vec<String>,
    /// Whether it is being deleted.
    pub terminating: bool,
    /// The image of its etcd container.
    pub image: Option<String>,
    /// The client port that it was started with.
    pub client_port: Option<u16>,
    /// The sides on which it was started without TLS.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub plain: BTreeSet<Side>,
    /// What it runs before it stops, if another tool made it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stop_hook: Option<StopHook>,
    /// Set if another tool is known to have created the pod. It is never stored.
    #[serde(skip)]
    pub foreign: Option<ForeignPod>,
    /// Whether it runs without a claim of its own, even if one exists: the StatefulSet's
    /// controller creates an empty one for a pod that it adopts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mounts_no_claim: bool,
    /// How often the etcd container was restarted.
    pub restarts: i32,
    /// When the etcd container last exited in this pod; `None` if it has not, or that is not known. It is never stored.
    #[serde(skip)]
    pub exited_at: Option<Timestamp>,
    /// When the etcd container was killed for memory, if that is how it last ended. It may be
    /// running again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub killed_for_memory: Option<Timestamp>,
    /// The last eviction of a pod with this name. It is only looked up while the pod is not Ready, and
    /// never stored.
    #[serde(skip)]
    pub evicted: Option<Eviction>,
    /// The most that quotas count for it, by their names, such as `limits.memory`. It is never stored.
    #[serde(skip)]
    pub counted: BTreeMap<String, Quantity>,
    /// The finalizers that other programs are known to have set on it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub finalizers: Vec<String>,
    /// The template that it was created from: its `controller-revision-hash`.
    pub revision: Option<String>,
    /// The UID of the controller that owns it.
    pub owner: Option<String>,
    /// Why it is not running: `CrashLoopBackOff`, `OOMKilled`,
    /// `ImagePullBackOff`, `Unschedulable` or `Evicted`, with the message of the
    /// kubelet or scheduler.
    pub trouble: Option<Trouble>,
}

impl Pod {
    /// Whether its etcd process runs, and is not being stopped.
    pub(crate) fn runs(&self) -> bool {
        self.phase == "Running" && self.trouble.is_none() && !self.terminating
    }

    /// Whether it has not been Ready for longer than a start or a restart usually takes.
    pub(crate) fn stays_unready(&self, now: Timestamp) -> bool {
        self.unready_since.is_some_and(|since| now.duration_since(since).as_secs() >= SETTLES)
    }

    /// Whether it has been as it is for so long that EndpointSlices and the guard must have noticed.
    pub(crate) fn is_settled(&self, now: Timestamp) -> bool {
        let changed = self.readiness_changed.or(self.unready_since);
        !self.terminating && changed.map_or(self.ready, |at| now.duration_since(at).as_secs() >= SETTLES)
    }
}

/// A pod template that the StatefulSet's controller has kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// Its name, which every pod created from it has as a label.
    pub name: String,
    /// Its number; the newest has the highest.
    pub number: i64,
    /// The UID of its StatefulSet.
    pub owner: Option<String>,
    /// The template, as the API server shows it in the StatefulSet.
    pub template: Value,
}
