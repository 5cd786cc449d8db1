//! Keeps a resumed run from relying on a snapshot that is not known to exist.
//!
//! For example, an upgrade saves a snapshot to a bucket that only pods can read, and is interrupted. The next plan lists
//! the snapshot as not checked, which makes `apply` look for it through a pod. Unless the pod finds the snapshot, `apply`
//! plans again without it, and so saves another.

use crate::{
    desired::Desired,
    plan::{
        Check, CheckKind, Draft, Intent, approval::same_action::resumed_run, model::facts::is_scaled_to_zero,
    },
    stack::Cloud,
    world::observed::Live,
};

/// Adds an unchecked `snapshot` check to a plan that relies on a snapshot in a store that could not be read.
///
/// Adds nothing once the members have stopped, because no other snapshot could be saved. `destroy` has its own check.
pub fn require_confirmation(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some(why) = live.why_snapshot_is_unconfirmed().filter(|_| live.has_snapshot) else { return };
    let Some(saved) = resumed_run(plan, live).and_then(|run| run.snapshot.as_ref()) else { return };
    // Each later stage of an upgrade saves a snapshot of its own, which does not cover the current stage.
    let saves_another =
        plan.steps.iter().filter(|step| step.saves_snapshot()).count() > desired.later_versions.len();
    let needs_snapshot =
        !plan.steps.is_empty() && !intent.skip_snapshot && intent.end.is_none() && intent.scope.is_none();
    let has_check = plan.checks.iter().any(|check| check.kind == CheckKind::Snapshot);
    if needs_snapshot
        && !saves_another
        && !has_check
        && !is_scaled_to_zero(desired, live)
        && Cloud::of(&saved.path).is_some()
    {
        plan.checks.push(Check::unconfirmed_snapshot(&saved.path, why));
    }
}
