//! What etcd itself reports.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Lookup;
use crate::value::{
    access::Auth,
    member::{Alarm, Id, Membership, Status, quorum},
    version::Version,
    vitals::Vitals,
};

/// What etcd itself reports.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Members {
    /// There is no pod to ask.
    NotRunning,
    /// The answers.
    Read(EtcdReading),
    /// There are pods, but none could be asked, or none answered.
    Failed(String),
}

/// The answers of the members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EtcdReading {
    /// The member list.
    pub membership: Membership,
    /// Whether a quorum confirmed the list. Otherwise the cluster has no quorum,
    /// and the list may be outdated.
    pub linearizable: bool,
    /// Each pod's own status, or why there is none, by pod name.
    pub statuses: BTreeMap<String, Result<Status, String>>,
    /// Active alarms.
    pub alarms: Vec<Alarm>,
    /// The newest entry that was committed when the members were first asked. A
    /// voter that keeps up has applied it by the time of these statuses. Zero if
    /// they were only asked once.
    pub due: u64,
    /// etcd's own users and roles; absent if the stack has nothing to do with them, so
    /// that they were not read.
    pub auth: Lookup<Auth>,
    /// Whom each voter reaches, or why that is unknown, by pod name. Only `status` and a plan that stops
    /// members read it, and it is never stored.
    #[serde(skip)]
    pub vitals: BTreeMap<String, Result<Vitals, String>>,
}

impl EtcdReading {
    /// Whether a listed member has not answered, with or without a pod.
    pub fn is_anybody_silent(&self) -> bool {
        let answers = |id: Id| self.statuses.values().flatten().any(|status| status.member_id == id);
        !self.membership.members.iter().all(|member| answers(member.id))
    }

    /// The etcd versions that members report, oldest first.
    pub fn versions(&self) -> BTreeSet<Version> {
        self.statuses.values().flatten().filter_map(|status| status.version.parse().ok()).collect()
    }

    /// The leader: the voter that most members name, if they are a quorum or if a
    /// quorum confirmed the list. An isolated voter may still name a leader that
    /// is gone.
    pub fn leader(&self) -> Option<Id> {
        let EtcdReading { membership, linearizable, statuses, .. } = self;
        let (id, voices) = membership.most_named(statuses.values().flatten())?;
        let enough = if *linearizable { 1 } else { quorum(membership.voters()) };
        (voices >= enough).then_some(id)
    }

    /// Whether the data of the member with this ID differs from that of the
    /// others.
    pub fn is_corrupt(&self, id: Id) -> bool {
        self.alarms.iter().any(|alarm| alarm.is_of_corruption() && alarm.member_id == id)
    }
}
