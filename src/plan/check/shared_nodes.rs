//! Warns when a plan has to put a member on a node that already has one.
//!
//! We give each new pod the emptiest node that could run it. If even that makes members share a node, so will the
//! scheduler. For example, `orders-2` is replaced, and `[placement]` only allows the nodes of the other two members.

use super::placement::{self, OldVolume, Promised};
use crate::{
    plan::{Warning, WarningCode, model::context::PlanContext},
    value::{member::quorum, quantity::join_with_and},
    world::observed::Node,
};

/// Returns the warning for a plan that replaces and restarts the members with these ordinals, and that may add members.
/// Members that stay on a shared node are left to `status`.
pub fn warning(
    context: PlanContext<'_>,
    replaced: &[usize],
    restarted: &[usize],
    growing: bool,
) -> Option<Warning> {
    let PlanContext { desired, observed, .. } = context;
    let live = &observed.live;
    // Nodes from a recording have no labels or taints.
    let are_nodes_known = live.nodes.found()?.iter().all(|node| node.traits.is_some());
    if !are_nodes_known || live.pods.found().is_none() || desired.stack.hibernate {
        return None;
    }
    let members = usize::from(desired.stack.members);
    let added = (0..members).filter(|ordinal| growing && current_node(context, *ordinal).is_none());
    let mut moved = Promised::new();
    for ordinal in replaced.iter().chain(restarted).copied().chain(added) {
        if !moved.contains_key(&ordinal)
            && let Some(node) = new_node(context, ordinal, replaced.contains(&ordinal), &moved)
        {
            moved.insert(ordinal, node);
        }
    }
    describe_sharing(context, &moved).map(|message| WarningCode::MembersShareNode.warning(message))
}

/// Describes the outcome, if any of the members that have `moved` shares its new node.
fn describe_sharing(context: PlanContext<'_>, moved: &Promised<'_>) -> Option<String> {
    let PlanContext { desired, observed, .. } = context;
    let members = usize::from(desired.stack.members);
    let mut crowding = Vec::new();
    let mut most_on_a_node = 0;
    for (ordinal, node) in moved {
        let is_there = |other: &usize| {
            let there = moved.get(other).copied().or_else(|| current_node(context, *other));
            there.is_some_and(|there| there.name == node.name)
        };
        let sharing = Vec::from_iter((0..members).filter(is_there));
        most_on_a_node = most_on_a_node.max(sharing.len());
        // The first member to arrive on an empty node has that node to itself.
        if sharing.iter().any(|other| other < ordinal || !moved.contains_key(other)) {
            crowding.push(desired.names.member(*ordinal));
        }
    }
    if crowding.is_empty() {
        return None;
    }
    // An autoscaler adds a node if the others lack CPU or memory, which we do not model.
    let will = if placement::has_autoscaler(desired, &observed.live) { "may" } else { "will" };
    let consequence = if members - most_on_a_node < quorum(members) {
        "cost the cluster its quorum".to_owned()
    } else {
        format!("stop {most_on_a_node} of the {members} members")
    };
    Some(format!(
        "members {will} share a node, because no node without a member could run {}. The failure of one node can \
         then {consequence}. To avoid that, first add nodes that `[placement]` allows",
        join_with_and(&crowding)
    ))
}

/// Returns the emptiest node for a member's next pod. `None` if the member keeps its volume and its node, or if no node
/// could run it, which the other checks report.
fn new_node<'a>(
    context: PlanContext<'a>,
    ordinal: usize,
    is_replaced: bool,
    moved: &Promised<'a>,
) -> Option<&'a Node> {
    let PlanContext { desired, observed, roster, .. } = context;
    let live = &observed.live;
    let current = current_node(context, ordinal);
    let member = roster.at(ordinal)?;
    let keeps_volume = !is_replaced && (current.is_some() || member.pvc.is_some() && member.record.is_some());
    if keeps_volume {
        let node = placement::find_node_for_restart(desired, live, ordinal, moved).ok()?;
        return current.is_none_or(|current| current.name != node.name).then_some(node);
    }
    let members = desired.stack.members.into();
    placement::find_node_after_replacements(desired, live, ordinal, members, OldVolume::Reusable, moved).ok()
}

fn current_node<'a>(context: PlanContext<'a>, ordinal: usize) -> Option<&'a Node> {
    context.roster.at(ordinal)?.node
}
