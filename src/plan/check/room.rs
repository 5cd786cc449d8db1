//! Checks that a replaced or restarted member will have a node to run on.
//!
//! An autoscaler only adds a node for a pod that is already waiting, so with `placement.autoscaler` a missing node is
//! only a warning. The plan is still blocked if a new node could not reach the member's volume.

use super::{
    Checked, passed,
    placement::{self, Constraints, OldVolume},
    skipped_node_check, unchecked,
};
use crate::{
    plan::{
        Blocked, Check, CheckKind, CheckOutcome, Code, Warning, WarningCode,
        model::{command::describe_replacing, context::PlanContext},
    },
    value::message::{Message, message},
    world::{observed::Observed, roster::MemberFacts},
};

const AUTOSCALER_HELP: &str = "If an autoscaler adds nodes, set `autoscaler = true` under `[placement]`";

const NOT_RECORDED: &str = "the recording has no node labels or taints";

const RELAX_FIRST_HELP: &str = "the running pods keep their anti-affinity until they restart. First apply only the \
    change that relaxes it, and then move the members";

/// Reports if no PersistentVolume could take the new PVC of one of the `replaced` members, whatever node it gets.
pub fn check_any_volume_is_free(context: PlanContext<'_>, replaced: &[usize]) -> Option<Checked> {
    let PlanContext { desired, observed: Observed { live, .. }, .. } = context;
    let ordinal = replaced.iter().find(|ordinal| placement::lacks_free_volume(desired, live, **ordinal))?;
    let storage = &desired.stack.storage;
    let class = match storage.class.as_deref() {
        None => "of the default StorageClass".to_owned(),
        Some("") => "without a StorageClass".to_owned(),
        Some(name) => format!("of StorageClass `{name}`"),
    };
    let reason = format!(
        "no free PersistentVolume {class} suits the new PVC of {}, and no provisioner creates one",
        desired.names.member(*ordinal)
    );
    let help = format!(
        "create a PersistentVolume of at least {} for each member that is replaced, or set `storage.class` to \
         another class",
        storage.size
    );
    let check = Check::new(CheckKind::Volumes, CheckOutcome::Fail, "no suitable free volume");
    Some((check, Some(Blocked::because(Code::NoNode, reason, help))))
}

/// Checks that a node can run a member's replacement, because removing the member cannot be undone. Adds that node
/// to `promised`, so that a later replacement cannot count on it too.
pub fn check_node_for_replacement<'a>(
    context: PlanContext<'a>,
    ordinal: usize,
    replicas: usize,
    promised: &mut placement::Promised<'a>,
    constraints: Constraints,
    warnings: &mut Vec<Warning>,
) -> Checked {
    let PlanContext { desired, observed: Observed { live, .. }, .. } = context;
    let member = desired.names.member(ordinal);
    if live.nodes.found().is_none() || live.pods.found().is_none() {
        return (skipped_node_check(context), None);
    }
    let [with_free_volume, with_any_volume] = [OldVolume::Occupied, OldVolume::Reusable].map(|old_volume| {
        placement::find_node_after_replacements(desired, live, ordinal, replicas, old_volume, promised)
    });
    if let Ok(node) = with_free_volume.as_ref().or(with_any_volume.as_ref()) {
        promised.insert(ordinal, node);
    }
    let reasons = match with_free_volume {
        Ok(node) if node.traits.is_none() => {
            return unchecked(CheckKind::Nodes, NOT_RECORDED);
        }
        Ok(node) => {
            let detail = format!("{} could run {member}, if it has enough CPU and memory", node.name);
            return passed(CheckKind::Nodes, detail);
        }
        Err(reasons) => reasons,
    };
    if with_any_volume.is_ok() {
        let detail = format!(
            "the only free volume for {member} is the volume it uses now, so the data on that volume has \
             to be deleted first"
        );
        return unchecked(CheckKind::Nodes, detail);
    }
    let help = if reasons.contains_key(placement::REPELLED) {
        RELAX_FIRST_HELP
    } else {
        let remedies = if desired.stack.members >= 5 {
            "add a node, relax `[placement]`, or lower `members` by 2"
        } else {
            "add a node, or relax `[placement]`"
        };
        &format!(
            "a node must be available for the new member before the old member is removed, because the \
             removal cannot be undone. First bring a node back, {remedies}"
        )
    };
    let new_node =
        if placement::new_node_has_a_volume(desired, live) { NewNode::Helps } else { NewNode::LacksVolume };
    block_or_warn_unschedulable(context, &member, &reasons, constraints, help.into(), new_node, warnings)
}

/// Reports if no node accepts the stack's pods, in which case a restarted member would stay down.
pub fn check_any_node_accepts_pods(
    context: PlanContext<'_>,
    constraints: Constraints,
    warnings: &mut Vec<Warning>,
) -> Option<Checked> {
    let Some(nodes) = context.observed.live.nodes.found() else {
        return Some((skipped_node_check(context), None));
    };
    let spec = &context.desired.pod.body["spec"];
    let selects_nodes = !spec["nodeSelector"].is_null() || !spec["affinity"]["nodeAffinity"].is_null();
    if selects_nodes && nodes.iter().any(|node| node.traits.is_none()) {
        return Some(unchecked(CheckKind::Nodes, NOT_RECORDED));
    }
    let reasons =
        placement::first_suitable_node(nodes, |node| placement::rejection_reason(context.desired, node))
            .err()?;
    let help = "a restarted member could not be scheduled and would stay down. First check `[placement]`, \
        or bring a node back";
    (!reasons.is_empty()).then(|| {
        let help = help.into();
        block_or_warn_unschedulable(
            context,
            "a member",
            &reasons,
            constraints,
            help,
            NewNode::Helps,
            warnings,
        )
    })
}

