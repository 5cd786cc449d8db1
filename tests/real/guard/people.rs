//! Checks that the guard makes only approved repairs and yields to a user's `apply`.

use serde_json::json;

use super::{MEMORY, file, guarded};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, kubectl, says, skip_unless_may_break},
    load::Load,
    typing::quoted,
};

const PODS: &str = "repairs = [\"lost-pod\"]";

fn lose(place: &Place, member: &str) {
    place.delete_pods(&[member]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_respects_report_mode_and_yields_to_a_manual_apply() {
    skip_unless_may_break!("a guard");
    let place = Place::new("orders", &file(MEMORY, &format!("{PODS}\nmode = \"report\"")));
    let deployer = Identity::new(&place, "deployer", &["apply.yaml", "apply-guard.yaml"]);
    let apply = || deployer.tool("apply", &["--auto-approve"]).expect(0);
    apply();
    place.guard_runs();
    let load = Load::start(&place);
    lose(&place, "orders-1");
    place.tells("RepairNeeded", "`guard.mode`");
    assert_eq!(place.metric("guard_repair_needed", "lost-pod"), Some(1.0));
    assert_eq!(place.writes_of_guard(), ["create events"]);

    place.write(&file(MEMORY, PODS));
    apply();
    place.ends_well(3);

    let is_at_work =
        || place.get("lease", "orders-lock")["spec"]["holderIdentity"].to_string().contains("-guard@");
    lose(&place, "orders-2");
    place.until("the guard is at work", 60, is_at_work);
    place.apply_amid_changes(&[]).expect(0);
    place.is_settled(3);
    says(&place.tool("status", &[]).expect(0), &["paused"]);
    place.guard("resume", &[]).expect(0);

    let digest = place.tool("plan", &["--restart", "--json"]).expect(0).json()["digest"].clone();
    place.expect_repair("lost-pod", 3, || lose(&place, "orders-0"));
    let stale = place.tool("apply", &["--restart", "--expect", digest.as_str().expect("a digest")]);
    says(&stale.expect(4), &["lost-pod"]);
    load.finish("a guard and a person");

    place.write(&file(MEMORY, PODS).split("[guard]").next().map_or_default(str::to_owned));
    apply();
    assert_eq!(place.uid("deployment", "orders-guard") + &place.uid("role", "orders-guard"), "");
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_with_invalid_configuration_or_a_missing_permission_writes_only_events() {
    skip_unless_may_break!("a guard");
    let place = guarded(MEMORY, PODS);
    let load = Load::start(&place);
    let patch = |kind: &str, name: &str, body: serde_json::Value| {
        let ours = "--field-manager=etcdctl-stack";
        place.kubectl(&["patch", kind, name, ours, "--type=merge", "-p", &body.to_string()]).expect(0);
    };
    let saved = |name: &str| json!({ "data": place.get("configmap", name)["data"] });
    let (mandate, journal) = (saved("orders-guard"), saved("orders-journal"));

    patch("configmap", "orders-guard", json!({ "data": { "plan-semantics": "1" } }));
    lose(&place, "orders-1");
    place.tells("GuardStoodDown", "was written for plan semantics version 1");
    assert_eq!(place.metric("guard_active", "mandate"), Some(0.0));

    let edited = serde_json::from_str(&journal.to_string().replace("members = 3", "members = 5"));
    patch("configmap", "orders-journal", edited.expect("JSON"));
    patch("configmap", "orders-guard", mandate);
    place.tells("GuardStoodDown", "the stack file in the journal does not match");
    assert_eq!(place.writes_of_guard(), ["create events"]);

    let rules = place.get("role", "orders-guard")["rules"].clone();
    let fewer: Vec<_> =
        rules.as_array().into_iter().flatten().filter(|rule| rule["verbs"][0] != "delete").collect();
    patch("role", "orders-guard", json!({ "rules": fewer }));
    patch("configmap", "orders-journal", journal);
    place.tells("GuardStoodDown", "the guard has no permission to delete pods");
    assert_eq!(place.writes_of_guard(), ["create events"]);

    // Two guards.
    place.kubectl(&["scale", "deployment", "orders-guard", "--replicas=2"]).expect(0);
    place.expect_repair("lost-pod", 3, || patch("role", "orders-guard", json!({ "rules": rules })));
    place.expect_repair("lost-pod", 3, || lose(&place, "orders-2"));
    assert_eq!(place.proofs("lost-pod").len(), 2);
    load.finish("guards that stand down");
    place.tool("destroy", &["--auto-approve", "--allow-data-loss", "all"]).expect(0);
    assert_eq!(place.uid("deployment", "orders-guard"), "");
}

/// Deletes what the printed commands create, which outlives the namespace.
struct Granted<'a>(&'a Place);

impl Drop for Granted<'_> {
    fn drop(&mut self) {
        let name = format!("etcdctl-stack:{}:orders-guard", self.0.namespace);
        kubectl(&["delete", "clusterrolebinding,clusterrole", &name, "--ignore-not-found"]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_missing_permission_to_list_nodes_is_reported_by_plan_and_status_and_guard() {
    skip_unless_may_break!("a guard");
    let lines = "repairs = [\"lost-volume\", \"lost-node\"]\nskip_snapshot = true";
    let place = Place::new("orders", &file("", lines));
    let lacks = "no permission to list nodes";
    says(&place.tool("plan", &[]).expect(0), &[lacks]);
    let deployer = Identity::new(&place, "deployer", &["apply.yaml", "apply-guard.yaml"]);
    says(&deployer.tool("apply", &["--auto-approve"]).expect(0), &[lacks]);
    place.tells("RepairBlocked", "no permission to list nodes, persistentvolumes, storageclasses");
    assert_eq!(place.metric("guard_repair_blocked", "lost-node"), Some(1.0));
    let (plan, status) = (place.tool("plan", &[]).expect(0), place.tool("status", &[]).expect(0));
    println!("{}{}{:#?}", plan.stdout, status.stdout, place.guard_events());
    says(&plan, &[lacks]);
    says(&status, &[lacks]);

    let _granted = Granted(&place);
    for command in quoted(&status.stdout, "kubectl create") {
        place.types(&command).expect(0);
    }
    for ended in [deployer.tool("plan", &[]), place.tool("status", &[])] {
        assert!(!ended.stdout.contains("clusterrole"), "{ended:?}");
    }
    place
        .until("the guard sees that", 150, || place.metric("guard_repair_blocked", "lost-node") == Some(0.0));
}
