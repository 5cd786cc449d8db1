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
        roster::{Condition, MemberFacts, Roster},
        rules::health::member_problem,
    },
};

/// Returns a status for every member that etcd lists, that has a pod, or whose pod was refused, sorted by name.
pub fn members(desired: &Desired, observed: &Observed) -> Vec<MemberStatus> {
    let roster = &Roster::of(&desired.names, observed);
    let stateful_set = observed.live.object(&desired.names.stateful_set());
    let ours = roster.members().filter(|facts| {
        facts.pod.is_some() || facts.refusal.is_some() || roster.entry_by_url_or_name(facts).is_some()
    });
    let is_unreachable = roster.seems_healthy_but_unreachable();
    let status_of = |facts: &MemberFacts<'_>| {
        let mut status = member_status(roster, facts, roster.entry_by_url_or_name(facts), stateful_set);
        status.cause = roster.cause_to_display(facts);
        if is_unreachable && facts.query_error_if_otherwise_healthy().is_some() {
            status.healthy = None;
        }
        status
    };
    let mut all: Vec<MemberStatus> = ours.map(status_of).collect();
    for other in roster.unknown() {
        if all.iter().all(|status| status.name != other.name) {
            // A member has no name in etcd until it first starts.
            let name = if other.name.is_empty() { other.id.to_string() } else { other.name.clone() };
            all.push(member_status(roster, &MemberFacts::named(&name), Some(other), None));
        }
    }
    all.sort_by(|status, other| status.name.cmp(&other.name));
    all
}

fn member_status(
    roster: &Roster<'_>,
    facts: &MemberFacts<'_>,
    listed: Option<&Member>,
    stateful_set: Option<&Object>,
) -> MemberStatus {
    let etcd_state = roster.etcd_state;
    let status = facts.response();
    let leads = |member: &Member| etcd_state.and_then(EtcdState::leader) == Some(member.id);
    let problem = match facts.condition() {
        // Only its peers can tell whether a member still runs on such a node.
        Some(Condition::OnNotReadyNode { is_deleted: false, .. }) if etcd_state.is_none() => None,
        Some(condition) => Some(condition.to_string()),
        None => describe_unexplained_problem(etcd_state, facts, listed),
    };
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
        performance: roster.metrics(facts).map(|metrics| metrics.performance.clone()),
    }
}

/// Describes the problem of a member whose pod shows none, as a phrase that follows its name.
fn describe_unexplained_problem(
    etcd_state: Option<&EtcdState>,
    facts: &MemberFacts<'_>,
    listed: Option<&Member>,
) -> Option<String> {
    let Some(etcd_state) = etcd_state else {
        return facts
            .pod?
            .unready_since
            .map(|_| "is running, but does not answer and is not Ready".to_owned());
    };
    let Some(member) = listed else { return Some("is running, but is not in etcd's member list".to_owned()) };
    let problem = member_problem(etcd_state, member, &facts.name)?;
    Some(match facts.query_error_if_otherwise_healthy() {
        Some(reason) => format!("does not answer this tool, although its pod is Ready: {reason}"),
        None if facts.pod.is_none() && facts.is_pod_wanted => {
            "has no pod; the StatefulSet has not created one yet".to_owned()
        }
        None => problem.to_string(),
    })
}
