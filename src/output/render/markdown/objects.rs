//! Renders the table of objects that a plan changes, with a summary and the cost of each change.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{
    alerts::{MaxItems, first},
    escape::{clipped, code, words},
    levels::keeping,
    masked::masked,
};
use crate::{
    output::render::{
        cost::{Deleted, badge, deleted},
        detail::Detail,
        new_object::describe,
    },
    plan::{Change, FieldChange, Plan, Source, Verb, makers},
    value::object::{Kind, ObjectKey},
};

/// The maximum number of rows shown before "and N more".
pub const ROWS: usize = 50;
/// The maximum number of fields shown for one object.
const FIELDS: usize = 3;
/// The maximum length of a field's name or value, in characters.
const VALUE: usize = 40;
const CELL: usize = 240;

/// Returns the number of rows in the untruncated table.
pub fn rows(plan: &Plan) -> usize {
    plan.changes.len() + deleted(plan).len()
}

/// Renders the table with up to the given number of rows. Returns an empty string if there are no rows to show.
pub fn table(plan: &Plan, most: usize) -> String {
    let gone: Vec<Row> = deleted(plan).iter().map(gone).collect();
    // If the rows do not all fit, deleted PVCs have priority, followed by other deletions.
    let room = most.saturating_sub(gone.len());
    let shown = keeping(&plan.changes, room, |change| change.verb == Verb::Delete);
    let changes = shown.into_iter().map(|change| row(plan, change));
    let mut all: Vec<Row> = changes.chain(gone.into_iter().take(most)).collect();
    if all.is_empty() {
        return String::new();
    }
    let more = rows(plan) - all.len();
    if more > 0 {
        all.push(["", &format!("and {more} more"), "", ""].map(str::to_owned));
    }
    let columns = if all.iter().all(|row| row[3].is_empty()) { 3 } else { 4 };
    let lines: String =
        all.iter().map(|row| cells(&row[..columns].iter().map(String::as_str).collect::<Vec<_>>())).collect();
    let head = cells(&["", "object", "change", "cost"][..columns]);
    format!("{head}{}|\n{lines}\n", "|---".repeat(columns))
}

/// The cells of a row: symbol, object, change and cost.
type Row = [String; 4];

/// Formats a table row, replacing any `|` in a cell so that it cannot end the cell.
/// <https://github.github.com/gfm/#tables-extension->
pub fn cells(cells: &[&str]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell.replace('|', "¦")).collect();
    format!("| {} |\n", cells.join(" | "))
}

fn row(plan: &Plan, change: &Change) -> Row {
    let sign = match change.verb {
        Verb::Create => "➕",
        Verb::Update => "✏️",
        Verb::Adopt => "🤝",
        Verb::Delete => "🗑️",
        Verb::Recreate => "♻️",
        Verb::Release => "📤",
    };
    let badge = badge(plan, change);
    let cost = if badge.is_empty() { badge } else { format!("**{badge}**") };
    [sign.to_owned(), object(&change.key), what(change), cost]
}

/// Builds the row for a PVC whose data is deleted.
fn gone(claim: &Deleted) -> Row {
    let (sign, change) =
        if claim.recreated { ("♻️", "recreated empty") } else { ("🗑️", "**deleted**") };
    [sign, &object(&claim.key), change, "**DELETES DATA**"].map(str::to_owned)
}

fn object(key: &ObjectKey) -> String {
    format!("{} {}", key.kind, code(&key.name))
}

