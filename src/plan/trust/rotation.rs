//! Rotates a CA to a new key without locking out any client or member.
//!
//! Members and most clients load CAs only at startup. A rotation therefore makes everyone trust both CAs, then
//! issues certificates from the new CA, and finally removes the old CA. The current stage is derived from the
//! Secrets and from TLS handshakes:
//!
//! ```text
//!             trusted      presented by      presented by
//!                          clients or peers  members
//! Trusted     old, next    old               old            members restart to load both
//! Given       old, next    next              old            clients restart in their own time
//! Presented   old, next    next              next
//!             next         next              next           members restart to unload the old one
//! ```
//!
//! Rotating the peer CA needs no client restarts, because only members use that CA.

use std::collections::BTreeMap;

use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Blocked, Code, Command, Intent, IssueReason, Warning, WarningCode,
        model::{context::PlanContext, facts::certificate_in},
    },
    value::{
        certificate::{Ca, Facts, Request, Side},
        message::message,
        object::ObjectKey,
    },
    world::observed::{Live, ResolvedIntent},
};

/// The stage that a rotation of the client or peer CA has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rotation {
    /// Every Secret holds both the old and the new CA.
    Trusted,
    /// Clients or peers have certificates from the new CA.
    Given,
    /// Members present certificates from the new CA.
    Presented,
}

/// Returns the stage of each CA rotation that will be in progress once the certificates in `issues` are issued.
pub fn rotations(
    context: PlanContext<'_>,
    issues: &BTreeMap<ObjectKey, IssueReason>,
) -> BTreeMap<Side, Rotation> {
    let rotation = |side| Some((side, rotation_stage(context, issues, side)?));
    Side::BOTH.into_iter().filter_map(rotation).collect()
}

fn rotation_stage(
    context: PlanContext<'_>,
    issues: &BTreeMap<ObjectKey, IssueReason>,
    side: Side,
) -> Option<Rotation> {
    let PlanContext { desired, observed, .. } = context;
    let ca = desired.names.ca(side);
    let live = &observed.live;
    let Some(next) = incoming_ca(live, &ca) else {
        return matches!(issues.get(&ca), Some(IssueReason::Rotation(_))).then_some(Rotation::Trusted);
    };
    let has_new_certificate = |secret: &SecretRequest| is_signed_by(live, &secret.object.key, next);
    let (members, mut clients) = leaves(desired, side);
    let presents_new_certificate = |pod: &crate::world::observed::Pod| {
        let handshake = observed.handshakes.get(&pod.name).and_then(|handshake| handshake.get(&side));
        pod.plain.contains(&side)
            || handshake.is_some_and(|handshake| handshake.issuer.as_ref() == Some(&next.name))
    };
    let mut pods = live.pods.found().into_iter().flatten();
    if !clients.all(has_new_certificate) {
        return Some(Rotation::Trusted);
    }
    let is_presented = members.is_some_and(has_new_certificate) && pods.all(presents_new_certificate);
    Some(if is_presented { Rotation::Presented } else { Rotation::Given })
}

/// Returns the leaf Secrets of the client or peer CA: first the Secret that members mount, then the clients' Secrets.
pub fn leaves(
    desired: &Desired,
    side: Side,
) -> (Option<&SecretRequest>, impl Iterator<Item = &SecretRequest>) {
    let ca = desired.names.ca(side);
    let mounted = desired.names.mounted(side);
    let clients = desired
        .secrets
        .iter()
        .filter(move |secret| secret.ca.as_ref() == Some(&ca) && secret.object.key != mounted);
    (desired.secret(&desired.names.mounted(side)), clients)
}

/// Returns the new CA that is stored in a CA's Secret during a rotation.
pub fn incoming_ca<'a>(live: &'a Live, ca: &ObjectKey) -> Option<&'a Ca> {
    live.secrets.get(ca)?.next.as_ref()
}

/// Returns true if the given CA signed the certificate in the Secret `key`.
pub fn is_signed_by(live: &Live, key: &ObjectKey, ca: &Ca) -> bool {
    certificate_in(live, key).is_some_and(|facts| facts.signed_by.as_ref() == Some(&ca.key_sha256))
}

/// Chooses the name of the new CA, for example "ca 2" after "ca". The names must differ, because a TLS
/// handshake identifies a member's loaded CAs only by name.
pub fn next_ca_name(wanted: &Request, current: &Facts) -> String {
    let number = match current.subject.strip_prefix(&wanted.subject) {
        Some(number) => number.trim().parse().unwrap_or(1) + 1,
        None => return wanted.subject.clone(),
    };
    format!("{} {number}", wanted.subject)
}

