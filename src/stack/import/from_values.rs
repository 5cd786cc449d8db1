//! Converts a Helm chart's values into a stack file for a new cluster, for `init --from FILE --chart NAME`.
//!
//! `source` first locates etcd's values in the given files. They are then converted according to the chart's
//! [`Chart`] definition, which lives in a module named after the chart. Values that cannot be converted are
//! listed at the end of the stack file.
//!
//! In these modules, a *table* of values is a YAML mapping.

mod bitnami_etcd;
mod chart_version;
mod etcd_cluster;
mod image;
mod incubator_etcd;
mod known;
mod kubernetes_etcd_cluster;
mod lists;
mod not_values;
mod path;
mod place;
mod pods;
mod refusal;
mod releases;
mod resources;
mod source;
mod switched_off;
mod tls;
mod transfer;
mod typed;
mod values;
pub(in crate::stack) mod yaml;

pub(crate) use not_values::wrong_file_type_error as not_values;
use transfer::Transfer;
use typed::Convert;
use values::Values;

use crate::{
    stack::Generated,
    value::{
        command::Command,
        message::{Message, message},
    },
};

/// The charts whose values can be imported.
pub const CHARTS: [&Chart; 4] =
    [&incubator_etcd::CHART, &kubernetes_etcd_cluster::CHART, &etcd_cluster::CHART, &bitnami_etcd::CHART];

/// Describes how a Helm chart's values map to a stack file.
pub struct Chart {
    /// The name that `--chart` accepts.
    pub name: &'static str,
    /// Values that map directly to a key, as (values path, stack file key, conversion). If several values set
    /// the same key, the first wins.
    keys: &'static [(&'static str, &'static str, Convert)],
    /// Converters for the values that have no direct mapping. They run in order, after `keys`.
    converters: &'static [fn(&mut Transfer)],
    unsupported: &'static [UnsupportedValues],
    /// Values that were renamed between chart versions, as (old path, new path).
    renamed: &'static [(&'static str, &'static str)],
    /// Values that only older chart versions have, and that a stack does not need.
    retired: &'static [&'static str],
    /// Values that only an etcd chart is likely to have. They let us recognise an etcd subchart under an alias.
    etcd_specific: &'static [&'static str],
    /// The chart's defaults, in YAML. A default is carried over if the user did not set the value. An unsupported value
    /// is only reported if it differs from its default.
    ///
    /// List every value that a converter reads, even if its default is empty. Otherwise the value counts as unknown.
    pub defaults: &'static str,
    /// The phrase for `defaults` in generated comments. It names the chart version if the defaults vary by version.
    default_label: &'static str,
    /// The chart version that `defaults` come from, as `MAJOR.MINOR`. `None` if the chart has no versions.
    defaults_version: Option<&'static str>,
}

impl Chart {
    fn default_values(&self) -> Values {
        Values::new(yaml::parse_merged_table(self.defaults).expect("tested for each chart"))
    }
}

/// The error returned when values cannot be converted into a stack file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnusableValues {
    /// The name of the faulty file, if the problem is limited to one file.
    pub file: Option<String>,
    /// A description of the problem.
    pub reason: Message,
    /// Advice on how to fix the problem.
    pub help: Message,
}

impl UnusableValues {
    fn new(reason: impl Into<Message>, help: impl Into<Message>) -> Self {
        Self { file: None, reason: reason.into(), help: help.into() }
    }

    /// Returns the error for a file that cannot be parsed as values.
    fn unparsable(reason: impl Into<Message>) -> Self {
        let help = message!("pass a values file for the chart, as you would to `helm install --values`");
        Self::new(reason, help)
    }
}

/// Paths of values that a stack file cannot express, and the reason to show the user.
///
/// A path covers everything below it, and the first matching entry wins. Values with an empty reason are
/// dropped silently. That is only for values that Helm itself adds.
type UnsupportedValues = (&'static [&'static str], &'static str);

/// The name and namespace for a new stack.
#[derive(Clone, Debug)]
pub struct StackNames {
    /// The name given with `--name`.
    pub name: Option<String>,
    /// The namespace given with `--namespace`.
    pub namespace: Option<String>,
    /// The name to use if neither the user nor the values provide one.
    pub default_name: String,
}

