//! Decides whether a plan can promise a rollback, and for which members that promise holds.

use super::{
    are_all_members_healthy, baseline_run, changes_trust, keeps_old_template_usable, may_change_version,
    steps_of_rollout, template,
};
use crate::{
    desired::{Desired, desired},
    plan::{Draft, Plan, Rollback, Step, check::placement::has_autoscaler, settle},
    stack::parse_stored,
    world::{observed::Live, rules::starting::Patience},
};

/// The stack file of the last finished run.
pub(crate) struct Previous {
    pub text: String,
    /// The desired state, adjusted to the cluster as it was before this run.
    pub desired: Desired,
}

impl Previous {
    /// Reads the file from the journal. Returns `None` if there is none, or if the plan restarts no member.
    pub fn of(plan: &Draft, current: &Desired, live: &Live) -> Option<Self> {
        if plan.restarts().is_empty() {
            return None;
        }
        let text = baseline_run(current, live)?.stack.clone();
        let stack = parse_stored("applied", &text).ok()?.stack;
        Some(Previous { desired: settle(&desired(&stack), live), text })
    }
}

/// Returns the rollback that the plan can promise, or `None` if the previous pod template may not work any more.
pub(in crate::plan) fn promise(plan: &Draft, desired: &Desired, live: &Live) -> Option<Rollback> {
    let steps = steps_of_rollout(plan, desired)?;
    let previous = &Previous::of(plan, desired, live)?.desired;
    let is_possible = plan.is_applicable()
        && are_all_members_healthy(plan)
        && !desired.names.data_in_pods
        && desired.onward.is_empty()
        && template(previous) != template(desired)
        && steps.iter().flat_map(|step| &step.actions).all(keeps_old_template_usable)
        && !changes_trust(steps, desired, Some(previous));
    // A single member migrates its data as soon as a new minor version starts, and that could happen just before its
    // pod is deleted. The members of a larger cluster wait for each other.
    let may_migrate = plan.voters.before == 1 && previous.stack.version.minor != desired.stack.version.minor;
    if !is_possible || may_migrate {
        return None;
    }
    Some(if may_change_version(previous, desired) { Rollback::UnlessNewVersionRan } else { Rollback::Always })
}

/// Returns when the run should give up on a member and roll back, or `None` if the plan promises no rollback.
pub(crate) fn patience(plan: &Plan, desired: &Desired, live: &Live) -> Option<Patience> {
    let changes_version = plan.rollback? == Rollback::UnlessNewVersionRan;
    let restarted = steps_of_rollout(plan, desired)?.iter().flat_map(Step::rolling_restarts);
    Some(Patience {
        // Once the first member is back, the new version has opened its data.
        ordinals: if changes_version { restarted.take(1).collect() } else { restarted.collect() },
        changes_version,
        has_autoscaler: has_autoscaler(desired, live),
    })
}