/// Returns true if a rotation of this CA was requested and the new CA has not been created yet.
pub fn is_due(live: &Live, rotate: &BTreeMap<Side, String>, ca: &ObjectKey) -> bool {
    let asked = |facts: &Facts| rotate.values().any(|key| *key == facts.key_sha256);
    certificate_in(live, ca).is_some_and(asked) && incoming_ca(live, ca).is_none()
}

/// Returns true if `--retire-ca` was requested for the client CA that is still in use.
pub fn is_retiring_client_ca(desired: &Desired, live: &Live, resolved_intent: &ResolvedIntent) -> bool {
    certificate_in(live, &desired.names.ca(Side::Client))
        .is_some_and(|current| resolved_intent.retire.as_ref() == Some(&current.key_sha256))
}

/// Resolves `--rotate-ca` and `--retire-ca` to the key hashes of the affected CAs, and stores those in
/// `resolved_intent`. Returns a reason to block the plan for each request that cannot be met.
pub fn resolve(
    desired: &Desired,
    live: &Live,
    intent: &Intent,
    resolved_intent: &mut ResolvedIntent,
) -> Vec<Blocked> {
    let names = &desired.names;
    let mut blocked = Vec::new();
    for side in &intent.rotate {
        let key = names.ca(*side);
        match certificate_in(live, &key) {
            Some(_) if *side == Side::Client && names.imported().is_some() => blocked.push(Blocked::because(
                Code::NoCa,
                format!("`{key}` is a copy of the CA that `[tls.ca]` names"),
                "replace the CA in the source Secret, and apply without `--rotate-ca client`",
            )),
            Some(facts) => {
                resolved_intent.rotate.entry(*side).or_insert_with(|| facts.key_sha256.clone());
            }
            None => blocked.push(Blocked::because(
                Code::NoCa,
                format!("`{key}` holds no CA that could be replaced"),
                "leave out `--rotate-ca`. A new stack has no CA until its first apply. If the stack uses \
                 `[tls.existing]`, rotate the CA with the tool that manages it",
            )),
        }
    }
    if intent.retire && resolved_intent.retire.is_none() {
        let key = names.client_ca();
        let current = certificate_in(live, &key);
        let next = incoming_ca(live, &key);
        let signed_all_clients = |next: &&Ca| {
            leaves(desired, Side::Client).1.all(|secret| is_signed_by(live, &secret.object.key, next))
        };
        match (current, next.filter(signed_all_clients)) {
            (Some(current), Some(_)) => resolved_intent.retire = Some(current.key_sha256.clone()),
            _ if next.is_some() => blocked.push(Blocked::because(
                Code::ClientsHaveNotMoved,
                "`--retire-ca client` would cut off clients: not all of them have a certificate \
                 from the new CA yet",
                "apply the stack without `--retire-ca`, restart the clients, and then retire the old CA",
            )),
            _ => blocked.push(Blocked::because(
                Code::NothingToRetire,
                "`--retire-ca client` has nothing to retire: there is only one client CA",
                "leave it out; `--rotate-ca client` replaces the CA",
            )),
        }
    }
    blocked
}

/// Warns that repeating `--rotate-ca client` during a rotation does not create a third CA. Certificates from
/// the new CA therefore stay valid.
pub fn rotation_in_progress_warning(
    desired: &Desired,
    live: &Live,
    resolved_intent: &ResolvedIntent,
) -> Option<Warning> {
    let next = incoming_ca(live, &desired.names.client_ca())?;
    resolved_intent.rotate.contains_key(&Side::Client).then(|| {
        WarningCode::CaRotationInProgress.warning(format!(
            "a rotation to `{0}` is already in progress, so no other CA is created. To replace `{0}` \
             too, finish with `--retire-ca client`, then rotate again",
            next.name
        ))
    })
}

/// Tells the user which clients to restart before retiring the old client CA.
pub fn describe_clients_to_restart(desired: &Desired, live: &Live) -> Option<Warning> {
    let key = desired.names.client_ca();
    let old = certificate_in(live, &key)?;
    Some(WarningCode::OldCaStillTrusted.warning(message!(
        "clients may still need the CA `{ca}`: restart {clients}, and then run {retire}",
        ca = old.subject,
        clients = describe_clients(desired),
        retire = Command::apply(Intent { retire: true, ..Intent::default() })
    )))
}

/// Returns the phrase "every client" for a message, with the stack's client Secrets as examples.
pub fn describe_clients(desired: &Desired) -> String {
    let secrets = leaves(desired, Side::Client).1.filter(|secret| {
        // Only this tool uses the operator Secret.
        secret.object.key != desired.names.operator_secret()
    });
    let secrets: Vec<String> = secrets.map(|secret| format!("`{}`", secret.object.key)).collect();
    if secrets.is_empty() {
        return "every client".to_owned();
    }
    format!("every client, such as those that use {}", secrets.join(", "))
}
