//! Simulates what happens in the background as time passes: the StatefulSet controller, the kubelet, and
//! etcd processes starting and exiting.

use std::{
    collections::BTreeMap,
    hash::{DefaultHasher, Hash, Hasher},
    rc::Rc,
};

use etcdctl_stack::{
    desired::missing_protection,
    value::{
        certificate::Side,
        member::{Id, Role},
        object::Object,
        quantity::Quantity,
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::{
    etcd::id_of,
    simulator::{Data, Env, Listed, Log, Phase, Pod, Pvc, State},
};

/// The time from the pod to its container, and from there to the process.
const SCHEDULED: SignedDuration = SignedDuration::from_millis(1000);
const BOOT: SignedDuration = SignedDuration::from_millis(500);
/// The time from deleting a pod until it is gone.
const GRACE: SignedDuration = SignedDuration::from_millis(1000);
/// The delay of the StatefulSet's controller.
pub const CONTROLLER: SignedDuration = SignedDuration::from_millis(400);

/// The name of a template's revision: the same for the same template.
fn revision(template: &Value) -> String {
    let mut hasher = DefaultHasher::new();
    template.to_string().hash(&mut hasher);
    format!("orders-{:08x}", hasher.finish() & 0xffff_ffff)
}

impl Pvc {
    /// A PVC with an empty volume.
    pub fn new(uid: String, size: Quantity, now: Timestamp) -> Self {
        let (requested, capacity) = (size, size);
        Pvc {
            uid,
            data: None,
            recorded: None,
            data_dir: None,
            data_dir_prefix: None,
            patched: json!({}),
            terminating: false,
            prunable: false,
            requested,
            capacity,
            grows: now,
            expansion_cause: None,
            class: "local".to_owned(),
            is_bound: true,
        }
    }
}

impl State {
    fn stateful_set(&self) -> Option<&Object> {
        self.objects.get(&self.names.stateful_set())
    }

    pub fn replicas(&self) -> usize {
        let replicas = self.stateful_set().and_then(|set| set.body.pointer("/spec/replicas")?.as_u64());
        replicas.map_or(0, |replicas| usize::try_from(replicas).expect("few"))
    }

    /// The StatefulSet controller, and whatever removes pods and PVCs.
    pub fn control(&mut self) {
        let now = self.now;
        let is_gone = |pod: &Pod| pod.leaves.is_some_and(|leaves| leaves <= now);
        let lost = self.pods.iter().filter(|(_, pod)| is_gone(pod) && pod.without_volume);
        lost.for_each(|(ordinal, _)| drop(self.pvcs.remove(ordinal)));
        let stays = |ordinal| {
            self.problems.on_not_ready_nodes.contains(&ordinal) || self.obstacles.held_pods.contains(&ordinal)
        };
        self.pods.retain(|ordinal, pod| !is_gone(pod) || stays(*ordinal));
        let stays = |ordinal| self.pods.contains_key(&ordinal) || self.obstacles.held_pvcs.contains(&ordinal);
        self.pvcs.retain(|ordinal, pvc| !pvc.terminating || stays(*ordinal));
        self.pvcs
            .values_mut()
            .filter(|pvc| pvc.grows <= now)
            .for_each(|pvc| self.obstacles.resizer.expand(pvc));
        self.provision();
        self.project();
        self.refusing = self.refusing();
        self.let_go_of_pods();
        if self.stateful_set().is_none() || now < self.status_due {
            return;
        }
        let revision = self.bring_status_up_to_date();
        let replicas = self.replicas();
        let uid = self.stateful_set().and_then(Object::uid).map(str::to_owned);
        self.pods.values_mut().for_each(|pod| pod.owner.clone_from(&uid));
        let surplus: Vec<usize> = self.pods.range(replicas..).map(|(ordinal, _)| *ordinal).collect();
        surplus.into_iter().for_each(|ordinal| self.delete_pod(ordinal));
        for ordinal in 0..replicas {
            self.pod_exists(ordinal, &revision);
        }
    }

    /// Who signed the certificate in the Secret that members mount.
    fn issuer(&self, side: Side) -> Option<String> {
        let certificate = self.secrets.get(&self.names.mounted(side))?.certificate.as_ref()?;
        certificate.as_ref().ok().map(|leaf| leaf.issuer.clone())
    }

    /// The kubelets: running members present a changed certificate some time later.
    fn project(&mut self) {
        for side in Side::BOTH {
            let due = self.projected.get(&self.names.mounted(side));
            let Some(issuer) = self.issuer(side).filter(|_| due.is_some_and(|due| *due <= self.now)) else {
                continue;
            };
            self.projected.remove(&self.names.mounted(side));
            let running = self.pods.values_mut().filter(|pod| matches!(pod.phase, Phase::Running));
            running.for_each(|pod| drop(pod.presents.insert(side, issuer.clone())));
        }
    }

    /// The garbage collector: the pods first, then the StatefulSet.
    fn let_go_of_pods(&mut self) {
        if self.orphaned_at.take_if(|at| *at <= self.now).is_some() {
            self.objects.remove(&self.names.stateful_set());
            self.pods.values_mut().for_each(|pod| pod.owner = None);
            self.scaled_by = None;
        }
    }

    /// The size of new PVCs of the StatefulSet.
    fn template_size(&self) -> Quantity {
        if self.names.data_in_pods {
            return Quantity::mebi(1024);
        }
        let pointer = "/spec/volumeClaimTemplates/0/spec/resources/requests/storage";
        let size = self.stateful_set().and_then(|set| set.body.pointer(pointer)?.as_str());
        size.and_then(|size| size.parse().ok()).expect("a template with a size")
    }

    fn bring_status_up_to_date(&mut self) -> String {
        let key = self.names.stateful_set();
        let set = self.objects.get_mut(&key).expect("exists");
        let generation = set.body["metadata"]["generation"].clone();
        let status = &set.body["status"];
        if let (true, Some(known)) =
            (status["observedGeneration"] == generation, status["updateRevision"].as_str())
        {
            return known.to_owned();
        }
        let template = set.body["spec"]["template"].clone();
        let revision = revision(&template);
        self.revisions.retain(|(name, _)| *name != revision);
        self.revisions.push((revision.clone(), template));
        set.body["status"] = json!({ "observedGeneration": generation, "updateRevision": revision });
        revision
    }

    fn pod_exists(&mut self, ordinal: usize, revision: &str) {
        if self.pods.contains_key(&ordinal)
            || self.pvcs.get(&ordinal).is_some_and(|pvc| pvc.terminating)
            // Its controller stops at a pod that lacks the PVC of its template.
            || !self.names.data_in_pods && self.pods.range(..ordinal).any(|(_, pod)| pod.without_volume)
        {
            return;
        }
        self.create_pod(ordinal, revision);
    }

    pub fn create_pod(&mut self, ordinal: usize, revision: &str) {
        let now = self.now;
        let uid = format!("pod-{}", self.fresh());
        if !self.pvcs.contains_key(&ordinal) {
            let pvc = format!("claim-{}", self.fresh());
            let pvc = if self.names.data_in_pods { uid.clone() } else { pvc };
            let template =
                self.stateful_set().and_then(|set| set.body.pointer("/spec/volumeClaimTemplates/0"));
            let prunable = template.is_some_and(|template| !missing_protection(template).is_empty());
            let mut pvc = Pvc { prunable, ..Pvc::new(pvc, self.template_size(), now) };
            if let Some((platform, template)) = self.platform.as_ref().zip(template) {
                let Some(pending) = platform.admit(pvc, template) else { return };
                pvc = pending;
            }
            self.pvcs.insert(ordinal, pvc);
            self.bind_retained_volume(ordinal);
        }
        if self.obstacles.refuses_pods {
            return;
        }
        self.pvcs.entry(ordinal).and_modify(Pvc::mount);
        let pod = Pod {
            uid,
            created: now,
            owner: None,
            revision: revision.to_owned(),
            phase: Phase::Waiting(now + SCHEDULED),
            served: false,
            unready_since: Some(now),
            linked: now,
            restarts: 0,
            started_at: None,
            last_exit: None,
            words: None,
            leaves: None,
            plain: self
                .stateful_set()
                .is_some_and(|set| set.body.to_string().contains("http://0.0.0.0:2380")),
            armed: false,
            without_volume: self.names.data_in_pods,
            loaded: BTreeMap::new(),
            presents: BTreeMap::new(),
        };
        self.pods.insert(ordinal, pod);
    }

    /// What the stop hook of an older chart does.
    fn leave(&mut self, ordinal: usize) {
        let Some(id) = self.data(ordinal).map(|data| data.id) else { return };
        self.propose(|log| {
            log.members.retain(|member| member.id != id);
            log.removed.insert(id);
        });
        self.pvcs.get_mut(&ordinal).expect("a pod has one").data = None;
    }

    /// Ends a pod's process and, after a moment, the pod.
    pub fn delete_pod(&mut self, ordinal: usize) {
        let leaves = self.now + GRACE;
        if self.pods.get(&ordinal).is_some_and(|pod| pod.armed && pod.leaves.is_none()) {
            self.leave(ordinal);
        }
        self.record_last_status(ordinal);
        if let Some(pod) = self.pods.get_mut(&ordinal).filter(|pod| pod.leaves.is_none()) {
            pod.leaves = Some(leaves);
            pod.phase = Phase::Waiting(leaves + GRACE);
            pod.served = false;
        }
    }

    /// Ends a process with `words` as its log tail. The kubelet waits longer each time.
    pub fn die(&mut self, ordinal: usize, words: &str) {
        let now = self.now;
        let Some(pod) = self.pods.get_mut(&ordinal) else { return };
        let wait = (10_i64 << pod.restarts.clamp(0, 5)).min(300);
        pod.restarts += 1;
        pod.record_exit(words, now);
        pod.words = Some(words.to_owned());
        pod.served = false;
        pod.phase = Phase::Waiting(now + SignedDuration::from_secs(wait));
    }

    /// The kubelet: starts containers that are due, and processes.
    pub fn start_containers(&mut self) {
        for ordinal in 0..self.urls.len() {
            let now = self.now;
            let Some(pod) = self.pods.get(&ordinal).filter(|pod| pod.leaves.is_none()) else { continue };
            match &pod.phase {
                Phase::Waiting(due)
                    if *due <= now && !self.held.contains(&ordinal) && self.can_start(ordinal, pod) =>
                {
                    let due = *due + self.start_delay(ordinal);
                    if let Some(env) = self.env() {
                        // Time moves in steps, so what is due may be long past.
                        self.pods.get_mut(&ordinal).expect("exists").phase = Phase::Booting(due + BOOT, env);
                    }
                }
                Phase::Booting(due, env) if *due <= now && !self.hangs(ordinal) => {
                    let env = env.clone();
                    self.boot(ordinal, &env);
                }
                _ => {}
            }
        }
    }

    /// The kubelet: notes when a pod stops being Ready.
    pub fn probe(&mut self) {
        for ordinal in 0..self.urls.len() {
            let (now, is_ready) = (self.now, self.is_ready(ordinal));
            if let Some(pod) = self.pods.get_mut(&ordinal) {
                pod.unready_since = pod.unready_since.or(Some(now)).filter(|_| !is_ready);
            }
        }
    }

    /// The environment of a container that starts now.
    fn env(&self) -> Option<Env> {
        let now = self.objects.get(&self.names.bootstrap())?;
        let before =
            self.window_before.as_ref().filter(|before| self.now.duration_since(before.1) < self.stale);
        let read = before.map_or(now, |before| &before.0);
        let text = |key: &str| read.body["data"][key].as_str().unwrap_or_default().to_owned();
        Some(Env {
            list: text("initial-cluster"),
            state: text("initial-cluster-state"),
            token: text("initial-cluster-token"),
            data_dir: text("data-folder"),
        })
    }

    fn boot(&mut self, ordinal: usize, env: &Env) {
        self.note_started_version(ordinal);
        let finds_it = self.finds_its_data(ordinal);
        let ended = match self.data(ordinal) {
            _ if self.is_path_blocked(ordinal, &env.data_dir) => {
                Err(format!("open /var/lib/etcd/{}: not a directory", env.data_dir))
            }
            Some(_) if !finds_it => {
                Err("couldn't find local name in the initial cluster configuration".into())
            }
            Some(_) => self.survives_its_start(ordinal).and_then(|()| self.reads_its_data(ordinal)),
            None => self.survives_its_start(ordinal).and_then(|()| self.start_without_data(ordinal, env)),
        };
        if let Err(words) = ended {
            return self.die(ordinal, &words);
        }
        self.problems.behind_their_log.remove(&ordinal);
        let (now, loaded) = (self.now, self.loads());
        let presents = Side::BOTH.into_iter().filter_map(|side| Some((side, self.issuer(side)?))).collect();
        let pod = self.pods.get_mut(&ordinal).expect("boots");
        (pod.phase, pod.linked, pod.words) = (Phase::Running, now, None);
        pod.started_at = Some(now);
        (pod.loaded, pod.presents) = (loaded, presents);
    }

    /// What etcd does with an empty data directory: look for its own name.
    fn start_without_data(&mut self, ordinal: usize, env: &Env) -> Result<(), String> {
        let [plain, tls] = self.names.both_peer_urls(ordinal);
        let (name, url) = (self.names.member(ordinal), if self.pods[&ordinal].plain { plain } else { tls });
        let list: Vec<(&str, &str)> = env.list.split(',').filter_map(|entry| entry.split_once('=')).collect();
        if !list.contains(&(name.as_str(), url.as_str())) {
            return Err(format!("couldn't find local name \"{name}\" in the initial cluster configuration"));
        }
        let data = match env.state.as_str() {
            "new" => self.bootstrap(ordinal, name, url, &env.token),
            _ => self.join(ordinal, &name, &list)?,
        };
        self.pvcs.get_mut(&ordinal).expect("a pod has one").data = Some(data);
        Ok(())
    }

    /// The IDs only depend on the peer URL and the token.
    fn bootstrap(&mut self, ordinal: usize, name: String, url: String, token: &str) -> Data {
        if self.bootstraps > 0 {
            self.rules.violations.push(format!("{name} founded a second cluster"));
        }
        self.bootstraps += 1;
        self.alarms.clear();
        self.data_dirs.copies.remove(&self.data_dirs.in_use);
        self.watch_new_cluster();
        let id = id_of(&[&url, token]);
        let member = Listed { id, urls: vec![url], ordinal: Some(ordinal), name, role: Role::Voter };
        let log = Log { term: 1, index: 4, members: vec![member], ..Log::default() };
        Data { id, cluster: id_of(&[token]), log: Rc::new(log) }
    }

    fn join(&mut self, ordinal: usize, name: &str, list: &[(&str, &str)]) -> Result<Data, String> {
        let others = (0..self.urls.len()).filter(|other| *other != ordinal && self.runs(*other));
        let peer_data = others.filter_map(|other| self.data(other).cloned()).find(|data| {
            let own = data.log.member(data.id);
            list.iter().any(|(_, url)| own.is_some_and(|member| member.urls == [*url]))
        });
        let Some(Data { cluster, log, .. }) = peer_data.filter(|_| !self.cut.contains(&ordinal)) else {
            return Err("cannot fetch cluster info from peer urls".to_owned());
        };
        let mut wanted: Vec<&str> = list.iter().map(|entry| entry.1).collect();
        let mut has: Vec<&str> =
            log.members.iter().flat_map(|member| &member.urls).map(String::as_str).collect();
        wanted.sort_unstable();
        has.sort_unstable();
        if wanted != has {
            return Err("member count is unequal".to_owned());
        }
        let member = log.at(&self.urls[ordinal]).expect("in the list");
        // A voter that lost its log has forgotten its votes. A learner has none.
        if !member.name.is_empty() && member.role == Role::Voter {
            self.rules.violations.push(format!("{name} came back without its data"));
        }
        let id: Id = member.id;
        Ok(Data { id, cluster, log: Rc::new(Log::default()) })
    }
}
