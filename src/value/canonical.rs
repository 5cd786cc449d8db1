//! Canonical JSON: keys are sorted and whitespace is fixed, so equal values serialize to the same bytes.
//!
//! Floats could be formatted in several ways, but the data that we serialize contains none.

use serde::{Serialize, Serializer};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

/// Moves `$schema`, `title` and `description` to the top of a JSON Schema.
pub fn head_first(schema: Value) -> Value {
    let Value::Object(mut rest) = schema else { return schema };
    let head: Vec<(String, Value)> =
        ["$schema", "title", "description"].iter().filter_map(|key| rest.shift_remove_entry(*key)).collect();
    Value::Object(head.into_iter().chain(rest).collect())
}

/// Returns a copy of `value` with the keys of every object sorted.
pub fn canonical(value: &Value) -> Value {
    let mut sorted = value.clone();
    sorted.sort_all_objects();
    sorted
}

/// Returns the hex-encoded SHA-256 of the value's compact, canonical JSON.
pub fn sha256(value: &Value) -> String {
    hex(&Sha256::digest(serde_json::to_vec(&Sorted(value)).expect("a value is JSON")))
}

/// Serializes a value with sorted keys, like [`canonical`], but without cloning it.
struct Sorted<'a>(&'a Value);

impl Serialize for Sorted<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 {
            Value::Object(fields) => {
                let mut sorted: Vec<_> = fields.iter().collect();
                sorted.sort_by_key(|(key, _)| *key);
                serializer.collect_map(sorted.into_iter().map(|(key, value)| (key, Sorted(value))))
            }
            Value::Array(items) => serializer.collect_seq(items.iter().map(Sorted)),
            other => other.serialize(serializer),
        }
    }
}

/// Returns the hex-encoded SHA-256 of `text`, as `sha256sum` prints it.
pub fn sha256_of_text(text: &str) -> String {
    hex(&Sha256::digest(text.as_bytes()))
}

/// Encodes bytes as lowercase hexadecimal digits.
pub fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The line width for pretty-printed JSON.
const COLUMNS: usize = 110;

/// Pretty-prints canonical JSON for review. An object or array stays on one line if it fits, so that a small change
/// gives a one-line diff.
pub fn readable(value: &Value) -> String {
    let mut text = String::new();
    write_pretty(&canonical(value), 0, 0, &mut text);
    text.push('\n');
    text
}

/// Appends `value` to `text`. Splits the value over several lines if the indentation, key and value are too wide.
fn write_pretty(value: &Value, indent: usize, key_width: usize, text: &mut String) {
    let inline = format_inline(value);
    if indent + key_width + inline.len() < COLUMNS {
        return text.push_str(&inline);
    }
    let (open, close, entries): (char, char, Vec<(String, &Value)>) = match value {
        Value::Object(fields) => {
            ('{', '}', fields.iter().map(|(key, value)| (format_key_and_colon(key), value)).collect())
        }
        Value::Array(items) => ('[', ']', items.iter().map(|item| (String::new(), item)).collect()),
        _ => return text.push_str(&inline),
    };
    text.push(open);
    for (index, (name, value)) in entries.iter().enumerate() {
        let comma = if index == 0 { "" } else { "," };
        text.push_str(&format!("{comma}\n{}{name}", " ".repeat(indent + 2)));
        write_pretty(value, indent + 2, name.len(), text);
    }
    text.push_str(&format!("\n{}{close}", " ".repeat(indent)));
}

/// Formats an object key as `"key": `.
fn format_key_and_colon(key: &str) -> String {
    format!("{}: ", Value::from(key))
}

fn format_inline(value: &Value) -> String {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            let field = |(key, value): (&String, &Value)| format_key_and_colon(key) + &format_inline(value);
            format!("{{ {} }}", fields.iter().map(field).collect::<Vec<_>>().join(", "))
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(format_inline).collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}

/// Parses a file format version of the form `1.MINOR` and returns `MINOR`. Returns `None` for other major versions.
pub fn minor(version: &str) -> Option<u32> {
    let (major, minor) = version.split_once('.')?;
    if major == "1" { minor.parse().ok() } else { None }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn hash_ignores_key_order_but_not_array_order() {
        let value = json!({ "a": 1, "b": [{ "c": 2, "d": 3 }, 4] });
        assert_eq!(sha256(&value), sha256(&json!({ "b": [{ "d": 3, "c": 2 }, 4], "a": 1 })));
        assert_ne!(sha256(&value), sha256(&json!({ "a": 1, "b": [4, { "c": 2, "d": 3 }] })));
        // `printf '{"a":1}' | sha256sum`
        let known = "015abd7f5cc57a2dd94b7590f04ad8084273905ee33ec5cebeae62276a97f862";
        assert_eq!(sha256(&json!({ "a": 1 })), known);
    }

    #[test]
    fn values_that_fit_are_printed_on_one_line() {
        let long = "x".repeat(COLUMNS);
        let value = json!({ "b": { "d": [], "c": "\"" }, "a": [long, { "e": {} }] });
        let text = readable(&value);
        let lines: Vec<&str> = text.lines().collect();
        let first = format!("    \"{long}\",");
        let rest = ["    { \"e\": {} }", "  ],", r#"  "b": { "c": "\"", "d": [] }"#, "}"];
        assert_eq!(lines, [&["{", "  \"a\": [", &first], rest.as_slice()].concat());
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), value);
    }
}
