//! What membership is decided from, and what a move is: a change to that, and a step.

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

/// One membership change.
pub trait Move: fmt::Debug {
    /// Changes the state to what the move leaves behind.
    fn change(&self, state: &mut State);

    /// The step that makes the move, with its preconditions, waits, costs and title.
    fn step(&self, inputs: &Inputs<'_>, before: &State, after: &State) -> Step;
}

/// What membership is decided from. Members are identified by ordinal.
#[derive(Clone, Debug, Default)]
pub struct State {
    /// How many voters there should be.
    pub wanted: usize,
    /// Whether members keep their data in their pods, and lose it with them.
    pub in_pods: bool,
    /// Whether a cluster ID is recorded: then it can never be bootstrapped again.
    pub recorded: bool,
    /// Whether a quorum confirmed the list. Without one, no member can be added or
    /// removed; only pods can be brought back.
    pub quorum: bool,
    /// Who may start without data; `None` before the ConfigMap exists.
    pub window: Option<Window>,
    /// The StatefulSet's replicas; zero before it exists.
    pub replicas: usize,
    /// The members that etcd lists.
    pub members: BTreeMap<usize, Listed>,
    /// Unknown members to remove.
    pub unknown_members: BTreeMap<Id, Role>,
    /// Voters that do not answer, or report that something is wrong.
    pub sick: BTreeSet<usize>,
    /// Those of them that do not answer. One that answers without a quorum is a survivor:
    /// after a restart, it would not even do that.
    pub silent: BTreeSet<usize>,
    /// Members that have not answered since they got another pod template, although they are Ready.
    pub unreachable: BTreeSet<usize>,
    /// Voters that do not keep up with the leader: the others already manage without
    /// them.
    pub behind: BTreeSet<usize>,
    /// Voters whose data differs from that of the others.
    pub corrupt: BTreeSet<usize>,
    /// Voters that have lost their data, and that the others can do without once they run.
    pub lost: BTreeSet<usize>,
    /// The leader.
    pub leader: Option<usize>,
    /// Voters that are not yet in the journal.
    pub unrecorded: BTreeSet<usize>,
    /// Claims, by the ordinal of their name.
    pub claims: BTreeMap<usize, Volume>,
    /// Members whose replacement is not finished.
    pub replace: BTreeMap<usize, Replacing>,
    /// Members that have loaded an authority that is not valid: they refuse every new
    /// connection, and one that restarts is refused by the others.
    pub refusing: BTreeSet<usize>,
    /// Ordinals whose member an earlier move removed from the list.
    pub left: BTreeSet<usize>,
    /// The snapshot that comes before members or data are deleted.
    pub snapshot: Snapshot,
    /// Whether members have pods, for all of them to stop.
    pub has_pods: bool,
    /// Whether a snapshot was restored for the first member to start with.
    pub has_data: bool,
    /// Whether etcd has room for writes.
    pub space: Space,
    /// Whether the alarm of a full database is raised.
    pub has_alarm: bool,
    /// Whether no member could join before this plan is finished, so that joins wait for the next.
    pub joins_wait: bool,
    /// Members that would not survive a restart, because their claims are gone or being deleted.
    pub without_claim: BTreeSet<usize>,
    /// Whether the cluster is to hibernate.
    pub hibernates: bool,
    /// What is to change in members that stay.
    pub rollout: Rollout,
    /// What is to become of the StatefulSet.
    pub recreate: Recreation,
    /// How members leave.
    pub shrink: Shrinking,
    /// Maintenance, if it was requested.
    pub maintain: Option<Maintenance>,
    /// A restore, until the members have switched to the other data.
    pub restore: Option<Restoring>,
    /// What a repair may do; `None` in a person's plan, which may do everything.
    pub bounds: Option<RepairBounds>,
}

/// The pod template, authorities and volume size that members are to get. A repair rolls out nothing.
#[derive(Clone, Debug, Default)]
pub struct Rollout {
    /// Members whose pods are to be restarted.
    pub outdated: BTreeSet<usize>,
    /// Those of them that must load other authorities.
    pub reloading: BTreeSet<usize>,
    /// Authorities that are being replaced.
    pub rotations: BTreeMap<Side, Rotation>,
    /// Whether no client needs the former client authority any more.
    pub clients_moved: bool,
    /// Members whose volumes must grow.
    pub small: BTreeSet<usize>,
    /// Those of them whose file systems grow when their pods restart.
    pub resizing: BTreeSet<usize>,
    /// Members whose processes exit soon after they start.
    pub crashing: BTreeSet<usize>,
}

/// Whether the StatefulSet has to be created again.
#[derive(Clone, Debug, Default)]
pub struct Recreation {
    /// The StatefulSet, if it is gone although a cluster is recorded.
    pub gone: Option<Gone>,
    /// Whether the StatefulSet must be recreated, because an immutable field differs.
    pub is_due: bool,
    /// Whether that is because it is another tool's, which cannot be changed until then.
    pub is_theirs: bool,
}

/// What matters only when members leave.
#[derive(Clone, Debug, Default)]
pub struct Shrinking {
    /// Ordinals in the journal that etcd does not list and that are not being
    /// replaced.
    pub recorded_only: BTreeSet<usize>,
    /// Whether a member's claim is deleted when the stack shrinks.
    pub delete_claims: bool,
    /// Whether a member that is being replaced has no node until another one has left.
    pub is_crowded: bool,
    /// Whether the size follows the replicas, so that pods stop before their members leave.
    pub follows_replicas: bool,
}

/// What is left of the maintenance.
#[derive(Clone, Debug)]
pub struct Maintenance {
    /// Whether the history was deleted, which comes first.
    pub is_compacted: bool,
    /// Members whose databases are to be defragmented.
    pub members: BTreeSet<usize>,
}

/// What a repair may do to the members.
#[derive(Clone, Debug)]
pub struct RepairBounds {
    /// Whether the number of members may change.
    pub changes_size: bool,
    /// Members that may not join again yet, because their pods have yet to start.
    pub unplaced: BTreeSet<usize>,
}

/// What a restore has yet to do before the members switch to the other data.
#[derive(Clone, Debug)]
pub struct Restoring {
    /// What is left of a move, in order.
    pub to_move: Vec<crate::plan::MovePart>,
    /// The other data.
    pub restored: Restored,
    /// The members that had this data, if it is not a snapshot.
    pub earlier: Option<BTreeSet<usize>>,
    /// How a snapshot gets to the first member.
    pub delivery: Delivery,
    /// Whether the snapshot has yet to come into the cluster before the members stop.
    pub to_stage: bool,
    /// Members to save one by one before they stop, because there is no quorum.
    pub to_rescue: BTreeSet<usize>,
    /// Members that do not answer, and whose volumes a recovery looks for a database on.
    pub to_read: BTreeSet<usize>,
    /// Whether those volumes are only read once the members' pods are gone.
    pub reads_after_stop: bool,
    /// Whether a recovery has saved the data of a member that answered.
    pub has_survivors: bool,
    /// Members that need new claims, because the volumes are gone or too small.
    pub to_delete: BTreeSet<usize>,
    /// Whether clients may have been served the data that the members leave.
    pub replaces_served: bool,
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
    /// How many replicas it needs so that no member loses its pod.
    pub replicas: usize,
    /// Ordinals whose pods exist, and stay.
    pub pods: BTreeSet<usize>,
}

/// How far a listed member has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listed {
    /// A learner whose process has not yet joined: its name is empty.
    Invited,
    /// A learner that runs.
    Learner,
    /// A voter that has never started: someone added it by hand.
    Unstarted,
    /// A voter.
    Voter,
}

