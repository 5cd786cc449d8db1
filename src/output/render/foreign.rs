//! Foreign fields: what other tools and users set in the stack's objects. They
//! are kept, or lost where an object is recreated.

use super::style::{Style, count};
use crate::plan::{Foreign, Plan};

/// Every foreign field, two lines each. Those that block the plan are among the
/// reasons instead.
pub fn kept(plan: &Plan, style: Style) -> String {
    let lines: String = not_blocking(plan).map(|one| lines(one, style)).collect();
    match lines.is_empty() {
        true => lines,
        false => format!("{}\n{lines}\n", style.bold("Not managed by this stack")),
    }
}

fn lines(one: &Foreign, style: Style) -> String {
    let first = format!("  {} {}  ", style.mind("!"), one.key);
    format!("{}\n{}\n", style.wrap(&first, 6, &one.field), style.wrap("      ", 8, &owner_and_outcome(one)))
}

/// Who set a field, and what becomes of it.
pub fn owner_and_outcome(Foreign { manager, time, tolerated, lost, .. }: &Foreign) -> String {
    let who = crate::value::field::who(manager, None, time.as_deref());
    let kept = match (lost, tolerated) {
        (true, _) => "lost: the object is recreated without it",
        (_, true) => "kept: the stack file tolerates it",
        (_, false) => "kept",
    };
    format!("set by {who}; {kept}")
}

/// The same as a number; `None` where there are none.
pub fn counted(plan: &Plan) -> Option<String> {
    let verb = |number| if number == 1 { "is" } else { "are" };
    let number = not_blocking(plan).count();
    let fields = count(number, "foreign field");
    (number > 0).then(|| format!("{fields} {} kept (-v lists {}).", verb(number), pronoun(number)))
}

fn pronoun(number: usize) -> &'static str {
    if number == 1 { "it" } else { "them" }
}

/// Those that do not block the plan.
pub fn not_blocking(plan: &Plan) -> impl Iterator<Item = &Foreign> {
    plan.foreign.iter().filter(|one| !one.blocks())
}
