//! The repairs that a guard can be allowed to make.

use std::{collections::BTreeMap, fmt};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The repairs of one run, each with the evidence that justified it.
pub type Proofs = BTreeMap<Repair, String>;

/// A repair that a guard may make without approval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Repair {
    /// Lets a member without a PVC rejoin the cluster after its pod was recreated.
    LostPod,
    /// Replaces a member whose volume is empty or damaged.
    LostVolume,
    /// Replaces a member whose volume was on a deleted node.
    LostNode,
    /// Renews certificates that are due for renewal, except CAs.
    Certificates,
    /// Defragments a database that has reached its quota but is mostly free space.
    Space,
    /// Compacts and defragments a full database if defragmenting alone is not enough. This deletes old revisions.
    History,
    /// Resets the StatefulSet's replica count after someone else has changed it.
    Replicas,
    /// Resizes the cluster to match the StatefulSet's replica count, if that count is listed in `sizes`.
    #[schemars(skip)]
    Sizes,
}

impl Repair {
    /// Every kind of repair.
    pub const ALL: &[Repair] = &[
        Repair::LostPod,
        Repair::LostVolume,
        Repair::LostNode,
        Repair::Certificates,
        Repair::Space,
        Repair::History,
        Repair::Replicas,
        Repair::Sizes,
    ];

    /// Returns true if the repair replaces a member that has a PVC.
    pub fn replaces(self) -> bool {
        matches!(self, Repair::LostVolume | Repair::LostNode)
    }

    /// Returns true if the repair frees space in the databases.
    pub fn defragments(self) -> bool {
        matches!(self, Repair::Space | Repair::History)
    }

    /// Returns true if the repair scales the StatefulSet.
    pub fn scales(self) -> bool {
        matches!(self, Repair::Replicas | Repair::Sizes)
    }

    /// Returns true if the repair must run first and on its own, because members may be unreachable until it is done.
    pub(crate) fn must_run_first(self) -> bool {
        self == Repair::Certificates
    }

    /// Returns true if the repair, once started, follows its plan regardless of the cluster's intermediate state.
    pub(crate) fn ignores_obstacles_once_begun(self) -> bool {
        self == Repair::Sizes
    }

    /// Returns true if resuming the repair `unfinished` would perform this repair as a side effect. This repair's delay
    /// and rate limit would then be bypassed.
    pub(crate) fn is_side_effect_of(self, unfinished: Repair) -> bool {
        self == Repair::Replicas && unfinished.scales()
    }

    /// Returns true if anything that blocks this repair also blocks resuming `unfinished`.
    pub(crate) fn shares_obstacles_with(self, unfinished: Repair) -> bool {
        self.defragments() && unfinished.defragments()
    }

    /// Returns true if the repair may delete PVCs.
    pub fn deletes_pvcs(self, data_in_pods: bool) -> bool {
        !data_in_pods && (self.replaces() || self == Repair::Sizes)
    }

    /// Returns true if the repair may delete data that only a snapshot could restore.
    pub fn needs_snapshot(self, data_in_pods: bool) -> bool {
        self == Repair::History || self.deletes_pvcs(data_in_pods)
    }

    /// Returns true if the guard's circuit breaker applies. The exempt repairs are more dangerous to skip than to
    /// repeat.
    pub fn has_breaker(self) -> bool {
        !matches!(self, Repair::LostPod | Repair::Certificates)
    }
}

/// Prints the repair's name as written in a stack file.
impl fmt::Display for Repair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// The key prefix for allowed repairs in the guard's mandate ConfigMap. Each key's value describes the repair, and is
/// shown in plans.
pub(crate) const MAY: &str = "may.";

/// Explains why `lost-volume` does not repair every empty volume. Shown in plans and in the guard's Event.
pub(crate) const EMPTY_VOLUME_RULE: &str = "this stack has a data directory of its own, so an empty volume \
    looks the same as someone else's volume. `lost-volume` therefore repairs a member only if its volume was \
    provisioned for a new PVC";

/// Returns the repairs that the guard's mandate ConfigMap allows.
pub(crate) fn repairs_in_mandate(mandate: &serde_json::Value) -> Vec<Repair> {
    let is_allowed = |repair: &Repair| mandate["data"][format!("{MAY}{repair}")].is_string();
    Repair::ALL.iter().copied().filter(is_allowed).collect()
}

/// Returns the descriptions of the allowed repairs in a guard's mandate. The list is empty for other ConfigMaps.
pub(crate) fn describe_allowed_repairs(body: &serde_json::Value) -> Vec<&str> {
    let data = body["data"].as_object().into_iter().flatten();
    data.filter(|(key, _)| key.starts_with(MAY)).filter_map(|(_, words)| words.as_str()).collect()
}
