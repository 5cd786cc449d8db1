//! The objects that run a stack's guard: a mandate ConfigMap, a ServiceAccount with its Role, and a Deployment.
//!
//! Each stack has its own guard. A shared guard would hold every CA key, and one bad upgrade would affect every
//! stack.

use serde_json::json;

use super::{Desired, labels};
use crate::value::object::{Kind, Object};

mod deployment;
mod mandate;
mod role;
mod view;

pub(crate) use deployment::{PORT, SNAPSHOTS, pod_labels};
pub(super) use deployment::{configure_long_running, long_running_pod};
pub use mandate::approved;
pub(crate) use mandate::transfer_approval;
pub(crate) use role::{Rule, rules_to_repair};
pub(crate) use view::{VIEW, describe_grant_commands, repairs_needing_cluster_view};

/// Returns the guard's objects in creation order, or nothing if the stack has no guard.
pub(super) fn objects(desired: &Desired) -> Vec<Object> {
    let Desired { stack, names, .. } = desired;
    let Some(guard) = &stack.guard else { return Vec::new() };
    let name = names.guard(Kind::ServiceAccount).name;
    let rules: Vec<_> = role::rules(desired, guard).iter().map(Rule::to_json).collect();
    let binding = json!({
        "roleRef": { "apiGroup": Kind::RbacRole.group_version().0, "kind": "Role", "name": name },
        "subjects": [{ "kind": "ServiceAccount", "name": name, "namespace": names.namespace }],
    });
    let all = [
        (Kind::ConfigMap, json!({ "data": mandate::config_map_data(stack, guard) })),
        (Kind::ServiceAccount, json!({})),
        (Kind::RbacRole, json!({ "rules": rules })),
        (Kind::RoleBinding, binding),
        (Kind::Deployment, json!({ "spec": deployment::spec(stack, names, guard) })),
    ];
    let mut all = all.map(|(kind, rest)| labels::object(stack, names, names.guard(kind), rest));
    for account in all.iter_mut().filter(|object| object.key.kind == Kind::ServiceAccount) {
        for (name, value) in &guard.service_account_annotations {
            account.body["metadata"]["annotations"][name] = json!(value);
        }
    }
    all.into()
}
