//! Finds the leaf certificates that the guard can renew unattended, without changing their CA.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::certificates::{CertificateChecker, Verdict, days_left};
use crate::{
    desired::{Desired, SecretRequest},
    plan::model::facts::certificate_in,
    value::{certificate::Facts, object::ObjectKey, repair::Repair},
    world::observed::{
        Live,
        guard::{Counted, DAY},
    },
};

/// Returns the certificates that expire within `tls.validity.renew_before_days`, including externally issued ones.
pub fn expiring_certificates<'a>(
    desired: &Desired,
    live: &'a Live,
    now: Timestamp,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Facts)> {
    let before = i64::from(desired.stack.tls.renew_before_days);
    let all = live.secrets.keys().filter_map(|key| Some((key, certificate_in(live, key)?)));
    all.filter(move |(_, facts)| days_left(facts, now) < before)
}

/// Returns the expiring leaf certificates that the guard should renew now. A certificate is renewed at most
/// once a day, and only if the new certificate would expire later.
pub fn leaves_to_renew<'a>(
    desired: &Desired,
    live: &'a Live,
    now: Timestamp,
) -> BTreeMap<&'a ObjectKey, &'a Facts> {
    let checker = CertificateChecker { desired, live, rotate: &BTreeMap::new(), bootstrapped: true, now };
    let would_extend_validity = |secret: &SecretRequest, leaf: &Facts| {
        let ca = secret.ca.as_ref().and_then(|key| certificate_in(live, key));
        ca.is_some_and(|ca| ca.not_after > leaf.not_after.max(now))
            && matches!(checker.judge(secret), Verdict::Issue(_))
    };
    let is_due = |(key, leaf): &(&ObjectKey, &Facts)| {
        let secret = desired.secret(key);
        secret.is_some_and(|secret| would_extend_validity(secret, leaf)) && !was_renewed(live, key, leaf, now)
    };
    expiring_certificates(desired, live, now).filter(is_due).collect()
}

/// Returns true if the guard has already replaced this Secret's certificate in the last day.
pub fn was_renewed(live: &Live, key: &ObjectKey, leaf: &Facts, now: Timestamp) -> bool {
    let is_renewal = |entry: &Counted| {
        entry.repair == Repair::Certificates && entry.subject == key.name && entry.identity != leaf.sha256
    };
    live.journal.found().is_some_and(|journal| journal.guard.repairs_within(DAY, now).any(is_renewal))
}
