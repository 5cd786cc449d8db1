//! Adds diagnostics, such as Events and log lines, to a plan for members that are not serving clients.

use std::collections::BTreeSet;

use crate::world::{
    observed::Clue,
    roster::{Known, Roster},
    rules::causes::Cause,
};

/// Returns one warning per member that has evidence. It lists the cause, if known, followed by the evidence.
pub fn warnings(roster: &Roster<'_>) -> Vec<String> {
    let mut shown = BTreeSet::new();
    let warning = |known: &Known<'_>| {
        let clues = known.clues();
        if clues.is_empty() {
            return None;
        }
        let cause = || known.verdict().or_else(|| known.why_down()).map(|cause| format!("cause: {cause}"));
        let cause = known.likely().map(Cause::as_line).or_else(cause);
        let lines: Vec<String> = cause.into_iter().chain(Clue::lines(&clues, &mut shown)).collect();
        Some(format!("diagnostics for {}:\n{}", known.name, lines.join("\n")))
    };
    roster.members().filter_map(warning).collect()
}
