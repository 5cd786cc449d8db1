//! Streams a snapshot of one member's database.
//!
//! etcd sends the database in chunks of 32 KiB, followed by 32 bytes with the
//! SHA-256 of all of it (`server/etcdserver/api/v3rpc/maintenance.go`). The
//! caller checks the hash; this module only makes sure that no bytes are missing.

use std::{sync::Arc, time::Duration};

use futures::{
    StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tonic::Status;

use super::{CONNECT_TIMEOUT, Client, Error, proto};
use crate::clients::progress::Meter;

pub use crate::value::transfer::SILENCE;

/// The length in bytes of the SHA-256 at the end of a snapshot.
pub const TRAILER: u64 = 32;

const SAVING: &str = "saving the snapshot";

/// The bytes of a snapshot in chunks, none of which is empty. An error ends the
/// stream.
pub type Snapshot = BoxStream<'static, Result<Vec<u8>, Error>>;

type Responses = BoxStream<'static, Result<proto::SnapshotResponse, Status>>;

impl Client {
    /// Streams this member's database. The request is sent when the stream is first polled. A snapshot needs no
    /// quorum, so it may be behind the other members.
    pub fn snapshot(&self) -> Snapshot {
        self.snapshot_reported_as(SAVING)
    }

    /// Like `snapshot`, but `what` describes the transfer in progress reports.
    pub(crate) fn snapshot_reported_as(&self, what: &'static str) -> Snapshot {
        let member = self.clone();
        let open = async move {
            request_snapshot(&member)
                .await
                .map(|responses| Download::new(responses, SILENCE, what).into_stream())
        };
        stream::once(open).try_flatten().boxed()
    }

    /// Like `snapshot`, but starts immediately and also returns the total size in bytes.
    pub(crate) async fn snapshot_with_size(&self) -> Result<(u64, Snapshot), Error> {
        let mut download = Download::new(request_snapshot(self).await?, SILENCE, SAVING);
        let first = download.next_chunk().await?;
        Ok((
            download.expected_bytes.unwrap_or_default(),
            stream::iter(first.map(Ok)).chain(download.into_stream()).boxed(),
        ))
    }
}

/// Sends the snapshot request. etcd does not respond until the first chunk is ready.
async fn request_snapshot(member: &Client) -> Result<Responses, Error> {
    let mut client = proto::maintenance_client::MaintenanceClient::new(member.route.bulk_channel());
    // Log in again, because streaming requests are not retried if the token has expired.
    member.forget_token().await;
    let request = member.authenticated_request(proto::SnapshotRequest {}).await?;
    let deadline = CONNECT_TIMEOUT + SILENCE;
    match tokio::time::timeout(deadline, client.snapshot(request)).await {
        Ok(Ok(response)) => Ok(response.into_inner().boxed()),
        Ok(Err(status)) => Err(ambiguous_to_broken_off(0, Error::from(status))),
        Err(_) => Err(stall_error(0, deadline)),
    }
}

/// A snapshot download in progress.
struct Download {
    responses: Responses,
    idle_timeout: Duration,
    meter: Arc<Meter>,
    /// The database size announced by the first response, plus the trailer.
    expected_bytes: Option<u64>,
}

impl Download {
    fn new(responses: Responses, idle_timeout: Duration, what: &str) -> Self {
        Download { responses, idle_timeout, meter: Meter::begin(what, 0), expected_bytes: None }
    }

    fn into_stream(self) -> Snapshot {
        stream::try_unfold(self, |mut download| async move {
            Ok(download.next_chunk().await?.map(|chunk| (chunk, download)))
        })
        .boxed()
    }

    async fn next_chunk(&mut self) -> Result<Option<Vec<u8>>, Error> {
        match tokio::time::timeout(self.idle_timeout, self.next_non_empty_chunk()).await {
            Ok(Ok(None)) => {
                self.require_complete()?;
                self.meter.finish();
                Ok(None)
            }
            Ok(Ok(chunk)) => Ok(chunk),
            Ok(Err(status)) => Err(ambiguous_to_broken_off(self.meter.bytes(), Error::from(status))),
            Err(_) => Err(stall_error(self.meter.bytes(), self.idle_timeout)),
        }
    }

    /// Returns the next non-empty chunk. A member that cannot read its database sends empty responses forever, so
    /// an empty response must not reset the caller's timeout.
    async fn next_non_empty_chunk(&mut self) -> Result<Option<Vec<u8>>, Status> {
        while let Some(response) = self.responses.try_next().await? {
            let proto::SnapshotResponse { header: _, remaining_bytes, blob, version: _ } = response;
            self.meter.add(blob.len());
            let whole = self.meter.bytes().saturating_add(remaining_bytes).saturating_add(TRAILER);
            self.meter.expect(*self.expected_bytes.get_or_insert(whole));
            if !blob.is_empty() {
                return Ok(Some(blob));
            }
        }
        Ok(None)
    }

    /// Checks the byte count, because a lost connection can look like the normal end of the stream.
    fn require_complete(&self) -> Result<(), Error> {
        match (self.meter.bytes(), self.expected_bytes) {
            (received, Some(whole)) if received == whole => Ok(()),
            (received, Some(whole)) => {
                Err(Error::BrokenOff { received, reason: format!("{whole} were expected") })
            }
            (received, None) => Err(Error::BrokenOff { received, reason: "it is empty".to_owned() }),
        }
    }
}

fn stall_error(received: u64, idle_timeout: Duration) -> Error {
    Error::BrokenOff { received, reason: format!("no data for {} s", idle_timeout.as_secs()) }
}

/// Converts `Ambiguous` to `BrokenOff`. A snapshot transfer does not change the cluster, so it is safe to retry.
pub(super) fn ambiguous_to_broken_off(received: u64, error: Error) -> Error {
    match error {
        Error::Ambiguous(reason) => Error::BrokenOff { received, reason },
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn into_chunk_stream(responses: Responses, idle_timeout: Duration) -> Snapshot {
        Download::new(responses, idle_timeout, SAVING).into_stream()
    }

    fn response(blob: &[u8], remaining_bytes: u64) -> Result<proto::SnapshotResponse, Status> {
        Ok(proto::SnapshotResponse { remaining_bytes, blob: blob.to_vec(), ..Default::default() })
    }

    fn trailer() -> Result<proto::SnapshotResponse, Status> {
        response(&[7; TRAILER as usize], 0)
    }

    async fn read(responses: Vec<Result<proto::SnapshotResponse, Status>>) -> Result<Vec<u8>, Error> {
        into_chunk_stream(stream::iter(responses).boxed(), SILENCE).try_concat().await
    }

    fn broken_off<T>(received: u64, reason: &str) -> Result<T, Error> {
        Err(Error::BrokenOff { received, reason: reason.to_owned() })
    }

    #[tokio::test]
    async fn a_snapshot_must_have_all_announced_bytes_and_the_trailer() {
        let whole = read(vec![response(b"abc", 2), response(b"de", 0), response(b"", 0), trailer()]).await;
        assert_eq!(whole, Ok([b"abcde".as_slice(), &[7; 32]].concat()));

        assert_eq!(read(vec![]).await, broken_off(0, "it is empty"));
        assert_eq!(read(vec![response(b"abc", 2)]).await, broken_off(3, "37 were expected"));
        let no_trailer = vec![response(b"abc", 2), response(b"de", 0)];
        assert_eq!(read(no_trailer).await, broken_off(5, "37 were expected"));
        let too_much = vec![response(b"abc", 0), trailer(), trailer()];
        assert_eq!(read(too_much).await, broken_off(67, "35 were expected"));
    }

    #[tokio::test]
    async fn an_error_in_the_middle_says_how_much_was_received() {
        let responses = vec![response(b"abc", 2), Err(Status::unavailable("server stopped")), trailer()];
        let got: Vec<_> = into_chunk_stream(stream::iter(responses).boxed(), SILENCE).collect().await;
        assert_eq!(got, [Ok(b"abc".to_vec()), broken_off(3, "server stopped")]);
        let learner = Status::unavailable("etcdserver: rpc not supported for learner");
        assert_eq!(read(vec![Err(learner)]).await, Err(Error::RpcNotSupportedForLearner));
        let refused = Status::unknown("auth: permission denied");
        assert_eq!(read(vec![Err(refused)]).await, Err(Error::Refused("permission denied".to_owned())));
    }

    #[tokio::test]
    async fn download_times_out_on_missing_or_empty_responses() {
        let idle_timeout = Duration::from_millis(100);
        let first = || stream::iter([response(b"abc", 2)]);
        let silent = into_chunk_stream(first().chain(stream::pending()).boxed(), idle_timeout);
        assert_eq!(silent.try_concat().await, broken_off(3, "no data for 0 s"));
        let empty = stream::repeat(()).then(move |()| async move {
            tokio::time::sleep(idle_timeout / 10).await;
            response(b"", 2)
        });
        let empty = into_chunk_stream(first().chain(empty).boxed(), idle_timeout);
        assert_eq!(empty.try_concat().await, broken_off(3, "no data for 0 s"));
    }
}
