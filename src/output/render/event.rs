//! Renders the progress events and the final report of a run for the terminal.

use std::fmt::Write as _;

use super::{
    remedy::command_and_purpose,
    style::{Style, count, plain, visible_width},
};
use crate::{
    plan::{Ending, subcommand},
    report::{Event, Outcome, RecoveryHint, Report},
    value::{
        command::{Command, Target},
        message::Message,
    },
};

/// A subcommand to suggest, and its purpose, such as `("apply", "to resume")`.
type NextCommand = (&'static str, &'static str);

/// The wording that differs between `apply`, `destroy` and `release`: the success message, the command that resumes
/// the run, and the command that shows the remaining steps.
pub(super) struct RunWording {
    pub(super) done: &'static str,
    resume: NextCommand,
    inspect: NextCommand,
}

pub(super) fn run_wording(end: Option<Ending>) -> RunWording {
    let (done, inspect) = match end {
        None => ("Applied", "plan"),
        Some(Ending::Destroy) => ("Destroyed", "plan --destroy"),
        Some(Ending::Release) => ("Released", "plan --release"),
    };
    let resume = (subcommand(end), "to resume");
    RunWording { done, resume, inspect: (inspect, "to see what is left and why") }
}

/// The width of the column that shows a step's duration.
const DURATION_WIDTH: usize = 8;

/// Renders a progress event. Returns `None` for `StepStart`, which only the live display shows, and for
/// `ClusterDown`, which is printed after the final report.
pub fn event(event: &Event, style: Style) -> Option<String> {
    match event {
        Event::StepStart { .. } | Event::ClusterDown { .. } => None,
        Event::StepTransfer { number, transfer } => {
            Some(style.wrap(&format!(" … {number:>2} "), 6, super::transfer(transfer)))
        }
        Event::Warning { text, .. } => Some(style.wrap(&format!("{} ", style.mind("warning:")), 2, text)),
        Event::StepNote { number, text } => {
            Some(style.wrap(&format!(" {} {number:>2} ", style.mind("!")), 6, text))
        }
        Event::StepProgress { number, waiting_for } => {
            Some(style.wrap(&format!(" … {number:>2} "), 6, format!("waiting for {waiting_for}")))
        }
        Event::StepSaved { number, path } => {
            Some(style.wrap(&format!(" … {number:>2} "), 6, format!("saved {path}")))
        }
        Event::StepComplete { number, title, milliseconds } => {
            let column = style.width.min(100).saturating_sub(DURATION_WIDTH);
            let mark = style.good("✓");
            let title = Style { width: column, ..style }.wrap(&format!(" {mark} {number:>2} "), 6, title);
            let last = title.lines().last().map_or(0, visible_width);
            // A long name cannot be wrapped and may overflow. The duration then goes on the next line.
            let space = match column.checked_sub(last) {
                Some(space) => " ".repeat(space),
                None => format!("\n{}", " ".repeat(column)),
            };
            Some(format!("{title}{space}{:>DURATION_WIDTH$}", format_duration(*milliseconds)))
        }
    }
}

pub(super) fn format_duration(milliseconds: u64) -> String {
    match milliseconds / 1000 {
        whole if whole < 60 => format!("{whole}.{}s", milliseconds % 1000 / 100),
        whole => format!("{}m{:02}s", whole / 60, whole % 60),
    }
}

