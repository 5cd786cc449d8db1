//! The pod's side of a [`Relay`](super::Relay).

use std::{io, time::Duration};

use bytes::Bytes;
use futures::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, FuturesUnordered, LocalBoxStream},
};
use object_store::{GetOptions, GetRange};
use tokio::{
    io::AsyncReadExt as _,
    net::{TcpListener, TcpStream},
};

use super::{
    Bucket, Error, describe_failed_request, read_error,
    relay::{Ask, Refusal, Reply, receive_json, send_message},
};
use crate::{stack::Address, value::canonical::sha256};

/// The pod exits after this long without a request, since its client may have been killed.
const IDLE_TIMEOUT: Duration = Duration::from_secs(300);

type Pieces<'a> = LocalBoxStream<'a, Result<Bytes, Error>>;

impl Bucket {
    /// Serves requests whose token hashes to `hash`, until the idle timeout expires.
    pub(crate) async fn serve(&self, bucket: &Address, listener: TcpListener, hash: &str) -> io::Result<()> {
        let mut connections = FuturesUnordered::new();
        loop {
            tokio::select! {
                accepted = listener.accept() => connections.push(self.handle_connection(bucket, accepted?.0, hash)),
                Some(_) = connections.next() => {}
                () = tokio::time::sleep(IDLE_TIMEOUT), if connections.is_empty() => return Ok(()),
            }
        }
    }

    async fn handle_connection(&self, bucket: &Address, mut client: TcpStream, hash: &str) -> io::Result<()> {
        client.set_nodelay(true)?;
        let (token, ask, path): (String, Ask, String) = receive_json(&mut client).await?;
        if sha256(&token.into()) != hash {
            return Ok(());
        }
        let address = Address { path, ..bucket.clone() };
        let (reply, mut pieces) = match self.reply(ask, &address).await {
            Ok((reply, pieces)) => (Ok(reply), pieces),
            Err(why) => (Err(why), stream::empty().boxed_local()),
        };
        send_message(&mut client, &serde_json::to_vec(&reply)?).await?;
        while let Some(piece) = pieces.try_next().await.map_err(io::Error::other)? {
            if !piece.is_empty() {
                send_message(&mut client, &piece).await?;
            }
        }
        send_message(&mut client, &[]).await?;
        // Let the client close first. A port-forward drops data in flight soon after this side closes.
        drop(tokio::time::timeout(IDLE_TIMEOUT, client.read_u8()).await);
        Ok(())
    }

    async fn reply<'a>(&'a self, ask: Ask, address: &'a Address) -> Result<(Reply, Pieces<'a>), Refusal> {
        let mut reply = Reply::default();
        let mut pieces = stream::empty().boxed_local();
        let to_message = |error: Error| match error {
            Error::Refused { reason, .. } => reason,
            Error::PvcFull { .. } => super::describe_full_pvc().text(),
            Error::Key(why) => {
                format!("{why} (checked both this machine and the Secret named in `backup.secret`)")
            }
            other => other.to_string(),
        };
        match ask {
            Ask::Hello => {}
            Ask::Size => reply
                .objects
                .push((address.path.clone(), self.size(address).await.map_err(to_message)?.ok_or(None)?)),
            Ask::Read(start, end) => {
                let range = end
                    .map(|end| GetRange::Bounded(start..end))
                    .or((start > 0).then_some(GetRange::Offset(start)));
                let found =
                    self.start_streaming_get(address, GetOptions { range, ..GetOptions::default() }).await;
                let found = found.map_err(|error| {
                    (!matches!(error, object_store::Error::NotFound { .. }))
                        .then(|| describe_failed_request(&error))
                })?;
                reply.objects.push((address.path.clone(), found.meta.size));
                pieces = found.into_stream().map_err(|error| read_error(address, &error)).boxed_local();
            }
            Ask::Decrypt => pieces = self.stream_decrypted(address).await.map_err(to_message)?.boxed_local(),
            Ask::Describe => reply.described = Some(self.describe(address).await.map_err(to_message)?),
            Ask::List => reply.objects.extend(
                self.list(address)
                    .await
                    .map_err(to_message)?
                    .into_iter()
                    .map(|(object, size)| (object.path, size)),
            ),
            Ask::Level => {
                (reply.prefixes, reply.objects) = self.list_one_level(address).await.map_err(to_message)?
            }
            Ask::Delete => self.delete(address).await.map_err(to_message)?,
            Ask::Write(text) => self.write(text.as_bytes(), address).await.map_err(to_message)?,
        }
        Ok((reply, pieces))
    }
}
