//! The types that define a plan's JSON format. The published schema is generated from these types, and their doc
//! comments become its descriptions.

use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::{
    FORMAT_VERSION,
    change::{ResourceChange, Span},
};
use crate::{
    plan::{Action, Against, Basis, CheckKind, Cost, Ending, Fact, Needs, Precondition, Wait},
    report::Unfinished,
    value::{
        key_restore::KeyChanges,
        member::{Alarm, Id, Member},
        message::Message,
    },
};

/// The plan for one stack file. Consumers should ignore unknown keys, which a new minor version may add, and reject
/// a `format_version` with a different major version. If planning fails, the document has the same keys, and
/// `diagnostics` explains the failure.
#[derive(Default, Serialize, JsonSchema)]
#[schemars(title = "The plan of a stack, as `etcdctl-stack plan --json` prints it")]
pub struct Document {
    /// The version of this format, as `MAJOR.MINOR`.
    #[schemars(regex(pattern = r"^1\.[0-9]+$"))]
    pub format_version: &'static str,
    /// The version of etcdctl-stack that created the plan.
    pub tool_version: &'static str,
    /// The stack file.
    pub stack: StackFileInfo,
    /// The stack's Kubernetes cluster and namespace.
    pub target: Option<Target>,
    /// The digest to pass to `apply --expect`, as 64 hexadecimal digits. The first 32 identify the plan. The rest
    /// are eight groups of four, which show where two plans differ. Null for an offline plan, or if something could
    /// not be read.
    #[schemars(regex(pattern = "^[0-9a-f]{64}$"))]
    pub digest: Option<String>,
    /// The recording that the plan was made from; null if it was made from a
    /// cluster.
    pub against: Option<Against>,
    /// The inputs to the digest: the SHA-256 of each part of the plan, as 64 hexadecimal digits.
    pub basis: Option<Basis>,
    /// When the plan was made. Not part of the digest.
    #[schemars(extend("format" = "date-time"))]
    pub timestamp: Option<String>,
    /// Whether `apply` would accept the plan with the allowances that were given.
    pub applyable: bool,
    /// Whether nothing is left to do after the last step.
    pub complete: bool,
    /// Whether something could not be read, which leaves the plan incomplete.
    pub errored: bool,
    /// Counts of the plan's changes and steps.
    pub summary: Option<Summary>,
    /// Set if the plan destroys or releases the whole stack.
    pub end: Option<Ending>,
    /// The interrupted run that this plan resumes.
    pub goes_on_with: Option<Unfinished>,
    /// The value for `once.allow` that would give the plan its allowances. Omitted if the plan needs no token, or if
    /// no token can allow it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needs_token: Option<String>,
    /// Every object in the stack, plus the PVCs whose data is deleted. Unchanged objects have the action `no-op`.
    pub resource_changes: Vec<ResourceChange>,
    /// Always empty: a plan compares the cluster with the stack file, not with the last apply.
    /// For drift, use `plan --drift --json`.
    pub resource_drift: [Value; 0],
    /// The etcd roles and users that the plan changes, or that the stack does not manage. Omitted if there are
    /// none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_changes: Vec<AccessChange>,
    /// How the current keys differ from the keys being restored. Only present with `--prefix` or `--keys`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key_changes: Option<KeyChanges>,
    /// Foreign fields: set in the stack's objects by another tool or user, and not
    /// by the stack.
    pub foreign_fields: Vec<ForeignField>,
    /// Fields that another tool or user owns and that the plan would change.
    pub conflicts: Vec<Conflict>,
    /// The current state of etcd, if it is running.
    pub etcd: Option<Etcd>,
    /// The steps, in order; each begins once the previous one is done.
    pub steps: Vec<Step>,
    /// What was checked, and the results.
    pub checks: Vec<Check>,
    /// Warnings for the reviewer.
    pub warnings: Vec<Message>,
    /// Why the plan is blocked, and warnings about the stack file.
    pub diagnostics: Vec<Diagnostic>,
}

impl Document {
    /// Creates a document that contains only the file name and the version numbers.
    pub fn of_file(file: &str) -> Self {
        Document {
            format_version: FORMAT_VERSION,
            tool_version: env!("CARGO_PKG_VERSION"),
            stack: StackFileInfo { name: None, file: file.to_owned(), sha256: None },
            ..Document::default()
        }
    }
}

/// A stack file.
#[derive(Default, Serialize, JsonSchema)]
pub struct StackFileInfo {
    /// The stack's name; null if the file could not be used.
    pub name: Option<String>,
    /// The file, as it was named on the command line.
    pub file: String,
    /// The SHA-256 of the file's content.
    #[schemars(regex(pattern = "^[0-9a-f]{64}$"))]
    pub sha256: Option<String>,
}

