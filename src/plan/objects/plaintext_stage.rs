//! Takes an adopted cluster from self-signed peer certificates (`--peer-auto-tls`) to mutual TLS, in two plans.
//!
//! A member with mutual TLS and a member with a self-signed certificate cannot connect in either direction. Both can
//! dial a member that listens without TLS, so every member first restarts that way:
//!
//! ```text
//! self-signed  ── first plan ──>  plaintext  ── second plan ──>  mutual TLS
//! ```
//!
//! The pods show which stage is due, so nothing is recorded. The second plan is an ordinary change of `tls.peer.mode`.

use crate::{
    desired::{self, Desired, parse_applied_stack},
    plan::{Warning, WarningCode},
    stack::PeerTls,
    value::certificate::Side,
    world::observed::{Live, Pod},
};

/// Returns true if the stack file asks for peer TLS, but a member still has a self-signed certificate.
pub(super) fn is_due(desired: &Desired, live: &Live) -> bool {
    is_adopted_with_peer_tls(desired) && pods(live).any(|pod| pod.has_self_signed_peers)
}

/// Returns the desired state of the first plan.
pub(super) fn without_peer_tls(desired: &Desired) -> Desired {
    let mut stack = desired.stack.clone();
    stack.tls.peers = PeerTls::Off;
    desired::desired(&stack)
}

/// Announces the plaintext stage in the first plan.
pub fn warning(desired: &Desired) -> Option<Warning> {
    desired.postpones_peer_tls.then(|| {
        WarningCode::PlaintextPeerStage.warning(
            "the members cannot go directly from self-signed peer certificates to mutual TLS, so this plan \
             restarts them without peer TLS. Their traffic is unencrypted until the next `apply`, which \
             restarts them with mutual TLS and finishes the adoption",
        )
    })
}

/// Describes an adoption that has begun, but has yet to give every member the peer TLS that was applied.
pub fn describe_unfinished_adoption(desired: &Desired, live: &Live) -> Option<String> {
    if !is_adopted_with_peer_tls(desired) {
        return None;
    }
    let lacks_mutual_tls = |pod: &&Pod| pod.has_self_signed_peers || pod.plain.contains(&Side::Peer);
    let names = Vec::from_iter(pods(live).filter(lacks_mutual_tls).map(|pod| pod.name.as_str()));
    if names.is_empty() {
        return None;
    }
    // If the last run had peer TLS off, that adoption is over, and the user has since edited the file.
    let applied = parse_applied_stack(&live.journal.found()?.run.as_ref()?.stack)?;
    (applied.tls.peers == PeerTls::Mutual).then(|| {
        format!(
            "the adoption is unfinished: traffic between members may be unencrypted until `apply` has \
             restarted {} with mutual TLS",
            names.join(", ")
        )
    })
}

fn is_adopted_with_peer_tls(desired: &Desired) -> bool {
    !desired.names.inherited.is_nothing() && (desired.names.peer_tls || desired.postpones_peer_tls)
}

fn pods(live: &Live) -> impl Iterator<Item = &Pod> {
    live.pods.found().into_iter().flatten()
}
