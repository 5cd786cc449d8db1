//! The mapping for the `kubernetes-etcd-cluster` chart, based on the values files in its `environments/`
//! directory.

use serde_json::json;

use super::{
    Chart, image,
    pods::{no_limit, safeguards, shared_nodes},
    tls::PLAIN,
    transfer::Transfer,
    typed::{same, text},
};

pub const CHART: Chart = Chart {
    name: "kubernetes-etcd-cluster",
    keys: &[
        ("servicename", "stack.name", same),
        ("namespace", "stack.namespace", same),
        ("replicas", "cluster.members", same),
        ("storage.datasize", "storage.size", same),
        ("storage.disktype", "storage.class", same),
        ("cron.defragschedule", "maintenance.defragment", same),
        ("cron.commandtimeout", "maintenance.timeout", same),
    ],
    others: &[preamble, image, no_limit, nodes, options, fixed, safeguards],
    no_place: &[],
    renamed: &[("datasize", "storage.datasize")],
    retired: &[],
    marks: &["cron.defragschedule", "storage.datasize", "args.quota-backend-bytes"],
    // The chart has no defaults, because each of its values files is complete.
    default_label: "the chart's default",
    defaults: "{ preamble: '', image: '', affinity_key: '', affinity_selector: '', args: {} }",
};

fn preamble(values: &mut Transfer) {
    let preamble = values.take("preamble").map(|preamble| text(&preamble)).unwrap_or_default();
    values.draft.head.extend(preamble.lines().map(str::to_owned));
}

fn image(values: &mut Transfer) {
    let image = values.take("image").map(|image| text(&image)).unwrap_or_default();
    let (repository, tag) = image::split(&image);
    image::choose(values, repository, tag, ["image", "image"]);
}

/// Carries over the node selector. When both values are set, the chart also puts each member on its own node,
/// which a stack does by default.
fn nodes(values: &mut Transfer) {
    let names = ["affinity_key", "affinity_selector"];
    match names.map(|name| values.take(name)) {
        [Some(key), Some(value)] => {
            let selector = json!({ text(&key): value });
            return values.set("placement.node_selector", selector, &names.join(", "), "");
        }
        [Some(_), None] => values.leave(names[0], "has no effect without `affinity_selector`"),
        [None, Some(_)] => values.leave(names[1], "has no effect without `affinity_key`"),
        [None, None] => {}
    }
    shared_nodes(values);
}

fn options(values: &mut Transfer) {
    // The chart overrides `args.data-dir` with a later argument.
    if values.take("args.data-dir").is_some_and(|folder| folder != "/var/run/etcd/default.etcd") {
        values.leave("args.data-dir", "the chart does not use it either");
    }
    for (name, value) in &values.take_table("args") {
        values.set_option(name, value, &format!("args.{name}"));
    }
}

/// Handles the settings that the chart hard-codes.
fn fixed(values: &mut Transfer) {
    values.set("tls.client.accept_plain", true, "", PLAIN);
    values.leave("annotations for Datadog", "add them to `pod.annotations`; metrics are on port 2381");
}
