//! Checks that the voters are healthy enough for a step to go ahead.
//!
//! This module queries the voters, and `rules::health` evaluates their responses. The *target* is the voter that the
//! step removes, restarts or defragments. `due` is the highest commit index that any voter reports, and a healthy
//! voter applies that entry within `KEEPS_UP`.
//!
//! For example, there are three voters and orders-2 is down. Restarting orders-2 is safe, because the cluster already
//! works without it. Restarting orders-0 would lose the quorum, so the run waits up to 30 s for orders-2 to recover,
//! and then fails.

use std::time::Duration;

use futures::future::join_all;

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, Probe, Retryable},
};
use crate::{
    value::member::{Alarm, MemberProblem, Membership, Role, Status, committed},
    world::{
        observed::{Damage, EtcdState, Fetched, IdentityMismatch, Lookup, Node, Pod},
        rules::{
            damage::{self, Responder},
            health::{Health, TooFew, Voter, member_problem},
        },
        step::Precondition,
    },
};

/// How long to wait for members to become healthy. This allows for an election, plus the five seconds for which peers
/// must be connected before etcd accepts a membership change.
pub(super) const SETTLE: Duration = Duration::from_secs(30);

/// Why a precondition does not hold, and what is wrong with each voter.
struct Objection {
    /// A phrase that completes "waiting for ..." in the progress message.
    waiting_for: String,
    reason: String,
    details: Vec<String>,
}

