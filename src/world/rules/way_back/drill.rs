//! A restore elsewhere that has used the same bucket, while the cluster that it seemed to replace kept running.
//!
//! Such a drill records a choice like any restore. Months later, that choice must not make anyone choose between
//! production and a copy that has nothing of its own.

use super::{JUMP, Judge, Lineage, lineage::QUIET};
use crate::{
    value::member::Id,
    world::observed::{EMPTY_REVISION, ancestry::Choice},
};

/// The clusters that this choice has given up, and that were still running well after it.
fn survivors<'a>(lineage: &'a Lineage<'_>, choice: &'a Choice) -> impl Iterator<Item = Id> + 'a {
    let was_given_up = |id: &Id| {
        let mut of_cluster = lineage.copies.iter().filter(|copy| copy.cluster_id == *id);
        *id != choice.cluster_id && of_cluster.any(|copy| choice.left.contains_key(copy.name))
    };
    let later = lineage.copies.iter().filter(|copy| copy.end.1.duration_since(choice.at) > QUIET);
    later.map(|copy| copy.cluster_id).filter(was_given_up)
}

/// Whether the restore with this choice was a drill: the cluster that it copied has outlived it.
pub fn was_drill(lineage: &Lineage<'_>, choice: &Choice) -> bool {
    let last_of =
        |id: Id| lineage.copies.iter().filter(|copy| copy.cluster_id == id).map(|copy| copy.end.1).max();
    survivors(lineage, choice).any(|id| last_of(id) > last_of(choice.cluster_id))
}

/// Whether the other clusters' choices have all that the drill has restored. If its snapshot has been pruned, they must
/// have all that those clusters ever had.
pub fn began_with_offered_data(judge: &Judge<'_>, drill: &Choice) -> bool {
    let mut others = judge.choices.iter().filter(|backup| backup.cluster_id != drill.cluster_id);
    let Some((source, point)) = drill.source.as_ref().and_then(|path| judge.locate(path)) else {
        let heads = judge.heads(|_, backup| backup.cluster_id != drill.cluster_id && backup.revision > EMPTY_REVISION);
        return heads.iter().all(|backup| judge.choices.contains(backup));
    };
    others.any(|backup| {
        judge.locate(&backup.path).is_some_and(|(index, _)| judge.lineage.agree(index, source, point.revision))
    })
}

/// The copies of the drill's cluster that need no question. `recorded` is the cluster that the stack has recorded. If that
/// is one which kept running, the drill was never this stack, and none of its writes are those of this stack's clients.
pub fn leftovers(judge: &Judge<'_>, drill: &Choice, recorded: Option<Id>) -> Vec<usize> {
    let is_elsewhere = survivors(&judge.lineage, drill).any(|id| Some(id) == recorded);
    let source = drill.source.as_ref().and_then(|path| Some(judge.locate(path)?.1));
    // A restore adds whole jumps to the revision, and each write adds one.
    let has_no_writes =
        |revision: i64| source.as_ref().is_some_and(|point| (revision - point.revision) % JUMP == 0);
    let of_drill = judge.lineage.copies.iter().enumerate().filter(|(_, copy)| copy.cluster_id == drill.cluster_id);
    of_drill.filter(|(_, copy)| is_elsewhere || has_no_writes(copy.end.0)).map(|(index, _)| index).collect()
}
