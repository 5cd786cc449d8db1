//! Decides whose data is damaged while etcd has a CORRUPT alarm.
//!
//! The name on the alarm is no evidence. etcd's periodic check takes the leader's data for sound, so a damaged leader
//! raises the alarm in the name of a follower. Replacing that follower would copy the damage. The voters' hashes decide
//! instead. The alarm blocks every write, so the voters that know about it are all at the same revision.

use crate::{
    value::member::{Alarm, DataHash, Id, quorum},
    world::observed::Damage,
};

/// A voter that has returned its status.
#[derive(Clone, Copy)]
pub struct Responder {
    /// The voter's member ID.
    pub id: Id,
    /// The leader, according to this voter.
    pub leader: Id,
    /// `None` if the hash could not be read.
    pub hash: Option<DataHash>,
}

/// Whether the voters' data has to be compared, for which each voter reads its whole database. The fence of a move says
/// nothing about the data.
pub fn is_suspected(alarms: &[Alarm], is_member: impl Fn(Id) -> bool) -> bool {
    alarms.iter().any(|alarm| alarm.is_of_corruption() && !alarm.is_fence(&is_member))
}

/// Compares the hashes of the `responders`, out of so many `voters`.
///
/// A new member copies the leader, and any responder may become the leader. So the result is undecided unless the
/// leader responds, and every responder's hash is known.
pub fn compare(responders: &[Responder], voters: usize) -> Damage {
    let is_complete = responders.iter().all(|voter| voter.hash.is_some())
        && responders.iter().any(|voter| voter.id == voter.leader);
    let is_of_majority = |voter: &&Responder| {
        responders.iter().filter(|other| other.hash == voter.hash).count() >= quorum(voters)
    };
    match responders.iter().find(is_of_majority) {
        Some(sound) if is_complete => Damage::Found(
            responders.iter().filter(|voter| voter.hash != sound.hash).map(|voter| voter.id).collect(),
        ),
        _ => Damage::Undecided,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The voters have the IDs 1, 2 and so on. Those after the last hash do not respond.
    fn damage(hashes: &[Option<u32>], voters: usize, leader: u64) -> Damage {
        let responders = hashes.iter().zip(1..).map(|(hash, id)| Responder {
            id: Id(id),
            leader: Id(leader),
            hash: hash.map(|hash| DataHash { hash, compacted: 0 }),
        });
        compare(&Vec::from_iter(responders), voters)
    }

    #[test]
    fn voter_that_differs_from_the_majority_is_damaged_even_if_it_leads() {
        assert_eq!(damage(&[Some(9), Some(7), Some(7)], 3, 1), Damage::Found([Id(1)].into()));
        assert_eq!(damage(&[Some(7), Some(7), Some(7), Some(9)], 5, 1), Damage::Found([Id(4)].into()));
        assert_eq!(damage(&[Some(7), Some(7)], 3, 1), Damage::Found([].into()));
    }

    #[test]
    fn damage_is_undecided_without_a_majority_or_without_the_hash_of_a_possible_leader() {
        assert_eq!(damage(&[Some(7), Some(8), Some(9)], 3, 1), Damage::Undecided);
        assert_eq!(damage(&[Some(7), Some(9)], 3, 1), Damage::Undecided);
        assert_eq!(damage(&[Some(7), Some(7)], 3, 3), Damage::Undecided);
        assert_eq!(damage(&[Some(7), Some(7), None], 3, 1), Damage::Undecided);
    }
}
