//! The results of checking each `PathStage` of a request's network path. Findings are of three kinds:
//!
//! - [`Seen`]: a timestamped observation. It claims no more than its source can show.
//! - [`Changed`]: a recent change. It is reported as a fact, never as a cause.
//! - [`Likely`]: an inference about a stage that is failing now. It never justifies deleting anything.

use jiff::Timestamp;
use serde::Serialize;

use crate::value::{certificate::Side, message::Message, path_stage::PathStage};

/// An observation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Seen {
    /// Where the observation comes from, for example a pod or a log.
    pub source: String,
    /// The time of the observation.
    pub at: Timestamp,
    /// What the source reported.
    pub text: Message,
}

/// A recent change, which may be unrelated to the failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Changed {
    /// When the change happened, or `None` if Kubernetes does not record that.
    pub at: Option<Timestamp>,
    /// What has changed, and who changed it if that is known.
    pub text: String,
}

/// An explanation that the observations suggest but do not prove.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Likely(pub String);

/// A failure at one stage, backed by at least one observation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StageFailure {
    /// A description of the failure.
    pub problem: String,
    /// The supporting observations. Never empty.
    pub seen: Vec<Seen>,
    /// The probable cause, if known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub likely: Option<Likely>,
}

/// The result of checking a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "state")]
pub enum Verdict {
    /// The stage works.
    Ok,
    /// The stage is currently failing.
    Failed {
        /// The failures that were found.
        failures: Vec<StageFailure>,
    },
    /// The stage could not be checked.
    NotChecked {
        /// Why the stage was not checked, or how the user can check it.
        reason: Message,
    },
}

/// A stage of the network path and its verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Checked {
    /// Whether the stage is on the client path or between peers.
    pub side: Side,
    /// The stage.
    #[serde(rename = "link")]
    pub stage: PathStage,
    /// The result of the check.
    #[serde(flatten)]
    pub verdict: Verdict,
}

impl Seen {
    pub(crate) fn new(source: impl Into<String>, at: Timestamp, text: impl Into<Message>) -> Self {
        Seen { source: source.into(), at, text: text.into() }
    }
}

impl StageFailure {
    pub(crate) fn new(problem: impl Into<String>, seen: Seen) -> Self {
        StageFailure { problem: problem.into(), seen: vec![seen], likely: None }
    }

    pub(crate) fn with_likely_cause(self, explanation: Option<String>) -> Self {
        StageFailure { likely: explanation.map(Likely), ..self }
    }
}

impl Verdict {
    pub(crate) fn not_checked(reason: impl Into<Message>) -> Self {
        Verdict::NotChecked { reason: reason.into() }
    }

    /// Returns `Failed` if there are failures, or else `otherwise`.
    pub(crate) fn from_failures_or(failures: Vec<StageFailure>, otherwise: Verdict) -> Self {
        if failures.is_empty() { otherwise } else { Verdict::Failed { failures } }
    }
}

impl Checked {
    pub(crate) fn client_stage(stage: PathStage, verdict: Verdict) -> Self {
        Checked { side: Side::Client, stage, verdict }
    }

    /// Returns `None` if there are no failures, because peer stages are only listed when they fail.
    pub(crate) fn failed_peer_stage(stage: PathStage, failures: Vec<StageFailure>) -> Option<Self> {
        (!failures.is_empty()).then_some(Checked {
            side: Side::Peer,
            stage,
            verdict: Verdict::Failed { failures },
        })
    }

    /// Returns the stage's failures. Empty if it passed or was not checked.
    pub fn failures(&self) -> &[StageFailure] {
        match &self.verdict {
            Verdict::Failed { failures } => failures,
            Verdict::Ok | Verdict::NotChecked { .. } => &[],
        }
    }

    pub(crate) fn has_failed(&self) -> bool {
        !self.failures().is_empty()
    }
}
