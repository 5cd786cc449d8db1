//! Decides whether a cluster has lost too many voters to ever regain quorum.
//!
//! `cannot_start_again` means that a member has lost its PVC or its data. `cannot_serve_again` also covers members
//! that still have their data, for example on a full volume that cannot be expanded.
//!
//! For example, if two of three voters have lost their PVCs, `is_mostly_lost` is true and `may_revive` is false. If
//! the two have full volumes instead, both are true, because the members could start again if space were freed.

use crate::{
    desired::{CLUSTER_ID, Desired},
    plan::model::facts::replicas,
    value::member::{Role, quorum},
    world::{
        observed::{Live, Pvc, journal::RestoreSource},
        roster::{MemberFacts, Roster},
    },
};

/// Returns the voters recorded in the journal. If the journal was deleted, uses etcd's member list. If no member
/// responds either, estimates the number of voters with `estimate_cluster_size`.
pub fn voters<'a>(desired: &Desired, live: &Live, roster: &'a Roster<'a>) -> Vec<&'a MemberFacts<'a>> {
    let recorded: Vec<&MemberFacts<'_>> = roster.members().filter(|member| member.record.is_some()).collect();
    // A journal rebuilt from the volume record has a cluster ID, but no members and no UID for the bootstrap PVC.
    let has_recorded_bootstrap = live.journal.found().is_some_and(|journal| {
        let bootstrap = journal.bootstrap.as_ref();
        bootstrap.is_some_and(|bootstrap| bootstrap.pvc_uid.is_some() || journal.cluster_id.is_none())
    });
    let has_cluster_annotation = roster
        .members()
        .any(|member| member.pvc.is_some_and(|pvc| pvc.cluster_id.is_some()))
        || live.object(&desired.names.stateful_set()).is_some_and(|set| set.annotation(CLUSTER_ID).is_some());
    // During an adoption, the journal only records a member once that member has a volume.
    let is_half_adopted = roster.members().any(|member| member.pod.is_some_and(|pod| pod.mounts_no_pvc));
    if !recorded.is_empty() || has_recorded_bootstrap || !has_cluster_annotation || is_half_adopted {
        return recorded;
    }
    let is_voter = |member: &&MemberFacts<'_>| match roster.etcd_state {
        Some(_) => member.is_voter(),
        None => member.pod.is_some() || member.ordinal < estimate_cluster_size(desired, live, roster),
    };
    roster.members().filter(is_voter).collect()
}

/// Estimates the cluster's size from the StatefulSet's replicas, for when neither the journal nor etcd lists the
/// members.
///
/// If there are no replicas, counts up to the highest ordinal that has a PVC. The stack file's size could be too high,
/// because it can include members that never joined. Underestimating is safe: the members just fail to reach quorum.
fn estimate_cluster_size(desired: &Desired, live: &Live, roster: &Roster<'_>) -> usize {
    let started = live.object(&desired.names.stateful_set()).map_or(0, replicas);
    if started > 0 {
        return started;
    }
    let wanted = usize::from(desired.stack.members);
    let with_pvcs = roster.members().filter(|member| member.pvc.is_some());
    with_pvcs.map(|member| member.ordinal + 1).max().unwrap_or(wanted).min(wanted)
}

/// Returns true if so many voters are permanently down that the rest cannot form a quorum. Returns false if no voters
/// are known.
pub fn is_mostly_lost(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    has_too_few_voters(desired, live, roster, |member| member.cannot_serve_again())
}

/// Returns true if the cluster in the active data directory can never serve clients again.
pub fn is_beyond_repair(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    is_mostly_lost(desired, live, roster) || has_lost_restored_volume(live, roster)
}

/// Returns true if a snapshot was restored onto the first member's volume, and that volume was lost before a second
/// member joined.
pub fn has_lost_restored_volume(live: &Live, roster: &Roster<'_>) -> bool {
    let (Some(journal), Some(pvcs)) = (live.journal.found(), live.pvcs.found()) else { return false };
    let Some(uid) = journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref()) else {
        return false;
    };
    let is_being_restored = journal.unfinished_restore().is_some_and(|restore| {
        restore.instead_of != journal.data_dir && !matches!(restore.source, RestoreSource::DataDir(_))
    });
    let is_only_volume = journal.members.values().all(|member| is_being_restored && member.pvc_uid == *uid);
    // A backup tool may have recreated the PVC with the same data and a new UID.
    let is_recreated = pvcs
        .iter()
        .any(|pvc| pvc.uid != *uid && pvc.cluster_id.is_some() && pvc.cluster_id == journal.cluster_id);
    journal.is_restored()
        && is_only_volume
        && !Pvc::is_listed_with_volume(pvcs, uid)
        && !is_recreated
        && !roster.members().any(|member| member.response().is_some_and(|status| status.role == Role::Voter))
}

/// Returns true if enough voters still have their data to elect a leader as soon as the fault clears. Such a cluster
/// could accept more writes while a recovery reads its data.
pub fn may_revive(desired: &Desired, live: &Live, roster: &Roster<'_>) -> bool {
    !has_too_few_voters(desired, live, roster, |member| member.cannot_start_again())
}

/// Returns true if too few voters are left for a quorum. Removed voters do not count, nor do voters for which `is_lost`
/// is true. Returns false if no voters are known.
fn has_too_few_voters(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    is_lost: fn(&MemberFacts<'_>) -> bool,
) -> bool {
    let all_voters = voters(desired, live, roster);
    // Without a quorum, the member list may be stale and omit a recently added member. So an unlisted member only
    // counts as removed if its process also keeps exiting, which is what removed members do.
    let is_removed = |member: &MemberFacts<'_>| {
        let exits = member.pod_problem().is_some_and(|problem| problem.exit_code.is_some());
        roster.etcd_state.is_some() && member.listed.is_none() && exits
    };
    let left = all_voters.iter().filter(|member| !is_lost(member) && !is_removed(member)).count();
    // If no data is lost, `--replace` can restore the quorum by starting a voter that someone added by hand.
    let added_by_hand = if left < all_voters.len() { count_unstarted_voters(roster, &all_voters) } else { 0 };
    !all_voters.is_empty() && left < quorum(all_voters.len() + added_by_hand)
}

/// Counts the voters that etcd lists, but that have never started and have no pod. They raise the quorum. Skips
/// those that are already `counted`.
fn count_unstarted_voters(roster: &Roster<'_>, counted: &[&MemberFacts<'_>]) -> usize {
    roster
        .members()
        .filter(|member| member.pod.is_none() && counted.iter().all(|voter| voter.ordinal != member.ordinal))
        .filter_map(|member| member.listed)
        .filter(|listed| listed.role == Role::Voter && listed.name.is_empty())
        .count()
}
