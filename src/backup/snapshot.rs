//! Saves a member's snapshot to a file, and verifies it.
//!
//! The snapshot is written to a hidden temporary file, which is removed on error or cancellation. The file gets its
//! final name only once it is complete, verified and synced to disk. Callers choose the member and the directory.

use std::{
    fs::File,
    io::{self, Read as _, Seek as _},
    path::{self, Path, PathBuf},
};

use aws_lc_rs::digest;
use bytes::Bytes;
use futures::{Stream, TryStreamExt as _};
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use tempfile::NamedTempFile;
use thiserror::Error;
use tokio::{
    io::{AsyncWriteExt as _, BufWriter},
    task,
};

use crate::{
    clients::etcd::{self, Client},
    value::{
        canonical::hex,
        member::{Id, Status},
    },
};

/// How much is written at a time. etcd sends pieces of 32 KiB, and every write is
/// passed to another thread.
const BUFFER: usize = 1 << 20;

pub(crate) mod bolt;
mod contents;
pub(crate) mod described;
pub(crate) mod destroyed;
pub(crate) mod directory;
pub(crate) mod encrypted;
pub(crate) mod foreign;
mod forwarding;
pub(crate) mod listing;
pub(crate) mod marks;
pub(crate) mod partial;
pub(crate) mod records;
pub(crate) mod scratch;
pub(crate) mod size_limit;
mod stored;

pub use contents::contents;
pub(super) use contents::contents_of;
pub(crate) use contents::{has_fence, read_auth};
pub(crate) use forwarding::{SavedAndSent, save_and_send};
use partial::{open, parent_dir, rename_and_sync, require_free_space};
pub use stored::{Decryption, StoredSnapshot, named, outdated, proof_of, record_proof, tail};
pub(crate) use stored::{DrillProof, PROOF, TIME, is_encrypted, parse_time, record_decryption};

/// The size of a snapshot's trailer, which is the SHA-256 of the preceding bytes.
pub const TRAILER: usize = etcd::TRAILER as usize;

/// The directory to save a snapshot in, and the stack to name it after.
#[derive(Clone, Copy, Debug)]
pub struct Place<'a> {
    /// The folder, created with its parents if it does not exist.
    pub dir: &'a Path,
    /// The namespace of the stack.
    pub namespace: &'a str,
    /// The name of the stack.
    pub stack: &'a str,
}

/// Whether a snapshot must contain every write that the cluster has acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Confirmed {
    /// The member must catch up with the quorum first.
    ByQuorum,
    /// There is no quorum, and this member may be all that is left.
    No,
}

/// A snapshot that was verified and is on the disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedSnapshot {
    /// The file, as an absolute path.
    pub path: PathBuf,
    /// The file's size, including the 32-byte trailer.
    pub bytes: u64,
    /// The SHA-256 of the database alone, in hexadecimal: the last 32 bytes of
    /// the file.
    pub sha256: String,
    /// The member's revision just before the snapshot. The snapshot may also contain later revisions, since etcd
    /// does not report its exact revision.
    pub revision: i64,
}