impl<W: World> Run<'_, W> {
    /// Waits until the voters are healthy enough for the precondition. Fails with the latest problem after `SETTLE`.
    pub(super) async fn wait_until_healthy_enough(
        &mut self,
        precondition: &Precondition,
    ) -> Result<(), Halt> {
        let healthy = self.poll_until_done(Deadline::After(SETTLE), HALF_A_SECOND, async |run| {
            let Some(Objection { waiting_for, reason, details }) =
                run.check_health_precondition(precondition).await?
            else {
                return Ok(Probe::Done(()));
            };
            run.report_waiting_for(waiting_for);
            Ok(Probe::NotYet(Halt::with_details(reason, details)))
        });
        healthy.await?.or_halt(|objection| objection)
    }

    /// Checks whether the voters are healthy enough for the precondition, without waiting for them to recover.
    pub(super) async fn is_healthy_enough_now(&mut self, precondition: &Precondition) -> Result<bool, Halt> {
        Ok(self.check_health_precondition(precondition).await?.is_none())
    }

    /// Returns the reason why the precondition does not hold, or `None` if it does. Waits for the member list first,
    /// unless the precondition is for a restart. A restart can be checked without the list.
    async fn check_health_precondition(
        &mut self,
        precondition: &Precondition,
    ) -> Result<Option<Objection>, Halt> {
        if let Precondition::MayRestart { ordinal, .. } = precondition {
            return self.check_restart_is_safe(precondition, *ordinal).await;
        }
        let membership = self.wait_for_member_list().await?;
        Ok(self.check_voters_and_alarms(precondition, &membership).await)
    }

    /// Queries every voter, and returns an objection if too few are healthy or an alarm forbids the change.
    ///
    /// If the precondition targets a specific voter or needs all voters to be healthy, the alarms must also be
    /// readable.
    async fn check_voters_and_alarms(
        &mut self,
        precondition: &Precondition,
        membership: &Membership,
    ) -> Option<Objection> {
        let alarms = self.read_active_alarms().await;
        let alarms_error = alarms.as_ref().err().map(|reason| format!("alarms cannot be read: {reason}"));
        let health = self.assess_voters(membership, alarms.unwrap_or_default()).await;
        let target = health.target(precondition);
        let needs_alarms = target.is_some() || *precondition == Precondition::VotersHealthy;
        let alarm = health.forbidding(precondition).first().map(|alarm| alarm.describe());
        let alarm = if needs_alarms { alarm.or(alarms_error) } else { alarm };
        let too_few = health.too_few(precondition);
        let reason = too_few.as_ref().map(ToString::to_string).or_else(|| alarm.clone())?;
        let required_voters = match too_few {
            Some(TooFew { needs, voters, .. }) if needs < voters => format!("{needs} of {voters} voters"),
            _ => "every voter".to_owned(),
        };
        let mut others = health.voters.iter().filter(|voter| Some(*voter) != target);
        let other_complaint = others.find_map(Voter::complains).or_else(|| alarm.clone());
        let waiting_for =
            format!("{required_voters} to be healthy: {}", other_complaint.unwrap_or_else(|| reason.clone()));
        let details = health.complaints().into_iter().chain(alarm.filter(|alarm| *alarm != reason)).collect();
        Some(Objection { waiting_for, reason, details })
    }

    /// Returns the reason why this member must not restart now, if any. A member without a pod can always restart.
    /// This does not wait for the member list, because the restart may be needed to restore the quorum.
    async fn check_restart_is_safe(
        &mut self,
        precondition: &Precondition,
        ordinal: usize,
    ) -> Result<Option<Objection>, Halt> {
        let Some(pod) = self.pod(ordinal).await? else { return Ok(None) };
        match self.try_read_member_list(None).await? {
            Retryable::Succeeded(membership) => {
                Ok(self.check_voters_and_alarms(precondition, &membership).await)
            }
            Retryable::TryAgain(list_error) => {
                let is_responsive = self.world.status(ordinal).await.is_ok();
                Ok(self.check_restart_without_member_list(ordinal, &pod, is_responsive, list_error).await)
            }
        }
    }

    /// Checks whether a pod can be restarted when no voter returns the member list, which may mean that the quorum is
    /// lost. Returns `None` if the restart is safe.
    async fn check_restart_without_member_list(
        &self,
        ordinal: usize,
        pod: &Pod,
        is_responsive: bool,
        list_error: String,
    ) -> Option<Objection> {
        let node = match &pod.node {
            Some(node) => Some(self.world.node(node).await),
            None => None,
        };
        // The Helm chart's Jobs cannot read nodes, but a response from the kubelet also shows that the status is current.
        let has_kubelet_responded = matches!(node, Some(Lookup::Failed(_)))
            && self.world.evidence(ordinal, None).await.has_kubelet_responded();
        let node_to_check = if has_kubelet_responded { None } else { node };
        let objection = restart_risk_without_quorum(pod, is_responsive, node_to_check.as_ref())?;
        let reason = format!("{objection}, and no voter returned the member list: {list_error}");
        Some(Objection {
            waiting_for: format!("a voter to answer: {list_error}"),
            reason,
            details: Vec::new(),
        })
    }

    /// Queries all voters concurrently. Determines each voter's problem, if any, and whether the cluster already works
    /// without that voter.
    async fn assess_voters(&mut self, membership: &Membership, alarms: Vec<Alarm>) -> Health {
        let etcd_state = self.read_voter_health(membership, alarms).await;
        let mut voters = Vec::new();
        for member in membership.members.iter().filter(|member| member.role == Role::Voter) {
            let ordinal = self.names.ordinal(member);
            let name = ordinal.map(|ordinal| self.names.member(ordinal));
            let problem = name
                .as_ref()
                .map_or(Some(MemberProblem::Unknown), |name| member_problem(&etcd_state, member, name));
            voters.push(Voter {
                id: member.id,
                ordinal,
                peer_url: member.peer_urls.first().cloned().unwrap_or_default(),
                problem,
                is_done_without: match ordinal {
                    Some(ordinal) => self.cluster_works_without(&etcd_state, ordinal).await,
                    None => false,
                },
                name: name.unwrap_or_else(|| format!("member {}", member.id)),
            });
        }
        Health { voters, alarms: etcd_state.blamed_alarms() }
    }

    /// Returns true if the cluster appears to work without this member already. Either the member lags behind, or it
    /// has no Ready pod and is unresponsive or leaderless.
    ///
    /// A member that this tool cannot reach might still be working. `rules::health` therefore also checks that the
    /// member's vote is not needed.
    async fn cluster_works_without(&self, etcd_state: &EtcdState, ordinal: usize) -> bool {
        match etcd_state.statuses.get(&self.names.member(ordinal)) {
            Some(Ok(status)) if etcd_state.membership.lags(status, etcd_state.due) => true,
            Some(Ok(status)) if status.leader.0 != 0 => false,
            _ => !self.world.pod(ordinal).await.found().is_some_and(|pod| pod.ready),
        }
    }

    /// Reads each voter's status, and determines the commit index that all voters should have applied.
    ///
    /// A voter that is behind gets a moment to catch up, so that a recent write does not make it look slow. A voter
    /// that runs on the data of another member or cluster is treated as unresponsive.
    pub(super) async fn read_voter_health(&self, membership: &Membership, alarms: Vec<Alarm>) -> EtcdState {
        let reject_mismatch = |ordinal: usize, status: Status| match IdentityMismatch::detect(
            &self.names.member(ordinal),
            &status,
            &self.journal,
        ) {
            Some(mismatch) => Err(Failure::NotNow(format!("its pod runs on {mismatch}"))),
            None => Ok(status),
        };
        let ask = async |ordinal: usize| {
            (ordinal, self.world.status(ordinal).await.and_then(|status| reject_mismatch(ordinal, status)))
        };
        let first_responses = join_all(self.voter_ordinals(membership).into_iter().map(ask)).await;
        let due = committed(first_responses.iter().filter_map(|(_, status)| status.as_ref().ok()));
        let final_responses = first_responses.into_iter().map(async |(ordinal, status)| match status {
            Ok(status) if status.raft_applied_index < due => {
                (ordinal, self.wait_until_applied(ordinal, due).await)
            }
            response => (ordinal, response),
        });
        let named = |(ordinal, status): (usize, Result<Status, Failure>)| {
            (self.names.member(ordinal), status.map_err(|failure| failure.to_string()))
        };
        let statuses = join_all(final_responses).await.into_iter().map(named).collect();
        EtcdState {
            membership: membership.clone(),
            linearizable: true,
            statuses,
            damage: self.find_damage(membership, &alarms).await,
            alarms,
            due,
            auth: Fetched::NotRead,
            metrics: Default::default(),
        }
    }

    /// Compares the voters' data, if an alarm calls for that.
    pub(super) async fn find_damage(&self, membership: &Membership, alarms: &[Alarm]) -> Damage {
        if !damage::is_suspected(alarms, |id| membership.contains(id)) {
            return Damage::NotCompared;
        }
        let ask = async |ordinal: usize| {
            let status = self.world.status(ordinal).await.ok()?;
            // Once a voter lists the alarms, it has applied every write.
            let is_current = self.world.alarms(ordinal).await.is_ok();
            let hash = if is_current { self.world.hash(ordinal, 0).await.ok() } else { None };
            Some(Responder { id: status.member_id, leader: status.leader, hash })
        };
        let responders = join_all(self.voter_ordinals(membership).into_iter().map(ask)).await;
        damage::compare(&Vec::from_iter(responders.into_iter().flatten()), membership.voters())
    }

    /// Reads the active alarms from the voter that last returned the member list.
    pub(super) async fn read_active_alarms(&self) -> Result<Vec<Alarm>, Failure> {
        self.world.alarms(self.last_voter()?).await
    }
}

