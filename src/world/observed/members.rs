//! What etcd itself reports.

use std::collections::{BTreeMap, BTreeSet};

use super::Fetched;
use crate::value::{
    access::Auth,
    member::{Alarm, Id, Membership, Status, quorum},
    metrics::MemberMetrics,
    version::Version,
};

/// What etcd itself reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Members {
    /// There is no pod to query.
    NotRunning,
    /// At least one member responded.
    Read(EtcdState),
    /// Pods exist, but none could be queried or none responded.
    Failed(String),
}

/// The cluster's status, as reported by its members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EtcdState {
    /// The member list.
    pub membership: Membership,
    /// Whether a quorum confirmed the list. Otherwise the cluster has no quorum,
    /// and the list may be outdated.
    pub linearizable: bool,
    /// Each pod's own status, or why there is none, by pod name.
    pub statuses: BTreeMap<String, Result<Status, String>>,
    /// Active alarms.
    pub alarms: Vec<Alarm>,
    /// Whose data is damaged, if there is a CORRUPT alarm.
    pub damage: Damage,
    /// The highest committed Raft index when the members were first queried. A voter that is keeping up has applied
    /// this index by the time `statuses` is read. Zero if the members were only queried once.
    pub due: u64,
    /// etcd's users and roles. They are not read if they are irrelevant to the stack, or if there is no quorum.
    pub auth: Fetched<Auth>,
    /// Each voter's metrics or the error from reading them, by pod name. The metrics show peer connections. Only read
    /// for `status` and for plans that stop members.
    pub metrics: BTreeMap<String, Result<MemberMetrics, String>>,
}

impl EtcdState {
    /// Whether any listed member is unresponsive, including members that have no pod.
    pub fn has_unresponsive_member(&self) -> bool {
        let has_responded = |id: Id| self.statuses.values().flatten().any(|status| status.member_id == id);
        !self.membership.members.iter().all(|member| has_responded(member.id))
    }

    /// The etcd versions that members report, oldest first.
    pub fn versions(&self) -> BTreeSet<Version> {
        self.statuses.values().flatten().filter_map(|status| status.version.parse().ok()).collect()
    }

    /// Returns the voter that most members report as leader. An isolated voter can still report a leader that is gone.
    /// So the result is `None` unless a quorum reports this leader, or a quorum confirmed the member list.
    pub fn leader(&self) -> Option<Id> {
        let EtcdState { membership, linearizable, statuses, .. } = self;
        let (id, votes) = membership.most_named(statuses.values().flatten())?;
        let required_votes = if *linearizable { 1 } else { quorum(membership.voters()) };
        (votes >= required_votes).then_some(id)
    }

    /// Whether this member's data counts as corrupt. See `Damage::blame`.
    pub fn is_corrupt(&self, id: Id) -> bool {
        self.blamed_alarms().iter().any(|alarm| alarm.is_of_corruption() && alarm.member_id == id)
    }

    /// Returns the alarms that decide which changes are safe. See [`Damage::blame`].
    pub(crate) fn blamed_alarms(&self) -> Vec<Alarm> {
        self.damage.blame(&self.alarms, |id| self.membership.contains(id))
    }
}

/// The result of comparing the voters' data during a CORRUPT alarm.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Damage {
    /// There is no such alarm, or the state comes from a recording.
    #[default]
    NotCompared,
    /// A majority has the same data, and these voters differ from it.
    Found(BTreeSet<Id>),
    /// No majority is known to have the same data.
    Undecided,
}

impl Damage {
    /// Whether this voter is known to differ from the majority.
    pub(crate) fn includes(&self, id: Id) -> bool {
        matches!(self, Damage::Found(damaged) if damaged.contains(&id))
    }

    /// Returns `alarms` with the CORRUPT ones in the names of the damaged voters. If no voter is known to be damaged, the
    /// alarms keep their names. So does the fence of a move.
    pub(crate) fn blame(&self, alarms: &[Alarm], is_member: impl Fn(Id) -> bool) -> Vec<Alarm> {
        let (Damage::Found(damaged), Some(raised)) =
            (self, alarms.iter().find(|alarm| alarm.is_of_corruption()))
        else {
            return alarms.to_vec();
        };
        let stays =
            |alarm: &&Alarm| damaged.is_empty() || !alarm.is_of_corruption() || alarm.is_fence(&is_member);
        let blamed = damaged.iter().map(|id| Alarm { member_id: *id, ..raised.clone() });
        alarms.iter().filter(stays).cloned().chain(blamed).collect()
    }
}
