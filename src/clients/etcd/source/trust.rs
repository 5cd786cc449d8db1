//! Verifies the certificate of a move's source as `etcdctl` does, and explains why verification failed.

use std::sync::{Arc, Mutex, PoisonError};

use rustls::{
    CertificateError, DigitallySignedStruct, RootCertStore, SignatureScheme,
    client::{
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_name,
    },
    server::ParsedCertificate,
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject as _};

use crate::clients::{
    etcd::{
        Error,
        tls::{AcceptAnyServer, ca_verifier, parse_root_store},
    },
    pki,
};

const SKIP_VERIFY_HINT: &str = "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true skips certificate verification, \
    which is unsafe unless you trust the network path to the source cluster";
const KEY_TYPE_HINT: &str = "its certificate has an unsupported key type, such as RSA below 2048 bits";

/// The certificate verifier for one endpoint.
#[derive(Debug)]
pub struct Trust {
    /// The trusted CA certificates. As in Go, a server may also present one of these as its own certificate.
    trusted_certificates: Vec<CertificateDer<'static>>,
    chain_verifier: Arc<dyn ServerCertVerifier>,
    /// Why verification failed in the last handshake, if the cause is known.
    rejection_reason: Mutex<Option<&'static str>>,
}

impl Trust {
    /// Trusts the CAs in `ca_pem`, or the system's CAs if it is `None`.
    pub fn of(ca_pem: Option<&str>) -> Result<Self, Error> {
        let (trusted_certificates, roots) = match ca_pem {
            Some(pem) => {
                (CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().collect(), parse_root_store(pem)?)
            }
            None => {
                let all = rustls_native_certs::load_native_certs().certs;
                let mut roots = RootCertStore::empty();
                roots.add_parsable_certificates(all.iter().cloned());
                (all, roots)
            }
        };
        if roots.is_empty() {
            return Err(Error::Unusable(
                "no trusted CA certificates were found on this machine: set ETCDCTL_CACERT".to_owned(),
            ));
        }
        Ok(Trust {
            trusted_certificates,
            chain_verifier: ca_verifier(roots)?,
            rejection_reason: Mutex::default(),
        })
    }

    /// Explains why verification failed in the last handshake, and suggests a fix.
    pub fn rejection_reason(&self) -> Option<String> {
        let why = (*self.rejection_reason.lock().unwrap_or_else(PoisonError::into_inner))?;
        Some(format!("{why}. {SKIP_VERIFY_HINT}"))
    }

    fn record_rejection_reason<T>(
        &self,
        checked: Result<T, rustls::Error>,
        why: fn(&rustls::Error) -> Option<&'static str>,
    ) -> Result<T, rustls::Error> {
        *self.rejection_reason.lock().unwrap_or_else(PoisonError::into_inner) =
            checked.as_ref().err().and_then(why);
        checked
    }
}

/// Checks the name and validity period of a certificate that is itself in the trust store.
fn verify_directly_trusted(
    certificate: &CertificateDer<'_>,
    name: &ServerName<'_>,
    now: UnixTime,
) -> Result<ServerCertVerified, rustls::Error> {
    verify_server_name(&ParsedCertificate::try_from(certificate)?, name)?;
    let dates = pki::parse_ca(certificate).map_err(|_| CertificateError::BadEncoding)?;
    if !(dates.not_before.as_second()..=dates.not_after.as_second()).contains(&now.as_secs().cast_signed()) {
        return Err(CertificateError::Expired.into());
    }
    Ok(ServerCertVerified::assertion())
}

fn explain_certificate_error(error: &rustls::Error) -> Option<&'static str> {
    use CertificateError as Cause;
    let rustls::Error::InvalidCertificate(error) = error else { return None };
    // Some causes have no rustls variant of their own, so we match on the debug output.
    let mentions = |name: &str| format!("{error:?}").contains(name);
    Some(match error {
        Cause::UnknownIssuer | Cause::BadSignature => {
            "its certificate is from a CA that is not trusted: set ETCDCTL_CACERT to that CA"
        }
        Cause::NotValidForNameContext { presented, .. } if presented.is_empty() => {
            "its certificate has no subject alternative name, and the common name (CN) is not used to \
             verify host names"
        }
        Cause::NotValidForName | Cause::NotValidForNameContext { .. } => {
            "its certificate is not for this host: set ESTACK_SOURCE_NAME to one of the certificate's \
             subject alternative names"
        }
        Cause::Expired
        | Cause::ExpiredContext { .. }
        | Cause::NotValidYet
        | Cause::NotValidYetContext { .. } => "its certificate has expired, or is not valid yet",
        _ if mentions("UnsupportedCertVersion") => {
            "its certificate is X.509 version 1, which does not support subject alternative names"
        }
        _ if mentions("CaUsedAsEndEntity") => {
            "its certificate is a CA certificate: add that same certificate to ETCDCTL_CACERT"
        }
        _ if mentions("UnsupportedSignatureAlgorithm") => {
            "its certificate uses an unsupported signature algorithm, such as SHA-1"
        }
        _ => return None,
    })
}

impl ServerCertVerifier for Trust {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let checked = if self.trusted_certificates.iter().any(|trusted| trusted == certificate) {
            verify_directly_trusted(certificate, name, now)
        } else {
            self.chain_verifier.verify_server_cert(certificate, intermediates, name, ocsp, now)
        };
        self.record_rejection_reason(checked, explain_certificate_error)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.record_rejection_reason(
            self.chain_verifier.verify_tls12_signature(message, certificate, signed),
            |_| Some(KEY_TYPE_HINT),
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.record_rejection_reason(
            self.chain_verifier.verify_tls13_signature(message, certificate, signed),
            |_| Some(KEY_TYPE_HINT),
        )
    }

    /// Advertises more schemes than we can verify, so that the server sends its certificate and we can explain what
    /// is wrong with it.
    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        AcceptAnyServer.supported_verify_schemes()
    }
}
