//! Finds TLS problems from the certificates and from handshakes made through port-forwards.

use jiff::Timestamp;

use super::MemberStatus;
use crate::{
    desired::Desired,
    plan::Outlived,
    report::path::{Seen, StageFailure},
    value::certificate::Side,
    world::{
        observed::{Live, Observed},
        roster::{MemberFacts, Roster},
    },
};

const INVALID_CA_PROBLEM: &str = "refuses new connections: the CA that it has loaded is not valid, or did \
     not issue the certificates in use. etcd must restart to load a new CA";

/// Adds the TLS handshake results to each member, and marks members that refuse connections as unhealthy.
pub fn add_handshakes(
    members: &mut [MemberStatus],
    observed: &Observed,
    roster: &Roster<'_>,
    outlived: &Outlived,
) {
    for member in members {
        member.tls = observed.handshakes.get(&member.name).cloned().unwrap_or_default();
        let Some(facts) =
            members_refusing_certificate(roster, outlived).find(|facts| facts.name == member.name)
        else {
            continue;
        };
        member.healthy = Some(false);
        if member.problem.is_none() {
            member.problem = Some(INVALID_CA_PROBLEM.to_owned());
        } else if facts.certain_cause().is_none() {
            member.cause = Some(format!("it {INVALID_CA_PROBLEM}"));
        }
    }
}

/// Lists any members that must restart soon to load a new CA.
pub fn restart_note(roster: &Roster<'_>, outlived: &Outlived) -> Option<String> {
    let soon = roster.members().filter(|member| outlived.soon.contains(&member.ordinal));
    let names = Vec::from_iter(soon.map(|member| member.name.as_str())).join(", ");
    (!names.is_empty())
        .then(|| format!("{names} must restart soon: the loaded CA is expiring or being replaced"))
}

/// Returns the known TLS failures that affect clients.
pub fn failures(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    outlived: &Outlived,
    now: Timestamp,
) -> Vec<StageFailure> {
    let missing_name = missing_service_name_failure(desired, &observed.live, now);
    missing_name.into_iter().chain(rejected_certificate_failure(observed, roster, outlived, now)).collect()
}

fn members_refusing_certificate<'a, 'r>(
    roster: &'a Roster<'r>,
    outlived: &'a Outlived,
) -> impl Iterator<Item = &'a MemberFacts<'r>> {
    roster.members().filter(|member| outlived.refusing.contains(&member.ordinal))
}

/// Reports members that rejected a valid admin certificate.
fn rejected_certificate_failure(
    observed: &Observed,
    roster: &Roster<'_>,
    outlived: &Outlived,
    now: Timestamp,
) -> Option<StageFailure> {
    let refusals = members_refusing_certificate(roster, outlived).filter_map(|member| {
        let handshake = observed.handshakes.get(&member.name)?.get(&Side::Client)?;
        handshake.refused.map(|_| (member.name.as_str(), handshake))
    });
    let (names, handshakes): (Vec<&str>, Vec<_>) = refusals.unzip();
    let accepted = handshakes.first()?.accepts.as_deref().unwrap_or_default().join(", ");
    let refuse = if names.len() == 1 { "refuses" } else { "refuse" };
    Some(StageFailure::new(
        format!("{} {refuse} the stack's admin certificate", names.join(", ")),
        Seen::new(
            format!("a handshake with {}", names[0]),
            now,
            format!("the CAs that it accepts are [{accepted}]"),
        ),
    ))
}

/// Reports a server certificate that lacks the client Service's DNS name. The certificate is only checked if the stack
/// manages it and it has not expired.
fn missing_service_name_failure(desired: &Desired, live: &Live, now: Timestamp) -> Option<StageFailure> {
    let names = &desired.names;
    let secret = names.server_secret();
    let host = format!("{}.{}.svc", names.client_service().name, names.namespace);
    if !desired.has(&secret) {
        return None;
    }
    let facts = live.secrets.get(&secret)?.readable_certificate()?;
    (facts.not_after > now && !facts.dns_names.contains(&host)).then(|| {
        let dns_names = Vec::from_iter(facts.dns_names.iter().map(String::as_str)).join(", ");
        StageFailure::new(
            format!(
                "the certificate in `{secret}` is not valid for {host}, so clients that connect to that \
                 address reject the certificate"
            ),
            Seen::new(format!("Secret {}", secret.name), now, format!("its names are [{dns_names}]")),
        )
    })
}
