//! The actions that a step can perform.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    value::{
        access::{Change, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Request, Writes},
        field::takeover::Predecessor,
        member::Id,
        object::{Object, ObjectKey},
        put_back::PutBack,
        quantity::Quantity,
    },
    world::observed::Conflict,
};

/// One write, or one call to etcd.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "do")]
pub enum Action {
    /// Creates the namespace.
    CreateNamespace {
        /// The namespace.
        object: Object,
    },
    /// Issues a certificate and stores it in a Secret, with its key and the authorities to
    /// trust.
    Issue {
        /// The Secret without values.
        object: Object,
        /// The certificate.
        request: Request,
        /// The authority that signs it. For an authority, the one that it is a copy of, or
        /// `None` if it signs itself.
        authority: Option<ObjectKey>,
        /// What is written.
        writes: Writes,
        /// Why it is issued now.
        reason: IssueReason,
        /// The state that the Secret is expected to be in.
        expects: Expects,
        /// Fields to take from other managers, as requested.
        #[serde(default)]
        take: Vec<Conflict>,
    },
    /// Applies an object's owned fields.
    Apply {
        /// The full apply body.
        object: Object,
        /// The state that the object is expected to be in.
        expects: Expects,
        /// Values that are only known when the action runs.
        fill: Vec<Fill>,
        /// Fields to take from other managers, as requested. The apply is only forced if
        /// a dry-run just before it conflicts in these fields and no others.
        take: Vec<Conflict>,
    },
    /// Does one part of a move.
    MoveIn {
        /// Which one.
        part: MovePart,
        /// The cluster ID of the source.
        source: Id,
        /// The first member's claim.
        claim: Object,
        /// The pod that restores the source there.
        pod: Object,
    },
    /// Records that members are meant to run this version from now on.
    RecordVersion {
        /// The next one of an upgrade over several.
        version: String,
    },
    /// Lifts the fence of a move that is given up.
    GiveSourceBack,
    /// Writes the Secret that an application mounts, unless it has data of others by then.
    Bind {
        /// The Secret, and where its values come from.
        binding: Binding,
        /// What is written.
        binds: Binds,
    },
    /// Adopts an object that another tool made: ownership of its fields is transferred to
    /// us, and no value changes.
    Adopt {
        /// The full body of the apply that follows.
        object: Object,
        /// Its uid when the plan was made. If recreated since, it is not adopted.
        uid: String,
        /// The managers whose fields are transferred, and those fields. The step fails if
        /// any other manager has set one of our fields since.
        from: Vec<Predecessor>,
    },
    /// Removes a foreign field, which the stack does not set.
    RemoveField {
        /// The object.
        key: ObjectKey,
        /// Its uid when the plan was made. If recreated since, it is left alone.
        uid: String,
        /// The field, as the server shows it in a conflict.
        field: String,
        /// All managers that set it. The step fails if another one has set it since.
        managers: BTreeSet<String>,
    },
    /// Records in the journal a cluster that another tool runs. From now on, it belongs to
    /// this stack.
    AdoptCluster {
        /// Its ID.
        cluster_id: Id,
    },
    /// Sets a Helm release aside: Helm no longer finds it, and so cannot delete what this
    /// stack has adopted.
    SetAside {
        /// The namespace that it is stored in.
        namespace: String,
        /// Its name.
        release: String,
    },
    /// Removes etcd's objects from the manifest of every revision of a Helm release that has other
    /// programs too. Helm then neither changes nor deletes them, whichever revision it goes to.
    TakeOutOfRelease {
        /// The namespace that it is stored in.
        namespace: String,
        /// Its name.
        release: String,
        /// The objects in the stack's namespace, each as `Kind/name`.
        objects: BTreeSet<String>,
    },
    /// Disarms the stop hook of a pod that another tool created, so that its member stays
    /// in the cluster when the pod stops.
    DisarmStopHook {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
    },
    /// Records in the journal that the bootstrap begins. From now on, the claim of
    /// ordinal 0 may contain data.
    BeginFounding,
    /// Records in the journal the ID of the cluster that ordinal 0 bootstrapped, and the
    /// claim of that member. From now on, the cluster can never be bootstrapped again. A
    /// NOSPACE alarm that came with a snapshot is cleared first.
    RecordCluster,
    /// Adds a member to etcd as a learner, unless it is already listed.
    AddLearner {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name, for display: etcd learns it from the member itself.
        name: String,
        /// Its peer URL.
        peer_url: String,
    },
    /// Promotes a learner to a voter, once it is shown to be connected and caught up.
    Promote {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// Its peer URL.
        peer_url: String,
    },
    /// Saves a snapshot, in the stack's bucket or on the machine that runs the apply, and verifies
    /// it. It is taken from a healthy follower, if there is one.
    Snapshot,
    /// Saves a snapshot of each of these members, which are the only voters that answer in a cluster
    /// without a quorum, and records the newest one in the journal. A recovery restores that one.
    SaveSurvivors {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
    /// Restores and reads a copy of the database on each of these volumes, which stay as they are.
    /// Saves the newest one as a snapshot, which a recovery then restores. Fails if none is usable, or
    /// if an existing snapshot has more writes.
    ReadVolumes {
        /// The pod that reads each, by the name of its member.
        pods: BTreeMap<String, Object>,
        /// Whether a snapshot of a surviving member was saved, which a volume has to be newer than.
        after_survivors: bool,
        /// The cluster's newest snapshot.
        newest: Option<NewestSnapshot>,
    },
    /// Removes a member from etcd. If it leads, leadership is first transferred to the
    /// first member of `hand_over` that is healthy. If etcd no longer lists the peer URL,
    /// only the alarms that the member raised are cleared.
    RemoveMember {
        /// Its name, or its peer URL if it has none.
        name: String,
        /// Its peer URL.
        peer_url: String,
        /// Its ID when the plan was made. Another member at this peer URL is not removed.
        /// `None` if etcd no longer listed the peer URL.
        id: Option<Id>,
        /// Ordinals of possible new leaders, the best one first.
        hand_over: Vec<usize>,
    },
    /// Sets and removes labels and annotations on the claim with this uid.
    LabelClaim {
        /// The claim.
        key: ObjectKey,
        /// Its uid when the plan was made.
        uid: String,
        /// The merge patch for its `metadata`.
        patch: serde_json::Value,
    },
    /// Deletes the cluster from the journal, once its members and their data are gone. The snapshot that this
    /// run restores becomes the origin of the keys to put back.
    ForgetCluster,
    /// Deletes a removed member's entry from the journal.
    ForgetMember {
        /// Its name.
        name: String,
    },
    /// Deletes the claim with this uid, and its data with it.
    DeleteClaim {
        /// The member's ordinal.
        ordinal: usize,
        /// The claim's name.
        claim: String,
        /// Its uid when the plan was made. If recreated since, it is kept.
        uid: String,
    },
    /// Deletes the object with this uid, if it still belongs to this stack, and waits
    /// until it is gone.
    Delete {
        /// The object.
        key: ObjectKey,
        /// Its uid when the plan was made. If recreated since, it is kept.
        uid: String,
    },
    /// Applies the StatefulSet without replicas, so that every member stops, whatever etcd
    /// lists.
    StopMembers {
        /// The full apply body.
        object: Object,
        /// The state that the object is expected to be in.
        expects: Expects,
        /// Fields to take from other managers, as requested.
        take: Vec<Conflict>,
    },
    /// Brings a snapshot into a pod, which verifies it and keeps it until the members have stopped.
    StageSnapshot {
        /// The snapshot.
        snapshot: SnapshotFile,
        /// The pod, without the disk that it requests for the snapshot.
        pod: Object,
    },
    /// Restores a snapshot into a new folder on the first member's volume. The data that is
    /// there stays in its own folder.
    Restore {
        /// The snapshot; `None` for the one that this run has saved.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        snapshot: Option<SnapshotFile>,
        /// The volume's claim, which is created unless it exists.
        claim: Object,
        /// The pod that does it, unless one already has the snapshot.
        pod: Object,
    },
    /// Writes old keys again while the cluster serves, each only if nobody has changed it since the plan.
    PutKeysBack {
        /// Which keys.
        keys: PutBack,
        /// The size of the largest request that the members accept.
        max_request: u64,
    },
    /// Deletes the pods with these ordinals, left behind by a deleted StatefulSet.
    EndPods {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
    /// Deletes, all at once, the pods with these ordinals that were created from an older
    /// template, and waits until they are gone. The StatefulSet recreates them.
    RestartTogether {
        /// Ordinals.
        ordinals: Vec<usize>,
    },
    /// Releases the object with this uid: its fields keep their values, but this tool no
    /// longer owns them.
    Release {
        /// The object.
        key: ObjectKey,
        /// Its uid when the plan was made. If recreated since, it is left alone.
        uid: String,
    },
    /// Deletes the journal and the lock. Nothing is written after that.
    DeleteRecords,
    /// Deletes the namespace with this uid and everything in it, including the journal
    /// and the lock. Nothing is written after that.
    DeleteNamespace {
        /// The object.
        key: ObjectKey,
        /// Its uid when the plan was made.
        uid: String,
    },
    /// Deletes the claim of a member that etcd does not list, and its pod, because a
    /// claim is kept while a pod uses it. The StatefulSet recreates both.
    Empty {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// Its uid when the plan was made. If recreated since, it is kept.
        claim_uid: String,
    },
    /// Deletes a pod so that it is recreated from the current template. If it
    /// leads, leadership is first transferred to the first member of
    /// `hand_over` that is healthy.
    Restart {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// The pod's uid when the plan was made. If it has changed, the pod has already
        /// restarted, unless an earlier step of this plan did that.
        pod_uid: String,
        /// Why it restarts.
        why: RestartReason,
        /// Ordinals of possible new leaders, the best one first.
        hand_over: Vec<usize>,
    },
    /// Deletes the StatefulSet with this uid but keeps its pods, provided that it still
    /// has this many replicas, and waits until it is gone. Pods of an earlier release are first
    /// protected from Argo CD, if that is permitted.
    Orphan {
        /// The StatefulSet.
        key: ObjectKey,
        /// Its uid when the plan was made.
        uid: String,
        /// Its replicas. The StatefulSet that replaces it gets the same number.
        replicas: usize,
    },
    /// Requests a larger volume for the claim with this uid.
    Grow {
        /// The member's ordinal.
        ordinal: usize,
        /// The claim's name.
        claim: String,
        /// Its uid when the plan was made. If recreated since, it is left alone.
        uid: String,
        /// The new size.
        #[schemars(with = "String")]
        size: Quantity,
    },
    /// Adds the annotations that keep Argo CD from pruning a claim, unless it has them.
    ProtectClaim {
        /// The member's ordinal.
        ordinal: usize,
        /// The claim's name.
        claim: String,
    },
    /// Creates a pod and its claim, unless they exist. The StatefulSet does not: its
    /// controller stops at the first pod that lacks the claim of its template.
    CreatePod {
        /// The member's ordinal.
        ordinal: usize,
        /// Its claim.
        claim: Object,
        /// Its pod.
        pod: Object,
    },
    /// Deletes the pod of an added member that has never started, if it is waiting in a
    /// back-off, so that it reads the current bootstrap list.
    StartAgain {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// Its peer URL.
        peer_url: String,
    },
    /// Sets the URLs at which other members reach this one.
    SetPeerUrls {
        /// Its name.
        name: String,
        /// The URLs. They have the same host and port, which identify the member.
        peer_urls: Vec<String>,
    },
    /// Changes a user or a role of etcd, or enables or disables auth. Does nothing if that
    /// is already done.
    ChangeAuth {
        /// The change.
        change: Change,
        /// The version of the Secret that holds the new password. If the Secret has changed
        /// since, the step fails.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        password: Option<SecretVersion>,
    },
    /// Lets the cluster be downgraded, which changes the format of its data, or ends that.
    Downgrade {
        /// The minor version, such as `3.5`; `None` to end it.
        to: Option<String>,
    },
    /// Makes every member save what it has applied of its log, by changing the format of the
    /// data to that of etcd 3.5 and back.
    FlushLogs,
    /// Deletes the old values of all keys; the current values are kept.
    Compact,
    /// Gives free space in a member's database back to its volume. If it leads, leadership is
    /// first transferred to the first member of `hand_over` that is healthy.
    Defragment {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// Ordinals of possible new leaders, the best one first.
        hand_over: Vec<usize>,
    },
    /// Clears the alarm for a full database, and checks that etcd accepts a write.
    Disarm,
    /// Records the verified member and its claim in the journal, and the cluster ID on
    /// the claim. A claim from the template of an earlier release is protected from Argo CD.
    RecordMember {
        /// The member's ordinal.
        ordinal: usize,
        /// Its name.
        name: String,
        /// Its peer URL.
        peer_url: String,
        /// The claim's metadata to apply, without the cluster ID, which is filled in; `None`
        /// if the data is in the pod.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        claim: Option<Object>,
    },
}

/// A snapshot in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SnapshotFile {
    /// The SHA-256 of its database.
    pub sha256: String,
    /// The file, on the machine that runs the apply; or its address in a bucket. With `@REVISION` after that,
    /// it is built from that snapshot and the change log, and `sha256` stands for both.
    pub path: String,
}

/// The snapshot that recovered data is compared with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewestSnapshot {
    /// The file, or its address in a bucket.
    pub path: String,
    /// The revision that it includes at least.
    pub revision: i64,
}

