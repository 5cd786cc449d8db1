//! Arguments of the backup commands.

use std::{path::PathBuf, time::Duration};

use clap::{Args, Parser};
use http::Uri;

use super::{applying::parse_nonzero_duration, intents::prefix};
use crate::{
    backup::restore_arg::Data,
    desired::{SHARED, guard::PORT},
    stack::Address,
    value::{key::Key, point::Point, retention::Hold, snapshot_name::Encoding},
    world::observed::ancestry::Choice,
};

#[derive(Debug, Args)]
pub struct Backup {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub local: SnapshotDirOption,
    /// Skip the trial restore; the snapshot then does not count as proven
    #[arg(long)]
    pub no_drill: bool,
    #[command(flatten)]
    pub how: DrillOptions,
}

#[derive(Debug, Args)]
pub struct Drill {
    /// The stack file
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The snapshot to test: a file, an s3://, gs://, az:// or pvc:// address, or an @POINT as in --restore;
    /// defaults to the newest snapshot
    #[arg(value_name = "SNAPSHOT|@POINT")]
    pub snapshot: Option<Data>,
    /// Accept a database file that lacks a snapshot's trailing checksum
    #[arg(long, requires = "snapshot")]
    pub skip_hash_check: bool,
    /// Rehearse a recovery in this spare namespace, which only needs its own Secret for the bucket
    ///
    /// Reads nothing from the stack's namespace and writes nothing to the bucket. Also opens the stack's record, and
    /// the CAs if backup.include_cas is set.
    #[arg(long = "in", value_name = "NAMESPACE")]
    pub spare_namespace: Option<String>,
    #[command(flatten)]
    pub local: SnapshotDirOption,
    #[command(flatten)]
    pub how: DrillOptions,
}

