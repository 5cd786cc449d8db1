//! Adds diagnostics, such as Events and log lines, to a plan for members that are not serving clients.

use std::collections::BTreeSet;

use crate::{
    plan::{Warning, WarningCode},
    value::message::{Message, message},
    world::{
        observed::Clue,
        roster::{MemberFacts, Roster},
        rules::causes::Cause,
    },
};

/// Returns one warning per member that has evidence. It lists the cause, if known, followed by the evidence.
pub fn warnings(roster: &Roster<'_>) -> Vec<Warning> {
    let mut shown = BTreeSet::new();
    let warning = |member: &MemberFacts<'_>| {
        let clues = member.clues();
        if clues.is_empty() {
            return None;
        }
        let cause = || {
            roster
                .cause_to_display(member)
                .or_else(|| member.describe_why_down())
                .map(|cause| format!("cause: {cause}"))
        };
        let cause = member.likely_cause().map(Cause::describe_with_prefix).or_else(cause);
        let lines = cause.map(Message::from).into_iter().chain(Clue::format_new_clues(&clues, &mut shown));
        Some(WarningCode::MemberDiagnostics.warning(message!(
            "diagnostics for {name}:\n{lines}",
            name = member.name,
            lines = Message::join(lines, "\n")
        )))
    };
    roster.members().filter_map(warning).collect()
}
