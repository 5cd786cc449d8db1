//! Checks the *source* of a move, which is the etcd cluster that `--move-in` copies. The source must be safe to
//! copy, and must stay stopped afterwards. Both the planner and the executor run these checks.
//!
//! A move *fences* the source: it raises a CORRUPT alarm to block writes. The URLs in `ETCDCTL_ENDPOINTS` must
//! reach each source member exactly once, so that every member's data can be compared with the copy.
//!
//! For example, the source has the members `a`, `b` and `c`, but the endpoints only reach `a` and `b`. The move is
//! blocked, and the advice gives a value for `ETCDCTL_ENDPOINTS` that lists all three.

use std::collections::BTreeSet;

use crate::value::{
    command::Command,
    member::Id,
    message::{Message, message},
    source::{Answerer, Fence, SourceState},
    version::{Version, minor_of},
};

const NO_SERVICE: &str = "list each member once, by its own address. Do not use a Service: pods can \
    become unready while the move blocks writes, and a Service stops routing to unready pods";
const REPAIR_HELP: &str = "repair the source first";

/// Why a source cluster cannot be moved, and how to fix that.
pub struct Unfit {
    pub reason: String,
    pub help: Message,
}

fn source_problem(reason: impl Into<String>, help: impl Into<Message>) -> Unfit {
    Unfit { reason: reason.into(), help: help.into() }
}

/// Returns the first problem that makes it unsafe to block writes on the source cluster and copy it.
///
/// Once a move has started, `fence` identifies the alarm that it raises to block writes. That alarm is then
/// ignored, and the source must still have the same cluster ID.
pub fn find_move_blocker(source: &SourceState, fence: Option<Fence>) -> Option<Unfit> {
    // Check for learners first. They reject most requests, and would otherwise be reported as broken endpoints.
    if let Some((id, name)) = source.members.iter().find(|(id, _)| source.learners.contains(id)) {
        return Some(source_problem(
            format!(
                "the source's member `{name}` is a learner, so its data cannot be compared with the restored \
                 cluster"
            ),
            message!(
                "promote it with {promote}, or remove it with {remove}",
                promote = Command::fixed("etcdctl member promote").arg(id),
                remove = remove_member_command(*id)
            ),
        ));
    }
    if let Some(why) = source
        .endpoints
        .iter()
        .find_map(|(url, response)| Some(format!("{url}: {}", response.as_ref().err()?)))
    {
        return Some(source_problem(
            format!("an endpoint of the source cluster is not responding: {why}"),
            REPAIR_HELP,
        ));
    }
    let cluster = fence.map(|fence| fence.cluster_id).or(source.cluster_id())?;
    let responding_ids: BTreeSet<_> = source.statuses().map(|status| status.member_id).collect();
    let minors: BTreeSet<&str> = source.statuses().map(|status| minor_of(&status.version)).collect();
    let is_too_old = source
        .statuses()
        .any(|status| status.version.parse().is_ok_and(|version: Version| version.minor < 4));
    Some(if let Some(reason) = find_endpoint_mismatch(source, cluster) {
        reason
    } else if is_too_old || minors.len() > 1 {
        let minors = Vec::from_iter(minors).join(" and ");
        source_problem(
            format!("the source runs etcd {minors}"),
            "upgrade the source cluster so that all members run the same minor version (3.4 or newer)",
        )
    } else if let Some(status) = source.statuses().find(|status| status.leader.0 == 0) {
        source_problem(format!("member {} of the source has no leader", status.member_id), REPAIR_HELP)
    } else if let Some(alarm) =
        source.alarms.iter().find(|alarm| fence.is_none_or(|fence| fence.alarm() != **alarm))
    {
        if alarm.is_fence(|id| responding_ids.contains(&id)) {
            let id = alarm.member_id;
            source_problem(
                format!(
                    "the source has a CORRUPT alarm for {id}, which is not a member. Another `--move-in` \
                     probably raised this alarm to block writes"
                ),
                message!(
                    "if the source is being moved into another stack, finish or abandon that move first. If \
                     the other stack no longer exists, check whether it ever accepted writes. If it did \
                     not, it is safe to run {disarm} on the source. If it did, the source is out of date: \
                     restore a backup of the other stack instead",
                    disarm = Command::fixed("etcdctl alarm disarm")
                ),
            )
        } else {
            source_problem(
                format!("the source has the alarm {} for member {}", alarm.name, alarm.member_id),
                REPAIR_HELP,
            )
        }
    } else if source.stores_kubernetes {
        let why = "the source is the datastore of the Kubernetes cluster that this stack runs in, so \
            blocking its writes would freeze Kubernetes";
        source_problem(why, "move it into another Kubernetes cluster")
    } else {
        return None;
    })
}

