//! Plans the step that turns the Helm chart's `tool.require_expect` on or off.
//!
//! The requirement is kept in the journal, because a Helm rollback brings back the values from before it was set.
//! Changing it is a step like any other, so the reviewer sees the change and the digest covers it.

use crate::{
    plan::{Action, Draft, Step, WarningCode},
    world::observed::Live,
};

impl Draft {
    /// Adds a step if the journal disagrees with `require_expect`, the value in the Helm release that is being planned.
    ///
    /// The requirement is turned on in the first step and off in the last, so it also holds if the run fails halfway.
    pub(in crate::plan) fn add_expect_requirement(&mut self, require_expect: bool, live: &Live) {
        if !self.is_applicable() || self.resolved_intent.end.is_some() {
            return;
        }
        match (require_expect, live.journal.found().and_then(|journal| journal.expect_required_since)) {
            (true, Some(_)) | (false, None) => {}
            (true, None) => {
                let title = "require a reviewed plan for every Helm upgrade and rollback";
                // The journal needs its namespace.
                let first = self.steps.first().and_then(|step| step.actions.first());
                let position = usize::from(matches!(first, Some(Action::CreateNamespace { .. })));
                self.steps.insert(position, Step::new(title, vec![Action::RequireExpect]));
            }
            (false, Some(since)) => {
                let title = "stop requiring a reviewed plan for Helm upgrades and rollbacks";
                self.steps.push(Step::new(title, vec![Action::StopRequiringExpect { since }]));
                self.warnings.push(WarningCode::ReviewNoLongerRequired.warning(
                    "these values turn `tool.require_expect` off, so later Helm upgrades and rollbacks can \
                     change etcd without a review. To keep the requirement, set that value to true",
                ));
            }
        }
    }
}

#[cfg(test)]
mod tests;
