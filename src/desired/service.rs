//! The headless Service for peers, and the regular Service for clients.
//!
//! Only one Service may be headless. etcd checks peers by reverse DNS, and a second headless Service would give
//! each pod two names, returned in random order.

use serde_json::{Value, json};

use super::{
    Names,
    labels::{self, set_unless_empty},
};
use crate::{stack::Stack, value::object::Object};

/// Builds the headless Service. It includes pods that are not Ready, because joining members and learners are never
/// Ready.
pub fn build_peer_service(stack: &Stack, names: &Names) -> Object {
    let ports = stack.ports;
    let spec = json!({
        "type": "ClusterIP",
        "clusterIP": "None",
        "publishNotReadyAddresses": true,
        "selector": names.selector(),
        "ports": [service_port(names, "client", ports.client), service_port(names, "peer", ports.peer)],
    });
    labels::object(stack, names, names.peer_service(), json!({ "spec": spec }))
}

/// Builds the client Service, which routes to Ready voters.
pub fn client(stack: &Stack, names: &Names) -> Object {
    let service = &stack.service;
    let mut client_port = service_port(names, "client", stack.ports.client);
    set_unless_empty(&mut client_port, "nodePort", service.node_port);
    let mut spec = json!({
        "type": service.kind,
        "selector": names.selector(),
        "ports": [client_port],
    });
    set_unless_empty(&mut spec, "loadBalancerClass", &service.load_balancer_class);
    set_unless_empty(&mut spec, "loadBalancerSourceRanges", &service.source_ranges);
    set_unless_empty(&mut spec, "ipFamilyPolicy", &service.ip_family_policy);
    let mut object = labels::object(stack, names, names.client_service(), json!({ "spec": spec }));
    if !service.annotations.is_empty() {
        let mut annotations = stack.annotations.clone();
        annotations.extend(service.annotations.clone());
        for (name, value) in super::protected(annotations) {
            object.body["metadata"]["annotations"][name] = json!(value);
        }
    }
    object
}

/// Targets the port by name, so that the Service reaches every pod while the port number is being changed. Adopted
/// pods may have unnamed ports, so for those we use the number.
fn service_port(names: &Names, name: &str, number: u16) -> Value {
    let target = if names.inherited.is_nothing() { json!(name) } else { json!(number) };
    json!({ "name": name, "port": number, "targetPort": target, "protocol": "TCP" })
}
