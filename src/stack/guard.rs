//! What a stack's guard is allowed to do.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Stack, StorageKind};
use crate::value::repair::Repair;

/// The settings of the guard, a controller that runs alongside the members and repairs them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Guard {
    /// The container image of etcdctl-stack, as written in the stack file.
    pub image: String,
    /// Whether the guard makes repairs or only reports them.
    pub mode: GuardMode,
    /// The repairs that are enabled, including those implied by `sizes`.
    pub repairs: BTreeSet<Repair>,
    /// The member counts that the cluster can be scaled to. Empty if the stack file sets a fixed count.
    pub sizes: BTreeSet<u8>,
    /// The maximum number of members that the guard may replace in a day.
    pub max_replacements: u32,
    /// How long a failure must persist before the guard deletes data, in seconds.
    pub wait: u32,
    /// Whether the guard may delete data without saving a snapshot first.
    pub skip_snapshot: bool,
    /// The name of the Secret with the credentials for the backup bucket.
    pub bucket_secret: Option<String>,
    /// Annotations for the guard's ServiceAccount. Not serialized if empty, so that the stack's hash stays the same
    /// as in earlier releases.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub service_account_annotations: BTreeMap<String, String>,
    /// The hash of the whole stack as the file defines it, before any adjustment to a running cluster.
    #[serde(skip)]
    pub stack_sha256: String,
}

/// Whether the guard makes repairs, or only reports what it would do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum GuardMode {
    /// The guard makes the repairs that the stack file enables.
    Repair,
    /// The guard makes no repairs, and can only write Events.
    Report,
}

impl Guard {
    /// Returns true if the guard is allowed to make this repair. Always false in report mode.
    pub fn may(&self, repair: Repair) -> bool {
        self.mode == GuardMode::Repair && self.repairs.contains(&repair)
    }

    /// Returns the repairs that the guard is allowed to make. There are none in report mode.
    pub fn allowed(&self) -> impl Iterator<Item = Repair> {
        self.repairs.iter().copied().filter(|repair| self.may(*repair))
    }

    /// Returns the mode as it is spelled in a stack file.
    pub fn mode_name(&self) -> &'static str {
        if self.mode == GuardMode::Report { "report" } else { "repair" }
    }
}

impl Stack {
    /// Returns the member counts that `kubectl scale` may set, or `None` if the count is fixed.
    pub fn sizes(&self) -> Option<&BTreeSet<u8>> {
        self.guard.as_ref().map(|guard| &guard.sizes).filter(|sizes| !sizes.is_empty())
    }

    /// Returns true if any of the guard's allowed repairs requires a snapshot.
    pub(crate) fn guard_saves_snapshots(&self) -> bool {
        self.repairs_needing_snapshot().next().is_some()
    }

    /// Returns the allowed repairs for which the guard must save a snapshot first.
    pub(crate) fn repairs_needing_snapshot(&self) -> impl Iterator<Item = Repair> {
        let in_pods = self.storage.kind != StorageKind::Volume;
        let allowed = self.guard.iter().filter(|guard| !guard.skip_snapshot).flat_map(Guard::allowed);
        allowed.filter(move |repair| repair.needs_snapshot(in_pods))
    }
}