/// An error from saving or reading a snapshot. A failed save leaves no file behind.
#[derive(Debug, Error)]
pub enum Error {
    /// The member did not respond, or its stream ended early.
    #[error("the member did not send a snapshot: {0}")]
    Member(#[from] etcd::Error),
    /// The download from a bucket failed.
    #[error("the snapshot cannot be copied: {0}")]
    NotSent(String),
    /// The length shows that the data is not a database followed by a SHA-256.
    #[error("the snapshot of {bytes} bytes does not end with a SHA-256, so it cannot be verified")]
    NoTrailer {
        /// The number of bytes received.
        bytes: u64,
    },
    /// The bytes do not match the hash that the member sent.
    #[error("the snapshot is damaged: its SHA-256 is {got}, but the checksum stored in it is {wanted}")]
    Damaged {
        /// The SHA-256 of the received database.
        got: String,
        /// The SHA-256 in the trailer.
        wanted: String,
    },
    /// The snapshot is intact, but this tool cannot parse its database.
    #[error("a member's database cannot be read")]
    Unreadable,
    /// The file already exists, for example because another snapshot was saved in the same second.
    #[error("the snapshot `{}` already exists", .0.display())]
    Exists(PathBuf),
    /// The directory is not writable, its disk is full, or its path refers to a file.
    #[error("cannot save a snapshot in the folder `{}`: {reason}", .dir.display())]
    Directory {
        /// The directory's path.
        dir: PathBuf,
        /// The I/O error.
        reason: io::Error,
    },
    /// The snapshot file is missing or unreadable.
    #[error("the snapshot `{}` cannot be read: {reason}", .path.display())]
    File {
        /// The file's path.
        path: PathBuf,
        /// The I/O error.
        reason: io::Error,
    },
    /// The snapshot is encrypted, and the private key is missing or wrong.
    #[error("{0}")]
    Key(String),
    /// The snapshot has changed since the plan was made.
    #[error("`{}` does not match the snapshot in the plan", .0.display())]
    Another(PathBuf),
}

impl Error {
    /// Returns the error for a file that cannot be written. The message names the file's directory.
    pub(super) fn from_failed_write(file: &Path, reason: io::Error) -> Self {
        Error::Directory { dir: parent_dir(file).to_owned(), reason }
    }

    /// Whether the snapshot itself is at fault, in which case reading it from elsewhere would not help.
    pub fn is_damage(&self) -> bool {
        match self {
            Error::NoTrailer { .. } | Error::Damaged { .. } | Error::Another(_) => true,
            Error::File { reason, .. } => reason.kind() == io::ErrorKind::InvalidData,
            _ => false,
        }
    }

    /// Returns advice for the user.
    pub fn help(&self) -> &'static str {
        match self {
            Error::NotSent(_) => "nothing was saved; try again",
            Error::Member(_) => "nothing was saved; try again once the member is reachable",
            Error::Unreadable => "please report this, with the version of etcd",
            Error::NoTrailer { .. } => "nothing was saved; try again, and check the member's log",
            Error::Damaged { .. } => {
                "nothing was saved; try again, and check the network between here and the member"
            }
            Error::Exists(_) => "try again in a second, or choose another folder with --snapshot-dir",
            Error::Directory { .. } => "choose another folder with --snapshot-dir",
            Error::File { .. } if self.is_damage() => "choose another snapshot",
            Error::File { .. } => "run this command on the machine that has the file",
            Error::Key(_) => {
                "set ESTACK_AGE_KEY to the private key for `backup.encrypt_to`, and run this command again"
            }
            Error::Another(_) => "specify a copy of the original snapshot with `--restore SNAPSHOT`",
        }
    }
}

/// Saves a snapshot of this member, named `<namespace>_<stack>-<cluster id>-<revision>-<time>.db`. With
/// `Confirmed::ByQuorum`, the snapshot has every write that was acknowledged before this call.
pub async fn save(
    member: &Client,
    confirmed: Confirmed,
    place: Place<'_>,
    now: Timestamp,
) -> Result<SavedSnapshot, Error> {
    // A member only answers this linearizable request once it has caught up with the quorum. A lagging member would
    // otherwise send a stale snapshot.
    if confirmed == Confirmed::ByQuorum {
        member.members(true).await?;
    }
    let Status { cluster_id, revision, .. } = member.status().await?;
    save_as(member, cluster_id, revision, place, now).await
}

/// Saves a snapshot named after the given cluster ID and revision. A restored cluster has a new ID, so callers pass
/// the ID of the cluster that the data came from.
pub(crate) async fn save_as(
    member: &Client,
    cluster_id: Id,
    revision: i64,
    place: Place<'_>,
    now: Timestamp,
) -> Result<SavedSnapshot, Error> {
    let (file, path) = create_partial_file(cluster_id, revision, place, now)?;
    let Verified { bytes, sha256 } = write_and_persist(file, member.snapshot(), &path).await?;
    Ok(SavedSnapshot { path, bytes, sha256, revision })
}

