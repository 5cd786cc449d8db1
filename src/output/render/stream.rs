//! Renders a run as one JSON object per line. Names follow Terraform's machine-readable UI where it has an
//! equivalent. `@message` is for display, and should not be parsed.
//! <https://developer.hashicorp.com/terraform/internals/machine-readable-ui>
//!
//! ```text
//! version                                         first
//! planned_change, foreign_field, conflict         one line per object or field
//! diagnostic                                      reasons that block the plan, and warnings
//! change_summary                                  the plan's totals and digest
//! the plan's lines again, after `lock`            if --auto-approve accepts a plan that has changed
//! lock, step_start, step_progress, step_transfer,
//! step_saved, step_complete, step_errored         as they happen
//! diagnostic                                      if a step uses a fallback, or the cluster stays down
//! change_summary                                  the final totals, if every step completed
//! apply_summary                                   last
//! ```

use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};

use super::{
    About,
    cost::deleted_data,
    event::{format_duration, recovery_options, run_wording},
    json::{self, Conflict, Diagnostic, ForeignField, Severity},
    style::count,
};
use crate::{
    plan::{Counts, Ending, Plan, Verb, subcommand},
    report::{Event, Outcome, Report, in_numbers},
    value::{
        message::{Message, message},
        object::{Kind, ObjectKey},
    },
};

/// The format version of the JSON stream, reported as `ui`.
const STREAM_VERSION: &str = "1.0";

/// One line of the stream, identified by `type`. Consumers should ignore unknown types and keys.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "snake_case", tag = "type")]
#[schemars(title = "A line of what `etcdctl-stack apply --json` prints")]
pub enum Line {
    /// The first line.
    Version {
        /// The version of the stream, `MAJOR.MINOR`.
        #[schemars(regex(pattern = r"^1\.[0-9]+$"))]
        ui: &'static str,
        /// The version of the tool.
        tool_version: &'static str,
    },
    /// An object that the plan changes.
    PlannedChange {
        /// Which object, and what happens to it.
        change: PlannedObject,
    },
    /// A foreign field: set in the stack's objects by another tool or user, and
    /// not by the stack.
    ForeignField {
        /// Which field, and who set it.
        foreign_field: ForeignField,
    },
    /// A field that another tool or user owns and that the plan would change.
    Conflict {
        /// Which field, and who set it.
        conflict: Conflict,
    },
    /// A reason that blocks the plan, or a warning.
    Diagnostic {
        /// What is wrong, and what to do about it.
        diagnostic: Diagnostic,
    },
    /// The plan's totals. Repeated at the end of the run if every step completed.
    ChangeSummary {
        /// The number of affected objects, including PVCs, counted as in Terraform.
        changes: Changes,
        /// The digest used to approve this plan. Null if part of the cluster's state could not be read.
        #[schemars(regex(pattern = "^[0-9a-f]{64}$"))]
        digest: Option<String>,
    },
    /// The lock on the stack.
    Lock {
        /// The state of the lock.
        state: Lock,
        /// Who holds the lock, or why the lock was lost.
        holder: String,
    },
    /// A step begins.
    StepStart {
        /// The step number, starting at 1.
        number: usize,
        /// The total number of steps.
        of: usize,
        /// The step's title.
        title: String,
    },
    /// A step is waiting. Sent whenever the condition that it waits for changes.
    StepProgress {
        /// The step number.
        number: usize,
        /// The condition that the step is waiting for.
        waiting_for: String,
        /// How long ago the step began.
        elapsed_seconds: u64,
    },
    /// The progress of a snapshot transfer. Sent about once a second, and on completion.
    StepTransfer {
        /// The step number.
        number: usize,
        /// A human-readable description of the transfer.
        what: String,
        /// The number of bytes transferred so far.
        bytes: u64,
        /// The total number of bytes to transfer.
        total_bytes: u64,
        /// The percentage transferred, from 0 to 100, rounded down.
        percent: u64,
        /// The rate over the last few seconds or, on completion, over the whole transfer.
        bytes_per_second: u64,
        /// The estimated time remaining at the current rate. Null while the transfer is stalled.
        seconds_left: Option<u64>,
    },
    /// A step has saved a snapshot and checked it.
    StepSaved {
        /// The step number.
        number: usize,
        /// The snapshot's file path or bucket URL.
        path: String,
    },
    /// A step is done.
    StepComplete {
        /// The step number.
        number: usize,
        /// The step's title.
        title: String,
        /// How long the step took.
        milliseconds: u64,
    },
    /// A step failed or was interrupted.
    StepErrored {
        /// The step number.
        number: usize,
        /// The step's title.
        title: String,
        /// Why the step did not complete.
        reason: Message,
        /// More details.
        details: Vec<Message>,
    },
    /// The last line.
    ApplySummary {
        /// The address for clients inside the Kubernetes cluster. Only present after a completed `apply`.
        #[serde(skip_serializing_if = "Option::is_none")]
        address: Option<String>,
        /// The outcome of the run.
        outcome: Outcome,
        /// How many steps are done.
        done: usize,
        /// The titles of the remaining steps.
        left: Vec<String>,
    },
}

