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
        key_restore::KeyRestore,
        member::Id,
        object::{Object, ObjectKey},
        quantity::Quantity,
        revocation::ClientCertificate,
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
    /// Issues a certificate and stores it in a Secret, with its private key and the CAs to trust.
    Issue {
        /// The Secret without values.
        object: Object,
        /// The certificate to issue.
        request: Request,
        /// The Secret of the signing CA. When issuing a CA, this is the Secret to copy it from, or null if it is
        /// self-signed.
        #[serde(rename = "authority")]
        ca: Option<ObjectKey>,
        /// Which parts of the Secret to write.
        writes: Writes,
        /// Why the certificate is issued.
        reason: IssueReason,
        /// The state that the Secret is expected to be in.
        expects: Expects,
        /// Fields that the user asked to take from other field managers.
        #[serde(default)]
        take: Vec<Conflict>,
    },
    /// Marks client certificates as revoked, in the record that is kept in the client CA's Secret. The members enforce
    /// the revocation once later steps have written the revocation list.
    RevokeCertificates {
        /// The certificates.
        certificates: Vec<ClientCertificate>,
    },
    /// Adds client certificates to the record in the client CA's Secret. They come from the record beside the backups,
    /// or from the Secret in `[tls.ca]`.
    RecordCertificates {
        /// The certificates.
        certificates: Vec<ClientCertificate>,
    },
    /// Applies an object's owned fields.
    Apply {
        /// The full apply body.
        object: Object,
        /// The state that the object is expected to be in.
        expects: Expects,
        /// Values that are only known when the action runs.
        #[serde(rename = "fill")]
        placeholders: Vec<Placeholder>,
        /// Fields that the user asked to take from other field managers. The apply is only forced if a fresh dry
        /// run finds conflicts in these fields and no others.
        take: Vec<Conflict>,
    },
    /// Performs one stage of `--move-in`, which copies another etcd cluster into this stack.
    MoveIn {
        /// The stage to perform.
        part: MovePart,
        /// The cluster ID of the source.
        source: Id,
        /// The first member's PVC.
        #[serde(rename = "claim")]
        pvc: Object,
        /// The pod that restores the source cluster's data onto the PVC.
        pod: Object,
    },
    /// Records in the journal which etcd version the members should run from now on.
    RecordVersion {
        /// The next version in a multi-version upgrade.
        version: String,
    },
    /// Lets the source cluster accept writes again after `--move-in` is abandoned.
    GiveSourceBack,
    /// Records in the journal that the Helm chart's Jobs need the digest of a reviewed plan.
    RequireExpect,
    /// Records in the journal that the Helm chart's Jobs no longer need a digest.
    StopRequiringExpect {
        /// When the requirement was turned on. This keeps an old approval from turning off a later requirement.
        #[schemars(with = "String")]
        since: Timestamp,
    },
    /// Writes the Secret that an application mounts, unless someone else has put data in it.
    Bind {
        /// The Secret, and where its values come from.
        binding: Binding,
        /// Which parts of the Secret to write.
        binds: Binds,
    },
    /// Adopts an object that another tool created, by taking ownership of its fields. No values change.
    Adopt {
        /// The full body of the apply that follows.
        object: Object,
        /// The object's UID when the plan was made. An object with a different UID is not adopted.
        uid: String,
        /// The managers whose fields are transferred, and those fields. The step fails if
        /// any other manager has set one of our fields since.
        from: Vec<Predecessor>,
    },
    /// Removes a foreign field, which the stack does not set.
    RemoveField {
        /// The object.
        key: ObjectKey,
        /// The object's UID when the plan was made. An object with a different UID is left alone.
        uid: String,
        /// The field's path, as the API server prints it in a conflict.
        field: String,
        /// The field's managers. The step fails if another manager has set the field since the plan was made.
        managers: BTreeSet<String>,
    },
    /// Records in the journal a cluster that another tool runs. From now on, it belongs to
    /// this stack.
    AdoptCluster {
        /// The cluster ID.
        cluster_id: Id,
    },
    /// Hides a release from Helm, so that Helm cannot delete the objects that this stack has adopted.
    #[serde(rename = "set_aside")]
    HideHelmRelease {
        /// The namespace of the Helm release.
        namespace: String,
        /// The name of the Helm release.
        release: String,
    },
    /// Removes etcd's objects from every revision of a Helm release that also deploys other applications. Later
    /// Helm upgrades and rollbacks then leave those objects alone.
    TakeOutOfRelease {
        /// The namespace of the Helm release.
        namespace: String,
        /// The name of the Helm release.
        release: String,
        /// The objects in the stack's namespace, each as `Kind/name`.
        objects: BTreeSet<String>,
    },
    /// Disables the preStop hook of a pod that another tool created, so that its member stays in the cluster when
    /// the pod stops.
    DisarmStopHook {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
    },
    /// Records in the journal that the bootstrap begins. From now on, the PVC of
    /// ordinal 0 may contain data.
    #[serde(rename = "begin_founding")]
    BeginBootstrap,
    /// Deletes the first member's PVC before a cluster is recorded, so that the bootstrap can continue on a new PVC.
    #[serde(rename = "discard_bootstrap_claim")]
    DiscardBootstrapPvc {
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
        /// The PVC's UID when the plan was made. A PVC with a different UID is kept.
        uid: String,
        /// Whether the plan lists the PVC as data loss. If not, the step fails unless the PVC was never bound.
        may_hold_data: bool,
    },
    /// Records the new cluster's ID and the first member's PVC in the journal, which prevents a second bootstrap.
    /// First clears any NOSPACE alarm inherited from a snapshot.
    RecordCluster,
    /// Adds a member to etcd as a learner, unless it is already listed.
    AddLearner {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name. This is only for display, because etcd learns the name from the member itself.
        name: String,
        /// The member's peer URL.
        peer_url: String,
    },
    /// Promotes a learner to a voter once it is connected and has caught up.
    Promote {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// The member's peer URL.
        peer_url: String,
    },
    /// Saves a snapshot, in the stack's bucket or on the machine that runs the apply, and verifies
    /// it. It is taken from a healthy follower, if there is one.
    Snapshot,
    /// Saves a snapshot of each voter that still responds in a cluster without a quorum. The newest snapshot is
    /// recorded in the journal for the recovery to restore.
    SaveSurvivors {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
    /// Reads a copy of the database on each volume, without changing the original, and saves the newest as a
    /// snapshot for the recovery to restore. Fails if no database is usable, or if an existing snapshot has more
    /// writes.
    ReadVolumes {
        /// The pod that reads each volume, by member name.
        pods: BTreeMap<String, Object>,
        /// Whether a surviving member's snapshot was saved first. If so, a volume is only used if its data is
        /// newer.
        after_survivors: bool,
        /// The cluster's newest snapshot.
        newest: Option<NewestSnapshot>,
    },
    /// Removes a member from etcd. If the member is the leader, leadership is first transferred to the first
    /// healthy member in `hand_over`. If etcd no longer lists the peer URL, only the member's alarms are cleared.
    RemoveMember {
        /// The member's name, or its peer URL if it has no name.
        name: String,
        /// The member's peer URL.
        peer_url: String,
        /// The member's ID when the plan was made, or null if etcd no longer listed the peer URL. A member with a
        /// different ID is not removed.
        id: Option<Id>,
        /// Ordinals of possible new leaders, in order of preference.
        hand_over: Vec<usize>,
    },
    /// Sets and removes labels and annotations on the PVC with this UID.
    #[serde(rename = "label_claim")]
    LabelPvc {
        /// The PVC.
        key: ObjectKey,
        /// The PVC's UID when the plan was made.
        uid: String,
        /// The merge patch for the PVC's `metadata`.
        patch: serde_json::Value,
    },
    /// Removes the cluster from the journal once its members and their data are gone. The keys in this run's
    /// snapshot will be written to a new cluster.
    ForgetCluster,
    /// Deletes a removed member's entry from the journal.
    ForgetMember {
        /// The member's name.
        name: String,
    },
    /// Deletes the PVC with this UID, and its data with it.
    #[serde(rename = "delete_claim")]
    DeletePvc {
        /// The member's ordinal.
        ordinal: usize,
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
        /// The PVC's UID when the plan was made. A PVC with a different UID is kept.
        uid: String,
    },
    /// Deletes the object with this UID, if it still belongs to this stack, and waits
    /// until it is gone.
    Delete {
        /// The object.
        key: ObjectKey,
        /// The object's UID when the plan was made. An object with a different UID is kept.
        uid: String,
    },
    /// Scales the StatefulSet to zero to stop every member, regardless of etcd's member list.
    StopMembers {
        /// The full apply body.
        object: Object,
        /// The state that the object is expected to be in.
        expects: Expects,
        /// Fields that the user asked to take from other field managers.
        take: Vec<Conflict>,
    },
    /// Copies a snapshot to a pod, which verifies it and keeps it until the members have stopped.
    StageSnapshot {
        /// The snapshot.
        snapshot: SnapshotFile,
        /// The pod to create, without its storage request for the snapshot.
        pod: Object,
    },
    /// Restores a snapshot into a new data directory on the first member's volume. The existing data directory is
    /// kept.
    Restore {
        /// The snapshot to restore. If absent, the snapshot that this run saved is used.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        snapshot: Option<SnapshotFile>,
        /// The first member's PVC, which is created if it is missing.
        #[serde(rename = "claim")]
        pvc: Object,
        /// The pod that runs the restore, unless the snapshot is already staged in a pod.
        pod: Object,
    },
    /// Restores keys while the cluster stays available. A key is only written if it has not changed since the plan
    /// was made.
    #[serde(rename = "put_keys_back")]
    RestoreKeys {
        /// The keys to restore.
        keys: KeyRestore,
        /// The size of the largest request that the members accept.
        max_request: u64,
    },
    /// Deletes the pods with these ordinals, left behind by a deleted StatefulSet.
    EndPods {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
    /// Deletes, all at once, the pods with these ordinals that were created from an older
    /// template, and waits until they are gone. The StatefulSet recreates them.
    RestartTogether {
        /// The members' ordinals.
        ordinals: Vec<usize>,
    },
    /// Releases the object with this UID: its fields keep their values, but this tool no
    /// longer owns them.
    Release {
        /// The object.
        key: ObjectKey,
        /// The object's UID when the plan was made. An object with a different UID is left alone.
        uid: String,
    },
    /// Deletes the journal and the lock. Nothing is written after that.
    DeleteRecords,
    /// Deletes the namespace with this UID and everything in it, including the journal
    /// and the lock. Nothing is written after that.
    DeleteNamespace {
        /// The namespace.
        key: ObjectKey,
        /// The namespace's UID when the plan was made.
        uid: String,
    },
    /// Deletes the PVC of a member that etcd does not list. Also deletes the pod, because Kubernetes keeps a PVC
    /// that is in use. The StatefulSet recreates both.
    Empty {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// The PVC's UID when the plan was made. A PVC with a different UID is kept.
        #[serde(rename = "claim_uid")]
        pvc_uid: String,
    },
    /// Deletes a PVC that has never had a volume, and its pod. The StatefulSet recreates both. Fails if the PVC has been
    /// bound since the plan was made.
    #[serde(rename = "recreate_unbound_claim")]
    RecreateUnboundPvc {
        /// The member's ordinal.
        ordinal: usize,
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
        /// The PVC's UID when the plan was made. A PVC with a different UID is kept.
        uid: String,
    },
    /// Deletes a pod so that it is recreated from the current template. If the member is the leader, leadership is
    /// first transferred to the first healthy member in `hand_over`.
    Restart {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// The pod's UID when the plan was made. A different UID means that this restart is already done, unless an
        /// earlier step of this plan recreated the pod.
        pod_uid: String,
        /// Why the pod restarts.
        why: RestartReason,
        /// Ordinals of possible new leaders, in order of preference.
        hand_over: Vec<usize>,
    },
    /// Deletes the StatefulSet but keeps its pods, and waits until it is gone. Its UID and replica count must still
    /// match. If permissions allow, pods created by an older version of this tool are first protected from pruning
    /// by Argo CD.
    Orphan {
        /// The StatefulSet.
        key: ObjectKey,
        /// The StatefulSet's UID when the plan was made.
        uid: String,
        /// The expected replica count, which the new StatefulSet also gets.
        replicas: usize,
    },
    /// Requests a larger volume for the PVC with this UID.
    Grow {
        /// The member's ordinal.
        ordinal: usize,
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
        /// The PVC's UID when the plan was made. A PVC with a different UID is left alone.
        uid: String,
        /// The new size.
        #[schemars(with = "String")]
        size: Quantity,
        /// A request above `size` that the driver has not met, and that is lowered to `size`. Any other request above
        /// `size` is left alone.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[schemars(with = "Option<String>")]
        lowers_from: Option<Quantity>,
    },
    /// Adds any missing annotations that keep Argo CD from pruning a PVC.
    #[serde(rename = "protect_claim")]
    ProtectPvc {
        /// The member's ordinal.
        ordinal: usize,
        /// The PVC's name.
        #[serde(rename = "claim")]
        pvc: String,
    },
    /// Creates a member's pod and PVC if they are missing. The StatefulSet controller cannot do this, because it
    /// stops at the first pod that does not mount the PVC from its template.
    CreatePod {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's PVC.
        #[serde(rename = "claim")]
        pvc: Object,
        /// The member's pod.
        pod: Object,
    },
    /// Deletes the pod of a newly added member that has never started and is in back-off, so that the new pod reads
    /// the current bootstrap ConfigMap.
    StartAgain {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// The member's peer URL.
        peer_url: String,
    },
    /// Sets a member's peer URLs.
    SetPeerUrls {
        /// The member's name.
        name: String,
        /// The new peer URLs. They all share the host and port that identify the member.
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
    /// Enables or cancels an etcd downgrade, which changes the storage version.
    Downgrade {
        /// The target minor version, such as `3.5`, or null to cancel the downgrade.
        to: Option<String>,
    },
    /// Forces every member to take a Raft snapshot, by lowering the storage version to 3.5 and raising it again.
    FlushLogs,
    /// Deletes the old values of all keys; the current values are kept.
    Compact,
    /// Defragments a member's database to free disk space. If the member is the leader, leadership is first
    /// transferred to the first healthy member in `hand_over`.
    Defragment {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// Ordinals of possible new leaders, in order of preference.
        hand_over: Vec<usize>,
    },
    /// Clears the NOSPACE alarm, and checks that etcd accepts a write.
    Disarm,
    /// Records a verified member and its PVC in the journal, and annotates the PVC with the cluster ID. A PVC
    /// created by an older version of this tool is also protected from pruning by Argo CD.
    RecordMember {
        /// The member's ordinal.
        ordinal: usize,
        /// The member's name.
        name: String,
        /// The member's peer URL.
        peer_url: String,
        /// The PVC metadata to apply. The cluster ID is added at run time. Absent if the stack has no volumes.
        #[serde(rename = "claim", default, skip_serializing_if = "Option::is_none")]
        pvc: Option<Object>,
    },
}

/// A snapshot in a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SnapshotFile {
    /// The SHA-256 of the snapshot's database.
    pub sha256: String,
    /// A file path on the machine that runs the apply, or a bucket URL. With an `@REVISION` suffix, the data is
    /// rebuilt from the snapshot and the change log, and `sha256` covers both.
    pub path: String,
}

/// The snapshot that recovered data is compared with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewestSnapshot {
    /// The snapshot's file path or bucket URL.
    pub path: String,
    /// A lower bound for the snapshot's revision.
    pub revision: i64,
}

