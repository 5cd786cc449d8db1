//! Issues and reads certificates.
//!
//! [`certify`] takes a [`Request`], a [`Signer`] and the current time, and returns [`Credentials`]. Parsing an
//! existing certificate gives its [`Facts`]. This module does not access Kubernetes, files or the clock. It is
//! the only user of `rcgen`, `x509-parser` and `time`.

mod facts;
mod identity;
mod key;
mod renew;

use std::fmt;

use jiff::{SignedDuration, Timestamp};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, SanType, SerialNumber,
};
use sha2::{Digest, Sha256};
use thiserror::Error;
use time::OffsetDateTime;

use crate::value::certificate::{BACKDATED, Credentials, Facts, Pair, Request, Usage};

pub(crate) use facts::parse_ca;
pub use facts::{facts, handshake, parse_cas};
pub(crate) use identity::load_client_identity;
pub use renew::renew;
use renew::trust_bundle;

/// An error from issuing or reading a certificate. The caller must say which certificate it concerns.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Error {
    /// The text contains no certificate.
    #[error("no `CERTIFICATE` block in the PEM text")]
    NoCertificate,
    /// The text contains no key.
    #[error("no `PRIVATE KEY` block in the PEM text")]
    NoKey,
    /// The private key is protected by a password.
    #[error("the private key is encrypted; store it without a password (`openssl pkey -in KEY`)")]
    EncryptedKey,
    /// The PEM encoding or the certificate inside it is malformed.
    #[error("not a certificate: {0}")]
    NotCertificate(String),
    /// The private key is malformed or of an unsupported type.
    #[error("not a usable private key: {0}; export it as PKCS#8 (`openssl pkcs8 -topk8 -nocrypt -in KEY`)")]
    NotKey(String),
    /// The certificate's extended key usage allows neither server nor client authentication.
    // Do not reword this message. It is stored in a Secret's facts, which are part of a plan's digest.
    #[error("the certificate is not for an authority, a TLS server or a TLS client")]
    NoUsage,
    /// The signing certificate is not a CA certificate.
    #[error("the CA's certificate is not a CA certificate (basic constraints: CA is false)")]
    NotCa,
    /// The CA's private key does not match its certificate.
    #[error("the CA's private key does not belong to its certificate")]
    KeyMismatch,
    /// The CA is an intermediate CA, so only its parent CA can renew it.
    #[error("the CA is an intermediate CA, so its parent CA must renew it")]
    OfAnother,
    /// The CA expired at the given time.
    #[error("the CA's certificate expired at {0}; renew it first")]
    CaExpired(Timestamp),
    /// The request's usage does not fit the function: `leaf` was asked for a CA, or `self_signed_ca` for a leaf.
    #[error(
        "this operation cannot issue a {} certificate",
        if matches!(.0, Usage::Ca) { "CA" } else { "server or client" }
    )]
    WrongUsage(Usage),
    /// The requested number of days puts the expiry beyond the latest date that X.509 supports.
    #[error("a validity of {0} days is too long: the certificate would expire after the year 9999")]
    TooLong(u32),
    /// A name cannot be written into a certificate, or signing failed.
    #[error("cannot issue: {0}")]
    Issue(String),
}

/// Selects how a certificate is issued. Where a variant has an `Option<Credentials>`, `Some` imports that CA
/// instead of generating a certificate.
#[derive(Debug)]
pub enum Signer {
    /// Create a self-signed CA with a new key.
    Itself(Option<Credentials>),
    /// Renew the given CA with the same key. If the imported CA has a different key, it replaces the given CA
    /// immediately.
    Again(Credentials, Option<Credentials>),
    /// Start a rotation by creating a new CA and storing it alongside the given CA.
    Next(Credentials, Option<Credentials>),
    /// Finish a rotation by replacing the given CA with its successor. Nothing is signed.
    TakesOver(Credentials),
    /// Sign a leaf certificate with the given CA.
    Ca(Credentials),
    /// Sign a leaf certificate with the given CA's successor during a rotation.
    ByNext(Credentials),
}

