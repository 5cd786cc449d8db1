//! Snapshots in a bucket, told like those in a folder.

use std::{
    cell::Cell,
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use futures::{StreamExt as _, TryStreamExt as _, stream};
use serde::{Deserialize, Serialize};

use super::{Bucket, Error, compression, is_encrypted};
use crate::{
    backup::snapshot::{self, Kept, PROOF, Proof, TRAILER},
    stack::{Address, Cloud},
    value::{
        canonical::hex,
        member::Contents,
        recipient::ENCRYPTED,
        snapshot_name::{self, is_compressed},
    },
};

/// How the name of the file ends that describes an encrypted snapshot.
const ABOUT: &str = "about.json";
/// How many proofs are read at once.
const AT_ONCE: usize = 8;
/// How much of a database is read at a time to look something up, and how often at most.
const BLOCK: u64 = 64 << 10;
const BLOCKS: usize = 64;

/// What a snapshot in a bucket says about itself. An encrypted one has this beside it as JSON, and a
/// compressed one ends with it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Described {
    /// The SHA-256 that it ends with. Only reading all of it shows that it is right.
    pub sha256: String,
    /// Its size as etcd sent it.
    pub bytes: u64,
    /// What it says about its cluster.
    pub contents: Contents,
}

impl Described {
    /// The same for a file.
    pub(crate) fn of(file: &Path) -> Result<Self, snapshot::Error> {
        let in_file = |reason| snapshot::Error::File { path: file.to_owned(), reason };
        let (tail, found) = (snapshot::tail(file).map_err(in_file)?, file.metadata().map_err(in_file)?);
        Ok(Described { sha256: hex(&tail), bytes: found.len(), contents: snapshot::contents(file) })
    }
}

impl Bucket {
    /// Reads the few parts of a snapshot that a plan needs.
    ///
    /// # Errors
    ///
    /// If there is none, or it is cut short.
    pub async fn describe(&self, snapshot: &Address) -> Result<Described, Error> {
        if let Some(pod) = self.decrypter(snapshot) {
            return pod.describe(snapshot).await;
        }
        let bytes = self.head(snapshot).await?.size;
        if is_encrypted(snapshot) {
            // Without a key that fits, nothing is to begin.
            self.keys.decrypt(snapshot, &self.range(snapshot, 0..bytes.min(4 * BLOCK)).await?, 1)?;
            return self.about(snapshot).await;
        }
        if is_compressed(&snapshot.path) {
            let why = "it does not end with its description. If another tool compressed it, download it and name the file";
            let described = self.description_at_end(snapshot, bytes).await?;
            return described.ok_or_else(|| compression::damaged(snapshot, why));
        }
        snapshot::has_trailer(bytes)?;
        let sha256 = hex(&self.end(snapshot, bytes, TRAILER).await?);
        let mut blocks: BTreeMap<u64, Vec<u8>> = BTreeMap::new();
        // Each lookup gets as far as the first block that it lacks.
        loop {
            let lacks = Cell::new(None);
            let contents = snapshot::contents_of(&|at, into| {
                for (at, byte) in (at..bytes).zip(&mut *into) {
                    let Some(block) = blocks.get(&(at / BLOCK)) else {
                        lacks.set(lacks.get().or(Some(at / BLOCK)));
                        return None;
                    };
                    *byte = *block.get(usize::try_from(at % BLOCK).ok()?)?;
                }
                (at.checked_add(into.len() as u64)? <= bytes).then_some(())
            });
            let block = match lacks.get() {
                Some(block) if blocks.len() < BLOCKS => block,
                _ => return Ok(Described { sha256, bytes, contents }),
            };
            blocks.insert(block, self.range(snapshot, block * BLOCK..bytes.min((block + 1) * BLOCK)).await?);
        }
    }

    async fn about(&self, encrypted: &Address) -> Result<Described, Error> {
        let about = beside(encrypted, ABOUT);
        let described = self.read(&about).await?.and_then(|json| serde_json::from_slice(&json).ok());
        let reason =
            "it is missing or damaged; download the snapshot, decrypt it with `age -d`, and name that file";
        described
            .ok_or_else(|| Error::Refused { what: format!("reading {about}"), reason: reason.to_owned() })
    }

    /// Reads the description that a compressed snapshot of this size ends with; `None` if it is truncated.
    async fn description_at_end(&self, snapshot: &Address, size: u64) -> Result<Option<Described>, Error> {
        Ok(compression::description_in(&self.end(snapshot, size, compression::MAX_DESCRIPTION_BYTES).await?))
    }

    /// The SHA-256 that a snapshot of this size ends with. If an unencrypted snapshot is truncated, the result
    /// matches no proof.
    pub(crate) async fn sha256(&self, snapshot: &Address, size: u64) -> Result<String, Error> {
        if is_encrypted(snapshot) {
            return Ok(self.about(snapshot).await?.sha256);
        }
        if is_compressed(&snapshot.path)
            && let Some(described) = self.description_at_end(snapshot, size).await?
        {
            return Ok(described.sha256);
        }
        Ok(hex(&self.end(snapshot, size, TRAILER).await?))
    }

