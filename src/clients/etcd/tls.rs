//! Opens TLS connections to a member, and records what the member sends in the handshake.
//!
//! etcd reloads its certificate for every handshake, but only loads its CAs at startup. A Secret therefore cannot
//! tell us which CAs a running member trusts. The handshake does tell us, because the member lists its CAs when it
//! requests a client certificate.

use std::{
    fmt, io,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use rustls::{
    AlertDescription, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureAlgorithm,
    SignatureScheme,
    client::{
        ResolvesClientCert, WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    },
    crypto::aws_lc_rs::default_provider,
    sign::{CertifiedKey, Signer, SigningKey},
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject};
use tokio::io::AsyncReadExt;
use tokio_rustls::{TlsConnector, client::TlsStream};

use super::{CONNECT_TIMEOUT, Dial, Error, Stream};
use crate::{
    clients::pki,
    value::certificate::{Credentials, PROBE_SERVER_NAME, Refused},
};

mod accept_any_server;

pub(super) use accept_any_server::AcceptAnyServer;

/// How long to wait for a member to reject our certificate. A member that accepts it may send nothing until it
/// receives a request.
const REJECTION_TIMEOUT: Duration = Duration::from_secs(2);

/// The information that a member sends in a TLS handshake. None of it is secret.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hello {
    /// The member's DER-encoded certificate, or `None` if the port does not use TLS.
    pub presents: Option<Vec<u8>>,
    /// The DER-encoded subject of each CA certificate that the member has loaded, or `None` if it does not request
    /// a client certificate.
    pub accepts: Option<Vec<Vec<u8>>>,
    /// Why the member rejected our client certificate, if it did.
    pub refused: Option<Refused>,
}

/// Probes a port with a TLS handshake, and tests whether the member accepts `credentials`, if given. The member's
/// own certificate is not verified, because no request is sent.
///
/// # Errors
///
/// [`Error::Unreachable`] if the port cannot be reached, [`Error::Unusable`] if the
/// credentials cannot be used.
pub async fn hello(dial: &Dial, credentials: Option<&Credentials>) -> Result<Hello, Error> {
    let Some(identity) = credentials.map(client_identity).transpose()? else {
        return handshake(dial, None).await;
    };
    match handshake(dial, Some(CertifiedKey::new(identity.cert.clone(), Arc::new(FakeSigningKey)))).await? {
        // The fake key may have caused this rejection: etcd releases built with an old Go send the same alert for a
        // bad signature as for a bad certificate. Retry with the real key.
        Hello { refused: Some(Refused::Other), .. } => handshake(dial, Some(identity)).await,
        last_hello => Ok(last_hello),
    }
}

async fn handshake(dial: &Dial, identity: Option<CertifiedKey>) -> Result<Hello, Error> {
    let has_identity = identity.is_some();
    let tls = Tls::with_verifier(PROBE_SERVER_NAME, Arc::new(AcceptAnyServer), identity)?;
    let stream = dial().await.map_err(|error| Error::Unreachable((&error).into()))?;
    // In TLS 1.3, a rejected client certificate only shows up on the first read after the handshake.
    let response = match tokio::time::timeout(CONNECT_TIMEOUT, tls.connect(stream)).await {
        Ok(Ok(mut stream)) => tokio::time::timeout(REJECTION_TIMEOUT, stream.read(&mut [0])).await,
        failed => failed.map(|failed| failed.map(|_| 0)),
    };
    let last_hello = tls.last_hello();
    match response {
        Err(_) if last_hello.presents.is_none() => Err(Error::unreachable("no answer to a TLS handshake")),
        Ok(Err(error)) if last_hello.presents.is_none() && as_tls_error(&error).is_none() => {
            Err(Error::unreachable(error.to_string()))
        }
        Ok(Err(error)) if has_identity => Ok(Hello { refused: rejection_reason(&error), ..last_hello }),
        Ok(_) | Err(_) => Ok(last_hello),
    }
}

/// A fake private key that lets us test a certificate without completing the handshake.
///
/// A member checks the certificate first, so a complaint about the signature means that the certificate is good. We
/// avoid completing the handshake because, on the peer port, the member would then resolve every name in the
/// certificate, causing hundreds of DNS queries per plan.
#[derive(Debug)]
struct FakeSigningKey;

impl SigningKey for FakeSigningKey {
    fn choose_scheme(&self, _: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        Some(Box::new(FakeSigningKey))
    }

    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::ECDSA
    }
}

impl Signer for FakeSigningKey {
    fn sign(&self, _: &[u8]) -> Result<Vec<u8>, rustls::Error> {
        Ok(vec![0])
    }

    fn scheme(&self) -> SignatureScheme {
        SignatureScheme::ECDSA_NISTP256_SHA256
    }
}

/// Returns the underlying TLS error, or `None` if the connection itself failed.
fn as_tls_error(error: &io::Error) -> Option<&rustls::Error> {
    error.get_ref()?.downcast_ref()
}

/// Returns why the member rejected our certificate. Returns `None` for other failures, such as a bad signature or a
/// client address that the certificate does not list.
fn rejection_reason(error: &io::Error) -> Option<Refused> {
    match as_tls_error(error)? {
        rustls::Error::AlertReceived(alert) => match alert {
            AlertDescription::UnknownCA => Some(Refused::Ca),
            AlertDescription::CertificateExpired => Some(Refused::Expired),
            AlertDescription::BadCertificate | AlertDescription::CertificateUnknown => Some(Refused::Other),
            _ => None,
        },
        _ => None,
    }
}

