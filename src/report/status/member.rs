//! Builds the status of each member.

use std::collections::BTreeMap;

use super::MemberStatus;
use crate::{
    desired::Desired,
    plan::running_quota,
    report::path::Likely,
    value::{member::Member, object::Object},
    world::{
        observed::{EtcdState, Observed},
        roster::{MemberFacts, Roster},
        rules::health::complaint,
    },
};

/// Returns a status for every member that etcd lists, that has a pod, or whose pod was refused, sorted by name.
pub fn members(desired: &Desired, observed: &Observed) -> Vec<MemberStatus> {
    let roster = &Roster::of(&desired.names, observed);
    let stateful_set = observed.live.object(&desired.names.stateful_set());
    let ours = roster.members().filter(|facts| {
        facts.pod.is_some() || facts.refusal.is_some() || roster.entry_by_url_or_name(facts).is_some()
    });
    let status_of = |facts: &MemberFacts<'_>| MemberStatus {
        cause: roster.cause_to_display(facts),
        ..member_status(roster.etcd_state, facts, roster.entry_by_url_or_name(facts), stateful_set)
    };
    let mut all: Vec<MemberStatus> = ours.map(status_of).collect();
    if roster.seems_healthy_but_unreachable() {
        let is_unreached = |name: &str| {
            roster
                .members()
                .any(|facts| facts.name == name && facts.query_error_if_otherwise_healthy().is_some())
        };
        all.iter_mut().filter(|member| is_unreached(&member.name)).for_each(|member| member.healthy = None);
    }
    for other in roster.unknown() {
        if all.iter().all(|status| status.name != other.name) {
            // A member has no name in etcd until it first starts.
            let name = if other.name.is_empty() { other.id.to_string() } else { other.name.clone() };
            all.push(member_status(roster.etcd_state, &MemberFacts::named(&name), Some(other), None));
        }
    }
    all.sort_by(|status, other| status.name.cmp(&other.name));
    all
}

fn member_status(
    etcd_state: Option<&EtcdState>,
    facts: &MemberFacts<'_>,
    listed: Option<&Member>,
    stateful_set: Option<&Object>,
) -> MemberStatus {
    let status = facts.response();
    let leads = |member: &Member| etcd_state.and_then(EtcdState::leader) == Some(member.id);
    // Whether the StatefulSet would recreate this member's pod.
    let will_be_recreated = stateful_set.and_then(Object::replicas).is_some_and(|all| facts.ordinal < all);
    let problem = facts
        .describe_identity_mismatch()
        .or_else(|| describe_problem(etcd_state, facts, listed, will_be_recreated));
    MemberStatus {
        name: facts.name.clone(),
        id: listed.map(|member| member.id),
        listed: etcd_state.map(|_| listed.is_some()),
        role: listed.map(|member| member.role),
        leader: etcd_state
            .map(|_| (status.is_some() || facts.is_unresponsive_but_voting()) && listed.is_some_and(leads)),
        // If no member responds, health is unknown unless Kubernetes shows a problem.
        healthy: if problem.is_none() && etcd_state.is_none() { None } else { Some(problem.is_none()) },
        problem,
        cause: None,
        likely: facts.likely_cause().map(|cause| Likely(cause.to_string())),
        evidence: facts.clues(),
        version: status.map(|status| status.version.clone()),
        node: facts.pod.and_then(|pod| pod.node.clone()),
        zone: facts.node.and_then(|node| node.zone.clone()),
        db_size: status.map(|status| status.db_size),
        db_size_in_use: status.map(|status| status.db_size_in_use),
        quota: status.and_then(|status| running_quota(status, stateful_set)),
        restarts: facts.pod.map(|pod| pod.restarts),
        killed_for_memory: facts.pod.and_then(|pod| pod.killed_for_memory),
        tls: BTreeMap::new(),
        performance: etcd_state.and_then(|etcd_state| {
            Some(etcd_state.metrics.get(&facts.name)?.as_ref().ok()?.performance.clone())
        }),
    }
}

/// Describes a member's problem, as a phrase that follows its name. The pod's status is preferred, because it is
/// more specific than a failure to respond.
fn describe_problem(
    etcd_state: Option<&EtcdState>,
    facts: &MemberFacts<'_>,
    listed: Option<&Member>,
    will_be_recreated: bool,
) -> Option<String> {
    if facts.is_ready_without_client_port() {
        return Some("is Ready, but does not answer".to_owned());
    }
    if facts.is_unresponsive_but_voting() {
        let node = facts.not_ready_node().unwrap_or("its former node");
        return Some(format!(
            "still votes, but its status cannot be read: the kubelet of {node} is not responding"
        ));
    }
    if facts.response().is_none()
        && facts.not_ready_node_if_unresponsive().is_none()
        && let Some(cause) = facts.describe_finalizer_or_rejection()
    {
        return Some(format!("is down: {cause}"));
    }
    let stopped = describe_stopped_pod(facts, will_be_recreated);
    let Some(etcd_state) = etcd_state else {
        let is_unready = facts.pod.is_some_and(|pod| pod.unready_since.is_some())
            && facts.not_ready_node_if_unresponsive().is_none();
        return stopped
            .or_else(|| is_unready.then(|| "is running, but does not answer and is not Ready".to_owned()));
    };
    let Some(member) = listed else {
        return stopped.or_else(|| Some("is running, but is not in etcd's member list".to_owned()));
    };
    let complaint = complaint(etcd_state, member, &facts.name)?;
    if let Some(reason) = facts.query_error_if_otherwise_healthy() {
        return Some(format!("does not answer this tool, although its pod is Ready: {reason}"));
    }
    Some(match facts.pod {
        None if will_be_recreated => "has no pod; the StatefulSet has not created one yet".to_owned(),
        Some(_) if facts.response().is_none() => stopped.unwrap_or(complaint),
        _ => complaint,
    })
}

/// Uses a pod's status to explain why it is down. Returns `None` if the pod does not exist or might be running.
fn describe_stopped_pod(facts: &MemberFacts<'_>, will_be_recreated: bool) -> Option<String> {
    let pod = facts.pod?;
    if pod.terminating
        && let Some(node) = facts.not_ready_node()
    {
        return Some(format!(
            "is on {node}, which is not Ready: the pod will be recreated when the node recovers or you \
             delete the node"
        ));
    }
    if pod.terminating {
        let again = if will_be_recreated { "; the StatefulSet will recreate it" } else { "" };
        return Some(format!("is being deleted{again}"));
    }
    if let Some(reason) = pod.describe_stop_by_kubelet() {
        return Some(format!("is not running: {reason}"));
    }
    match &pod.problem {
        // etcd exited cleanly on request, and the kubelet will restart it.
        Some(problem) if problem.reason == "Completed" => {
            Some("has exited and is being restarted".to_owned())
        }
        Some(problem)
            if pod.mounts_no_pvc && problem.shows_data_loss() && facts.has_logged_empty_volume() =>
        {
            Some(
                "is not running: its data was lost when its previous pod was deleted, and the member cannot \
             start without data"
                    .to_owned(),
            )
        }
        Some(problem) => Some(format!("is not running: {}", problem.describe())),
        None if pod.phase == "Pending" && facts.clues().is_empty() => Some("is starting".to_owned()),
        None if pod.phase == "Pending" => Some("has not started".to_owned()),
        None => None,
    }
}
