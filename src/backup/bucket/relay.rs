//! The client for a relay pod, which reads a bucket on behalf of this machine. The pod's side is in `serve`.
//!
//! Each request uses its own connection, which carries a JSON request, a JSON reply, and then any data.

use std::{fmt, io};

use bytes::Bytes;
use futures::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use object_store::{
    CopyOptions, GetOptions, GetRange, GetResult, GetResultPayload, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, PutMultipartOptions, PutOptions, PutPayload, PutResult, Result, path::Path as Key,
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWriteExt as _};

use super::{Described, Error, connect::Server, read_error};
use crate::{
    clients::etcd::{Dial, Stream},
    stack::Address,
    value::limit,
};

/// A client for a relay pod.
#[derive(Clone)]
pub struct Relay {
    pub dial: Dial,
    /// The secret with which this process authenticates to the pod that it created.
    pub token: String,
}

/// An operation on a path.
#[derive(Serialize, Deserialize)]
pub(super) enum Ask {
    Hello,
    Size,
    /// Reads from a start offset to an optional end offset.
    Read(u64, Option<u64>),
    Decrypt,
    Describe,
    List,
    Level,
    /// Writes a small file, such as a snapshot's proof or the stack's record.
    Write(String),
    /// Deletes an object. The image of an earlier release closes the connection instead.
    Delete,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Reply {
    pub objects: Vec<(String, u64)>,
    #[serde(rename = "folders")]
    pub prefixes: Vec<String>,
    pub described: Option<Described>,
}

/// The error message of a failed request; `None` means that the object does not exist.
pub(super) type Refusal = Option<String>;

/// Reads a length-prefixed message.
pub(super) async fn receive_message(from: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let length = from.read_u32().await?;
    limit::SEGMENT.admit(length.into())?;
    let mut bytes = vec![0; length as usize];
    from.read_exact(&mut bytes).await.map(|_| bytes)
}

pub(super) async fn receive_json<T: DeserializeOwned>(from: &mut (impl AsyncRead + Unpin)) -> io::Result<T> {
    Ok(serde_json::from_slice(&receive_message(from).await?)?)
}

pub(super) async fn send_message(to: &mut impl Stream, bytes: &[u8]) -> io::Result<()> {
    let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
    to.write_all(&[&length.to_be_bytes(), bytes].concat()).await?;
    to.flush().await
}

fn relay_error(why: impl ToString) -> object_store::Error {
    object_store::Error::Generic { store: "pod", source: why.to_string().into() }
}

async fn with_timeout<T>(work: impl Future<Output = io::Result<T>>) -> Result<T> {
    tokio::time::timeout(crate::value::transfer::SILENCE, work)
        .await
        .map_err(relay_error)?
        .map_err(relay_error)
}

fn object_meta((path, size): (String, u64)) -> ObjectMeta {
    ObjectMeta { location: path.into(), last_modified: Default::default(), size, e_tag: None, version: None }
}

impl Relay {
    async fn send_request(&self, ask: Ask, path: &str) -> Result<(Reply, BoxStream<'static, Result<Bytes>>)> {
        let (reply, pod) = with_timeout(async {
            let mut pod = (self.dial)().await?;
            send_message(&mut pod, &serde_json::to_vec(&(&self.token, ask, path))?).await?;
            Ok((receive_json::<Result<Reply, Refusal>>(&mut pod).await?, pod))
        })
        .await?;
        let absent = || object_store::Error::NotFound {
            path: path.to_owned(),
            source: "NoSuchKey: it does not exist".into(),
        };
        // An empty message marks the end of the data, so a broken connection is never mistaken for the end.
        let pieces = stream::try_unfold(pod, |mut pod| async move {
            let piece = with_timeout(receive_message(&mut pod)).await?;
            Ok((!piece.is_empty()).then(|| (Bytes::from(piece), pod)))
        });
        Ok((reply.map_err(|why| why.map_or_else(absent, relay_error))?, pieces.boxed()))
    }

    /// Whether the pod responds. The request also resets the pod's idle timeout.
    pub async fn is_responsive(&self) -> bool {
        self.send_request(Ask::Hello, "").await.is_ok()
    }

