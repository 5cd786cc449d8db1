//! Parses certificates and finds out which CA signed them.

use std::{collections::BTreeSet, net::IpAddr};

use jiff::Timestamp;
use rustls_pki_types::{
    CertificateDer,
    pem::{self, PemObject},
};
use sha2::{Digest, Sha256};
use x509_parser::{
    certificate::X509Certificate,
    extensions::{ExtendedKeyUsage, GeneralName},
    prelude::FromDer,
    time::ASN1Time,
    x509::X509Name,
};

use super::{Error, Facts, Usage, key};
use crate::value::{
    canonical::hex,
    certificate::{Ca, Handshake, Refused, Serial},
};

/// Parses the first certificate in `certificate_pem`, and checks it against a private key and a CA.
///
/// Without `key_pem`, `key_matches` is false. `ca_pem` can be a bundle, in which case any of its CAs may
/// be the signer. Without `ca_pem`, `signed_by` is set only for a self-signed CA.
pub fn facts(certificate_pem: &[u8], key_pem: Option<&[u8]>, ca_pem: Option<&[u8]>) -> Result<Facts, Error> {
    let der = &first_certificate(certificate_pem)?;
    // Any further certificates may be intermediate CAs.
    let chain: Vec<_> =
        CertificateDer::pem_slice_iter(certificate_pem).filter_map(Result::ok).skip(1).collect();
    let certificate = parse(der)?;
    let key_matches = match key_pem {
        Some(pem) => key::matches_certificate(&key::parse_private_key(pem)?, &certificate),
        None => false,
    };
    let (dns_names, ip_addresses) = subject_alt_names(&certificate)?;
    Ok(Facts {
        subject: common_name(certificate.subject()),
        issuer: common_name(certificate.issuer()),
        usage: classify_usage(&certificate)?,
        dns_names,
        ip_addresses,
        not_before: to_timestamp(certificate.validity().not_before)?,
        not_after: to_timestamp(certificate.validity().not_after)?,
        sha256: sha256(der),
        key_sha256: sha256(certificate.public_key().raw),
        key_matches,
        signed_by: find_trusted_signer(&certificate, &chain, ca_pem)?,
        serial: Some(Serial(certificate.raw_serial().to_vec())),
    })
}

/// Parses the certificates in a CA bundle, stopping at the first invalid certificate.
pub fn parse_cas(bundle_pem: &[u8]) -> Vec<Ca> {
    let blocks = CertificateDer::pem_slice_iter(bundle_pem);
    blocks.map_while(|der| parse_ca(&der.ok()?).ok()).collect()
}

pub(crate) fn parse_ca(der: &CertificateDer<'_>) -> Result<Ca, Error> {
    let certificate = parse(der)?;
    Ok(Ca {
        name: format_distinguished_name(certificate.subject()),
        sha256: sha256(der),
        key_sha256: sha256(certificate.public_key().raw),
        not_before: to_timestamp(certificate.validity().not_before)?,
        not_after: to_timestamp(certificate.validity().not_after)?,
    })
}

/// Summarizes a member's TLS handshake. `presents` is the member's certificate, and `accepts` lists the names
/// of the CAs that it trusts, both in DER.
pub fn handshake(
    presents: Option<&[u8]>,
    accepts: Option<&[Vec<u8>]>,
    refused: Option<Refused>,
) -> Handshake {
    let read = |name: &Vec<u8>| match X509Name::from_der(name) {
        Ok((_, name)) => format_distinguished_name(&name),
        Err(_) => "an unreadable name".to_owned(),
    };
    let issuer = |der: &[u8]| match X509Certificate::from_der(der) {
        Ok((_, certificate)) => format_distinguished_name(certificate.issuer()),
        Err(_) => "an unreadable name".to_owned(),
    };
    Handshake {
        issuer: presents.map(issuer),
        accepts: accepts.map(|all| all.iter().map(read).collect()),
        refused,
    }
}

fn sha256(bytes: &[u8]) -> String {
    hex(&Sha256::digest(bytes))
}

/// Returns the first `CERTIFICATE` block, skipping PEM blocks of other types.
pub(super) fn first_certificate(pem: &[u8]) -> Result<CertificateDer<'static>, Error> {
    CertificateDer::from_pem_slice(pem).map_err(certificate_pem_error)
}

pub(super) fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, Error> {
    X509Certificate::from_der(der).map(|(_, certificate)| certificate).map_err(invalid_certificate_error)
}

