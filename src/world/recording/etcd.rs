//! The etcd status as stored in a recording, without the values that change with every write.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{
    value::{
        access::Auth,
        member::{Alarm, Id, Member, Membership, Role, Status},
    },
    world::observed::{EtcdState, Fetched, Members},
};

/// The member list and each member's status.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Etcd {
    cluster_id: Id,
    members: Vec<Member>,
    linearizable: bool,
    /// Each member's status or error message, by pod name.
    #[serde(rename = "answers")]
    statuses: BTreeMap<String, Result<RecordedStatus, String>>,
    alarms: Vec<Alarm>,
    /// etcd's users and roles. Omitted if the stack does not manage them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    auth: Option<Auth>,
}

/// A member's own status. Includes the leader, because the order of restarts depends
/// on it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RecordedStatus {
    cluster_id: Id,
    member_id: Id,
    leader: Id,
    role: Role,
    version: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    storage_version: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    downgrade: Option<String>,
    quota: i64,
    errors: Vec<String>,
}

impl Etcd {
    /// Extracts the values to record. Returns `None` if no member was read.
    pub fn of(members: &Members) -> Option<Etcd> {
        let Members::Read(etcd_state) = members else { return None };
        let EtcdState { membership, linearizable, statuses, alarms, damage: _, due: _, auth, metrics: _ } =
            etcd_state;
        let to_stored =
            |status: &Result<Status, String>| status.as_ref().map(status_to_stored).map_err(Clone::clone);
        Some(Etcd {
            cluster_id: membership.cluster_id,
            members: membership.members.clone(),
            linearizable: *linearizable,
            statuses: statuses.iter().map(|(name, status)| (name.clone(), to_stored(status))).collect(),
            alarms: alarms.clone(),
            auth: auth.found().cloned(),
        })
    }

    /// Rebuilds the etcd status. Database sizes, revisions and Raft counters are not recorded, so they are zero.
    pub fn members(&self) -> Members {
        let Etcd { cluster_id, members, linearizable, statuses, alarms, auth } = self.clone();
        let statuses = statuses.into_iter().map(|(name, response)| (name, response.map(status_from_stored)));
        Members::Read(EtcdState {
            membership: Membership { cluster_id, members },
            linearizable,
            statuses: statuses.collect(),
            alarms,
            damage: Default::default(),
            due: 0,
            auth: auth.map_or_default(Fetched::Found),
            metrics: BTreeMap::new(),
        })
    }
}

fn status_to_stored(status: &Status) -> RecordedStatus {
    let Status {
        cluster_id,
        member_id,
        leader,
        role,
        version,
        storage_version,
        downgrade,
        db_size_quota: quota,
        errors,
        ..
    } = status.clone();
    RecordedStatus { cluster_id, member_id, leader, role, version, storage_version, downgrade, quota, errors }
}

fn status_from_stored(status: RecordedStatus) -> Status {
    let RecordedStatus {
        cluster_id,
        member_id,
        leader,
        role,
        version,
        storage_version,
        downgrade,
        quota,
        errors,
    } = status;
    Status {
        cluster_id,
        member_id,
        leader,
        role,
        version,
        storage_version,
        downgrade,
        db_size: 0,
        db_size_in_use: 0,
        db_size_quota: quota,
        raft_index: 0,
        raft_applied_index: 0,
        raft_term: 0,
        revision: 0,
        errors,
    }
}
