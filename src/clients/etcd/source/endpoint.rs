//! Connects to one endpoint of a move's source, interpreting the environment variables as `etcdctl` does. See
//! `newTLSConfig` in etcd's `client/v3/config.go`.

use std::sync::Arc;

use http::Uri;

use super::{dial_tcp, trust::Trust};
use crate::{
    clients::{
        etcd::{
            Client, Error,
            channel::Route,
            login::Login,
            tls::{AcceptAnyServer, Tls},
        },
        input::{self, non_empty_env},
        pki,
    },
    value::{certificate::Shows, limit},
};

pub struct Endpoint {
    /// The URL as written in `ETCDCTL_ENDPOINTS`.
    pub url: String,
    pub client: Client,
    /// The certificate verifier. `None` without TLS, or if any certificate is accepted.
    trust: Option<Arc<Trust>>,
}

/// The TLS settings from the environment, shared by all endpoints.
pub struct TlsSettings {
    pub ca_pem: Option<String>,
    certificate_and_key: Option<(String, String)>,
    skips_verification: bool,
    /// Whether an endpoint without a scheme uses TLS.
    prefers_tls: bool,
}

fn read_file_from_env(name: &str) -> Result<Option<String>, String> {
    let read = non_empty_env(name).map(|path| input::text(path, limit::CREDENTIAL)).transpose();
    read.map_err(|error| format!("the file in {name} cannot be read: {error}"))
}

/// Reads a boolean variable, accepting the same spellings as Go's `strconv.ParseBool`.
fn bool_from_env(name: &str) -> Result<Option<bool>, String> {
    match non_empty_env(name).as_deref() {
        None => Ok(None),
        Some("1" | "t" | "T" | "true" | "True" | "TRUE") => Ok(Some(true)),
        Some("0" | "f" | "F" | "false" | "False" | "FALSE") => Ok(Some(false)),
        Some(_) => Err(format!("{name} must be `true` or `false`")),
    }
}

fn login_from_env() -> Result<Option<Login>, String> {
    let Some(user) = non_empty_env("ETCDCTL_USER") else { return Ok(None) };
    let password = non_empty_env("ETCDCTL_PASSWORD");
    let user_and_password =
        password.as_deref().map(|password| (user.as_str(), password)).or(user.split_once(':'));
    let (user, password) =
        user_and_password.ok_or("ETCDCTL_USER has no password, and ETCDCTL_PASSWORD is not set")?;
    Ok(Some(Login::of(user, password.to_owned())))
}

impl TlsSettings {
    pub fn read() -> Result<Self, String> {
        let ca_pem = read_file_from_env("ETCDCTL_CACERT")?;
        let certificate = read_file_from_env("ETCDCTL_CERT")?;
        let key = read_file_from_env("ETCDCTL_KEY")?;
        if certificate.is_some() != key.is_some() {
            return Err("only one of ETCDCTL_CERT and ETCDCTL_KEY is set".to_owned());
        }
        let skips_verification = bool_from_env("ETCDCTL_INSECURE_SKIP_TLS_VERIFY")? == Some(true);
        let prefers_tls = bool_from_env("ETCDCTL_INSECURE_TRANSPORT")? == Some(false)
            || skips_verification
            || ca_pem.is_some()
            || certificate.is_some();
        Ok(TlsSettings { ca_pem, certificate_and_key: certificate.zip(key), skips_verification, prefers_tls })
    }

    fn build_tls(&self, host: &str) -> Result<(Tls, Option<Arc<Trust>>), Error> {
        let name =
            non_empty_env("ESTACK_SOURCE_NAME").unwrap_or_else(|| host.trim_matches(['[', ']']).to_owned());
        let own = self
            .certificate_and_key
            .as_ref()
            .map(|(own, key)| pki::load_client_identity(own.as_bytes(), key.as_bytes()));
        let own =
            own.transpose().map_err(|why| Error::Unusable(format!("ETCDCTL_CERT and ETCDCTL_KEY: {why}")))?;
        if self.skips_verification {
            return Ok((Tls::with_verifier(&name, Arc::new(AcceptAnyServer), own)?, None));
        }
        let trust = Arc::new(Trust::of(self.ca_pem.as_deref())?);
        Ok((Tls::with_verifier(&name, trust.clone(), own)?, Some(trust)))
    }
}

impl Endpoint {
    pub fn at(raw_url: &str, tls_settings: &TlsSettings) -> Result<Self, String> {
        let is_tcp = |url: &Uri| url.scheme_str().is_none_or(|scheme| ["http", "https"].contains(&scheme));
        let url = raw_url
            .parse::<Uri>()
            .ok()
            .filter(|url| url.host().is_some() && is_tcp(url) && !raw_url.contains('@'));
        let url =
            url.ok_or("ETCDCTL_ENDPOINTS has an entry that is not https://HOST:PORT or http://HOST:PORT")?;
        let host = url.host().unwrap_or_default();
        let has_tls = url.scheme_str().map_or(tls_settings.prefers_tls, |scheme| scheme == "https");
        let (tls, trust) = if has_tls {
            let (tls, trust) = tls_settings.build_tls(host).map_err(|error| error.to_string())?;
            (Some(tls), trust)
        } else {
            (None, None)
        };
        let dial = dial_tcp(format!("{host}:{}", url.port_u16().unwrap_or(2379)));
        let route = Route::new(host, dial, tls).map_err(|error| error.to_string())?;
        Ok(Endpoint { url: raw_url.to_owned(), client: Client::from_route(route, login_from_env()?), trust })
    }

    /// Returns a client that does not log in, because logging in needs a quorum.
    pub fn anonymous_client(&self) -> Client {
        Client::from_route(self.client.route.clone(), None)
    }

    /// Returns whether the endpoint uses TLS, and whether it asks for a client certificate. Call this after the
    /// first handshake. Later handshakes resume the TLS session, and do not ask for a certificate again.
    pub fn observed_tls_mode(&self) -> Shows {
        match (&self.client.route.tls, self.client.hello().accepts) {
            (None, _) => Shows::Plain,
            (Some(_), None) => Shows::Tls,
            (Some(_), Some(_)) => Shows::Certificate,
        }
    }

    pub fn is_unverified(&self) -> bool {
        self.client.route.tls.is_some() && self.trust.is_none()
    }

    /// Describes `error` for the user, with a more specific cause if the TLS handshake failed.
    pub fn describe_error(&self, error: &Error) -> String {
        let Error::Refused(text) = error else { return error.to_string() };
        // If a `HandshakeFailure` alert arrives before the server's certificate, no cipher or key type could be
        // agreed on.
        let has_nothing_in_common =
            text.contains("HandshakeFailure") && self.client.hello().presents.is_none();
        match self.trust.as_ref().and_then(|trust| trust.rejection_reason()) {
            Some(rejection_reason) => rejection_reason,
            None if has_nothing_in_common => {
                "the server has no cipher suite or key type in common with this tool. Allow a cipher suite \
                 with ECDHE and GCM, and give the server an RSA or ECDSA certificate"
                    .to_owned()
            }
            None => error.to_string(),
        }
    }
}
