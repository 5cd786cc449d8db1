//! Finds voters that cannot reach each other.
//!
//! A member's status only shows whether it is connected to the leader. A broken connection between two followers
//! goes unnoticed until the leader stops:
//!
//! ```text
//!        1 (leader)
//!       / \            all three are healthy, and none can be lost
//!      0 ✗ 2
//! ```
//!
//! A `PeerFailure` is a connection failure that one voter reports. A single report is [not
//! reliable](crate::value::metrics::MemberMetrics::connected), so we look for a second piece of evidence.
//! In the diagram, the failure is confirmed once both 0 and 2 report it.
//!
//! A voter reports a failure in its metrics and in its log. The metrics only change when TCP gives up on the open
//! connections, which takes almost three minutes. The log shows the failure within about 30 seconds.

use std::{collections::BTreeMap, fmt};

use crate::{
    value::{
        certificate::Side,
        member::{Id, Role, Status, quorum},
        object::ObjectKey,
        options::option,
    },
    world::observed::{EtcdState, Live, Pod},
};

/// A reported connection failure between two voters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerFailure {
    /// The names of the two voters. The first one reported the failure.
    pub ends: [String; 2],
    /// Whether the failure is confirmed. Any of these confirms it: both voters report the failure, the failure has left
    /// one voter without a leader, or the first voter has never managed to dial a peer.
    pub is_confirmed: bool,
    /// Whether only the second voter can open a connection.
    pub is_one_way: bool,
    /// The connection error that either voter logged about the other.
    pub error: Option<String>,
}

impl PeerFailure {
    /// Whether the named member is one of the two voters.
    pub fn involves_member(&self, name: &str) -> bool {
        self.ends.iter().any(|end| end == name)
    }
}

impl fmt::Display for PeerFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [first, second] = &self.ends;
        if self.is_one_way {
            write!(f, "{first} cannot open a connection to {second}")?;
        } else if self.is_confirmed {
            write!(f, "{} and {} cannot reach each other", first.min(second), first.max(second))?;
        } else {
            write!(
                f,
                "{first} reports no connection to {second}, but {second} does not confirm the failure"
            )?;
        }
        self.error.iter().try_for_each(|error| write!(f, " ({error})"))
    }
}

/// Returns the connection failures reported between responding voters. Reports about a follower and its leader are
/// ignored, because those two are evidently connected. The exception is when either voter cannot dial any peer.
pub fn reported_failures(etcd_state: &EtcdState) -> Vec<PeerFailure> {
    let voters: Vec<(&String, &Status)> = responding_voters(etcd_state).collect();
    let pairs = voters
        .iter()
        .enumerate()
        .flat_map(|(index, voter)| voters[..index].iter().map(move |earlier| [*earlier, *voter]));
    pairs.filter_map(|pair| failure_between(etcd_state, pair)).collect()
}

/// Returns the confirmed connection failures between voters.
pub fn confirmed_failures(etcd_state: &EtcdState) -> Vec<PeerFailure> {
    reported_failures(etcd_state).into_iter().filter(|failure| failure.is_confirmed).collect()
}

/// Returns the members whose logs could confirm or explain a reported connection failure.
pub fn members_with_relevant_logs(etcd_state: &EtcdState) -> Vec<String> {
    let mut names: Vec<String> = reported_failures(etcd_state)
        .into_iter()
        .map(|PeerFailure { ends: [first, second], is_one_way, .. }| if is_one_way { first } else { second })
        .collect();
    names.sort();
    names.dedup();
    names
}

/// The peers that each member has recently logged as unreachable, each with the error. Keyed by member name.
pub(crate) type LoggedFailures = BTreeMap<String, BTreeMap<Id, String>>;

/// Returns the voters whose logs could confirm a failure that no metric shows yet. A follower evidently reaches its
/// leader, so the list is empty unless there are at least two followers.
pub(crate) fn followers_to_check(etcd_state: &EtcdState) -> Vec<String> {
    let followers = responding_voters(etcd_state).filter(|(_, status)| status.leader != status.member_id);
    let names: Vec<String> = followers.map(|(name, _)| name.clone()).collect();
    if names.len() < 2 { Vec::new() } else { names }
}

