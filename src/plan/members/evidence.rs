//! Adds diagnostics, such as Events and log lines, to a plan for members that are not serving clients.

use std::collections::BTreeSet;

use crate::{
    plan::{Warning, WarningCode},
    value::message::{Message, message},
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
        let lines = cause.map(Message::from).into_iter().chain(Clue::format_new_clues(&clues, &mut shown));
        Some(WarningCode::MemberDiagnostics.warning(message!(
            "diagnostics for {name}:\n{lines}",
            name = known.name,
            lines = Message::join(lines, "\n")
        )))
    };
    roster.members().filter_map(warning).collect()
}