    pub(super) async fn describe(&self, snapshot: &Address) -> Result<Described, Error> {
        let reply = self.send_request(Ask::Describe, &snapshot.path).await;
        reply
            .and_then(|(reply, _)| reply.described.ok_or_else(|| relay_error("no answer")))
            .map_err(|why| read_error(snapshot, &why))
    }

    /// Streams an object that the pod decrypts.
    pub(super) async fn stream_decrypted(
        &self,
        from: &Address,
    ) -> Result<BoxStream<'static, Result<Bytes, Error>>, Error> {
        let pieces =
            self.send_request(Ask::Decrypt, &from.path).await.map_err(|why| read_error(from, &why))?.1;
        let from = from.clone();
        Ok(pieces.map_err(move |why| read_error(&from, &why)).boxed())
    }
}

const NOT_RELAYED: &str = "the relay pod does not support this operation: it can only read and delete \
     backups, and record drill results and restore decisions";

impl Server for Relay {}

#[async_trait::async_trait]
impl ObjectStore for Relay {
    async fn get_opts(&self, key: &Key, options: GetOptions) -> Result<GetResult> {
        let (start, end) = match options.range {
            None => (0, None),
            Some(GetRange::Offset(start)) => (start, None),
            Some(GetRange::Bounded(range)) => (range.start, Some(range.end)),
            Some(GetRange::Suffix(_)) => return Err(relay_error(NOT_RELAYED)),
        };
        let (mut reply, pieces) = self
            .send_request(if options.head { Ask::Size } else { Ask::Read(start, end) }, key.as_ref())
            .await?;
        let meta = object_meta(reply.objects.pop().ok_or_else(|| relay_error("no answer"))?);
        let range = start..end.unwrap_or(meta.size);
        let payload = GetResultPayload::Stream(pieces);
        Ok(GetResult { payload, meta, range, attributes: Default::default(), extensions: Default::default() })
    }

    fn list(&self, below: Option<&Key>) -> BoxStream<'static, Result<ObjectMeta>> {
        let relay = self.clone();
        let below = below.cloned().unwrap_or_default();
        let all = async move { relay.send_request(Ask::List, below.as_ref()).await };
        stream::once(all)
            .map_ok(|(reply, _)| stream::iter(reply.objects).map(object_meta).map(Ok))
            .try_flatten()
            .boxed()
    }

    async fn list_with_delimiter(&self, below: Option<&Key>) -> Result<ListResult> {
        let (Reply { objects, prefixes, .. }, _) =
            self.send_request(Ask::Level, below.map_or("", Key::as_ref)).await?;
        let objects = objects.into_iter().map(object_meta).collect();
        let common_prefixes = prefixes.into_iter().map(Key::from).collect();
        Ok(ListResult { common_prefixes, objects, extensions: Default::default() })
    }

    async fn put_opts(&self, key: &Key, payload: PutPayload, _: PutOptions) -> Result<PutResult> {
        let text = String::from_utf8(Bytes::from(payload).into()).map_err(|_| relay_error(NOT_RELAYED))?;
        drop(self.send_request(Ask::Write(text), key.as_ref()).await?);
        Ok(PutResult { e_tag: None, version: None, extensions: Default::default() })
    }

    async fn put_multipart_opts(&self, _: &Key, _: PutMultipartOptions) -> Result<Box<dyn MultipartUpload>> {
        Err(relay_error(NOT_RELAYED))
    }

    fn delete_stream(&self, keys: BoxStream<'static, Result<Key>>) -> BoxStream<'static, Result<Key>> {
        let relay = self.clone();
        let delete = move |key: Key| {
            let relay = relay.clone();
            async move { relay.send_request(Ask::Delete, key.as_ref()).await.map(|_| key.clone()) }
        };
        keys.and_then(delete).boxed()
    }

    async fn copy_opts(&self, _: &Key, _: &Key, _: CopyOptions) -> Result<()> {
        Err(relay_error(NOT_RELAYED))
    }
}

impl fmt::Display for Relay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a pod")
    }
}

impl fmt::Debug for Relay {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
