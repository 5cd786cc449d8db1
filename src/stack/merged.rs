//! Several files as one tree, and that tree as a stack file of its own.

use serde_json::Value;

use super::{
    draft::{inline, key},
    mask::secret,
    places::{Places, join},
};

/// The first line of a merged text. It names no path, so that the text is the same on every machine.
const MERGED: &str = "# Merged from a stack file and the files that it extends.\n";

/// Adds a tree that overrides this one: tables key by key, and all other values whole. A `null`
/// stays, because in the values of a chart it also deletes the default.
pub(super) fn add(tree: &mut Value, later: Value) {
    match (tree, later) {
        (Value::Object(fields), Value::Object(later)) => {
            later.into_iter().for_each(|(name, value)| add(fields.entry(name).or_insert(Value::Null), value));
        }
        (tree, later) => *tree = later,
    }
}

/// The text that journals and saved plans hold.
pub(super) fn text(tree: &Value) -> String {
    let mut text = MERGED.to_owned();
    table(&mut text, ("", ""), tree, &|_, value| inline(value));
    text
}

/// Whether [`text`] wrote this.
pub(super) fn is_merged(text: &str) -> bool {
    text.starts_with(MERGED)
}

/// The same with the origin of each key, and with secret values hidden.
pub(super) fn annotated(tree: &Value, places: &Places) -> String {
    let shown = |path: &str, value: &Value| {
        let value = if secret(path) { "\"***\"".to_owned() } else { inline(value) };
        let line = places.keys.get(path).map(|place| format!(":{}", place.position.line));
        format!("{value}  # {}{}", places.file_of(path).escape_debug(), line.unwrap_or_default())
    };
    let mut text = String::new();
    table(&mut text, ("", ""), tree, &shown);
    text.trim_start().to_owned()
}

/// Writes the values of a table, and then the tables in it. Its header is its path in TOML's quoting.
fn table(
    text: &mut String,
    (path, header): (&str, &str),
    tree: &Value,
    shown: &impl Fn(&str, &Value) -> String,
) {
    let (tables, values): (Vec<_>, Vec<_>) =
        tree.as_object().into_iter().flatten().partition(|(_, value)| value.is_object());
    // An empty table can have a meaning, as `[auth]` has.
    if !header.is_empty() && (tables.is_empty() || !values.is_empty()) {
        text.push_str(&format!("\n[{header}]\n"));
    }
    for (name, value) in values {
        text.push_str(&format!("{} = {}\n", key(name), shown(&join(path, name), value)));
    }
    for (name, value) in tables {
        let header = if header.is_empty() { key(name) } else { format!("{header}.{}", key(name)) };
        table(text, (&join(path, name), &header), value, shown);
    }
}
