//! Hands a snapshot to a scratch etcd as a leader hands one to a member that lags behind. It
//! keeps the database as a file, and refuses the message that comes with it, because that names
//! another member. So the refusal is the answer of success.
//!
//! ```text
//! GET /members          its cluster ID, in a header
//! POST /raft/snapshot   length of the message, message, database
//! ```
//!
//! etcd has no public way in for a file. This one is between members, the same since 3.5, and
//! tested with every version that the tool supports.
//! (`server/etcdserver/api/rafthttp/http.go`, `snapshotHandler`)

use std::{io, time::Duration};

use bytes::{Bytes, BytesMut};
use futures::{StreamExt, stream};
use http::{Method, Request, Response, StatusCode};
use http_body_util::{BodyExt, Full, StreamBody, combinators::BoxBody};
use hyper::{
    body::{Frame, Incoming},
    client::conn::http1,
};
use hyper_util::rt::TokioIo;
use prost::Message as _;
use tokio::io::{AsyncRead, AsyncReadExt};

use super::{Dial, Error};
use crate::{
    clients::input::{self, Cut},
    value::limit,
};

const CLUSTER: &str = "x-etcd-cluster-id";
/// What etcd says once it has the whole database.
const KEPT: &str = "mismatch member";
/// How much is read from the file at a time.
const PIECE: usize = 1 << 18;
/// How long an answer may take, and how many bytes must arrive in a second.
const HELLO: Duration = Duration::from_secs(30);
const SLOWEST: u64 = 1 << 20;

/// `raftpb.Message`, as far as it is needed.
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

/// `MsgSnap`, for a member that nobody is. The index gives the file its name.
fn message() -> Vec<u8> {
    let metadata = Metadata { conf_state: Some(ConfState {}), index: i64::MAX.unsigned_abs(), term: 1 };
    let snapshot = Some(Snapshot { metadata: Some(metadata) });
    Message { kind: 7, to: 1, from: 2, term: 1, snapshot }.encode_to_vec()
}

type Body = BoxBody<Bytes, io::Error>;

/// Sends a snapshot of this many bytes to the peer port that `dial` connects to.
///
/// # Errors
///
/// If etcd did not keep all of it.
pub async fn send_snapshot(
    dial: &Dial,
    snapshot: impl AsyncRead + Unpin + Send + Sync + 'static,
    bytes: u64,
) -> Result<(), Error> {
    let nothing = Full::new(Bytes::new()).map_err(|never| match never {}).boxed();
    let request = Request::builder().uri("/members").header("host", "receiver").body(nothing);
    let answer = in_time(HELLO, ask(dial, request)).await?;
    let cluster = answer.headers().get(CLUSTER).cloned();
    let cluster = cluster.ok_or_else(|| Error::Unusable("the receiver has no cluster ID".to_owned()))?;

    let message = message();
    let length = u64::try_from(message.len()).unwrap_or_default();
    let head = Bytes::from([length.to_be_bytes().as_slice(), &message].concat());
    let all = u64::try_from(head.len()).unwrap_or_default() + bytes;
    let pieces = stream::iter([Ok(Frame::data(head))]).chain(pieces(snapshot));
    let request = Request::builder()
        .method(Method::POST)
        .uri("/raft/snapshot")
        .header("host", "receiver")
        .header(CLUSTER, cluster)
        .header("x-server-from", "2")
        .header("x-server-version", "3.6.0")
        .header("x-min-cluster-version", "3.0.0")
        .header("content-length", all)
        .body(BodyExt::boxed(StreamBody::new(pieces)));
    let slowest = HELLO + Duration::from_secs(bytes / SLOWEST);
    let answer = in_time(slowest, ask(dial, request)).await?;
    let status = answer.status();
    let words = match input::body(answer.into_body(), limit::ETCD_REPLY).await {
        Err(Cut::Exceeded(exceeded)) => exceeded.to_string().into_bytes(),
        read => read.unwrap_or_default(),
    };
    let words = String::from_utf8_lossy(&words).trim().to_owned();
    match status == StatusCode::NO_CONTENT || words.contains(KEPT) {
        true => Ok(()),
        false => Err(Error::Ambiguous(format!("the receiver answered {status}: {words}"))),
    }
}

async fn in_time<T>(time: Duration, answer: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let late = || Error::Ambiguous(format!("no answer within {} s", time.as_secs()));
    tokio::time::timeout(time, answer).await.unwrap_or_else(|_| Err(late()))
}

/// One request, over a connection of its own.
async fn ask(dial: &Dial, request: http::Result<Request<Body>>) -> Result<Response<Incoming>, Error> {
    let request = request.map_err(|error| Error::Unusable(error.to_string()))?;
    let unreachable = |error: &dyn std::fmt::Display| Error::Unreachable(error.to_string());
    let stream = dial().await.map_err(|error| unreachable(&error))?;
    let opened = http1::handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = opened.map_err(|error| unreachable(&error))?;
    // It ends with the answer's body.
    tokio::spawn(connection);
    sender.send_request(request).await.map_err(|error| Error::Ambiguous(error.to_string()))
}

fn pieces(
    file: impl AsyncRead + Unpin + Send + Sync + 'static,
) -> impl futures::Stream<Item = io::Result<Frame<Bytes>>> + Send + Sync {
    stream::try_unfold(file, |mut file| async move {
        let mut piece = BytesMut::with_capacity(PIECE);
        let read = file.read_buf(&mut piece).await?;
        Ok((read > 0).then(|| (Frame::data(piece.freeze()), file)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a real leader sends, but for the names of the members.
    #[test]
    fn the_message_is_one_that_etcd_can_read() {
        let hex: String = message().iter().map(|byte| format!("{byte:02x}")).collect();
        assert_eq!(hex, "08071001180220014a10120e0a0010ffffffffffffffff7f1801");
    }
}
