//! Uploads a file to a bucket, using a multipart upload if it is large. Unfinished uploads are aborted, because
//! clouds charge for their parts.

use std::{fs, path::Path, thread, time::Duration};

use futures::{StreamExt as _, stream::FuturesUnordered};
use object_store::{MultipartUpload, ObjectStoreExt as _, PutPayload};
use tokio::runtime::{Handle, RuntimeFlavor};

use super::{
    Bucket, Error, Purpose, object_key,
    parts::{Part, Parts},
    request_error,
};
use crate::{
    clients::progress::Meter,
    stack::{Address, Cloud},
    value::backup_trouble::FULL_PVC_ADVICE,
};

/// How many parts are in memory at once.
const CONCURRENT_PARTS: usize = 2;
/// How long we wait for the server to abort an upload.
const ABORT_TIMEOUT: Duration = Duration::from_secs(5);
/// The start of the reason in the error for a full PVC.
const PVC_FULL: &str = "the PVC is full";

impl Error {
    /// Whether a write failed because the backup PVC is full.
    pub(crate) fn is_pvc_full(&self) -> bool {
        matches!(self, Error::Refused { reason, .. } if reason.starts_with(PVC_FULL))
    }
}

impl Bucket {
    /// Uploads a file atomically: the object only appears once it is complete.
    pub async fn put(&self, file: &Path, to: &Address) -> Result<(), Error> {
        if to.cloud == Cloud::Claim
            && let Some(folder) = Path::new(&to.pvc_mount_path()).join(&to.path).parent()
        {
            delete_abandoned_uploads(folder);
        }
        match self.upload_file(Purpose::Upload, file, to).await {
            Err(Error::Refused { reason, .. })
                if self.settings.cloud() == Cloud::S3 && asks_for_checksum(&reason) =>
            {
                self.upload_file(Purpose::UploadWithChecksums, file, to).await
            }
            done => done.map_err(|error| explain_full_pvc(to, error)),
        }
    }

    /// Uploads a tiny test object through the same code as a snapshot, using a temporary file in `folder`.
    pub(crate) async fn upload_test_object(&self, folder: &Path, to: &Address) -> Result<(), Error> {
        let in_folder = |reason| Error::File { path: folder.to_owned(), reason };
        let sample = tempfile::NamedTempFile::new_in(folder).map_err(in_folder)?;
        std::fs::write(&sample, "{}").map_err(in_folder)?;
        self.put(sample.path(), to).await
    }

    /// Writes a small object over the existing connection.
    ///
    /// A failed write counts as a success if the object exists. An earlier attempt can succeed but lose its response,
    /// and some buckets then reject the retry as an overwrite. This is safe because a name is never reused for
    /// different contents.
    pub(crate) async fn write(&self, bytes: &[u8], to: &Address) -> Result<(), Error> {
        let payload = PutPayload::from(self.encrypt_if_needed(to, bytes)?);
        loop {
            let store = self.with_checksums.get();
            let put = store.unwrap_or(&self.store).put(&object_key(to), payload.clone()).await;
            match put.map_err(|error| request_error(format!("writing {to}"), &error)) {
                Err(Error::Refused { reason, .. }) if store.is_none() && asks_for_checksum(&reason) => {
                    drop(self.with_checksums.set(self.settings.connect(Purpose::UploadWithChecksums)?));
                }
                Err(_) if self.store.head(&object_key(to)).await.is_ok() => return Ok(()),
                done => return done.map(drop).map_err(|error| explain_full_pvc(to, error)),
            }
        }
    }

    /// Encrypts a small object if its name requires that.
    pub(super) fn encrypt_if_needed(&self, to: &Address, bytes: &[u8]) -> Result<Vec<u8>, Error> {
        let mut outgoing = self.keys.upload_buffer(to)?;
        outgoing.finish(bytes).map_err(|error| Error::Key(format!("{to} cannot be encrypted: {error}")))?;
        Ok(outgoing.take(usize::MAX))
    }

    async fn upload_file(&self, purpose: Purpose, file: &Path, to: &Address) -> Result<(), Error> {
        let in_file = |reason| Error::File { path: file.to_owned(), reason };
        let refused = |error: object_store::Error| request_error(format!("writing {to}"), &error);
        let mut source = Parts::open(file, to, &self.keys).await?;
        // Probe the server first. The upload client would retry for minutes before reporting it unreachable.
        if let Err(error @ object_store::Error::Generic { .. }) = self.store.head(&object_key(to)).await
            && !error.to_string().contains("status code")
        {
            return Err(refused(error));
        }
        let store = self.settings.connect(purpose)?;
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
            while let Some(parts) = upload.0.as_mut() {
                if !is_read && sending.len() < CONCURRENT_PARTS {
                    let Part { bytes, bytes_read } = source.next().await.map_err(in_file)?;
                    is_read = bytes.is_empty();
                    let sent = (!is_read).then(|| parts.put_part(bytes.into()));
                    sending.extend(sent.map(|sent| async move { sent.await.map(|()| bytes_read) }));
                } else if let Some(sent) = sending.next().await {
                    count(sent.map_err(refused)?);
                } else {
                    parts.complete().await.map_err(refused)?;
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
        Error::Refused { what, reason } if to.cloud == Cloud::Claim && is_out_of_space(&reason) => {
            Error::Refused { what, reason: format!("{PVC_FULL}; {FULL_PVC_ADVICE}") }
        }
        other => other,
    }
}

/// Deletes temporary `NAME#1` files that are over an hour old. Killed uploads leave these files on a PVC, and bucket
/// listings do not show them.
fn delete_abandoned_uploads(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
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
        let folder = tempfile::tempdir().unwrap();
        let files = ["a-1Z.db#1", "a-1Z.db", "notes#1", "a-2Z.db#1"].map(|name| folder.path().join(name));
        for file in &files[..3] {
            fs::File::create(file).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
        }
        fs::write(&files[3], "half").unwrap();
        delete_abandoned_uploads(folder.path());
        assert_eq!(files.map(|file| file.exists()), [false, true, true, true]);
    }
}
