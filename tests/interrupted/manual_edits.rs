//! Helpers that change the simulated cluster from outside the tool, as `kubectl`, `etcdctl` or a failing
//! node or disk would.

use etcdctl_stack::{
    clients::etcd::Change,
    value::{
        member::{Id, Role},
        object::ObjectKey,
    },
};
use serde_json::json;

use crate::{
    physics::CONTROLLER,
    simulator::{Blow, Phase, Pvc, Simulator, State},
};

impl Simulator {
    /// Writes a key, if a voter serves.
    pub fn write_a_key(&self) {
        self.state.borrow_mut().write_a_key();
    }

    pub fn by_hand<T>(&self, what: impl FnOnce(&mut State) -> T) -> T {
        let mut state = self.state.borrow_mut();
        state.excuse();
        let done = what(&mut state);
        state.turn();
        done
    }

    /// Empties a volume. Its process dies and is restarted.
    pub fn wipe(&self, ordinal: usize) {
        self.by_hand(|state| state.befalls(Blow::Wipe, ordinal));
    }

    /// Recreates a PVC with an empty volume, and its pod.
    pub fn replace_pvc(&self, ordinal: usize) {
        self.by_hand(|state| {
            state.pods.remove(&ordinal);
            let uid = format!("claim-{}", state.fresh());
            let pvc = Pvc::new(uid, state.pvcs[&ordinal].requested, state.now);
            state.pvcs.insert(ordinal, pvc);
        });
    }

    /// Deletes a pod, as a drain does.
    pub fn lose_pod(&self, ordinal: usize) {
        self.by_hand(|state| state.delete_pod(ordinal));
    }

    /// Deletes a PVC and its pod, which are not recreated yet.
    pub fn lose_pvc(&self, ordinal: usize) {
        self.by_hand(|state| {
            state.pods.remove(&ordinal);
            state.pvcs.remove(&ordinal);
            state.status_due = state.now + CONTROLLER;
        });
    }

    /// `kubectl delete statefulset`, with its pods or without them.
    pub fn delete_stateful_set(&self, cascade: bool) {
        self.by_hand(|state| {
            state.orphaned_at = Some(state.now);
            let pods: Vec<usize> = state.pods.keys().copied().filter(|_| cascade).collect();
            pods.into_iter().for_each(|ordinal| state.delete_pod(ordinal));
        });
    }

    /// Edits an object.
    pub fn edit(&self, key: &ObjectKey, edit: impl FnOnce(&mut serde_json::Value)) {
        self.by_hand(|state| edit(&mut state.objects.get_mut(key).expect("there").body));
    }

    /// Each pod's uid, and how often its process was restarted.
    pub fn pods(&self) -> Vec<(String, i32)> {
        self.read().pods.values().map(|pod| (pod.uid.clone(), pod.restarts)).collect()
    }

    /// The size of each volume, as text.
    pub fn sizes(&self) -> Vec<String> {
        self.read().pvcs.values().map(|pvc| pvc.capacity.to_string()).collect()
    }

    /// `kubectl scale`.
    pub fn scale(&self, replicas: usize) {
        self.by_hand(|state| {
            let version = state.fresh().to_string();
            let key = state.names.stateful_set();
            let set = state.objects.get_mut(&key).expect("a StatefulSet");
            set.body["spec"]["replicas"] = json!(replicas);
            let generation = set.body["metadata"]["generation"].as_u64().unwrap_or(0);
            set.body["metadata"]["generation"] = json!(generation + 1);
            set.body["metadata"]["resourceVersion"] = json!(version);
            // The other fields stay ours. Without any, this would look like a backup tool's copy.
            let ours = json!({
                "manager": etcdctl_stack::value::field::OURS,
                "operation": "Apply",
                "fieldsV1": { "f:spec": { "f:serviceName": {} } },
            });
            set.body["metadata"]["managedFields"] = json!([ours, {
                "manager": "kubectl",
                "operation": "Update",
                "subresource": "scale",
                "fieldsV1": { "f:spec": { "f:replicas": {} } },
            }]);
            // A Scale leaves a zero out.
            if replicas == 0 {
                set.body["metadata"]["managedFields"] = json!([]);
            }
            state.scaled_by = (replicas > 0).then(|| "kubectl".into());
            state.status_due = state.now + CONTROLLER;
        });
    }

    /// `kubectl edit`: another environment variable for etcd.
    pub fn add_variable(&self, name: &str) {
        self.by_hand(|state| {
            state.edited = Some(json!({ "name": name, "value": "1" }));
            let live = state.objects[&state.names.stateful_set()].clone();
            let uid = live.uid().map(str::to_owned);
            state.store(&live, uid.as_deref(), None).expect("the one that is there");
        });
    }

