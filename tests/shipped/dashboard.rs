//! Checks that every panel in `deploy/grafana-dashboard.json` shows only the selected stacks.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::read;

/// The start of each selector: for members, and for guards.
const CHOSEN: [&str; 2] =
    [r#"{namespace=~"$namespace",pod=~"$stack-[0-9]+""#, r#"{namespace=~"$namespace",stack=~"$stack""#];

/// How many metrics a query names.
fn metrics(query: &str) -> usize {
    let words = query.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let prefixes = ["etcd_", "etcdctl_stack_", "grpc_server_", "process_"];
    words.filter(|word| *word == "up" || prefixes.iter().any(|prefix| word.starts_with(prefix))).count()
}

#[test]
fn every_dashboard_query_is_limited_to_the_selected_stacks() {
    let dashboard: Value = serde_json::from_str(&read("deploy/grafana-dashboard.json")).expect("JSON");
    let list = |value: &Value| value.as_array().expect("a list").clone();
    let variables = list(&dashboard["templating"]["list"]);
    let names: Vec<&Value> = variables.iter().map(|variable| &variable["name"]).collect();
    assert_eq!(names, ["datasource", "namespace", "stack"]);

    let panels = list(&dashboard["panels"]);
    let ids: BTreeSet<u64> = panels.iter().map(|panel| panel["id"].as_u64().expect("an ID")).collect();
    assert_eq!(ids.len(), panels.len(), "two panels have the same ID");
    for panel in &panels {
        assert_eq!(panel["datasource"], json!({ "type": "prometheus", "uid": "${datasource}" }));
        for target in list(&panel["targets"]) {
            let query = target["expr"].as_str().expect("a query");
            let chosen: usize = CHOSEN.iter().map(|start| query.matches(start).count()).sum();
            let selectors = query.matches('{').count();
            let all_chosen = chosen > 0 && [metrics(query), selectors] == [chosen; 2];
            assert!(all_chosen, "a metric is not limited to the chosen stacks: {query}");
        }
    }
}
