//! Where a stack's snapshots are kept: a folder on this machine, or a bucket.

use std::{
    fmt, fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    bucket::{self, Bucket, Described},
    log::{
        self, Log,
        recipe::{Found, Recipe},
        timeline::Timeline,
        upkeep,
    },
    snapshot::{self, Kept, Place, Saved},
};
use crate::{
    desired::BUCKET_SECRET,
    stack::{Address, Backup, Cloud, Stack},
    value::{
        canonical::hex,
        point::{self, Point},
        quantity::count,
    },
    world::observed::journal::Snapshot,
};

/// How long a bucket has to answer a question that a run can do without.
const ASIDE: Duration = Duration::from_secs(5);

/// The snapshots of one stack.
pub struct Store<'a> {
    namespace: &'a str,
    stack: &'a str,
    place: Location,
    /// How the bucket is reached, as far as the environment does not say.
    settings: Option<&'a Backup>,
    /// An authority to trust besides those of the machine.
    authority: Option<PathBuf>,
    /// The public keys that new snapshots in a bucket are encrypted to.
    encrypt_to: &'a [String],
}

/// A snapshot that was saved or proven, wherever it is. Pods report it in this form, also to other releases,
/// and `backup --json` prints it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Stored {
    /// The file, or its address.
    #[serde(rename = "path")]
    pub location: Location,
    /// The revision that it includes at least.
    pub revision: i64,
    /// The SHA-256 of its database.
    pub sha256: String,
    /// Its size.
    pub bytes: u64,
    /// When a copy was restored and read.
    pub proven_at: Option<Timestamp>,
}

impl From<Saved> for Stored {
    fn from(Saved { path, bytes, sha256, revision }: Saved) -> Self {
        Stored { location: Location::Local(path), revision, sha256, bytes, proven_at: None }
    }
}

impl Stored {
    /// What the journal keeps of the snapshot.
    pub fn recorded(self, saved_at: Timestamp) -> Snapshot {
        Snapshot { path: self.location.into(), revision: self.revision, sha256: self.sha256, saved_at }
    }
}

/// A snapshot, or the folder that holds it.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub enum Location {
    /// On this machine.
    Local(PathBuf),
    /// In a bucket.
    Bucket(Address),
    /// Nowhere yet: it is built from the snapshot at this address and the change log, up to this revision.
    Point(Address, i64),
}

/// Why a store cannot be used.
#[derive(Debug, Error)]
pub enum Error {
    #[error("there is no home directory to save snapshots in")]
    NoFolder,
    #[error("`{0}` {1}")]
    Address(String, String),
    #[error("cannot read the folder `{}`: {error}", folder.display())]
    Folder { folder: PathBuf, error: io::Error },
    #[error("{1}")]
    Bucket(Cloud, bucket::Error),
    #[error("{0}")]
    Log(log::Error),
    #[error("the stack file has no `backup.bucket`, so there is no change log")]
    NoBucket,
    #[error("{error}")]
    NotStored { file: PathBuf, error: bucket::Error },
}

impl Error {
    pub(super) fn of_log(cloud: Cloud, error: log::Error) -> Self {
        match error {
            log::Error::Bucket(error) if !matches!(error, bucket::Error::Snapshot(_)) => {
                Error::Bucket(cloud, error)
            }
            other => Error::Log(other),
        }
    }

    /// What to do about it.
    pub fn help(&self) -> Option<String> {
        match self {
            Error::Bucket(cloud, error) => error.help(*cloud),
            Error::NotStored { file, .. } => Some(format!("the snapshot is still in `{}`", file.display())),
            Error::Log(log::Error::NoSuchPoint { help, .. }) => Some(help.clone()),
            Error::NoBucket => Some(
                "`backup.continuous` writes one. Without it, name a snapshot; or a revision with `--prefix`, which \
                 `etcdctl-stack changes` finds"
                    .to_owned(),
            ),
            Error::NoFolder => Some("choose one with --snapshot-dir".to_owned()),
            _ => None,
        }
    }
}

