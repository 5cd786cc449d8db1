//! The `World` trait, through which a run does all its reads and writes. It is implemented for the live cluster and
//! for the simulator in the tests.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use jiff::Timestamp;

use super::{Failure, OnVolume};
use crate::{
    backup::snapshot::Confirmed,
    clients::etcd::{Change, KeyWrite},
    plan::SnapshotFile,
    value::{
        access::{self, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Handshake, Request, Side, Writes},
        key::Key,
        key_restore::KeyRestore,
        member::{Alarm, DataHash, Id, Membership, Status},
        metrics::MemberMetrics,
        object::{Object, ObjectKey},
        quantity::Quantity,
        revocation::ClientCertificate,
        source::{Fence, Position, Question, SourceState},
        transfer::Transfer,
    },
    world::{
        observed::{
            Conflict, DryRun, Event, Evidence, Journal, Lookup, Neighbours, Node, Pod, Pvc, SecretFacts,
            journal::Snapshot, stack_record::StackRecord,
        },
        rules::pvcs::disk_waits::PvcUser,
    },
};

/// A run's interface to Kubernetes, etcd and backup storage. Members are identified by ordinal, and `via` is the
/// ordinal of the member that a request is sent to.
#[expect(async_fn_in_trait, reason = "one task runs all of it; nothing needs to be Send")]
pub trait World {
    /// The current time.
    fn now(&self) -> Timestamp;
    /// Sleeps for `time`.
    async fn sleep(&self, time: Duration);
    /// Generates a new cluster token.
    fn token(&self) -> String;
    /// Asks the API server for this run's user name. Returns `None` if the server cannot say.
    async fn kubernetes_user(&self) -> Option<String>;

    /// Reads an object. The values of Secrets are omitted.
    async fn object(&self, key: &ObjectKey) -> Lookup<Object>;
    /// Reads a member's pod.
    async fn pod(&self, ordinal: usize) -> Lookup<Pod>;
    /// Returns the current resource version of the list of the members' pods.
    async fn pod_list_version(&self) -> Result<String, Failure>;
    /// Returns the last status of each member's pod that was deleted after that version.
    async fn pods_deleted_since(&self, version: &str) -> Result<Vec<Pod>, Failure>;
    /// Reads a member's PVC.
    async fn pvc(&self, ordinal: usize) -> Lookup<Pvc>;
    /// Reads a node.
    async fn node(&self, name: &str) -> Lookup<Node>;
    /// Returns the warning Events for a member's pod, newest first. If the member's PVC is unbound or expanding, the
    /// PVC's Events follow. If the pod does not exist, returns the Events that explain why. Returns `None` if the
    /// Events cannot be read.
    async fn events(&self, ordinal: usize) -> Option<Vec<Event>>;
    /// Collects Events and log findings about a member that is down. The ID is used to search its peers' logs.
    async fn evidence(&self, ordinal: usize, id: Option<Id>) -> Evidence;
    /// Returns the warning Events for a helper pod and for its unbound PVCs. Leaves out whatever cannot be read.
    async fn helper_pod_events(&self, pod: &Object) -> Vec<Event>;
    /// Returns the pod that keeps the backup PVC of `pod` attached to one node, if such a pod is known.
    async fn backup_pvc_user(&self, pod: &Object) -> Option<PvcUser>;

    /// Reads a certificate Secret and describes its contents.
    async fn secret(&self, key: &ObjectKey) -> Lookup<SecretFacts>;
    /// Dry-runs the pod that the StatefulSet would now create for a member.
    async fn successor(&self, ordinal: usize) -> DryRun;

