//! Does a run that has ended early leave the cluster down? If so, the run has to tell the user.
//!
//! For example, a restore has the steps "snapshot", "stop the members", "start" and "record". If the run ends
//! during the snapshot, there is no outage. If it ends while the members are being stopped, an outage is possible.
//! From then until "start" is done, the outage is certain.

use crate::world::step::{Action, Cost, Step, Wait};

/// What the steps of the plan say about an outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outage {
    /// A restore has stopped the members, and none has started again.
    Certain,
    /// The steps do not say, so the members have to be asked.
    Possible,
}

/// Judges by where the run has ended. `None` means that the run has caused no outage, or one that was wanted.
///
/// The first `done` steps are done. `acted` is how many actions of the next step are done, and `None` if its
/// actions have not begun. `replaces` says whether the plan restores other data into a cluster that existed.
pub fn outage(steps: &[Step], done: usize, acted: Option<usize>, replaces: bool) -> Option<Outage> {
    let stops = |step: &Step| step.actions.iter().any(|action| matches!(action, Action::StopMembers { .. }));
    let starts = |step: &Step| {
        step.after
            .iter()
            .any(|wait| matches!(wait, Wait::Back { .. }) || replaces && matches!(wait, Wait::Founded { .. }))
    };
    let is_to_start = steps.iter().position(starts).is_some_and(|start| done <= start);
    match steps.iter().position(stops) {
        // Any other plan that stops all members, such as a hibernation, wants them stopped.
        Some(_) if !replaces => None,
        Some(stop) if done < stop || done == stop && acted.is_none() => None,
        Some(stop) if done == stop && acted == Some(0) => Some(Outage::Possible),
        _ if is_to_start => Some(if replaces { Outage::Certain } else { Outage::Possible }),
        _ => {
            let pauses = steps.get(done)?.costs.iter().any(|cost| matches!(cost, Cost::Downtime { .. }));
            (pauses && acted.is_some()).then_some(Outage::Possible)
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
    fn a_restore_is_down_from_the_stop_until_a_member_is_back() {
        let object = Object { key: ObjectKey::new(Kind::StatefulSet, "shop", "orders"), body: json!({}) };
        let stop = Step::new(
            "stop",
            vec![Action::StopMembers { object, expects: Expects::Absent, take: Vec::new() }],
        );
        let start = Step { after: vec![Wait::Back { ordinals: vec![0] }], ..Step::new("start", Vec::new()) };
        let steps = [Step::snapshot(), stop, start, Step::new("record", Vec::new())];
        let places = [(0, Some(0)), (1, None), (1, Some(0)), (1, Some(1)), (2, None), (3, None)];
        let (possible, certain) = (Some(Outage::Possible), Some(Outage::Certain));
        assert_eq!(
            places.map(|(done, acted)| outage(&steps, done, acted, true)),
            [None, None, possible, certain, certain, None]
        );
        assert_eq!(outage(&steps[2..], 0, None, true), certain, "resumed");
        assert_eq!(outage(&steps[2..], 0, None, false), possible, "abandoned");
        assert_eq!(outage(&steps[..2], 1, Some(1), false), None, "hibernating");
    }
}
