//! Builds the text of a generated stack file. Comments give the source of each value, and a list at the end names
//! the settings that could not be imported.

use std::fmt::Write as _;

use serde_json::Value;

mod omissions;
mod secrets;
mod settings;

use super::{
    finding::{Finding, Severity},
    invisible::escaped,
    parse_and_check,
    places::{join_key_path, path_contains},
    schema::{SCHEMA, resolve_ref},
};
use crate::value::shell::plain;

pub use settings::{Options, convert_remaining_options, take_etcd_rows};

/// A generated stack file that has passed validation.
#[derive(Clone, Debug)]
pub struct Generated {
    /// The contents of the stack file.
    pub text: String,
    /// Whether the file ends with a list of settings that could not be imported.
    pub has_omissions: bool,
}

/// One `key = value` line of a generated file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name of the key within its table.
    pub key: String,
    /// The value, already formatted as TOML.
    pub value: String,
    /// The name of the setting that the value was imported from. Empty if there is none.
    pub from: String,
    /// An extra remark for the comment at the end of the line. May be empty.
    pub note: String,
}

/// Creates a row that does not name a source setting.
pub fn row(key: impl Into<String>, value: impl Into<String>, note: impl Into<String>) -> Row {
    Row { key: key.into(), value: value.into(), from: String::new(), note: note.into() }
}

/// A builder for a generated stack file.
#[derive(Clone, Debug)]
pub struct Draft {
    /// The lines of the file's opening comment, without `#`.
    pub head: Vec<String>,
    /// The settings that could not be imported, each with the reason.
    pub left: Vec<String>,
    tables: Vec<(String, Vec<Row>)>,
    /// The first setting that was left out although it may restrict access to a load balancer.
    lost_access_limit: Option<String>,
}

impl Draft {
    /// Creates a draft with an opening comment and no keys.
    pub fn new(head: Vec<String>) -> Self {
        Self { head, left: Vec::new(), tables: Vec::new(), lost_access_limit: None }
    }

    /// Adds keys to a table.
    pub fn add(&mut self, table: &str, rows: impl IntoIterator<Item = Row>) {
        match self.tables.iter_mut().find(|(name, _)| name == table) {
            Some((_, present)) => present.extend(rows),
            None => self.tables.push((table.to_owned(), rows.into_iter().collect())),
        }
    }

    /// Looks up a row by table and key.
    pub fn get(&self, table: &str, key: &str) -> Option<&Row> {
        let (_, rows) = self.tables.iter().find(|(name, _)| name == table)?;
        rows.iter().find(|row| row.key == key)
    }

    /// Renders and validates the stack file.
    ///
    /// An invalid row is dropped and listed as not carried over, under the name that `origin` returns for the row. If
    /// `origin` returns `None`, the row cannot be dropped. Fails if any error remains.
    pub fn finish(mut self, origin: impl Fn(&str, &Row) -> Option<String>) -> Result<Generated, String> {
        self.drop_secrets();
        loop {
            self.drop_unprotected_load_balancer();
            let text = self.render();
            let Err(findings) = parse_and_check("the new file", &text) else {
                return Ok(Generated { text, has_omissions: !self.left.is_empty() });
            };
            let errors = || findings.all.iter().filter(|finding| finding.severity == Severity::Error);
            let droppable = errors().find_map(|error| {
                let (table, position) = self.find_row(&error.key)?;
                let name = origin(&self.tables[table].0, &self.tables[table].1[position])?;
                Some(((table, position), name, error))
            });
            let Some((row, name, error)) = droppable else {
                return Err(errors().next().map_or_default(|error| self.describe_error_with_source(error)));
            };
            self.drop_invalid(row, &error.key, &name, &describe_error(error));
        }
    }

    /// Describes an error. If the invalid row was imported, the text starts with the name of the original setting.
    fn describe_error_with_source(&self, error: &Finding) -> String {
        let row = self.find_row(&error.key).map(|(table, position)| &self.tables[table].1[position]);
        let from = row.map(|row| row.from.as_str()).filter(|from| !from.is_empty());
        from.map_or_default(|from| format!("{from}: ")) + &describe_error(error)
    }

    /// Finds the first row that sets `key`, or a parent or child of `key`. Returns the table index and the row index.
    fn find_row(&self, key: &str) -> Option<(usize, usize)> {
        self.tables.iter().enumerate().find_map(|(index, (table, rows))| {
            let matches_key = |row: &Row| {
                let path = join_key_path(table, &row.key);
                path_contains(&path, key) || path_contains(key, &path)
            };
            Some((index, rows.iter().position(matches_key)?))
        })
    }

