//! Replaces a CA whose private key has been lost.
//!
//! A gradual rotation is impossible without the key. Instead, a new CA reissues all certificates at once, the
//! members restart together, and clients are rejected until they load their new certificates.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{
    certificates::{CertificateChecker, Verdict},
    rotation,
};
use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Blocked, Code, Intent, IssueReason, Warning, WarningCode,
        model::{context::PlanContext, facts::recorded_cluster},
    },
    value::{certificate::Side, object::ObjectKey},
    world::observed::{Live, ResolvedIntent},
};

/// Returns true if `--allow-new-certificates` overrides this reason for blocking the plan.
fn is_caused_by_lost_ca(reason: &Blocked) -> bool {
    reason.is(Code::CaLost) || reason.is(Code::CaReplaced)
}

/// Returns the sides (client, peer) whose CA is missing, or is not the CA that issued their certificates.
fn sides_with_lost_ca(desired: &Desired, live: &Live, now: Timestamp) -> BTreeSet<Side> {
    let checker = CertificateChecker { desired, live, rotate: &BTreeMap::new(), bootstrapped: true, now };
    let is_stuck = |secret: &&SecretRequest| matches!(checker.judge(secret), Verdict::Stop(reason) if is_caused_by_lost_ca(&reason));
    desired.secrets.iter().filter(is_stuck).filter_map(|secret| side_of_secret(desired, secret)).collect()
}

fn side_of_secret(desired: &Desired, secret: &SecretRequest) -> Option<Side> {
    let ca = secret.ca.as_ref().unwrap_or(&secret.object.key);
    Side::BOTH.into_iter().find(|side| desired.names.ca(*side) == *ca)
}

/// Resolves `--allow-new-certificates` to the sides whose CA is lost. The flag has no effect if no CA is lost.
pub fn resolve(
    desired: &Desired,
    live: &Live,
    intent: &Intent,
    resolved_intent: &mut ResolvedIntent,
    now: Timestamp,
) {
    let has_begun = live.journal.found().is_some_and(|journal| journal.bootstrap.is_some())
        || live.object(&desired.names.bootstrap()).is_some();
    if intent.allow_new_certificates && (has_begun || !matches!(recorded_cluster(desired, live), Ok(None))) {
        resolved_intent.reissue.extend(sides_with_lost_ca(desired, live, now));
    }
}

/// Returns true if the user has allowed reissuing this certificate from a CA that the members have not loaded.
pub fn may_reissue_from_new_ca(context: PlanContext<'_>, secret: &SecretRequest) -> bool {
    side_of_secret(context.desired, secret)
        .is_some_and(|side| context.resolved_intent.reissue.contains(&side))
}

/// Returns true if replacing a lost CA was allowed, but its certificates have not all been reissued yet.
pub fn is_pending(context: PlanContext<'_>) -> bool {
    let reissue = &context.resolved_intent.reissue;
    !reissue.is_empty()
        && !reissue.is_disjoint(&sides_with_lost_ca(context.desired, &context.observed.live, context.now))
}

/// Returns true if a lost client CA is being replaced, so members will reject this tool until they restart.
pub fn locks_us_out(resolved_intent: &ResolvedIntent) -> bool {
    resolved_intent.reissue.contains(&Side::Client)
}

/// Returns true if the plan generates a missing client CA.
pub fn creates_client_ca(desired: &Desired, issues: &BTreeMap<ObjectKey, IssueReason>) -> bool {
    is_client_ca_generated(desired) && issues.get(&desired.names.client_ca()) == Some(&IssueReason::Missing)
}

/// Returns true if this tool generates the client CA, as opposed to importing it or using external certificates.
pub fn is_client_ca_generated(desired: &Desired) -> bool {
    let key = desired.names.client_ca();
    desired.secrets.iter().any(|secret| secret.object.key == key && secret.copy_of.is_none())
}

/// Returns true if the plan issues certificates from a new CA that clients do not trust yet.
pub fn locks_clients_out(
    resolved_intent: &ResolvedIntent,
    issues: &BTreeMap<ObjectKey, IssueReason>,
) -> bool {
    locks_us_out(resolved_intent) && !issues.is_empty()
}

/// Returns the warning that existing clients need new certificates because the client CA is new.
pub fn new_client_ca_warning(desired: &Desired) -> Warning {
    WarningCode::NewClientCa.warning(format!(
        "clients need new certificates, because the CA in `{}` is new. Afterwards, give the new `ca.crt` \
         and certificate to {}. Clients cannot connect until you restart them with the new files",
        desired.names.client_ca(),
        rotation::describe_clients(desired)
    ))
}
