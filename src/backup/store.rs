//! Where a stack's snapshots are kept: a folder on this machine, or a bucket.

use std::{
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    bucket::{self, Bucket},
    log::{
        self, Log,
        catalog::Catalog,
        recipe::{Found, On},
    },
    snapshot::{self, Place, SavedSnapshot, destroyed::DestroyMark, marks},
};
use crate::{
    desired::BUCKET_SECRET,
    stack::{Address, Backup, Cloud, Stack},
    value::{
        member::Id,
        message::{Message, message},
        point::Point,
        shell::quoted,
        snapshot_name::{Encoding, is_compressed},
    },
    world::observed::{Effort, Lookup, ancestry::Choice, journal::Snapshot},
};

mod directory;
pub mod files;
mod location;
pub mod pod;
mod prune;
pub mod search;
pub(crate) mod shared_pvc;

pub use location::Location;

/// The timeout for bucket requests whose result is optional.
const OPTIONAL_REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// The snapshots of one stack.
#[derive(Clone)]
pub struct Store<'a> {
    namespace: &'a str,
    stack: &'a str,
    place: Location,
    /// The stack file's settings for connecting to the bucket.
    settings: Option<&'a Backup>,
    /// A CA to trust in addition to the system CAs.
    extra_ca: Option<PathBuf>,
    /// How new snapshots in a bucket are stored.
    encoding: Encoding<'a>,
    /// Whether requests are optional. An optional request only uses a relay pod if the command has already used a
    /// relay.
    is_optional: bool,
}

/// A saved or proven snapshot in any location. The JSON form must stay compatible: pods report it to other releases
/// of this tool, and `backup --json` prints it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Stored {
    /// The file, or its address.
    #[serde(rename = "path")]
    pub location: Location,
    /// A lower bound on the snapshot's revision.
    pub revision: i64,
    /// The SHA-256 of the snapshot's database.
    pub sha256: String,
    /// The snapshot's size.
    pub bytes: u64,
    /// When the snapshot passed a drill.
    pub proven_at: Option<Timestamp>,
}

impl From<SavedSnapshot> for Stored {
    fn from(SavedSnapshot { path, bytes, sha256, revision }: SavedSnapshot) -> Self {
        Stored { location: Location::Local(path), revision, sha256, bytes, proven_at: None }
    }
}

impl Stored {
    /// Converts the snapshot to its journal record.
    pub fn into_journal_record(self, saved_at: Timestamp) -> Snapshot {
        Snapshot { path: self.location.into(), revision: self.revision, sha256: self.sha256, saved_at }
    }
}

/// Why a store cannot be used.
#[derive(Debug, Error)]
pub enum Error {
    #[error("there is no home directory to save snapshots in")]
    NoSnapshotDir,
    #[error("`{0}` {1}")]
    Address(String, String),
    #[error("cannot read the folder `{}`: {error}", dir.display())]
    Directory { dir: PathBuf, error: io::Error },
    #[error("{1}")]
    Bucket(Cloud, bucket::Error),
    #[error("{0}")]
    Local(#[from] snapshot::Error),
    #[error("{0}")]
    Log(log::Error),
    #[error("the stack file has no `backup.bucket`, so there is no change log")]
    NoBucket,
    #[error("cannot encrypt a file for the backups: {0}")]
    NotEncrypted(String),
    #[error("{error}")]
    NotStored { file: PathBuf, error: bucket::Error },
}

impl Error {
    pub(super) fn from_log_error(cloud: Cloud, error: log::Error) -> Self {
        match error {
            log::Error::Bucket(error) if !matches!(error, bucket::Error::Snapshot(_)) => {
                Error::Bucket(cloud, error)
            }
            other => Error::Log(other),
        }
    }

    /// Whether the server said that the bucket does not exist.
    pub fn is_missing_bucket(&self) -> bool {
        matches!(self, Error::Bucket(_, error) if error.is_missing_bucket())
    }

    /// Describes the error for the user.
    pub fn message(&self) -> Message {
        match self {
            Error::Bucket(_, error) | Error::NotStored { error, .. } => error.message(),
            other => other.to_string().into(),
        }
    }

    /// The error and its help, in one sentence.
    pub fn with_help(&self) -> Message {
        let error = self.message();
        match self.help() {
            Some(help) => message!("{error}; {help}", error = error.without_final_period(), help),
            None => error,
        }
    }

