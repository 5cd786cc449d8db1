//! Renders the table of objects that a plan changes, with a summary and the cost of each change.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{
    alerts::{MaxItems, truncate_list},
    escape::{code, short_words, truncate_chars, words},
    levels::select_by_priority,
    masked::mask_env_values,
};
use crate::{
    output::render::{
        cost::{Deleted, badge, deleted_data},
        detail::Detail,
        new_object::{Fact, describe},
    },
    plan::{Change, ChangeSource, FieldChange, Plan, Verb, makers},
    value::object::{Kind, ObjectKey},
};

/// The maximum number of rows shown before "and N more".
pub const MAX_ROWS: usize = 50;
/// The maximum number of fields shown for one object.
const MAX_FIELDS: usize = 3;
/// The maximum length of a field's name or value, in characters.
const MAX_VALUE_CHARS: usize = 40;
const MAX_CELL_CHARS: usize = 240;

/// Returns the number of rows in the untruncated table.
pub fn row_count(plan: &Plan) -> usize {
    plan.changes.len() + deleted_data(plan).len()
}

/// Renders the table with up to the given number of rows. Returns an empty string if there are no rows to show.
pub fn table(plan: &Plan, max_rows: usize) -> String {
    let deleted_pvcs: Vec<Row> = deleted_data(plan).iter().map(deleted_pvc_row).collect();
    // If the rows do not all fit, deleted PVCs have priority, followed by other deletions.
    let room = max_rows.saturating_sub(deleted_pvcs.len());
    let shown = select_by_priority(&plan.changes, room, |change| change.verb == Verb::Delete);
    let changes = shown.into_iter().map(|change| change_row(plan, change));
    let mut all: Vec<Row> = changes.chain(deleted_pvcs.into_iter().take(max_rows)).collect();
    if all.is_empty() {
        return String::new();
    }
    let more = row_count(plan) - all.len();
    if more > 0 {
        all.push(["", &format!("and {more} more"), "", ""].map(str::to_owned));
    }
    let columns = if all.iter().all(|row| row[3].is_empty()) { 3 } else { 4 };
    let lines: String = all
        .iter()
        .map(|row| table_row(&row[..columns].iter().map(String::as_str).collect::<Vec<_>>()))
        .collect();
    let head = table_row(&["", "object", "change", "cost"][..columns]);
    format!("{head}{}|\n{lines}\n", "|---".repeat(columns))
}

/// The cells of a row: symbol, object, change and cost.
type Row = [String; 4];

/// Formats a table row, replacing any `|` in a cell so that it cannot end the cell.
/// <https://github.github.com/gfm/#tables-extension->
pub fn table_row(cells: &[&str]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell.replace('|', "¦")).collect();
    format!("| {} |\n", cells.join(" | "))
}

fn change_row(plan: &Plan, change: &Change) -> Row {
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
    [sign.to_owned(), object_label(&change.key), summarize_change(change), cost]
}

/// Builds the row for a PVC whose data is deleted.
fn deleted_pvc_row(pvc: &Deleted) -> Row {
    let (sign, change) =
        if pvc.recreated { ("♻️", "recreated empty") } else { ("🗑️", "**deleted**") };
    [sign, &object_label(&pvc.key), change, "**DELETES DATA**"].map(str::to_owned)
}

fn object_label(key: &ObjectKey) -> String {
    format!("{} {}", key.kind, code(&key.name))
}

/// Summarizes the change to an object for the "change" column.
fn summarize_change(change: &Change) -> String {
    let verb = match change.verb {
        Verb::Create => return summarize_new_object(change),
        Verb::Adopt => Some(format!("adopted from {}", words(makers(&change.adopting)))),
        Verb::Recreate => Some("recreated".to_owned()),
        Verb::Release => Some("released".to_owned()),
        Verb::Delete => {
            return first_note(change)
                .map_or("**deleted**".to_owned(), |note| format!("**deleted**: {note}"));
        }
        Verb::Update => None,
    };
    let is_not_default = |field: &&FieldChange| field.source != ChangeSource::Default;
    // Only the last path segment is shown, so the same change in two containers would appear twice.
    let mut seen = BTreeSet::new();
    let fields = change
        .fields
        .iter()
        .filter(is_not_default)
        .map(summarize_field)
        .filter(|text| seen.insert(text.clone()));
    let fields = truncate_list(fields.collect(), MaxItems(MAX_FIELDS));
    let parts: Vec<String> =
        verb.into_iter().chain(summarize_cron_job_or_policy(change)).chain(fields).collect();
    join_cell_parts(&parts, change, "reapplied")
}