/// The state that an object is expected to be in when it is written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Expects {
    /// It does not exist.
    Absent,
    /// It exists, with this uid, as when the plan was made.
    Uid(String),
    /// It exists and is ours, because an earlier step of this plan created it.
    MadeBefore,
}

/// A value that is only known when the step runs, shown as `known after apply`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Fill {
    /// A new cluster token for `data.initial-cluster-token`, unless the
    /// live object has one.
    NewToken,
    /// The live object's `data.initial-cluster-token`, which must exist.
    LiveToken,
    /// The recorded cluster ID for the annotation `etcdctl-stack/cluster-id`.
    ClusterId,
    /// The folder that a snapshot was restored into; once members use it, the live object's
    /// `data.data-folder`.
    DataFolder,
    /// When the first certificate expires, for the alert about that.
    Expiry,
}

/// Why a pod is restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RestartReason {
    /// It was created from an older template. If that is no longer true when the step
    /// runs, it is left alone.
    Outdated,
    /// A user requested it, or auth was enabled: watches that are already open are never
    /// checked.
    Asked,
    /// The file system of its volume only grows on a restart. If it has grown by then,
    /// the pod is left alone.
    Volume,
    /// It has loaded other authorities than the others will soon use, and only reads them
    /// on a restart.
    Authority,
    /// Another tool created it without a volume. Its data is lost with it, and its member
    /// joins again.
    NoVolume,
    /// It has loaded an authority that is not valid. Members reject each other because of
    /// it, so all of them restart at once, whatever their health.
    Refusing,
    /// It has not answered since it got the pod template that is being replaced. Unless its
    /// step has a precondition for it, it restarts whatever the health of the others.
    Unreachable,
    /// The pod that an earlier step has created needs the next version of an upgrade over several.
    NextVersion,
}

/// Why a certificate is issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum IssueReason {
    /// There is none.
    Missing,
    /// It expires within the renewal period. Contains the number of days left.
    Expiring(i64),
    /// It is not valid before this time: a clock was wrong when it was issued.
    NotYet(#[schemars(with = "String")] Timestamp),
    /// Its authority has, or is about to get, another certificate for the same key.
    Authority,
    /// The authority with this name is about to replace its authority, or the authority
    /// itself.
    Rotation(String),
    /// Some of its names are missing or wrong.
    Names(String),
    /// It is not usable, for this reason: another authority signed it, its key belongs to
    /// another certificate, or it cannot be read.
    Broken(String),
}

/// A part of a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum MovePart {
    /// Everything slow, while the source serves.
    Prepare,
    /// Makes the source refuse writes.
    Fence,
    /// Its data goes onto the first member's volume.
    Copy,
    /// A person stops it. If it has changed since the copy, the last two parts are repeated first.
    Stop,
}
