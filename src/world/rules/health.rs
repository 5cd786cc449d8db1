//! Checks whether the voters are healthy enough for a member to join, leave or restart.
//!
//! Normally every voter must be healthy. There are two exceptions. An unhealthy voter can be removed if enough
//! others are voting, even if individual members have alarms. And a member that is not serving can be restarted if
//! the others form a quorum.
//!
//! A *complaint* is the description of a `MemberProblem`. The *target* is the voter that a step removes, restarts or
//! defragments.
//!
//! For example, of three voters, `orders-2` is unresponsive. Restarting or removing `orders-0` is blocked, because
//! only one working voter would be left. Removing `orders-2` is allowed, because the other two form a quorum both
//! before and after.

use std::fmt;

use crate::{
    value::member::{Alarm, Id, Member, MemberProblem, quorum, removal_needs, same_address},
    world::{observed::EtcdState, step::Precondition},
};

/// Returns the member's health problem, or `None` if it is healthy. `name` is the name of its pod.
pub(crate) fn member_problem(etcd_state: &EtcdState, member: &Member, name: &str) -> Option<MemberProblem> {
    match etcd_state.statuses.get(name) {
        _ if member.name.is_empty() => Some(MemberProblem::NeverStarted),
        None => Some(MemberProblem::NoPod),
        Some(Err(reason)) => Some(MemberProblem::Unresponsive(reason.clone())),
        Some(Ok(status)) => {
            let leader = etcd_state.leader().unwrap_or(Id(0));
            MemberProblem::from_status(status, &etcd_state.membership, member.id, leader, etcd_state.due)
                .or_else(|| etcd_state.damage.includes(member.id).then_some(MemberProblem::Damaged))
                .or_else(|| etcd_state.is_corrupt(member.id).then_some(MemberProblem::Corrupt))
        }
    }
}

/// A voting member and its health.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Voter {
    /// The voter's name; `member 8e9e…` for an unknown member.
    pub name: String,
    /// The voter's member ID.
    pub id: Id,
    /// The voter's ordinal; `None` if it does not belong to this stack.
    pub ordinal: Option<usize>,
    /// The voter's peer URL.
    pub peer_url: String,
    /// The voter's health problem. `None` if it is healthy.
    pub problem: Option<MemberProblem>,
    /// Whether the cluster is already running without this voter, because it is not serving or cannot keep up. The
    /// planner is stricter than the executor, and treats every responding member as serving.
    pub is_done_without: bool,
}

/// The health of every voter, and the active etcd alarms.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// The voters.
    pub voters: Vec<Voter>,
    /// The alarms.
    pub alarms: Vec<Alarm>,
}

/// The error for a change that needs more healthy voters than the cluster has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TooFew {
    /// How many voters are healthy.
    pub healthy: usize,
    /// How many voters there are.
    pub voters: usize,
    /// The change that is refused, such as "restarting orders-0".
    pub change: String,
    /// How many healthy voters the change needs; this exceeds `voters` if the change is never possible.
    pub needs: usize,
}

impl fmt::Display for TooFew {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TooFew { healthy, voters, change, needs } = self;
        if needs > voters {
            return write!(f, "{change} is not possible because the member is the only voter");
        }
        let are = if *healthy == 1 { "is" } else { "are" };
        write!(f, "only {healthy} of {voters} voters {are} known to be healthy, but {change} needs {needs}")
    }
}

impl Voter {
    fn is_healthy(&self) -> bool {
        self.problem.is_none()
    }

    /// Whether the voter counts towards the quorum. A voter whose only problem is corrupt data counts, because it
    /// still takes part in raft.
    pub(crate) fn counts_towards_quorum(&self) -> bool {
        self.is_healthy() || matches!(self.problem, Some(MemberProblem::Corrupt | MemberProblem::Damaged))
    }

    /// The voter's name and what is wrong with it, as a sentence; `None` if it is healthy.
    pub fn complains(&self) -> Option<String> {
        Some(format!("{} {}", self.name, self.problem.as_ref()?))
    }
}

impl Health {
    /// How many voters are healthy.
    pub fn healthy(&self) -> usize {
        self.voters.iter().filter(|voter| voter.is_healthy()).count()
    }

