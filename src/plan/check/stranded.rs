//! The advice for members that cannot restart, because their volumes are on nodes that no longer accept their pods.

use super::placement;
use crate::{
    plan::model::{command::describe_replacing, context::PlanContext},
    value::message::{Message, message},
};

/// Explains how to get the member with this ordinal off the node `node_name`.
///
/// The command replaces every stranded member, because the plan stays blocked if one of them is left out.
pub fn help(context: PlanContext<'_>, ordinal: usize, node_name: &str) -> Message {
    if context.roster.has_one_member(context.desired.stack.members.into()) {
        return message!(
            "make {node_name} accept pods again. The only member cannot be replaced, so to move it, first raise \
             `cluster.members` to 3 and apply, with a `[placement]` that still allows {node_name}",
            node_name
        );
    }
    let ordinals = stranded_members(context).chain([ordinal]);
    let replacing = describe_replacing(context.desired, context.roster, ordinals, "on another node");
    message!("make {node_name} accept pods again. Alternatively, {replacing}", node_name, replacing)
}

/// Returns the ordinals of the members whose volumes are stranded, except those that are leaving in a scale-down.
fn stranded_members(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
) -> impl Iterator<Item = usize> {
    (0..desired.stack.members.into())
        .filter_map(|ordinal| roster.at(ordinal))
        .filter(|member| member.node.is_some())
        .filter(|member| placement::stranded_volume(desired, &observed.live, member.ordinal).is_some())
        .map(|member| member.ordinal)
}
