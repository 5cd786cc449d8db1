//! Checks that the JSON output and the schemas stay compatible with earlier releases.

use std::{collections::BTreeSet, fs, path::Path};

use etcdctl_stack::report;
use serde_json::{Value, json};

use crate::{entries, in_later_releases, items, json, json_output, lost, none, offline, releases, text};

/// Every field in a document, with its type unless it is null.
fn fields(value: &Value, place: &str, found: &mut BTreeSet<String>) {
    found.insert(place.to_owned());
    match value {
        Value::Null => {}
        Value::Bool(_) => drop(found.insert(format!("{place}: boolean"))),
        Value::Number(_) => drop(found.insert(format!("{place}: number"))),
        Value::String(_) => drop(found.insert(format!("{place}: string"))),
        Value::Array(all) => all.iter().for_each(|one| fields(one, &format!("{place}[]"), found)),
        Value::Object(all) => all.iter().for_each(|(key, one)| fields(one, &format!("{place}.{key}"), found)),
    }
}

/// Every field, type and value that a schema allows, and every field that it requires.
fn allowed(schema: &Value, root: &Value, place: &str, found: &mut BTreeSet<String>) {
    let list = |key: &str| match &schema[key] {
        Value::Null => Vec::new(),
        Value::Array(all) => all.iter().collect(),
        one => vec![one],
    };
    let target = schema["$ref"].as_str().and_then(|to| root.pointer(to.trim_start_matches('#')));
    for same in ["oneOf", "anyOf", "allOf"].into_iter().flat_map(list).chain(target) {
        allowed(same, root, place, found);
    }
    for key in ["type", "required"] {
        found.extend(list(key).iter().map(|one| format!("{place} {key} {one}")));
    }
    found.extend(["enum", "const"].into_iter().flat_map(list).map(|one| format!("{place} = {one}")));
    for (key, field) in schema["properties"].as_object().into_iter().flatten() {
        found.insert(format!("{place}.{key}"));
        allowed(field, root, &format!("{place}.{key}"), found);
    }
    for each in ["items", "additionalProperties"].into_iter().flat_map(list) {
        allowed(each, root, &format!("{place}[]"), found);
    }
}

fn gone(old: &Value, new: &Value, collect: impl Fn(&Value, &mut BTreeSet<String>)) -> Vec<String> {
    let [old, new] = [old, new].map(|value| {
        let mut found = BTreeSet::new();
        collect(value, &mut found);
        found
    });
    assert!(old.len() > 5, "{old:?}");
    old.difference(&new).cloned().collect()
}

#[test]
fn schemas_stay_compatible_with_those_of_earlier_releases() {
    for release in releases() {
        for of in ["stack", "plan", "events"] {
            let file = release.join(format!("schemas/{of}.json"));
            let today = json_output(&release, &["schema", "--of", of]);
            let mut gone = gone(&json(&file), &today, |schema, found| allowed(schema, schema, "", found));
            // A stack file may say less than it had to.
            gone.retain(|one| of != "stack" || !one.contains(" required "));
            none(&file, gone);
        }
    }
}

#[test]
fn helm_chart_keeps_the_values_and_defaults_of_earlier_releases() {
    let today = Path::new(env!("CARGO_MANIFEST_DIR")).join("deploy/chart");
    for chart in in_later_releases("chart") {
        let [old, new] = [&chart, &today].map(|chart| json(&chart.join("values.schema.json")));
        let gone = gone(&old, &new, |schema, found| allowed(schema, schema, "", found));
        none(&chart, gone.into_iter().filter(|one| !one.contains(" required ")));
        let [old, new]: [Value; 2] = [&chart, &today]
            .map(|chart| serde_saphyr::from_str(&text(&chart.join("values.yaml"))).expect("YAML"));
        none(&chart, lost(&old, &new));
    }
}

#[test]
fn commands_still_print_every_field_that_earlier_releases_printed() {
    for release in releases() {
        let healthy = release.join("healthy");
        let journal = crate::journal(&healthy);
        let today = [
            ("plan", offline(&healthy, "plan", &[])),
            ("status", offline(&healthy, "status", &[])),
            ("check", json_output(&release.join("stacks"), &["check", "invalid.txt", "--json"])),
            ("history", json!(report::history("orders", "etcd", &journal, None))),
        ];
        for (command, today) in today {
            let file = release.join(format!("output/{command}.json"));
            none(&file, gone(&json(&file), &today, |value, found| fields(value, "", found)));
        }
    }
}

#[test]
fn show_prints_the_same_json_values_for_plans_saved_by_earlier_releases() {
    for release in releases() {
        for plan in entries(&release.join("plans")) {
            let name = plan.file_name().expect("a name").to_string_lossy();
            let file = release.join(format!("output/show-{name}"));
            let today = json_output(&release.join("plans"), &["show", &name, "--json"]);
            let is_prose = |place: &String| {
                place.contains("/notes/")
                    || place.starts_with("/diagnostics/")
                        && (place.ends_with("/summary") || place.ends_with("/detail"))
            };
            none(&file, lost(&json(&file), &today).into_iter().filter(|place| !is_prose(place)));
        }
    }
}

#[test]
fn events_from_earlier_releases_match_the_current_schema() {
    let schema = json_output(Path::new("/"), &["schema", "--of", "events"]);
    let schema = jsonschema::validator_for(&schema).expect("a schema");
    for file in releases().iter().map(|release| release.join("output/events.jsonl")) {
        let lines = text(&file);
        assert!(lines.contains("step_complete"), "{file:?}");
        let is_valid = |line: &&str| schema.is_valid(&serde_json::from_str(line).expect("JSON"));
        none(&file, lines.lines().filter(|line| !is_valid(line)).map(str::to_owned));
    }
}

#[test]
fn stepwise_field_of_the_summary_counts_objects_that_only_scaling_changes() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let stepwise = |members: &str| {
        let state = tempfile::tempdir().expect("a folder");
        let stack = text(&root.join("stacks/quickstart.toml")).replace("members = 3", members);
        fs::write(state.path().join("stack.toml"), stack).expect("written");
        fs::copy(root.join("state/quickstart.json"), state.path().join("recording.json")).expect("copied");
        let plan = offline(state.path(), "plan", &[]);
        assert!(items(&plan["steps"]).count() > 0);
        plan["summary"]["stepwise"].clone()
    };
    // The StatefulSet and the bootstrap list.
    assert_eq!(stepwise("members = 5"), 2);
    // Now the stack file changes the StatefulSet as well.
    assert_eq!(stepwise("members = 5\n[etcd.extra_env]\nGODEBUG = \"x\""), 1);
    assert_eq!(stepwise("members = 3\n[etcd.extra_env]\nGODEBUG = \"x\""), 0);
}
