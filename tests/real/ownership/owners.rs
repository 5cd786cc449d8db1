//! Tests conflicts with other field managers. The plan reports each foreign field, `apply` takes only the
//! fields that the user names, tolerated fields keep their values, and a dangerous field blocks the plan.

use std::fs;

use serde_json::{Value, json};

use crate::harness::{
    amid::advised,
    audit::lines,
    changing::{bootstrapped, members},
    kubernetes::{Place, says},
};

/// Somebody sets fields of one object by an apply of their own, with force:
/// what Helm and Flux do.
fn applies(place: &Place, manager: &str, object: &Value) {
    let manager = format!("--field-manager={manager}");
    place.kubectl_with(object, &["apply", "--server-side", "--force-conflicts", &manager]);
}

/// Somebody edits one object.
fn edits(place: &Place, kind: &str, name: &str, patch: &Value) {
    let patch = patch.to_string();
    place.kubectl(&["patch", kind, name, "--field-manager=kubectl-edit", "-p", &patch]).expect(0);
}

fn head(place: &Place, api: &str, kind: &str, name: &str) -> Value {
    json!({ "apiVersion": api, "kind": kind, "metadata": { "name": name, "namespace": place.namespace } })
}

/// Real requests with force from this line of the audit log on; `None` where
/// it cannot be read.
fn forced(from: usize, namespace: &str) -> Option<usize> {
    let text = fs::read_to_string(crate::harness::own_cluster::audit_log()?).expect("the audit log");
    let ours = |line: &&str| {
        line.contains(&format!("/namespaces/{namespace}/"))
            && line.contains("force=true")
            && line.contains("fieldManager=etcdctl-stack")
            && !line.contains("dryRun=All")
            // A write that lost a race with a controller changed nothing, and is repeated.
            && !line.contains("\"code\":409")
    };
    Some(text.lines().skip(from).filter(ours).count())
}

fn from_here() -> usize {
    std::env::var("CLUSTER_AUDIT_LOG").map_or(0, |log| lines(&log))
}

