//! Requires consent before a plan opens a port that only the stack's NetworkPolicy protects.
//!
//! For example, a stack has `tls.client.mode = "off"` and `network.allow_clients`. A revert removes `[network]`, which
//! would let every pod read and write every key. The plan needs `--allow-delete Safeguard/network-policy`. With the
//! default TLS settings, the members check certificates on both ports, and nothing is needed.

use std::collections::BTreeSet;

use crate::{
    desired::{Desired, accepted_clients},
    plan::{
        Action, Draft,
        model::{facts::live_port, safeguards::GivenUp},
    },
    value::{certificate::Shows, safeguard::Safeguard},
    world::{observed::Live, rules::policies::admits_everyone},
};

/// Adds a cost and a warning if the plan deletes or changes the NetworkPolicy, and that opens an unprotected port.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live) {
    let key = desired.names.network_policy();
    let Some(policy) = live.object(&key) else { return };
    if plan.resolved_intent.end.is_some() {
        return;
    }
    let changes_policy = |action: &Action| match action {
        Action::Apply { object, .. } => object.key == key,
        Action::Delete { key: deleted, .. } => *deleted == key,
        _ => false,
    };
    let Some(step) = plan.first_step_with(changes_policy) else { return };
    let mut opened = Vec::new();
    for (name, port) in unprotected_ports(desired) {
        let old_port = live_port(desired, live, name).and_then(|old| old.try_into().ok()).unwrap_or(port);
        let will_be_open =
            desired.network_policy.as_ref().is_none_or(|wanted| admits_everyone(&wanted.body, port, name));
        if will_be_open && !admits_everyone(&policy.body, old_port, name) {
            opened.push(format!("the {name} port"));
        }
    }
    if opened.is_empty() {
        return;
    }
    let message = format!(
        "`{key}` will no longer restrict {}, and the members' TLS settings do not keep other workloads out. To \
         keep the restriction, restore `[network]` in the stack file",
        opened.join(" or ")
    );
    plan.give_up(GivenUp {
        safeguard: Safeguard::NetworkPolicy,
        step: Some(step),
        needs_consent: true,
        message: message.into(),
    });
}

/// Returns the name and number of each port that accepts connections without a certificate meant for this stack.
fn unprotected_ports(desired: &Desired) -> Vec<(&'static str, u16)> {
    let names = &desired.names;
    let mut ports = Vec::new();
    if accepted_clients(&desired.stateful_set) != Some(BTreeSet::from([Shows::Certificate])) {
        ports.push(("client", names.ports.client));
    }
    if !names.peer_tls || desired.accepts_any_peer_from_external_ca() {
        ports.push(("peer", names.ports.peer));
    }
    ports
}