/// Creates the temporary file for a new snapshot, and returns it with the snapshot's final path.
fn create_partial_file(
    cluster_id: Id,
    revision: i64,
    place: Place<'_>,
    now: Timestamp,
) -> Result<(NamedTempFile, PathBuf), Error> {
    let Place { dir, namespace, stack } = place;
    let prefix = stored::file_name_prefix(namespace, stack);
    let name = format!("{prefix}{cluster_id}-{revision}-{}.db", now.strftime(stored::TIME));
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let path = path::absolute(dir).map_err(dir_error)?.join(name);
    Ok((open(&path).map_err(dir_error)?, path))
}

/// Returns the IDs in `among` that the member's database lists as removed. This downloads a snapshot to an unlinked
/// file in `dir`, so it needs disk space but leaves nothing behind.
///
/// # Errors
///
/// Fails if the snapshot is incomplete or unreadable, or does not fit on the disk.
pub async fn marked_removed(member: &Client, dir: &Path, among: &[Id]) -> Result<Vec<Id>, Error> {
    let file = download_to_unnamed_file(member, dir).await?;
    contents::marked_removed(file, among).ok_or(Error::Unreadable)
}

/// Downloads and verifies a snapshot. The file is on the disk of `dir` but has no name, so the kernel deletes it
/// once it is closed, even if this process is killed.
pub(crate) async fn download_to_unnamed_file(member: &Client, dir: &Path) -> Result<File, Error> {
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let absolute = path::absolute(dir).map_err(dir_error)?;
    let file = partial::open_unnamed(&absolute).map_err(dir_error)?;
    write_and_verify(&file, member.snapshot_reported_as("downloading a snapshot"), &absolute).await?;
    Ok(file)
}

/// Saves and verifies a snapshot from any stream. Never overwrites an existing file.
///
/// # Errors
///
/// Fails if the snapshot is corrupt or cannot be saved. No partial file is left behind.
pub(crate) async fn receive(
    path: &Path,
    pieces: impl Stream<Item = Result<Bytes, Error>> + Unpin,
) -> Result<(), Error> {
    let file = open(path).map_err(|reason| Error::from_failed_write(path, reason))?;
    write_and_persist(file, pieces, path).await.map(drop)
}

/// Calls `write` to fill a temporary file, and renames that file to `path` if it succeeds.
pub(crate) fn write_atomically<T, E: From<Error>>(
    path: &Path,
    write: impl FnOnce(&File) -> Result<T, E>,
) -> Result<T, E> {
    let file = open(path).map_err(|reason| Error::from_failed_write(path, reason))?;
    let made = write(file.as_file())?;
    rename_and_sync(file, path)?;
    Ok(made)
}

/// Sends a snapshot file to the receiver, which is a scratch etcd that writes the snapshot to disk. If `sha256` is
/// given, first checks that the file still has that hash.
///
/// # Errors
///
/// Fails if the file is unreadable or has changed, or if the connection breaks. The receiver does not keep an
/// incomplete snapshot.
pub async fn send(receiver: &etcd::Dial, path: &Path, sha256: Option<&str>) -> Result<(), Error> {
    let in_file = |reason| Error::File { path: path.to_owned(), reason };
    let mut file = File::open(path).map_err(in_file)?;
    if let Some(sha256) = sha256 {
        let read = file.try_clone().map_err(in_file)?;
        let owned_path = path.to_owned();
        let found = task::spawn_blocking(move || verify_file(read, &owned_path)).await;
        if !found.is_ok_and(|found| found.is_ok_and(|found| found == sha256)) {
            return Err(Error::Another(path.to_owned()));
        }
        file.rewind().map_err(in_file)?;
    }
    let bytes = file.metadata().map_err(in_file)?.len();
    Ok(etcd::send_snapshot(receiver, tokio::fs::File::from_std(file), bytes).await?)
}

