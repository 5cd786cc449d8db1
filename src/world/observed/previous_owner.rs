//! How the previous tool set up a cluster that this stack can adopt.
//!
//! `helm uninstall` deletes everything in a release's stored manifest, regardless of who manages those objects
//! now. Helm finds its releases by a label on the Secrets or ConfigMaps that store them.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use serde::{Deserialize, Serialize};

use super::Live;
use crate::value::{
    object::{Object, ObjectKey},
    options::Starts,
};

/// What remains of the previous tool's setup for a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousOwner {
    /// The Helm release that includes the cluster, if Helm can still find the release.
    pub release: Option<HelmRelease>,
    /// The PodDisruptionBudgets that select the cluster's pods. Kubernetes refuses to evict a pod that two budgets
    /// select.
    pub budgets: BTreeSet<String>,
    /// The etcd options that the members run with. Empty if they were not read, as in older recordings.
    #[serde(default, skip_serializing_if = "Starts::is_empty")]
    pub starts: Starts,
    /// Whether Argo CD or Flux still applies the StatefulSet. `None` if the StatefulSet has no label or annotation from
    /// either tool.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub git_ops: Option<GitOps>,
    /// The original peer URLs from etcd's member list, by member name. A member only has an entry if the planner has
    /// replaced its URL with its pod's address.
    #[serde(skip)]
    pub listed_elsewhere: BTreeMap<String, String>,
    /// The charts that may have installed etcd as a subchart, such as `apisix-2.14.0`. Not serialized.
    #[serde(skip)]
    pub charts: BTreeSet<String>,
    /// The NetworkPolicies that select the members, and that Argo CD or Flux applies along with the StatefulSet. `None`
    /// if they were not read. Not serialized.
    #[serde(skip)]
    pub policies: Option<BTreeSet<String>>,
    /// The PVCs in the namespace whose volumes are known to ignore `fsGroup`. Not serialized.
    #[serde(skip)]
    pub pvcs_without_fs_group: BTreeSet<String>,
}

/// Whether Argo CD or Flux still applies a StatefulSet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GitOps {
    /// The StatefulSet is still applied by this Argo CD or Flux object, given as `NAMESPACE/NAME`.
    Applies(String),
    /// The StatefulSet is no longer applied.
    HasLetGo,
    /// The check failed with this error message.
    Unknown(String),
}

impl Live {
    /// Returns the Helm release that installed an adopted cluster, if it was read.
    pub(crate) fn previous_helm_release(&self) -> Option<&HelmRelease> {
        self.previous_owner.found()?.release.as_ref()
    }

    /// Returns the Helm release that the first of these objects with Helm's annotation belongs to.
    pub(crate) fn annotated_helm_release(&self, keys: impl IntoIterator<Item = ObjectKey>) -> Option<&str> {
        keys.into_iter().find_map(|key| self.object(&key)?.annotation("meta.helm.sh/release-name"))
    }

    /// Returns each member's pod name, with a copy of the StatefulSet `set` that has the member's actual etcd options.
    /// Skips members whose options were not read.
    pub fn as_each_started(&self, set: &Object) -> Vec<(&str, Object)> {
        let starts = self.previous_owner.found().into_iter().flat_map(|owner| &owner.starts);
        starts
            .filter_map(|(pod, start)| Some((pod.as_str(), start.as_ref().ok()?.stateful_set(set))))
            .collect()
    }

    /// Returns `set` with the etcd options that its members actually run with. The options are only read for another
    /// tool's members, so any other StatefulSet is returned unchanged.
    pub fn as_started<'a>(&self, set: &'a Object) -> Cow<'a, Object> {
        self.as_each_started(set).into_iter().next().map_or(Cow::Borrowed(set), |(_, set)| Cow::Owned(set))
    }
}

/// A Helm release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HelmRelease {
    /// The release's name.
    pub name: String,
    /// The namespace that the release is stored in.
    pub namespace: String,
    /// The release's other workloads, such as `Deployment/web`.
    pub runs: BTreeSet<String>,
    /// Set if etcd is, or was, only one part of the release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part: Option<PartOfRelease>,
}

/// The part of a larger Helm release that belongs to etcd. Objects are named as `Kind/name`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartOfRelease {
    /// etcd's objects across all revisions of the release. Empty once no revision lists the StatefulSet.
    pub objects: BTreeSet<String>,
    /// The objects that etcd's pods need but that stay in the release.
    pub shared: BTreeSet<String>,
    /// Whether the last revision lists the StatefulSet.
    pub is_current: bool,
    /// The Helm value that disables the subchart, such as `etcd.enabled`.
    pub switch: Option<String>,
    /// The hooks of the etcd chart, which are also removed from the release. Empty if they were not read.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub hooks: BTreeSet<String>,
    /// The remaining hooks that run on an uninstall or a rollback. Empty if they were not read.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub other_hooks: BTreeSet<String>,
}
