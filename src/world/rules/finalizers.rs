//! Finds third-party finalizers that block the deletion of a pod or PVC.
//!
//! For example, deleting a pod with the finalizer `example.com/audit` stops its member, but no new pod can start
//! until that finalizer is removed.

use std::fmt;

use serde_json::json;

use crate::{
    value::command::Command,
    world::observed::{Pod, Pvc},
};

/// A pod or PVC, and the third-party finalizers that would block its deletion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hold {
    /// The resource type to pass to kubectl.
    kind: &'static str,
    name: String,
    pub finalizers: Vec<String>,
}

impl Hold {
    /// Returns the pod's third-party finalizers, if any, whether or not it is being deleted.
    pub fn of_pod(pod: &Pod) -> Option<Self> {
        Hold { kind: "pod", name: pod.name.clone(), finalizers: pod.finalizers.clone() }.non_empty()
    }

    /// Returns the PVC's third-party finalizers, if any, whether or not it is being deleted.
    pub fn of_pvc(pvc: &Pvc) -> Option<Self> {
        Hold { kind: "pvc", name: pvc.name.clone(), finalizers: pvc.finalizers.clone() }.non_empty()
    }

    /// Returns the finalizers that are blocking a deletion in progress, first for the pod and then for the PVC.
    pub fn blocking_deletion(pod: Option<&Pod>, pvc: Option<&Pvc>) -> impl Iterator<Item = Self> {
        let pod = pod.filter(|pod| pod.terminating).and_then(Hold::of_pod);
        pod.into_iter().chain(pvc.filter(|pvc| pvc.terminating).and_then(Hold::of_pvc))
    }

    /// Keeps only the finalizers that match the predicate. Returns `None` if none are left.
    pub fn filter_finalizers(mut self, keep: impl Fn(&String) -> bool) -> Option<Self> {
        self.finalizers.retain(keep);
        self.non_empty()
    }

    fn non_empty(self) -> Option<Self> {
        (!self.finalizers.is_empty()).then_some(self)
    }

    /// Returns the kubectl arguments that remove exactly these finalizers.
    pub fn removal_arguments(&self, namespace: &str) -> Vec<String> {
        let patch = json!({ "metadata": { "$deleteFromPrimitiveList/finalizers": self.finalizers } });
        ["-n", namespace, "patch", self.kind, &self.name, "-p", &patch.to_string()].map(str::to_owned).into()
    }

    /// Returns the kubectl command that removes these finalizers.
    pub fn removal_command(&self, namespace: &str) -> Command {
        Command::kubectl(self.removal_arguments(namespace))
    }
}

impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = if self.kind == "pod" { "pod" } else { "PVC" };
        let names: Vec<String> = self.finalizers.iter().map(|finalizer| format!("`{finalizer}`")).collect();
        let plural = if names.len() == 1 { "" } else { "s" };
        write!(f, "{what} `{}` is held by the finalizer{plural} {}", self.name, names.join(", "))
    }
}
