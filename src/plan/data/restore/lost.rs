//! Whether too many voters are lost for a cluster ever to have a quorum again.

use crate::{
    desired::{CLUSTER_ID, Desired},
    value::member::quorum,
    world::{
        observed::Live,
        roster::{Known, Roster},
    },
};

/// The voters, as the journal has them. If that was deleted, as a member lists them, or else as many
/// as the pods or the stack file suggest.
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

/// Whether too few voters can serve to ever be a quorum again.
pub fn is_mostly_lost(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    are_too_few(desired, live, roster, |known| known.cannot_serve_again())
}

/// Whether enough voters have their data to elect a leader at any moment, if the fault passes.
pub fn may_revive(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    !are_too_few(desired, live, roster, |known| known.cannot_start_again())
}

fn are_too_few(desired: &Desired, live: &Live, roster: &Roster<'_>, is_lost: fn(&Known<'_>) -> bool) -> bool {
    let all_voters = voters(desired, live, roster);
    // A list without a quorum may be older than a member, but a removed one also keeps exiting.
    let is_removed = |known: &Known<'_>| {
        let exits = known.trouble().is_some_and(|trouble| trouble.exit_code.is_some());
        roster.reading.is_some() && known.listed.is_none() && exits
    };
    let left = all_voters.iter().filter(|known| !is_lost(known) && !is_removed(known));
    !all_voters.is_empty() && left.count() < quorum(all_voters.len())
}