    /// Returns advice for the user.
    pub fn help(&self) -> Option<Message> {
        match self {
            Error::Bucket(cloud, error) => error.help(*cloud),
            Error::Local(error) => Some(error.help().into()),
            Error::NotStored { file, .. } => {
                Some(format!("the snapshot is still in `{}`", file.display()).into())
            }
            Error::Log(log::Error::NoSuchPoint { nearest, .. }) => Some(log::suggest_points(nearest).into()),
            Error::Log(log::Error::Undecided { choices, .. }) => {
                let each = choices.iter().map(|(typed, what)| format!("`{}` for {what}", quoted(typed)));
                let choices = each.reduce(|joined, choice| format!("{joined}. Or {choice}"))?;
                Some(format!("name one instead: {choices}").into())
            }
            Error::NoBucket => Some(message!(
                "specify a snapshot instead, or restore selected keys with `--prefix` and a revision from \
                 `etcdctl-stack changes`. To record a change log for future restores, set \
                 `backup.continuous`"
            )),
            Error::NoSnapshotDir => Some("choose one with --snapshot-dir".into()),
            _ => None,
        }
    }
}

fn file_error(path: PathBuf, reason: io::Error) -> Error {
    Error::Log(bucket::Error::File { path, reason }.into())
}

/// Finds a restore point. With `On::Snapshot`, searches that snapshot's timeline, which may belong to another
/// stack. Otherwise searches this stack's change log.
pub async fn find_restore_point(
    on: On<'_>,
    point: Point,
    stack: &Stack,
    now: Timestamp,
) -> Result<Found, Error> {
    let On::Snapshot(base) = on else {
        let store = Store::in_bucket(stack).ok_or(Error::NoBucket)?;
        return store.with_log(async |log| log.find(on, point, now).await).await;
    };
    if let Point::Revision(revision) = point {
        return Ok(Found { base: base.clone(), revision, notes: Vec::new() });
    }
    let bucket = Store::of(stack, Location::Bucket(base.clone())).open(base).await?;
    let renamed = || {
        Error::Address(
            base.to_string(),
            "does not follow this tool's naming scheme for snapshots, so its change log cannot be found"
                .to_owned(),
        )
    };
    let (log, _) = Log::for_snapshot(&bucket, base).ok_or_else(renamed)?;
    log.find(on, point, now).await.map_err(|error| Error::from_log_error(base.cloud, error.with_base(base)))
}

/// Fails if another cluster in the change log also has this revision. If the user has abandoned that cluster, returns a
/// note instead.
pub(crate) async fn require_unambiguous_revision(
    cluster: Id,
    revision: i64,
    stack: &Stack,
) -> Result<Option<Message>, Error> {
    let Some(store) = Store::in_bucket(stack) else { return Ok(None) };
    if stack.change_log_retention_seconds().is_none() {
        return Ok(None);
    }
    // An unreadable bucket is not an error, because restoring from etcd's own history does not need it.
    match Box::pin(store.best_effort_catalog()).await {
        Ok(catalog) => Ok(catalog
            .require_unambiguous_revision(cluster, revision)
            .map_err(Error::Log)?
            .map(Message::from)),
        Err(why) => Ok(Some(message!(
            "cannot check whether this revision number is ambiguous (also used by another cluster), \
             because the change log could not be read: {why}",
            why
        ))),
    }
}

/// Checks that a snapshot that a run saved still exists. A local file is read in full, which can be slow. The result is
/// `Failed` if the bucket or PVC cannot be read.
pub async fn look_for(name: &str, sha256: &str, stack: &Stack, effort: Effort) -> Lookup<()> {
    let exists = match Location::named(name) {
        Ok(Location::Bucket(address)) => {
            let has_snapshot = async |bucket: &Bucket| {
                let Some(size) = bucket.size(&address).await? else { return Ok(false) };
                Ok(bucket.sha256(&address, size).await? == sha256)
            };
            match effort {
                Effort::Quick => best_effort_bucket_request(&address, stack, has_snapshot).await,
                Effort::Thorough => {
                    with_stack_bucket(&address, stack, has_snapshot).await.map_err(|error| error.to_string())
                }
            }
        }
        Ok(Location::Local(path)) => {
            let sha256 = sha256.to_owned();
            Ok(tokio::task::spawn_blocking(move || snapshot::is_there(&path, &sha256)).await.unwrap_or(false))
        }
        Ok(Location::Point(..)) | Err(_) => Ok(false),
    };
    match exists {
        Ok(true) => Lookup::Found(()),
        Ok(false) => Lookup::Absent,
        Err(reason) => Lookup::Failed(reason),
    }
}

/// Opens the bucket of `address` with the stack's settings, and runs a request on it.
async fn with_stack_bucket<T>(
    address: &Address,
    stack: &Stack,
    ask: impl AsyncFnOnce(&Bucket) -> Result<T, bucket::Error>,
) -> Result<T, Error> {
    Store::of(stack, Location::Bucket(address.clone())).with_bucket(address, ask).await
}

/// Stores a copy of a snapshot in the stack's bucket, with the credentials of this machine or of this pod.
pub async fn upload(file: &Path, stack: &Stack) -> Result<Location, Error> {
    let backup = stack.backup.as_ref().ok_or(Error::NoBucket)?;
    let stored = async { open_bucket_directly(backup)?.store(file, &backup.bucket).await };
    stored.await.map(Location::Bucket).map_err(|error| Error::Bucket(backup.bucket.cloud, error))
}

/// Opens a stack's bucket directly, without a relay pod.
pub fn open_bucket_directly(backup: &Backup) -> Result<Bucket, bucket::Error> {
    Bucket::open(&backup.bucket, Some(backup), Some(&bucket_ca_path()))
}

/// Whether an object is another tool's archive. Sends no request if the object's name has one of this tool's suffixes.
pub(crate) async fn is_foreign_archive(address: &Address, stack: &Stack) -> Result<bool, Error> {
    if [".db", crate::value::recipient::ENCRYPTED].iter().any(|end| address.path.ends_with(end))
        || is_compressed(&address.path)
    {
        return Ok(false);
    }
    let start =
        with_stack_bucket(address, stack, async |bucket| bucket.read_first_bytes(address, 2).await).await?;
    Ok(snapshot::foreign::is_packed(&start))
}

/// Downloads an object without verifying it.
pub async fn download(address: &Address, stack: &Stack, to: &Path) -> Result<(), Error> {
    let in_file = |reason| bucket::Error::File { path: to.to_owned(), reason };
    with_stack_bucket(address, stack, async |bucket| {
        let mut pieces = bucket.get(address).await?;
        let mut file = fs::File::create(to).map_err(in_file)?;
        while let Some(piece) = futures::TryStreamExt::try_next(&mut pieces).await? {
            io::Write::write_all(&mut file, &piece).map_err(in_file)?;
        }
        Ok(())
    })
    .await
}

/// Runs an optional bucket request with a short timeout.
async fn best_effort_bucket_request<T>(
    address: &Address,
    stack: &Stack,
    ask: impl AsyncFnOnce(&Bucket) -> Result<T, bucket::Error>,
) -> Result<T, String> {
    let bucket = Store { is_optional: true, ..Store::of(stack, Location::Bucket(address.clone())) }
        .open(address)
        .await
        .map_err(|error| error.to_string())?;
    let response = tokio::time::timeout(OPTIONAL_REQUEST_TIMEOUT, ask(&bucket)).await;
    response.map_err(|_| "the bucket does not answer".to_owned())?.map_err(|error| error.to_string())
}

/// Returns the path of the bucket's CA in a pod. It is trusted in addition to the image's CAs.
pub fn bucket_ca_path() -> PathBuf {
    Path::new(BUCKET_SECRET).join("ca.crt")
}

impl<'a> Store<'a> {
    /// The store in this directory or below this address.
    pub(super) fn of(stack: &'a Stack, place: Location) -> Self {
        let Stack { namespace, name, backup, .. } = stack;
        let encoding = backup.as_ref().map_or_default(Backup::encoding);
        Store {
            namespace,
            stack: name,
            place,
            settings: backup.as_ref(),
            extra_ca: None,
            encoding,
            is_optional: false,
        }
    }

