//! The location of a snapshot, and how to fetch or describe the snapshot there.

use std::{
    fmt, fs,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

use super::{Error, OPTIONAL_REQUEST_TIMEOUT, Store, best_effort_bucket_request, pod, with_stack_bucket};
use crate::{
    backup::{
        bucket::{Bucket, Described},
        log::{self, recipe::Recipe},
        snapshot::{self, encrypted, is_encrypted, scratch},
    },
    clients::input::non_empty_env,
    stack::{Address, Cloud, Stack},
    value::{canonical::hex, point, recipient::VARIABLE},
};

/// The location of a snapshot, or of a directory of snapshots.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum Location {
    /// On this machine.
    Local(PathBuf),
    /// In a bucket.
    Bucket(Address),
    /// A restore point that has not been built yet: the address of its base snapshot, and the revision to replay up to.
    Point(Address, i64),
}

impl Location {
    /// Parses a local path, or an address such as `s3://bucket/name` with an optional `@REVISION`.
    pub fn named(name: &str) -> Result<Self, Error> {
        if Cloud::of(name).is_none() {
            return Ok(Location::Local(name.into()));
        }
        let parsed = match point::split_url_and_revision(name) {
            Some((base, revision)) => base.parse().map(|base| Location::Point(base, revision)),
            None => name.parse().map(Location::Bucket),
        };
        parsed.map_err(|why| Error::Address(name.to_owned(), why))
    }

    /// Returns true if reading the snapshot takes a plain copy that must not stay on this machine.
    pub fn needs_scratch_copy(&self, stack: &Stack) -> bool {
        match self {
            Location::Local(path) => is_encrypted(path),
            Location::Bucket(address) | Location::Point(address, _) => {
                stack.encrypts_backups() || is_encrypted(Path::new(&address.path))
            }
        }
    }

    /// Returns the snapshot as a plain local file. The file is downloaded, built or decrypted in `dir`, unless it is
    /// already there. If it [must not stay](Self::needs_scratch_copy), it goes into that folder's scratch directory.
    pub async fn fetch(&self, stack: &Stack, dir: &Path) -> Result<PathBuf, Error> {
        let scratch = self.needs_scratch_copy(stack).then(|| scratch::directory_in(dir)).transpose()?;
        let dir = scratch.as_deref().unwrap_or(dir);
        match self {
            Location::Local(path) if is_encrypted(path) => decrypt(path, dir).await,
            Location::Local(path) => Ok(path.clone()),
            Location::Bucket(address) => {
                with_stack_bucket(address, stack, async |bucket| bucket.fetch(address, dir).await).await
            }
            Location::Point(base, revision) => {
                let build = async |bucket: &Bucket, recipe: Recipe| {
                    let file = recipe.file_in(dir);
                    if snapshot::sha256(&file).is_err() {
                        recipe.build(bucket, &bucket.fetch(base, dir).await?, &file).await?;
                    }
                    Ok(file)
                };
                with_recipe(base, *revision, stack, build).await
            }
        }
    }

    /// Returns the snapshot's metadata, without downloading the whole snapshot.
    pub async fn describe(&self, stack: &Stack) -> Result<Described, Error> {
        match self {
            Location::Local(path) => Described::from_file(path).map_err(|error| Error::Log(error.into())),
            Location::Bucket(address) => {
                with_stack_bucket(address, stack, async |bucket| bucket.describe(address).await).await
            }
            Location::Point(base, revision) => {
                with_recipe(base, *revision, stack, async |bucket, recipe| recipe.describe(bucket).await)
                    .await
            }
        }
    }

