//! Which voters cannot reach each other.
//!
//! A member's status only shows its link to the leader. Two followers may have none, and nothing
//! tells until the leader stops:
//!
//! ```text
//!        1 (leader)
//!       / \            all three are healthy, and none can be lost
//!      0 ✗ 2
//! ```
//!
//! One member's word is [not enough](crate::value::vitals::Vitals::connected), so a cut needs two witnesses.

use std::fmt;

use crate::{
    value::member::{Id, Role, Status, quorum},
    world::observed::EtcdReading,
};

/// Two voters, of which at least the first says that it cannot reach the other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// Their names.
    pub ends: [String; 2],
    /// Whether the second says so too, one of them lacks a leader because of it, or the first has never dialled a peer.
    pub is_cut: bool,
    /// Whether only the second can open a connection.
    pub is_one_way: bool,
    /// The error that one of them has logged.
    pub error: Option<String>,
}

impl Gap {
    /// Whether this member is at one end.
    pub fn touches(&self, name: &str) -> bool {
        self.ends.iter().any(|end| end == name)
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [one, other] = &self.ends;
        if self.is_one_way {
            write!(f, "{one} cannot open a connection to {other}")?;
        } else if self.is_cut {
            write!(f, "{} and {} cannot reach each other", one.min(other), one.max(other))?;
        } else {
            write!(f, "{one} reports no connection to {other}, which {other} does not confirm")?;
        }
        self.error.iter().try_for_each(|error| write!(f, " ({error})"))
    }
}

/// Every gap between voters that answer.
pub fn gaps(reading: &EtcdReading) -> Vec<Gap> {
    let voters: Vec<(&String, &Status)> = answering(reading).collect();
    let pairs =
        voters.iter().enumerate().flat_map(|(at, one)| voters[..at].iter().map(move |other| [*other, *one]));
    pairs.filter_map(|pair| gap(reading, pair)).collect()
}

/// The gaps that are proven.
pub fn cuts(reading: &EtcdReading) -> Vec<Gap> {
    gaps(reading).into_iter().filter(|gap| gap.is_cut).collect()
}

/// The members whose logs could prove a gap, or give its cause.
pub fn witnesses(reading: &EtcdReading) -> Vec<String> {
    let mut all: Vec<String> = gaps(reading)
        .into_iter()
        .map(|Gap { ends: [one, other], is_one_way, .. }| if is_one_way { one } else { other })
        .collect();
    all.sort();
    all.dedup();
    all
}

/// Whether a voter takes part in the cluster, by what the others say.
pub fn is_heard(reading: &EtcdReading, id: Id) -> bool {
    let hears =
        |name: &String| matches!(reading.vitals.get(name), Some(Ok(vitals)) if vitals.heard.contains(&id));
    reading.linearizable && (reading.leader() == Some(id) || answering(reading).any(|(name, _)| hears(name)))
}

/// The voters that answer, by name.
pub fn answering(reading: &EtcdReading) -> impl Iterator<Item = (&String, &Status)> {
    let answers = reading.statuses.iter().filter_map(|(name, status)| Some((name, status.as_ref().ok()?)));
    answers.filter(|(_, status)| {
        reading.membership.members.iter().any(|one| one.id == status.member_id && one.role == Role::Voter)
    })
}

fn gap(reading: &EtcdReading, [one, other]: [(&String, &Status); 2]) -> Option<Gap> {
    let follows = |follower: &Status, leader: &Status| follower.leader == leader.member_id;
    let vitals = |name: &String| reading.vitals.get(name)?.as_ref().ok();
    // It only has a leader because the others dial it. Two such members would not find each other.
    let is_mute = |(name, status): (&String, &Status)| {
        status.leader != Id(0) && vitals(name).is_some_and(|it| it.dials_nobody)
    };
    let [one, other] = if is_mute(other) { [other, one] } else { [one, other] };
    if !is_mute(one) && (follows(one.1, other.1) || follows(other.1, one.1)) {
        return None;
    }
    let lacks = |from: (&String, &Status), to: (&String, &Status)| {
        vitals(from.0).is_some_and(|vitals| vitals.lacks(to.1.member_id))
    };
    let [one, other] = if lacks(one, other) { [one, other] } else { [other, one] };
    let misses = |lost: &Status, it: &Status| lost.leader == Id(0) && (it.leader == Id(0) || follows(it, it));
    let error = |from: (&String, &Status), to: (&String, &Status)| {
        vitals(from.0)?.unreached.get(&to.1.member_id).cloned()
    };
    lacks(one, other).then(|| Gap {
        ends: [one.0.clone(), other.0.clone()],
        is_one_way: is_mute(one),
        is_cut: is_mute(one) || lacks(other, one) || misses(one.1, other.1) || misses(other.1, one.1),
        error: error(one, other).or_else(|| error(other, one)),
    })
}

/// How many of the healthy voters can fail, whichever they are, so that one of the rest still reaches a quorum.
pub fn can_lose(healthy: &[&str], voters: usize, cuts: &[Gap]) -> usize {
    let reaches = |one: &str, other: &str| {
        one == other || !cuts.iter().any(|cut| cut.touches(one) && cut.touches(other))
    };
    let can_lead = |rest: &[&str]| {
        rest.iter().any(|one| rest.iter().filter(|other| reaches(one, other)).count() >= quorum(voters))
    };
    let spare = healthy.len().saturating_sub(quorum(voters));
    if cuts.is_empty() {
        return spare;
    }
    let without = |failed: u32| -> Vec<&str> {
        (0..).zip(healthy).filter(|(at, _)| failed >> at & 1 == 0).map(|(_, name)| *name).collect()
    };
    let fatal = (0..1_u32 << healthy.len()).filter(|failed| !can_lead(&without(*failed)));
    fatal.map(|failed| (failed.count_ones() as usize).saturating_sub(1)).min().unwrap_or(spare)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cut_costs_a_spare_member_only_if_some_failures_then_leave_no_leader() {
        let cut = |ends: [&str; 2]| Gap {
            is_one_way: false,
            ends: ends.map(str::to_owned),
            is_cut: true,
            error: None,
        };
        assert_eq!(can_lose(&["a", "b", "c"], 3, &[]), 1);
        assert_eq!(can_lose(&["a", "b", "c"], 3, &[cut(["a", "c"])]), 0);
        let five = ["a", "b", "c", "d", "e"];
        assert_eq!(can_lose(&five, 5, &[cut(["a", "b"])]), 2);
        assert_eq!(can_lose(&five, 5, &[cut(["a", "b"]), cut(["a", "c"])]), 1);
        assert_eq!(can_lose(&["a"], 3, &[cut(["b", "c"])]), 0);
    }
}
