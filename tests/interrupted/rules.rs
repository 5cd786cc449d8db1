//! The safety invariants that every run must keep. The simulator checks them at each call and whenever its
//! clock advances.

use std::{
    collections::{BTreeMap, BTreeSet},
    mem,
};

use etcdctl_stack::{
    desired::Window,
    value::{
        member::{Id, Role, quorum},
        object::Object,
    },
};
use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use crate::simulator::State;

/// The violations so far, and what the rules need to know.
#[derive(Clone, Debug)]
pub struct Rules {
    pub violations: Vec<String>,
    /// Whether there was a quorum at the last check.
    quorum: bool,
    /// Until then, a lost quorum is the test's fault, not a run's.
    excused: Timestamp,
    /// How many acknowledged keys the test itself has lost.
    pub lost_before: usize,
    /// Whether downtime was allowed.
    pub downtime: bool,
    /// Whether other data may be restored.
    pub restores: bool,
    /// Whether the members were just given other data.
    pub begins_anew: bool,
    /// Whether the whole stack is being destroyed or released.
    pub ends: bool,
    /// Whether a guard is at work. It saves no snapshot where it deletes no data.
    pub by_guard: bool,
    /// The pods of voters that a run has removed: their uids, and until when they count as Ready.
    removed: BTreeMap<usize, (String, Timestamp)>,
}

/// The membership before a call.
pub struct Before {
    voters: BTreeSet<Id>,
    learners: usize,
    /// Why a drain could have done harm already.
    drain: Option<String>,
}

impl Rules {
    pub fn at(now: Timestamp) -> Self {
        Rules {
            violations: Vec::new(),
            quorum: false,
            excused: now,
            lost_before: 0,
            downtime: false,
            restores: false,
            begins_anew: false,
            ends: false,
            by_guard: false,
            removed: BTreeMap::new(),
        }
    }
}

impl State {
    pub fn against(&mut self, text: String) {
        // Each is only reported once.
        if !self.rules.violations.contains(&text) {
            self.rules.violations.push(text);
        }
    }

    pub fn last_call(&self) -> String {
        self.log.last().map_or_else(|| "nothing".to_owned(), |call| format!("call {} `{call}`", self.calls))
    }

    /// The test changed something, so what happens to the quorum now is
    /// not a run's fault.
    pub fn excuse(&mut self) {
        self.rules.excused = self.now + SignedDuration::from_secs(4);
    }

    /// A run must not lose the quorum.
    pub fn judge_quorum(&mut self) {
        let has = self.has_quorum();
        if self.rules.quorum && !has && !self.rules.downtime && self.now >= self.rules.excused {
            self.against(format!("the quorum was lost after {}", self.last_call()));
        }
        self.rules.quorum = has;
    }

    pub fn before(&self) -> Before {
        let log = self.furthest().unwrap_or_default();
        let voters: BTreeSet<Id> = log.voters().map(|member| member.id).collect();
        Before { learners: log.members.len() - voters.len(), voters, drain: self.harm_of_a_drain() }
    }

    /// What a drain that respects the budget could do if every voter were Ready. The pod of a voter
    /// that was just removed is too, until it is deleted or the kubelet notices.
    fn harm_of_a_drain(&self) -> Option<String> {
        let budget = self.objects.get(&self.names.budget())?;
        let least = usize::try_from(budget.body.pointer("/spec/minAvailable")?.as_u64()?).expect("few");
        let log = self.furthest()?;
        let seems_ready = |(ordinal, (uid, until)): &(&usize, &(String, Timestamp))| {
            let stays = self.pods.get(ordinal).is_some_and(|pod| pod.uid == *uid && pod.leaves.is_none());
            stays && **ordinal < self.replicas() && self.now < *until
        };
        let removed = self.rules.removed.iter().filter(seems_ready).count();
        let voters = log.voters().count();
        let evicted = (voters + removed).saturating_sub(least).min(voters);
        match evicted {
            _ if self.replicas() == 0 => None,
            0 => None,
            _ if voters - evicted < quorum(voters) => {
                Some(format!("a drain could evict {evicted} of {voters} voters"))
            }
            2.. if self.names.data_in_pods => {
                Some(format!("a drain could delete {evicted} copies of the data"))
            }
            _ => None,
        }
    }

