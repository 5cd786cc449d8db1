//! Builds the text of a generated stack file. Comments give the source of each value, and a list at the end names
//! the settings that could not be imported.

use std::fmt::Write as _;

use serde_json::Value;

mod settings;

use super::{
    finding::{Finding, Severity, holds},
    parse_and_check,
    places::join,
    schema::{SCHEMA, resolve},
};

pub use settings::{Options, etcd_rows, other_options};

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
}

impl Draft {
    /// Creates a draft with an opening comment and no keys.
    pub fn new(head: Vec<String>) -> Self {
        Self { head, left: Vec::new(), tables: Vec::new() }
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
    /// If a row is invalid and `origin` returns a name for it, the row is dropped and listed as not carried over.
    /// Fails if errors remain that cannot be removed this way.
    pub fn finish(mut self, origin: impl Fn(&str, &Row) -> Option<String>) -> Result<String, String> {
        loop {
            let text = self.text();
            let Err(findings) = parse_and_check("the new file", &text) else { return Ok(text) };
            let errors = || findings.all.iter().filter(|finding| finding.severity == Severity::Error);
            let wrong = errors().find_map(|error| {
                let (table, place) = self.place(&error.key)?;
                let name = origin(&self.tables[table].0, &self.tables[table].1[place])?;
                Some((table, place, format!("{name}: {}", reason(error))))
            });
            let Some((table, place, why)) = wrong else {
                return Err(errors().next().map(|error| self.error_with_source(error)).unwrap_or_default());
            };
            self.tables[table].1.remove(place);
            self.left.push(why);
        }
    }

    /// Describes an error, prefixed with the source setting of its row if that is known.
    fn error_with_source(&self, error: &Finding) -> String {
        let row = self.place(&error.key).map(|(table, place)| &self.tables[table].1[place]);
        let from = row.map(|row| row.from.as_str()).filter(|from| !from.is_empty());
        from.map(|from| format!("{from}: ")).unwrap_or_default() + &reason(error)
    }

    /// Returns the table index and row index of the first row whose path equals, contains or lies inside `key`.
    fn place(&self, key: &str) -> Option<(usize, usize)> {
        self.tables.iter().enumerate().find_map(|(index, (table, rows))| {
            let is_it = |row: &Row| {
                let path = join(table, &row.key);
                holds(&path, key) || holds(key, &path)
            };
            Some((index, rows.iter().position(is_it)?))
        })
    }

    fn text(&self) -> String {
        let mut text = "#:schema ./stack.schema.json\n\n".to_owned();
        text.extend(self.head.iter().map(|line| format!("# {}\n", one_line(line))));
        let mut tables: Vec<_> = self.tables.iter().collect();
        tables.sort_by_key(|(name, _)| order(name));
        for (name, rows) in tables {
            let mut rows: Vec<&Row> = rows.iter().collect();
            rows.sort_by_key(|row| order(&format!("{name}.{}", row.key)));
            text.push_str(&section(name, &rows));
        }
        if !self.left.is_empty() {
            text.push_str("\n# Not carried over:\n");
            text.extend(self.left.iter().map(|line| format!("#   {}\n", one_line(line))));
        }
        text
    }
}

/// Joins an error's message with its help text, or with its label if it has no help.
fn reason(error: &Finding) -> String {
    format!("{error}; {}", error.help.as_ref().unwrap_or(&error.label))
}

/// Returns a sort key that puts tables and keys in schema order, as on the reference page.
fn order(path: &str) -> Vec<Option<usize>> {
    let mut table = &*SCHEMA;
    let mut place = |name: &str| {
        let keys = resolve(table)["properties"].as_object()?;
        table = &keys[name];
        keys.keys().position(|key| key == name)
    };
    path.split('.').map(&mut place).collect()
}

/// Renders a table with its trailing comments aligned. Returns an empty string if there are no rows.
fn section(name: &str, rows: &[&Row]) -> String {
    if rows.is_empty() {
        return String::new();
    }
    let lines = rows.iter().map(|row| format!("{} = {}", key(&row.key), row.value));
    let lines: Vec<String> = lines.collect();
    let width = lines.iter().map(String::len).filter(|width| *width < 44).max().unwrap_or(0);
    let mut text = format!("\n[{name}]\n");
    for (line, Row { from, note, .. }) in lines.iter().zip(rows) {
        let comment = [from.as_str(), note].into_iter().filter(|part| !part.is_empty());
        let comment = one_line(&comment.collect::<Vec<_>>().join(": "));
        let _infallible = match comment.is_empty() {
            true => writeln!(text, "{line}"),
            false => writeln!(text, "{line:width$}  # {comment}"),
        };
    }
    text
}

/// Replaces control characters with spaces, so that imported text cannot break out of a TOML comment.
fn one_line(comment: &str) -> String {
    comment.replace(char::is_control, " ")
}

/// Quotes a string for TOML. JSON's escaping works, except that TOML also requires DEL to be escaped.
pub fn quoted(text: &str) -> String {
    Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}

/// Formats a TOML key, quoting it if necessary.
pub fn key(name: &str) -> String {
    let is_bare = join("", name) == name;
    if is_bare { name.to_owned() } else { quoted(name) }
}

/// Formats a value as single-line TOML. Null items and fields are dropped, because TOML has no null.
pub fn inline(value: &Value) -> String {
    match value {
        Value::Array(items) => {
            let items = items.iter().filter(|item| !item.is_null());
            format!("[{}]", items.map(inline).collect::<Vec<_>>().join(", "))
        }
        Value::Object(fields) => {
            let fields = fields.iter().filter(|(_, value)| !value.is_null());
            let fields = fields.map(|(name, value)| format!("{} = {}", key(name), inline(value)));
            format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
        }
        Value::String(text) => quoted(text),
        other => other.to_string(),
    }
}
