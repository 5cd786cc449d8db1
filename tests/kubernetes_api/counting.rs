//! Counts the requests of a plan, against a mock API server in which every Secret exists.

use std::{
    assert_matches,
    future::ready,
    sync::atomic::{AtomicUsize, Ordering::SeqCst},
};

use bytes::Bytes;
use etcdctl_stack::{
    engine::observe::{Gathered, Purpose, gather},
    plan::Intent,
    value::object::Kind,
    world::observed::DryRun,
};
use http::{Method, Response};
use http_body_util::Full;
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    ca::{refusal, reply},
    loopback::{Loopback, ReceivedRequest},
};

/// Responds as a server whose Secrets all have the resource version `version`.
fn respond(request: &ReceivedRequest, version: usize) -> Response<Full<Bytes>> {
    let version = version.to_string();
    let sent: Value = serde_json::from_slice(&request.body).unwrap_or_default();
    let is_outdated = sent["metadata"]["resourceVersion"].as_str().is_some_and(|sent| sent != version);
    let collection = request.path.rsplit('/').nth(1).unwrap_or_default();
    match request.method {
        Method::GET if ["namespaces", "secrets"].contains(&collection) => {
            reply(200, &json!({ "metadata": { "uid": "a", "resourceVersion": version } }))
        }
        Method::GET if request.query.contains_key("limit") => reply(200, &json!({ "items": [] })),
        Method::GET => refusal(404, "not found"),
        _ if is_outdated => refusal(409, "the object has been modified"),
        _ if request.path.ends_with("accessreviews") => reply(201, &json!({ "status": { "allowed": true } })),
        _ => reply(200, &sent),
    }
}

/// Reads what a plan needs, for a stack whose users each have a copy of their Secret in another namespace.
async fn gather_with_users(server: &Loopback, count: usize) -> Gathered {
    let user = |number| format!("[[tls.users]]\nname = 'user-{number}'\nnamespace = 'app-{number}'\n");
    let stack = server.space.stack_with(&(0..count).map(user).collect::<String>()).stack;
    let reader = server.connect(&json!({})).await.reader();
    let intent = Intent::default();
    // The future is too large for a test thread to hold several copies of it on its stack.
    Box::pin(gather(Default::default(), Purpose::Run, &reader, &stack, &intent, Timestamp::default))
        .await
        .expect("a server that responds")
}

#[tokio::test]
async fn each_user_costs_one_read_and_one_dry_run_for_each_of_its_two_secrets() {
    let count_requests = async |users| {
        let server = Loopback::start(|request| ready(respond(&request, 1))).await;
        gather_with_users(&server, users).await;
        let requests = server.requests();
        let for_secrets = || requests.iter().filter(|request| request.path.contains("/secrets/"));
        [Method::GET, Method::PATCH]
            .map(|method| for_secrets().filter(|request| request.method == method).count())
    };
    // The stack has five Secrets of its own.
    assert_eq!(count_requests(1).await, [5 + 2, 5 + 2]);
    assert_eq!(count_requests(30).await, [5 + 60, 5 + 60]);
}

#[tokio::test]
async fn secret_that_changes_before_its_dry_run_is_read_again() {
    let version = AtomicUsize::new(1);
    let server = Loopback::start(move |request| {
        if request.method == Method::PATCH {
            version.store(2, SeqCst);
        }
        ready(respond(&request, version.load(SeqCst)))
    })
    .await;
    let Gathered { observed, .. } = gather_with_users(&server, 1).await;
    let dry_run = &observed.dry_runs[&server.space.key(Kind::Secret, "orders-user-user-0")];
    assert_matches!(dry_run, DryRun::Accepted { .. });
}
