//! Writes a file to a bucket, in parts if it is large. The parts of an upload that does not finish are
//! billed, so they are deleted.

use std::{fs, path::Path, thread, time::Duration};

use futures::{StreamExt as _, stream::FuturesUnordered};
use object_store::{MultipartUpload, ObjectStoreExt as _, PutPayload};
use tokio::runtime::{Handle, RuntimeFlavor};

use super::{
    Bucket, Error, Purpose, key,
    parts::{Part, Parts},
    refused,
};
use crate::{
    clients::progress::Meter,
    stack::{Address, Cloud},
};

/// How many parts are in memory at once.
const AT_ONCE: usize = 2;
/// How long the server has to delete the parts.
const ABORTING: Duration = Duration::from_secs(5);

impl Bucket {
    /// Stores a file. The object is there once all of it has arrived, or not at all.
    ///
    /// # Errors
    ///
    /// If the file cannot be read, or the server refuses it.
    pub async fn put(&self, file: &Path, to: &Address) -> Result<(), Error> {
        if let Some(folder) =
            Path::new(&to.mount()).join(&to.path).parent().filter(|_| to.cloud == Cloud::Claim)
        {
            delete_abandoned(folder);
        }
        match self.put_with(false, file, to).await {
            Err(Error::Refused { reason, .. })
                if self.settings.cloud() == Cloud::S3 && asks_for_checksum(&reason) =>
            {
                self.put_with(true, file, to).await
            }
            done => done.map_err(|error| if_full(to, error)),
        }
    }

    /// Stores a few bytes in the way of a snapshot, from a file in this folder.
    pub(crate) async fn put_sample(&self, folder: &Path, to: &Address) -> Result<(), Error> {
        let in_folder = |reason| Error::File { path: folder.to_owned(), reason };
        let sample = tempfile::NamedTempFile::new_in(folder).map_err(in_folder)?;
        std::fs::write(&sample, "{}").map_err(in_folder)?;
        self.put(sample.path(), to).await
    }

    /// Stores a small object, over the connection that is open. Its name is never used for other contents, so
    /// one that exists counts: the answer to an earlier attempt may be lost, and a bucket may refuse to overwrite.
    pub(crate) async fn write(&self, bytes: &[u8], to: &Address) -> Result<(), Error> {
        let payload = PutPayload::from(self.as_stored(to, bytes)?);
        loop {
            let store = self.with_checksums.get();
            let put = store.unwrap_or(&self.store).put(&key(to), payload.clone()).await;
            match put.map_err(|error| refused(format!("writing {to}"), &error)) {
                Err(Error::Refused { reason, .. }) if store.is_none() && asks_for_checksum(&reason) => {
                    drop(self.with_checksums.set(self.settings.connect(Purpose::Uploading(true))?));
                }
                Err(_) if self.store.head(&key(to)).await.is_ok() => return Ok(()),
                done => return done.map(drop).map_err(|error| if_full(to, error)),
            }
        }
    }

    /// A small object as the server gets it.
    pub(super) fn as_stored(&self, to: &Address, bytes: &[u8]) -> Result<Vec<u8>, Error> {
        let mut outgoing = self.keys.outgoing(to)?;
        outgoing
            .add(bytes, true)
            .map_err(|error| Error::Key(format!("{to} cannot be encrypted: {error}")))?;
        Ok(outgoing.take(usize::MAX))
    }

    async fn put_with(&self, checksums: bool, file: &Path, to: &Address) -> Result<(), Error> {
        let in_file = |reason| Error::File { path: file.to_owned(), reason };
        let refused = |error: object_store::Error| refused(format!("writing {to}"), &error);
        let mut source = Parts::open(file, to, &self.keys).await?;
        // The patient connection would take minutes to report a server that is not there at all.
        if let Err(error @ object_store::Error::Generic { .. }) = self.store.head(&key(to)).await
            && !error.to_string().contains("status code")
        {
            return Err(refused(error));
        }
        let store = self.settings.connect(Purpose::Uploading(checksums))?;
        let is_snapshot = file.extension().is_some_and(|extension| extension == "db");
        let meter = is_snapshot
            .then(|| Meter::begin(format!("writing the snapshot to {}", to.holder()), source.size));
        let count = |bytes: usize| meter.iter().for_each(|meter| meter.add(bytes));
        if source.is_single() {
            let Part { bytes, bytes_read } = source.next().await.map_err(in_file)?;
            store.put(&key(to), bytes.into()).await.map_err(refused)?;
            count(bytes_read);
        } else {
            let mut upload = Unfinished(Some(store.put_multipart(&key(to)).await.map_err(refused)?));
            let mut sending = FuturesUnordered::new();
            let mut is_read = false;
            while let Some(parts) = upload.0.as_mut() {
                if !is_read && sending.len() < AT_ONCE {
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

/// Says so if a claim is full. The system's own words would be taken for a pod that has run out of disk, where
/// trying again helps. The next step is included, because only a pod's error reaches the user, and not its help.
fn if_full(to: &Address, error: Error) -> Error {
    match error {
        Error::Refused { what, reason } if to.cloud == Cloud::Claim && has_no_room(&reason) => {
            Error::Refused { what, reason: "the PVC is full; enlarge it, or delete files from it".to_owned() }
        }
        other => other,
    }
}

/// On a claim, a killed upload leaves `NAME#1`, which no listing shows.
fn delete_abandoned(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let age = entry.metadata().and_then(|it| it.modified()).ok().and_then(|at| at.elapsed().ok());
        let is_upload =
            name.rsplit_once('#').is_some_and(|(name, n)| name.contains("Z.db") && n.parse::<u8>().is_ok());
        if is_upload && age > Some(Duration::from_secs(3600)) {
            drop(fs::remove_file(entry.path()));
        }
    }
}

fn has_no_room(reason: &str) -> bool {
    ["no space left", "quota exceeded"].iter().any(|words| reason.to_lowercase().contains(words))
}

/// Whether a refusal is that of a bucket with Object Lock.
fn asks_for_checksum(reason: &str) -> bool {
    ["content-md5", "checksum"].iter().any(|word| reason.to_lowercase().contains(word))
}

/// Aborts an upload after an error, and also if its future is dropped.
struct Unfinished(Option<Box<dyn MultipartUpload>>);

impl Drop for Unfinished {
    fn drop(&mut self) {
        let (Some(mut upload), Ok(runtime)) = (self.0.take(), Handle::try_current()) else { return };
        // A part that was on its way can outlast the first request.
        let twice = async move {
            drop(upload.abort().await);
            tokio::time::sleep(Duration::from_millis(500)).await;
            drop(upload.abort().await);
        };
        let abort = async move { drop(tokio::time::timeout(ABORTING, twice).await) };
        match runtime.runtime_flavor() {
            // The process may end next, so this waits. Other threads do the work.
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
        delete_abandoned(folder.path());
        assert_eq!(files.map(|file| file.exists()), [false, true, true, true]);
    }
}
