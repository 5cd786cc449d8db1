//! Explains why a member is not ready: with a one-line summary while the run waits, and with full diagnostics if the
//! wait fails. This module only reads from the cluster.

use std::time::Duration;

use futures::future::{join, join_all};
use jiff::Timestamp;

use super::{Halt, Run, World};
use crate::{
    desired::ORDINALS,
    value::{
        command::Command,
        message::{Message, message},
        reason::{Phase, Reason},
    },
    world::{
        observed::{Clue, Lookup, Pod, Pvc},
        roster::{Condition, PodFacts},
        rules::{causes, finalizers::Hold, memory},
    },
};

impl<W: World> Run<'_, W> {
    /// Describes the condition of a member's pod, or else its phase.
    pub(super) async fn summarize_pod(&self, ordinal: usize) -> String {
        let (pod, pvc) = join(self.world.pod(ordinal), self.world.pvc(ordinal)).await;
        if let Lookup::Failed(reason) = pod {
            return format!("the pod cannot be read: {reason}");
        }
        let pod = pod.found();
        let node = match pod.filter(|pod| !pod.ready || pod.terminating).and_then(|pod| pod.node.as_ref()) {
            Some(name) => self.world.node(name).await,
            None => Lookup::Absent,
        };
        // Once a pod is on a node, an error in its status is about a container, so its volumes are mounted.
        let needs_events = pod
            .is_none_or(|pod| pod.phase == Phase::Pending && (pod.node.is_none() || pod.problem.is_none()));
        let events =
            if needs_events { self.world.events(ordinal).await.unwrap_or_default() } else { Vec::new() };
        let refusal = events.iter().find(|event| event.reason == Reason::FailedCreate);
        let refusal = refusal.map(|event| event.message.as_str());
        match Condition::of_pod(PodFacts {
            pod,
            pvc: pvc.found(),
            node: node.found(),
            refusal,
            events: &events,
        }) {
            Some(condition) => condition.describe(),
            None => pod.map_or("no pod yet".to_owned(), describe_phase),
        }
    }

    /// Builds the error for a wait on a member that timed out. Its details cover what the user would look up next: the
    /// pod, node, PVC and finalizers, the likely cause, other clues, and the state of the quorum.
    pub(super) async fn diagnose_timeout(&mut self, ordinal: usize, reason: impl Into<Message>) -> Halt {
        self.template_change.timed_out_on = Some(ordinal);
        let mut details = self.diagnose_member(ordinal).await;
        details.extend(self.describe_quorum().await.map(Message::from));
        Halt::with_details(reason, details)
    }

    /// Returns the details of `diagnose_timeout` that are about the member itself.
    pub(super) async fn diagnose_member(&mut self, ordinal: usize) -> Vec<Message> {
        let name = self.names.member(ordinal);
        let id = self.journal.members.get(&name).map(|member| member.id);
        let (pod, evidence) = join(self.world.pod(ordinal), self.world.evidence(ordinal, id)).await;
        let mut details = vec![format!("pod {name}: {}", self.summarize_pod(ordinal).await)];
        if let Some(pod) = pod.found().filter(|pod| pod.is_running())
            && let Err(failure) = self.world.status(ordinal).await
        {
            let node = pod.node.as_ref().map_or_default(|node| format!(" ({node})"));
            details.push(format!("etcd on {name}{node}: {failure}"));
        }
        let pvc = self.world.pvc(ordinal).await;
        details.extend(pvc.found().and_then(describe_pvc_problem));
        details.extend(
            pod.found()
                .and_then(|pod| pod.problem.as_ref()?.said())
                .map(|said| format!("last log message: {said}")),
        );
        let mut details = Vec::from_iter(details.into_iter().map(Message::from));
        details.extend(pod.found().and_then(|pod| previous_log_hint(&self.names.namespace, pod)));
        details.extend(Hold::blocking_deletion(pod.found(), pvc.found()).map(|hold| {
            let remove = hold.removal_command(&self.names.namespace).bare();
            message!("{hold}; to unblock the deletion, run: {remove}", hold, remove)
        }));
        let pods = join_all((0..ORDINALS).map(|ordinal| self.world.pod(ordinal))).await;
        let pods: Vec<&Pod> = pods.iter().filter_map(Lookup::found).collect();
        let cause = causes::find_in_evidence(&name, &evidence, &pods, &self.names.peer_url(ordinal));
        details.extend(cause.iter().map(|cause| cause.describe_with_prefix().into()));
        let cure = cause
            .filter(|cause| cause.is_network_failure() || cause.is_unprovisioned_volume())
            .map(|cause| cause.suggest_fix(&name));
        details.extend(cure.map(|cure| message!("before you resume: {cure}", cure)));
        details.extend(Clue::format_new_clues(&evidence.clues(pod.found()), &mut [].into()));
        details
    }

    /// Returns a message for each member that has been OOM-killed since `began`.
    pub(super) async fn describe_oom_kills(&self, began: Timestamp) -> Vec<Message> {
        let stopped = self.world.now();
        let mut lines = Vec::new();
        for ordinal in 0..ORDINALS {
            while let Lookup::Found(pod) = self.world.pod(ordinal).await {
                let killed = memory::killed_since(&pod, began);
                // If the pod is Ready but etcd is unresponsive, the kubelet may not have reported the OOM kill yet.
                // Give it a few seconds.
                let is_final =
                    killed.is_some() || !pod.ready || self.has_elapsed(stopped, memory::REPORTED_WITHIN);
                if is_final || self.world.status(ordinal).await.is_ok() {
                    lines.extend(killed.map(Message::from));
                    break;
                }
                self.world.sleep(Duration::from_millis(500)).await;
            }
        }
        lines
    }

    /// Describes how many voters respond and whether they form a quorum. Returns `None` if the member list cannot be
    /// read.
    async fn describe_quorum(&mut self) -> Option<String> {
        let mut membership = None;
        for ordinal in 0..self.journal.members.len().max(1) {
            if membership.is_none() {
                membership = self.world.members(ordinal).await.ok();
            }
        }
        let voters = self.voter_ordinals(&membership?);
        let mut up = 0;
        for ordinal in &voters {
            up += usize::from(self.world.status(*ordinal).await.is_ok());
        }
        Some(describe_voter_count(up, voters.len()))
    }

    /// Names each recorded member that is down, and then counts the voters. This needs no quorum, but returns nothing if
    /// a pod cannot be read.
    pub(super) async fn describe_recorded_voters(&self) -> Vec<String> {
        let voters = self.recorded_ordinals();
        let mut lines = Vec::new();
        for ordinal in &voters {
            if let Lookup::Failed(_) = self.world.pod(*ordinal).await {
                return Vec::new();
            }
            if self.world.status(*ordinal).await.is_err() {
                let name = self.names.member(*ordinal);
                lines.push(format!("{name} does not respond ({})", self.summarize_pod(*ordinal).await));
            }
        }
        if !voters.is_empty() {
            lines.push(describe_voter_count(voters.len() - lines.len(), voters.len()));
        }
        lines
    }
}