/// An object and what is planned for it.
#[derive(Serialize, JsonSchema)]
pub struct PlannedObject {
    /// The object.
    pub resource: Resource,
    /// The action planned for the object.
    #[schemars(extend("enum" = ["create", "update", "delete", "replace", "forget"]))]
    pub action: &'static str,
}

/// A Kubernetes object, described with Terraform's key names.
#[derive(Serialize, JsonSchema)]
pub struct Resource {
    /// As in `resource_changes[].address` of a plan.
    pub addr: String,
    /// Always equal to `addr`. In Terraform, the two only differ inside modules.
    pub resource: String,
    /// The object's kind.
    pub resource_type: Kind,
    /// The object's name.
    pub resource_name: String,
}

/// The number of affected objects, including PVCs. As in Terraform, a recreated object counts as both added and
/// removed.
#[derive(Clone, Copy, Serialize, JsonSchema)]
pub struct Changes {
    /// The number of objects created.
    pub add: usize,
    /// The number of objects changed in place.
    pub change: usize,
    /// The number of objects deleted.
    pub remove: usize,
    /// The number of objects released, which the stack no longer manages.
    pub forget: usize,
    /// `plan` before the run starts, or the completed operation afterwards.
    #[schemars(extend("enum" = ["plan", "apply", "destroy", "forget"]))]
    pub operation: &'static str,
}

/// The state of the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Lock {
    /// This run is waiting for another run to release the lock.
    Waiting,
    /// This run holds the lock.
    Held,
    /// This run has lost the lock.
    Lost,
}

/// Returns the published JSON Schema (draft 2020-12) for one line of the stream.
pub fn events_schema() -> Value {
    let mut schema = json::of::<Line>();
    let common = json!({
        "@level": { "description": "The severity.", "enum": ["info", "warn", "error"] },
        "@message": { "description": "A message for people.", "type": "string" },
        "@timestamp": { "description": "When it happened.", "type": "string", "format": "date-time" },
    });
    for line in schema["oneOf"].as_array_mut().into_iter().flatten() {
        for (name, of) in common.as_object().into_iter().flatten() {
            line["properties"][name] = of.clone();
            if let Some(required) = line["required"].as_array_mut() {
                required.push(json!(name));
            }
        }
        line["properties"]["@stack"] = json!({ "description": "The stack that the line belongs to, if several stacks are applied.", "type": "string" });
    }
    crate::value::canonical::head_first(schema)
}

/// Returns the `version` line, which starts the stream.
pub fn version_json(now: Timestamp) -> Value {
    let tool_version = env!("CARGO_PKG_VERSION");
    json_line(
        "info",
        format!("etcdctl-stack {tool_version}"),
        now,
        Line::Version { ui: STREAM_VERSION, tool_version },
    )
}

/// Returns the lines that describe a plan before it is applied.
pub fn planned_json(plan: &Plan, about: About<'_>, now: Timestamp) -> Vec<Value> {
    let missing = about.permissions.missing(plan);
    let changed = plan.changes.iter().map(|change| (&change.key, terraform_action(change.verb)));
    let deleted = deleted_data(plan);
    let gone =
        deleted.iter().map(|object| (&object.key, if object.recreated { "replace" } else { "delete" }));
    let changes = changed.chain(gone).map(|(key, action)| planned_change_line(key, action, now));
    let foreign =
        plan.foreign.iter().map(|field| foreign_field_line(json::convert_foreign_field(field), now));
    let conflicts = json::conflicts(plan).into_iter().map(|conflict| {
        let message = format!("{}: `{}` is set by {}", conflict.address, conflict.field, conflict.manager);
        json_line("error", message, now, Line::Conflict { conflict })
    });
    let errors = json::diagnostics(plan, &missing).into_iter();
    let warnings = plan.warnings.iter().map(|warning| Diagnostic::warning("plan::warning", &warning.message));
    let diagnostics = errors.chain(warnings).map(|finding| diagnostic_line(finding, now));
    let summary = Line::ChangeSummary { changes: count_changes(plan, "plan"), digest: digest(plan) };
    let summary = json_line("info", format!("plan: {}", in_numbers(plan)), now, summary);
    changes.chain(foreign).chain(conflicts).chain(diagnostics).chain([summary]).collect()
}

