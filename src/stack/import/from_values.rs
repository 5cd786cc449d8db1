//! The file that `init --from FILE --chart NAME` writes: a new cluster with the options of a Helm
//! chart.
//!
//! Each chart has a table of its values in a file of its own. What a table does not name is
//! listed at the end of the stack file.

mod bitnami_etcd;
mod etcd_cluster;
mod image;
mod incubator_etcd;
mod kubernetes_etcd_cluster;
mod pods;
mod tls;
mod transfer;
mod typed;
mod values;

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
    /// The chart's defaults, in YAML. A value with a key is carried over even if it is not set;
    /// for one without a place, this is what need not be listed.
    defaults: &'static str,
}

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

/// Returns the stack file for the values of a chart. Otherwise, says what is wrong and what to do.
pub fn from_values(chart: &Chart, yaml: &str, names: StackNames) -> Result<String, (String, &'static str)> {
    let given = Values::parse(yaml)
        .map_err(|reason| (reason, "it must be the values of the chart, as for `helm install --values`"))?;
    let defaults = Values::parse(chart.defaults).expect("tested for each chart");
    let mut transfer = Transfer::new(chart.name, given, defaults);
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
    let text = transfer.finish(chart.no_place);
    text.map_err(|reason| (reason, "choose other names with --name and --namespace"))
}