impl Listed {
    /// Whether its process has ever joined.
    pub fn has_started(self) -> bool {
        matches!(self, Listed::Voter | Listed::Learner)
    }
}

/// What a claim holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Volume {
    /// The data of the listed member.
    Held,
    /// The data of a member that is no longer listed.
    Old,
    /// Unknown data, so no member may start on it.
    Unknown,
    /// Nothing yet: it was recreated for a member that is being replaced.
    Fresh,
    /// Data of a dormant cluster, in another folder.
    Elsewhere,
}

/// How far a replacement has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replacing {
    /// The old member is still in the list.
    Listed,
    /// The old member was removed, and the new one is not listed yet.
    Removed,
}

impl State {
    /// The same members for a repair.
    pub fn within(self, bounds: RepairBounds) -> State {
        State { bounds: Some(bounds), rollout: Rollout::default(), ..self }
    }

    /// Whether the replicas are left as they are, because a repair only lets members join again.
    pub fn keeps_size(&self) -> bool {
        self.bounds.as_ref().is_some_and(|bounds| !bounds.changes_size)
    }

    /// Whether the claims of members that leave are deleted. A repair keeps them.
    pub fn deletes_claims(&self) -> bool {
        self.shrink.delete_claims && self.bounds.is_none()
    }

    /// The numbers while one voter cannot be counted on.
    pub fn tally_without_one(&self) -> Tally {
        let all = self.tally();
        Tally { can_lose: all.can_lose.saturating_sub(1), ..all }
    }

