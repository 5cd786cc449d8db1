//! YAML as people write it, read as Helm reads it.
//!
//! `serde-saphyr` is used only here.

use serde_json::{Map, Value};
use serde_saphyr::DuplicateKeyPolicy;

use super::values::merge;
use crate::stack::invisible;

/// What a text contains.
pub struct Yaml {
    /// Its documents, except the empty ones. Each is a table.
    pub documents: Vec<Value>,
    /// The first line that repeats a key. Helm takes the last value.
    pub repeats_at: Option<u64>,
}

/// What `helm get values` prints above the values.
const TITLES: [&str; 2] = ["USER-SUPPLIED VALUES:", "COMPUTED VALUES:"];

/// Reads a text, or says what is wrong with it.
pub fn parse(text: &str) -> Result<Yaml, String> {
    let text = text.trim_start_matches('\u{feff}');
    let text = TITLES.iter().find_map(|title| text.strip_prefix(title)).unwrap_or(text);
    let read = |policy| {
        // Helm reads YAML 1.1, where a `defaultMode` of 0400 is octal.
        let options = serde_saphyr::options! { duplicate_keys: policy, legacy_octal_numbers: true };
        serde_saphyr::from_multiple_with_options::<Value>(text, options)
    };
    let (documents, repeats_at) = match read(DuplicateKeyPolicy::Error) {
        Ok(documents) => (Ok(documents), None),
        Err(error) => (read(DuplicateKeyPolicy::LastWins), error.location().map(|place| place.line())),
    };
    // To YAML, a no-break space is no indentation, but the start of a key.
    let is_sound = |document: &Value| document.is_object() && !has_odd_key(document);
    let is_misread = !documents.as_ref().is_ok_and(|documents| documents.iter().all(is_sound));
    if let Some(cause) = pasted(text).or_else(|| other_language(text)).filter(|_| is_misread) {
        return Err(cause);
    }
    // A snippet of the file could show a password.
    let mut documents = documents.map_err(|error| error.without_snippet().to_string())?;
    documents.retain(|document| !document.is_null());
    let Some(index) = documents.iter().position(|document| !document.is_object()) else {
        return Ok(Yaml { documents, repeats_at });
    };
    let which = if documents.len() == 1 { "it".to_owned() } else { format!("document {}", index + 1) };
    let what = if documents[index].is_array() { "a list" } else { "a single value" };
    Err(format!("{which} is {what}, not a table of values"))
}

/// Reads a text that holds nothing but values.
pub fn table(text: &str) -> Result<Value, String> {
    let mut table = Value::from(Map::new());
    parse(text)?.documents.into_iter().for_each(|document| merge(&mut table, document));
    Ok(table)
}

/// Reads values that a field holds as a table or as text. `field` is what errors call it.
pub fn embedded(value: &Value, field: &str) -> Result<Value, String> {
    match value {
        Value::Null => Ok(Map::new().into()),
        Value::Object(_) => Ok(value.clone()),
        Value::String(text) => table(text).map_err(|reason| format!("in the text of `{field}`, {reason}")),
        _ => Err(format!("`{field}` is not a table of values")),
    }
}

fn has_odd_key(value: &Value) -> bool {
    let is_odd = |name: &str| invisible::all(name).any(invisible::OddCharacter::is_blank);
    match value {
        Value::Object(fields) => fields.iter().any(|(name, value)| is_odd(name) || has_odd_key(value)),
        Value::Array(items) => items.iter().any(has_odd_key),
        _ => false,
    }
}

/// The first thing that pasting has left in a text, with its place.
fn pasted(text: &str) -> Option<String> {
    (1..).zip(text.lines()).find_map(|(number, line)| {
        if invisible::is_fence(line) {
            return Some(format!("line {number} is a Markdown code fence; delete it"));
        }
        // Strings need no quotes here, so what is visible may be meant.
        let odd = invisible::in_syntax(line).filter(|odd| odd.is_blank())?;
        let column = line[..odd.at].chars().count() + 1;
        Some(format!("line {number} contains {odd} in column {column}; {}", odd.help()))
    })
}

/// The first line that shows the text to be something that only becomes values later.
fn other_language(text: &str) -> Option<String> {
    let lines = (1..).zip(text.lines().map(str::trim_start)).filter(|(_, line)| !line.starts_with('#'));
    lines.into_iter().find_map(|(number, line)| {
        let is_template = [": {{", "- {{"].iter().any(|it| line.contains(it))
            || line.starts_with("{{")
            || line.starts_with("{%");
        let what = match () {
            () if line.starts_with("resource \"") => "is Terraform, which is not read",
            () if is_template => "has a template that was not rendered",
            () => return None,
        };
        Some(format!("line {number} {what}; use the output of `helm get values RELEASE`"))
    })
}
