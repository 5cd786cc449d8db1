//! Converts private keys to PKCS#8, the only format that `rcgen` accepts.
//!
//! SEC1 and PKCS#1 keys do not identify their algorithm, so we wrap them in a PKCS#8 structure that does.

use rcgen::KeyPair;
use rustls_pki_types::{
    PrivateKeyDer, PrivatePkcs8KeyDer,
    pem::{self, PemObject},
};
use x509_parser::{certificate::X509Certificate, public_key::PublicKey};

use super::Error;

/// Replaces the PEM parser's own messages, which quote the malformed line. That line may be a whole private key.
pub(super) const MALFORMED_PEM: &str =
    "the PEM text is malformed, for example because it has lost its line breaks";

/// The DER-encoded OIDs of rsaEncryption, id-ecPublicKey, prime256v1 and secp384r1 (RFC 8017, RFC 5480).
const RSA: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01];
const EC: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01];
const P256: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07];
const P384: &[u8] = &[0x2b, 0x81, 0x04, 0x00, 0x22];

/// Reads the first private key in a PEM text. The curve of a SEC1 key is taken from its certificate, because the
/// key need not name its curve.
pub(super) fn parse_private_key(pem: &[u8], certificate: &X509Certificate<'_>) -> Result<KeyPair, Error> {
    if is_encrypted(pem) {
        return Err(Error::EncryptedKey);
    }
    let key = PrivateKeyDer::from_pem_slice(pem).map_err(|error| match error {
        pem::Error::NoItemsFound => Error::NoKey,
        _ => Error::NotKey(MALFORMED_PEM.to_owned()),
    })?;
    let key = match key {
        PrivateKeyDer::Pkcs8(key) => key,
        PrivateKeyDer::Pkcs1(key) => wrap_in_pkcs8(RSA, &[0x05, 0x00], key.secret_pkcs1_der()),
        PrivateKeyDer::Sec1(key) => {
            wrap_in_pkcs8(EC, &der_element(0x06, curve_oid(certificate)?), key.secret_sec1_der())
        }
        _ => return Err(Error::NotKey("unknown type".to_owned())),
    };
    KeyPair::try_from(&key).map_err(|error| Error::NotKey(error.to_string()))
}

/// Returns true if the key pair and the certificate have the same public key.
pub(super) fn matches_certificate(key: &KeyPair, certificate: &X509Certificate<'_>) -> bool {
    key.public_key_raw() == certificate.public_key().subject_public_key.data.as_ref()
}

/// Detects an encrypted key. PKCS#8 marks encryption in the PEM label, while the older formats use a header.
fn is_encrypted(pem: &[u8]) -> bool {
    let text = String::from_utf8_lossy(pem);
    text.contains("BEGIN ENCRYPTED PRIVATE KEY") || text.contains("Proc-Type: 4,ENCRYPTED")
}

fn curve_oid(certificate: &X509Certificate<'_>) -> Result<&'static [u8], Error> {
    match certificate.public_key().parsed() {
        Ok(PublicKey::EC(point)) if point.key_size() == 256 => Ok(P256),
        Ok(PublicKey::EC(point)) if point.key_size() == 384 => Ok(P384),
        Ok(PublicKey::EC(point)) => {
            Err(Error::NotKey(format!("unsupported curve of {} bits", point.key_size())))
        }
        _ => Err(Error::NotKey("it is an EC key, but its certificate is not".to_owned())),
    }
}

/// Builds a `PrivateKeyInfo` (RFC 5208), which consists of version 0, the algorithm and the key.
fn wrap_in_pkcs8(algorithm: &[u8], parameter: &[u8], key: &[u8]) -> PrivatePkcs8KeyDer<'static> {
    let algorithm = der_element(0x30, &[&der_element(0x06, algorithm), parameter].concat());
    let body = [der_element(0x02, &[0]), algorithm, der_element(0x04, key)].concat();
    PrivatePkcs8KeyDer::from(der_element(0x30, &body))
}

/// Encodes a DER element. `body` must be shorter than 64 KiB, which is enough for any RSA key.
pub(super) fn der_element(tag: u8, body: &[u8]) -> Vec<u8> {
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
