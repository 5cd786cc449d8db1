//! An in-memory `World` for the executor's unit tests. Reads return the state that the test has set up, and operations
//! that no test needs return an error.

use std::{
    cell::{RefCell, RefMut},
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use futures::FutureExt;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::{Failure, OnVolume, Options, Run, StopSignal, World};
use crate::{
    backup::snapshot::Confirmed,
    clients::etcd::{Change, KeyWrite},
    desired::Names,
    plan::SnapshotFile,
    value::{
        access::{self, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Handshake, Request, Side, Writes},
        key::Key,
        key_restore::KeyRestore,
        member::{Alarm, DataHash, Id, Member, Membership, Role, Status},
        metrics::MemberMetrics,
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
        source::{Fence, Position, Question, SourceState},
        transfer::Transfer,
    },
    world::{
        observed::{
            self, Conflict, DryRun, Evidence, Journal, Lookup, Neighbours, Node, Pod, PodProblem, Pvc,
            SecretFacts,
            journal::{self, RecordedMember, Snapshot},
        },
        rules::pvcs::disk_waits::PvcUser,
    },
};

/// The ID of the fake cluster.
pub const CLUSTER: Id = Id(0xc);

#[derive(Default)]
pub struct FakeState {
    pub now: Timestamp,
    pub pods: BTreeMap<usize, Pod>,
    pub pvcs: BTreeMap<usize, Pvc>,
    pub nodes: BTreeMap<String, Node>,
    pub are_nodes_forbidden: bool,
    pub are_logs_readable: bool,
    pub statuses: BTreeMap<usize, Status>,
    /// The member list; `None` without a quorum.
    pub membership: Option<Membership>,
    pub alarms: Vec<Alarm>,
    /// The data hashes of members whose data differs from the rest.
    pub hashes: BTreeMap<usize, DataHash>,
    /// For each ordinal, the member IDs that its database marks as removed.
    pub marks: BTreeMap<usize, Vec<Id>>,
    /// Members that respond to this tool but are partitioned from their peers.
    pub partitioned: BTreeSet<usize>,
    /// Whether status requests fail because auth is enabled and the client is not authenticated.
    pub requires_auth: bool,
    /// Members that reject membership changes.
    pub refusing: BTreeSet<usize>,
    /// For each lagging member, the number of entries that it applies every 100 ms.
    pub apply_rates: BTreeMap<usize, u64>,
    pub journal: Journal,
    /// Whether another run has taken the lock, so that `hold_lock` fails.
    pub is_lock_lost: bool,
    /// The parts of the StatefulSet that a test needs.
    pub set: Value,
    /// The changes that the run has made, in order.
    pub log: Vec<String>,
}

pub struct Fake {
    pub names: Names,
    state: RefCell<FakeState>,
}

impl Fake {
    /// Creates a healthy cluster that is recorded in the journal. Each member has its own node, and orders-0 leads.
    pub fn of(members: usize) -> Self {
        let names = Names::for_tests();
        let mut state = FakeState { now: Timestamp::constant(1_800_000_000, 0), ..FakeState::default() };
        state.journal.cluster_id = Some(CLUSTER);
        state.journal.run = Some(journal::RunRecord {
            digest: "a".into(),
            who: "you".into(),
            tool_version: "1".into(),
            ..journal::RunRecord::started(state.now)
        });
        let mut list = Vec::new();
        for ordinal in 0..members {
            let name = names.member(ordinal);
            let peer_url = names.peer_url(ordinal);
            state.pods.insert(ordinal, pod(&name, ordinal));
            state.nodes.insert(format!("node-{ordinal}"), node(ordinal));
            state.pvcs.insert(ordinal, pvc(&names.pvc(ordinal).name, ordinal));
            state.statuses.insert(ordinal, status(ordinal));
            let pvc_uid = format!("claim-{ordinal}");
            let recorded = RecordedMember { peer_url: peer_url.clone(), id: id(ordinal), pvc_uid };
            state.journal.members.insert(name.clone(), recorded);
            list.push(Member { name, role: Role::Voter, ..learner(ordinal, peer_url) });
        }
        state.membership = Some(Membership { cluster_id: CLUSTER, members: list });
        Fake { names, state: RefCell::new(state) }
    }

    pub fn state(&self) -> RefMut<'_, FakeState> {
        self.state.borrow_mut()
    }

    /// Calls `work` with a `Run` that uses this fake and a copy of its journal.
    pub fn run<T>(&self, work: impl AsyncFnOnce(&mut Run<'_, Fake>) -> T) -> T {
        let options = Options {
            approved: "a".into(),
            steps_before: 0,
            made_namespace: false,
            who: "you".into(),
            tool_version: "1".into(),
            stack: String::new(),
            commit: None,
            pipeline: Default::default(),
            step_timeout: Duration::from_secs(120),
        };
        let stop = StopSignal::default();
        let mut ignore_events = |_| {};
        let journal = self.state().journal.clone();
        let mut run =
            Run { journal, number: 1, ..Run::new(self, &self.names, &options, &stop, &mut ignore_events) };
        work(&mut run).now_or_never().expect("nothing here waits")
    }

    /// Sets the StatefulSet's `observedGeneration` and `updateRevision`. Its `metadata.generation` is always 2.
    pub fn set_observed_template(&self, generation: u64, revision: &str) {
        let status = json!({ "observedGeneration": generation, "updateRevision": revision });
        self.state().set = json!({ "metadata": { "generation": 2 }, "status": status });
    }

    /// Raises an alarm on one member. As in etcd, the alarm appears in every member's status.
    pub fn raise_alarm(&self, ordinal: usize, name: &str) {
        let mut state = self.state();
        state.alarms = vec![Alarm { member_id: id(ordinal), name: name.to_owned() }];
        // In status errors, etcd prints the member ID in decimal.
        let status_error = format!("memberID:{} alarm:{name} ", id(ordinal).0);
        state.statuses.values_mut().for_each(|status| status.errors = vec![status_error.clone()]);
    }

    fn state_if_serving(&self, via: usize) -> Result<RefMut<'_, FakeState>, Failure> {
        let state = self.state();
        let serves = state.membership.is_some() && state.statuses.contains_key(&via);
        if serves { Ok(state) } else { Err(Failure::NotNow("no leader".into())) }
    }
}

