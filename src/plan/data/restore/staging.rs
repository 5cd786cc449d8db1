//! Whether the snapshot comes into the cluster before the members stop, what can keep it out, and how
//! long they are stopped.

use crate::{
    desired::{DISK, holder_claim, restorer, with_disk},
    plan::{
        Blocked, Code, Intent,
        model::{admission_help, given::Given},
        objects::snapshot_pods::{size, staged_pod},
    },
    value::{
        object::{Object, ObjectKey},
        quantity::Quantity,
    },
    world::observed::{Proposal, journal::Source},
};

/// How long one pod takes to stop, and two to start.
const RESTARTING: u64 = 8;
/// How many bytes a second etcdutl restores and etcd then reads, on a disk that moves 125 MB/s.
const RATE: u64 = 50 << 20;

/// How a snapshot gets to the first member.
#[derive(Clone, Debug, Default)]
pub struct Delivery {
    /// The pod that takes it while the members run; `None` if they stop first.
    pub staged: Option<Object>,
    /// Its size; 0 if that is not known.
    pub bytes: u64,
}

impl Delivery {
    /// Without a quorum nobody is served, so nothing is gained by waiting.
    pub fn of(given: Given<'_>, intent: &Intent) -> Self {
        let Given { desired, observed, roster, .. } = given;
        let serves = roster.has_quorum() || roster.serves_unseen();
        let is_snapshot = given.restore.is_some_and(|one| matches!(one.source, Source::Snapshot { .. }));
        let staged = staged_pod(desired, &observed.live, intent).filter(|_| serves && is_snapshot);
        Delivery { staged, bytes: size(intent) }
    }

    /// For how long the cluster is unavailable, in words; `None` if that cannot be said.
    pub fn downtime(&self) -> Option<String> {
        let time = match (self.bytes > 0).then_some(RESTARTING + self.bytes / RATE)? {
            seconds @ ..=90 => format!("{} s", seconds.next_multiple_of(5)),
            seconds => format!("{} min", seconds.div_ceil(60)),
        };
        let sending = if self.staged.is_some() { "" } else { ", plus the time to send the snapshot" };
        Some(format!("about {time}{sending}"))
    }

    /// Warns if nothing reads all of the snapshot before members stop.
    pub fn unverified(&self, given: Given<'_>) -> Option<String> {
        let Source::Snapshot { path, .. } = &given.restore?.source else { return None };
        (self.staged.is_none() && path.contains("://") && given.roster.has_answers()).then(|| {
            format!("the snapshot is only read and verified after the members have stopped: to be sure of it, first run `drill FILE {path}`")
        })
    }

    /// Why the API server would not let the snapshot in.
    pub fn refused(&self, given: Given<'_>) -> Option<Blocked> {
        let rejection = |key: &ObjectKey| match given.observed.proposals.get(key)? {
            Proposal::Rejected { message, .. } => Some((key.clone(), message.as_str())),
            _ => None,
        };
        let staged = self.staged.clone().map(|pod| with_disk(pod, self.bytes));
        let beside = staged.iter().cloned().chain(staged.as_ref().and_then(holder_claim));
        if let Some((key, message)) = beside.into_iter().find_map(|object| rejection(&object.key)) {
            let refused = admission_help::refused(&key, message);
            let help = match admission_help::is_about_room(message) {
                true => format!("{}. {STOP_FIRST}", self.room(message)),
                false => return Some(refused),
            };
            return Some(Blocked { help: Some(help), ..refused });
        }
        let (key, message) = rejection(&restorer(&given.desired.names))?;
        let is_disk = message.contains(DISK);
        // The members free their share of a quota first.
        let frees = !is_disk || given.desired.stack.resources.requests.contains_key(DISK);
        if admission_help::is_quota_exceeded(message) && frees {
            return None;
        }
        let refused = admission_help::refused(&key, message);
        Some(if is_disk {
            Blocked::because(Code::PodRefused, refused.reason, self.room(message))
        } else {
            refused
        })
    }

    fn room(&self, message: &str) -> String {
        let what = if admission_help::is_quota_exceeded(message) { "quota" } else { "LimitRange" };
        match message.contains("storage") && self.bytes > 0 {
            true => format!(
                "ask for a {what} that allows this much disk: the snapshot has {}",
                Quantity::in_mebibytes(self.bytes)
            ),
            false => format!("ask for a {what} that allows this pod beside the members"),
        }
    }
}

const STOP_FIRST: &str = "Or add `--stop-first`, which needs half the disk and takes the members' place, but \
                          keeps the cluster down while the snapshot is sent";
