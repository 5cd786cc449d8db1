//! What is known about the links on a request's way, in three kinds of sentence.
//!
//! - [`Seen`]: what one source has said or shown, and when. Its subject is no wider than that source.
//! - [`Changed`]: something that has changed lately. It is a fact, and never a cause.
//! - [`Likely`]: an inference. It only explains a link that fails now, and never justifies deleting anything.

use jiff::Timestamp;
use serde::Serialize;

use crate::value::{certificate::Side, link::Link, shell::inert};

/// An observation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Seen {
    /// Who or what says it.
    pub source: String,
    /// When that was read.
    pub at: Timestamp,
    /// What the source says.
    pub text: String,
}

/// A recent change, which may or may not have to do with a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Changed {
    /// When it happened; `None` if Kubernetes does not record that.
    pub at: Option<Timestamp>,
    /// What has changed, and who changed it if that is known.
    pub text: String,
}

/// An explanation that the observations suggest, and do not prove.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Likely(pub String);

/// One way in which a link fails. There is none without an observation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Failure {
    /// What fails.
    pub problem: String,
    /// What shows it; never empty.
    pub seen: Vec<Seen>,
    /// Why it probably fails.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub likely: Option<Likely>,
}

/// What has come of checking a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case", tag = "state")]
#[non_exhaustive]
pub enum Verdict {
    /// It works.
    Ok,
    /// It fails now.
    Failed {
        /// How.
        failures: Vec<Failure>,
    },
    /// Nothing is known about it.
    NotChecked {
        /// Why not, or what would check it.
        reason: String,
    },
}

/// One link, and what is known about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Checked {
    /// Whether it is on the way of clients, or between members.
    pub side: Side,
    /// The link.
    pub link: Link,
    /// What is known.
    #[serde(flatten)]
    pub verdict: Verdict,
}

impl Seen {
    pub(crate) fn new(source: impl Into<String>, at: Timestamp, text: impl Into<String>) -> Self {
        Seen { source: source.into(), at, text: inert(&text.into()) }
    }
}

impl Failure {
    pub(crate) fn new(problem: impl Into<String>, seen: Seen) -> Self {
        Failure { problem: problem.into(), seen: vec![seen], likely: None }
    }

    pub(crate) fn likely(self, explanation: Option<String>) -> Self {
        Failure { likely: explanation.map(Likely), ..self }
    }
}

impl Verdict {
    pub(crate) fn not_checked(reason: impl Into<String>) -> Self {
        Verdict::NotChecked { reason: reason.into() }
    }

    /// Failed if there is any failure, and `otherwise` if there is none.
    pub(crate) fn of(failures: Vec<Failure>, otherwise: Verdict) -> Self {
        if failures.is_empty() { otherwise } else { Verdict::Failed { failures } }
    }
}

impl Checked {
    pub(crate) fn of_clients(link: Link, verdict: Verdict) -> Self {
        Checked { side: Side::Client, link, verdict }
    }

    /// A link between members. Those are only listed if they fail.
    pub(crate) fn of_peers(link: Link, failures: Vec<Failure>) -> Option<Self> {
        (!failures.is_empty()).then_some(Checked {
            side: Side::Peer,
            link,
            verdict: Verdict::Failed { failures },
        })
    }

    /// How the link fails; empty unless it does.
    pub fn failures(&self) -> &[Failure] {
        match &self.verdict {
            Verdict::Failed { failures } => failures,
            Verdict::Ok | Verdict::NotChecked { .. } => &[],
        }
    }

    pub(crate) fn has_failed(&self) -> bool {
        !self.failures().is_empty()
    }
}
