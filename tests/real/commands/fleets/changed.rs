//! Tests plans that change while `apply` waits for the lock.

use serde_json::json;

use super::{Fleet, stopping::Running};

/// Runs a command that has to wait for the lock of `orders`, and does something meanwhile.
#[track_caller]
fn while_waiting(fleet: &Fleet, line: &str, meanwhile: impl FnOnce(), code: i32) -> String {
    let hold = |holder: &str| {
        let spec = json!({ "spec": {
            "holderIdentity": holder, "renewTime": "2999-01-01T00:00:00.000000Z", "leaseDurationSeconds": 3600,
        } });
        fleet
            .place
            .kubectl(&["patch", "lease", "orders-lock", "--type=merge", "-p", &spec.to_string()])
            .expect(0);
    };
    hold("ci@elsewhere/7.1.boot");
    let mut apply = Running::start(fleet, &format!("{line} --lock-timeout 2m"));
    apply.says("Waiting: ");
    meanwhile();
    hold("");
    apply.ends_with(code)
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_that_changes_during_the_lock_wait_is_applied_only_if_the_flags_approve_it() {
    let fleet = Fleet::new("changed");
    let file = "stacks/eu/orders.toml";
    let label = |round: u8| fleet.stack("eu", "orders", &format!("labels = {{ round = \"{round}\" }}\n"));
    let round = || fleet.place.get("statefulset", "orders")["metadata"]["labels"]["round"].clone();
    let delete = || drop(fleet.place.kubectl(&["delete", "service", "orders"]).expect(0));
    label(0);
    fleet.tool("apply stacks -R --auto-approve").expect(0);

    label(1);
    let digest = fleet.tool(&format!("plan {file} --json")).expect(0).json()["digest"].clone();
    let expect = format!("apply {file} --auto-approve --expect {}", digest.as_str().expect("a digest"));
    while_waiting(&fleet, &expect, delete, 4);
    assert_eq!(round(), "0");
    fleet.tool("apply stacks -R --auto-approve").expect(0);

    label(2);
    let said = while_waiting(&fleet, "apply stacks -R --auto-approve", delete, 0);
    fleet.place.kubectl(&["get", "service", "orders"]).expect(0);
    let new = fleet.tool(&format!("history {file} --json")).expect(0).json()["runs"][0]["digest"].clone();
    assert!(said.contains(&new.as_str().expect("a digest")[..4]), "{new} {said}");
    assert_eq!(round(), "2");

    // The only member has to restart if its pod is not from the template.
    let outdate = || {
        fleet
            .place
            .kubectl(&["label", "pod", "orders-0", "--overwrite", "controller-revision-hash=old"])
            .expect(0);
    };
    label(3);
    let said = while_waiting(&fleet, &format!("apply {file} --auto-approve"), outdate, 3);
    assert!(said.contains("--allow-downtime"), "{said}");
    assert_eq!(round(), "2");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn stack_file_edited_during_a_rollout_is_not_applied() {
    let fleet = Fleet::new("edited");
    fleet.stack("eu", "orders", "wave = 1\n");
    fleet.tool("apply stacks -R --auto-approve").expect(0);
    fleet.stack("eu", "orders", "wave = 1\nlabels = { round = \"1\" }\n");
    fleet.stack("us", "search", "");
    let edit = || fleet.stack("us", "search", "labels = { untried = \"yes\" }\n");
    while_waiting(&fleet, "apply stacks -R --auto-approve", edit, 4);
    fleet.place.kubectl(&["get", "statefulset", "search"]).expect(1);
}
