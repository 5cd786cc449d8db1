//! Checks whether NetworkPolicies block a client from reaching the members.
//!
//! A pod that no policy selects accepts all traffic. Otherwise it accepts only what one of its policies allows. If
//! a rule depends on labels or addresses that we don't know, we assume that it allows the client.
//! <https://kubernetes.io/docs/concepts/services-networking/network-policies/>
//!
//! For example, the only policy selects every pod and allows ingress from `podSelector: {}`. That only matches pods
//! in the policy's own namespace, so all clients in another namespace, such as `shop`, are blocked.

use std::net::Ipv4Addr;

use serde_json::{Value, json};

use crate::value::object::{
    items,
    selector::{selector_keys, selects_labels},
};

/// The label in which Kubernetes stores each namespace's name.
pub const NAMESPACE_NAME: &str = "kubernetes.io/metadata.name";

/// A pod that connects to the members.
#[derive(Clone, Copy)]
pub struct Client<'a> {
    pub namespace: &'a str,
    /// The labels of the client's namespace, if they were read.
    pub namespace_labels: Option<&'a Value>,
    /// The labels of the client's pod; `None` stands for any pod in the namespace.
    pub labels: Option<&'a Value>,
}

/// Whether a policy restricts this direction, `Ingress` or `Egress`, for the pods that it selects.
pub fn restricts(policy: &Value, direction: &str) -> bool {
    items(&policy["spec"]["policyTypes"]).any(|kind| kind == direction)
}

/// Whether a policy restricts this direction for a pod with these labels.
pub fn isolates(policy: &Value, direction: &str, labels: &Value) -> bool {
    restricts(policy, direction) && selects_labels(&policy["spec"]["podSelector"], labels)
}

/// Whether `policies` definitely block the client from the client port. Pass only policies that select the members.
pub fn is_client_blocked(policies: &[&Value], port: u16, client: Client<'_>) -> bool {
    let may_admit = |policy: &&Value| {
        items(&policy["spec"]["ingress"]).any(|rule| {
            let is_local = policy["metadata"]["namespace"] == client.namespace;
            is_empty_or_any_matches(&rule["ports"], |allowed| matches_port(allowed, port, "client"))
                && is_empty_or_any_matches(&rule["from"], |peer| may_match_client(peer, is_local, client))
        })
    };
    !policies.is_empty() && !policies.iter().any(may_admit)
}

/// Whether no rule of these egress policies allows DNS queries. Pass only policies that select the pod.
pub fn is_dns_blocked(policies: &[&Value]) -> bool {
    let is_dns = |allowed: &Value| {
        allowed["protocol"] == "UDP"
            && matches_port(&json!({ "port": allowed["port"], "endPort": allowed["endPort"] }), 53, "dns")
    };
    let mut rules = policies.iter().flat_map(|policy| items(&policy["spec"]["egress"]));
    !policies.is_empty() && !rules.any(|rule| is_empty_or_any_matches(&rule["ports"], is_dns))
}

/// Whether a policy leaves a port of the pods that it selects open to every source.
pub fn admits_everyone(policy: &Value, port: u16, port_name: &str) -> bool {
    let is_open = |rule: &Value| {
        is_empty_or_any_matches(&rule["ports"], |allowed| matches_port(allowed, port, port_name))
            && items(&rule["from"]).next().is_none()
    };
    !restricts(policy, "Ingress") || items(&policy["spec"]["ingress"]).any(is_open)
}

/// Whether a policy lets an address that belongs to no pod reach the metrics port.
pub fn admits_address_to_metrics(policy: &Value, port: u16, address: Ipv4Addr) -> bool {
    let is_in_block = |peer: &Value| {
        let block = &peer["ipBlock"];
        is_in_cidr(address, &block["cidr"]) && !items(&block["except"]).any(|cidr| is_in_cidr(address, cidr))
    };
    items(&policy["spec"]["ingress"]).any(|rule| {
        is_empty_or_any_matches(&rule["ports"], |allowed| matches_port(allowed, port, "metrics"))
            && is_empty_or_any_matches(&rule["from"], is_in_block)
    })
}

fn is_in_cidr(address: Ipv4Addr, cidr: &Value) -> bool {
    let Some((network, length)) = cidr.as_str().and_then(|cidr| cidr.split_once('/')) else { return false };
    let (Ok(network), Ok(length)) = (network.parse::<Ipv4Addr>(), length.parse::<u32>()) else {
        return false;
    };
    (network.to_bits() ^ address.to_bits()).leading_zeros() >= length
}

