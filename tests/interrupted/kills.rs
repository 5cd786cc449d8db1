//! Simulates members that are killed periodically, and tests that the advice is the same in each phase of the cycle.

use std::collections::BTreeSet;

use etcdctl_stack::{
    output::render::{self, Style},
    plan::Intent,
    report::status,
    value::{command::Target, object::items},
    world::observed::{FailedProbe, LastExit, ProbeKind},
};
use jiff::{SignedDuration, Timestamp};

use crate::{
    drive::bootstrapped,
    incidents::Incident,
    problems::OUT_OF_MEMORY,
    simulator::{Pod, Simulator, State},
    texts::Texts as _,
};

/// An environment variable that makes the liveness probe fail. The simulator supports no other kind of edit.
pub const BREAKS_PROBE: &str = "BREAKS_PROBE";

/// How long a process runs before it is killed.
const LIFETIME: SignedDuration = SignedDuration::from_secs(30);

// These stand for the log tail of a killed process.
const STOPPED_BY_KUBELET: &str = "stopped by the kubelet";
const STOPPED_BY_OTHER: &str = "stopped by another process";

impl Pod {
    /// Records an exit as Kubernetes would report it.
    pub fn record_exit(&mut self, words: &str, now: Timestamp) {
        let (reason, code) = match words {
            STOPPED_BY_KUBELET => ("Completed", 0),
            STOPPED_BY_OTHER => ("Error", 137),
            OUT_OF_MEMORY => ("OOMKilled", 137),
            _ => ("Error", 1),
        };
        let exit = LastExit {
            count: self.restarts,
            started_at: self.started_at.take().or(Some(now)),
            restarted_at: None,
            reason: reason.into(),
            code,
            failed_probe: (words == STOPPED_BY_KUBELET).then_some(FailedProbe {
                kind: ProbeKind::Liveness,
                message: None,
                is_confirmed: true,
            }),
        };
        self.last_exit = Some((now, exit));
    }
}

impl State {
    pub fn last_exit(&self, ordinal: usize) -> Option<LastExit> {
        let pod = &self.pods[&ordinal];
        let (_, exit) = pod.last_exit.clone()?;
        Some(LastExit { restarted_at: pod.started_at, ..exit })
    }

    /// Records how etcd exits in a pod that is now being deleted.
    pub fn record_last_status(&mut self, ordinal: usize) {
        let Some(mut pod) = self.pod(ordinal).filter(|pod| !pod.terminating) else { return };
        if self.runs(ordinal) {
            let is_killed = self.problems.kills_stopping_members;
            pod.last_exit = Some(LastExit { code: if is_killed { 137 } else { 0 }, ..LastExit::default() });
            self.problems.behind_their_log.extend(is_killed.then_some(ordinal));
        }
        self.problems.deleted_pods.insert(ordinal, pod);
    }

    pub fn kill_periodically(&mut self) {
        if self.problems.killed.is_empty() && !self.problems.was_probe_broken {
            return;
        }
        for ordinal in 0..self.urls.len() {
            let is_due = self.runs(ordinal)
                && !self.problems.on_not_ready_nodes.contains(&ordinal)
                && self.pods[&ordinal].started_at.is_some_and(|at| at + LIFETIME <= self.now);
            let words = if is_due && self.problems.killed.contains(&ordinal) {
                STOPPED_BY_OTHER
            } else if is_due && self.has_broken_probe(ordinal) {
                STOPPED_BY_KUBELET
            } else {
                continue;
            };
            // If this kill costs the quorum, the tool is not to blame.
            self.excuse();
            self.die(ordinal, words);
        }
    }

    fn has_broken_probe(&self, ordinal: usize) -> bool {
        self.container(ordinal)
            .is_some_and(|etcd| items(&etcd["env"]).any(|variable| variable["name"] == BREAKS_PROBE))
    }
}

/// Returns the advice of `status`, after checking that it stays the same for two cycles.
fn advice_in_every_phase(world: &Simulator) -> String {
    let mut advice = BTreeSet::new();
    let mut health = BTreeSet::new();
    for _ in 0..70 {
        let observed = world.observed(&Intent::default());
        let status = status::of(&world.plan(), &world.desired, &observed, world.read().now);
        let text = render::status(
            &status,
            &Target::file("orders.toml"),
            render::Metrics::Hidden,
            Style { color: false, width: 10_000 },
        );
        assert!(text.lines().next().is_some_and(|headline| headline.contains("restarting")), "{text}");
        assert!(status.attention.texts().concat().contains("restarting"), "{text}");
        advice.insert(text.split_once("Next: ").expect("a next step").1.to_owned());
        health.insert(status.healthy);
        world.let_time_pass(3);
    }
    assert!(health.contains(&Some(true)) && health.contains(&Some(false)), "{health:?}");
    assert_eq!(advice.len(), 1, "{advice:#?}");
    advice.pop_first().expect("one")
}

#[test]
fn advice_for_periodic_kills_is_the_same_in_each_phase() {
    for (members, incident, expected) in [
        (3, Incident::BrokenProbe, "etcdctl-stack apply orders.toml --take"),
        (1, Incident::BrokenProbe, "etcdctl-stack apply orders.toml --take"),
        (3, Incident::Killed(1), "find out what stops etcd on orders-0."),
        (3, Incident::Killed(3), "find out what stops etcd on orders-0, orders-1 and orders-2."),
    ] {
        let world = bootstrapped(members);
        incident.befalls(&world);
        let advice = advice_in_every_phase(&world);
        assert!(advice.starts_with(expected), "{incident:?}: {advice}");
    }
}
