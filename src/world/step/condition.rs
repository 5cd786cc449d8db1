//! The preconditions that are checked before a step, and the conditions that are awaited after it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::value::{certificate::Side, field::takeover::Predecessor, object::ObjectKey, quantity::Quantity};

/// What must hold when a step begins, checked in the live cluster just before.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "guard")]
#[schemars(rename = "Guard")]
pub enum Precondition {
    /// No cluster ID is recorded, neither in the journal nor on the StatefulSet.
    NeverFounded,
    /// The StatefulSet has one of these numbers of replicas. An absent one has zero.
    Replicas {
        /// The allowed numbers.
        one_of: Vec<usize>,
    },
    /// A linearizable member list contains this peer URL.
    Listed {
        /// The member's peer URL.
        peer_url: String,
    },
    /// The claim does not exist.
    ClaimAbsent {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The claim of the first member, once recorded, is still the same one.
    SameFoundingClaim,
    /// Every voter answers without errors, they agree on a leader, and
    /// no alarm is raised.
    VotersHealthy,
    /// Every member's pod was started with TLS between members, or every one without.
    PeersSpeak {
        /// Whether with TLS.
        tls: bool,
    },
    /// Every member has loaded this authority.
    Accepts {
        /// Of which side.
        side: Side,
        /// The authority's name.
        authority: String,
    },
    /// A linearizable member list does not contain this peer URL.
    NotListed {
        /// The peer URL.
        peer_url: String,
    },
    /// The claim with this uid is gone: it was deleted, and perhaps recreated.
    ClaimIsNot {
        /// The member's ordinal.
        ordinal: usize,
        /// The uid of the claim that held the removed member's data.
        uid: String,
    },
    /// The member can be removed. A learner always can. A voter can if all voters are
    /// healthy and no alarm is raised but that of a full database, or if this one is not
    /// healthy and those that vote are a quorum before and after.
    Removable {
        /// The member's peer URL.
        peer_url: String,
    },
    /// The member does not answer, so it has not come back since the plan was made.
    StillDown {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The member serves nothing, as far as can be told from here, or every voter is
    /// healthy and no alarm is raised.
    MayRestart {
        /// The member's ordinal.
        ordinal: usize,
        /// Whether a full database is allowed, because the member restarts
        /// with enough quota.
        #[serde(default)]
        full: bool,
        /// Whether the member itself need not answer, because it stopped doing so with the
        /// pod template that is being replaced. The healthy voters must then be a quorum.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        unreachable: bool,
    },
    /// The member can be unavailable for a while: every voter is healthy, and no alarm is raised
    /// but that of a full database.
    MayPause {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// These claims exist and hold their members' data: the journal has their uids, or
    /// they are annotated with the cluster ID.
    RecordedClaims {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
    /// The claims of these ordinals are kept when the StatefulSet and its pods are
    /// deleted: neither owns them, and they are not being deleted.
    ClaimsStay {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
    /// No member gets its member list confirmed by a quorum, so the cluster has not come back.
    NoQuorum,
    /// All voters hold the same data, so a snapshot of one is a snapshot of all.
    SameData,
    /// The snapshot that is to be restored was read to its end, by the machine or the pod that will need it.
    SnapshotReadable,
    /// The streamer is Ready, or has had half a minute for that: clients wait no longer for a backup.
    StreamerStarted,
    /// A pod still has the snapshot that is to be restored.
    SnapshotStaged {
        /// The pod.
        pod: ObjectKey,
    },
    /// No voter's database marks a listed member as removed. etcd 3.5 ignores such a mark, but
    /// 3.6 rejects the member.
    NobodyMarkedRemoved,
    /// The namespace contains nothing that does not belong to this stack.
    NothingOfOthers,
    /// The object has no foreign fields, or is gone.
    SetByNobodyElse {
        /// The object.
        key: ObjectKey,
    },
    /// The object has no foreign fields except those in the plan, which are lost with it,
    /// or is gone.
    SetByThese {
        /// The object.
        key: ObjectKey,
        /// The managers in the plan, with their fields.
        these: Vec<Predecessor>,
    },
    /// The cluster is sealed: members without data cannot start.
    Sealed,
    /// A linearizable member list contains this many members, from ordinal 0 on, and no
    /// others of this stack.
    FirstListed {
        /// How many.
        members: usize,
    },
    /// etcd lists no learner, except perhaps this one.
    NoOtherLearner {
        /// The peer URL of the learner that may be listed.
        peer_url: String,
    },
}

/// What must hold for a step to be done. The live cluster is checked until it does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "wait")]
pub enum Wait {
    /// The member answers and is the leader.
    Founded {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The member answers, belongs to the recorded cluster, and etcd
    /// lists it with its name.
    Joined {
        /// The member's ordinal.
        ordinal: usize,
        /// Its peer URL.
        peer_url: String,
    },
    /// The member is listed as a voter and its pod is Ready.
    Voting {
        /// The member's ordinal.
        ordinal: usize,
        /// Its peer URL.
        peer_url: String,
    },
    /// The pod is gone.
    Gone {
        /// The member's ordinal.
        ordinal: usize,
    },
    /// The claim is gone.
    ClaimGone {
        /// The member's ordinal.
        ordinal: usize,
        /// The claim's uid.
        uid: String,
    },
    /// The StatefulSet has created a new claim in place of the deleted one.
    Emptied {
        /// The member's ordinal.
        ordinal: usize,
        /// The uid of the claim that was deleted.
        claim_uid: String,
    },
    /// The pod was recreated from the current template and is Ready. Its member has
    /// caught up, and has the same ID as before.
    Restarted {
        /// The member's ordinal.
        ordinal: usize,
        /// Its peer URL.
        peer_url: String,
        /// The pod's uid when the plan was made.
        pod_uid: String,
    },
    /// The StatefulSet's controller has observed it and adopted this many pods.
    Adopted {
        /// How many.
        replicas: usize,
    },
    /// The volume behind the claim has at least this size, and so does its file system.
    Grown {
        /// The member's ordinal.
        ordinal: usize,
        /// The size.
        #[schemars(with = "String")]
        size: Quantity,
    },
    /// Every member presents a certificate that this authority signed.
    Presents {
        /// On which side.
        side: Side,
        /// The authority's name.
        authority: String,
    },
    /// Every member's data has the format of this version.
    DataOf {
        /// The minor version, such as `3.6`.
        minor: String,
        /// Whether no downgrade may be under way either.
        settled: bool,
    },
    /// All voters among these members answer, agree on a leader and are Ready.
    Back {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
}
