//! Detects whether the last recorded restore was only a rehearsal, and finds the backups that it left behind.
//!
//! A *rehearsal* is a real restore into another cluster that uses the same bucket, while the original cluster keeps
//! running. It records a `Choice` like any restore. That record must not force the user, months later, to choose
//! between production and a test cluster that has no writes of its own.
//!
//! For example, on Monday someone restores production's snapshot at revision 500 into a test cluster, which saves a
//! snapshot at revision 1,000,000,500 and is then deleted. Production saves another snapshot on Tuesday, so it has
//! outlived the test cluster. The test cluster's snapshot is exactly one `JUMP` ahead of 500, so it has no writes
//! of its own and is not offered. At 1,000,000,503 it would have three writes and would be offered too, unless the
//! stack's journal records production's cluster ID.

use super::{BackupAssessment, JUMP, Lineage, lineage::TIMELINE_GRACE_PERIOD};
use crate::{
    value::member::Id,
    world::observed::{EMPTY_REVISION, ancestry::Choice},
};

/// Returns the clusters that kept running after `choice` abandoned them. The evidence is a backup saved well after the
/// choice. The result can contain duplicates.
fn clusters_that_kept_running<'a>(
    lineage: &'a Lineage<'_>,
    choice: &'a Choice,
) -> impl Iterator<Item = Id> + 'a {
    let was_abandoned = |id: &Id| {
        let mut of_cluster = lineage.copies.iter().filter(|copy| copy.cluster_id == *id);
        *id != choice.cluster_id && of_cluster.any(|copy| choice.left.contains_key(copy.name))
    };
    let later =
        lineage.copies.iter().filter(|copy| copy.end.time.duration_since(choice.at) > TIMELINE_GRACE_PERIOD);
    later.map(|copy| copy.cluster_id).filter(was_abandoned)
}

/// Whether the restore that recorded `choice` was a rehearsal: an abandoned cluster kept running, and was backed up
/// more recently than the restored cluster.
pub fn was_rehearsal(lineage: &Lineage<'_>, choice: &Choice) -> bool {
    let last_backup_time =
        |id: Id| lineage.copies.iter().filter(|copy| copy.cluster_id == id).map(|copy| copy.end.time).max();
    clusters_that_kept_running(lineage, choice)
        .any(|id| last_backup_time(id) > last_backup_time(choice.cluster_id))
}

/// Whether a candidate from another cluster contains all the data that the rehearsal restored. Only then is it safe
/// to ignore the rehearsal's backups.
///
/// If the restored snapshot is pruned or unknown, we cannot compare it with the candidates. We then check every
/// non-empty history outside the rehearsal's cluster: its latest backup must still be a candidate.
pub fn restored_data_is_still_offered(assessment: &BackupAssessment<'_>, rehearsal: &Choice) -> bool {
    let mut others = assessment.choices.iter().filter(|backup| backup.cluster_id != rehearsal.cluster_id);
    let Some((source, point)) = rehearsal.source.as_ref().and_then(|path| assessment.locate(path)) else {
        let heads = assessment
            .heads(|_, backup| backup.cluster_id != rehearsal.cluster_id && backup.revision > EMPTY_REVISION);
        return heads.iter().all(|backup| assessment.choices.contains(backup));
    };
    others.any(|backup| {
        assessment
            .locate(&backup.path)
            .is_some_and(|(index, _)| assessment.lineage.have_same_data_at(index, source, point.revision))
    })
}

/// Returns the indices of the rehearsal's backups that can be ignored, because they have no writes of their own.
///
/// `recorded` is the cluster ID in the stack's journal. If that cluster kept running through the rehearsal, all of
/// the rehearsal's backups are returned, because none of their writes came from this stack's clients.
pub fn ignorable_backups(
    assessment: &BackupAssessment<'_>,
    rehearsal: &Choice,
    recorded: Option<Id>,
) -> Vec<usize> {
    let ran_in_another_stack =
        clusters_that_kept_running(&assessment.lineage, rehearsal).any(|id| Some(id) == recorded);
    let source = rehearsal.source.as_ref().and_then(|path| Some(assessment.locate(path)?.1));
    // A restore adds a multiple of `JUMP` to the revision, and each write adds one.
    let has_no_writes =
        |revision: i64| source.as_ref().is_some_and(|point| (revision - point.revision) % JUMP == 0);
    let rehearsal_copies = assessment
        .lineage
        .copies
        .iter()
        .enumerate()
        .filter(|(_, copy)| copy.cluster_id == rehearsal.cluster_id);
    rehearsal_copies
        .filter(|(_, copy)| ran_in_another_stack || has_no_writes(copy.end.revision))
        .map(|(index, _)| index)
        .collect()
}
