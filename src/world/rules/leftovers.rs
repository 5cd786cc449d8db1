//! Detects leftover state that the planner cannot see. Such state comes from an earlier run or from a snapshot. If it
//! would block a step, the executor cleans it up during that step.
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
    let was_begun = journal.unfinished_restore().is_some();
    was_begun && !steps.iter().flat_map(|step| &step.actions).any(restores)
}

/// Whether the member runs etcd 3.5, which does not report a downgrade in progress. If all voters run 3.5, any
/// downgrade to 3.5 is complete, and we cancel it before adding a member.
///
/// A complete downgrade can still be enabled for two reasons. It was restored from a snapshot, or it was waiting for a
/// member that has since been removed. In the second case, etcd finishes the downgrade a few seconds later. But a
/// member added in those seconds cannot start, and stalls the downgrade again.
pub fn cannot_report_downgrade(status: &Status) -> bool {
    minor_of(&status.version) == "3.5"
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;
    use crate::world::observed::journal::{RestoreSource, Restored, RunRecord};

    #[test]
    fn plan_without_a_restore_abandons_only_an_unfinished_restore() {
        let mut run = RunRecord::started(Timestamp::UNIX_EPOCH);
        let is_abandoned = |run: &RunRecord| {
            abandons_restore(&Journal { run: Some(run.clone()), ..Journal::default() }, &[Step::snapshot()])
        };
        assert!(!is_abandoned(&run));
        run.resolved_intent.restore =
            Some(Restored { source: RestoreSource::Survivors, instead_of: None, old_version: None });
        assert!(is_abandoned(&run));
    }
}
