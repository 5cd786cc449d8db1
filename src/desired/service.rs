//! The two Services: a headless one for members, and one with an address for
//! clients. There must only be one headless Service: with two, each pod would
//! have two names in reverse DNS, in random order, and etcd checks peers by
//! reverse DNS.

use serde_json::{Value, json};

use super::{
    Names,
    labels::{self, set_if_any},
};
use crate::{stack::Stack, value::object::Object};

/// The Service by which members find each other, even before they are Ready:
/// joining members and learners never are.
pub fn peer(stack: &Stack, names: &Names) -> Object {
    let ports = stack.ports;
    let spec = json!({
        "type": "ClusterIP",
        "clusterIP": "None",
        "publishNotReadyAddresses": true,
        "selector": names.selector(),
        "ports": [port(names, "client", ports.client), port(names, "peer", ports.peer)],
    });
    labels::object(stack, names, names.peer_service(), json!({ "spec": spec }))
}

/// The Service by which clients find Ready voters.
pub fn client(stack: &Stack, names: &Names) -> Object {
    let service = &stack.service;
    let mut client_port = port(names, "client", stack.ports.client);
    set_if_any(&mut client_port, "nodePort", service.node_port);
    let mut spec = json!({
        "type": service.kind,
        "selector": names.selector(),
        "ports": [client_port],
    });
    set_if_any(&mut spec, "loadBalancerClass", &service.load_balancer_class);
    set_if_any(&mut spec, "loadBalancerSourceRanges", &service.source_ranges);
    set_if_any(&mut spec, "ipFamilyPolicy", &service.ip_family_policy);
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

/// By name, a Service finds the port of each pod while its number changes. The pods of
/// another tool may not name theirs.
fn port(names: &Names, name: &str, number: u16) -> Value {
    let target = if names.inherited.is_nothing() { json!(name) } else { json!(number) };
    json!({ "name": name, "port": number, "targetPort": target, "protocol": "TCP" })
}
