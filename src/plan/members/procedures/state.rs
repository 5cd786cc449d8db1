//! Defines `State`, the planner's model of the members, and `Move`, a single change to that model.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use crate::{
    desired::Window,
    plan::{
        Step, Tally,
        actions::Inputs,
        data::{restore::Delivery, snapshot::Snapshot},
        trust::rotation::Rotation,
    },
    value::{
        certificate::Side,
        member::{Id, Role, quorum},
    },
    world::observed::journal::Restored,
};

/// A single change to the members, which becomes one step of the plan.
pub trait Move: fmt::Debug {
    /// Updates `state` as if the move had succeeded.
    fn change(&self, state: &mut State);

    /// Builds the plan step that performs the move.
    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step;
}

/// Everything needed to choose the next move. Members are identified by ordinal.
#[derive(Clone, Debug, Default)]
pub struct State {
    /// How many voters there should be.
    pub wanted: usize,
    /// Whether members keep their data in their pods, so that deleting a pod deletes its data.
    pub in_pods: bool,
    /// Whether a cluster ID is recorded. If so, the cluster must never be bootstrapped again.
    pub recorded: bool,
    /// Whether a quorum confirmed the member list. Without a quorum, pods can be brought back, but members cannot
    /// be added or removed.
    pub quorum: bool,
    /// Which member, if any, the bootstrap ConfigMap allows to start without data. `None` if the ConfigMap is missing.
    pub window: Option<Window>,
    /// The StatefulSet's replicas; zero before it exists.
    pub replicas: usize,
    /// The members that etcd lists.
    pub members: BTreeMap<usize, Listed>,
    /// Unknown members to remove.
    pub unknown_members: BTreeMap<Id, Role>,
    /// Voters that do not answer, or report that something is wrong.
    pub sick: BTreeSet<usize>,
    /// The unhealthy voters that show no sign of life. Excludes voters that still respond while the cluster has no
    /// quorum, because they would stop responding after a restart.
    pub unresponsive: BTreeSet<usize>,
    /// Members that are Ready but have not responded since their pod template changed.
    pub unreachable: BTreeSet<usize>,
    /// Voters that have fallen behind the leader, so writes are already being committed without them.
    pub behind: BTreeSet<usize>,
    /// Voters whose data differs from that of the others.
    pub corrupt: BTreeSet<usize>,
    /// Voters that have lost their data, but are not needed to restore quorum.
    pub lost: BTreeSet<usize>,
    pub leader: Option<usize>,
    /// Voters whose journal entry or PVC annotations are missing or out of date.
    pub unrecorded: BTreeSet<usize>,
    /// What each existing PVC holds, by ordinal.
    pub pvcs: BTreeMap<usize, Volume>,
    /// Members whose replacement is not finished.
    pub replace: BTreeMap<usize, Replacing>,
    /// Members that have loaded an invalid CA. They reject all new connections, including those from a peer that
    /// has restarted with the valid CA.
    pub refusing: BTreeSet<usize>,
    /// Members that an earlier move in this plan removed from etcd.
    pub left: BTreeSet<usize>,
    /// Whether a snapshot must still be saved before members or data are deleted.
    pub snapshot: Snapshot,
    /// Whether any member pod exists.
    pub has_pods: bool,
    /// Whether the first member starts with data from a restored snapshot.
    pub has_data: bool,
    /// Whether etcd has room for writes.
    pub space: Space,
    /// Whether the NOSPACE alarm is active.
    pub has_alarm: bool,
    /// Whether joins are postponed to the next plan, because of a downgrade or a peer TLS switch.
    pub joins_postponed: bool,
    /// Members that would not survive a restart, because their PVCs are gone or being deleted.
    pub without_pvc: BTreeSet<usize>,
    /// Whether the stack file sets `cluster.hibernate`.
    pub hibernates: bool,
    /// Pending restarts, CA rotations and volume expansions.
    pub rollout: Rollout,
    /// Whether and why the StatefulSet must be recreated.
    pub recreate: Recreation,
    /// What an earlier attempt at the bootstrap left behind that does not match the stack file.
    pub discard: Discard,
    /// Settings and state for scaling down.
    pub shrink: Shrinking,
    /// The remaining work for `--maintain`, if it was requested.
    pub maintain: Option<Maintenance>,
    /// The remaining work for a restore. `None` once the members have switched to the restored data.
    pub restore: Option<Restoring>,
    /// The limits on a guard's automatic repair. `None` for a plan that the user requested.
    pub bounds: Option<RepairBounds>,
}

