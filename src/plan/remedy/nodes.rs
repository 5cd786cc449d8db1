//! Advice for members whose node is NotReady or does not accept their pod.
//!
//! Kubernetes cannot tell a dead machine from a dead kubelet, and deleting a Node object stops no process. So the
//! advice depends on whether etcd may still run there.
//!
//! For example, `node-b` is not Ready, and `orders-1` on it is unresponsive. If the other two members still hear
//! from `orders-1`, the advice is to restart the kubelet and to delete nothing. If they respond but do not hear
//! from it, the advice is to start the node again, with `kubectl delete node node-b` as the last resort.

use std::collections::BTreeSet;

use super::{
    Advice, Remedy, advise_replacing,
    causes::{discard_volumes, kubectl_remedy},
    new_pods::suggest_recreating_pods,
};
use crate::{
    plan::{check::placement::volume_of, model::context::PlanContext},
    value::{
        command::Command,
        message::{Message, message},
    },
    world::{
        observed::{Node, PodProblem},
        roster::MemberFacts,
        rules::placement,
    },
};

/// Advises on unresponsive members whose nodes are NotReady or deleted.
///
/// Deleting a Node object does not stop etcd. If etcd might still be serving on those nodes, the advice is therefore to
/// bring the kubelet or the node back. `Advice::remedy` is `kubectl delete node` only if some member responds, and the
/// unresponsive voters are neither a majority nor needed for the current quorum.
pub fn advise_on_not_ready_nodes(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Advice> {
    let voting: Vec<&MemberFacts<'_>> =
        roster.members().filter(|member| member.is_unresponsive_but_voting()).collect();
    let nodes = Vec::from_iter(
        roster.members().filter_map(MemberFacts::not_ready_node_if_unresponsive).collect::<BTreeSet<_>>(),
    );
    let node_list = nodes.join(" and ");
    let unresponsive_voters = roster
        .members()
        .filter(|member| member.is_voter() && member.not_ready_node_if_unresponsive().is_some())
        .count();
    let may_serve = roster.relies_on_unresponsive_voters() || 2 * unresponsive_voters > roster.voters();
    let delete_nodes =
        kubectl_remedy(&["delete", "node"], &nodes, "lets Kubernetes start the pods elsewhere");
    let what = if !voting.is_empty() {
        let node = |member: &&MemberFacts<'_>| {
            member.not_ready_node().map_or(format!("the former node of {}", member.name), str::to_owned)
        };
        format!(
            "restart the kubelet on {}, or reconnect it to the API server. etcd still runs there, so do \
             not delete any nodes or pods",
            voting.iter().map(node).collect::<Vec<_>>().join(" and ")
        )
    } else if nodes.is_empty() || roster.has_responses() && !may_serve {
        let start = format!("start {node_list} again, or wait until it is back");
        return Some(Advice::conditional(
            start.into(),
            format!("{node_list} will never come back"),
            delete_nodes?,
        ));
    } else if roster.has_quorum() {
        format!(
            "bring the kubelet on {node_list} back. Do not delete any node. The cluster still has a \
             quorum, so etcd must still be running on a node that this tool cannot reach"
        )
    } else {
        let start =
            format!("bring {node_list} back. If only a kubelet has failed, etcd may still be serving");
        return Some(Advice::with_manual_last_resort(
            start.into(),
            "the machine is switched off for good",
            delete_nodes?,
        ));
    };
    Some(Remedy::ByHand { what: what.into() }.into())
}

/// Advises how to get a stranded member's pod back onto the node that has its volume. This applies if the node is
/// Ready, or if the obstacle could be temporary: a cordon, a taint or a lack of capacity.
///
/// The scheduler reports that no other node can reach the local volume. That looks like a lost node, but the data
/// still exists.
pub fn advise_on_unschedulable_pods(context: PlanContext<'_>) -> Option<Advice> {
    context
        .roster
        .members()
        .filter(|member| member.is_volume_unreachable())
        .find_map(|member| advise_rescheduling_on_volume_node(context, member))
}