    /// Creates an object.
    async fn create(&self, object: &Object) -> Result<(), Failure>;
    /// Applies an object, provided that the live object has this UID and resource version. If `uid` is `None`, the
    /// object must not exist yet. Only the conflicts listed in `take` are forced.
    async fn apply(
        &self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
        take: &[Conflict],
    ) -> Result<(), Failure>;
    /// Applies the StatefulSet with this UID, but with the pod template of the ControllerRevision `revision`. `applied`
    /// is the body that replaced that template. Foreign fields are left alone.
    async fn restore_template(&self, applied: &Object, uid: &str, revision: &str) -> Result<(), Failure>;
    /// Takes ownership of an object's fields from its previous managers, provided that it has this UID and resource
    /// version. Does nothing if the object is already adopted.
    async fn adopt(&self, object: &Object, uid: &str, version: Option<&str>) -> Result<(), Failure>;
    /// Removes the field at this JSON pointer from the object with this UID and version.
    async fn remove_at(
        &self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Failure>;
    /// Deletes the object with this UID, gracefully. Does nothing if it is gone or was recreated. The object may
    /// continue to exist for a while.
    async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Failure>;
    /// Deletes all member pods with a grace period of a few seconds. This only saves time, so an implementation may
    /// do nothing.
    async fn hurry_members(&self) -> Result<(), Failure>;
    /// Disables the Helm release of an adopted cluster. Does nothing if it is already disabled.
    async fn hide_helm_release(&self, namespace: &str, release: &str) -> Result<(), Failure>;
    /// Removes these objects from every revision of a Helm release that still lists them.
    async fn take_out(
        &self,
        namespace: &str,
        release: &str,
        objects: &BTreeSet<String>,
    ) -> Result<(), Failure>;
    /// Runs a script in a container of a member's pod, and fails if the script does.
    async fn run_in(&self, ordinal: usize, container: &str, script: &str) -> Result<(), Failure>;
    /// Deletes the object, provided that its UID and resource version are unchanged. The deletion may take a while to
    /// complete.
    async fn delete_as_read(&self, object: &Object) -> Result<(), Failure>;
    /// Stops managing the object, provided that it is unchanged since it was read. Removes this tool's `managedFields`
    /// entries and, except on PVCs, this tool's two labels.
    async fn release(&self, object: &Object) -> Result<(), Failure>;
    /// Lists the other objects in the stack's namespace.
    async fn neighbours(&self) -> Lookup<Neighbours>;
    /// Deletes the object with this UID and resource version, orphaning its dependents. Does nothing if the object is
    /// gone. The deletion may take a while to complete.
    async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Failure>;
    /// Requests a larger volume for the PVC with this UID and version.
    async fn grow(&self, key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> Result<(), Failure>;
    /// Sets annotations on the object with this UID, without owning any other field.
    async fn annotate(
        &self,
        key: &ObjectKey,
        uid: &str,
        annotations: &BTreeMap<String, String>,
    ) -> Result<(), Failure>;
    /// Applies a merge patch to the metadata of the object with this UID.
    async fn patch_metadata(
        &self,
        key: &ObjectKey,
        uid: &str,
        patch: &serde_json::Value,
    ) -> Result<(), Failure>;
    /// Writes the Secret that an application mounts, or its password.
    async fn bind(&self, binding: &Binding, binds: Binds) -> Result<(), Failure>;
    /// Issues a certificate into the Secret with this UID. If `uid` is `None`, the Secret must not exist yet. Only
    /// the conflicts listed in `take` are forced. An application's certificate is recorded before it is written.
    async fn issue(
        &self,
        object: &Object,
        request: &Request,
        ca: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
        take: &[Conflict],
    ) -> Result<(), Failure>;
    /// Adds client certificates to the record in the client CA's Secret, or marks them as revoked.
    async fn record_certificates(&self, certificates: &[ClientCertificate]) -> Result<(), Failure>;

    /// Performs a TLS handshake with a member's client or peer port. Returns `None` if the member does not respond.
    async fn handshake(&self, ordinal: usize, side: Side) -> Option<Handshake>;
    /// Asks a member for its status.
    async fn status(&self, ordinal: usize) -> Result<Status, Failure>;
    /// How many bytes are free on a member's volume.
    async fn free_bytes(&self, ordinal: usize) -> Result<u64, Failure>;
    /// Fetches a member's metrics.
    async fn metrics(&self, ordinal: usize) -> Result<MemberMetrics, Failure>;
    /// The peers that this member has just logged as unreachable, each with the error.
    async fn unreached(&self, ordinal: usize) -> BTreeMap<Id, String>;
    /// Fetches the member list with a linearizable read, which requires a quorum.
    async fn members(&self, via: usize) -> Result<Membership, Failure>;
    /// Fetches one voter's local member list, which may be outdated.
    async fn members_applied(&self, via: usize) -> Result<Membership, Failure>;
    /// Fetches the active alarms.
    async fn alarms(&self, via: usize) -> Result<Vec<Alarm>, Failure>;
    /// The hash of a member's data up to a revision.
    async fn hash(&self, via: usize, revision: i64) -> Result<DataHash, Failure>;
    /// Sends a change to etcd. Returns [`Failure::Unknown`] if the request failed but may still have taken effect, in
    /// which case the caller must read the state again.
    async fn change(&self, via: usize, change: &Change) -> Result<(), Failure>;
    /// Changes a user or role, or enables or disables authentication. Does nothing if the change is already in place.
    /// A new password is read from its Secret, which must still have the version in `password`.
    async fn change_auth(
        &self,
        via: usize,
        change: &access::Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Failure>;
    /// Computes the writes needed to restore these keys, based on the cluster's state at the plan's revision.
    async fn keys_to_write(&self, via: usize, keys: &KeyRestore) -> Result<Vec<KeyWrite>, Failure>;
    /// The keys under the prefix that have been written or deleted since the revision of the plan.
    async fn changed_keys(&self, via: usize, keys: &KeyRestore) -> Result<BTreeSet<Key>, Failure>;
    /// Sends writes in one request through one voter. Returns `true` for each write that happened, and `false` for
    /// each write that was skipped because its key had changed.
    async fn write_keys(&self, via: usize, writes: &[KeyWrite]) -> Result<Vec<bool>, Failure>;
    /// Sends a snapshot file to a waiting helper pod, provided that the file is unchanged. An interrupted transfer
    /// returns [`Failure::Refused`], so that it is not retried.
    async fn send_snapshot(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure>;
    /// Tells the pod that holds a staged snapshot that the members have stopped. Safe to call more than once.
    async fn mark_stopped(&self, pod: &ObjectKey) -> Result<(), Failure>;
    /// Reads the state of the source, the etcd cluster that `--move-in` copies.
    async fn read_source(&self) -> Result<SourceState, Failure>;
    /// Reads the `--move-in` source's position in its history, confirmed by a quorum of its members.
    async fn source_position(&self, cluster_id: Id) -> Result<Position, Failure>;
    /// Returns the endpoints of the `--move-in` source that still respond.
    async fn source_running(&self) -> Result<Vec<String>, Failure>;
    /// Tests a snapshot of the `--move-in` source in a drill. Returns `pod` with enough disk space for the next
    /// snapshot.
    async fn try_source(&self, cluster_id: Id, pod: &Object) -> Result<Object, Failure>;
    /// Saves a snapshot of the `--move-in` source, and returns it with the data hash that the source's members agree
    /// on. If `pod` names a waiting helper pod, also sends the snapshot there. The returned flag is `true` if the pod
    /// has received the snapshot, and `false` if it still has to be sent.
    async fn save_source(
        &self,
        cluster_id: Id,
        pod: Option<&ObjectKey>,
    ) -> Result<((SnapshotFile, DataHash), bool), Failure>;
    /// Raises or disarms the fence, the CORRUPT alarm that blocks writes to the `--move-in` source.
    async fn fence_source(&self, fence: Fence, is_raised: bool) -> Result<(), Failure>;
    /// Asks the user to approve blocking writes to the `--move-in` source, or to stop the source. Fails if they
    /// decline.
    ///
    /// Returns the source positions observed while waiting for the answer. If the source has changed, the positions
    /// are returned even if the user declined.
    async fn ask_person(&self, question: Question, fence: Fence) -> Result<Vec<Position>, Failure>;
    /// Returns `pod` with enough disk space for the snapshot.
    async fn with_room(&self, pod: Object, file: &SnapshotFile) -> Object;
    /// Returns a version of the pod that downloads the snapshot directly from its bucket, or `None` if that is not
    /// possible.
    fn fetching(&self, pod: &Object, file: &SnapshotFile) -> Option<Object>;
    /// Returns the download progress of a pod built by `fetching`, or `None` if the pod reports none.
    async fn transfer_in(&self, pod: &ObjectKey) -> Option<Transfer>;
    /// Saves a snapshot of one voter's database, and verifies it.
    async fn snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure>;
    /// Runs a pod that reads a copy of the database on a volume. If the revision of the database is higher than
    /// `above`, the database is saved as a snapshot of this cluster.
    async fn read_volume(&self, pod: &Object, cluster: Id, above: i64) -> Result<OnVolume, Failure>;
    /// Runs a pod that lists the data directories on the first member's volume.
    async fn list_data_dirs(&self) -> Result<Vec<String>, Failure>;
    /// Reads a whole snapshot on the machine or in the pod where a restore would read it. An implementation can skip
    /// this if its snapshots cannot change after they are verified.
    async fn read_back(&self, file: &SnapshotFile) -> Result<(), Failure>;
    /// Stores the stack's record beside the backups, after the CAs that it names.
    async fn store_record(&self, record: &StackRecord) -> Result<(), Failure>;

    /// Decrypts the CA with this public key hash from `file`, and writes it to its Secret unless that has a certificate.
    /// `uid` is `None` if the Secret must not exist yet.
    async fn restore_ca(
        &self,
        object: &Object,
        uid: Option<&str>,
        file: &str,
        key_sha256: &str,
    ) -> Result<(), Failure>;

    /// Records, next to the backups if there are any, that the user has chosen this voter's data. `source` is the
    /// origin of that data, if known.
    async fn record_choice(&self, via: usize, source: Option<String>) -> Result<(), Failure>;
    /// Records, next to the backups if there are any, that the stack's data was deleted on purpose.
    async fn mark_destroyed(&self) -> Result<(), Failure>;
    /// Returns the IDs in `among` that the voter's database marks as removed.
    async fn marked_removed(&self, via: usize, among: &[Id]) -> Result<Vec<Id>, Failure>;

    /// Reads the journal, which is empty before the first run.
    async fn journal(&self) -> Result<Journal, Failure>;
    /// Writes the journal, if it is unchanged since this run last read or wrote it.
    async fn write_journal(&self, journal: &Journal) -> Result<(), Failure>;
    /// Renews the lock if it is due. Nothing may be written after a failure, until a later call succeeds.
    ///
    /// Fails with [`Failure::Unknown`] if the lock may have expired because the API server does not answer, and with
    /// [`Failure::LockLost`] if the lock is lost for good.
    async fn hold_lock(&self) -> Result<(), Failure>;
}
