//! Validates the externally issued certificates in `[tls.existing]`. With an unsuitable certificate, etcd exits
//! at startup or rejects every connection.

use std::collections::BTreeSet;

use super::Comparison;
use crate::{
    desired::{Desired, NewDefault, ORDINALS},
    plan::{
        Blocked, Code, Command, Warning, WarningCode,
        model::context::PlanContext,
        trust::certificates::{days_left, days_until, end},
    },
    value::{
        access::ROOT,
        certificate::{Facts, Side, Usage},
        message::message,
        object::ObjectKey,
    },
    world::rules::certificates::{Flaw, require_complete},
};

/// Renewal is overdue if a certificate expires within this many days and is in the last quarter of its lifetime.
const RENEWAL_OVERDUE_DAYS: i64 = 14;

impl Comparison {
    pub(super) fn check_existing_certificates(&mut self, context: PlanContext<'_>) {
        let names = &context.desired.names;
        self.warnings.extend(open_peer_port_warning(context.desired));
        self.warnings.extend(shared_ca_warning(context));
        for (key, provided) in names.provided() {
            let is_this_secret = |mounted: ObjectKey| mounted == key;
            let sides: Vec<Side> =
                Side::BOTH.into_iter().filter(|side| is_this_secret(names.mounted(*side))).collect();
            let [ca, certificate, private] = &provided.keys;
            match require_usable_secret(context, &key, &sides) {
                Ok(warnings) => self.warnings.extend(warnings),
                Err(Unusable { reason, help }) => {
                    let trust = provided.trust.as_ref().map_or(ca.clone(), ToString::to_string);
                    let help = help.unwrap_or_else(|| {
                        format!(
                            "the Secret needs the keys `{certificate}` and `{private}`, and the CA \
                            certificates must be in `{trust}`"
                        )
                    });
                    let reason = format!("`{key}` cannot be used: {reason}");
                    self.blocked.push(
                        Blocked::because(Code::ExistingCertificate, reason, help)
                            .with_stack_key("tls.existing"),
                    );
                }
            }
        }
    }
}

/// Why a Secret cannot be used.
struct Unusable {
    reason: String,
    /// Advice for the user. `None` selects the default advice, which lists the keys that the Secret needs.
    help: Option<String>,
}

fn unusable<T>(reason: impl Into<String>, help: impl Into<String>) -> Result<T, Unusable> {
    Err(Unusable { reason: reason.into(), help: Some(help.into()) })
}

/// Validates a Secret, and returns any warnings if it is usable. `sides` says whether members mount it for
/// client connections, peer connections, both or neither.
fn require_usable_secret(
    context: PlanContext<'_>,
    key: &ObjectKey,
    sides: &[Side],
) -> Result<Vec<Warning>, Unusable> {
    let Some(secret) = context.observed.live.secrets.get(key) else {
        return unusable(
            Flaw::Missing.to_string(),
            "create it, or name another Secret under `[tls.existing]`",
        );
    };
    let facts = require_complete(secret).map_err(|flaw| Unusable { reason: flaw.to_string(), help: None })?;
    let left = days_left(facts, context.now);
    let signers = secret.trusts.iter().filter(|ca| facts.signed_by.as_ref() == Some(&ca.key_sha256));
    let signer_left = signers.map(|ca| days_until(ca.not_after, context.now)).max().unwrap_or(left);
    if left < 0 {
        return unusable(format!("the certificate {}", end(left)), "renew it");
    }
    if signer_left < 0 {
        let help = "renew the CA, then add the new CA certificate to the trusted CA bundle. If you use \
            cert-manager, finish by renewing this Secret's certificate";
        return unusable(format!("its CA {}", end(signer_left)), help);
    }
    require_suitable_usage(context, key, facts, sides)?;
    require_member_hostnames(context, facts, sides)?;
    let mut warnings = Vec::new();
    if sides.contains(&Side::Client)
        && let Some(host) = uncovered_advertised_host(context, facts)
    {
        warnings.push(WarningCode::AdvertisedHostNotInCertificate.warning(format!(
            "the certificate in `{key}` is not valid for {host}, so clients that use \
             `service.advertised_address` will reject it: add that host to the certificate's SANs"
        )));
    }
    if signer_left < left.min(RENEWAL_OVERDUE_DAYS) {
        warnings.push(
            WarningCode::CaExpiresBeforeCertificate
                .warning(format!("the CA of `{key}` {}, before the certificate does", end(signer_left))),
        );
    }
    if left < RENEWAL_OVERDUE_DAYS
        && facts.not_after.duration_since(context.now) * 3 < context.now.duration_since(facts.not_before)
    {
        warnings.push(
            WarningCode::CertificateNotRenewed
                .warning(format!("the certificate in `{key}` {}, and has not been renewed", end(left))),
        );
    }
    Ok(warnings)
}