/// Returns Terraform's name for `verb`.
fn terraform_action(verb: Verb) -> &'static str {
    match verb {
        Verb::Create => "create",
        Verb::Update | Verb::Adopt => "update",
        Verb::Recreate => "replace",
        Verb::Delete => "delete",
        Verb::Release => "forget",
    }
}

fn planned_change_line(key: &ObjectKey, action: &'static str, now: Timestamp) -> Value {
    let addr = key.to_string();
    let resource_name = key.name.clone();
    let resource = Resource { resource: addr.clone(), addr, resource_type: key.kind, resource_name };
    let change = PlannedObject { resource, action };
    json_line("info", format!("{key}: plan to {action}"), now, Line::PlannedChange { change })
}

fn foreign_field_line(foreign_field: ForeignField, now: Timestamp) -> Value {
    let ForeignField { address, field, manager, severity, .. } = &foreign_field;
    let message = format!("{address}: `{field}` is set by {manager}, not by this stack");
    json_line(log_level(*severity), message, now, Line::ForeignField { foreign_field })
}

fn diagnostic_line(diagnostic: Diagnostic, now: Timestamp) -> Value {
    let message = match diagnostic.severity {
        Severity::Error => message!("error: {summary}", summary = diagnostic.summary),
        Severity::Warning | Severity::Info => message!("warning: {summary}", summary = diagnostic.summary),
    };
    json_line(log_level(diagnostic.severity), message, now, Line::Diagnostic { diagnostic })
}

/// Returns an error `diagnostic` line, for example to explain why a run could not start.
pub fn stopped_json(code: &str, what: impl Into<Message>, help: Option<Message>, now: Timestamp) -> Value {
    diagnostic_line(Diagnostic::error(code, what, help), now)
}

fn log_level(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warn",
        Severity::Info => "info",
    }
}

fn count_changes(plan: &Plan, operation: &'static str) -> Changes {
    let Counts { create, change, recreate, release, delete } = plan.counts();
    let recreated_empty = deleted_data(plan).iter().filter(|object| object.recreated).count();
    Changes {
        add: create + recreate + recreated_empty,
        change,
        remove: delete + recreate,
        forget: release,
        operation,
    }
}

fn digest(plan: &Plan) -> Option<String> {
    plan.digest.as_ref().map(|digest| digest.0.clone())
}

/// Returns the line that reports a change in the lock's state.
pub fn lock_json(state: Lock, holder: &str, now: Timestamp) -> Value {
    let (level, message) = match state {
        Lock::Waiting => ("info", format!("waiting for the lock: {holder}")),
        Lock::Held => ("info", format!("lock held as {holder}")),
        Lock::Lost => ("error", format!("lost the lock: {holder}")),
    };
    json_line(level, message, now, Line::Lock { state, holder: holder.to_owned() })
}

