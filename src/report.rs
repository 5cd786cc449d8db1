//! The data behind the tool's reports: plan summaries, the events of a run, and cluster status.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    plan::{Counts, Plan},
    value::{message::Message, quantity::count, transfer::Transfer},
};

mod action;
mod changed;
mod defragmentations;
mod failed_reads;
pub mod guard;
mod history;
mod last_apply;
pub mod metrics;
mod mismatch;
pub mod path;
pub(crate) mod probe;
mod reasons;
mod restarts;
pub mod status;
mod unfinished;
pub mod waves;

pub use crate::world::observed::audit::{Audit, ChangedNames, Effects, NameList};
pub use action::describe;
pub use history::{Ended, Entry, History, history};
pub(crate) use history::{changed_names, describe_recent_repairs, effects};
pub use last_apply::{LastApply, last_apply};
pub use mismatch::{Approved, Differing};
pub use reasons::{format_failed_reads, reasons};
pub use unfinished::{Unfinished, requested, short_name, unfinished};

/// The code of the warning that a run has rolled back its change to the pod template.
pub(crate) const ROLLED_BACK: &str = "apply::rolled_back";

/// A progress event emitted while a plan is applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", tag = "type")]
pub enum Event {
    /// A step begins.
    StepStart {
        /// The step number, starting at 1.
        number: usize,
        /// The total number of steps.
        of: usize,
        /// The step's title.
        title: String,
    },
    /// A step has started waiting for a different condition.
    StepProgress {
        /// The step number.
        number: usize,
        /// The condition that the step is waiting for.
        waiting_for: String,
    },
    /// A step is transferring a snapshot. Emitted about once a second, and when the transfer completes.
    StepTransfer {
        /// The step number.
        number: usize,
        /// The progress of the transfer.
        transfer: Transfer,
    },
    /// A step is deviating from its usual procedure.
    StepNote {
        /// The step number.
        number: usize,
        /// What the step does instead, and why.
        text: Message,
    },
    /// A step has saved and verified a snapshot.
    StepSaved {
        /// The step number.
        number: usize,
        /// The snapshot's file path or bucket URL.
        path: String,
    },
    /// A step has finished.
    StepComplete {
        /// The step number.
        number: usize,
        /// The step's title.
        title: String,
        /// The step's duration.
        milliseconds: u64,
    },
    /// The steps are done, but the user still needs to act.
    Warning {
        /// A machine-readable code for the warning.
        code: String,
        /// The problem and what to do about it.
        text: Message,
    },
    /// The run stopped early and left the cluster unavailable.
    ClusterDown {
        /// How to roll back instead of resuming, if that is possible.
        #[serde(rename = "way_back")]
        recovery_hint: Option<RecoveryHint>,
    },
}

/// How to roll back a run that left the cluster unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RecoveryHint {
    /// Cancel the restore with `--abandon`. The members have not been switched to the restored data yet.
    Abandon,
    /// Return to the old data with `--restore previous`.
    Previous,
    /// Revert the stack file if a member cannot start with its settings. Resuming does not help in that case.
    Revert,
}

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// How the run ended.
    pub outcome: Outcome,
    /// The number of completed steps.
    pub done: usize,
    /// The titles of the remaining steps.
    pub left: Vec<String>,
}

/// How a run ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Everything is done.
    Completed,
    /// The run was interrupted and stopped between two steps.
    Interrupted,
    /// The run was interrupted twice and aborted in the middle of a step.
    BrokenOff {
        /// The step number.
        number: usize,
        /// The step's title.
        title: String,
        /// Descriptions of the completed actions.
        acted: Vec<String>,
        /// The actions that are not confirmed to be done.
        not_acted: Vec<String>,
        /// The condition that the step was waiting for.
        waiting_for: Option<String>,
    },
    /// A step failed.
    Stopped {
        /// The step number.
        number: usize,
        /// The step's title.
        title: String,
        /// Why the step failed.
        reason: Message,
        /// Further lines of detail about the pod, its Events and the members.
        details: Vec<Message>,
    },
    /// Another run took the lock.
    LockLost(String),
}

/// Returns the one-line summary of a run that `history` shows.
///
/// `made_namespace` is true if the run created the namespace before making this plan. `had` is the etcd version
/// before the run.
pub fn run_summary(plan: &Plan, made_namespace: bool, had: Option<&str>) -> String {
    let first = if made_namespace { "created the namespace; " } else { "" };
    let had = had.filter(|had| *had != plan.version);
    let version = had.map_or_default(|had| format!(", etcd {had} -> {}", plan.version));
    // The entry counts the steps by itself, because a run can have several plans.
    let numbers = format_counts(plan, "");
    format!(
        "{first}{numbers}{version}{}",
        requested(&unfinished::describe_requested_operations(&plan.requested))
    )
}

/// Summarises a plan as counts of changed objects, steps and voters.
pub fn in_numbers(plan: &Plan) -> String {
    format_counts(plan, &format!(", {}", count(plan.steps.len(), "step")))
}

fn format_counts(plan: &Plan, steps: &str) -> String {
    let Counts { create, change, recreate, release, delete } = plan.counts();
    let release = if release > 0 { format!(", {release} to release") } else { String::new() };
    let recreate = if recreate > 0 { format!("{recreate} to recreate, ") } else { String::new() };
    let access = match plan.access_changes() {
        0 => String::new(),
        changes => format!(", {}", count(changes, "access change")),
    };
    let before = plan.voters.before;
    let after = plan.voters.after;
    let voters = if before + after > 0 { format!(", voters {before} -> {after}") } else { String::new() };
    format!(
        "{create} to create, {change} to change, {recreate}{delete} to delete{release}{access}{steps}{voters}"
    )
}
