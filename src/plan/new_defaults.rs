//! Gives a running stack the defaults of a newer release, but only when all members restart anyway.
//!
//! Only the plan shows whether all members restart, so we first plan with the members' current defaults. If [`renewed`]
//! then returns a desired state, we plan again with the new defaults, and [`choose`] picks one of the two plans.

use std::collections::BTreeSet;

use super::{
    Action, Blocked, Code, Cost, Draft, Intent, Warning, WarningCode,
    data::restore,
    model::facts::replicas,
    objects::{adjust::adjust_with_new_defaults, holds::without_ended_holds},
};
use crate::{
    desired::{DISK, Desired, NewDefault},
    plan::Command,
    value::message::message,
    world::observed::Live,
};

/// Returns the desired state with the new defaults, if `plan` already restarts every member. `wanted` comes from the
/// stack file, and `kept` is the desired state with the old defaults. `plan` was made from `kept`.
pub fn renewed(
    wanted: &Desired,
    kept: &Desired,
    plan: &Draft,
    live: &Live,
    intent: &Intent,
) -> Option<Desired> {
    if kept.waiting.is_empty() || plan.resolved_intent.end.is_some() {
        return None;
    }
    let restores = restore::pending(kept, live, &plan.resolved_intent).is_some();
    (intent.restart || restores || deletes_every_pod(kept, plan, live))
        .then(|| without_ended_holds(adjust_with_new_defaults(wanted, live), intent))
}

/// Which defaults a plan uses.
pub enum Choice {
    /// The new defaults.
    Renew,
    /// The members' current defaults. There is a warning if the new defaults would block the plan.
    Keep(Option<Warning>),
}

/// Chooses the new defaults, unless they would cost an extra restart, or they alone would block the plan, for example
/// by exceeding a quota.
pub fn choose(kept: &Draft, renewed: &Draft) -> Choice {
    if !kept.is_applicable() {
        return Choice::Renew;
    }
    let costs = |plan: &Draft| plan.steps.iter().map(|step| step.costs.len()).sum::<usize>();
    let Some(reason) = renewed.blocked.first() else {
        return if costs(renewed) <= costs(kept) { Choice::Renew } else { Choice::Keep(None) };
    };
    let help = reason.help.as_ref().map(|help| message!(". To get them, {help}", help = help.message()));
    Choice::Keep(Some(WarningCode::NewDefaultsLeftOut.warning(message!(
        "the new defaults would block this plan, so they are left out: {reason}{help}",
        reason = reason.reason,
        help = help.unwrap_or_default(),
    ))))
}

/// Returns a one-line warning that lists the postponed defaults, if there are any.
pub fn waiting(desired: &Desired) -> Option<Warning> {
    let subjects: Vec<&str> = desired.waiting.iter().map(|new_default| new_default.subject()).collect();
    (!subjects.is_empty()).then(|| {
        WarningCode::NewDefaultsPostponed.warning(message!(
            "new defaults ({subjects}) are postponed until all members restart. To apply them now, run \
             {restart}",
            subjects = subjects.join(", "),
            restart = Command::restart(),
        ))
    })
}

/// Removes the warning about postponed defaults from a blocked plan, because its command would be blocked too.
pub(super) fn omit_waiting_if_blocked(plan: &mut Draft) {
    if !plan.blocked.is_empty() {
        plan.warnings.retain(|warning| warning.code != WarningCode::NewDefaultsPostponed);
    }
}

/// Returns warnings about the members' current settings that could lose all data, each with its fix.
///
/// Members with PVCs keep their data when they run out of disk or memory. Members that store their data in their pods
/// lose it. Raising a limit requires new pods, and new pods can only copy the data while there is a quorum.
pub(crate) fn data_loss_warnings(desired: &Desired) -> Vec<Warning> {
    let stack = &desired.stack;
    let size = stack.storage.size;
    let restart = message!("{restart}, which replaces one member at a time", restart = Command::restart());
    let cause = |new_default: &NewDefault| match new_default {
        NewDefault::NodeDisk => {
            Some(format!("the kubelet evicts all members once their write-ahead logs outgrow {size}"))
        }
        NewDefault::LogSize if stack.storage.is_in_memory() && stack.can_wal_fill_disk() => {
            Some(format!("all members stop once their write-ahead logs have filled {size}"))
        }
        NewDefault::Memory | NewDefault::TinyValues
            if desired.names.data_in_pods && stack.has_less_than_default_memory() =>
        {
            Some("a large number of small keys can get all members OOM-killed".to_owned())
        }
        _ => None,
    };
    let causes: Vec<String> = desired.waiting.iter().filter_map(cause).collect();
    let defaults_warning = (!causes.is_empty()).then(|| {
        WarningCode::OldDefaultsRiskData.warning(message!(
            "all data can be lost, because the members still use the defaults of an earlier release: \
             {causes}. Run {restart}",
            causes = causes.join(", and "),
            restart,
        ))
    });
    let disk_limit_warning = stack.disk_limit_if_too_low().map(|limit| {
        WarningCode::DiskLimitTooLow.warning(message!(
            "all data can be lost, because the kubelet evicts all members once they use {limit} of disk: \
             remove `resources.limits.{DISK}`, and run {restart}",
            limit,
            DISK,
            restart,
        ))
    });
    defaults_warning.into_iter().chain(disk_limit_warning).collect()
}

/// Returns true if the warning depends only on the pod template, so that further reads cannot change it.
pub(crate) fn is_template_warning(warning: &Warning) -> bool {
    matches!(
        warning.code,
        WarningCode::NewDefaultsPostponed
            | WarningCode::OldDefaultsRiskData
            | WarningCode::DiskLimitTooLow
            | WarningCode::OpenPeerPort
    )
}

/// Blocks a restore if the pod template has a fixed data directory. Such members would ignore the restored data.
pub fn needed_for_restore(desired: &Desired) -> Option<Blocked> {
    desired.waiting.contains(&NewDefault::DataDir).then(|| {
        Blocked::because(
            Code::CannotRestore,
            "the members' pod template is from an earlier release, and cannot use restored data",
            message!("first run {restart}", restart = Command::restart()),
        )
    })
}

/// Returns true if the plan deletes every pod that runs the current template.
fn deletes_every_pod(desired: &Desired, plan: &Draft, live: &Live) -> bool {
    let mut deleted = BTreeSet::new();
    for step in &plan.steps {
        deleted.extend(step.costs.iter().filter_map(|cost| match cost {
            // Defragmentation can cause downtime, but it keeps the pod.
            _ if step.actions.iter().any(|action| matches!(action, Action::Defragment { .. })) => None,
            Cost::Restart { member } | Cost::Downtime { member } => Some(member),
            _ => None,
        }));
        deleted.extend(step.actions.iter().filter_map(|action| match action {
            Action::ForgetMember { name } | Action::Empty { name, .. } => Some(name),
            _ => None,
        }));
    }
    let expected = 0..live.object(&desired.names.stateful_set()).map_or(0, replicas);
    let mut pods: BTreeSet<String> = expected.map(|ordinal| desired.names.member(ordinal)).collect();
    pods.extend(live.pods.found().into_iter().flatten().map(|pod| pod.name.clone()));
    let is_hibernating = pods.is_empty() && desired.stack.hibernate;
    !is_hibernating && pods.iter().all(|pod| deleted.contains(pod))
}