/// Whether the file is an intact snapshot with this SHA-256. An empty `sha256` matches any snapshot, because the
/// first release did not record hashes in its journals.
///
/// An encrypted snapshot is only compared with its description, because the private key may be kept offline.
pub fn is_there(path: &Path, sha256: &str) -> bool {
    if is_encrypted(path) {
        return encrypted::describe(path).is_some_and(|described| described.sha256 == sha256);
    }
    self::sha256(path).is_ok_and(|found| sha256.is_empty() || found == sha256)
}

/// Verifies a snapshot file, and returns the SHA-256 of its database.
///
/// # Errors
///
/// Fails if the file is unreadable, or is not an intact etcd snapshot.
pub fn sha256(path: &Path) -> Result<String, Error> {
    verify_file(open_regular_file(path)?, path)
}

/// Runs slow work on another thread, so that this task can keep renewing a run's lock, show progress and react to
/// signals.
pub(super) async fn on_blocking_thread<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    let done = task::spawn_blocking(work).await;
    done.unwrap_or_else(|failed| std::panic::resume_unwind(failed.into_panic()))
}

fn open_regular_file(path: &Path) -> Result<File, Error> {
    let in_file = |reason| Error::File { path: path.to_owned(), reason };
    // Reject devices and pipes, because we read a snapshot more than once and without a size limit.
    if !path.metadata().map_err(in_file)?.is_file() {
        return Err(in_file(io::Error::other("it is not a regular file")));
    }
    File::open(path).map_err(in_file)
}

fn verify_file(mut file: File, path: &Path) -> Result<String, Error> {
    let mut hash = SnapshotHasher::default();
    let mut piece = vec![0; BUFFER];
    loop {
        match file.read(&mut piece) {
            Ok(0) => return hash.verify().map(|verified| verified.sha256),
            Ok(length) => hash.update(&piece[..length]),
            Err(reason) => return Err(Error::File { path: path.to_owned(), reason }),
        }
    }
}

/// Writes and verifies the temporary file, then renames it to `path`. An error or cancellation removes the file.
async fn write_and_persist<P: AsRef<[u8]>, E: Into<Error>>(
    partial: NamedTempFile,
    snapshot: impl Stream<Item = Result<P, E>> + Unpin,
    path: &Path,
) -> Result<Verified, Error> {
    let dir = parent_dir(path);
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let verified = write_and_verify(partial.as_file(), snapshot, dir).await?;
    let file = tokio::fs::File::from_std(partial.as_file().try_clone().map_err(dir_error)?);
    file.sync_all().await.map_err(dir_error)?;
    rename_and_sync(partial, path)?;
    Ok(verified)
}

async fn write_and_verify<P: AsRef<[u8]>, E: Into<Error>>(
    file: &File,
    mut snapshot: impl Stream<Item = Result<P, E>> + Unpin,
    dir: &Path,
) -> Result<Verified, Error> {
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let copy = file.try_clone().map_err(dir_error)?;
    let mut writer = BufWriter::with_capacity(BUFFER, tokio::fs::File::from_std(copy));
    let mut hash = SnapshotHasher::default();
    while let Some(piece) = snapshot.try_next().await.map_err(Into::into)? {
        if hash.bytes == 0 {
            require_free_space(file, piece.as_ref()).map_err(dir_error)?;
        }
        hash.update(piece.as_ref());
        writer.write_all(piece.as_ref()).await.map_err(dir_error)?;
    }
    let verified = hash.verify()?;
    writer.flush().await.map_err(dir_error)?;
    Ok(verified)
}

/// Checks that a snapshot of this length has a trailer. The length is enough, because a database consists of whole
/// pages. `etcdutl` uses the same check (`etcdutl/snapshot/v3_snapshot.go`).
pub(super) fn require_trailer(bytes: u64) -> Result<(), Error> {
    if bytes > etcd::TRAILER && bytes % 512 == etcd::TRAILER {
        Ok(())
    } else {
        Err(Error::NoTrailer { bytes })
    }
}

struct Verified {
    bytes: u64,
    sha256: String,
}

