//! What a plan is made from.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{facts, removal::Removal};
use crate::{
    desired::Desired,
    value::{member::Id, options::port_of},
    world::{
        observed::{
            Intended, Observed,
            journal::{Restored, Source},
        },
        roster::{Known, Roster},
    },
};

/// What is wanted, what is there, and what was asked for.
#[derive(Clone, Copy)]
pub struct Given<'a> {
    /// The wanted objects.
    pub desired: &'a Desired,
    /// The live ones, and what the API server says about the wanted ones.
    pub observed: &'a Observed,
    /// The members, with everything known about them.
    pub roster: &'a Roster<'a>,
    /// The requested one-time operations.
    pub intended: &'a Intended,
    /// Foreign fields to remove.
    pub removals: &'a [Removal],
    /// Whether a cluster is recorded.
    pub bootstrapped: bool,
    /// Its ID, if that is clear.
    pub recorded: Option<Id>,
    /// Other data that the cluster is to continue with.
    pub restore: Option<&'a Restored>,
    /// The current time.
    pub now: Timestamp,
}

impl<'a> Given<'a> {
    /// As if no cluster were recorded, and nothing were to be removed or restored.
    pub fn new(
        desired: &'a Desired,
        observed: &'a Observed,
        roster: &'a Roster<'a>,
        intended: &'a Intended,
        now: Timestamp,
    ) -> Self {
        let (removals, bootstrapped, recorded, restore) = (&[], false, None, None);
        Given { desired, observed, roster, intended, removals, bootstrapped, recorded, restore, now }
    }

    /// The ordinals of the members that pass a test.
    pub fn ordinals(self, test: impl Fn(&Known<'a>) -> bool) -> BTreeSet<usize> {
        self.roster.members().filter(|known| test(known)).map(|known| known.ordinal).collect()
    }

    /// Whether members have run here, whatever data they continue with.
    pub fn has_run(self) -> bool {
        self.bootstrapped || self.restore.is_some_and(|one| one.instead_of.is_some())
    }

    /// The peer URLs in the data that members continue with. A restored snapshot gets new ones.
    pub fn recorded_urls(self) -> impl Iterator<Item = &'a str> {
        let is_snapshot = self.restore.is_some_and(|one| matches!(one.source, Source::Snapshot { .. }));
        let journal = if is_snapshot { None } else { self.observed.live.journal.found() };
        journal
            .into_iter()
            .flat_map(|journal| journal.members.values())
            .map(|member| member.peer_url.as_str())
    }

    /// The members' peer port, if it differs from the wanted one; changing it would make them
    /// unreachable. The journal records it even without a StatefulSet.
    pub fn other_peer_port(self) -> Option<u64> {
        let recorded = self.recorded_urls().find_map(port_of).map(u64::from);
        let port = recorded.or_else(|| facts::live_port(self.desired, &self.observed.live, "peer"));
        port.filter(|port| *port != u64::from(self.desired.stack.ports.peer))
    }

    /// The folder that members will look for their data in; `None` if the run has yet to make it.
    pub fn data_folder(self) -> Option<String> {
        match self.restore.map(|restored| &restored.source) {
            None => Some(facts::data_folder(self.desired, &self.observed.live)),
            Some(Source::Folder(folder)) => Some(folder.clone()),
            Some(Source::Snapshot { .. } | Source::Survivors | Source::Cluster(_)) => None,
        }
    }

    /// Whether the first member has yet to bootstrap a cluster without data.
    pub fn starts_empty(self) -> bool {
        self.recorded.is_none() && self.restore.is_none() && !self.observed.live.is_restored()
    }
}
