//! The source of a move: an etcd that runs elsewhere, and whose data a new stack continues with.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    access::Auth,
    certificate::Shows,
    member::{Alarm, Contents, DataHash, Id, Status},
    version::Version,
};

/// Why a source without endpoints cannot be read.
pub(crate) const UNNAMED: &str = "ETCDCTL_ENDPOINTS is not set";

/// What its endpoints say.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceReading {
    /// The answer of each endpoint that was named.
    pub endpoints: Vec<(String, Result<Status, String>)>,
    /// Its members with their names, as a quorum confirms them.
    pub members: Vec<(Id, String)>,
    /// Its alarms.
    pub alarms: Vec<Alarm>,
    /// Whether auth is enabled.
    pub has_auth: bool,
    /// Whether it stores the Kubernetes that the stack is in.
    pub stores_kubernetes: bool,
    /// Those of its members that are learners.
    pub learners: BTreeSet<Id>,
    /// The first URL at which each member tells clients to connect, if it has ever started.
    pub client_urls: BTreeMap<Id, String>,
    /// The endpoints that have the same member ID, but different data.
    pub split: BTreeSet<String>,
    /// Its users and roles.
    pub auth: Auth,
    /// Whether this tool has accepted any certificate of the source.
    pub is_unverified: bool,
    /// What its clients are used to. Only a plan before the fence asks for that.
    pub habits: Option<Habits>,
}

/// What clients can do at a source, and might not at the stack. Each `None` could not be found out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Habits {
    /// The least that this tool had to show to connect.
    pub shows: Shows,
    /// The CAs in `ETCDCTL_CACERT`, by the SHA-256 of their keys.
    pub authorities: BTreeSet<String>,
    /// Whether it accepts a request that is too large for the stack.
    pub takes_larger_requests: Option<bool>,
    /// Whether it accepts a transaction with more operations than the stack does.
    pub takes_more_operations: Option<bool>,
    /// Its quota, in bytes.
    pub quota: Option<u64>,
    /// Whether its v2 API is on, and has keys.
    pub has_v2_keys: Option<bool>,
}

/// What a stack accepts in one request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestLimits {
    pub bytes: u64,
    /// In a transaction.
    pub operations: usize,
}

/// Who answers at an endpoint of the source after the move. The address may lead to the stack by then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Answerer {
    pub endpoint: String,
    /// `None` if it does not say.
    pub member_id: Option<Id>,
    pub cluster_id: Option<Id>,
}

impl SourceReading {
    pub(crate) fn statuses(&self) -> impl Iterator<Item = &Status> {
        self.endpoints.iter().flat_map(|(_, status)| status)
    }

    pub(crate) fn cluster_id(&self) -> Option<Id> {
        Some(self.statuses().next()?.cluster_id)
    }

    pub(crate) fn bytes(&self) -> u64 {
        self.statuses().map(|status| status.db_size.unsigned_abs()).max().unwrap_or(0)
    }

    pub(crate) fn demands(&self) -> Demands {
        let minor = |status: &Status| Some(status.storage_version.parse::<Version>().ok()?.minor);
        let contents =
            Contents { format: self.statuses().find_map(minor), downgrade: None, has_auth: self.has_auth };
        Demands { bytes: self.bytes(), contents }
    }
}

/// What a stack file has to provide for the data of a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Demands {
    /// The size of its database.
    pub bytes: u64,
    pub contents: Contents,
}

/// An alarm `CORRUPT` in the source. It stops writes, and leases from being granted or ending.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fence {
    /// The source.
    pub cluster_id: Id,
    /// A random number in place of a member, so that no real one is blamed.
    pub member_id: Id,
}

impl Fence {
    /// As etcd lists it.
    pub fn alarm(self) -> Alarm {
        Alarm { member_id: self.member_id, name: "CORRUPT".to_owned() }
    }
}

impl Alarm {
    /// Whether it looks like a fence. etcd itself blames a member for corruption, or 0 if it cannot tell which.
    pub(crate) fn is_fence(&self, is_member: impl Fn(Id) -> bool) -> bool {
        self.is_of_corruption() && self.member_id.0 != 0 && !is_member(self.member_id)
    }
}

/// What stays the same for as long as nothing changes in a fenced source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Position {
    /// The last revision.
    pub revision: i64,
    /// Stands for its users and roles, which no alarm protects.
    pub auth: String,
    /// Whether it refuses writes.
    pub is_fenced: bool,
}

/// A move, as the journal has it until the new cluster is recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moving {
    /// Its fence, whether or not that is raised.
    pub fence: Fence,
    /// How far it may have got. Each phase is recorded before its first effect.
    pub phase: Phase,
    /// What is on the first member's volume.
    pub copied: Option<Copied>,
}

/// How far a move has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// The source accepts writes.
    Open,
    /// It may be fenced.
    Fenced,
    /// A person was asked to stop it.
    Stopping,
    /// That was confirmed. Only now may a member start.
    Stopped,
}

/// A snapshot of the fenced source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Copied {
    /// Where the source was before it sent the snapshot.
    pub position: Position,
    /// The SHA-256 of the snapshot.
    pub sha256: String,
    /// The hash that all members of the source have.
    pub hash: DataHash,
}

/// What only a person, or their command, can do in a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// Agree that writes stop now.
    MayFence,
    /// Stop the source for good.
    StopSource,
}
