//! Exchanges a refresh token at an OIDC provider, with `reqwest`.
//!
//! A provider's error description may quote the token, so we only report the error code.
//! <https://www.rfc-editor.org/rfc/rfc6749#section-6>

use base64::{Engine as _, engine::general_purpose::STANDARD};
use http::{StatusCode, header};
use reqwest::{Certificate, Client, RequestBuilder, Url, redirect::Policy};
use serde_json::Value;

use super::{REFRESH_TOKEN, Settings, setting};
use crate::{
    clients::{
        input::{self, Cut},
        kubernetes::error::root_cause_message,
    },
    value::{limit, url::without_login},
};

const AUTHORITY: &str = "idp-certificate-authority";
const AUTHORITY_DATA: &str = "idp-certificate-authority-data";

/// The tokens in a provider's response.
pub struct Tokens {
    pub id_token: Option<String>,
    pub refresh_token: Option<String>,
}

/// Exchanges the refresh token for new tokens.
pub async fn refresh(settings: &Settings) -> Result<Tokens, String> {
    let text = |key| setting(settings, key).unwrap_or_default();
    let client = build_client(settings)?;
    let endpoint = token_endpoint(&client, text("idp-issuer-url")).await?;
    let post = |extra_fields: &[(&str, &str)]| {
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.extend_pairs([("grant_type", "refresh_token"), ("refresh_token", text(REFRESH_TOKEN))]);
        let request = client.post(endpoint.clone()).body(form.extend_pairs(extra_fields).finish());
        request.header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
    };
    let id = text("client-id");
    let secret = text("client-secret");
    let (status, body) = if secret.is_empty() {
        send(post(&[("client_id", id)])).await?
    } else {
        // The standard calls for basic authentication, but some providers only read the form body.
        let encoded = |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
        match send(post(&[]).basic_auth(encoded(id), Some(encoded(secret)))).await? {
            (status, body) if status.is_client_error() && body["error"] != "invalid_grant" => {
                send(post(&[("client_id", id), ("client_secret", secret)])).await?
            }
            response => response,
        }
    };
    let field = |name: &str| body[name].as_str().filter(|text| !text.is_empty()).map(str::to_owned);
    if status.is_success() {
        return Ok(Tokens { id_token: field("id_token"), refresh_token: field("refresh_token") });
    }
    let code = field("error").filter(|code| code.chars().all(|c| c.is_ascii_lowercase() || c == '_'));
    Err(format!("the provider answered {}", code.map_or(status.to_string(), |code| format!("`{code}`"))))
}

/// <https://openid.net/specs/openid-connect-discovery-1_0.html#ProviderConfig>
async fn token_endpoint(client: &Client, issuer: &str) -> Result<Url, String> {
    let https = |url: &str| Url::parse(url).ok().filter(|url| url.scheme() == "https");
    let url = https(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/')));
    let url = url.ok_or("`idp-issuer-url` is not an https URL")?;
    let (status, body) = send(client.get(url.clone())).await?;
    let endpoint = body["token_endpoint"].as_str().and_then(https);
    let url = without_login(url.as_str());
    endpoint.ok_or_else(|| format!("{url} answered {status}, without an https URL in `token_endpoint`"))
}

async fn send(request: RequestBuilder) -> Result<(StatusCode, Value), String> {
    let connection_error =
        |error: reqwest::Error| format!("cannot reach the provider: {}", root_cause_message(&error));
    let response =
        request.header(header::ACCEPT, "application/json").send().await.map_err(connection_error)?;
    let status = response.status();
    let bytes = input::body(reqwest::Body::from(response), limit::OIDC_REPLY).await;
    let bytes = bytes.map_err(|cut| match cut {
        Cut::Exceeded(exceeded) => format!("cannot read the provider's reply: {exceeded}"),
        Cut::Broken(error) => connection_error(error),
    })?;
    Ok((status, serde_json::from_slice(&bytes).unwrap_or_default()))
}

fn build_client(settings: &Settings) -> Result<Client, String> {
    // A redirect must not take the token to another host.
    let builder = Client::builder().redirect(Policy::none());
    let builder = match custom_cas(settings)? {
        Some(cas) => builder.tls_certs_only(cas),
        None => builder,
    };
    builder.build().map_err(|error| root_cause_message(&error))
}

/// Returns the CAs to trust instead of the system's, or `None` if the kubeconfig sets none.
fn custom_cas(settings: &Settings) -> Result<Option<Vec<Certificate>>, String> {
    let (key, pem) = match (setting(settings, AUTHORITY_DATA), setting(settings, AUTHORITY)) {
        (Some(data), _) => (AUTHORITY_DATA, STANDARD.decode(data).unwrap_or_default()),
        (None, Some(path)) => {
            let read_error = |error| format!("cannot read `{path}`, which `{AUTHORITY}` names: {error}");
            (AUTHORITY, input::file(path, limit::CREDENTIAL).map_err(read_error)?)
        }
        (None, None) => return Ok(None),
    };
    let all = Certificate::from_pem_bundle(&pem).ok().filter(|all| !all.is_empty());
    all.map(Some).ok_or_else(|| format!("`{key}` is not a certificate in PEM"))
}
