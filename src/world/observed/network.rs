//! The network path from the applications to the members, as far as Kubernetes and the members' logs show it.

use std::{collections::BTreeMap, net::IpAddr, net::SocketAddr};

use jiff::Timestamp;
use serde_json::Value;

use super::{Fetched, Pod};
use crate::value::certificate::PROBE_SERVER_NAME;

/// The observed state of the network path.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Network {
    /// The EndpointSlices of both Services.
    pub slices: Fetched<Vec<Value>>,
    /// The NetworkPolicies in the stack's namespace.
    pub policies: Fetched<Vec<Value>>,
    /// The labels of the applications' namespaces, by name. Only read if a NetworkPolicy from outside the stack might
    /// select namespaces by label. Unreadable namespaces are omitted.
    pub namespaces: BTreeMap<String, Value>,
    /// The connections that members rejected recently.
    pub rejections: Fetched<Vec<Rejection>>,
    /// Whether the pod of `probe --from` has just failed to get a response. `false` if no probe has run.
    pub(crate) has_failed_probe: bool,
}

/// A client's connection whose TLS handshake has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    /// The member that logged the rejection.
    pub member: String,
    /// When the rejection was logged.
    pub at: Timestamp,
    /// Where the connection came from.
    pub address: IpAddr,
    /// The pod with that address, as `NAMESPACE/NAME`, if one was found.
    pub pod: Option<String>,
    /// The server name (SNI) that the client sent. Empty if it was missing or not a DNS name.
    pub server_name: String,
    /// The handshake error that etcd logged.
    pub error: String,
}

impl Rejection {
    /// Parses the rejections in a member's log, where each line starts with a timestamp. The callback redacts
    /// each error message.
    ///
    /// Skips this tool's own handshakes, whether from a port-forward or from the guard's pod, and connections that close
    /// before the handshake, such as load balancer health checks.
    pub fn in_log(member: &str, log: &str, redact: impl Fn(&str) -> String) -> Vec<Rejection> {
        let rejection = |line: &str| {
            let (at, entry) = line.split_once(' ')?;
            let entry: Value = serde_json::from_str(entry).ok()?;
            let address = entry["remote-addr"].as_str()?.parse::<SocketAddr>().ok()?.ip();
            let is_loopback = ["127.0.0.1", "::1"].contains(&address.to_string().as_str());
            let is_ours = is_loopback || entry["server-name"] == PROBE_SERVER_NAME;
            let error = entry["error"].as_str().filter(|error| error.contains("tls: ") && !is_ours)?;
            Some(Rejection {
                member: member.to_owned(),
                at: at.parse().ok()?,
                address,
                pod: None,
                server_name: entry["server-name"]
                    .as_str()
                    .filter(|name| is_host_name(name))
                    .unwrap_or_default()
                    .to_owned(),
                error: redact(error),
            })
        };
        // Before etcd 3.5.15, the message was the same for clients and peers.
        let messages = ["rejected connection on client endpoint", "\"rejected connection\""];
        let lines = log.lines().filter(|line| messages.iter().any(|message| line.contains(message)));
        lines.filter_map(rejection).collect()
    }

    /// Whether the connection looks like one of the kubelet's probes, which come from no pod and have neither a server
    /// name nor a certificate. The kubelet's address would not help, because it depends on the network plugin.
    pub(crate) fn may_be_from_kubelet(&self, pods: &[Pod]) -> bool {
        let errors = ["didn't provide a certificate", "does not look like a TLS handshake"];
        pods.iter().any(|pod| pod.name == self.member && pod.is_probed_on_client_port)
            && self.pod.is_none()
            && self.server_name.is_empty()
            && errors.iter().any(|error| self.error.contains(error))
    }
}

/// Validates a server name. Any client can send arbitrary text there, even without a certificate.
fn is_host_name(name: &str) -> bool {
    name.len() <= 253 && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejection_is_found_in_the_wording_of_older_etcd_but_not_for_the_peer_port() {
        let count = |message: &str| {
            let entry =
                serde_json::json!({ "msg": message, "remote-addr": "10.0.0.1:5", "error": "tls: bad" });
            Rejection::in_log("a-0", &format!("2027-01-01T00:00:00Z {entry}"), str::to_owned).len()
        };
        assert_eq!([count("rejected connection"), count("rejected connection on peer endpoint")], [1, 0]);
    }

    #[test]
    fn the_guards_own_certificate_checks_are_not_reported() {
        let count = |name: &str| {
            let entry = serde_json::json!({
                "msg": "rejected connection on client endpoint", "remote-addr": "10.0.0.1:5", "server-name": name,
                "error": "tls: client didn't provide a certificate",
            });
            Rejection::in_log("a-0", &format!("2027-01-01T00:00:00Z {entry}"), str::to_owned).len()
        };
        assert_eq!([count("a.b.svc"), count(PROBE_SERVER_NAME)], [1, 0]);
    }
}
