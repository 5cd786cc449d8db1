//! The state of a stack's guard. Counters and circuit breakers are stored in the journal, and a pause is stored
//! on the lock.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

pub use crate::value::repair::Proofs;
use crate::value::repair::Repair;

/// The user name in a guard's identity, before the `@`.
pub(crate) const GUARD_USER: &str = "etcdctl-stack-guard";

/// The longest window of any rate limit on repairs.
pub(crate) const DAY: SignedDuration = SignedDuration::from_hours(24);

/// After this many failures in a row, a repair stops or slows down.
pub(crate) const CONSECUTIVE_FAILURE_LIMIT: u32 = 2;

/// Whether a holder of the lock is a guard.
pub fn is_guard(identity: &str) -> bool {
    identity.split_once('@').is_some_and(|(user, _)| user == GUARD_USER)
}

/// The state behind the guard's rate limits, and the cluster size that it maintains.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GuardRecord {
    /// The size that was chosen among `guard.sizes`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub size: Option<u8>,
    /// The latest repair, and the repairs that started in the 24 hours before it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counted: Vec<Counted>,
    /// The repairs whose last run failed.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub failures: BTreeMap<Repair, Failures>,
    /// The repairs that are suspended until a user resumes them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub breakers: BTreeMap<Repair, Breaker>,
}

/// A repair that counts against a rate limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Counted {
    /// The kind of repair.
    pub repair: Repair,
    /// When the repair started.
    pub at: Timestamp,
    /// The member or Secret that was repaired. Empty for the whole cluster.
    pub subject: String,
    /// The identity of that member or Secret when the repair started. A retry on the same identity is not counted
    /// again.
    pub identity: String,
}

/// The consecutive failed runs of one kind of repair.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Failures {
    /// The number of failures since the last success.
    pub count: u32,
    /// When the last run failed.
    pub at: Timestamp,
}

/// An open circuit breaker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Breaker {
    /// When the breaker opened.
    pub at: Timestamp,
    /// Why the breaker opened.
    pub reason: String,
}

/// A period in which the guard makes no repairs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pause {
    /// When the pause expires.
    pub until: Timestamp,
    /// Who requested the pause.
    pub by: String,
}

/// Whether the guard has permission to list the cluster-scoped resources that it checks before replacing a
/// member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ClusterView {
    /// The permissions were not checked, or no repair needs them.
    #[default]
    NotAsked,
    /// The guard has the permissions.
    Granted,
    /// The guard lacks permission to list these resources.
    Lacks(Vec<String>),
    /// The check failed with this error message.
    Unknown(String),
}

/// The HTTP path at which the guard serves its obstacles as JSON.
pub(crate) const OBSTACLES_PATH: &str = "/obstacles";

/// The HTTP path at which the guard serves the newest journal format that it understands.
pub(crate) const JOURNAL_FORMAT_PATH: &str = "/journal-format";

/// A problem that blocks the guard. The guard has to report such problems itself, because it has different permissions
/// from the user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Obstacle {
    /// A description of the problem, with the fix if one is known.
    pub text: String,
    /// Whether the guard lacks access to something. Such a problem does not resolve itself and is not visible
    /// elsewhere.
    pub is_of_access: bool,
    /// The members that the guard cannot reach, if that is the problem. Earlier releases omit this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreached: Vec<Unreached>,
}

/// A member that does not respond to the guard, although its pod is running.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Unreached {
    /// The member's name.
    pub member: String,
    /// The address that the guard dialed.
    pub address: std::net::SocketAddr,
    /// The resulting error message.
    pub error: String,
}

impl GuardRecord {
    /// Whether there is nothing to record.
    pub fn is_empty(&self) -> bool {
        *self == GuardRecord::default()
    }

    /// Returns the repairs that started within the given duration before `now`.
    pub(crate) fn repairs_within(
        &self,
        window: SignedDuration,
        now: Timestamp,
    ) -> impl Iterator<Item = &Counted> {
        self.counted.iter().filter(move |counted| now.duration_since(counted.at) < window)
    }

    /// Records a failed run. Repeated failures open the repair's circuit breaker, if it has one.
    pub(crate) fn record_failure(&mut self, repair: Repair, reason: &str, now: Timestamp) {
        let count = self.failures.get(&repair).map_or(0, |earlier| earlier.count).saturating_add(1);
        self.failures.insert(repair, Failures { count, at: now });
        if count >= CONSECUTIVE_FAILURE_LIMIT && repair.has_breaker() {
            let reason = format!("it failed {count} times in a row: {reason}");
            self.breakers.insert(repair, Breaker { at: now, reason });
        }
    }

    /// Closes all circuit breakers and returns their repairs. Also resets the rate limits of those repairs. If several
    /// kinds of repair share a limit, all of their counts are cleared.
    pub fn close_breakers(&mut self) -> Vec<Repair> {
        let closed: Vec<Repair> = std::mem::take(&mut self.breakers).into_keys().collect();
        let share_limit = |repair: Repair, other: Repair| {
            repair == other
                || repair.defragments() && other.defragments()
                || repair.deletes_pvcs(false) && other.deletes_pvcs(false)
        };
        self.counted.retain(|counted| !closed.iter().any(|repair| share_limit(*repair, counted.repair)));
        self.failures.retain(|repair, _| !closed.contains(repair));
        closed
    }
}
