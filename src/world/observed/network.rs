//! What lies between the applications and the members, as far as Kubernetes and the members' logs show it.

use std::{collections::BTreeMap, net::IpAddr, net::SocketAddr};

use jiff::Timestamp;
use serde_json::Value;

use super::Lookup;
use crate::value::shell::inert;

/// Each part is absent unless it was asked for.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Network {
    /// The EndpointSlices of both Services.
    pub slices: Lookup<Vec<Value>>,
    /// The NetworkPolicies in the stack's namespace.
    pub policies: Lookup<Vec<Value>>,
    /// The labels of the applications' namespaces, by name. They are only read if a policy of others may select by
    /// them, and a namespace that could not be read is left out.
    pub namespaces: BTreeMap<String, Value>,
    /// The connections that members have rejected lately.
    pub rejections: Lookup<Vec<Rejection>>,
    /// Whether the pod of `probe --from` has just failed to get an answer. `false` if no probe has run.
    pub(crate) has_failed_probe: bool,
}

impl Default for Network {
    fn default() -> Self {
        Network {
            slices: Lookup::Absent,
            policies: Lookup::Absent,
            namespaces: BTreeMap::new(),
            rejections: Lookup::Absent,
            has_failed_probe: false,
        }
    }
}

/// A client's connection whose TLS handshake has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Rejection {
    /// The member that has logged it.
    pub member: String,
    /// When that was.
    pub at: Timestamp,
    /// Where the connection came from.
    pub address: IpAddr,
    /// The pod with that address, as `NAMESPACE/NAME`, if one was found.
    pub pod: Option<String>,
    /// The host name that the client asked for; empty if it named none, or sent something that is no DNS name.
    pub server_name: String,
    /// What etcd says about the handshake.
    pub error: String,
}

impl Rejection {
    /// Those in a member's log, which has a time before each line. `shown` removes what may not be printed.
    ///
    /// Left out are this tool's own handshakes, which come through the loopback interface, and connections that
    /// end before any handshake, as those of a load balancer's health check do.
    pub fn in_log(member: &str, log: &str, shown: impl Fn(&str) -> String) -> Vec<Rejection> {
        let rejection = |line: &str| {
            let (at, entry) = line.split_once(' ')?;
            let entry: Value = serde_json::from_str(entry).ok()?;
            let address = entry["remote-addr"].as_str()?.parse::<SocketAddr>().ok()?.ip();
            let is_own = ["127.0.0.1", "::1"].contains(&address.to_string().as_str());
            let error = entry["error"].as_str().filter(|error| error.contains("tls: ") && !is_own)?;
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
                error: inert(&shown(error)),
            })
        };
        let lines = log.lines().filter(|line| line.contains("rejected connection on client endpoint"));
        lines.filter_map(rejection).collect()
    }
}

/// Any client can send any text as the server name, even without a certificate.
fn is_host_name(name: &str) -> bool {
    name.len() <= 253 && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
}