/// Reports if a restarted member's volume ties it to a node that no longer accepts the stack's pods.
pub fn check_stranded_volume(
    context: PlanContext<'_>,
    ordinal: usize,
    constraints: Constraints,
) -> Option<Checked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let MemberFacts { name: member, node: Some(node), .. } = roster.at(ordinal)? else { return None };
    let why = constraints.describe(placement::rejection_reason(desired, node)?);
    if let Err(reason) = live.volumes.known() {
        return Some(unchecked(CheckKind::Volumes, reason));
    }
    let volume = placement::stranded_volume(desired, live, ordinal)?;
    let new_node = if volume.is_mountable_on_new_nodes() { NewNode::Helps } else { NewNode::LacksVolume };
    if new_node == NewNode::Helps && desired.stack.placement.autoscaler {
        return Some(unchecked(CheckKind::Nodes, autoscaler_detail(member)));
    }
    let node_name = &node.name;
    let reason = format!("{member} would not start again: its volume is on {node_name}, which is {why}");
    let help = super::stranded::help(context, ordinal, node_name);
    Some(failed_node_check(member, reason, help, new_node))
}

/// Checks that the other members leave room for a restarted member on a node that can reach its volume. Adds that node
/// to `promised`.
pub fn check_room_beside_members<'a>(
    context: PlanContext<'a>,
    ordinal: usize,
    promised: &mut placement::Promised<'a>,
    constraints: Constraints,
    warnings: &mut Vec<Warning>,
) -> Option<Checked> {
    let PlanContext { desired, observed: Observed { live, .. }, roster, .. } = context;
    let MemberFacts { name: member, node: Some(current), .. } = roster.at(ordinal)? else { return None };
    let found = placement::find_node_for_restart(desired, live, ordinal, promised);
    promised.insert(ordinal, found.as_ref().copied().unwrap_or(current));
    // The other checks report a node that accepts none of the stack's pods.
    if found.as_ref().is_ok_and(|node| node.name == current.name)
        || placement::rejection_reason(desired, current).is_some()
    {
        return None;
    }
    // The member has to move, so its volume matters.
    if let Err(reason) = live.volumes.known()
        && (found.is_ok() || desired.stack.placement.autoscaler)
    {
        return Some(unchecked(CheckKind::Volumes, reason));
    }
    let reasons = found.err()?;
    let volume = placement::volume_of(desired, live, ordinal);
    let is_tied = volume.is_some_and(|volume| !volume.is_mountable_on_new_nodes());
    let help = if reasons.contains_key(placement::REPELLED) {
        RELAX_FIRST_HELP.into()
    } else if is_tied {
        let replacing = describe_replacing(desired, roster, [ordinal], "on another node");
        message!("keep the previous `[placement]`. Otherwise the member has to move: {replacing}", replacing)
    } else {
        "a restarted member could not be scheduled and would stay down. First add a node, or relax \
         `[placement]`"
            .into()
    };
    let new_node = if is_tied { NewNode::LacksVolume } else { NewNode::Helps };
    Some(block_or_warn_unschedulable(context, member, &reasons, constraints, help, new_node, warnings))
}

/// Whether adding a node would let the member run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NewNode {
    Helps,
    LacksVolume,
}

/// Blocks the plan, unless an autoscaler is expected and a new node would help.
fn block_or_warn_unschedulable(
    context: PlanContext<'_>,
    subject: &str,
    reasons: &placement::Reasons,
    constraints: Constraints,
    help: Message,
    new_node: NewNode,
    warnings: &mut Vec<Warning>,
) -> Checked {
    let why = constraints.describe_all(reasons);
    if new_node == NewNode::Helps && context.desired.stack.placement.autoscaler {
        warnings.push(WarningCode::WaitsForAutoscaler.warning(format!(
            "no node can run {subject} now ({why}): the member will be down while `apply` waits for the \
             autoscaler to add a node"
        )));
        return unchecked(CheckKind::Nodes, autoscaler_detail(subject));
    }
    failed_node_check(subject, format!("no node could run {subject} again: {why}"), help, new_node)
}

fn autoscaler_detail(subject: &str) -> String {
    format!("the autoscaler has to add a node for {subject}")
}

fn failed_node_check(subject: &str, reason: String, mut help: Message, new_node: NewNode) -> Checked {
    if new_node == NewNode::Helps {
        help.push(format!(". {AUTOSCALER_HELP}"));
    }
    let check = Check::new(CheckKind::Nodes, CheckOutcome::Fail, format!("no node can run {subject}"));
    (check, Some(Blocked::because(Code::NoNode, reason, help)))
}
