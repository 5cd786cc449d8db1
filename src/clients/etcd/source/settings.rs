//! Probes a move's source for settings that its clients may depend on. etcd does not expose its configuration. For
//! each of the stack's limits, we therefore send the source a read-only request just above that limit.

use serde_json::Value;

use crate::{
    clients::{
        etcd::{
            Client, Error, READ_DEADLINE, http,
            proto::{self, kv_client::KvClient},
        },
        pki,
    },
    value::{
        certificate::Shows,
        metrics,
        source::{RequestLimits, SourceSettings},
    },
};

/// etcd adds this to `--max-request-bytes` to get the gRPC message size limit, which also applies to reads.
const GRPC_OVERHEAD_BYTES: u64 = 512 << 10;
/// Size limits above this are not worth probing. etcd itself warns about limits above 10 MiB.
const MAX_PROBED_BYTES: u64 = 16 << 20;

pub async fn of(
    client: &Client,
    shows: Shows,
    ca_pem: Option<&str>,
    limits: RequestLimits,
) -> SourceSettings {
    let (takes_larger_requests, takes_more_operations, metrics, has_v2_keys) = tokio::join!(
        accepts_larger_requests(client, limits.bytes),
        accepts_larger_transactions(client, limits.operations),
        client.fetch_metrics_text(),
        has_v2_keys(client),
    );
    let cas = pki::parse_cas(ca_pem.unwrap_or_default().as_bytes());
    SourceSettings {
        shows,
        cas: cas.into_iter().map(|ca| ca.key_sha256).collect(),
        takes_larger_requests,
        takes_more_operations,
        quota: metrics.ok().and_then(|page| metrics::parse_quota_bytes(&page)),
        has_v2_keys,
    }
}

async fn accepts_larger_requests(client: &Client, limit: u64) -> Option<bool> {
    if limit > MAX_PROBED_BYTES {
        return None;
    }
    let bytes = usize::try_from(limit + GRPC_OVERHEAD_BYTES + 1).ok()?;
    was_accepted(client.get(vec![0; bytes], false).await, "larger than max")
}

/// Probes `--max-txn-ops`. The transaction contains only comparisons, so it writes nothing.
async fn accepts_larger_transactions(client: &Client, limit: usize) -> Option<bool> {
    let compare = proto::Compare { key: vec![0], ..proto::Compare::default() };
    if limit >= 100_000 {
        return None;
    }
    let count = limit + 1;
    let message = proto::TxnRequest { compare: vec![compare; count], success: Vec::new() };
    let call = async |channel, request| KvClient::new(channel).txn(request).await;
    was_accepted(client.send_unary(READ_DEADLINE, message, call).await, "too many operations")
}

/// Returns whether etcd accepted a probe, or `None` if the probe failed for an unrelated reason. `refusal` is a
/// substring of etcd's error for exceeding the limit.
fn was_accepted<T>(response: Result<T, Error>, refusal: &str) -> Option<bool> {
    match response {
        Ok(_) => Some(true),
        Err(Error::Other { message, .. }) if message.contains(refusal) => Some(false),
        Err(_) => None,
    }
}

async fn has_v2_keys(client: &Client) -> Option<bool> {
    let Some(page) = http::fetch_body_if_found(client.route.open_http_stream(), "/v2/keys/").await.ok()?
    else {
        return Some(false);
    };
    let root = serde_json::from_slice::<Value>(&page).ok()?;
    Some(root.get("node")?["nodes"].as_array().is_some_and(|keys| !keys.is_empty()))
}