/// Explains why the members' logs cannot show connection failures, which we find as JSON warnings in the container's
/// output. Returns `None` if they can, or if the StatefulSet is missing.
pub(crate) fn why_logs_hide_failures(live: &Live, stateful_set: &ObjectKey) -> Option<String> {
    let set = live.as_started(live.object(stateful_set)?);
    let etcd = set.etcd()?;
    let unless_one_of = |name: &str, usable: &[&str]| {
        let value = option(etcd, name)?;
        let is_usable = value.split(',').any(|item| usable.contains(&item));
        (!is_usable).then(|| format!("the members run with `--{name}={value}`"))
    };
    unless_one_of("log-level", &["debug", "info", "warn"])
        .or_else(|| unless_one_of("log-format", &["json"]))
        .or_else(|| {
            unless_one_of("log-outputs", &["default", "stderr", "stdout", "/dev/stderr", "/dev/stdout"])
        })
}

/// Adds the failures that both voters have logged about each other to their metrics.
///
/// A failure in only one log is left out. After every restart, the peers log the restarted member as unreachable until
/// DNS returns its new address, although that member is already connected to them.
pub(crate) fn add_mutual_failures(etcd_state: &mut EtcdState, logged: &LoggedFailures) {
    let voters: Vec<(String, Id)> =
        responding_voters(etcd_state).map(|(name, status)| (name.clone(), status.member_id)).collect();
    let error = |from: &String, to: &Id| logged.get(from)?.get(to);
    for (name, id) in &voters {
        let Some(Ok(metrics)) = etcd_state.metrics.get_mut(name) else { continue };
        for (peer_name, peer_id) in &voters {
            if let (Some(error), Some(_)) = (error(name, peer_id), error(peer_name, id)) {
                metrics.unreached.insert(*peer_id, error.clone());
            }
        }
    }
}

/// Corrects the metrics for the connections that only work one way while an adoption restarts members without peer TLS.
///
/// A restarted member cannot verify the certificates of the members that have yet to restart, which may be self-signed.
/// But those members dial it, and that carries Raft messages in both directions. Two signs are then misleading:
///
/// - The first restarted member has dialled nobody.
/// - An old member's metrics show the restarted member as disconnected. A delayed error from the previous pod marks the
///   connection as lost, and the new pod never dials in to correct that.
///
/// A real failure is still confirmed by the old member's log.
pub(crate) fn excuse_one_way_connections(etcd_state: &mut EtcdState, pods: &[Pod]) {
    let pod_of = |name: &str| pods.iter().find(|pod| pod.name == name);
    let is_restarted = |name: &str| pod_of(name).is_some_and(|pod| pod.plain.contains(&Side::Peer));
    let is_old = |name: &str| pod_of(name).is_some_and(|pod| pod.foreign.is_some()) && !is_restarted(name);
    let restarted = responding_voters(etcd_state).filter(|(name, _)| is_restarted(name));
    let restarted_ids = Vec::from_iter(restarted.map(|(_, status)| status.member_id));
    let dialable = responding_voters(etcd_state).filter(|(name, _)| !is_old(name)).count();
    for (name, metrics) in &mut etcd_state.metrics {
        let Ok(metrics) = metrics else { continue };
        if is_restarted(name) && dialable == 1 {
            metrics.dials_nobody = false;
        }
        if is_old(name)
            && let Some(connected) = &mut metrics.connected
        {
            connected.extend(&restarted_ids);
        }
    }
}

/// Whether a failure is only confirmed because of a log. Such a failure may already have ended.
pub(crate) fn has_failure_that_depends_on_logs(etcd_state: &EtcdState) -> bool {
    let mut without_logs = etcd_state.clone();
    without_logs.metrics.values_mut().flatten().for_each(|metrics| metrics.unreached.clear());
    confirmed_failures(etcd_state).len() > confirmed_failures(&without_logs).len()
}

/// Whether the other members show that a voter is active, even if this tool cannot reach it. The cluster must have
/// a quorum, and the voter must be the leader or be heard by a responding voter.
pub fn is_heard_by_peers(etcd_state: &EtcdState, id: Id) -> bool {
    let hears = |name: &String| matches!(etcd_state.metrics.get(name), Some(Ok(metrics)) if metrics.heard.contains(&id));
    etcd_state.linearizable
        && (etcd_state.leader() == Some(id) || responding_voters(etcd_state).any(|(name, _)| hears(name)))
}

