//! Distinguishes a member that is down from one that we merely cannot reach.
//!
//! This tool connects to members through port-forwards, and the guard through the pod network. If a member responds on
//! only one of these network paths, the other path is probably at fault.
//!
//! For example, on an overloaded machine this tool's connections to all five members time out while their pods are
//! Ready. The cluster's health is then unknown. If instead `orders-1` responds to this tool but not to the guard,
//! the member is healthy, but other pods cannot reach it.

use jiff::Timestamp;

use super::{MemberFacts, Roster};
use crate::{
    value::member::quorum,
    world::{
        observed::{Live, guard::Unreached},
        rules::peer_connections,
    },
};

impl MemberFacts<'_> {
    /// Returns the error from querying the member, provided that it otherwise looks healthy: its pod is Ready, its
    /// node is not reported as NotReady, and its log shows no fault.
    pub(crate) fn query_error_if_otherwise_healthy(&self) -> Option<&str> {
        let looks_healthy = self.seems_to_serve()
            && self.pod?.is_running()
            && self.not_ready_node().is_none()
            && self.identity_mismatch().is_none()
            && self.cause_from_evidence().is_none();
        if looks_healthy { self.status?.as_ref().err().map(String::as_str) } else { None }
    }
}

impl Roster<'_> {
    /// Whether too few voters respond to assess the cluster, although all voters otherwise look healthy. If the
    /// unresponsive voters were really down, the responding voters would report having no leader after an election
    /// timeout.
    pub(crate) fn seems_healthy_but_unreachable(&self) -> bool {
        let Some(etcd_state) = self.etcd_state else { return false };
        let mut unresponsive =
            self.members().filter(|member| member.is_voter() && member.response().is_none());
        peer_connections::responding_voters(etcd_state).count() < quorum(self.voters())
            && peer_connections::responding_voters(etcd_state).all(|(_, status)| status.leader.0 != 0)
            && self.unknown().next().is_none()
            && unresponsive.all(|member| member.query_error_if_otherwise_healthy().is_some())
    }

    /// Returns the members that this tool can reach but the guard cannot. Skips pods that changed recently, because
    /// the guard's report may predate the change.
    pub(crate) fn unreached_by_guard<'l>(&self, live: &'l Live, now: Timestamp) -> Vec<&'l Unreached> {
        let is_up = |unreached: &&Unreached| {
            self.members().filter(|member| member.name == unreached.member).any(|member| {
                let is_same_pod = member.pod.is_some_and(|pod| pod.ip == Some(unreached.address.ip()));
                member.response().is_some()
                    && is_same_pod
                    && member.pod.is_some_and(|pod| pod.ready && pod.has_stable_readiness(now))
            })
        };
        let obstacles = live.guard_obstacles.found().into_iter().flatten();
        obstacles.flat_map(|obstacle| &obstacle.unreached).filter(is_up).collect()
    }
}