/// Returns the reason why a pod must not be deleted while the member list is unavailable, or `None` if that is safe.
///
/// - A responsive member is kept. Without a quorum it would not reopen its client port after a restart, so its data
///   could no longer be saved. (etcd's `server/embed/serve.go` waits for `ReadyNotify`.)
/// - A member whose node is NotReady or cannot be read is kept, because its peers may still be able to reach it.
/// - `node` is `None` if the pod is unscheduled, or its status is known to be current. Such a pod can be deleted.
fn restart_risk_without_quorum(
    pod: &Pod,
    is_responsive: bool,
    node: Option<&Lookup<Node>>,
) -> Option<String> {
    let name = &pod.name;
    if pod.ready || is_responsive {
        return Some(format!(
            "`{name}` is still responding, but the cluster has no quorum. After a restart, the member would \
             not respond until quorum is restored"
        ));
    }
    match (node?, &pod.node) {
        (Lookup::Found(Node { ready: true, .. }), _) => None,
        (Lookup::Failed(reason), Some(node)) => {
            Some(format!("`{name}` may still be serving its peers: node `{node}` cannot be read ({reason})"))
        }
        (_, node) => {
            let node = node.as_deref().unwrap_or_default();
            Some(format!("`{name}` may still be serving its peers: its node `{node}` is not Ready"))
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::{
        desired::Names,
        engine::execute::fake::{Fake, FakeState},
        value::member::Id,
    };

    fn run_precondition_check(fake: &Fake, precondition: &Precondition) -> Result<(), Halt> {
        fake.run(async |run| run.require_precondition(precondition).await)
    }

    fn may_restart(ordinal: usize) -> Precondition {
        Precondition::MayRestart { ordinal, full: false, unreachable: false }
    }

    fn may_remove(ordinal: usize) -> Precondition {
        Precondition::Removable { peer_url: Names::for_tests().peer_url(ordinal) }
    }

    type Change = fn(&mut FakeState);

    fn make_unresponsive(state: &mut FakeState, ordinal: usize) {
        state.statuses.remove(&ordinal);
        state.pods.get_mut(&ordinal).unwrap().ready = false;
    }

    #[test]
    fn without_a_member_list_only_members_known_to_be_down_may_restart() {
        let changes: [(bool, Change); 7] = [
            (true, |_| {}),
            (true, |state| state.pods.get_mut(&1).unwrap().node = None),
            (false, |state| state.pods.get_mut(&1).unwrap().ready = true),
            (false, |state| state.nodes.get_mut("node-1").unwrap().ready = false),
            (false, |state| drop(state.nodes.remove("node-1"))),
            (false, |state| {
                let status = state.statuses[&0].clone();
                state.statuses.insert(1, Status { leader: Id(0), ..status });
            }),
            (false, |state| drop(state.statuses.insert(1, state.statuses[&0].clone()))),
        ];
        for (number, (is_allowed, change)) in changes.into_iter().enumerate() {
            let fake = Fake::of(3);
            fake.state().membership = None;
            make_unresponsive(&mut fake.state(), 1);
            change(&mut fake.state());
            assert_eq!(run_precondition_check(&fake, &may_restart(1)).is_ok(), is_allowed, "{number}");
        }
    }

    #[test]
    fn member_on_a_forbidden_node_may_restart_without_quorum_only_if_its_kubelet_responds() {
        for are_logs_readable in [true, false] {
            let fake = Fake::of(2);
            fake.state().membership = None;
            fake.state().are_nodes_forbidden = true;
            fake.state().are_logs_readable = are_logs_readable;
            make_unresponsive(&mut fake.state(), 1);
            assert_eq!(run_precondition_check(&fake, &may_restart(1)).is_ok(), are_logs_readable);
        }
    }

    #[test]
    fn corrupt_alarm_only_allows_removing_the_corrupt_member() {
        let removable = |fake: &Fake, ordinal| run_precondition_check(fake, &may_remove(ordinal)).is_ok();
        let fake = Fake::of(3);
        fake.raise_alarm(2, "CORRUPT");
        assert!(removable(&fake, 2) && !removable(&fake, 1));
        assert!(run_precondition_check(&fake, &Precondition::VotersHealthy).is_err());
        assert!(run_precondition_check(&fake, &may_restart(1)).is_err());
        make_unresponsive(&mut fake.state(), 1);
        assert!(!removable(&fake, 2), "one of two would be left");
    }

    #[test]
    fn nospace_alarm_only_allows_removals_and_restarts_that_add_space() {
        let fake = Fake::of(3);
        fake.raise_alarm(2, "NOSPACE");
        let full = Precondition::MayRestart { ordinal: 1, full: true, unreachable: false };
        assert!(run_precondition_check(&fake, &full).is_ok());
        let Err(Halt::Stopped { reason, .. }) = run_precondition_check(&fake, &may_restart(1)) else {
            panic!("it may restart")
        };
        assert_eq!(
            reason.text(),
            "NOSPACE alarm on member a2: etcd refuses every write until the alarm is cleared"
        );
        assert!(run_precondition_check(&fake, &Precondition::VotersHealthy).is_err());
        assert!(run_precondition_check(&fake, &may_remove(2)).is_ok());
    }

    /// Returns a cluster of three in which orders-1 is 1000 entries behind, and applies `pace` entries every 100 ms.
    fn cluster_with_lagging_voter(pace: u64) -> Fake {
        let fake = Fake::of(3);
        fake.state().statuses.values_mut().for_each(|status| status.raft_index = 1007);
        for ordinal in [0, 2] {
            fake.state().statuses.get_mut(&ordinal).unwrap().raft_applied_index = 1007;
        }
        fake.state().apply_rates.insert(1, pace);
        fake
    }

    #[test]
    fn lagging_voter_blocks_changes_to_other_voters() {
        for precondition in [may_remove(2), may_restart(2), Precondition::VotersHealthy] {
            let fake = cluster_with_lagging_voter(1);
            let Err(Halt::Stopped { details, .. }) = run_precondition_check(&fake, &precondition) else {
                panic!("{precondition:?} holds")
            };
            let [detail] = &details[..] else { panic!("{details:?}") };
            assert!(
                detail.text().starts_with("orders-1 is not keeping up with the leader: it is "),
                "{detail:?}"
            );
            let fake = cluster_with_lagging_voter(100);
            assert!(run_precondition_check(&fake, &precondition).is_ok(), "{precondition:?}");
        }
        let fake = cluster_with_lagging_voter(0);
        assert!(run_precondition_check(&fake, &may_remove(1)).is_ok());
    }

    #[test]
    fn blocked_removal_names_the_unhealthy_voter() {
        let fake = Fake::of(5);
        for ordinal in 2..5 {
            make_unresponsive(&mut fake.state(), ordinal);
        }
        let said = fake.run(async |run| {
            let halt = run.require_precondition(&may_remove(2)).await.unwrap_err();
            assert_matches!(halt, Halt::Stopped { details, .. } if details.len() == 3);
            run.said.clone().unwrap()
        });
        assert_eq!(said, "3 of 5 voters to be healthy: orders-3 does not answer: connection refused");
    }
}