/// Joins the parts of a cell. If `parts` is empty, returns the change's first note, or `fallback` if it has no notes.
fn join_cell_parts(parts: &[String], change: &Change, fallback: &str) -> String {
    if parts.is_empty() {
        first_note(change).unwrap_or_else(|| fallback.to_owned())
    } else {
        parts.join(" · ")
    }
}

/// Summarizes changes to a CronJob or NetworkPolicy, which control where backups go and who can connect. The raw
/// field values would be too long for a cell.
fn summarize_cron_job_or_policy(change: &Change) -> Vec<String> {
    let kind = change.key.kind;
    let (Some(before), Kind::CronJob | Kind::NetworkPolicy) = (&change.before, kind) else {
        return Vec::new();
    };
    let facts = |body| describe(kind, body, Detail::Counted).into_iter().map(|fact| fact.value);
    let is_new = |fact: &String| !facts(before).any(|old| old == *fact);
    facts(&change.after).filter(is_new).map(|fact| short_words(&fact, MAX_CELL_CHARS)).collect()
}

fn first_note(change: &Change) -> Option<String> {
    change.notes.first().map(|note| short_words(note, MAX_CELL_CHARS))
}

/// Summarizes a new object by its most important settings.
fn summarize_new_object(change: &Change) -> String {
    let facts = describe(change.key.kind, &change.after, Detail::Counted);
    let important = ["", Fact::REPLICAS, Fact::IMAGE, Fact::STORAGE];
    let parts = facts.iter().filter(|fact| important.contains(&fact.name));
    let parts: Vec<String> = match change.key.kind {
        Kind::StatefulSet => parts
            .map(|fact| fact.value.split(", ").next().unwrap_or_default())
            .zip(["members: ", "", ""])
            .map(|(value, name)| format!("{name}{}", short_words(value, MAX_CELL_CHARS)))
            .collect(),
        _ => parts.map(|fact| short_words(&fact.value, MAX_CELL_CHARS)).collect(),
    };
    join_cell_parts(&parts, change, "created")
}

/// Describes a changed field by its last path segment, with the old and new values if they are short.
fn summarize_field(field: &FieldChange) -> String {
    let field = &mask_env_values(field);
    let name = match field.path.strip_prefix("spec.") {
        Some("replicas") => "replicas".to_owned(),
        _ => code(&truncate_chars(last_path_segment(&field.path), MAX_VALUE_CHARS)),
    };
    match (short_scalar(field.before.as_ref()), short_scalar(field.after.as_ref())) {
        (Some(before), Some(after)) => format!("{name} {} → {}", format_value(&before), format_value(&after)),
        (None, Some(after)) if field.before.is_none() => format!("{name} added: {}", format_value(&after)),
        _ if field.before.is_none() => format!("{name} added"),
        _ if field.after.is_none() => format!("{name} removed"),
        _ => format!("{name} changed"),
    }
}

/// Returns the last segment of a field path: `b` for both `a.b` and `a[b]`.
fn last_path_segment(path: &str) -> &str {
    let end = path.strip_suffix(']').and_then(|path| path.rsplit_once('['));
    match end {
        Some((_, name)) => name.trim_matches('"'),
        None => path.rsplit_once('.').map_or(path, |(_, name)| name),
    }
}

fn short_scalar(value: Option<&Value>) -> Option<String> {
    let text = match value? {
        Value::String(text) => text.clone(),
        Value::Object(_) | Value::Array(_) => return None,
        scalar => scalar.to_string(),
    };
    (text.chars().count() <= MAX_VALUE_CHARS).then_some(text)
}

fn format_value(text: &str) -> String {
    match text.parse::<u64>() {
        Ok(number) => number.to_string(),
        Err(_) => code(text),
    }
}
