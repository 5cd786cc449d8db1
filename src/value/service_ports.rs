//! The ports that a Service for clients loses when it is adopted.

use serde_json::Value;

use super::object::{items, words};

/// What follows if it is the port for metrics.
pub const WITHOUT_A_PORT: &str = "a ServiceMonitor that scrapes it would find nothing. Set `pod_monitor = true` under `[monitoring]` instead";

/// Each port, in words, that is neither for clients nor for peers.
pub fn other_ports(service: &Value, client: Option<u16>) -> Vec<String> {
    let is_other = |port: &&Value| {
        let is_named = ["client", "peer", "server"].iter().any(|name| words(&port["name"]).contains(name));
        let usual = [client.unwrap_or(2379), 2380];
        !is_named && !usual.iter().any(|number| port["port"] == *number || port["targetPort"] == *number)
    };
    // The only one leads to clients, whatever it is called.
    let all = items(&service["spec"]["ports"]).filter(|_| service["spec"]["ports"][1].is_object());
    all.filter(is_other).map(|port| format!("port {} ({})", words(&port["name"]), port["port"])).collect()
}