/// Returns a problem if the endpoints do not reach each member of `cluster` exactly once. An unresponsive endpoint
/// could be any member, so we assume that it reaches the right member.
pub(crate) fn find_endpoint_mismatch(source: &SourceState, cluster: Id) -> Option<Unfit> {
    let responds = |id: &Id| source.statuses().any(|status| status.member_id == *id);
    let unresponsive = source.endpoints.len() - source.statuses().count();
    let unreached_members: Vec<_> = source.members.iter().filter(|(id, _)| !responds(id)).collect();
    if let Some(foreign) = source.statuses().find(|status| status.cluster_id != cluster) {
        let reason = format!("an endpoint belongs to cluster {}, not to {cluster}", foreign.cluster_id);
        Some(source_problem(reason, format!("in ETCDCTL_ENDPOINTS, {NO_SERVICE}")))
    } else if !source.split.is_empty() {
        let endpoints = Vec::from_iter(source.split.iter().cloned()).join(", ");
        Some(source_problem(
            format!("{endpoints} share a member ID, but are separate clusters with different data"),
            message!(
                "do not stop any of these clusters, because each may have keys that exist nowhere else. \
                 Save a snapshot of each cluster with `etcdctl snapshot save`. Then move each cluster into \
                 a separate stack, using only that cluster's endpoint"
            ),
        ))
    } else if unreached_members.len() > unresponsive {
        let members = if unreached_members.len() == 1 { "member" } else { "members" };
        let names =
            Vec::from_iter(unreached_members.iter().map(|(id, name)| format!("`{name}` ({id})"))).join(", ");
        Some(source_problem(
            format!("none of the endpoints reaches the source's {members} {names}"),
            missing_endpoint_help(source),
        ))
    } else if source.endpoints.len() != source.members.len() {
        // The extra endpoints may still be separate clusters, whose hashes could not be compared.
        let help = message!(
            "run {hashkv} to check that all endpoints have the same data. Then, in ETCDCTL_ENDPOINTS, \
             {NO_SERVICE}",
            hashkv = Command::fixed("etcdctl endpoint hashkv"),
            NO_SERVICE
        );
        Some(source_problem("there are more endpoints than the source has members", help))
    } else {
        None
    }
}

/// Returns the advice for an endpoint list that omits a member. Where possible, suggests an `ETCDCTL_ENDPOINTS`
/// made of the members' advertised URLs. The user's endpoints are not reused, because they might be Services.
fn missing_endpoint_help(source: &SourceState) -> Message {
    if let Some((id, _)) = source.members.iter().find(|(id, _)| !source.client_urls.contains_key(id)) {
        let remove = remove_member_command(*id);
        return message!("member {id} has never started: start it, or run {remove}", id, remove);
    }
    let urls: BTreeSet<&str> = source.client_urls.values().map(String::as_str).collect();
    // The advertised URLs are of no use if several members share one, such as `http://localhost:2379`.
    if urls.len() < source.members.len() {
        return message!("in ETCDCTL_ENDPOINTS, {NO_SERVICE}", NO_SERVICE);
    }
    let assignment = format!("ETCDCTL_ENDPOINTS={}", Vec::from_iter(urls).join(","));
    message!("{NO_SERVICE}. Run {export}", NO_SERVICE, export = Command::fixed("export").arg(assignment))
}

fn remove_member_command(id: Id) -> Command {
    Command::fixed("etcdctl member remove").arg(id)
}

/// After a move, checks whether a source endpoint still reaches a member of the source `cluster`. The address may now
/// route to another cluster, such as the stack. Returns `None` if the response is inconclusive.
///
/// If the response has no cluster ID, we look for its member ID in `read`. That is the source's status, which this run
/// read before the source stopped.
pub(crate) fn is_source_member(answerer: &Answerer, cluster: Id, read: Option<&SourceState>) -> Option<bool> {
    if let Some(id) = answerer.cluster_id {
        return Some(id == cluster);
    }
    let member_id = answerer.member_id?;
    Some(read?.members.iter().any(|(id, _)| *id == member_id))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn responder_without_a_cluster_id_is_recognized_by_its_member_id() {
        let source = SourceState { members: vec![(Id(7), "a".to_owned())], ..SourceState::default() };
        let is_member = |id: u64| {
            let responder = Answerer { endpoint: String::new(), member_id: Some(Id(id)), cluster_id: None };
            is_source_member(&responder, Id(1), Some(&source))
        };
        assert_eq!([7, 8].map(is_member), [Some(true), Some(false)]);
    }
}
