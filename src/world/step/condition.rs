//! The preconditions that are checked before a step, and the conditions that are awaited after it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::value::{certificate::Side, field::takeover::Predecessor, object::ObjectKey, quantity::Quantity};

/// A condition that is checked against the live cluster just before a step starts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "guard")]
#[schemars(rename = "Guard")]
pub enum Precondition {
    /// Neither the journal nor the StatefulSet records a cluster ID.
    #[serde(rename = "never_founded")]
    NeverBootstrapped,
    /// The StatefulSet has an expected replica count. A missing StatefulSet counts as zero.
    Replicas {
        /// The accepted replica counts.
        one_of: Vec<usize>,
    },
    /// A linearizable member list contains this peer URL.
    Listed {
        /// The member's peer URL.
        peer_url: String,
    },
    /// The PVC does not exist.
    #[serde(rename = "claim_absent")]
    PvcAbsent {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The first member's PVC has not been recreated since it was recorded.
    #[serde(rename = "same_founding_claim")]
    SameBootstrapPvc,
    /// All voters respond without errors and agree on a leader, and no alarm is raised.
    VotersHealthy,
    /// Every member's pod was started with the expected peer TLS setting.
    PeersSpeak {
        /// Whether peer TLS must be enabled or disabled.
        tls: bool,
    },
    /// Every member has loaded this CA.
    Accepts {
        /// Whether this is the client CA or the peer CA.
        side: Side,
        /// The CA's name.
        #[serde(rename = "authority")]
        ca: String,
    },
    /// A linearizable member list does not contain this peer URL.
    NotListed {
        /// The peer URL.
        peer_url: String,
    },
    /// The PVC with this UID is gone: it was deleted, and perhaps recreated.
    #[serde(rename = "claim_is_not")]
    PvcIsNot {
        /// The member's ordinal.
        ordinal: usize,
        /// The UID of the PVC that held the removed member's data.
        uid: String,
    },
    /// The member can be removed safely. This is always true for a learner. Removing a healthy voter requires all
    /// voters to be healthy, with no alarm other than NOSPACE. Removing an unhealthy voter requires a quorum both
    /// before and after.
    Removable {
        /// The member's peer URL.
        peer_url: String,
    },
    /// The member is still unresponsive.
    StillDown {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The member can be restarted safely. Either it does not appear to be serving clients, or every voter is
    /// healthy and no alarm is raised.
    MayRestart {
        /// The member's ordinal.
        ordinal: usize,
        /// Whether a NOSPACE alarm is tolerated, because the member restarts with a large enough quota.
        #[serde(default)]
        full: bool,
        /// Whether this member may be unresponsive, because it stopped responding under the pod template that is
        /// being replaced. The healthy voters must still form a quorum.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        unreachable: bool,
    },
    /// The member can be paused safely: every voter is healthy, and there is no alarm other than NOSPACE.
    MayPause {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// These PVCs exist and hold their members' data: the journal has their UIDs, or
    /// they are annotated with the cluster ID.
    #[serde(rename = "recorded_claims")]
    RecordedPvcs {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
    /// These members' PVCs will survive the deletion of the StatefulSet and its pods. The PVCs are not owned by
    /// those objects, and are not already being deleted.
    #[serde(rename = "claims_stay")]
    PvcsStay {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
    /// The cluster still has no quorum: no member can return a linearizable member list.
    NoQuorum,
    /// All voters hold the same data, so a snapshot of any voter is enough.
    SameData,
    /// The machine or pod that will restore the snapshot can read it in full.
    SnapshotReadable,
    /// The change log streamer is Ready. After 30 seconds the run continues anyway, so that clients are not kept
    /// waiting.
    StreamerStarted,
    /// A pod still has the snapshot that is to be restored.
    SnapshotStaged {
        /// The pod.
        pod: ObjectKey,
    },
    /// No voter's database marks a listed member as removed. etcd 3.5 ignores such a mark, but
    /// 3.6 rejects the member.
    NobodyMarkedRemoved,
    /// Everything in the namespace belongs to this stack.
    NothingOfOthers,
    /// The object has no foreign fields, or is gone.
    SetByNobodyElse {
        /// The object.
        key: ObjectKey,
    },
    /// The object is gone, or its only foreign fields are those that the plan shows as being deleted with it.
    SetByThese {
        /// The object.
        key: ObjectKey,
        /// The managers in the plan, with their fields.
        these: Vec<Predecessor>,
    },
    /// The cluster is sealed: members without data cannot start.
    Sealed,
    /// A linearizable member list contains this stack's first `members` ordinals, and none of its higher ordinals.
    FirstListed {
        /// The expected number of members.
        members: usize,
    },
    /// etcd lists no learner other than the one at `peer_url`.
    NoOtherLearner {
        /// The peer URL of the learner that may be listed.
        peer_url: String,
    },
}

/// A condition that must hold before a step is complete. The run polls the live cluster until it holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "wait")]
pub enum Wait {
    /// The member responds and is the leader.
    #[serde(rename = "founded")]
    Bootstrapped {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The member responds, belongs to the recorded cluster, and etcd
    /// lists it with its name.
    Joined {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's peer URL.
        peer_url: String,
    },
    /// The member is listed as a voter and its pod is Ready.
    Voting {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's peer URL.
        peer_url: String,
    },
    /// The pod is gone.
    Gone {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The PVC is gone.
    #[serde(rename = "claim_gone")]
    PvcGone {
        /// The member's ordinal.
        ordinal: usize,
        /// The PVC's UID.
        uid: String,
    },
    /// The StatefulSet has created a new PVC in place of the deleted one.
    Emptied {
        /// The member's ordinal.
        ordinal: usize,
        /// The UID of the PVC that was deleted.
        #[serde(rename = "claim_uid")]
        pvc_uid: String,
    },
    /// The pod was recreated from the current template and is Ready. Its member has
    /// caught up, and has the same ID as before.
    Restarted {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's peer URL.
        peer_url: String,
        /// The pod's UID when the plan was made.
        pod_uid: String,
    },
    /// The StatefulSet controller has observed the StatefulSet and adopted its pods.
    Adopted {
        /// The expected number of pods.
        replicas: usize,
    },
    /// The member's volume has reached the requested size, but its file system may not have.
    Expanded {
        /// The member's ordinal.
        ordinal: usize,
        /// The minimum size.
        #[schemars(with = "String")]
        size: Quantity,
    },
    /// The member's volume and its file system have reached the requested size.
    Grown {
        /// The member's ordinal.
        ordinal: usize,
        /// The minimum size.
        #[schemars(with = "String")]
        size: Quantity,
    },
    /// Every member presents a certificate signed by this CA.
    Presents {
        /// Whether this is the client CA or the peer CA.
        side: Side,
        /// The CA's name.
        #[serde(rename = "authority")]
        ca: String,
    },
    /// Every member reports this storage version.
    DataOf {
        /// The minor version, such as `3.6`.
        minor: String,
        /// Whether to also wait until no downgrade is in progress.
        settled: bool,
    },
    /// All voters among these members respond, agree on a leader and are Ready.
    Back {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
}