    /// The store in this folder.
    pub fn in_dir(stack: &'a Stack, dir: PathBuf) -> Self {
        Store::of(stack, Location::Local(dir))
    }

    /// The store in the bucket that the stack file names, if it names one.
    pub fn in_bucket(stack: &'a Stack) -> Option<Self> {
        Some(Store::of(stack, Location::Bucket(stack.backup.as_ref()?.bucket.clone())))
    }

    /// The store in a bucket, for a CronJob pod, which has no stack file.
    pub fn for_cron_job(namespace: &'a str, stack: &'a str, below: Address, encoding: Encoding<'a>) -> Self {
        let place = Location::Bucket(below);
        let extra_ca = Some(bucket_ca_path());
        Store { namespace, stack, place, settings: None, extra_ca, encoding, is_optional: false }
    }

    async fn with_bucket<T>(
        &self,
        address: &Address,
        ask: impl AsyncFnOnce(&Bucket) -> Result<T, bucket::Error>,
    ) -> Result<T, Error> {
        ask(&self.open(address).await?).await.map_err(|error| Error::Bucket(address.cloud, error))
    }

    async fn open(&self, address: &Address) -> Result<Bucket, Error> {
        let relay = if self.is_optional && !pod::has_used_relay().await {
            Ok(None)
        } else {
            Box::pin(pod::relay_if_needed(address)).await
        };
        let bucket = relay.and_then(|relay| match relay {
            Some(relay) => Bucket::through_relay(address, relay),
            None => Bucket::open(address, self.settings, self.extra_ca.as_deref()),
        });
        let mut bucket = bucket.map_err(|error| Error::Bucket(address.cloud, error))?;
        if pod::start_failure().await.is_some() {
            bucket.add_private_keys(&Box::pin(pod::read_private_keys()).await.unwrap_or_default());
        }
        Ok(bucket.with_encoding(self.encoding))
    }

