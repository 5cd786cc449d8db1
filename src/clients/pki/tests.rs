use std::{assert_matches, net::IpAddr};

use super::*;

const NOW: Timestamp = Timestamp::constant(1_795_000_000, 700_000_000);

fn request(subject: &str, usage: Usage, days: u32) -> Request {
    Request {
        subject: subject.to_owned(),
        usage,
        dns_names: Default::default(),
        ip_addresses: Default::default(),
        days,
        ends_with_ca: false,
    }
}

fn new_ca(subject: &str) -> Pair {
    self_signed_ca(&request(subject, Usage::Ca, 3650), NOW).unwrap()
}

/// Creates an intermediate CA signed by `root`.
fn intermediate_ca(root: &Pair, request: &Request) -> Pair {
    let key = new_key().unwrap();
    let (issuer, _) = load_issuer(root).unwrap();
    let mut params = certificate_params(request, &key, NOW, requested_expiry(request, NOW).unwrap()).unwrap();
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    Pair { certificate_pem: params.signed_by(&key, &issuer).unwrap().pem(), key_pem: key.serialize_pem() }
}

fn server_request() -> Request {
    Request {
        dns_names: ["localhost", "*.orders-peer.shop.svc"].map(str::to_owned).into(),
        ip_addresses: ["127.0.0.1", "::1"].map(|text| text.parse::<IpAddr>().unwrap()).into(),
        ..request("etcd-server", Usage::ServerAndClient, 365)
    }
}

fn facts_of(pair: &Pair, ca: Option<&Pair>) -> Result<Facts, Error> {
    facts(
        pair.certificate_pem.as_bytes(),
        Some(pair.key_pem.as_bytes()),
        ca.map(|pair| pair.certificate_pem.as_bytes()),
    )
}

fn serial_of(pair: &Pair) -> Vec<u8> {
    let der = facts::first_certificate(pair.certificate_pem.as_bytes()).unwrap();
    facts::parse(&der).unwrap().raw_serial().to_vec()
}

#[test]
fn an_issued_leaf_matches_its_request() {
    let ca = new_ca("orders-client-ca");
    let request = server_request();
    let got = facts_of(&leaf(&request, &ca, NOW).unwrap(), Some(&ca)).unwrap();
    let whole_second = Timestamp::from_second(NOW.as_second()).unwrap();
    let wanted = Facts {
        subject: request.subject,
        issuer: "orders-client-ca".to_owned(),
        usage: request.usage,
        dns_names: request.dns_names,
        ip_addresses: request.ip_addresses,
        not_before: whole_second - SignedDuration::from_hours(1),
        not_after: whole_second + SignedDuration::from_hours(365 * 24),
        sha256: got.sha256.clone(),
        key_sha256: got.key_sha256.clone(),
        key_matches: true,
        serial: got.serial.clone(),
        signed_by: Some(facts_of(&ca, None).unwrap().key_sha256),
    };
    assert_eq!(got, wanted);
    assert_eq!(got.sha256.len(), 64);
}

#[test]
fn a_new_ca_is_self_signed_and_can_only_sign_leaves() {
    let pair = new_ca("orders-peer-ca");
    let got = facts_of(&pair, None).unwrap();
    assert_eq!((got.usage, got.signed_by, got.key_matches), (Usage::Ca, Some(got.key_sha256), true));

    let der = facts::first_certificate(pair.certificate_pem.as_bytes()).unwrap();
    let certificate = facts::parse(&der).unwrap();
    let constraints = certificate.basic_constraints().unwrap().unwrap().value;
    assert_eq!((constraints.ca, constraints.path_len_constraint), (true, Some(0)));
    let usage = certificate.key_usage().unwrap().unwrap().value;
    assert_eq!(usage.to_string(), "Key Cert Sign, CRL Sign");
}

#[test]
fn a_client_leaf_is_for_clients_only() {
    let ca = new_ca("ca");
    let leaf = leaf(&request("root", Usage::Client, 30), &ca, NOW).unwrap();
    assert_eq!(facts_of(&leaf, Some(&ca)).unwrap().usage, Usage::Client);
}

