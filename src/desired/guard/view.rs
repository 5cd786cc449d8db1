//! What a guard must see outside its namespace. A stack cannot grant that itself.

use crate::{
    desired::Names,
    stack::Stack,
    value::{object::Kind, repair::Repair},
};

/// The groups and resources that it lists, nodes first. `deploy/guard.yaml` has the same.
pub const VIEW: [(&str, &str); 3] =
    [("", "nodes"), ("", "persistentvolumes"), ("storage.k8s.io", "storageclasses")];

/// The named repairs that are never made without it.
pub fn repairs_with_a_view(stack: &Stack) -> impl Iterator<Item = Repair> {
    stack.guard.iter().flat_map(|guard| &guard.repairs).copied().filter(|repair| repair.replaces())
}

/// The commands that grant it, as a sentence. They name a ClusterRole of this stack's own, so they work
/// whether or not `deploy/guard.yaml` was applied for another.
pub fn how_to_grant(names: &Names) -> String {
    let (namespace, account) = (&names.namespace, names.guard(Kind::ServiceAccount).name);
    let name = format!("etcdctl-stack:{namespace}:{account}");
    let resources = VIEW.map(|(_, resource)| resource).join(",");
    format!(
        "An administrator allows that with `kubectl create clusterrole {name} --verb=list --resource={resources}` \
         and `kubectl create clusterrolebinding {name} --clusterrole={name} --serviceaccount={namespace}:{account}`"
    )
}
