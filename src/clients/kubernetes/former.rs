//! Reads what a cluster's previous tool has set up: its Helm release, GitOps application, PodDisruptionBudgets and
//! the members' etcd options.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Error, Reader, parse, path};
use crate::{
    desired::Names,
    value::{
        git_ops::Mark,
        object::{Kind, Object, ObjectKey, selects},
        options::Started,
    },
    world::{
        observed::{Former, Lookup},
        rules::placement::selects_labels,
    },
};

impl Reader {
    /// Reads what the previous tool has set up around this StatefulSet.
    pub async fn former(&self, names: &Names, stateful_set: &Object) -> Lookup<Former> {
        match Box::pin(self.read_former(names, stateful_set)).await {
            Ok(former) => Lookup::Found(former),
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn read_former(&self, names: &Names, set: &Object) -> Result<Former, Error> {
        let owners = async {
            let (git_ops, storage_namespace) = self.git_ops(set).await.unzip();
            let (release, charts) = match self.helm_release(names, set, storage_namespace.flatten()).await? {
                Some((release, chart)) => (Some(release), [chart].into()),
                None if git_ops.is_some() => (None, self.charts_from_labels(names, set).await?),
                None => (None, BTreeSet::new()),
            };
            Ok::<_, Error>(Former { release, git_ops, charts, ..Former::default() })
        };
        let (former, budgets, starts, policies, pvcs_without_fs_group) = tokio::try_join!(
            owners,
            self.budgets(names),
            self.their_options(set),
            self.policies_applied_with(names, set),
            self.pvcs_without_fs_group(&names.namespace),
        )?;
        let starts = starts.into_iter().map(|(pod, start)| (pod, start.map(Started::for_plans))).collect();
        Ok(Former { budgets, starts, policies, pvcs_without_fs_group, ..former })
    }

    /// Finds the charts that were rendered together with the StatefulSet, from the labels of their Services. Argo CD
    /// stores no Helm release.
    async fn charts_from_labels(&self, names: &Names, set: &Object) -> Result<BTreeSet<String>, Error> {
        const INSTANCE: &str = "app.kubernetes.io/instance";
        let chart = |service: &Value| {
            let labels = &service["metadata"]["labels"];
            if labels[INSTANCE] != set.label(INSTANCE)? {
                return None;
            }
            labels["helm.sh/chart"].as_str().map(str::to_owned)
        };
        let path = path::collection(Kind::Service, Some(&names.namespace));
        let charts = self.http.optional(&path, "Services", chart).await?;
        Ok(charts.found().into_iter().flatten().cloned().collect())
    }

    /// Lists the members' NetworkPolicies that Argo CD or Flux could prune along with the StatefulSet.
    async fn policies_applied_with(
        &self,
        names: &Names,
        set: &Object,
    ) -> Result<Option<BTreeSet<String>>, Error> {
        let Some(mark) = Mark::of(set) else { return Ok(None) };
        let Lookup::Found(policies) = self.policies(&names.namespace).await? else { return Ok(None) };
        let pod_labels = &set.body["spec"]["template"]["metadata"]["labels"];
        let mut needed = BTreeSet::new();
        for body in policies {
            let key = ObjectKey::new(Kind::NetworkPolicy, &names.namespace, parse::metadata(&body, "name"));
            let policy = Object { key, body };
            if selects_labels(&policy.body["spec"]["podSelector"], pod_labels)
                && Mark::of(&policy).as_ref() == Some(&mark)
            {
                needed.insert(policy.key.name);
            }
        }
        Ok(Some(needed))
    }

    /// Lists the PodDisruptionBudgets that select the members' pods, except the stack's own.
    async fn budgets(&self, names: &Names) -> Result<BTreeSet<String>, Error> {
        let labels: BTreeMap<String, String> = names.selector();
        let selects_members = |budget: &&Value| selects(&budget["spec"]["selector"]["matchLabels"], &labels);
        let all = self.everything(Kind::PodDisruptionBudget, Some(&names.namespace)).await?;
        let budget_names =
            all.iter().filter(selects_members).filter_map(|budget| budget["metadata"]["name"].as_str());
        Ok(budget_names.filter(|name| *name != names.budget().name).map(str::to_owned).collect())
    }
}
