//! Tests password login through etcd's HTTP API.

use serde_json::Value;

use crate::harness::{
    changing::members,
    kubernetes::{Ended, Place, says},
};

const AUTH: &str = r#"
[[tls.users]]
name = "gateway"
secret = "reader"
login = "password"

[auth]
enabled = true
roles = [{ name = "routes", permissions = [{ access = "readwrite", prefix = "routes/" }] }]
users = [{ name = "gateway", roles = ["routes"], password_secret = "gateway" }]
"#;

/// Posts to the HTTP API with the client's certificate, and one more header.
fn curl(place: &Place, path: &str, header: &str, body: &str) -> Ended {
    let files = ["ca.crt", "tls.crt", "tls.key"].map(|key| place.file_of_reader(key));
    let [ca, certificate, key] = files.each_ref().map(|file| file.to_str().expect("a plain path"));
    let script =
        r#"curl -sS --cacert "$0" --cert "$1" --key "$2" -H "$3" -d "$4" "$ETCDCTL_ENDPOINTS/v3/$5""#;
    place.tool("connect", &["--", "bash", "-c", script, ca, certificate, key, header, body, path]).expect(0)
}

fn log_in(place: &Place, password: &str) -> Ended {
    let body = format!(r#"{{"name":"gateway","password":"{password}"}}"#);
    curl(place, "auth/authenticate", "Accept: application/json", &body)
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn curl_logs_in_with_a_password_over_tls_and_writes_a_key() {
    let place = Place::with_namespace("http", &(members(1) + &AUTH.replace("login = \"password\"", "")));
    place.kubectl(&["create", "secret", "generic", "gateway", "--from-literal=password=sesame"]).expect(0);
    place.apply(&[]);
    says(&log_in(&place, "sesame"), &["CommonName of client sending a request against gateway"]);

    // The certificate with the user's name is revoked, for which the member restarts.
    place.write(&(members(1) + AUTH));
    place.apply(&["--allow-delete", "Client/gateway", "--allow-downtime"]);
    place.is_settled(1);

    says(&log_in(&place, "wrong"), &["authentication failed"]);
    let response = log_in(&place, "sesame").json();
    let token = format!("Authorization: {}", response["token"].as_str().expect("a token"));
    // `routes/1` and `other`, in Base64.
    let [allowed, other] =
        ["cm91dGVzLzE=", "b3RoZXI="].map(|key| format!(r#"{{"key":"{key}","value":"dXA="}}"#));
    assert_ne!(curl(&place, "kv/put", &token, &allowed).json()["header"]["revision"], Value::Null);
    let read = place.tool("connect", &["--", "etcdctl", "get", "routes/1", "--print-value-only"]).expect(0);
    assert_eq!(read.stdout.trim(), "up");

    // The certificate alone gives no access.
    says(&curl(&place, "kv/put", &token, &other), &["permission denied"]);
    says(&curl(&place, "kv/put", "Accept: application/json", &allowed), &["user name is empty"]);
    says(&place.as_reader(None, &["put", "routes/1", "down"]).expect(1), &["permission denied"]);
    place.as_reader(Some("gateway:sesame"), &["put", "routes/1", "down"]).expect(0);

    let snapshot = place.tool("backup", &["--no-drill"]).expect(0).stdout;
    let restored = place.apply(&["--restore", snapshot.trim(), "--allow-downtime", "--allow-rollback"]);
    println!("{}{}", restored.stdout, restored.stderr);
    for text in [&restored.stdout, &restored.stderr] {
        assert!(
            text.split_whitespace().collect::<Vec<_>>().join(" ").contains("with a password as `gateway`"),
            "{text}"
        );
    }
    place.is_settled(1);
    assert!(log_in(&place, "sesame").json()["token"].is_string());
}
