//! What was checked, and why a plan is blocked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::code::Code;
use crate::value::{object::ObjectKey, shell::LAST_RESORT};

/// The code for a lost quorum.
pub const NO_QUORUM: &str = Code::NoQuorum.as_str();

/// The code for a cluster whose members have lost their data.
pub const DATA_GONE: &str = Code::DataGone.as_str();

/// The code for missing permissions.
pub const MISSING_RIGHTS: &str = Code::MissingPermissions.as_str();

/// Why a check could not be made.
pub const NOBODY_ASKED: &str = "no API server was contacted";

/// Why the plan cannot be applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocked {
    /// A stable code, such as `plan::foreign_object`.
    pub code: String,
    /// The reason, with names and numbers.
    pub reason: String,
    /// More facts about it, each with a label.
    #[serde(default)]
    pub facts: Vec<Fact>,
    /// What the user can do.
    pub help: Option<String>,
    /// The stack file key that it is about, such as `storage.size`.
    #[serde(default)]
    pub key: Option<Box<str>>,
    /// The field that others own, if it is about one.
    #[serde(default)]
    pub contested: Option<Box<Contested>>,
}

/// A field that others own and that the plan would change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contested {
    /// The object.
    pub object: ObjectKey,
    /// The field, as the server shows it.
    pub field: String,
    /// The keys that lead there, one by one; empty if no owner is recorded.
    pub path: Vec<Value>,
    /// What the stack wants; `None` if that is nothing, or may be secret.
    pub yours: Option<Value>,
    /// What is there; `None` likewise.
    pub theirs: Option<Value>,
    /// Who owns it.
    pub manager: String,
    /// Through which subresource, such as `scale`.
    pub subresource: Option<String>,
    /// When they last changed something, in the server's format.
    pub time: Option<String>,
    /// What it means for the members.
    pub meaning: Option<String>,
}

/// One fact about a reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Fact {
    /// What it is, in a word or two.
    pub label: String,
    /// The fact, in words.
    pub text: String,
}

impl Fact {
    /// The label of a command, which is never broken into lines.
    pub const COMMAND: &str = "run";

    pub(crate) fn new(label: &str, text: String) -> Self {
        Fact { label: label.to_owned(), text }
    }
}

impl Blocked {
    /// Appends a step that needs a condition to a help text. Saved plans store the help as one string, so it always has
    /// this wording, which `split_last_resort` takes apart when advice quotes it.
    pub(crate) fn with_last_resort(help: &str, condition: &str, step: &str) -> String {
        format!("{help}{LAST_RESORT}{condition}: {step}")
    }

    /// Returns the three arguments of `with_last_resort`; `None` if the text has no last resort.
    pub(crate) fn split_last_resort(text: &str) -> Option<[&str; 3]> {
        let (help, rest) = text.rsplit_once(LAST_RESORT)?;
        let (condition, step) = rest.split_once(": ")?;
        Some([help, condition, step])
    }

    /// Creates a reason with its code and what helps.
    pub fn new(code: &str, reason: String, help: impl Into<String>) -> Self {
        let (code, help) = (code.to_owned(), Some(help.into()));
        Blocked { code, reason, facts: Vec::new(), help, key: None, contested: None }
    }

    /// The same with one of the planner's own codes.
    pub(crate) fn because(code: Code, reason: impl Into<String>, help: impl Into<String>) -> Self {
        Blocked::new(code.as_str(), reason.into(), help)
    }

    /// The same reason, as one about this key of the stack file.
    pub(crate) fn about(self, key: &str) -> Self {
        Blocked { key: Some(key.into()), ..self }
    }

    /// The same reason, with these facts.
    pub(crate) fn with_facts(self, facts: impl IntoIterator<Item = Fact>) -> Self {
        Blocked { facts: facts.into_iter().collect(), ..self }
    }

    /// The reason and its help in one line, for a plan that it does not block.
    pub(crate) fn into_warning(self) -> String {
        format!("{}; {}", self.reason, self.help.unwrap_or_default())
    }

    pub(crate) fn is(&self, code: Code) -> bool {
        self.code == code.as_str()
    }
}

/// How to save one member's data, which needs no quorum.
pub fn saves(member: &str) -> String {
    format!("`etcdctl-stack connect FILE --member {member} -- etcdctl snapshot save {member}.db`")
}

/// One thing that was checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// Which check, such as `rights`, `storage_class` or `nodes`.
    pub name: String,
    /// The result.
    pub outcome: Outcome,
    /// In words: `StorageClass fast-ssd (expandable, WaitForFirstConsumer)`.
    pub detail: String,
}

impl Check {
    /// The name of the check that counts volumes.
    pub(crate) const VOLUMES: &str = "volumes";
    /// The name of the check that a plan only has if this tool could not reach enough members to judge the quorum.
    pub(crate) const QUORUM: &str = "quorum";
    /// The name of the check that nodes can run the members.
    pub(crate) const NODES: &str = "nodes";
    /// The names of the checks of admission: for the next pod, and for the next claim.
    pub(crate) const DRY_RUNS: [&str; 2] = ["pod", "claim"];

    /// A name for people. Programs and digests know the checks by their own names.
    pub(crate) fn in_words(name: &str) -> &str {
        match name {
            "rights" => "permissions",
            "storage_class" => "StorageClass",
            "claim" => "PVC",
            other => other,
        }
    }

    pub(crate) fn new(name: &str, outcome: Outcome, detail: impl Into<String>) -> Self {
        Check { name: name.to_owned(), outcome, detail: detail.into() }
    }
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Nothing is wrong.
    Pass,
    /// Something is wrong; a [`Blocked`] or, for nodes and volumes, a warning says what.
    Fail,
    /// It could not be checked; the detail says why.
    Unchecked,
}
