//! Parses paths and values in `helm --set` syntax, such as `etcd.extraEnvVars[0].name`, or `a\.b` for a key
//! that contains a dot. See <https://helm.sh/docs/intro/using_helm/#the-format-and-limitations-of---set>.

use std::fmt;

use serde_json::{Map, Value};

/// A path into a tree of values. The empty path is the top level, and is written `.`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ValuePath(Vec<Step>);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Step {
    Key(String),
    Index(usize),
}

/// Limits that keep a short path from building a huge tree.
const MAX_STEPS: usize = 30;
const MAX_LIST_ITEMS: usize = 1000;

impl ValuePath {
    /// Parses a path. Returns `None` if it is malformed or exceeds the limits.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.strip_prefix('.').unwrap_or(text);
        if text.is_empty() {
            return Some(Self::default());
        }
        let mut steps = Vec::new();
        for part in split_unescaped(text, '.') {
            let mut pieces = part.split('[');
            steps.push(Step::Key(pieces.next().filter(|key| !key.is_empty())?.to_owned()));
            for index in pieces {
                let index = index.strip_suffix(']')?.parse().ok().filter(|index| *index < MAX_LIST_ITEMS)?;
                steps.push(Step::Index(index));
            }
        }
        (steps.len() <= MAX_STEPS).then_some(Self(steps))
    }

    /// Builds a path from dot-separated keys, without interpreting escapes or indexes.
    pub fn from_dotted_keys(path: &str) -> Self {
        Self(path.split('.').map(|key| Step::Key(key.to_owned())).collect())
    }

    /// Returns this path with `key` appended.
    pub fn join(&self, key: &str) -> Self {
        Self(self.0.iter().cloned().chain([Step::Key(key.to_owned())]).collect())
    }

    /// The number of steps.
    pub fn depth(&self) -> usize {
        self.0.len()
    }

    /// Returns the last key, or an empty string if the path is empty or ends in an index.
    pub fn name(&self) -> &str {
        match self.0.last() {
            Some(Step::Key(key)) => key,
            _ => "",
        }
    }

    /// Returns this path's ancestors, from the direct parent up to the top level.
    pub fn parents(&self) -> impl Iterator<Item = Self> {
        (0..self.0.len()).rev().map(|depth| Self(self.0[..depth].to_vec()))
    }

    /// Returns the value at this path in `tree`.
    pub fn get<'v>(&self, tree: &'v Value) -> Option<&'v Value> {
        self.0.iter().try_fold(tree, |value, step| match step {
            Step::Key(key) => value.get(key),
            Step::Index(index) => value.get(index),
        })
    }

    /// Sets the value at this path, creating intermediate tables and lists as needed.
    pub fn set(&self, tree: &mut Value, value: Value) {
        let place = self.0.iter().fold(tree, |outer, step| match step {
            Step::Key(key) => {
                if !outer.is_object() {
                    *outer = Map::new().into();
                }
                &mut outer[key]
            }
            Step::Index(index) => {
                let mut items = if let Value::Array(items) = outer.take() { items } else { Vec::new() };
                items.resize(items.len().max(index + 1), Value::Null);
                *outer = items.into();
                &mut outer[index]
            }
        });
        *place = value;
    }

    /// Describes the path for a message, as in "under `etcd`".
    pub fn describe(&self) -> String {
        if self.0.is_empty() { "at the top level".to_owned() } else { format!("under `{self}`") }
    }
}

impl fmt::Display for ValuePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let step = |step: &Step| match step {
            Step::Key(key) => format!(".{}", key.replace('.', r"\.")),
            Step::Index(index) => format!("[{index}]"),
        };
        let text: String = self.0.iter().map(step).collect();
        f.write_str(text.strip_prefix('.').unwrap_or("."))
    }
}

/// Parses the text after the `=` in `--set` the way Helm does.
pub fn parse_set_value(text: &str) -> Value {
    if let Some(items) = text.strip_prefix('{').and_then(|rest| rest.strip_suffix('}'))
        && !items.starts_with('{')
    {
        return split_unescaped(items, ',')
            .iter()
            .filter(|item| !item.is_empty())
            .map(|item| parse_scalar(item))
            .collect();
    }
    parse_scalar(&text.replace(r"\,", ","))
}

fn parse_scalar(text: &str) -> Value {
    match text.to_lowercase().as_str() {
        "true" => true.into(),
        "false" => false.into(),
        "null" => Value::Null,
        _ if text.len() > 1 && text.starts_with('0') => text.into(),
        _ => text.parse::<i64>().map_or_else(|_| text.into(), Value::from),
    }
}

/// Splits `text` at each unescaped separator, and removes the escaping backslashes.
fn split_unescaped(text: &str, separator: char) -> Vec<String> {
    let mut parts = Vec::new();
    let mut part = String::new();
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        match character {
            '\\' => part.extend(characters.next()),
            _ if character == separator => parts.push(std::mem::take(&mut part)),
            _ => part.push(character),
        }
    }
    parts.push(part);
    parts
}
