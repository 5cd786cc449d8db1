//! What a stack's guard is allowed to do.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Stack, StorageKind};
use crate::value::repair::Repair;

/// The program that runs next to the members, and repairs them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Guard {
    /// The image with this tool, as the file names it.
    pub image: String,
    /// Whether it repairs at all.
    pub mode: GuardMode,
    /// What it may do, including what follows from `sizes`.
    pub repairs: BTreeSet<Repair>,
    /// The sizes that the cluster can be scaled to; empty if the file fixes the size.
    pub sizes: BTreeSet<u8>,
    /// How many members it may replace in a day.
    pub max_replacements: u32,
    /// For how many seconds a proof must hold before data is deleted.
    pub wait: u32,
    /// Whether data is deleted without a snapshot.
    pub skip_snapshot: bool,
    /// The Secret with the keys to the bucket.
    pub bucket_secret: Option<String>,
    /// The annotations of its ServiceAccount. Without any, the hash of the stack is that of earlier releases.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub service_account_annotations: BTreeMap<String, String>,
    /// The hash of the whole stack as the file has it, before anything is adjusted to a live cluster.
    #[serde(skip)]
    pub stack_sha256: String,
}

/// Whether the guard repairs, or only says what it would do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum GuardMode {
    /// It makes the repairs that are named.
    Repair,
    /// It can write nothing but Events.
    Report,
}

impl Guard {
    /// Whether it makes this repair.
    pub fn may(&self, repair: Repair) -> bool {
        self.mode == GuardMode::Repair && self.repairs.contains(&repair)
    }

    /// The repairs that it makes.
    pub fn allowed(&self) -> impl Iterator<Item = Repair> {
        self.repairs.iter().copied().filter(|repair| self.may(*repair))
    }

    /// The mode, as in a stack file.
    pub fn mode_name(&self) -> &'static str {
        if self.mode == GuardMode::Report { "report" } else { "repair" }
    }
}

impl Stack {
    /// The sizes that `kubectl scale` can choose from, if it can.
    pub fn sizes(&self) -> Option<&BTreeSet<u8>> {
        self.guard.as_ref().map(|guard| &guard.sizes).filter(|sizes| !sizes.is_empty())
    }

    /// Whether its guard saves snapshots.
    pub(crate) fn guard_saves_snapshots(&self) -> bool {
        self.repairs_with_a_snapshot().next().is_some()
    }

    /// The repairs that its guard only makes after it has stored a snapshot.
    pub(crate) fn repairs_with_a_snapshot(&self) -> impl Iterator<Item = Repair> {
        let in_pods = self.storage.kind != StorageKind::Volume;
        let allowed = self.guard.iter().filter(|guard| !guard.skip_snapshot).flat_map(Guard::allowed);
        allowed.filter(move |repair| repair.needs_snapshot(in_pods))
    }
}
