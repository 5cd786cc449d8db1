//! Implements `World` for a real cluster, using the API server and a port-forward to each member.
//!
//! The methods are documented on the trait. Most delegate to a client, and the longer ones are in submodules.

use std::{
    collections::{BTreeMap, BTreeSet},
    hash::{BuildHasher, Hasher, RandomState},
    time::Duration,
};

use jiff::Timestamp;
use tokio::sync::Mutex;

use super::{Failure, OnVolume, World};
use crate::{
    backup::{
        self,
        snapshot::{self, Confirmed},
    },
    clients::{
        etcd::{self, Change, KeyWrite},
        kubernetes::{self, BindingOutcome, Expect, Reader, Version, Writer},
        tunnel,
    },
    desired::{Desired, Names, RECEIVER, fetching, relay_pod_keys},
    plan::SnapshotFile,
    value::{
        access::{self, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Credentials, Handshake, Request, Side, Writes},
        key::Key,
        key_restore::KeyRestore,
        member::{Alarm, DataHash, Id, Membership, Status},
        metrics::MemberMetrics,
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
        revocation::ClientCertificate,
        source::{Fence, Position, Question, SourceState},
        transfer::{Transfer, TransferSignal},
    },
    world::{
        observed::{
            self, Conflict, DryRun, Journal, Lookup, Neighbours, Node, Pod, Pvc, SecretFacts,
            journal::Snapshot, stack_record::StackRecord,
        },
        rules::pvcs::disk_waits::PvcUser,
    },
};

mod bucket;
mod journal;
mod keys;
mod lock;
mod members;
mod record;
mod secrets;
mod snapshots;
mod source;
mod upload;

use lock::HeldLock;
pub use lock::{LOCK_SECONDS, UNRENEWED_SECONDS};
pub(crate) use snapshots::SnapshotState;
use snapshots::refused;
pub use source::Person;

/// A cluster, its members, and the lock on them.
pub struct LiveWorld {
    reader: Reader,
    writer: Writer,
    desired: Desired,
    names: Names,
    clock: fn() -> Timestamp,
    lock: Mutex<HeldLock>,
    /// The version of the journal that this run last read or wrote; `None` if it has seen no journal.
    journal: Mutex<Option<Version>>,
    /// The operator certificate, once it has been read.
    credentials: Mutex<Option<Credentials>>,
    /// The cached clients of the members, by ordinal.
    members: Mutex<BTreeMap<usize, etcd::Client>>,
    snapshots: SnapshotState,
    /// The source cluster of `--move-in`, or an error message if its environment variables are unusable. Set on first
    /// use.
    move_source: std::sync::OnceLock<Result<etcd::SourceCluster, String>>,
    /// When this run was told that the source has stopped.
    pub(crate) source_stopped_at: Mutex<Option<tokio::time::Instant>>,
    /// Asks the user to approve blocking writes on a move's source, and to stop the source. `None` if there
    /// is nobody to ask.
    pub(crate) person: Option<Person>,
}

impl LiveWorld {
    /// Acquires the lock as `identity`. `is_dead` reports whether the current holder is known to have exited.
    ///
    /// # Errors
    ///
    /// Returns [`kubernetes::Error::Locked`] if another run holds the lock.
    pub(crate) async fn locked(
        reader: Reader,
        writer: Writer,
        desired: &Desired,
        identity: &str,
        clock: fn() -> Timestamp,
        is_dead: impl Fn(&str) -> bool,
        snapshots: SnapshotState,
    ) -> Result<Self, kubernetes::Error> {
        let now = reader.to_server_time(clock());
        let lock = writer.lock(&desired.names, identity, now, LOCK_SECONDS, is_dead).await?;
        Ok(LiveWorld {
            reader,
            writer,
            desired: desired.clone(),
            names: desired.names.clone(),
            clock,
            lock: Mutex::new(HeldLock::new(lock, identity, now)),
            journal: Mutex::new(None),
            credentials: Mutex::new(None),
            members: Mutex::new(BTreeMap::new()),
            snapshots,
            move_source: Default::default(),
            source_stopped_at: Mutex::default(),
            person: None,
        })
    }
}

