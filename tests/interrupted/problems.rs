//! Simulates damaged or full disks, memory shortages, hung members, lost nodes and missing Secrets, and
//! their effects on etcd members.

use std::collections::{BTreeMap, BTreeSet};

use etcdctl_stack::{
    engine::execute::{Failure, OnVolume},
    value::{
        certificate::Side,
        member::{Alarm, DataHash, Id},
        object::{Object, items},
        quantity::Quantity,
    },
    world::observed::{self, KnownSnapshot, PodProblem, journal::Snapshot},
};
use serde_json::Value;

use crate::simulator::{Pod, State};

/// Stands for the log tail of a process that logged no error, because it was killed for memory.
pub const OUT_OF_MEMORY: &str = "out of memory";

/// What happened to a member's files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    Log,
    LogDeleted,
    Database,
}

#[derive(Clone, Debug, Default)]
pub struct SimulatedProblems {
    /// By the member whose data it is.
    pub damaged: BTreeMap<Id, Damage>,
    /// The members that run with wrong values. A new member copies them from a leader that has them.
    pub wrong_values: BTreeSet<Id>,
    /// The members whose processes start with their data, and then do nothing.
    pub hung: BTreeSet<Id>,
    /// Those of them whose pods are Ready all the same.
    pub only_ready: BTreeSet<Id>,
    /// Those of them whose volumes have the data of another cluster instead, which they serve.
    pub foreign: BTreeSet<Id>,
    /// The images that a person has given to the pods with these uids.
    pub images: BTreeMap<String, String>,
    /// Whether the volumes of hung members are full, and the StorageClass lets no volume grow.
    pub are_full: bool,
    /// How much memory the members with these ordinals need.
    pub hungry: BTreeMap<usize, Quantity>,
    /// The members that another process on their node kills periodically.
    pub killed: BTreeSet<usize>,
    /// Whether members are killed instead of shutting down when their pods are deleted.
    pub kills_stopping_members: bool,
    /// The members whose last write is only in the write-ahead log, until they start again.
    pub behind_their_log: BTreeSet<usize>,
    /// The last status of the latest deleted pod of each member.
    pub deleted_pods: BTreeMap<usize, observed::Pod>,
    /// Whether some pod template may have a liveness probe that fails.
    pub was_probe_broken: bool,
    /// The size of the database, and how much of it is in use.
    pub size: (i64, i64),
    /// How much of what is in use a compaction frees.
    pub history: i64,
    /// Whether the registry has received the image of version 3.6.99, which it lacks at first.
    pub has_late_image: bool,
    /// Whether the tool may not read Nodes and other cluster-wide objects, like the Jobs of the Helm chart.
    pub hides_nodes: bool,
    /// Whether a run may not list Events.
    pub hides_events: bool,
    /// Whether no snapshot can be stored.
    pub bucket_is_down: bool,
    /// Members whose nodes do not answer.
    pub on_not_ready_nodes: BTreeSet<usize>,
    /// Those of them where only the kubelet has ended, so that a person can start it again.
    pub without_kubelet: BTreeSet<usize>,
    /// The uids of PVCs whose node was deleted.
    pub stranded: BTreeSet<String>,
    /// Members whose nodes have other pods that repel theirs.
    pub repelled: BTreeSet<usize>,
    /// When the kubelet next tries to mount the Secrets of the pods with these uids.
    pub mount_retries: BTreeMap<String, jiff::Timestamp>,
    /// Whether objects were deleted, so that Secrets may be missing or have other keys.
    pub pruned: bool,
    /// Every snapshot that was saved.
    pub known: Vec<KnownSnapshot>,
    /// The cluster whose data a run has recorded as chosen.
    pub chosen: Option<Id>,
    /// The names of the snapshots whose data a `destroy` has deleted.
    pub destroyed: BTreeSet<String>,
}

impl State {
    /// The etcd container of the template that a pod was made from.
    pub fn container(&self, ordinal: usize) -> Option<&Value> {
        let pod = self.pods.get(&ordinal)?;
        let (_, template) = self.revisions.iter().find(|(name, _)| *name == pod.revision)?;
        template.pointer("/spec/containers/0")
    }

    /// The quota that a member was started with; 0 until a test gives the database a size.
    pub fn quota(&self, ordinal: usize) -> i64 {
        let container = self.container(ordinal).filter(|_| self.problems.size.0 > 0);
        let mut arguments =
            container.into_iter().flat_map(|one| items(&one["args"])).filter_map(Value::as_str);
        arguments.find_map(|one| one.strip_prefix("--quota-backend-bytes=")?.parse().ok()).unwrap_or(0)
    }