/// Converts a progress event to a JSON line. `end` selects the command that is suggested for resuming the run, and
/// `elapsed` is the time since the current step started.
pub fn event_json(event: &Event, end: Option<Ending>, elapsed: Duration, now: Timestamp) -> Value {
    let (message, rest) = match event.clone() {
        Event::StepStart { number, of, title } => {
            (format!("step {number} of {of}: {title}"), Line::StepStart { number, of, title })
        }
        Event::StepProgress { number, waiting_for } => (
            format!("step {number} is waiting for {waiting_for}"),
            Line::StepProgress { number, waiting_for, elapsed_seconds: elapsed.as_secs() },
        ),
        Event::StepTransfer { number, transfer } => (
            format!("step {number} is {}", super::transfer(&transfer)),
            Line::StepTransfer {
                number,
                bytes: transfer.bytes,
                total_bytes: transfer.total,
                percent: transfer.percent(),
                bytes_per_second: transfer.bytes_per_second,
                seconds_left: transfer.seconds_left(),
                what: transfer.what,
            },
        ),
        Event::StepSaved { number, path } => {
            (format!("step {number} saved {path}"), Line::StepSaved { number, path })
        }
        Event::StepComplete { number, title, milliseconds } => (
            format!("step {number} done in {}: {title}", format_duration(milliseconds)),
            Line::StepComplete { number, title, milliseconds },
        ),
        Event::StepNote { number, text } => {
            return diagnostic_line(
                Diagnostic::warning("apply::note", message!("step {number}: {text}", number, text)),
                now,
            );
        }
        Event::Warning { code, text } => return diagnostic_line(Diagnostic::warning(&code, text), now),
        Event::ClusterDown { recovery_hint } => {
            let options = recovery_options(recovery_hint, end, &["ALLOWANCES".to_owned()])
                .into_iter()
                .map(|(purpose, command)| message!("{purpose}: {command}", purpose, command));
            return stopped_json(
                "apply::cluster_down",
                "the cluster is down",
                Some(Message::join(options, ". ")),
                now,
            );
        }
    };
    json_line("info", message, now, rest)
}

/// Returns the final lines of a run: the error or the final totals, if there are any, and then `apply_summary`.
pub fn report_json(report: &Report, plan: &Plan, now: Timestamp) -> Vec<Value> {
    let Report { outcome, done, left } = report.clone();
    let end = plan.resolved_intent.end;
    let is_complete = outcome == Outcome::Completed && left.is_empty();
    let (level, how) = match &outcome {
        Outcome::Completed => ("info", run_wording(end).done.to_lowercase().into()),
        Outcome::Interrupted => ("warn", message!("interrupted between two steps")),
        Outcome::BrokenOff { number, .. } => {
            ("warn", message!("interrupted in the middle of step {number}", number))
        }
        Outcome::Stopped { number, reason, .. } => {
            ("error", message!("stopped at step {number}: {reason}", number, reason))
        }
        Outcome::LockLost(reason) => ("error", message!("lost the lock: {reason}", reason)),
    };
    let message =
        message!("{how}; {done} done, {left} left", how, done = count(done, "step"), left = left.len());
    let before = failure_line(&outcome, now).or_else(|| is_complete.then(|| final_totals_line(plan, now)));
    let last = json_line(level, message, now, Line::ApplySummary { outcome, done, left, address: None });
    before.into_iter().chain([last]).collect()
}

/// Returns the value of the `operation` key. A release is reported as `forget`, which is Terraform's term.
fn operation_name(end: Option<Ending>) -> &'static str {
    match end {
        Some(Ending::Release) => "forget",
        None | Some(Ending::Destroy) => subcommand(end),
    }
}

fn final_totals_line(plan: &Plan, now: Timestamp) -> Value {
    let end = plan.resolved_intent.end;
    let command = subcommand(end);
    let changes = count_changes(plan, operation_name(end));
    let Changes { add, change, remove, forget, .. } = changes;
    let message = format!("{command}: {add} added, {change} changed, {remove} removed, {forget} released");
    json_line("info", message, now, Line::ChangeSummary { changes, digest: digest(plan) })
}

fn failure_line(outcome: &Outcome, now: Timestamp) -> Option<Value> {
    let (number, title, reason, details) = match outcome.clone() {
        Outcome::Completed | Outcome::Interrupted => return None,
        Outcome::LockLost(reason) => return Some(lock_json(Lock::Lost, &reason, now)),
        Outcome::Stopped { number, title, reason, details } => (number, title, reason, details),
        Outcome::BrokenOff { number, title, acted, not_acted, waiting_for } => {
            let details = super::event::describe_partial_step(&acted, &not_acted, waiting_for.as_deref());
            (number, title, message!("interrupted"), details)
        }
    };
    let message = message!("step {number} failed: {reason}", number, reason);
    Some(json_line("error", message, now, Line::StepErrored { number, title, reason, details }))
}

/// Builds a JSON line from the common `@` keys and the fields of `rest`.
fn json_line(level: &str, message: impl Into<Message>, now: Timestamp, rest: Line) -> Value {
    let mut line = json!({ "@level": level, "@message": message.into(), "@timestamp": now });
    if let (Some(line), Value::Object(rest)) = (line.as_object_mut(), json!(rest)) {
        line.extend(rest);
    }
    line
}
