//! Simulates conditions that make it unsafe to stop a member, because the member could not restart or the
//! others could not keep a quorum: broken peer connections, an unavailable admission webhook, and
//! finalizers. Also simulates an idle cluster, in which a member that has just received its data only
//! serves after the next log entry.

use std::collections::{BTreeMap, BTreeSet};

use etcdctl_stack::{
    value::{member::Id, member_log, metrics::MemberMetrics},
    world::observed::{DryRun, Evidence},
};

use crate::simulator::State;

pub const FINALIZER: &str = "example.com/hold";

#[derive(Clone, Debug, Default)]
pub struct Obstacles {
    /// Pairs of members that cannot reach each other, the lower ordinal first.
    pub severed: BTreeSet<(usize, usize)>,
    /// Whether the later member of each pair still counts the earlier one as connected, as etcd does.
    pub overcounts: bool,
    /// Whether logs may be read.
    pub shows_logs: bool,
    /// Whether the API server refuses every pod.
    pub refuses_pods: bool,
    /// The members whose pods, and whose PVCs, have a finalizer.
    pub held_pods: BTreeSet<usize>,
    pub held_pvcs: BTreeSet<usize>,
    pub api_server: crate::api_server::ApiServer,
    /// Whether volumes never grow.
    pub lacks_resizer: bool,
    pub resizer: crate::resizer::Resizer,
    /// Whether no client writes.
    pub is_idle: bool,
    /// In an idle cluster, the entry at which each process got its copy. It only serves after the next one.
    pub stalled: BTreeMap<usize, u64>,
}

impl Obstacles {
    pub fn is_severed(&self, one: usize, other: usize) -> bool {
        self.severed.contains(&(one.min(other), one.max(other)))
    }
}

/// The finalizers of a member's pod or PVC.
pub fn finalizers(held: &BTreeSet<usize>, ordinal: usize) -> Vec<String> {
    held.contains(&ordinal).then(|| FINALIZER.to_owned()).into_iter().collect()
}

impl State {
    /// The other members that run, with their IDs.
    fn peers(&self, ordinal: usize) -> impl Iterator<Item = (usize, Id)> {
        let running = (0..self.urls.len()).filter(move |other| *other != ordinal && self.runs(*other));
        running.filter_map(|other| Some((other, self.data(other)?.id)))
    }

    /// What a member's metrics say.
    pub fn metrics(&self, ordinal: usize) -> MemberMetrics {
        let counts =
            |other: usize| self.connected(ordinal, other) || self.obstacles.overcounts && other < ordinal;
        let connected = self.peers(ordinal).filter(|(other, _)| counts(*other)).map(|(_, id)| id);
        let heard =
            self.peers(ordinal).filter(|(other, _)| self.connected(ordinal, *other)).map(|(_, id)| id);
        MemberMetrics {
            heard: heard.collect(),
            connected: Some(connected.collect()),
            ..MemberMetrics::default()
        }
    }

    /// Whom its log calls unreachable.
    pub fn unreached(&self, ordinal: usize) -> BTreeMap<Id, String> {
        let lost = self
            .peers(ordinal)
            .filter(|(other, _)| self.obstacles.shows_logs && !self.connected(ordinal, *other));
        lost.map(|(_, id)| (id, "i/o timeout".to_owned())).collect()
    }

    /// What is reported about a member that is not Ready. Only a cut shows in its log.
    pub fn evidence(&self, ordinal: usize) -> Evidence {
        let cut = self.peers(ordinal).filter(|(other, _)| self.obstacles.is_severed(ordinal, *other));
        let errors = cut.map(|(other, _)| format!("dial tcp 10.0.0.{other}:2380: i/o timeout"));
        let is_full = self.problems.are_full
            && self.data(ordinal).is_some_and(|it| self.problems.hung.contains(&it.id));
        let errors = errors.chain(is_full.then(|| "no space left on device".to_owned()));
        let line = |error| {
            format!(
                "{} {}\n",
                self.now,
                serde_json::json!({ "level": "warn", "msg": "failed", "error": error })
            )
        };
        let mut evidence = Evidence::default();
        if let Some(event) = self.provisioning_event(ordinal) {
            evidence.events.push(event);
            evidence.read_at = Some(self.now);
        }
        evidence.events.extend(self.mount_event(ordinal));
        evidence.is_unpublished = self.is_only_ready(ordinal);
        // Without Nodes, only the kubelet's response shows that the pod's status is current.
        let scheduled = self.pod(ordinal).filter(|pod| self.problems.hides_nodes && pod.node.is_some());
        evidence.is_waiting_to_start = scheduled.as_ref().is_some_and(|pod| pod.phase == "Pending".into());
        let has_started = scheduled.is_some() && !evidence.is_waiting_to_start;
        evidence.log = (is_full || evidence.is_unpublished || self.runs(ordinal) || has_started)
            .then(|| member_log::lines(&errors.map(line).collect::<String>(), str::to_owned));
        evidence
    }

    /// The answer to a dry-run of a pod that exists.
    pub fn admission(&self) -> DryRun {
        match self.obstacles.refuses_pods {
            true => DryRun::Failed("failed calling webhook \"policy.example.com\"".to_owned()),
            false => DryRun::Exists,
        }
    }

    /// Notes which processes wait for another entry before they serve.
    pub fn stall(&mut self, index: u64) {
        let is_starting = |ordinal: &usize| self.runs(*ordinal) && !self.pods[ordinal].served;
        let starting: Vec<usize> =
            (0..self.urls.len()).filter(|_| self.obstacles.is_idle).filter(is_starting).collect();
        self.obstacles.stalled.retain(|ordinal, _| starting.contains(ordinal));
        for ordinal in starting {
            self.obstacles.stalled.entry(ordinal).or_insert(index);
        }
    }

    pub fn is_stalled(&self, ordinal: usize, index: u64) -> bool {
        self.obstacles.stalled.get(&ordinal) == Some(&index)
    }
}