    /// What a process that starts dies of.
    pub fn survives_its_start(&self, ordinal: usize) -> Result<(), String> {
        let limit = self.container(ordinal).and_then(|one| one["resources"]["limits"]["memory"].as_str());
        let limit = limit.and_then(|limit| limit.parse::<Quantity>().ok());
        // Any peer tells it, with or without a leader.
        let peers = (0..self.urls.len()).filter(|peer| self.leader.is_none() && self.runs(*peer));
        let mut logs = peers.filter_map(|peer| self.data(peer));
        let is_removed =
            self.data(ordinal).is_some_and(|own| logs.any(|peer| peer.log.removed.contains(&own.id)));
        let words = match self.data(ordinal).and_then(|data| self.problems.damaged.get(&data.id)) {
            Some(Damage::Log) => "walpb: crc mismatch",
            Some(Damage::LogDeleted) => "couldn't find local name in the initial cluster configuration",
            Some(Damage::Database) => "panic: freepages: failed to get all reachable pages",
            None if self.has_rejected_flag(ordinal) => "unexpected TLS cipher suite \"unknown\"",
            None if is_removed => "server is stopping",
            None if self.problems.hungry.get(&ordinal).is_some_and(|needs| Some(*needs) > limit) => {
                OUT_OF_MEMORY
            }
            None => return Ok(()),
        };
        Err(words.to_owned())
    }

    pub fn hash_of(&self, ordinal: usize) -> DataHash {
        let is_wrong = self.data(ordinal).is_some_and(|data| self.problems.wrong_values.contains(&data.id));
        DataHash { hash: is_wrong.into(), compacted: 0 }
    }

    /// Does what etcd's periodic check does: it names a voter that differs from the leader.
    pub fn check_hashes(&mut self) {
        let Some(leader) = self.leader.as_ref().map(|leader| leader.ordinal) else { return };
        if self.problems.wrong_values.is_empty() || self.alarms.iter().any(Alarm::is_of_corruption) {
            return;
        }
        let differs =
            |other: &usize| self.served_by(*other).is_ok() && self.hash_of(*other) != self.hash_of(leader);
        let named = (0..self.urls.len()).find(differs).and_then(|other| Some(self.data(other)?.id));
        self.alarms.extend(named.map(|member_id| Alarm { member_id, name: "CORRUPT".into() }));
    }

    pub fn hangs(&self, ordinal: usize) -> bool {
        self.data(ordinal).is_some_and(|data| self.problems.hung.contains(&data.id))
    }

    pub fn is_only_ready(&self, ordinal: usize) -> bool {
        self.data(ordinal).is_some_and(|data| self.problems.only_ready.contains(&data.id))
            && self.is_seen_to_run(ordinal)
    }

    fn is_seen_to_run(&self, ordinal: usize) -> bool {
        let waits_for_mount =
            |pod: &Pod| self.problems.mount_retries.contains_key(&pod.uid) && !self.can_start(ordinal, pod);
        !self.pods.get(&ordinal).is_some_and(waits_for_mount)
            && !self.problems.on_not_ready_nodes.contains(&ordinal)
            && !self.is_stranded(ordinal)
            && self.pod_problem(ordinal).is_none()
    }

    pub fn is_foreign(&self, ordinal: usize) -> bool {
        self.data(ordinal).is_some_and(|data| self.problems.foreign.contains(&data.id))
    }

    pub fn serves_foreign_data(&self, ordinal: usize) -> bool {
        self.is_foreign(ordinal)
            && self.is_seen_to_run(ordinal)
            && !self.problems.images.contains_key(&self.pods[&ordinal].uid)
    }

    /// Whether the scheduler finds no node for the pod, for good or for now.
    pub fn is_unschedulable(&self, ordinal: usize) -> bool {
        self.is_stranded(ordinal) || self.is_repelled(ordinal)
    }

    fn is_repelled(&self, ordinal: usize) -> bool {
        self.problems.repelled.contains(&ordinal) && !self.problems.on_not_ready_nodes.contains(&ordinal)
    }

    pub fn is_stranded(&self, ordinal: usize) -> bool {
        self.pvcs.get(&ordinal).is_some_and(|pvc| self.problems.stranded.contains(&pvc.uid))
    }

    /// Whether a kubelet could start this pod's container.
    pub fn can_start(&self, ordinal: usize, pod: &Pod) -> bool {
        let is_mounted =
            |side| self.secrets.get(&self.names.mounted(side)).is_some_and(|one| one.certificate.is_some());
        let has_secrets = !self.problems.pruned || pod.restarts > 0 || Side::BOTH.into_iter().all(is_mounted);
        let is_due = self.problems.mount_retries.get(&pod.uid).is_none_or(|at| *at <= self.now);
        has_secrets
            && is_due
            && !self.is_held_by_platform(ordinal)
            && !self.problems.on_not_ready_nodes.contains(&ordinal)
            && !self.is_unschedulable(ordinal)
    }

    /// What Kubernetes says about a pod that one of these keeps from running.
    pub fn pod_problem(&self, ordinal: usize) -> Option<PodProblem> {
        let problem = |reason: &str, message: &str, exit_code| PodProblem {
            reason: reason.into(),
            message: message.to_owned(),
            log_tail: None,
            exit_code,
        };
        if self.is_stranded(ordinal) {
            return Some(problem("Unschedulable", "3 node(s) had volume node affinity conflict", None));
        }
        if self.is_repelled(ordinal) {
            let message = "1 node(s) didn't satisfy existing pods anti-affinity rules, 2 node(s) didn't match \
                           PersistentVolume's node affinity";
            return Some(problem("Unschedulable", message, None));
        }
        if let Some((reason, message)) = self.platform_problem(ordinal) {
            return Some(problem(reason, message, None));
        }
        let is_killed = self.pods.get(&ordinal)?.words.as_deref() == Some(OUT_OF_MEMORY);
        is_killed.then(|| problem("OOMKilled", "back-off restarting failed container", Some(137)))
    }

