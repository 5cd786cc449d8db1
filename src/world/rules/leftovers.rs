//! What an earlier run or a snapshot can leave behind that no plan can see. A run clears it away
//! as part of the step that it would hinder.

use crate::{
    value::{member::Status, version::minor_of},
    world::{
        observed::Journal,
        step::{Action, Step},
    },
};

/// Whether the pod of a restore that these steps give up may still hold the first member's volume.
pub fn abandons_restore(journal: &Journal, steps: &[Step]) -> bool {
    let restores = |action: &Action| matches!(action, Action::Restore { .. });
    let was_begun = journal.unfinished().is_some_and(|run| run.intended.restore.is_some());
    was_begun && !steps.iter().flat_map(|step| &step.actions).any(restores)
}

/// Whether this member would not report a downgrade. If that holds for all voters, a downgrade to
/// 3.5 has nothing left to do, and is cancelled before a member is added.
///
/// It may have come with a snapshot, or have waited only for a member that has since been removed.
/// In the second case etcd ends it a few seconds later, but a member added before then cannot
/// start, which stalls the downgrade again.
pub fn hides_downgrade(status: &Status) -> bool {
    minor_of(&status.version) == "3.5"
}
