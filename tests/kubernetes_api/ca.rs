//! A test CA that issues client certificates and runs a TLS server on 127.0.0.1.

use std::sync::Arc;

use bytes::Bytes;
use http::{Request, Response};
use http_body_util::Full;
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use jiff::Timestamp;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::{
    RootCertStore, ServerConfig, crypto::aws_lc_rs::default_provider, server::WebPkiClientVerifier,
};
use rustls_pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

pub struct TestCa(CertifiedIssuer<'static, KeyPair>);

impl TestCa {
    pub fn new() -> Self {
        let mut own = CertificateParams::default();
        own.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        own.distinguished_name.push(DnType::CommonName, "authority");
        TestCa(CertifiedIssuer::self_signed(own, KeyPair::generate().expect("a key")).expect("signed"))
    }

    pub fn pem(&self) -> String {
        self.0.pem()
    }

    /// The `status` of an ExecCredential with a certificate for this name.
    pub fn issue(&self, name: &str, until: Timestamp) -> Value {
        let (mut wanted, key) = (CertificateParams::default(), KeyPair::generate().expect("a key"));
        wanted.distinguished_name.push(DnType::CommonName, name);
        wanted.not_after = time::OffsetDateTime::from_unix_timestamp(until.as_second()).expect("a time");
        let certificate = wanted.signed_by(&key, &self.0).expect("signed");
        json!({ "clientCertificateData": certificate.pem(), "clientKeyData": key.serialize_pem() })
    }

    /// Serves for as long as the runtime lives, and returns the URL. `respond` also gets the name in
    /// the client's certificate.
    pub async fn serve<F: Future<Output = Response<Full<Bytes>>> + Send + 'static>(
        &self,
        respond: impl Fn(Request<Incoming>, Option<String>) -> F + Send + Sync + 'static,
    ) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("https://{}", listener.local_addr().expect("an address"));
        let (tls, respond) = (self.acceptor(), Arc::new(respond));
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                stream.set_nodelay(true).expect("a TCP socket");
                let (accepted, respond) = (tls.accept(stream), respond.clone());
                tokio::spawn(async move {
                    let stream = accepted.await.ok()?;
                    let name = stream.get_ref().1.peer_certificates().map(|chain| name_in(&chain[0]));
                    let service = service_fn(move |request| {
                        let response = respond(request, name.clone());
                        async { Ok::<_, !>(response.await) }
                    });
                    let served = http1::Builder::new().serve_connection(TokioIo::new(stream), service);
                    served.with_upgrades().await.ok()
                });
            }
        });
        url
    }

    fn acceptor(&self) -> TlsAcceptor {
        let key = KeyPair::generate().expect("a key");
        let wanted = CertificateParams::new(["127.0.0.1".to_owned()]).expect("an address");
        let chain = vec![wanted.signed_by(&key, &self.0).expect("signed").der().clone()];
        let mut roots = RootCertStore::empty();
        roots.add(self.0.der().clone()).expect("an authority");
        let provider = Arc::new(default_provider());
        let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone())
            .allow_unauthenticated()
            .build();
        let config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .expect("TLS versions")
            .with_client_cert_verifier(clients.expect("a verifier"));
        let config = config.with_single_cert(chain, PrivateKeyDer::Pkcs8(key.serialize_der().into()));
        Arc::new(config.expect("a matching key")).into()
    }
}

fn name_in(der: &[u8]) -> String {
    let (_, certificate) = x509_parser::parse_x509_certificate(der).expect("it was verified");
    let name = certificate.subject().iter_common_name().next().expect("a name");
    name.as_str().expect("text").to_owned()
}

/// A response with JSON.
pub fn reply(code: u16, body: &Value) -> Response<Full<Bytes>> {
    Response::builder().status(code).body(Full::from(body.to_string())).expect("a response")
}

/// A response with a `Status` that is a failure.
pub fn refusal(code: u16, message: &str) -> Response<Full<Bytes>> {
    reply(code, &json!({ "kind": "Status", "status": "Failure", "code": code, "message": message }))
}