/// Renders the outcome of a run and, if the run is unfinished, the command to run next. `flags` are appended to the
/// command that resumes the run, and must already be quoted for a shell.
pub fn report(
    report: &Report,
    end: Option<Ending>,
    target: &Target,
    flags: &[String],
    style: Style,
) -> String {
    let wording = run_wording(end);
    let Report { outcome, done, left } = report;
    let steps = format!("{} done, {} left", count(*done, "step"), left.len());
    let bad = style.bad("✗");
    let detail = |line: Message| style.line("      ", 8, line);
    let (outcome_text, command) = match outcome {
        Outcome::Completed if left.is_empty() => {
            (style.good(&format!("{}: {}.", wording.done, count(*done, "step"))), None)
        }
        Outcome::Completed => {
            let first = style.good(&format!("{}: {}, as approved. ", wording.done, count(*done, "step")));
            (style.wrap(&first, 2, "The remaining changes need a new plan."), Some(wording.resume))
        }
        Outcome::Interrupted => {
            let first = style.mind("Interrupted between two steps: ");
            (style.wrap(&first, 2, format!("{steps}.")), Some(wording.resume))
        }
        Outcome::BrokenOff { number, title, acted, not_acted, waiting_for } => {
            let mut what = style.line(&format!(" {} {number:>2} ", style.mind("…")), 6, title);
            what.extend(
                describe_partial_step(acted, not_acted, waiting_for.as_deref()).into_iter().map(detail),
            );
            let first = style.mind("Interrupted in the middle of a step: ");
            (what + &style.wrap(&first, 2, format!("{steps}.")), Some(wording.resume))
        }
        Outcome::LockLost(reason) => {
            let what = style.wrap(&format!("{bad} lost the lock: "), 2, reason);
            (format!("{what}\nStopped: {steps}."), Some(("status", "to see the state of the cluster")))
        }
        Outcome::Stopped { number, title, reason, details } => {
            let mut what = style.line(&format!(" {bad} {number:>2} "), 6, title);
            what.extend(std::iter::once(reason).chain(details).cloned().map(detail));
            (format!("{what}Stopped: {steps}."), Some(wording.inspect))
        }
    };
    let mut text = format!("{outcome_text}\n");
    if let Some(next @ (verb, purpose)) = command {
        let flags = if next == wording.resume { flags } else { &[] };
        let command = Command::tool(verb).quoted_args(flags.to_vec()).with_target(target);
        text += &remaining_steps(left, style);
        text += &command_and_purpose("Next: ", &command, purpose, style);
    }
    text
}

/// Renders the warning that a run has left the cluster down. The suggested commands are never wrapped. `end` selects
/// the subcommand that resumes the run, and `resume` holds its flags.
pub fn cluster_down(
    recovery_hint: Option<RecoveryHint>,
    end: Option<Ending>,
    target: &Target,
    resume: &[String],
    style: Style,
) -> String {
    let mut text = format!("{}\n", style.bad("The cluster is down, and stays down until you act."));
    for (purpose, command) in recovery_options(recovery_hint, end, resume) {
        let _infallible = writeln!(text, "  {purpose}:\n    {}", plain(&command.with_target(target).line()));
    }
    text
}

/// Returns a description and a command for each way to end the outage. `resume` holds the flags that resume
/// the run.
pub(super) fn recovery_options(
    recovery_hint: Option<RecoveryHint>,
    end: Option<Ending>,
    resume: &[String],
) -> Vec<(&'static str, Command)> {
    let verb = subcommand(end);
    let resume = Command::tool(verb).quoted_args(resume.to_vec());
    let back = match recovery_hint {
        None => None,
        Some(RecoveryHint::Abandon) => {
            Some(("To start the members with their previous data", Command::tool(verb).arg("--abandon")))
        }
        Some(RecoveryHint::Previous) => Some((
            "To return to the previous data and discard all writes made since the restore",
            Command::tool(verb).syntax("--restore previous --allow-downtime --allow-rollback"),
        )),
        Some(RecoveryHint::Revert) => {
            return vec![("Correct or revert the edit in the stack file, and then run", resume)];
        }
    };
    [("To resume", resume)].into_iter().chain(back).collect()
}

/// Describes which actions of an interrupted step were completed, and what the step was waiting for.
pub(super) fn describe_partial_step(
    acted: &[String],
    not_acted: &[String],
    waiting_for: Option<&str>,
) -> Vec<Message> {
    let list = |name: &str, all: &[String]| (!all.is_empty()).then(|| format!("{name}: {}", all.join(", ")));
    let all_requested =
        not_acted.is_empty().then(|| "all changes were requested, but have not taken effect yet".to_owned());
    let waited = waiting_for.map(|what| format!("was waiting for {what}"));
    [list("done", acted), list("not confirmed", not_acted), all_requested, waited]
        .into_iter()
        .flatten()
        .map(Message::from)
        .collect()
}

/// Lists the first few remaining steps.
fn remaining_steps(left: &[String], style: Style) -> String {
    const MAX_STEPS_SHOWN: usize = 3;
    let mut text: String =
        left.iter().take(MAX_STEPS_SHOWN).map(|title| style.line("  left: ", 8, title)).collect();
    if left.len() > MAX_STEPS_SHOWN {
        let _infallible = writeln!(text, "  and {} more", left.len() - MAX_STEPS_SHOWN);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_destroy_that_leaves_the_cluster_down_is_resumed_with_destroy() {
        let text = cluster_down(
            None,
            Some(Ending::Destroy),
            &Target::file("orders.toml"),
            &[],
            Style { color: false, width: 100 },
        );
        assert!(text.ends_with("To resume:\n    etcdctl-stack destroy orders.toml\n"), "{text}");
    }
}
