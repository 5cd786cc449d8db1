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
    plan::{Action, Against, Basis, Cost, Ending, Fact, Needs, Precondition, Wait},
    report::Unfinished,
    value::{
        member::{Alarm, Id, Member},
        put_back::KeyChanges,
    },
};

/// The plan of one stack file. A reader ignores keys that it does not know,
/// because a new minor version may add some, and rejects a `format_version` with
/// another major version. A file without a plan has the same keys, and
/// `diagnostics` say why.
#[derive(Default, Serialize, JsonSchema)]
#[schemars(title = "The plan of a stack, as `etcdctl-stack plan --json` prints it")]
pub struct Document {
    /// `MAJOR.MINOR`.
    #[schemars(regex(pattern = r"^1\.[0-9]+$"))]
    pub format_version: &'static str,
    /// The version of the tool that made it.
    pub tool_version: &'static str,
    /// The stack file.
    pub stack: StackFile,
    /// Where the stack is.
    pub target: Option<Target>,
    /// What an approval is bound to, for `apply --expect`: 64 hexadecimal digits.
    /// The first 32 identify the plan; the rest, eight groups of four, show which
    /// part of another plan differs. Null if something could not be read.
    #[schemars(regex(pattern = "^[0-9a-f]{64}$"))]
    pub digest: Option<String>,
    /// The recording that the plan was made from; null if it was made from a
    /// cluster.
    pub against: Option<Against>,
    /// What the digest is computed from: the SHA-256 of each part, in 64 digits.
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
    /// The plan in numbers.
    pub summary: Option<Summary>,
    /// Set if the plan destroys or releases the whole stack.
    pub end: Option<Ending>,
    /// The interrupted run that this plan resumes.
    pub goes_on_with: Option<Unfinished>,
    /// Every object of the stack, unchanged ones with `no-op`, and the claims whose
    /// data is deleted.
    pub resource_changes: Vec<ResourceChange>,
    /// Always empty: a plan compares the cluster with the stack file, not with the last apply.
    /// For drift, use `plan --drift --json`.
    pub resource_drift: [Value; 0],
    /// etcd's own roles and users that are not as wanted, or belong to others. Left out if
    /// there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub access_changes: Vec<AccessChange>,
    /// How the keys differ from those that are restored, with `--prefix` or `--keys`. Otherwise it is left out.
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
    /// What a reviewer should know.
    pub warnings: Vec<String>,
    /// Why the plan is blocked, and warnings about the stack file.
    pub diagnostics: Vec<Diagnostic>,
}

impl Document {
    /// Creates a document that contains only the file name and the version numbers.
    pub fn of_file(file: &str) -> Self {
        Document {
            format_version: FORMAT_VERSION,
            tool_version: env!("CARGO_PKG_VERSION"),
            stack: StackFile { name: None, file: file.to_owned(), sha256: None },
            ..Document::default()
        }
    }
}

/// A stack file.
#[derive(Default, Serialize, JsonSchema)]
pub struct StackFile {
    /// The stack's name; null if the file could not be used.
    pub name: Option<String>,
    /// The file, as it was named on the command line.
    pub file: String,
    /// The SHA-256 of its bytes.
    #[schemars(regex(pattern = "^[0-9a-f]{64}$"))]
    pub sha256: Option<String>,
}

/// Where a stack is.
#[derive(Serialize, JsonSchema)]
pub struct Target {
    /// The context of the kubeconfig. Two people may name one cluster differently.
    pub context: String,
    /// The UID of the namespace `kube-system`, which identifies the cluster.
    pub cluster_uid: Option<String>,
    /// The stack's namespace.
    pub namespace: String,
    /// Whether it already exists.
    pub namespace_exists: bool,
}

/// A plan in numbers.
#[derive(Serialize, JsonSchema)]
pub struct Summary {
    /// Objects to create.
    pub create: usize,
    /// Objects to change in place, including those that are adopted.
    pub update: usize,
    /// Objects that are as the stack file wants them, except for what steps change as members come
    /// and go. `update` may count them too.
    pub stepwise: usize,
    /// Objects to adopt: another tool or user created them.
    pub adopt: usize,
    /// Objects to recreate.
    pub recreate: usize,
    /// Objects to release.
    pub forget: usize,
    /// Objects to delete, and claims whose data is deleted.
    pub delete: usize,
    /// Steps.
    pub steps: usize,
    /// Members that restart.
    pub restarts: usize,
    /// Claims whose data is deleted.
    pub data_loss: usize,
    /// Changes that a dry run on the API server confirmed.
    pub verified: usize,
    /// Changes for which no dry run was possible yet.
    pub predicted: usize,
    /// Checks that were not possible.
    pub unchecked: usize,
    /// Voters.
    pub members: Members,
    /// What the plan needs an allowance for, whether or not it was given.
    pub needs: Needs,
}

/// Voters before the first step and after the last.
#[derive(Serialize, JsonSchema)]
pub struct Members {
    /// Now.
    pub before: usize,
    /// After the last step.
    pub after: usize,
    /// The step after which the fewest members can fail, if that is fewer than now.
    pub lowest: Option<Lowest>,
}

/// The step after which the cluster tolerates the fewest failures.
#[derive(Serialize, JsonSchema)]
pub struct Lowest {
    /// Its number, from 1.
    pub step: usize,
    /// How many members vote at that point.
    pub members: usize,
    /// How many must agree.
    pub quorum: usize,
    /// How many can fail without losing the quorum.
    pub can_lose: usize,
}