/// The plan names the field and who set it; apply refuses and forces nothing;
/// with the flag that the plan advises, that field alone comes back.
#[track_caller]
fn is_named_and_taken(place: &Place, card: &[&str]) {
    let from = from_here();
    says(&place.tool("plan", &[]).expect(3), card);
    let refused = place.tool("apply", &["--auto-approve"]).expect(3);
    says(&refused, card);
    assert!(forced(from, &place.namespace).is_none_or(|count| count == 0), "forced unasked");
    let take = advised(&refused, "--take").expect("an advice");
    place.apply(&["--take", &take, "--allow-downtime"]);
    assert!(forced(from, &place.namespace).is_none_or(|count| count == 1), "forced once, as asked");
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn conflicting_foreign_fields_are_reported_and_taken_individually() {
    let place = bootstrapped("owners", 1);
    let before = place.pods();
    let budget = |place: &Place| place.get("pdb", "owners")["spec"]["minAvailable"].clone();

    edits(&place, "pdb", "owners", &json!({ "spec": { "minAvailable": 0 } }));
    let card = ["`spec.minAvailable`", "kubectl-edit"];
    is_named_and_taken(&place, &card);
    assert_eq!(budget(&place), 1);

    let mut chart = head(&place, "policy/v1", "PodDisruptionBudget", "owners");
    chart["spec"] = json!({ "minAvailable": 0 });
    applies(&place, "helm", &chart);
    is_named_and_taken(&place, &["`spec.minAvailable`", "helm"]);

    let mut kustomization = head(&place, "v1", "Service", "owners");
    kustomization["metadata"]["labels"] = json!({ "app.kubernetes.io/name": "database" });
    applies(&place, "kustomize-controller", &kustomization);
    is_named_and_taken(
        &place,
        &["`metadata.labels.app.kubernetes.io/name`", "kustomize-controller", "now database"],
    );

    let relabel = ["label", "service", "owners-peer", "app.kubernetes.io/name=other", "--overwrite"];
    place.kubectl(&relabel).expect(0);
    is_named_and_taken(&place, &["`Service/", "owners-peer`", "kubectl-label", "now other"]);

    // The list is one field, so the added flag is removed by an apply.
    let flag = json!([{ "op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--max-txn-ops=5" }]);
    place.kubectl(&["patch", "statefulset", "owners", "--type=json", "-p", &flag.to_string()]).expect(0);
    is_named_and_taken(&place, &["containers[name=\"etcd\"].args`", "kubectl-patch"]);

    assert_eq!(place.pods(), before, "nothing of this restarts a member");

    let version = place.status()["members"][0]["version"].clone();
    place.kubectl(&["set", "image", "statefulset/owners", "etcd=registry.k8s.io/etcd:v3.6.1"]).expect(0);
    let card = ["containers[name=\"etcd\"].image`", "kubectl-set", "now registry.k8s.io/etcd:v3.6.1"];
    is_named_and_taken(&place, &card);
    assert_eq!(place.status()["members"][0]["version"], version);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_foreign_fields_are_tolerated_or_taken_and_a_dangerous_one_blocks_apply() {
    let place = bootstrapped("left", 1);
    tolerate_rule_keeps_a_value_and_take_rule_overwrites_it(&place);
    place.write(&members(1));
    dangerous_variable_blocks_apply_until_it_is_taken(&place);
}

fn dangerous_variable_blocks_apply_until_it_is_taken(place: &Place) {
    let variable = json!({ "name": "ETCD_FORCE_NEW_CLUSTER", "value": "true" });
    let patch = json!([{ "op": "add", "path": "/spec/template/spec/containers/0/env/-", "value": variable }]);
    let patch = patch.to_string();
    let edit =
        ["patch", "statefulset", &place.name, "--type=json", "--field-manager=kubectl-edit", "-p", &patch];
    place.kubectl(&edit).expect(0);
    place.kubectl(&["annotate", "service", &place.name, "note=x"]).expect(0);
    let before = place.pods();

    let field = "spec.template.spec.containers[name=\"etcd\"].env[name=\"ETCD_FORCE_NEW_CLUSTER\"]";
    let take = format!("StatefulSet/{}:{field}@kubectl-edit", place.name);
    place.is_blocked_by("plan::dangerous_field", &[]);
    says(&place.tool("apply", &["--auto-approve"]).expect(3), &[&format!("--take '{take}'")]);

    // The pod was created before the edit, so it needs no restart.
    place.apply(&["--take", &take]);
    place.is_settled(1);
    let env = &place.get("statefulset", &place.name)["spec"]["template"]["spec"]["containers"][0]["env"];
    assert!(!env.to_string().contains("FORCE_NEW_CLUSTER") && env.to_string().contains("POD_NAME"), "{env}");
    assert_eq!(place.pods(), before);
    assert_eq!(place.get("service", &place.name)["metadata"]["annotations"]["note"], "x");
}

fn tolerate_rule_keeps_a_value_and_take_rule_overwrites_it(place: &Place) {
    edits(place, "pdb", "left", &json!({ "spec": { "minAvailable": 0 } }));
    let left = |table: &str| {
        let field = "object = \"PodDisruptionBudget/left\"\nfield = \"spec.minAvailable\"\nmanager = \"kubectl-edit\"\n";
        place.write(&format!("{}[[ownership.{table}]]\n{field}", members(1)));
    };
    left("tolerate");
    let from = from_here();
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    // Another change of the same object leaves it as well.
    let with_label = fs::read_to_string(&place.file).expect("the file");
    let with_label = with_label.replace("\n[cluster]", "\nlabels = { team = \"db\" }\n[cluster]");
    fs::write(&place.file, with_label).expect("a writable folder");
    place.apply(&[]);
    let live = place.get("pdb", "left");
    assert_eq!(
        (&live["spec"]["minAvailable"], &live["metadata"]["labels"]["team"]),
        (&json!(0), &json!("db"))
    );
    assert!(forced(from, &place.namespace).is_none_or(|count| count == 0), "forced unasked");

    left("take");
    place.apply(&[]);
    assert_eq!(place.get("pdb", "left")["spec"]["minAvailable"], 1);
    edits(place, "pdb", "left", &json!({ "spec": { "minAvailable": 0 } }));
    place.apply(&[]);
    assert_eq!(place.get("pdb", "left")["spec"]["minAvailable"], 1, "taken each time");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn drift_reports_who_changed_each_field_since_the_last_apply() {
    let place = Place::new("drift", &members(1));
    place.tool("plan", &["--drift"]).expect(1);
    place.apply(&[]);
    place.tool("plan", &["--drift"]).expect(0);
    // An edit of the file is none, and it is not compared with.
    place.write(&format!("labels = {{ team = \"db\" }}\n{}", members(1)));
    place.tool("plan", &["--drift"]).expect(0);

    edits(&place, "pdb", "drift", &json!({ "spec": { "minAvailable": 0 } }));
    place.kubectl(&["label", "service", "drift", "app.kubernetes.io/name-"]).expect(0);
    place.kubectl(&["annotate", "service", "drift", "example.test/note=a"]).expect(0);
    place.kubectl(&["delete", "service", "drift-peer"]).expect(0);
    let output = place.tool("plan", &["--drift"]).expect(2);
    says(
        &output,
        &[
            "~ PodDisruptionBudget/",
            "~ spec.minAvailable: 1 -> 0 by kubectl-edit, 20",
            "- metadata.labels[\"app.kubernetes.io/name\"]: \"etcd\" by an unknown tool or user",
            "drift-peer DELETED",
            "+ metadata.annotations.example.test/note: \"(not shown)\" by kubectl-annotate, 20",
            "Drift: 3 fields changed, 1 object deleted.",
        ],
    );
    assert_eq!(place.status()["changed_by_others"], 3, "the file has changed: only what has a name");
    place.write(&members(1));
    assert_eq!(place.status()["changed_by_others"], 4);
    let json = place.tool("plan", &["--drift", "--json"]).expect(2).json();
    let field = &json["resource_drift"][2];
    assert_eq!(field["by"]["manager"], "kubectl-edit");
    assert_eq!((&field["before"], &field["after"]), (&json!(1), &json!(0)));
}