    /// Like [`fetch`](Self::fetch), but also returns the SHA-256 that the file must have.
    ///
    /// For a restore point, the planned `sha256` identifies the `Recipe` rather than the built file. We check that the
    /// recipe is unchanged, and return the built file's hash. For other snapshots, `sha256` is returned unchecked.
    pub async fn fetch_as_planned(
        &self,
        stack: &Stack,
        dir: &Path,
        sha256: &str,
    ) -> Result<(PathBuf, String), Error> {
        let is_point = matches!(self, Location::Point(..));
        if is_point && self.describe(stack).await?.sha256 != sha256 {
            return Err(Error::Log(snapshot::Error::Another(self.to_string().into()).into()));
        }
        let file = self.fetch(stack, dir).await?;
        let built = if is_point { snapshot::tail(&file).ok() } else { None };
        Ok((file, built.map_or(sha256.to_owned(), |tail| hex(&tail))))
    }

    /// Returns the snapshot's address if the stack's pods can download it directly.
    pub fn address_for_pods(&self, stack: &Stack) -> Option<&Address> {
        let (Location::Bucket(address) | Location::Point(address, _)) = self else { return None };
        stack.can_fetch(address).then_some(address)
    }

    /// Uploads a proof for this snapshot. `copy` is the local copy that passed the drill. Does nothing for local
    /// snapshots, restore points and read-only PVCs.
    pub async fn upload_proof(&self, stack: &Stack, copy: &Path) -> Result<(), Error> {
        let Location::Bucket(address) = self else { return Ok(()) };
        if stack.is_on_read_only_pvc(address) {
            return Ok(());
        }
        with_stack_bucket(address, stack, async |bucket| bucket.store_proof(address, copy).await).await
    }

    /// Returns the disk space needed to download or build the snapshot, or `None` on an error or timeout.
    pub async fn size(&self, stack: &Stack) -> Option<u64> {
        match self {
            Location::Local(path) if is_encrypted(path) => Some(encrypted::describe(path)?.bytes),
            Location::Local(path) => Some(fs::metadata(path).ok()?.len()),
            Location::Bucket(address) => {
                best_effort_bucket_request(address, stack, async |bucket| bucket.size_on_disk(address).await)
                    .await
                    .ok()
            }
            // The base and the result are on the disk at once.
            Location::Point(base, _) => {
                let result = tokio::time::timeout(4 * OPTIONAL_REQUEST_TIMEOUT, self.describe(stack))
                    .await
                    .ok()?
                    .ok()?
                    .bytes;
                Some(result + Box::pin(Location::Bucket(base.clone()).size(stack)).await?)
            }
        }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Location::Local(path) => path.display().fmt(f),
            Location::Bucket(address) => address.fmt(f),
            Location::Point(base, revision) => write!(f, "{base}@{revision}"),
        }
    }
}

impl From<Location> for String {
    fn from(location: Location) -> Self {
        location.to_string()
    }
}

impl TryFrom<String> for Location {
    type Error = Error;

    fn try_from(name: String) -> Result<Self, Error> {
        Location::named(&name)
    }
}

/// Returns a plain copy of an encrypted local snapshot. If this process has saved the snapshot, it still has the copy
/// and needs no key. Otherwise the private keys come from the environment, or else from the bucket's Secret.
async fn decrypt(file: &Path, scratch: &Path) -> Result<PathBuf, Error> {
    if let Some(copy) = scratch::copy_of(file) {
        return Ok(copy);
    }
    let private_keys = match non_empty_env(VARIABLE) {
        Some(keys) => keys,
        None => Box::pin(pod::read_private_keys()).await.unwrap_or_default(),
    };
    Ok(encrypted::open(file, scratch, private_keys).await?)
}

async fn with_recipe<T>(
    base: &Address,
    revision: i64,
    stack: &Stack,
    work: impl AsyncFnOnce(&Bucket, Recipe) -> Result<T, log::Error>,
) -> Result<T, Error> {
    let bucket = Store::of(stack, Location::Bucket(base.clone())).open(base).await?;
    let done = async { work(&bucket, Recipe::of(&bucket, base, revision).await?).await };
    Box::pin(done).await.map_err(|error| Error::from_log_error(base.cloud, error.with_base(base)))
}
