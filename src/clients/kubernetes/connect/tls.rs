//! Configures TLS for the API server, with support for the X.509 version 1 client certificates of MicroK8s.

use std::sync::Arc;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use kube::{
    Config,
    client::{ConfigExt as _, RustlsTlsError},
};
use rustls::{ClientConfig, sign::SingleCertAndKey};

use crate::{
    clients::{input, pki},
    value::limit,
};

/// Builds the TLS configuration with kube. If kube rejects the client certificate, we load it ourselves.
pub fn of(config: &Config) -> Result<ClientConfig, kube::Error> {
    let refusal = match config.rustls_client_config() {
        Err(refusal @ kube::Error::RustlsTls(RustlsTlsError::InvalidPrivateKey(_))) => refusal,
        other => return other,
    };
    let mut anonymous = config.clone();
    let user = &mut anonymous.auth_info;
    // kube wraps the key in a secret type, but exposes it when serialising.
    let key_data = serde_json::json!(user)["client-key-data"].as_str().map(str::to_owned);
    user.client_key_data = None;
    let certificate =
        read_inline_or_file(user.client_certificate_data.take(), user.client_certificate.take());
    let (certificate, key) =
        certificate.zip(read_inline_or_file(key_data, user.client_key.take())).ok_or(refusal)?;
    let identity =
        pki::load_client_identity(&certificate, &key).map_err(|why| kube::Error::Service(why.into()))?;
    let mut tls = anonymous.rustls_client_config()?;
    tls.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(identity));
    Ok(tls)
}

fn read_inline_or_file(base64: Option<String>, path: Option<String>) -> Option<Vec<u8>> {
    match base64 {
        Some(text) => STANDARD.decode(text).ok(),
        None => input::file(path?, limit::CREDENTIAL).ok(),
    }
}
