//! The repairs that a guard can be allowed to make.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Something that a guard may do without asking.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Repair {
    /// A member that kept its data in its pod joins again in the new pod.
    LostPod,
    /// A member whose volume is empty or damaged is replaced.
    LostVolume,
    /// A member whose volume was on a deleted node is replaced.
    LostNode,
    /// Certificates that are due are renewed, except authorities.
    Certificates,
    /// A full database that is mostly free space is defragmented.
    Space,
    /// Any other full database loses its history, and is defragmented.
    History,
    /// Replicas that someone else has changed are set back.
    Replicas,
    /// The cluster follows its replicas to a listed size. The key `sizes` allows it.
    #[schemars(skip)]
    Sizes,
}

impl Repair {
    /// All of them.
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

    /// Whether it replaces a member that has a claim.
    pub fn replaces(self) -> bool {
        matches!(self, Repair::LostVolume | Repair::LostNode)
    }

    /// Whether it makes room in the databases.
    pub fn defragments(self) -> bool {
        matches!(self, Repair::Space | Repair::History)
    }

    /// Whether it changes the StatefulSet.
    pub fn scales(self) -> bool {
        matches!(self, Repair::Replicas | Repair::Sizes)
    }

    /// Whether it is made before all others, in a run of its own: members may not answer until it is done.
    pub(crate) fn goes_first(self) -> bool {
        self == Repair::Certificates
    }

    /// Whether it follows its plan once it has begun, whatever the cluster looks like in between.
    pub(crate) fn ignores_obstacles_once_begun(self) -> bool {
        self == Repair::Sizes
    }

    /// Whether the rest of an `unfinished` repair would do this one too, without its wait and its limit.
    pub(crate) fn is_part_of(self, unfinished: Repair) -> bool {
        self == Repair::Replicas && unfinished.scales()
    }

    /// Whether an obstacle to this repair also stops the rest of an `unfinished` one.
    pub(crate) fn shares_obstacles_with(self, unfinished: Repair) -> bool {
        self.defragments() && unfinished.defragments()
    }

    /// Whether it may delete claims.
    pub fn deletes_claims(self, data_in_pods: bool) -> bool {
        !data_in_pods && (self.replaces() || self == Repair::Sizes)
    }

    /// Whether it may delete something that only a snapshot could bring back.
    pub fn needs_snapshot(self, data_in_pods: bool) -> bool {
        self == Repair::History || self.deletes_claims(data_in_pods)
    }

    /// Whether a breaker can stop it. For the others, stopping is the greater danger.
    pub fn has_breaker(self) -> bool {
        !matches!(self, Repair::LostPod | Repair::Certificates)
    }
}

/// As in a stack file.
impl fmt::Display for Repair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// What the keys of a mandate begin with that say in words what is allowed, so that a plan shows it.
pub(crate) const MAY: &str = "may.";

/// The repairs that a mandate allows.
pub(crate) fn mandated(mandate: &serde_json::Value) -> Vec<Repair> {
    let is_allowed = |repair: &Repair| mandate["data"][format!("{MAY}{repair}")].is_string();
    Repair::ALL.iter().copied().filter(is_allowed).collect()
}

/// The sentences of a mandate; none for another ConfigMap.
pub(crate) fn what_it_may(body: &serde_json::Value) -> Vec<&str> {
    let data = body["data"].as_object().into_iter().flatten();
    data.filter(|(key, _)| key.starts_with(MAY)).filter_map(|(_, words)| words.as_str()).collect()
}