/// Pending changes to the members' pod template, CAs and volume size. Always empty for a guard's repair.
#[derive(Clone, Debug, Default)]
pub struct Rollout {
    /// Members whose pods are to be restarted.
    pub outdated: BTreeSet<usize>,
    /// The members in `outdated` that only restart to load new CAs.
    pub reloading: BTreeSet<usize>,
    /// The progress of each CA rotation.
    pub rotations: BTreeMap<Side, Rotation>,
    /// Whether the old client CA may be retired, because no client needs it any more.
    pub may_retire_client_ca: bool,
    /// Members whose volumes must grow.
    pub small: BTreeSet<usize>,
    /// The members in `small` whose file system resize is waiting for a pod restart.
    pub resizing: BTreeSet<usize>,
    /// The members in `small` whose file systems will wait for a pod restart, once their volumes have been expanded.
    pub remounting: BTreeSet<usize>,
    /// The members in `small` whose volumes grow before the new pod template is applied, because its quota may not fit
    /// the old size. Their moves come before all others.
    pub grows_first: BTreeSet<usize>,
    /// Members whose PVCs have never had a volume, and have to be recreated to match the stack file.
    pub unbound: BTreeSet<usize>,
    /// Members whose processes exit soon after they start.
    pub crashing: BTreeSet<usize>,
}

impl Rollout {
    /// Whether the member's file system cannot reach the wanted size without a restart of its pod.
    pub fn needs_restart_to_grow(&self, ordinal: usize) -> bool {
        self.resizing.contains(&ordinal) || self.remounting.contains(&ordinal)
    }
}

/// Whether the StatefulSet has to be created again.
#[derive(Clone, Debug, Default)]
pub struct Recreation {
    /// Set if the StatefulSet of a bootstrapped cluster has been deleted.
    pub gone: Option<Gone>,
    /// Whether the StatefulSet must be recreated, because an immutable field differs.
    pub is_due: bool,
    /// Whether the StatefulSet is being adopted from another tool. If so, it must be recreated before any change.
    pub is_theirs: bool,
}

/// The objects to delete before a bootstrap can continue with a corrected stack file.
#[derive(Clone, Debug, Default)]
pub struct Discard {
    /// Whether to delete the StatefulSet, and the first member's pod with it.
    pub stateful_set: bool,
    /// The first member's PVC, if it is to be deleted.
    pub pvc: Option<FirstPvc>,
}

/// What is known about the first member's PVC before a cluster is recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirstPvc {
    /// The PVC has never had a volume, so it holds no data.
    NeverBound,
    /// The PVC has a volume, and an earlier pod may have written to it.
    MayHoldData,
}

/// Settings and state for scaling down.
#[derive(Clone, Debug, Default)]
pub struct Shrinking {
    /// The members that the journal records but etcd does not list. Excludes members that are being replaced.
    pub recorded_only: BTreeSet<usize>,
    /// Whether a member's PVC is deleted when the stack shrinks.
    pub delete_pvcs: bool,
    /// Whether a replacement pod cannot be scheduled until a departing member frees its node.
    pub is_crowded: bool,
    /// Whether the member count follows the StatefulSet's replicas. If so, pods stop before their members are removed.
    pub follows_replicas: bool,
}

/// The remaining work for `--maintain`.
#[derive(Clone, Debug)]
pub struct Maintenance {
    /// Whether compaction, which precedes defragmentation, is done.
    pub is_compacted: bool,
    /// Members whose databases are to be defragmented.
    pub members: BTreeSet<usize>,
}

/// Limits what a guard's automatic repair may do to the members.
#[derive(Clone, Debug)]
pub struct RepairBounds {
    /// Whether the number of members may change.
    pub changes_size: bool,
    /// Members that must not rejoin yet, because their pods have not started.
    pub unplaced: BTreeSet<usize>,
}

