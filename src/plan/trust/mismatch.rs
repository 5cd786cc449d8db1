//! Checks that this tool and the members trust each other's certificates. Externally issued certificates can
//! stop matching, because they may be renewed at different times.

use crate::{
    desired::Desired,
    plan::{Blocked, Code, model::context::PlanContext},
    world::{
        observed::Observed,
        roster::Roster,
        rules::certificates::{self, TrustMismatch, Verification},
    },
};

/// Returns the trust mismatch between this tool's certificate and the members' certificate, if any. An unconfirmed
/// mismatch is only returned if the members appear to serve clients but this tool cannot query them.
pub fn find_trust_mismatch(desired: &Desired, observed: &Observed) -> Option<TrustMismatch> {
    let names = &desired.names;
    let server = names.server_secret();
    let operator = names.operator_secret();
    // Only externally issued certificates matter here. The plan reissues the stack's own certificates.
    if !desired.uses_tls() || !names.provided().contains_key(&server) {
        return None;
    }
    // A Secret without a certificate is reported separately.
    let held = |key| Some((key, observed.live.secrets.get(key).filter(|held| held.certificate.is_some())?));
    let verification =
        if desired.checks_certificates() { Verification::Mutual } else { Verification::ServerOnly };
    let mismatch = certificates::find_trust_mismatch(held(&server)?, held(&operator)?, verification)?;
    (mismatch.is_certain || Roster::of(names, observed).serves_unseen()).then_some(mismatch)
}

/// Returns a reason to block the plan if no member responds and a certificate trust mismatch explains why.
pub fn trust_mismatch_blocker(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
) -> Option<Blocked> {
    if roster.etcd_state.is_some() {
        return None;
    }
    let mismatch = find_trust_mismatch(desired, observed)?;
    let reason = format!("this tool cannot connect to the members: {mismatch}");
    Some(
        Blocked::because(Code::ExistingCertificate, reason, TrustMismatch::HELP)
            .with_stack_key("tls.existing"),
    )
}
