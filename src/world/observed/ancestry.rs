//! Metadata stored alongside a stack's backups that says where their data came from.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::value::member::Id;

/// A revision, and the approximate time at which it was current.
pub type Moment = (i64, Timestamp);

/// How a stack's backups descend from each other, as far as that was recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ancestry {
    pub(crate) timelines: Vec<KnownTimeline>,
    /// The user's most recent choice of data.
    pub(crate) choice: Option<Choice>,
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
    /// `None` in a log of format 1.
    pub origin: Option<Origin>,
    /// Other timelines, each with a revision at which it has the same changes as this timeline.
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
    /// The cluster's data matched none of the timelines with its cluster ID, or could have matched several.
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
    /// The snapshots and timelines that were abandoned, each up to the given revision.
    pub left: BTreeMap<String, i64>,
}
