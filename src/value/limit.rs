//! Size limits for each kind of input that the tool reads.
//!
//! The limits are far above realistic sizes. They exist so that a wrong file or a broken server causes an error instead
//! of exhausting memory. The `input` module enforces them, and `docs/commands.md` and `.github/internals/limits.md`
//! list them.

pub mod yaml;

use std::{fmt, io};

use thiserror::Error;

const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;

/// The maximum size of one kind of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The name of the input in messages, such as "a stack file".
    pub what: &'static str,
    /// The largest accepted amount, measured in `unit`.
    pub most: u64,
    /// The unit as a plural noun, or `None` for bytes.
    pub unit: Option<&'static str>,
}

macro_rules! limits {
    ($($(#[$why:meta])* $name:ident = $most:expr, $unit:expr, $what:literal;)*) => {
        $($(#[$why])* pub const $name: Limit = Limit { what: $what, most: $most, unit: $unit };)*

        /// Every limit.
        #[cfg(test)]
        const ALL: &[Limit] = &[$($name),*];
    };
}

limits! {
    /// The journal stores the stack file in a ConfigMap, which holds 1 MiB. This leaves 32 KiB for the history.
    STACK_FILE = 992 * KIB, None, "a stack file";
    /// A saved plan can contain several copies of each object's annotations, which may be large.
    SAVED_PLAN = 256 * MIB, None, "a saved plan";
    /// Four times the largest database that etcd recommends.
    UNPACKED = 32 * 1024 * MIB, None, "a snapshot in gzip, zstd or zip";
    /// A recording has the same limit as a saved plan.
    RECORDING = 256 * MIB, None, "a recording";
    /// Helm keeps a whole release, compressed, in a Secret of 1 MiB.
    VALUES = 16 * MIB, None, "the values of a chart";
    /// `kustomize build` prints a few thousand documents for a large cluster.
    YAML_DOCUMENTS = 10_000, Some("documents"), "a YAML file";
    /// Ordinary values reach `VALUES` first. An alias counts as a copy of what it refers to.
    YAML_NODES = 4_000_000, Some("keys and values"), "a YAML file";
    /// The parser is recursive, so this limit protects the stack.
    YAML_DEPTH = 64, Some("levels of nesting"), "a YAML file";
    /// Aliases can repeat a long string many times.
    YAML_TEXT = 64 * MIB, None, "a YAML file with its aliases expanded";
    /// A decompressed Helm release also includes the chart and the rendered manifest.
    HELM_RELEASE = 256 * MIB, None, "a revision of a Helm release";
    /// An apply prints a few lines for each step.
    EVENTS = 64 * MIB, None, "the events of an apply";
    /// GitHub sends no event of more than 25 MB.
    CI_EVENT = 64 * MIB, None, "the event of a CI job";
    /// Each cluster in a kubeconfig takes about 6 KiB, including its certificates.
    KUBECONFIG = 64 * MIB, None, "a kubeconfig";
    /// A bundle of all public CAs takes about 250 KiB.
    CREDENTIAL = 16 * MIB, None, "a certificate, key or token file";
    /// A credential plugin prints a token, or a certificate and its key.
    PLUGIN_OUTPUT = 16 * MIB, None, "the output of a credential plugin";
    /// An OIDC provider returns its discovery document, or up to three tokens.
    OIDC_REPLY = MIB, None, "a reply from an OIDC provider";
    /// A snapshot's proof file is a few lines of JSON.
    PROOF = MIB, None, "the proof of a snapshot";
    /// We only read the host name, the boot ID, a process's status line and the mount table.
    SYSTEM_FILE = 16 * MIB, None, "a file in /proc";
    /// Git prints the paths that a branch changes, or one stack file.
    GIT_OUTPUT = 64 * MIB, None, "the output of Git";
    /// The user types `yes` or the name of a stack.
    ANSWER = 4 * KIB, None, "an answer to a question";
    /// Allows for an unpaginated list of 5,000 nodes, the most that Kubernetes supports, at 100 KiB each.
    KUBERNETES_REPLY = 512 * MIB, None, "a reply from Kubernetes";
    /// A page has 500 objects, and Kubernetes supports up to 150,000 pods.
    KUBERNETES_LIST = 1000, Some("pages"), "a list from Kubernetes";
    /// The tool's scripts print little.
    COMMAND_OUTPUT = 16 * MIB, None, "the output of a command in a pod";
    /// This is tonic's default limit, and tonic enforces it. Snapshots arrive in 32 KiB messages, and the metrics take
    /// 200 KiB.
    ETCD_REPLY = 4 * MIB, None, "a message from etcd";
    /// A watch gets all changes of a revision at once. Deleting 100,000 keys takes 6 MiB.
    ETCD_KEYS = 64 * MIB, None, "a message with keys from etcd";
    /// A page has 100 comments, and a GitLab comment can be as large as 1 MB.
    FORGE_REPLY = 128 * MIB, None, "a reply from GitHub or GitLab";
    /// A page has 100 entries, and GitLab allows 5,000 comments on a merge request.
    FORGE_LIST = 500, Some("pages"), "a list from GitHub or GitLab";
    /// A page of a listing has 1,000 names of at most 1 KiB. Snapshots are streamed instead.
    BUCKET_REPLY = 16 * MIB, None, "a reply from a bucket";
    /// A watch that is catching up receives up to 1,000 revisions per message. One message can therefore hold all the
    /// writes made by restoring keys.
    ETCD_HISTORY = 512 * MIB, None, "a message with past changes from etcd";
    /// The uncompressed size. A segment is closed at 8 MiB, but can grow larger because a revision is never split.
    SEGMENT = 160 * MIB, None, "a segment of the change log";
    /// A record holds one change from a watch message, so this matches `ETCD_KEYS`.
    SEGMENT_RECORD = 64 * MIB, None, "a record in a segment";
    /// The keys and values are held in memory while they are restored.
    OLD_KEYS = 256 * MIB, None, "the keys and values under a prefix";
    /// Hourly snapshots and their proof files would take 57 years to reach this limit.
    BUCKET_LIST = 1_000_000, Some("objects"), "a listing of a bucket";
}

impl Limit {
    /// Checks that `amount` is within the limit.
    ///
    /// # Errors
    ///
    /// Returns `Exceeded` if `amount` is too large.
    pub fn admit(self, amount: u64) -> Result<(), Exceeded> {
        if amount > self.most { Err(Exceeded(self)) } else { Ok(()) }
    }
}

/// Formats the limit with its unit, such as `16 MiB`.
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

/// The error for an input that exceeds its limit. The caller adds the name of the file or server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("it exceeds the limit of {} for {}", .0, .0.what)]
pub struct Exceeded(pub Limit);

impl From<Exceeded> for io::Error {
    fn from(exceeded: Exceeded) -> Self {
        io::Error::new(io::ErrorKind::FileTooLarge, exceeded)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documentation_lists_every_input_size_limit() {
        let manual =
            [include_str!("../../docs/commands.md"), include_str!("../../.github/internals/limits.md")]
                .concat();
        for limit in ALL {
            let row = format!("| {} | {limit} |", limit.what);
            assert!(manual.contains(&row), "no table of limits has {row}");
        }
    }
}
