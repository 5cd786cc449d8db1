//! Whether a member that is replaced or restarted has a node to come back on.
//!
//! An autoscaler only adds a node for a pod that is already waiting, so with `placement.autoscaler`
//! a missing node is only a warning. A new node does not help if the volume cannot follow.

use super::{Checked, passed, placement, unchecked, without_nodes};
use crate::{
    plan::{Blocked, Check, Code, Command, Outcome, model::given::Given},
    world::{
        observed::{Lookup, Observed},
        roster::Known,
    },
};

const AUTOSCALER: &str = "If an autoscaler adds nodes, set `autoscaler = true` under `[placement]`";

/// Looks for a node for the pod that takes a member's place. A removed member cannot come
/// back, so none is removed that could not be replaced.
pub fn for_replacement(
    given: Given<'_>,
    ordinal: usize,
    replicas: usize,
    warnings: &mut Vec<String>,
) -> Checked {
    let Given { desired, observed: Observed { live, .. }, .. } = given;
    let member = desired.names.member(ordinal);
    let (Lookup::Found(_), Lookup::Found(_)) = (&live.nodes, &live.pods) else {
        return (without_nodes(given), None);
    };
    let reasons = match placement::room(desired, live, ordinal, replicas, false) {
        Ok(node) if node.traits.is_none() => {
            return unchecked(Check::NODES, "the recording has no node labels or taints");
        }
        Ok(node) => {
            let detail = format!("{} could run {member}, if it has enough CPU and memory", node.name);
            return passed(Check::NODES, detail);
        }
        Err(reasons) => reasons,
    };
    if placement::room(desired, live, ordinal, replicas, true).is_ok() {
        let detail = format!(
            "the only free volume for {member} is its own, and the data on it has to be deleted first"
        );
        return unchecked(Check::NODES, detail);
    }
    let help = "the old member cannot come back once it is removed, so first bring a node back, add one, relax `[placement]`, or lower `members` by 2 (to no fewer than 3)";
    no_node(given, &member, &reasons, help, placement::new_node_has_a_volume(desired, live), warnings)
}

/// No node accepts pods as specified: a member that restarts would stay down.
pub fn no_node_accepts(given: Given<'_>, warnings: &mut Vec<String>) -> Option<Checked> {
    let mut reasons = placement::Reasons::new();
    for node in given.observed.live.nodes.found()? {
        *reasons.entry(placement::closed(given.desired, node)?).or_default() += 1;
    }
    let help = "check `[placement]`, or bring a node back first: a member that restarts would stay down";
    (!reasons.is_empty()).then(|| no_node(given, "a member", &reasons, help, true, warnings))
}

/// A restarted member goes where its volume is, which may be a place that the stack no
/// longer wants.
pub fn volume_out_of_place(given: Given<'_>, ordinal: usize) -> Option<Checked> {
    let Given { desired, observed: Observed { live, .. }, roster, .. } = given;
    let Known { name: member, node: Some(node), .. } = roster.at(ordinal)? else { return None };
    let why = placement::closed(desired, node)?;
    let volume = match &live.volumes {
        Lookup::Found(all) => placement::holding(desired, live, all, ordinal)?,
        Lookup::Absent => return None,
        Lookup::Failed(reason) => return Some(unchecked(Check::VOLUMES, reason)),
    };
    let can_follow = volume.reaches_new_nodes();
    if can_follow && desired.stack.placement.autoscaler {
        return Some(unchecked(Check::NODES, waits(member)));
    }
    let on = &node.name;
    let reason = format!("{member} would not start again: its volume is on {on}, which is {why}");
    let help = format!(
        "make {on} accept pods again, or first use {}, which deletes the \
         member's data and lets it rejoin on another node",
        Command::replace(member)
    );
    Some(blocked(member, reason, &help, can_follow))
}

/// Blocks the plan, unless an autoscaler is expected and `a_node_helps`.
fn no_node(
    given: Given<'_>,
    whom: &str,
    reasons: &placement::Reasons,
    help: &str,
    a_node_helps: bool,
    warnings: &mut Vec<String>,
) -> Checked {
    let why: Vec<String> = reasons.iter().map(|(why, nodes)| format!("{nodes} {why}")).collect();
    let why = why.join("; ");
    if a_node_helps && given.desired.stack.placement.autoscaler {
        warnings.push(format!(
            "no node can run {whom} now ({why}): it stays down until the autoscaler adds one, and `apply` waits for that"
        ));
        return unchecked(Check::NODES, waits(whom));
    }
    blocked(whom, format!("no node could run {whom} again: {why}"), help, a_node_helps)
}

fn waits(whom: &str) -> String {
    format!("the autoscaler has to add a node for {whom}")
}

fn blocked(whom: &str, reason: String, help: &str, a_node_helps: bool) -> Checked {
    let help = if a_node_helps { format!("{help}. {AUTOSCALER}") } else { help.to_owned() };
    let check = Check::new(Check::NODES, Outcome::Fail, format!("no node can run {whom}"));
    (check, Some(Blocked::because(Code::NoNode, reason, help)))
}
