//! Volumes that must exist before a claim can be bound.

use serde_json::Value;

use super::{Error, Reader, parse, read};
use crate::{
    desired::Desired,
    world::observed::{Lookup, Volume},
};

/// The provisioner of classes whose volumes are created by hand.
/// <https://kubernetes.io/docs/concepts/storage/storage-classes/#local>
const NOBODY: &str = "kubernetes.io/no-provisioner";

impl Reader {
    /// Lists the volumes of the class that a stack's claims have. If they are created on demand,
    /// only those that are bound in its namespace, and absent if there are none.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn volumes(&self, desired: &Desired) -> Result<Lookup<Vec<Volume>>, Error> {
        if desired.claim.is_none() {
            return Ok(Lookup::Absent);
        }
        let class = match desired.stack.storage.class.as_deref() {
            Some("") => String::new(),
            named => match self.items("/apis/storage.k8s.io/v1/storageclasses", "StorageClasses").await? {
                Lookup::Found(classes) => match classes.iter().find(|class| is_meant(class, named)) {
                    Some(class) if class["provisioner"] == NOBODY => {
                        class["metadata"]["name"].as_str().unwrap_or_default().to_owned()
                    }
                    _ => return self.provisioned(&desired.names.namespace).await,
                },
                Lookup::Absent => return Ok(Lookup::Absent),
                Lookup::Failed(reason) => return Ok(Lookup::Failed(reason)),
            },
        };
        let is_of_it =
            |volume: &&Value| volume["spec"]["storageClassName"].as_str().unwrap_or_default() == class;
        let all = self.items("/api/v1/persistentvolumes", "volumes").await?;
        Ok(all.map(|all| all.iter().filter(is_of_it).map(parse::volume).collect()))
    }

    async fn provisioned(&self, namespace: &str) -> Result<Lookup<Vec<Volume>>, Error> {
        let all = self.items("/api/v1/persistentvolumes", "volumes").await?;
        if let Lookup::Failed(reason) = all {
            return Ok(Lookup::Failed(reason));
        }
        let here =
            all.found().into_iter().flatten().filter(|one| one["spec"]["claimRef"]["namespace"] == namespace);
        let here: Vec<Volume> = here.map(|one| Volume { on_demand: true, ..parse::volume(one) }).collect();
        Ok(if here.is_empty() { Lookup::Absent } else { Lookup::Found(here) })
    }

    /// The items of a list, or in few words that we are not allowed to read it.
    pub(super) async fn items(&self, path: &str, what: &str) -> Result<Lookup<Vec<Value>>, Error> {
        match self.http.get(path).await {
            Err(Error::Forbidden(_)) => Ok(Lookup::Failed(format!("not allowed to list {what}"))),
            answer => read::items(answer),
        }
    }
}

fn is_meant(class: &Value, name: Option<&str>) -> bool {
    let parsed = parse::storage_class(class);
    name.map_or(parsed.is_default, |name| parsed.name == name)
}