/// The remaining work before the members switch to the restored data.
#[derive(Clone, Debug)]
pub struct Restoring {
    /// The remaining parts of a `--move-in`, in order.
    pub to_move: Vec<crate::plan::MovePart>,
    /// The data being restored.
    pub restored: Restored,
    /// When returning to an earlier data directory, the members that used it. `None` for other restores.
    pub earlier: Option<BTreeSet<usize>>,
    /// How a snapshot gets to the first member.
    pub delivery: Delivery,
    /// Whether the snapshot must still be staged (copied into the Kubernetes cluster) before the members stop.
    pub to_stage: bool,
    /// Members to snapshot individually before they stop, because there is no quorum.
    pub to_rescue: BTreeSet<usize>,
    /// Unresponsive members whose volumes `--recover` searches for a database.
    pub to_read: BTreeSet<usize>,
    /// Whether the volumes in `to_read` are only read after the members' pods are gone.
    pub reads_after_stop: bool,
    /// The members whose volumes a rebuild takes its data from. Empty for other restores.
    pub to_copy: BTreeSet<usize>,
    /// Whether a recovery has saved a snapshot from a responding member.
    pub has_survivors: bool,
    /// Members that need new PVCs, because their volumes are gone or too small.
    pub to_delete: BTreeSet<usize>,
    /// Whether clients may have used newer data, which is now on the volumes or in another backup.
    pub is_rollback: bool,
}

/// Whether etcd has room for writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Space {
    /// There is room.
    #[default]
    Free,
    /// The database has reached the wanted quota.
    Full,
    /// The database fits the wanted quota again, but the alarm is still active: every
    /// write is refused.
    Regained,
}

/// A StatefulSet that no longer exists.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gone {
    /// How many replicas the new StatefulSet needs so that no member loses its pod.
    pub replicas: usize,
    /// The ordinals of the orphaned pods that are not terminating.
    pub pods: BTreeSet<usize>,
}

/// A member's status in etcd's member list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listed {
    /// A learner whose process has not yet joined: its name is empty.
    Invited,
    /// A learner that has started.
    Learner,
    /// A voter that has never started: someone added it by hand.
    Unstarted,
    /// A voter that has started.
    Voter,
}

impl Listed {
    /// Returns true if the member's etcd process has ever joined the cluster.
    pub fn has_started(self) -> bool {
        matches!(self, Listed::Voter | Listed::Learner)
    }
}

/// What a PVC holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Volume {
    /// The data of the listed member.
    Held,
    /// The data of a member that is no longer listed.
    Old,
    /// Unknown data, so no member may start on it.
    Unknown,
    /// No data. The PVC was recreated for a member that is being replaced.
    Fresh,
    /// Only data from before a restore, in an inactive data directory.
    Elsewhere,
}

/// The progress of a member's replacement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replacing {
    /// The old member is still in the list.
    Listed,
    /// The old member was removed, and the new one is not listed yet.
    Removed,
}

impl State {
    /// Restricts the state to what a guard's repair may do, dropping any pending rollout.
    pub fn restricted_to_repair(self, bounds: RepairBounds) -> State {
        State { bounds: Some(bounds), rollout: Rollout::default(), ..self }
    }

    /// Returns true if this is a guard's repair that must not resize the cluster. Members can still rejoin.
    pub fn keeps_size(&self) -> bool {
        self.bounds.as_ref().is_some_and(|bounds| !bounds.changes_size)
    }

    /// Returns true if scaling down deletes the removed members' PVCs. A guard's repair always keeps them.
    pub fn deletes_pvcs(&self) -> bool {
        self.shrink.delete_pvcs && self.bounds.is_none()
    }

    /// Returns the voter counts while one voter is restarting or paused.
    pub fn tally_with_one_voter_down(&self) -> Tally {
        let all = self.tally();
        Tally { can_lose: all.can_lose.saturating_sub(1), ..all }
    }

    /// Returns true if a voter is unhealthy or has never started.
    pub fn is_dead(&self, ordinal: usize) -> bool {
        self.sick.contains(&ordinal) || self.members.get(&ordinal) == Some(&Listed::Unstarted)
    }

    /// Returns true if the member is a learner, whether or not it has started.
    pub fn is_learner(&self, ordinal: usize) -> bool {
        matches!(self.members.get(&ordinal), Some(Listed::Invited | Listed::Learner))
    }

    /// Returns true if the member is within the wanted size, and is not being replaced.
    pub fn stays(&self, ordinal: usize) -> bool {
        ordinal < self.wanted && !self.replace.contains_key(&ordinal)
    }

    /// Returns true if the member is being replaced, or if a scale-down removes it. A scale-down needs a quorum.
    pub fn is_leaving(&self, ordinal: usize) -> bool {
        self.replace.contains_key(&ordinal) || self.quorum && ordinal >= self.wanted
    }

    /// Returns true if a member that this plan replaces must be replaced a second time. The second replacement needs
    /// another plan. Its steps must identify the new member and pod, which do not exist yet.
    pub fn needs_another_plan(&self) -> bool {
        self.in_pods && !self.rollout.outdated.is_disjoint(&self.left)
    }

