//! Implements the executor's `World` trait for the simulator, and injects the scheduled faults into calls.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use etcdctl_stack::{
    backup::snapshot::Confirmed,
    clients::etcd::{Change, KeyWrite},
    desired::protected,
    engine::execute::{Failure, OnVolume, World},
    plan::SnapshotFile,
    value::{
        access::{self, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Handshake, Request, Side, Writes},
        field::revert::with_old_template,
        key::Key,
        key_restore::KeyRestore,
        member::{Alarm, DataHash, Id, Membership, Status},
        metrics::MemberMetrics,
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
        revocation::ClientCertificate,
        source::{Fence, Position, Question, SourceState},
        transfer::Transfer,
    },
    world::{
        observed::{
            self, Conflict, DryRun, Event, Evidence, Journal, Lookup, Neighbours, Node, Pod, SecretFacts,
            journal::Snapshot, stack_record::StackRecord,
        },
        rules::pvcs::disk_waits::PvcUser,
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{
    api_server::UNREACHABLE,
    data_dirs::RECORD,
    simulator::{Fault, Pvc, Simulator, State},
};

impl Simulator {
    fn look_up<T>(&self, found: Option<T>) -> Lookup<T> {
        if self.read().is_api_server_down() {
            return Lookup::Failed(UNREACHABLE.to_owned());
        }
        found.map_or(Lookup::Absent, Lookup::Found)
    }

    /// A call that changes something, with its fault if it has one.
    async fn call<T>(
        &self,
        name: &str,
        effect: impl FnOnce(&mut State) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let fault = {
            let mut state = self.state.borrow_mut();
            state.admit_call(name)?;
            // Clients keep writing meanwhile.
            state.write_a_key();
            state.write_to_source();
            state.meddle();
            let call = state.calls;
            state.calls += 1;
            state.log.push(name.to_owned());
            state.strike(call);
            let fault = state.faults.remove(&call);
            if fault == Some(Fault::RefusedForGood) {
                state.refused.insert(name.to_owned());
            }
            if fault == Some(Fault::Refused) || state.refused.contains(name) {
                return Err(Failure::Refused(format!("{name} is refused").into()));
            }
            fault
        };
        let lost = || Failure::Unknown(format!("no answer to {name}"));
        if fault == Some(Fault::CrashBefore) {
            return std::future::pending().await;
        }
        if fault == Some(Fault::EffectLost) {
            return Err(lost());
        }
        let done = {
            let mut state = self.state.borrow_mut();
            let before = state.before();
            let done = effect(&mut state);
            state.turn();
            state.judge_call(&before);
            state.judge_revocation_list();
            done
        };
        match fault {
            Some(Fault::CrashAfter) => std::future::pending().await,
            Some(Fault::ResponseLost) => Err(lost()),
            _ => done,
        }
    }
}

impl World for Simulator {
    fn now(&self) -> Timestamp {
        self.read().now
    }

    async fn sleep(&self, time: Duration) {
        let time = SignedDuration::try_from(time).expect("short");
        let now = self.read().now + time;
        self.state.borrow_mut().now = now;
        self.turn();
    }

    fn token(&self) -> String {
        format!("token-{}", self.read().counter)
    }

    async fn object(&self, key: &ObjectKey) -> Lookup<Object> {
        let state = self.read();
        if state.is_api_server_down() {
            return Lookup::Failed(UNREACHABLE.to_owned());
        }
        let uid = state.ordinal_of(key).and_then(|ordinal| match key.kind {
            Kind::Pod => state.pods.get(&ordinal).map(|pod| pod.uid.clone()),
            _ => state.pvcs.get(&ordinal).map(|pvc| pvc.uid.clone()),
        });
        if let Some(uid) = uid {
            let pvc = state.ordinal_of(key).and_then(|ordinal| state.pvcs.get(&ordinal));
            let prunable = key.kind != Kind::Pod && pvc.is_some_and(|pvc| pvc.prunable);
            let annotations = if prunable { BTreeMap::new() } else { protected(BTreeMap::new()) };
            let body = json!({ "metadata": { "uid": uid, "annotations": annotations } });
            return Lookup::Found(Object { key: key.clone(), body });
        }
        let restorer = state.restorer_as_read(key);
        restorer
            .or_else(|| state.record(key))
            .or_else(|| state.objects.get(key).cloned())
            .map_or(Lookup::Absent, Lookup::Found)
    }

    async fn pod(&self, ordinal: usize) -> Lookup<Pod> {
        self.look_up(self.pod_of(ordinal))
    }

    async fn pvc(&self, ordinal: usize) -> Lookup<observed::Pvc> {
        self.look_up(self.pvc_of(ordinal))
    }

    async fn node(&self, name: &str) -> Lookup<Node> {
        let state = self.read();
        if state.problems.hides_nodes {
            Lookup::Failed("forbidden".into())
        } else {
            Lookup::Found(state.node(name))
        }
    }

    async fn events(&self, ordinal: usize) -> Option<Vec<Event>> {
        let state = self.read();
        if state.problems.hides_events {
            return None;
        }
        let held = state.held.contains(&ordinal) && state.pods.contains_key(&ordinal);
        let (reason, message) = ("FailedScheduling".into(), "no node is available".to_owned());
        let unschedulable = held.then_some(Event { at: None, pvc: None, reason, message });
        Some(unschedulable.into_iter().chain(state.mount_event(ordinal)).collect())
    }

    async fn helper_pod_events(&self, _: &Object) -> Vec<Event> {
        Vec::new()
    }

    async fn backup_pvc_user(&self, _: &Object) -> Option<PvcUser> {
        None
    }

    async fn evidence(&self, ordinal: usize, _: Option<Id>) -> Evidence {
        self.read().evidence(ordinal)
    }

    async fn secret(&self, key: &ObjectKey) -> Lookup<SecretFacts> {
        self.read().secrets.get(key).cloned().map_or(Lookup::Absent, Lookup::Found)
    }

    async fn keys_to_write(&self, via: usize, keys: &KeyRestore) -> Result<Vec<KeyWrite>, Failure> {
        self.call("list keys", |state| state.served_by(via).map(|_| state.history.to_write(keys))).await
    }

    async fn changed_keys(&self, via: usize, keys: &KeyRestore) -> Result<BTreeSet<Key>, Failure> {
        let since = keys.planned_at;
        self.call("watch keys", |state| state.served_by(via).map(|_| state.history.changed(since))).await
    }

    async fn write_keys(&self, via: usize, writes: &[KeyWrite]) -> Result<Vec<bool>, Failure> {
        self.call("write keys", |state| state.served_by(via).map(|_| state.write_unchanged(writes))).await
    }

    async fn successor(&self, _ordinal: usize) -> DryRun {
        self.read().admission()
    }

    async fn metrics(&self, ordinal: usize) -> Result<MemberMetrics, Failure> {
        Ok(self.read().metrics(ordinal))
    }

    async fn unreached(&self, ordinal: usize) -> BTreeMap<Id, String> {
        self.read().unreached(ordinal)
    }

    async fn create(&self, object: &Object) -> Result<(), Failure> {
        let create = |state: &mut State| match state.ordinal_of(&object.key) {
            Some(ordinal) if object.key.kind == Kind::Pod => {
                let revision = object.label("controller-revision-hash").unwrap_or_default();
                state.create_pod(ordinal, revision);
                Ok(())
            }
            // Usually, it comes with the pod.
            Some(ordinal) => {
                let uid = format!("claim-{}", state.fresh());
                let size = object.body.pointer("/spec/resources/requests/storage");
                let size = size.and_then(|size| size.as_str()?.parse().ok()).expect("a size");
                let pvc = Pvc::new(uid, size, state.now);
                state.pvcs.entry(ordinal).or_insert(pvc);
                Ok(())
            }
            None => state.store(object, None, None),
        };
        self.call(&format!("create {}", object.key), create).await
    }

    async fn apply(
        &self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        self.call(&format!("apply {}", object.key), |state| state.apply(object, uid, version, take)).await
    }

    async fn restore_template(&self, applied: &Object, uid: &str, revision: &str) -> Result<(), Failure> {
        let restore = |state: &mut State| {
            let old = state.revisions.iter().find(|(name, _)| name == revision);
            let (_, old) = old.ok_or(Failure::Refused("no such revision".into()))?;
            let live = state.objects.get(&applied.key).ok_or(Failure::Stale("gone".into()))?;
            let reverted = with_old_template(applied, &live.body, old);
            state.apply(&reverted, Some(uid), None, &[])
        };
        self.call("restore the pod template", restore).await
    }

    async fn adopt(&self, object: &Object, uid: &str, version: Option<&str>) -> Result<(), Failure> {
        self.call(&format!("adopt {}", object.key), |state| state.adopt(object, uid, version)).await
    }

    async fn remove_at(
        &self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Failure> {
        self.call("remove a field", |state| state.remove_at(key, uid, version, pointer)).await
    }

    async fn delete(&self, key: &ObjectKey, uid: &str) -> Result<(), Failure> {
        self.call(&format!("delete {key}"), |state| state.delete(key, uid)).await
    }

    async fn hide_helm_release(&self, _namespace: &str, release: &str) -> Result<(), Failure> {
        let hide_release = |state: &mut State| {
            state.previous_owner.iter_mut().for_each(|owner| owner.release = None);
            Ok(())
        };
        self.call(&format!("set {release} aside"), hide_release).await
    }

    async fn take_out(&self, _: &str, release: &str, objects: &BTreeSet<String>) -> Result<(), Failure> {
        self.call(&format!("take etcd out of {release}"), |state| state.take_out(objects)).await
    }

    async fn hurry_members(&self) -> Result<(), Failure> {
        let delete_all = |state: &mut State| {
            state.pods.keys().copied().collect::<Vec<_>>().into_iter().for_each(|one| state.delete_pod(one));
            Ok(())
        };
        self.call("hurry the members", delete_all).await
    }

    async fn run_in(&self, ordinal: usize, _container: &str, _script: &str) -> Result<(), Failure> {
        let disarm = |state: &mut State| {
            state.pods.get_mut(&ordinal).ok_or(Failure::Refused("no such pod".into()))?.armed = false;
            Ok(())
        };
        self.call(&format!("disarm orders-{ordinal}"), disarm).await
    }

    async fn delete_as_read(&self, object: &Object) -> Result<(), Failure> {
        self.call(&format!("delete {}", object.key), |state| state.delete_as_read(object)).await
    }

    async fn release(&self, object: &Object) -> Result<(), Failure> {
        self.call(&format!("release {}", object.key), |state| state.release(object)).await
    }

    async fn pod_list_version(&self) -> Result<String, Failure> {
        Ok(String::new())
    }

    async fn pods_deleted_since(&self, _version: &str) -> Result<Vec<Pod>, Failure> {
        let state = self.read();
        let is_gone = |pod: &&Pod| state.pods.values().all(|existing| existing.uid != pod.uid);
        Ok(state.problems.deleted_pods.values().filter(is_gone).cloned().collect())
    }

    async fn neighbours(&self) -> Lookup<Neighbours> {
        Lookup::Found(self.read().neighbours.clone())
    }

    async fn orphan(&self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Failure> {
        self.call(&format!("orphan {key}"), |state| state.orphan(key, uid, version)).await
    }

    async fn grow(&self, key: &ObjectKey, uid: &str, _version: &str, size: Quantity) -> Result<(), Failure> {
        self.call(&format!("grow {key}"), |state| state.grow(key, uid, size)).await
    }

    async fn annotate(
        &self,
        key: &ObjectKey,
        uid: &str,
        annotations: &BTreeMap<String, String>,
    ) -> Result<(), Failure> {
        if self.read().hides_record && annotations.contains_key(RECORD) {
            return Ok(());
        }
        let patch = json!({ "annotations": annotations });
        self.call(&format!("annotate {key}"), |state| state.patch_metadata(key, uid, &patch)).await
    }

    async fn patch_metadata(&self, key: &ObjectKey, uid: &str, patch: &Value) -> Result<(), Failure> {
        self.call(&format!("label {key}"), |state| state.patch_metadata(key, uid, patch)).await
    }

    async fn bind(&self, binding: &Binding, binds: Binds) -> Result<(), Failure> {
        self.call(&format!("bind {}", binding.object.key), |state| state.bind(binding, binds)).await
    }

    async fn issue(
        &self,
        object: &Object,
        request: &Request,
        ca: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
        _take: &[Conflict],
    ) -> Result<(), Failure> {
        let claimed = self
            .call(&format!("claim {}", object.key), |state| {
                if uid.is_none() {
                    state.store(object, None, None)?;
                    state.secrets.insert(object.key.clone(), SecretFacts::default());
                }
                Ok(state.objects.get(&object.key).and_then(Object::uid).map(str::to_owned))
            })
            .await?;
        let filled = |facts: &SecretFacts| facts.certificate.is_some();
        if writes == Writes::First && self.read().secrets.get(&object.key).is_some_and(filled) {
            return Ok(());
        }
        let name = format!("issue {}", object.key);
        self.call(&name, |state| {
            state.certify(object, request, ca, claimed.as_deref(), writes)?;
            state.record_issued(&object.key)
        })
        .await
    }

    async fn record_certificates(&self, certificates: &[ClientCertificate]) -> Result<(), Failure> {
        self.call("record client certificates", |state| state.record_certificates(certificates)).await
    }

    async fn handshake(&self, ordinal: usize, side: Side) -> Option<Handshake> {
        let state = self.read();
        state.handshakes().get(&state.names.member(ordinal))?.get(&side).cloned()
    }

    async fn status(&self, ordinal: usize) -> Result<Status, Failure> {
        self.read().reach_api_server()?;
        self.read().lets_the_tool_in(ordinal)?;
        self.status_of(ordinal).ok_or_else(|| Failure::NotNow("connection refused".into()))
    }

    async fn free_bytes(&self, _ordinal: usize) -> Result<u64, Failure> {
        Err(Failure::Refused("nothing measures volumes".into()))
    }

    async fn members(&self, via: usize) -> Result<Membership, Failure> {
        let state = self.read();
        state.reach_api_server()?;
        state.lets_the_tool_in(via)?;
        let log = state.served_by(via)?;
        Ok(state.membership(&log, via))
    }

    async fn members_applied(&self, via: usize) -> Result<Membership, Failure> {
        let state = self.read();
        let served = state.pods.get(&via).is_some_and(|pod| pod.served);
        let data = state.data(via).filter(|_| served);
        let log = data.ok_or_else(|| Failure::NotNow("connection refused".into()))?.log.clone();
        Ok(state.membership(&log, via))
    }

    async fn alarms(&self, via: usize) -> Result<Vec<Alarm>, Failure> {
        let state = self.read();
        state.served_by(via).map(|_| state.alarms.clone())
    }

    /// Volumes are never rolled back here.
    async fn hash(&self, via: usize, _revision: i64) -> Result<DataHash, Failure> {
        self.read().served_by(via).map(|_| self.read().hash_of(via))
    }

    async fn change(&self, via: usize, change: &Change) -> Result<(), Failure> {
        let name = match change {
            Change::AddLearner(_) => "add learner",
            Change::Promote(_) => "promote",
            Change::Remove(_) => "remove",
            Change::SetPeerUrls(..) => "set peer URLs",
            Change::MoveLeader(_) => "move leader",
            Change::RaiseAlarm(_) => "raise an alarm",
            Change::Disarm(_) => "disarm",
            Change::Compact => "compact",
            Change::Defragment => "defragment",
            Change::WriteEntry => "write an entry",
            Change::Downgrade(_) => "downgrade",
        };
        self.call(name, |state| state.change(via, change)).await
    }

    async fn change_auth(
        &self,
        via: usize,
        change: &access::Change,
        password: Option<&SecretVersion>,
    ) -> Result<(), Failure> {
        self.call(&change.to_string(), |state| state.change_auth(via, change, password)).await
    }

    async fn send_snapshot(&self, pod: &ObjectKey, file: &SnapshotFile) -> Result<(), Failure> {
        self.call("send a snapshot", |state| state.receive(pod, &file.path)).await
    }

    async fn read_source(&self) -> Result<SourceState, Failure> {
        self.call("read the source", |state| state.running_source()?.source_state().map_err(Failure::NotNow))
            .await
    }

    async fn source_position(&self, _: Id) -> Result<Position, Failure> {
        self.call("ask the source", |state| state.running_source()?.position()).await
    }

    async fn source_running(&self) -> Result<Vec<String>, Failure> {
        self.call("look for the source", |state| {
            Ok(Vec::from_iter(state.running_source().map(|_| "old".into())))
        })
        .await
    }

    async fn try_source(&self, _: Id, pod: &Object) -> Result<Object, Failure> {
        self.call("try the source", |state| state.running_source().map(|_| pod.clone())).await
    }

    async fn save_source(
        &self,
        _: Id,
        _: Option<&ObjectKey>,
    ) -> Result<((SnapshotFile, DataHash), bool), Failure> {
        self.call("save the source", |state| {
            let (source, name) = (state.running_source()?.clone(), state.fresh().to_string());
            state.snapshots.insert(name.clone(), source.keys);
            state.data_dirs.fences.insert(name.clone(), source.alarms);
            Ok(((SnapshotFile { sha256: name.clone(), path: name }, DataHash::default()), false))
        })
        .await
    }

    async fn fence_source(&self, fence: Fence, is_raised: bool) -> Result<(), Failure> {
        self.call("fence the source", |state| {
            let alarms = &mut state.running_source()?.alarms;
            alarms.retain(|alarm| *alarm != fence.alarm());
            alarms.extend(is_raised.then(|| fence.alarm()));
            Ok(())
        })
        .await
    }

    async fn ask_person(&self, question: Question, _: Fence) -> Result<Vec<Position>, Failure> {
        self.call("ask the person", |state| {
            let Ok(source) = state.running_source() else { return Ok(Vec::new()) };
            let seen = source.position()?;
            source.is_stopped = question == Question::StopSource;
            Ok(vec![seen])
        })
        .await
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

    async fn mark_stopped(&self, _pod: &ObjectKey) -> Result<(), Failure> {
        self.call("mark the members as stopped", State::mark_stopped).await
    }

    async fn snapshot(&self, via: usize, confirmed: Confirmed) -> Result<Snapshot, Failure> {
        self.call("snapshot", |state| {
            state.lets_the_tool_in(via)?;
            if state.problems.bucket_is_down {
                return Err(Failure::Refused("the bucket does not answer".into()));
            }
            let keys = match confirmed {
                Confirmed::ByQuorum => state.served_by(via)?.keys.clone(),
                Confirmed::No => state.kept_by(via)?,
            };
            Ok(state.save(state.data(via).expect("it answers").cluster, keys))
        })
        .await
    }

    async fn read_volume(&self, pod: &Object, cluster: Id, above: i64) -> Result<OnVolume, Failure> {
        self.call("read a volume", |state| state.read_volume(pod, cluster, above)).await
    }

    async fn list_data_dirs(&self) -> Result<Vec<String>, Failure> {
        Ok(self.read().data_dirs_on_first_volume())
    }

    async fn read_back(&self, file: &SnapshotFile) -> Result<(), Failure> {
        let read = |state: &mut State| match state.problems.bucket_is_down {
            true => Err(Failure::Refused(format!("`{}` cannot be read", file.path).into())),
            false => Ok(()),
        };
        self.call("read a snapshot back", read).await
    }

    async fn record_choice(&self, via: usize, _source: Option<String>) -> Result<(), Failure> {
        self.call("record the choice", |state| state.give_up_other_snapshots(via)).await
    }

    async fn mark_destroyed(&self) -> Result<(), Failure> {
        self.call("mark the backups as destroyed", |state| state.mark_snapshots_destroyed()).await
    }

    async fn store_record(&self, record: &StackRecord) -> Result<(), Failure> {
        self.call("store the record", |state| state.store_record(record)).await
    }

    async fn restore_ca(
        &self,
        object: &Object,
        uid: Option<&str>,
        file: &str,
        _: &str,
    ) -> Result<(), Failure> {
        self.call(&format!("restore {}", object.key), |state| state.restore_ca(object, uid, file)).await
    }

    /// No simulated member has run etcd 3.4.
    async fn marked_removed(&self, via: usize, _: &[Id]) -> Result<Vec<Id>, Failure> {
        self.read().served_by(via).map(|_| Vec::new())
    }

    async fn kubernetes_user(&self) -> Option<String> {
        None
    }

    async fn journal(&self) -> Result<Journal, Failure> {
        Ok(self.read().read_journal().unwrap_or_default())
    }

    async fn write_journal(&self, journal: &Journal) -> Result<(), Failure> {
        if journal.needs_migration {
            return Err(Failure::Refused("the journal has an earlier format".into()));
        }
        let first = journal.cluster_id.is_some()
            && self.read().journal.as_ref().is_none_or(|old| old.cluster_id.is_none());
        let name = if first { "journal with cluster" } else { "journal" };
        self.call(name, |state| {
            if state.over {
                state.rules.violations.push("the journal was written after its end".into());
            }
            let had_one = state.journal.as_ref().is_some_and(|old| old.cluster_id.is_some());
            if had_one && journal.cluster_id.is_none() && journal.dormant_clusters.is_empty() {
                state.judge_forgetting();
            }
            state.journal = Some(journal.clone());
            Ok(())
        })
        .await
    }

    async fn hold_lock(&self) -> Result<(), Failure> {
        self.read().hold_lock()
    }
}
