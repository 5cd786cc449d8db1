//! A certificate verifier that accepts any server.

use rustls::{
    DigitallySignedStruct, Error, SignatureScheme,
    client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};

use crate::clients::crypto;

/// Skips verification of both the certificate and the handshake signature. A signature from an unverified
/// certificate proves nothing, and skipping it allows X.509 versions and key types that rustls cannot read.
#[derive(Debug)]
pub struct AcceptAnyServer;

impl ServerCertVerifier for AcceptAnyServer {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    /// Returns the default schemes plus ECDSA P-521, which `etcd --auto-tls` uses.
    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut all = crypto::provider().signature_verification_algorithms.supported_schemes();
        all.push(SignatureScheme::ECDSA_NISTP521_SHA512);
        all
    }
}