/// A YAML file that contains Helm values, or Kubernetes resources that embed them.
#[derive(Clone, Debug)]
pub struct ValuesFile {
    /// The file's name, for use in messages.
    pub name: String,
    /// The file's contents.
    pub text: String,
}

/// The location of etcd's values as given by the user. Fields that are `None` are detected automatically.
#[derive(Clone, Debug, Default)]
pub struct ValuesChoice {
    /// The name of the resource that holds the values, from `--values-of`.
    pub resource: Option<String>,
    /// The path to etcd's values in `helm --set` syntax, from `--values-path`. `.` is the top level.
    pub path: Option<String>,
}

/// A stack file generated from Helm values.
#[derive(Clone, Debug)]
pub struct FromValues {
    /// The contents of the stack file.
    pub text: String,
    /// See [`Generated::has_omissions`].
    pub has_omissions: bool,
    /// Notes for the user, such as where the values were found (unless that is obvious) and what was not
    /// read. They also appear in the stack file's opening comment.
    pub notes: Vec<Message>,
}

/// Converts the values in several files into a stack file. Later files override earlier ones, as with
/// `helm -f a -f b`.
pub fn from_values(
    chart: &Chart,
    files: &[ValuesFile],
    choice: &ValuesChoice,
    names: StackNames,
) -> Result<FromValues, UnusableValues> {
    if let Some(error) = files.iter().find_map(not_values::wrong_file_type_error) {
        return Err(error);
    }
    let source::EtcdValues { values, place, is_obvious, has_parent, chart_version, mut notes } =
        source::find_etcd_values(chart, files, choice)?;
    let mut transfer = Transfer::new(chart, values, chart_version);
    let StackNames { name, namespace, default_name } = names;
    for (key, value, flag) in [("stack.name", name, "--name"), ("stack.namespace", namespace, "--namespace")]
    {
        if let Some(value) = value {
            transfer.set(key, value, flag, "");
        }
    }
    fill(&mut transfer, chart, default_name);
    notes.extend(transfer.notes.iter().map(Message::from));
    notes.insert(0, place.into());
    transfer.draft.head.splice(1..1, notes.iter().map(Message::text));
    let generated = transfer.finish(chart, has_parent);
    let help = "choose other names with --name and --namespace";
    let Generated { text, has_omissions } = generated.map_err(|reason| UnusableValues::new(reason, help))?;
    if is_obvious {
        // The first note says where the values were found.
        notes.remove(0);
    }
    Ok(FromValues { text, has_omissions, notes })
}

/// Converts every value that the chart's definition maps to a setting.
fn fill(transfer: &mut Transfer, chart: &Chart, default_name: String) {
    for (path, key, convert) in chart.keys {
        transfer.carry_over(path, key, *convert);
    }
    transfer.set_if_missing("stack.name", default_name, "");
    transfer.set_if_missing("stack.namespace", format!("etcd-{}", transfer.name()), "");
    transfer.set_if_missing("cluster.members", 3, "");
    chart.converters.iter().for_each(|carry| carry(transfer));
}

