//! Replaces an authority by one with another key, and cuts off nobody.
//!
//! Members load authorities only when they start, and so do most clients. So first everybody
//! trusts both, then everybody gets a certificate that the next one signed, and only then
//! the old one goes. Secrets and TLS handshakes show how far that has got:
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
//! Among themselves, members are clients and servers at once: nobody else has to restart.

use std::collections::BTreeMap;

use crate::{
    desired::{Desired, SecretRequest},
    plan::{
        Blocked, Code, Command, Intent, IssueReason,
        model::{facts::certificate_in, given::Given},
    },
    value::{
        certificate::{Authority, Facts, Request, Side},
        object::ObjectKey,
        shell::backquoted,
    },
    world::observed::{Intended, Live},
};

/// How far a side has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rotation {
    /// Every Secret holds both authorities.
    Trusted,
    /// Clients, or peers, have certificates of the next one.
    Given,
    /// Members present such certificates.
    Presented,
}

/// Which sides are being rotated, once the certificates that are due have been issued.
pub fn rotations(given: Given<'_>, issues: &BTreeMap<ObjectKey, IssueReason>) -> BTreeMap<Side, Rotation> {
    let rotation = |side| Some((side, rotation(given, issues, side)?));
    Side::BOTH.into_iter().filter_map(rotation).collect()
}

fn rotation(given: Given<'_>, issues: &BTreeMap<ObjectKey, IssueReason>, side: Side) -> Option<Rotation> {
    let Given { desired, observed, .. } = given;
    let (authority, live) = (desired.names.authority(side), &observed.live);
    let Some(next) = next(live, &authority) else {
        return matches!(issues.get(&authority), Some(IssueReason::Rotation(_))).then_some(Rotation::Trusted);
    };
    let has_it = |secret: &SecretRequest| is_signed_by(live, &secret.object.key, next);
    let (members, mut clients) = leaves(desired, side);
    let presents_it = |pod: &crate::world::observed::Pod| {
        let said = observed.handshakes.get(&pod.name).and_then(|said| said.get(&side));
        pod.plain.contains(&side) || said.is_some_and(|said| said.issuer.as_ref() == Some(&next.name))
    };
    let mut pods = live.pods.found().into_iter().flatten();
    if !clients.all(has_it) {
        return Some(Rotation::Trusted);
    }
    let is_presented = members.is_some_and(has_it) && pods.all(presents_it);
    Some(if is_presented { Rotation::Presented } else { Rotation::Given })
}

/// The Secret that members present on a side, and those of clients.
pub fn leaves(
    desired: &Desired,
    side: Side,
) -> (Option<&SecretRequest>, impl Iterator<Item = &SecretRequest>) {
    let (authority, mounted) = (desired.names.authority(side), desired.names.mounted(side));
    let clients = desired
        .secrets
        .iter()
        .filter(move |secret| secret.authority.as_ref() == Some(&authority) && secret.object.key != mounted);
    (desired.secrets.iter().find(|secret| secret.object.key == desired.names.mounted(side)), clients)
}

/// The authority that is about to replace the one in this Secret.
pub fn next<'a>(live: &'a Live, authority: &ObjectKey) -> Option<&'a Authority> {
    live.secrets.get(authority)?.next.as_ref()
}

/// Whether the certificate in a Secret was signed by this authority.
pub fn is_signed_by(live: &Live, key: &ObjectKey, authority: &Authority) -> bool {
    certificate_in(live, key).is_some_and(|facts| facts.signed_by.as_ref() == Some(&authority.key_sha256))
}

/// The name of the authority that replaces this one. It must be another, because members
/// only say the names of those that they have loaded.
pub fn successor(wanted: &Request, present: &Facts) -> String {
    let number = match present.subject.strip_prefix(&wanted.subject) {
        Some(number) => number.trim().parse().unwrap_or(1) + 1,
        None => return wanted.subject.clone(),
    };
    format!("{} {number}", wanted.subject)
}

