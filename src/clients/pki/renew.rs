//! Renews CAs and builds their trust bundles.
//!
//! A renewed CA keeps its key and name, so its leaves verify against both the old and the new CA certificate.

use jiff::{SignedDuration, Timestamp};
use pem::{EncodeConfig, LineEnding, Pem};
use rcgen::{KeyPair, SigningKey};
use rustls_pki_types::{CertificateDer, pem::PemObject};
use x509_parser::{asn1_rs::Any, certificate::X509Certificate, prelude::FromDer};

use super::{
    Credentials, Error, Pair, Request, certificate_params, facts, issue_error, key, requested_expiry,
};

/// A renewal is skipped if it would extend the CA's validity by less than this. This makes it harmless to retry a
/// renewal that succeeded but whose response was lost.
const MIN_EXTENSION: SignedDuration = SignedDuration::from_hours(12);

/// Issues a new certificate for a CA's existing key, valid for `request.days`. Returns the CA unchanged if it
/// was just renewed.
///
/// The name must be copied byte for byte, because Go treats the same text in a different ASN.1 string type as a
/// different name. `rcgen` cannot copy a name exactly, so we only use `rcgen` for the validity period, serial number
/// and signature algorithm. Everything else is copied from the old certificate.
pub fn renew(ca: &Pair, request: &Request, now: Timestamp) -> Result<Pair, Error> {
    let old = facts::first_certificate(ca.certificate_pem.as_bytes())?;
    let certificate = facts::parse(&old)?;
    if !is_self_signed(&ca.certificate_pem)? {
        return Err(Error::OfAnother);
    }
    let key = ca_signing_key(ca, &certificate)?;
    let requested_expiry = requested_expiry(request, now)?;
    let [not_before, not_after] =
        [certificate.validity().not_before, certificate.validity().not_after].map(facts::to_timestamp);
    if not_before? <= now && not_after? > requested_expiry - MIN_EXTENSION {
        return Ok(ca.clone());
    }
    let fresh =
        certificate_params(request, &key, now, requested_expiry)?.self_signed(&key).map_err(issue_error)?;
    let old = tbs_fields(&old)?;
    let fresh = tbs_fields(fresh.der())?;
    let ([version, _, _, name, _, rest @ ..], [_, serial, algorithm, _, validity, ..]) =
        (old.as_slice(), fresh.as_slice())
    else {
        return Err(Error::NotCertificate("parts are missing".to_owned()));
    };
    let parts = [&[*version, *serial, *algorithm, *name, *validity], rest].concat();
    let body = der_element(0x30, &parts.concat());
    let signature = key.sign(&body).map_err(issue_error)?;
    let signature = der_element(0x03, &[&[0], signature.as_slice()].concat());
    let der = der_element(0x30, &[&body, *algorithm, &signature].concat());
    Ok(Pair { certificate_pem: to_pem(&der), key_pem: ca.key_pem.clone() })
}

/// Returns a CA's private key. Fails if `certificate` is not a CA certificate or the key does not match it.
pub(super) fn ca_signing_key(ca: &Pair, certificate: &X509Certificate<'_>) -> Result<KeyPair, Error> {
    if !certificate.is_ca() {
        return Err(Error::NotCa);
    }
    let key = key::parse_private_key(ca.key_pem.as_bytes())?;
    if !key::matches_certificate(&key, certificate) {
        return Err(Error::KeyMismatch);
    }
    Ok(key)
}

/// Builds the trust bundle for a CA: its current certificate, then its older certificates that have the same
/// key and are still valid. During a rotation, the new CA's certificates follow.
///
/// Parent CAs are left out. If members trusted the root, they would accept every client certificate under it.
pub(super) fn trust_bundle(ca: &Credentials, now: Timestamp) -> Result<String, Error> {
    let bundle_for = |certificate_pem: &str| certificates_with_same_key(certificate_pem, &ca.ca_pem, now);
    let mut all = bundle_for(&ca.certificate_pem)?;
    if let Some(next) = &ca.next {
        all.push_str(&bundle_for(&next.certificate_pem)?);
    }
    Ok(all)
}

pub(super) fn is_self_signed(certificate_pem: &str) -> Result<bool, Error> {
    let der = facts::first_certificate(certificate_pem.as_bytes())?;
    Ok(parent_ca_name(&facts::parse(&der)?).is_none())
}