/// What happens to a role or user of etcd, or to auth itself.
#[derive(Serialize, JsonSchema)]
pub struct AccessChange {
    /// What it is about.
    pub kind: AccessKind,
    /// The name of the role or user; null for auth.
    pub name: Option<String>,
    /// What happens, as for an object: `["create"]`, `["update"]`, `["delete"]`, or `["no-op"]` if
    /// it belongs to others and is kept.
    #[schemars(extend("enum" = [["create"], ["update"], ["delete"], ["no-op"]]))]
    pub actions: &'static [&'static str],
    /// More about it, in words.
    pub detail: Vec<String>,
}

/// What a change of access is about.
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
    /// The object.
    pub address: String,
    /// The field, as the API server shows it in a conflict.
    pub field: String,
    /// The same field as a list of keys. A list item is an object with the values
    /// that identify it.
    pub path: Vec<Value>,
    /// Who set it.
    pub manager: String,
    /// `Apply` or `Update`.
    pub operation: String,
    /// When that manager last changed something, as the server formats it.
    pub time: Option<String>,
    /// Its value; null if it may be secret.
    pub value: Option<Value>,
    /// Whether the stack file tolerates it.
    pub tolerated: bool,
    /// Whether it is lost because the object is recreated.
    pub lost: bool,
    /// `error` if it blocks the plan.
    pub severity: Severity,
    /// What it means for the members, if it is dangerous.
    pub meaning: Option<String>,
    /// The value for `--take` that removes it.
    pub take: String,
}

/// How bad something is.
#[derive(Clone, Copy, Default, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// It blocks the plan.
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
    /// The object.
    pub address: String,
    /// The field, as the API server shows it.
    pub field: String,
    /// The same field as a list of keys. A list item is an object with the values
    /// that identify it.
    pub path: Vec<Value>,
    /// The stack's value; null if there is none, or if it may be secret.
    pub yours: Option<Value>,
    /// The current value; null in the same cases.
    pub theirs: Option<Value>,
    /// Who owns it.
    pub manager: String,
    /// The subresource that was used, such as `scale`.
    pub subresource: Option<String>,
    /// When that manager last changed something, as the server formats it.
    pub time: Option<String>,
    /// What it means for the members.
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
    /// The alarms that are raised.
    pub alarms: Vec<Alarm>,
    /// The size of the largest database file, in bytes; null in a plan made from a
    /// recording.
    pub db_size: Option<i64>,
    /// The quota in bytes.
    pub quota: u64,
}

/// One step.
#[derive(Serialize, JsonSchema)]
pub struct Step {
    /// Its number: `s1`, `s2`, ...
    #[schemars(regex(pattern = "^s[1-9][0-9]*$"))]
    pub id: String,
    /// What it mainly does: the `do` of one of its actions, or `wait`.
    pub kind: String,
    /// A description for people.
    pub title: String,
    /// Its actions, in order.
    pub actions: Vec<Action>,
    /// What must hold before it begins.
    pub before: Vec<Precondition>,
    /// What must hold before it counts as done.
    pub after: Vec<Wait>,
    /// How many voters there are once it is done, if it affects membership.
    pub members: Option<usize>,
    /// How many of them must agree.
    pub quorum: Option<usize>,
    /// How many can fail without losing the quorum.
    pub can_lose: Option<usize>,
    /// What it costs.
    pub costs: Vec<Cost>,
}

/// A check.
#[derive(Serialize, JsonSchema)]
pub struct Check {
    /// What was checked: `rights`, `storage_class`, `pod`, `claim`, `nodes`.
    pub name: String,
    /// The result; `unknown` if the check was not possible.
    #[schemars(extend("enum" = ["pass", "fail", "unknown"]))]
    pub status: &'static str,
    /// In words.
    pub detail: String,
}

/// A reason why the plan is blocked, an error or a warning.
#[derive(Clone, Default, Serialize, JsonSchema)]
pub struct Diagnostic {
    /// `error` if it blocks the plan.
    pub severity: Severity,
    /// A stable code, such as `plan::conflict` or `stack::unknown_key`.
    pub code: String,
    /// What is wrong.
    pub summary: String,
    /// What to do about it.
    pub detail: Option<String>,
    /// More details.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub facts: Option<Vec<Fact>>,
    /// The key in the stack file that it refers to, such as `storage.size`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The position of that key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub span: Option<Span>,
    /// The file that contains the error.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The position in the file; null if the file could not be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub range: Option<Range>,
    /// The line of the file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snippet: Option<String>,
}

impl Diagnostic {
    /// Creates a diagnostic that blocks the plan.
    pub fn error(code: &str, summary: String, detail: Option<String>) -> Self {
        Diagnostic { code: code.to_owned(), summary, detail, ..Diagnostic::default() }
    }

    /// Creates a diagnostic that does not block the plan.
    pub fn warning(code: &str, summary: String) -> Self {
        Diagnostic { severity: Severity::Warning, ..Diagnostic::error(code, summary, None) }
    }
}

/// A part of a file.
#[derive(Clone, Serialize, JsonSchema)]
pub struct Range {
    /// Where it begins.
    pub start: Position,
    /// Where it ends.
    pub end: Position,
}

/// A position in a file. Both numbers start at 1; columns count characters.
#[derive(Clone, Serialize, JsonSchema)]
pub struct Position {
    /// The line.
    pub line: usize,
    /// The character within the line.
    pub column: usize,
    /// The number of bytes before it in the file.
    pub byte: usize,
}
