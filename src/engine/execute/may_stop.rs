//! Checks, just before a step stops members, that they can start again and that the cluster can work without them.
//!
//! The planner has already applied `rules::stopping`, but the cluster may have changed since. This module applies the
//! same rules to fresh data. Members that are not serving clients can always be stopped.
//!
//! For example, a step restarts orders-1, but a new admission policy now rejects the stack's pods. A dry run of the
//! replacement pod reveals this. The run waits for up to 30 s and then fails, leaving the old pod running.

use futures::future::{OptionFuture, join, join_all};

use super::{
    Halt, Run, World,
    health::SETTLE,
    until::{Deadline, Probe, Retryable, SECOND},
};
use crate::{
    value::{certificate::Side, message::message},
    world::{
        observed::{EtcdState, Lookup},
        rules::{
            certificates, peer_connections,
            stopping::{Evidence, MemberStop, Obstacle, obstacles},
        },
    },
};

impl<W: World> Run<'_, W> {
    /// Waits until the members in `stops` are safe to stop, and fails if an obstacle persists.
    ///
    /// Returns `true` if it had to wait, in which case the caller must check the step's preconditions again.
    pub(super) async fn wait_until_safe_to_stop(&mut self, stops: &[MemberStop]) -> Result<bool, Halt> {
        let mut has_waited = false;
        let clear = self.poll_until_done(
            Deadline::After(SETTLE.min(self.rejection_timeout())),
            SECOND,
            async |run| {
                let Some((name, obstacle)) = run.first_obstacle_to_stopping(stops).await? else {
                    return Ok(Probe::Done(()));
                };
                has_waited = true;
                run.report_waiting_for(format!("it to be safe to stop {name}: {obstacle}"));
                let command = obstacle
                    .command(&run.names.namespace)
                    .map(|command| message!("run: {command}", command = command.bare()));
                Ok(Probe::NotYet(Halt::Stopped {
                    reason: message!(
                        "{consequence}: {obstacle}",
                        consequence = obstacle.describe_consequence(name),
                        obstacle
                    ),
                    details: [
                        message!("{name} was not stopped", name),
                        message!("help: {help}", help = obstacle.help()),
                    ]
                    .into_iter()
                    .chain(command)
                    .collect(),
                }))
            },
        );
        clear.await?.or_halt(|obstacle| obstacle)?;
        Ok(has_waited)
    }

    /// Returns the first obstacle to stopping a member that is serving clients, together with that member's name.
    ///
    /// All members share a pod template, so only the first replacement pod is dry-run.
    async fn first_obstacle_to_stopping<'s>(
        &mut self,
        stops: &'s [MemberStop],
    ) -> Result<Option<(&'s str, Obstacle)>, Halt> {
        let mut members = Vec::new();
        for stop in stops.iter().filter(|stop| stop.is_blocked_by_obstacles()) {
            let Some(pod) = self.pod(stop.ordinal).await? else { continue };
            // Skip members that are clearly down, so that their repair does not wait for the others to respond.
            if pod.ready || self.world.status(stop.ordinal).await.is_ok_and(|status| status.leader.0 != 0) {
                let pvc = if stop.deletes_pvc { self.read_member_pvc(stop.ordinal).await? } else { None };
                members.push((stop, pod, pvc));
            }
        }
        if members.is_empty() {
            return Ok(None);
        }
        let needs_peer_connections = members.iter().any(|(stop, ..)| stop.others_serve);
        let etcd_state = self.read_voter_statuses(needs_peer_connections).await?;
        let returning = members.iter().find(|(stop, ..)| stop.needs_a_pod());
        let admission =
            OptionFuture::from(returning.map(|(stop, ..)| self.world.successor(stop.ordinal))).await;
        let keys = [self.names.server_secret(), self.names.peer_secret(), self.names.operator_secret()];
        let secrets = if returning.is_some() {
            join_all(keys.iter().map(|key| self.world.secret(key))).await
        } else {
            Vec::new()
        };
        let secret_at = |index: usize| Some((&keys[index], secrets.get(index)?.found()?));
        let uses_tls = returning.is_some_and(|(_, pod, _)| !pod.plain.contains(&Side::Client));
        let trust_mismatch = secret_at(0).zip(secret_at(2)).and_then(|(server, operator)| {
            certificates::find_trust_mismatch(server, operator, certificates::Verification::Mutual)
        });
        let mounted =
            keys[..2].iter().zip(&secrets).filter(|(_, secret)| !matches!(secret, Lookup::Failed(_)));
        let mut evidence = Evidence {
            etcd_state: etcd_state.as_ref(),
            pod: None,
            pvc: None,
            admission: admission.as_ref(),
            mounted: mounted.map(|(key, secret)| (key.clone(), secret.found())).collect(),
            trust_mismatch: trust_mismatch.filter(|mismatch| mismatch.is_certain && uses_tls),
            trusted_finalizers: &self.names.trusted_finalizers,
            now: self.world.now(),
        };
        Ok(members.iter().find_map(|(stop, pod, pvc)| {
            evidence.pod = Some(pod);
            evidence.pvc = pvc.as_ref();
            let obstacle = obstacles(stop, &evidence).into_iter().next()?;
            if evidence.serves() { Some((stop.name.as_str(), obstacle)) } else { None }
        }))
    }

    /// Fetches the voters' current statuses. Returns `None` if no voter returns the member list.
    ///
    /// If the other members have to keep serving during a stop, also fetches each voter's peer connections from its
    /// metrics and its log. A stale log line only delays the step, because the caller keeps checking.
    async fn read_voter_statuses(&mut self, needs_peer_connections: bool) -> Result<Option<EtcdState>, Halt> {
        let Retryable::Succeeded(membership) = self.try_read_member_list(None).await? else {
            return Ok(None);
        };
        let alarms = self.read_active_alarms().await.unwrap_or_default();
        let mut etcd_state = self.read_voter_health(&membership, alarms).await;
        if needs_peer_connections {
            self.add_peer_connections(&mut etcd_state).await;
        }
        Ok(Some(etcd_state))
    }

    async fn add_peer_connections(&self, etcd_state: &mut EtcdState) {
        let ordinal = |name: &String| self.names.ordinal_named(name);
        let voters = peer_connections::responding_voters(etcd_state)
            .filter_map(|(name, _)| Some((name, ordinal(name)?)));
        let metrics = voters.map(async |(name, ordinal)| {
            (name.clone(), self.world.metrics(ordinal).await.map_err(|failure| failure.to_string()))
        });
        let followers = peer_connections::followers_to_check(etcd_state);
        let logs = followers.iter().filter_map(|name| Some((name, ordinal(name)?)));
        let logs = logs.map(async |(name, ordinal)| (name.clone(), self.world.unreached(ordinal).await));
        let (metrics, logged) = join(join_all(metrics), join_all(logs)).await;
        etcd_state.metrics = metrics.into_iter().collect();
        if !peer_connections::reported_failures(etcd_state).is_empty() {
            let pods = etcd_state.metrics.keys().filter_map(ordinal).map(|ordinal| self.world.pod(ordinal));
            let pods = Vec::from_iter(join_all(pods).await.iter().filter_map(Lookup::found).cloned());
            peer_connections::excuse_one_way_connections(etcd_state, &pods);
        }
        for name in peer_connections::members_with_relevant_logs(etcd_state) {
            if let (Some(ordinal), Some(Ok(metrics))) = (ordinal(&name), etcd_state.metrics.get_mut(&name)) {
                metrics.unreached = self.world.unreached(ordinal).await;
            }
        }
        peer_connections::add_mutual_failures(etcd_state, &logged.into_iter().collect());
    }
}
