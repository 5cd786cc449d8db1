//! What helps a member whose node does not answer, or does not take its pod?
//!
//! Kubernetes cannot tell a dead machine from a dead kubelet, and deleting a Node object stops no process. So the
//! advice depends on whether etcd may still run there.
//!
//! For example, `node-b` is not Ready, and `orders-1` on it does not answer. If the other two members still hear
//! from `orders-1`, the advice is to restart the kubelet and to delete nothing. If they answer and do not hear from
//! it, the advice is `kubectl delete node node-b`, but only if that node will never come back.

use std::collections::BTreeSet;

use super::{Remedy, causes::kubectl};
use crate::{
    plan::{Command, model::given::Given},
    value::shell::inert,
    world::{observed::Node, roster::Known, rules::placement},
};

/// Advises on members that do not answer and whose nodes are silent or gone. `None` if there is no such member.
///
/// Deleting a node stops no process. So `kubectl delete node` is only the remedy if some member answers, and the
/// silent voters are neither a majority nor needed for the present quorum. In every other case etcd may still be
/// serving there, and the advice is to bring the kubelet or the node back.
pub fn silent(Given { roster, .. }: Given<'_>) -> Option<Remedy> {
    let voting: Vec<&Known<'_>> = roster.members().filter(|known| known.votes_unseen()).collect();
    let nodes = Vec::from_iter(roster.members().filter_map(Known::unseen_on).collect::<BTreeSet<_>>());
    let node_list = nodes.join(" and ");
    let silent_voters =
        roster.members().filter(|known| known.is_voter() && known.unseen_on().is_some()).count();
    let may_serve = roster.relies_on_silent_voters() || 2 * silent_voters > roster.voters();
    let what = if !voting.is_empty() {
        let node = |known: &&Known<'_>| {
            known.silent_node().map_or(format!("the former node of {}", known.name), str::to_owned)
        };
        format!(
            "restart the kubelet on {}, or reconnect it to the API server. etcd still runs there, so delete neither nodes nor pods",
            voting.iter().map(node).collect::<Vec<_>>().join(" and ")
        )
    } else if nodes.is_empty() || roster.has_answers() && !may_serve {
        return kubectl(
            &["delete", "node"],
            &nodes,
            format!("only if {node_list} will never come back; otherwise start it again"),
        );
    } else if roster.has_quorum() {
        format!(
            "bring the kubelet on {node_list} back. Delete no node: the cluster has a quorum, so members that do not answer still vote"
        )
    } else {
        format!(
            "bring {node_list} back. If only a kubelet has failed, etcd may still be serving. Only for a machine that is switched off for good, run `kubectl delete node {}`",
            nodes.join(" ")
        )
    };
    Some(Remedy::ByHand { what })
}

/// Advises how to get a stranded member's pod back onto the node with its volume, if that node may only be
/// cordoned, tainted or full. Such a node looks like a lost one, but the data is still there, so giving the volume
/// up is at most mentioned as the way out for a node that is gone for good.
///
/// `None` if the scheduler turns no such pod away for a reason that may pass.
pub fn closed(given: Given<'_>) -> Option<Remedy> {
    let advice_for = |known: &Known<'_>| {
        let scheduler_message =
            known.trouble().filter(|trouble| known.is_stranded() && trouble.may_pass())?.essence();
        let (name, node) = (&known.name, node_of_volume(given, known));
        let place = node.map_or("the node".to_owned(), |node| format!("{}, the node", node.name));
        let how = match node {
            Some(Node { schedulable: false, name, .. }) => format!(", with `kubectl uncordon {name}`"),
            None if scheduler_message.contains("were unschedulable") => {
                ", for example with `kubectl uncordon`".to_owned()
            }
            Some(Node { ready: false, .. }) => ", by bringing it back".to_owned(),
            _ if scheduler_message.contains("Insufficient")
                || scheduler_message.contains("Too many pods") =>
            {
                ", by making room there, or with a higher `placement.priority_class`".to_owned()
            }
            _ => String::new(),
        };
        let what =
            format!("get the pod of {name} onto {place} with its volume{how}: {}", inert(scheduler_message));
        let otherwise = match node {
            Some(Node { ready: true, schedulable, .. }) if *schedulable || !given.roster.has_quorum() => {
                return Some(what);
            }
            _ if given.roster.has_quorum() => Command::replace(name).to_string(),
            _ => format!("`kubectl -n {} delete pvc {}`", given.desired.names.namespace, known.claim?.name),
        };
        Some(format!("{what}. Only if that node is gone for good, run {otherwise}"))
    };
    given.roster.members().find_map(advice_for).map(|what| Remedy::ByHand { what })
}

/// Among the nodes that can reach the member's volume, the node that is closest to taking the pod: a Ready node
/// first, then a schedulable one. `None` if there is no such node, or the volume or the nodes are not known.
fn node_of_volume<'a>(Given { desired, observed, .. }: Given<'a>, known: &Known<'_>) -> Option<&'a Node> {
    let volume = placement::bound(observed.live.volumes.found()?, &desired.names.claim(known.ordinal))?;
    let nodes =
        observed.live.nodes.found()?.iter().filter(|node| placement::selects_node(&volume.nodes, node));
    nodes.max_by_key(|node| (node.ready, node.schedulable))
}
