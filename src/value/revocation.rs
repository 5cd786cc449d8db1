//! The record of a CA's client certificates, and the revocation list that etcd reads.
//!
//! The record is a key of the client CA's Secret, so it is kept, exported and deleted together with that CA. The list
//! can always be rebuilt from the record.

use std::collections::BTreeSet;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use yasna::{DERWriter, models::ObjectIdentifier, tags::TAG_UTCTIME};

use super::certificate::{Facts, Serial};

/// The key of the client CA's Secret that holds the [`ClientRecord`].
pub const RECORD_KEY: &str = "clients.json";

/// The key of the journal's ConfigMap that holds the rest of the stack's record, so that backup pods can mount it alone.
pub const ACCESS_KEY: &str = "access.json";

/// The format of the [`ClientRecord`].
const FORMAT: u32 = 1;

/// The end of the name of the ConfigMap that holds the revocation list.
pub const LIST_SUFFIX: &str = "-revoked-clients";

/// A certificate that was issued to a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClientCertificate {
    /// The serial number, in hexadecimal.
    #[schemars(with = "String")]
    pub serial: Serial,
    /// The name of the Secret that the certificate was written to.
    pub secret: String,
    /// The certificate's common name. It is empty if the client logs in with a password.
    pub common_name: String,
    /// The SHA-256 of the public key of the CA that signed the certificate.
    pub signed_by: String,
    /// When the certificate expires.
    #[schemars(with = "String")]
    pub not_after: Timestamp,
    /// Whether the certificate was issued by a release that kept no record. The client may then hold earlier
    /// certificates whose serial numbers are unknown.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_unrecorded: bool,
    /// Whether the certificate is revoked.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_revoked: bool,
}

impl ClientCertificate {
    /// Describes a certificate that is about to be written to `secret`. Returns `None` if its serial number or its
    /// signer is unknown.
    pub fn issued(secret: &str, facts: &Facts) -> Option<Self> {
        Some(ClientCertificate {
            serial: facts.serial.clone()?,
            secret: secret.to_owned(),
            common_name: facts.subject.clone(),
            signed_by: facts.signed_by.clone()?,
            not_after: facts.not_after,
            was_unrecorded: false,
            is_revoked: false,
        })
    }

    /// Returns the client's name for messages. A certificate without a common name is identified by its Secret.
    pub fn client(&self) -> &str {
        if self.common_name.is_empty() { &self.secret } else { &self.common_name }
    }
}

/// The client certificates that a CA has signed and that still matter: the valid ones, and the revoked ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientRecord {
    /// The certificates, oldest first.
    pub certificates: Vec<ClientCertificate>,
}

/// A [`ClientRecord`] as it is stored.
#[derive(Serialize, Deserialize)]
struct Stored<T> {
    format: u32,
    certificates: T,
}

impl ClientRecord {
    /// Parses the value under [`RECORD_KEY`].
    ///
    /// # Errors
    ///
    /// If the value is damaged or has a newer format. The message never quotes the value, which comes from a Secret.
    pub fn parse(json: &[u8]) -> Result<Self, String> {
        let damaged = |_| "it is damaged".to_owned();
        let stored: Stored<serde_json::Value> = serde_json::from_slice(json).map_err(damaged)?;
        if stored.format != FORMAT {
            return Err(format!(
                "it has format {}, but this version only reads format {FORMAT}",
                stored.format
            ));
        }
        Ok(ClientRecord { certificates: serde_json::from_value(stored.certificates).map_err(damaged)? })
    }

    /// Returns the value to store under [`RECORD_KEY`].
    pub fn to_json(&self) -> Vec<u8> {
        serde_json::json!(Stored { format: FORMAT, certificates: &self.certificates })
            .to_string()
            .into_bytes()
    }

    /// Returns the entry with this serial number.
    pub fn find(&self, serial: &Serial) -> Option<&ClientCertificate> {
        self.certificates.iter().find(|certificate| certificate.serial == *serial)
    }

    /// Returns the revoked certificates.
    pub fn revoked(&self) -> impl Iterator<Item = &ClientCertificate> {
        self.certificates.iter().filter(|certificate| certificate.is_revoked)
    }

    /// Adds certificates, or marks recorded ones as revoked. A revocation is never undone.
    ///
    /// Expired certificates are forgotten, so that renewals do not fill the Secret. Revoked certificates stay, because
    /// a shorter list would restart the members.
    pub fn add(&mut self, certificates: &[ClientCertificate], now: Timestamp) {
        self.certificates.retain(|recorded| recorded.is_revoked || recorded.not_after > now);
        for certificate in certificates {
            match self.certificates.iter_mut().find(|recorded| recorded.serial == certificate.serial) {
                Some(recorded) => recorded.is_revoked |= certificate.is_revoked,
                None => self.certificates.push(certificate.clone()),
            }
        }
    }
}

