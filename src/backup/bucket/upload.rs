//! Uploads a file to a bucket, using a multipart upload if it is large. Unfinished uploads are aborted, because
//! clouds charge for their parts.

use std::{fs, path::Path, thread, time::Duration};

use futures::{StreamExt as _, stream::FuturesUnordered};
use object_store::{MultipartUpload, ObjectStoreExt as _, PutPayload, PutResult};
use tokio::runtime::{Handle, RuntimeFlavor};

use super::{
    Bucket, Checksums, Error, Purpose, Server, object_key, outage,
    parts::{Part, Parts},
    request_error,
};
use crate::{
    clients::progress::Meter,
    stack::{Address, Cloud},
};

/// How many parts are in memory at once.
const CONCURRENT_PARTS: usize = 2;
/// How long we wait for the server to abort an upload.
const ABORT_TIMEOUT: Duration = Duration::from_secs(5);

impl Error {
    /// Whether a write failed because the backup PVC is full.
    pub(crate) fn is_pvc_full(&self) -> bool {
        matches!(self, Error::PvcFull { .. })
    }
}

impl Bucket {
    /// Uploads a file atomically: the object only appears once it is complete. Fails promptly if the server is down at
    /// the start, and outlasts a later outage.
    pub async fn put(&self, file: &Path, to: &Address) -> Result<(), Error> {
        self.require_reachable(to).await?;
        self.put_patiently(file, to).await
    }

    /// Probes the server before an upload, whose client would retry for minutes before reporting it unreachable.
    pub(super) async fn require_reachable(&self, to: &Address) -> Result<(), Error> {
        match self.store.head(&object_key(to)).await {
            Err(error @ object_store::Error::Generic { .. }) if !outage::is_rejection(&error) => {
                Err(request_error(format!("writing {to}"), &error))
            }
            _ => Ok(()),
        }
    }

    /// Like [`Self::put`], but also waits for a server that is down at the start.
    pub(super) async fn put_patiently(&self, file: &Path, to: &Address) -> Result<(), Error> {
        self.put_for(Purpose::Upload, file, to).await
    }

    /// Uploads a file, and retries for as long as `purpose` allows.
    async fn put_for(&self, purpose: Purpose, file: &Path, to: &Address) -> Result<(), Error> {
        if to.cloud == Cloud::Pvc
            && let Some(dir) = Path::new(&to.pvc_mount_path()).join(&to.path).parent()
        {
            delete_abandoned_uploads(dir);
        }
        match self.upload_file(purpose, Checksums::ForAmazon, file, to).await {
            Err(Error::Refused { reason, .. })
                if self.settings.cloud() == Cloud::S3 && asks_for_checksum(&reason) =>
            {
                self.upload_file(purpose, Checksums::Always, file, to).await
            }
            done => done.map_err(|error| explain_full_pvc(to, error)),
        }
    }

    /// Uploads a tiny test object through the same code as a snapshot, using a temporary file in `dir`.
    pub(crate) async fn upload_test_object(&self, dir: &Path, to: &Address) -> Result<(), Error> {
        let dir_error = |reason| Error::File { path: dir.to_owned(), reason };
        let sample = tempfile::NamedTempFile::new_in(dir).map_err(dir_error)?;
        std::fs::write(&sample, "{}").map_err(dir_error)?;
        // The user is waiting, and needs to see a lasting error such as a full bucket.
        self.put_for(Purpose::Request, sample.path(), to).await
    }

    /// Writes a small object over the existing connection.
    pub(crate) async fn write(&self, bytes: &[u8], to: &Address) -> Result<(), Error> {
        let payload = PutPayload::from(self.encrypt_if_needed(to, bytes)?);
        loop {
            let store = self.with_checksums.get();
            match self.write_with(store.unwrap_or(&self.store).as_ref(), payload.clone(), to).await {
                Err(Error::Refused { reason, .. }) if store.is_none() && asks_for_checksum(&reason) => {
                    let store = self.settings.connect(outage::purpose_of_requests(), Checksums::Always)?;
                    drop(self.with_checksums.set(store));
                }
                done => return done,
            }
        }
    }

    /// Like [`Self::write`], but outlasts an outage.
    pub(super) async fn write_patiently(&self, bytes: &[u8], to: &Address) -> Result<(), Error> {
        let payload = PutPayload::from(self.encrypt_if_needed(to, bytes)?);
        match self.write_with(self.patient_store()?, payload.clone(), to).await {
            Err(Error::Refused { reason, .. }) if asks_for_checksum(&reason) => {
                let store = self.settings.connect(Purpose::PatientRequest, Checksums::Always)?;
                self.write_with(store.as_ref(), payload, to).await
            }
            done => done,
        }
    }

    async fn write_with(&self, store: &dyn Server, payload: PutPayload, to: &Address) -> Result<(), Error> {
        let written = store.put(&object_key(to), payload).await;
        let confirmed = self.forgive_rejected_retry(written, to, None).await;
        confirmed.map_err(|error| explain_full_pvc(to, request_error(format!("writing {to}"), &error)))
    }

    /// Counts a rejected write as a success if the object exists. An earlier attempt can succeed but lose its response.
    /// Some buckets then reject the retry as an overwrite, or no longer know the multipart upload.
    ///
    /// The object must have this `size`. Pass `None` only for a name that is never reused for different contents.
    async fn forgive_rejected_retry(
        &self,
        written: object_store::Result<PutResult>,
        to: &Address,
        size: Option<u64>,
    ) -> object_store::Result<()> {
        let is_stored = async || {
            let found = self.store.head(&object_key(to)).await;
            found.is_ok_and(|found| size.is_none_or(|size| found.size == size))
        };
        match written {
            Err(error) if !outage::is_outage(&error) && is_stored().await => Ok(()),
            written => written.map(drop),
        }
    }

