//! Has an earlier run or a snapshot left something behind that no plan can see? A run clears such a leftover away
//! as part of the step that it would hinder.
//!
//! For example, a restore is interrupted and then abandoned. Its pod may still hold the volume of `orders-0`, which
//! that member needs in order to start.

use crate::{
    value::{member::Status, version::minor_of},
    world::{
        observed::Journal,
        step::{Action, Step},
    },
};

/// Whether these steps give up an unfinished restore: the journal records one, and no step restores. The pod of
/// that restore may still hold the first member's volume.
pub fn abandons_restore(journal: &Journal, steps: &[Step]) -> bool {
    let restores = |action: &Action| matches!(action, Action::Restore { .. });
    let was_begun = journal.unfinished().is_some_and(|run| run.intended.restore.is_some());
    was_begun && !steps.iter().flat_map(|step| &step.actions).any(restores)
}

/// Whether this member would not report a downgrade, because it runs etcd 3.5. If that holds for all voters, a
/// downgrade to 3.5 has nothing left to do, and is cancelled before a member is added.
///
/// Such a downgrade may have come with a snapshot, or have waited only for a member that has since been removed. In
/// the second case etcd ends it a few seconds later, but a member added before then cannot start, which stalls the
/// downgrade again.
pub fn hides_downgrade(status: &Status) -> bool {
    minor_of(&status.version) == "3.5"
}
