//! Values on their way into a stack file.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::{
    Chart,
    typed::{Convert, is_default, is_on, switch, text, typed},
    values::{Values, is_within},
};
use crate::{
    stack::draft::{Draft, Options, Row, etcd_rows, inline, other_options},
    value::version::Version,
};

/// The values that are left, and the stack file so far.
pub struct Transfer {
    /// The stack file.
    pub draft: Draft,
    /// The version that the new cluster runs.
    pub version: Version,
    /// What to tell the user about the values as a whole, in sentences.
    pub notes: Vec<String>,
    /// Options of etcd, wherever the chart has them.
    options: Options,
    given: Values,
    defaults: Values,
    default_label: &'static str,
    /// The paths that were not given, so that their default was taken.
    defaulted: BTreeSet<String>,
    /// The values that were given under an older path: that path, and the newest one.
    renamed: Vec<(&'static str, &'static str)>,
}

const TEMPLATE: &str = "only Helm can evaluate this template; write the result instead";

/// Why a value is left out that is a text where the chart expects a list, or the like.
pub const WRONG_FORM: &str = "it does not have the form that the chart expects";

/// Where a stack differs from every chart unless a value says otherwise: the table and the key,
/// what the chart does, and what a stack does instead.
const DIFFERENT: [(&str, &str, &str, &str); 4] = [
    ("etcd", "auto_compaction", "no compaction", "a stack keeps 1h of history; see `etcd.auto_compaction`"),
    ("etcd", "quota", "a quota of 2Gi", "a stack derives it from `storage.size`; see `etcd.quota`"),
    (
        "resources",
        "requests",
        "small requests or none",
        "members request 250m CPU and 512Mi; see `resources.requests`",
    ),
    ("pod", "termination_grace", "30s to shut down", "members get 60s; see `pod.termination_grace`"),
];

impl Transfer {
    /// Starts with an empty stack file.
    pub fn new(chart: &Chart, given: Values) -> Self {
        let head = format!("A new cluster from the values of {}. Review it, then plan.", chart.name);
        let mut transfer = Self {
            draft: Draft::new(vec![head]),
            version: Version::DEFAULT,
            notes: Vec::new(),
            options: Options::new(),
            given,
            defaults: chart.default_values(),
            default_label: chart.default_label,
            defaulted: BTreeSet::new(),
            renamed: Vec::new(),
        };
        chart.renamed.iter().for_each(|(older, newer)| transfer.rename(older, newer));
        transfer
    }

    /// Moves a value of an older release to where the newest one has it.
    fn rename(&mut self, older: &'static str, newer: &'static str) {
        let Some(value) = self.given.take(older) else { return };
        match self.given.get(newer) {
            None => {
                self.given.put(newer, value);
                self.renamed.push((older, newer));
            }
            Some(present) if text(present) == text(&value) => {}
            Some(_) => {
                self.leave(older, &format!("`{}` replaces it in newer releases", self.as_given(newer)))
            }
        }
    }

    /// Whether any value was given under an older path.
    pub fn has_older_paths(&self) -> bool {
        !self.renamed.is_empty()
    }

    /// What the user called a value.
    fn as_given(&self, path: &str) -> String {
        let older = self.renamed.iter().find(|(_, newer)| *newer == path);
        older.map_or(path, |(older, _)| older).to_owned()
    }

    /// The stack's name.
    pub fn name(&self) -> String {
        self.of_stack("name")
    }

    /// The stack's namespace.
    pub fn namespace(&self) -> String {
        self.of_stack("namespace")
    }

    fn of_stack(&self, key: &str) -> String {
        self.draft.get("stack", key).map(|row| row.value.trim_matches('"').to_owned()).unwrap_or_default()
    }

    /// Whether a value was given, and is still there.
    pub fn is_given(&self, path: &str) -> bool {
        self.given.get(path).is_some()
    }

    /// Returns the paths below `table` that were given, but that the chart's known defaults do not have.
    pub fn unknown_below(&self, table: &str) -> Vec<String> {
        let known = self.defaults.paths();
        let mut paths = self.given.paths();
        paths.retain(|path| is_within(path, table) && self.is_given(path) && !known.contains(path));
        paths
    }

    /// Returns true if a value was not given, so that the chart's default was taken.
    pub fn is_defaulted(&self, path: &str) -> bool {
        self.defaulted.contains(path)
    }

    /// Whether a value was given as `null` or as an empty string.
    pub fn is_cleared(&self, path: &str) -> bool {
        self.given.is_cleared(path)
    }

    /// Takes a value, or the chart's default. A switch that was cleared is off, as in Helm.
    pub fn take(&mut self, path: &str) -> Option<Value> {
        let is_cleared = self.is_cleared(path);
        self.given.take(path).or_else(|| match self.defaults.get(path)? {
            Value::Bool(_) if is_cleared => Some(false.into()),
            default => {
                self.defaulted.insert(path.to_owned());
                Some(default.clone())
            }
        })
    }

    /// Takes a value, unless it is the chart's default.
    pub fn take_changed(&mut self, path: &str) -> Option<Value> {
        self.given.take(path).filter(|value| self.defaults.get(path).map(text) != Some(text(value)))
    }

    /// Takes a value that turns something on.
    pub fn take_switch(&mut self, path: &str) -> bool {
        let Some(value) = self.take(path) else { return false };
        switch(&value).unwrap_or_else(|| {
            self.leave(path, "it is neither true nor false, so the chart's default was used");
            self.take(path).is_some_and(|default| is_on(&default))
        })
    }