    /// Encrypts a small object if its name requires that.
    pub(super) fn encrypt_if_needed(&self, to: &Address, bytes: &[u8]) -> Result<Vec<u8>, Error> {
        let mut outgoing = self.keys.upload_buffer(to)?;
        outgoing.finish(bytes).map_err(|error| Error::Key(format!("{to} cannot be encrypted: {error}")))?;
        Ok(outgoing.take(usize::MAX))
    }

    async fn upload_file(
        &self,
        purpose: Purpose,
        checksums: Checksums,
        file: &Path,
        to: &Address,
    ) -> Result<(), Error> {
        let in_file = |reason| Error::File { path: file.to_owned(), reason };
        let refused = |error: object_store::Error| request_error(format!("writing {to}"), &error);
        let mut source = Parts::open(file, to, &self.keys).await?;
        let store = self.settings.connect(purpose, checksums)?;
        let is_snapshot = file.extension().is_some_and(|extension| extension == "db");
        let meter = is_snapshot.then(|| {
            Meter::begin(format!("writing the snapshot to {}", to.describe_storage_kind()), source.size)
        });
        let count = |bytes: usize| meter.iter().for_each(|meter| meter.add(bytes));
        if source.fits_in_one_part() {
            let Part { bytes, bytes_read } = source.next().await.map_err(in_file)?;
            store.put(&object_key(to), bytes.into()).await.map_err(refused)?;
            count(bytes_read);
        } else {
            let mut upload = AbortOnDrop(Some(store.put_multipart(&object_key(to)).await.map_err(refused)?));
            let mut sending = FuturesUnordered::new();
            let mut is_read = false;
            let mut size = 0;
            while let Some(parts) = upload.0.as_mut() {
                if !is_read && sending.len() < CONCURRENT_PARTS {
                    let Part { bytes, bytes_read } = source.next().await.map_err(in_file)?;
                    is_read = bytes.is_empty();
                    size += bytes.len() as u64;
                    let sent = (!is_read).then(|| parts.put_part(bytes.into()));
                    sending.extend(sent.map(|sent| async move { sent.await.map(|()| bytes_read) }));
                } else if let Some(sent) = sending.next().await {
                    count(sent.map_err(refused)?);
                } else {
                    self.forgive_rejected_retry(parts.complete().await, to, Some(size))
                        .await
                        .map_err(refused)?;
                    upload.0 = None;
                }
            }
        }
        meter.iter().for_each(|meter| meter.finish());
        Ok(())
    }
}

/// Rewords the error for a full PVC. The OS message would suggest that the pod ran out of ephemeral storage and that a
/// retry could help. The new message includes advice, because a pod's separate help text never reaches the user.
fn explain_full_pvc(to: &Address, error: Error) -> Error {
    match error {
        Error::Refused { what, reason } if to.cloud == Cloud::Pvc && is_out_of_space(&reason) => {
            Error::PvcFull { what }
        }
        other => other,
    }
}

/// Deletes temporary `NAME#1` files that are over an hour old. Killed uploads leave these files on a PVC, and bucket
/// listings do not show them.
fn delete_abandoned_uploads(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let age =
            entry.metadata().and_then(|metadata| metadata.modified()).ok().and_then(|at| at.elapsed().ok());
        let is_upload =
            name.rsplit_once('#').is_some_and(|(name, n)| name.contains("Z.db") && n.parse::<u8>().is_ok());
        if is_upload && age > Some(Duration::from_secs(3600)) {
            drop(fs::remove_file(entry.path()));
        }
    }
}

fn is_out_of_space(reason: &str) -> bool {
    ["no space left", "quota exceeded"].iter().any(|words| reason.to_lowercase().contains(words))
}

/// Whether the server demands a checksum, as buckets with Object Lock do.
fn asks_for_checksum(reason: &str) -> bool {
    ["content-md5", "checksum"].iter().any(|word| reason.to_lowercase().contains(word))
}

/// Aborts an upload after an error, and also if its future is dropped.
struct AbortOnDrop(Option<Box<dyn MultipartUpload>>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        let (Some(mut upload), Ok(runtime)) = (self.0.take(), Handle::try_current()) else { return };
        // Abort twice, because a part that is still in flight can survive the first request.
        let abort_twice = async move {
            drop(upload.abort().await);
            tokio::time::sleep(Duration::from_millis(500)).await;
            drop(upload.abort().await);
        };
        let abort = async move { drop(tokio::time::timeout(ABORT_TIMEOUT, abort_twice).await) };
        match runtime.runtime_flavor() {
            // Block, because the process may be about to exit. The runtime's other threads drive the I/O.
            RuntimeFlavor::MultiThread => drop(thread::spawn(move || runtime.block_on(abort)).join()),
            _ => drop(runtime.spawn(abort)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_old_unfinished_upload_is_deleted() {
        let dir = tempfile::tempdir().unwrap();
        let files = ["a-1Z.db#1", "a-1Z.db", "notes#1", "a-2Z.db#1"].map(|name| dir.path().join(name));
        for file in &files[..3] {
            fs::File::create(file).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        }
        fs::write(&files[3], "half").unwrap();
        delete_abandoned_uploads(dir.path());
        assert_eq!(files.map(|file| file.exists()), [false, true, true, true]);
    }
}
