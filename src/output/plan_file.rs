//! The saved plan format, which `plan --out` writes and `apply`, `show` and `comment` read.
//!
//! The file is canonical JSON, so equal contents give identical bytes. It includes the text of the stack file and
//! the requested operations, so that `apply` needs no other input, and a SHA-256 checksum to detect damage. Plans
//! contain no secrets. Allowances are not saved: the user passes them to `apply`.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use thiserror::Error;

use crate::{
    plan::{Intent, Plan},
    report::Unfinished,
    value::{
        canonical::{canonical, minor, sha256},
        message::{Message, message},
    },
};

mod earlier;

/// The format version, as `MAJOR.MINOR`. A new minor version adds keys, which older releases ignore. A new major
/// version is incompatible.
pub const FORMAT_VERSION: &str = "1.14";

/// The contents of a plan file: the plan for one stack file, or the errors that prevented planning.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlanFile {
    /// The version of etcdctl-stack that created the plan.
    pub tool_version: String,
    /// When the plan was created.
    pub made_at: Timestamp,
    /// The path of the stack file, as the user gave it.
    pub file: String,
    /// The result of planning.
    pub content: Content,
}

/// The result of planning a stack file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// Planning produced a plan, which may be blocked.
    Plan(Box<StoredPlan>),
    /// Planning failed because the stack file is invalid or the cluster could not be queried. The errors have the
    /// same format as `diagnostics` in the output of `plan --json`.
    NoPlan(Vec<Value>),
}

/// A plan, together with the inputs needed to compute it again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StoredPlan {
    /// The text of the stack file.
    pub stack: String,
    /// The operations that were requested on the command line.
    pub intent: Intent,
    /// The plan.
    pub plan: Plan,
    /// The unfinished run that the plan resumes, if any.
    pub unfinished: Option<Unfinished>,
    /// When the journal's most recent run started, as of the time of planning.
    pub last_run: Option<Timestamp>,
}

/// The reason why a file cannot be read as a saved plan.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unreadable {
    /// The file is not a saved plan.
    #[error("it is not a saved plan: {0}")]
    NotAPlan(String),
    /// The file has a newer format version than this release can read.
    #[error("the plan was saved in format {0}, but this version only reads formats up to {FORMAT_VERSION}")]
    Newer(String),
    /// The file was truncated or edited.
    #[error("it is damaged: {0}")]
    Damaged(String),
}

impl Unreadable {
    /// Returns advice on how to fix the error.
    pub fn help(&self) -> Message {
        match self {
            Unreadable::NotAPlan(_) => message!("create one with `etcdctl-stack plan FILE --out PLAN`"),
            Unreadable::Newer(_) => message!("use the version of etcdctl-stack that saved it, or plan again"),
            Unreadable::Damaged(_) => message!("plan again; a saved plan cannot be edited by hand"),
        }
    }
}

impl PlanFile {
    /// Returns the stack's name or, if planning failed, the path of the stack file.
    pub fn name(&self) -> &str {
        self.stored_plan().map_or(&self.file, |stored| &stored.plan.stack)
    }

    /// Serializes the plan file, adding the format version and a checksum.
    pub fn text(&self) -> String {
        let mut value = json!(self);
        value["format_version"] = json!(FORMAT_VERSION);
        value["sha256"] = json!(sha256(&value));
        format!("{:#}\n", canonical(&value))
    }

    /// Parses a plan file, and verifies its checksum and the plan's digest.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a saved plan, is damaged, or has an unsupported format version.
    pub fn read(text: &str) -> Result<PlanFile, Unreadable> {
        let not_a_plan = |reason: &str| Unreadable::NotAPlan(reason.to_owned());
        let mut value: Value = serde_json::from_str(text).map_err(|error| match text.trim_start() {
            trimmed if trimmed.starts_with('{') && error.is_eof() => {
                Unreadable::Damaged(format!("it ends early, on line {}", error.line()))
            }
            _ => not_a_plan("it is not JSON"),
        })?;
        let version = value.get("format_version").and_then(Value::as_str).map(str::to_owned);
        let version = version.ok_or_else(|| not_a_plan("it has no `format_version`"))?;
        let hash = value.get("sha256").and_then(Value::as_str).map(str::to_owned);
        let minor = minor(&version).ok_or_else(|| Unreadable::Newer(version.clone()))?;
        let reason_if_no_hash = match value.get("resource_changes") {
            Some(_) => "it is the output of `plan --json`",
            None => "it contains no plan",
        };
        let hash = hash.ok_or_else(|| not_a_plan(reason_if_no_hash))?;
        if let Some(fields) = value.as_object_mut() {
            fields.remove("sha256");
        }
        if sha256(&value) != hash {
            return Err(Unreadable::Damaged("it has changed since it was saved".to_owned()));
        }
        earlier::upgrade_format(&mut value);
        let saved: PlanFile = serde_json::from_value(value).map_err(|error| {
            if Some(minor) > crate::value::canonical::minor(FORMAT_VERSION) {
                Unreadable::Newer(version)
            } else {
                Unreadable::Damaged(error.to_string())
            }
        })?;
        if saved.stored_plan().is_some_and(|stored| !stored.plan.has_its_digest()) {
            return Err(Unreadable::Damaged("its digest does not match its plan".to_owned()));
        }
        Ok(saved)
    }

    /// Returns true if `text` looks like a saved plan. Stack files are TOML, so they never start with `{`.
    pub fn looks_like_one(text: &str) -> bool {
        text.trim_start().starts_with('{')
    }

    /// Returns the plan and its inputs, or `None` if planning failed.
    pub fn stored_plan(&self) -> Option<&StoredPlan> {
        match &self.content {
            Content::Plan(stored) => Some(stored),
            Content::NoPlan(_) => None,
        }
    }
}

impl StoredPlan {
    /// Whether `apply` has anything to do.
    pub(crate) fn has_work(&self) -> bool {
        has_work(&self.plan, self.unfinished.as_ref())
    }
}

/// Returns true if `apply` has anything to do. An empty plan can still have work: if a run was interrupted after its
/// last step took effect, `apply` must record that run as finished.
pub(crate) fn has_work(plan: &Plan, unfinished: Option<&Unfinished>) -> bool {
    !plan.is_empty() || unfinished.is_some() || !plan.once.operations.is_empty()
}