    /// Voters change one at a time, there is at most one learner, no key is lost, and the budget
    /// keeps a drain from doing harm.
    pub fn judge_call(&mut self, before: &Before) {
        let is_stopped = self.rules.restores && self.replicas() == 0 && self.pvcs.is_empty();
        if self.rules.ends || mem::take(&mut self.rules.begins_anew) || is_stopped {
            return;
        }
        let after = self.before();
        let changed = before.voters.symmetric_difference(&after.voters).count();
        if changed > 1 {
            self.against(format!("{changed} voters changed with {}", self.last_call()));
        }
        if after.learners > before.learners.max(1) {
            self.against(format!("{} learners after {}", after.learners, self.last_call()));
        }
        if let (None, Some(harm)) = (&before.drain, &after.drain) {
            self.against(format!("{harm} after {}", self.last_call()));
        }
        let lost = self.lost_keys().len();
        if self.leader.is_some() && lost > self.rules.lost_before {
            self.against(format!("{lost} acknowledged keys were lost by {}", self.last_call()));
        }
    }

    /// Acknowledged keys that the serving members do not have.
    pub fn lost_keys(&self) -> Vec<u64> {
        let log = self.furthest().unwrap_or_default();
        self.acknowledged.iter().filter(|key| !log.keys.contains(key)).copied().collect()
    }

    pub fn judge_apply(&mut self, object: &Object) {
        if object.key == self.names.stateful_set() {
            self.judge_replicas(object);
        }
        if object.key == self.names.bootstrap() {
            self.judge_window(object);
        }
    }

    /// Replicas are only raised for members that etcd lists or for deleted pods, and only
    /// lowered for members that etcd does not list.
    fn judge_replicas(&mut self, object: &Object) {
        let wanted = object.body.pointer("/spec/replicas").and_then(Value::as_u64);
        let wanted = wanted.map_or(0, |replicas| usize::try_from(replicas).expect("few"));
        let has = self.replicas();
        if wanted == 0 && self.rules.restores {
            return;
        }
        let log = self.furthest().unwrap_or_default();
        let absent = !self.objects.contains_key(&object.key);
        for ordinal in
            self.pods.range(wanted..).map(|(ordinal, _)| *ordinal).filter(|_| absent).collect::<Vec<_>>()
        {
            if log.at(&self.urls[ordinal]).is_some() {
                self.against(format!("it was created with {wanted} replicas while {ordinal} was listed"));
            }
        }
        for ordinal in wanted..has {
            if log.at(&self.urls[ordinal]).is_some() {
                self.against(format!(
                    "replicas were lowered from {has} to {wanted} while {ordinal} was listed"
                ));
            }
        }
        if wanted + 1 < has {
            self.against(format!("replicas were lowered from {has} to {wanted} at once"));
        }
        for ordinal in has..wanted {
            let listed = log.at(&self.urls[ordinal]).is_some();
            let is_first_member = self.bootstraps == 0 && ordinal == 0;
            let alone = wanted == has + 1 && (listed || is_first_member);
            // The StatefulSet only adopts the pod of this joining member, which cannot start without a volume.
            let awaits_volume = listed
                && absent
                && self.pods.contains_key(&ordinal)
                && self.pvcs.get(&ordinal).is_some_and(|pvc| !pvc.is_bound);
            if !alone && !awaits_volume && !self.is_recorded(ordinal) && !self.waits_without_data(ordinal) {
                self.against(format!(
                    "replicas were raised from {has} to {wanted}, but {ordinal} is not listed, or not recorded with its claim"
                ));
            }
        }
    }

    /// Whether the journal has this member with its current PVC. Without a journal,
    /// whether the PVC says that it belongs to a member.
    fn is_recorded(&self, ordinal: usize) -> bool {
        // It runs, and is not there to be started.
        if self.pods.get(&ordinal).is_some_and(|pod| pod.without_volume) {
            return true;
        }
        let Some(pvc) = self.pvcs.get(&ordinal) else { return false };
        let member =
            self.journal.as_ref().and_then(|journal| journal.members.get(&self.names.member(ordinal)));
        member.map_or(pvc.recorded.is_some(), |member| member.pvc_uid == pvc.uid)
    }

    /// Whether this member has lost its PVC, cannot start without data, and is not needed: most
    /// members have theirs.
    fn waits_without_data(&self, ordinal: usize) -> bool {
        let bootstrap = self.objects.get(&self.names.bootstrap());
        let is_sealed =
            bootstrap.is_some_and(|object| Window::read(&self.names, object) == Some(Window::Sealed));
        let members = self.journal.as_ref().map(|journal| &journal.members);
        let ordinals: Vec<usize> = members
            .into_iter()
            .flat_map(|all| all.keys())
            .filter_map(|name| self.names.ordinal_named(name))
            .collect();
        // Without a journal, the PVCs tell.
        let marked = self.pvcs.iter().filter(|(_, pvc)| pvc.recorded.is_some()).map(|(one, _)| *one).max();
        let ordinals = if ordinals.is_empty() {
            marked.into_iter().flat_map(|last| 0..=last).collect()
        } else {
            ordinals
        };
        let whole = ordinals.iter().filter(|ordinal| self.is_recorded(**ordinal)).count();
        is_sealed && ordinals.contains(&ordinal) && whole >= quorum(ordinals.len())
    }