/// The state that an object is expected to be in when it is written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Expects {
    /// The object does not exist.
    Absent,
    /// The object still has this UID.
    Uid(String),
    /// The object was created by an earlier step of this plan.
    MadeBefore,
}

/// A value that is only known when the step runs, shown as `known after apply`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Placeholder {
    /// A new cluster token for `data.initial-cluster-token`, unless the
    /// live object has one.
    NewToken,
    /// The live object's `data.initial-cluster-token`, which must exist.
    LiveToken,
    /// The recorded cluster ID for the annotation `etcdctl-stack/cluster-id`.
    ClusterId,
    /// The data directory that a snapshot was restored into. Once the members use it, the value is read from the
    /// live object's `data.data-folder`.
    #[serde(rename = "data_folder")]
    DataDir,
    /// The live object's `data.data-folder`. It differs from the planned value if the first member has found data from
    /// an earlier release on its volume.
    #[serde(rename = "live_folder")]
    LiveDataDir,
    /// The earliest certificate expiry time, which the expiry alert uses.
    Expiry,
    /// The UID of the journal's ConfigMap, with which pods mark the backups that they store. The backup CronJob also gets
    /// the client Service's cluster IP, and the holds on existing backups.
    Install,
}

/// Why a pod is restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RestartReason {
    /// The pod was created from an older template. It is left alone if it is up to date when the step runs.
    Outdated,
    /// A user requested the restart, auth was enabled, or access was revoked. etcd does not check permissions for
    /// watches that are already open.
    Asked,
    /// The volume's file system can only be expanded by a restart. The pod is left alone if the expansion has
    /// finished when the step runs.
    Volume,
    /// The trusted CAs are changing, and etcd only loads them at startup.
    #[serde(rename = "authority")]
    Ca,
    /// Another tool created the pod without a volume. The restart deletes its data, and the member rejoins.
    NoVolume,
    /// The members have loaded an invalid CA and reject each other. They all restart at once, regardless of their
    /// health.
    Refusing,
    /// The member has been unresponsive since it received the pod template that is now being replaced. The other
    /// members' health is not checked, unless the step has a precondition for this member.
    Unreachable,
    /// A multi-version upgrade restarts the pod again for the next etcd version.
    NextVersion,
}

