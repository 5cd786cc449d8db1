//! Takes over the certificates that the client CA has signed outside this install.
//!
//! They are in the record beside the backups, and in the Secret that `[tls.ca]` names if another stack has used that CA.
//! Without them, a later removal could not revoke the certificate that an application has kept.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{client_ca, describe_clients, owner_of};
use crate::{
    desired::Desired,
    plan::{Action, Step, trust::recovery},
    value::{certificate::Serial, quantity::count, revocation::ClientCertificate},
    world::observed::{Live, SecretFacts},
};

/// Returns the inherited certificates that the CA's Secret does not record, or does not record as revoked.
pub(super) fn certificates(desired: &Desired, live: &Live) -> Vec<ClientCertificate> {
    let cas = recovery::signing_cas(desired, live);
    let stored =
        live.records.iter().flat_map(|records| records.all()).flat_map(|record| &record.certificates);
    // The other stack's remaining clients are none of this stack's business.
    let imported = imported_certificates(desired, live)
        .filter(|certificate| certificate.is_revoked || owner_of(certificate, desired).is_some());
    let mut inherited: BTreeMap<&Serial, ClientCertificate> = BTreeMap::new();
    for certificate in
        stored.chain(imported).filter(|certificate| cas.contains(certificate.signed_by.as_str()))
    {
        inherited.entry(&certificate.serial).or_insert_with(|| certificate.clone()).is_revoked |=
            certificate.is_revoked;
    }
    let record = client_ca(desired, live).and_then(SecretFacts::client_record);
    for recorded in record.into_iter().flat_map(|record| &record.certificates) {
        if recorded.is_revoked || inherited.get(&recorded.serial).is_some_and(|other| !other.is_revoked) {
            inherited.remove(&recorded.serial);
        }
    }
    inherited.into_values().collect()
}

/// Returns the certificates that are recorded in the Secret that `[tls.ca]` names.
pub(super) fn imported_certificates<'a>(
    desired: &Desired,
    live: &'a Live,
) -> impl Iterator<Item = &'a ClientCertificate> + use<'a> {
    let source = desired.names.imported().and_then(|key| live.secrets.get(&key));
    source.and_then(SecretFacts::client_record).into_iter().flat_map(|record| &record.certificates)
}

/// Returns the step that records the inherited certificates, apart from those that the plan revokes anyway.
pub(super) fn step(
    desired: &Desired,
    live: &Live,
    due: &[ClientCertificate],
    now: Timestamp,
) -> Option<Step> {
    let mut certificates = certificates(desired, live);
    certificates.retain(|certificate| {
        (certificate.is_revoked || certificate.not_after > now)
            && due.binary_search_by_key(&&certificate.serial, |due| &due.serial).is_err()
    });
    if certificates.is_empty() {
        return None;
    }
    let mut title = format!("record {} that the CA has signed", count(certificates.len(), "certificate"));
    let revoked = Vec::from_iter(certificates.iter().filter(|certificate| certificate.is_revoked));
    if !revoked.is_empty() {
        title += &format!(", and keep refusing the revoked ones of {}", describe_clients(revoked));
    }
    Some(Step::new(title, vec![Action::RecordCertificates { certificates }]))
}
