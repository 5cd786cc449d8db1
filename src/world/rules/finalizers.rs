//! Pods and claims that are not deleted until another program lets go of them.

use std::fmt;

use serde_json::json;

use crate::{
    value::shell::quoted,
    world::observed::{Claim, Pod},
};

/// A pod or a claim with finalizers of other programs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hold {
    /// Its kind, as kubectl takes it.
    kind: &'static str,
    name: String,
    pub finalizers: Vec<String>,
}

impl Hold {
    pub fn of_pod(pod: &Pod) -> Option<Self> {
        Hold { kind: "pod", name: pod.name.clone(), finalizers: pod.finalizers.clone() }.if_any()
    }

    pub fn of_claim(claim: &Claim) -> Option<Self> {
        Hold { kind: "pvc", name: claim.name.clone(), finalizers: claim.finalizers.clone() }.if_any()
    }

    /// What holds up the deletion of a member's pod, and that of its claim.
    pub fn on_deletion(pod: Option<&Pod>, claim: Option<&Claim>) -> impl Iterator<Item = Self> {
        let pod = pod.filter(|pod| pod.terminating).and_then(Hold::of_pod);
        pod.into_iter().chain(claim.filter(|claim| claim.terminating).and_then(Hold::of_claim))
    }

    /// The same with only some of the finalizers, if any is left.
    pub fn only(mut self, counts: impl Fn(&String) -> bool) -> Option<Self> {
        self.finalizers.retain(counts);
        self.if_any()
    }

    fn if_any(self) -> Option<Self> {
        (!self.finalizers.is_empty()).then_some(self)
    }

    /// The arguments with which kubectl removes these finalizers and no others.
    pub fn removal(&self, namespace: &str) -> Vec<String> {
        let patch = json!({ "metadata": { "$deleteFromPrimitiveList/finalizers": self.finalizers } });
        ["-n", namespace, "patch", self.kind, &self.name, "-p", &patch.to_string()].map(str::to_owned).into()
    }

    /// The same as a command.
    pub fn command(&self, namespace: &str) -> String {
        let words: Vec<String> = self.removal(namespace).iter().map(|word| quoted(word)).collect();
        format!("kubectl {}", words.join(" "))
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
