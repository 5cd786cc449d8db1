//! What the journal records about the current run, and about past runs.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ResolvedIntent, SpentToken, UnknownFields};
use crate::{
    value::{member::Id, repair::Proofs},
    world::observed::audit::{Audit, Effects, Pipeline},
};

/// One run of `apply`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunRecord {
    /// The digest that was approved.
    pub digest: String,
    /// The content hash of each approved action, in order.
    pub actions: Vec<String>,
    /// The members whose removal was approved.
    #[serde(default)]
    pub removed: BTreeSet<Id>,
    /// The hashes of the foreign fields that the plan showed, and of the fields that it showed admission control
    /// changing.
    #[serde(rename = "not_ours", default)]
    pub fields_set_by_others: BTreeSet<String>,
    /// The user, host and process that started the run.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When the run started.
    pub started_at: Timestamp,
    /// When the run finished its plan. `None` if it has not.
    pub finished_at: Option<Timestamp>,
    /// If the preceding runs did not finish, the time at which the first of those runs started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earliest_start: Option<Timestamp>,
    /// The one-time operations that were requested.
    #[serde(rename = "intended", default)]
    pub resolved_intent: ResolvedIntent,
    /// The plan's change counts, as text.
    #[serde(default)]
    pub summary: String,
    /// Who made the run and what it changes. `None` if it changes nothing, or if an earlier release made it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audit: Option<Audit>,
    /// The run's allowances, and whose access it changes. Empty if an earlier release made the run.
    #[serde(default, skip_serializing_if = "Effects::is_empty")]
    pub effects: Effects,
    /// The CI job that made the run, and who approved it.
    #[serde(default, skip_serializing_if = "Pipeline::is_unknown")]
    pub pipeline: Pipeline,
    /// The token that allows the run, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<SpentToken>,
    /// The number of total and completed steps.
    #[serde(default)]
    pub steps: StepCount,
    /// The snapshot that the run saved.
    #[serde(default)]
    pub snapshot: Option<Snapshot>,
    /// The text of the applied stack file, which is the baseline for drift detection.
    #[serde(default)]
    pub stack: String,
    /// The fields that a newer version has added.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl RunRecord {
    /// Returns an empty run with this start time.
    pub fn started(started_at: Timestamp) -> Self {
        RunRecord { started_at, ..RunRecord::default() }
    }

    /// Whether the guard started this run.
    pub fn is_repair(&self) -> bool {
        !self.resolved_intent.repairs.is_empty()
    }

    /// Returns when the current change began. That is this run's start time, unless the preceding runs did not finish.
    /// In that case it is the start time of the first of those runs.
    pub fn changing_since(&self) -> Timestamp {
        self.earliest_start.unwrap_or(self.started_at)
    }
}

/// The progress of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct StepCount {
    /// All steps.
    pub all: usize,
    /// Steps that are done.
    pub done: usize,
}

/// A snapshot that a run saved and checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Snapshot {
    /// A file path on the machine that saved the snapshot, or a bucket or PVC URL.
    pub path: String,
    /// A lower bound on the snapshot's revision.
    pub revision: i64,
    /// The SHA-256 of the snapshot's database, used to identify the file later.
    #[serde(default)]
    pub sha256: String,
    /// When the snapshot was saved.
    pub saved_at: Timestamp,
}

/// A run that has finished, or that another run has replaced.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastRun {
    /// The digest that was approved.
    pub digest: String,
    /// Who started the run.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// When the run started.
    pub started_at: Timestamp,
    /// When the run finished its plan. `None` if it was interrupted.
    pub finished_at: Option<Timestamp>,
    /// The plan's change counts, as text.
    pub summary: String,
    /// See [`RunRecord::audit`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audit: Option<Audit>,
    /// See [`RunRecord::effects`].
    #[serde(default, skip_serializing_if = "Effects::is_empty")]
    pub effects: Effects,
    /// See [`RunRecord::pipeline`].
    #[serde(default, skip_serializing_if = "Pipeline::is_unknown")]
    pub pipeline: Pipeline,
    /// The number of total and completed steps.
    pub steps: StepCount,
    /// The snapshot that the run saved.
    pub snapshot: Option<Snapshot>,
    /// What the guard repaired, and why. Empty if a user started the run.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub repairs: Proofs,
    /// The fields that a newer version has added.
    #[serde(flatten)]
    pub unknown: UnknownFields,
}

impl From<RunRecord> for PastRun {
    fn from(run: RunRecord) -> Self {
        PastRun {
            digest: run.digest,
            who: run.who,
            tool_version: run.tool_version,
            started_at: run.started_at,
            finished_at: run.finished_at,
            summary: run.summary,
            audit: run.audit,
            effects: run.effects,
            pipeline: run.pipeline,
            steps: run.steps,
            snapshot: run.snapshot,
            repairs: run.resolved_intent.repairs,
            unknown: run.unknown,
        }
    }
}
