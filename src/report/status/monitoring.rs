//! Checks whether any Prometheus loads the stack's alerts and scrapes the members.

use serde_json::{Value, json};

use crate::{
    desired::Names,
    value::object::{Kind, items, selector::selects_labels},
    world::{
        observed::{Live, Prometheus, Selection},
        rules::policies::may_select_namespace,
    },
};

/// On OpenShift, rules with this label value cannot read the platform's metrics. The backup and volume alerts need
/// those metrics.
const LEAF_PROMETHEUS: &str = "leaf-prometheus";

/// Returns a note for the PrometheusRule and the PodMonitor if no Prometheus selects them. Empty if the Prometheus
/// instances could not be listed.
pub fn notes(names: &Names, live: &Live) -> Vec<String> {
    let Some(all) = live.prometheuses.found() else { return Vec::new() };
    let note = |kind: Kind, result: &str, selection_of: fn(&Prometheus) -> &Selection| {
        let object = live.object(&names.monitoring(kind))?;
        let candidates = Vec::from_iter(
            all.iter()
                .filter(|prometheus| may_watch_namespace(prometheus, selection_of(prometheus), names, live)),
        );
        if candidates.iter().any(|prometheus| {
            selects_labels(&selection_of(prometheus).objects, &object.body["metadata"]["labels"])
        }) {
            return None;
        }
        let help = match candidates.iter().find_map(|prometheus| {
            Some((prometheus, matching_labels_as_toml(&selection_of(prometheus).objects)?))
        }) {
            Some((prometheus, labels)) => {
                format!(
                    "for {} {}/{}, set `labels = {{ {labels} }}` under `[monitoring]`",
                    prometheus.kind, prometheus.namespace, prometheus.name
                )
            }
            None if all.is_empty() => "this Kubernetes cluster has none".to_owned(),
            None => format!(
                "change the selectors of your Prometheus resource to match this object and namespace {}",
                names.namespace
            ),
        };
        Some(format!("no Prometheus selects `{}`, so {result}: {help}", object.key))
    };
    let rules = note(Kind::PrometheusRule, "none loads the alerts", |prometheus| &prometheus.rules);
    rules
        .into_iter()
        .chain(note(Kind::PodMonitor, "none scrapes the members", |prometheus| &prometheus.monitors))
        .collect()
}

/// Whether a Prometheus might watch the stack's namespace. This is not certain, because the namespace's labels are
/// not always read.
fn may_watch_namespace(
    prometheus: &Prometheus,
    Selection { namespaces, .. }: &Selection,
    names: &Names,
    live: &Live,
) -> bool {
    if namespaces.is_null() {
        return prometheus.namespace == names.namespace;
    }
    let labels = live.object(&names.namespace_key()).map(|namespace| &namespace.body["metadata"]["labels"]);
    may_select_namespace(namespaces, &names.namespace, labels)
}

/// Returns TOML for labels that satisfy a selector. Returns `None` if the labels cannot be derived from the selector,
/// or would include `LEAF_PROMETHEUS`.
fn matching_labels_as_toml(selector: &Value) -> Option<String> {
    let mut labels = selector["matchLabels"].as_object().cloned().unwrap_or_default();
    for expression in items(&selector["matchExpressions"]).filter(|expression| expression["operator"] == "In")
    {
        labels.entry(expression["key"].as_str()?).or_insert_with(|| expression["values"][0].clone());
    }
    if labels.values().any(|value| value == LEAF_PROMETHEUS) {
        return None;
    }
    let pairs = Vec::from_iter(labels.iter().map(|(name, value)| format!("{} = {value}", json!(name))));
    (!pairs.is_empty() && selects_labels(selector, &Value::Object(labels))).then(|| pairs.join(", "))
}