/// Summarizes the change to an object for the "change" column.
fn what(change: &Change) -> String {
    let verb = match change.verb {
        Verb::Create => return created(change),
        Verb::Adopt => Some(format!("adopted from {}", words(&makers(&change.adopting)))),
        Verb::Recreate => Some("recreated".to_owned()),
        Verb::Release => Some("released".to_owned()),
        Verb::Delete => {
            return first_note(change)
                .map_or("**deleted**".to_owned(), |note| format!("**deleted**: {note}"));
        }
        Verb::Update => None,
    };
    let ours = |field: &&FieldChange| field.source != Source::Default;
    // Only the last path segment is shown, so the same change in two containers would appear twice.
    let mut seen = BTreeSet::new();
    let fields = change.fields.iter().filter(ours).map(field).filter(|text| seen.insert(text.clone()));
    let fields = first(fields.collect(), MaxItems(FIELDS));
    let told: Vec<String> = verb.into_iter().chain(changed_destinations(change)).chain(fields).collect();
    in_a_cell(&told, change, "reapplied")
}

/// Joins the parts of a cell. If there are none, uses the change's first note, or else the fallback word.
fn in_a_cell(told: &[String], change: &Change, word: &str) -> String {
    if told.is_empty() { first_note(change).unwrap_or_else(|| word.to_owned()) } else { told.join(" · ") }
}

/// Summarizes changes to a CronJob or NetworkPolicy, which control where backups go and who can connect. The raw
/// field values would be too long for a cell.
fn changed_destinations(change: &Change) -> Vec<String> {
    let kind = change.key.kind;
    let (Some(before), Kind::CronJob | Kind::NetworkPolicy) = (&change.before, kind) else {
        return Vec::new();
    };
    let facts = |body| describe(kind, body, Detail::Counted).into_iter().map(|fact| fact.value);
    let is_new = |fact: &String| !facts(before).any(|old| old == *fact);
    facts(&change.after).filter(is_new).map(|fact| words(&clipped(&fact, CELL))).collect()
}

fn first_note(change: &Change) -> Option<String> {
    change.notes.first().map(|note| words(&clipped(note, CELL)))
}

/// Summarizes a new object by its most important settings.
fn created(change: &Change) -> String {
    let facts = describe(change.key.kind, &change.after, Detail::Counted);
    let telling = ["", "replicas", "image", "storage"];
    let told = facts.iter().filter(|fact| telling.contains(&fact.name));
    let told: Vec<String> = match change.key.kind {
        Kind::StatefulSet => told
            .map(|fact| fact.value.split(", ").next().unwrap_or_default())
            .zip(["members: ", "", ""])
            .map(|(value, name)| format!("{name}{}", words(&clipped(value, CELL))))
            .collect(),
        _ => told.map(|fact| words(&clipped(&fact.value, CELL))).collect(),
    };
    in_a_cell(&told, change, "created")
}

/// Describes a changed field by its last path segment, with the old and new values if they are short.
fn field(field: &FieldChange) -> String {
    let field = &masked(field);
    let name = match field.path.strip_prefix("spec.") {
        Some("replicas") => "replicas".to_owned(),
        _ => code(&clipped(last_name(&field.path), VALUE)),
    };
    match (short(field.before.as_ref()), short(field.after.as_ref())) {
        (Some(before), Some(after)) => format!("{name} {} → {}", value(&before), value(&after)),
        (None, Some(after)) if field.before.is_none() => format!("{name} added: {}", value(&after)),
        _ if field.before.is_none() => format!("{name} added"),
        _ if field.after.is_none() => format!("{name} removed"),
        _ => format!("{name} changed"),
    }
}

/// Returns the last segment of a field path: `b` for both `a.b` and `a[b]`.
fn last_name(path: &str) -> &str {
    let end = path.strip_suffix(']').and_then(|path| path.rsplit_once('['));
    match end {
        Some((_, name)) => name.trim_matches('"'),
        None => path.rsplit_once('.').map_or(path, |(_, name)| name),
    }
}

fn short(value: Option<&Value>) -> Option<String> {
    let text = match value? {
        Value::String(text) => text.clone(),
        Value::Object(_) | Value::Array(_) => return None,
        scalar => scalar.to_string(),
    };
    (text.chars().count() <= VALUE).then_some(text)
}

fn value(text: &str) -> String {
    match text.parse::<u64>() {
        Ok(number) => number.to_string(),
        Err(_) => code(text),
    }
}