fn advise_rescheduling_on_volume_node(
    context @ PlanContext { roster, .. }: PlanContext<'_>,
    member: &MemberFacts<'_>,
) -> Option<Advice> {
    let name = &member.name;
    let problem = member.pod_problem()?;
    let node = node_of_volume(context, member);
    if !problem.may_be_temporary() && !node.is_some_and(|node| node.ready) {
        return None;
    }
    let replace = || advise_replacing(context, name);
    if let Some(node) = node
        && problem.is_anti_affinity_conflict()
        && let Some(other) =
            roster.members().find(|other| other.pod.is_some_and(|pod| pod.node.as_ref() == Some(&node.name)))
    {
        if !roster.has_quorum() {
            let what = format!(
                "let {name} share {} with {other}, by reverting the last edit of `[placement]`, or add a node \
                 that can access its volume. Anti-affinity keeps them apart. Do not move or delete {other}",
                node.name,
                other = other.name
            );
            return Some(Remedy::ByHand { what: what.into() }.into());
        }
        let add = format!(
            "add a node for {name}. Anti-affinity keeps it from sharing a node with {}, but that member \
             already runs on {}, the node with the volume",
            other.name, node.name
        );
        return Some(Advice::with_manual_last_resort(
            add.into(),
            "a node is available but cannot access that volume",
            replace(),
        ));
    }
    let place = node.map_or("the node".to_owned(), |node| format!("{}, the node", node.name));
    let what = message!(
        "get the pod of {name} onto {place} with its volume{hint}: {problem}",
        name,
        place,
        hint = scheduling_hint(node, problem),
        problem = problem.essence()
    );
    let step = match node {
        // A Ready node still exists. A cordoned node may be about to be removed, but we only offer to discard its
        // data if the cluster has a quorum.
        Some(Node { ready: true, schedulable, .. }) if *schedulable || !roster.has_quorum() => {
            // After the obstacle is gone, the scheduler can take five minutes to try the same pod again.
            let what = message!("{what}{retry}", what, retry = suggest_recreating_pods(context));
            return Some(Remedy::ByHand { what }.into());
        }
        _ if roster.has_quorum() => replace(),
        _ => discard_volumes(context, &[member])?,
    };
    Some(Advice::with_manual_last_resort(what, "that node is gone for good", step))
}

/// Says what would make the node accept the pod, as a clause that begins with a comma. Empty if that is not known.
fn scheduling_hint(node: Option<&Node>, problem: &PodProblem) -> Message {
    let message = problem.essence();
    match node {
        Some(Node { schedulable: false, name, .. }) => {
            message!(", with {uncordon}", uncordon = Command::kubectl(["uncordon", name]))
        }
        None if message.contains("were unschedulable") => message!(", for example with `kubectl uncordon`"),
        Some(Node { ready: false, .. }) => ", by bringing it back".into(),
        _ if problem.is_anti_affinity_conflict() => {
            ", by moving away the pods that cause the anti-affinity conflict, unless they are members".into()
        }
        _ if message.contains("Insufficient") || message.contains("Too many pods") => {
            ", by freeing resources on the node or setting a higher `placement.priority_class`".into()
        }
        _ => Message::default(),
    }
}

/// Returns a node that can reach the member's volume, preferring Ready and then schedulable nodes. Returns `None`
/// if there is none, or if the volume or the nodes are unknown.
fn node_of_volume<'a>(
    PlanContext { desired, observed, .. }: PlanContext<'a>,
    member: &MemberFacts<'_>,
) -> Option<&'a Node> {
    let volume = volume_of(desired, &observed.live, member.ordinal)?;
    let nodes =
        observed.live.nodes.found()?.iter().filter(|node| placement::selects_node(&volume.nodes, node));
    nodes.max_by_key(|node| (node.ready, node.schedulable))
}
