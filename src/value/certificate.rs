//! Certificate requests, parsed certificates, credentials and the results of TLS handshakes.
//!
//! `pki` issues certificates, and `kubernetes` stores them.

use std::{collections::BTreeSet, fmt, net::IpAddr, str::FromStr};

use jiff::{SignedDuration, Timestamp};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The server name (SNI) for probe handshakes. It identifies us when the member logs the rejected connection.
pub(crate) const PROBE_SERVER_NAME: &str = "check-by-etcdctl-stack.invalid";

/// How far certificates are backdated to allow for clock skew between nodes and clients. Public CAs do the same:
/// <https://community.letsencrypt.org/t/time-zone-considerations-needed-for-certificates/23130>
pub const BACKDATED: SignedDuration = SignedDuration::from_hours(1);

/// What a certificate is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Usage {
    /// Signs other certificates, and nothing else.
    #[serde(rename = "authority")]
    Ca,
    /// For both server and client authentication. Members need both, because they connect to each other and etcd's
    /// gateway connects to its own port.
    ServerAndClient,
    /// For clients only.
    Client,
    /// For servers only. This tool never issues such certificates.
    Server,
}

/// Which connections a certificate is for. Client and peer connections have separate CAs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Side {
    /// Between clients and members.
    Client,
    /// Between members.
    Peer,
}

impl Side {
    /// The client side and the peer side.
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
    /// What the certificate is used for.
    pub usage: Usage,
    /// The DNS names that the certificate is valid for, including wildcards.
    pub dns_names: BTreeSet<String>,
    /// The IP addresses that the certificate is valid for.
    pub ip_addresses: BTreeSet<IpAddr>,
    /// The certificate's lifetime in days, counted from when it is issued.
    pub days: u32,
    /// Whether a leaf certificate expires together with its CA. If so, `days` does not apply.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ends_with_ca: bool,
}

/// A certificate and its private key.
///
/// To keep the key private, this type is not serializable and its `Debug` output omits the key. The key is not zeroed
/// on drop. Writing a Secret makes copies of the key, and we could not zero those anyway.
#[derive(Clone, PartialEq, Eq)]
pub struct Pair {
    /// The certificate in PEM format. If an intermediate CA signed it, that CA's certificate follows.
    pub certificate_pem: String,
    /// The private key in PEM format: PKCS#8, SEC1 or PKCS#1. The keys that we generate are PKCS#8.
    pub key_pem: String,
}

/// Shows the certificate, never the key.
impl fmt::Debug for Pair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Pair { certificate_pem, key_pem: _ } = self;
        f.debug_struct("Pair").field("certificate_pem", certificate_pem).finish_non_exhaustive()
    }
}

/// What to write to a certificate's Secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Writes {
    /// Issues the first certificate. Keeps one that an earlier attempt or another run has already written.
    First,
    /// Reissues the certificate with a new key. A CA keeps its existing key.
    Another,
    /// Stores a new CA next to the current CA, to start a rotation.
    Next,
    /// Issues a certificate signed by the new CA.
    ByNext,
    /// Replaces the current CA with the new CA.
    TakesOver,
}

/// The contents of a TLS Secret, used to connect to a member or to sign other certificates.
#[derive(Clone)]
pub struct Credentials {
    /// The trusted CAs in PEM format, newest first. May be empty in a CA's own Secret.
    pub ca_pem: String,
    /// The certificate in PEM format.
    pub certificate_pem: String,
    /// The private key in PEM format: PKCS#8, SEC1 or PKCS#1.
    pub key_pem: String,
    /// The replacement CA during a rotation. Only set in a CA's own Secret.
    pub next: Option<Pair>,
}

/// Omits all fields, so that the private key is never printed.
impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

/// One CA certificate from a CA bundle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ca {
    /// The CA's subject, shortened to the common name if it has no other attributes.
    pub name: String,
    /// SHA-256 of the DER form, in hexadecimal.
    pub sha256: String,
    /// SHA-256 of the public key, in hexadecimal.
    pub key_sha256: String,
    /// The start of the validity period.
    pub not_before: Timestamp,
    /// The end of the validity period.
    pub not_after: Timestamp,
}

impl Ca {
    /// Returns true if `now` is within the CA's validity period.
    pub fn is_valid(&self, now: Timestamp) -> bool {
        self.not_before <= now && now < self.not_after
    }
}

/// The result of a TLS handshake with one port of a running member. Contains nothing secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Handshake {
    /// The name of the CA that issued the member's certificate, or `None` if the port does not use TLS.
    pub issuer: Option<String>,
    /// The name of each CA certificate that the member trusts, or `None` if it does not request a client certificate.
    pub accepts: Option<Vec<String>>,
    /// Why the member rejected the certificate presented to it: the peer certificate, or this tool's certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refused: Option<Refused>,
}

/// Why a member rejects a client certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Refused {
    /// The member has not loaded the CA that signed the certificate.
    #[serde(rename = "authority")]
    Ca,
    /// The certificate or its CA has expired or is not valid yet.
    Expired,
    /// Any other reason.
    Other,
}

/// A certificate's serial number. It is written in hexadecimal.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Serial(pub Vec<u8>);

impl FromStr for Serial {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let byte = |index: usize| u8::from_str_radix(text.get(index..index + 2)?, 16).ok();
        let bytes: Option<Vec<u8>> = (0..text.len()).step_by(2).map(byte).collect();
        bytes.filter(|bytes| !bytes.is_empty()).map(Serial).ok_or("a serial number is not hexadecimal")
    }
}

impl TryFrom<String> for Serial {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl From<Serial> for String {
    fn from(serial: Serial) -> String {
        serial.to_string()
    }
}

impl fmt::Display for Serial {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(formatter, "{byte:02x}"))
    }
}

/// The parsed contents of a certificate, and whether the stored private key matches it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Facts {
    /// The common name of the subject.
    pub subject: String,
    /// The common name of the issuer.
    pub issuer: String,
    /// The certificate's purpose, derived from its X.509 extensions.
    pub usage: Usage,
    /// The DNS names that the certificate is valid for.
    pub dns_names: BTreeSet<String>,
    /// The IP addresses that the certificate is valid for.
    pub ip_addresses: BTreeSet<IpAddr>,
    /// The start of the validity period.
    pub not_before: Timestamp,
    /// The end of the validity period.
    pub not_after: Timestamp,
    /// SHA-256 of the DER form, in hexadecimal.
    pub sha256: String,
    /// SHA-256 of the public key, in hexadecimal. It stays the same if the
    /// certificate is renewed with the same key.
    #[serde(default)]
    pub key_sha256: String,
    /// Whether the stored private key matches the certificate.
    pub key_matches: bool,
    /// The hex-encoded SHA-256 of the signing CA's public key, or `None` if that CA is not stored with the certificate.
    /// For a self-signed CA, this is the hash of its own key.
    pub signed_by: Option<String>,
    /// The serial number. `None` in recordings of earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serial: Option<Serial>,
}

impl Facts {
    /// Returns true if the certificate covers `host`, exactly or through a wildcard.
    pub(crate) fn covers_host(&self, host: &str) -> bool {
        let wildcard = host.split_once('.').map(|(_, parent)| format!("*.{parent}"));
        self.dns_names.iter().any(|name| name == host || Some(name) == wildcard.as_ref())
    }
}

/// The level of transport security that a client needs in order to connect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shows {
    /// No TLS.
    Plain,
    /// TLS without a client certificate.
    Tls,
    /// TLS with a client certificate.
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
