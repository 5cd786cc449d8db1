//! What may fail applications although the stack is as its file says. These are only notes: an application may not
//! use what is affected, and not every network enforces policies.

pub(crate) mod probes;

use serde_json::Value;

use crate::{
    desired::Desired,
    plan::{Intent, Plan, Verb},
    value::{certificate::Usage, object::ObjectKey},
    world::{
        observed::Live,
        rules::policies::{Client, isolates, keep_out},
    },
};

/// Whether a plan looks for such things. A plan without changes makes no request for them, unless it verifies.
pub fn are_due(plan: &Plan, intent: &Intent) -> bool {
    let has_changes = !plan.changes.is_empty() || !plan.steps.is_empty();
    (has_changes || intent.verify) && intent.end.is_none() && intent.scope.is_none()
}

/// The command that tries the way of a new client: of the first application whose Secret this plan creates, or of any
/// if it creates the stack. `None` if the plan does neither, or if that probe might be refused.
pub fn probe_after(plan: &Plan, desired: &Desired) -> Option<String> {
    let creates =
        |key: &ObjectKey| plan.changes.iter().any(|change| change.key == *key && change.verb == Verb::Create);
    let mut users = desired.stack.tls.users.iter();
    match users.find(|user| user.mounted.as_ref().is_some_and(creates)) {
        Some(user) => probes::command_for(desired, &user.name),
        None if plan.recorded.is_none() => probes::command(desired),
        None => None,
    }
}

/// Every note.
pub fn notes(desired: &Desired, live: &Live) -> Vec<String> {
    kept_out(desired, live).into_iter().chain(without_client_auth(desired, live)).collect()
}

/// The NetworkPolicies of others that restrict this direction for the members; none if policies were not read.
pub fn foreign_policies<'a>(desired: &Desired, live: &'a Live, direction: &str) -> Vec<&'a Value> {
    let policies = live.network.policies.found().into_iter().flatten();
    let labels = &desired.stateful_set.body["spec"]["template"]["metadata"]["labels"];
    policies.filter(|policy| !desired.is_own_policy(policy) && isolates(policy, direction, labels)).collect()
}

/// Names the policies of others that select the members, if no policy admits the namespace of an application.
fn kept_out(desired: &Desired, live: &Live) -> Option<String> {
    let foreign = foreign_policies(desired, live, "Ingress");
    let own = desired.network_policy.as_ref().map(|policy| &policy.body);
    let all: Vec<&Value> = foreign.iter().copied().chain(own).collect();
    let is_kept_out = |namespace: &&str| {
        let namespace_labels = live.network.namespaces.get(*namespace);
        keep_out(&all, desired.names.ports.client, Client { namespace, namespace_labels, labels: None })
    };
    let namespaces: Vec<&str> = desired.application_namespaces().into_iter().filter(is_kept_out).collect();
    let names: Vec<&str> = foreign.iter().filter_map(|policy| policy["metadata"]["name"].as_str()).collect();
    let enable = if own.is_some() { "" } else { "set `network.policy = true`, and " };
    (!names.is_empty() && !namespaces.is_empty()).then(|| {
        format!(
            "the members are selected by NetworkPolicy {}, and no policy admits pods in {} to port {}. To admit them, \
             {enable}name them in `network.allow_clients`",
            names.join(" and "),
            namespaces.join(" or "),
            desired.names.ports.client
        )
    })
}

/// etcd's HTTP gateway connects to its own member, and presents the server certificate there.
fn without_client_auth(desired: &Desired, live: &Live) -> Option<String> {
    let key = desired.names.server_secret();
    let facts = live.secrets.get(&key)?.certificate.as_ref()?.as_ref().ok()?;
    (desired.checks_certificates() && facts.usage == Usage::Server).then(|| {
        format!(
            "the certificate in `{key}` lacks the usage `client auth`, so every request to etcd's HTTP API fails. \
             Patroni uses that API; gRPC clients are not affected. Issue the certificate with both usages"
        )
    })
}
