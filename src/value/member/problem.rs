//! The reasons why a member can be unhealthy. Code should match on the variant, and use the text only for output.

use std::fmt;

use super::{Id, Membership, Status, is_alarm};

/// Why a member in etcd's member list is unhealthy. Displays as a phrase that follows the member's name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MemberProblem {
    /// The member does not belong to the stack, so we cannot query it.
    Unknown,
    /// The member was added but has never started, so we cannot tell which process will appear at its address.
    NeverStarted,
    /// The member has no pod.
    NoPod,
    /// The member is unresponsive. Contains the reason.
    Unresponsive(String),
    /// The member's status contains errors other than alarms.
    Errors(Vec<String>),
    /// The member belongs to a different cluster. Contains that cluster's ID.
    OtherCluster(Id),
    /// The member that responds at this address has a different ID than the member list shows.
    OtherMember {
        /// The ID in the member's status.
        reported: Id,
        /// The ID in the member list.
        listed: Id,
    },
    /// The member has no leader.
    NoLeader,
    /// The member reports a leader, but no quorum agrees on a leader.
    UnconfirmedLeader,
    /// The member reports a different leader than the quorum does.
    OtherLeader,
    /// The member has yet to apply this many entries.
    Behind(u64),
    /// The member is unhealthy because its volume holds the data of another member or cluster. Contains a description.
    IdentityMismatch(String),
    /// A CORRUPT alarm names the member, and no voter is known to differ. The member still takes part in Raft.
    Corrupt,
    /// The member's data differs from that of the majority. The member still takes part in Raft.
    Damaged,
}

impl MemberProblem {
    /// Checks a member's status for problems other than alarms, which are read separately.
    ///
    /// `id` is the member's ID in the member list, and `due` is the Raft index that it must have applied. `leader` is
    /// the leader that a quorum follows, or zero if there is none.
    pub(crate) fn from_status(
        status: &Status,
        membership: &Membership,
        id: Id,
        leader: Id,
        due: u64,
    ) -> Option<Self> {
        let errors: Vec<String> = status.errors.iter().filter(|error| !is_alarm(error)).cloned().collect();
        if !errors.is_empty() {
            Some(MemberProblem::Errors(errors))
        } else if status.cluster_id != membership.cluster_id {
            Some(MemberProblem::OtherCluster(status.cluster_id))
        } else if status.member_id != id {
            Some(MemberProblem::OtherMember { reported: status.member_id, listed: id })
        } else if status.leader.0 == 0 {
            Some(MemberProblem::NoLeader)
        } else if leader.0 == 0 {
            Some(MemberProblem::UnconfirmedLeader)
        } else if status.leader != leader {
            Some(MemberProblem::OtherLeader)
        } else {
            membership.lags(status, due).then(|| MemberProblem::Behind(due - status.raft_applied_index))
        }
    }
}

impl fmt::Display for MemberProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MemberProblem::Unknown => f.write_str("does not belong to this stack"),
            MemberProblem::NeverStarted => f.write_str("has never started"),
            MemberProblem::NoPod => f.write_str("has no pod"),
            MemberProblem::Unresponsive(reason) => write!(f, "does not answer: {reason}"),
            MemberProblem::Errors(errors) => write!(f, "reports {}", errors.join(", ")),
            MemberProblem::OtherCluster(id) => write!(f, "belongs to cluster {id}"),
            MemberProblem::OtherMember { reported, listed } => {
                write!(f, "reports the ID {reported}, but is listed as {listed}")
            }
            MemberProblem::NoLeader => f.write_str("has no leader"),
            MemberProblem::UnconfirmedLeader => {
                f.write_str("reports a leader that is not confirmed by a quorum")
            }
            MemberProblem::OtherLeader => f.write_str("reports a different leader than the other members"),
            MemberProblem::Behind(behind) => {
                let entries = if *behind == 1 { "entry" } else { "entries" };
                write!(f, "is not keeping up with the leader: it is {behind} {entries} behind")
            }
            MemberProblem::IdentityMismatch(words) => f.write_str(words),
            MemberProblem::Corrupt => f.write_str("has raised a CORRUPT alarm"),
            MemberProblem::Damaged => f.write_str("has other data than the majority"),
        }
    }
}
