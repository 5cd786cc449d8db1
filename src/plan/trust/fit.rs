//! Whether this tool's certificate and that of the members fit together. Another program may renew each at
//! its own time.

use crate::{
    desired::Desired,
    plan::{Blocked, Code, model::given::Given},
    world::{
        observed::Observed,
        roster::Roster,
        rules::certificates::{self, Misfit},
    },
};

/// Why they do not, if the Secrets prove it, or members that serve cannot be asked.
pub fn misfit(desired: &Desired, observed: &Observed) -> Option<Misfit> {
    let names = &desired.names;
    let (server, operator) = (names.server_secret(), names.operator_secret());
    // A plan issues the stack's own certificates again.
    (desired.uses_tls() && names.provided().contains_key(&server)).then_some(())?;
    // A Secret without a certificate has a reason of its own.
    let held = |key| Some((key, observed.live.secrets.get(key).filter(|held| held.certificate.is_some())?));
    let misfit = certificates::misfit(held(&server)?, held(&operator)?, desired.checks_certificates())?;
    (misfit.is_certain || Roster::of(names, observed).serves_unseen()).then_some(misfit)
}

/// The same as a reason to do nothing at all, if no member answers.
pub fn locked_out(Given { desired, observed, roster, .. }: Given<'_>) -> Option<Blocked> {
    if roster.reading.is_some() {
        return None;
    }
    let misfit = misfit(desired, observed)?;
    let reason = format!("this tool cannot connect to the members: {misfit}");
    Some(Blocked::because(Code::ExistingCertificate, reason, Misfit::HELP).about("tls.existing"))
}
