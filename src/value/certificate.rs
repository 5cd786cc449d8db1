//! Certificates as values: what is requested, what is known, what its owner holds, and
//! what a running member says about them.
//!
//! `pki` issues them, and `kubernetes` stores them.

use std::{collections::BTreeSet, fmt, net::IpAddr};

use jiff::{SignedDuration, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How long before its issue a certificate becomes valid, because the clocks of
/// nodes and clients differ. Public authorities do the same.
/// <https://community.letsencrypt.org/t/time-zone-considerations-needed-for-certificates/23130>
pub const BACKDATED: SignedDuration = SignedDuration::from_hours(1);

/// What a certificate is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Usage {
    /// Signs other certificates, and nothing else.
    Authority,
    /// For servers that are clients as well: etcd's gateway connects to its own
    /// port, and peers connect to each other.
    ServerAndClient,
    /// For clients only.
    Client,
    /// For servers only: another program issued it.
    Server,
}

/// Which connections a certificate is for. Each side has an authority of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Side {
    /// Between clients and members.
    Client,
    /// Between members.
    Peer,
}

impl Side {
    /// Both.
    pub const BOTH: [Side; 2] = [Side::Client, Side::Peer];
}

impl fmt::Display for Side {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Side::Client => "client",
            Side::Peer => "peer",
        })
    }
}

/// A certificate to issue.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Request {
    /// The common name of the subject.
    pub subject: String,
    /// What it is for.
    pub usage: Usage,
    /// DNS names that it is valid for, including wildcards.
    pub dns_names: BTreeSet<String>,
    /// Addresses it is valid for.
    pub ip_addresses: BTreeSet<IpAddr>,
    /// Days that it is valid, counted from its issue.
    pub days: u32,
}

/// A certificate and its private key.
///
/// It is never serialized as it is, and never printed with its key. The key is
/// not wiped on drop, because it is copied into the body of a Secret, and those
/// copies could not be wiped.
#[derive(Clone, PartialEq, Eq)]
pub struct Pair {
    /// The certificate, PEM. The authority that signed it follows if that is not a root.
    pub certificate_pem: String,
    /// Its private key: a PEM block of PKCS#8, SEC1 or PKCS#1. Issued ones are
    /// PKCS#8.
    pub key_pem: String,
}

/// Shows the certificate, never the key.
impl fmt::Debug for Pair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Pair { certificate_pem, key_pem: _ } = self;
        f.debug_struct("Pair").field("certificate_pem", certificate_pem).finish_non_exhaustive()
    }
}

/// What is written into the Secret of a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Writes {
    /// A certificate, unless there is one: that came from a call whose answer was lost, or
    /// from another run.
    First,
    /// Another certificate, with a new key. An authority keeps its key.
    Another,
    /// Beside an authority, the next one.
    Next,
    /// A certificate that the next authority signs.
    ByNext,
    /// The next authority, in place of the present one.
    TakesOver,
}

/// What a Secret with a certificate holds: enough to connect to a member, or to sign
/// other certificates.
#[derive(Clone)]
pub struct Credentials {
    /// The authorities to trust, PEM, the newest first. Can be empty in an authority's own
    /// Secret.
    pub ca_pem: String,
    /// The certificate, PEM.
    pub certificate_pem: String,
    /// Its private key, PEM: PKCS#8, SEC1 or PKCS#1.
    pub key_pem: String,
    /// In an authority's own Secret, the authority that is about to replace it.
    pub next: Option<Pair>,
}

/// Never shows the key.
impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

/// An authority, as a bundle of them contains it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authority {
    /// Its name: the common name if there is nothing else in it.
    pub name: String,
    /// SHA-256 of the DER form, in hexadecimal.
    pub sha256: String,
    /// SHA-256 of its public key, in hexadecimal.
    pub key_sha256: String,
    /// Valid from.
    pub not_before: Timestamp,
    /// Valid until.
    pub not_after: Timestamp,
}

impl Authority {
    /// Whether what it signs is accepted at this time.
    pub fn is_valid(&self, now: Timestamp) -> bool {
        self.not_before <= now && now < self.not_after
    }
}

/// What one port of a running member says in a TLS handshake. All of it is public.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Handshake {
    /// The name of the authority that issued the certificate that the member presents;
    /// `None` if it does not use TLS.
    pub issuer: Option<String>,
    /// The names of the authorities that it has loaded, one for each certificate; `None`
    /// if it does not ask for a client certificate.
    pub accepts: Option<Vec<String>>,
    /// Why it refused the certificate that its peers, or this tool, present.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<Refused>,
}

/// Why a member refuses a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Refused {
    /// It has not loaded the authority that signed it.
    Authority,
    /// The certificate is not valid now, or that of the authority is not.
    Expired,
    /// Anything else.
    Other,
}

/// What a certificate contains, and whether its key belongs to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Facts {
    /// The common name of the subject.
    pub subject: String,
    /// The common name of the issuer.
    pub issuer: String,
    /// What it is for, by its extensions.
    pub usage: Usage,
    /// DNS names it is valid for.
    pub dns_names: BTreeSet<String>,
    /// Addresses it is valid for.
    pub ip_addresses: BTreeSet<IpAddr>,
    /// Valid from.
    pub not_before: Timestamp,
    /// Valid until.
    pub not_after: Timestamp,
    /// SHA-256 of the DER form, in hexadecimal.
    pub sha256: String,
    /// SHA-256 of the public key, in hexadecimal. It stays the same if the
    /// certificate is renewed with the same key.
    #[serde(default)]
    pub key_sha256: String,
    /// Whether the private key stored with it belongs to it.
    pub key_matches: bool,
    /// SHA-256 of the public key of the authority that signed it, in hexadecimal, if that
    /// authority is stored with it. An authority can have signed itself.
    pub signed_by: Option<String>,
}

impl Facts {
    /// Whether it has this DNS name, or a wildcard for it.
    pub(crate) fn is_for(&self, host: &str) -> bool {
        let wildcard = host.split_once('.').map(|(_, parent)| format!("*.{parent}"));
        self.dns_names.iter().any(|name| name == host || Some(name) == wildcard.as_ref())
    }
}

/// What a client has to show to connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shows {
    /// Nothing, and it does not use TLS.
    Plain,
    /// Nothing, but it uses TLS.
    Tls,
    /// A certificate.
    Certificate,
}

impl std::fmt::Display for Shows {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Shows::Plain => "without TLS",
            Shows::Tls => "without a certificate",
            Shows::Certificate => "with a certificate",
        })
    }
}
