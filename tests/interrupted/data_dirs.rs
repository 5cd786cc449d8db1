//! Simulates the data directories on members' volumes, and the pod that restores a snapshot into a new data
//! directory.

use std::{
    collections::{BTreeMap, BTreeSet},
    mem,
    rc::Rc,
};

use etcdctl_stack::{
    desired::{bootstrap_data_dir, restored_data_dir},
    engine::execute::Failure,
    value::{
        data_directory::SHARED,
        member::{Alarm, Role},
        object::{Object, ObjectKey, items},
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{
    etcd::id_of,
    simulator::{Data, Listed, Log, State},
    versions::Format,
};

/// The annotation with the record on the PVCs.
pub const RECORD: &str = "etcdctl-stack/folders";

/// The time to restore a snapshot.
const RESTORING: SignedDuration = SignedDuration::from_secs(2);

/// How far the status of a pod lags behind.
const LAG: SignedDuration = SignedDuration::from_secs(2);

/// Data that members do not use, and what clients had written there.
#[derive(Clone, Debug, Default)]
pub struct DataDirs {
    /// The data directory that members use.
    pub in_use: String,
    /// The others, by directory and by the UID of their PVC.
    data: BTreeMap<String, BTreeMap<String, Data>>,
    acknowledged: BTreeMap<String, Vec<u64>>,
    /// The alarms and the format of the data in each of them.
    left: BTreeMap<String, (Vec<Alarm>, Format)>,
    /// The alarms in the snapshots of a move's source, by path.
    pub fences: BTreeMap<String, Vec<Alarm>>,
    /// The data directories that such a snapshot was restored into.
    pub copies: BTreeSet<String>,
    /// Whether a directory's data was written below `cluster.data_folder`.
    is_below: BTreeMap<String, bool>,
    /// The volumes that the next PVC of an ordinal is bound to, each with its data directory and its contents.
    pub retained: BTreeMap<usize, (String, Data)>,
    /// A second data directory on the next of those volumes, and its contents.
    pub also_retained: Option<(String, Data)>,
    /// A snapshot that the test has.
    pub kept: Vec<u64>,
    /// The path of the snapshot that the pod has received, and when its status begins to show that.
    received: Option<(String, Timestamp)>,
    /// When it is restored; `None` while the pod waits for the members to stop.
    due: Option<Timestamp>,
    /// How often a snapshot was sent.
    pub sent: usize,
    /// Whether members had pods when the last one was.
    pub was_sent_early: bool,
}

impl State {
    pub fn restorer(&self) -> ObjectKey {
        let key = self.names.pod(0);
        ObjectKey { name: format!("{}-restore", self.names.stack), ..key }
    }

    /// Members look for their data in the directory that the bootstrap list names.
    pub fn use_data_dir(&mut self, bootstrap: &Object) {
        let data_dir = bootstrap_data_dir(bootstrap).unwrap_or_default().to_owned();
        let left = mem::replace(&mut self.data_dirs.in_use, data_dir.clone());
        if left.is_empty() || left == data_dir {
            let is_new = left.is_empty() && self.data_dirs.data.contains_key(&data_dir);
            if !is_new {
                return;
            }
        }
        // Members without data may fall back on the shared data directory, because they leave nothing behind.
        let falls_back = |ordinal: &usize| data_dir == SHARED && self.data(*ordinal).is_none();
        if !self.pods.keys().all(falls_back) {
            self.against(format!("members were sent to folder {data_dir} while pods were there"));
        }
        let mut next = self.data_dirs.data.remove(&data_dir).unwrap_or_default();
        let mut old = BTreeMap::new();
        for pvc in self.pvcs.values_mut() {
            let left = mem::replace(&mut pvc.data, next.remove(&pvc.uid));
            old.extend(left.map(|data| (pvc.uid.clone(), data)));
        }
        self.data_dirs.data.insert(left.clone(), old);
        let (alarms, format) = self.data_dirs.left.remove(&data_dir).unwrap_or_default();
        let old = (mem::replace(&mut self.alarms, alarms), mem::replace(&mut self.format, format));
        self.data_dirs.left.insert(left.clone(), old);
        let keys = self.pvcs.get(&0).and_then(|pvc| pvc.data.as_ref()).map(|data| data.log.keys.clone());
        let known = self.data_dirs.acknowledged.remove(&data_dir).or(keys).unwrap_or_default();
        let acknowledged = mem::replace(&mut self.acknowledged, known);
        self.data_dirs.acknowledged.insert(left, acknowledged);
        (self.leader, self.bootstraps) = (None, self.bootstraps.max(1));
        self.rules.begins_anew = true;
    }

    /// Gives a new PVC the data of its retained volume, if there is one.
    pub fn bind_retained_volume(&mut self, ordinal: usize) {
        let Some((data_dir, data)) = self.data_dirs.retained.remove(&ordinal) else { return };
        let pvc = self.pvcs.get_mut(&ordinal).expect("a new PVC");
        if let Some((second, data)) = self.data_dirs.also_retained.take() {
            self.data_dirs.data.entry(second).or_default().insert(pvc.uid.clone(), data);
        }
        if data_dir == self.data_dirs.in_use {
            pvc.data = Some(data);
            self.bootstraps = self.bootstraps.max(1);
        } else {
            self.data_dirs.data.entry(data_dir).or_default().insert(pvc.uid.clone(), data);
        }
    }

    /// The directories on the first member's volume that the members do not use.
    pub fn data_dirs_on_first_volume(&self) -> Vec<String> {
        let Some(pvc) = self.pvcs.get(&0) else { return Vec::new() };
        let present = self.data_dirs.data.iter().filter(|(_, by_pvc)| by_pvc.contains_key(&pvc.uid));
        present.map(|(data_dir, _)| data_dir.clone()).collect()
    }

    /// Whether `path` leads through a database file on a member's volume.
    pub fn is_path_blocked(&self, ordinal: usize, path: &str) -> bool {
        let Some((data_dir, _)) = path.split_once("/member/snap/db/") else { return false };
        if data_dir == self.data_dirs.in_use {
            return self.data(ordinal).is_some();
        }
        let uid = &self.pvcs[&ordinal].uid;
        self.data_dirs.data.get(data_dir).is_some_and(|data| data.contains_key(uid))
    }

    /// What the volumes that still exist have in this data directory.
    pub fn data_in(&self, data_dir: &str) -> Vec<&Data> {
        let pvcs = self.pvcs.values();
        if data_dir == self.data_dirs.in_use {
            return pvcs.filter_map(|pvc| pvc.data.as_ref()).collect();
        }
        pvcs.filter_map(|pvc| self.data_dirs.data.get(data_dir)?.get(&pvc.uid)).collect()
    }

    /// Deletes a PVC, and the pods that mount it.
    pub fn lose_volume(&mut self, ordinal: usize) {
        self.pods.remove(&ordinal);
        self.pvcs.remove(&ordinal);
        if ordinal == 0 {
            self.objects.remove(&self.restorer());
            self.data_dirs.received = None;
            self.data_dirs.due = None;
        }
        self.excuse_lost_writes();
    }

    /// The pod that restores a snapshot, as the API server shows it.
    pub fn restorer_as_read(&self, key: &ObjectKey) -> Option<Object> {
        let mut pod = self.objects.get(key).filter(|_| *key == self.restorer())?.clone();
        let receiver =
            |started: bool| json!([{ "name": "receive", "started": started, "state": { "running": {} } }]);
        let hold = json!({ "name": "hold", "started": false, "state": { "running": {} } });
        let is_shown = self.data_dirs.received.as_ref().is_some_and(|(_, shown)| *shown <= self.now);
        pod.body["status"] = match self.data_dirs.due {
            _ if !is_shown => json!({ "phase": "Pending", "initContainerStatuses": receiver(false) }),
            None => json!({ "phase": "Pending", "initContainerStatuses": [receiver(true)[0], hold] }),
            Some(due) if due > self.now => {
                json!({ "phase": "Pending", "initContainerStatuses": receiver(true) })
            }
            Some(_) => json!({ "phase": "Succeeded" }),
        };
        Some(pod)
    }

    /// What a member has that may be the last one.
    pub fn kept_by(&self, ordinal: usize) -> Result<Vec<u64>, Failure> {
        let data = self.data(ordinal).filter(|_| self.answers(ordinal));
        Ok(data.ok_or_else(|| Failure::NotNow("connection refused".into()))?.log.keys.clone())
    }

    /// Takes a snapshot, unless it has one.
    pub fn receive(&mut self, pod: &ObjectKey, path: &str) -> Result<(), Failure> {
        let found = self.objects.get(pod).ok_or_else(|| Failure::NotNow("no such pod".into()))?;
        let holds = items(&found.body["spec"]["initContainers"]).any(|one| one["name"] == "hold");
        (self.data_dirs.sent, self.data_dirs.was_sent_early) =
            (self.data_dirs.sent + 1, !self.pods.is_empty());
        if self.data_dirs.received.is_none() {
            self.data_dirs.received = Some((path.to_owned(), self.now + LAG));
            self.data_dirs.due = (!holds).then(|| self.now + RESTORING);
        }
        Ok(())
    }

    /// Lets the pod write to the first member's volume.
    pub fn mark_stopped(&mut self) -> Result<(), Failure> {
        if !self.pods.is_empty() {
            self.against("a snapshot was restored while pods were there".to_owned());
        }
        self.data_dirs.due.get_or_insert(self.now + RESTORING);
        Ok(())
    }

    /// Puts the snapshot into its data directory once it is restored.
    pub fn restore(&mut self) {
        let is_due = self.data_dirs.due.is_some_and(|due| due <= self.now);
        let Some((path, _)) = self.data_dirs.received.clone().filter(|_| is_due) else { return };
        let (Some(pod), Some(pvc)) = (self.objects.get(&self.restorer()), self.pvcs.get(&0)) else {
            return;
        };
        let uid = pod.uid().expect("a uid").to_owned();
        let data_dir = restored_data_dir(&uid);
        if self.data_dirs.data.contains_key(&data_dir) {
            return;
        }
        let keys = self.snapshots.get(&path).unwrap_or(&self.data_dirs.kept).clone();
        let (name, url) = (self.names.member(0), self.names.peer_url(0));
        let id = id_of(&[&url, &uid]);
        let member = Listed { id, urls: vec![url], ordinal: Some(0), name, role: Role::Voter };
        let auth = self.backups.auth.get(&path).cloned().unwrap_or_default();
        let log = Rc::new(Log { term: 1, index: 4, keys, members: vec![member], auth, ..Log::default() });
        let data = Data { id, cluster: id_of(&[&uid]), log };
        self.data_dirs.data.insert(data_dir.clone(), [(pvc.uid.clone(), data)].into());
        self.data_dirs.is_below.insert(data_dir.clone(), is_below_data_dir_prefix(&pod.body["spec"]));
        let fence = self.data_dirs.fences.get(&path).cloned();
        self.data_dirs.copies.extend(fence.is_some().then(|| data_dir.clone()));
        // Every version reads a snapshot of the tests.
        let format = Format { minor: 5, ..Format::default() };
        self.data_dirs.left.insert(data_dir, (fence.unwrap_or_default(), format));
    }

    /// Whether a member's pod looks for its data where that was written.
    pub fn finds_its_data(&mut self, ordinal: usize) -> bool {
        let template = self.revisions.iter().find(|(name, _)| *name == self.pods[&ordinal].revision);
        let looks_below = template.is_some_and(|(_, template)| is_below_data_dir_prefix(&template["spec"]));
        *self.data_dirs.is_below.entry(self.data_dirs.in_use.clone()).or_insert(looks_below) == looks_below
    }

    /// Forgets the data of a stack that has no PVC left, as a new stack would.
    pub fn forget_deleted_data(&mut self) {
        self.data_dirs = DataDirs { fences: mem::take(&mut self.data_dirs.fences), ..DataDirs::default() };
        (self.alarms, self.format, self.acknowledged) = Default::default();
    }

    /// Deletes the pod. What it had not finished is never used.
    pub fn end_restorer(&mut self, key: &ObjectKey, uid: &str) -> bool {
        let is_it = *key == self.restorer();
        if is_it && self.objects.get(key).and_then(Object::uid) == Some(uid) {
            self.restore();
            self.objects.remove(key);
            (self.data_dirs.received, self.data_dirs.due) = (None, None);
        }
        is_it
    }
}

/// The value of `cluster.data_folder` in the tests that set it.
pub const DATA_DIR_PREFIX: &str = "own";

fn is_below_data_dir_prefix(pod: &Value) -> bool {
    pod["containers"][0]["args"].to_string().contains(&format!("/{DATA_DIR_PREFIX}/"))
}
