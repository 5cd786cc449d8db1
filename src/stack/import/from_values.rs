//! The file that `init --from FILE --chart NAME` writes: a new cluster with the options of a Helm
//! chart.
//!
//! First the values of etcd are found among all that the files hold: `source` does that. Then they
//! are carried over. Each chart has a table of its values in a file of its own. What a table does
//! not name is listed at the end of the stack file.

mod bitnami_etcd;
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

use std::borrow::Cow;

pub(crate) use not_values::refusal as not_values;
use transfer::Transfer;
use typed::Convert;
use values::Values;

/// The charts whose values are known.
pub const CHARTS: [&Chart; 4] =
    [&incubator_etcd::CHART, &kubernetes_etcd_cluster::CHART, &etcd_cluster::CHART, &bitnami_etcd::CHART];

/// What the values of a chart become.
pub struct Chart {
    /// What people call it.
    pub name: &'static str,
    /// Values with a key of their own: their path, the key, and how they are converted. If several
    /// have the same key, the first one counts.
    keys: &'static [(&'static str, &'static str, Convert)],
    /// Values that need more than that.
    others: &'static [fn(&mut Transfer)],
    no_place: &'static [NoPlace],
    /// Values of older releases, each with the path that it has in the newest one.
    renamed: &'static [(&'static str, &'static str)],
    /// Values that only older releases have, and that a stack does not need.
    retired: &'static [&'static str],
    /// Values that hardly a chart for anything but etcd has. They give away an alias.
    marks: &'static [&'static str],
    /// The chart's defaults, in YAML. A value with a key is carried over even if it is not set;
    /// for one without a place, this is what need not be listed. Whatever `others` read has to be
    /// here, even if it is empty: that makes it a known value.
    defaults: &'static str,
    /// How comments in the stack file refer to those defaults. It names the chart's version if versions differ.
    default_label: &'static str,
}

impl Chart {
    /// Returns the defaults of the chart's newest release as YAML, as far as they are known.
    pub fn defaults(&self) -> &'static str {
        self.defaults
    }

    fn default_values(&self) -> Values {
        Values::new(yaml::table(self.defaults).expect("tested for each chart"))
    }
}

/// Why there is no stack file for some values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnusableValues {
    /// The name of the file that is wrong, if it is one of them alone.
    pub file: Option<String>,
    /// What is wrong.
    pub reason: String,
    /// What to do.
    pub help: Cow<'static, str>,
}

impl UnusableValues {
    fn new(reason: String, help: impl Into<Cow<'static, str>>) -> Self {
        Self { file: None, reason, help: help.into() }
    }
}

/// What to do about a file that cannot be read as values.
const NOT_VALUES: &str = "it must be the values of the chart, as for `helm install --values`";

/// Values without a place, and why. A path includes everything below it; the first one counts.
/// What this tool does by itself needs no reason, and is not listed.
type NoPlace = (&'static [&'static str], &'static str);

/// What a new stack is called.
#[derive(Clone, Debug)]
pub struct StackNames {
    /// The name that was asked for.
    pub name: Option<String>,
    /// The namespace that was asked for.
    pub namespace: Option<String>,
    /// Its name if neither the user nor the values have one.
    pub default_name: String,
}

/// YAML with values, or with resources that hold values.
#[derive(Clone, Debug)]
pub struct ValuesFile {
    /// What messages call it.
    pub name: String,
    /// What it contains.
    pub text: String,
}

/// Where the user says that the values of etcd are. What is not said is searched for.
#[derive(Clone, Debug, Default)]
pub struct ValuesChoice {
    /// The name of the resource that holds them.
    pub resource: Option<String>,
    /// Their path in its values, written as for `helm --set`; `.` is the top level.
    pub path: Option<String>,
}

/// A stack file that was made from values.
#[derive(Clone, Debug)]
pub struct FromValues {
    /// The stack file.
    pub text: String,
    /// What to tell the user: where the values were, unless that is obvious, and what was not read.
    /// The head of the stack file says the same.
    pub notes: Vec<String>,
}

/// Returns the stack file for the values of a chart. Otherwise, says what is wrong and what to do.
pub fn from_values(chart: &Chart, yaml: &str, names: StackNames) -> Result<String, (String, &'static str)> {
    let file = ValuesFile { name: "the given YAML".to_owned(), text: yaml.to_owned() };
    match from_values_files(chart, &[file], &ValuesChoice::default(), names) {
        Ok(made) => Ok(made.text),
        Err(UnusableValues { reason, help: Cow::Borrowed(help), .. }) => Err((reason, help)),
        Err(UnusableValues { reason, help, .. }) => Err((format!("{reason}; {help}"), NOT_VALUES)),
    }
}

/// The same for several files. Later ones override earlier ones, as with `helm -f a -f b`.
pub fn from_values_files(
    chart: &Chart,
    files: &[ValuesFile],
    choice: &ValuesChoice,
    names: StackNames,
) -> Result<FromValues, UnusableValues> {
    files.iter().find_map(not_values::refusal).map_or(Ok(()), Err)?;
    let source::EtcdValues { values, place, is_obvious, has_parent, mut notes } =
        source::find(chart, files, choice)?;
    let mut transfer = Transfer::new(chart, values);
    let StackNames { name, namespace, default_name } = names;
    for (key, value, flag) in [("stack.name", name, "--name"), ("stack.namespace", namespace, "--namespace")]
    {
        value.into_iter().for_each(|value| transfer.set(key, value, flag, ""));
    }
    for (path, key, convert) in chart.keys {
        transfer.carry(path, key, *convert);
    }
    transfer.set_missing("stack.name", default_name, "");
    transfer.set_missing("stack.namespace", format!("etcd-{}", transfer.name()), "");
    transfer.set_missing("cluster.members", 3, "");
    chart.others.iter().for_each(|carry| carry(&mut transfer));
    notes.append(&mut transfer.notes);
    notes.insert(0, place);
    transfer.draft.head.splice(1..1, notes.iter().cloned());
    let text = transfer.finish(chart, has_parent);
    let help = "choose other names with --name and --namespace";
    let text = text.map_err(|reason| UnusableValues::new(reason, help))?;
    Ok(FromValues { text, notes: notes.split_off(usize::from(is_obvious)) })
}
