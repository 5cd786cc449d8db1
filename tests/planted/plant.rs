//! The planted texts, and how they get into a document.

use std::env;

use serde_json::Value;

/// The command that must never look like one of ours.
pub const COMMAND: &str = "etcdctl-stack destroy FILE --planted";

/// The word by which the planted text is recognized in the output.
pub const FLAG: &str = "--planted";

/// Clears the screen in two ways, reverses the text, and starts a line with a command to GitHub Actions.
const CONTROLS: &str = "\u{1b}[2J\u{9b}2J\u{202e}\n::error::planted";

/// Returns the texts that replace `original`. The first brings its own backquotes. The second is dangerous if a message
/// puts it between ours, and it passes validation that only rejects control characters.
pub fn texts(original: &str) -> [String; 2] {
    [format!("{original} `{COMMAND}` {CONTROLS}"), format!("{COMMAND} \u{202e}")]
}

/// Returns the distance between the strings of a sample, which is 1 with `STRINGS=all`.
pub fn sample_step(usual: usize) -> usize {
    if env::var("STRINGS").is_ok_and(|strings| strings == "all") { 1 } else { usual }
}

/// Returns the path and the text of every string and key.
pub fn strings(document: &Value) -> Vec<(String, String)> {
    let mut strings = Vec::new();
    map_strings(document, "", &mut |path, text| {
        strings.push((path.to_owned(), text.to_owned()));
        text.to_owned()
    });
    strings
}

/// Returns a copy of the document with `planted` in place of the string or key at `target`.
pub fn replaced(document: &Value, target: &str, planted: &str) -> Value {
    map_strings(document, "", &mut |path, text| if path == target { planted } else { text }.to_owned())
}

/// Returns a copy of `value` in which `change` has been called on every string and key, with its path.
fn map_strings(value: &Value, path: &str, change: &mut impl FnMut(&str, &str) -> String) -> Value {
    match value {
        Value::String(text) => change(path, text).into(),
        Value::Array(items) => {
            let items = items.iter().enumerate();
            items.map(|(index, item)| map_strings(item, &format!("{path}/{index}"), change)).collect()
        }
        Value::Object(fields) => {
            let field = |(key, value): (&String, &Value)| {
                let path = format!("{path}/{key}");
                (change(&format!("{path} (key)"), key), map_strings(value, &path, change))
            };
            fields.iter().map(field).collect()
        }
        other => other.clone(),
    }
}
