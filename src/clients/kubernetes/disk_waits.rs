//! Reads what a helper pod's volumes are waiting for.

use futures::future::{join, join_all};

use super::{Reader, content::Content, parse::metadata_field, path, secret};
use crate::{
    value::{
        object::{Kind, Object, ObjectKey, items},
        reason::Phase,
    },
    world::observed::Event,
};

impl Reader {
    /// Returns the latest warnings about a pod, and then about each of its PVCs that is not bound. Whatever cannot be
    /// read is left out.
    pub async fn pod_and_pvc_events(&self, pod: &Object) -> Vec<Event> {
        let of_pvcs = join_all(pvc_keys(pod).map(|key| self.unbound_pvc_events(key)));
        let (of_pod, of_pvcs) = join(self.events(&pod.key, pod.uid().unwrap_or_default()), of_pvcs).await;
        of_pod.into_iter().chain(of_pvcs.into_iter().flatten()).collect()
    }

    async fn unbound_pvc_events(&self, key: ObjectKey) -> Vec<Event> {
        let Ok(Some(pvc)) = self.get(&key).await else { return Vec::new() };
        if Phase::of(&pvc["status"]) == Phase::Bound {
            return Vec::new();
        }
        let events = self.events(&key, metadata_field(&pvc, "uid")).await;
        events.into_iter().map(|event| Event { pvc: Some(key.name.clone()), ..event }).collect()
    }

    /// Lists all pods of a namespace, whoever created them. Empty if they cannot be listed.
    pub(crate) async fn all_pods(&self, namespace: &str) -> Vec<Object> {
        let path = path::collection(Kind::Pod, Some(namespace));
        let pods = self.http.list_all_pages(&path, Content::None, Some).await.unwrap_or_default();
        pods.into_iter().map(|pod| secret::listed_pod(namespace, pod)).collect()
    }
}

/// Returns the keys of a pod's PVCs. Kubernetes names the PVC of an ephemeral volume after the pod and the volume.
fn pvc_keys(pod: &Object) -> impl Iterator<Item = ObjectKey> {
    items(&pod.body["spec"]["volumes"]).filter_map(|volume| {
        let name = if volume["ephemeral"].is_object() {
            format!("{}-{}", pod.key.name, volume["name"].as_str()?)
        } else {
            volume["persistentVolumeClaim"]["claimName"].as_str()?.to_owned()
        };
        Some(ObjectKey { kind: Kind::PersistentVolumeClaim, name, ..pod.key.clone() })
    })
}
