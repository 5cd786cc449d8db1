//! Arguments of the backup commands.

use std::{path::PathBuf, time::Duration};

use clap::{Args, Parser};
use http::Uri;

use super::{applying::duration, intents::prefix};
use crate::{
    backup::asked::Data,
    desired::{SHARED, guard::PORT},
    stack::Address,
    value::{key::Key, point::Point, snapshot_name::Encoding},
    world::observed::ancestry::Choice,
};

#[derive(Debug, Args)]
pub struct Backup {
    /// The stack file
    #[arg(default_value = "stack.toml", value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub folder: Folder,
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
    /// The snapshot: a file, an s3://, gs://, az:// or pvc:// address, or a point as for --restore; defaults to the
    /// newest snapshot
    #[arg(value_name = "SNAPSHOT|@POINT")]
    pub snapshot: Option<Data>,
    /// Accept a database without the checksum that a snapshot ends with
    #[arg(long, requires = "snapshot")]
    pub skip_hash_check: bool,
    #[command(flatten)]
    pub folder: Folder,
    #[command(flatten)]
    pub how: DrillOptions,
}

#[derive(Debug, Args)]
pub struct Backups {
    /// The stack file
    #[arg(default_value = "stack.toml", value_name = "FILE")]
    pub file: PathBuf,
    #[command(flatten)]
    pub folder: Folder,
    /// Exit with 2 unless a proven backup is newer than this, such as 26h
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub max_age: Option<Duration>,
    /// List only what the continuous backup covers
    #[arg(long, conflicts_with_all = ["max_age", "snapshot_dir"])]
    pub timelines: bool,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub struct Changes {
    /// The stack file
    #[arg(default_value = "stack.toml", value_name = "FILE")]
    pub file: PathBuf,
    /// Only keys with this prefix; write \xNN for any byte, and \\ for a backslash
    #[arg(long, value_name = "PREFIX", allow_hyphen_values = true, value_parser = prefix)]
    pub prefix: Option<Key>,
    /// Only keys that were deleted, or whose lease ended
    #[arg(long)]
    pub deleted: bool,
    /// Begin after this revision; with a continuous backup, also after a time such as 2026-12-29T14:03:10Z
    #[arg(long, value_name = "POINT", value_parser = |typed: &str| typed.trim_start_matches('@').parse::<Point>())]
    pub since: Option<Point>,
    /// How many of the newest revisions to show
    #[arg(long, default_value_t = 50, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub limit: u32,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

/// Where snapshots are.
#[derive(Debug, Default, Args)]
pub struct Folder {
    /// Use the snapshots in this folder, not those in the stack file's bucket
    ///
    /// Without this flag or a bucket, the folder is ESTACK_SNAPSHOT_DIR, or else
    /// etcdctl-stack/snapshots in XDG_STATE_HOME or ~/.local/state.
    #[arg(long, value_name = "DIR")]
    pub snapshot_dir: Option<PathBuf>,
}

/// How a snapshot is proven.
#[derive(Debug, Args)]
pub struct DrillOptions {
    /// How long to wait for a pod, such as 90s, 10m or 1h; a transfer can take any time
    #[arg(long, env = "ESTACK_STEP_TIMEOUT", default_value = "10m", value_name = "TIME", value_parser = duration)]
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

/// What the pods that move snapshots start this program with.
#[derive(Debug, Parser)]
pub enum Scheduled {
    /// Save a snapshot of a healthy member.
    Save {
        #[command(flatten)]
        of: OfMembers,
        /// Ask the first one, although it has no quorum
        #[arg(long)]
        no_quorum: bool,
    },
    /// Read a snapshot from a bucket, for the containers that restore it.
    Fetch {
        #[arg(long)]
        from: Address,
        #[arg(long)]
        sha256: String,
        /// Build this revision from it and the change log; the SHA-256 then stands for all of that
        #[arg(long)]
        revision: Option<i64>,
        /// The snapshot is compressed. An earlier image refuses this flag, instead of calling the snapshot damaged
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
    /// Compare the copy, and store the snapshot.
    Store {
        #[command(flatten)]
        of: OfMembers,
        #[arg(long)]
        bucket: Address,
        #[command(flatten)]
        storing: StorageOptions,
        #[arg(long)]
        keep: Option<usize>,
        /// An earlier image refuses this flag, instead of deleting the daily snapshots
        #[arg(long)]
        keep_daily: Option<usize>,
        /// There is no copy to compare
        #[arg(long)]
        no_drill: bool,
        /// Prove the change log, and keep this many seconds of it
        #[arg(long)]
        continuous: Option<u32>,
    },
    /// Try out the way of a backup.
    Test {
        #[command(flatten)]
        of: OfMembers,
        #[arg(long)]
        bucket: Address,
        /// Also check that what is encrypted to these can be read
        #[arg(long)]
        encrypt_to: Vec<String>,
        /// Also ask a member for a snapshot. An earlier image refuses this flag, instead of passing half a test
        #[arg(long)]
        ask_members: bool,
        /// Seconds to wait before the first connection. An earlier image refuses this flag too
        #[arg(long, default_value_t = 0)]
        delay: u64,
    },
    /// Record which data a person has chosen.
    Record {
        #[command(flatten)]
        of: OfMembers,
        #[arg(long)]
        bucket: Address,
        #[arg(long, value_parser = |json: &str| serde_json::from_str::<Choice>(json))]
        choice: Choice,
    },
    /// Read the bucket for the tool that has created this pod.
    Relay {
        #[arg(long)]
        bucket: Address,
        /// The SHA-256 of that tool's token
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
    pub of: OfMembers,
    /// The name that has the addresses of all members
    #[arg(long)]
    pub service: Option<String>,
    #[arg(long)]
    pub bucket: Address,
    #[command(flatten)]
    pub storing: StorageOptions,
    /// Where segments wait
    #[arg(long, default_value = SHARED)]
    pub folder: PathBuf,
    /// For /metrics and /readyz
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

/// Which members, and of which stack.
#[derive(Debug, Args)]
pub struct OfMembers {
    #[arg(long)]
    pub namespace: String,
    #[arg(long)]
    pub stack: String,
    #[arg(long)]
    pub endpoint: Vec<Uri>,
    /// The folder with the operator's certificate
    #[arg(long)]
    pub certificate: Option<PathBuf>,
    /// Tell whoever created the pod about progress and the result
    #[arg(long)]
    pub report: bool,
}