/// Issues a certificate and returns the new contents of its Secret. Returns `None` if the requested change to a
/// CA has already been made, so retrying is safe.
pub fn certify(request: &Request, signer: Signer, now: Timestamp) -> Result<Option<Credentials>, Error> {
    let issued = match signer {
        Signer::Itself(copied) => {
            let (new, parents) = create_or_import_ca(request, copied, now)?;
            ca_credentials(new, None, parents, now)
        }
        Signer::Again(old, copied) => {
            let (renewed, parents) = match copied {
                Some(_) => create_or_import_ca(request, copied, now)?,
                None => (renew(&certificate_and_key(&old), request, now)?, String::new()),
            };
            if renewed == certificate_and_key(&old) && old.ca_pem.contains(&parents) {
                return Ok(None);
            }
            let keeps_key = renew::have_same_key(&renewed.certificate_pem, &old.certificate_pem);
            let next = if keeps_key { old.next } else { None };
            ca_credentials(renewed, next, [parents, old.certificate_pem, old.ca_pem].join("\n"), now)
        }
        Signer::Next(Credentials { next: Some(_), .. }, _)
        | Signer::TakesOver(Credentials { next: None, .. }) => {
            return Ok(None);
        }
        Signer::Next(present, copied) => {
            let (next, parents) = create_or_import_ca(request, copied, now)?;
            ca_credentials(certificate_and_key(&present), Some(next), parents + &present.ca_pem, now)
        }
        Signer::TakesOver(Credentials { next: Some(next), ca_pem, .. }) => {
            ca_credentials(next, None, ca_pem, now)
        }
        Signer::Ca(ca) => leaf_credentials(request, &certificate_and_key(&ca), &ca, now),
        Signer::ByNext(ca) => {
            // If there is no successor, the rotation has finished and the current CA is the new CA.
            let next = ca.next.clone().unwrap_or_else(|| certificate_and_key(&ca));
            leaf_credentials(request, &next, &ca, now)
        }
    };
    issued.map(Some)
}

/// Builds the contents of a CA's Secret. Its bundle keeps only the `known` certificates that the CA or its
/// successor still needs.
fn ca_credentials(
    pair: Pair,
    next: Option<Pair>,
    known: String,
    now: Timestamp,
) -> Result<Credentials, Error> {
    let Pair { certificate_pem, key_pem } = pair;
    let all = Credentials { ca_pem: known, certificate_pem, key_pem, next };
    Ok(Credentials { ca_pem: trust_bundle(&all, now)? + &renew::parent_cas(&all)?, ..all })
}

/// Generates a CA, or imports `copied`. Returns the CA and the PEM certificates of its parent CAs.
fn create_or_import_ca(
    request: &Request,
    copied: Option<Credentials>,
    now: Timestamp,
) -> Result<(Pair, String), Error> {
    let Some(copied) = copied else { return Ok((self_signed_ca(request, now)?, String::new())) };
    let Pair { certificate_pem, key_pem } = certificate_and_key(&copied);
    let pair = Pair { certificate_pem: renew::first_certificate_pem(&certificate_pem)?, key_pem };
    // Check that the imported CA can sign certificates.
    load_issuer(&pair)?;
    Ok((pair, renew::parent_cas(&copied)?))
}

/// Issues a leaf certificate together with its CA bundle.
///
/// Members trust only the issuing CA. Clients also get its parent CAs, because OpenSSL requires a chain that
/// ends at a root.
fn leaf_credentials(
    request: &Request,
    signer: &Pair,
    ca: &Credentials,
    now: Timestamp,
) -> Result<Credentials, Error> {
    let mut trust_bundle = trust_bundle(ca, now)?;
    if request.usage == Usage::Client {
        trust_bundle.push_str(&renew::parent_cas(ca)?);
    }
    let mut leaf = leaf(request, signer, now)?;
    // Append the intermediate CA for clients that trust only the root.
    if !renew::is_self_signed(&signer.certificate_pem)? {
        leaf.certificate_pem.push_str(&renew::first_certificate_pem(&signer.certificate_pem)?);
    }
    let Pair { certificate_pem, key_pem } = leaf;
    Ok(Credentials { ca_pem: trust_bundle, certificate_pem, key_pem, next: None })
}

fn certificate_and_key(credentials: &Credentials) -> Pair {
    let Credentials { certificate_pem, key_pem, .. } = credentials.clone();
    Pair { certificate_pem, key_pem }
}

/// Issues a self-signed CA with a new P-256 key. The CA can sign only leaf certificates.
pub fn self_signed_ca(request: &Request, now: Timestamp) -> Result<Pair, Error> {
    if request.usage != Usage::Ca {
        return Err(Error::WrongUsage(request.usage));
    }
    let key = new_key()?;
    let mut params = certificate_params(request, &key, now, requested_expiry(request, now)?)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let certificate = params.self_signed(&key).map_err(issue_error)?;
    Ok(Pair { certificate_pem: certificate.pem(), key_pem: key.serialize_pem() })
}

