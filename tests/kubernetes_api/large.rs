//! Tests the client against a mock of a large, busy API server: paginated lists, hundreds of resource
//! kinds, slow responses and throttling (HTTP 429).

use std::{
    assert_matches,
    future::{pending, ready},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};

use bytes::Bytes;
use etcdctl_stack::world::observed::Lookup;
use http::{Method, Response, header};
use http_body_util::Full;
use serde_json::{Value, json};

use crate::{
    ca::{refusal, reply},
    loopback::{Loopback, ReceivedRequest},
};

/// The most nodes that Kubernetes supports.
const MANY: usize = 5000;

/// One page of a list. A request for more than 500 items fails, as it would take too long.
fn page(request: &ReceivedRequest, item: impl Fn(usize) -> Value) -> Response<Full<Bytes>> {
    let Some(limit @ ..=500) = request.query.get("limit").and_then(|limit| limit.parse::<usize>().ok())
    else {
        return refusal(413, "too many items");
    };
    let after = |token: &String| token.strip_prefix("a+b=&").expect("a token").parse().expect("a number");
    let first: usize = request.query.get("continue").map_or(0, after);
    let end = MANY.min(first + limit);
    let next = if end < MANY { format!("a+b=&{end}") } else { String::new() };
    reply(
        200,
        &json!({ "metadata": { "continue": next }, "items": (first..end).map(item).collect::<Value>() }),
    )
}

const BY_HAND: &str = "[storage]\nclass = \"\"\n";

#[tokio::test]
async fn five_thousand_nodes_and_volumes_are_read_page_by_page() {
    let server = Loopback::start(|request| {
        let class = |number| if number % 2 == 1 { "" } else { "other" };
        ready(page(&request, |number| {
            json!({ "metadata": { "name": number.to_string() }, "spec": { "storageClassName": class(number) } })
        }))
    })
    .await;
    let reader = server.connect(&json!({})).await.reader();
    let nodes = reader.nodes().await.unwrap().map(|all| all.into_iter().map(|one| one.name).collect());
    assert_eq!(nodes, Lookup::Found((0..MANY).map(|number| number.to_string()).collect::<Vec<_>>()));
    let volumes = reader.volumes(&server.space.stack_with(BY_HAND)).await.unwrap();
    assert_eq!((volumes.map(|all| all.len()), server.requests().len()), (Lookup::Found(MANY / 2), 20));
}

#[tokio::test]
async fn expired_or_endless_pagination_fails_instead_of_returning_a_partial_list() {
    let server = Loopback::start(|request| {
        ready(match request.query.contains_key("continue") && request.path.ends_with("nodes") {
            true => refusal(410, "the provided continue parameter is too old"),
            false => reply(200, &json!({ "metadata": { "continue": "more" }, "items": [{}] })),
        })
    })
    .await;
    let reader = server.connect(&json!({})).await.reader();
    let nodes = reader.nodes().await.unwrap().map(drop);
    assert_matches!(&nodes, Lookup::Failed(why) if why.contains("too old"));
    let volumes = reader.volumes(&server.space.stack_with(BY_HAND)).await.unwrap().map(drop);
    assert_matches!(&volumes, Lookup::Failed(why) if why.contains("limit of 1000 pages"));
}

/// A server with this many groups, each with one kind that has one object.
fn with_kinds(groups: usize, request: &ReceivedRequest) -> Response<Full<Bytes>> {
    let group = |number| json!({ "preferredVersion": { "groupVersion": format!("g{number}.test/v1") } });
    let kind = json!({ "name": "things", "kind": "Thing", "namespaced": true, "verbs": ["list"] });
    let body = match request.path.as_str() {
        "/apis" => json!({ "groups": (0..groups).map(group).collect::<Value>() }),
        "/api/v1" => json!({ "resources": [] }),
        path if path.ends_with("/v1") => json!({ "resources": [kind] }),
        _ => json!({ "items": [{ "metadata": { "name": "one" } }] }),
    };
    reply(200, &body)
}

#[tokio::test]
async fn hundreds_of_kinds_are_listed_a_few_at_a_time() {
    let counts = Arc::new([0, 0].map(AtomicUsize::new));
    let shared = counts.clone();
    let server = Loopback::start(move |request| {
        let counts = shared.clone();
        async move {
            let [open, most] = &*counts;
            most.fetch_max(open.fetch_add(1, SeqCst) + 1, SeqCst);
            tokio::time::sleep(Duration::from_millis(5)).await;
            open.fetch_sub(1, SeqCst);
            with_kinds(300, &request)
        }
    })
    .await;
    let reader = server.connect(&json!({})).await.reader();
    let found = reader.neighbours(&server.space.stack().names, &[]).await.unwrap();
    assert_eq!((found.objects.len(), found.unread.len()), (300, 0));
    assert!(counts[1].load(SeqCst) <= 8, "{:?} requests at once", counts[1]);
}

#[tokio::test]
#[ignore = "waits for a timeout: make test-all"]
async fn timeout_of_an_optional_list_is_reported_without_a_fatal_error() {
    let server = Loopback::start(async |request| {
        let slow = ["/api/v1/nodes", "/api/v1/persistentvolumes", "/apis/g1.test/v1/"];
        if slow.iter().any(|path| request.path.starts_with(path)) {
            pending::<()>().await;
        }
        with_kinds(2, &request)
    })
    .await;
    let (reader, stack) = (server.connect(&json!({})).await.reader(), server.space.stack_with(BY_HAND));
    let (nodes, volumes, neighbours) =
        tokio::join!(reader.nodes(), reader.volumes(&stack), reader.neighbours(&stack.names, &[]));
    let late =
        |what| Lookup::Failed(format!("cannot list {what}: the API server did not answer within 20 s"));
    assert_eq!([nodes.unwrap().map(drop), volumes.unwrap().map(drop)], ["nodes", "volumes"].map(late));
    assert_eq!(neighbours.unwrap().unread, ["Thing.g1.test".to_owned()].into());
}

/// A server that answers with this code and `Retry-After: 1`, so many times.
async fn busy(code: u16, times: usize) -> Loopback {
    let count = AtomicUsize::new(0);
    Loopback::start(move |_| {
        let mut busy = refusal(code, "try again later");
        busy.headers_mut().insert(header::RETRY_AFTER, 1.into());
        ready(if count.fetch_add(1, SeqCst) < times { busy } else { reply(200, &json!({})) })
    })
    .await
}

#[tokio::test]
async fn throttled_requests_are_retried_but_ambiguous_writes_are_not() {
    let write = async |code| {
        let server = busy(code, 1).await;
        let written = server.connect(&json!({})).await.writer().create(&server.space.config("blue")).await;
        assert!(server.requests().iter().all(|request| request.method == Method::POST));
        (written.map(drop).map_err(|error| error.is_ambiguous()), server.requests().len())
    };
    let read = async {
        let server = busy(429, 3).await;
        server.connect(&json!({})).await.reader().target().await.unwrap().cluster_uid.map(drop)
    };
    assert_eq!(tokio::join!(write(429), write(504), read), ((Ok(()), 2), (Err(true), 1), Lookup::Found(())));
}
