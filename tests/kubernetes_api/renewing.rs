//! Tests renewing API server credentials that expire during a run, whether they come from an exec plugin,
//! certificate files or the kubeconfig.

use std::{
    fs,
    future::ready,
    sync::{Arc, Mutex},
};

use etcdctl_stack::{
    clients::kubernetes::{Cluster, Error},
    value::object::Kind,
};
use futures::future::join_all;
use http::Method;
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    ca::{refusal, reply},
    loopback::Loopback,
    space::says,
};

const LATER: Timestamp = Timestamp::constant(30_000_000_000, 0);

/// A server that accepts one identity, and a plugin that prints what a file has.
struct World {
    server: Loopback,
    accepted: Arc<Mutex<String>>,
}

impl World {
    async fn new() -> Self {
        let accepted = Arc::new(Mutex::new(String::new()));
        let shared = accepted.clone();
        let server = Loopback::start(move |request| {
            ready(match request.method {
                _ if request.who != *shared.lock().expect("no panic while held") => {
                    refusal(401, "Unauthorized")
                }
                Method::GET if request.path.contains("/namespaces/api-") => {
                    refusal(404, "accepted, not found")
                }
                _ => reply(200, &serde_json::from_slice(&request.body).unwrap_or(json!({}))),
            })
        });
        World { server: server.await, accepted }
    }

    fn accept(&self, who: &str) {
        *self.accepted.lock().expect("no panic while held") = who.to_owned();
    }

    fn print(&self, status: &Value) {
        self.server.space.file("credential", &json!({ "status": status }).to_string());
    }

    /// From now on, the plugin prints a certificate for this name, and only that is accepted.
    fn rotate(&self, name: &str) {
        self.print(&self.server.ca.issue(name, LATER));
        self.accept(name);
    }

    async fn connect(&self) -> Cluster {
        let script = r#"echo >> "$0"; cat "${0%/*}/credential" || { echo session ended >&2; exit 3; }"#;
        let arguments = json!(["-c", script, self.server.space.file("runs", "")]);
        let exec = json!({ "command": "sh", "args": arguments, "interactiveMode": "Never" });
        self.server.connect(&json!({ "exec": exec })).await
    }

    fn end_session(&self) {
        fs::remove_file(self.server.space.file("credential", "")).expect("a file of ours");
    }

    fn runs(&self) -> usize {
        let runs = self.server.space.file("beside", "").with_file_name("runs");
        fs::read(runs).expect("a file of ours").len()
    }

    fn identities(&self) -> Vec<String> {
        self.server.requests().into_iter().map(|request| request.who).collect()
    }
}

#[expect(clippy::disallowed_methods, reason = "a plugin's expiry is by this machine's clock")]
fn in_seconds(seconds: i64) -> Value {
    json!(Timestamp::now() + jiff::SignedDuration::from_secs(seconds))
}

#[tokio::test]
async fn expired_plugin_certificate_is_renewed_before_the_first_request() {
    let world = World::new().await;
    let mut status = world.server.ca.issue("first", LATER);
    status["expirationTimestamp"] = in_seconds(-1);
    world.print(&status);
    let reader = world.connect().await.reader();
    world.rotate("second");
    for _ in 0..2 {
        reader.target().await.unwrap();
    }
    assert_eq!((world.identities(), world.runs()), (vec!["second".to_owned(); 2], 2));
}

#[tokio::test]
async fn every_request_type_is_retried_after_renewing_a_rejected_certificate() {
    let world = World::new().await;
    world.rotate("first");
    let cluster = world.connect().await;
    let (names, pod) = (world.server.space.stack().names, world.server.space.key(Kind::Pod, "orders-0"));
    let mut lock = cluster.writer().lock(&names, "me", LATER, 30, |_| false).await.unwrap();

    world.rotate("for reads");
    let reader = cluster.reader();
    assert!(join_all((0..20).map(|_| reader.target())).await.iter().all(Result::is_ok));
    assert_eq!(world.runs(), 2, "concurrent requests share one renewal");
    world.rotate("for the lock");
    cluster.writer().renew(&mut lock, LATER).await.unwrap();
    world.rotate("for a port-forward");
    says(&reader.forward(&pod, 2379).await.err().unwrap().to_string(), &["does not exist"]);
    world.rotate("for a command");
    says(&cluster.writer().run_in(&pod, "etcd", "true").await.unwrap_err().to_string(), &["accepted"]);
    assert_eq!(world.runs(), 5);
}

