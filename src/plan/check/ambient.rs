//! Warns if `network.policy` would cut off members in Istio's ambient mode, whose traffic arrives through a tunnel.
//! <https://istio.io/latest/docs/ambient/usage/networkpolicy/>

use crate::{
    desired::Desired,
    world::{
        observed::Live,
        rules::policies::{Client, is_client_blocked, isolates},
    },
};

/// The label that sets Istio's mode on a namespace or a pod. A pod's label takes precedence.
const MODE: &str = "istio.io/dataplane-mode";
const TUNNEL_PORT: u16 = 15008;

/// Returns true if the members have our NetworkPolicy, and labels put them in ambient mode.
pub fn has_policy_in_ambient_mode(desired: &Desired, live: &Live) -> bool {
    let namespace = live.object(&desired.namespace.key).unwrap_or(&desired.namespace);
    desired.network_policy.is_some() && desired.pod.label(MODE).or(namespace.label(MODE)) == Some("ambient")
}

/// Returns the warning, unless another policy is known to open the tunnel's port between the members.
pub fn warning(desired: &Desired, live: &Live) -> Option<String> {
    let labels = &desired.pod.body["metadata"]["labels"];
    let member = Client { namespace: &desired.names.namespace, namespace_labels: None, labels: Some(labels) };
    let mut policies = live.network.policies.found().into_iter().flatten();
    let is_open = policies.any(|policy| {
        isolates(policy, "Ingress", labels) && !is_client_blocked(&[policy], TUNNEL_PORT, member)
    });
    (has_policy_in_ambient_mode(desired, live) && !is_open).then(|| {
        format!(
            "the members are in Istio's ambient mode, so mesh traffic from peers and clients arrives on \
             port {TUNNEL_PORT}, but `network.policy` does not allow that port. Set `\"{MODE}\" = \
             \"none\"` under `[pod.labels]`, or add a NetworkPolicy that allows port {TUNNEL_PORT}. That \
             port is a tunnel, so allowing it exposes all of the members' ports"
        )
    })
}
