//! Renders changed fields. A change takes one line if it fits. Otherwise the values are shown below the field's
//! path.

use serde_json::Value;
use similar::{Algorithm, capture_diff_slices};
use unicode_width::UnicodeWidthStr as _;

use super::{
    detail::Detail,
    style::{Style, count, escaped, verbatim, visible_width},
    text,
};
use crate::plan::{Change, ChangeSource, FieldChange};

/// Service fields that the API server allocates. A dry run allocates different values than the real write.
const SERVER_ALLOCATED_FIELDS: [&str; 4] = [".nodePort", ".clusterIP", ".clusterIPs", ".healthCheckNodePort"];

const SERVER_ALLOCATED_PLACEHOLDER: &str = "(chosen by the API server)";

/// Renders an object's changed fields: first those that the stack sets, then those that Kubernetes adds. Without
/// `-v`, API server defaults are only counted.
pub fn render_changed_fields(change: &Change, detail: Detail, style: Style) -> String {
    let (chosen, rest): (Vec<_>, Vec<_>) =
        change.fields.iter().partition(|field| is_server_allocated(change, field));
    let (defaults, rest): (Vec<_>, Vec<_>) =
        rest.into_iter().partition(|field| field.source == ChangeSource::Default);
    let (added, requested): (Vec<_>, Vec<_>) =
        rest.into_iter().partition(|field| field.source == ChangeSource::Admission);
    let mut lines: Vec<String> = requested.into_iter().map(|field| render_field(field, 6, style)).collect();
    lines.extend(chosen.into_iter().map(|field| {
        style.wrap(
            &format!("      {} ", style.good("+")),
            10,
            format!("{}: {SERVER_ALLOCATED_PLACEHOLDER}", field.path),
        )
    }));
    lines.extend(added.into_iter().map(|field| render_labelled_field(field, 6, ADMISSION_LABEL, style)));
    match defaults.len() {
        0 => {}
        _ if detail >= Detail::Listed => lines
            .extend(defaults.into_iter().map(|field| render_labelled_field(field, 6, DEFAULT_LABEL, style))),
        all => {
            let line = format!("{} hidden, -v lists them", count(all, "server default"));
            lines.push(style.wrap("      ", 8, &line));
        }
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// The prefix and suffix that mark a change that the stack did not request.
type Label = (&'static str, &'static str);

const ADMISSION_LABEL: Label = ("admission: ", "  (set by the cluster, not by this stack)");
const DEFAULT_LABEL: Label = ("default: ", "");

/// Returns true if the API server allocated the field's value, such as a node port. No manager owns such a field in
/// `managedFields`.
pub fn is_server_allocated(change: &Change, field: &FieldChange) -> bool {
    let Some(name) = SERVER_ALLOCATED_FIELDS.iter().find(|name| field.path.ends_with(**name)) else {
        return false;
    };
    let owned = format!("\"f:{}\"", name.trim_start_matches('.'));
    let managers = change.after.pointer("/metadata/managedFields");
    field.before.is_none() && !managers.is_some_and(|managers| managers.to_string().contains(&owned))
}

fn render_field(change: &FieldChange, indent: usize, style: Style) -> String {
    render_labelled_field(change, indent, ("", ""), style)
}

fn render_labelled_field(
    change: &FieldChange,
    indent: usize,
    (label, remark): Label,
    style: Style,
) -> String {
    let FieldChange { path, before, after, source: _ } = change;
    let symbol = symbol(before, after, style);
    let line = format_change(path, before, after);
    let first = format!("{}{label}{symbol} ", " ".repeat(indent));
    let below = indent + 4;
    let head = || style.wrap(&first, below, format!("{path}:{remark}"));
    let is_too_wide = visible_width(&first) + line.width() > style.width;
    match (before, after) {
        (Some(Value::String(before)), Some(Value::String(after)))
            if before.contains('\n') || after.contains('\n') =>
        {
            format!("{}\n{}", head(), text::lines(before, after, indent + 2, style))
        }
        (Some(before @ Value::String(_)), Some(after @ Value::String(_))) if is_too_wide => {
            let signs =
                [style.bad("-"), style.good("+")].map(|sign| format!("{}{sign} ", " ".repeat(indent + 2)));
            let [minus, plus] = signs.each_ref().map(String::as_str);
            let pair = text::pair([minus, plus], &before.to_string(), &after.to_string(), below, style);
            format!("{}\n{pair}", head())
        }
        (Some(before), Some(after)) if is_too_wide && (is_nested(before) || is_nested(after)) => {
            let parts = parts("", before, after);
            let parts = parts.iter().map(|part| render_field(part, below, style));
            format!("{}\n{}", head(), parts.collect::<Vec<_>>().join("\n"))
        }
        (None, Some(value)) | (Some(value), None) if is_too_wide && is_nested(value) => {
            format!("{}\n{}", head(), render_full_value(value, below, style).trim_end())
        }
        _ => style.wrap(&first, below, verbatim(&format!("{line}{remark}"))),
    }
}

/// Returns `+`, `-` or `~` for a field that is added, removed or changed.
pub fn symbol(before: &Option<Value>, after: &Option<Value>, style: Style) -> String {
    match (before, after) {
        (None, Some(_)) => style.good("+"),
        (Some(_), None) => style.bad("-"),
        _ => style.mind("~"),
    }
}

/// Formats a change on one line, such as `spec.replicas: 3 -> 5`.
pub fn format_change(path: &str, before: &Option<Value>, after: &Option<Value>) -> String {
    let path = escaped(path);
    match (before, after) {
        (None, Some(value)) | (Some(value), None) => format!("{path}: {value}"),
        (Some(before), Some(after)) => format!("{path}: {before} -> {after}"),
        (None, None) => path,
    }
}

/// Renders a complete value as indented, YAML-like lines.
pub fn render_full_value(value: &Value, indent: usize, style: Style) -> String {
    let lines = format_as_tree(value, style.width.saturating_sub(indent));
    let line = |line: &Line| {
        style.line(&" ".repeat(indent + line.indent), indent + line.indent + 2, verbatim(&line.text))
    };
    lines.iter().map(line).collect()
}

/// Returns true for a non-empty object or array.
pub fn is_nested(value: &Value) -> bool {
    match value {
        Value::Object(fields) => !fields.is_empty(),
        Value::Array(items) => !items.is_empty(),
        _ => false,
    }
}

/// Compares two values recursively, and returns the nested fields that differ. If an object or array changes to
/// another type, the change is reported as a removal followed by an addition.
pub fn parts(path: &str, before: &Value, after: &Value) -> Vec<FieldChange> {
    let pairs: Vec<(String, Option<&Value>, Option<&Value>)> = match (before, after) {
        (Value::Object(before), Value::Object(after)) => {
            let new = after.keys().filter(|name| !before.contains_key(*name));
            let dot = if path.is_empty() { "" } else { "." };
            let names = before.keys().chain(new);
            names.map(|name| (format!("{path}{dot}{name}"), before.get(name), after.get(name))).collect()
        }
        (Value::Array(before), Value::Array(after)) => align_list_items(before, after)
            .into_iter()
            .map(|(index, before, after)| (format!("{path}[{index}]"), before, after))
            .collect(),
        _ => vec![(path.to_owned(), Some(before), None), (path.to_owned(), None, Some(after))],
    };
    let differing = pairs.into_iter().filter(|(_, before, after)| before != after);
    let part = |(path, before, after): (String, Option<&Value>, Option<&Value>)| match (before, after) {
        (Some(before), Some(after)) if is_nested(before) || is_nested(after) => parts(&path, before, after),
        _ => {
            vec![FieldChange {
                path,
                before: before.cloned(),
                after: after.cloned(),
                source: ChangeSource::Stack,
            }]
        }
    };
    differing.flat_map(part).collect()
}

/// Pairs up the items of two lists, so that an insertion does not make all later items look changed. Each index
/// refers to the new list or, for a removed item, to the old list.
fn align_list_items<'a>(
    before: &'a [Value],
    after: &'a [Value],
) -> Vec<(usize, Option<&'a Value>, Option<&'a Value>)> {
    let [old, new] = [before, after].map(|items| items.iter().map(Value::to_string).collect::<Vec<_>>());
    let mut pairs = Vec::new();
    for operation in capture_diff_slices(Algorithm::Myers, &old, &new) {
        let old_range = operation.old_range();
        let new_range = operation.new_range();
        for offset in 0..old_range.len().max(new_range.len()) {
            let old_item = before[old_range.clone()].get(offset);
            let new_item = after[new_range.clone()].get(offset);
            let start = if new_item.is_some() { new_range.start } else { old_range.start };
            pairs.push((start + offset, old_item, new_item));
        }
    }
    pairs
}

/// One line of a value that `format_as_tree` has formatted.
pub struct Line {
    /// The indentation, in spaces.
    pub indent: usize,
    /// The line without its indentation.
    pub text: String,
}

/// Formats a value like YAML. A field that holds a list of scalars stays on one line if it fits in `room` columns.
pub fn format_as_tree(value: &Value, room: usize) -> Vec<Line> {
    let deeper = |lines: Vec<Line>, by: usize| {
        lines.into_iter().map(move |Line { indent, text }| Line { indent: indent + by, text })
    };
    match value {
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(name, value)| {
                let name = escaped(name);
                if fits_on_one_line(value, room.saturating_sub(name.width() + 2)) {
                    return vec![Line { indent: 0, text: format!("{name}: {value}") }];
                }
                let head = Line { indent: 0, text: format!("{name}:") };
                std::iter::once(head)
                    .chain(deeper(format_as_tree(value, room.saturating_sub(2)), 2))
                    .collect()
            })
            .collect(),
        Value::Array(items) => items
            .iter()
            .flat_map(|item| {
                let mut lines: Vec<Line> = deeper(format_as_tree(item, room.saturating_sub(2)), 2).collect();
                if let Some(first) = lines.first_mut() {
                    *first = Line { indent: 0, text: format!("- {}", first.text) };
                }
                lines
            })
            .collect(),
        scalar => vec![Line { indent: 0, text: scalar.to_string() }],
    }
}

