//! Suggests recreating the pods of unresponsive members once their fault is fixed.

use crate::{
    plan::model::context::PlanContext,
    value::{
        command::Command,
        message::{Message, message},
    },
    world::roster::MemberFacts,
};

/// Returns a sentence that suggests deleting the pods of unresponsive members whose data would survive, or an empty
/// message if there are none. A hung or unscheduled pod does not pick up a fix, and a crash-looping pod takes
/// minutes to do so.
pub fn suggest_recreating_pods(PlanContext { desired, roster, .. }: PlanContext<'_>) -> Message {
    let is_unresponsive = |member: &&MemberFacts<'_>| {
        let is_there = member.pod.is_some_and(|pod| !pod.ready && !pod.terminating)
            && member.not_ready_node_if_unresponsive().is_none();
        is_there && member.response().is_none() && member.pvc.is_some() && !member.is_pvc_terminating()
    };
    let pods: Vec<&str> =
        roster.members().filter(is_unresponsive).map(|member| member.name.as_str()).collect();
    if pods.is_empty() || desired.names.data_in_pods {
        return Message::default();
    }
    let delete = Command::kubectl(["-n", &desired.names.namespace, "delete", "pod"]).args(pods);
    message!(". To try again with new pods and the same data: {delete}", delete)
}