/// Returns the member ID for an ordinal.
pub fn id(ordinal: usize) -> Id {
    Id(0xa0 + ordinal as u64)
}

/// Returns the member list entry of a learner that has not started yet.
fn learner(ordinal: usize, peer_url: String) -> Member {
    Member {
        id: id(ordinal),
        name: String::new(),
        peer_urls: vec![peer_url],
        client_urls: Vec::new(),
        role: Role::Learner,
    }
}

/// Returns a pod error that has only a reason, such as `CrashLoopBackOff`.
pub fn pod_error(reason: &str) -> PodProblem {
    PodProblem { reason: reason.into(), message: String::new(), log_tail: None, exit_code: None }
}

fn pod(name: &str, ordinal: usize) -> Pod {
    Pod {
        name: name.to_owned(),
        uid: format!("pod-{ordinal}"),
        node: Some(format!("node-{ordinal}")),
        phase: "Running".into(),
        ready: true,
        client_port: Some(2379),
        ..Pod::default()
    }
}

fn node(ordinal: usize) -> Node {
    Node { name: format!("node-{ordinal}"), ready: true, schedulable: true, ..Node::default() }
}

fn pvc(name: &str, ordinal: usize) -> Pvc {
    Pvc {
        uid: format!("claim-{ordinal}"),
        version: "1".into(),
        class: Some("local".into()),
        cluster_id: Some(CLUSTER),
        ..Pvc::of_pod(&pod(name, ordinal))
    }
}

