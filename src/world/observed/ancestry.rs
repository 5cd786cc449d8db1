//! Describes where the data in a stack's backups came from. This metadata is stored next to the backups.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::value::{install::InstallMark, kubernetes_cluster::KubernetesCluster, member::Id};

/// A revision, and the approximate time at which it was current.
pub type Moment = (i64, Timestamp);

/// How a stack's backups descend from each other, as far as that was recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ancestry {
    pub(crate) timelines: Vec<KnownTimeline>,
    /// The user's most recent decision about which data the stack continues with, such as a restore.
    pub(crate) choice: Option<Choice>,
    /// Which installs saved each snapshot or timeline, by its name. Unmarked backups are left out.
    pub(crate) marks: BTreeMap<String, Vec<InstallMark>>,
    /// The names of the snapshots and timelines whose data a `destroy` has since deleted on purpose.
    pub destroyed: BTreeSet<String>,
    /// The `destroy` runs that have deleted the stack's data.
    pub destroys: Vec<Destroy>,
    /// The Kubernetes cluster that each local snapshot came from, by its path, if that was recorded.
    pub kubernetes_clusters: BTreeMap<String, KubernetesCluster>,
}

/// A `destroy` that deleted a stack's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Destroy {
    /// When the data was deleted.
    pub at: Timestamp,
    /// The UID of the stack's Kubernetes cluster, if it could be read.
    pub kubernetes_cluster: Option<String>,
}

/// A period in which the streamer missed revisions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogGap {
    /// The etcd cluster whose revisions were missed.
    pub cluster_id: Id,
    /// When the timeline before the gap ended. `None` if that timeline has been pruned.
    pub from: Option<Timestamp>,
    /// When the next timeline began.
    pub to: Timestamp,
}

impl LogGap {
    /// The path at which a streamer serves the gaps of its change log.
    pub const PATH: &str = "/gaps";
}

impl Ancestry {
    /// Returns the gaps between the timelines, oldest first.
    pub(crate) fn gaps(&self) -> Vec<LogGap> {
        let gap_before = |timeline: &KnownTimeline| {
            let Some(Origin::Gap(earlier)) = &timeline.origin else { return None };
            let (revision, to) = timeline.start;
            let end = self.timelines.iter().find(|other| other.name == *earlier).map(|earlier| earlier.end);
            // A second streamer may have continued the earlier timeline.
            let is_closed = end.is_some_and(|(last, _)| last >= revision);
            (!is_closed).then(|| LogGap {
                cluster_id: timeline.cluster_id,
                from: end.map(|(_, time)| time),
                to,
            })
        };
        let mut gaps: Vec<LogGap> = self.timelines.iter().filter_map(gap_before).collect();
        gaps.sort_by_key(|gap| gap.to);
        gaps
    }
}

/// A timeline of the change log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownTimeline {
    pub name: String,
    pub cluster_id: Id,
    pub start: Moment,
    pub end: Moment,
    /// The oldest revision that the timeline still holds.
    pub first: i64,
    /// Why the timeline began. `None` in change log format 1, which does not record the reason.
    pub origin: Option<Origin>,
    /// The timelines that share history with this timeline, as `(name, revision)`. Both timelines have the same changes
    /// at that revision.
    pub same: Vec<(String, i64)>,
    /// The names of the snapshots saved by this timeline's streamers.
    pub saved: Vec<String>,
    /// The `--restore` argument for the end of the timeline. `None` if there is no base snapshot to replay from.
    pub typed: Option<String>,
}

/// Why a timeline began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// The cluster had no timeline yet.
    First,
    /// The streamer missed revisions after the end of the named timeline.
    Gap(String),
    /// The streamer could not continue an earlier timeline of this cluster. The cluster's data matched no timeline, or
    /// could have matched several.
    Branch,
}

/// The stored record of a user's choice of which data to continue with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub at: Timestamp,
    /// The cluster that holds the chosen data. `revision` is its revision at the time of the choice.
    pub cluster_id: Id,
    pub revision: i64,
    /// The snapshot or point in time that was restored.
    pub source: Option<String>,
    /// The snapshots and timelines that this choice abandoned. Maps each name to its last abandoned revision.
    pub left: BTreeMap<String, i64>,
}
