//! Decides which client certificates are revoked, and whether the members can enforce that.
//!
//! For example, `api` is removed from `[[tls.users]]` after its certificate was renewed once. The plan then:
//!
//! 1. marks both certificates as revoked in the client CA's Secret;
//! 2. writes the revocation list, and only then the pod template that uses the list;
//! 3. restarts the members, which closes the open connections;
//! 4. deletes the client's Secret.
//!
//! Each step follows from what the earlier steps have stored, so a run can be killed between any two of them.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::recovery;
use crate::{
    desired::{Desired, revocation as list},
    plan::{Action, Step, model::facts::certificate_in},
    stack::User,
    value::{
        binding::secret_copy_key_from_annotation,
        certificate::{Facts, Serial},
        object::{Kind, Object, ObjectKey},
        quantity::count,
        revocation::ClientCertificate,
    },
    world::observed::{Live, Lookup, SecretFacts},
};

pub mod consent;
pub mod findings;
mod inherited;

/// Adds the revocation list to the desired state, unless the stack has nothing to enforce.
pub fn add_list(desired: &mut Desired, live: &Live) {
    if desired.revocation_list.is_some()
        || !desired.checks_certificates()
        || list::has_own_list(&desired.stack)
    {
        return;
    }
    let serials = all_serials(desired, live);
    // A list that could not be read is not absent. Keeping it makes the plan report the failed read.
    let is_unread = matches!(live.objects.get(&desired.names.revocation_list()), Some(Lookup::Failed(_)));
    if !serials.is_empty() || is_unread {
        list::add_list(desired, &serials);
    }
}

/// The steps that write the record in the client CA's Secret.
#[derive(Default)]
pub struct Steps {
    /// Revokes the certificates of clients that move to another namespace. Once such a client has its new certificate,
    /// nothing shows that it has moved.
    pub before_issuing: Option<Step>,
    /// The other steps, which need the CA to exist.
    pub after_issuing: Vec<Step>,
}

/// Returns the steps that record inherited certificates and new revocations.
pub fn steps(desired: &Desired, live: &Live, now: Timestamp) -> Steps {
    if is_record_immutable(desired, live) {
        return Steps::default();
    }
    let due = due(desired, live);
    let recording = inherited::step(desired, live, &due, now);
    let has_moved = |certificate: &ClientCertificate| {
        owner_of(certificate, desired).is_some_and(|user| moves(user, &certificate.secret, desired, live))
    };
    let (moved, others) = due.into_iter().partition(has_moved);
    Steps {
        before_issuing: revoking_step(moved),
        after_issuing: recording.into_iter().chain(revoking_step(others)).collect(),
    }
}

fn revoking_step(certificates: Vec<ClientCertificate>) -> Option<Step> {
    let title =
        format!("revoke {} of {}", count(certificates.len(), "certificate"), describe_clients(&certificates));
    (!certificates.is_empty()).then(|| Step::new(title, vec![Action::RevokeCertificates { certificates }]))
}

/// Whether this Secret holds the certificate of a client that moves to another namespace.
pub fn is_secret_of_moving_client(key: &ObjectKey, desired: &Desired, live: &Live) -> bool {
    desired
        .stack
        .tls
        .users
        .iter()
        .any(|user| user.secret == key.name && moves(user, &key.name, desired, live))
}

/// Whether the certificate in the Secret `secret` was given to another namespace than the one that `user` now names.
fn moves(user: &User, secret: &str, desired: &Desired, live: &Live) -> bool {
    let original = ObjectKey::new(Kind::Secret, &desired.names.namespace, secret);
    let given = live.object(&original).and_then(secret_copy_key_from_annotation);
    given.is_some_and(|given| given.namespace != user.mounted.as_ref().unwrap_or(&original).namespace)
}

/// Whether an earlier run has revoked this certificate.
pub fn is_revoked(desired: &Desired, live: &Live, certificate: &Facts) -> bool {
    certificate.serial.as_ref().is_some_and(|serial| revoked_serials(desired, live).contains(serial))
}

/// Whether the members may refuse this tool, or fail to start, until their revocation list is rebuilt.
pub fn is_list_broken(desired: &Desired, live: &Live) -> bool {
    is_list_altered(desired, live) || is_list_missing(desired, live)
}

/// Whether the members use a revocation list that someone else has changed.
fn is_list_altered(desired: &Desired, live: &Live) -> bool {
    is_list_in_use(desired, live) && live_list(desired, live).is_some_and(|found| !list::is_intact(found))
}

/// Whether the members' pod template mounts a revocation list that does not exist.
fn is_list_missing(desired: &Desired, live: &Live) -> bool {
    is_list_in_use(desired, live)
        && live.objects.get(&desired.names.revocation_list()).is_some_and(Lookup::is_absent)
}