fn status(ordinal: usize) -> Status {
    Status {
        cluster_id: CLUSTER,
        member_id: id(ordinal),
        leader: id(0),
        version: "3.6.16".into(),
        raft_index: 7,
        raft_applied_index: 7,
        raft_term: 2,
        revision: 1,
        ..Status::default()
    }
}

fn to_lookup<T: Clone>(value: Option<&T>) -> Lookup<T> {
    value.cloned().map_or(Lookup::Absent, Lookup::Found)
}

fn unsupported<T>() -> Result<T, Failure> {
    Err(Failure::Refused("no test needs this".into()))
}

/// Implements each listed method of [`World`] as a refusal.
macro_rules! unsupported_methods {
    ($(fn $name:ident($($type:ty),*) -> $answer:ty;)*) => {$(
        async fn $name(&self, $(_: $type),*) -> Result<$answer, Failure> {
            unsupported()
        }
    )*};
}

impl World for Fake {
    unsupported_methods! {
        fn create(&Object) -> ();
        fn apply(&Object, Option<&str>, Option<&str>, &[Conflict]) -> ();
        fn restore_template(&Object, &str, &str) -> ();
        fn adopt(&Object, &str, Option<&str>) -> ();
        fn remove_at(&ObjectKey, &str, &str, &str) -> ();
        fn take_out(&str, &str, &BTreeSet<String>) -> ();
        fn hide_helm_release(&str, &str) -> ();
        fn run_in(usize, &str, &str) -> ();
        fn delete_as_read(&Object) -> ();
        fn release(&Object) -> ();
        fn orphan(&ObjectKey, &str, &str) -> ();
        fn grow(&ObjectKey, &str, &str, Quantity) -> ();
        fn annotate(&ObjectKey, &str, &BTreeMap<String, String>) -> ();
        fn patch_metadata(&ObjectKey, &str, &Value) -> ();
        fn record_certificates(&[crate::value::revocation::ClientCertificate]) -> ();
        fn store_record(&crate::world::observed::stack_record::StackRecord) -> ();
        fn restore_ca(&Object, Option<&str>, &str, &str) -> ();
        fn bind(&Binding, Binds) -> ();
        fn issue(&Object, &Request, Option<&ObjectKey>, Option<&str>, Writes, &[Conflict]) -> ();
        fn free_bytes(usize) -> u64;
        fn change_auth(usize, &access::Change, Option<&SecretVersion>) -> ();
        fn keys_to_write(usize, &KeyRestore) -> Vec<KeyWrite>;
        fn changed_keys(usize, &KeyRestore) -> BTreeSet<Key>;
        fn write_keys(usize, &[KeyWrite]) -> Vec<bool>;
        fn read_volume(&Object, Id, i64) -> OnVolume;
        fn send_snapshot(&ObjectKey, &SnapshotFile) -> ();
        fn mark_stopped(&ObjectKey) -> ();
        fn read_source() -> SourceState;
        fn source_position(Id) -> Position;
        fn source_running() -> Vec<String>;
        fn try_source(Id, &Object) -> Object;
        fn save_source(Id, Option<&ObjectKey>) -> ((SnapshotFile, DataHash), bool);
        fn fence_source(Fence, bool) -> ();
        fn ask_person(Question, Fence) -> Vec<Position>;
    }

    fn now(&self) -> Timestamp {
        self.state().now
    }

    async fn sleep(&self, time: Duration) {
        let now = self.now() + SignedDuration::try_from(time).expect("short");
        let FakeState { now: clock, statuses, apply_rates, .. } = &mut *self.state();
        *clock = now;
        let tenths = u64::try_from(time.as_millis() / 100).expect("short");
        for (ordinal, entries) in apply_rates {
            let Some(status) = statuses.get_mut(ordinal) else { continue };
            let applied = status.raft_applied_index + *entries * tenths;
            status.raft_applied_index = applied.min(status.raft_index);
        }
    }

