//! Issues and reads certificates.
//!
//! The caller passes a [`Request`], its [`Signer`] and the current time to
//! [`certify`], and gets [`Credentials`]; or it gets the [`Facts`] of an existing
//! certificate. Nothing here knows about Kubernetes, files or the clock. This is the
//! only user of `rcgen`, `x509-parser` and `time`.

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

use crate::value::certificate::{BACKDATED, Credentials, Facts, Request, Usage};

pub use crate::value::certificate::Pair;
pub(crate) use facts::authority as read_authority;
pub use facts::{authorities, facts, handshake};
pub(crate) use identity::identity;
pub use renew::renew;
use renew::trusted;

/// Why a certificate cannot be issued or read. The caller adds which one.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Error {
    /// The text contains no certificate.
    #[error("no `CERTIFICATE` block in the PEM text")]
    NoCertificate,
    /// The text contains no key.
    #[error("no `PRIVATE KEY` block in the PEM text")]
    NoKey,
    /// The key has a password.
    #[error("the private key is encrypted; store it without a password (`openssl pkey -in KEY`)")]
    EncryptedKey,
    /// The PEM text or the block in it cannot be read.
    #[error("not a certificate: {0}")]
    NotCertificate(String),
    /// The key cannot be read, or is of a kind that cannot sign here.
    #[error("not a usable private key: {0}; export it as PKCS#8 (`openssl pkcs8 -topk8 -nocrypt -in KEY`)")]
    NotKey(String),
    /// For servers only. Such a certificate is no longer an error: it has [`Usage::Server`].
    #[deprecated(note = "never returned: check for `Usage::Server`")]
    #[error("the certificate is for servers only")]
    ServesOnly,
    /// For neither servers nor clients.
    // These words are among the facts of a Secret, which digests cover.
    #[error("the certificate is not for an authority, a TLS server or a TLS client")]
    NoUsage,
    /// The signing certificate must not sign others.
    #[error("the CA's certificate is not a CA certificate (basic constraints: CA is false)")]
    NotAuthority,
    /// The authority's key belongs to another certificate.
    #[error("the CA's private key does not belong to its certificate")]
    KeyMismatch,
    /// The authority is not self-signed, so the one above it must renew it.
    #[error("its certificate was signed by another CA, which has to renew it")]
    OfAnother,
    /// Nothing that it signs would be accepted.
    #[error("the CA's certificate expired at {0}; renew it first")]
    AuthorityEnded(Timestamp),
    /// Called for the wrong kind of certificate.
    #[error("{0:?} cannot be issued in this way")]
    WrongUsage(Usage),
    /// The end of validity is beyond what a certificate can say.
    #[error("a validity of {0} days ends after the year 9999")]
    TooLong(u32),
    /// A name cannot be written into a certificate, or signing failed.
    #[error("cannot issue: {0}")]
    Issue(String),
}

/// Who signs a certificate, and where an authority comes from: `Some` is one to copy.
#[derive(Debug)]
pub enum Signer {
    /// Itself, with a new key: it is a new authority.
    Itself(Option<Credentials>),
    /// Itself, with the same key: this authority is renewed. A copy with another key replaces it at once.
    Again(Credentials, Option<Credentials>),
    /// Itself, with a new key: it is about to replace this authority.
    Next(Credentials, Option<Credentials>),
    /// Nobody: the authority that was about to replace this one does so now.
    TakesOver(Credentials),
    /// This authority.
    Authority(Credentials),
    /// The authority that is about to replace this one.
    ByNext(Credentials),
}

