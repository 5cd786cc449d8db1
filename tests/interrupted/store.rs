//! Simulates the API server's object store, which holds opaque objects with UIDs and resource versions.
//!
//! The store does not implement server-side merging or defaulting. It only tracks field ownership for a few
//! cases: `spec.replicas`, an added environment variable, and objects that another tool created. Behaviour
//! that needs more is tested against a real API server.

use std::collections::{BTreeMap, BTreeSet};

use etcdctl_stack::world::observed::Journal;
use etcdctl_stack::{
    desired::{CLUSTER_ID, DATA_DIR, MANAGED_BY, ORDINALS, STACK_LABEL},
    engine::execute::Failure,
    value::{
        certificate::{BACKDATED, Ca, Facts, Request, Serial, Side, Writes},
        field::{self, takeover},
        object::{Kind, Object, ObjectKey},
        quantity::Quantity,
    },
    world::observed::{Conflict, SecretFacts},
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{
    physics::CONTROLLER,
    simulator::{Pod, State},
};

/// The time to delete a StatefulSet, and to grow a volume.
const ORPHANING: SignedDuration = SignedDuration::from_millis(300);
const GROWING: SignedDuration = SignedDuration::from_secs(3);
/// The time until a changed Secret is in the pods that mount it.
const PROJECTION: SignedDuration = SignedDuration::from_secs(20);

const PATCHED_ANNOTATIONS: [&str; 2] = ["etcdctl-stack/missing-keys", "etcdctl-stack/template-change"];

fn as_ca(facts: &Facts) -> Ca {
    Ca {
        name: facts.subject.clone(),
        sha256: facts.sha256.clone(),
        key_sha256: facts.key_sha256.clone(),
        not_before: facts.not_before,
        not_after: facts.not_after,
    }
}

impl State {
    /// The ordinal of the member whose PVC or pod has this name.
    pub fn ordinal_of(&self, key: &ObjectKey) -> Option<usize> {
        (0..ORDINALS).find(|ordinal| self.names.pvc(*ordinal) == *key || self.names.pod(*ordinal) == *key)
    }

    /// Reads the journal. One that needs a migration stands for a ConfigMap of format 1.8.
    pub fn read_journal(&self) -> Option<Journal> {
        let journal = self.journal.clone()?;
        if !journal.needs_migration {
            return Some(journal);
        }
        let mut fields = json!(journal);
        let accounts = fields.as_object_mut()?.remove("accounts").map(|accounts| accounts.to_string());
        let data = json!({ "format_version": "1.8", "journal": fields.to_string(), "accounts.v1": accounts });
        let beside = Vec::from_iter(self.objects.values().map(|object| &object.body));
        Some(Journal::from_stored(&data, &beside).expect("a journal"))
    }

    /// Stores an object as it was sent.
    pub fn store(
        &mut self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
    ) -> Result<(), Failure> {
        let live = self.objects.get(&object.key).cloned();
        match (&live, uid) {
            (Some(_), None) => return Err(Failure::Stale(format!("`{}` already exists", object.key))),
            (None, Some(_)) => return Err(Failure::Stale(format!("`{}` is gone", object.key))),
            (Some(live), Some(uid)) if live.uid() != Some(uid) => {
                return Err(Failure::Stale("another uid".into()));
            }
            (Some(live), _) if version.is_some() && live.resource_version() != version => {
                return Err(Failure::Stale("another version".into()));
            }
            _ => {}
        }
        let version = self.fresh();
        let mut stored = object.clone();
        let uid = live.as_ref().and_then(Object::uid).map_or_else(|| format!("uid-{version}"), str::to_owned);
        stored.body["metadata"]["uid"] = json!(uid);
        stored.body["metadata"]["resourceVersion"] = json!(version.to_string());
        // Once the field is taken, its previous manager no longer matters.
        let forgotten = object.key.kind == Kind::StatefulSet && self.scaled_by.is_none();
        if !forgotten
            && object.body["metadata"].get("managedFields").is_none()
            && let Some(managers) = live.as_ref().and_then(|live| live.body["metadata"].get("managedFields"))
        {
            stored.body["metadata"]["managedFields"] = managers.clone();
        }
        if object.key.kind == Kind::StatefulSet {
            self.keep_edit(&mut stored);
            self.generation(&mut stored, live.as_ref());
        }
        self.keep_patched_annotation(&mut stored);
        let is_window = object.key == self.names.bootstrap();
        if let (true, Some(live)) = (is_window, live.filter(|live| live.body["data"] != stored.body["data"]))
        {
            self.window_before = Some((live, self.now));
        }
        if is_window {
            self.use_data_dir(&stored);
        }
        self.objects.insert(object.key.clone(), stored);
        Ok(())
    }

    /// An apply, or its dry run, keeps the annotations that a run has added with a patch.
    pub fn keep_patched_annotation(&self, object: &mut Object) {
        for name in PATCHED_ANNOTATIONS {
            if let Some(value) = self.objects.get(&object.key).and_then(|live| live.annotation(name)) {
                object.body["metadata"]["annotations"][name] = json!(value);
            }
        }
    }

    /// What another manager added is kept by an apply that does not name it.
    pub fn keep_edit(&self, object: &mut Object) {
        let Some(item) = self.edited.as_ref().filter(|_| object.key == self.names.stateful_set()) else {
            return;
        };
        let env = object.body.pointer_mut("/spec/template/spec/containers/0/env");
        env.and_then(Value::as_array_mut).expect("a list").push(item.clone());
        let item = format!("k:{{\"name\":{}}}", item["name"]);
        let fields = json!({ "f:env": { item: { ".": {}, "f:name": {}, "f:value": {} } } });
        let fields = json!({ "f:containers": { "k:{\"name\":\"etcd\"}": fields } });
        // Without our own entry, the object would look as if a backup tool had restored it.
        let ours = json!({ "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": {} });
        object.body["metadata"]["managedFields"] = json!([ours, {
            "manager": "kubectl-edit",
            "operation": "Update",
            "fieldsV1": { "f:spec": { "f:template": { "f:spec": fields } } },
        }]);
    }

    /// Removes what another manager added.
    pub fn remove_at(
        &mut self,
        key: &ObjectKey,
        uid: &str,
        version: &str,
        pointer: &str,
    ) -> Result<(), Failure> {
        let live = self.objects.get(key).cloned().ok_or_else(|| Failure::Stale("gone".into()))?;
        let item = live.body.pointer(pointer).cloned();
        if item.is_none() || item != self.edited {
            return Err(Failure::Refused(format!("nobody added {pointer}").into()));
        }
        self.edited = None;
        let mut left = live.clone();
        let (list, index) = pointer.rsplit_once('/').expect("a list item");
        let list = left.body.pointer_mut(list).and_then(Value::as_array_mut).expect("a list");
        list.remove(index.parse().expect("a place"));
        left.body["metadata"]["managedFields"] = json!([]);
        let stored = self.store(&left, Some(uid), Some(version));
        if stored.is_err() {
            self.edited = item;
        }
        stored
    }

    /// Increased with each change of the spec. The controller follows later.
    fn generation(&mut self, stored: &mut Object, live: Option<&Object>) {
        let before = live.and_then(|live| live.body["metadata"]["generation"].as_u64()).unwrap_or(0);
        let same = live.is_some_and(|live| live.body["spec"] == stored.body["spec"]);
        stored.body["metadata"]["generation"] = json!(if same { before } else { before + 1 });
        if let Some(status) = live.and_then(|live| live.body.get("status")) {
            stored.body["status"] = status.clone();
        }
        if !same {
            self.status_due = self.now + CONTROLLER;
        }
    }

    /// Transfers the fields of an object's previous managers to us.
    pub fn adopt(&mut self, object: &Object, uid: &str, version: Option<&str>) -> Result<(), Failure> {
        let fresh = self.fresh();
        let live = self.objects.get_mut(&object.key).filter(|live| live.uid() == Some(uid));
        let live = live.filter(|live| version.is_none() || live.resource_version() == version);
        let live = live.ok_or_else(|| Failure::Stale("another object or version".into()))?;
        let from = takeover::predecessors(&live.body, &object.body);
        live.body["metadata"]["managedFields"] = takeover::handed_over(&live.body, &from);
        live.body["metadata"]["resourceVersion"] = json!(fresh.to_string());
        Ok(())
    }

    /// The other managers that created an object, if there are any.
    fn makers(&self, object: &Object) -> Vec<Conflict> {
        let live = self.objects.get(&object.key).filter(|live| !field::owners(&live.body).is_empty());
        let from = live.map_or_default(|live| takeover::predecessors(&live.body, &object.body));
        from.into_iter()
            .filter(|one| one.manager != "kubectl")
            .map(|one| Conflict { field: "metadata.labels".into(), manager: one.manager })
            .collect()
    }

    /// Who else owns what this apply would change.
    pub fn conflicts(&self, object: &Object) -> Vec<Conflict> {
        let replicas = |object: &Object| object.body.pointer("/spec/replicas").and_then(Value::as_u64);
        let live = self.objects.get(&object.key).filter(|live| live.key.kind == Kind::StatefulSet);
        match (&self.scaled_by, live) {
            (Some(manager), Some(live)) if replicas(live) != replicas(object) => {
                vec![Conflict { field: "spec.replicas".into(), manager: manager.clone() }]
            }
            _ => self.makers(object),
        }
    }

    pub fn apply(
        &mut self,
        object: &Object,
        uid: Option<&str>,
        version: Option<&str>,
        take: &[Conflict],
    ) -> Result<(), Failure> {
        if object.key.kind == Kind::PersistentVolumeClaim {
            return self.annotate(object, uid);
        }
        let conflicts = self.conflicts(object);
        let field = |conflict: &Conflict| conflict.field.trim_start_matches('.').to_owned();
        let taken = |one: &Conflict| {
            take.iter().any(|other| field(other) == field(one) && other.manager == one.manager)
        };
        if let Some(conflict) = conflicts.iter().find(|conflict| !taken(conflict)) {
            return Err(Failure::Refused(
                format!("{} is set by {}", conflict.field, conflict.manager).into(),
            ));
        }
        if self.forbids(object) {
            return Err(Failure::Refused("updates to statefulset spec are forbidden".into()));
        }
        self.judge_apply(object);
        let owner = self.scaled_by.take();
        self.scaled_by = owner.filter(|_| conflicts.is_empty());
        self.store(object, uid, version)
    }

    /// Records a cluster on a PVC.
    fn annotate(&mut self, object: &Object, uid: Option<&str>) -> Result<(), Failure> {
        let id = object.annotation(CLUSTER_ID).and_then(|id| id.parse().ok());
        let pvc = self.ordinal_of(&object.key).and_then(|ordinal| self.pvcs.get_mut(&ordinal));
        match pvc {
            None => Err(Failure::Stale("no such claim".into())),
            Some(pvc) if uid.is_some_and(|uid| uid != pvc.uid) => Err(Failure::Stale("another uid".into())),
            Some(pvc) => {
                pvc.recorded = id;
                pvc.data_dir = object.annotation(DATA_DIR).map(str::to_owned);
                pvc.data_dir_prefix = object.annotation("etcdctl-stack/own-folder").map(str::to_owned);
                Ok(())
            }
        }
    }

    /// Whether this would change a field of a StatefulSet that can never change.
    pub fn forbids(&self, object: &Object) -> bool {
        let kept = |object: &Object| object.body.pointer("/spec/volumeClaimTemplates").cloned();
        let live = self.objects.get(&object.key).filter(|live| live.key.kind == Kind::StatefulSet);
        live.is_some_and(|live| kept(live) != kept(object))
    }

    /// Starts to delete a StatefulSet without its pods.
    pub fn orphan(&mut self, key: &ObjectKey, uid: &str, version: &str) -> Result<(), Failure> {
        match self.objects.get(key) {
            None => Ok(()),
            Some(live) if live.uid() != Some(uid) => Err(Failure::Stale("another uid".into())),
            Some(live) if live.resource_version() != Some(version) => {
                Err(Failure::Stale("another version".into()))
            }
            Some(_) => {
                self.orphaned_at.get_or_insert(self.now + ORPHANING);
                Ok(())
            }
        }
    }

    /// Requests a larger volume.
    pub fn grow(&mut self, key: &ObjectKey, uid: &str, size: Quantity) -> Result<(), Failure> {
        let grown = if self.obstacles.lacks_resizer { jiff::Timestamp::MAX } else { self.now + GROWING };
        let pvc = self.ordinal_of(key).and_then(|ordinal| self.pvcs.get_mut(&ordinal));
        match pvc.filter(|pvc| pvc.uid == uid) {
            None => Err(Failure::Stale("another uid".into())),
            Some(pvc) if pvc.requested > size && pvc.capacity >= size => {
                Err(Failure::Refused("it cannot shrink".into()))
            }
            Some(pvc) => {
                (pvc.requested, pvc.grows) = (size, grown);
                pvc.expansion_cause = None;
                Ok(())
            }
        }
    }

    /// Deletes a pod or a PVC with this uid, or an object that is recreated.
    pub fn delete(&mut self, key: &ObjectKey, uid: &str) -> Result<(), Failure> {
        if matches!(key.kind, Kind::Service | Kind::Secret) {
            if self.objects.get(key).and_then(Object::uid) == Some(uid) {
                self.objects.remove(key);
                self.secrets.remove(key);
            }
            return Ok(());
        }
        if self.end_restorer(key, uid) {
            return Ok(());
        }
        let Some(ordinal) = self.ordinal_of(key) else {
            return Err(Failure::Refused(format!("nobody may delete `{key}`").into()));
        };
        match key.kind {
            Kind::Pod if self.pods.get(&ordinal).is_some_and(|pod| pod.uid == uid) => {
                self.judge_stop(ordinal);
                if self.names.data_in_pods {
                    self.judge_data_loss(ordinal);
                }
                self.delete_pod(ordinal);
            }
            Kind::PersistentVolumeClaim if self.pvcs.get(&ordinal).is_some_and(|pvc| pvc.uid == uid) => {
                self.judge_data_loss(ordinal);
                self.pvcs.get_mut(&ordinal).expect("just seen").terminating = true;
            }
            _ => {}
        }
        Ok(())
    }

    /// The journal as an object. Here it is stored separately.
    pub fn record(&self, key: &ObjectKey) -> Option<Object> {
        let metadata = json!({ "uid": "journal", "labels": { STACK_LABEL: self.names.stack } });
        let there = *key == self.names.journal() && self.journal.is_some();
        there.then(|| Object { key: key.clone(), body: json!({ "metadata": metadata }) })
    }

    /// Removes the two labels.
    pub fn release(&mut self, read: &Object) -> Result<(), Failure> {
        let version = self.fresh().to_string();
        let Some(live) = self.objects.get_mut(&read.key) else { return Ok(()) };
        if live.uid() != read.uid() || live.resource_version() != read.resource_version() {
            return Err(Failure::Stale(format!("`{}` is another by now", read.key)));
        }
        live.body["metadata"]["resourceVersion"] = json!(version);
        for label in [STACK_LABEL, MANAGED_BY] {
            live.body["metadata"]["labels"].as_object_mut().expect("labels").remove(label);
        }
        Ok(())
    }

    /// Deletes an object as it was read. Pods are deleted with their StatefulSet.
    pub fn delete_as_read(&mut self, read: &Object) -> Result<(), Failure> {
        let key = &read.key;
        if *key == self.names.journal() {
            (self.journal, self.over) = (None, true);
            return Ok(());
        }
        if let Some(ordinal) = self.ordinal_of(key) {
            let pvc = self.pvcs.get(&ordinal).filter(|_| key.kind == Kind::PersistentVolumeClaim);
            if pvc.zip(read.resource_version()).is_some_and(|(pvc, version)| pvc.version() != version) {
                return Err(Failure::Stale("another version".into()));
            }
            return self.delete(key, read.uid().unwrap_or_default());
        }
        match self.objects.get(key) {
            None => return Ok(()),
            Some(live) if live.uid() != read.uid() || live.resource_version() != read.resource_version() => {
                return Err(Failure::Stale(format!("`{key}` is another by now")));
            }
            Some(_) => {}
        }
        if key.kind == Kind::Namespace {
            (self.journal, self.over) = (None, true);
            self.objects.clear();
            self.pvcs.clear();
        }
        let takes_pvcs_along = key.kind == Kind::StatefulSet && self.takes_pvcs_along();
        self.objects.remove(key);
        self.secrets.remove(key);
        if takes_pvcs_along {
            let ordinals: Vec<usize> = self.pvcs.keys().copied().collect();
            ordinals.into_iter().for_each(|ordinal| self.judge_data_loss(ordinal));
            self.pvcs.values_mut().for_each(|pvc| pvc.terminating = true);
        }
        if key.kind == Kind::StatefulSet {
            let ordinals: Vec<usize> = self.pods.keys().copied().collect();
            ordinals.into_iter().for_each(|ordinal| self.delete_pod(ordinal));
        }
        Ok(())
    }

    /// Whether the StatefulSet's controller has made it the owner of its PVCs.
    pub fn takes_pvcs_along(&self) -> bool {
        let policy =
            |set: &Object| set.body["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"].clone();
        self.objects.get(&self.names.stateful_set()).is_some_and(|set| policy(set) == "Delete")
    }

    /// Puts a certificate into a Secret.
    pub fn certify(
        &mut self,
        object: &Object,
        request: &Request,
        ca_key: Option<&ObjectKey>,
        uid: Option<&str>,
        writes: Writes,
    ) -> Result<(), Failure> {
        let held = self.secrets.get(&object.key).cloned().unwrap_or_default();
        let before = held.certificate.clone().and_then(Result::ok).filter(|_| ca_key.is_none());
        let not_after = self.now + SignedDuration::from_hours(24 * i64::from(request.days));
        let is_new = |old: &Facts| {
            old.not_before <= self.now && old.not_after + SignedDuration::from_hours(12) > not_after
        };
        let is_done = match writes {
            Writes::Next => held.next.is_some(),
            Writes::TakesOver => held.next.is_none(),
            _ => before.as_ref().is_some_and(is_new),
        };
        if is_done {
            return Ok(());
        }
        let signer = match ca_key.map(|key| self.secrets.get(key).cloned().unwrap_or_default()) {
            None => None,
            Some(facts) => {
                let present = facts.certificate.clone().and_then(Result::ok).as_ref().map(as_ca);
                let next = facts.next.clone().filter(|_| writes == Writes::ByNext);
                let signer = next.or(present).ok_or_else(|| Failure::Refused("no authority".into()))?;
                Some((signer, facts.trusts))
            }
        };
        if let Some(conflict) = self.makers(object).first() {
            return Err(Failure::Refused(format!("it was made by {}", conflict.manager).into()));
        }
        self.store(object, uid, None)?;
        self.projected.insert(object.key.clone(), self.now + PROJECTION);
        let sha256 = format!("{:064x}", self.counter);
        let is_renewed = writes == Writes::Another;
        let renewed = before.as_ref().filter(|_| is_renewed).map(|old| old.key_sha256.clone());
        let key_sha256 = renewed.unwrap_or_else(|| sha256.clone());
        // A CA keeps its name.
        let subject = before.as_ref().filter(|_| is_renewed).map_or(&request.subject, |old| &old.subject);
        let issued = Facts {
            subject: subject.clone(),
            issuer: signer.as_ref().map_or_else(|| subject.clone(), |(signer, _)| signer.name.clone()),
            usage: request.usage,
            dns_names: request.dns_names.clone(),
            ip_addresses: request.ip_addresses.clone(),
            not_before: self.now - BACKDATED,
            not_after: signer.as_ref().map_or(not_after, |(signer, _)| signer.not_after.min(not_after)),
            sha256,
            signed_by: Some(
                signer.as_ref().map_or_else(|| key_sha256.clone(), |(signer, _)| signer.key_sha256.clone()),
            ),
            key_sha256,
            key_matches: true,
            serial: Some(Serial(self.counter.to_be_bytes().to_vec())),
        };
        let keys = ["ca.crt", "tls.crt", "tls.key"].map(str::to_owned).into();
        let facts = match (signer, writes, held.next.clone()) {
            (Some((_, trusts)), ..) => {
                SecretFacts { keys, trusts, certificate: Some(Ok(issued)), next: None, clients: None }
            }
            (None, Writes::Next, _) => {
                let next = as_ca(&issued);
                let trusts = held.trusts.iter().chain([&next]).cloned().collect();
                SecretFacts { trusts, next: Some(next), ..held }
            }
            (None, Writes::TakesOver, Some(next)) => {
                let Ca { name, sha256, key_sha256, not_before, not_after } = next.clone();
                let (issuer, signed_by) = (name.clone(), Some(key_sha256.clone()));
                let own = Facts {
                    subject: name,
                    issuer,
                    sha256,
                    key_sha256,
                    signed_by,
                    not_before,
                    not_after,
                    ..issued
                };
                SecretFacts {
                    keys,
                    trusts: vec![next],
                    certificate: Some(Ok(own)),
                    next: None,
                    clients: held.clients,
                }
            }
            (None, _, next) => {
                let old = before.iter().map(as_ca).filter(|_| is_renewed);
                let trusts = [as_ca(&issued)].into_iter().chain(old).chain(next.clone()).collect();
                SecretFacts { keys, trusts, certificate: Some(Ok(issued)), next, clients: held.clients }
            }
        };
        self.secrets.insert(object.key.clone(), facts);
        Ok(())
    }

    /// The members that refuse all new connections of their peers, and since when.
    pub fn refusing(&self) -> BTreeMap<usize, Timestamp> {
        let refuses = |(ordinal, pod): (&usize, &Pod)| Some((*ordinal, self.refuses(pod, Side::Peer)?));
        self.pods.iter().filter_map(refuses).collect()
    }

    /// Since when a member refuses a certificate that is presented on one side, because the
    /// CAs that it has loaded are not valid or did not sign it.
    pub fn refuses(&self, pod: &Pod, side: Side) -> Option<Timestamp> {
        if side == Side::Peer && pod.plain {
            return None;
        }
        let Some(Ok(leaf)) = &self.secrets.get(&self.names.presented(side))?.certificate else { return None };
        if self.has_other_key(pod, side) {
            return Some(leaf.not_before + BACKDATED);
        }
        let issuers: BTreeSet<&String> = match side {
            Side::Client => [&leaf.issuer].into(),
            Side::Peer => self.pods.values().filter_map(|pod| pod.presents.get(&side)).collect(),
        };
        let loaded = pod.loaded.get(&side)?;
        let refused = issuers.into_iter().filter_map(|issuer| {
            let signers = loaded.iter().filter(|one| one.name == *issuer);
            if signers.clone().any(|one| one.is_valid(self.now)) {
                return None;
            }
            Some(signers.map(|one| one.not_after).max().unwrap_or(leaf.not_before + BACKDATED))
        });
        refused.min()
    }

    /// What a member that starts now loads.
    pub fn loads(&self) -> BTreeMap<Side, Vec<Ca>> {
        let trusts = |side: Side| Some((side, self.secrets.get(&self.names.mounted(side))?.trusts.clone()));
        Side::BOTH.into_iter().filter_map(trusts).collect()
    }
}
