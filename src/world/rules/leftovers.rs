//! Detects state left by an earlier run or a snapshot that the planner cannot see. The executor cleans it up during
//! the step that it would otherwise block.
//!
//! For example, a restore is interrupted and then abandoned. Its pod may still mount the volume that `orders-0`
//! needs in order to start.

use crate::{
    value::{member::Status, version::minor_of},
    world::{
        observed::Journal,
        step::{Action, Step},
    },
};

/// Whether the journal records an unfinished restore that `steps` do not resume. The pod of that restore may still
/// mount the first member's volume.
pub fn abandons_restore(journal: &Journal, steps: &[Step]) -> bool {
    let restores = |action: &Action| matches!(action, Action::Restore { .. });
    let was_begun = journal.unfinished().is_some_and(|run| run.intended.restore.is_some());
    was_begun && !steps.iter().flat_map(|step| &step.actions).any(restores)
}

/// Whether the member runs etcd 3.5, which does not report a downgrade in progress. If all voters run 3.5, any
/// downgrade to 3.5 is complete, and we cancel it before adding a member.
///
/// Such a downgrade may have been restored from a snapshot, or may have been waiting for a member that has since
/// been removed. In the second case etcd finishes it a few seconds later, but a member added in the meantime cannot
/// start, which stalls the downgrade again.
pub fn hides_downgrade(status: &Status) -> bool {
    minor_of(&status.version) == "3.5"
}