pub(super) fn to_timestamp(time: ASN1Time) -> Result<Timestamp, Error> {
    Timestamp::from_second(time.timestamp()).map_err(invalid_certificate_error)
}

fn common_name(name: &X509Name<'_>) -> String {
    name.iter_common_name().next().and_then(|name| name.as_str().ok()).unwrap_or_default().to_owned()
}

/// Formats a distinguished name. Omits `CN=` if the common name is the only attribute, as in the CAs we generate.
fn format_distinguished_name(name: &X509Name<'_>) -> String {
    let all = name.to_string();
    match name.iter_attributes().count() {
        1 => all.strip_prefix("CN=").unwrap_or(&all).to_owned(),
        _ => all,
    }
}

/// Returns the DNS and IP SANs. etcd ignores other kinds, such as email addresses and URIs.
fn subject_alt_names(
    certificate: &X509Certificate<'_>,
) -> Result<(BTreeSet<String>, BTreeSet<IpAddr>), Error> {
    let mut dns = BTreeSet::new();
    let mut addresses = BTreeSet::new();
    let Some(extension) = certificate.subject_alternative_name().map_err(invalid_certificate_error)? else {
        return Ok((dns, addresses));
    };
    for name in &extension.value.general_names {
        match name {
            GeneralName::DNSName(name) => {
                dns.insert((*name).to_owned());
            }
            GeneralName::IPAddress(bytes) => {
                addresses.insert(parse_ip_address(bytes)?);
            }
            _ => {}
        }
    }
    Ok((dns, addresses))
}

fn parse_ip_address(bytes: &[u8]) -> Result<IpAddr, Error> {
    let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    let address = v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from));
    address.map_err(|_| Error::NotCertificate(format!("it contains an address of {} bytes", bytes.len())))
}

/// Classifies a certificate by its usage. Without an extended key usage, any use is allowed (RFC 5280, 4.2.1.12).
fn classify_usage(certificate: &X509Certificate<'_>) -> Result<Usage, Error> {
    if certificate.is_ca() {
        return Ok(Usage::Ca);
    }
    let Some(extension) = certificate.extended_key_usage().map_err(invalid_certificate_error)? else {
        return Ok(Usage::ServerAndClient);
    };
    let ExtendedKeyUsage { any, server_auth, client_auth, .. } = extension.value;
    match (*any || *server_auth, *any || *client_auth) {
        (true, true) => Ok(Usage::ServerAndClient),
        (false, true) => Ok(Usage::Client),
        (true, false) => Ok(Usage::Server),
        (false, false) => Err(Error::NoUsage),
    }
}

/// Returns the public key hash of the trusted CA that signed the certificate, directly or through `chain`.
fn find_trusted_signer(
    certificate: &X509Certificate<'_>,
    chain: &[CertificateDer<'_>],
    ca_pem: Option<&[u8]>,
) -> Result<Option<String>, Error> {
    let Some(pem) = ca_pem else {
        return Ok(key_hash_if_signed_by(certificate, certificate));
    };
    let bundle: Vec<CertificateDer<'_>> =
        CertificateDer::pem_slice_iter(pem).collect::<Result<_, _>>().map_err(certificate_pem_error)?;
    if bundle.is_empty() {
        return Err(Error::NoCertificate);
    }
    for der in &bundle {
        if let Some(key) = key_hash_if_signed_by(certificate, &parse(der)?) {
            return Ok(Some(key));
        }
    }
    // No trusted CA signed the certificate directly, so try the intermediate CAs.
    for (index, der) in chain.iter().enumerate() {
        let intermediate = parse(der)?;
        if key_hash_if_signed_by(certificate, &intermediate).is_some() {
            return find_trusted_signer(&intermediate, &chain[index + 1..], ca_pem);
        }
    }
    Ok(None)
}

fn key_hash_if_signed_by(certificate: &X509Certificate<'_>, ca: &X509Certificate<'_>) -> Option<String> {
    let signed = ca.is_ca()
        && certificate.issuer() == ca.subject()
        && certificate.verify_signature(Some(ca.public_key())).is_ok();
    signed.then(|| sha256(ca.public_key().raw))
}

fn certificate_pem_error(error: pem::Error) -> Error {
    match error {
        pem::Error::NoItemsFound => Error::NoCertificate,
        _ => invalid_certificate_error(key::MALFORMED_PEM),
    }
}

pub(super) fn invalid_certificate_error(error: impl std::fmt::Display) -> Error {
    Error::NotCertificate(error.to_string())
}