/// Encodes a version 2 revocation list in DER, which is the only form that etcd 3.6 and later accept (RFC 5280, 5.1).
///
/// etcd compares only the serial numbers, and ignores the issuer, the dates and the signature (`checkCRL` in
/// `client/pkg/transport/listener_tls.go`). The list is therefore unsigned and has fixed dates. That lets one list cover
/// both CAs during a rotation, and lets a plan know its exact bytes.
pub fn encode_list(serials: &BTreeSet<Serial>) -> Vec<u8> {
    const VERSION_2: u8 = 1;
    const ECDSA_WITH_SHA256: [u64; 7] = [1, 2, 840, 10045, 4, 3, 2];
    let write_algorithm = |writer: DERWriter<'_>| {
        writer.write_sequence(|algorithm| {
            algorithm.next().write_oid(&ObjectIdentifier::from_slice(&ECDSA_WITH_SHA256));
        });
    };
    let write_date = |writer: DERWriter<'_>| {
        writer.write_tagged_implicit(TAG_UTCTIME, |date| date.write_bytes(b"700101000000Z"));
    };
    let write_entries = |writer: DERWriter<'_>| {
        writer.write_sequence_of(|entries| {
            for Serial(bytes) in serials {
                entries.next().write_sequence(|entry| {
                    entry.next().write_bigint_bytes(bytes, true);
                    write_date(entry.next());
                });
            }
        });
    };
    yasna::construct_der(|writer| {
        writer.write_sequence(|list| {
            list.next().write_sequence(|contents| {
                contents.next().write_u8(VERSION_2);
                write_algorithm(contents.next());
                contents.next().write_sequence(|_issuer| {});
                write_date(contents.next());
                write_entries(contents.next());
            });
            write_algorithm(list.next());
            list.next().write_bitvec_bytes(&[0], 8);
        });
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

    fn certificate(serial: u8, expires_in_seconds: i64) -> ClientCertificate {
        ClientCertificate {
            serial: Serial(vec![serial]),
            secret: "orders-user-api".to_owned(),
            common_name: "api".to_owned(),
            signed_by: "ca".to_owned(),
            not_after: Timestamp::constant(NOW.as_second() + expires_in_seconds, 0),
            was_unrecorded: false,
            is_revoked: false,
        }
    }

    fn revoked(certificate: ClientCertificate) -> ClientCertificate {
        ClientCertificate { is_revoked: true, ..certificate }
    }

    #[test]
    fn record_forgets_expired_certificates_but_never_a_revocation() {
        let certificates = vec![certificate(1, -1), revoked(certificate(2, -1)), certificate(3, 1)];
        let mut record = ClientRecord { certificates };
        record.add(&[certificate(2, -1), revoked(certificate(3, 1)), certificate(4, 1)], NOW);
        assert_eq!(
            record.certificates,
            [revoked(certificate(2, -1)), revoked(certificate(3, 1)), certificate(4, 1)]
        );
    }

    #[test]
    fn damaged_or_newer_record_is_refused_without_quoting_it() {
        let record = ClientRecord { certificates: vec![revoked(certificate(1, 1))] };
        assert_eq!(ClientRecord::parse(&record.to_json()), Ok(record));
        let damaged = br#"{"format":1,"certificates":["hunter2"]}"#;
        assert_eq!(ClientRecord::parse(damaged), Err("it is damaged".to_owned()));
        assert_eq!(
            ClientRecord::parse(br#"{"format":2,"certificates":{},"more":1}"#),
            Err("it has format 2, but this version only reads format 1".to_owned())
        );
    }

    /// `openssl crl -inform DER -text` shows a version 2 list with the serial numbers 01 and 80.
    #[test]
    fn list_has_positive_serial_numbers_in_their_shortest_form() {
        let date = "170d3730303130313030303030305a";
        let algorithm = "300a06082a8648ce3d040302";
        let entries = format!("3029 3013 02020080 {date} 3012 020101 {date}");
        let expected = format!("305d 304b 020101 {algorithm} 3000 {date} {entries} {algorithm} 03020000");
        let der = encode_list(&[Serial(vec![1]), Serial(vec![0, 0, 0x80])].into());
        assert_eq!(Serial(der).to_string(), expected.replace(' ', ""));
    }

    #[test]
    fn serial_numbers_are_whole_bytes_in_hexadecimal() {
        assert_eq!("00ff1A".parse(), Ok(Serial(vec![0, 0xff, 0x1a])));
        assert!(["", "abc", "zz", "é"].iter().all(|text| text.parse::<Serial>().is_err()));
    }
}