/// Fails if the certificate's extended key usage or common name does not suit how members or this tool use it.
fn require_suitable_usage(
    context: PlanContext<'_>,
    key: &ObjectKey,
    facts: &Facts,
    sides: &[Side],
) -> Result<(), Unusable> {
    let is_ours = *key == context.desired.names.operator_secret();
    match facts.usage {
        usage if sides.contains(&Side::Peer) && usage != Usage::ServerAndClient => unusable(
            "members act as both TLS servers and TLS clients, but the certificate does not allow both uses",
            "issue it with the usages `server auth` and `client auth`",
        ),
        Usage::Server if is_ours && context.desired.checks_certificates() => unusable(
            "this tool connects to etcd with the certificate, but the certificate does not allow client \
             authentication",
            "add the usage `client auth`, or name a client certificate in `operator_secret`",
        ),
        Usage::Client if sides.contains(&Side::Client) => unusable(
            "members present the certificate to clients, but the certificate does not allow server authentication",
            "add the usage `server auth`",
        ),
        _ if is_ours && facts.subject != ROOT && uses_auth(context) => unusable(
            format!(
                "the certificate's common name must be `{ROOT}`, because auth is enabled and this tool \
                 logs in with the certificate"
            ),
            format!("issue a client certificate for `{ROOT}`, and name its Secret in `operator_secret`"),
        ),
        _ => Ok(()),
    }
}

fn require_member_hostnames(context: PlanContext<'_>, facts: &Facts, sides: &[Side]) -> Result<(), Unusable> {
    let missing = missing_member_hostnames(context, facts, sides);
    if missing.is_empty() {
        return Ok(());
    }
    let service = context.desired.names.client_service().name;
    let namespace = &context.desired.names.namespace;
    let client_hint = sides.contains(&Side::Client).then(|| {
        format!(
            ". Also include {service}.{namespace}.svc for clients, and 127.0.0.1 for the `connect` \
            command"
        )
    });
    unusable(
        format!("the certificate lacks {} of the members' names", missing.len()),
        format!(
            "add them to the certificate: dnsNames: [{}]{}",
            missing.join(", "),
            client_hint.unwrap_or_default()
        ),
    )
}

/// Warns if anyone with a certificate from the peer CA can pose as a member.
fn open_peer_port_warning(desired: &Desired) -> Option<Warning> {
    let provided = desired.stack.tls.existing.peer.as_ref()?;
    let advice = match desired.waiting.contains(&NewDefault::PeerNames) {
        true => message!("run {restart}", restart = Command::restart()),
        false if desired.stack.version.is_before_3_5() => "add a `[network]` section".into(),
        false => format!(
            "set `peer-cert-allowed-hostname = \"{}\"` under `[etcd.extra_args]` once all members use that Secret",
            desired.names.host(0)
        )
        .into(),
    };
    (desired.accepts_any_peer_from_external_ca() && desired.stack.network.is_none()).then(|| {
        WarningCode::OpenPeerPort.warning(message!(
            "the peer port accepts every certificate from the CA of `Secret/{secret}`. If that CA also \
             issues certificates to other workloads, those workloads can pose as members. To prevent that, \
             {advice}",
            secret = provided.secret,
            advice
        ))
    })
}

/// Warns if the peer port accepts client certificates. That port does not enforce auth.
fn shared_ca_warning(context: PlanContext<'_>) -> Option<Warning> {
    let PlanContext { desired, observed, .. } = context;
    let [client, peer] = Side::BOTH.map(|side| observed.live.secrets.get(&desired.names.mounted(side)));
    let client = &client?.trusts;
    let peer = &peer?.trusts;
    let is_shared = client.iter().any(|ca| peer.iter().any(|other| other.key_sha256 == ca.key_sha256));
    let is_open = desired.accepts_any_peer_from_external_ca() && desired.stack.network.is_none();
    (is_shared && is_open && uses_auth(context)).then(|| {
        WarningCode::SharedCa
            .warning("clients and members share a CA, so a client can pose as a member and bypass auth")
    })
}

/// Returns true if the stack file enables auth, or an earlier run enabled it.
fn uses_auth(context: PlanContext<'_>) -> bool {
    let journal = context.observed.live.journal.found();
    context.desired.stack.auth.as_ref().is_some_and(|auth| auth.enabled)
        || journal.is_some_and(|journal| journal.auth.enabled)
}

/// Returns the members' host names that the certificate lacks. A wildcard is enough for clients. Peers would
/// need reverse DNS to match a wildcard, so a peer certificate must list each name.
fn missing_member_hostnames(context: PlanContext<'_>, facts: &Facts, sides: &[Side]) -> Vec<String> {
    let names = &context.desired.names;
    let members = usize::from(context.desired.stack.members).min(ORDINALS);
    let is_named = |host: &String| {
        // Allow a wildcard in an adopted cluster, because its members already use the certificate for peer
        // connections.
        let allows_wildcard = !sides.contains(&Side::Peer) || !names.inherited.is_nothing();
        facts.dns_names.contains(host) || (allows_wildcard && facts.covers_host(host))
    };
    let hosts = sides.iter().flat_map(|side| (0..members).map(move |ordinal| names.host_for(*side, ordinal)));
    Vec::from_iter(hosts.filter(|host| !is_named(host)).collect::<BTreeSet<_>>())
}

/// Returns the advertised host if the certificate is not valid for it.
fn uncovered_advertised_host<'a>(context: PlanContext<'a>, facts: &Facts) -> Option<&'a str> {
    let advertised = context.desired.stack.service.advertised.as_ref()?;
    let host = &advertised.host;
    let is_covered = match advertised.ip_address() {
        Some(address) => facts.ip_addresses.contains(&address),
        None => facts.covers_host(host),
    };
    (context.desired.uses_tls() && !is_covered).then_some(host)
}