#[test]
fn authority_key_identifiers_point_to_the_ca_key() {
    let ca = new_ca("ca");
    let leaf = leaf(&server_request(), &ca, NOW).unwrap();
    let identifiers = |pair: &Pair| {
        use x509_parser::extensions::ParsedExtension as E;
        let der = facts::first_certificate(pair.certificate_pem.as_bytes()).unwrap();
        let certificate = facts::parse(&der).unwrap();
        let mut own = None;
        let mut issuer = None;
        for extension in certificate.extensions() {
            match extension.parsed_extension() {
                E::SubjectKeyIdentifier(id) => own = Some(id.0.to_vec()),
                E::AuthorityKeyIdentifier(id) => issuer = id.key_identifier.as_ref().map(|id| id.0.to_vec()),
                _ => {}
            }
        }
        (own, issuer)
    };
    let (ca_own, ca_issuer) = identifiers(&ca);
    let (leaf_own, leaf_issuer) = identifiers(&leaf);
    assert!(ca_own.is_some() && leaf_own.is_some());
    assert_eq!(ca_issuer, ca_own);
    assert_eq!(leaf_issuer, ca_own);
}

#[test]
fn a_leaf_does_not_verify_against_another_ca_with_the_same_name() {
    let ours = new_ca("ca");
    let theirs = new_ca("ca");
    let leaf = leaf(&server_request(), &ours, NOW).unwrap();
    assert!(facts_of(&leaf, Some(&ours)).unwrap().signed_by.is_some());
    assert_eq!(facts_of(&leaf, Some(&theirs)).unwrap().signed_by, None);
    assert_eq!(facts_of(&leaf, None).unwrap().signed_by, None);
}

#[test]
fn a_leaf_verifies_if_any_ca_in_the_bundle_signed_it() {
    let old = new_ca("old");
    let new = new_ca("new");
    let leaf = leaf(&server_request(), &new, NOW).unwrap();
    let bundle = Pair { certificate_pem: old.certificate_pem + &new.certificate_pem, ..new };
    assert!(facts_of(&leaf, Some(&bundle)).unwrap().signed_by.is_some());
}

#[test]
fn a_leaf_cannot_sign_another() {
    let ca = new_ca("ca");
    let leaf = leaf(&server_request(), &ca, NOW).unwrap();
    assert_eq!(facts_of(&leaf, Some(&leaf)).unwrap().signed_by, None);
    assert_eq!(super::leaf(&server_request(), &leaf, NOW), Err(Error::NotCa));
}

#[test]
fn a_mismatched_private_key_is_detected() {
    let ca = new_ca("ca");
    let other = new_ca("other");
    let mixed = Pair { key_pem: other.key_pem, ..ca };
    assert!(!facts_of(&mixed, None).unwrap().key_matches);
    assert_eq!(leaf(&server_request(), &mixed, NOW), Err(Error::KeyMismatch));
}

#[test]
fn the_serial_changes_on_renewal_and_is_positive() {
    let ca = new_ca("ca");
    let serials: Vec<Vec<u8>> =
        (0..40).map(|_| serial_of(&leaf(&server_request(), &ca, NOW).unwrap())).collect();
    let distinct: std::collections::BTreeSet<_> = serials.iter().collect();
    assert_eq!(distinct.len(), 40);
    assert!(serials.iter().all(|serial| serial[0] & 0x80 == 0));
}

#[test]
fn a_leaf_never_outlives_its_ca() {
    let short = self_signed_ca(&request("ca", Usage::Ca, 10), NOW).unwrap();
    let leaf_of = |now| leaf(&server_request(), &short, now);
    let ends = facts_of(&short, None).unwrap().not_after;
    assert_eq!(facts_of(&leaf_of(NOW).unwrap(), None).unwrap().not_after, ends);
    assert_eq!(leaf_of(ends), Err(Error::CaExpired(ends)));
}

#[test]
fn an_expiry_after_the_year_9999_is_rejected() {
    let request = request("ca", Usage::Ca, u32::MAX);
    assert_eq!(self_signed_ca(&request, NOW), Err(Error::TooLong(u32::MAX)));
}

#[test]
fn issuing_a_ca_or_leaf_with_the_wrong_usage_fails() {
    let pair = new_ca("ca");
    assert_eq!(self_signed_ca(&server_request(), NOW), Err(Error::WrongUsage(Usage::ServerAndClient)));
    let wanted = Err(Error::WrongUsage(Usage::Ca));
    assert_eq!(leaf(&request("x", Usage::Ca, 1), &pair, NOW), wanted);
}