/// A TLS connector for one port of a member. Clones share the record of the last handshake.
#[derive(Clone)]
pub(super) struct Tls {
    connector: TlsConnector,
    name: ServerName<'static>,
    recorder: Arc<HandshakeRecorder>,
}

impl fmt::Debug for Tls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tls").field("name", &self.name).finish_non_exhaustive()
    }
}

impl Tls {
    /// Creates a mutual TLS connector. The member's certificate must be valid for `server_name`, and signed by a CA
    /// in `credentials`.
    pub fn new(server_name: &str, credentials: &Credentials) -> Result<Tls, Error> {
        let identity = client_identity(credentials)?;
        let verifier = ca_verifier(parse_root_store(&credentials.ca_pem)?)?;
        Tls::with_verifier(server_name, verifier, Some(identity))
    }

    pub(super) fn with_verifier(
        server_name: &str,
        verifier: Arc<dyn ServerCertVerifier>,
        identity: Option<CertifiedKey>,
    ) -> Result<Tls, Error> {
        let recorder = Arc::new(HandshakeRecorder {
            identity: identity.map(Arc::new),
            verifier,
            last_hello: Mutex::default(),
        });
        let mut config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
            .with_safe_default_protocol_versions()
            .map_err(unusable_error)?
            .dangerous()
            .with_custom_certificate_verifier(recorder.clone())
            .with_client_cert_resolver(recorder.clone());
        config.alpn_protocols = vec![b"h2".to_vec()];
        let name = ServerName::try_from(server_name.to_owned()).map_err(unusable_error)?;
        Ok(Tls { connector: TlsConnector::from(Arc::new(config)), name, recorder })
    }

    /// Clears the record of the last handshake, and performs a new one that offers HTTP/2.
    pub async fn connect(&self, stream: Box<dyn Stream>) -> io::Result<TlsStream<Box<dyn Stream>>> {
        self.recorder.record(|hello| *hello = Hello::default());
        self.connector.connect(self.name.clone(), stream).await
    }

    /// Performs a handshake that offers only HTTP/1.1.
    pub async fn connect_for_http(&self, stream: Box<dyn Stream>) -> io::Result<TlsStream<Box<dyn Stream>>> {
        self.connector.with_alpn(vec![b"http/1.1".to_vec()]).connect(self.name.clone(), stream).await
    }

    /// Returns what the member sent in the last handshake.
    pub fn last_hello(&self) -> Hello {
        self.recorder.last_hello.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

fn client_identity(credentials: &Credentials) -> Result<CertifiedKey, Error> {
    pki::load_client_identity(credentials.certificate_pem.as_bytes(), credentials.key_pem.as_bytes())
        .map_err(unusable_error)
}

/// Builds a verifier that accepts certificates signed by any CA in `roots`.
pub(super) fn ca_verifier(roots: RootCertStore) -> Result<Arc<dyn ServerCertVerifier>, Error> {
    let provider = Arc::new(default_provider());
    Ok(WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider)
        .build()
        .map_err(unusable_error)?)
}

pub(super) fn parse_root_store(ca_pem: &str) -> Result<RootCertStore, Error> {
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(ca_pem.as_bytes()).flatten() {
        roots.add(certificate).map_err(unusable_error)?;
    }
    if roots.is_empty() {
        Err(unusable_error("no `CERTIFICATE` block in the PEM text of the CA"))
    } else {
        Ok(roots)
    }
}

fn unusable_error(error: impl fmt::Display) -> Error {
    Error::Unusable(error.to_string())
}

/// Hooks into rustls to record the server's certificate and the CAs that it accepts.
#[derive(Debug)]
struct HandshakeRecorder {
    identity: Option<Arc<CertifiedKey>>,
    verifier: Arc<dyn ServerCertVerifier>,
    last_hello: Mutex<Hello>,
}

impl HandshakeRecorder {
    fn record(&self, update: impl FnOnce(&mut Hello)) {
        update(&mut self.last_hello.lock().unwrap_or_else(PoisonError::into_inner));
    }
}

impl ResolvesClientCert for HandshakeRecorder {
    fn resolve(&self, ca_names: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.record(|hello| hello.accepts = Some(ca_names.iter().map(|name| name.to_vec()).collect()));
        self.identity.clone()
    }

    fn has_certs(&self) -> bool {
        true
    }
}

impl ServerCertVerifier for HandshakeRecorder {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.record(|hello| hello.presents = Some(certificate.to_vec()));
        self.verifier.verify_server_cert(certificate, intermediates, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.verifier.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.verifier.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.verifier.supported_verify_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_credentials_are_reported_before_dialling() {
        let ca_pem = include_str!("../pki/fixtures/p256.crt").to_owned();
        let key = include_str!("../pki/fixtures/p256-sec1.key").to_owned();
        let good = Credentials { ca_pem: ca_pem.clone(), certificate_pem: ca_pem, key_pem: key, next: None };
        let attempt = |credentials: &Credentials| {
            let tls = Tls::new("orders-0", credentials);
            tls.map(drop).map_err(|error| error.to_string())
        };
        assert_eq!(attempt(&good), Ok(()));
        let text = "hello".to_owned();
        let other_key = include_str!("../pki/fixtures/rsa-pkcs1.key").to_owned();
        for (credentials, wanted) in [
            (Credentials { ca_pem: text.clone(), ..good.clone() }, "PEM text of the CA"),
            (Credentials { certificate_pem: text.clone(), ..good.clone() }, "PEM text of the client"),
            (Credentials { key_pem: text, ..good.clone() }, "private key"),
            (Credentials { key_pem: other_key, ..good.clone() }, "belongs to another certificate"),
        ] {
            let error = attempt(&credentials).unwrap_err();
            assert!(error.contains(wanted), "{error}");
        }
    }
}
