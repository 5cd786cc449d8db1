//! The values of a chart as people write them, read as Helm reads them.
//!
//! `serde-saphyr` is used only here.

use serde_json::{Map, Value};

use crate::stack::invisible;

/// A tree of values. Each one is taken out when it is used, so that none is lost silently.
#[derive(Clone, Debug)]
pub struct Values(Value);

impl Values {
    /// Reads YAML. An empty file has no values.
    pub fn parse(text: &str) -> Result<Self, String> {
        // A snippet of the file could show a password.
        let tree = serde_saphyr::from_str::<Value>(text).map_err(|error| error.without_snippet().to_string());
        // To YAML, a no-break space is no indentation, but the start of a key.
        let is_misread = !tree.as_ref().is_ok_and(|tree| tree.is_object() && !has_odd_key(tree));
        if let Some(cause) = pasted(text).filter(|_| is_misread) {
            return Err(cause);
        }
        match tree? {
            tree @ Value::Object(_) => Ok(Self(tree)),
            Value::Null => Ok(Self(Map::new().into())),
            Value::Array(_) => Err("it is a list, not a table of values".to_owned()),
            _ => Err("it is a single value, not a table of values".to_owned()),
        }
    }

    /// Returns the value at a path such as `image.tag`.
    pub fn get(&self, path: &str) -> Option<&Value> {
        path.split('.').try_fold(&self.0, |table, name| table.get(name)).filter(|value| !is_empty(value))
    }

    /// Takes a value out.
    pub fn take(&mut self, path: &str) -> Option<Value> {
        let (tables, name) = path.rsplit_once('.').unwrap_or(("", path));
        let mut tables = tables.split('.').filter(|name| !name.is_empty());
        let table = tables.try_fold(&mut self.0, |table, name| table.get_mut(name))?;
        table.as_object_mut()?.shift_remove(name).filter(|value| !is_empty(value))
    }

    /// Returns the paths and values that are left, except those that are the same in `others`.
    pub fn rest(&self, others: &Self) -> Vec<(String, Value)> {
        let mut rest = Vec::new();
        collect("", &self.0, Some(&others.0), &mut rest);
        rest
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
    (1..).zip(text.trim_start_matches('\u{feff}').lines()).find_map(|(number, line)| {
        if invisible::is_fence(line) {
            return Some(format!("line {number} is a Markdown code fence; delete it"));
        }
        // Strings need no quotes here, so what is visible may be meant.
        let odd = invisible::in_syntax(line).filter(|odd| odd.is_blank())?;
        let column = line[..odd.at].chars().count() + 1;
        Some(format!("line {number} contains {odd} in column {column}; {}", odd.help()))
    })
}

/// Charts take an empty value for none.
fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.values().all(is_empty),
        Value::Bool(_) | Value::Number(_) => false,
    }
}

/// What is switched off says nothing.
fn collect(path: &str, value: &Value, other: Option<&Value>, rest: &mut Vec<(String, Value)>) {
    match value {
        _ if is_empty(value) || Some(value) == other => {}
        Value::Object(fields) if fields.get("enabled") == Some(&Value::Bool(false)) => {}
        Value::Object(fields) => {
            for (name, value) in fields {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                collect(&path, value, other.and_then(|other| other.get(name)), rest);
            }
        }
        _ => rest.push((path.to_owned(), value.clone())),
    }
}
