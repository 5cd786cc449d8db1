//! What a plan may do while pods have data that is not their members'.

use crate::{
    plan::{Blocked, Code, Plan},
    world::{
        observed::{Mixup, journal::Restored},
        roster::Roster,
    },
};

/// Blocks a plan unless it deals with each such pod. A restart would let it serve again.
pub fn check(plan: &mut Plan, roster: &Roster<'_>) {
    let (intended, mut reasons) = (&plan.intended, Vec::new());
    for known in roster.members() {
        let Some(what) = known.describe_mixup().map(|what| format!("{} {what}", known.name)) else {
            continue;
        };
        let restores =
            intended.restore.as_ref().is_some_and(|it| !it.is_recovery() || known.stopped_for().is_some());
        // No restart lets that one serve, and the plan may be what brings the others back.
        let is_harmless = known.mixup() == Some(&Mixup::Unseen) && plan.blocked.is_empty();
        if !is_harmless && !restores && intended.end.is_none() && !intended.replace.contains_key(&known.name)
        {
            reasons.push(Blocked::because(
                Code::OtherCluster,
                what,
                "`etcdctl-stack status FILE` says what to do",
            ));
        } else if known.claim.is_some_and(|claim| plan.needs().data_loss.contains(&claim.name)) {
            plan.warnings
                .push(format!("{what}. This plan deletes that PVC, and saves no snapshot of what is on it"));
        } else if intended.restore.as_ref().is_some_and(Restored::is_recovery)
            && known.mixup() == Some(&Mixup::Unseen)
        {
            plan.warnings.push(format!(
                "{what}. A recovery does not read another member's data there, which may be newer"
            ));
        }
    }
    // The other reasons would take these members for dead ones.
    if !reasons.is_empty() {
        plan.blocked = reasons;
    }
}
