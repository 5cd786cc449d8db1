//! Everything that a run reads and changes, as one trait: implemented by the live cluster
//! and by the simulator in the tests.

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
        member::{Alarm, DataHash, Id, Membership, Status},
        object::{Object, ObjectKey},
        put_back::PutBack,
        quantity::Quantity,
        source::{Fence, Position, Question, SourceReading},
        transfer::Transfer,
        vitals::Vitals,
    },
    world::observed::{
        Claim, Conflict, Event, Evidence, Journal, Lookup, Neighbours, Node, Pod, Proposal, SecretFacts,
        journal::Snapshot,
    },
};

/// What a run reads and changes. Members are named by ordinal, and `via` is the ordinal of the member that a
/// request is sent to.
#[expect(async_fn_in_trait, reason = "one task runs all of it; nothing needs to be Send")]
pub trait World {
    /// The current time.
    fn now(&self) -> Timestamp;
    /// Waits for this long.
    async fn sleep(&self, time: Duration);
    /// A new cluster token.
    fn token(&self) -> String;

    /// One object, without Secret values.
    async fn object(&self, key: &ObjectKey) -> Lookup<Object>;
    /// A member's pod.
    async fn pod(&self, ordinal: usize) -> Lookup<Pod>;
    /// A member's claim.
    async fn claim(&self, ordinal: usize) -> Lookup<Claim>;
    /// A node.
    async fn node(&self, name: &str) -> Lookup<Node>;
    /// Warnings about a member's pod, newest first, then about its claim while it has no
    /// volume. Without a pod, why none is created.
    async fn events(&self, ordinal: usize) -> Vec<Event>;
    /// What is reported about a member that does not serve. Its peers' logs name it by this ID.
    async fn evidence(&self, ordinal: usize, _id: Option<Id>) -> Evidence {
        Evidence { events: self.events(ordinal).await, ..Evidence::default() }
    }

    /// What a Secret with a certificate contains.
    async fn secret(&self, key: &ObjectKey) -> Lookup<SecretFacts> {
        Lookup::Failed(format!("`{key}` cannot be read"))
    }
    /// The answer to a dry-run of the pod that the StatefulSet would create for a member now.
    async fn successor(&self, _ordinal: usize) -> Proposal {
        Proposal::Failed("there are no dry-runs".to_owned())
    }

