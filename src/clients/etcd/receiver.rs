//! Uploads a snapshot to a scratch etcd, the way a leader sends one to a lagging follower.
//!
//! The receiver saves the database to a file, and then rejects the accompanying Raft message because it is
//! addressed to another member. That rejection tells us that the upload succeeded.
//!
//! ```text
//! GET /members          its cluster ID, in a header
//! POST /raft/snapshot   length of the message, message, database
//! ```
//!
//! A [`TransferSignal`] is an empty marker file that is uploaded in the same way. The pod's probes look for these
//! files.
//!
//! etcd has no public API for uploading a file. This peer API has not changed since 3.5, and is tested with every
//! version that the tool supports. See `snapshotHandler` in `server/etcdserver/api/rafthttp/http.go`.

use std::{io, sync::Arc, time::Duration};

use bytes::{Bytes, BytesMut};
use futures::{StreamExt, stream};
use http::{HeaderValue, Method, Request, StatusCode};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use prost::Message as _;
use tokio::io::{AsyncRead, AsyncReadExt};

use super::{
    Dial, Error,
    http::{build_get_request, send_request, with_timeout},
    snapshot::ambiguous_to_broken_off,
};
use crate::{
    clients::{
        input::{self, Cut},
        progress::Meter,
    },
    value::{
        limit,
        transfer::{SILENCE, SNAPSHOT_INDEX, TransferSignal},
    },
};

const CLUSTER_ID_HEADER: &str = "x-etcd-cluster-id";
/// Part of the error that etcd returns after it has saved the whole database.
const ERROR_AFTER_SAVING: &str = "mismatch member";
/// The number of bytes to read from the file at a time.
const CHUNK_BYTES: usize = 1 << 16;
/// The timeout for fetching the cluster ID or sending a marker file.
const SMALL_REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// How long to wait for a response after the last chunk. On a slow network, megabytes may still be buffered.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(600);

