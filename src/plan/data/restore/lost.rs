//! Which members can never start again, and whose volumes may have data all the same.

use crate::{
    desired::{CLUSTER_ID, Desired},
    value::{
        crash_log,
        member::{Role, quorum},
    },
    world::{
        observed::{Claim, Live, Lookup, Trouble},
        roster::{Known, Roster},
        rules::claims::{Doubt, doubt},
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
    let is_one = |known: &&Known<'_>| match roster.reading {
        Some(_) => known.listed.is_some_and(|member| member.role == Role::Voter),
        None => known.pod.is_some() || known.ordinal < desired.stack.members.into(),
    };
    roster.members().filter(is_one).collect()
}

/// Whether too few voters can start to ever be a quorum again.
pub fn is_mostly_lost(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    let all = voters(desired, live, roster);
    // A list without a quorum may be older than a member, but a removed one also keeps exiting.
    let is_removed = |known: &Known<'_>| {
        let exits = known.pod.and_then(|pod| pod.trouble.as_ref()?.exit_code).is_some();
        roster.reading.is_some() && known.listed.is_none() && exits
    };
    let left = all.iter().filter(|known| !is_lost(live, known) && !is_removed(known));
    !all.is_empty() && left.count() < quorum(all.len())
}

/// Whether a member can never start again. Its volume may still hold a database.
pub fn is_lost(live: &Live, known: &Known<'_>) -> bool {
    let cluster = live.journal.found().and_then(|journal| journal.cluster_id);
    let words = known.last_words();
    // A claim that was bound again may have all its data: only a member that starts shows it.
    let is_certain = |doubt| doubt != Doubt::Unrecorded && (doubt != Doubt::Recreated || known.pod.is_some());
    let are_read = !matches!(live.claims, Lookup::Failed(_));
    known.answer().is_none()
        && (are_read && doubt(known.claim, known.record, cluster).is_some_and(is_certain)
            || words.and_then(crash_log::loss).is_some()
            || volume_is_gone(known))
}

/// Whether the volume of a claim was deleted: no pod can use it.
pub fn volume_is_gone(known: &Known<'_>) -> bool {
    known.claim.is_some_and(|claim| claim.phase == "Lost")
}

/// A member's claim, if it is the one that it had its data on. Only reading it shows what is left.
pub fn own_claim<'a>(live: &Live, known: &Known<'a>) -> Option<&'a Claim> {
    let cluster = live.journal.found().and_then(|journal| journal.cluster_id);
    known.claim.filter(|claim| {
        let is_marked = claim.cluster_id.is_some_and(|id| cluster.is_none_or(|cluster| cluster == id));
        claim.phase == "Bound"
            && (is_marked || known.record.is_some_and(|record| record.claim_uid == claim.uid))
    })
}

/// Whether no node can reach a member's volume. That node may come back, and only people know
/// whether it does.
pub fn is_stranded(known: &Known<'_>) -> bool {
    known.claim.is_some()
        && known.pod.and_then(|pod| pod.trouble.as_ref()).is_some_and(Trouble::is_of_stranded_volume)
}