/// Returns true if both certificates have the same public key.
pub(super) fn have_same_key(certificate: &str, other: &str) -> bool {
    let key = |pem: &str| facts::parse_cas(pem.as_bytes()).into_iter().next().map(|first| first.key_sha256);
    key(certificate) == key(other)
}

pub(super) fn first_certificate_pem(pem: &str) -> Result<String, Error> {
    facts::first_certificate(pem.as_bytes()).map(|der| to_pem(&der))
}

/// Returns the parent CAs of a CA as PEM. During a rotation, the new CA's parents are included. Only certificates
/// stored in `ca` are searched.
pub(super) fn parent_cas(ca: &Credentials) -> Result<String, Error> {
    let next = ca.next.iter().map(|next| &next.certificate_pem);
    let mut keys = Vec::new();
    let mut issuers = Vec::new();
    for pem in next.chain([&ca.certificate_pem]) {
        let der = facts::first_certificate(pem.as_bytes())?;
        let certificate = facts::parse(&der)?;
        keys.push(certificate.public_key().raw.to_vec());
        issuers.extend(parent_ca_name(&certificate));
    }
    let stored = [ca.certificate_pem.as_str(), &ca.ca_pem].join("\n");
    let mut all = String::new();
    while let Some(name) = issuers.pop() {
        for der in CertificateDer::pem_slice_iter(stored.as_bytes()).filter_map(Result::ok) {
            let certificate = facts::parse(&der)?;
            let key = certificate.public_key().raw.to_vec();
            if certificate.is_ca() && certificate.subject().as_raw() == name && !keys.contains(&key) {
                all.push_str(&to_pem(&der));
                keys.push(key);
                issuers.extend(parent_ca_name(&certificate));
            }
        }
    }
    Ok(all)
}

/// Returns the DER-encoded name of the certificate's issuer, or `None` for a root CA.
fn parent_ca_name(certificate: &X509Certificate<'_>) -> Option<Vec<u8>> {
    let name = certificate.issuer().as_raw();
    (name != certificate.subject().as_raw()).then(|| name.to_vec())
}

fn certificates_with_same_key(
    certificate_pem: &str,
    bundle_pem: &str,
    now: Timestamp,
) -> Result<String, Error> {
    let newest = facts::first_certificate(certificate_pem.as_bytes())?;
    let key = facts::parse(&newest)?.public_key().raw.to_vec();
    let mut all = to_pem(&newest);
    for der in CertificateDer::pem_slice_iter(bundle_pem.as_bytes()).filter_map(Result::ok) {
        let certificate = facts::parse(&der)?;
        let [not_before, not_after] =
            [certificate.validity().not_before, certificate.validity().not_after].map(facts::to_timestamp);
        let encoded = to_pem(&der);
        if !all.contains(&encoded)
            && certificate.public_key().raw == key
            && not_before? <= now
            && now < not_after?
        {
            all.push_str(&encoded);
        }
    }
    Ok(all)
}

fn to_pem(der: &[u8]) -> String {
    let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
    pem::encode_config(&Pem::new("CERTIFICATE", der), config)
}

/// Returns the fields of `tbsCertificate`, the signed part of a certificate (RFC 5280, 4.1).
fn tbs_fields(certificate: &[u8]) -> Result<Vec<&[u8]>, Error> {
    der_children(der_children(certificate)?.first().copied().unwrap_or_default())
}

/// Splits a DER element into its children, each including its tag and length.
fn der_children(outer: &[u8]) -> Result<Vec<&[u8]>, Error> {
    let read = |bytes| Any::from_der(bytes).map_err(facts::invalid_certificate_error);
    let mut rest = read(outer)?.1.data;
    let mut all = Vec::new();
    while !rest.is_empty() {
        let (child, after) = rest.split_at(rest.len() - read(rest)?.0.len());
        all.push(child);
        rest = after;
    }
    Ok(all)
}

/// Encodes a DER element. `body` must be shorter than 64 KiB.
fn der_element(tag: u8, body: &[u8]) -> Vec<u8> {
    let [.., high, low] = body.len().to_be_bytes();
    let mut bytes = vec![tag];
    match body.len() {
        0..0x80 => bytes.push(low),
        0x80..0x100 => bytes.extend([0x81, low]),
        _ => bytes.extend([0x82, high, low]),
    }
    bytes.extend_from_slice(body);
    bytes
}