#[derive(Debug, Args)]
pub struct Backups {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub local: SnapshotDirOption,
    /// Exit with 2 unless a proven backup is newer than this, such as 26h
    #[arg(long, value_name = "TIME", value_parser = parse_nonzero_duration)]
    pub max_age: Option<Duration>,
    /// List only what the continuous backup covers
    #[arg(long, conflicts_with_all = ["max_age", "snapshot_dir"])]
    pub timelines: bool,
    /// Delete this snapshot, after asking for approval; can be repeated
    ///
    /// NAME is the snapshot's file name, or its path as listed. The newest proven snapshot, and snapshots that the
    /// change log needs, cannot be deleted.
    #[arg(long, value_name = "NAME", conflicts_with_all = ["max_age", "timelines", "json"])]
    pub delete: Vec<String>,
    /// Do not ask for approval before deleting
    #[arg(long, requires = "delete")]
    pub auto_approve: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct Changes {
    /// The stack file
    #[arg(default_value = super::DEFAULT_STACK_FILE, value_name = "FILE")]
    pub file: PathBuf,
    /// Only keys with this prefix; write \xNN for any byte, and \\ for a backslash
    #[arg(long, value_name = "PREFIX", allow_hyphen_values = true, value_parser = prefix)]
    pub prefix: Option<Key>,
    /// Only keys that were deleted, or whose lease expired or was revoked
    #[arg(long)]
    pub deleted: bool,
    /// Show changes after this revision; with a continuous backup, you can also give a time such as
    /// 2026-12-29T14:03:10Z
    #[arg(long, value_name = "POINT", value_parser = |typed: &str| typed.trim_start_matches('@').parse::<Point>())]
    pub since: Option<Point>,
    /// How many of the newest revisions to show
    #[arg(long, default_value_t = 50, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub limit: u32,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

/// The location of snapshots.
#[derive(Debug, Default, Args)]
pub struct SnapshotDirOption {
    /// Use the snapshots in this folder, not those in the stack file's bucket
    ///
    /// Without this flag or a bucket, the folder is ESTACK_SNAPSHOT_DIR, or else
    /// etcdctl-stack/snapshots in XDG_STATE_HOME or ~/.local/state.
    #[arg(long, value_name = "DIR")]
    pub snapshot_dir: Option<PathBuf>,
}

/// Options for the trial restore.
#[derive(Debug, Args)]
pub struct DrillOptions {
    /// How long to wait for a pod, such as 90s, 10m or 1h; does not limit transfers
    #[arg(long, env = "ESTACK_STEP_TIMEOUT", default_value = "10m", value_name = "TIME", value_parser = parse_nonzero_duration)]
    pub step_timeout: Duration,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct Image {
    /// The file to write, a docker archive; - for standard output
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
}

/// Internal commands that run in backup and restore pods.
#[derive(Debug, Parser)]
pub enum Scheduled {
    /// Save a snapshot of a healthy member.
    Save {
        #[command(flatten)]
        of: MemberOptions,
        /// Use the first endpoint even if it has no quorum
        #[arg(long)]
        no_quorum: bool,
    },
    /// Read a snapshot from a bucket, for the containers that restore it.
    Fetch {
        #[arg(long)]
        from: Address,
        #[arg(long)]
        sha256: String,
        /// Replay the change log onto the snapshot up to this revision; --sha256 then covers the snapshot and the
        /// log
        #[arg(long)]
        revision: Option<i64>,
        /// The snapshot is compressed. Older images reject this flag instead of reporting the snapshot as damaged
        #[arg(long)]
        compressed: bool,
    },
    /// Store the snapshot that the pod has received.
    Forward {
        #[arg(long)]
        to: Address,
        #[command(flatten)]
        storing: StorageOptions,
    },
    /// Verify the trial restore and store the snapshot.
    Store {
        #[command(flatten)]
        of: MemberOptions,
        #[arg(long)]
        bucket: Address,
        #[command(flatten)]
        storing: StorageOptions,
        #[arg(long)]
        keep: Option<u32>,
        /// How many daily snapshots to keep. Older images reject this flag instead of deleting those snapshots
        #[arg(long)]
        keep_daily: Option<u32>,
        /// Store the snapshot without verifying a trial restore
        #[arg(long)]
        no_drill: bool,
        /// Verify the change log and keep this many seconds of it
        #[arg(long)]
        continuous: Option<u32>,
        /// The holds on the backups from before the retention was shortened, as JSON
        // The full path keeps clap from reading the list as a repeated flag.
        #[arg(long, default_value = "[]", value_parser = |json: &str| serde_json::from_str::<Vec<Hold>>(json))]
        holds: std::vec::Vec<Hold>,
    },
    /// Test that a backup pod can use the bucket.
    Test {
        #[command(flatten)]
        of: MemberOptions,
        #[arg(long)]
        bucket: Address,
        /// Also check that data encrypted to these recipients can be decrypted
        #[arg(long)]
        encrypt_to: Vec<String>,
        /// Also request a snapshot from a member. Older images reject this flag instead of skipping that check
        #[arg(long)]
        ask_members: bool,
        /// Seconds to wait before the first connection. Older images reject this flag
        #[arg(long, default_value_t = 0)]
        delay: u64,
        /// The CronJob has holds. Older images reject this flag, as they reject the CronJob's
        #[arg(long)]
        holds: bool,
    },
    /// Record in the bucket which data the user chose.
    Record {
        #[command(flatten)]
        of: MemberOptions,
        #[arg(long)]
        bucket: Address,
        #[arg(long, value_parser = |json: &str| serde_json::from_str::<Choice>(json))]
        choice: Choice,
    },
    /// Read the bucket on behalf of the process that created this pod.
    Relay {
        #[arg(long)]
        bucket: Address,
        /// The SHA-256 of the token that the client must present
        #[arg(long)]
        hash: String,
    },
    /// Copy every change to the bucket.
    Stream(Stream),
}

impl Scheduled {
    /// Returns the bucket that must be reachable before this command starts. `Stream` handles outages itself.
    pub fn bucket(&self) -> Option<&Address> {
        match self {
            Scheduled::Save { .. } | Scheduled::Stream(_) => None,
            Scheduled::Fetch { from: bucket, .. }
            | Scheduled::Forward { to: bucket, .. }
            | Scheduled::Store { bucket, .. }
            | Scheduled::Test { bucket, .. }
            | Scheduled::Record { bucket, .. }
            | Scheduled::Relay { bucket, .. } => Some(bucket),
        }
    }
}

#[derive(Debug, Args)]
pub struct Stream {
    #[command(flatten)]
    pub of: MemberOptions,
    /// The DNS name that resolves to all members
    #[arg(long)]
    pub service: Option<String>,
    #[arg(long)]
    pub bucket: Address,
    #[command(flatten)]
    pub storing: StorageOptions,
    /// The folder that buffers change log segments until they are uploaded
    #[arg(long, default_value = SHARED)]
    pub folder: PathBuf,
    /// The port for /metrics and /readyz
    #[arg(long, default_value_t = PORT)]
    pub port: u16,
}

/// How new snapshots are stored.
#[derive(Debug, Args)]
pub struct StorageOptions {
    #[arg(long)]
    encrypt_to: Vec<String>,
    #[arg(long)]
    compress: bool,
}

impl StorageOptions {
    pub fn encoding(&self) -> Encoding<'_> {
        Encoding { compress: self.compress, encrypt_to: &self.encrypt_to }
    }
}

/// The stack and the members to connect to.
#[derive(Debug, Args)]
pub struct MemberOptions {
    #[arg(long)]
    pub namespace: String,
    #[arg(long)]
    pub stack: String,
    #[arg(long)]
    pub endpoint: Vec<Uri>,
    /// The folder with the operator's certificate
    #[arg(long)]
    pub certificate: Option<PathBuf>,
    /// Report progress and the result to the process that created the pod
    #[arg(long)]
    pub report: bool,
}
