//! Loads a client certificate and its private key for rustls.
//!
//! rustls normally checks that the key matches the certificate, but its parser rejects X.509 version 1. Both
//! `openssl x509 -req` and MicroK8s issue that version, and Go servers accept it, so we do the check ourselves.

use rustls::{crypto::aws_lc_rs::sign::any_supported_type, sign::CertifiedKey};
use rustls_pki_types::{
    CertificateDer, PrivateKeyDer,
    pem::{self, PemObject as _},
};

use super::{
    facts::{first_certificate, parse},
    key::MALFORMED_PEM,
};

const KEY_TYPES: &str = "this tool cannot sign with a private key of this type: use a certificate with RSA of 2048 to \
                         8192 bits, ECDSA P-256, P-384 or P-521, or Ed25519";

/// Loads a certificate chain and its private key from PEM. Fails if the key is unsupported or does not match.
pub(crate) fn load_client_identity(certificate_pem: &[u8], key_pem: &[u8]) -> Result<CertifiedKey, String> {
    let first = first_certificate(certificate_pem).map_err(|error| format!("{error} of the client"))?;
    let public = parse(&first).map_err(|error| error.to_string())?.public_key().raw.to_vec();
    let key = PrivateKeyDer::from_pem_slice(key_pem).map_err(|error| match error {
        pem::Error::NoItemsFound => format!("private key: {error}"),
        _ => format!("private key: {MALFORMED_PEM}"),
    })?;
    let key = any_supported_type(&key).map_err(|_| KEY_TYPES)?;
    if key.public_key().is_some_and(|own| *own != *public) {
        return Err("the private key belongs to another certificate".to_owned());
    }
    Ok(CertifiedKey::new(CertificateDer::pem_slice_iter(certificate_pem).flatten().collect(), key))
}
