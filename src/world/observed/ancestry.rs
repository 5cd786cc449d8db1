//! What is recorded beside a stack's backups about where their data came from.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::value::member::Id;

/// A revision, and about when it was the newest.
pub type Moment = (i64, Timestamp);

/// How the copies of a stack's data descend from each other, as far as that was recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ancestry {
    pub(crate) timelines: Vec<KnownTimeline>,
    /// The last one.
    pub(crate) choice: Option<Choice>,
}

/// A timeline of the change log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownTimeline {
    pub name: String,
    pub cluster_id: Id,
    pub start: Moment,
    pub end: Moment,
    /// The oldest revision that it still has.
    pub first: i64,
    /// `None` in a log of format 1.
    pub origin: Option<Origin>,
    /// Other timelines, each with a revision for which both have the same changes.
    pub same: Vec<(String, i64)>,
    /// The names of the snapshots that its streamers have saved.
    pub saved: Vec<String>,
    /// What `--restore` takes for its end; `None` without a snapshot to begin from.
    pub typed: Option<String>,
}

/// Why a timeline began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// Its cluster had none.
    First,
    /// The streamer missed the revisions after the end of this timeline.
    Gap(String),
    /// Its cluster had other data than the timelines with its ID, or could have been that of several.
    Branch,
}

/// That a person has chosen the data to continue with. It is stored in this form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub at: Timestamp,
    /// The cluster that has the data, and its revision by then.
    pub cluster_id: Id,
    pub revision: i64,
    /// The snapshot or the point that was restored.
    pub source: Option<String>,
    /// The snapshots and timelines that were given up, each up to a revision.
    pub left: BTreeMap<String, i64>,
}
