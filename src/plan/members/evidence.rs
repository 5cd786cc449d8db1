//! Adds diagnostics, such as Events and log lines, to a plan for members that are not serving clients.

use std::collections::BTreeSet;

use crate::{
    plan::{Warning, WarningCode},
    world::{
        observed::Clue,
        roster::{Known, Roster},
        rules::causes::Cause,
    },
};

/// Returns one warning per member that has evidence. It lists the cause, if known, followed by the evidence.
pub fn warnings(roster: &Roster<'_>) -> Vec<Warning> {
    let mut shown = BTreeSet::new();
    let warning = |known: &Known<'_>| {
        let clues = known.clues();
        if clues.is_empty() {
            return None;
        }
        let cause = || {
            roster
                .cause_to_display(known)
                .or_else(|| known.describe_why_down())
                .map(|cause| format!("cause: {cause}"))
        };
        let cause = known.likely_cause().map(Cause::describe_with_prefix).or_else(cause);
        let lines: Vec<String> =
            cause.into_iter().chain(Clue::format_new_clues(&clues, &mut shown)).collect();
        Some(WarningCode::MemberDiagnostics.warning(format!(
            "diagnostics for {}:\n{}",
            known.name,
            lines.join("\n")
        )))
    };
    roster.members().filter_map(warning).collect()
}
