//! Rolls back a run's change to the pod template if a member cannot start with it.
//!
//! No check can foresee every edit with which a member cannot start. If that happens, the run restores the template
//! that the StatefulSet had before, recreates the pods that the new template keeps down, and undoes its other applies.
//! Members that already run with the new template keep running.
//!
//! ```text
//! promise   decides, when the plan is made, whether its run may roll back
//! undo      plans the rollback from the actions that the run has performed
//! record    keeps the record of the change on the peer Service, and gives advice based on that record
//! ```

use serde_json::Value;

use super::{Action, Draft, Step};
use crate::{
    desired::{Desired, desired, parse_applied_stack},
    value::{object::Object, version::Version},
    world::observed::{Live, ResolvedIntent, journal::RunRecord},
};

mod promise;
mod record;
mod undo;

pub use promise::is_promised_rollback;
pub(super) use promise::promise;
pub(crate) use promise::terms;
pub(super) use record::repeated_failure_warning;
pub(crate) use record::{
    advice_after_rollback, describe_failure, describe_next_step, record_at_end, record_at_start,
    repeated_failure,
};
pub(crate) use undo::{FailedRun, RollbackPlan, Undo, plan_rollback};

/// The last finished run, to which a rollback returns.
struct Previous<'a> {
    run: &'a RunRecord,
    /// The desired state of that run's stack file, adjusted to the live cluster.
    desired: Desired,
}

impl<'a> Previous<'a> {
    /// Reads the run from the journal. Returns `None` if the last run is unfinished, or its stack file is unknown.
    fn of(current: &Desired, live: &'a Live) -> Option<Self> {
        let run = live.journal.found()?.run.as_ref().filter(|run| run.resolved_intent.end.is_none())?;
        if run.finished_at.is_none() && !record::is_complete_rollback_of_earlier_release(current, live) {
            return None;
        }
        let stack = parse_applied_stack(&run.stack)?;
        Some(Previous { run, desired: super::adjust_to_live(&desired(&stack), live) })
    }
}

/// Returns the ControllerRevision from which the StatefulSet creates pods.
fn update_revision<'a>(desired: &Desired, live: &'a Live) -> Option<&'a str> {
    live.object(&desired.stateful_set.key)?.update_revision()
}

fn template(stateful_set: &Object) -> &Value {
    &stateful_set.body["spec"]["template"]
}

/// Whether the plan is more than an edit of a cluster that keeps its data.
fn is_other_operation(plan: &Draft) -> bool {
    let ResolvedIntent { adopt, restore, end, repairs, .. } = &plan.resolved_intent;
    !adopt.is_empty() || restore.is_some() || end.is_some() || !repairs.is_empty()
}

/// Returns the steps up to and including the last rolling restart, if the plan changes the pod template of a cluster
/// that keeps its data.
fn steps_of_rollout<'a>(plan: &'a Draft, desired: &Desired) -> Option<&'a [Step]> {
    if plan.changed_template_fields(desired).next().is_none() || is_other_operation(plan) {
        return None;
    }
    let last = plan.steps.iter().rposition(|step| step.rolling_restarts().next().is_some())?;
    Some(&plan.steps[..=last])
}

fn actions(steps: &[Step]) -> impl Iterator<Item = &Action> {
    steps.iter().flat_map(|step| &step.actions)
}

/// Whether the members are reached, or trust each other, differently after these steps.
fn changes_trust(steps: &[Step], desired: &Desired, previous: Option<&Previous<'_>>) -> bool {
    let settings =
        |desired: &Desired| serde_json::json!([desired.stack.tls, desired.stack.auth, desired.stack.ports]);
    actions(steps).any(|action| matches!(action, Action::ChangeAuth { .. } | Action::SetPeerUrls { .. }))
        || previous.is_some_and(|previous| settings(&previous.desired) != settings(desired))
}

fn etcd_image(stateful_set: &Object) -> Option<&str> {
    stateful_set.etcd()?["image"].as_str()
}

/// Whether the plan may start another version of etcd. A digest or a tag such as `latest` can hold any version, whatever
/// `cluster.version` says.
fn may_change_version(plan: &Draft, desired: &Desired, live: &Live) -> bool {
    let recorded = live.journal.found().and_then(|journal| journal.version.as_ref());
    let before = live.object(&desired.stateful_set.key).and_then(etcd_image);
    let after = etcd_image(&desired.stateful_set).or(before);
    let version = |image: Option<&str>| Version::of_image(image.filter(|image| !image.contains('@'))?);
    let is_same_version = before == after || version(before).is_some() && version(before) == version(after);
    !is_same_version || recorded.is_some_and(|version| *version != plan.version)
}

fn are_all_members_healthy(plan: &Draft) -> bool {
    plan.etcd.as_ref().is_some_and(|etcd| etcd.has_quorum && etcd.healthy.len() == etcd.members.len())
}
