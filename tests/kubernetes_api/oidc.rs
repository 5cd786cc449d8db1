//! Tests token refresh for kubeconfigs with `auth-provider: oidc`. The mock provider accepts each refresh
//! token only once.

use std::{
    assert_matches, fs,
    future::ready,
    os::unix::fs::{PermissionsExt as _, symlink},
    sync::{Arc, Mutex, OnceLock},
};

use base64::{
    Engine as _,
    engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD},
};
use bytes::Bytes;
use etcdctl_stack::{
    clients::kubernetes::{Cluster, Connect, Error},
    world::observed::Lookup,
};
use http::Response;
use http_body_util::Full;
use serde_json::{Value, json};

use crate::{
    ca::{refusal, reply},
    loopback::{Loopback, ReceivedRequest, form},
    space::says,
};

fn id_token(number: u32, expiry: i64) -> String {
    format!("head.{}.signature", URL_SAFE_NO_PAD.encode(json!({ "exp": expiry, "jti": number }).to_string()))
}

fn valid(number: u32) -> String {
    id_token(number, 30_000_000_000)
}

/// The provider and the API server in one. Only the tokens with the current number are accepted.
#[derive(Default)]
struct Provider {
    url: OnceLock<String>,
    number: Mutex<u32>,
    /// Whether the client is named in the form instead of a header.
    is_public: bool,
}

impl Provider {
    fn answer(&self, request: &ReceivedRequest) -> Response<Full<Bytes>> {
        let mut number = self.number.lock().expect("no panic while held");
        let sent = form(&request.body);
        let has = |name: &str, value: &str| sent.get(name).is_some_and(|sent| sent == value);
        let is_client = match self.is_public {
            true => request.who.is_empty() && has("client_id", "kubernetes"),
            false => request.who == format!("Basic {}", STANDARD.encode("kubernetes:a%26b")),
        };
        let refresh_token = format!("refresh/{number}+TOPSECRET");
        match request.path.as_str() {
            "/realm/.well-known/openid-configuration" => {
                reply(200, &json!({ "token_endpoint": format!("{}/token", self.url.wait()) }))
            }
            "/token" if !is_client => reply(401, &json!({ "error": "invalid_client" })),
            "/token" if has("grant_type", "refresh_token") && has("refresh_token", &refresh_token) => {
                *number += 1;
                let next = format!("refresh/{number}+TOPSECRET");
                reply(200, &json!({ "id_token": valid(*number), "refresh_token": next }))
            }
            "/token" => {
                let why = format!("{} is spent", sent["refresh_token"]);
                reply(400, &json!({ "error": "invalid_grant", "error_description": why }))
            }
            path if path.ends_with("/configmaps/settings") => refusal(401, "Unauthorized"),
            _ if request.who == format!("Bearer {}", valid(*number)) => reply(200, &json!({})),
            _ => refusal(401, "Unauthorized"),
        }
    }
}

/// A server, and a kubeconfig whose ID token has expired.
async fn expired(provider: Provider, change: impl Fn(&mut Value)) -> (Loopback, Connect) {
    let provider = Arc::new(provider);
    let shared = provider.clone();
    let server = Loopback::start(move |request| ready(shared.answer(&request))).await;
    provider.url.get_or_init(|| server.url.clone());
    let mut config = json!({
        "idp-issuer-url": format!("{}/realm/", server.url),
        "idp-certificate-authority-data": STANDARD.encode(server.ca.pem()),
        "client-id": "kubernetes",
        "client-secret": "a&b",
        "id-token": id_token(0, 1),
        "refresh-token": "refresh/0+TOPSECRET",
    });
    change(&mut config);
    let options = server.kubeconfig(&json!({ "auth-provider": { "name": "oidc", "config": config } }));
    (server, options)
}

async fn read(options: &Connect) -> Result<(), Error> {
    Cluster::connect(options).await?.reader().target().await.map(drop)
}

fn refreshes(server: &Loopback) -> usize {
    server.requests().iter().filter(|request| request.path == "/token").count()
}

