//! Compresses snapshots on upload and decompresses them on download, if their names contain `.db.zst`. Only this module
//! and `snapshot::foreign` use the `zstd` crate.
//!
//! A compressed snapshot consists of two frames:
//!
//! ```text
//! zstd frame        the snapshot as etcd sent it
//! skippable frame   the snapshot's description; see `snapshot::described`
//! ```
//!
//! The `zstd` program ignores the second frame. Planning reads only that frame, so it also detects a truncated file.

use std::{
    fmt::Display,
    io::{self, Write as _},
    mem,
};

use bytes::{Buf as _, Bytes};
use futures::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use zstd::stream::{
    raw::{Decoder, Operation as _},
    write::Encoder,
};

use super::{Described, Error};
use crate::{
    backup::snapshot::{self, size_limit::SizeLimit},
    stack::Address,
};

/// The fastest regular level. `tests/bench/compression` compares it with the default level, and with gzip.
const LEVEL: i32 = 1;
/// How much is decompressed at a time.
const CHUNK: usize = 128 << 10;

type Pieces<'a> = BoxStream<'a, Result<Bytes, Error>>;

/// Compresses one snapshot, piece by piece.
pub struct Compressor {
    encoder: Encoder<'static, Vec<u8>>,
    description: Vec<u8>,
}

impl Compressor {
    pub fn new(described: &Described) -> io::Result<Self> {
        let mut encoder = Encoder::new(Vec::new(), LEVEL)?;
        // The checksum lets `zstd --test` find damage, and the declared size appears in `zstd --list`.
        encoder.include_checksum(true)?;
        encoder.set_pledged_src_size(Some(described.bytes))?;
        Ok(Compressor { encoder, description: described.to_frame()? })
    }

    /// Takes the next piece of the snapshot, and returns the output that is ready.
    pub fn compress(&mut self, piece: &[u8]) -> io::Result<Vec<u8>> {
        self.encoder.write_all(piece)?;
        Ok(mem::take(self.encoder.get_mut()))
    }

    /// Takes the last piece of the snapshot, and returns the remaining output, which ends with the description.
    pub(crate) fn finish(&mut self, piece: &[u8]) -> io::Result<Vec<u8>> {
        self.encoder.write_all(piece)?;
        self.encoder.do_finish()?;
        self.encoder.get_mut().extend(&self.description);
        Ok(mem::take(self.encoder.get_mut()))
    }
}

/// Returns the error for a corrupt compressed snapshot. Callers do not retry this error over another network path.
pub fn damaged_snapshot_error(snapshot: &Address, why: impl Display) -> Error {
    let reason = io::Error::new(io::ErrorKind::InvalidData, format!("it is truncated or damaged: {why}"));
    snapshot::Error::File { path: snapshot.to_string().into(), reason }.into()
}

/// Decompresses an object piece by piece.
pub fn decompress<'a>(from: &Address, pieces: Pieces<'a>) -> Result<Pieces<'a>, Error> {
    let decoder = Decoder::new().map_err(|reason| Error::File { path: from.to_string().into(), reason })?;
    let decompressor = Decompressor {
        from: from.clone(),
        pieces,
        decoder,
        input: Bytes::new(),
        is_frame_complete: false,
        size_limit: SizeLimit::default(),
    };
    let output = stream::try_unfold(decompressor, |mut decompressor| async move {
        Ok(decompressor.next().await?.map(|piece| (piece, decompressor)))
    });
    Ok(output.boxed())
}

struct Decompressor<'a> {
    from: Address,
    pieces: Pieces<'a>,
    decoder: Decoder<'static>,
    /// The part of the last piece that the decoder has not consumed.
    input: Bytes,
    is_frame_complete: bool,
    size_limit: SizeLimit,
}

impl Decompressor<'_> {
    async fn next(&mut self) -> Result<Option<Bytes>, Error> {
        let mut output = vec![0; CHUNK];
        loop {
            // zstd leaves the last byte of a frame unconsumed until it has returned all of the frame's output.
            while self.input.is_empty() {
                match self.pieces.try_next().await? {
                    Some(piece) => self.input = piece,
                    None if self.is_frame_complete => return Ok(None),
                    None => return Err(damaged_snapshot_error(&self.from, "the compressed data ends early")),
                }
            }
            let status = self.decoder.run_on_buffers(&self.input, &mut output);
            let status = status.map_err(|error| damaged_snapshot_error(&self.from, error))?;
            self.input.advance(status.bytes_read);
            self.is_frame_complete = status.remaining == 0;
            self.size_limit
                .admit(&output[..status.bytes_written])
                .map_err(|too_large| damaged_snapshot_error(&self.from, too_large))?;
            if status.bytes_written > 0 {
                return Ok(Some(Bytes::from(output).slice(..status.bytes_written)));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn compressed(data: &[u8]) -> (Described, Vec<u8>) {
        let described =
            Described { sha256: "5a".into(), bytes: data.len() as u64, contents: Default::default() };
        let mut compressor = Compressor::new(&described).unwrap();
        let (first, last) = data.split_at(data.len() / 3);
        let mut stored = compressor.compress(first).unwrap();
        stored.extend(compressor.finish(last).unwrap());
        (described, stored)
    }

    async fn decompressed(stored: &[u8], piece_size: usize) -> Result<Vec<u8>, Error> {
        let pieces = stream::iter(stored.chunks(piece_size).map(Bytes::copy_from_slice).map(Ok));
        decompress(&"s3://b/a.db.zst".parse().unwrap(), pieces.boxed())?.map_ok(Vec::from).try_concat().await
    }

    fn data() -> Vec<u8> {
        (0..3 * CHUNK + 32).map(|index| (index % 251) as u8).collect()
    }

    #[tokio::test]
    async fn data_survives_however_the_download_is_split() {
        let (described, stored) = compressed(&data());
        assert_eq!(Described::from_last_bytes(&stored), Ok(described));
        for piece_size in [1, 7, stored.len()] {
            assert!(decompressed(&stored, piece_size).await.unwrap() == data(), "{piece_size}");
        }
    }

    #[tokio::test]
    async fn format_1_snapshot_decompresses_and_matches_its_stored_metadata() {
        let stored = std::fs::read("tests/fixtures/snapshots/1.db.zst").unwrap();
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, decompressed(&stored, 100).await.unwrap()).unwrap();
        assert_eq!(Described::from_last_bytes(&stored), Ok(Described::from_file(file.path()).unwrap()));
    }

    #[tokio::test]
    async fn download_of_a_padded_snapshot_stops_soon_after_the_declared_size() {
        let mut stored = std::fs::read("tests/fixtures/snapshots/1.db.zst").unwrap();
        stored.extend(zstd::encode_all(&vec![0; 64 << 20][..], LEVEL).unwrap());
        let error = decompressed(&stored, 100).await.map(|read| read.len()).unwrap_err();
        assert!(error.to_string().contains("that its database declares"), "{error}");
    }

    #[tokio::test]
    async fn truncated_compressed_snapshot_has_no_metadata_and_never_yields_partial_data() {
        let data = data();
        let (_, stored) = compressed(&data);
        for length in 0..stored.len() {
            assert!(Described::from_last_bytes(&stored[..length]).is_err(), "{length}");
            match decompressed(&stored[..length], 100).await {
                // The file was truncated exactly between the two frames.
                Ok(read) => assert!(read == data, "{length}"),
                Err(error) => assert_matches!(error, Error::Snapshot(error) if error.is_damage()),
            }
        }
    }
}