/// Issues what the Secret of a certificate holds. `None` if that was just done.
pub fn certify(request: &Request, signer: Signer, now: Timestamp) -> Result<Option<Credentials>, Error> {
    let issued = match signer {
        Signer::Itself(copied) => {
            let (new, above) = created(request, copied, now)?;
            bundled(new, None, above, now)
        }
        Signer::Again(old, copied) => {
            let (renewed, above) = match copied {
                Some(_) => created(request, copied, now)?,
                None => (renew(&own(&old), request, now)?, String::new()),
            };
            if renewed == own(&old) && old.ca_pem.contains(&above) {
                return Ok(None);
            }
            let next =
                old.next.filter(|_| renew::have_one_key(&renewed.certificate_pem, &old.certificate_pem));
            bundled(renewed, next, [above, old.certificate_pem, old.ca_pem].join("\n"), now)
        }
        Signer::Next(Credentials { next: Some(_), .. }, _)
        | Signer::TakesOver(Credentials { next: None, .. }) => {
            return Ok(None);
        }
        Signer::Next(present, copied) => {
            let (next, above) = created(request, copied, now)?;
            bundled(own(&present), Some(next), above + &present.ca_pem, now)
        }
        Signer::TakesOver(Credentials { next: Some(next), ca_pem, .. }) => bundled(next, None, ca_pem, now),
        Signer::Authority(authority) => signed(request, &own(&authority), &authority, now),
        Signer::ByNext(authority) => {
            // Without one, it has taken over.
            let next = authority.next.clone().unwrap_or_else(|| own(&authority));
            signed(request, &next, &authority, now)
        }
    };
    issued.map(Some)
}

/// An authority and the next one, with those of the `known` certificates that either still needs.
fn bundled(pair: Pair, next: Option<Pair>, known: String, now: Timestamp) -> Result<Credentials, Error> {
    let Pair { certificate_pem, key_pem } = pair;
    let all = Credentials { ca_pem: known, certificate_pem, key_pem, next };
    Ok(Credentials { ca_pem: trusted(&all, now)? + &renew::related_authorities(&all)?, ..all })
}

/// A new authority, or the one to copy with those above it.
fn created(request: &Request, copied: Option<Credentials>, now: Timestamp) -> Result<(Pair, String), Error> {
    let Some(copied) = copied else { return Ok((authority(request, now)?, String::new())) };
    let Pair { certificate_pem, key_pem } = own(&copied);
    let one = Pair { certificate_pem: renew::first(&certificate_pem)?, key_pem };
    // Fails if it cannot sign.
    issuer(&one)?;
    Ok((one, renew::related_authorities(&copied)?))
}

/// A leaf, and the authorities to trust. Members only trust the one that signs clients'
/// certificates. Clients need those above it as well: OpenSSL accepts no other chain.
fn signed(
    request: &Request,
    signer: &Pair,
    authority: &Credentials,
    now: Timestamp,
) -> Result<Credentials, Error> {
    let mut trusted = trusted(authority, now)?;
    if request.usage == Usage::Client {
        trusted.push_str(&renew::related_authorities(authority)?);
    }
    let mut leaf = leaf(request, signer, now)?;
    // Clients that only trust the root need what leads there.
    if !renew::is_self_signed(&signer.certificate_pem)? {
        leaf.certificate_pem.push_str(&renew::first(&signer.certificate_pem)?);
    }
    let Pair { certificate_pem, key_pem } = leaf;
    Ok(Credentials { ca_pem: trusted, certificate_pem, key_pem, next: None })
}

fn own(credentials: &Credentials) -> Pair {
    let Credentials { certificate_pem, key_pem, .. } = credentials.clone();
    Pair { certificate_pem, key_pem }
}

/// Issues a self-signed authority with a new P-256 key, which can only sign
/// leaves.
pub fn authority(request: &Request, now: Timestamp) -> Result<Pair, Error> {
    if request.usage != Usage::Authority {
        return Err(Error::WrongUsage(request.usage));
    }
    let key = new_key()?;
    let mut params = params(request, &key, now, ends(request, now)?)?;
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let certificate = params.self_signed(&key).map_err(issue)?;
    Ok(Pair { certificate_pem: certificate.pem(), key_pem: key.serialize_pem() })
}

