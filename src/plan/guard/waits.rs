//! For how long each proof has held. This is only kept in memory, so a guard that restarts waits again.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    GuardContext,
    proofs::{Concern, Need},
};
use crate::{value::member::Id, world::roster::Known};

/// For how long the exit of etcd in a new pod justifies deleting its claim.
const FRESH: SignedDuration = SignedDuration::from_mins(1);

/// How long a new pod may take to start etcd. Attaching a volume to another node takes minutes.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(15);

/// What a guard remembers from one observation to the next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Waits {
    since: BTreeMap<String, Timestamp>,
    /// For each member that is down, the pod in which its volume first looked lost.
    first_pods: BTreeMap<Id, String>,
    /// For each such member whose wait is over, the pod that is recreated to try the volume once more.
    retries: BTreeMap<Id, Retry>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Retry {
    old_pod: String,
    asked_at: Timestamp,
    /// When a later pod was first seen to fail too.
    failed_at: Option<Timestamp>,
}

impl Waits {
    /// When the wait for this key ends. The wait begins with the first call.
    pub(super) fn until(&mut self, key: &str, wait: SignedDuration, now: Timestamp) -> Timestamp {
        let since = *self.since.entry(key.to_owned()).or_insert(now);
        since.saturating_add(wait).unwrap_or(Timestamp::MAX)
    }

    /// Whether a member's volume looked lost in an earlier pod than this one too.
    pub(super) fn is_second_pod(&mut self, member: Id, uid: &str) -> bool {
        self.first_pods.entry(member).or_insert_with(|| uid.to_owned()) != uid
    }

    /// Notes that the wait is over for a member, while it has this pod.
    pub(super) fn retry(&mut self, member: Id, uid: &str, now: Timestamp) {
        self.retries.insert(member, Retry { old_pod: uid.to_owned(), asked_at: now, failed_at: None });
    }

    /// Whether this pod, in which the volume looks lost, came after the wait and has only just shown that.
    /// Any other exit may be minutes old, because the kubelet waits longer and longer between starts.
    pub(super) fn is_fresh(&mut self, member: Id, uid: &str, now: Timestamp) -> bool {
        let Some(retry) = self.retries.get_mut(&member).filter(|retry| retry.old_pod != uid) else {
            return false;
        };
        let failed_at = *retry.failed_at.get_or_insert(now);
        now.duration_since(failed_at) < FRESH && now.duration_since(retry.asked_at) < STARTS_WITHIN
    }

    /// Forgets what no longer holds. A pod that keeps crashing has no last words while it tries again, so
    /// what it has proven holds for as long as its member is down.
    pub(super) fn keep_only(&mut self, context: GuardContext<'_>, needs: &[Need], concerns: &[Concern]) {
        let is_down = |known: &&Known<'_>| known.listed.is_some() && known.answer().is_none();
        let down: Vec<&Known<'_>> = context.roster.members().filter(is_down).collect();
        let is_still_down = |member: &Id| down.iter().any(|known| known.id() == Some(*member));
        self.first_pods.retain(|member, _| is_still_down(member));
        self.retries.retain(|member, _| is_still_down(member));
        let crashing = down.iter().filter_map(|known| Some(Need::key_of_lost_volume(&known.pod?.uid)));
        let concerns = concerns.iter().map(|concern| concern.key.clone());
        let held: Vec<String> = needs.iter().map(Need::key).chain(concerns).chain(crashing).collect();
        self.since.retain(|key, _| held.contains(key));
    }
}
