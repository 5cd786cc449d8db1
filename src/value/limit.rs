//! How much of each kind of input the tool reads.
//!
//! Every limit is far above the real sizes: it is there so that a wrong file or a broken server
//! gives an error instead of using up the memory. `input` does the reading, and
//! `docs/commands.md` and `.github/internals/limits.md` list the limits.

use std::{fmt, io};

use thiserror::Error;

const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;

/// The most that is read of one kind of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit {
    /// What is limited, with its article.
    pub what: &'static str,
    /// How many units of it are accepted.
    pub most: u64,
    /// What is counted, in the plural; bytes if `None`.
    pub unit: Option<&'static str>,
}

macro_rules! limits {
    ($($(#[$why:meta])* $name:ident = $most:expr, $unit:expr, $what:literal;)*) => {
        $($(#[$why])* pub const $name: Limit = Limit { what: $what, most: $most, unit: $unit };)*

        /// Every limit.
        pub const ALL: &[Limit] = &[$($name),*];
    };
}

limits! {
    /// The journal holds its text, in a ConfigMap of 1 MiB. The other 32 KiB are for the history.
    STACK_FILE = 992 * KIB, None, "a stack file";
    /// It can hold the largest annotations several times for each object.
    SAVED_PLAN = 256 * MIB, None, "a saved plan";
    /// Four times the largest database that etcd recommends.
    UNPACKED = 32 * 1024 * MIB, None, "a snapshot in gzip or zip";
    /// Like a saved plan.
    RECORDING = 256 * MIB, None, "a recording";
    /// Helm keeps a whole release, compressed, in a Secret of 1 MiB.
    VALUES = 16 * MIB, None, "the values of a chart";
    /// The same release with its chart and its manifest.
    HELM_RELEASE = 256 * MIB, None, "a revision of a Helm release";
    /// An apply prints a few lines for each step.
    EVENTS = 64 * MIB, None, "the events of an apply";
    /// GitHub sends no event of more than 25 MB.
    CI_EVENT = 64 * MIB, None, "the event of a CI job";
    /// A cluster with its certificates takes about 6 KiB.
    KUBECONFIG = 64 * MIB, None, "a kubeconfig";
    /// All public authorities together take about 250 KiB.
    CREDENTIAL = 16 * MIB, None, "a certificate, key or token file";
    /// A token, or a certificate with its key.
    PLUGIN_OUTPUT = 16 * MIB, None, "the output of a credential plugin";
    /// Its settings, or three tokens.
    OIDC_REPLY = MIB, None, "a reply from an OIDC provider";
    /// A few lines of JSON.
    PROOF = MIB, None, "the proof of a snapshot";
    /// The name of the host, an id, or a line about a process.
    SYSTEM_FILE = 16 * MIB, None, "a file in /proc";
    /// The paths that a branch changes, or one stack file.
    GIT_OUTPUT = 64 * MIB, None, "the output of Git";
    /// `yes`, or the name of a stack.
    ANSWER = 4 * KIB, None, "an answer to a question";
    /// A list of 5,000 nodes, the most that Kubernetes supports, at 100 KiB each, from a server that
    /// does not page.
    KUBERNETES_REPLY = 512 * MIB, None, "a reply from Kubernetes";
    /// At 500 objects each. Kubernetes supports 150,000 pods.
    KUBERNETES_LIST = 1000, Some("pages"), "a list from Kubernetes";
    /// The tool's scripts print little.
    COMMAND_OUTPUT = 16 * MIB, None, "the output of a command in a pod";
    /// The default of tonic, which enforces it. A snapshot comes in messages of 32 KiB, and
    /// the metrics take 200 KiB.
    ETCD_REPLY = 4 * MIB, None, "a message from etcd";
    /// A watch gets all changes of a revision at once. Deleting 100,000 keys takes 6 MiB.
    ETCD_KEYS = 64 * MIB, None, "a message with keys from etcd";
    /// A page has 100 comments, and one on GitLab can have 1 MB.
    FORGE_REPLY = 128 * MIB, None, "a reply from GitHub or GitLab";
    /// At 100 entries each. GitLab allows 5,000 comments on a merge request.
    FORGE_LIST = 500, Some("pages"), "a list from GitHub or GitLab";
    /// A page of a listing has 1,000 names of at most 1 KiB. Snapshots are streamed instead.
    BUCKET_REPLY = 16 * MIB, None, "a reply from a bucket";
    /// A watch that catches up gets a thousand revisions at once, which may be all the keys that were put back.
    ETCD_HISTORY = 512 * MIB, None, "a message with past changes from etcd";
    /// Unpacked. A segment is closed at 8 MiB, but a revision is never split.
    SEGMENT = 160 * MIB, None, "a segment of the change log";
    /// A record is one change, which came in such a message.
    SEGMENT_RECORD = 64 * MIB, None, "a record in a segment";
    /// They are in memory while they are put back.
    OLD_KEYS = 256 * MIB, None, "the keys and values under a prefix";
    /// Hourly snapshots with their proofs take 57 years to get there.
    BUCKET_LIST = 1_000_000, Some("objects"), "a listing of a bucket";
}

impl Limit {
    /// Accepts this many units.
    ///
    /// # Errors
    ///
    /// If they are too many.
    pub fn admit(self, amount: u64) -> Result<(), Exceeded> {
        if amount > self.most { Err(Exceeded(self)) } else { Ok(()) }
    }
}

/// The number with its unit: `16 MiB`.
impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.most, self.unit) {
            (most, Some(unit)) => write!(f, "{most} {unit}"),
            (most, None) if most % MIB == 0 => write!(f, "{} MiB", most / MIB),
            (most, None) if most % KIB == 0 => write!(f, "{} KiB", most / KIB),
            (most, None) => write!(f, "{most} bytes"),
        }
    }
}

/// There is more input than its limit allows. The caller says which input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("it exceeds the limit of {} for {}", .0, .0.what)]
pub struct Exceeded(pub Limit);

impl From<Exceeded> for io::Error {
    fn from(exceeded: Exceeded) -> Self {
        io::Error::new(io::ErrorKind::FileTooLarge, exceeded)
    }
}
