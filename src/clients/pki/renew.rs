//! An authority's next certificate, for the same key and name: clients that trust
//! the old one accept what the new one signs, and vice versa.

use jiff::{SignedDuration, Timestamp};
use pem::{EncodeConfig, LineEnding, Pem};
use rcgen::{KeyPair, SigningKey};
use rustls_pki_types::{CertificateDer, pem::PemObject};
use x509_parser::{asn1_rs::Any, certificate::X509Certificate, prelude::FromDer};

use super::{
    Credentials, Error, Pair, Request, ends, facts, issue,
    key::{self, element},
    params,
};

/// If a new certificate would be valid for less than this longer than the
/// existing one, it was just renewed: the answer was lost, but the renewal is
/// done.
const DONE: SignedDuration = SignedDuration::from_hours(12);

/// Issues another certificate for the key of an authority, valid for the days of
/// the request. If the existing one was just renewed, it is returned.
///
/// The name is copied byte by byte, because Go compares bytes: members reject the
/// same text in another string type. The issuing library cannot do that, so it
/// only provides the new times and serial number, and everything else is copied
/// from the old certificate.
pub fn renew(authority: &Pair, request: &Request, now: Timestamp) -> Result<Pair, Error> {
    let old = facts::first_certificate(authority.certificate_pem.as_bytes())?;
    let certificate = facts::parse(&old)?;
    if !is_self_signed(&authority.certificate_pem)? {
        return Err(Error::OfAnother);
    }
    let key = own_key(authority, &certificate)?;
    let ends = ends(request, now)?;
    let [begins, ended] =
        [certificate.validity().not_before, certificate.validity().not_after].map(facts::timestamp);
    if begins? <= now && ended? > ends - DONE {
        return Ok(authority.clone());
    }
    let fresh = params(request, &key, now, ends)?.self_signed(&key).map_err(issue)?;
    let (old, fresh) = (body(&old)?, body(fresh.der())?);
    let ([version, _, _, name, _, rest @ ..], [_, serial, algorithm, _, validity, ..]) =
        (old.as_slice(), fresh.as_slice())
    else {
        return Err(Error::NotCertificate("parts are missing".to_owned()));
    };
    let parts = [&[*version, *serial, *algorithm, *name, *validity], rest].concat();
    let body = element(0x30, &parts.concat());
    let signature = key.sign(&body).map_err(issue)?;
    let signature = element(0x03, &[&[0], signature.as_slice()].concat());
    let der = element(0x30, &[&body, *algorithm, &signature].concat());
    Ok(Pair { certificate_pem: text(&der), key_pem: authority.key_pem.clone() })
}

/// The key of an authority, after checking that it belongs to this certificate,
/// and that this is a CA certificate.
pub(super) fn own_key(authority: &Pair, certificate: &X509Certificate<'_>) -> Result<KeyPair, Error> {
    if !certificate.is_ca() {
        return Err(Error::NotAuthority);
    }
    let key = key::read(authority.key_pem.as_bytes(), certificate)?;
    if !key::belongs(&key, certificate) {
        return Err(Error::KeyMismatch);
    }
    Ok(key)
}

/// The certificates to trust for an authority, the newest first: its own, and those in its
/// bundle that have the same key and are currently valid. Then those of the authority that
/// is about to replace it.
///
/// Nothing else in the bundle is trusted: with the root above the authority,
/// everyone under that root would be accepted as a client.
pub(super) fn trusted(authority: &Credentials, now: Timestamp) -> Result<String, Error> {
    let of_one = |certificate_pem: &str| of_its_key(certificate_pem, &authority.ca_pem, now);
    let mut all = of_one(&authority.certificate_pem)?;
    if let Some(next) = &authority.next {
        all.push_str(&of_one(&next.certificate_pem)?);
    }
    Ok(all)
}

/// Whether an authority is not below another one.
pub(super) fn is_self_signed(certificate_pem: &str) -> Result<bool, Error> {
    let der = facts::first_certificate(certificate_pem.as_bytes())?;
    Ok(issuer(&facts::parse(&der)?).is_none())
}

/// Whether two certificates are for the same key.
pub(super) fn have_one_key(one: &str, other: &str) -> bool {
    let key = |pem: &str| facts::authorities(pem.as_bytes()).into_iter().next().map(|first| first.key_sha256);
    key(one) == key(other)
}

/// The first certificate of a PEM text.
pub(super) fn first(pem: &str) -> Result<String, Error> {
    facts::first_certificate(pem.as_bytes()).map(|der| text(&der))
}

/// The authorities above one and the next one, as far as they are stored with them.
pub(super) fn related_authorities(authority: &Credentials) -> Result<String, Error> {
    let next = authority.next.iter().map(|next| &next.certificate_pem);
    let (mut keys, mut issuers) = (Vec::new(), Vec::new());
    for pem in next.chain([&authority.certificate_pem]) {
        let der = facts::first_certificate(pem.as_bytes())?;
        let certificate = facts::parse(&der)?;
        keys.push(certificate.public_key().raw.to_vec());
        issuers.extend(issuer(&certificate));
    }
    let stored = [authority.certificate_pem.as_str(), &authority.ca_pem].join("\n");
    let mut all = String::new();
    while let Some(name) = issuers.pop() {
        for der in CertificateDer::pem_slice_iter(stored.as_bytes()).filter_map(Result::ok) {
            let certificate = facts::parse(&der)?;
            let key = certificate.public_key().raw.to_vec();
            if certificate.is_ca() && certificate.subject().as_raw() == name && !keys.contains(&key) {
                all.push_str(&text(&der));
                keys.push(key);
                issuers.extend(issuer(&certificate));
            }
        }
    }
    Ok(all)
}

/// The name of the authority above; `None` for a root.
fn issuer(certificate: &X509Certificate<'_>) -> Option<Vec<u8>> {
    let name = certificate.issuer().as_raw();
    (name != certificate.subject().as_raw()).then(|| name.to_vec())
}

fn of_its_key(certificate_pem: &str, bundle_pem: &str, now: Timestamp) -> Result<String, Error> {
    let newest = facts::first_certificate(certificate_pem.as_bytes())?;
    let key = facts::parse(&newest)?.public_key().raw.to_vec();
    let mut all = text(&newest);
    for der in CertificateDer::pem_slice_iter(bundle_pem.as_bytes()).filter_map(Result::ok) {
        let certificate = facts::parse(&der)?;
        let [begins, ends] =
            [certificate.validity().not_before, certificate.validity().not_after].map(facts::timestamp);
        let one = text(&der);
        if !all.contains(&one) && certificate.public_key().raw == key && begins? <= now && now < ends? {
            all.push_str(&one);
        }
    }
    Ok(all)
}

fn text(der: &[u8]) -> String {
    let config = EncodeConfig::new().set_line_ending(LineEnding::LF);
    pem::encode_config(&Pem::new("CERTIFICATE", der), config)
}

/// The parts of a certificate that are signed (RFC 5280, 4.1).
fn body(certificate: &[u8]) -> Result<Vec<&[u8]>, Error> {
    content(content(certificate)?.first().copied().unwrap_or_default())
}

/// The elements inside a DER element, each complete.
fn content(outer: &[u8]) -> Result<Vec<&[u8]>, Error> {
    let read = |bytes| Any::from_der(bytes).map_err(facts::not_certificate);
    let mut rest = read(outer)?.1.data;
    let mut all = Vec::new();
    while !rest.is_empty() {
        let (one, after) = rest.split_at(rest.len() - read(rest)?.0.len());
        all.push(one);
        rest = after;
    }
    Ok(all)
}
