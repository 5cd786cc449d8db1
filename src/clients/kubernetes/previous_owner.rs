//! Reads what a cluster's previous tool has set up: its Helm release, GitOps application, PodDisruptionBudgets and
//! the members' etcd options.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{Error, Reader, parse, path};
use crate::{
    desired::Names,
    value::{
        git_ops::GitOpsResource,
        object::{Kind, Object, ObjectKey, items, selector::selects_labels},
        options::Started,
    },
    world::observed::{Lookup, PreviousOwner},
};

impl Reader {
    /// Reads what the previous tool has set up around this StatefulSet.
    pub async fn previous_owner(&self, names: &Names, stateful_set: &Object) -> Lookup<PreviousOwner> {
        match Box::pin(self.read_previous_installation(names, stateful_set)).await {
            Ok(previous_owner) => Lookup::Found(previous_owner),
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn read_previous_installation(&self, names: &Names, set: &Object) -> Result<PreviousOwner, Error> {
        let owners = async {
            let (git_ops, storage_namespace) = self.read_git_ops_state(set).await.unzip();
            let (release, installed) =
                self.helm_release(names, set, storage_namespace.flatten()).await?.unzip();
            let mut charts = self.charts_from_labels(names, set).await?;
            if let Some(installed) = installed {
                charts.retain(|chart| *chart == installed);
            }
            Ok::<_, Error>(PreviousOwner { release, git_ops, charts, ..PreviousOwner::default() })
        };
        let (previous_owner, budgets, starts, policies, pvcs_without_fs_group) = tokio::try_join!(
            owners,
            self.foreign_disruption_budgets(names, set),
            self.their_options(set),
            self.prunable_policies(names, set),
            self.pvcs_without_fs_group(&names.namespace),
        )?;
        let starts = starts.into_iter().map(|(pod, start)| (pod, start.map(Started::for_plans))).collect();
        Ok(PreviousOwner { budgets, starts, policies, pvcs_without_fs_group, ..previous_owner })
    }

    /// Finds the charts that were rendered together with the StatefulSet, from the labels of their Services. We
    /// need the labels because Argo CD stores no Helm release.
    async fn charts_from_labels(&self, names: &Names, set: &Object) -> Result<BTreeSet<String>, Error> {
        const INSTANCE: &str = "app.kubernetes.io/instance";
        let Some(instance) = set.label(INSTANCE) else { return Ok(BTreeSet::new()) };
        let of_instance =
            |service: &Value| (service["metadata"]["labels"][INSTANCE] == instance).then(|| service.clone());
        let path = path::collection(Kind::Service, Some(&names.namespace));
        let services = self.http.list_optional(&path, "Services", of_instance).await?;
        Ok(services.found().map_or_default(|services| candidate_parent_charts(services)))
    }

    /// Lists the members' NetworkPolicies that Argo CD or Flux could prune along with the StatefulSet.
    async fn prunable_policies(
        &self,
        names: &Names,
        set: &Object,
    ) -> Result<Option<BTreeSet<String>>, Error> {
        let Some(applied_by) = GitOpsResource::of(set) else { return Ok(None) };
        let Lookup::Found(policies) = self.network_policies(&names.namespace).await? else { return Ok(None) };
        let pod_labels = &set.body["spec"]["template"]["metadata"]["labels"];
        let mut needed = BTreeSet::new();
        for body in policies {
            let key =
                ObjectKey::new(Kind::NetworkPolicy, &names.namespace, parse::metadata_field(&body, "name"));
            let policy = Object { key, body };
            if selects_labels(&policy.body["spec"]["podSelector"], pod_labels)
                && GitOpsResource::of(&policy).as_ref() == Some(&applied_by)
            {
                needed.insert(policy.key.name);
            }
        }
        Ok(Some(needed))
    }

    /// Lists the PodDisruptionBudgets that select the members' pods, except the stack's own.
    async fn foreign_disruption_budgets(
        &self,
        names: &Names,
        set: &Object,
    ) -> Result<BTreeSet<String>, Error> {
        let pod_labels = &set.body["spec"]["template"]["metadata"]["labels"];
        let selects_members = |budget: &&Value| selects_labels(&budget["spec"]["selector"], pod_labels);
        let all = self.list_objects(Kind::PodDisruptionBudget, Some(&names.namespace)).await?;
        let budget_names =
            all.iter().filter(selects_members).filter_map(|budget| budget["metadata"]["name"].as_str());
        Ok(budget_names.filter(|name| *name != names.budget().name).map(str::to_owned).collect())
    }
}

/// Returns the charts of a release's Services. Returns an empty set if the release has several etcd clusters,
/// because the labels do not say which application uses which cluster.
///
/// Bitnami has its own charts named `apisix` and `milvus`, with different values. Their Services have the label
/// `part-of`, and are skipped.
fn candidate_parent_charts(services: &[Value]) -> BTreeSet<String> {
    let is_for_etcd_peers = |service: &&Value| {
        service["spec"]["clusterIP"] == "None"
            && items(&service["spec"]["ports"]).any(|port| port["port"] == 2380)
    };
    if services.iter().filter(is_for_etcd_peers).count() > 1 {
        return BTreeSet::new();
    }
    services
        .iter()
        .map(|service| &service["metadata"]["labels"])
        .filter(|labels| labels["app.kubernetes.io/part-of"].is_null())
        .filter_map(|labels| labels["helm.sh/chart"].as_str().map(str::to_owned))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn parent_chart_detection_skips_bitnami_and_releases_with_two_etcd_clusters() {
        let peers = json!({ "spec": { "clusterIP": "None", "ports": [{ "port": 2380 }] } });
        let mut parent = json!({ "metadata": { "labels": { "helm.sh/chart": "milvus-4.0.0" } } });
        assert_eq!(
            candidate_parent_charts(&[parent.clone(), peers.clone()]),
            ["milvus-4.0.0".to_owned()].into()
        );
        assert!(candidate_parent_charts(&[parent.clone(), peers.clone(), peers.clone()]).is_empty());
        parent["metadata"]["labels"]["app.kubernetes.io/part-of"] = json!("milvus");
        assert!(candidate_parent_charts(&[parent, peers]).is_empty());
    }
}
