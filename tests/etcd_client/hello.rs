//! Tests `hello`, which uses a TLS handshake to find out which certificate a member presents and which
//! CAs it trusts.

use std::{fs, sync::Arc};

use etcdctl_stack::{
    clients::etcd::{Dial, Error, Stream, hello},
    value::certificate::Refused,
};
use futures::FutureExt;
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, ServerConfig, SignatureScheme,
    client::danger::HandshakeSignatureValid,
    crypto::{aws_lc_rs::default_provider, verify_tls13_signature},
    server::danger::{ClientCertVerified, ClientCertVerifier},
};
use rustls_pki_types::{CertificateDer, PrivateKeyDer, UnixTime, pem::PemObject};
use tokio_rustls::TlsAcceptor;

use crate::{World, eventually};

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn tls_handshake_reveals_which_cas_a_member_has_loaded() {
    let world = World::new();
    let etcd = world.bootstrap();
    let client = world.client(&etcd);
    eventually(async || client.status().await).await;
    let port = etcd.dial(etcd.client_port);

    let seen = hello(&port, None).await.expect("reachable");
    assert_eq!(seen.accepts.as_ref().map(Vec::len), Some(1), "{seen:?}");
    assert!(seen.presents.is_some() && seen.refused.is_none(), "{seen:?}");

    let to = async |of: &World| hello(&port, Some(&of.credentials())).await.expect("reachable");
    let ours = to(&world).await;
    assert_eq!((ours.refused, &ours.accepts), (None, &seen.accepts));
    // After a handshake that succeeds, a peer would look up every name in the certificate.
    let log = || fs::read_to_string(world.directory.path().join("m0.log")).expect("a log");
    let has_failed = || log().contains("invalid signature by the client certificate").then_some(());
    eventually(async || has_failed().ok_or_else(|| Error::Ambiguous(log()))).await;
    assert_eq!(to(&World::new()).await.refused, Some(Refused::Ca));

    let plain = hello(&etcd.dial(etcd.metrics_port), None).await.expect("reachable");
    assert_eq!((plain.presents, plain.accepts), (None, None));
}

/// The official images of etcd 3.4.15 and older were built with Go 1.12 or older. No etcd that the
/// tests can build answers as they do.
#[tokio::test]
async fn signature_error_from_an_old_go_server_is_not_mistaken_for_a_rejected_certificate() {
    let credentials = World::new().credentials();
    let certificate = CertificateDer::from_pem_slice(credentials.certificate_pem.as_bytes()).unwrap();
    let key = PrivateKeyDer::from_pem_slice(credentials.key_pem.as_bytes()).unwrap();
    let config = ServerConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()
        .expect("TLS versions")
        .with_client_cert_verifier(Arc::new(OldGo));
    let acceptor = TlsAcceptor::from(Arc::new(config.with_single_cert(vec![certificate], key).unwrap()));
    let dial: Dial = Arc::new(move || {
        let (near, far) = tokio::io::duplex(1 << 16);
        tokio::spawn(acceptor.accept(far).map(drop));
        async { Ok(Box::new(near) as Box<dyn Stream>) }.boxed()
    });
    let said = hello(&dial, Some(&credentials)).await.unwrap();
    assert_eq!((said.accepts, said.refused), (Some(vec![]), None));
}

/// Accepts every certificate, and answers a bad signature with the alert `bad_certificate`.
#[derive(Debug)]
struct OldGo;

type Verdict = Result<HandshakeSignatureValid, rustls::Error>;

impl ClientCertVerifier for OldGo {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(&self, _: &[u8], _: &CertificateDer<'_>, _: &DigitallySignedStruct) -> Verdict {
        unreachable!("both ends prefer TLS 1.3")
    }

    fn verify_tls13_signature(
        &self,
        text: &[u8],
        by: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Verdict {
        verify_tls13_signature(text, by, signed, &default_provider().signature_verification_algorithms)
            .map_err(|_| CertificateError::NotValidForName.into())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        default_provider().signature_verification_algorithms.supported_schemes()
    }
}
