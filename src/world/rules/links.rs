//! Which voters cannot reach each other?
//!
//! A member's status only shows its link to the leader. Two followers may have no link, and nothing tells until the
//! leader stops:
//!
//! ```text
//!        1 (leader)
//!       / \            all three are healthy, and none can be lost
//!      0 ✗ 2
//! ```
//!
//! A *gap* is one voter's report that it cannot reach another. One member's word is [not
//! enough](crate::value::vitals::Vitals::connected), so a gap is only a *cut* if a second piece of evidence
//! confirms it. Above, the gap is a cut once both 0 and 2 report it.

use std::fmt;

use crate::{
    value::member::{Id, Role, Status, quorum},
    world::observed::EtcdReading,
};

/// Two voters, of which at least the first says that it cannot reach the other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The names of the two voters.
    pub ends: [String; 2],
    /// Whether the gap is proven: the second voter reports it too, one of the two lacks a leader because of it, or
    /// the first has never dialled a peer with success.
    pub is_cut: bool,
    /// Whether only the second voter can open a connection.
    pub is_one_way: bool,
    /// The error that one of the two has logged about the other.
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
        let [first, second] = &self.ends;
        if self.is_one_way {
            write!(f, "{first} cannot open a connection to {second}")?;
        } else if self.is_cut {
            write!(f, "{} and {} cannot reach each other", first.min(second), first.max(second))?;
        } else {
            write!(f, "{first} reports no connection to {second}, which {second} does not confirm")?;
        }
        self.error.iter().try_for_each(|error| write!(f, " ({error})"))
    }
}

/// Every gap between voters that answer. A report about a follower and its leader does not count, because following
/// shows that they reach each other, unless one of them cannot dial at all.
pub fn gaps(reading: &EtcdReading) -> Vec<Gap> {
    let voters: Vec<(&String, &Status)> = answering(reading).collect();
    let pairs = voters
        .iter()
        .enumerate()
        .flat_map(|(at, voter)| voters[..at].iter().map(move |earlier| [*earlier, *voter]));
    pairs.filter_map(|pair| gap(reading, pair)).collect()
}

/// The gaps that are proven.
pub fn cuts(reading: &EtcdReading) -> Vec<Gap> {
    gaps(reading).into_iter().filter(|gap| gap.is_cut).collect()
}

/// The members whose logs could prove a gap, or give its cause.
pub fn witnesses(reading: &EtcdReading) -> Vec<String> {
    let mut names: Vec<String> = gaps(reading)
        .into_iter()
        .map(|Gap { ends: [first, second], is_one_way, .. }| if is_one_way { first } else { second })
        .collect();
    names.sort();
    names.dedup();
    names
}

/// Whether a voter takes part in the cluster by what the others say, even if it does not answer this tool: there is
/// a quorum, and the voter leads it or is heard by a voter that answers.
pub fn is_heard(reading: &EtcdReading, id: Id) -> bool {
    let hears =
        |name: &String| matches!(reading.vitals.get(name), Some(Ok(vitals)) if vitals.heard.contains(&id));
    reading.linearizable && (reading.leader() == Some(id) || answering(reading).any(|(name, _)| hears(name)))
}

/// The voters that answer, by name.
pub fn answering(reading: &EtcdReading) -> impl Iterator<Item = (&String, &Status)> {
    let answers = reading.statuses.iter().filter_map(|(name, status)| Some((name, status.as_ref().ok()?)));
    answers.filter(|(_, status)| {
        reading
            .membership
            .members
            .iter()
            .any(|member| member.id == status.member_id && member.role == Role::Voter)
    })
}

/// The gap between two voters; `None` if neither reports one, or if one follows the other and both can dial. The
/// ends are ordered so that the first is a voter that reports the gap.
fn gap(reading: &EtcdReading, [first, second]: [(&String, &Status); 2]) -> Option<Gap> {
    let follows = |follower: &Status, leader: &Status| follower.leader == leader.member_id;
    let vitals = |name: &String| reading.vitals.get(name)?.as_ref().ok();
    // A mute member cannot dial, and only has a leader because the others dial it. Two such members would not find
    // each other.
    let is_mute = |(name, status): (&String, &Status)| {
        status.leader != Id(0) && vitals(name).is_some_and(|vitals| vitals.dials_nobody)
    };
    let [first, second] = if is_mute(second) { [second, first] } else { [first, second] };
    // A follower reaches its leader, whatever its metrics say.
    if !is_mute(first) && (follows(first.1, second.1) || follows(second.1, first.1)) {
        return None;
    }
    let lacks = |from: (&String, &Status), to: (&String, &Status)| {
        vitals(from.0).is_some_and(|vitals| vitals.lacks(to.1.member_id))
    };
    let [first, second] = if lacks(first, second) { [first, second] } else { [second, first] };
    // A voter without a leader confirms the gap if the peer is the leader, or has no leader either.
    let misses =
        |lost: &Status, peer: &Status| lost.leader == Id(0) && (peer.leader == Id(0) || follows(peer, peer));
    let error = |from: (&String, &Status), to: (&String, &Status)| {
        vitals(from.0)?.unreached.get(&to.1.member_id).cloned()
    };
    lacks(first, second).then(|| Gap {
        ends: [first.0.clone(), second.0.clone()],
        is_one_way: is_mute(first),
        is_cut: is_mute(first)
            || lacks(second, first)
            || misses(first.1, second.1)
            || misses(second.1, first.1),
        error: error(first, second).or_else(|| error(second, first)),
    })
}

/// How many of the `healthy` voters can fail, whichever they are, so that one of the rest still reaches a quorum
/// and can lead. `voters` is the number of all voters.
pub fn can_lose(healthy: &[&str], voters: usize, cuts: &[Gap]) -> usize {
    let reaches = |voter: &str, peer: &str| {
        voter == peer || !cuts.iter().any(|cut| cut.touches(voter) && cut.touches(peer))
    };
    let can_lead = |rest: &[&str]| {
        rest.iter().any(|voter| rest.iter().filter(|peer| reaches(voter, peer)).count() >= quorum(voters))
    };
    let spare = healthy.len().saturating_sub(quorum(voters));
    if cuts.is_empty() {
        return spare;
    }
    // With cuts it matters which voters fail, so every set is tried. Bit `n` of `failed` stands for `healthy[n]`.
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
