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

use crate::{
    desired::{Desired, revocation as list},
    plan::{Action, Step, model::facts::certificate_in},
    stack::User,
    value::{
        certificate::{Facts, Serial},
        object::Object,
        quantity::count,
        revocation::ClientCertificate,
    },
    world::observed::{Live, Lookup, SecretFacts},
};

pub mod findings;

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

/// Returns the step that records the new revocations, or `None` if there are none to record.
pub fn step(desired: &Desired, live: &Live) -> Option<Step> {
    let certificates = due(desired, live);
    if certificates.is_empty() || is_record_immutable(desired, live) {
        return None;
    }
    let title =
        format!("revoke {} of {}", count(certificates.len(), "certificate"), describe_clients(&certificates));
    Some(Step::new(title, vec![Action::RevokeCertificates { certificates }]))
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

/// Returns the certificates that this plan revokes: every known certificate of a client that is not in the stack file.
fn due(desired: &Desired, live: &Live) -> Vec<ClientCertificate> {
    let Some(ca) = client_ca(desired, live) else { return Vec::new() };
    let revoked = revoked_serials(desired, live);
    // Someone may have copied this tool's own certificate into another Secret.
    let own = certificate_in(live, &desired.names.operator_secret()).and_then(|facts| facts.serial.as_ref());
    let is_due = |certificate: &ClientCertificate| {
        ca.holds_ca(&certificate.signed_by)
            && !revoked.contains(&certificate.serial)
            && own != Some(&certificate.serial)
            && !desired.stack.tls.users.iter().any(|user| belongs_to(certificate, user))
    };
    let due = known_certificates(desired, live).filter(is_due);
    let sorted: BTreeSet<_> =
        due.map(|certificate| ClientCertificate { is_revoked: true, ..certificate }).collect();
    sorted.into_iter().collect()
}

/// Returns the certificates in the CA's record, and those in the stack's Secrets that an earlier release did not record.
fn known_certificates<'a>(
    desired: &'a Desired,
    live: &'a Live,
) -> impl Iterator<Item = ClientCertificate> + 'a {
    let ca = client_ca(desired, live);
    let recorded =
        ca.and_then(SecretFacts::client_record).into_iter().flat_map(|record| &record.certificates);
    let secrets = live.objects.keys().filter(|key| desired.names.is_application_secret(key));
    let unrecorded =
        secrets.filter_map(move |key| ca?.unrecorded_client(&key.name, certificate_in(live, key)?));
    recorded.cloned().chain(unrecorded)
}

/// A client is identified by its name, so moving it to another Secret revokes nothing. The certificate of a client that
/// logs in with a password has no name.
fn belongs_to(certificate: &ClientCertificate, user: &User) -> bool {
    match certificate.common_name.as_str() {
        "" => user.secret == certificate.secret,
        name => user.name == name,
    }
}

/// Returns the serial numbers that are revoked once this plan is applied.
fn all_serials(desired: &Desired, live: &Live) -> BTreeSet<Serial> {
    let new = due(desired, live).into_iter().map(|certificate| certificate.serial);
    revoked_serials(desired, live).into_iter().chain(new).collect()
}

/// Returns the serial numbers that earlier runs have revoked.
///
/// The list counts as well as the record, so that the list never shrinks. It outlives the record if the CA's Secret is
/// restored from an older export, or if `[tls.existing]` hands the same CA over to another issuer.
fn revoked_serials(desired: &Desired, live: &Live) -> BTreeSet<Serial> {
    let recorded = recorded_revocations(desired, live).map(|certificate| certificate.serial.clone());
    recorded.chain(live_list(desired, live).into_iter().flat_map(list::serials_in)).collect()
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