/// Why a certificate is issued.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum IssueReason {
    /// The certificate does not exist.
    Missing,
    /// The CA does not exist, and is restored from beside the backups.
    Stored {
        /// The path or address of the encrypted CAs.
        file: String,
        /// The SHA-256 of the public key that the restored CA must have.
        key_sha256: String,
    },
    /// The certificate expires within the renewal period. The value is the number of days left.
    Expiring(i64),
    /// The certificate is not valid until this time, because a clock was wrong when it was issued.
    NotYet(#[schemars(with = "String")] Timestamp),
    /// The CA's certificate has been or is about to be renewed with the same key.
    #[serde(rename = "authority")]
    Ca,
    /// The CA is being rotated. The value is the name of the new CA.
    Rotation(String),
    /// The guard no longer renews the certificate, which expires before its CA.
    Unguarded,
    /// Some of the names in the certificate are missing or wrong.
    Names(String),
    /// The certificate is unusable. The value says why: another CA signed it, it does not match its key, or it
    /// cannot be read.
    Broken(String),
}

/// A stage of `--move-in`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum MovePart {
    /// Does the slow preparation while the source cluster still accepts writes.
    Prepare,
    /// Blocks writes to the source cluster.
    Fence,
    /// Copies the source cluster's data to the first member's volume.
    Copy,
    /// Waits for the user to stop the source cluster. If its data has changed since the copy, `fence` and `copy`
    /// are repeated first.
    Stop,
}
