//! Tests the detection of trust mismatches between two Secrets, and when such a mismatch is certain.

use super::*;
use crate::{quickstart, value::certificate::Ca};

/// Builds a Secret that trusts the CAs in `trusts`. Its certificate is issued by `issuer`, and chains up to the first
/// trusted CA.
fn secret(issuer: &str, trusts: &[&str]) -> (ObjectKey, SecretFacts) {
    let (key, mut held) = quickstart::observed().live.secrets.pop_last().unwrap();
    let facts = held.certificate.as_mut().unwrap().as_mut().unwrap();
    (facts.issuer, facts.signed_by) = (issuer.to_owned(), Some(trusts[0].to_owned()));
    let ca = |name: &&str| Ca {
        name: (*name).to_owned(),
        key_sha256: (*name).to_owned(),
        sha256: String::new(),
        not_before: Timestamp::MIN,
        not_after: Timestamp::MAX,
    };
    held.trusts = trusts.iter().map(ca).collect();
    (key, held)
}

#[test]
fn trust_mismatch_is_certain_only_if_no_certificate_chain_can_link_the_secrets() {
    let is_certain = |server: (ObjectKey, SecretFacts), operator: (ObjectKey, SecretFacts)| {
        find_trust_mismatch((&server.0, &server.1), (&operator.0, &operator.1), Verification::Mutual)
            .map(|mismatch| mismatch.is_certain)
    };
    assert_eq!(is_certain(secret("a", &["a"]), secret("a", &["a"])), None);
    assert_eq!(is_certain(secret("a", &["a"]), secret("b", &["b"])), Some(true));
    assert_eq!(is_certain(secret("a", &["a", "root"]), secret("b", &["b", "root"])), Some(false));
    assert_eq!(is_certain(secret("between", &["a"]), secret("b", &["b"])), Some(false));
    assert_eq!(is_certain(secret("a", &["a"]), secret("between", &["b"])), Some(false));
}
