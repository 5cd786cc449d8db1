//! Saves a snapshot and forwards it to a receiver at the same time, to shorten the downtime of a move.

use futures::{StreamExt as _, stream};
use jiff::Timestamp;
use tokio::{
    io::{AsyncWriteExt as _, DuplexStream},
    sync::oneshot,
};

use super::{BUFFER, Error, Place, SavedSnapshot, Verified, create_partial_file, write_and_persist};
use crate::{
    clients::etcd::{self, Client},
    value::member::Status,
};

/// A saved snapshot that may also have been sent to a pod.
pub(crate) struct SavedAndSent {
    pub saved: SavedSnapshot,
    /// Whether the pod received the whole snapshot.
    pub is_sent: bool,
}

/// Saves a member's snapshot while sending it to `receiver`. The file is saved even if sending fails.
pub(crate) async fn save_and_send(
    member: &Client,
    place: Place<'_>,
    now: Timestamp,
    receiver: &etcd::Dial,
) -> Result<SavedAndSent, Error> {
    let Status { cluster_id, revision, .. } = member.status().await?;
    let (file, path) = create_partial_file(cluster_id, revision, place, now)?;
    let (size, snapshot) = member.snapshot_with_size().await?;
    let (pipe, pipe_reader) = tokio::io::duplex(4 * BUFFER);
    let (sending_guard, sending_ended) = oneshot::channel();
    let send = async {
        let sent = etcd::send_snapshot(receiver, pipe_reader, size).await;
        drop(sending_guard);
        sent.is_ok()
    };
    let (written, is_sent) =
        tokio::join!(write_and_persist(file, tee_into_pipe(snapshot, pipe, sending_ended), &path), send);
    let Verified { bytes, sha256 } = written?;
    Ok(SavedAndSent { saved: SavedSnapshot { path, bytes, sha256, revision }, is_sent })
}

/// Passes the stream through unchanged, and also writes each piece to `pipe` until the pipe's reader stops.
fn tee_into_pipe(
    snapshot: etcd::Snapshot,
    pipe: DuplexStream,
    sending_ended: oneshot::Receiver<()>,
) -> etcd::Snapshot {
    let next = |(mut snapshot, mut reader): (
        etcd::Snapshot,
        Option<(DuplexStream, oneshot::Receiver<()>)>,
    )| async move {
        let piece = snapshot.next().await?;
        if let (Ok(bytes), Some((pipe, sending_ended))) = (&piece, &mut reader) {
            let is_written = tokio::select! {
                written = pipe.write_all(bytes) => written.is_ok(),
                _ = sending_ended => false,
            };
            if !is_written {
                reader = None;
            }
        }
        Some((piece, (snapshot, reader)))
    };
    stream::unfold((snapshot, Some((pipe, sending_ended))), next).boxed()
}

#[cfg(test)]
mod tests {
    use futures::TryStreamExt as _;
    use tokio::io::AsyncReadExt as _;

    use super::*;

    #[tokio::test]
    async fn whole_snapshot_is_saved_even_if_the_pipe_reader_stops_without_closing() {
        let (pipe, mut pipe_reader) = tokio::io::duplex(4);
        let (sending_guard, sending_ended) = oneshot::channel();
        let pieces = stream::iter([b"abc", b"def", b"ghi", b"jkl", b"mno"].map(|piece| Ok(piece.to_vec())));
        let mut sent = [0; 5];
        let send = async {
            pipe_reader.read_exact(&mut sent).await.unwrap();
            drop(sending_guard);
        };
        let (saved, ()) = tokio::join!(tee_into_pipe(pieces.boxed(), pipe, sending_ended).try_concat(), send);
        assert_eq!((saved.unwrap().as_slice(), &sent), (b"abcdefghijklmno".as_slice(), b"abcde"));
    }
}
