//! The results of a plan's checks, and the reasons why a plan can be blocked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    code::Code,
    warning::{Warning, WarningCode},
};
use crate::value::{
    object::ObjectKey,
    shell::{LAST_RESORT, backquoted, without_commands},
};

/// The reason shown for a check that was skipped because no request was sent to the API server.
pub const NOBODY_ASKED: &str = "no API server was contacted";

/// Why the plan cannot be applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocked {
    /// A stable code, such as `plan::foreign_object`.
    pub code: String,
    /// The reason, with names and numbers.
    pub reason: String,
    /// Labelled details that accompany the reason.
    #[serde(default)]
    pub facts: Vec<Fact>,
    /// What the user can do.
    pub help: Option<String>,
    /// The stack file key that causes the problem, such as `storage.size`.
    #[serde(default)]
    pub key: Option<Box<str>>,
    /// The conflicting field, if the problem is a field ownership conflict.
    #[serde(default)]
    pub contested: Option<Box<Contested>>,
}

/// A field that the plan would change but another field manager owns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contested {
    /// The object that contains the field.
    pub object: ObjectKey,
    /// The field's path, as the API server prints it.
    pub field: String,
    /// The field's path as a list of keys. Empty if no owner is recorded.
    pub path: Vec<Value>,
    /// The desired value, or `None` if it is unset or may be secret.
    pub yours: Option<Value>,
    /// The live value, or `None` if it is unset or may be secret.
    pub theirs: Option<Value>,
    /// The field manager that owns the field.
    pub manager: String,
    /// The subresource that the manager wrote to, such as `scale`.
    pub subresource: Option<String>,
    /// The time of the manager's last write, in the API server's format.
    pub time: Option<String>,
    /// How the conflict affects the members.
    pub meaning: Option<String>,
}

/// A labelled detail about why a plan is blocked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Fact {
    /// A short label for the detail.
    pub label: String,
    /// The text of the detail.
    pub text: String,
}

impl Fact {
    /// The label for a fact that is a shell command. Such facts are never line-wrapped.
    pub const COMMAND: &str = "run";

    pub(crate) fn new(label: &str, text: String) -> Self {
        Fact { label: label.to_owned(), text }
    }
}

impl Blocked {
    /// Appends a last resort to a help text: a `step` that is only safe if `condition` holds. Saved plans store the
    /// help as one string, so the format must stay parseable by `split_last_resort`.
    pub(crate) fn with_last_resort(help: &str, condition: &str, step: &str) -> String {
        format!("{help}{LAST_RESORT}{condition}: {step}")
    }

    /// Splits a text from `with_last_resort` into its help, condition and step. Returns `None` if the text has no last
    /// resort.
    pub(crate) fn split_last_resort(text: &str) -> Option<[&str; 3]> {
        let (help, rest) = text.rsplit_once(LAST_RESORT)?;
        let (condition, step) = rest.split_once(": ")?;
        Some([help, condition, step])
    }

    /// Creates a reason to block a plan, with a diagnostic code and a help text.
    pub fn because(code: Code, reason: impl Into<String>, help: impl Into<String>) -> Self {
        let code = code.as_str().to_owned();
        let help = Some(help.into());
        Blocked { code, reason: reason.into(), facts: Vec::new(), help, key: None, contested: None }
    }

    /// Sets the stack file key that causes the problem.
    pub(crate) fn with_stack_key(self, key: &str) -> Self {
        Blocked { key: Some(key.into()), ..self }
    }

    pub(crate) fn with_facts(self, facts: impl IntoIterator<Item = Fact>) -> Self {
        Blocked { facts: facts.into_iter().collect(), ..self }
    }

    /// Joins the reason and its help into one line, for use as a warning.
    pub(crate) fn into_warning(self, code: WarningCode) -> Warning {
        code.warning(format!("{}; {}", self.reason, self.help.unwrap_or_default()))
    }

    pub(crate) fn is(&self, code: Code) -> bool {
        self.code == code.as_str()
    }
}

/// Returns the command that saves a snapshot of one member. The command works without a quorum.
pub fn member_snapshot_command(member: &str) -> String {
    format!("`etcdctl-stack connect FILE --member {member} -- etcdctl snapshot save {member}.db`")
}

/// The result of one of a plan's preflight checks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Check {
    /// The check's name, such as `rights`, `storage_class` or `nodes`.
    pub name: String,
    /// The result.
    pub outcome: Outcome,
    /// A description for the user, such as `StorageClass fast-ssd (expandable, WaitForFirstConsumer)`.
    pub detail: String,
}

impl Check {
    /// The name of the checks that depend on the cluster's PersistentVolumes.
    pub(crate) const VOLUMES: &str = "volumes";
    /// The name of the quorum check. A plan gets this check if too few members are reachable to tell whether there is a
    /// quorum.
    pub(crate) const QUORUM: &str = "quorum";
    /// The name of the check that the members' pods can be scheduled.
    pub(crate) const NODES: &str = "nodes";
    /// The name of the check that a pod can mount the PVC in `backup.claim`.
    pub(crate) const BACKUP_PVC: &str = "backup_pvc";
    /// The name of the check that an earlier run's snapshot still exists. A plan only has it while that is unknown.
    pub(crate) const SNAPSHOT: &str = "snapshot";
    /// The names of the checks that dry-run a new pod and a new PVC.
    pub(crate) const DRY_RUNS: [&str; 2] = ["pod", "claim"];

    /// Returns a check's display name. JSON output and digests use the original name.
    pub(crate) fn display_name(name: &str) -> &str {
        match name {
            "rights" => "permissions",
            "storage_class" => "StorageClass",
            "claim" => "PVC",
            Check::BACKUP_PVC => "backup PVC",
            other => other,
        }
    }

    /// Returns the check for a plan that depends on the snapshot at `path`, which is not known to exist.
    pub(crate) fn unconfirmed_snapshot(path: &str, reason: &str) -> Self {
        let detail = format!("whether {} still exists: {}", backquoted(path), without_commands(reason));
        Check::new(Check::SNAPSHOT, Outcome::Unchecked, detail)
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
    /// The check found a problem. The node and volume checks describe the problem in a warning, and the other checks in
    /// a [`Blocked`].
    Fail,
    /// The check could not run. `Check::detail` says why.
    Unchecked,
}