    fn token(&self) -> String {
        "token".into()
    }

    async fn object(&self, key: &ObjectKey) -> Lookup<Object> {
        let body = self.state().set.clone();
        let set = (key.kind == Kind::StatefulSet).then(|| Object { key: key.clone(), body });
        to_lookup(set.as_ref())
    }

    async fn pod(&self, ordinal: usize) -> Lookup<Pod> {
        to_lookup(self.state().pods.get(&ordinal))
    }

    async fn pod_list_version(&self) -> Result<String, Failure> {
        Ok(String::new())
    }

    async fn pods_deleted_since(&self, _version: &str) -> Result<Vec<Pod>, Failure> {
        Ok(Vec::new())
    }

    async fn pvc(&self, ordinal: usize) -> Lookup<Pvc> {
        to_lookup(self.state().pvcs.get(&ordinal))
    }

    async fn node(&self, name: &str) -> Lookup<Node> {
        if self.state().are_nodes_forbidden {
            return Lookup::Failed("forbidden".to_owned());
        }
        to_lookup(self.state().nodes.get(name))
    }

    async fn events(&self, _ordinal: usize) -> Option<Vec<observed::Event>> {
        Some(Vec::new())
    }

    async fn helper_pod_events(&self, _pod: &Object) -> Vec<observed::Event> {
        Vec::new()
    }

    async fn backup_pvc_user(&self, _pod: &Object) -> Option<PvcUser> {
        None
    }

    async fn evidence(&self, _ordinal: usize, _id: Option<Id>) -> Evidence {
        let log = self.state().are_logs_readable.then(Vec::new);
        Evidence { log, ..Evidence::default() }
    }

    async fn secret(&self, key: &ObjectKey) -> Lookup<SecretFacts> {
        Lookup::Failed(format!("`{key}` cannot be read"))
    }

    async fn successor(&self, _ordinal: usize) -> DryRun {
        DryRun::Failed("dry runs are not supported".to_owned())
    }

    async fn delete(&self, key: &ObjectKey, _uid: &str) -> Result<(), Failure> {
        let mut state = self.state();
        state.log.push(format!("delete {}", key.name));
        if let Some(ordinal) = self.names.ordinal_named(&key.name) {
            state.pods.remove(&ordinal);
            state.statuses.remove(&ordinal);
        }
        Ok(())
    }

    async fn hurry_members(&self) -> Result<(), Failure> {
        Ok(())
    }

    async fn neighbours(&self) -> Lookup<Neighbours> {
        Lookup::Found(Neighbours::default())
    }

    async fn handshake(&self, _ordinal: usize, _side: Side) -> Option<Handshake> {
        None
    }

    async fn status(&self, ordinal: usize) -> Result<Status, Failure> {
        if self.state().requires_auth {
            return Err(crate::clients::etcd::Error::Refused(crate::clients::etcd::NO_USER.to_owned()).into());
        }
        let status = self.state().statuses.get(&ordinal).cloned();
        status.ok_or_else(|| Failure::NotNow("connection refused".into()))
    }

    async fn metrics(&self, _ordinal: usize) -> Result<MemberMetrics, Failure> {
        Ok(MemberMetrics::default())
    }

    async fn unreached(&self, _ordinal: usize) -> BTreeMap<Id, String> {
        BTreeMap::new()
    }

    async fn members(&self, via: usize) -> Result<Membership, Failure> {
        Ok(self.state_if_serving(via)?.membership.clone().expect("it serves"))
    }

    async fn members_applied(&self, via: usize) -> Result<Membership, Failure> {
        self.members(via).await
    }

    async fn alarms(&self, via: usize) -> Result<Vec<Alarm>, Failure> {
        Ok(self.state_if_serving(via)?.alarms.clone())
    }