    /// What is wrong with each voter that is not healthy.
    pub fn complaints(&self) -> Vec<String> {
        self.voters.iter().filter_map(Voter::complains).collect()
    }

    /// Returns an error if too few voters are healthy to meet the precondition. Returns `None` if the precondition is
    /// met or is not about health. Also returns `None` if the precondition is about one voter, but `target` returns no
    /// voter. `forbidding` checks the alarms separately.
    pub fn too_few(&self, precondition: &Precondition) -> Option<TooFew> {
        let healthy = self.healthy();
        let voters = self.voters.len();
        let target = self.target(precondition);
        let (change, needs) = match (precondition, target) {
            (Precondition::VotersHealthy, _) => ("this change".to_owned(), voters),
            (Precondition::Removable { .. }, Some(target)) if self.is_unhealthy_and_removable(target) => {
                return None;
            }
            (Precondition::Removable { .. }, Some(target)) => {
                let needs = removal_needs(voters, healthy, target.is_healthy()).err()?;
                (format!("removing {}", target.name), needs)
            }
            (Precondition::MayRestart { .. }, Some(target)) => {
                (format!("restarting {}", target.name), voters)
            }
            (Precondition::MayPause { .. }, Some(target)) => {
                (format!("defragmenting {}", target.name), voters)
            }
            _ => return None,
        };
        (healthy < needs).then_some(TooFew { healthy, voters, change, needs })
    }

    /// Whether `target` is unhealthy and safe to remove. The cluster needs a quorum both to commit the removal and
    /// afterwards. At least one voter must be healthy, so that an uncorrupted copy of the data remains.
    fn is_unhealthy_and_removable(&self, target: &Voter) -> bool {
        let voters = self.voters.len();
        let voting = self.voters.iter().filter(|voter| voter.counts_towards_quorum()).count();
        let staying = voting - usize::from(target.counts_towards_quorum());
        !target.is_healthy()
            && self.healthy() > 0
            && voting >= quorum(voters)
            && staying >= quorum(voters - 1)
    }

    /// Returns the alarms that violate the precondition.
    ///
    /// NOSPACE does not block a defragmentation, a removal (which needs no space), or a restart that makes room for
    /// a full database. An alarm on a specific member does not block removing an unhealthy member, because that
    /// removal must come before any other repair.
    pub fn forbidding(&self, precondition: &Precondition) -> Vec<&Alarm> {
        let target = self.target(precondition);
        let forbids = |alarm: &&Alarm| match (precondition, target) {
            (Precondition::VotersHealthy, _) => true,
            (Precondition::MayRestart { full, .. }, Some(_)) => !(*full && alarm.is_of_space()),
            (Precondition::MayPause { .. }, _) => !alarm.is_of_space(),
            // An alarm for member ID 0 means that etcd cannot tell whose data is correct. The member that is down
            // may have the correct data, so it must not be removed.
            (Precondition::Removable { .. }, Some(target)) => {
                (target.is_healthy() || alarm.member_id == Id(0)) && !alarm.is_of_space()
            }
            _ => false,
        };
        self.alarms.iter().filter(forbids).collect()
    }

