//! Advice for intact members that are blocked by their environment.
//!
//! The causes are certificate trust mismatches, expired external certificates, finalizers and admission checks.
//! `apply` cannot fix these, so the user has to.
//!
//! For example, the pod of `orders-2` was deleted while an admission webhook is down, and the API server refuses
//! the new pod. The advice is to fix what refuses the pod, and not to replace the member, whose data is intact.

use super::{Advice, Remedy, blocker_help, edits};
use crate::{
    plan::{
        Code, Plan,
        model::{context::PlanContext, facts::certificate_in},
        trust::mismatch,
    },
    value::{member::quorum, message::message, object::ObjectKey, quantity::join_with_and},
    world::rules::certificates::TrustMismatch,
};

/// Advises fixing a trust mismatch that prevents this tool from connecting and so hides all other faults. Either
/// the user-provided certificates do not match, or the stack's CA did not issue the members' certificates. Returns
/// `None` if etcd could be queried, or if neither case applies.
pub fn fix_trust_mismatch(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
    plain_plan: &Plan,
) -> Option<Advice> {
    if roster.etcd_state.is_some() {
        return None;
    }
    if let Some(mismatch) = mismatch::find_trust_mismatch(desired, observed) {
        let what =
            message!("{mismatch}, so this tool cannot connect: {help}", mismatch, help = TrustMismatch::HELP);
        return Some(Remedy::ByHand { what }.into());
    }
    let reason = plain_plan.blocked.iter().find(|reason| reason.is(Code::CaReplaced))?;
    Some(blocker_help(reason).into())
}

/// Returns the advice of `renew_external_certificates`, but only if the peer certificate is among the expired ones.
pub fn renew_external_peer_certificate(context: PlanContext<'_>) -> Option<Remedy> {
    let names = &context.desired.names;
    let key = names.peer_secret();
    if names.provided().contains_key(&key) && has_expired(context, &key) {
        renew_external_certificates(context)
    } else {
        None
    }
}

fn has_expired(PlanContext { observed, now, .. }: PlanContext<'_>, key: &ObjectKey) -> bool {
    certificate_in(&observed.live, key).is_some_and(|facts| facts.not_after <= now)
}

/// Advises renewing the expired certificates of `[tls.existing]`, whose Secrets this tool never writes.
///
/// A certificate is only checked during a handshake, so peers stay connected until one of them restarts.
pub fn renew_external_certificates(
    context @ PlanContext { desired, roster, .. }: PlanContext<'_>,
) -> Option<Remedy> {
    let mut expired = desired.names.provided();
    expired.retain(|key, _| has_expired(context, key));
    let mut secrets: Vec<String> =
        expired.values().map(|provided| format!("in Secret {}", provided.secret)).collect();
    secrets.dedup();
    if secrets.is_empty() {
        return None;
    }
    let mut what =
        format!("renew the expired certificate {}, with the program that issued it", join_with_and(&secrets));
    let serving = roster.members().filter(|member| member.seems_to_serve());
    let serving: Vec<&str> = serving.map(|member| member.name.as_str()).collect();
    let seems_to_have_quorum = roster.has_quorum()
        || roster.etcd_state.is_none() && serving.len() >= quorum(usize::from(desired.stack.members));
    if expired.contains_key(&desired.names.peer_secret()) && seems_to_have_quorum && serving.len() > 1 {
        what += &format!(
            ". Until then, do not restart {}: only their existing connections keep the quorum",
            serving.join(" or ")
        );
    }
    Some(Remedy::ByHand { what: what.into() })
}

/// Advises removing a finalizer that holds an unresponsive member's pod or a removed member's PVC.
pub fn remove_blocking_finalizer(PlanContext { desired, roster, .. }: PlanContext<'_>) -> Option<Advice> {
    let hold = roster.members().find_map(|member| member.finalizers_to_remove(roster.has_quorum()))?;
    let step = Remedy::Kubectl {
        arguments: hold.removal_arguments(&desired.names.namespace),
        purpose: "removes the finalizer".into(),
    };
    let check =
        message!("check whether the controller that owns the finalizer is temporarily down: {hold}", hold);
    Some(Advice::conditional(check, "that controller will never remove the finalizer", step))
}

/// Advises fixing whatever makes the API server refuse a member's pod. If someone else has edited the pod template, the
/// advice is to undo that edit first.
///
/// Returns `None` if no pod is refused. Also returns `None` if the plain plan changes the StatefulSet, because that
/// change might be the fix.
pub fn fix_refused_pod(
    context @ PlanContext { desired, roster, .. }: PlanContext<'_>,
    plain_plan: &Plan,
) -> Option<Advice> {
    let is_changed = plain_plan.changes.iter().any(|change| change.key == desired.names.stateful_set());
    let name = &roster.members().find(|member| member.is_pod_rejected())?.name;
    let what = message!(
        "fix the error that makes the API server reject the pod of {name}. The StatefulSet controller \
         keeps retrying, with exponential backoff",
        name
    );
    edits::revert_template_edits(context, plain_plan)
        .or((!is_changed).then(|| Remedy::ByHand { what }.into()))
}
