//! A client's certificate with its key, as the TLS library presents it.
//!
//! That library parses the certificate to compare the keys, and refuses X.509 version 1. `openssl x509 -req` issues
//! that version, and so does MicroK8s. Servers in Go accept it, so the keys are compared here instead.

use rustls::{crypto::ring::default_provider, sign::CertifiedKey};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject as _};

use super::facts::{first_certificate, parse};

const KEY_TYPES: &str = "this tool cannot sign with a private key of this type: use a certificate with RSA of 2048 to \
                         4096 bits, ECDSA P-256 or P-384, or Ed25519";

/// The certificates and the key in these PEM texts, or why they cannot be used.
pub(crate) fn identity(certificate_pem: &[u8], key_pem: &[u8]) -> Result<CertifiedKey, String> {
    let first = first_certificate(certificate_pem).map_err(|error| format!("{error} of the client"))?;
    let public = parse(&first).map_err(|error| error.to_string())?.public_key().raw.to_vec();
    let key = PrivateKeyDer::from_pem_slice(key_pem).map_err(|error| format!("private key: {error}"))?;
    let key = default_provider().key_provider.load_private_key(key).map_err(|_| KEY_TYPES)?;
    if key.public_key().is_some_and(|own| *own != *public) {
        return Err("the private key belongs to another certificate".to_owned());
    }
    Ok(CertifiedKey::new(CertificateDer::pem_slice_iter(certificate_pem).flatten().collect(), key))
}