#[tokio::test]
async fn an_expired_token_is_refreshed_and_only_the_tokens_change_in_the_kubeconfig() {
    let (server, mut options) = expired(Provider::default(), |_| ()).await;
    let file = options.kubeconfig.take().unwrap();
    let link = options.kubeconfig.insert(file.with_file_name("link")).clone();
    symlink(&file, &link).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).unwrap();
    let before = fs::read_to_string(&file).unwrap();
    for _ in 0..2 {
        read(&options).await.unwrap();
    }
    let expected = before.replace(&id_token(0, 1), &valid(1)).replace("refresh/0", "refresh/1");
    assert_eq!((fs::read_to_string(&file).unwrap(), refreshes(&server)), (expected, 1));
    assert!(!link.with_added_extension("lock").exists());
    assert!(link.is_symlink() && fs::metadata(&file).unwrap().permissions().mode() & 0o777 == 0o640);
}

#[tokio::test]
async fn hard_linked_kubeconfig_is_updated_in_place_despite_a_leftover_lock_file() {
    let (_server, options) = expired(Provider::default(), |_| ()).await;
    let file = options.kubeconfig.as_ref().unwrap();
    let (other_name, lock) = (file.with_file_name("other"), file.with_added_extension("lock"));
    fs::hard_link(file, &other_name).unwrap();
    fs::write(&lock, "").unwrap();
    read(&options).await.unwrap();
    assert!(fs::read_to_string(other_name).unwrap().contains("refresh/1") && lock.exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tool_warns_of_a_refresh_token_that_it_cannot_save() {
    let (_server, options) = expired(Provider::default(), |_| ()).await;
    let file = options.kubeconfig.as_ref().unwrap();
    let stack = file.with_file_name("stack.toml");
    fs::write(&stack, "[stack]\nname = \"a\"\nnamespace = \"a\"\n").unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o400)).unwrap();
    let mut tool = tokio::process::Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    tool.env_clear().env("COLUMNS", "400").arg("history").arg(stack).arg("--kubeconfig").arg(file);
    let said = String::from_utf8(tool.output().await.unwrap().stderr).unwrap();
    says(&said, &["refresh token of user `a` could not be saved"]);
    assert!(!said.contains("TOPSECRET"), "{said}");
}

#[tokio::test]
async fn concurrent_runs_sharing_a_kubeconfig_refresh_the_oidc_token_once() {
    let (server, options) = expired(Provider::default(), |_| ()).await;
    let results = tokio::join!(read(&options), read(&options), read(&options));
    assert_eq!((results, refreshes(&server)), ((Ok(()), Ok(()), Ok(())), 1));
}

#[tokio::test]
async fn refreshed_tokens_are_kept_in_memory_if_the_kubeconfig_is_read_only() {
    let (server, options) = expired(Provider::default(), |_| ()).await;
    let file = options.kubeconfig.as_ref().unwrap();
    fs::set_permissions(file, fs::Permissions::from_mode(0o400)).unwrap();
    let before = fs::read_to_string(file).unwrap();
    let reader = Cluster::connect(&options).await.unwrap().reader();
    let refused = reader.object(&server.space.config("blue").key).await.map(drop);
    assert_matches!(refused, Lookup::Failed(_));
    reader.target().await.unwrap();
    assert_eq!((fs::read_to_string(file).unwrap(), refreshes(&server)), (before, 2));
}

#[tokio::test]
async fn rejected_oidc_token_is_refreshed_without_a_client_secret() {
    let public = Provider { is_public: true, ..Provider::default() };
    let (_server, options) = expired(public, |config| {
        config["id-token"] = json!(valid(99));
        config.as_object_mut().unwrap().remove("client-secret");
    })
    .await;
    read(&options).await.unwrap();
}

#[tokio::test]
async fn failed_oidc_refresh_reports_the_cause_without_leaking_tokens() {
    let table = [
        ("refresh-token", "old+TOPSECRET", "invalid_grant"),
        ("client-secret", "TOPSECRET", "invalid_client"),
        ("idp-certificate-authority-data", "?", "`idp-certificate-authority-data` is not"),
        ("idp-issuer-url", "", "`idp-issuer-url` is not"),
    ];
    for (key, value, why) in table {
        let (_server, options) = expired(Provider::default(), |config| config[key] = json!(value)).await;
        let error = read(&options).await.unwrap_err();
        says(&error.to_string(), &["cannot refresh the OIDC token of user `a`", why]);
        says(&error.help().unwrap().text(), &["log in again", "`auth-provider`"]);
        assert!(!error.to_string().contains("TOPSECRET"), "{error}");
    }
}
