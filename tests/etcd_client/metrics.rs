//! Checks that a real member exports every etcd metric that the alerts and the dashboard query.

use std::{
    collections::BTreeSet,
    time::{Duration, Instant},
};

use etcdctl_stack::{desired::desired, stack::parse_and_check};
use serde_json::Value;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
};

use super::{World, eventually};

const STACK: &str = "
[stack]
name = \"orders\"
namespace = \"shop\"
[cluster]
members = 3
[monitoring]
rules = true
";

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn a_member_serves_every_metric_of_the_alerts_and_the_dashboard() {
    let stack = parse_and_check("stack.toml", STACK).expect("a stack file").stack;
    let desired = desired(&stack);
    let alerts: BTreeSet<_> =
        desired.objects().into_iter().flat_map(|object| metrics(&object.body)).collect();
    let dashboard = include_str!("../../deploy/grafana-dashboard.json");
    let panels = metrics(&serde_json::from_str(dashboard).expect("JSON"));
    assert!(!alerts.is_empty() && !panels.is_empty());
    let mut used = &alerts | &panels;
    assert!(used.remove("up"), "Prometheus adds it itself");
    used.retain(|metric| !metric.starts_with("etcdctl_stack_") && !metric.starts_with("kubelet_"));

    // Some metrics are about a peer.
    let world = World::new();
    let first = world.bootstrap();
    let client = world.client(&first);
    let second = world.joiner(&first);
    eventually(async || client.add_learner(&second.peer_url()).await).await;
    let _second = second.start();
    // The kubelet's readiness probe makes a member export the results of its checks.
    get(first.metrics_port, "/readyz").await;
    let corruption_check = r#"etcd_server_healthcheck{name="data_corruption",type="readyz"} 1"#;
    assert!(get(first.metrics_port, "/metrics").await.contains(corruption_check));
    // A member measures the first round trip after some seconds.
    let until = Instant::now() + Duration::from_secs(30);
    loop {
        let served = scrape(first.metrics_port).await;
        let missing: Vec<_> = used.difference(&served).collect();
        if missing.is_empty() {
            break;
        }
        assert!(Instant::now() < until, "the member does not serve {missing:?}");
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

/// The names of the metrics in every `expr` of a document. In a query, labels follow each name.
fn metrics(document: &Value) -> BTreeSet<String> {
    match document {
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(field, value)| match value.as_str() {
                Some(query) if field == "expr" => {
                    query.match_indices('{').map(|(at, _)| last_word(&query[..at])).collect()
                }
                _ => metrics(value),
            })
            .collect(),
        Value::Array(items) => items.iter().flat_map(metrics).collect(),
        _ => BTreeSet::new(),
    }
}

fn last_word(text: &str) -> String {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    text.rsplit(|c| !is_part(c)).next().unwrap_or_default().to_owned()
}

/// The names of the metrics that a member serves.
async fn scrape(port: u16) -> BTreeSet<String> {
    let response = get(port, "/metrics").await;
    response.lines().filter_map(|line| line.split(['{', ' ']).next()).map(str::to_owned).collect()
}

async fn get(port: u16, path: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).await.expect("the metrics port");
    stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).await.expect("a request");
    let mut response = String::new();
    stream.read_to_string(&mut response).await.expect("a response");
    response
}
