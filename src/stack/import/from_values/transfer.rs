//! Values on their way into a stack file.

use serde_json::Value;

use super::{
    NoPlace,
    typed::{Convert, is_default, is_on, text, typed},
    values::Values,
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
    /// Options of etcd, wherever the chart has them.
    options: Options,
    given: Values,
    defaults: Values,
}

const TEMPLATE: &str = "only Helm can evaluate this template; write the result instead";

impl Transfer {
    /// Starts with an empty stack file.
    pub fn new(chart: &str, given: Values, defaults: Values) -> Self {
        let head = format!("A new cluster from the values of {chart}. Review it, then plan.");
        let (draft, options) = (Draft::new(vec![head]), Options::new());
        Self { draft, version: Version::DEFAULT, options, given, defaults }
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

    /// Takes a value, or the chart's default.
    pub fn take(&mut self, path: &str) -> Option<Value> {
        self.given.take(path).or_else(|| self.defaults.get(path).cloned())
    }

    /// Takes a value that turns something on.
    pub fn take_switch(&mut self, path: &str) -> bool {
        self.take(path).is_some_and(|value| is_on(&value))
    }

    /// Carries over a value with a key of its own.
    pub fn carry(&mut self, path: &str, key: &str, convert: Convert) {
        let note = if self.given.get(path).is_some() { "" } else { "the chart's default" };
        if let Some(value) = self.take(path).and_then(convert) {
            self.set(key, value, path, note);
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
        let value = inline(&value);
        match self.draft.get(table, name) {
            Some(present) if present.value == value => {}
            Some(present) => {
                let why = format!("`{}` already sets `{key}`", present.from);
                self.leave(from, &why);
            }
            None => {
                let [key, from, note] = [name, from, note].map(str::to_owned);
                self.draft.add(table, [Row { key, value, from, note }]);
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
        self.draft.left.push(format!("{from}: {why}"));
    }

    /// Returns the stack file. Values that nobody took are listed.
    pub fn finish(mut self, no_place: &[NoPlace]) -> Result<String, String> {
        self.draft.add("etcd", etcd_rows(&mut self.options));
        let (extra, left) = other_options(std::mem::take(&mut self.options), self.version);
        self.draft.add("etcd.extra_args", extra);
        self.draft.left.extend(left);
        self.list_the_rest(no_place);
        // Without its names, there is no stack.
        let is_name = |table: &str, key: &str| table == "stack" && ["name", "namespace"].contains(&key);
        self.draft.finish(|table, row| {
            Some(row.from.clone()).filter(|from| !from.is_empty() && !is_name(table, &row.key))
        })
    }

    fn list_the_rest(&mut self, no_place: &[NoPlace]) {
        let mut rest = self.given.rest(&self.defaults);
        let tables = no_place.iter().flat_map(|(tables, why)| tables.iter().map(move |table| (table, why)));
        for (table, why) in tables {
            let is_below = |path: &str| {
                path.strip_prefix(table).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
            };
            let below: Vec<String> = rest
                .extract_if(.., |(path, _)| is_below(path))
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
        rest.iter().for_each(|(path, _)| self.leave(path, "the chart has no such value"));
    }
}