/// Issues a leaf certificate with a new P-256 key. It expires no later than its CA, because a chain is valid
/// only while all of its certificates are.
pub fn leaf(request: &Request, ca: &Pair, now: Timestamp) -> Result<Pair, Error> {
    let purposes = extended_key_usages(request.usage)?;
    let (issuer, ca_expiry) = load_issuer(ca)?;
    if ca_expiry <= now {
        return Err(Error::CaExpired(ca_expiry));
    }
    let key = new_key()?;
    let wanted_expiry = if request.ends_with_ca { ca_expiry } else { requested_expiry(request, now)? };
    let mut params = certificate_params(request, &key, now, wanted_expiry.min(ca_expiry))?;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = purposes;
    let certificate = params.signed_by(&key, &issuer).map_err(issue_error)?;
    Ok(Pair { certificate_pem: certificate.pem(), key_pem: key.serialize_pem() })
}

fn extended_key_usages(usage: Usage) -> Result<Vec<ExtendedKeyUsagePurpose>, Error> {
    match usage {
        Usage::Ca => Err(Error::WrongUsage(usage)),
        Usage::ServerAndClient => {
            Ok(vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth])
        }
        Usage::Client => Ok(vec![ExtendedKeyUsagePurpose::ClientAuth]),
        Usage::Server => Ok(vec![ExtendedKeyUsagePurpose::ServerAuth]),
    }
}

/// Returns an `rcgen` issuer for the CA, and the CA's expiry time. Also checks that the certificate is a CA and
/// that the key matches, which `rcgen` does not do.
fn load_issuer(ca: &Pair) -> Result<(Issuer<'static, KeyPair>, Timestamp), Error> {
    let der = facts::first_certificate(ca.certificate_pem.as_bytes())?;
    let certificate = facts::parse(&der)?;
    let key = renew::ca_signing_key(ca, &certificate)?;
    let ends = facts::to_timestamp(certificate.validity().not_after)?;
    Ok((Issuer::from_ca_cert_der(&der, key).map_err(issue_error)?, ends))
}

fn certificate_params(
    request: &Request,
    key: &KeyPair,
    now: Timestamp,
    not_after: Timestamp,
) -> Result<CertificateParams, Error> {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    match request.subject.as_str() {
        // A subject must not be empty (RFC 5280, 4.1.2.6).
        "" => params.distinguished_name.push(DnType::OrganizationalUnitName, "password login"),
        name => params.distinguished_name.push(DnType::CommonName, name),
    }
    for name in &request.dns_names {
        let name = name.as_str().try_into().map_err(issue_error)?;
        params.subject_alt_names.push(SanType::DnsName(name));
    }
    params.subject_alt_names.extend(request.ip_addresses.iter().copied().map(SanType::IpAddress));
    params.not_before = to_offset_date_time(now - BACKDATED)?;
    params.not_after = to_offset_date_time(not_after)?;
    params.serial_number = Some(derive_serial_number(key, now));
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// Derives a 16-byte serial number from a hash of the public key and the time. The time is included because a
/// renewed CA keeps its key. The top bit is cleared because serial numbers must be positive (RFC 5280,
/// 4.1.2.2).
fn derive_serial_number(key: &KeyPair, now: Timestamp) -> SerialNumber {
    let seed = [key.public_key_raw(), &now.as_second().to_be_bytes()].concat();
    let mut bytes = Sha256::digest(seed)[..16].to_vec();
    bytes[0] &= 0x7f;
    SerialNumber::from(bytes)
}

fn new_key() -> Result<KeyPair, Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(issue_error)
}

fn requested_expiry(request: &Request, now: Timestamp) -> Result<Timestamp, Error> {
    let hours = i64::from(request.days) * 24;
    now.checked_add(SignedDuration::from_hours(hours)).map_err(|_| Error::TooLong(request.days))
}

/// Converts a timestamp for `rcgen`, truncating it to the whole seconds that certificates store.
fn to_offset_date_time(moment: Timestamp) -> Result<OffsetDateTime, Error> {
    OffsetDateTime::from_unix_timestamp(moment.as_second()).map_err(issue_error)
}

fn issue_error(error: impl fmt::Display) -> Error {
    Error::Issue(error.to_string())
}

#[cfg(test)]
mod tests;

/// Generates a password with 160 random bits. It contains only letters and digits, so it never needs quoting.
pub(crate) fn generate_password() -> Option<Vec<u8>> {
    let mut bytes = [0; 20];
    aws_lc_rs::rand::fill(&mut bytes).ok()?;
    Some(format!("p{}", crate::value::canonical::hex(&bytes)).into_bytes())
}