#[test]
fn imported_cas_can_sign_with_rsa_ecdsa_and_ed25519_keys() {
    for (name, certificate_pem, key_pem) in [
        ("imported RSA", include_str!("fixtures/rsa.crt"), include_str!("fixtures/rsa-pkcs1.key")),
        ("imported P-256", include_str!("fixtures/p256.crt"), include_str!("fixtures/p256-sec1.key")),
        ("imported P-384", include_str!("fixtures/p384.crt"), include_str!("fixtures/p384-sec1.key")),
        ("imported Ed25519", include_str!("fixtures/ed25519.crt"), include_str!("fixtures/ed25519.key")),
    ] {
        let imported = Pair { certificate_pem: certificate_pem.to_owned(), key_pem: key_pem.to_owned() };
        let got = facts_of(&leaf(&server_request(), &imported, NOW).unwrap(), Some(&imported)).unwrap();
        assert_eq!((got.issuer.as_str(), got.signed_by.is_some()), (name, true));
    }
}

#[test]
fn each_unreadable_input_has_its_own_error() {
    let pair = new_ca("ca");
    let certificate = pair.certificate_pem.as_bytes();
    let with_key = |key: &str| facts(certificate, Some(key.as_bytes()), None);
    assert_eq!(facts(b"hello", None, None), Err(Error::NoCertificate));
    assert_eq!(facts(certificate, None, Some(b"")), Err(Error::NoCertificate));
    assert_eq!(with_key(""), Err(Error::NoKey));
    assert_eq!(with_key(&pair.certificate_pem), Err(Error::NoKey));
    let encrypted = "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n";
    assert_eq!(with_key(encrypted), Err(Error::EncryptedKey));
    assert_matches!(with_key(include_str!("fixtures/p521-sec1.key")), Err(Error::NotKey(_)));
    let broken = b"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    assert_matches!(facts(broken, None, None), Err(Error::NotCertificate(_)));
    assert_matches!(with_key(&pair.key_pem.replace('M', "N")), Err(Error::NotKey(_)));
}

#[test]
fn a_key_never_reaches_debug_output() {
    let pair = new_ca("ca");
    let body = pair.key_pem.lines().nth(1).unwrap();
    let shown = format!("{pair:?}");
    assert!(shown.contains("BEGIN CERTIFICATE") && !shown.contains("PRIVATE") && !shown.contains(body));
}

/// Returns the raw bytes of the certificate's subject, issuer and public key.
fn identity_of(pair: &Pair) -> [Vec<u8>; 3] {
    let der = facts::first_certificate(pair.certificate_pem.as_bytes()).unwrap();
    let certificate = facts::parse(&der).unwrap();
    [certificate.subject().as_raw(), certificate.issuer().as_raw(), certificate.public_key().raw]
        .map(<[u8]>::to_vec)
}

#[test]
fn a_renewed_ca_keeps_its_key_subject_and_usage() {
    let imported = |certificate: &str, key: &str| Pair {
        certificate_pem: certificate.to_owned(),
        key_pem: key.to_owned(),
    };
    let later = NOW + SignedDuration::from_hours(24 * 3300);
    for old in [
        new_ca("orders-peer-ca"),
        imported(include_str!("fixtures/rsa.crt"), include_str!("fixtures/rsa-pkcs1.key")),
        imported(include_str!("fixtures/p256.crt"), include_str!("fixtures/p256-sec1.key")),
        imported(include_str!("fixtures/p384.crt"), include_str!("fixtures/p384-sec1.key")),
        imported(include_str!("fixtures/printable.crt"), include_str!("fixtures/p256-sec1.key")),
    ] {
        let days = request("another name", Usage::Ca, 7000);
        let new = renew(&old, &days, later).unwrap();
        assert_eq!((identity_of(&new), &new.key_pem), (identity_of(&old), &old.key_pem));
        assert_ne!(serial_of(&new), serial_of(&old));
        let was = facts_of(&old, None).unwrap();
        let is = facts_of(&new, None).unwrap();
        let whole_second = Timestamp::from_second(later.as_second()).unwrap();
        let wanted = Facts {
            not_before: whole_second - SignedDuration::from_hours(1),
            not_after: whole_second + SignedDuration::from_hours(24 * 7000),
            sha256: is.sha256.clone(),
            serial: is.serial.clone(),
            ..was
        };
        assert_eq!(is, wanted);
        // A leaf signed with either CA certificate verifies against the other.
        for (signs, trusts) in [(&old, &new), (&new, &old)] {
            let leaf = leaf(&server_request(), signs, NOW).unwrap();
            assert!(facts_of(&leaf, Some(trusts)).unwrap().signed_by.is_some());
        }
        // Retrying the renewal, as after a lost response, changes nothing.
        let soon = later + SignedDuration::from_mins(1);
        assert_eq!(renew(&new, &days, soon), Ok(new.clone()));
    }
}

