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

/// The bytes of a snapshot in chunks, none of which is empty. An error ends the
/// stream.
pub type Snapshot = BoxStream<'static, Result<Vec<u8>, Error>>;

type Answers = BoxStream<'static, Result<proto::SnapshotResponse, Status>>;

impl Client {
    /// Streams this member's database. The request is sent when the stream is first polled. A snapshot needs no
    /// quorum, so it may be behind the other members.
    pub fn snapshot(&self) -> Snapshot {
        let member = self.clone();
        let open = async move { open(&member).await.map(|answers| pieces(answers, SILENCE)) };
        stream::once(open).try_flatten().boxed()
    }

    /// Like `snapshot`, but starts immediately and also returns the total size in bytes.
    pub(crate) async fn sized_snapshot(&self) -> Result<(u64, Snapshot), Error> {
        let mut progress = Progress::of(open(self).await?, SILENCE);
        let first = progress.piece().await?;
        Ok((progress.whole.unwrap_or_default(), stream::iter(first.map(Ok)).chain(progress.rest()).boxed()))
    }
}

/// Sends the snapshot request. etcd does not respond until the first chunk is ready.
async fn open(member: &Client) -> Result<Answers, Error> {
    let mut client = proto::maintenance_client::MaintenanceClient::new(member.route.bulk_channel());
    // Log in again, because streaming requests are not retried if the token has expired.
    member.forget_token().await;
    let request = member.request(proto::SnapshotRequest {}).await?;
    let whole = CONNECT_TIMEOUT + SILENCE;
    match tokio::time::timeout(whole, client.snapshot(request)).await {
        Ok(Ok(answer)) => Ok(answer.into_inner().boxed()),
        Ok(Err(status)) => Err(interrupted(0, Error::from(status))),
        Err(_) => Err(silent(0, whole)),
    }
}

fn pieces(answers: Answers, silence: Duration) -> Snapshot {
    Progress::of(answers, silence).rest()
}

/// A snapshot download in progress.
struct Progress {
    answers: Answers,
    silence: Duration,
    meter: Arc<Meter>,
    /// The database size announced by the first response, plus the trailer.
    whole: Option<u64>,
}

impl Progress {
    fn of(answers: Answers, silence: Duration) -> Self {
        Progress { answers, silence, meter: Meter::begin("saving the snapshot", 0), whole: None }
    }

    fn rest(self) -> Snapshot {
        stream::try_unfold(self, |mut progress| async move {
            Ok(progress.piece().await?.map(|piece| (piece, progress)))
        })
        .boxed()
    }

    async fn piece(&mut self) -> Result<Option<Vec<u8>>, Error> {
        match tokio::time::timeout(self.silence, self.bytes()).await {
            Ok(Ok(None)) => self.must_be_whole().inspect(|()| self.meter.finish()).map(|()| None),
            Ok(Ok(piece)) => Ok(piece),
            Ok(Err(status)) => Err(interrupted(self.meter.bytes(), Error::from(status))),
            Err(_) => Err(silent(self.meter.bytes(), self.silence)),
        }
    }

    /// Returns the next non-empty chunk. A member that cannot read its database sends empty responses forever, so
    /// those must not reset the caller's timeout.
    async fn bytes(&mut self) -> Result<Option<Vec<u8>>, Status> {
        while let Some(answer) = self.answers.try_next().await? {
            let proto::SnapshotResponse { header: _, remaining_bytes, blob, version: _ } = answer;
            self.meter.add(blob.len());
            let whole = self.meter.bytes().saturating_add(remaining_bytes).saturating_add(TRAILER);
            self.meter.expect(*self.whole.get_or_insert(whole));
            if !blob.is_empty() {
                return Ok(Some(blob));
            }
        }
        Ok(None)
    }

