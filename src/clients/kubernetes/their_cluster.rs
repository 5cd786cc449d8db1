//! Reads an etcd cluster that another tool deployed, in order to generate its stack file.

use serde_json::Value;

use super::{Error, Reader, parse, path};
use crate::{
    value::{
        object::{Kind, Object, ObjectKey},
        options::Starts,
    },
    world::observed::{Lookup, Pod, Pvc},
};

/// A StatefulSet and its related objects.
pub struct TheirCluster {
    /// The StatefulSet.
    pub stateful_set: Object,
    /// All Services in the StatefulSet's namespace.
    pub services: Vec<Object>,
    /// The pods that the StatefulSet owns.
    pub pods: Vec<Pod>,
    /// The PVCs named after the StatefulSet's claim template.
    pub pvcs: Vec<Pvc>,
}

impl Reader {
    /// Reads a StatefulSet and its related objects. Returns `None` if the StatefulSet does not exist.
    pub async fn their_cluster(&self, key: &ObjectKey) -> Result<Option<TheirCluster>, Error> {
        let Some(body) = self.get(key).await? else { return Ok(None) };
        let stateful_set = Object { key: key.clone(), body };
        let (services, pods, pvcs) = tokio::join!(
            self.list_objects(Kind::Service, key.namespace.as_deref()),
            self.list_owned_pods(&stateful_set),
            self.list_objects(Kind::PersistentVolumeClaim, key.namespace.as_deref()),
        );
        let service = |body: Value| {
            let name = parse::metadata_field(&body, "name").to_owned();
            let namespace = key.namespace.clone();
            Object { key: ObjectKey { kind: Kind::Service, namespace, name }, body }
        };
        let pods = pods?.iter().map(parse::pod).collect();
        let prefix = stateful_set.pvc_template().map(|template| format!("{template}-{}-", key.name));
        let belongs_to_member =
            |pvc: &Pvc| prefix.as_ref().is_some_and(|prefix| is_prefix_plus_ordinal(prefix, &pvc.name));
        let pvcs = pvcs?.iter().map(parse::pvc).filter(belongs_to_member).collect();
        let services = services?.into_iter().map(service).collect();
        Ok(Some(TheirCluster { stateful_set, services, pods, pvcs }))
    }

    /// The options that the members of a StatefulSet run with.
    ///
    /// # Errors
    ///
    /// If its pods cannot be listed.
    pub async fn their_options(&self, stateful_set: &Object) -> Result<Starts, Error> {
        Ok(self.read_startup_options(&self.list_owned_pods(stateful_set).await?).await)
    }

    async fn list_owned_pods(&self, stateful_set: &Object) -> Result<Vec<Value>, Error> {
        let mut pods = self.list_objects(Kind::Pod, stateful_set.key.namespace.as_deref()).await?;
        pods.retain(|pod| parse::pod(pod).owner.as_deref() == stateful_set.uid());
        Ok(pods)
    }

    pub(super) async fn list_objects(
        &self,
        kind: Kind,
        namespace: Option<&str>,
    ) -> Result<Vec<Value>, Error> {
        match self.http.list_items(&path::collection(kind, namespace)).await? {
            Lookup::Found(all) => Ok(all),
            Lookup::Absent => Ok(Vec::new()),
            Lookup::Failed(reason) => Err(Error::Server(reason)),
        }
    }
}

/// Whether `name` consists of the prefix and an ordinal.
fn is_prefix_plus_ordinal(prefix: &str, name: &str) -> bool {
    name.strip_prefix(prefix).is_some_and(|rest| rest.parse::<usize>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pvcs_of_a_stateful_set_with_a_longer_name_are_ignored() {
        assert!(is_prefix_plus_ordinal("data-kv-", "data-kv-10"));
        assert!(!is_prefix_plus_ordinal("data-kv-", "data-kv-old-0"));
        assert!(!is_prefix_plus_ordinal("data-kv-", "data-kv-2-0"));
    }
}
