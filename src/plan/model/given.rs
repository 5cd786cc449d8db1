//! What a plan is made from.

use jiff::Timestamp;

use super::{facts, removal::Removal};
use crate::{
    desired::Desired,
    value::member::Id,
    world::{
        observed::{
            Intended, Observed,
            journal::{Restored, Source},
        },
        roster::Roster,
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

impl Given<'_> {
    /// The folder that members will look for their data in; `None` if the run has yet to make it.
    pub fn data_folder(self) -> Option<String> {
        match self.restore.map(|restored| &restored.source) {
            None => Some(facts::data_folder(self.desired, &self.observed.live)),
            Some(Source::Folder(folder)) => Some(folder.clone()),
            Some(Source::Snapshot { .. } | Source::Survivors) => None,
        }
    }

    /// Whether the first member has yet to bootstrap a cluster without data.
    pub fn starts_empty(self) -> bool {
        self.recorded.is_none() && self.restore.is_none() && !self.observed.live.is_restored()
    }
}
