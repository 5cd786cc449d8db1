//! Checks that a blocked stack does not stop the other stacks of the same `apply`.

use std::{fs, process::Command};

use serde_json::{Value, json};

use crate::harness::kubernetes::{Place, run, says};

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn applying_a_directory_skips_the_blocked_stack_and_applies_the_rest() {
    let place = Place::new("one", "");
    let dir = place.file.with_file_name("stacks");
    fs::create_dir(&dir).expect("a writable folder");
    let stack = |name: &str, rest: &str| {
        let text = format!(
            "[stack]\nname = \"{name}\"\nnamespace = \"{}\"\n[cluster]\nmembers = 1\n{rest}",
            place.namespace
        );
        fs::write(dir.join(format!("{name}.toml")), text).expect("a writable folder");
    };
    stack("one", "");
    stack("two", "[storage]\nclass = \"nowhere\"\n");
    // Their namespace is new: one makes it, and the other is planned again.
    stack("three", "");
    fs::remove_file(&place.file).expect("it is there");
    // Without a name it is the folder that is here.
    let mut apply = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    apply.args(["apply", "--auto-approve", "--json"]).env("NO_COLOR", "1").env_remove("CI");
    apply.current_dir(dir.parent().expect("a folder"));
    let ended = run(&mut apply).expect(3);
    says(&ended, &["`nowhere`"]);
    let events: Vec<Value> =
        ended.stdout.lines().map(|line| serde_json::from_str(line).expect("an object a line")).collect();
    let ends = events.iter().filter(|event| event["type"] == "apply_summary");
    let ends: Vec<_> = ends.map(|event| (event["@stack"].as_str(), event["outcome"].as_str())).collect();
    assert_eq!(ends, [(Some("one"), Some("completed")), (Some("three"), Some("completed"))]);
    assert!(events.iter().all(|event| event["@stack"] != "two"), "{events:?}");
    for name in ["one", "three"] {
        assert_eq!(place.get("statefulset", name)["spec"]["replicas"], 1);
    }
    assert_eq!(place.kubectl(&["get", "statefulset", "two"]).code, 1);

    // A run that stopped while its last step took effect leaves an empty plan, and is finished too.
    fs::remove_file(dir.join("two.toml")).expect("it is there");
    let journal = place.get("configmap", "one-journal");
    let mut journal: Value =
        serde_json::from_str(journal["data"]["journal"].as_str().expect("text")).expect("JSON");
    journal["run"]["finished_at"] = Value::Null;
    let patch = json!({ "data": { "journal": journal.to_string() } }).to_string();
    place.kubectl(&["patch", "configmap", "one-journal", "-p", &patch]).expect(0);
    let mut plan = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    plan.args(["plan", "--detailed-exitcode"]).arg(&dir);
    run(&mut plan).expect(2);
    run(&mut apply).expect(0);
    run(&mut plan).expect(0);
}