    /// `kubectl delete pod`: it is recreated from the current template.
    pub fn delete_pod(&self, ordinal: usize) {
        self.by_hand(|state| state.delete_pod(ordinal));
    }

    /// Ends a member's process, and keeps its pod from being scheduled.
    pub fn hold(&self, ordinal: usize) {
        self.by_hand(|state| state.befalls(Blow::Hold, ordinal));
    }

    /// Lets the pod be scheduled again.
    pub fn release(&self, ordinal: usize) {
        self.by_hand(|state| state.held.remove(&ordinal));
    }

    /// Cuts a member's peer traffic.
    pub fn cut(&self, ordinal: usize) {
        self.by_hand(|state| state.befalls(Blow::Cut, ordinal));
    }

    /// Restores the peer traffic of all members.
    pub fn join(&self) {
        self.by_hand(|state| {
            let now = state.now;
            for ordinal in std::mem::take(&mut state.cut) {
                state.pods.entry(ordinal).and_modify(|pod| pod.linked = now);
            }
        });
    }

    /// `etcdctl member add`.
    pub fn add_member(&self, url: &str, role: Role) {
        self.let_time_pass(6);
        self.by_hand(|state| {
            let via = state.leader.as_ref().expect("a leader").ordinal;
            state.add(via, url, role).expect("etcd takes it");
        });
    }

    /// `etcdctl member add`, which etcd may refuse.
    pub fn try_add(&self, url: &str, role: Role) {
        self.let_time_pass(6);
        self.by_hand(|state| {
            if let Some(leader) = state.leader.as_ref().map(|leader| leader.ordinal) {
                drop(state.add(leader, url, role));
            }
        });
    }

    /// `etcdctl member remove`.
    pub fn remove_member(&self, ordinal: usize) {
        self.let_time_pass(6);
        let id = self.id_at(ordinal).expect("a member");
        self.by_hand(|state| state.change(0, &Change::Remove(id)).expect("etcd takes it"));
    }

    /// How many members etcd lists.
    pub fn members(&self) -> usize {
        self.read().furthest().map_or(0, |log| log.members.len())
    }

    /// Takes the state of another world.
    pub fn become_like(&self, other: &Simulator) {
        *self.state.borrow_mut() = other.state.borrow().clone();
    }

    /// The ID that etcd lists at an ordinal's peer URL.
    pub fn id_at(&self, ordinal: usize) -> Option<Id> {
        let state = self.read();
        state.furthest()?.at(&state.urls[ordinal]).map(|member| member.id)
    }

    pub fn leader(&self) -> Option<usize> {
        self.read().leader.as_ref().map(|leader| leader.ordinal)
    }

    /// Makes this voter the leader.
    pub fn let_lead(&self, ordinal: usize) {
        self.by_hand(|state| {
            if state.leader.as_ref().is_some_and(|leader| leader.ordinal != ordinal) {
                state.replicate();
                state.lead(ordinal);
            }
        });
    }

    /// Starts to count calls, snapshots and faults from zero.
    pub fn begin(&self) {
        let mut state = self.state.borrow_mut();
        state.calls = 0;
        // The snapshot of a resumed run still counts.
        let journal = state.journal.as_ref();
        let resumes =
            journal.and_then(|journal| journal.unfinished()).is_some_and(|run| run.snapshot.is_some());
        if !resumes {
            state.snapshots.clear();
            state.problems.known.clear();
        }
        state.log.clear();
        state.rules.lost_before = state.lost_keys().len();
        state.excuse();
    }
}

impl State {
    /// Does what the test wants to happen to a member before this call.
    pub fn strike(&mut self, call: usize) {
        if let Some((_, blow, ordinal)) = self.blow.take_if(|blow| blow.0 == call) {
            self.excuse();
            self.befalls(blow, ordinal);
            self.turn();
        }
    }

    fn befalls(&mut self, blow: Blow, ordinal: usize) {
        match blow {
            Blow::Wipe => {
                if let Some(pvc) = self.pvcs.get_mut(&ordinal) {
                    pvc.data = None;
                    self.die(ordinal, "killed");
                }
            }
            Blow::Hold => {
                self.held.insert(ordinal);
                let now = self.now;
                if let Some(pod) = self.pods.get_mut(&ordinal) {
                    (pod.phase, pod.served) = (Phase::Waiting(now), false);
                }
            }
            Blow::Evict => self.delete_pod(ordinal),
            Blow::LoseVolume => self.lose_volume(ordinal),
            Blow::Cut => {
                self.cut.insert(ordinal);
            }
        }
    }
}