    async fn hash(&self, via: usize, _revision: i64) -> Result<DataHash, Failure> {
        Ok(self.state_if_serving(via)?.hashes.get(&via).copied().unwrap_or_default())
    }

    async fn change(&self, via: usize, change: &Change) -> Result<(), Failure> {
        let FakeState { log, alarms, membership, statuses, partitioned, refusing, .. } =
            &mut *self.state_if_serving(via)?;
        let members = &mut membership.as_mut().expect("it serves").members;
        match change {
            Change::AddLearner(_) | Change::Promote(_) | Change::Remove(_) if refusing.contains(&via) => {
                return Err(Failure::NotNow("not through this member".into()));
            }
            Change::RaiseAlarm(alarm) => {
                log.push(format!("raise {} of {}", alarm.name, alarm.member_id));
                alarms.push(alarm.clone());
            }
            Change::Disarm(alarm) => {
                log.push(format!("disarm {} of {}", alarm.name, alarm.member_id));
                alarms.retain(|raised| raised != alarm);
            }
            Change::Remove(id) => {
                log.push(format!("remove {id}"));
                members.retain(|member| member.id != *id);
            }
            Change::Promote(id) => {
                log.push(format!("promote {id}"));
                let promoted = members.iter_mut().filter(|member| member.id == *id);
                promoted.for_each(|member| member.role = Role::Voter);
            }
            Change::WriteEntry => {
                for (_, status) in statuses.iter_mut().filter(|(ordinal, _)| !partitioned.contains(ordinal)) {
                    status.raft_index += 1;
                    status.raft_applied_index += 1;
                }
            }
            Change::AddLearner(url) => {
                log.push(format!("add {url}"));
                members.push(learner(members.len(), url.clone()));
            }
            Change::SetPeerUrls(..)
            | Change::MoveLeader(_)
            | Change::Compact
            | Change::Defragment
            | Change::Downgrade(_) => return unsupported(),
        }
        Ok(())
    }

    async fn snapshot(&self, via: usize, _: Confirmed) -> Result<Snapshot, Failure> {
        let mut state = self.state();
        state.log.push(format!("snapshot of {}", self.names.member(via)));
        Ok(Snapshot { path: format!("{via}.db"), revision: 7, sha256: "5a".into(), saved_at: state.now })
    }

    async fn read_back(&self, _file: &SnapshotFile) -> Result<(), Failure> {
        Ok(())
    }

    async fn record_choice(&self, _via: usize, _source: Option<String>) -> Result<(), Failure> {
        Ok(())
    }

    async fn list_data_dirs(&self) -> Result<Vec<String>, Failure> {
        Ok(Vec::new())
    }

    async fn mark_destroyed(&self) -> Result<(), Failure> {
        Ok(())
    }

    async fn marked_removed(&self, via: usize, among: &[Id]) -> Result<Vec<Id>, Failure> {
        let marks = self.state().marks.get(&via).cloned().unwrap_or_default();
        Ok(marks.into_iter().filter(|id| among.contains(id)).collect())
    }

    async fn with_room(&self, pod: Object, _file: &SnapshotFile) -> Object {
        pod
    }

    fn fetching(&self, _pod: &Object, _file: &SnapshotFile) -> Option<Object> {
        None
    }

    async fn transfer_in(&self, _pod: &ObjectKey) -> Option<Transfer> {
        None
    }

    async fn kubernetes_user(&self) -> Option<String> {
        None
    }

    async fn journal(&self) -> Result<Journal, Failure> {
        Ok(self.state().journal.clone())
    }

    async fn write_journal(&self, journal: &Journal) -> Result<(), Failure> {
        self.state().journal = journal.clone();
        Ok(())
    }

    async fn hold_lock(&self) -> Result<(), Failure> {
        if self.state().is_lock_lost {
            return Err(Failure::LockLost("another run holds the lock".into()));
        }
        Ok(())
    }
}
