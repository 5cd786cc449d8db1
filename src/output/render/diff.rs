//! Renders the "Objects" section of a plan: new objects, deleted objects and changed fields.

use unicode_width::UnicodeWidthStr as _;

use super::{
    cost::{Deleted, badge, deleted_data},
    detail::Detail,
    field::{render_changed_fields, render_full_value},
    new_object::{Fact, describe, facts_for_existing_members},
    style::{Style, count, escaped, padded, visible_width},
};
use crate::{
    plan::{Change, Confidence, Plan, Verb, makers},
    value::object::Kind,
};

/// Lists the objects that the plan changes, followed by the number of unchanged objects.
pub fn objects(plan: &Plan, detail: Detail, style: Style) -> String {
    let deleted = deleted_data(plan);
    let has_no_changes = plan.changes.is_empty() && deleted.is_empty();
    if has_no_changes && (plan.unchanged.is_empty() || detail == Detail::Counted) {
        return String::new();
    }
    let mut text = format!("{}\n", style.bold("Objects"));
    let keys = plan.changes.iter().map(|change| &change.key).chain(deleted.iter().map(|pvc| &pvc.key));
    let longest = keys.map(|key| escaped(key).width()).max().unwrap_or(0);
    // Labels such as "verified" form a column next to the names if there is room. Otherwise each label goes below its
    // name.
    let column = if longest + 15 <= style.width { Some(longest) } else { None };
    let mut group_size = 1;
    for (index, change) in plan.changes.iter().enumerate() {
        text.push_str(&object_summary(change, &badge(plan, change), column, detail, style));
        let next = plan.changes.get(index + 1);
        if detail < Detail::Whole && next.is_some_and(|next| has_same_field_changes(change, next)) {
            group_size += 1;
            continue;
        }
        if group_size > 1 {
            text += &format!("      in each of these {group_size} objects:\n");
        }
        group_size = 1;
        text.push_str(&render_changed_fields(change, detail, style));
        if detail == Detail::Whole {
            text.push_str(&format!("      full object:\n{}", render_full_value(&change.wanted, 8, style)));
        }
    }
    for pvc in &deleted {
        text.push_str(&deleted_data_line(pvc, column, style));
    }
    text.push_str(&new_objects_notice(plan, detail, style));
    if !plan.unchanged.is_empty() {
        let names: Vec<String> = plan.unchanged.iter().map(ToString::to_string).collect();
        let line = if detail >= Detail::Listed { names.join(", ") } else { "-v lists them".to_owned() };
        let line = format!("{} unchanged: {line}", count(plan.unchanged.len(), "object"));
        text += &style.line("    ", 6, &line);
    }
    text.push('\n');
    text
}

/// Returns the line that says how many new objects were summarized, and how to see them in full.
fn new_objects_notice(plan: &Plan, detail: Detail, style: Style) -> String {
    let created = plan.with(Verb::Create);
    if created == 0 || detail == Detail::Whole {
        return String::new();
    }
    let line = format!("{} summarized: -vv shows them in full", count(created, "new object"));
    style.line("    ", 6, &line)
}

/// Renders the line for a PVC or pod whose data the plan deletes.
fn deleted_data_line(pvc: &Deleted, column: Option<usize>, style: Style) -> String {
    let Deleted { key, recreated } = pvc;
    let (symbol, after) = if *recreated { ("±", ", recreated empty") } else { ("-", "") };
    let symbol = style.bad(symbol);
    let fate = style.bad("DELETES DATA");
    match column {
        Some(column) => {
            let first = format!("  {symbol} {}  {fate}", padded(&escaped(key), column));
            style.line(&first, 6, after)
        }
        None => format!("  {symbol} {}\n{}\n", escaped(key), style.wrap(&format!("      {fate}"), 6, after)),
    }
}

fn object_summary(
    change: &Change,
    badge: &str,
    column: Option<usize>,
    detail: Detail,
    style: Style,
) -> String {
    let Change { key, verb, confidence, before: _, after, wanted: _, fields, notes, adopting } = change;
    let symbol = match verb {
        Verb::Create => style.good("+"),
        Verb::Update => style.mind("~"),
        Verb::Adopt => style.mind("^"),
        Verb::Delete => style.bad("-"),
        Verb::Recreate => style.mind("±"),
        Verb::Release => style.mind("~"),
    };
    let label = match (verb, confidence) {
        (Verb::Delete, _) => style.bad("deleted"),
        (Verb::Release, _) => style.mind("released"),
        (_, Confidence::Verified) => style.dim("verified"),
        (_, Confidence::Predicted) => style.dim("predicted"),
    };
    let label = if *verb == Verb::Adopt {
        format!("adopted from {}, {label}", escaped(makers(adopting)))
    } else {
        label
    };
    let mut text = match column {
        Some(column) => format!("  {symbol} {}  {label}", padded(&escaped(key), column)),
        None => format!("  {symbol} {}\n      {label}", escaped(key)),
    };
    text.push_str(&badge_suffix(&text, badge, style));
    text.push('\n');
    let described = match verb {
        // A new StatefulSet only has notes if it is being recreated for members that already exist.
        Verb::Create if key.kind == Kind::StatefulSet && !notes.is_empty() => {
            facts_for_existing_members(after, detail)
        }
        // This adoption replaces another tool's StatefulSet.
        Verb::Adopt if key.kind == Kind::StatefulSet && fields.is_empty() => {
            facts_for_existing_members(after, detail)
        }
        Verb::Create => describe(key.kind, after, detail),
        Verb::Update | Verb::Recreate | Verb::Adopt | Verb::Delete | Verb::Release => Vec::new(),
    };
    for Fact { name, value } in described {
        let name = if name.is_empty() { String::new() } else { format!("{name:<11}") };
        let indent = if style.width < 60 { 8 } else { 6 + name.len().max(2) };
        text += &style.line(&format!("      {name}"), indent, &value);
    }
    for note in notes {
        text += &style.line("      ", 8, note);
    }
    text
}

/// Returns true if both objects have identical field changes, as happens when a stack-wide label changes. The
/// fields are then shown only once, below the last such object.
fn has_same_field_changes(current: &Change, next: &Change) -> bool {
    let is_plain = |change: &Change| change.verb == Verb::Update && change.notes.is_empty();
    is_plain(current) && is_plain(next) && !current.fields.is_empty() && current.fields == next.fields
}

/// Formats `badge` for appending to `text`: on the same line if it fits, and otherwise on a new line.
fn badge_suffix(text: &str, badge: &str, style: Style) -> String {
    let last = text.lines().last().map_or(0, visible_width);
    match visible_width(badge) {
        0 => String::new(),
        width if last + 2 + width <= style.width => format!("  {}", style.mind(badge)),
        _ => format!("\n{}", style.wrap("      ", 8, badge)),
    }
}