/// The fields of `raftpb.Message` that we need.
#[derive(Clone, PartialEq, prost::Message)]
struct Message {
    #[prost(int32, tag = "1")]
    kind: i32,
    #[prost(uint64, tag = "2")]
    to: u64,
    #[prost(uint64, tag = "3")]
    from: u64,
    #[prost(uint64, tag = "4")]
    term: u64,
    #[prost(message, optional, tag = "9")]
    snapshot: Option<Snapshot>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Snapshot {
    #[prost(message, optional, tag = "2")]
    metadata: Option<Metadata>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Metadata {
    #[prost(message, optional, tag = "1")]
    conf_state: Option<ConfState>,
    #[prost(uint64, tag = "2")]
    index: u64,
    #[prost(uint64, tag = "3")]
    term: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
struct ConfState {}

/// Encodes a `MsgSnap` addressed to a nonexistent member. etcd names the saved file after `index`.
fn encode_snapshot_message(index: u64) -> Vec<u8> {
    let metadata = Metadata { conf_state: Some(ConfState {}), index, term: 1 };
    let snapshot = Some(Snapshot { metadata: Some(metadata) });
    Message { kind: 7, to: 1, from: 2, term: 1, snapshot }.encode_to_vec()
}

/// Uploads a snapshot of size `bytes`, and then sends `TransferSignal::Arrived`. `dial` must connect to the peer port.
/// The upload only times out if it stalls.
///
/// # Errors
///
/// Fails if etcd did not confirm both files. Returns [`Error::Unreachable`] if nothing was sent.
pub async fn send_snapshot(
    dial: &Dial,
    snapshot: impl AsyncRead + Unpin + Send + Sync + 'static,
    bytes: u64,
) -> Result<(), Error> {
    let cluster = fetch_cluster_id(dial).await?;
    let meter = Meter::begin("sending the snapshot", bytes);
    let sending = upload_file(dial, cluster, SNAPSHOT_INDEX, read_chunks(snapshot, meter.clone()), bytes);
    let silence = async {
        meter.silence(SILENCE).await;
        if meter.bytes() < bytes {
            return SILENCE;
        }
        tokio::time::sleep(DRAIN_TIMEOUT - SILENCE).await;
        DRAIN_TIMEOUT
    };
    let sent = tokio::select! {
        sent = sending => sent,
        time = silence => Err(Error::Ambiguous(format!("no data was transferred for {} s", time.as_secs()))),
    };
    sent.map_err(|error| ambiguous_to_broken_off(meter.bytes(), error))?;
    meter.finish();
    send_signal(dial, TransferSignal::Arrived)
        .await
        .map_err(|error| Error::BrokenOff { received: bytes, reason: error.to_string() })
}

/// Creates a marker file on the receiver. Sending the same marker twice is harmless.
///
/// `TransferSignal::Arrived` is retried for up to `SILENCE`, because giving up would mean uploading the snapshot again.
///
/// # Errors
///
/// Fails if etcd did not confirm that it saved the file.
pub async fn send_signal(dial: &Dial, signal: TransferSignal) -> Result<(), Error> {
    let began = tokio::time::Instant::now();
    loop {
        let attempt = async {
            upload_file(dial, fetch_cluster_id(dial).await?, signal.index(), stream::empty(), 0).await
        };
        match with_timeout(SMALL_REQUEST_TIMEOUT, attempt).await {
            Err(_) if signal == TransferSignal::Arrived && began.elapsed() < SILENCE => {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            done => return done,
        }
    }
}

async fn fetch_cluster_id(dial: &Dial) -> Result<HeaderValue, Error> {
    let request = async { send_request(dial().await, build_get_request("receiver", "/members")).await };
    let response = with_timeout(SMALL_REQUEST_TIMEOUT, request).await.map_err(|error| match error {
        Error::Ambiguous(reason) => Error::unreachable(reason),
        other => other,
    })?;
    let cluster = response.headers().get(CLUSTER_ID_HEADER).cloned();
    cluster.ok_or_else(|| Error::Unusable("the receiver has no cluster ID".to_owned()))
}

/// Uploads a file of size `bytes`, which etcd names after `index`.
async fn upload_file(
    dial: &Dial,
    cluster: HeaderValue,
    index: u64,
    file: impl futures::Stream<Item = io::Result<Frame<Bytes>>> + Send + Sync + 'static,
    bytes: u64,
) -> Result<(), Error> {
    let message = encode_snapshot_message(index);
    let length = u64::try_from(message.len()).unwrap_or_default();
    let head = Bytes::from([length.to_be_bytes().as_slice(), &message].concat());
    let content_length = u64::try_from(head.len()).unwrap_or_default() + bytes;
    let chunks = stream::iter([Ok(Frame::data(head))]).chain(file);
    let request = Request::builder()
        .method(Method::POST)
        .uri("/raft/snapshot")
        .header("host", "receiver")
        .header(CLUSTER_ID_HEADER, cluster)
        .header("x-server-from", "2")
        .header("x-server-version", "3.6.0")
        .header("x-min-cluster-version", "3.0.0")
        .header("content-length", content_length)
        .body(BodyExt::boxed(StreamBody::new(chunks)));
    let response = send_request(dial().await, request).await?;
    let status = response.status();
    let body = match input::body(response.into_body(), limit::ETCD_REPLY).await {
        Err(Cut::Exceeded(exceeded)) => exceeded.to_string(),
        read => String::from_utf8_lossy(&read.unwrap_or_default()).trim().to_owned(),
    };
    if status == StatusCode::NO_CONTENT || body.contains(ERROR_AFTER_SAVING) {
        return Ok(());
    }
    Err(Error::Ambiguous(format!("the receiver answered {status}: {body}")))
}

fn read_chunks(
    file: impl AsyncRead + Unpin + Send + Sync + 'static,
    meter: Arc<Meter>,
) -> impl futures::Stream<Item = io::Result<Frame<Bytes>>> + Send + Sync {
    stream::try_unfold((file, meter), |(mut file, meter)| async move {
        let mut chunk = BytesMut::with_capacity(CHUNK_BYTES);
        let read = file.read_buf(&mut chunk).await?;
        meter.add(read);
        Ok((read > 0).then(|| (Frame::data(chunk.freeze()), (file, meter))))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected bytes match what a real leader sends, apart from the member IDs.
    #[test]
    fn snapshot_message_matches_the_raft_wire_format() {
        let hex: String =
            encode_snapshot_message(SNAPSHOT_INDEX).iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(hex, "08071001180220014a10120e0a0010ffffffffffffffff7f1801");
    }
}
