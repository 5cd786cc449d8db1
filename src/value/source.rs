//! Types for `--move-in`, which copies the data of an external etcd cluster (the *source*) into a new stack.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{
    access::Auth,
    certificate::Shows,
    member::{Alarm, Contents, DataHash, Id, Status},
    version::Version,
};

/// Why the source cluster cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SourceError {
    /// The source has no endpoints configured.
    #[error("ETCDCTL_ENDPOINTS is not set")]
    Unnamed,
    /// Any other failure, with its error message.
    #[error("{0}")]
    Failed(String),
}

/// The state of the source cluster, as read from its endpoints.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SourceState {
    /// Each configured endpoint, with its status or the error from querying it.
    pub endpoints: Vec<(String, Result<Status, String>)>,
    /// The ID and name of each member, from a linearizable read.
    pub members: Vec<(Id, String)>,
    /// The source's active alarms.
    pub alarms: Vec<Alarm>,
    /// Whether the source is the backing store of the Kubernetes cluster that the stack runs in.
    pub stores_kubernetes: bool,
    /// The IDs of the source's learners.
    pub learners: BTreeSet<Id>,
    /// The first advertised client URL of each member. Members that have never started are missing.
    pub client_urls: BTreeMap<Id, String>,
    /// The endpoints that have the same member ID, but different data.
    pub split: BTreeSet<String>,
    /// The source's users and roles.
    pub auth: Auth,
    /// Whether we connected without verifying the source's TLS certificate.
    pub is_unverified: bool,
    /// The source's settings that clients may rely on. Plans stop reading them once the move has blocked writes to the
    /// source.
    pub settings: Option<SourceSettings>,
}

/// Settings of the source that clients may rely on, and that may differ in the stack. `None` means unknown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceSettings {
    /// The weakest transport security with which this tool could connect.
    pub shows: Shows,
    /// The CAs in `ETCDCTL_CACERT`, by the SHA-256 of their keys.
    pub cas: BTreeSet<String>,
    /// Whether the source accepts larger requests than the stack does.
    pub takes_larger_requests: Option<bool>,
    /// Whether the source accepts more operations per transaction than the stack does.
    pub takes_more_operations: Option<bool>,
    /// The source's database quota in bytes.
    pub quota: Option<u64>,
    /// Whether the source has the v2 API enabled and stores keys in it.
    pub has_v2_keys: Option<bool>,
}

/// A stack's limits on the size of a single etcd request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestLimits {
    pub bytes: u64,
    /// The maximum number of operations in a transaction.
    pub operations: usize,
}

/// The etcd member that responds at a source endpoint after the move. By then, the address may route to the stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Answerer {
    pub endpoint: String,
    /// `None` if the member does not report its ID.
    pub member_id: Option<Id>,
    pub cluster_id: Option<Id>,
}

impl SourceState {
    pub(crate) fn statuses(&self) -> impl Iterator<Item = &Status> {
        self.endpoints.iter().flat_map(|(_, status)| status)
    }

    pub(crate) fn cluster_id(&self) -> Option<Id> {
        Some(self.statuses().next()?.cluster_id)
    }

    pub(crate) fn largest_database_bytes(&self) -> u64 {
        self.statuses().map(|status| status.db_size.unsigned_abs()).max().unwrap_or(0)
    }

    pub(crate) fn stack_requirements(&self) -> Demands {
        let minor = |status: &Status| Some(status.storage_version.parse::<Version>().ok()?.minor);
        let contents = Contents {
            format: self.statuses().find_map(minor),
            downgrade: None,
            has_auth: self.auth.enabled,
        };
        Demands { bytes: self.largest_database_bytes(), contents }
    }
}

/// The requirements that a stack must meet in order to hold the source's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Demands {
    /// The size of the source's database.
    pub bytes: u64,
    pub contents: Contents,
}

/// A CORRUPT alarm that we raise in the source to block writes. It also stops leases from being granted or expiring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Fence {
    /// The source's cluster ID.
    pub cluster_id: Id,
    /// The member ID that the alarm names. The ID is random, so that no real member appears to be corrupt.
    pub member_id: Id,
}

impl Fence {
    /// Returns the fence as it appears in etcd's alarm list.
    pub fn alarm(self) -> Alarm {
        Alarm { member_id: self.member_id, name: "CORRUPT".to_owned() }
    }
}

impl Alarm {
    /// Returns true if the alarm looks like a `Fence`. A real CORRUPT alarm has the ID of a member, or 0 if etcd cannot
    /// tell which member is corrupt.
    pub(crate) fn is_fence(&self, is_member: impl Fn(Id) -> bool) -> bool {
        self.is_of_corruption() && self.member_id.0 != 0 && !is_member(self.member_id)
    }
}

/// A fingerprint of the source's state, used to check that nothing changed while its writes were blocked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Position {
    /// The last revision.
    pub revision: i64,
    /// A fingerprint of the source's users and roles, which can still change during a CORRUPT alarm.
    pub auth: String,
    /// Whether the source rejects writes.
    pub is_fenced: bool,
}

/// The journal's record of a move in progress. It is kept until the new cluster is recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Moving {
    /// The alarm that blocks writes in the source. It may not have been raised yet.
    pub fence: Fence,
    /// The phase of the move. A run records each phase before it takes effect, so the move might not have reached this
    /// phase yet.
    pub phase: Phase,
    /// The snapshot that has been copied to the first member's volume, if any.
    pub copied: Option<Copied>,
}

/// The progress of a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// The source accepts writes.
    Open,
    /// The source's writes may have been blocked.
    Fenced,
    /// The user has been asked to stop the source.
    Stopping,
    /// The source is confirmed to have stopped. The stack's members must not start before this phase.
    Stopped,
}

/// A snapshot of the source, taken while its writes were blocked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Copied {
    /// The source's state just before the snapshot.
    pub position: Position,
    /// The SHA-256 of the snapshot.
    pub sha256: String,
    /// The data hash that all members of the source agree on.
    pub hash: DataHash,
}

/// A request that a move makes of the user. A command supplied by the user can also handle the request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// Confirm that writes to the source may be blocked now.
    MayFence,
    /// Stop the source permanently.
    StopSource,
}