impl Location {
    /// A path, or an address such as `s3://bucket/name`, perhaps with `@REVISION`.
    pub fn named(name: &str) -> Result<Self, Error> {
        if Cloud::of(name).is_none() {
            return Ok(Location::Local(name.into()));
        }
        let parsed = match point::in_address(name) {
            Some((base, revision)) => base.parse().map(|base| Location::Point(base, revision)),
            None => name.parse().map(Location::Bucket),
        };
        parsed.map_err(|why| Error::Address(name.to_owned(), why))
    }

    /// The snapshot as a file on this machine. One in a bucket is copied to the folder, unless it
    /// is there.
    pub async fn fetch(&self, stack: &Stack, folder: &Path) -> Result<PathBuf, Error> {
        match self {
            Location::Local(path) => Ok(path.clone()),
            Location::Bucket(address) => {
                of_stack(address, stack, async |bucket| bucket.fetch(address, folder).await).await
            }
            Location::Point(base, revision) => {
                let build = async |bucket: &Bucket, recipe: Recipe| {
                    let file = recipe.file_in(folder);
                    if snapshot::sha256(&file).is_err() {
                        recipe.build(bucket, &bucket.fetch(base, folder).await?, &file).await?;
                    }
                    Ok(file)
                };
                with_recipe(base, *revision, stack, build).await
            }
        }
    }

    /// What a snapshot says about itself. Of one in a bucket, only a little is read.
    pub async fn describe(&self, stack: &Stack) -> Result<Described, Error> {
        match self {
            Location::Local(path) => Described::of(path).map_err(|error| Error::Log(error.into())),
            Location::Bucket(address) => {
                of_stack(address, stack, async |bucket| bucket.describe(address).await).await
            }
            Location::Point(base, revision) => {
                with_recipe(base, *revision, stack, async |bucket, recipe| recipe.describe(bucket).await)
                    .await
            }
        }
    }

    /// The same as [`fetch`](Self::fetch), if this is still the snapshot that a plan has described. Also returns
    /// the SHA-256 of the file, which that of a point only stands for.
    pub async fn fetch_as_planned(
        &self,
        stack: &Stack,
        folder: &Path,
        sha256: &str,
    ) -> Result<(PathBuf, String), Error> {
        let is_point = matches!(self, Location::Point(..));
        if is_point && self.describe(stack).await?.sha256 != sha256 {
            return Err(Error::Log(snapshot::Error::Another(self.to_string().into()).into()));
        }
        let file = self.fetch(stack, folder).await?;
        let built = snapshot::tail(&file).ok().filter(|_| is_point);
        Ok((file, built.map_or(sha256.to_owned(), |tail| hex(&tail))))
    }

    /// Its address, if the stack's pods can read it from there by themselves.
    pub fn for_pods(&self, stack: &Stack) -> Option<&Address> {
        let (Location::Bucket(address) | Location::Point(address, _)) = self else { return None };
        stack.can_fetch(address).then_some(address)
    }

    /// Keeps the proof that is beside this other file with the snapshot itself.
    pub async fn keep_proof(&self, stack: &Stack, copy: &Path) -> Result<(), Error> {
        let Location::Bucket(address) = self else { return Ok(()) };
        of_stack(address, stack, async |bucket| bucket.store_proof(address, copy).await).await
    }

    /// Its size; `None` if that cannot be found out soon.
    pub async fn size(&self, stack: &Stack) -> Option<u64> {
        match self {
            Location::Local(path) => Some(fs::metadata(path).ok()?.len()),
            Location::Bucket(address) => {
                let asked = of_stack(address, stack, async |bucket| bucket.size(address).await);
                tokio::time::timeout(ASIDE, asked).await.ok()?.ok()?
            }
            // The base and the result are on the disk at once.
            Location::Point(base, _) => {
                let result = tokio::time::timeout(4 * ASIDE, self.describe(stack)).await.ok()?.ok()?.bytes;
                Some(result + Box::pin(Location::Bucket(base.clone()).size(stack)).await?)
            }
        }
    }
}

