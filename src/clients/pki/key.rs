//! Reads private keys in the PKCS#8, PKCS#1 and SEC1 formats.

use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, PKCS_ECDSA_P384_SHA384, PKCS_ED25519, PKCS_RSA_SHA256};
use rustls_pki_types::{
    PrivateKeyDer,
    pem::{self, PemObject},
};
use x509_parser::certificate::X509Certificate;

use super::Error;

/// Replaces the PEM parser's own messages, which quote the malformed line. That line may be a whole private key.
pub(super) const MALFORMED_PEM: &str =
    "the PEM text is malformed, for example because it has lost its line breaks";

/// Reads the first private key in a PEM text.
pub(super) fn parse_private_key(pem: &[u8]) -> Result<KeyPair, Error> {
    if is_encrypted(pem) {
        return Err(Error::EncryptedKey);
    }
    let key = PrivateKeyDer::from_pem_slice(pem).map_err(|error| match error {
        pem::Error::NoItemsFound => Error::NoKey,
        _ => Error::NotKey(MALFORMED_PEM.to_owned()),
    })?;
    let key = KeyPair::try_from(&key).map_err(|error| Error::NotKey(error.to_string()))?;
    // `rcgen` also signs with P-521 and ML-DSA, but `x509-parser` cannot verify those signatures.
    let verifiable = [&PKCS_RSA_SHA256, &PKCS_ECDSA_P256_SHA256, &PKCS_ECDSA_P384_SHA384, &PKCS_ED25519];
    if !verifiable.contains(&key.algorithm()) {
        return Err(Error::NotKey("only RSA, ECDSA P-256 and P-384, and Ed25519 are supported".to_owned()));
    }
    Ok(key)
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