/// Whether this authority is to be replaced, and its successor does not exist yet.
pub fn is_due(live: &Live, rotate: &BTreeMap<Side, String>, authority: &ObjectKey) -> bool {
    let asked = |facts: &Facts| rotate.values().any(|key| *key == facts.key_sha256);
    certificate_in(live, authority).is_some_and(asked) && next(live, authority).is_none()
}

/// Whether the present client authority is the one that was to be retired.
pub fn retires(desired: &Desired, live: &Live, intended: &Intended) -> bool {
    certificate_in(live, &desired.names.authority(Side::Client))
        .is_some_and(|present| intended.retire.as_ref() == Some(&present.key_sha256))
}

/// Resolves the requests to the keys that go.
pub fn resolve(desired: &Desired, live: &Live, intent: &Intent, intended: &mut Intended) -> Vec<Blocked> {
    let names = &desired.names;
    let mut blocked = Vec::new();
    for side in &intent.rotate {
        let key = names.authority(*side);
        match certificate_in(live, &key) {
            Some(_) if *side == Side::Client && names.imported().is_some() => blocked.push(Blocked::because(
                Code::NoAuthority,
                format!("`{key}` is a copy of the CA that `[tls.ca]` names"),
                "replace the CA there, and apply without `--rotate-ca client`",
            )),
            Some(facts) => drop(intended.rotate.entry(*side).or_insert_with(|| facts.key_sha256.clone())),
            None => blocked.push(Blocked::because(
                Code::NoAuthority,
                format!("`{key}` holds no CA that could be replaced"),
                "leave out `--rotate-ca`: before the first apply there is none, and with `[tls.existing]` another \
                 program keeps it",
            )),
        }
    }
    if intent.retire && intended.retire.is_none() {
        let key = names.client_authority();
        let (present, next) = (certificate_in(live, &key), next(live, &key));
        let given = |next: &&Authority| {
            leaves(desired, Side::Client).1.all(|secret| is_signed_by(live, &secret.object.key, next))
        };
        match (present, next.filter(given)) {
            (Some(present), Some(_)) => intended.retire = Some(present.key_sha256.clone()),
            _ if next.is_some() => blocked.push(Blocked::because(
                Code::ClientsHaveNotMoved,
                "`--retire-ca client` would cut off clients: not all of them have a certificate \
                 from the new CA yet",
                "apply the stack without it, restart the clients, and then retire the old CA",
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

/// Warns that asking again creates no further authority, so nothing of the next one is revoked.
pub fn already_begun(desired: &Desired, live: &Live, intended: &Intended) -> Option<String> {
    let next = next(live, &desired.names.client_authority())?;
    intended.rotate.contains_key(&Side::Client).then(|| {
        format!(
            "a rotation to `{0}` is already in progress, so no other CA is created. To replace `{0}` \
             too, finish with `--retire-ca client`, then rotate again",
            next.name
        )
    })
}

/// What people have to do before the client authority can go.
pub fn clients_to_move(desired: &Desired, live: &Live) -> Option<String> {
    let key = desired.names.client_authority();
    let old = certificate_in(live, &key)?;
    Some(format!(
        "clients may still need the CA {}: restart {}, and then run {}",
        backquoted(&old.subject),
        every_client(desired),
        Command::apply(Intent { retire: true, ..Intent::default() })
    ))
}

/// The clients, by the Secrets that the stack has for them.
pub fn every_client(desired: &Desired) -> String {
    let secrets = leaves(desired, Side::Client).1.filter(|secret| {
        // Only this tool uses it.
        secret.object.key != desired.names.operator_secret()
    });
    let secrets: Vec<String> = secrets.map(|secret| format!("`{}`", secret.object.key)).collect();
    if secrets.is_empty() {
        return "every client".to_owned();
    }
    format!("every client, such as those that use {}", secrets.join(", "))
}
