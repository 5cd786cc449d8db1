//! Lists the PersistentVolumes that a stack's PVCs are bound to, or can bind to.

use std::{collections::BTreeSet, sync::Arc};

use futures::TryFutureExt as _;
use serde_json::Value;

use super::{Error, Reader, parse, read::to_lookup_unless_fatal};
use crate::{
    desired::Desired,
    value::object::ObjectKey,
    world::observed::{Lookup, Volume},
};

const VOLUMES: &str = "/api/v1/persistentvolumes";

/// The provisioner of classes whose volumes are created by hand.
/// <https://kubernetes.io/docs/concepts/storage/storage-classes/#local>
const NO_PROVISIONER: &str = "kubernetes.io/no-provisioner";

impl Reader {
    /// Lists the PersistentVolumes of the stack's StorageClass.
    ///
    /// If the class uses dynamic provisioning, this instead lists all volumes bound to PVCs in the stack's
    /// namespace, regardless of class. It returns [`Lookup::Absent`] if there are no such volumes.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn volumes(&self, desired: &Desired) -> Result<Lookup<Vec<Volume>>, Error> {
        if desired.pvc.is_none() {
            return Ok(Lookup::Absent);
        }
        let class = match desired.stack.storage.class.as_deref() {
            Some("") => String::new(),
            named => match self.storage_classes().await? {
                Lookup::Found(classes) => {
                    match classes.into_iter().find(|class| class.is_selected_by(named)) {
                        Some(class) if class.provisioner.as_deref() == Some(NO_PROVISIONER) => class.name,
                        _ => return self.volumes_bound_in_namespace(&desired.names.namespace).await,
                    }
                }
                Lookup::Absent => return Ok(Lookup::Absent),
                Lookup::Failed(reason) => return Ok(Lookup::Failed(reason)),
            },
        };
        self.list_volumes_matching(|listed| listed.class == class).await
    }

    /// Reads the volume that a PVC is bound to. Returns [`Lookup::Absent`] if the PVC is missing or unbound, or if its
    /// volume is gone.
    pub(crate) async fn volume_of_pvc(&self, pvc: &ObjectKey) -> Result<Lookup<Volume>, Error> {
        let name = match to_lookup_unless_fatal(self.get(pvc).await, |body| parse::pvc(&body).volume)? {
            Lookup::Found(Some(name)) => name,
            Lookup::Found(None) | Lookup::Absent => return Ok(Lookup::Absent),
            Lookup::Failed(reason) => return Ok(Lookup::Failed(reason)),
        };
        Ok(match self.list_volumes_matching(|listed| listed.volume.name == name).await? {
            Lookup::Found(mut volumes) => volumes.pop().map_or(Lookup::Absent, Lookup::Found),
            Lookup::Absent => Lookup::Absent,
            Lookup::Failed(reason) => Lookup::Failed(reason),
        })
    }

    /// Lists the retained volumes whose PVC in `namespace` was deleted. Empty if volumes cannot be listed.
    pub(crate) async fn released_volumes(&self, namespace: &str) -> Result<Vec<Volume>, Error> {
        let is_wanted = |listed: &ListedVolume| {
            listed.namespace.as_deref() == Some(namespace) && listed.volume.released && !listed.volume.emptied
        };
        Ok(self.list_volumes_matching(is_wanted).await?.found().cloned().unwrap_or_default())
    }

    /// Lists the names of the hostPath volumes. Empty if volumes cannot be listed.
    pub(crate) async fn host_path_volumes(&self) -> Result<BTreeSet<String>, Error> {
        let volumes = self.list_volumes_matching(|listed| listed.is_host_path).await?;
        Ok(volumes.found().into_iter().flatten().map(|volume| volume.name.clone()).collect())
    }

    /// Lists the PVCs in a namespace that are bound to hostPath or NFS volumes. The kubelet does not apply a pod's
    /// `fsGroup` to such volumes. Empty if volumes cannot be listed.
    pub(super) async fn pvcs_without_fs_group(&self, namespace: &str) -> Result<BTreeSet<String>, Error> {
        let volumes =
            self.list_volumes_matching(|listed| listed.ignores_fs_group && !listed.volume.released).await?;
        let prefix = format!("{namespace}/");
        let pvc = |volume: &Volume| volume.pvc.as_ref()?.strip_prefix(&prefix).map(str::to_owned);
        Ok(volumes.found().into_iter().flatten().filter_map(pvc).collect())
    }

    async fn volumes_bound_in_namespace(&self, namespace: &str) -> Result<Lookup<Vec<Volume>>, Error> {
        let here =
            self.list_volumes_matching(|listed| listed.namespace.as_deref() == Some(namespace)).await?;
        if here.found().is_some_and(Vec::is_empty) {
            return Ok(Lookup::Absent);
        }
        Ok(here.map(|all| all.into_iter().map(|volume| Volume { on_demand: true, ..volume }).collect()))
    }

    async fn list_volumes_matching(
        &self,
        is_wanted: impl Fn(&ListedVolume) -> bool,
    ) -> Result<Lookup<Vec<Volume>>, Error> {
        let listed = |item: &Value| ListedVolume {
            class: item["spec"]["storageClassName"].as_str().unwrap_or_default().to_owned(),
            namespace: item["spec"]["claimRef"]["namespace"].as_str().map(str::to_owned),
            volume: parse::volume(item),
            is_host_path: item["spec"]["hostPath"].is_object(),
            ignores_fs_group: ["hostPath", "nfs"].iter().any(|kind| item["spec"][kind].is_object()),
        };
        let all = self
            .http
            .list_optional(VOLUMES, "volumes", |item| Some(listed(item)))
            .map_ok(|all| all.map(Arc::new));
        let wanted = |all: Arc<Vec<ListedVolume>>| {
            all.iter().filter(|item| is_wanted(item)).map(|item| item.volume.clone()).collect()
        };
        Ok(self.http.cached_or_fetch(VOLUMES, all).await?.map(wanted))
    }
}

/// A PersistentVolume with the fields used to filter it. `namespace` is the namespace of its PVC.
struct ListedVolume {
    volume: Volume,
    class: String,
    namespace: Option<String>,
    is_host_path: bool,
    ignores_fs_group: bool,
}
