//! Stores, lists, describes and downloads the snapshots in a bucket.

use std::{
    cell::Cell,
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use futures::{StreamExt as _, TryStreamExt as _, stream};

use super::{Bucket, Described, Error, compression, is_encrypted};
use crate::{
    backup::snapshot::{
        self, Decryption, PROOF, StoredSnapshot, TRAILER,
        described::{MAX_DESCRIPTION_BYTES, Undescribed},
        listing::{DESCRIPTION, Entry, Identifier, Listing, files_to_delete, find_snapshots, metadata_name},
        marks,
    },
    stack::{Address, Cloud},
    value::{
        canonical::hex,
        install::InstallMark,
        snapshot_name::{self, is_compressed},
    },
};

/// How many proofs are read at once.
const CONCURRENT_PROOF_READS: usize = 8;
/// The size of each range request when looking up values in a remote database.
const BLOCK_SIZE: u64 = 64 << 10;
const MAX_BLOCKS: usize = 64;

impl Bucket {
    /// Reads the few parts of a snapshot that a plan needs.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot is missing or truncated, or no private key matches.
    pub async fn describe(&self, snapshot: &Address) -> Result<Described, Error> {
        if let Some(pod) = self.decrypting_relay(snapshot) {
            return pod.describe(snapshot).await;
        }
        let bytes = self.head(snapshot).await?.size;
        if is_encrypted(snapshot) {
            // Check the key now, so that a restore never starts with a snapshot that it cannot decrypt.
            self.keys.decrypt(
                snapshot,
                &self.read_range(snapshot, 0..bytes.min(4 * BLOCK_SIZE)).await?,
                1,
            )?;
            return self.read_description(snapshot).await;
        }
        if is_compressed(&snapshot.path) {
            let described = self.read_trailing_description(snapshot, bytes).await?;
            return described
                .ok_or_else(|| compression::damaged_snapshot_error(snapshot, Undescribed::NoFrame));
        }
        snapshot::require_trailer(bytes)?;
        let sha256 = hex(&self.read_suffix(snapshot, bytes, TRAILER).await?);
        let mut blocks: BTreeMap<u64, Vec<u8>> = BTreeMap::new();
        // The bbolt reader is synchronous and cannot wait for a download. Run it on the blocks that we have, download
        // the first block that it lacked, and repeat.
        loop {
            let missing_block = Cell::new(None);
            let contents = snapshot::contents_of(&|at, into| {
                for (at, byte) in (at..bytes).zip(&mut *into) {
                    let Some(block) = blocks.get(&(at / BLOCK_SIZE)) else {
                        missing_block.set(missing_block.get().or(Some(at / BLOCK_SIZE)));
                        return None;
                    };
                    *byte = *block.get(usize::try_from(at % BLOCK_SIZE).ok()?)?;
                }
                (at.checked_add(into.len() as u64)? <= bytes).then_some(())
            });
            let block = match missing_block.get() {
                Some(block) if blocks.len() < MAX_BLOCKS => block,
                _ => return Ok(Described { sha256, bytes, contents }),
            };
            blocks.insert(
                block,
                self.read_range(snapshot, block * BLOCK_SIZE..bytes.min((block + 1) * BLOCK_SIZE)).await?,
            );
        }
    }

    async fn read_description(&self, encrypted: &Address) -> Result<Described, Error> {
        let json = self.read(&metadata_address(encrypted, DESCRIPTION)).await?;
        Described::from_json(&json.unwrap_or_default()).map_err(|why| undescribed_error(encrypted, &why))
    }

    /// Reads the description at the end of a compressed snapshot. Returns `None` if the snapshot is truncated.
    async fn read_trailing_description(
        &self,
        snapshot: &Address,
        size: u64,
    ) -> Result<Option<Described>, Error> {
        match Described::from_last_bytes(&self.read_suffix(snapshot, size, MAX_DESCRIPTION_BYTES).await?) {
            Err(why @ Undescribed::NewerFormat) => Err(undescribed_error(snapshot, &why)),
            described => Ok(described.ok()),
        }
    }

    /// Returns a snapshot's SHA-256 without verifying it. If an unencrypted snapshot is truncated, the result
    /// matches no proof.
    pub(crate) async fn sha256(&self, snapshot: &Address, size: u64) -> Result<String, Error> {
        if is_encrypted(snapshot) {
            return Ok(self.read_description(snapshot).await?.sha256);
        }
        if is_compressed(&snapshot.path)
            && let Some(described) = self.read_trailing_description(snapshot, size).await?
        {
            return Ok(described.sha256);
        }
        Ok(hex(&self.read_suffix(snapshot, size, TRAILER).await?))
    }

    /// Returns how much disk a snapshot needs once it is downloaded. This needs no private key.
    pub(crate) async fn size_on_disk(&self, snapshot: &Address) -> Result<u64, Error> {
        if !is_compressed(&snapshot.path) {
            Ok(self.head(snapshot).await?.size)
        } else if is_encrypted(snapshot) {
            Ok(self.read_description(snapshot).await?.bytes)
        } else {
            Ok(self.describe(snapshot).await?.bytes)
        }
    }

    /// Uploads a snapshot to `to`. Its marks and its description are uploaded first, so that the snapshot is never
    /// listed without them.
    pub(crate) async fn upload_snapshot_to(
        &self,
        file: &Path,
        to: &Address,
        marks: &[InstallMark],
    ) -> Result<(), Error> {
        let mark_address = |mark| Address { path: marks::file_name(&to.path, mark), ..to.clone() };
        let mut metadata = Vec::new();
        if is_encrypted(to) {
            let description = serde_json::json!(Described::from_file(file)?).to_string();
            metadata.push((metadata_address(to, DESCRIPTION), description.into_bytes()));
        }
        metadata.extend(marks.iter().map(|mark| (mark_address(mark), marks::CONTENTS.to_vec())));
        let upload = async {
            self.require_reachable(to).await?;
            for (address, contents) in &metadata {
                self.write_patiently(contents, address).await?;
            }
            self.put_patiently(file, to).await
        };
        let stored = upload.await;
        // After a failed upload, delete the metadata only on a PVC. A server might still complete the upload, and the
        // snapshot would then need its metadata.
        if stored.is_err() && to.cloud == Cloud::Pvc && matches!(self.size(to).await, Ok(None)) {
            for (address, _) in &metadata {
                drop(self.delete(address).await);
            }
        }
        stored
    }

    /// Uploads a snapshot, with the proof and the marks that lie next to it. The proof is left out if this client has
    /// private keys, but none that opens the uploaded snapshot.
    pub async fn store(&self, file: &Path, below: &Address) -> Result<Address, Error> {
        let to =
            below.below(&self.name_with_suffixes(&file.file_name().unwrap_or_default().to_string_lossy()));
        let marks = snapshot::directory::read_marks(file)
            .map_err(|reason| Error::File { path: file.to_owned(), reason })?;
        self.upload_snapshot_to(file, &to, &marks).await?;
        if !snapshot::proof_of(file).exists() {
            return Ok(to);
        }
        let decryption = self.decrypt_stored(&to).await?;
        if decryption != Some(Decryption::Failed) {
            self.put_patiently(&prepare_proof(file, decryption)?, &metadata_address(&to, PROOF)).await?;
        }
        Ok(to)
    }

    /// Uploads a proof for `snapshot`. `copy` is the download of that snapshot which passed the drill.
    pub async fn store_proof(&self, snapshot: &Address, copy: &Path) -> Result<(), Error> {
        let proof = prepare_proof(copy, is_encrypted(snapshot).then_some(Decryption::Tested))?;
        self.put(&proof, &metadata_address(snapshot, PROOF)).await
    }

    /// Lists a stack's snapshots, newest first, and reads their proofs. Also mentions the objects that only look like
    /// snapshots.
    pub async fn list_snapshots(
        &self,
        below: &Address,
        namespace: &str,
        stack: &str,
    ) -> Result<Listing<StoredSnapshot>, Error> {
        let mut listing = self.list_without_proofs(below, namespace, stack).await?;
        let snapshots = self.read_entries(below, std::mem::take(&mut listing.snapshots)).await;
        Ok(listing.with_snapshots(snapshots))
    }

    /// Reads the proofs and descriptions of listed snapshots.
    pub(crate) async fn read_entries(&self, below: &Address, entries: Vec<Entry>) -> Vec<StoredSnapshot> {
        let snapshots = stream::iter(entries).map(|entry| self.read_entry(below, entry));
        snapshots.buffered(CONCURRENT_PROOF_READS).collect().await
    }

    /// Like [`Self::list_snapshots`], but reads no object.
    pub(crate) async fn list_without_proofs(
        &self,
        below: &Address,
        namespace: &str,
        stack: &str,
    ) -> Result<Listing<Entry>, Error> {
        let (_, objects) = self.list_one_level(below).await?;
        let mut listing = find_snapshots(namespace, stack, &objects.into_iter().collect());
        for entry in &mut listing.snapshots {
            entry.snapshot.path = below.below(&entry.name).to_string().into();
        }
        Ok(listing)
    }

    async fn read_entry(&self, below: &Address, entry: Entry) -> StoredSnapshot {
        let Some(identifier) = entry.identifier() else { return entry.snapshot };
        match self.read_identifier_and_proof(below, &entry, identifier).await {
            Ok((identifier, proof)) => entry.complete(&identifier, &proof),
            // For example, the snapshot has moved to archive storage.
            Err(error) => entry.into_unreadable(error.to_string()),
        }
    }

    async fn read_identifier_and_proof(
        &self,
        below: &Address,
        entry: &Entry,
        identifier: Identifier,
    ) -> Result<(Vec<u8>, Vec<u8>), Error> {
        let proof = match &entry.proof {
            Some(name) => self.read(&below.below(name)).await?.unwrap_or_default(),
            None => Vec::new(),
        };
        let identifier = match identifier {
            Identifier::File(name) => self.read(&below.below(&name)).await?.unwrap_or_default(),
            Identifier::LastBytes(length) => {
                self.read_suffix(&below.below(&entry.name), entry.snapshot.bytes, length).await?
            }
        };
        Ok((identifier, proof))
    }

    /// Deletes a snapshot and these marks of it. The proof is deleted first, so an interruption leaves the snapshot
    /// unproven.
    pub async fn delete_snapshot(&self, address: &Address, marks: &[InstallMark]) -> Result<(), Error> {
        for path in files_to_delete(&address.path, marks) {
            self.delete(&Address { path, ..address.clone() }).await?;
        }
        Ok(())
    }

    /// Downloads a snapshot to a local directory, unless an intact copy is already there.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot is missing or corrupt, or cannot be saved.
    pub async fn fetch(&self, from: &Address, dir: &Path) -> Result<PathBuf, Error> {
        let file = dir.join(plain_name(from));
        let local_sha256 = snapshot::sha256(&file).ok();
        if local_sha256.is_some()
            && local_sha256 == Some(self.sha256(from, self.head(from).await?.size).await?)
        {
            return Ok(file);
        }
        self.download(from, &file).await?;
        Ok(file)
    }

    /// Downloads a snapshot to a new file, and verifies it.
    pub(crate) async fn download(&self, from: &Address, file: &Path) -> Result<(), Error> {
        let pieces = self.get(from).await?.map_err(|error| match error {
            Error::Snapshot(error) => error,
            other => snapshot::Error::NotSent(other.to_string()),
        });
        Ok(snapshot::receive(file, pieces).await?)
    }
}

/// Records `decryption` in the proof of the local snapshot `copy`, and returns the path of that proof.
fn prepare_proof(copy: &Path, decryption: Option<Decryption>) -> Result<PathBuf, Error> {
    let proof = snapshot::proof_of(copy);
    if let Some(decryption) = decryption {
        snapshot::record_decryption(copy, decryption)
            .map_err(|reason| Error::File { path: proof.clone(), reason })?;
    }
    Ok(proof)
}

/// The name of an object once it is decrypted and decompressed.
pub(crate) fn plain_name(address: &Address) -> &str {
    snapshot_name::plain(address.name())
}

/// Returns the address of a snapshot's proof or description.
fn metadata_address(snapshot: &Address, extension: &str) -> Address {
    Address { path: metadata_name(&snapshot.path, extension), ..snapshot.clone() }
}

fn undescribed_error(snapshot: &Address, why: &Undescribed) -> Error {
    Error::Refused { what: format!("reading {snapshot}"), reason: why.to_string() }
}
