//! Streams an object from a bucket. If the connection breaks, the download resumes on a new connection.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use futures::{
    Stream, StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use object_store::{GetOptions, GetRange, GetResult};
use tokio::time::Instant;

use super::{Bucket, Error, compression, is_encrypted, object_key, read_error, replies};
use crate::{
    clients::progress::Meter,
    stack::Address,
    value::{limit, snapshot_name::is_compressed, transfer::SILENCE},
};

impl Bucket {
    /// Streams an object, decrypting and decompressing it according to its suffixes.
    ///
    /// # Errors
    ///
    /// Fails if the object is missing or unreadable.
    pub async fn get(
        &self,
        from: &Address,
    ) -> Result<impl Stream<Item = Result<Bytes, Error>> + Unpin, Error> {
        let pieces = self.stream_decrypted(from).await?;
        if is_compressed(&from.path) { compression::decompress(from, pieces) } else { Ok(pieces) }
    }

    /// Like `get`, but leaves a compressed snapshot compressed.
    pub(super) async fn stream_decrypted(
        &self,
        from: &Address,
    ) -> Result<BoxStream<'_, Result<Bytes, Error>>, Error> {
        if let Some(pod) = self.decrypting_relay(from) {
            return Ok(pod.stream_decrypted(from).await?.boxed());
        }
        let found = self
            .start_streaming_get(from, GetOptions::default())
            .await
            .map_err(|error| read_error(from, &error))?;
        let size = found.meta.size;
        let etag = found.meta.e_tag.clone();
        let meter = Meter::begin(format!("reading the snapshot from {}", from.describe_storage_kind()), size);
        let download =
            Download { bucket: self, from: from.clone(), size, etag, meter, pieces: found.into_stream() };
        let pieces = stream::try_unfold(download, |mut download| async move {
            let piece = download.next().await.map_err(|error| read_error(&download.from, &error))?;
            Ok(piece.map(|piece| (piece, download)))
        });
        if is_encrypted(from) {
            self.keys.decrypt_stream(from, pieces.boxed()).await
        } else {
            Ok(pieces.boxed())
        }
    }

    /// Reads and decrypts a whole object in memory, up to the size limit of a change log segment. This outlasts an
    /// outage, because a restore reads thousands of segments in a row.
    pub(crate) async fn read_whole_object(&self, from: &Address) -> Result<Vec<u8>, Error> {
        if let Some(pod) = self.decrypting_relay(from) {
            let mut pieces = pod.stream_decrypted(from).await?;
            let mut all = Vec::new();
            while let Some(piece) = pieces.try_next().await? {
                all.extend(piece);
                limit::SEGMENT
                    .admit(all.len() as u64)
                    .map_err(|why| Error::Unusable(from.clone(), why.to_string()))?;
            }
            return Ok(all);
        }
        let to_error = |error: object_store::Error| match error {
            object_store::Error::NotFound { .. } => {
                Error::Unusable(from.clone(), "it was deleted".to_owned())
            }
            other => read_error(from, &other),
        };
        let options = streamed(GetOptions::default());
        let found = self.patient_store()?.get_opts(&object_key(from), options).await.map_err(to_error)?;
        limit::SEGMENT
            .admit(found.meta.size)
            .map_err(|exceeded| Error::Unusable(from.clone(), exceeded.to_string()))?;
        let bytes = found.bytes().await.map_err(to_error)?;
        if is_encrypted(from) { self.keys.decrypt(from, &bytes, u64::MAX) } else { Ok(bytes.into()) }
    }

    pub(super) async fn start_streaming_get(
        &self,
        from: &Address,
        options: GetOptions,
    ) -> object_store::Result<GetResult> {
        self.store.get_opts(&object_key(from), streamed(options)).await
    }
}

fn streamed(mut options: GetOptions) -> GetOptions {
    options.extensions.insert(replies::Streamed);
    options
}

struct Download<'a> {
    bucket: &'a Bucket,
    from: Address,
    size: u64,
    etag: Option<String>,
    meter: Arc<Meter>,
    pieces: BoxStream<'static, object_store::Result<Bytes>>,
}

impl Download<'_> {
    async fn next(&mut self) -> object_store::Result<Option<Bytes>> {
        let began = Instant::now();
        loop {
            match self.pieces.try_next().await {
                Ok(Some(piece)) => {
                    self.meter.add(piece.len());
                    return Ok(Some(piece));
                }
                Err(object_store::Error::Generic { .. })
                    if began.elapsed() < SILENCE && self.meter.bytes() < self.size =>
                {
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    let rest = Some(GetRange::Offset(self.meter.bytes()));
                    let options =
                        GetOptions { range: rest, if_match: self.etag.clone(), ..GetOptions::default() };
                    self.pieces = match self.bucket.start_streaming_get(&self.from, options).await {
                        Ok(found) => found.into_stream(),
                        Err(error) => stream::iter([Err(error)]).boxed(),
                    };
                }
                Ok(None) => {
                    self.meter.finish();
                    return Ok(None);
                }
                Err(error) => return Err(error),
            }
        }
    }
}
