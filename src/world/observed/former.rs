//! What another tool still has around a cluster that this stack can adopt.
//!
//! `helm uninstall` deletes whatever the stored manifest of a release lists, no matter who
//! manages it today. Helm finds its releases by a label of the Secrets or ConfigMaps that hold them.

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
};

use serde::{Deserialize, Serialize};

use super::Live;
use crate::value::{object::Object, options::Starts};

/// What another tool still has around a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Former {
    /// The Helm release that lists it, as long as Helm finds it.
    pub release: Option<HelmRelease>,
    /// Budgets that select its pods. With two for one pod, Kubernetes refuses every eviction.
    pub budgets: BTreeSet<String>,
    /// The options that its members run with. Empty if they were not asked, as in older recordings.
    #[serde(default, skip_serializing_if = "Starts::is_empty")]
    pub starts: Starts,
    /// What Argo CD or Flux says, if it has marked the StatefulSet.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub git_ops: Option<GitOps>,
    /// The peer URL that etcd really lists for each member that a plan takes to be at its pod's address.
    #[serde(skip)]
    pub listed_elsewhere: BTreeMap<String, String>,
    /// The charts that may have installed etcd as a subchart, such as `apisix-2.14.0`. It is never stored.
    #[serde(skip)]
    pub charts: BTreeSet<String>,
    /// The NetworkPolicies that select the members, and that Argo CD or Flux applies along with the StatefulSet. `None`
    /// if they were not read. It is never stored.
    #[serde(skip)]
    pub policies: Option<BTreeSet<String>>,
    /// The PVCs in the namespace whose volumes are known to ignore `fsGroup`. It is never stored.
    #[serde(skip)]
    pub pvcs_without_fs_group: BTreeSet<String>,
}

/// Whether Argo CD or Flux still applies a StatefulSet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum GitOps {
    /// It does. This is its object, as `NAMESPACE/NAME`.
    Applies(String),
    /// It does not.
    HasLetGo,
    /// It cannot be asked, for this reason.
    Unknown(String),
}

impl Live {
    /// A StatefulSet with the options of each member that has told them, by the name of its pod.
    pub fn as_each_started(&self, set: &Object) -> Vec<(&str, Object)> {
        let starts = self.former.found().into_iter().flat_map(|former| &former.starts);
        starts
            .filter_map(|(pod, start)| Some((pod.as_str(), start.as_ref().ok()?.stateful_set(set))))
            .collect()
    }

    /// The stack's StatefulSet with the options that its members run with. Only those of another
    /// tool are asked; any other is as it was read.
    pub fn as_started<'a>(&self, set: &'a Object) -> Cow<'a, Object> {
        self.as_each_started(set).into_iter().next().map_or(Cow::Borrowed(set), |(_, set)| Cow::Owned(set))
    }
}

/// A Helm release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HelmRelease {
    /// Its name.
    pub name: String,
    /// The namespace that it is stored in.
    pub namespace: String,
    /// What else it runs: `Deployment/web`.
    pub runs: BTreeSet<String>,
    /// Set if etcd is only a part of it, or was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub part: Option<PartOfRelease>,
}

/// What of a larger Helm release belongs to etcd. Objects are named as `Kind/name`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartOfRelease {
    /// In any revision. Empty once none of them lists the StatefulSet.
    pub objects: BTreeSet<String>,
    /// What etcd's pods need, but stays in the release.
    pub shared: BTreeSet<String>,
    /// Whether the last revision lists the StatefulSet.
    pub is_current: bool,
    /// The value that switches the subchart off, such as `etcd.enabled`.
    pub switch: Option<String>,
    /// The hooks of etcd's own chart, which are taken out too. Empty if they were not read.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub hooks: BTreeSet<String>,
    /// Hooks that stay, and that an uninstall or a rollback runs. Empty if they were not read.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub other_hooks: BTreeSet<String>,
}
