//! What another tool still has around a cluster: its Helm release, its application, budgets, and the
//! options that it gave the members.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Error, Reader};
use crate::{
    desired::Names,
    value::{
        object::{Kind, Object, selects},
        options::Started,
    },
    world::observed::{Former, Lookup},
};

impl Reader {
    /// What another tool still has around the cluster of this StatefulSet.
    pub async fn former(&self, names: &Names, stateful_set: &Object) -> Lookup<Former> {
        let owners = async {
            let (git_ops, stored_in) = self.git_ops(stateful_set).await.unzip();
            Ok((self.helm_release(names, stateful_set, stored_in.flatten()).await?, git_ops))
        };
        match tokio::try_join!(owners, self.budgets(names), self.their_options(stateful_set)) {
            Ok(((release, git_ops), budgets, starts)) => {
                let starts =
                    starts.into_iter().map(|(pod, start)| (pod, start.map(Started::for_plans))).collect();
                Lookup::Found(Former { release, budgets, starts, git_ops, ..Former::default() })
            }
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    /// Other budgets that select the members' pods.
    async fn budgets(&self, names: &Names) -> Result<BTreeSet<String>, Error> {
        let labels: BTreeMap<String, String> = names.selector();
        let is_for_them = |budget: &&Value| selects(&budget["spec"]["selector"]["matchLabels"], &labels);
        let all = self.everything(Kind::PodDisruptionBudget, Some(&names.namespace)).await?;
        let named = all.iter().filter(is_for_them).filter_map(|one| one["metadata"]["name"].as_str());
        Ok(named.filter(|name| *name != names.budget().name).map(str::to_owned).collect())
    }
}
