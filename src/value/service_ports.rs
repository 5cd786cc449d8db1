//! Finds the ports that a client Service loses when it is adopted.

use serde_json::Value;

use super::object::{items, words};

/// The warning shown when adoption removes a Service port, because the port might be scraped for metrics.
pub const WITHOUT_A_PORT: &str = "a ServiceMonitor that scrapes this port would get no metrics. Set \
    `pod_monitor = true` under `[monitoring]` instead";

/// Describes each port of the Service that is neither the client port nor the peer port.
pub fn describe_extra_ports(service: &Value, client: Option<u16>) -> Vec<String> {
    let is_other = |port: &&Value| {
        let is_named = ["client", "peer", "server"].iter().any(|name| words(&port["name"]).contains(name));
        let usual = [client.unwrap_or(2379), 2380];
        !is_named && !usual.iter().any(|number| port["port"] == *number || port["targetPort"] == *number)
    };
    // If the Service has only one port, that is the client port, whatever its name.
    if !service["spec"]["ports"][1].is_object() {
        return Vec::new();
    }
    let all = items(&service["spec"]["ports"]);
    all.filter(is_other).map(|port| format!("port {} ({})", words(&port["name"]), port["port"])).collect()
}