#[test]
fn an_expired_or_not_yet_valid_ca_can_be_renewed() {
    let days = request("ca", Usage::Ca, 3650);
    let old = new_ca("ca");
    for now in [NOW - SignedDuration::from_hours(24 * 30), NOW + SignedDuration::from_hours(24 * 4000)] {
        let new = facts_of(&renew(&old, &days, now).unwrap(), None).unwrap();
        assert!(new.not_before < now && now < new.not_after, "{new:?}");
    }
}

#[test]
fn renewing_an_intermediate_ca_fails() {
    let request = request("below", Usage::Ca, 30);
    assert_eq!(renew(&intermediate_ca(&new_ca("root"), &request), &request, NOW), Err(Error::OfAnother));
}

fn credentials(pair: &Pair, ca_pem: String) -> Credentials {
    let Pair { certificate_pem, key_pem } = pair.clone();
    Credentials { ca_pem, certificate_pem, key_pem, next: None }
}

#[test]
fn trust_bundle_excludes_other_cas_and_expired_certificates() {
    let old = new_ca("ca");
    let root = new_ca("root");
    let day = SignedDuration::from_hours(24);
    let new = renew(&old, &request("ca", Usage::Ca, 3650), NOW + day * 3300).unwrap();
    let bundle = [&root, &new, &old].map(|pair| pair.certificate_pem.as_str()).concat();
    let trust_bundle = |now| trust_bundle(&credentials(&new, bundle.clone()), now).unwrap();
    assert_eq!(trust_bundle(NOW + day * 3301), [new.certificate_pem.as_str(), &old.certificate_pem].concat());
    assert_eq!(trust_bundle(NOW + day * 3651), new.certificate_pem);
}

#[test]
fn bundles_hold_the_old_and_new_ca_certificates_after_renewal() {
    let ca = request("ca", Usage::Ca, 3650);
    let later = NOW + SignedDuration::from_hours(24 * 3300);
    let issue = |request: &Request, signer| certify(request, signer, later).unwrap();

    let old = certify(&ca, Signer::Itself(None), NOW).unwrap().unwrap();
    assert_eq!(old.ca_pem, old.certificate_pem);

    let new = issue(&ca, Signer::Again(old.clone(), None)).unwrap();
    assert_eq!(new.ca_pem, [new.certificate_pem.as_str(), &old.certificate_pem].concat());
    assert_eq!(new.key_pem, old.key_pem);
    // Retrying the renewal, as after a lost response, changes nothing.
    assert!(issue(&ca, Signer::Again(new.clone(), None)).is_none());

    let leaf = issue(&server_request(), Signer::Ca(new.clone())).unwrap();
    assert_eq!(leaf.ca_pem, new.ca_pem);
    let [certificate, key, ca_pem] =
        [&leaf.certificate_pem, &leaf.key_pem, &old.certificate_pem].map(|pem| pem.as_bytes());
    let facts = facts(certificate, Some(key), Some(ca_pem)).unwrap();
    assert!(facts.key_matches && facts.signed_by.is_some());
}

