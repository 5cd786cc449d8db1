//! The cluster-wide read permissions that some repairs need. A stack cannot grant these to its guard.

use crate::{
    desired::Names,
    stack::Stack,
    value::{
        command::Command,
        message::{Message, message},
        object::Kind,
        repair::Repair,
    },
};

/// The API groups and resources that the guard lists, nodes first. Keep in sync with `deploy/guard.yaml`.
pub const VIEW: [(&str, &str); 3] =
    [("", "nodes"), ("", "persistentvolumes"), ("storage.k8s.io", "storageclasses")];

/// Returns the configured repairs that need permission to list the resources in [`VIEW`].
pub fn repairs_needing_cluster_view(stack: &Stack) -> impl Iterator<Item = Repair> {
    stack.guard.iter().flat_map(|guard| &guard.repairs).copied().filter(|repair| repair.replaces())
}

/// Returns a sentence with the commands that grant the permissions. The commands create a separate ClusterRole for
/// this stack, so they work even if `deploy/guard.yaml` was applied for another stack.
pub fn describe_grant_commands(names: &Names) -> Message {
    let namespace = &names.namespace;
    let account = names.guard(Kind::ServiceAccount).name;
    let name = format!("etcdctl-stack:{namespace}:{account}");
    let resources = VIEW.map(|(_, resource)| resource).join(",");
    let role = Command::kubectl(["create", "clusterrole", &name, "--verb=list"])
        .arg(format!("--resource={resources}"));
    let binding = Command::kubectl(["create", "clusterrolebinding", &name])
        .arg(format!("--clusterrole={name}"))
        .arg(format!("--serviceaccount={namespace}:{account}"));
    message!("An administrator can grant this permission with {role} and {binding}", role, binding)
}