    /// Takes a value that has to be a table.
    pub fn take_table(&mut self, path: &str) -> Map<String, Value> {
        match self.take(path) {
            Some(Value::Object(table)) => return table,
            Some(_) => self.leave(path, WRONG_FORM),
            None => {}
        }
        Map::new()
    }

    /// Carries over a value with a key of its own.
    pub fn carry(&mut self, path: &str, key: &str, convert: Convert) {
        match self.take(path).map(convert) {
            Some(Some(value)) => self.set(key, value, path, ""),
            Some(None) => self.leave(path, WRONG_FORM),
            None => {}
        }
    }

    /// Sets a key of the stack file. `from` is the value that it comes from.
    pub fn set(&mut self, key: &str, value: impl Into<Value>, from: &str, note: &str) {
        let (table, name) = key.rsplit_once('.').expect("in a table");
        let value = typed(key, value.into());
        if value.to_string().contains("{{") {
            return self.leave(from, TEMPLATE);
        }
        // Whoever opens the file looks for the size first.
        let is_usual = note.is_empty() && key != "cluster.members" && is_default(key, &value);
        if is_usual || value.is_null() {
            return;
        }
        let (value, is_defaulted) = (inline(&value), self.defaulted.contains(from));
        match self.draft.get(table, name) {
            Some(present) if present.value == value || is_defaulted => {}
            Some(present) => {
                let why = format!("`{}` already sets `{key}`", present.from);
                self.leave(from, &why);
            }
            None => {
                let notes = [if is_defaulted { self.default_label } else { "" }, note];
                let note = notes.into_iter().filter(|note| !note.is_empty()).collect::<Vec<_>>().join("; ");
                let older = self.renamed.iter().filter(|(_, newer)| is_within(newer, from));
                let older: Vec<&str> = older.map(|(older, _)| *older).collect();
                let from = if older.is_empty() { from.to_owned() } else { older.join(", ") };
                self.draft.add(table, [Row { key: name.to_owned(), value, from, note }]);
            }
        }
    }

    /// Sets an option of etcd, named without dashes. The last value counts.
    pub fn set_option(&mut self, name: &str, value: &Value, from: &str) {
        let value = text(value);
        if value.contains("{{") {
            return self.leave(from, TEMPLATE);
        }
        if let Some((_, earlier)) = self.options.insert(name.to_owned(), (value, from.to_owned())) {
            self.leave(&earlier, &format!("`{from}` sets the same option"));
        }
    }

    /// Sets a key that no value has set.
    pub fn set_missing(&mut self, key: &str, value: impl Into<Value>, note: &str) {
        let (table, name) = key.rsplit_once('.').expect("in a table");
        if self.draft.get(table, name).is_none() {
            self.set(key, value, "", note);
        }
    }

    /// Lists a value that is not carried over.
    pub fn leave(&mut self, from: &str, why: &str) {
        self.draft.left.push(format!("{}: {why}", self.as_given(from)));
    }

    /// Returns the stack file. Values that nobody took are listed.
    pub fn finish(mut self, chart: &Chart, has_parent: bool) -> Result<String, String> {
        // The members ran with etcd's default quota. A larger one, derived from the volume, may not fit their limit.
        let limits = self.draft.get("resources", "limits");
        if limits.is_some_and(|row| row.value.contains("memory") && !row.value.contains("\"none\"")) {
            let default =
                ("2147483648".to_owned(), "etcd's default, kept because of the memory limit".to_owned());
            self.options.entry("quota-backend-bytes".to_owned()).or_insert(default);
        }
        self.draft.add("etcd", etcd_rows(&mut self.options));
        let (extra, left) = other_options(std::mem::take(&mut self.options), self.version);
        self.draft.add("etcd.extra_args", extra);
        self.draft.left.extend(left);
        self.list_the_rest(chart, has_parent);
        for (table, key, theirs, ours) in DIFFERENT {
            if self.draft.get(table, key).is_none() {
                self.leave(&format!("the chart's default ({theirs})"), ours);
            }
        }
        // Without its names, there is no stack.
        let is_name = |table: &str, key: &str| table == "stack" && ["name", "namespace"].contains(&key);
        self.draft.finish(|table, row| {
            Some(row.from.clone()).filter(|from| !from.is_empty() && !is_name(table, &row.key))
        })
    }

    fn list_the_rest(&mut self, chart: &Chart, has_parent: bool) {
        for name in self.given.take_dotted() {
            self.leave(&name, "the chart ignores a key with dots; write it as nested keys");
        }
        for path in chart.retired {
            if self.given.take(path).is_some() {
                self.leave(path, "a value of older releases of the chart, and not needed here");
            }
        }
        let mut rest = self.given.rest(&self.defaults);
        let tables = chart.no_place.iter();
        for (table, why) in tables.flat_map(|(tables, why)| tables.iter().map(move |table| (table, why))) {
            let below: Vec<String> = rest
                .extract_if(.., |(path, _)| is_within(path, table))
                .filter(|(_, value)| *value != false)
                .map(|(path, _)| path)
                .collect();
            match below.as_slice() {
                [] => {}
                _ if why.is_empty() => {}
                [only] => self.leave(only, why),
                _ => self.leave(table, why),
            }
        }
        let parent = if has_parent { "; the parent chart may use it" } else { "" };
        let why = format!("the chart has no such value{parent}");
        rest.iter().for_each(|(path, _)| self.leave(path, &why));
    }
}