    /// Returns the voter that the precondition applies to, or `None` if it does not apply to one specific voter.
    ///
    /// Also returns `None` for a harmless restart, so that a broken member can be repaired. A restart is harmless
    /// if the other voters form a quorum and either of these holds:
    ///
    /// - The cluster is already running without the voter.
    /// - The voter is unhealthy, and the precondition sets `unreachable`.
    pub fn target(&self, precondition: &Precondition) -> Option<&Voter> {
        match precondition {
            Precondition::Removable { peer_url } => {
                let has_url = |voter: &&Voter| same_address(&voter.peer_url, peer_url);
                self.voters.iter().find(has_url)
            }
            Precondition::MayPause { ordinal } => {
                self.voters.iter().find(|voter| voter.ordinal == Some(*ordinal))
            }
            Precondition::MayRestart { ordinal, unreachable, .. } => {
                let target = self.voters.iter().find(|voter| voter.ordinal == Some(*ordinal))?;
                let others = self
                    .voters
                    .iter()
                    .filter(|voter| *voter != target && voter.counts_towards_quorum())
                    .count();
                let is_dispensable = target.is_done_without || (*unreachable && !target.is_healthy());
                (!is_dispensable || others < quorum(self.voters.len())).then_some(target)
            }
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a cluster in which the voters with the highest ordinals are unresponsive.
    fn health(voters: usize, unresponsive: usize) -> Health {
        let voter = |ordinal: usize| Voter {
            name: format!("orders-{ordinal}"),
            id: Id(ordinal as u64),
            ordinal: Some(ordinal),
            peer_url: format!("https://orders-{ordinal}"),
            problem: (ordinal >= voters - unresponsive).then_some(MemberProblem::NoPod),
            is_done_without: ordinal >= voters - unresponsive,
        };
        Health { voters: (0..voters).map(voter).collect(), alarms: Vec::new() }
    }

    fn mark_corrupt(voter: &mut Voter) {
        voter.problem = Some(MemberProblem::Corrupt);
    }

    fn removing(ordinal: usize) -> Precondition {
        Precondition::Removable { peer_url: format!("https://orders-{ordinal}") }
    }

    fn error_message(health: &Health, precondition: &Precondition) -> Option<String> {
        health.too_few(precondition).map(|error| error.to_string())
    }

    #[test]
    fn cluster_wide_corrupt_alarm_blocks_removing_a_dead_member() {
        for (about, forbids) in [(0, 1), (1, 0)] {
            let alarms = vec![Alarm { member_id: Id(about), name: "CORRUPT".to_owned() }];
            assert_eq!(Health { alarms, ..health(3, 1) }.forbidding(&removing(2)).len(), forbids);
        }
    }

    #[test]
    fn unreachable_member_restarts_only_if_the_plan_allows_it() {
        for (unresponsive, unreachable, is_allowed) in [(1, false, false), (1, true, true), (2, true, false)]
        {
            let mut health = health(3, unresponsive);
            health.voters[2].is_done_without = false;
            let precondition = Precondition::MayRestart { ordinal: 2, full: false, unreachable };
            assert_eq!(
                error_message(&health, &precondition).is_none(),
                is_allowed,
                "{unresponsive} {unreachable}"
            );
        }
    }

    #[test]
    fn dead_member_must_be_removed_before_a_corrupt_member() {
        let mut health = health(3, 1);
        mark_corrupt(&mut health.voters[1]);
        health.alarms = vec![Alarm { member_id: Id(1), name: "CORRUPT".to_owned() }];
        let is_allowed = |health: &Health, ordinal| {
            error_message(health, &removing(ordinal)).is_none()
                && health.forbidding(&removing(ordinal)).is_empty()
        };
        assert_eq!([0, 1, 2].map(|ordinal| is_allowed(&health, ordinal)), [false, false, true]);
        health.voters.pop();
        assert_eq!([0, 1].map(|ordinal| is_allowed(&health, ordinal)), [false, true]);
        mark_corrupt(&mut health.voters[0]);
        assert!(!is_allowed(&health, 1), "nobody has the right data");
    }

    #[test]
    fn error_states_how_many_voters_are_healthy_and_required() {
        let restarting = |ordinal| Precondition::MayRestart { ordinal, full: false, unreachable: false };
        let any_change = Precondition::VotersHealthy;
        let table = [
            (3, 1, any_change, Some("only 2 of 3 voters are known to be healthy, but this change needs 3")),
            (
                3,
                1,
                removing(0),
                Some("only 2 of 3 voters are known to be healthy, but removing orders-0 needs 3"),
            ),
            (3, 1, removing(2), None),
            (
                3,
                2,
                removing(2),
                Some("only 1 of 3 voters is known to be healthy, but removing orders-2 needs 2"),
            ),
            (
                1,
                0,
                removing(0),
                Some("removing orders-0 is not possible because the member is the only voter"),
            ),
            (
                3,
                1,
                restarting(0),
                Some("only 2 of 3 voters are known to be healthy, but restarting orders-0 needs 3"),
            ),
            (3, 1, restarting(2), None),
            (
                3,
                2,
                restarting(2),
                Some("only 1 of 3 voters is known to be healthy, but restarting orders-2 needs 3"),
            ),
            (3, 0, restarting(2), None),
        ];
        for (voters, unresponsive, precondition, expected) in table {
            assert_eq!(
                error_message(&health(voters, unresponsive), &precondition).as_deref(),
                expected,
                "{precondition:?}"
            );
        }
    }
}
