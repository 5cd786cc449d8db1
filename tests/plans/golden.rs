//! Compares whole plans and statuses with the golden files in `tests/fixtures/golden`: the terminal text, and
//! the JSON with its digest. Run `UPDATE=1 cargo test --test plans golden` to regenerate them, then review the
//! diff. A changed digest invalidates the approvals that users already have.

use std::{fs, path::Path};

use etcdctl_stack::{
    engine::{observe::Planned, stack_file::StackFile},
    output::render::{self, About, Hint, Style},
    plan::{self, Against, Allowances, Caller, Intent, PlanInputs, guard::Task},
    report::{self, status},
    value::command::Target,
    world::recording::Recording,
};
use serde_json::{Value, json};

use crate::{
    expected,
    guard::Guard,
    harness::{
        rendering,
        worlds::{NOW, World},
    },
};

mod scenarios;

const FILE: &str = "orders.toml";
const WIDTH: usize = 100;

/// What a plan is made from.
enum Scenario {
    /// A live cluster.
    Live(World),
    /// The stack file and the recording in this directory of `tests/releases`.
    Offline(&'static str),
    /// A live cluster that its guard repairs.
    Repair(Guard),
}

/// Plans as the engine does. Every golden plan is made here.
fn planned(scenario: Scenario) -> Planned {
    match scenario {
        Scenario::Live(world) => {
            let observed = world.observed();
            let plan = plan::plan(PlanInputs::new(&world.desired, &observed, &world.intent, NOW));
            Planned { plan, desired: world.desired, observed }
        }
        Scenario::Offline(state) => {
            let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/releases").join(state);
            let read = |name: &str| fs::read_to_string(directory.join(name)).expect("a fixture");
            let file = StackFile::of(FILE, &read("stack.toml")).expect("a valid stack file");
            let recording = Recording::read(&read("recording.json")).expect("a recording");
            let against = Against { file: "orders.json".into(), applied_at: recording.applied_at() };
            file.plan_offline(recording.observed(), &Intent::default(), Caller::default(), NOW, against)
        }
        Scenario::Repair(mut guard) => {
            // Most repairs are only due once the guard has seen the fault for a while.
            guard.decides(0);
            let Some(Task::Repair(_, plan)) = guard.decides(3600).task else { panic!("nothing is repaired") };
            Planned { plan: *plan, observed: guard.world.observed(), desired: guard.world.desired }
        }
    }
}

fn compare_plan(name: &str, scenario: Scenario) {
    let Planned { plan, observed, .. } = planned(scenario);
    let unfinished = report::unfinished(&plan, &observed.live, NOW);
    let about = About { file: FILE, permissions: &Allowances::default(), unfinished: unfinished.as_ref() };
    let hint = Hint::File { whole_digest: true, target: &Target::file(FILE), flags: &[] };
    let mut json = render::json(&plan, about);
    // The manifests would make up most of each file, and the digest covers them.
    for change in json["resource_changes"].as_array_mut().expect("a list") {
        remove(&mut change["change"], &["before", "after"]);
    }
    for step in json["steps"].as_array_mut().expect("a list") {
        let actions = step["actions"].as_array_mut().expect("a list");
        for object in actions.iter_mut().filter_map(|action| action.get_mut("object")) {
            remove(object, &["body"]);
        }
    }
    compare(&format!("plans/{name}"), &rendering::text(&plan, about, Some(hint), WIDTH), json);
}

fn compare_status(name: &str, scenario: Scenario) {
    let Planned { plan, desired, observed } = planned(scenario);
    let status = status::of(&plan, &desired, &observed, NOW);
    let text = render::status(
        &status,
        &Target::file(FILE),
        render::Metrics::Hidden,
        Style { color: false, width: WIDTH },
    );
    compare(&format!("statuses/{name}"), &text, json!(status));
}

fn compare(name: &str, text: &str, mut json: Value) {
    remove(&mut json, &["tool_version"]);
    expected::compare(format!("tests/fixtures/golden/{name}.txt"), text);
    expected::compare(format!("tests/fixtures/golden/{name}.json"), &one_item_per_line(&json));
}

fn remove(value: &mut Value, keys: &[&str]) {
    if let Value::Object(fields) = value {
        fields.retain(|key, _| !keys.contains(&key.as_str()));
    }
}

/// Formats a JSON object with one line for each field, or for each item if the field is a list.
fn one_item_per_line(json: &Value) -> String {
    let field = |(key, value): (&String, &Value)| match value {
        Value::Array(items) if !items.is_empty() => {
            let lines: Vec<String> = items.iter().map(|item| format!("    {item}")).collect();
            format!("  \"{key}\": [\n{}\n  ]", lines.join(",\n"))
        }
        _ => format!("  \"{key}\": {value}"),
    };
    let fields: Vec<String> = json.as_object().expect("an object").iter().map(field).collect();
    format!("{{\n{}\n}}\n", fields.join(",\n"))
}