/// The hash of a stream except for its last 32 bytes.
struct SnapshotHasher {
    /// Uses AWS-LC, which unlike `sha2` is also fast on CPUs without SHA instructions.
    sha256: digest::Context,
    /// The last 32 bytes seen, which are the trailer if the stream ends here.
    tail: Vec<u8>,
    bytes: u64,
}

impl Default for SnapshotHasher {
    fn default() -> Self {
        SnapshotHasher { sha256: digest::Context::new(&digest::SHA256), tail: Vec::new(), bytes: 0 }
    }
}

impl SnapshotHasher {
    fn update(&mut self, piece: &[u8]) {
        self.bytes += piece.len() as u64;
        self.tail.extend_from_slice(piece);
        let before_tail = self.tail.len().saturating_sub(TRAILER);
        self.sha256.update(&self.tail[..before_tail]);
        self.tail.drain(..before_tail);
    }

    fn verify(self) -> Result<Verified, Error> {
        let SnapshotHasher { sha256, tail, bytes } = self;
        require_trailer(bytes)?;
        let got = hex(sha256.finish().as_ref());
        let wanted = hex(&tail);
        if got == wanted { Ok(Verified { bytes, sha256: got }) } else { Err(Error::Damaged { got, wanted }) }
    }
}

#[cfg(test)]
mod tests {
    use std::{
        fs,
        os::unix::fs::{PermissionsExt as _, symlink},
    };

    use futures::{StreamExt as _, stream};
    use sha2::{Digest as _, Sha256};

    use super::*;

    /// A fake database in chunks that do not align with its pages, followed by its trailer.
    fn pieces() -> Vec<Vec<u8>> {
        let database: Vec<u8> = (0..40_960_u32).map(|at| (at % 251) as u8).collect();
        let trailer = Sha256::digest(&database).to_vec();
        database.chunks(7_000).map(<[u8]>::to_vec).chain([trailer]).collect()
    }

    fn stream(pieces: Vec<Vec<u8>>) -> etcd::Snapshot {
        stream::iter(pieces.into_iter().map(Ok)).boxed()
    }

    async fn save_as(path: &Path, snapshot: etcd::Snapshot) -> Result<Verified, String> {
        let file = open(path).map_err(|error| error.to_string())?;
        write_and_persist(file, snapshot, path).await.map_err(|error| error.to_string())
    }

