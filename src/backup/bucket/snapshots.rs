//! Snapshots in a bucket, told like those in a folder.

use std::{
    cell::Cell,
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use futures::{StreamExt as _, stream};
use jiff::Timestamp;

use super::{Bucket, Error};
use crate::{
    backup::snapshot::{self, Kept, TRAILER},
    stack::Address,
    value::{canonical::hex, member::Contents},
};

/// How many proofs are read at once.
const AT_ONCE: usize = 8;
/// How much of a database is read at a time to look something up, and how often at most.
const BLOCK: u64 = 64 << 10;
const BLOCKS: usize = 64;

/// What a snapshot in a bucket says about itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Described {
    /// The SHA-256 that it ends with. Only reading all of it shows that it is right.
    pub sha256: String,
    /// Its size.
    pub bytes: u64,
    /// What it says about its cluster.
    pub contents: Contents,
}

impl Bucket {
    /// Reads the few parts of a snapshot that a plan needs.
    ///
    /// # Errors
    ///
    /// If there is none, or it is cut short.
    pub async fn describe(&self, snapshot: &Address) -> Result<Described, Error> {
        let bytes = self.head(snapshot).await?.size;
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

    /// Stores a snapshot, and what proves it.
    ///
    /// # Errors
    ///
    /// If the server refuses either.
    pub async fn store(&self, file: &Path, below: &Address) -> Result<Address, Error> {
        let to = below.below(&file.file_name().unwrap_or_default().to_string_lossy());
        self.put(file, &to).await?;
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
        self.put(&snapshot::proof_of(copy), &proof_of(snapshot)).await
    }

    /// The snapshots of a stack, the newest first.
    ///
    /// # Errors
    ///
    /// If the server refuses to list them.
    pub async fn kept(&self, below: &Address, namespace: &str, stack: &str) -> Result<Vec<Kept>, Error> {
        let found = self.list(below).await?;
        // What somebody has put into a folder below is theirs.
        let ours = found.into_iter().filter(|(address, _)| *address == below.below(address.name()));
        let snapshots = ours.filter_map(|(address, bytes)| {
            let kept = snapshot::named(namespace, stack, address.name())?;
            Some((Kept { path: PathBuf::from(address.to_string()), bytes, ..kept }, address))
        });
        let proven = async |(kept, address): (Kept, Address)| match self.proven_at(&address, kept.bytes).await
        {
            Ok(proven_at) => Kept { proven_at, ..kept },
            // It may have moved to an archive. The others are still of use.
            Err(error) => Kept { unreadable: Some(error.to_string()), ..kept },
        };
        let mut all: Vec<Kept> =
            stream::iter(snapshots).map(proven).buffer_unordered(AT_ONCE).collect().await;
        all.sort_by_key(|one| std::cmp::Reverse(one.saved_at));
        Ok(all)
    }

    /// When a snapshot was proven. A proof does not count for another object under the same name.
    async fn proven_at(&self, address: &Address, size: u64) -> Result<Option<Timestamp>, Error> {
        let Some(proof) = self.read(&proof_of(address)).await? else { return Ok(None) };
        Ok(snapshot::proven_at(&proof, &self.end(address, size, TRAILER).await?))
    }

    /// Deletes a snapshot. Should that end half way, it counts as unproven.
    ///
    /// # Errors
    ///
    /// If the server refuses it.
    pub async fn delete_snapshot(&self, address: &Address) -> Result<(), Error> {
        self.delete(&proof_of(address)).await?;
        self.delete(address).await
    }

    /// Copies a snapshot to a folder on this machine, unless it is there.
    ///
    /// # Errors
    ///
    /// If there is none, or no room for it.
    pub async fn fetch(&self, from: &Address, folder: &Path) -> Result<PathBuf, Error> {
        let file = folder.join(from.name());
        let is_here = snapshot::sha256(&file).ok();
        if is_here.is_some() && is_here == Some(hex(&self.tail(from, TRAILER).await?)) {
            return Ok(file);
        }
        snapshot::receive(&file, self.get(from).await?).await?;
        Ok(file)
    }
}

fn proof_of(snapshot: &Address) -> Address {
    let path = snapshot::proof_of(Path::new(&snapshot.path)).display().to_string();
    Address { path, ..snapshot.clone() }
}
