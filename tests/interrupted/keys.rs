//! Simulates and tests restoring keys into a running cluster while a client changes the same keys. A fault
//! is injected at each call. The restore must write each key at most once, and never undo a change that the
//! client made after planning.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use etcdctl_stack::{
    clients::etcd::KeyWrite,
    plan::{Intent, Restore},
    value::{
        key::Key,
        key_restore::{Fate, KeyChanges, KeyRestore},
    },
};

use crate::{
    drive::{Goal, bootstrapped, survives_faults},
    restoring::snapshot,
    simulator::{Simulator, State},
};

/// A put or a delete.
#[derive(Clone, Debug)]
struct Change {
    revision: i64,
    key: Key,
    value: Option<Bytes>,
    is_ours: bool,
}

/// What has happened under the prefix.
#[derive(Clone, Debug, Default)]
pub struct History {
    changes: Vec<Change>,
    /// The keys that are to come back, from whatever origin.
    old: BTreeMap<Key, Bytes>,
    /// The revision of the first plan that a run has begun.
    planned_at: Option<i64>,
}

fn key(number: usize) -> Key {
    Key(format!("/app/{number:03}").into_bytes())
}

fn key_outside_prefix() -> Key {
    Key(b"/other".to_vec())
}

impl History {
    /// Makes a key one that was lost, so that there is something to put back.
    pub fn forget_a_key(&mut self) {
        self.old.insert(key(0), "old".into());
    }

    /// Starts over for a new cluster. Snapshots have a key for it that only a restore without a prefix brings back.
    pub fn start_empty(&mut self) {
        self.changes.clear();
        self.old.insert(key_outside_prefix(), "old".into());
    }

    pub fn has_whole_snapshot(&self) -> bool {
        self.changes.iter().any(|change| change.key == key_outside_prefix())
    }

    /// The last change of each key by then.
    fn at(&self, revision: i64) -> BTreeMap<&Key, &Change> {
        self.changes.iter().filter(|one| one.revision <= revision).map(|one| (&one.key, one)).collect()
    }

    pub fn to_write(&self, asked: &KeyRestore) -> Vec<KeyWrite> {
        let then = self.at(asked.planned_at);
        let keys: BTreeSet<&Key> = self.old.keys().chain(then.keys().copied()).collect();
        let write = |key: &Key| {
            let (value, is) = (self.old.get(key).cloned(), then.get(key).filter(|is| is.value.is_some()));
            let differs = value.as_ref() != is.and_then(|is| is.value.as_ref());
            let seen = is.map_or(0, |is| is.revision);
            (differs && (asked.overwrite || seen == 0)).then(|| KeyWrite { key: key.clone(), value, seen })
        };
        keys.into_iter().filter(|key| key.0.starts_with(&asked.prefix.0)).filter_map(write).collect()
    }

    pub fn compare(&self, asked: &KeyRestore) -> KeyChanges {
        let mut found = KeyChanges::default();
        for KeyWrite { key, value, seen } in self.to_write(asked) {
            let fate = value.map_or(Fate::Delete, |_| if seen == 0 { Fate::Create } else { Fate::Reset });
            found.add(fate, key, 3);
        }
        found
    }

    pub fn changed(&self, since: i64) -> BTreeSet<Key> {
        self.changes.iter().filter(|one| one.revision > since).map(|one| one.key.clone()).collect()
    }

    /// The first write of a run to a key that anybody had changed since the plan.
    pub fn harm(&self) -> Option<String> {
        let mut changed = BTreeSet::new();
        let mut since = self.changes.iter().filter(|one| Some(one.revision) > self.planned_at);
        since
            .find(|one| !changed.insert(&one.key) && one.is_ours)
            .map(|one| format!("{one:?} undoes a change"))
    }

    /// Fails unless each old key is back, or was left to a client.
    pub fn is_back(&self) -> Result<(), String> {
        let now = self.at(i64::MAX);
        let is_missing = |key: &&Key| {
            now.get(key).is_none_or(|is| is.value.is_none() && Some(is.revision) <= self.planned_at)
        };
        self.old.keys().find(is_missing).map_or(Ok(()), |key| Err(format!("{key} is not back")))
    }
}

