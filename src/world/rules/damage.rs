//! Decides whose data is damaged while etcd has a CORRUPT alarm.
//!
//! The name on the alarm is no evidence. etcd's periodic check takes the leader's data for sound, so a damaged leader
//! raises the alarm in the name of a follower. Replacing that follower would copy the damage. The voters' hashes decide
//! instead. The alarm blocks every write, so the voters that know about it are all at the same revision.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    value::member::{DataHash, Id, quorum},
    world::observed::Damage,
};

/// Compares the hashes of the voters that have answered, out of so many `voters`.
///
/// A new member copies the leader, so the result is undecided unless the leader's hash is known.
pub fn compare(hashes: &BTreeMap<Id, DataHash>, voters: usize, leader: Option<Id>) -> Damage {
    let is_of_majority =
        |hash: &&DataHash| hashes.values().filter(|other| other == hash).count() >= quorum(voters);
    match hashes.values().find(is_of_majority) {
        Some(sound) if leader.is_some_and(|leader| hashes.contains_key(&leader)) => Damage::Found(
            BTreeSet::from_iter(hashes.iter().filter(|(_, hash)| *hash != sound).map(|(id, _)| *id)),
        ),
        _ => Damage::Undecided,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first voter leads. `None` stands for a voter that does not answer.
    fn damage(hashes: &[Option<u32>]) -> Damage {
        let known = hashes
            .iter()
            .zip(1..)
            .filter_map(|(hash, id)| Some((Id(id), DataHash { hash: (*hash)?, compacted: 0 })));
        compare(&known.collect(), hashes.len(), Some(Id(1)))
    }

    #[test]
    fn voter_that_differs_from_the_majority_is_damaged_even_if_it_leads() {
        assert_eq!(damage(&[Some(9), Some(7), Some(7)]), Damage::Found([Id(1)].into()));
        assert_eq!(damage(&[Some(7), Some(7), Some(7), Some(9), None]), Damage::Found([Id(4)].into()));
        assert_eq!(damage(&[Some(7), Some(7), None]), Damage::Found([].into()));
    }

    #[test]
    fn damage_is_undecided_without_a_majority_or_without_the_leaders_hash() {
        for hashes in [[Some(7), Some(8), Some(9)], [Some(7), Some(9), None], [None, Some(7), Some(7)]] {
            assert_eq!(damage(&hashes), Damage::Undecided);
        }
    }
}
