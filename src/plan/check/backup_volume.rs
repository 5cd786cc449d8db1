//! Checks that the pods that save snapshots can mount `backup.claim`.
//!
//! Those pods follow `[placement]`, like the members. For example, a stack moves to another node pool, but its backup
//! PVC is a local disk in the old pool. Every backup would then stay Pending. The plan only warns, so that a broken
//! backup never stands in the way of a repair.

use std::collections::BTreeSet;

use super::placement::rejection_reason;
use crate::{
    desired::Desired,
    plan::{Check, CheckKind, CheckOutcome, Draft, Intent, Step, WarningCode, model::blocked::NOBODY_ASKED},
    world::{
        observed::{Fetched, Live, Node, Volume},
        rules::placement::selects_node,
    },
};

/// Returns true if the plan gets this check, and therefore needs the PVC's volume. Plans without steps and the guard's
/// repairs do not. A `destroy` or `release` only does if it saves a snapshot.
pub fn applies_to(plan: &Draft, desired: &Desired, intent: &Intent) -> bool {
    let uses_pvc = intent.end.is_none() || plan.steps.iter().any(Step::saves_snapshot);
    desired.stack.backup_pvc_name().is_some() && !plan.steps.is_empty() && intent.scope.is_none() && uses_pvc
}

/// Warns if no node that accepts the stack's pods can mount the backup PVC. If that is unknown, adds a check that says
/// why.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live, intent: &Intent) {
    let Some(pvc) = desired.stack.backup_pvc_name() else { return };
    if !applies_to(plan, desired, intent) {
        return;
    }
    let mounting = match &live.backup_volume {
        Fetched::Found(volume) => mounting(desired, live, volume),
        // An unbound PVC gets its volume where its first pod runs. `data::backup_pvc` reports a missing PVC.
        Fetched::Absent => Mounting::Possible,
        Fetched::Failed(reason) => Mounting::Unknown(reason.clone()),
        Fetched::NotRead => Mounting::Unknown(NOBODY_ASKED.to_owned()),
    };
    match mounting {
        Mounting::Possible => {}
        Mounting::Unknown(why) => {
            plan.checks.push(Check::new(CheckKind::BackupPvc, CheckOutcome::Unchecked, why))
        }
        Mounting::Impossible(why) => {
            plan.checks.push(Check::new(
                CheckKind::BackupPvc,
                CheckOutcome::Fail,
                format!("no node can mount PVC {pvc}"),
            ));
            plan.warnings.push(WarningCode::BackupPvcUnmountable.warning(format!(
                "no backup can be saved to PVC `{pvc}` or restored from it, because {why}. Let \
                 `[placement]` allow a node that can mount the PVC, or set `backup.claim` to a PVC that \
                 the stack's nodes can mount"
            )));
        }
    }
}

/// Whether one of the stack's pods could mount a volume. The strings give the reason.
enum Mounting {
    Possible,
    Impossible(String),
    Unknown(String),
}

fn mounting(desired: &Desired, live: &Live, volume: &Volume) -> Mounting {
    if volume.nodes.is_null() {
        return Mounting::Possible;
    }
    let nodes = match live.nodes.known() {
        Ok(nodes) => nodes.map_or_default(Vec::as_slice),
        Err(reason) => return Mounting::Unknown(reason.to_owned()),
    };
    let reaching: Vec<&Node> = nodes.iter().filter(|node| selects_node(&volume.nodes, node)).collect();
    let reasons: Option<BTreeSet<&str>> =
        reaching.iter().map(|node| rejection_reason(desired, node)).collect();
    let Some(reasons) = reasons else { return Mounting::Possible };
    if desired.stack.placement.autoscaler && volume.is_mountable_on_new_nodes() {
        return Mounting::Unknown("the autoscaler has to add a node that can mount the PVC".to_owned());
    }
    let reasons = Vec::from_iter(reasons).join(", or ");
    Mounting::Impossible(match reaching.as_slice() {
        [] => "no existing node can reach its volume".to_owned(),
        [node] => format!("its volume is on {}, which is {reasons}", node.name),
        several => format!("the {} nodes that can reach its volume are {reasons}", several.len()),
    })
}

#[cfg(test)]
mod tests;