    /// Whether a voter serves nothing.
    pub fn is_dead(&self, ordinal: usize) -> bool {
        self.sick.contains(&ordinal) || self.members.get(&ordinal) == Some(&Listed::Unstarted)
    }

    /// Whether a listed member does not vote.
    pub fn learns(&self, ordinal: usize) -> bool {
        matches!(self.members.get(&ordinal), Some(Listed::Invited | Listed::Learner))
    }

    /// Whether a member that this plan has replaced must be replaced again. Steps name the member and
    /// the pod that they delete, and those do not exist yet.
    pub fn needs_another_plan(&self) -> bool {
        self.in_pods && !self.rollout.outdated.is_disjoint(&self.left)
    }

    /// Whether a member has yet to join, and cannot in this plan.
    pub fn has_waiting_joins(&self) -> bool {
        self.joins_wait && (!self.replace.is_empty() || self.members.len() < self.wanted)
    }

    /// Every listed ordinal, ascending.
    pub fn listed(&self) -> Vec<usize> {
        self.members.keys().copied().collect()
    }

    /// How many members there are, with those that left only to join again.
    pub fn size(&self) -> usize {
        let joins_again = |(_, how): &(&usize, &Replacing)| **how == Replacing::Removed;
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

    /// Voters, quorum and how many healthy voters can be lost. An unknown member counts
    /// as a voter, but not as a healthy one.
    pub fn tally(&self) -> Tally {
        let unknown_members = self.unknown_members.values().filter(|role| **role == Role::Voter).count();
        let voters = self.voters() + unknown_members;
        let quorum = quorum(voters);
        Tally { voters, quorum, can_lose: self.healthy().saturating_sub(quorum) }
    }

    /// Whether any member has a pod, or is about to get one.
    pub fn runs(&self) -> bool {
        self.replicas > 0 || self.has_pods
    }

    /// Whether pods have outlived their StatefulSet.
    pub fn has_orphans(&self) -> bool {
        self.recreate.gone.as_ref().is_some_and(|gone| !gone.pods.is_empty())
    }

    /// Notes that a pod has the current template, and serves.
    pub fn answers(&mut self, ordinal: usize) {
        self.rollout.outdated.remove(&ordinal);
        self.rollout.reloading.remove(&ordinal);
        // No restart mends data.
        if !self.corrupt.contains(&ordinal) {
            self.sick.remove(&ordinal);
        }
        self.silent.remove(&ordinal);
        self.unreachable.remove(&ordinal);
        self.behind.remove(&ordinal);
    }

    /// The same for a member that was restarted: if it led, another one does now.
    pub fn restarted(&mut self, ordinal: usize) {
        self.answers(ordinal);
        if self.leader == Some(ordinal) {
            self.leader = self.next_leaders(ordinal).first().copied();
        }
    }

    /// Removes a member from everything that is about listed ones.
    pub fn forget(&mut self, ordinal: usize) {
        self.left.insert(ordinal);
        self.members.remove(&ordinal);
        self.corrupt.remove(&ordinal);
        self.shrink.recorded_only.remove(&ordinal);
        self.unrecorded.remove(&ordinal);
        if let Some(maintain) = &mut self.maintain {
            maintain.members.remove(&ordinal);
        }
        if let Some(claim) = self
            .claims
            .get_mut(&ordinal)
            .filter(|claim| !matches!(**claim, Volume::Fresh | Volume::Elsewhere))
        {
            *claim = Volume::Old;
        }
        // Its replacement is made from the current template.
        self.restarted(ordinal);
    }

    /// Who a member hands leadership over to, the best choice first: a healthy member
    /// that stays and need not restart again.
    pub fn next_leaders(&self, ordinal: usize) -> Vec<usize> {
        let votes = |(other, listed): (&usize, &Listed)| {
            (*other != ordinal && *listed == Listed::Voter).then_some(*other)
        };
        let mut heirs: Vec<usize> = self.members.iter().filter_map(votes).collect();
        let goes = |heir: &usize| {
            *heir >= self.wanted || self.replace.contains_key(heir) || self.rollout.outdated.contains(heir)
        };
        heirs.sort_by_key(|heir| (self.sick.contains(heir), goes(heir), *heir));
        heirs
    }
}