/// Finds a point: on the timeline of a snapshot, which may be of another stack, or else in this stack's log.
pub async fn find(
    base: Option<&Address>,
    point: Point,
    stack: &Stack,
    now: Timestamp,
) -> Result<Found, Error> {
    let Some(base) = base else {
        let store = Store::in_bucket(stack).ok_or(Error::NoBucket)?;
        return store.with_log(async |log| log.find(None, point, now).await).await;
    };
    if let Point::Revision(revision) = point {
        return Ok(Found { base: base.clone(), revision, notes: Vec::new() });
    }
    let bucket = Store::of(stack, Location::Bucket(base.clone())).open(base)?;
    let renamed = || {
        Error::Address(
            base.to_string(),
            "is not named as this tool names snapshots, so it has no change log".to_owned(),
        )
    };
    let (log, _) = Log::beside(&bucket, base).ok_or_else(renamed)?;
    log.find(Some(base), point, now).await.map_err(|error| Error::of_log(base.cloud, error.with_base(base)))
}

async fn with_recipe<T>(
    base: &Address,
    revision: i64,
    stack: &Stack,
    work: impl AsyncFnOnce(&Bucket, Recipe) -> Result<T, log::Error>,
) -> Result<T, Error> {
    let bucket = Store::of(stack, Location::Bucket(base.clone())).open(base)?;
    let done = async { work(&bucket, Recipe::of(&bucket, base, revision).await?).await };
    Box::pin(done).await.map_err(|error| Error::of_log(base.cloud, error.with_base(base)))
}

/// Whether the snapshot that a run has saved is still there. Large files take a while to read.
///
/// A pod can save one in a bucket that this machine cannot read. So that one is there unless the bucket
/// says otherwise.
pub async fn is_there(name: &str, sha256: &str, stack: &Stack) -> bool {
    match Location::named(name) {
        Ok(Location::Bucket(address)) => {
            let asked = of_stack(&address, stack, async |bucket| {
                let Some(size) = bucket.size(&address).await? else { return Ok(false) };
                Ok(bucket.sha256(&address, size).await? == sha256)
            });
            !matches!(tokio::time::timeout(ASIDE, asked).await, Ok(Ok(false)))
        }
        Ok(Location::Local(path)) => {
            let sha256 = sha256.to_owned();
            tokio::task::spawn_blocking(move || snapshot::is_there(&path, &sha256)).await.unwrap_or(false)
        }
        Ok(Location::Point(..)) | Err(_) => false,
    }
}