/// Returns the command that prints a release's values.
fn get_values_command() -> Command {
    Command::helm(["get", "values", "RELEASE"])
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::{Value, json};

    use super::*;

    fn convert(text: &str) -> Result<FromValues, UnusableValues> {
        let file = ValuesFile { name: "a\u{202e}.yaml".to_owned(), text: text.to_owned() };
        let names = StackNames { name: None, namespace: None, default_name: "a".to_owned() };
        from_values(&bitnami_etcd::CHART, &[file], &ValuesChoice::default(), names)
    }

    #[test]
    fn keys_are_escaped_in_an_error_and_our_mentions_stay() {
        let UnusableValues { reason, help, .. } = convert(r#""x\e[2J\n::error::": 1"#).unwrap_err();
        assert!(reason.text().contains(r"`x\u{1b}[2J\n::error::`"), "{reason:?}");
        assert!(help.text().contains("`helm show values`"), "{help:?}");
    }

    fn convert_with(chart: &Chart, values: &Values) -> Result<String, UnusableValues> {
        let mut transfer = Transfer::new(chart, values.clone(), None);
        transfer.set("stack.name", "a", "--name", "");
        transfer.set("stack.namespace", "a", "--namespace", "");
        fill(&mut transfer, chart, "a".to_owned());
        Ok(transfer.finish(chart, false).map_err(|reason| UnusableValues::new(reason, ""))?.text)
    }

    /// Returns values that differ from this one.
    fn others(value: Option<&Value>) -> Vec<Value> {
        match value {
            Some(Value::Bool(is_on)) => vec![json!(!is_on)],
            Some(Value::Number(number)) => vec![json!(number.as_u64().unwrap_or(0) + 2)],
            Some(Value::Array(_)) => vec![json!(["other"])],
            _ => vec![json!("other"), json!("{{ .Release.Name }}"), json!("${NAME}")],
        }
    }

    /// Whether a line that is in only one of two stack files shows the change: it names the value at `path` or a table
    /// that contains it, or it is the value as a comment. A table's `enabled` shows in any value of that table.
    fn shows_change(path: &str, value: &Value, before: &str, after: &str) -> bool {
        let [before, after] = [before, after].map(|text| text.lines().collect::<BTreeSet<_>>());
        let table = path.strip_suffix(".enabled").unwrap_or(path);
        before.symmetric_difference(&after).any(|line| {
            let mut words = line.split([' ', ':', ',', ';', '`']);
            line.strip_prefix("# ").is_some_and(|comment| value == comment)
                || words.any(|word| values::is_within(path, word) || values::is_within(word, table))
        })
    }

    /// Changes each value that a chart's definition knows, once beside the defaults and once with every switch on.
    #[test]
    fn every_value_that_differs_from_its_default_is_carried_over_or_listed() {
        let mut dropped = Vec::new();
        for chart in CHARTS {
            let defaults = chart.default_values();
            let mut all_on = Values::new(json!({}));
            for path in defaults.paths().iter().filter(|path| defaults.get(path) == Some(&json!(false))) {
                all_on.put(path, json!(true));
            }
            let listed =
                chart.unsupported.iter().filter(|(_, why)| !why.is_empty()).flat_map(|(paths, _)| *paths);
            let mut paths = defaults.paths();
            paths.extend(listed.chain(chart.keys.iter().map(|(path, ..)| path)).map(ToString::to_string));
            paths.push("disasterRecovery.pvc.existingClaim".to_owned());
            paths.retain(|path| !defaults.get(path).is_some_and(Value::is_object));
            for base in [Values::new(json!({})), all_on] {
                let before = convert_with(chart, &base).unwrap();
                for path in paths.iter().filter(|path| base.get(path).is_none()) {
                    for other in others(defaults.get(path)) {
                        let mut values = base.clone();
                        values.put(path, other.clone());
                        match convert_with(chart, &values) {
                            Ok(after) if shows_change(path, &other, &before, &after) => {}
                            Ok(_) => dropped.push(format!("{}: {path} = {other} is dropped", chart.name)),
                            Err(error) => {
                                dropped.push(format!("{}: {path} = {other}: {:?}", chart.name, error.reason))
                            }
                        }
                    }
                }
            }
        }
        assert!(dropped.is_empty(), "{}", dropped.join("\n"));
    }

    #[test]
    fn value_in_a_table_that_is_switched_off_is_said_to_have_no_effect() {
        let text =
            convert("replicaCount: 3\ndisasterRecovery: {cronjob: {podLabels: {team: shop}}}").unwrap().text;
        assert!(text.contains("team: has no effect, because `disasterRecovery.enabled` is false"), "{text}");
    }

    #[test]
    fn unsafe_characters_in_a_value_are_written_as_toml_escapes() {
        let text = convert(r#"podAnnotations: {a: "x\u202e\x9b2J"}"#).unwrap().text;
        assert!(text.contains(r#""x\u202e\u009b2J""#), "{text}");
    }

    #[test]
    fn file_name_is_escaped_in_the_notes_and_in_the_comments() {
        let FromValues { text, notes, .. } = convert("etcd:\n  replicaCount: 3\n").unwrap();
        assert!(notes[0].text().contains(r"a\u{202e}.yaml"), "{notes:?}");
        assert!(text.contains(r"a\u{202e}.yaml") && !text.contains('\u{202e}'), "{text}");
    }
}
