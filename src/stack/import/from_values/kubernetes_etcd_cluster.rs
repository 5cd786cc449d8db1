//! The mapping for the `kubernetes-etcd-cluster` chart, based on the values files in its `environments/`
//! directory.

use serde_json::json;

use super::{
    Chart, image,
    pods::{allow_shared_nodes, keep_memory_unlimited, report_added_probes_and_budget},
    tls::PLAINTEXT_NOTE,
    transfer::Transfer,
    typed::{text, unchanged},
};

pub const CHART: Chart = Chart {
    name: "kubernetes-etcd-cluster",
    keys: &[
        ("servicename", "stack.name", unchanged),
        ("namespace", "stack.namespace", unchanged),
        ("replicas", "cluster.members", unchanged),
        ("storage.datasize", "storage.size", unchanged),
        ("storage.disktype", "storage.class", unchanged),
        ("cron.defragschedule", "maintenance.defragment", unchanged),
        ("cron.commandtimeout", "maintenance.timeout", unchanged),
    ],
    converters: &[
        copy_preamble,
        convert_image,
        keep_memory_unlimited,
        convert_node_placement,
        convert_etcd_options,
        convert_hard_coded_settings,
        report_added_probes_and_budget,
    ],
    unsupported: &[],
    renamed: &[("datasize", "storage.datasize")],
    retired: &[],
    etcd_specific: &["cron.defragschedule", "storage.datasize", "args.quota-backend-bytes"],
    // The chart has no defaults, because each of its values files is complete.
    default_label: "the chart's default",
    defaults_version: None,
    defaults: "{ preamble: '', image: '', affinity_key: '', affinity_selector: '', args: {} }",
};

fn copy_preamble(values: &mut Transfer) {
    let preamble = values.take("preamble").map_or_default(|preamble| text(&preamble));
    values.draft.head.extend(preamble.lines().map(str::to_owned));
}

fn convert_image(values: &mut Transfer) {
    let image = values.take("image").map_or_default(|image| text(&image));
    let (repository, tag) = image::split_repository_and_tag(&image);
    image::choose(values, repository, tag, ["image", "image"]);
}

/// Converts `affinity_key` and `affinity_selector` to a node selector. If both are set, the chart also puts each member
/// on its own node. A stack does that by default.
fn convert_node_placement(values: &mut Transfer) {
    let names = ["affinity_key", "affinity_selector"];
    match names.map(|name| values.take(name)) {
        [Some(key), Some(value)] => {
            let selector = json!({ text(&key): value });
            return values.set("placement.node_selector", selector, &names.join(", "), "");
        }
        [Some(_), None] => {
            values.report_not_carried_over(names[0], "has no effect without `affinity_selector`")
        }
        [None, Some(_)] => values.report_not_carried_over(names[1], "has no effect without `affinity_key`"),
        [None, None] => {}
    }
    allow_shared_nodes(values);
}

fn convert_etcd_options(values: &mut Transfer) {
    // The chart overrides `args.data-dir` with a later argument.
    if values.take("args.data-dir").is_some_and(|directory| directory != "/var/run/etcd/default.etcd") {
        values.report_not_carried_over("args.data-dir", "the chart also ignores this value");
    }
    for (name, value) in &values.take_table("args", "etcd.extra_args") {
        values.set_option(name, value, &format!("args.{name}"));
    }
}

/// Handles the settings that the chart hard-codes.
fn convert_hard_coded_settings(values: &mut Transfer) {
    values.set("tls.client.accept_plain", true, "", PLAINTEXT_NOTE);
    values.report_not_carried_over(
        "annotations for Datadog",
        "add them to `pod.annotations`; metrics are on port 2381",
    );
}