/// Issues a leaf with a new P-256 key. It never outlives its authority, because a
/// chain is only valid as long as all of its certificates.
pub fn leaf(request: &Request, authority: &Pair, now: Timestamp) -> Result<Pair, Error> {
    let purposes = purposes(request.usage)?;
    let (issuer, authority_ends) = issuer(authority)?;
    if authority_ends <= now {
        return Err(Error::AuthorityEnded(authority_ends));
    }
    let key = new_key()?;
    let mut params = params(request, &key, now, ends(request, now)?.min(authority_ends))?;
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = purposes;
    let certificate = params.signed_by(&key, &issuer).map_err(issue)?;
    Ok(Pair { certificate_pem: certificate.pem(), key_pem: key.serialize_pem() })
}

fn purposes(usage: Usage) -> Result<Vec<ExtendedKeyUsagePurpose>, Error> {
    match usage {
        Usage::Authority => Err(Error::WrongUsage(usage)),
        Usage::ServerAndClient => {
            Ok(vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth])
        }
        Usage::Client => Ok(vec![ExtendedKeyUsagePurpose::ClientAuth]),
        Usage::Server => Ok(vec![ExtendedKeyUsagePurpose::ServerAuth]),
    }
}

/// The authority as an issuer, and when it expires. `rcgen` does not check
/// whether it is allowed to sign, or whether the key belongs to it.
fn issuer(authority: &Pair) -> Result<(Issuer<'static, KeyPair>, Timestamp), Error> {
    let der = facts::first_certificate(authority.certificate_pem.as_bytes())?;
    let certificate = facts::parse(&der)?;
    let key = renew::own_key(authority, &certificate)?;
    let ends = facts::timestamp(certificate.validity().not_after)?;
    Ok((Issuer::from_ca_cert_der(&der, key).map_err(issue)?, ends))
}

fn params(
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
        let name = name.as_str().try_into().map_err(issue)?;
        params.subject_alt_names.push(SanType::DnsName(name));
    }
    params.subject_alt_names.extend(request.ip_addresses.iter().copied().map(SanType::IpAddress));
    params.not_before = offset(now - BACKDATED)?;
    params.not_after = offset(not_after)?;
    params.serial_number = Some(serial(key, now));
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// Sixteen unpredictable bytes that are different for each certificate: the hash
/// of the key, which is new unless an authority is renewed, and of the time. The
/// top bit is clear, because serial numbers are positive (RFC 5280, 4.1.2.2).
fn serial(key: &KeyPair, now: Timestamp) -> SerialNumber {
    let of = [key.public_key_raw(), &now.as_second().to_be_bytes()].concat();
    let mut bytes = Sha256::digest(of)[..16].to_vec();
    bytes[0] &= 0x7f;
    SerialNumber::from(bytes)
}

fn new_key() -> Result<KeyPair, Error> {
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(issue)
}

fn ends(request: &Request, now: Timestamp) -> Result<Timestamp, Error> {
    let hours = i64::from(request.days) * 24;
    now.checked_add(SignedDuration::from_hours(hours)).map_err(|_| Error::TooLong(request.days))
}

/// Certificates count whole seconds.
fn offset(moment: Timestamp) -> Result<OffsetDateTime, Error> {
    OffsetDateTime::from_unix_timestamp(moment.as_second()).map_err(issue)
}

fn issue(error: impl fmt::Display) -> Error {
    Error::Issue(error.to_string())
}

#[cfg(test)]
mod tests;

/// 160 random bits, in letters and digits that need no quotes anywhere.
pub(crate) fn password() -> Option<Vec<u8>> {
    let mut bytes = [0; 20];
    rustls::crypto::ring::default_provider().secure_random.fill(&mut bytes).ok()?;
    Some(format!("p{}", crate::value::canonical::hex(&bytes)).into_bytes())
}