#[tokio::test]
async fn plugin_token_is_reused_across_requests_and_renewed_when_rejected() {
    let world = World::new().await;
    world.print(&json!({ "token": "first", "expirationTimestamp": in_seconds(59) }));
    world.accept("Bearer first");
    let reader = world.connect().await.reader();
    for _ in 0..5 {
        reader.target().await.unwrap();
    }
    assert!(world.runs() <= 2, "{} runs", world.runs());
    world.print(&json!({ "token": "second" }));
    world.accept("Bearer second");
    reader.target().await.unwrap();
}

#[tokio::test]
async fn client_waits_for_a_cached_certificate_to_expire_if_the_server_clock_is_ahead() {
    let world = World::new().await;
    let [mut first, second] = ["first", "second"].map(|name| world.server.ca.issue(name, LATER));
    first["expirationTimestamp"] = in_seconds(2);
    let until: Timestamp = serde_json::from_value(first["expirationTimestamp"].clone()).unwrap();
    let script = r#"if [ "$(date +%s)" -lt "$0" ]; then printf %s "$1"; else printf %s "$2"; fi"#;
    let [first, second] = [first, second].map(|status| json!({ "status": status }).to_string());
    let exec =
        json!({ "command": "sh", "args": ["-c", script, until.as_second().to_string(), first, second] });
    world.accept("second");
    world.server.connect(&json!({ "exec": exec })).await.reader().target().await.unwrap();
}

#[tokio::test]
async fn request_fails_if_renewed_credentials_are_rejected_or_the_plugin_fails() {
    let world = World::new().await;
    world.rotate("first");
    let reader = world.connect().await.reader();
    world.accept("nobody");
    assert_eq!((reader.target().await.unwrap_err(), world.runs()), (Error::Unauthorized, 2));

    world.end_session();
    for result in join_all((0..20).map(|_| reader.target())).await {
        says(&result.unwrap_err().to_string(), &["the credential plugin `sh` failed", "session ended"]);
    }
    assert_eq!(world.runs(), 3, "concurrent requests share the failure too");
}

#[tokio::test]
async fn certificate_files_that_another_program_replaces_are_read_again() {
    let world = World::new().await;
    let replace = |name: &str| {
        let status = world.server.ca.issue(name, LATER);
        let file = |key: &str| world.server.space.file(key, status[key].as_str().unwrap());
        world.accept(name);
        json!({ "client-certificate": file("clientCertificateData"), "client-key": file("clientKeyData") })
    };
    let reader = world.server.connect(&replace("first")).await.reader();
    reader.target().await.unwrap();
    replace("second");
    reader.target().await.unwrap();
    assert_eq!(world.identities(), ["first", "first", "second"]);
}

#[tokio::test]
async fn a_new_login_in_the_kubeconfig_is_used_unless_it_is_for_another_server() {
    let world = World::new().await;
    let log_in = |token: &str| {
        world.accept(&format!("Bearer {token}"));
        world.server.kubeconfig(&json!({ "token": token }))
    };
    let reader = Cluster::connect(&log_in("first")).await.unwrap().reader();
    log_in("second");
    reader.target().await.unwrap();

    let file = log_in("elsewhere").kubeconfig.unwrap();
    let moved = fs::read_to_string(&file).unwrap().replace(&world.server.url, "https://127.0.0.1:1");
    fs::write(file, moved).unwrap();
    assert_eq!(reader.target().await.unwrap_err(), Error::Unauthorized);
    assert!(!world.identities().contains(&"Bearer elsewhere".to_owned()));
}