    /// Runs `work` on the store's change log. Fails for a local store.
    pub async fn with_log<T>(
        &self,
        work: impl AsyncFnOnce(&Log<'_>) -> Result<T, log::Error>,
    ) -> Result<T, Error> {
        let Location::Bucket(below) = &self.place else { return Err(Error::NoBucket) };
        let bucket = self.open(below).await?;
        let done = Box::pin(work(&Log::of(&bucket, below, self.namespace, self.stack))).await;
        done.map_err(|error| Error::from_log_error(below.cloud, error))
    }

    /// Returns the store's directory or bucket address.
    pub fn place(&self) -> &Location {
        &self.place
    }

    /// Lists the store's snapshots and timelines, and reads which data the user last chose to continue with.
    pub async fn catalog(&self) -> Result<Catalog, Error> {
        let Store { namespace, stack, .. } = *self;
        match &self.place {
            Location::Local(dir) => {
                let catalog = directory::catalog(Place { dir, namespace, stack });
                catalog.map_err(|error| Error::Directory { dir: dir.clone(), error })
            }
            Location::Bucket(below) | Location::Point(below, _) => {
                let bucket = self.open(below).await?;
                let catalog = Box::pin(Log::of(&bucket, below, namespace, stack).catalog()).await;
                catalog.map_err(|error| Error::Bucket(below.cloud, error))
            }
        }
    }

    /// Records which data the user chose to continue with. The record is stored next to the backups.
    pub async fn record(&self, choice: &Choice) -> Result<(), Error> {
        let Location::Local(dir) = &self.place else {
            return self.with_log(async |log| Ok(log.record(choice).await?)).await;
        };
        let path = directory::choice_path(Place { dir, namespace: self.namespace, stack: self.stack });
        let written = snapshot::partial::replace(&path, &serde_json::json!(choice).to_string());
        written.map_err(|reason| file_error(path, reason))
    }

    /// Leaves the mark of a `destroy` in the store. It matters even without backups, because it also gives up the
    /// stack's Released volumes.
    pub async fn mark_destroyed(&self, mark: &DestroyMark) -> Result<(), Error> {
        let name = mark.file_name(self.namespace, self.stack);
        match &self.place {
            Location::Local(dir) => {
                let path = dir.join(name);
                let written = snapshot::partial::create_private_dir(dir)
                    .and_then(|()| fs::write(&path, marks::CONTENTS));
                written.map_err(|reason| file_error(path, reason))
            }
            Location::Bucket(below) | Location::Point(below, _) => {
                let address = below.below(&name);
                self.with_bucket(below, async |bucket| bucket.write(marks::CONTENTS, &address).await).await
            }
        }
    }

    /// Whether the environment has credentials for the bucket. Always true for a local store.
    pub fn has_credentials(&self) -> bool {
        !matches!(&self.place, Location::Bucket(below) if !bucket::has_credentials(below.cloud))
    }

    /// Whether this process has private keys, but none that opens the snapshots that it stores. Sends no request.
    pub async fn has_wrong_key(&self) -> Result<bool, Error> {
        let Location::Bucket(below) = &self.place else { return Ok(false) };
        Ok(self.open(below).await?.has_wrong_key(below))
    }

    /// Moves a local snapshot, its proof and its mark to the bucket. The files stay in place if the upload fails, or if this
    /// is a local store.
    pub async fn move_to_bucket(&self, file: &Path, mut say: impl FnMut(&str)) -> Result<Location, Error> {
        let Location::Bucket(below) = &self.place else { return Ok(Location::Local(file.to_owned())) };
        let stored = self.open(below).await?.store(file, below).await;
        let stored = stored.map_err(|error| Error::NotStored { file: file.to_owned(), error })?;
        if let Err(error) = snapshot::directory::delete(file) {
            say(&format!(
                "`{}` was uploaded, but the local files could not be deleted: {error}",
                file.display()
            ));
        }
        Ok(Location::Bucket(stored))
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn stored_snapshot_location_is_serialized_as_path_for_compatibility() {
        let json = r#"{"path":"s3://backups/a.db","revision":7,"sha256":"5a","bytes":9,"proven_at":null}"#;
        let stored: Stored = serde_json::from_str(json).unwrap();
        assert_matches!(stored.location, Location::Bucket(_));
        assert_eq!(serde_json::to_string(&stored).unwrap(), json);
    }
}