    /// Whether the key that signed what is presented on this side is none that a member has loaded.
    pub fn has_other_key(&self, pod: &Pod, side: Side) -> bool {
        let presented =
            self.secrets.get(&self.names.presented(side)).and_then(|one| one.certificate.as_ref());
        let signer = presented.and_then(|leaf| leaf.as_ref().ok()?.signed_by.as_ref());
        let is_unknown = |(key, loaded): (&String, &Vec<_>)| {
            loaded.iter().all(|one: &etcdctl_stack::value::certificate::Ca| one.key_sha256 != *key)
        };
        self.problems.pruned && signer.zip(pod.loaded.get(&side)).is_some_and(is_unknown)
    }

    /// Fails if the tool has no way to this member, or no certificate that it accepts.
    pub fn lets_the_tool_in(&self, ordinal: usize) -> Result<(), Failure> {
        if self.problems.on_not_ready_nodes.contains(&ordinal) && self.runs(ordinal) {
            return Err(Failure::NotNow("no connection".into()));
        }
        let mut arguments =
            self.container(ordinal).into_iter().flat_map(|container| items(&container["args"]));
        if arguments.any(|argument| argument == "--client-crl-file=/nope") {
            return Err(Failure::NotNow("broken pipe".into()));
        }
        let has_one = !self.problems.pruned || self.secrets.contains_key(&self.names.operator_secret());
        match has_one && !self.pods.get(&ordinal).is_some_and(|pod| self.has_other_key(pod, Side::Client)) {
            true => Ok(()),
            false => Err(Failure::NotNow("bad certificate".into())),
        }
    }

    /// Fails if etcd would refuse a write. The first one that does not fit raises the alarm.
    pub fn takes_a_write(&mut self) -> Result<(), Failure> {
        let is_full = |ordinal: &usize| {
            self.runs(*ordinal) && (1..=self.problems.size.0).contains(&self.quota(*ordinal))
        };
        let full = (0..self.urls.len()).filter(is_full).find_map(|ordinal| Some(self.data(ordinal)?.id));
        if let Some(member_id) = full.filter(|_| !self.alarms.iter().any(Alarm::is_of_space)) {
            self.alarms.push(Alarm { member_id, name: "NOSPACE".into() });
        }
        self.alarms.first().map_or(Ok(()), |alarm| Err(Failure::Refused(alarm.describe().into())))
    }

    /// The keys in the database on a volume, if that can be read.
    pub fn on_volume(&self, ordinal: usize) -> Option<&Vec<u64>> {
        let is_reached = !self.is_stranded(ordinal) && !self.problems.on_not_ready_nodes.contains(&ordinal);
        let data =
            self.data(ordinal).filter(|data| self.problems.damaged.get(&data.id) != Some(&Damage::Database));
        data.filter(|_| is_reached && !self.is_foreign(ordinal)).map(|data| &data.log.keys)
    }

    /// Runs the pod that reads a volume.
    pub fn read_volume(&mut self, pod: &Object, cluster: Id, above: i64) -> Result<OnVolume, Failure> {
        let mut pvcs =
            items(&pod.body["spec"]["volumes"]).map(|one| &one["persistentVolumeClaim"]["claimName"]);
        let ordinal =
            pvcs.find_map(|name| (0..self.urls.len()).find(|one| *name == self.names.pvc(*one).name));
        let ordinal = ordinal.filter(|one| self.pvcs.get(one).is_some_and(|pvc| !pvc.terminating));
        let ordinal =
            ordinal.filter(|one| !self.is_stranded(*one)).ok_or(Failure::Refused("it is Pending".into()))?;
        assert!(!self.is_foreign(ordinal), "a recovery reads the volume of another cluster");
        let Some(mut keys) = self.on_volume(ordinal).cloned() else {
            return Ok(OnVolume::Nothing("unusable".into()));
        };
        if self.problems.behind_their_log.contains(&ordinal) {
            keys.pop();
        }
        let revision = i64::try_from(keys.len()).expect("few");
        Ok(if revision > above {
            OnVolume::Saved(self.save(cluster, keys))
        } else {
            OnVolume::Older(revision)
        })
    }

    /// Puts a snapshot on this machine.
    pub fn save(&mut self, cluster_id: Id, keys: Vec<u64>) -> Snapshot {
        let (path, saved_at) = (format!("/snapshots/{}.db", self.fresh()), self.now);
        let revision = i64::try_from(keys.len()).expect("few");
        self.snapshots.insert(path.clone(), keys);
        self.problems.known.push(KnownSnapshot {
            path: path.clone(),
            cluster_id,
            revision,
            saved_at,
            bytes: 9,
        });
        Snapshot { sha256: path.clone(), path, revision, saved_at }
    }
}