    /// Checks the byte count, because a lost connection can look like the normal end of the stream.
    fn must_be_whole(&self) -> Result<(), Error> {
        match (self.meter.bytes(), self.whole) {
            (received, Some(whole)) if received == whole => Ok(()),
            (received, Some(whole)) => {
                Err(Error::BrokenOff { received, reason: format!("{whole} were expected") })
            }
            (received, None) => Err(Error::BrokenOff { received, reason: "it is empty".to_owned() }),
        }
    }
}

fn silent(received: u64, silence: Duration) -> Error {
    Error::BrokenOff { received, reason: format!("no data for {} s", silence.as_secs()) }
}

/// Converts `Ambiguous` to `BrokenOff`. A snapshot transfer does not change the cluster, so it is safe to retry.
pub(super) fn interrupted(received: u64, error: Error) -> Error {
    match error {
        Error::Ambiguous(reason) => Error::BrokenOff { received, reason },
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn answer(blob: &[u8], remaining_bytes: u64) -> Result<proto::SnapshotResponse, Status> {
        Ok(proto::SnapshotResponse { remaining_bytes, blob: blob.to_vec(), ..Default::default() })
    }

    fn trailer() -> Result<proto::SnapshotResponse, Status> {
        answer(&[7; TRAILER as usize], 0)
    }

    async fn read(answers: Vec<Result<proto::SnapshotResponse, Status>>) -> Result<Vec<u8>, Error> {
        pieces(stream::iter(answers).boxed(), SILENCE).try_concat().await
    }

    fn broken_off<T>(received: u64, reason: &str) -> Result<T, Error> {
        Err(Error::BrokenOff { received, reason: reason.to_owned() })
    }

    #[tokio::test]
    async fn a_snapshot_must_have_all_announced_bytes_and_the_trailer() {
        let whole = read(vec![answer(b"abc", 2), answer(b"de", 0), answer(b"", 0), trailer()]).await;
        assert_eq!(whole, Ok([b"abcde".as_slice(), &[7; 32]].concat()));

        assert_eq!(read(vec![]).await, broken_off(0, "it is empty"));
        assert_eq!(read(vec![answer(b"abc", 2)]).await, broken_off(3, "37 were expected"));
        let no_trailer = vec![answer(b"abc", 2), answer(b"de", 0)];
        assert_eq!(read(no_trailer).await, broken_off(5, "37 were expected"));
        let too_much = vec![answer(b"abc", 0), trailer(), trailer()];
        assert_eq!(read(too_much).await, broken_off(67, "35 were expected"));
    }

    #[tokio::test]
    async fn an_error_in_the_middle_says_how_much_was_received() {
        let answers = vec![answer(b"abc", 2), Err(Status::unavailable("server stopped")), trailer()];
        let got: Vec<_> = pieces(stream::iter(answers).boxed(), SILENCE).collect().await;
        assert_eq!(got, [Ok(b"abc".to_vec()), broken_off(3, "server stopped")]);
        let learner = Status::unavailable("etcdserver: rpc not supported for learner");
        assert_eq!(read(vec![Err(learner)]).await, Err(Error::RpcNotSupportedForLearner));
        let refused = Status::unknown("auth: permission denied");
        assert_eq!(read(vec![Err(refused)]).await, Err(Error::Refused("permission denied".to_owned())));
    }

    #[tokio::test]
    async fn a_member_that_stops_responding_or_only_sends_empty_answers_is_abandoned() {
        let silence = Duration::from_millis(100);
        let first = || stream::iter([answer(b"abc", 2)]);
        let silent = pieces(first().chain(stream::pending()).boxed(), silence);
        assert_eq!(silent.try_concat().await, broken_off(3, "no data for 0 s"));
        let empty = stream::repeat(()).then(move |()| async move {
            tokio::time::sleep(silence / 10).await;
            answer(b"", 2)
        });
        let empty = pieces(first().chain(empty).boxed(), silence);
        assert_eq!(empty.try_concat().await, broken_off(3, "no data for 0 s"));
    }
}