fn describe_voter_count(up: usize, voters: usize) -> String {
    let quorum = crate::value::member::quorum(voters);
    let availability = match up {
        up if up < quorum => "unavailable",
        up if up == quorum => "available, but cannot lose another voter",
        _ => "serving",
    };
    format!("cluster: {up} of {voters} voters up, quorum {quorum}: {availability}")
}

/// Describes a pod's phase and restart count.
fn describe_phase(pod: &Pod) -> String {
    let state = if pod.terminating { "Terminating".to_owned() } else { pod.phase.to_string() };
    match pod.restarts {
        0 => state,
        1 => format!("{state}, restarted once"),
        count => format!("{state}, restarted {count} times"),
    }
}

/// Suggests the command that prints the previous container's log, if the pod's status does not show why etcd exits.
fn previous_log_hint(namespace: &str, pod: &Pod) -> Option<Message> {
    if !pod.problem.as_ref()?.is_unexplained_crash_loop() {
        return None;
    }
    let logs = Command::kubectl(["-n", namespace, "logs", &pod.name, "--previous"]).bare();
    Some(message!("to read the log of the previous container, run: {logs}", logs))
}

/// Returns a message if the PVC is being deleted or has lost its volume. A Pending PVC needs no message, because its
/// Events explain the problem.
fn describe_pvc_problem(pvc: &Pvc) -> Option<String> {
    if pvc.terminating {
        return Some(format!("PVC {} is being deleted", pvc.name));
    }
    (pvc.phase == Phase::Lost).then(|| format!("PVC {} is Lost: its volume is gone", pvc.name))
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;

    use super::*;
    use crate::{
        engine::execute::fake::Fake,
        world::observed::{Event, PodProblem},
    };

    fn pod() -> Pod {
        let healthy = Fake::of(1).state().pods[&0].clone();
        Pod { node: Some("node-1".to_owned()), ready: false, restarts: 3, ..healthy }
    }

    fn crashed_pod(reason: &str, exit_code: Option<i64>, log_tail: Option<&str>) -> Pod {
        let reason = reason.into();
        let message = "back-off 40s restarting failed container".to_owned();
        let log_tail = log_tail.map(str::to_owned);
        Pod { problem: Some(PodProblem { reason, message, log_tail, exit_code }), ..pod() }
    }

    #[test]
    fn crashed_pod_shows_its_condition_and_last_log_message() {
        let log = "invalid value \"many\" for flag -max-txn-ops: parse error\nUsage:\n\n  etcd [flags]";
        let fake = Fake::of(1);
        fake.state().pods.insert(0, crashed_pod("CrashLoopBackOff", Some(2), Some(log)));
        let details = fake.run(async |run| run.diagnose_member(0).await);
        assert_eq!(
            Vec::from_iter(details.iter().map(Message::text)),
            [
                "pod orders-0: exit code 2: etcd rejected its flags: check `[etcd]`",
                "last log message: invalid value \"many\" for flag -max-txn-ops: parse error",
            ]
        );
    }

    #[test]
    fn crash_loop_without_a_log_excerpt_suggests_reading_the_previous_log() {
        let hint = |code| previous_log_hint("etcd", &crashed_pod("CrashLoopBackOff", Some(code), None));
        assert!(hint(0).unwrap().text().ends_with("run: kubectl -n etcd logs orders-0 --previous"));
        assert_eq!(hint(2), None);
    }

    #[test]
    fn only_oom_kills_during_the_run_are_reported() {
        let fake = Fake::of(3);
        let began = fake.now();
        for (ordinal, seconds) in [(0, -60), (1, 5)] {
            fake.state().pods.get_mut(&ordinal).unwrap().killed_for_memory =
                Some(began + SignedDuration::from_secs(seconds));
        }
        let messages = fake.run(async |run| run.describe_oom_kills(began).await);
        let expected = format!("orders-1 was OOM-killed at 08:00:05 UTC: {}", memory::RAISE);
        assert_eq!(messages, [Message::from(expected)]);
        assert_eq!(fake.now(), began);
        // If a member is unresponsive but its pod is Ready, the run waits for the kubelet to report an OOM kill.
        fake.state().statuses.remove(&2);
        assert_eq!(fake.run(async |run| run.describe_oom_kills(began).await), messages);
        assert_eq!(fake.now(), began + memory::REPORTED_WITHIN);
    }

    #[test]
    fn pod_without_errors_shows_its_phase_and_restart_count() {
        assert_eq!(describe_phase(&pod()), "Running, restarted 3 times");
        let terminating_pod = Pod { terminating: true, restarts: 0, ..pod() };
        assert_eq!(describe_phase(&terminating_pod), "Terminating");
    }

    #[test]
    fn an_event_that_repeats_the_pods_state_is_left_out() {
        let crashed = crashed_pod("CrashLoopBackOff", Some(2), None);
        for (reason, message, pod, wanted) in [
            ("BackOff", "Back-off restarting failed container etcd", &crashed, false),
            ("Unhealthy", "Startup probe failed: connection refused", &crashed, false),
            ("FailedScheduling", "0/3 nodes are available", &crashed, false),
            ("FailedMount", "secret \"orders-server\" not found", &crashed, true),
            ("Unhealthy", "Liveness probe failed: timeout", &pod(), true),
        ] {
            let event = Event { at: None, pvc: None, reason: reason.into(), message: message.to_owned() };
            assert_eq!(event.adds_information_to(pod), wanted, "{event}");
        }
    }

    #[test]
    fn pvc_is_reported_only_if_lost_or_terminating() {
        let bound = Fake::of(1).state().pvcs[&0].clone();
        let pvc = |phase: &str| Pvc { phase: phase.into(), terminating: false, ..bound.clone() };
        assert_eq!(describe_pvc_problem(&pvc("Bound")), None);
        assert_eq!(
            describe_pvc_problem(&pvc("Lost")).as_deref(),
            Some("PVC data-orders-0 is Lost: its volume is gone")
        );
        assert_eq!(
            describe_pvc_problem(&Pvc { terminating: true, ..pvc("Bound") }).as_deref(),
            Some("PVC data-orders-0 is being deleted")
        );
    }
}
