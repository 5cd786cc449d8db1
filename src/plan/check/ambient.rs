//! Warns if `network.policy` would cut off members in Istio's ambient mode, whose traffic arrives through a tunnel.
//! <https://istio.io/latest/docs/ambient/usage/networkpolicy/>

use std::net::Ipv4Addr;

use crate::{
    desired::Desired,
    plan::{Warning, WarningCode},
    world::{
        observed::Live,
        rules::policies::{Client, admits_address_to_metrics, is_client_blocked, isolates},
    },
};

/// The label that sets Istio's mode on a namespace or a pod. A pod's label takes precedence.
const MODE: &str = "istio.io/dataplane-mode";
const TUNNEL_PORT: u16 = 15008;
/// The address that Istio gives to the kubelet's probes.
const PROBE_SOURCE: Ipv4Addr = Ipv4Addr::new(169, 254, 7, 127);

/// Returns true if the members have our NetworkPolicy, and labels put them in ambient mode.
pub fn has_policy_in_ambient_mode(desired: &Desired, live: &Live) -> bool {
    let namespace = live.object(&desired.namespace.key).unwrap_or(&desired.namespace);
    desired.network_policy.is_some() && desired.pod.label(MODE).or(namespace.label(MODE)) == Some("ambient")
}

/// Returns a warning if the tunnel is closed, or else if the kubelet's probes are blocked.
pub fn warning(desired: &Desired, live: &Live) -> Option<Warning> {
    if !has_policy_in_ambient_mode(desired, live) {
        return None;
    }
    tunnel_warning(desired, live).or_else(|| probe_warning(desired, live))
}

/// Warns unless our policy or another one is known to let the probes reach the metrics port.
fn probe_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let ours = desired.network_policy.as_ref()?;
    let port = desired.names.ports.metrics;
    let labels = &desired.pod.body["metadata"]["labels"];
    let all = live.network.policies.found().into_iter().flatten();
    let others = all.filter(|policy| policy["metadata"]["name"] != ours.key.name);
    let is_open = others.chain([&ours.body]).any(|policy| {
        isolates(policy, "Ingress", labels) && admits_address_to_metrics(policy, port, PROBE_SOURCE)
    });
    (!is_open).then(|| {
        WarningCode::AmbientProbesBlocked.warning(format!(
            "the members are in Istio's ambient mode, so the kubelet's probes come from {PROBE_SOURCE}, \
             but `network.allow_metrics` does not allow that address. Add `{{ ipBlock.cidr = \
             \"{PROBE_SOURCE}/32\" }}` to that list, or the members may never become Ready"
        ))
    })
}

/// Warns unless another policy is known to open the tunnel's port between the members.
fn tunnel_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let labels = &desired.pod.body["metadata"]["labels"];
    let member = Client { namespace: &desired.names.namespace, namespace_labels: None, labels: Some(labels) };
    let mut policies = live.network.policies.found().into_iter().flatten();
    let is_open = policies.any(|policy| {
        isolates(policy, "Ingress", labels) && !is_client_blocked(&[policy], TUNNEL_PORT, member)
    });
    (!is_open).then(|| {
        WarningCode::AmbientTunnelBlocked.warning(format!(
            "the members are in Istio's ambient mode, so mesh traffic from peers and clients arrives on \
             port {TUNNEL_PORT}, but `network.policy` does not allow that port. Set `\"{MODE}\" = \
             \"none\"` under `[pod.labels]`, or add a NetworkPolicy that allows port {TUNNEL_PORT}. That \
             port is a tunnel, so allowing it exposes all of the members' ports"
        ))
    })
}
