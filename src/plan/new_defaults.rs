//! When a running stack gets the defaults of a newer release: only if all members restart anyway.
//!
//! That depends on the plan, so it is made twice: first with the defaults that members have, and
//! then, if [`renewed`] says so, with the new ones. [`choose`] picks between the two.

use std::collections::BTreeSet;

use super::{
    Action, Blocked, Code, Cost, Intent, Plan, data::restore, model::facts::replicas,
    objects::settle::settle_with_new_defaults,
};
use crate::{
    desired::{Desired, NewDefault},
    world::observed::Live,
};

/// The desired state with the new defaults, if `plan` restarts every member without them.
/// `wanted` comes from the stack file, and `kept` is what `plan` was made from.
pub fn renewed(
    wanted: &Desired,
    kept: &Desired,
    plan: &Plan,
    live: &Live,
    intent: &Intent,
) -> Option<Desired> {
    if kept.waiting.is_empty() || plan.intended.end.is_some() {
        return None;
    }
    let restores = restore::pending(kept, live, &plan.intended).is_some();
    (intent.restart || restores || ends_every_pod(kept, plan, live))
        .then(|| settle_with_new_defaults(wanted, live))
}

/// Whether to use the plan with the new defaults. They wait if a member would restart once more for
/// them. They also wait if they alone would block the plan, for example because of a quota: then the
/// other plan says why.
pub fn choose(kept: &mut Plan, renewed: &Plan) -> bool {
    if !kept.is_applicable() {
        return true;
    }
    let costs = |plan: &Plan| plan.steps.iter().map(|step| step.costs.len()).sum::<usize>();
    let Some(reason) = renewed.blocked.first() else { return costs(renewed) <= costs(kept) };
    kept.warnings
        .push(format!("the new defaults would block this plan, so they are left out: {}", reason.reason));
    false
}

/// Says which defaults wait, in one line.
pub fn waiting(desired: &Desired) -> Option<String> {
    let subjects: Vec<&str> = desired.waiting.iter().map(|one| one.subject()).collect();
    (!subjects.is_empty()).then(|| {
        format!(
            "new defaults ({}) wait until all members restart, as with `apply --restart`",
            subjects.join(", ")
        )
    })
}

/// Members that always use the same folder would ignore the restored data.
pub fn needed_for_restore(desired: &Desired) -> Option<Blocked> {
    desired.waiting.contains(&NewDefault::DataFolder).then(|| {
        Blocked::because(
            Code::CannotRestore,
            "the members' pod template is from an earlier release, and cannot use restored data".to_owned(),
            "first run `apply --restart`",
        )
    })
}

/// Whether no pod with the current template is left after the plan.
fn ends_every_pod(desired: &Desired, plan: &Plan, live: &Live) -> bool {
    let mut ended = BTreeSet::new();
    for step in &plan.steps {
        ended.extend(step.costs.iter().filter_map(|cost| match cost {
            // A defragmentation can cost downtime too.
            _ if step.actions.iter().any(|action| matches!(action, Action::Defragment { .. })) => None,
            Cost::Restart { member } | Cost::Downtime { member } => Some(member),
            _ => None,
        }));
        ended.extend(step.actions.iter().filter_map(|action| match action {
            Action::ForgetMember { name } | Action::Empty { name, .. } => Some(name),
            _ => None,
        }));
    }
    let expected = 0..live.object(&desired.names.stateful_set()).map_or(0, replicas);
    let mut pods: BTreeSet<String> = expected.map(|ordinal| desired.names.member(ordinal)).collect();
    pods.extend(live.pods.found().into_iter().flatten().map(|pod| pod.name.clone()));
    let is_asleep = pods.is_empty() && desired.stack.hibernate;
    !is_asleep && pods.iter().all(|pod| ended.contains(pod))
}
