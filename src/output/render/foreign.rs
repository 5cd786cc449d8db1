//! Foreign fields: what other tools and users set in the stack's objects. They
//! are kept, or lost where an object is recreated.

use super::style::{Style, count};
use crate::{
    plan::{Foreign, Plan},
    value::shell::inert,
};

/// Every foreign field, two lines each. Those that block the plan are among the
/// reasons instead.
pub fn kept(plan: &Plan, style: Style) -> String {
    let lines: String = not_blocking(plan).map(|one| lines(one, style)).collect();
    if lines.is_empty() { lines } else { format!("{}\n{lines}\n", style.bold("Not managed by this stack")) }
}

fn lines(one: &Foreign, style: Style) -> String {
    let first = format!("  {} {}  ", style.mind("!"), one.key);
    format!(
        "{}\n{}\n",
        style.wrap(&first, 6, &inert(&one.field)),
        style.wrap("      ", 8, &owner_and_outcome(one))
    )
}

/// Who set a field, and what becomes of it.
pub fn owner_and_outcome(one: &Foreign) -> String {
    let who = crate::value::field::who(&one.manager, None, one.time.as_deref());
    format!("set by {who}; {}", outcome(one, "lost"))
}

/// What becomes of a field. `lost` is that word, in the caller's markup.
pub fn outcome(one: &Foreign, lost: &str) -> String {
    match (one.lost, one.tolerated) {
        (true, _) => format!("{lost}: the object is recreated without it"),
        (_, true) => "kept: the stack file tolerates it".to_owned(),
        (_, false) => "kept".to_owned(),
    }
}

/// The same as a number; `None` where there are none.
pub fn counted(plan: &Plan) -> Option<String> {
    let number = not_blocking(plan).count();
    let (verb, pronoun) = if number == 1 { ("is", "it") } else { ("are", "them") };
    (number > 0).then(|| format!("{} {verb} kept (-v lists {pronoun}).", count(number, "foreign field")))
}

/// Those that do not block the plan.
pub fn not_blocking(plan: &Plan) -> impl Iterator<Item = &Foreign> {
    plan.foreign.iter().filter(|one| !one.blocks())
}