    /// Returns how much disk a snapshot needs once it is downloaded. This needs no private key.
    pub(crate) async fn size_on_disk(&self, snapshot: &Address) -> Result<u64, Error> {
        if !is_compressed(&snapshot.path) {
            Ok(self.head(snapshot).await?.size)
        } else if is_encrypted(snapshot) {
            Ok(self.about(snapshot).await?.bytes)
        } else {
            Ok(self.describe(snapshot).await?.bytes)
        }
    }

    /// Stores a snapshot under this name.
    pub(crate) async fn store_as(&self, file: &Path, to: &Address) -> Result<(), Error> {
        if !is_encrypted(to) {
            return self.put(file, to).await;
        }
        let about = beside(to, ABOUT);
        self.write(serde_json::json!(Described::of(file)?).to_string().as_bytes(), &about).await?;
        let stored = self.put(file, to).await;
        // A server may yet finish a write that seems to have failed, and then the description is needed.
        if stored.is_err() && to.cloud == Cloud::Claim && matches!(self.size(to).await, Ok(None)) {
            drop(self.delete(&about).await);
        }
        stored
    }

    /// Stores a snapshot, and what proves it.
    ///
    /// # Errors
    ///
    /// If the server refuses either.
    pub async fn store(&self, file: &Path, below: &Address) -> Result<Address, Error> {
        let to = below.below(&self.name_for(&file.file_name().unwrap_or_default().to_string_lossy()));
        self.store_as(file, &to).await?;
        if snapshot::proof_of(file).exists() {
            self.store_proof(&to, file).await?;
        }
        Ok(to)
    }

    /// Stores the proof of a snapshot, of which this is a copy.
    ///
    /// # Errors
    ///
    /// If the server refuses it.
    pub async fn store_proof(&self, snapshot: &Address, copy: &Path) -> Result<(), Error> {
        self.put(&snapshot::proof_of(copy), &beside(snapshot, PROOF)).await
    }

    /// The snapshots of a stack, the newest first.
    ///
    /// # Errors
    ///
    /// If the server refuses to list them.
    pub async fn kept(&self, below: &Address, namespace: &str, stack: &str) -> Result<Vec<Kept>, Error> {
        let snapshots = self.listed(below, namespace, stack).await?;
        let proven = async |(kept, address): (Kept, Address)| match self.proof(&address, kept.bytes).await {
            Ok(proof) => kept.with(proof),
            // It may have moved to an archive. The others are still of use.
            Err(error) => Kept { unreadable: Some(error.to_string()), ..kept },
        };
        Ok(stream::iter(snapshots).map(proven).buffered(AT_ONCE).collect().await)
    }

    /// The same by their names alone.
    pub(crate) async fn listed(
        &self,
        below: &Address,
        namespace: &str,
        stack: &str,
    ) -> Result<Vec<(Kept, Address)>, Error> {
        let snapshot = |(name, bytes): (String, u64)| {
            let address = below.below(&name);
            let kept = snapshot::named(namespace, stack, plain_name(&address))?;
            Some((Kept { path: PathBuf::from(address.to_string()), bytes, ..kept }, address))
        };
        let mut all: Vec<(Kept, Address)> =
            self.level(below).await?.1.into_iter().filter_map(snapshot).collect();
        all.sort_by_key(|(one, _)| std::cmp::Reverse((one.saved_at, one.revision)));
        Ok(all)
    }

    /// The proof of a snapshot. It does not count for another object under the same name.
    async fn proof(&self, address: &Address, size: u64) -> Result<Option<Proof>, Error> {
        let Some(proof) = self.read(&beside(address, PROOF)).await? else { return Ok(None) };
        Ok(Proof::of(&proof, &self.sha256(address, size).await?))
    }

    /// Deletes a snapshot. Should that end half way, it counts as unproven.
    ///
    /// # Errors
    ///
    /// If the server refuses it.
    pub async fn delete_snapshot(&self, address: &Address) -> Result<(), Error> {
        self.delete(&beside(address, PROOF)).await?;
        self.delete(address).await?;
        if is_encrypted(address) { self.delete(&beside(address, ABOUT)).await } else { Ok(()) }
    }

    /// Copies a snapshot to a folder on this machine, unless it is there.
    ///
    /// # Errors
    ///
    /// If there is none, or no room for it.
    pub async fn fetch(&self, from: &Address, folder: &Path) -> Result<PathBuf, Error> {
        let file = folder.join(plain_name(from));
        let is_here = snapshot::sha256(&file).ok();
        if is_here.is_some() && is_here == Some(self.sha256(from, self.head(from).await?.size).await?) {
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
        Ok(snapshot::save_pieces(file, pieces).await?)
    }
}

/// The name of an object once it is decrypted and decompressed.
pub(crate) fn plain_name(address: &Address) -> &str {
    snapshot_name::plain(address.name())
}

/// The address of a small file about a snapshot.
fn beside(snapshot: &Address, extension: &str) -> Address {
    let path = Path::new(snapshot.path.trim_end_matches(ENCRYPTED)).with_extension(extension);
    Address { path: path.display().to_string(), ..snapshot.clone() }
}