impl State {
    /// Makes changes at a new revision, if the cluster takes writes.
    fn change_keys(&mut self, changes: impl IntoIterator<Item = (Key, Option<Bytes>)>, is_ours: bool) {
        let written = self.fresh();
        self.propose(|log| log.keys.push(written));
        self.acknowledged.push(written);
        let revision = i64::try_from(self.acknowledged.len()).expect("few");
        self.history.changes.extend(changes.into_iter().map(|(key, value)| Change {
            revision,
            key,
            value,
            is_ours,
        }));
    }

    pub fn write_unchanged(&mut self, writes: &[KeyWrite]) -> Vec<bool> {
        let now = self.history.at(i64::MAX);
        let revision = |key| now.get(key).filter(|is| is.value.is_some()).map_or(0, |is| is.revision);
        let written: Vec<bool> = writes.iter().map(|one| revision(&one.key) == one.seen).collect();
        let done = writes.iter().zip(&written).filter(|(_, is_done)| **is_done);
        self.change_keys(done.map(|(one, _)| (one.key.clone(), one.value.clone())), true);
        written
    }

    /// A client deletes the last key that has come back, and writes one that may not have.
    pub fn meddle(&mut self) {
        let run = self.journal.as_ref().and_then(|journal| journal.unfinished());
        let Some(asked) = run.and_then(|run| run.resolved_intent.key_restore.as_ref()) else { return };
        self.history.planned_at.get_or_insert(asked.planned_at);
        if self.found_by_clients && self.leader.is_some() {
            let back =
                self.history.changes.iter().rfind(|one| one.is_ours).map(|one| (one.key.clone(), None));
            self.change_keys(
                back.into_iter().chain([(key(self.calls * 37 % 250), Some("new".into()))]),
                false,
            );
        }
    }
}

/// Keys for three requests. All are gone, except that some are written since.
fn after_a_mistake(world: Simulator) -> Simulator {
    let mut state = world.state.borrow_mut();
    state.history.old = (0..250).map(|number| (key(number), "old".into())).collect();
    if state.leader.is_some() {
        state.change_keys((240..260).map(|number| (key(number), Some("since".into()))), false);
    }
    drop(state);
    world
}

fn all(name: &str, world: Simulator, intent: Intent) {
    let world = after_a_mistake(world);
    let goal =
        Goal { members: 3, rollback: intent.overwrite || intent.prefix.is_none(), intent, ..Goal::default() };
    survives_faults(name, &world, &goal, 1);
    goal.reached_from(&world).expect("without faults");
    assert_eq!(world.history().iter().filter(|call| *call == "write keys").count(), 3);
}

#[test]
fn interrupted_prefix_restore_writes_each_key_at_most_once() {
    for overwrite in [false, true] {
        let (restore, prefix) = (Some(Restore::Revision(1)), Some(Key(b"/app/".to_vec())));
        all("a prefix", bootstrapped(3), Intent { restore, prefix, overwrite, ..Intent::default() });
    }
}

#[test]
fn interrupted_restore_into_a_new_or_running_in_memory_stack_restores_all_keys() {
    let (running, intent) =
        (crate::in_pods::bootstrapped(3), Intent { restore: Some(snapshot()), ..Intent::default() });
    all("a new stack in memory", Simulator::new(running.desired.clone()), intent.clone());
    all("a stack in memory", running, intent);
}

#[test]
fn in_memory_cluster_without_quorum_is_rebuilt_from_a_survivor_or_snapshot() {
    let world = crate::in_pods::bootstrapped(3);
    world.let_time_pass(5);
    [0, 1].into_iter().for_each(|ordinal| world.lose_pod(ordinal));
    world.let_time_pass(40);
    let world = after_a_mistake(world);
    for source in [Restore::Survivors, snapshot()] {
        let goal = Goal { data_loss: true, ..crate::restoring::restoring(source, 3) };
        survives_faults("a survivor in memory", &world, &goal, 2);
    }
}