    fn file_names(dir: &Path) -> Vec<String> {
        let names = fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().file_name());
        names.map(|name| name.into_string().unwrap()).collect()
    }

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[tokio::test]
    async fn complete_snapshot_is_saved_at_its_final_path_with_owner_only_permissions() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("state/snapshots/orders.db");
        let Verified { bytes, sha256 } = save_as(&path, stream(pieces())).await.unwrap();
        let whole = pieces().concat();
        assert_eq!(fs::read(&path).unwrap(), whole);
        assert_eq!((bytes, sha256), (40_992, hex(&whole[40_960..])));
        assert_eq!(mode(&path), 0o600);
        assert_eq!(["state", "state/snapshots"].map(|made| mode(&home.path().join(made))), [0o700; 2]);
        assert_eq!(file_names(parent_dir(&path)), ["orders.db"]);
    }

    #[tokio::test]
    async fn truncated_or_corrupt_snapshot_leaves_no_file() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("orders.db");
        let no_trailer = || pieces()[..pieces().len() - 1].to_vec();
        let mut flipped = pieces();
        flipped[3][0] ^= 1;
        let short = [&pieces()[..2], &pieces()[5..]].concat();
        let whole_pages_missing = vec![pieces().concat()[4_096..].to_vec()];
        for (pieces, wanted) in [
            (vec![], "the snapshot of 0 bytes does not end with a SHA-256"),
            (vec![vec![1; 32]], "the snapshot of 32 bytes does not end with a SHA-256"),
            (no_trailer(), "the snapshot of 40960 bytes does not end with a SHA-256"),
            (short, "the snapshot of 19992 bytes does not end with a SHA-256"),
            (flipped, "the snapshot is damaged: its SHA-256 is "),
            (whole_pages_missing, "the snapshot is damaged: its SHA-256 is "),
        ] {
            let error = save_as(&path, stream(pieces)).await.err().unwrap();
            assert!(error.starts_with(wanted), "{error}");
            assert_eq!(file_names(home.path()), [""; 0]);
        }
    }

    #[tokio::test]
    async fn a_broken_stream_and_a_dropped_future_leave_nothing_behind() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("orders.db");
        let broken = etcd::Error::BrokenOff { received: 7_000, reason: "broken pipe".to_owned() };
        let first = || stream(pieces()[..1].to_vec());
        let error = save_as(&path, first().chain(stream::iter([Err(broken)])).boxed()).await.err().unwrap();
        assert_eq!(error, "the member did not send a snapshot: interrupted after 7000 bytes: broken pipe");
        assert_eq!(file_names(home.path()), [""; 0]);

        let mut hanging = Box::pin(save_as(&path, first().chain(stream::pending()).boxed()));
        assert!(futures::poll!(&mut hanging).is_pending());
        assert_eq!(file_names(home.path()).len(), 1);
        drop(hanging);
        assert_eq!(file_names(home.path()), [""; 0]);
    }

    #[tokio::test]
    async fn an_existing_file_is_never_overwritten_and_a_link_never_followed() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("orders.db");
        fs::write(&path, "older").unwrap();
        let wanted = format!("the snapshot `{}` already exists", path.display());
        assert_eq!(save_as(&path, stream(pieces())).await.err(), Some(wanted.clone()));
        assert_eq!(
            (fs::read_to_string(&path).unwrap(), file_names(home.path()).len()),
            ("older".to_owned(), 1)
        );

        fs::remove_file(&path).unwrap();
        symlink("elsewhere", &path).unwrap();
        assert_eq!(save_as(&path, stream(pieces())).await.err(), Some(wanted));
        assert_eq!(file_names(home.path()), ["orders.db"]);
    }

    #[tokio::test]
    async fn a_full_disk_leaves_nothing_behind() {
        let home = tempfile::tempdir().unwrap();
        let path = home.path().join("orders.db");
        // The temporary file exists in the directory, but writes go to `/dev/full`.
        let on_full = |name: &Path| {
            File::create_new(name)?;
            File::options().write(true).open("/dev/full")
        };
        let partial = tempfile::Builder::new().make_in(home.path(), on_full).unwrap();
        let error = write_and_persist(partial, stream(pieces()), &path).await.err().unwrap();
        let wanted = "No space left on device (os error 28)";
        let dir = home.path().display();
        assert_eq!(error.to_string(), format!("cannot save a snapshot in the folder `{dir}`: {wanted}"));
        assert_eq!(error.help(), "choose another folder with --snapshot-dir");
        assert_eq!(file_names(home.path()), [""; 0]);
    }

    /// This is a compile-time check.
    #[tokio::test]
    async fn save_future_is_send() {
        fn assert_send<T: Send>(_: T) {}
        let dial: etcd::Dial = std::sync::Arc::new(|| Box::pin(std::future::pending()));
        let client = Client::plain("orders-0", dial, None).unwrap();
        let place = Place { dir: Path::new("/nowhere"), namespace: "shop", stack: "orders" };
        assert_send(save(&client, Confirmed::No, place, Timestamp::UNIX_EPOCH));
    }

    #[tokio::test]
    async fn unwritable_directory_is_reported_before_the_member_is_asked() {
        let home = tempfile::tempdir().unwrap();
        let file = home.path().join("a-file");
        fs::write(&file, "").unwrap();
        let never_asked = || stream::poll_fn(|_| panic!("the member was asked")).boxed();
        let error = save_as(&file.join("orders.db"), never_asked()).await.err();
        assert_eq!(error.unwrap(), "File exists (os error 17)");
        // Not even root can create a directory in `/proc`.
        let error = save_as(Path::new("/proc/snapshots/orders.db"), never_asked()).await.err();
        assert_eq!(error.unwrap(), "No such file or directory (os error 2)");
    }
}