#[test]
fn both_cas_are_trusted_until_the_rotation_finishes() {
    let ca = request("ca", Usage::Ca, 3650);
    let next = request("ca 2", Usage::Ca, 3650);
    let issue = |request: &Request, signer| certify(request, signer, NOW).unwrap();
    let signer = |leaf: &Credentials| {
        let [certificate, ca_pem] = [&leaf.certificate_pem, &leaf.ca_pem].map(|pem| pem.as_bytes());
        facts(certificate, None, Some(ca_pem)).unwrap().issuer
    };
    let old = issue(&ca, Signer::Itself(None)).unwrap();
    let both = issue(&next, Signer::Next(old.clone(), None)).unwrap();
    assert_eq!((&both.certificate_pem, &both.key_pem), (&old.certificate_pem, &old.key_pem));
    let created = both.next.clone().expect("the next one");
    assert_eq!(both.ca_pem, [old.certificate_pem.as_str(), &created.certificate_pem].concat());
    // Retrying the rotation, as after a lost response, changes nothing.
    assert!(issue(&next, Signer::Next(both.clone(), None)).is_none());

    let [before, after] = [Signer::Ca(both.clone()), Signer::ByNext(both.clone())]
        .map(|signer| issue(&server_request(), signer).unwrap());
    assert_eq!([signer(&before), signer(&after)], ["ca", "ca 2"]);
    assert_eq!([&before.ca_pem, &after.ca_pem], [&both.ca_pem; 2]);

    let alone = issue(&ca, Signer::TakesOver(both)).unwrap();
    assert_eq!((&alone.certificate_pem, &alone.ca_pem), (&created.certificate_pem, &created.certificate_pem));
    assert!(alone.next.is_none() && issue(&ca, Signer::TakesOver(alone.clone())).is_none());
    let leaf = issue(&server_request(), Signer::ByNext(alone.clone())).unwrap();
    assert_eq!((signer(&leaf), leaf.ca_pem), ("ca 2".to_owned(), alone.ca_pem));
}

/// Uses a typical corporate chain: a root CA, an issuing CA and a leaf.
#[test]
fn only_clients_trust_the_root_of_an_imported_ca() {
    let root = new_ca("root");
    let issuing = intermediate_ca(&root, &request("issuing", Usage::Ca, 300));
    let copied = credentials(&issuing, root.certificate_pem.clone());
    let ca = request("ca", Usage::Ca, 3650);
    let issue = |request: &Request, signer| certify(request, signer, NOW).unwrap();
    let whole = [issuing.certificate_pem.as_str(), &root.certificate_pem].concat();

    let ours = issue(&ca, Signer::Itself(Some(copied.clone()))).unwrap();
    assert_eq!((&ours.certificate_pem, &ours.key_pem), (&issuing.certificate_pem, &issuing.key_pem));
    assert_eq!(ours.ca_pem, whole);
    assert!(issue(&ca, Signer::Again(ours.clone(), Some(copied.clone()))).is_none());
    let rootless = issue(&ca, Signer::Itself(Some(credentials(&issuing, String::new())))).unwrap();
    assert_eq!(issue(&ca, Signer::Again(rootless, Some(copied.clone()))).unwrap().ca_pem, whole);
    let [client, member] = [request("app", Usage::Client, 30), server_request()]
        .map(|request| issue(&request, Signer::Ca(ours.clone())).unwrap().ca_pem);
    assert_eq!([client, member], [whole.clone(), issuing.certificate_pem.clone()]);

    // Rotate from a generated CA to the imported CA, and then back to a generated CA.
    let generated = issue(&ca, Signer::Itself(None)).unwrap();
    let both = issue(&ca, Signer::Next(generated, Some(copied.clone()))).unwrap();
    let at_once = issue(&ca, Signer::Again(both.clone(), Some(copied))).unwrap();
    assert_eq!((&at_once.ca_pem, at_once.next), (&whole, None));
    let alone = issue(&ca, Signer::TakesOver(both)).unwrap();
    assert_eq!((alone.certificate_pem.as_str(), alone.ca_pem), (issuing.certificate_pem.as_str(), whole));
    let both = issue(&ca, Signer::Next(ours, None)).unwrap();
    let client = issue(&request("app", Usage::Client, 30), Signer::ByNext(both.clone())).unwrap();
    assert!(client.ca_pem.contains(&root.certificate_pem), "members still present the old chain");
    let alone = issue(&ca, Signer::TakesOver(both)).unwrap();
    assert_eq!(alone.ca_pem, alone.certificate_pem);
}

#[test]
fn leaf_that_ends_with_its_ca_ignores_the_requested_days() {
    let ca = new_ca("ca");
    let wanted = Request { ends_with_ca: true, ..request("root", Usage::Client, 365) };
    let issued = leaf(&wanted, &ca, NOW + SignedDuration::from_hours(100 * 24)).unwrap();
    let expiry = |pair: &Pair| facts_of(pair, None).unwrap().not_after;
    assert_eq!(expiry(&issued), expiry(&ca));
}
