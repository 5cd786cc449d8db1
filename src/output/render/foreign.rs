//! Renders foreign fields, which other tools or users have set on the stack's objects. A foreign field is kept
//! unless its object is recreated.

use super::style::{Style, count, escaped};
use crate::plan::{Foreign, Plan};

/// Renders the "Not managed by this stack" section. Fields that block the plan are shown with its errors instead.
pub fn foreign_fields_section(plan: &Plan, style: Style) -> String {
    let lines: String =
        non_blocking_fields(plan).map(|foreign| render_foreign_field(foreign, style)).collect();
    if lines.is_empty() { lines } else { format!("{}\n{lines}\n", style.bold("Not managed by this stack")) }
}

fn render_foreign_field(foreign: &Foreign, style: Style) -> String {
    let first = format!("  {} {}  ", style.mind("!"), escaped(&foreign.key));
    style.line(&first, 6, &foreign.field) + &style.line("      ", 8, owner_and_outcome(foreign))
}

/// Describes who set a foreign field, and whether the plan keeps it.
pub fn owner_and_outcome(foreign: &Foreign) -> String {
    let who = crate::value::field::who(&foreign.manager, None, foreign.time.as_deref());
    format!("set by {who}; {}", describe_kept_or_lost(foreign, "lost"))
}

/// Describes whether the plan keeps a foreign field. `lost` is the word "lost", formatted by the caller.
pub fn describe_kept_or_lost(foreign: &Foreign, lost: &str) -> String {
    match (foreign.lost, foreign.tolerated) {
        (true, _) => format!("{lost}: the object is recreated without it"),
        (_, true) => "kept: the stack file tolerates it".to_owned(),
        (_, false) => "kept".to_owned(),
    }
}

/// Returns a sentence that says how many foreign fields are kept, or `None` if there are none.
pub fn foreign_field_count_notice(plan: &Plan) -> Option<String> {
    let number = non_blocking_fields(plan).count();
    let (verb, pronoun) = if number == 1 { ("is", "it") } else { ("are", "them") };
    (number > 0).then(|| format!("{} {verb} kept (-v lists {pronoun}).", count(number, "foreign field")))
}

/// Returns the foreign fields that do not block the plan.
pub fn non_blocking_fields(plan: &Plan) -> impl Iterator<Item = &Foreign> {
    plan.foreign.iter().filter(|foreign| !foreign.blocks())
}
