//! The inputs to planning.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{facts, removal::Removal};
use crate::{
    desired::Desired,
    value::{member::Id, options::port_of},
    world::{
        observed::{
            Observed, ResolvedIntent,
            journal::{RestoreSource, Restored},
        },
        roster::{MemberFacts, Roster},
    },
};

/// The inputs to planning: the desired state, the observed state and the requested operations.
#[derive(Clone, Copy)]
pub struct PlanContext<'a> {
    /// The objects that the stack file describes.
    pub desired: &'a Desired,
    /// The live objects, etcd's status and the dry-run results.
    pub observed: &'a Observed,
    /// The members, with everything known about them.
    pub roster: &'a Roster<'a>,
    /// The requested one-time operations.
    pub resolved_intent: &'a ResolvedIntent,
    /// Foreign fields to remove.
    pub removals: &'a [Removal],
    /// Whether a cluster is recorded.
    pub bootstrapped: bool,
    /// The recorded cluster ID, or `None` if it is missing or ambiguous.
    pub recorded: Option<Id>,
    /// The data that will replace the cluster's current data, if this is a restore.
    pub restore: Option<&'a Restored>,
    pub now: Timestamp,
}

impl<'a> PlanContext<'a> {
    /// Creates inputs with no recorded cluster, no fields to remove and no restore.
    pub fn new(
        desired: &'a Desired,
        observed: &'a Observed,
        roster: &'a Roster<'a>,
        resolved_intent: &'a ResolvedIntent,
        now: Timestamp,
    ) -> Self {
        PlanContext {
            desired,
            observed,
            roster,
            resolved_intent,
            removals: &[],
            bootstrapped: false,
            recorded: None,
            restore: None,
            now,
        }
    }

    /// Returns the ordinals of the members for which `test` is true.
    pub fn ordinals_where(self, test: impl Fn(&MemberFacts<'a>) -> bool) -> BTreeSet<usize> {
        self.roster.members().filter(|member| test(member)).map(|member| member.ordinal).collect()
    }

    /// Returns true if this stack has had a running cluster, even if a restore is about to replace its data.
    pub fn has_had_running_cluster(self) -> bool {
        self.bootstrapped || self.restore.is_some_and(|restored| restored.instead_of.is_some())
    }

    /// Returns the members' peer URLs from the journal. Empty when restoring a snapshot, which assigns new URLs.
    pub fn recorded_peer_urls(self) -> impl Iterator<Item = &'a str> {
        let is_snapshot =
            self.restore.is_some_and(|restored| matches!(restored.source, RestoreSource::Snapshot { .. }));
        let journal = if is_snapshot { None } else { self.observed.live.journal.found() };
        journal
            .into_iter()
            .flat_map(|journal| journal.members.values())
            .map(|member| member.peer_url.as_str())
    }

    /// Returns the members' current peer port if it differs from the stack file's. Changing the port would make the
    /// members unreachable. If the StatefulSet is missing, the port is still known from the journal.
    pub fn mismatched_peer_port(self) -> Option<u64> {
        let recorded = self.recorded_peer_urls().find_map(port_of).map(u64::from);
        let port = recorded.or_else(|| facts::live_port(self.desired, &self.observed.live, "peer"));
        port.filter(|port| *port != u64::from(self.desired.stack.ports.peer))
    }

    /// Returns the data directory that the members will use, or `None` if the run has yet to create it.
    pub fn planned_data_dir(self) -> Option<String> {
        match self.restore.map(|restored| &restored.source) {
            None => Some(facts::current_data_dir(self.desired, &self.observed.live)),
            Some(RestoreSource::DataDir(data_dir)) => Some(data_dir.clone()),
            Some(
                RestoreSource::Snapshot { .. }
                | RestoreSource::Rebuild
                | RestoreSource::Survivors
                | RestoreSource::Cluster(_),
            ) => None,
        }
    }

    /// Returns true if the first member will bootstrap a new, empty cluster.
    pub fn starts_empty(self) -> bool {
        self.recorded.is_none() && self.restore.is_none() && !self.observed.live.is_restored()
    }
}