/// Asks the bucket of an address, as the stack file says to reach it.
async fn of_stack<T>(
    address: &Address,
    stack: &Stack,
    ask: impl AsyncFnOnce(&Bucket) -> Result<T, bucket::Error>,
) -> Result<T, Error> {
    Store::of(stack, Location::Bucket(address.clone())).ask(address, ask).await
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

/// The authority that a pod trusts for its bucket, besides those of its image.
pub fn authority_in_pod() -> PathBuf {
    Path::new(BUCKET_SECRET).join("ca.crt")
}

impl<'a> Store<'a> {
    fn of(stack: &'a Stack, place: Location) -> Self {
        let Stack { namespace, name, backup, .. } = stack;
        let encrypt_to = backup.as_ref().map(|backup| backup.encrypt_to.as_slice()).unwrap_or_default();
        Store { namespace, stack: name, place, settings: backup.as_ref(), authority: None, encrypt_to }
    }

    /// The store in this folder.
    pub fn in_folder(stack: &'a Stack, folder: PathBuf) -> Self {
        Store::of(stack, Location::Local(folder))
    }

    /// The store in the bucket that the stack file names, if it names one.
    pub fn in_bucket(stack: &'a Stack) -> Option<Self> {
        Some(Store::of(stack, Location::Bucket(stack.backup.as_ref()?.bucket.clone())))
    }

    /// The same for a pod of the CronJob, which has no stack file.
    pub fn of_job(namespace: &'a str, stack: &'a str, below: Address, encrypt_to: &'a [String]) -> Self {
        let (place, authority) = (Location::Bucket(below), Some(authority_in_pod()));
        Store { namespace, stack, place, settings: None, authority, encrypt_to }
    }

    async fn ask<T>(
        &self,
        address: &Address,
        ask: impl AsyncFnOnce(&Bucket) -> Result<T, bucket::Error>,
    ) -> Result<T, Error> {
        ask(&self.open(address)?).await.map_err(|error| Error::Bucket(address.cloud, error))
    }

    fn open(&self, address: &Address) -> Result<Bucket, Error> {
        let bucket = Bucket::open(address, self.settings, self.authority.as_deref());
        Ok(bucket.map_err(|error| Error::Bucket(address.cloud, error))?.encrypting_to(self.encrypt_to))
    }

    /// Works with the change log beside the snapshots.
    pub async fn with_log<T>(
        &self,
        work: impl AsyncFnOnce(&Log<'_>) -> Result<T, log::Error>,
    ) -> Result<T, Error> {
        let Location::Bucket(below) = &self.place else { return Err(Error::NoBucket) };
        let bucket = self.open(below)?;
        let done = Box::pin(work(&Log::of(&bucket, below, self.namespace, self.stack))).await;
        done.map_err(|error| Error::of_log(below.cloud, error))
    }

    /// The timelines of that log, with their bases among these snapshots.
    async fn timelines(&self, snapshots: &[Kept]) -> Result<Vec<Timeline>, Error> {
        let Location::Bucket(below) = &self.place else { return Ok(Vec::new()) };
        let bucket = self.open(below)?;
        let all = Log::of(&bucket, below, self.namespace, self.stack).timelines(snapshots).await;
        all.map_err(|error| Error::Bucket(below.cloud, error))
    }

    /// Where it is.
    pub fn place(&self) -> &Location {
        &self.place
    }

    /// The snapshots, the newest first.
    pub async fn list(&self) -> Result<Vec<Kept>, Error> {
        let Store { namespace, stack, .. } = *self;
        match &self.place {
            Location::Local(folder) => snapshot::kept(Place { folder, namespace, stack })
                .map_err(|error| Error::Folder { folder: folder.clone(), error }),
            Location::Bucket(below) | Location::Point(below, _) => {
                self.ask(below, async |bucket| bucket.kept(below, namespace, stack).await).await
            }
        }
    }

    /// The same, and the timelines of the change log.
    pub async fn list_all(&self) -> Result<(Vec<Kept>, Vec<Timeline>), Error> {
        let snapshots = self.list().await?;
        let timelines = self.timelines(&snapshots).await?;
        Ok((snapshots, timelines))
    }

    /// The same for a caller that was not asked to: it waits only briefly, and does not ask the
    /// machine's metadata service for credentials.
    pub async fn list_in_passing(&self) -> Result<(Vec<Kept>, Vec<Timeline>), String> {
        if matches!(&self.place, Location::Bucket(below) if !bucket::has_credentials(below.cloud)) {
            return Err("no variable has credentials for it; `etcdctl-stack backups` also tries this machine's identity".to_owned());
        }
        let listed = tokio::time::timeout(2 * ASIDE, self.list_all()).await;
        listed.map_err(|_| "it does not answer".to_owned())?.map_err(|error| error.to_string())
    }

    /// Keeps a snapshot that was just saved on this machine: it moves into a bucket, with its
    /// proof. If that fails, it stays where it is.
    pub async fn keep(&self, file: &Path, mut say: impl FnMut(&str)) -> Result<Location, Error> {
        let Location::Bucket(below) = &self.place else { return Ok(Location::Local(file.to_owned())) };
        let stored = self.ask(below, async |bucket| Ok(bucket.store(file, below).await)).await?;
        let stored = stored.map_err(|error| Error::NotStored { file: file.to_owned(), error })?;
        let deleted = fs::remove_file(file).and_then(|()| match fs::remove_file(snapshot::proof_of(file)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        });
        if let Err(error) = deleted {
            say(&format!("`{}` is still here as well: {error}", file.display()));
        }
        Ok(Location::Bucket(stored))
    }

    /// Deletes from a bucket all but this many snapshots of the cluster that the newest is of, and the change
    /// log before a time. What the points since then need stays. Nothing here is an error: a locked bucket may
    /// keep all.
    pub async fn prune(
        &self,
        newest: &Location,
        keep: Option<usize>,
        since: Option<Timestamp>,
        mut say: impl FnMut(&str),
    ) {
        let (Location::Bucket(newest), true) = (newest, keep.is_some() || since.is_some()) else { return };
        let Some(newest) = snapshot::named(self.namespace, self.stack, bucket::plain_name(newest)) else {
            return;
        };
        let pruned = self.with_log(async |log| {
            let all = log.snapshots().await?;
            for one in upkeep::outdated(&all, &newest.cluster_id, keep.unwrap_or(0), since) {
                let shown = one.path.display().to_string();
                let Ok(address) = shown.parse::<Address>() else { continue };
                match log.bucket.delete_snapshot(&address).await {
                    Ok(()) => say(&format!("Deleted {shown}")),
                    Err(error) => say(&error.to_string()),
                }
            }
            match since {
                Some(since) => Ok(log.prune(since).await?),
                None => Ok(0),
            }
        });
        match pruned.await {
            Ok(0) => {}
            Ok(segments) => say(&format!("Deleted {} of the change log", count(segments, "segment"))),
            Err(error) => say(&format!("Not all old backups were deleted: {error}")),
        }
    }
}

/// The newest proven snapshot. Not if there are some of several clusters with this name: the newest
/// may be of an empty one that took the place of the one that was lost.
pub fn latest(all: &[Kept], place: &str) -> Result<String, String> {
    let mut newer = all.iter().take_while(|one| one.proven_at.is_none());
    if let Some(why) = newer.find_map(|one| one.unreadable.as_ref()) {
        return Err(format!("cannot tell which proven snapshot is the latest: {why}"));
    }
    let mut newest: Vec<&Kept> = Vec::new();
    for one in all.iter().filter(|one| one.proven_at.is_some()) {
        // With a fixed `cluster.token` all have the same ID, but within one cluster revisions only grow.
        if newest.iter().all(|newer| newer.cluster_id != one.cluster_id || newer.revision < one.revision) {
            newest.push(one);
        }
    }
    let names = newest.iter().map(|one| one.path.display().to_string()).collect::<Vec<_>>().join(", ");
    match newest.len() {
        0 => Err(format!("there is no proven snapshot of this stack in `{place}`")),
        1 => Ok(names),
        several => Err(format!("there are snapshots of {several} clusters; the newest of each: {names}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_snapshot_is_only_one_if_all_are_of_one_cluster() {
        let kept = |cluster_id: &str, name: &str, is_proven: bool| Kept {
            unreadable: None,
            proves_log: false,
            path: name.into(),
            saved_at: Timestamp::UNIX_EPOCH,
            revision: 1,
            cluster_id: cluster_id.to_owned(),
            bytes: 1,
            proven_at: is_proven.then_some(Timestamp::UNIX_EPOCH),
        };
        let mut all = vec![kept("a", "new", false), kept("a", "proven", true), kept("a", "old", true)];
        assert_eq!(latest(&all, "here"), Ok("proven".to_owned()));
        let before_the_loss = Kept { revision: 9000, ..kept("a", "full", true) };
        let same_id = latest(&[kept("a", "empty", true), before_the_loss], "here").unwrap_err();
        assert!(same_id.ends_with("empty, full"));
        all.push(kept("b", "another", true));
        let several = latest(&all, "here").unwrap_err();
        assert!(several.contains("of 2 clusters") && several.ends_with("proven, another"), "{several}");
        assert!(latest(&all[..1], "here").unwrap_err().contains("no proven snapshot"));
        all[0].unreadable = Some("AccessDenied".to_owned());
        assert!(latest(&all[..2], "here").unwrap_err().ends_with("AccessDenied"));
    }

    #[test]
    fn pods_of_every_release_report_the_location_as_a_path() {
        let json = r#"{"path":"s3://backups/a.db","revision":7,"sha256":"5a","bytes":9,"proven_at":null}"#;
        let stored: Stored = serde_json::from_str(json).unwrap();
        assert!(matches!(stored.location, Location::Bucket(_)));
        assert_eq!(serde_json::to_string(&stored).unwrap(), json);
    }
}
