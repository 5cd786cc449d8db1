//! Checks whether Argo CD or Flux still manages a StatefulSet.

use serde_json::Value;

use super::{Error, Reader, content::Content, path};
use crate::{
    value::{
        git_ops::{Applier, GitOpsResource},
        object::Object,
    },
    world::observed::GitOps,
};

impl Reader {
    /// Returns the StatefulSet's GitOps state, and the namespace where Flux may store its Helm release. `None` if
    /// the StatefulSet has no tracking label or annotation.
    pub(super) async fn read_git_ops_state(&self, set: &Object) -> Option<(GitOps, Option<String>)> {
        let applied_by = GitOpsResource::of(set)?;
        let (versions, plural): (&[&str], _) = match applied_by.applier {
            Applier::Application => (&["v1alpha1"], "applications"),
            Applier::Kustomization => (&["v1", "v1beta2"], "kustomizations"),
            Applier::HelmRelease => (&["v2", "v2beta2", "v2beta1"], "helmreleases"),
        };
        let scope =
            applied_by.namespace.as_ref().map(|namespace| format!("namespaces/{}/", path::name(namespace)));
        let as_manager = |resource: Value| {
            let text = |pointer: &str| resource.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
            let name = format!("{}/{}", text("/metadata/namespace")?, text("/metadata/name")?);
            applied_by
                .is_still_managed_by(&resource, &set.key)
                .then(|| (GitOps::Applies(name), text("/status/storageNamespace")))
        };
        let mut state = GitOps::Unknown(format!(
            "this Kubernetes cluster has no {plural}.{}",
            applied_by.applier.group()
        ));
        for version in versions {
            let group = applied_by.applier.group();
            let path = format!("/apis/{group}/{version}/{}{plural}", scope.as_deref().unwrap_or_default());
            state = match self.http.list_all_pages(&path, Content::None, &as_manager).await {
                Ok(managers) if managers.is_empty() => GitOps::HasLetGo,
                Ok(managers) => return managers.into_iter().next(),
                Err(Error::NotFound(_)) => continue,
                Err(Error::Forbidden(_)) => GitOps::Unknown(format!("you may not list {plural}.{group}")),
                Err(error) => GitOps::Unknown(error.to_string()),
            };
            break;
        }
        Some((state, applied_by.namespace.clone()))
    }
}