/// Returns true if the value is shown on one line. Scalars always are, and so are short lists of scalars.
fn fits_on_one_line(value: &Value, room: usize) -> bool {
    match value {
        Value::Array(items) => !items.iter().any(is_nested) && value.to_string().width() <= room,
        value => !is_nested(value),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const STYLE: Style = Style { color: false, width: 60 };

    fn render_affinity_change(before: Option<Value>, after: Option<Value>) -> String {
        render_field(
            &FieldChange { path: "spec.affinity".into(), before, after, source: ChangeSource::Stack },
            0,
            STYLE,
        )
    }

    fn affinity(operator: &str) -> Value {
        json!({ "required": { "terms": [{ "expressions": [
            { "key": "disk", "operator": operator, "values": ["ssd", "nvme"] },
            { "key": "example.com/a-rather-long-name", "operator": "Exists" },
        ] }] } })
    }

    #[test]
    fn a_wide_value_is_shown_as_an_indented_tree() {
        let expected = r#"+ spec.affinity:
    required:
      terms:
        - expressions:
            - key: "disk"
              operator: "In"
              values: ["ssd","nvme"]
            - key: "example.com/a-rather-long-name"
              operator: "Exists""#;
        assert_eq!(render_affinity_change(None, Some(affinity("In"))), expected);
        assert_eq!(render_affinity_change(Some(affinity("In")), None), expected.replacen('+', "-", 1));
    }

    #[test]
    fn a_wide_change_shows_only_the_nested_fields_that_differ() {
        let expected = r#"~ spec.affinity:
    ~ required.terms[0].expressions[0].operator:
      - "In"
      + "NotIn""#;
        assert_eq!(render_affinity_change(Some(affinity("In")), Some(affinity("NotIn"))), expected);
    }

    #[test]
    fn inserting_or_removing_an_item_does_not_show_later_items_as_changed() {
        let rules = |kinds: &[&str]| Some(kinds.iter().map(|kind| json!({ "resource": kind })).collect());
        let few = ["pods", "secrets", "leases"];
        let more = ["pods", "cronjobs", "secrets", "leases"];
        let expected = "~ spec.affinity:\n    + [1]: {\"resource\":\"cronjobs\"}";
        assert_eq!(render_affinity_change(rules(&few), rules(&more)), expected);
        assert_eq!(render_affinity_change(rules(&more), rules(&few)), expected.replace('+', "-"));
    }

    #[test]
    fn a_type_change_is_shown_as_a_removal_and_an_addition() {
        let long = "x".repeat(60);
        let expected = format!(
            "~ spec.affinity:\n    - [0]:\n        \"{long}\"\n    + [0]:\n        a:\n          \"{long}\""
        );
        assert_eq!(render_affinity_change(Some(json!([long])), Some(json!([{ "a": long }]))), expected);
    }

    #[test]
    fn a_short_value_stays_on_one_line() {
        assert_eq!(render_affinity_change(None, Some(json!(["a"]))), "+ spec.affinity: [\"a\"]");
    }
}
