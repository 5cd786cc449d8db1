//! Renders the checks of each `PathStage` of the network path to etcd, such as DNS or TLS.
//!
//! A failure is followed by evidence (`seen:`), probable causes (`likely:`) and recent changes (`changed:`).

use super::style::Style;
use crate::{
    report::path::{Changed, Checked, Likely, Seen, StageFailure, Verdict},
    value::{
        certificate::Side,
        message::{Message, message},
    },
};

/// A problem's headline, and the detail lines shown below it.
pub(super) type Problem = (Message, Vec<Message>);

fn stage_name(checked: &Checked) -> String {
    match checked.side {
        Side::Client => checked.stage.to_string(),
        Side::Peer => format!("{} between members", checked.stage),
    }
}

/// Describes a failure at one stage of the network path, with its evidence and probable cause.
pub(super) fn describe_failure(checked: &Checked, failure: &StageFailure) -> Problem {
    (format!("{}: {}", stage_name(checked), failure.problem).into(), failure_details(failure))
}

pub(super) fn failure_details(failure: &StageFailure) -> Vec<Message> {
    let seen = |Seen { source, at, text }: &Seen| {
        message!("seen: {at} {source}: {text}", at = at.strftime("%H:%M:%S"), source, text)
    };
    failure.seen.iter().map(seen).chain(failure.likely.iter().map(format_likely_cause)).collect()
}

pub(super) fn format_likely_cause(Likely(explanation): &Likely) -> Message {
    message!("likely: {explanation}", explanation)
}

pub(super) fn format_recent_change(Changed { at, text }: &Changed) -> Message {
    let at = at.map_or_default(|at| format!("{} ", at.strftime("%Y-%m-%d %H:%M:%S")));
    message!("changed: {at}{text}", at, text)
}

/// Renders each problem with a `✗`, and indents its details below it.
pub(super) fn render_problems(problems: &[Problem], style: Style) -> String {
    let lines = |(problem, below): &Problem| {
        let first =
            style.line(&format!("{} ", style.bad("✗")), if below.is_empty() { 2 } else { 4 }, problem);
        below.iter().fold(first, |text, line| text + &style.line("    ", 6, line))
    };
    problems.iter().map(lines).collect()
}

/// Returns `(label, text)` rows for the stages that passed, failed or were not checked. Unchecked stages are
/// grouped by reason.
pub(super) fn stage_summary_rows(path: &[Checked]) -> Vec<(&'static str, Message)> {
    let names = |predicate: &dyn Fn(&Checked) -> bool| {
        let names: Vec<String> = path.iter().filter(|checked| predicate(checked)).map(stage_name).collect();
        (!names.is_empty()).then(|| Message::from(names.join(", ")))
    };
    let mut lines = Vec::new();
    lines.extend(names(&|checked| checked.verdict == Verdict::Ok).map(|names| ("links passed", names)));
    lines.extend(names(&Checked::has_failed).map(|names| ("links failed", names)));
    for checked in path {
        if let Verdict::NotChecked { reason } = &checked.verdict
            && let Some(names) = names(&|other| other.verdict == checked.verdict)
        {
            let line = ("not checked", message!("{names}: {reason}", names, reason));
            if !lines.contains(&line) {
                lines.push(line);
            }
        }
    }
    lines
}
