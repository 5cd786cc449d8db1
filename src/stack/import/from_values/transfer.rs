//! Moves Helm values into a draft stack file, and reports those that are not carried over.

use std::collections::BTreeSet;

use serde_json::{Map, Value};

use super::{
    Chart,
    chart_version::StatedVersion,
    typed::{Convert, coerce_for_key, is_default, is_truthy, parse_bool, text},
    values::{Values, is_within},
};
use crate::{
    stack::{
        check::{max_quota_for_volume, min_volume_size_for_quota},
        draft::{
            Draft, Generated, Options, Row, convert_remaining_options, quoted, take_etcd_rows, to_inline_toml,
        },
        places::join_key_path,
    },
    value::{quantity::Quantity, version::Version},
};

/// A conversion in progress: the values that have not been consumed yet, and the stack file so far.
pub struct Transfer {
    /// The stack file being built.
    pub draft: Draft,
    /// The etcd version for the new cluster.
    pub version: Version,
    /// General notes for the user, as complete sentences.
    pub notes: Vec<String>,
    /// The version of the chart that the values are for, if the input states it.
    pub chart_version: Option<StatedVersion>,
    /// The etcd options collected so far.
    options: Options,
    given: Values,
    defaults: Values,
    default_label: &'static str,
    /// The paths for which the chart's default was used.
    defaulted: BTreeSet<String>,
    /// The values that the user set under an old name, as (old path, new path).
    renamed: Vec<(&'static str, &'static str)>,
    /// The paths that another value has switched off, each with the reason to report.
    switched_off: Vec<(String, String)>,
}

/// The reason reported for a value that is still a template.
pub const UNRENDERED_TEMPLATE: &str = "only Helm can evaluate this template; write the result instead";

/// The reason reported for a value of the wrong type, such as a string where the chart expects a list.
pub const WRONG_FORM: &str = "the chart expects a different type or format";

