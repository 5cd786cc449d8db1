//! Defines the incidents that tests can inject and combine. These are failures that would page an operator,
//! because they persist until someone intervenes.

use etcdctl_stack::{
    clients::etcd::Change,
    value::{certificate::Side, member::Alarm, object::ObjectKey, quantity::Quantity},
};

use crate::{
    kills::BREAKS_PROBE,
    problems::Damage,
    simulator::{Phase, Simulator, State},
};

/// How long it takes until a member that is killed periodically has exited three times.
const THREE_KILLS_SECONDS: u64 = 135;

/// What `kubectl delete` can name. All PVCs count as one; `Incident::PvcDeleted` takes a single one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    StatefulSet,
    Pvcs,
    Journal,
    Bootstrap,
    PeerService,
    ClientService,
    Budget,
    Ca(Side),
    Mounted(Side),
    Operator,
}

const PARTS: [Part; 12] = [
    Part::StatefulSet,
    Part::Pvcs,
    Part::Journal,
    Part::Bootstrap,
    Part::PeerService,
    Part::ClientService,
    Part::Budget,
    Part::Ca(Side::Client),
    Part::Ca(Side::Peer),
    Part::Mounted(Side::Client),
    Part::Mounted(Side::Peer),
    Part::Operator,
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Incident {
    Wiped(usize),
    /// It serves the data of another cluster.
    Foreign(usize),
    /// Its pod is Ready, and it serves nothing.
    OnlyReady(usize),
    /// Only its peers reach it.
    KubeletDead(usize),
    /// With its pod.
    PvcReplaced(usize),
    /// Its pod keeps it.
    PvcDeleted(usize),
    Damaged(usize, Damage),
    /// A CORRUPT alarm names it, although its data is sound.
    Corrupt(usize),
    /// It runs with a wrong value. If it leads, the alarm names a follower.
    WrongValue(usize),
    OutOfMemory(usize),
    /// With the volume on it.
    NodeLost(usize),
    Removed(usize),
    /// It runs and never serves, in any pod, and nothing says why.
    Hung(usize),
    AllHung,
    /// Another process kills so many members, each time they have run for half a minute.
    Killed(usize),
    /// An edit of the pod template makes the kubelet do the same to every member.
    BrokenProbe,
    /// So many members lose their pods, and other pods keep the new ones from the nodes with their volumes.
    Repelled(usize),
    /// The peers' Secret is deleted, and so are the pods of a majority. The kubelet is slow to notice a new Secret.
    Unmounted,
    /// From the next member.
    Cut(usize),
    /// Damages every log.
    PowerCut,
    AllOutOfMemory,
    /// Of keys that are all needed.
    Full,
    /// Of old values.
    Bloated,
    Scaled(usize),
    /// The StatefulSet is deleted, but not its pods.
    Orphaned,
    Deleted(Vec<Part>),
    NamespaceDeleted,
}

/// Every subset of a stack's objects, deleted.
pub fn deletions() -> impl Iterator<Item = Incident> {
    let subset =
        |bits: usize| (0..PARTS.len()).filter(|bit| bits >> bit & 1 == 1).map(|bit| PARTS[bit]).collect();
    (1..1 << PARTS.len()).map(move |bits| Incident::Deleted(subset(bits)))
}

/// Every fault of a cluster of this size. Of the subsets, only those that one command deletes.
pub fn all(members: usize) -> Vec<Incident> {
    let of_one = |ordinal| {
        let damaged =
            [Damage::Log, Damage::LogDeleted, Damage::Database].map(|how| Incident::Damaged(ordinal, how));
        let others = [
            Incident::Wiped,
            Incident::PvcReplaced,
            Incident::PvcDeleted,
            Incident::Corrupt,
            Incident::WrongValue,
            Incident::OutOfMemory,
            Incident::NodeLost,
            Incident::Removed,
            Incident::Hung,
            Incident::Cut,
            Incident::Foreign,
            Incident::OnlyReady,
            Incident::KubeletDead,
        ];
        others.map(|kind| kind(ordinal)).into_iter().chain(damaged)
    };
    let without = |kept: &[Part]| PARTS.into_iter().filter(|part| !kept.contains(part)).collect();
    let groups = [
        PARTS[7..].to_vec(),
        PARTS[2..4].to_vec(),
        without(&[Part::Journal]),
        without(&[Part::Pvcs]),
        without(&[Part::Journal, Part::Pvcs]),
    ];
    let deleted = PARTS.map(|part| vec![part]).into_iter().chain(groups).map(Incident::Deleted);
    let whole = [
        Incident::PowerCut,
        Incident::AllOutOfMemory,
        Incident::AllHung,
        Incident::Killed(members),
        Incident::Repelled(1),
        Incident::Repelled(members / 2 + 1),
        Incident::Unmounted,
        Incident::Full,
        Incident::Bloated,
        Incident::Orphaned,
        Incident::NamespaceDeleted,
    ];
    let scaled = (0..members.min(2)).map(Incident::Scaled);
    (0..members).flat_map(of_one).chain(whole).chain(scaled).chain(deleted).collect()
}

impl Incident {
    /// Does nothing where an earlier fault has left nothing to break.
    pub fn befalls(&self, world: &Simulator) {
        let members = usize::from(world.desired.stack.members);
        let has_set = world.read().objects.contains_key(&world.desired.names.stateful_set());
        let is_in_reach = |ordinal: &usize| {
            world.pvc_of(*ordinal).is_some() && !world.read().problems.on_not_ready_nodes.contains(ordinal)
        };
        match self {
            Incident::Wiped(ordinal) if is_in_reach(ordinal) => world.wipe(*ordinal),
            Incident::PvcReplaced(ordinal) if is_in_reach(ordinal) => world.lose_pvc(*ordinal),
            Incident::PowerCut => {
                (0..members).for_each(|one| Incident::Damaged(one, Damage::Log).befalls(world))
            }
            Incident::AllOutOfMemory => {
                (0..members).for_each(|one| Incident::OutOfMemory(one).befalls(world))
            }
            Incident::AllHung => (0..members).for_each(|one| Incident::Hung(one).befalls(world)),
            Incident::Repelled(count) => {
                for ordinal in (members - count..members).filter(is_in_reach) {
                    world.by_hand(|state| state.problems.repelled.insert(ordinal));
                    world.delete_pod(ordinal);
                }
            }
            Incident::Killed(count) => {
                world.by_hand(|state| state.problems.killed.extend(0..*count));
                world.let_time_pass(THREE_KILLS_SECONDS);
            }
            Incident::BrokenProbe => {
                world.by_hand(|state| state.problems.was_probe_broken = true);
                world.add_variable(BREAKS_PROBE);
                for ordinal in 0..members {
                    world.let_time_pass(5);
                    world.delete_pod(ordinal);
                }
                world.let_time_pass(THREE_KILLS_SECONDS);
            }
            Incident::Unmounted => {
                delete(world, Part::Mounted(Side::Peer));
                (members / 2..members).filter(is_in_reach).for_each(|ordinal| world.delete_pod(ordinal));
                world.let_time_pass(130);
                world.by_hand(|state| {
                    let retry = state.now + jiff::SignedDuration::from_secs(170);
                    state
                        .problems
                        .mount_retries
                        .extend(state.pods.range(members / 2..).map(|(_, pod)| (pod.uid.clone(), retry)));
                });
            }
            Incident::Cut(one) if members > 1 => {
                let other = (one + 1) % members;
                world.by_hand(|state| state.obstacles.severed.insert((other.min(*one), other.max(*one))));
            }
            Incident::Scaled(replicas) if has_set => world.scale(*replicas),
            Incident::Orphaned => world.delete_stateful_set(false),
            Incident::NamespaceDeleted => {
                Incident::Deleted(PARTS.to_vec()).befalls(world);
                world.by_hand(|state| state.objects.clear());
            }
            Incident::Deleted(parts) => parts.iter().for_each(|part| delete(world, *part)),
            _ => {
                let quota = i64::try_from(world.desired.stack.etcd.quota).expect("small");
                let limit = world.desired.stack.resources.limits["memory"];
                world.by_hand(|state| self.changes(state, quota, limit));
            }
        }
    }

    fn changes(&self, state: &mut State, quota: i64, limit: Quantity) -> Option<()> {
        match *self {
            Incident::PvcDeleted(ordinal) => state.pvcs.get_mut(&ordinal)?.terminating = true,
            Incident::Damaged(ordinal, how) => {
                let worst =
                    state.problems.damaged.entry(state.pvcs.get(&ordinal)?.data.as_ref()?.id).or_insert(how);
                *worst = if how == Damage::Database { how } else { *worst };
                kill(state, ordinal);
            }
            // It takes a majority of equal copies to tell which one differs.
            Incident::Corrupt(ordinal) => {
                let running = (0..state.urls.len()).filter(|one| state.served_by(*one).is_ok()).count();
                let can_tell =
                    running >= 3 && state.runs(ordinal) && !state.alarms.iter().any(Alarm::is_of_corruption);
                let member_id = state.data(ordinal).filter(|_| can_tell)?.id;
                state.alarms.push(Alarm { member_id, name: "CORRUPT".into() });
            }
            // Without an alarm, nothing would page anyone.
            Incident::WrongValue(ordinal) => {
                let serving = (0..state.urls.len()).filter(|one| state.served_by(*one).is_ok()).count();
                let is_noticed = serving >= 2
                    && state.served_by(ordinal).is_ok()
                    && state.problems.wrong_values.is_empty();
                let id = state.data(ordinal).filter(|_| is_noticed)?.id;
                state.problems.wrong_values.insert(id);
                state.check_hashes();
            }
            Incident::OutOfMemory(ordinal) => {
                state.problems.hungry.insert(ordinal, limit + Quantity::mebi(1));
                kill(state, ordinal);
            }
            Incident::Hung(ordinal) => {
                state.problems.hung.insert(state.data(ordinal)?.id);
                kill(state, ordinal);
            }
            Incident::Foreign(ordinal) => {
                state.problems.foreign.insert(state.data(ordinal)?.id);
                Incident::Hung(ordinal).changes(state, quota, limit);
            }
            Incident::OnlyReady(ordinal) => {
                state.problems.only_ready.insert(state.data(ordinal)?.id);
                Incident::Hung(ordinal).changes(state, quota, limit);
            }
            Incident::KubeletDead(ordinal) => {
                let was_heard = state.problems.on_not_ready_nodes.insert(ordinal);
                state.problems.without_kubelet.extend(was_heard.then_some(ordinal));
            }
            Incident::NodeLost(ordinal) => {
                let pod = state.pods.get_mut(&ordinal)?;
                (pod.phase, pod.served) = (Phase::Waiting(state.now), false);
                state.problems.without_kubelet.remove(&ordinal);
                state.problems.on_not_ready_nodes.insert(ordinal);
            }
            Incident::Removed(ordinal) => {
                let via =
                    (0..state.urls.len()).find(|via| *via != ordinal && state.served_by(*via).is_ok())?;
                let id = state.data(ordinal)?.id;
                let violations = state.rules.violations.clone();
                drop(state.change(via, &Change::Remove(id)));
                state.rules.violations = violations;
            }
            Incident::Full | Incident::Bloated => {
                state.leader.as_ref()?;
                state.problems.size = (quota, if *self == Incident::Full { quota } else { quota / 10 });
                drop(state.takes_a_write());
            }
            _ => {}
        }
        Some(())
    }
}

fn kill(state: &mut State, ordinal: usize) {
    if state.runs(ordinal) {
        state.die(ordinal, "killed");
    }
}

fn delete(world: &Simulator, part: Part) {
    let names = &world.desired.names;
    let key: ObjectKey = match part {
        Part::StatefulSet => return world.delete_stateful_set(true),
        Part::Pvcs => {
            return world.by_hand(|state| state.pvcs.values_mut().for_each(|one| one.terminating = true));
        }
        Part::Journal => return world.by_hand(|state| state.journal = None),
        Part::Bootstrap => names.bootstrap(),
        Part::PeerService => world.desired.peer_service.key.clone(),
        Part::ClientService => names.client_service(),
        Part::Budget => names.budget(),
        Part::Ca(side) => names.ca(side),
        Part::Mounted(side) => names.mounted(side),
        Part::Operator => names.operator_secret(),
    };
    world.by_hand(|state| {
        state.problems.pruned = true;
        state.objects.remove(&key);
        state.secrets.remove(&key);
    });
}