    /// A window is for a member that has never started, and only bootstraps once.
    fn judge_window(&mut self, object: &Object) {
        let log = self.furthest().unwrap_or_default();
        let is_unchanged =
            self.objects.get(&object.key).is_some_and(|live| live.body["data"] == object.body["data"]);
        match Window::read(&self.names, object) {
            None => self.against(format!("a window that nobody can read: {}", object.body["data"])),
            Some(Window::Sealed) => {}
            Some(Window::Bootstrapping) if self.bootstraps == 0 || is_unchanged => {}
            Some(Window::Bootstrapping) => self.against("a founding window after the founding".to_owned()),
            Some(Window::Joining { ordinal, .. }) => {
                let member = log.at(&self.urls[ordinal]);
                if member.is_none_or(|member| !member.name.is_empty()) {
                    self.against(format!("a window for {ordinal}, which is not listed or has started"));
                }
            }
        }
    }

    /// A leader must transfer leadership before it stops, if another member can lead.
    pub fn judge_stop(&mut self, ordinal: usize) {
        let Some(leader) = self.leader.clone().filter(|leader| leader.ordinal == ordinal) else { return };
        let log = self.furthest().unwrap_or_default();
        let heir = log.voters().any(|voter| voter.id != leader.id && self.is_up(voter));
        if heir && !self.rules.downtime {
            self.against(format!("{ordinal} was stopped or removed while it led, with {}", self.last_call()));
        }
    }

    /// Data is only deleted after its member was removed and a snapshot was saved.
    pub fn judge_data_loss(&mut self, ordinal: usize) {
        if self.rules.ends || self.rules.restores && self.replicas() == 0 {
            return self.judge_end(ordinal);
        }
        let log = self.furthest().unwrap_or_default();
        let Some((id, entries)) = self.data(ordinal).map(|data| (data.id, data.log.index)) else { return };
        if log.member(id).is_some() {
            self.against(format!("the claim of {ordinal} was deleted while it was listed"));
        }
        // A pod that has joined without receiving a single entry holds nothing to save.
        if !self.names.data_in_pods || entries > 0 {
            self.judge_saved(&format!("the claim of {ordinal} was deleted"));
        }
    }

    /// When a stack is destroyed, data is only deleted after a snapshot was saved and all
    /// members have stopped.
    fn judge_end(&mut self, ordinal: usize) {
        let all = |keys: &Vec<u64>| self.acknowledged.iter().all(|key| keys.contains(key));
        if self.data(ordinal).is_some() && !self.snapshots.values().any(all) {
            let saved = self.snapshots.values().map(Vec::len).max();
            let has = self.acknowledged.len();
            self.against(format!("data was deleted of which {saved:?} of {has} keys were saved"));
        }
        if !self.pods.is_empty() {
            self.against(format!("the claim of {ordinal} was deleted while pods were there"));
        }
    }

    /// A stack without volumes may be bootstrapped again once its keys are saved and its pods are gone.
    pub fn judge_forgetting(&mut self) {
        let all = |keys: &Vec<u64>| self.acknowledged.iter().all(|key| keys.contains(key));
        if !self.names.data_in_pods || !self.pods.is_empty() || !self.snapshots.values().any(all) {
            self.against(format!("the cluster was forgotten with {}", self.last_call()));
        }
        (self.bootstraps, self.acknowledged, self.found_by_clients) = (0, Vec::new(), false);
        self.watch_new_cluster();
    }

    pub fn judge_removal(&mut self, id: Id) {
        let log = self.furthest().unwrap_or_default();
        let Some(member) = log.member(id) else { return };
        if member.role == Role::Voter {
            let keeps_no_data = |ordinal| self.names.data_in_pods || ordinal >= self.replicas();
            if self.rules.by_guard && self.is_up(member) {
                self.against(format!("a guard removed {}, which runs", member.name));
            } else if !(self.rules.by_guard && member.ordinal.is_some_and(keeps_no_data)) {
                self.judge_saved(&format!("voter {} was removed", member.urls.join(", ")));
            }
            let pod =
                member.ordinal.and_then(|ordinal| Some((ordinal, self.pods.get(&ordinal)?.uid.clone())));
            let until = self.now + SignedDuration::from_secs(5);
            let pod = pod.filter(|(ordinal, _)| self.runs(*ordinal));
            self.rules.removed.extend(pod.map(|(ordinal, uid)| (ordinal, (uid, until))));
        }
        if let Some(ordinal) = member.ordinal {
            self.judge_stop(ordinal);
        }
    }

    fn judge_saved(&mut self, what: &str) {
        if self.snapshots.is_empty() && self.has_quorum() {
            self.against(format!("{what} before a snapshot was saved"));
        }
    }
}
