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
    plan::model::facts::replicas,
    value::member::{Role, quorum},
    world::{
        observed::{Claim, Live, journal::Source},
        roster::{Known, Roster},
    },
};

/// The voters, as the journal records them. If the journal was deleted, they are taken from a member's list. If no
/// member answers either, their number is inferred: see `likely_size`.
pub fn voters<'a>(desired: &Desired, live: &Live, roster: &'a Roster<'a>) -> Vec<&'a Known<'a>> {
    let recorded: Vec<&Known<'_>> = roster.members().filter(|known| known.record.is_some()).collect();
    // A journal that was taken from the record on a volume has its cluster, but neither members nor a first claim.
    let is_founded_here = live.journal.found().is_some_and(|journal| {
        let founding = journal.founding.as_ref();
        founding.is_some_and(|founding| founding.claim_uid.is_some() || journal.cluster_id.is_none())
    });
    let is_marked = roster.members().any(|known| known.claim.is_some_and(|claim| claim.cluster_id.is_some()))
        || live.object(&desired.names.stateful_set()).is_some_and(|set| set.annotation(CLUSTER_ID).is_some());
    // Members of an adopted cluster are only recorded once they have volumes.
    let is_half_adopted = roster.members().any(|known| known.pod.is_some_and(|pod| pod.mounts_no_claim));
    if !recorded.is_empty() || is_founded_here || !is_marked || is_half_adopted {
        return recorded;
    }
    let is_voter = |known: &&Known<'_>| match roster.reading {
        Some(_) => known.is_voter(),
        None => known.pod.is_some() || known.ordinal < likely_size(desired, live, roster),
    };
    roster.members().filter(is_voter).collect()
}

/// How many members a cluster has that neither the journal nor a member describes: as many as its StatefulSet starts.
/// If that starts none, a member counts up to the highest claim, because the stack file may ask for members that
/// have never joined. Starting too few members does no harm: they just get no quorum.
fn likely_size(desired: &Desired, live: &Live, roster: &Roster<'_>) -> usize {
    let started = live.object(&desired.names.stateful_set()).map_or(0, replicas);
    if started > 0 {
        return started;
    }
    let wanted = usize::from(desired.stack.members);
    let with_claims = roster.members().filter(|known| known.claim.is_some());
    with_claims.map(|known| known.ordinal + 1).max().unwrap_or(wanted).min(wanted)
}

/// Whether too few voters can serve again to ever form a quorum. `false` if no voter is known.
pub fn is_mostly_lost(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    are_too_few(desired, live, roster, |known| known.cannot_serve_again())
}

/// Whether the members can never serve the data directory in use again.
pub fn is_beyond_repair(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    is_mostly_lost(desired, live, roster) || has_lost_restored_volume(live, roster)
}

/// Whether the volume that a snapshot was restored to is gone, before a second member was recorded.
pub fn has_lost_restored_volume(live: &Live, roster: &Roster<'_>) -> bool {
    let (Some(journal), Some(claims)) = (live.journal.found(), live.claims.found()) else { return false };
    let Some(uid) = journal.founding.as_ref().and_then(|bootstrap| bootstrap.claim_uid.as_ref()) else {
        return false;
    };
    let is_being_restored = journal.unfinished_restore().is_some_and(|restore| {
        restore.instead_of != journal.folder && !matches!(restore.source, Source::Folder(_))
    });
    let is_only_volume = journal.members.values().all(|member| is_being_restored && member.claim_uid == *uid);
    // A backup tool may have recreated the PVC around the same data.
    let is_recreated = claims.iter().any(|claim| {
        claim.uid != *uid && claim.cluster_id.is_some() && claim.cluster_id == journal.cluster_id
    });
    journal.is_restored()
        && is_only_volume
        && !Claim::has_volume(claims, uid)
        && !is_recreated
        && !roster.members().any(|known| known.answer().is_some_and(|status| status.role == Role::Voter))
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
