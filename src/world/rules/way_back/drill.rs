//! Was the last recorded choice only a drill, and which copies has that drill left behind?
//!
//! Here, a *drill* is not the trial restore in a pod. It is a real restore elsewhere that has used the same bucket,
//! while the cluster that it seemed to replace kept running. That cluster is a *survivor*.
//!
//! Such a drill records a choice like any restore. Months later, that choice must not make anyone choose between
//! production and a copy that has nothing of its own.
//!
//! For example, on Monday someone restores production's snapshot at revision 500 in a test cluster, which saves a
//! snapshot at revision 1,000,000,500 and is then deleted. Production saves another snapshot on Tuesday, so it has
//! outlived the test cluster. The test cluster's snapshot is exactly one jump ahead of 500, so it has no writes of
//! its own and is not offered. At 1,000,000,503 it would have three writes, and would be offered too, unless the
//! stack that asks has recorded production as its cluster.

use super::{JUMP, Judge, Lineage, lineage::QUIET};
use crate::{
    value::member::Id,
    world::observed::{EMPTY_REVISION, ancestry::Choice},
};

/// The clusters that this choice has given up, but that have a copy from well after the choice, and so kept
/// running. A cluster may be returned more than once.
fn survivors<'a>(lineage: &'a Lineage<'_>, choice: &'a Choice) -> impl Iterator<Item = Id> + 'a {
    let was_given_up = |id: &Id| {
        let mut of_cluster = lineage.copies.iter().filter(|copy| copy.cluster_id == *id);
        *id != choice.cluster_id && of_cluster.any(|copy| choice.left.contains_key(copy.name))
    };
    let later = lineage.copies.iter().filter(|copy| copy.end.time.duration_since(choice.at) > QUIET);
    later.map(|copy| copy.cluster_id).filter(was_given_up)
}

/// Whether the restore that recorded this choice was a drill: a cluster that it gave up kept running, and has a
/// later copy than any of the restored cluster.
pub fn was_drill(lineage: &Lineage<'_>, choice: &Choice) -> bool {
    let last_of =
        |id: Id| lineage.copies.iter().filter(|copy| copy.cluster_id == id).map(|copy| copy.end.time).max();
    survivors(lineage, choice).any(|id| last_of(id) > last_of(choice.cluster_id))
}

/// Whether a choice of another cluster contains all that the drill has restored. Only then can the drill's copies
/// be disregarded without losing the data that they began with.
///
/// If the drill's snapshot has been pruned or is unknown, there is nothing to compare. Every head of the other
/// clusters that has writes must then still be on offer.
pub fn began_with_offered_data(judge: &Judge<'_>, drill: &Choice) -> bool {
    let mut others = judge.choices.iter().filter(|backup| backup.cluster_id != drill.cluster_id);
    let Some((source, point)) = drill.source.as_ref().and_then(|path| judge.locate(path)) else {
        let heads = judge
            .heads(|_, backup| backup.cluster_id != drill.cluster_id && backup.revision > EMPTY_REVISION);
        return heads.iter().all(|backup| judge.choices.contains(backup));
    };
    others.any(|backup| {
        judge
            .locate(&backup.path)
            .is_some_and(|(index, _)| judge.lineage.agree(index, source, point.revision))
    })
}

/// The indices of the copies of the drill's cluster that nobody needs to be asked about: those without writes of
/// their own.
///
/// `recorded` is the cluster that the stack has recorded. If that cluster is a survivor, all copies of the drill
/// are returned: the drill was never this stack, so none of its writes came from this stack's clients.
pub fn leftovers(judge: &Judge<'_>, drill: &Choice, recorded: Option<Id>) -> Vec<usize> {
    let is_elsewhere = survivors(&judge.lineage, drill).any(|id| Some(id) == recorded);
    let source = drill.source.as_ref().and_then(|path| Some(judge.locate(path)?.1));
    // A restore adds whole jumps to the revision, and each write adds one.
    let has_no_writes =
        |revision: i64| source.as_ref().is_some_and(|point| (revision - point.revision) % JUMP == 0);
    let of_drill =
        judge.lineage.copies.iter().enumerate().filter(|(_, copy)| copy.cluster_id == drill.cluster_id);
    of_drill
        .filter(|(_, copy)| is_elsewhere || has_no_writes(copy.end.revision))
        .map(|(index, _)| index)
        .collect()
}