    fn render(&self) -> String {
        let mut text = "#:schema ./stack.schema.json\n\n".to_owned();
        text.extend(self.head.iter().map(|line| format!("# {}\n", render_comment(line))));
        let mut tables: Vec<_> = self.tables.iter().collect();
        tables.sort_by_key(|(name, _)| schema_order(name));
        for (name, rows) in tables {
            let mut rows: Vec<&Row> = rows.iter().collect();
            rows.sort_by_key(|row| schema_order(&format!("{name}.{}", row.key)));
            text.push_str(&render_table(name, &rows));
        }
        if !self.left.is_empty() {
            text.push_str("\n# Not carried over:\n");
            text.extend(self.left.iter().map(|line| format!("#   {}\n", render_comment(line))));
        }
        text
    }
}

/// Joins an error's message with its help text, or with its label if it has no help.
fn describe_error(error: &Finding) -> String {
    format!("{error}; {}", error.shown_help().unwrap_or_else(|| error.shown_label()))
}

/// Returns a sort key that puts tables and keys in schema order, as on the reference page.
fn schema_order(path: &str) -> Vec<Option<usize>> {
    let mut table = &*SCHEMA;
    let mut position = |name: &str| {
        let keys = resolve_ref(table)["properties"].as_object()?;
        table = &keys[name];
        keys.keys().position(|key| key == name)
    };
    path.split('.').map(&mut position).collect()
}

/// Renders a table with its trailing comments aligned. Returns an empty string if there are no rows.
fn render_table(name: &str, rows: &[&Row]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let lines = rows.iter().map(|row| escape_for_display(&format!("{} = {}", key(&row.key), row.value)));
    let lines: Vec<String> = lines.collect();
    let width = lines.iter().map(String::len).filter(|width| *width < 44).max().unwrap_or(0);
    let mut text = format!("\n[{name}]\n");
    for (line, Row { from, note, .. }) in lines.iter().zip(rows) {
        let comment = [from.as_str(), note].into_iter().filter(|part| !part.is_empty());
        let comment = render_comment(&comment.collect::<Vec<_>>().join(": "));
        let _infallible = match comment.is_empty() {
            true => writeln!(text, "{line}"),
            false => writeln!(text, "{line:width$}  # {comment}"),
        };
    }
    text
}

/// Puts a comment on one line and escapes it, so that imported text cannot break out of the comment.
fn render_comment(comment: &str) -> String {
    plain(&comment.replace(['\t', '\r', '\n'], " "))
}

/// Writes the characters that are unsafe to show as TOML escapes. The values stay the same, because such a character
/// can only be in a quoted key or a string, and those are always written with double quotes.
pub fn escape_for_display(toml: &str) -> String {
    let mut shown = String::with_capacity(toml.len());
    for c in toml.chars() {
        match u32::from(c) {
            _ if c == '\n' || escaped(c).is_none() => shown.push(c),
            code @ ..=0xffff => shown.push_str(&format!("\\u{code:04x}")),
            code => shown.push_str(&format!("\\U{code:08x}")),
        }
    }
    shown
}

/// Quotes a string for TOML. JSON's escaping works, except that TOML also requires DEL to be escaped.
///
/// Journals and saved plans store this form, so [`escape_for_display`] is a separate step.
pub fn quoted(text: &str) -> String {
    Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}

/// Formats a TOML key, quoting it if necessary.
pub fn key(name: &str) -> String {
    let is_bare = join_key_path("", name) == name;
    if is_bare { name.to_owned() } else { quoted(name) }
}

/// Formats a value as single-line TOML. Null items and fields are dropped, because TOML has no null.
pub fn to_inline_toml(value: &Value) -> String {
    match value {
        Value::Array(items) => {
            let items = items.iter().filter(|item| !item.is_null());
            format!("[{}]", items.map(to_inline_toml).collect::<Vec<_>>().join(", "))
        }
        Value::Object(fields) => {
            let fields = fields.iter().filter(|(_, value)| !value.is_null());
            let fields = fields.map(|(name, value)| format!("{} = {}", key(name), to_inline_toml(value)));
            format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
        }
        Value::String(text) => quoted(text),
        other => other.to_string(),
    }
}