impl World for LiveWorld {
    fn now(&self) -> Timestamp {
        self.reader.to_server_time((self.clock)())
    }

    async fn sleep(&self, time: Duration) {
        tokio::time::sleep(time).await;
    }

    /// The token has to be unique, but not secret, so the random seed of a standard hasher is enough.
    fn token(&self) -> String {
        let random = || RandomState::new().build_hasher().finish();
        format!("{}-{}-{:016x}{:016x}", self.names.namespace, self.names.stack, random(), random())
    }

    async fn object(&self, key: &ObjectKey) -> Lookup<Object> {
        self.reader.object(key).await
    }

    async fn pod(&self, ordinal: usize) -> Lookup<Pod> {
        self.reader.pod(&self.names, ordinal).await
    }

    async fn pod_list_version(&self) -> Result<String, Failure> {
        Ok(self.reader.pod_list_version(&self.names).await?)
    }

    async fn pods_deleted_since(&self, version: &str) -> Result<Vec<Pod>, Failure> {
        Ok(self.reader.pods_deleted_since(&self.names, version).await?)
    }

    async fn pvc(&self, ordinal: usize) -> Lookup<Pvc> {
        self.reader.pvc(&self.names, ordinal).await
    }

    async fn node(&self, name: &str) -> Lookup<Node> {
        self.reader.node(name).await
    }

    async fn events(&self, ordinal: usize) -> Option<Vec<observed::Event>> {
        self.reader.member_events(&self.names, ordinal).await
    }

    async fn helper_pod_events(&self, pod: &Object) -> Vec<observed::Event> {
        self.reader.pod_and_pvc_events(pod).await
    }

    async fn backup_pvc_user(&self, pod: &Object) -> Option<PvcUser> {
        backup::store::shared_pvc::backup_pvc_user(&self.reader, pod).await
    }

    async fn evidence(&self, ordinal: usize, id: Option<Id>) -> observed::Evidence {
        let pods = self.reader.pods(&self.names).await.ok().and_then(|pods| pods.found().cloned());
        let by_member = self
            .reader
            .collect_evidence(&self.names, &pods.unwrap_or_default(), &[(ordinal, id)], self.now())
            .await;
        by_member.into_values().next().unwrap_or_default()
    }

    async fn secret(&self, key: &ObjectKey) -> Lookup<SecretFacts> {
        self.reader.secret_facts(&self.names, key).await
    }

    async fn successor(&self, ordinal: usize) -> DryRun {
        self.reader.dry_run_replacement_pod(&self.names, ordinal).await
    }

    async fn create(&self, object: &Object) -> Result<(), Failure> {
        self.writer.create(object).await.map(drop).map_err(Failure::from)
    }

    async fn apply(
        &self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        let resource_version = version.map(str::to_owned);
        let expect =
            uid.map_or(Expect::Absent, |uid| Expect::Present { uid: uid.to_owned(), resource_version });
        let applied = match take {
            [] => self.writer.apply(object, &expect).await,
            take => self.writer.apply_taking(object, &expect, take).await,
        };
        applied.map(drop).map_err(Failure::from)
    }

    async fn restore_template(&self, applied: &Object, uid: &str, revision: &str) -> Result<(), Failure> {
        self.writer.restore_template(applied, uid, revision).await.map_err(Failure::from)
    }

    async fn adopt(&self, object: &Object, uid: &str, version: Option<&str>) -> Result<(), Failure> {
        self.writer.adopt(object, uid, version).await.map_err(Failure::from)
    }

