//! Renders an object's changes as a diff.
//!
//! GitHub and GitLab colour each line by its first character. Modified fields use `!`, because `~` gets no colour.

use serde_json::Value;

use super::{escape::truncate_chars, levels::Level, masked::mask_env_values};
use crate::{
    output::render::style::escaped,
    output::render::{
        detail::Detail,
        field::{Line, format_as_tree, format_change, is_nested, is_server_allocated, parts},
        new_object::{Fact, describe},
        style::count,
    },
    plan::{Change, ChangeSource, FieldChange, Verb},
};

/// The number of characters at which lines are truncated in a shortened diff.
const MAX_LINE_CHARS: usize = 160;
/// The line width above which a nested value is split across several lines.
const WRAP_WIDTH: usize = 100;

/// Returns the diff for one object, starting with a header line that names the object.
pub fn lines(change: &Change, level: Level) -> Vec<String> {
    let mut lines = vec![format!("@@ {} @@", change.key)];
    match level {
        Level::Whole => lines.extend(full_diff(change)),
        Level::Lines => lines.extend(
            explicit_field_changes(change)
                .map(|field| truncate_chars(&single_line_diff(field), MAX_LINE_CHARS)),
        ),
        Level::Paths => {
            lines.extend(explicit_field_changes(change).map(|field| {
                format!("{} {}", diff_sign(field), truncate_chars(&field.path, MAX_LINE_CHARS))
            }));
        }
        Level::Counted => lines.push(format!("  {}", count(change.fields.len(), "field"))),
    }
    lines
}

/// Returns the changed fields, except for those set by server defaults or admission control.
fn explicit_field_changes(change: &Change) -> impl Iterator<Item = &FieldChange> {
    change.fields.iter().filter(|field| matches!(field.source, ChangeSource::Stack | ChangeSource::Other))
}

fn full_diff(change: &Change) -> Vec<String> {
    let mut lines: Vec<String> = change.notes.iter().map(|note| format!("  {}", escaped(note))).collect();
    if change.verb == Verb::Create {
        lines.extend(describe(change.key.kind, &change.after, Detail::Listed).iter().flat_map(fact_lines));
    }
    for field in &change.fields {
        let remark = match field.source {
            _ if is_server_allocated(change, field) => {
                lines.push(format!("+ {}  (chosen by the API server)", escaped(&field.path)));
                continue;
            }
            ChangeSource::Admission => "  (set by the cluster, not by this stack)",
            ChangeSource::Default => "  (a default of the API server)",
            ChangeSource::Stack | ChangeSource::Other => "",
        };
        lines.extend(field_lines(field, remark));
    }
    lines
}

/// Formats one fact about a new object as added lines. Each command-line flag gets its own line.
fn fact_lines(Fact { name, value }: &Fact) -> Vec<String> {
    match (*name, value.split(" --").collect::<Vec<_>>().as_slice()) {
        ("args", [first, more @ ..]) => std::iter::once(format!("+ {first}"))
            .chain(more.iter().map(|flag| format!("+ --{flag}")))
            .collect(),
        ("", _) => vec![format!("+ {value}")],
        _ => vec![format!("+ {name:<9}  {value}")],
    }
}

fn diff_sign(field: &FieldChange) -> char {
    match (&field.before, &field.after) {
        (None, Some(_)) => '+',
        (Some(_), None) => '-',
        (Some(_), Some(_)) | (None, None) => '!',
    }
}

fn single_line_diff(field: &FieldChange) -> String {
    let FieldChange { path, before, after, source: _ } = &mask_env_values(field);
    format!("{} {}", diff_sign(field), format_change(path, before, after))
}

/// Formats a changed field as one line, or as several if its value is nested and too wide.
fn field_lines(field: &FieldChange, remark: &str) -> Vec<String> {
    let field = &mask_env_values(field);
    let line = single_line_diff(field);
    let nested = |value: &Option<Value>| value.as_ref().is_some_and(is_nested);
    if line.chars().count() <= WRAP_WIDTH || !(nested(&field.before) || nested(&field.after)) {
        return vec![format!("{line}{remark}")];
    }
    let sign = diff_sign(field);
    let mut lines = vec![format!("{sign} {}:{remark}", escaped(&field.path))];
    match (&field.before, &field.after) {
        (Some(before), Some(after)) => {
            let parts = parts("", before, after);
            lines.extend(
                parts.iter().map(single_line_diff).map(|line| format!("{}   {}", &line[..1], &line[1..])),
            );
        }
        (None, Some(value)) | (Some(value), None) => {
            let tree = format_as_tree(value, WRAP_WIDTH).into_iter();
            lines
                .extend(tree.map(|Line { indent, text }| format!("{sign}     {}{text}", " ".repeat(indent))));
        }
        (None, None) => {}
    }
    lines
}
