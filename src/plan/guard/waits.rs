//! Tracks how long each fault has lasted. This state is only kept in memory, so the waits start over when the guard
//! restarts.
//!
//! This module also remembers the pods in which a volume appeared to be lost. A failed mount looks like an empty
//! volume, so a failure in one pod does not justify deleting the PVC. Pods are identified by their UIDs.
//!
//! For example, etcd exits on an empty volume in pod A at 10:00, and the guard recreates the pod. etcd exits in pod
//! B too at 10:01, and a wait of five minutes begins. At 10:06 that exit may be minutes old, so the guard recreates
//! the pod once more: the *retry*. When etcd is seen to exit in pod C, the proof is *fresh* for one minute, and
//! only a fresh proof lets the guard delete the PVC.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{
    GuardContext,
    proofs::{Concern, NeededRepair},
};
use crate::{value::member::Id, world::roster::MemberFacts};

/// After etcd exits in a new pod, the exit justifies deleting the PVC for this long.
const PROOF_MAX_AGE: SignedDuration = SignedDuration::from_mins(1);

/// How long a new pod may take to start etcd. Attaching a volume to another node takes minutes.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(15);

/// What a guard remembers from one observation to the next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Waits {
    /// When each needed repair or concern was first seen, by its key.
    since: BTreeMap<String, Timestamp>,
    /// For each member that is down, the pod in which its volume first looked lost.
    first_pods: BTreeMap<Id, String>,
    /// For each member that is down and whose wait is over, the latest retry in a new pod.
    retries: BTreeMap<Id, Retry>,
}

/// The recreation of a member's pod after the wait, to try the volume once more.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Retry {
    /// The UID of the pod that is recreated.
    old_pod: String,
    /// When the guard decided to recreate that pod.
    asked_at: Timestamp,
    /// When a later pod was first seen to fail too; `None` until then.
    failed_at: Option<Timestamp>,
}

impl Waits {
    /// Returns the time at which the wait for `key` expires. The first call for a key starts the wait.
    pub(super) fn wait_deadline(&mut self, key: &str, wait: SignedDuration, now: Timestamp) -> Timestamp {
        let since = *self.since.entry(key.to_owned()).or_insert(now);
        since.saturating_add(wait).unwrap_or(Timestamp::MAX)
    }

    /// Returns true if the member's volume also appeared to be lost in an earlier pod than the pod `uid`. The first
    /// call for a member stores `uid` and returns false.
    pub(super) fn was_lost_in_earlier_pod(&mut self, member: Id, uid: &str) -> bool {
        self.first_pods.entry(member).or_insert_with(|| uid.to_owned()) != uid
    }

    /// Records that the member's wait is over, and that the guard will recreate the pod `uid`.
    pub(super) fn record_retry(&mut self, member: Id, uid: &str, now: Timestamp) {
        self.retries.insert(member, Retry { old_pod: uid.to_owned(), asked_at: now, failed_at: None });
    }

    /// Returns true if the pod `uid` was created after the wait and has only just failed. Any other exit may be
    /// minutes old, because of the kubelet's restart backoff.
    pub(super) fn is_proof_fresh(&mut self, member: Id, uid: &str, now: Timestamp) -> bool {
        let Some(retry) = self.retries.get_mut(&member).filter(|retry| retry.old_pod != uid) else {
            return false;
        };
        let failed_at = *retry.failed_at.get_or_insert(now);
        now.duration_since(failed_at) < PROOF_MAX_AGE && now.duration_since(retry.asked_at) < STARTS_WITHIN
    }

    /// Drops the waits of faults that have cleared, so that a recurring fault starts a new wait. Also forgets the
    /// pods of members that are no longer down.
    ///
    /// The wait for a lost volume is kept while the member is down in the same pod. Each time a crash-looping container
    /// restarts, its status briefly shows no exit. That gap must not reset the wait.
    pub(super) fn forget_cleared_faults(
        &mut self,
        context: GuardContext<'_>,
        needed_repairs: &[NeededRepair],
        concerns: &[Concern],
    ) {
        let is_down = |member: &&MemberFacts<'_>| member.listed.is_some() && member.response().is_none();
        let down: Vec<&MemberFacts<'_>> = context.roster.members().filter(is_down).collect();
        let is_still_down = |member: &Id| down.iter().any(|facts| facts.id() == Some(*member));
        self.first_pods.retain(|member, _| is_still_down(member));
        self.retries.retain(|member, _| is_still_down(member));
        let crashing =
            down.iter().filter_map(|member| Some(NeededRepair::key_of_lost_volume(&member.pod?.uid)));
        let concerns = concerns.iter().map(|concern| concern.key.clone());
        let held: Vec<String> =
            needed_repairs.iter().map(NeededRepair::key).chain(concerns).chain(crashing).collect();
        self.since.retain(|key, _| held.contains(key));
    }
}
