//! Identifies the ports of a client Service that is being adopted.

use serde_json::Value;

use super::object::{items, words};

/// The warning shown when adoption removes a Service port, because the port might be scraped for metrics.
pub const WITHOUT_A_PORT: &str = "a ServiceMonitor that scrapes this port would get no metrics. Set \
    `pod_monitor = true` under `[monitoring]` instead";

/// Describes each port of the Service that is neither the client port nor the peer port.
pub fn describe_extra_ports(service: &Value, client: Option<u16>) -> Vec<String> {
    let is_other = |port: &&Value| !is_client_port(port, client) && !is_peer_port(port);
    // If the Service has only one port, that is the client port, whatever its name.
    if !service["spec"]["ports"][1].is_object() {
        return Vec::new();
    }
    let all = items(&service["spec"]["ports"]);
    all.filter(is_other).map(|port| format!("port {} ({})", words(&port["name"]), port["port"])).collect()
}

/// Finds the Service's port for clients. If no port has the usual name or number, prefers any port to the peer port.
pub(crate) fn find_client_port(service: &Value, client: Option<u16>) -> Option<&Value> {
    let ports = &service["spec"]["ports"];
    items(ports)
        .find(|port| is_client_port(port, client))
        .or_else(|| items(ports).find(|port| !is_peer_port(port)))
        .or_else(|| ports.get(0))
}

fn is_client_port(port: &Value, client: Option<u16>) -> bool {
    words(&port["name"]).contains("client") || is_port_or_target_port(port, client.unwrap_or(2379))
}

fn is_peer_port(port: &Value) -> bool {
    ["peer", "server"].iter().any(|name| words(&port["name"]).contains(name))
        || is_port_or_target_port(port, 2380)
}

fn is_port_or_target_port(port: &Value, number: u16) -> bool {
    port["port"] == number || port["targetPort"] == number
}
