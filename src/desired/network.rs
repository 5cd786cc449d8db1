//! The NetworkPolicy that controls who can connect to the members.

use serde_json::{Value, json};

use super::{
    Names, guard,
    jobs::{self, schedule},
    labels, streamer,
};
use crate::{
    stack::{Network, Stack},
    value::object::Object,
};

/// Builds the NetworkPolicy. Only members may use the peer port. The client and metrics ports are open to everyone
/// unless the stack file lists sources. Kubelet probes and port-forwards are not affected.
pub fn policy(stack: &Stack, names: &Names, network: &Network) -> Object {
    let members = json!({ "podSelector": { "matchLabels": names.selector() } });
    let ports = &names.ports;
    // Always admit the stack's own jobs, guard and streamer.
    let clients = network.clients.clone().map(|mut clients| {
        let pods = json!({ "podSelector": { "matchLabels": schedule::pod_labels(names) } });
        clients.extend(jobs::has_client_jobs(stack).then_some(pods));
        let guard = json!({ "podSelector": { "matchLabels": guard::pod_labels(names) } });
        clients.extend(stack.guard.is_some().then_some(guard));
        let streamer = json!({ "podSelector": { "matchLabels": streamer::pod_labels(names) } });
        clients.extend(stack.change_log_retention_seconds().map(|_| streamer));
        clients
    });
    let rules = [
        ingress_rule(ports.peer, Some(&vec![members])),
        ingress_rule(ports.client, clients.as_ref()),
        ingress_rule(ports.metrics, network.metrics.as_ref()),
    ];
    let spec = json!({
        "podSelector": { "matchLabels": names.selector() },
        "policyTypes": ["Ingress"],
        "ingress": rules.into_iter().flatten().collect::<Vec<Value>>(),
    });
    labels::object(stack, names, names.network_policy(), json!({ "spec": spec }))
}

/// Builds the ingress rule for a port. An empty `from` list means "deny all" in the stack file but "allow all" in
/// Kubernetes, so in that case this returns `None`.
fn ingress_rule(port: u16, from: Option<&Vec<Value>>) -> Option<Value> {
    let ports = json!([{ "protocol": "TCP", "port": port }]);
    match from {
        None => Some(json!({ "ports": ports })),
        Some(from) if from.is_empty() => None,
        Some(from) => Some(json!({ "ports": ports, "from": from })),
    }
}