/// A stack's Kubernetes cluster and namespace.
#[derive(Serialize, JsonSchema)]
pub struct Target {
    /// The kubeconfig context. Different users may have different context names for the same cluster.
    pub context: String,
    /// The UID of the namespace `kube-system`, which identifies the cluster.
    pub cluster_uid: Option<String>,
    /// The stack's namespace.
    pub namespace: String,
    /// Whether the namespace already exists.
    pub namespace_exists: bool,
}

/// Counts of a plan's changes and steps.
#[derive(Serialize, JsonSchema)]
pub struct Summary {
    /// Objects to create.
    pub create: usize,
    /// Objects to change in place, including those that are adopted.
    pub update: usize,
    /// Objects that change only because members join or leave. These may also be counted in `update`.
    pub stepwise: usize,
    /// Objects to adopt: another tool or user created them.
    pub adopt: usize,
    /// Objects to recreate.
    pub recreate: usize,
    /// Objects to release.
    pub forget: usize,
    /// Objects to delete, plus PVCs whose data is deleted.
    pub delete: usize,
    /// The number of steps.
    pub steps: usize,
    /// Members that restart.
    pub restarts: usize,
    /// PVCs whose data is deleted.
    pub data_loss: usize,
    /// Whether the next scheduled backup may delete backups because of this plan. `warnings` says which.
    #[serde(default)]
    pub deletes_backups: bool,
    /// Changes that a dry run on the API server confirmed.
    pub verified: usize,
    /// Changes for which no dry run was possible yet.
    pub predicted: usize,
    /// Checks that could not be run.
    pub unchecked: usize,
    /// The number of voting members before and after the plan.
    pub members: Members,
    /// The allowances that the plan needs, including those already given.
    pub needs: Needs,
}

/// The number of voting members before and after a plan.
#[derive(Serialize, JsonSchema)]
pub struct Members {
    /// The current number of voters.
    pub before: usize,
    /// The number of voters after the last step.
    pub after: usize,
    /// The step after which the cluster tolerates the fewest failures; null if no step affects membership.
    pub lowest: Option<Lowest>,
}

/// The step after which the cluster tolerates the fewest failures.
#[derive(Serialize, JsonSchema)]
pub struct Lowest {
    /// The step number, starting at 1.
    pub step: usize,
    /// The number of voters after this step.
    pub members: usize,
    /// The number of voters needed for a quorum.
    pub quorum: usize,
    /// The number of voters that can fail without losing the quorum.
    pub can_lose: usize,
}

/// A change to an etcd role or user, or to whether auth is enabled.
#[derive(Serialize, JsonSchema)]
pub struct AccessChange {
    /// Whether the change affects a role, a user or auth itself.
    pub kind: AccessKind,
    /// The name of the role or user; null for auth.
    pub name: Option<String>,
    /// `["create"]`, `["update"]` or `["delete"]`; `["no-op"]` for a role or user that the stack does not manage.
    #[schemars(extend("enum" = [["create"], ["update"], ["delete"], ["no-op"]]))]
    pub actions: &'static [&'static str],
    /// Human-readable details of the change.
    pub detail: Vec<String>,
}

/// What an access change affects.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum AccessKind {
    /// Whether etcd checks permissions.
    Auth,
    /// A role.
    Role,
    /// A user.
    User,
}

/// A field that another tool or user set, and the stack did not.
#[derive(Serialize, JsonSchema)]
pub struct ForeignField {
    /// The object's kind, namespace and name.
    pub address: String,
    /// The field, as the API server shows it in a conflict.
    pub field: String,
    /// The field path as a list of keys. A list item appears as an object with its identifying values.
    pub path: Vec<Value>,
    /// The field manager that set the field.
    pub manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// When the field manager last changed the object, as reported by the API server.
    pub time: Option<String>,
    /// The field's value; null if it may be secret.
    pub value: Option<Value>,
    /// Whether the stack file tolerates the field.
    pub tolerated: bool,
    /// Whether the field is lost because the object is recreated.
    pub lost: bool,
    /// `error` if the field blocks the plan.
    pub severity: Severity,
    /// How the field affects the members, if it is dangerous.
    pub meaning: Option<String>,
    /// The argument to `--take` that removes the field.
    pub take: String,
}

/// The severity of a diagnostic or foreign field.
#[derive(Clone, Copy, Default, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// Blocks the plan.
    #[default]
    Error,
    /// Worth knowing before you apply.
    Warning,
    /// Harmless.
    Info,
}

