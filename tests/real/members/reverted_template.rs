//! Checks that reverting a pod template change restarts only the members that already run with that change.

use serde_json::json;

use crate::harness::{
    changing::{bootstrapped, members, only_these_changed},
    kubernetes::{Place, wait_until},
};

const ETCD: &str = "spec.template.spec.containers[name=\"etcd\"]";

/// Somebody changes a field of the stack, and adds a variable and an
/// annotation. Returns the flags that take all of it back.
fn edits(place: &Place) -> Vec<String> {
    let etcd = json!({
        "name": "etcd",
        "resources": { "requests": { "cpu": "120m" } },
        "env": [{ "name": "GODEBUG", "value": "madvdontneed=1" }],
    });
    let template =
        json!({ "metadata": { "annotations": { "note": "x" } }, "spec": { "containers": [etcd] } });
    let patch = json!({ "spec": { "template": template } }).to_string();
    let edit = ["patch", "statefulset", &place.name, "--field-manager=kubectl-edit", "-p", &patch];
    place.kubectl(&edit).expect(0);
    let fields = [
        format!("{ETCD}.resources.requests.cpu"),
        format!("{ETCD}.env[name=\"GODEBUG\"]"),
        "spec.template.metadata.annotations.note".to_owned(),
    ];
    let take =
        |field: String| ["--take".to_owned(), format!("StatefulSet/{}:{field}@kubectl-edit", place.name)];
    fields.into_iter().flat_map(take).collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_reverting_a_template_edit_restarts_only_updated_pods() {
    let place = bootstrapped("back", 3);
    manual_edit_is_taken_back(&place);
    edit_that_locks_clients_out_is_reverted(&place);
}

fn manual_edit_is_taken_back(place: &Place) {
    let flags = edits(place);
    place.delete_pods(&["back-1"]);
    wait_until("its successor is Ready", 120, || place.is_ready("back-1"));
    let edited = place.pods();
    place.apply(&Vec::from_iter(flags.iter().map(String::as_str)));
    place.is_settled(3);
    only_these_changed(&edited, &place.pods(), &["back-1"]);
}

/// With a revocation list that does not exist, a member is Ready but refuses every client.
fn edit_that_locks_clients_out_is_reverted(place: &Place) {
    let before = place.pods();
    place.write(&format!("{}[etcd.extra_args]\nclient-crl-file = \"/missing\"\n", members(3)));
    place.tool("apply", &["--auto-approve", "--step-timeout", "15s"]).expect(5);
    wait_until("three pods are Ready", 120, || (0..3).all(|ordinal| place.is_ready(&place.member(ordinal))));
    place.write(&members(3));
    place.apply(&[]);
    place.is_settled(3);
    let after = place.pods();
    assert_eq!(after.iter().filter(|pod| !before.contains(pod)).count(), 1, "{before:?} {after:?}");
}