    async fn remove_at(
        &self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Failure> {
        self.writer.remove_at(key, uid, version, pointer).await.map_err(Failure::from)
    }

    async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Failure> {
        let deleted = self.writer.delete(key, uid).await;
        if key.kind == Kind::Pod
            && let Some(ordinal) = self.names.ordinal_named(&key.name)
        {
            self.members.lock().await.remove(&ordinal);
        }
        deleted.map_err(Failure::from)
    }

    async fn hurry_members(&self) -> Result<(), Failure> {
        let Lookup::Found(pods) = self.reader.pods(&self.names).await? else { return Ok(()) };
        let delete = async |pod: &Pod| {
            let key = ObjectKey::new(Kind::Pod, &self.names.namespace, &pod.name);
            self.writer.delete_with_grace_period(&key, &pod.uid, Some(2)).await
        };
        let members = pods.iter().filter(|pod| self.names.ordinal_named(&pod.name).is_some());
        Ok(futures::future::try_join_all(members.map(delete)).await.map(drop)?)
    }

    async fn hide_helm_release(&self, namespace: &str, release: &str) -> Result<(), Failure> {
        self.writer.hide_helm_release(namespace, release).await.map_err(Failure::from)
    }

    async fn take_out(
        &self,
        namespace: &str,
        release: &str,
        objects: &BTreeSet<String>,
    ) -> Result<(), Failure> {
        self.writer.remove_from_release(&self.names, namespace, release, objects).await.map_err(Failure::from)
    }

    async fn run_in(&self, ordinal: usize, container: &str, script: &str) -> Result<(), Failure> {
        self.writer.run_in(&self.names.pod(ordinal), container, script).await.map_err(Failure::from)
    }

    async fn delete_as_read(&self, object: &Object) -> Result<(), Failure> {
        self.writer.delete_as_read(object).await.map_err(Failure::from)
    }

    async fn release(&self, object: &Object) -> Result<(), Failure> {
        self.writer.release(object).await.map_err(Failure::from)
    }

    async fn neighbours(&self) -> Lookup<Neighbours> {
        // The run has already deleted the stack's own objects. Only a relay pod may still be terminating.
        match self.reader.neighbours(&self.names, &relay_pod_keys(&self.names)).await {
            Ok(neighbours) => Lookup::Found(neighbours),
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }

    async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Failure> {
        self.writer.orphan(key, uid, version).await.map_err(Failure::from)
    }

    async fn grow(&self, key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> Result<(), Failure> {
        self.writer.grow(key, uid, version, size).await.map_err(Failure::from)
    }

    async fn annotate(
        &self,
        key: &ObjectKey,
        uid: &str,
        annotations: &BTreeMap<String, String>,
    ) -> Result<(), Failure> {
        self.writer.annotate(key, uid, annotations).await.map_err(Failure::from)
    }

    async fn patch_metadata(
        &self,
        key: &ObjectKey,
        uid: &str,
        patch: &serde_json::Value,
    ) -> Result<(), Failure> {
        self.writer.patch_metadata(key, uid, patch.clone()).await.map_err(Failure::from)
    }

    async fn issue(
        &self,
        object: &Object,
        request: &Request,
        ca: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        self.issue_certificate(object, request, ca, uid, writes, take).await
    }

    async fn record_certificates(&self, certificates: &[ClientCertificate]) -> Result<(), Failure> {
        let ca = self.names.client_ca();
        Ok(self.writer.record_client_certificates(&ca, certificates, self.now()).await?)
    }

    async fn bind(&self, binding: &Binding, binds: Binds) -> Result<(), Failure> {
        match self.writer.write_binding(binding, binds).await? {
            BindingOutcome::Done => Ok(()),
            BindingOutcome::Refused(reason) => Err(refused(reason)),
        }
    }

    async fn handshake(&self, ordinal: usize, side: Side) -> Option<Handshake> {
        let pod = self.reader.pod(&self.names, ordinal).await;
        let presented = self.reader.credentials_in(&self.names, &self.names.presented(side)).await;
        tunnel::said(&self.reader, &self.names, pod.found()?, side, presented.found()).await
    }

    async fn status(&self, ordinal: usize) -> Result<Status, Failure> {
        self.send_member_request(ordinal, async |member| member.status().await).await
    }

    async fn free_bytes(&self, ordinal: usize) -> Result<u64, Failure> {
        self.reader.free_bytes(&self.names, ordinal).await.map_err(refused)
    }

    async fn metrics(&self, ordinal: usize) -> Result<MemberMetrics, Failure> {
        self.client(ordinal).await?.metrics().await.map_err(Failure::from)
    }

    async fn unreached(&self, ordinal: usize) -> BTreeMap<Id, String> {
        self.reader.unreachable_peers_from_log(&self.names.pod(ordinal)).await
    }

    async fn members(&self, via: usize) -> Result<Membership, Failure> {
        self.send_member_request(via, async |member| member.members(true).await).await
    }

    async fn members_applied(&self, via: usize) -> Result<Membership, Failure> {
        self.send_member_request(via, async |member| member.members(false).await).await
    }

    async fn alarms(&self, via: usize) -> Result<Vec<Alarm>, Failure> {
        self.send_member_request(via, async |member| member.alarms().await).await
    }

    async fn hash(&self, via: usize, revision: i64) -> Result<DataHash, Failure> {
        self.send_member_request(via, async |member| member.hash(revision).await).await
    }

    async fn change(&self, via: usize, change: &Change) -> Result<(), Failure> {
        let changing = async {
            let Err(error) = self.client(via).await?.change(change).await else { return Ok(()) };
            self.drop_client_on_connection_error(via, &error).await;
            // The first three errors may mean that the change has already been made. The next read will tell.
            Err(match (change, error) {
                (Change::AddLearner(_), error @ (etcd::Error::PeerUrlExists | etcd::Error::MemberExists))
                | (Change::Remove(_), error @ etcd::Error::MemberNotFound)
                | (Change::Promote(_), error @ etcd::Error::NotLearner) => {
                    Failure::Unknown(error.to_string())
                }
                // A member that is re-added within a second of its removal would get its old ID, which etcd rejects.
                (Change::AddLearner(_), error @ etcd::Error::MemberNotFound)
                | (Change::MoveLeader(_), error @ etcd::Error::NotLeader) => {
                    Failure::NotNow(error.to_string())
                }
                (_, error) => Failure::from(error),
            })
        };
        self.with_keepalive(async || self.require_lock().await, changing).await
    }

    async fn change_auth(
        &self,
        via: usize,
        change: &access::Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Failure> {
        if *change == access::Change::Enable {
            self.require_root_certificate().await?;
        }
        let password = match change.password_secret() {
            Some(secret) => Some(self.read_password_secret(secret, password).await?),
            None => None,
        };
        let ask = async |member: etcd::Client| member.change_auth(change, password.as_deref()).await;
        self.send_member_request(via, ask).await
    }

    async fn keys_to_write(&self, via: usize, keys: &KeyRestore) -> Result<Vec<KeyWrite>, Failure> {
        self.compute_key_writes(via, keys).await
    }

    async fn changed_keys(&self, via: usize, keys: &KeyRestore) -> Result<BTreeSet<Key>, Failure> {
        self.keys_changed_since_plan(via, keys).await
    }

    async fn write_keys(&self, via: usize, writes: &[KeyWrite]) -> Result<Vec<bool>, Failure> {
        self.send_member_request(via, async |member| member.write_keys(writes).await).await
    }

    async fn snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure> {
        self.save_snapshot(via, confirmed).await
    }

    async fn read_volume(&self, pod: &Object, cluster: Id, above: i64) -> Result<OnVolume, Failure> {
        self.save_from_volume(pod, cluster, above).await
    }

    async fn marked_removed(&self, via: usize, among: &[Id]) -> Result<Vec<Id>, Failure> {
        let dir = self.snapshot_dir()?;
        self.download_database(via, async |client| snapshot::marked_removed(&client, dir, among).await).await
    }

    async fn send_snapshot(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure> {
        self.while_renewing_lock(self.send_snapshot_to_pod(pod, file)).await
    }

    async fn read_back(&self, file: &SnapshotFile) -> Result<(), Failure> {
        Box::pin(self.verify_snapshot_readable(file)).await
    }

    async fn record_choice(&self, via: usize, source: Option<String>) -> Result<(), Failure> {
        let stored = Box::pin(self.store_data_choice(via, source)).await;
        *self.snapshots.failed_note.lock().await = stored.as_ref().err().map(Failure::message);
        stored
    }

    async fn list_data_dirs(&self) -> Result<Vec<String>, Failure> {
        Box::pin(self.list_first_volume()).await
    }

    async fn store_record(&self, record: &StackRecord) -> Result<(), Failure> {
        Box::pin(self.store_record_and_cas(record)).await
    }

    async fn restore_ca(
        &self,
        object: &Object,
        uid: Option<&str>,
        file: &str,
        key_sha256: &str,
    ) -> Result<(), Failure> {
        Box::pin(self.write_stored_ca(object, uid, file, key_sha256)).await
    }

    async fn mark_destroyed(&self) -> Result<(), Failure> {
        Box::pin(self.store_destroy_mark()).await
    }

    async fn mark_stopped(&self, pod: &ObjectKey) -> Result<(), Failure> {
        let dial = tunnel::dial(&self.reader, pod.clone(), RECEIVER);
        Ok(etcd::send_signal(&dial, TransferSignal::Stopped).await?)
    }

    async fn read_source(&self) -> Result<SourceState, Failure> {
        let read = self.source_cluster()?.read(&self.names.journal(), None, None).await;
        read.map_err(|why| Failure::NotNow(format!("the source cannot be read: {why}")))
    }

    async fn source_position(&self, cluster_id: Id) -> Result<Position, Failure> {
        self.while_renewing_lock(async { Ok(self.source_cluster()?.position(cluster_id).await?) }).await
    }

    async fn source_running(&self) -> Result<Vec<String>, Failure> {
        Ok(self.source_cluster()?.responding_urls().await)
    }

    async fn try_source(&self, cluster_id: Id, pod: &Object) -> Result<Object, Failure> {
        Box::pin(self.drill_source(cluster_id, pod)).await
    }

    async fn save_source(
        &self,
        cluster_id: Id,
        pod: Option<&ObjectKey>,
    ) -> Result<((SnapshotFile, DataHash), bool), Failure> {
        self.while_renewing_lock(Box::pin(self.save_fenced_source(cluster_id, pod))).await
    }

    async fn fence_source(&self, fence: Fence, is_raised: bool) -> Result<(), Failure> {
        self.with_keepalive(async || self.require_lock().await, async {
            Ok(self.source_cluster()?.set_fence(fence, is_raised).await?)
        })
        .await
    }

    async fn ask_person(&self, question: Question, fence: Fence) -> Result<Vec<Position>, Failure> {
        self.while_renewing_lock(Box::pin(self.ask_user_and_watch_source(question, fence))).await
    }

    async fn with_room(&self, pod: Object, file: &SnapshotFile) -> Object {
        self.with_disk_for_snapshot(pod, file).await
    }

    fn fetching(&self, pod: &Object, file: &SnapshotFile) -> Option<Object> {
        fetching(pod, &self.desired.stack, &file.path, &file.sha256)
    }

    async fn transfer_in(&self, pod: &ObjectKey) -> Option<Transfer> {
        backup::transfer_in(&self.reader, pod).await
    }

    async fn kubernetes_user(&self) -> Option<String> {
        self.reader.own_user_name().await
    }

    async fn journal(&self) -> Result<Journal, Failure> {
        self.read_journal().await
    }

    async fn write_journal(&self, journal: &Journal) -> Result<(), Failure> {
        self.replace_journal(journal).await
    }

    async fn hold_lock(&self) -> Result<(), Failure> {
        match self.renew_lock().await? {
            None => Ok(()),
            Some(error) if error.is_ambiguous() => Err(Failure::Unknown(error.to_string())),
            Some(error) => Err(Failure::unrenewed_lock(&error.to_string())),
        }
    }
}
