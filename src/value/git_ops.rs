//! Recognizes the tracking labels and annotations that Argo CD and Flux put on the objects they apply.
//!
//! These markers remain after Argo CD or Flux stops managing an object. Only the Application, Kustomization or
//! HelmRelease shows whether the object is still managed.

use std::fmt;

use serde_json::Value;

use super::{
    field::takeover,
    object::{Object, ObjectKey, items},
};

/// The annotation with which Argo CD 3 tracks an object.
pub(crate) const TRACKING_ID: &str = "argocd.argoproj.io/tracking-id";
/// The label with which many Argo CD 2 installations track an object.
pub(crate) const ARGO_INSTANCE: &str = "argocd.argoproj.io/instance";
/// The annotation and value that stop a Flux Kustomization from pruning an object.
pub(crate) const KEPT_FROM_FLUX: (&str, &str) = ("kustomize.toolkit.fluxcd.io/prune", "disabled");

/// A kind of GitOps resource that applies objects from a Git repository.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Applier {
    Application,
    Kustomization,
    HelmRelease,
}

/// The GitOps resource that applied an object, according to the object's metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GitOpsResource {
    pub applier: Applier,
    /// The resource's name. `None` if Argo CD tracks objects by its default label. Helm charts set that label too, so
    /// it does not identify an Application.
    pub name: Option<String>,
    pub namespace: Option<String>,
}

impl Applier {
    /// Returns the resource's API group. Flux also uses the group as the prefix of its labels.
    pub fn group(self) -> &'static str {
        match self {
            Applier::Application => "argoproj.io",
            Applier::Kustomization => "kustomize.toolkit.fluxcd.io",
            Applier::HelmRelease => "helm.toolkit.fluxcd.io",
        }
    }
}

impl GitOpsResource {
    pub fn of(object: &Object) -> Option<GitOpsResource> {
        let flux = |applier: Applier| {
            let label = |name: &str| object.label(&format!("{}/{name}", applier.group())).map(str::to_owned);
            Some(GitOpsResource { applier, name: Some(label("name")?), namespace: label("namespace") })
        };
        let argo = || {
            let tracked = object.annotation(TRACKING_ID).and_then(|id| id.split(':').next());
            let name = tracked.or_else(|| object.label(ARGO_INSTANCE)).map(str::to_owned);
            let applied_by = GitOpsResource { applier: Applier::Application, name, namespace: None };
            (applied_by.name.is_some() || is_written_by_argo(object)).then_some(applied_by)
        };
        flux(Applier::HelmRelease).or_else(|| flux(Applier::Kustomization)).or_else(argo)
    }

    /// Returns true if the given Application, Kustomization or HelmRelease might apply the StatefulSet again.
    ///
    /// A HelmRelease is matched by name alone, because it does not list its objects. Only Helm's manifest does.
    pub fn is_still_managed_by(&self, resource: &Value, set: &ObjectKey) -> bool {
        let status = &resource["status"];
        let namespace = set.namespace.as_deref().unwrap_or_default();
        let own_name = resource["metadata"]["name"].as_str().unwrap_or_default();
        // An application outside of Argo CD's own namespace is tracked as `NAMESPACE_NAME`.
        let name_matches = self.name.as_ref().map(|name| name.rsplit('_').next() == Some(own_name));
        match self.applier {
            _ if name_matches == Some(false) => false,
            Applier::HelmRelease => true,
            Applier::Kustomization => {
                let id = format!("{namespace}_{}_apps_StatefulSet", set.name);
                status["inventory"].is_null()
                    || items(&status["inventory"]["entries"]).any(|entry| entry["id"] == id)
            }
            Applier::Application => {
                // Only trust `requiresPruning` after a comparison with Git. If Argo CD cannot read Git, it sets that
                // flag on every object.
                let has_compared =
                    ["Synced", "OutOfSync"].iter().any(|state| status["sync"]["status"] == *state);
                let is_stateful_set = |entry: &&Value| {
                    entry["kind"] == "StatefulSet"
                        && entry["namespace"] == namespace
                        && entry["name"] == *set.name
                };
                match items(&status["resources"]).find(is_stateful_set) {
                    Some(listed) => !has_compared || listed["requiresPruning"] != true,
                    None => !has_compared && name_matches.is_some(),
                }
            }
        }
    }
}

impl fmt::Display for GitOpsResource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(name) = &self.name else { return f.write_str("an Argo CD application") };
        let namespace = self.namespace.as_ref().map_or_default(|namespace| format!("{namespace}/"));
        let what = match self.applier {
            Applier::Application => "Argo CD application",
            Applier::Kustomization => "Flux Kustomization",
            Applier::HelmRelease => "Flux HelmRelease",
        };
        write!(f, "{what} `{namespace}{name}`")
    }
}

/// Returns true if Argo CD is one of the object's field managers. By default, Argo CD 2 leaves no other trace.
pub(crate) fn is_written_by_argo(object: &Object) -> bool {
    takeover::others(&object.body).iter().any(|owner| owner.manager.starts_with("argocd-"))
}

/// Returns true for the labels and annotations of Helm, Argo CD and Flux that must not be imported into a stack file.
pub(crate) fn is_tracking_metadata(name: &str) -> bool {
    let prefix = name.split_once('/').map_or("", |(prefix, _)| prefix);
    ["meta.helm.sh", "argocd.argoproj.io"].contains(&prefix)
        || prefix.ends_with(".toolkit.fluxcd.io")
        || name == "helm.sh/resource-policy"
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::value::object::Kind;

    fn still_manages(applier: Applier, name: Option<&str>, status: Value) -> bool {
        let applied_by = GitOpsResource { applier, name: name.map(str::to_owned), namespace: None };
        let resource = json!({ "metadata": { "name": "shop" }, "status": status });
        applied_by.is_still_managed_by(&resource, &ObjectKey::new(Kind::StatefulSet, "ns", "etcd"))
    }

    #[test]
    fn argo_requires_pruning_flag_is_ignored_while_the_sync_status_is_unknown() {
        struct Resource {
            prune: bool,
        }
        let status = |sync: &str, Resource { prune }| {
            let set =
                json!({ "kind": "StatefulSet", "namespace": "ns", "name": "etcd", "requiresPruning": prune });
            json!({ "sync": { "status": sync }, "resources": [set] })
        };
        for (name, status, is_held) in [
            (Some("shop"), status("Synced", Resource { prune: false }), true),
            (Some("team_shop"), status("Synced", Resource { prune: false }), true),
            (None, status("OutOfSync", Resource { prune: false }), true),
            (Some("other"), status("Synced", Resource { prune: false }), false),
            (Some("shop"), status("OutOfSync", Resource { prune: true }), false),
            (Some("shop"), status("Unknown", Resource { prune: true }), true),
            (Some("shop"), json!({}), true),
            (None, json!({}), false),
        ] {
            assert_eq!(
                still_manages(Applier::Application, name, status.clone()),
                is_held,
                "{name:?} {status}"
            );
        }
    }

    #[test]
    fn a_kustomization_manages_the_objects_in_its_inventory() {
        let with = |id: &str| json!({ "inventory": { "entries": [{ "id": id }] } });
        let all = [with("ns_etcd_apps_StatefulSet"), with("ns_etcd__Service"), json!({})];
        assert_eq!(
            all.map(|status| still_manages(Applier::Kustomization, Some("shop"), status)),
            [true, false, true]
        );
    }
}