    /// Creates an object.
    async fn create(&self, object: &Object) -> Result<(), Failure>;
    /// Applies an object that has this uid and version, or does not exist if there is no
    /// uid. With `take`, a conflict in exactly these fields is forced.
    async fn apply(
        &self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
        take: &[Conflict],
    ) -> Result<(), Failure>;
    /// Transfers the fields of an object's previous managers to us, if it has this uid
    /// and version. Does nothing if that is already done.
    async fn adopt(&self, object: &Object, uid: &str, version: Option<&str>) -> Result<(), Failure>;
    /// Removes the field at this JSON pointer from the object with this uid and
    /// version.
    async fn remove_at(
        &self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Failure>;
    /// Deletes the object with this uid, gracefully. Does nothing if it is gone or was
    /// recreated. The object may continue to exist for a while.
    async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Failure>;
    /// Deletes the pods of all members, which are killed unless they stop within seconds. This only saves time, so
    /// an implementation may do nothing.
    async fn hurry_members(&self) -> Result<(), Failure> {
        Ok(())
    }
    /// Sets a Helm release aside. Does nothing if that is already done.
    async fn set_aside(&self, namespace: &str, release: &str) -> Result<(), Failure>;
    /// Removes these objects from every revision of a Helm release that still lists them.
    async fn take_out(
        &self,
        _namespace: &str,
        release: &str,
        _objects: &BTreeSet<String>,
    ) -> Result<(), Failure> {
        Err(Failure::Refused(format!("Helm release `{release}` cannot be changed")))
    }
    /// Runs a script in a container of a member's pod, and fails if the script does.
    async fn run_in(&self, ordinal: usize, container: &str, script: &str) -> Result<(), Failure>;
    /// Deletes the object exactly as it was read, by uid and version. It may continue to
    /// exist for a while.
    async fn delete_as_read(&self, object: &Object) -> Result<(), Failure>;
    /// Releases the object as it was read: removes this tool's two labels, except from a
    /// claim, and its entries in the list of field managers.
    async fn release(&self, object: &Object) -> Result<(), Failure>;
    /// What else is in the namespace.
    async fn neighbours(&self) -> Lookup<Neighbours>;
    /// Deletes the object with this uid and version, but not what it owns. Does nothing
    /// if it is gone. It may continue to exist for a while.
    async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Failure>;
    /// Requests a larger volume for the claim with this uid and version.
    async fn grow(&self, key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> Result<(), Failure>;
    /// Sets annotations on the object with this uid, without owning any other field.
    async fn annotate(
        &self,
        key: &ObjectKey,
        _uid: &str,
        _annotations: &BTreeMap<String, String>,
    ) -> Result<(), Failure> {
        Err(Failure::Refused(format!("`{key}` cannot be annotated")))
    }
    /// Applies a merge patch to the metadata of the object with this uid.
    async fn patch_metadata(
        &self,
        key: &ObjectKey,
        _uid: &str,
        _patch: &serde_json::Value,
    ) -> Result<(), Failure> {
        Err(Failure::Refused(format!("`{key}` cannot be labelled")))
    }
    /// Writes the Secret that an application mounts, or its password.
    async fn bind(&self, binding: &Binding, _binds: Binds) -> Result<(), Failure> {
        Err(Failure::Refused(format!("`{}` cannot be written", binding.object.key)))
    }
    /// Issues a certificate into a Secret, which must have this uid, or not exist if
    /// there is none. With `take`, a conflict in exactly these fields is forced.
    async fn issue(
        &self,
        object: &Object,
        request: &Request,
        authority: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
        take: &[Conflict],
    ) -> Result<(), Failure>;

    /// What a member says in a TLS handshake on this side; `None` if it does not answer.
    async fn handshake(&self, ordinal: usize, side: Side) -> Option<Handshake>;
    /// A member's own status.
    async fn status(&self, ordinal: usize) -> Result<Status, Failure>;
    /// How many bytes are free on a member's volume.
    async fn free_bytes(&self, _ordinal: usize) -> Result<u64, Failure> {
        Err(Failure::Refused("nothing measures volumes".to_owned()))
    }
    /// What a member's metrics say.
    async fn vitals(&self, _ordinal: usize) -> Result<Vitals, Failure> {
        Ok(Vitals::default())
    }
    /// The peers that this member has just logged as unreachable, each with the error.
    async fn unreached(&self, _ordinal: usize) -> BTreeMap<Id, String> {
        BTreeMap::new()
    }
    /// The member list, confirmed by a quorum, from one voter.
    async fn members(&self, via: usize) -> Result<Membership, Failure>;
    /// The member list as one voter has applied it, which may be outdated.
    async fn members_applied(&self, via: usize) -> Result<Membership, Failure> {
        self.members(via).await
    }
    /// The alarms that are raised, from one voter.
    async fn alarms(&self, via: usize) -> Result<Vec<Alarm>, Failure>;
    /// The hash of a member's data up to a revision.
    async fn hash(&self, via: usize, revision: i64) -> Result<DataHash, Failure>;
    /// Changes something in etcd through one voter. Returns [`Failure::Unknown`] if the change may have been made
    /// all the same: the next read decides.
    async fn change(&self, via: usize, change: &Change) -> Result<(), Failure>;
    /// Changes a user or role, or enables or disables auth, through one voter. Does nothing
    /// if that is already done. A new password is read from its Secret, which must still have
    /// this version.
    async fn change_auth(
        &self,
        via: usize,
        change: &access::Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Failure>;
    /// The writes that put these keys back, as one voter had them at the revision of the plan.
    async fn keys_to_write(&self, _via: usize, _keys: &PutBack) -> Result<Vec<KeyWrite>, Failure> {
        Err(Failure::Refused("keys cannot be read".to_owned()))
    }
    /// The keys under the prefix that have been written or deleted since the revision of the plan.
    async fn changed_keys(&self, _via: usize, _keys: &PutBack) -> Result<BTreeSet<Key>, Failure> {
        Err(Failure::Refused("keys cannot be watched".to_owned()))
    }
    /// Sends writes in one request through one voter. Returns `true` for each write that happened, and `false` for
    /// each whose key had changed.
    async fn write_keys(&self, _via: usize, _writes: &[KeyWrite]) -> Result<Vec<bool>, Failure> {
        Err(Failure::Refused("keys cannot be written".to_owned()))
    }
    /// Sends the snapshot in this file to the pod that waits for it, unless the file has changed. Returns
    /// [`Failure::Refused`] if the transfer broke off, so that the snapshot is not sent again.
    async fn send_snapshot(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure>;
    /// Tells a pod that keeps a snapshot that the members have stopped. Does nothing if the pod was told before.
    async fn mark_stopped(&self, pod: &ObjectKey) -> Result<(), Failure> {
        Err(Failure::Refused(format!("`{pod}` cannot be reached")))
    }
    /// Reads the state of the source of a move.
    async fn read_source(&self) -> Result<SourceReading, Failure> {
        no_source()
    }
    /// How far the source has got in its history, as a quorum of the source confirms it.
    async fn source_position(&self, _cluster_id: Id) -> Result<Position, Failure> {
        no_source()
    }
    /// The endpoints of the source at which a member still answers.
    async fn source_running(&self) -> Result<Vec<String>, Failure> {
        no_source()
    }
    /// Proves a snapshot of the source in a drill. Returns `pod` with enough disk for the next snapshot.
    async fn try_source(&self, _cluster_id: Id, _pod: &Object) -> Result<Object, Failure> {
        no_source()
    }
    /// Saves a snapshot of the source, and returns it with the hash on which the members of the source agree.
    async fn save_source(&self, _cluster_id: Id) -> Result<(SnapshotFile, DataHash), Failure> {
        no_source()
    }
    /// Like `save_source`, but also sends the snapshot to this pod, which waits for one. The flag is `true` if the
    /// pod has received the snapshot, and `false` if it still has to be sent.
    async fn save_and_send_source(
        &self,
        cluster_id: Id,
        _pod: &ObjectKey,
    ) -> Result<((SnapshotFile, DataHash), bool), Failure> {
        Ok((self.save_source(cluster_id).await?, false))
    }
    /// Raises the fence on the source if `is_raised` is `true`, and lifts it otherwise.
    async fn fence_source(&self, _fence: Fence, _is_raised: bool) -> Result<(), Failure> {
        no_source()
    }
    /// Asks the person to agree to the fence, or to stop the source, and fails unless they do. Returns the
    /// positions at which the fenced source was seen meanwhile. If those show that the source has changed, they are
    /// returned whatever the answer.
    async fn ask_person(&self, _question: Question, _fence: Fence) -> Result<Vec<Position>, Failure> {
        no_source()
    }
    /// This pod, with the disk that it needs for the snapshot.
    async fn with_room(&self, pod: Object, _file: &SnapshotFile) -> Object {
        pod
    }
    /// This pod, changed so that it reads the snapshot from its bucket; `None` if no pod can.
    fn fetching(&self, _pod: &Object, _file: &SnapshotFile) -> Option<Object> {
        None
    }
    /// How far a pod from `fetching` has got with its transfer; `None` if the pod does not say.
    async fn transfer_in(&self, _pod: &ObjectKey) -> Option<Transfer> {
        None
    }
    /// Saves a snapshot of one voter's database, and verifies it.
    async fn snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure>;
    /// Runs a pod that reads a copy of the database on a volume. If the revision of the database is higher than
    /// `above`, the database is saved as a snapshot of this cluster.
    async fn read_volume(&self, pod: &Object, _cluster: Id, _above: i64) -> Result<OnVolume, Failure> {
        Err(Failure::Refused(format!("`{}` cannot be run", pod.key)))
    }
    /// Reads a snapshot to its end, on the machine or in the pod where a restore would read it. An implementation
    /// whose snapshots cannot change after they were verified may do nothing.
    async fn read_back(&self, _file: &SnapshotFile) -> Result<(), Failure> {
        Ok(())
    }
    /// Records beside the backups, if there are any, that a person has chosen the data which this voter has.
    /// `source` says where that data came from, if that is known.
    async fn record_choice(&self, _via: usize, _source: Option<String>) -> Result<(), Failure> {
        Ok(())
    }
    /// Which of these members one voter's database marks as removed.
    async fn marked_removed(&self, via: usize, among: &[Id]) -> Result<Vec<Id>, Failure>;

    /// The journal; an empty one before the first run.
    async fn journal(&self) -> Result<Journal, Failure>;
    /// Writes the journal, if it is unchanged since this run last read or wrote it.
    async fn write_journal(&self, journal: &Journal) -> Result<(), Failure>;
    /// Renews the lock if it is due, and fails if it was lost.
    async fn hold_lock(&self) -> Result<(), Failure>;
}

fn no_source<T>() -> Result<T, Failure> {
    Err(Failure::Refused("there is no source to move in".to_owned()))
}