/// Settings whose default in a stack differs from that of every chart. Each entry is (table, key, chart's behaviour,
/// stack's behaviour). The difference is reported unless the stack file sets the key.
const DIFFERENT_DEFAULTS: [(&str, &str, &str, &str); 3] = [
    ("etcd", "auto_compaction", "no compaction", "a stack keeps 1h of history; see `etcd.auto_compaction`"),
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
    pub fn new(chart: &Chart, given: Values, chart_version: Option<StatedVersion>) -> Self {
        let head = format!("A new cluster from the values of {}. Review it, then plan.", chart.name);
        let mut transfer = Self {
            draft: Draft::new(vec![head]),
            version: Version::DEFAULT,
            notes: Vec::new(),
            chart_version,
            options: Options::new(),
            given,
            defaults: chart.default_values(),
            default_label: chart.default_label,
            defaulted: BTreeSet::new(),
            renamed: Vec::new(),
            switched_off: Vec::new(),
        };
        chart.renamed.iter().for_each(|(older, newer)| transfer.move_renamed_value(older, newer));
        transfer
    }

    /// Moves a value from its old path to its new one. If both are set, the new path wins.
    fn move_renamed_value(&mut self, older: &'static str, newer: &'static str) {
        let Some(value) = self.given.take(older) else { return };
        match self.given.get(newer) {
            None => {
                self.given.put(newer, value);
                self.renamed.push((older, newer));
            }
            Some(present) if text(present) == text(&value) => {}
            Some(_) => self.report_not_carried_over(
                older,
                &format!("`{}` replaces it in newer releases", self.original_path(newer)),
            ),
        }
    }

    /// Returns true if the user set any value under its name from an older chart version.
    pub fn uses_old_value_names(&self) -> bool {
        !self.renamed.is_empty()
    }

    /// Returns the values that the user set under an old name, as (old path, new path).
    pub fn old_value_names(&self) -> &[(&'static str, &'static str)] {
        &self.renamed
    }

    /// Returns the path as the user wrote it, before any renaming.
    fn original_path(&self, path: &str) -> String {
        let older = self.renamed.iter().find(|(_, newer)| *newer == path);
        older.map_or(path, |(older, _)| older).to_owned()
    }

    /// The stack's name.
    pub fn name(&self) -> String {
        self.stack_section_value("name")
    }

    /// The stack's namespace.
    pub fn namespace(&self) -> String {
        self.stack_section_value("namespace")
    }

    fn stack_section_value(&self, key: &str) -> String {
        self.draft.get("stack", key).map_or_default(|row| row.value.trim_matches('"').to_owned())
    }

    /// Returns true if the user set a non-empty value at `path` and it has not been consumed yet.
    pub fn is_given(&self, path: &str) -> bool {
        self.given.get(path).is_some()
    }

    /// Returns the paths below `table` that the user set, except those listed in the chart's defaults.
    pub fn unknown_paths_below(&self, table: &str) -> Vec<String> {
        let known = self.defaults.paths();
        let mut paths = self.given.paths();
        paths.retain(|path| is_within(path, table) && self.is_given(path) && !known.contains(path));
        paths
    }

    /// Returns true if the chart's default was used for `path`, because the user set no value.
    pub fn is_defaulted(&self, path: &str) -> bool {
        self.defaulted.contains(path)
    }

    /// Whether a value was given as `null` or as an empty string.
    pub fn is_cleared(&self, path: &str) -> bool {
        self.given.is_cleared(path)
    }

    /// Consumes a value, falling back to the chart's default. A boolean set to `null` or `""` is false, as in Helm.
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

    /// Consumes a value, and returns it only if it differs from the chart's default.
    pub fn take_non_default(&mut self, path: &str) -> Option<Value> {
        self.given.take(path).filter(|value| self.defaults.get(path).map(text) != Some(text(value)))
    }

    /// Consumes a boolean. An invalid value is reported, and the chart's default is used instead. If the boolean is a
    /// table's `enabled`, and is false, the rest of that table is switched off.
    pub fn take_bool(&mut self, path: &str) -> bool {
        let Some(value) = self.take(path) else { return false };
        let is_on = parse_bool(&value).unwrap_or_else(|| {
            self.report_not_carried_over(
                path,
                "it is neither true nor false, so the chart's default was used",
            );
            self.take(path).is_some_and(|default| is_truthy(&default))
        });
        if let Some(table) = path.strip_suffix(".enabled")
            && !is_on
            && self.defaults.get(path).is_some()
        {
            self.switch_off(&[table], path);
        }
        is_on
    }

    /// Consumes a table that sets the stack file's `key`. A value of any other type is reported and treated as an empty table.
    pub fn take_table(&mut self, path: &str, key: &str) -> Map<String, Value> {
        match self.take(path) {
            Some(Value::Object(table)) => return table,
            Some(_) => self.draft.leave_out(key, path, WRONG_FORM),
            None => {}
        }
        Map::new()
    }

    /// Consumes the value at `path`, converts it, and writes it to `key` in the stack file.
    pub fn carry_over(&mut self, path: &str, key: &str, convert: Convert) {
        match self.take(path).map(convert) {
            Some(Some(value)) => self.set(key, value, path, ""),
            Some(None) => self.report_not_carried_over(path, WRONG_FORM),
            None => {}
        }
    }

    /// Sets a key of the stack file, unless it is already set. `from` is the path of the source value.
    ///
    /// A value that equals the stack's default is omitted unless it has a note.
    pub fn set(&mut self, key: &str, value: impl Into<Value>, from: &str, note: &str) {
        let (table, name) = key.rsplit_once('.').expect("in a table");
        let Some(value) = self.without_templates(key, coerce_for_key(key, value.into()), from) else {
            return;
        };
        // Always write the member count, because readers look for it first.
        let is_redundant = note.is_empty() && key != "cluster.members" && is_default(key, &value);
        if is_redundant || value.is_null() {
            return;
        }
        let value = to_inline_toml(&value);
        let is_defaulted = self.defaulted.contains(from);
        match self.draft.get(table, name) {
            Some(present) if present.value == value || is_defaulted => {}
            Some(present) => {
                let why = format!("`{}` already sets `{key}`", present.from);
                self.report_not_carried_over(from, &why);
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

    /// Leaves out a value that has a Helm template. Of annotations, only those with a template are left out.
    fn without_templates(&mut self, key: &str, mut value: Value, from: &str) -> Option<Value> {
        if !value.to_string().contains("{{") {
            return Some(value);
        }
        let from = self.original_path(from);
        let annotations = if key.ends_with(".annotations") { value.as_object_mut() } else { None };
        let Some(annotations) = annotations else {
            self.draft.leave_out(key, &from, UNRENDERED_TEMPLATE);
            return None;
        };
        annotations.retain(|name, text| {
            let has_template = format!("{name} {text}").contains("{{");
            if has_template {
                self.draft.leave_out(
                    &join_key_path(key, name),
                    &format!("{from}.{name}"),
                    UNRENDERED_TEMPLATE,
                );
            }
            !has_template
        });
        (!annotations.is_empty()).then_some(value)
    }

    /// Sets an etcd option, named without the leading dashes. The last value wins.
    pub fn set_option(&mut self, name: &str, value: &Value, from: &str) {
        let value = text(value);
        if value.contains("{{") {
            return self.report_not_carried_over(from, UNRENDERED_TEMPLATE);
        }
        if let Some((_, earlier)) = self.options.insert(name.to_owned(), (value, from.to_owned())) {
            self.report_not_carried_over(&earlier, &format!("`{from}` sets the same option"));
        }
    }

    /// Sets a key unless the stack file already has it.
    pub fn set_if_missing(&mut self, key: &str, value: impl Into<Value>, note: &str) {
        let (table, name) = key.rsplit_once('.').expect("in a table");
        if self.draft.get(table, name).is_none() {
            self.set(key, value, "", note);
        }
    }

    /// Adds a value to the stack file's "Not carried over" list.
    pub fn report_not_carried_over(&mut self, from: &str, why: &str) {
        self.draft.left.push(format!("{}: {why}", self.original_path(from)));
    }

    /// Records that the values at `paths` have no effect, because the value at `switch` is false. If the user set any
    /// of them, this reason is reported instead of the one in the chart's `unsupported` list.
    pub fn switch_off(&mut self, paths: &[&str], switch: &str) {
        self.switch_off_because(paths, &format!("`{switch}` is false"));
    }

    /// Like [`switch_off`](Self::switch_off), with any reason.
    pub fn switch_off_because(&mut self, paths: &[&str], reason: &str) {
        let why = format!("has no effect, because {reason}");
        self.switched_off.extend(paths.iter().map(|path| ((*path).to_owned(), why.clone())));
    }

    /// Renders the stack file, listing the unconsumed values as not carried over.
    pub fn finish(mut self, chart: &Chart, has_parent: bool) -> Result<Generated, String> {
        self.draft.add("etcd", take_etcd_rows(&mut self.options));
        let (extra, left) = convert_remaining_options(std::mem::take(&mut self.options), self.version);
        self.draft.add("etcd.extra_args", extra);
        self.draft.left.extend(left);
        self.report_unconsumed_values(chart, has_parent);
        self.convert_default_quota();
        for (table, key, chart_behaviour, stack_behaviour) in DIFFERENT_DEFAULTS {
            if self.draft.get(table, key).is_none() {
                self.report_not_carried_over(
                    &format!("the chart's default ({chart_behaviour})"),
                    stack_behaviour,
                );
            }
        }
        // Invalid rows are dropped and reported, except for the name and namespace, which a stack requires.
        let is_name = |table: &str, key: &str| table == "stack" && ["name", "namespace"].contains(&key);
        self.draft.finish(|table, row| {
            Some(row.from.clone()).filter(|from| !from.is_empty() && !is_name(table, &row.key))
        })
    }

    /// If the values set no quota, the members probably ran with etcd's default. Keeps that quota, or reports how the
    /// stack's quota differs.
    fn convert_default_quota(&mut self) {
        const DEFAULT_QUOTA: Quantity = Quantity::mebi(2048);
        if self.draft.get("etcd", "quota").is_some() {
            return;
        }
        let from = format!("the chart's default (a quota of {DEFAULT_QUOTA})");
        let size = self.draft.get("storage", "size");
        let size = size.and_then(|row| row.value.trim_matches('"').parse::<Quantity>().ok());
        let limits = self.draft.get("resources", "limits");
        let is_memory_limited =
            limits.is_some_and(|row| row.value.contains("memory") && !row.value.contains("\"none\""));
        if let Some(size) = size.filter(|size| max_quota_for_volume(*size) < DEFAULT_QUOTA.bytes()) {
            let quota = Quantity::from_bytes(max_quota_for_volume(size));
            let needed = Quantity::from_bytes(min_volume_size_for_quota(DEFAULT_QUOTA.bytes()));
            let why = format!(
                "with a volume of {size}, this stack's quota is {quota}; raise `storage.size` to {needed} to keep at \
                 least {DEFAULT_QUOTA}"
            );
            self.report_not_carried_over(&from, &why);
        } else if is_memory_limited {
            // A stack would derive its quota from the volume size, so the database could outgrow the memory limit.
            let value = quoted(&DEFAULT_QUOTA.to_string());
            let note = "assumed; raise it if the database is larger".to_owned();
            self.draft.add("etcd", [Row { key: "quota".to_owned(), value, from, note }]);
        } else {
            self.report_not_carried_over(
                &from,
                "a stack derives the quota from `storage.size`; see `etcd.quota`",
            );
        }
    }

    fn report_unconsumed_values(&mut self, chart: &Chart, has_parent: bool) {
        for name in self.given.take_dotted_keys() {
            self.report_not_carried_over(&name, "the chart ignores a key with dots; write it as nested keys");
        }
        for path in chart.retired {
            if self.given.take(path).is_some() {
                self.report_not_carried_over(
                    path,
                    "only used by older chart versions; a stack does not need it",
                );
            }
        }
        let mut rest = self.given.remaining_non_defaults(&self.defaults);
        let switched_off = std::mem::take(&mut self.switched_off);
        let unsupported =
            chart.unsupported.iter().flat_map(|(tables, why)| tables.iter().map(move |table| (*table, *why)));
        for (table, why) in
            switched_off.iter().map(|(table, why)| (table.as_str(), why.as_str())).chain(unsupported)
        {
            let below: Vec<String> = rest
                .extract_if(.., |(path, _)| is_within(path, table))
                // The defaults that we do not list are empty or false.
                .filter(|(path, value)| *value != false || self.defaults.get(path).is_some())
                .map(|(path, _)| path)
                .collect();
            match below.as_slice() {
                [] => {}
                _ if why.is_empty() => {}
                [only] => self.report_not_carried_over(only, why),
                _ => self.report_not_carried_over(table, why),
            }
        }
        let parent = if has_parent { "; the parent chart may use it" } else { "" };
        let why = format!("the chart has no such value{parent}");
        rest.iter().for_each(|(path, _)| self.report_not_carried_over(path, &why));
    }
}
