//! Works out whether an interrupted run has left the cluster unavailable, so that we can tell the user.
//!
//! For example, a restore has the steps "snapshot", "stop the members", "start" and "record". An interruption
//! during the snapshot causes no outage. While the members are being stopped, an outage is possible. From then
//! until "start" finishes, it is certain.

use crate::world::step::{Action, Cost, Step, Wait};

/// How sure we are, from the plan's steps alone, that the cluster is unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// A restore has stopped the members, and none has started again.
    Certain,
    /// The cluster may be unavailable. Query the members to find out.
    Possible,
}

/// Whether a plan restores data over an existing cluster.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ExistingData {
    Replaced,
    Kept,
}

/// Infers an outage from the point at which a run stopped. Returns `None` if there is no outage, or if the outage is
/// the plan's goal.
///
/// The first `done` steps have finished. `acted` counts the finished actions of the next step, and is `None` if no
/// action of that step has started.
pub fn infer_outage(steps: &[Step], done: usize, acted: Option<usize>, data: ExistingData) -> Option<Outage> {
    let replaces = data == ExistingData::Replaced;
    let stops = |step: &Step| step.actions.iter().any(|action| matches!(action, Action::StopMembers { .. }));
    let starts = |step: &Step| {
        step.after.iter().any(|wait| {
            matches!(wait, Wait::Back { .. }) || replaces && matches!(wait, Wait::Bootstrapped { .. })
        })
    };
    let is_start_pending = steps.iter().position(starts).is_some_and(|start| done <= start);
    match steps.iter().position(stops) {
        // Outside a restore, stopping all members is the goal of the plan, as in a hibernation.
        Some(_) if !replaces => None,
        Some(stop) if done < stop || done == stop && acted.is_none() => None,
        Some(stop) if done == stop && acted == Some(0) => Some(Outage::Possible),
        _ if is_start_pending => Some(if replaces { Outage::Certain } else { Outage::Possible }),
        _ => {
            let has_downtime =
                steps.get(done)?.costs.iter().any(|cost| matches!(cost, Cost::Downtime { .. }));
            (has_downtime && acted.is_some()).then_some(Outage::Possible)
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{
        value::object::{Kind, Object, ObjectKey},
        world::step::Expects,
    };

    #[test]
    fn restore_outage_starts_when_members_stop_and_ends_when_one_is_back() {
        let object = Object { key: ObjectKey::new(Kind::StatefulSet, "shop", "orders"), body: json!({}) };
        let stop = Step::new(
            "stop",
            vec![Action::StopMembers { object, expects: Expects::Absent, take: Vec::new() }],
        );
        let start = Step { after: vec![Wait::Back { ordinals: vec![0] }], ..Step::new("start", Vec::new()) };
        let steps = [Step::snapshot(), stop, start, Step::new("record", Vec::new())];
        let interruptions = [(0, Some(0)), (1, None), (1, Some(0)), (1, Some(1)), (2, None), (3, None)];
        let possible = Some(Outage::Possible);
        let certain = Some(Outage::Certain);
        assert_eq!(
            interruptions.map(|(done, acted)| infer_outage(&steps, done, acted, ExistingData::Replaced)),
            [None, None, possible, certain, certain, None]
        );
        assert_eq!(infer_outage(&steps[2..], 0, None, ExistingData::Replaced), certain, "resumed");
        assert_eq!(infer_outage(&steps[2..], 0, None, ExistingData::Kept), possible, "abandoned");
        assert_eq!(infer_outage(&steps[..2], 1, Some(1), ExistingData::Kept), None, "hibernating");
    }
}