/// A field that another tool or user owns and that the plan would change.
#[derive(Serialize, JsonSchema)]
pub struct Conflict {
    /// The object's kind, namespace and name.
    pub address: String,
    /// The field, as the API server shows it.
    pub field: String,
    /// The field path as a list of keys. A list item appears as an object with its identifying values.
    pub path: Vec<Value>,
    /// The stack's value; null if there is none, or if it may be secret.
    pub yours: Option<Value>,
    /// The current value; null if there is none, or if it may be secret.
    pub theirs: Option<Value>,
    /// The field manager that owns the field.
    pub manager: String,
    /// The subresource that was used, such as `scale`.
    pub subresource: Option<String>,
    /// When the field manager last changed the object, as reported by the API server.
    pub time: Option<String>,
    /// How the field affects the members.
    pub meaning: Option<String>,
}

/// The current state of etcd.
#[derive(Serialize, JsonSchema)]
pub struct Etcd {
    /// The cluster ID.
    pub cluster_id: Id,
    /// The members that etcd lists.
    pub members: Vec<Member>,
    /// The names of the members that respond, know a leader and report no error.
    pub healthy: Vec<String>,
    /// The leader's name.
    pub leader: Option<String>,
    /// The active alarms.
    pub alarms: Vec<Alarm>,
    /// The size of the largest database file, in bytes; null in a plan made from a
    /// recording.
    pub db_size: Option<i64>,
    /// The database quota, in bytes.
    pub quota: u64,
}

/// One step of the plan.
#[derive(Serialize, JsonSchema)]
pub struct Step {
    /// The step's ID: `s1`, `s2`, and so on.
    #[schemars(regex(pattern = "^s[1-9][0-9]*$"))]
    pub id: String,
    /// The `do` value of the step's main action, or `wait` if the step has no actions.
    pub kind: String,
    /// A human-readable description of the step.
    pub title: String,
    /// The step's actions, in order.
    pub actions: Vec<Action>,
    /// The conditions that must hold before the step starts.
    pub before: Vec<Precondition>,
    /// The conditions that must hold before the step is complete.
    pub after: Vec<Wait>,
    /// The number of voters after the step; null if the step does not affect membership.
    pub members: Option<usize>,
    /// The number of voters needed for a quorum.
    pub quorum: Option<usize>,
    /// The number of voters that can fail without losing the quorum.
    pub can_lose: Option<usize>,
    /// The step's impact, such as restarts, downtime or data loss.
    pub costs: Vec<Cost>,
}

/// A check that was made during planning.
#[derive(Serialize, JsonSchema)]
pub struct Check {
    /// The name of the check, such as `rights`, `storage_class`, `pod`, `claim` or `nodes`.
    #[schemars(with = "String")]
    pub name: CheckKind,
    /// The result; `unknown` if the check was not possible.
    #[schemars(extend("enum" = ["pass", "fail", "unknown"]))]
    pub status: &'static str,
    /// A human-readable description of the result.
    pub detail: Message,
}

/// An error, a warning, or a reason why the plan is blocked.
#[derive(Clone, Default, Serialize, JsonSchema)]
pub struct Diagnostic {
    /// `error` if the problem blocks the plan.
    pub severity: Severity,
    /// A stable code, such as `plan::conflict` or `stack::unknown_key`.
    pub code: String,
    /// What is wrong.
    pub summary: Message,
    /// How to fix the problem.
    pub detail: Option<Message>,
    /// More details.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub facts: Option<Vec<Fact>>,
    /// The stack file key that the diagnostic refers to, such as `storage.size`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The position of `key` in the stack file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub span: Option<Span>,
    /// The file that contains the error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The position in the file; null if the file could not be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub range: Option<Range>,
    /// The text of the line that contains the error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snippet: Option<String>,
}

impl Diagnostic {
    /// Creates a diagnostic that blocks the plan.
    pub fn error(code: &str, summary: impl Into<Message>, detail: Option<Message>) -> Self {
        Diagnostic { code: code.to_owned(), summary: summary.into(), detail, ..Diagnostic::default() }
    }

    /// Creates a diagnostic that does not block the plan.
    pub fn warning(code: &str, summary: impl Into<Message>) -> Self {
        Diagnostic { severity: Severity::Warning, ..Diagnostic::error(code, summary, None) }
    }
}

/// A range of text in a file.
#[derive(Clone, Serialize, JsonSchema)]
pub struct Range {
    /// The start of the range.
    pub start: Position,
    /// The end of the range.
    pub end: Position,
}

/// A position in a file. Lines and columns start at 1; columns count characters.
#[derive(Clone, Serialize, JsonSchema)]
pub struct Position {
    /// The line number.
    pub line: usize,
    /// The column number.
    pub column: usize,
    /// The byte offset from the start of the file.
    pub byte: usize,
}