/// Returns the name and status of each responding voter.
pub fn responding_voters(etcd_state: &EtcdState) -> impl Iterator<Item = (&String, &Status)> {
    let responses =
        etcd_state.statuses.iter().filter_map(|(name, status)| Some((name, status.as_ref().ok()?)));
    responses.filter(|(_, status)| {
        etcd_state
            .membership
            .members
            .iter()
            .any(|member| member.id == status.member_id && member.role == Role::Voter)
    })
}

/// Returns the connection failure between two voters. The reporting voter comes first in `ends`. Returns `None` if
/// neither voter reports a failure. Also returns `None` for a leader and its follower, if both can dial.
fn failure_between(etcd_state: &EtcdState, [first, second]: [(&String, &Status); 2]) -> Option<PeerFailure> {
    let follows = |follower: &Status, leader: &Status| follower.leader == leader.member_id;
    let metrics = |name: &String| etcd_state.metrics.get(name)?.as_ref().ok();
    // A member that cannot dial still has a leader, because the others dial it. This is still a fault, because two
    // members that cannot dial could not connect to each other.
    let cannot_dial = |(name, status): (&String, &Status)| {
        status.leader != Id(0) && metrics(name).is_some_and(|metrics| metrics.dials_nobody)
    };
    let [first, second] = if cannot_dial(second) { [second, first] } else { [first, second] };
    // A follower reaches its leader, whatever its metrics say.
    if !cannot_dial(first) && (follows(first.1, second.1) || follows(second.1, first.1)) {
        return None;
    }
    let reports_disconnected = |from: (&String, &Status), to: (&String, &Status)| {
        metrics(from.0).is_some_and(|metrics| metrics.cannot_reach(to.1.member_id))
    };
    let [first, second] = if reports_disconnected(first, second) { [first, second] } else { [second, first] };
    // A voter without a leader confirms the failure in two cases: the peer is the leader, or the peer has no leader
    // either.
    let is_leaderless_because_of = |voter: &Status, peer: &Status| {
        voter.leader == Id(0) && (peer.leader == Id(0) || follows(peer, peer))
    };
    let error = |from: (&String, &Status), to: (&String, &Status)| {
        metrics(from.0)?.unreached.get(&to.1.member_id).cloned()
    };
    reports_disconnected(first, second).then(|| PeerFailure {
        ends: [first.0.clone(), second.0.clone()],
        is_one_way: cannot_dial(first),
        is_confirmed: cannot_dial(first)
            || reports_disconnected(second, first)
            || is_leaderless_because_of(first.1, second.1)
            || is_leaderless_because_of(second.1, first.1),
        error: error(first, second).or_else(|| error(second, first)),
    })
}

/// Returns how many of the `healthy` voters the cluster can lose in the worst case. The cluster survives if a remaining
/// voter can reach a quorum, and so become leader. `voters` includes the unhealthy voters.
pub fn can_lose(healthy: &[&str], voters: usize, peer_failures: &[PeerFailure]) -> usize {
    let reaches = |voter: &str, peer: &str| {
        voter == peer
            || !peer_failures
                .iter()
                .any(|failure| failure.involves_member(voter) && failure.involves_member(peer))
    };
    let can_lead = |rest: &[&str]| {
        rest.iter().any(|voter| rest.iter().filter(|peer| reaches(voter, peer)).count() >= quorum(voters))
    };
    let spare = healthy.len().saturating_sub(quorum(voters));
    if peer_failures.is_empty() {
        return spare;
    }
    // With broken connections it matters which voters fail, so try every subset. Bit `n` of `failed` represents
    // `healthy[n]`.
    let without = |failed: u32| -> Vec<&str> {
        (0..).zip(healthy).filter(|(index, _)| failed >> index & 1 == 0).map(|(_, name)| *name).collect()
    };
    let fatal = (0..1_u32 << healthy.len()).filter(|failed| !can_lead(&without(*failed)));
    fatal.map(|failed| (failed.count_ones() as usize).saturating_sub(1)).min().unwrap_or(spare)
}

#[cfg(test)]
mod tests;
