//! Adds the later stages of an upgrade that passes through several etcd versions.
//!
//! The main plan upgrades to the first version, and `desired.later_versions` lists the rest. Each later stage has
//! exactly the actions that a fresh plan would have at that point, so the original approval still covers a resumed run.

use crate::{
    plan::{
        Action, Draft, Precondition, RestartReason, Step, WarningCode,
        actions::{Inputs, apply, with_live_membership_fields},
        compare::Comparison,
        data::snapshot::Snapshot,
        members::{
            procedures::{self, State},
            upgrade::{Upgrade, blocked_version_change},
        },
        model::context::PlanContext,
        objects::adjust::adjust_for_later_version,
    },
    value::{object::Object, version::Version},
};

/// Appends the steps for each version in `desired.later_versions`: save a snapshot unless skipped, apply the changed
/// objects, and restart every member.
///
/// The new steps are predicted from `state`, the members' state after the existing steps. Blocks the plan if
/// `state` is `None` or has an unhealthy member, or if the plan is incomplete, changes the number of voters or
/// recreates an object.
pub fn add_later_versions(
    plan: &mut Draft,
    context: PlanContext<'_>,
    state: Option<State>,
    snapshot: Snapshot,
) {
    let PlanContext { desired, observed, .. } = context;
    let Some(last) = desired.later_versions.last() else { return };
    if !plan.is_applicable() {
        return;
    }
    let keeps_members =
        plan.complete && plan.voters.before == plan.voters.after && plan.counts().recreate == 0;
    let Some(mut state) = state.filter(|state| keeps_members && state.sick.is_empty()) else {
        let reason = format!(
            "an upgrade over several minor versions to {last} needs healthy members, and cannot be combined with \
             other changes to the members"
        );
        let help = "set `cluster.version` to the running version, repair the members or apply the other changes, \
            and then upgrade";
        return plan.blocked.push(blocked_version_change(reason, help));
    };
    state.rollout.outdated = state.members.keys().copied().collect();
    let mut before = desired.clone();
    for version in &desired.later_versions {
        let wanted = adjust_for_later_version(desired, *version, &observed.live);
        let inputs =
            Inputs::of(PlanContext { desired: &wanted, ..context }, &Comparison::default(), snapshot);
        let old = before.objects();
        let upgrade = Upgrade::for_later_version(context, *version, &mut plan.warnings);
        let changed: Vec<&Object> =
            wanted.objects().into_iter().filter(|object| !old.contains(object)).collect();
        let applied = changed
            .iter()
            .map(|object| apply(&inputs, &with_live_membership_fields(&inputs, object), Vec::new()));
        let keys = Vec::from_iter(changed.iter().map(|object| object.key.to_string())).join(", ");
        let actions =
            [Action::RecordVersion { version: version.to_string() }].into_iter().chain(applied).collect();
        let mut steps = Vec::new();
        if snapshot != Snapshot::Skipped {
            steps.push(Step::snapshot());
        }
        steps.push(
            Step::new(format!("apply {keys} with etcd {version}"), actions)
                .requires([Precondition::VotersHealthy]),
        );
        match procedures::plan_remaining_moves(state.clone(), &inputs) {
            Ok(moves) => steps.extend(moves.into_iter().map(|member_move| member_move.step)),
            Err(reason) => plan.blocked.push(reason),
        }
        for action in steps.iter_mut().flat_map(|step| &mut step.actions) {
            if let Action::Restart { why, .. } = action {
                *why = RestartReason::NextVersion;
            }
        }
        upgrade.add_preparation(&mut steps, &wanted.stateful_set.key);
        plan.steps.extend(steps.into_iter().chain(upgrade.last));
        before = wanted.clone();
    }
    let image = |version: &Version| format!("{}:v{version}", desired.stack.image.repository);
    let images =
        Vec::from_iter([&desired.stack.version].into_iter().chain(&desired.later_versions).map(image))
            .join(", ");
    plan.warnings.push(WarningCode::UpgradeInStages.warning(format!(
        "etcd is upgraded to {last} one release at a time, and every member restarts for each of these \
         images: {images}. The changes above only show the first image"
    )));
}
