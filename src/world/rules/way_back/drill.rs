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
        let mut own = lineage.copies.iter().filter(|one| one.cluster_id == *id);
        *id != choice.cluster_id && own.any(|one| choice.left.contains_key(one.name))
    };
    let later = lineage.copies.iter().filter(|one| one.end.1.duration_since(choice.at) > QUIET);
    later.map(|one| one.cluster_id).filter(was_given_up)
}

/// Whether the restore with this choice was a drill: the cluster that it copied has outlived it.
pub fn was_one(lineage: &Lineage<'_>, choice: &Choice) -> bool {
    let last_of =
        |id: Id| lineage.copies.iter().filter(|one| one.cluster_id == id).map(|one| one.end.1).max();
    survivors(lineage, choice).any(|id| last_of(id) > last_of(choice.cluster_id))
}

/// Whether the other clusters' choices have all that the drill has restored. If its snapshot has been pruned, they must
/// have all that those clusters ever had.
pub fn began_with_offered_data(judge: &Judge<'_>, drill: &Choice) -> bool {
    let mut others = judge.choices.iter().filter(|one| one.cluster_id != drill.cluster_id);
    let Some((source, point)) = drill.source.as_ref().and_then(|path| judge.locate(path)) else {
        let all = judge.heads(|_, one| one.cluster_id != drill.cluster_id && one.revision > EMPTY_REVISION);
        return all.iter().all(|one| judge.choices.contains(one));
    };
    others.any(|one| {
        judge.locate(&one.path).is_some_and(|(one, _)| judge.lineage.agree(one, source, point.revision))
    })
}

/// The copies of the drill's cluster that need no question. `own` is the cluster that the stack has recorded. If that
/// is one which kept running, the drill was never this stack, and none of its writes are those of this stack's clients.
pub fn leftovers(judge: &Judge<'_>, drill: &Choice, own: Option<Id>) -> Vec<usize> {
    let is_elsewhere = survivors(&judge.lineage, drill).any(|id| Some(id) == own);
    let source = drill.source.as_ref().and_then(|path| Some(judge.locate(path)?.1));
    // A restore adds whole jumps to the revision, and each write adds one.
    let has_no_writes =
        |revision: i64| source.as_ref().is_some_and(|it| (revision - it.revision) % JUMP == 0);
    let all = judge.lineage.copies.iter().enumerate().filter(|(_, one)| one.cluster_id == drill.cluster_id);
    all.filter(|(_, one)| is_elsewhere || has_no_writes(one.end.0)).map(|(index, _)| index).collect()
}
