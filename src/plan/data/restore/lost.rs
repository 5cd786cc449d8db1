//! Are too many voters lost for a cluster ever to have a quorum again?
//!
//! A member that *cannot start again* has lost its claim or its data. A member that *cannot serve again* may also
//! be one that still has its data, for example on a full volume that cannot grow.
//!
//! For example, two of three voters have lost their PVCs. One is left and a quorum needs two, so the cluster is
//! mostly lost, and cannot revive. If the two instead have full volumes that cannot grow, it is mostly lost too,
//! but may revive once they have room.

use crate::{
    desired::{CLUSTER_ID, Desired},
    value::member::quorum,
    world::{
        observed::Live,
        roster::{Known, Roster},
    },
};

/// The voters, as the journal records them. If the journal was deleted, they are taken from a member's list. If no
/// member answers either, they are the members that have a pod or that the stack file asks for.
pub fn voters<'a>(desired: &Desired, live: &Live, roster: &'a Roster<'a>) -> Vec<&'a Known<'a>> {
    let recorded: Vec<&Known<'_>> = roster.members().filter(|known| known.record.is_some()).collect();
    let is_founded_here = live.journal.found().is_some_and(|journal| journal.founding.is_some());
    let is_marked = roster.members().any(|known| known.claim.is_some_and(|claim| claim.cluster_id.is_some()))
        || live.object(&desired.names.stateful_set()).is_some_and(|set| set.annotation(CLUSTER_ID).is_some());
    // Members of an adopted cluster are only recorded once they have volumes.
    let is_half_adopted = roster.members().any(|known| known.pod.is_some_and(|pod| pod.mounts_no_claim));
    if !recorded.is_empty() || is_founded_here || !is_marked || is_half_adopted {
        return recorded;
    }
    let is_voter = |known: &&Known<'_>| match roster.reading {
        Some(_) => known.is_voter(),
        None => known.pod.is_some() || known.ordinal < desired.stack.members.into(),
    };
    roster.members().filter(is_voter).collect()
}

/// Whether too few voters can serve again to ever form a quorum. `false` if no voter is known.
pub fn is_mostly_lost(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    are_too_few(desired, live, roster, |known| known.cannot_serve_again())
}

/// Whether enough voters have their data to elect a leader at any moment, if the fault passes. Such a cluster could
/// accept more writes while a recovery reads its data.
pub fn may_revive(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    !are_too_few(desired, live, roster, |known| known.cannot_start_again())
}

/// Whether less than a quorum of voters is left without those for which `is_lost` holds, and those that were
/// removed. `false` if no voter is known.
fn are_too_few(desired: &Desired, live: &Live, roster: &Roster<'_>, is_lost: fn(&Known<'_>) -> bool) -> bool {
    let all_voters = voters(desired, live, roster);
    // A member list without a quorum may be older than a member that it lacks. So a member only counts as removed
    // if its process also keeps exiting, as that of a removed member does.
    let is_removed = |known: &Known<'_>| {
        let exits = known.trouble().is_some_and(|trouble| trouble.exit_code.is_some());
        roster.reading.is_some() && known.listed.is_none() && exits
    };
    let left = all_voters.iter().filter(|known| !is_lost(known) && !is_removed(known));
    !all_voters.is_empty() && left.count() < quorum(all_voters.len())
}