/// Returns the certificates that this plan revokes: those that no client in the stack file is meant to have, and those
/// that are revoked in the Secret that `[tls.ca]` names.
fn due(desired: &Desired, live: &Live) -> Vec<ClientCertificate> {
    let cas = recovery::signing_cas(desired, live);
    let revoked = revoked_serials(desired, live);
    // Someone may have copied this tool's own certificate into another Secret.
    let own = certificate_in(live, &desired.names.operator_secret()).and_then(|facts| facts.serial.as_ref());
    let is_wanted = |certificate: &ClientCertificate| {
        let owner = owner_of(certificate, desired);
        !certificate.is_revoked && owner.is_some_and(|user| !moves(user, &certificate.secret, desired, live))
    };
    let is_due = |certificate: &ClientCertificate| {
        cas.contains(certificate.signed_by.as_str())
            && !revoked.contains(&certificate.serial)
            && own != Some(&certificate.serial)
            && !is_wanted(certificate)
    };
    let due = known_certificates(desired, live).filter(is_due);
    let mut due =
        Vec::from_iter(due.map(|certificate| ClientCertificate { is_revoked: true, ..certificate }));
    due.sort();
    due.dedup_by(|first, second| first.serial == second.serial);
    due
}

/// Returns the certificates in the CA's record, the inherited ones, and those in the stack's Secrets that an earlier
/// release did not record.
fn known_certificates<'a>(
    desired: &'a Desired,
    live: &'a Live,
) -> impl Iterator<Item = ClientCertificate> + 'a {
    let ca = client_ca(desired, live);
    let recorded =
        ca.and_then(SecretFacts::client_record).into_iter().flat_map(|record| &record.certificates);
    let inherited = inherited::certificates(desired, live);
    let secrets = live.objects.keys().filter(|key| desired.names.is_application_secret(key));
    let unrecorded =
        secrets.filter_map(move |key| ca?.unrecorded_client(live.object(key)?, certificate_in(live, key)?));
    recorded.cloned().chain(inherited).chain(unrecorded)
}

/// Returns the client in the stack file that a certificate was issued to.
fn owner_of<'a>(certificate: &ClientCertificate, desired: &'a Desired) -> Option<&'a User> {
    desired.stack.tls.users.iter().find(|user| belongs_to(certificate, user))
}

/// A client is identified by its common name, so giving it another Secret revokes nothing. The certificate of a client
/// that logs in with a password has no name.
fn belongs_to(certificate: &ClientCertificate, user: &User) -> bool {
    match user.common_name() {
        Some(name) => certificate.common_name == name,
        None => certificate.common_name.is_empty() && certificate.secret == user.secret,
    }
}

/// Returns the serial numbers that are revoked once this plan is applied.
fn all_serials(desired: &Desired, live: &Live) -> BTreeSet<Serial> {
    let new = due(desired, live).into_iter().map(|certificate| certificate.serial);
    revoked_serials(desired, live).into_iter().chain(new).collect()
}

/// Returns the serial numbers that earlier runs have revoked.
///
/// Every source counts, so that the list never shrinks. For example, the CA's Secret forgets revocations if it is restored
/// from an older export, and is gone once `[tls.existing]` hands the same CA over to another issuer.
pub fn revoked_serials(desired: &Desired, live: &Live) -> BTreeSet<Serial> {
    let recorded = recorded_revocations(desired, live).map(|certificate| &certificate.serial);
    let in_journal = live.journal.found().into_iter().flat_map(|journal| &journal.access.revoked);
    let all = recorded.chain(in_journal).chain(recovery::revoked_serials(desired, live));
    all.cloned().chain(live_list(desired, live).into_iter().flat_map(list::serials_in)).collect()
}

fn recorded_revocations<'a>(
    desired: &Desired,
    live: &'a Live,
) -> impl Iterator<Item = &'a ClientCertificate> + use<'a> {
    client_ca(desired, live)
        .and_then(SecretFacts::client_record)
        .into_iter()
        .flat_map(|record| record.revoked())
}

fn is_record_immutable(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.client_ca()).is_some_and(|secret| secret.body["immutable"] == true)
}

fn client_ca<'a>(desired: &Desired, live: &'a Live) -> Option<&'a SecretFacts> {
    live.secrets.get(&desired.names.client_ca())
}

fn live_list<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Object> {
    live.object(&desired.names.revocation_list())
}

fn is_list_in_use(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.stateful_set()).is_some_and(list::is_enforced_by)
}

fn describe_clients<'a>(certificates: impl IntoIterator<Item = &'a ClientCertificate>) -> String {
    let names: BTreeSet<&str> = certificates.into_iter().map(ClientCertificate::client).collect();
    names.into_iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}