/// Whether any item matches or the list is empty. In a NetworkPolicy rule, an empty list matches everything.
fn is_empty_or_any_matches(list: &Value, is_match: impl Fn(&Value) -> bool) -> bool {
    items(list).next().is_none() || items(list).any(is_match)
}

fn matches_port(allowed: &Value, port: u16, port_name: &str) -> bool {
    let is_tcp = allowed["protocol"].as_str().is_none_or(|protocol| protocol == "TCP");
    is_tcp
        && match allowed["port"].as_u64() {
            Some(first) => (first..=allowed["endPort"].as_u64().unwrap_or(first)).contains(&port.into()),
            None => allowed["port"].as_str().is_none_or(|name| name == port_name),
        }
}

/// Whether an entry in a rule's `from` list could match the client. `is_local` is true if the client is in the
/// policy's namespace.
fn may_match_client(peer: &Value, is_local: bool, client: Client<'_>) -> bool {
    let namespaces = &peer["namespaceSelector"];
    let pods = &peer["podSelector"];
    let is_in_namespace = match namespaces {
        Value::Null => is_local,
        _ => may_select_namespace(namespaces, client.namespace, client.namespace_labels),
    };
    let is_pod = pods.is_null() || client.labels.is_none_or(|labels| selects_labels(pods, labels));
    peer["ipBlock"].is_object() || is_in_namespace && is_pod
}

/// Whether a selector could match the namespace `name`. If the namespace's `labels` are unknown, only the name label
/// can be checked. A selector that uses any other label then counts as a match.
pub fn may_select_namespace(selector: &Value, name: &str, labels: Option<&Value>) -> bool {
    match labels {
        Some(labels) => selects_labels(selector, labels),
        None => {
            selector_keys(selector).any(|key| key != NAMESPACE_NAME)
                || selects_labels(selector, &json!({ NAMESPACE_NAME: name }))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dns_is_blocked_unless_a_rule_allows_udp_to_its_port() {
        let blocks = |ports: Value| is_dns_blocked(&[&json!({ "spec": { "egress": [{ "ports": ports }] } })]);
        assert!(blocks(json!([{ "port": 2379 }, { "port": 53, "protocol": "TCP" }])));
        assert!(!blocks(json!([{ "port": 53, "protocol": "UDP" }])));
        assert!(!blocks(json!([])) && !is_dns_blocked(&[]));
    }

    #[test]
    fn client_is_blocked_only_if_no_ingress_rule_could_allow_it() {
        let team = json!({ "team": "a" });
        let app = json!({ "app": "b" });
        let anyone = Client { namespace: "shop", namespace_labels: None, labels: None };
        let known = Client { namespace_labels: Some(&team), labels: Some(&app), ..anyone };
        let with = |labels: Value| json!({ "matchLabels": labels });
        let from = |peer: Value| json!([{ "from": [peer] }]);
        let port = |port: Value| json!([{ "ports": [port] }]);
        for (ingress, keeps_out) in [
            (json!([]), [true, true]),
            (json!([{}]), [false, false]),
            (from(json!({ "podSelector": {} })), [true, true]),
            (from(json!({ "namespaceSelector": {} })), [false, false]),
            (from(json!({ "namespaceSelector": with(json!({ NAMESPACE_NAME: "bank" })) })), [true, true]),
            (from(json!({ "namespaceSelector": with(json!({ "team": "a" })) })), [false, false]),
            (from(json!({ "namespaceSelector": with(json!({ "team": "b" })) })), [false, true]),
            (
                from(json!({ "namespaceSelector": {}, "podSelector": with(json!({ "app": "c" })) })),
                [false, true],
            ),
            (from(json!({ "ipBlock": { "cidr": "10.0.0.0/8" } })), [false, false]),
            (port(json!({ "port": 2380 })), [true, true]),
            (port(json!({ "port": 2000, "endPort": 2379 })), [false, false]),
            (port(json!({ "port": "client" })), [false, false]),
            (port(json!({ "port": "peer" })), [true, true]),
            (port(json!({ "port": 2379, "protocol": "UDP" })), [true, true]),
        ] {
            let policy = json!({ "metadata": { "namespace": "etcd" }, "spec": { "ingress": ingress } });
            assert_eq!(
                [anyone, known].map(|client| is_client_blocked(&[&policy], 2379, client)),
                keeps_out,
                "{ingress}"
            );
        }
        assert!(!is_client_blocked(&[], 2379, known));
    }
}