    /// Returns true if a member still has to join, but must wait for the next plan.
    pub fn has_postponed_joins(&self) -> bool {
        self.joins_postponed && (!self.replace.is_empty() || self.members.len() < self.wanted)
    }

    /// Returns the ordinals in etcd's member list, in ascending order.
    pub fn listed_ordinals(&self) -> Vec<usize> {
        self.members.keys().copied().collect()
    }

    /// Counts the members, including those that were removed for replacement and will rejoin.
    pub fn size(&self) -> usize {
        let joins_again = |(_, progress): &(&usize, &Replacing)| **progress == Replacing::Removed;
        self.members.len() + self.replace.iter().filter(joins_again).count()
    }

    /// How many members vote, not counting unknown ones.
    pub fn voters(&self) -> usize {
        let votes = |listed: &&Listed| matches!(listed, Listed::Voter | Listed::Unstarted);
        self.members.values().filter(votes).count()
    }

    /// How many voters are healthy.
    pub fn healthy(&self) -> usize {
        let healthy = |(ordinal, listed): &(&usize, &Listed)| {
            **listed == Listed::Voter && !self.sick.contains(*ordinal)
        };
        self.members.iter().filter(healthy).count()
    }

    /// Returns the number of voters, the quorum size, and how many healthy voters the cluster can lose. Unknown voters
    /// count as unhealthy.
    pub fn tally(&self) -> Tally {
        let unknown_members = self.unknown_members.values().filter(|role| **role == Role::Voter).count();
        let voters = self.voters() + unknown_members;
        let quorum = quorum(voters);
        Tally { voters, quorum, can_lose: self.healthy().saturating_sub(quorum) }
    }

    /// Whether any member has a pod, or is about to get one.
    pub fn has_or_expects_pods(&self) -> bool {
        self.replicas > 0 || self.has_pods
    }

    /// Whether pods have outlived their StatefulSet.
    pub fn has_orphans(&self) -> bool {
        self.recreate.gone.as_ref().is_some_and(|gone| !gone.pods.is_empty())
    }

    /// Marks a member as responsive and running the current pod template.
    pub fn mark_responsive(&mut self, ordinal: usize) {
        self.rollout.outdated.remove(&ordinal);
        self.rollout.reloading.remove(&ordinal);
        // A restart does not repair corrupt data.
        if !self.corrupt.contains(&ordinal) {
            self.sick.remove(&ordinal);
        }
        self.unresponsive.remove(&ordinal);
        self.unreachable.remove(&ordinal);
        self.behind.remove(&ordinal);
    }

    /// Marks a member as restarted. If it was the leader, leadership passes to another voter.
    pub fn mark_restarted(&mut self, ordinal: usize) {
        self.mark_responsive(ordinal);
        if self.leader == Some(ordinal) {
            self.leader = self.leader_candidates(ordinal).first().copied();
        }
    }

    /// Marks a member as removed from etcd, and any data on its PVC as stale.
    pub fn mark_removed(&mut self, ordinal: usize) {
        self.left.insert(ordinal);
        self.members.remove(&ordinal);
        self.corrupt.remove(&ordinal);
        self.shrink.recorded_only.remove(&ordinal);
        self.unrecorded.remove(&ordinal);
        if let Some(maintain) = &mut self.maintain {
            maintain.members.remove(&ordinal);
        }
        if let Some(pvc) =
            self.pvcs.get_mut(&ordinal).filter(|pvc| !matches!(**pvc, Volume::Fresh | Volume::Elsewhere))
        {
            *pvc = Volume::Old;
        }
        // The member is no longer outdated, because its replacement is created from the current template.
        self.mark_restarted(ordinal);
    }

    /// Ranks the voters that could take over leadership from `ordinal`. Prefers healthy voters, and then those that
    /// will not be removed or restarted.
    pub fn leader_candidates(&self, ordinal: usize) -> Vec<usize> {
        let votes = |(other, listed): (&usize, &Listed)| {
            (*other != ordinal && *listed == Listed::Voter).then_some(*other)
        };
        let mut candidates: Vec<usize> = self.members.iter().filter_map(votes).collect();
        let will_stop =
            |candidate: &usize| !self.stays(*candidate) || self.rollout.outdated.contains(candidate);
        candidates.sort_by_key(|candidate| (self.sick.contains(candidate), will_stop(candidate), *candidate));
        candidates
    }
}
