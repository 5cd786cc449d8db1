//! Conflicts over fields that both the stack and another manager set. A conflict blocks the plan
//! until the user takes the field or tolerates it in the stack file.

use etcdctl_stack::{
    plan::{Action, ChangeSource, Plan, adjust_to_live},
    value::object::Object,
    world::observed::{Conflict, DryRun},
};
use serde_json::json;

use crate::harness::{
    leaked::LeakedText as _,
    worlds::{World, codes, reasons, stack, stops},
};

/// Someone edited how many members a drain must leave, which causes a
/// conflict in the dry-run.
pub fn edited(world: &mut World) {
    let key = world.desired.names.budget();
    let wanted = world.desired.budget.clone().expect("a budget");
    let body = world.body(&key);
    body["spec"]["minAvailable"] = json!(1);
    body["metadata"]["managedFields"] = json!([
        { "manager": "kubectl-edit", "operation": "Update", "time": "2026-11-20T18:25:21Z",
          "fieldsV1": { "f:spec": { "f:minAvailable": {} } } },
    ]);
    let mut forced = body.clone();
    forced["spec"] = wanted.body["spec"].clone();
    let conflicts = vec![Conflict { field: "spec.minAvailable".into(), manager: "kubectl-edit".into() }];
    let object = Object { key: key.clone(), body: forced };
    let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
}

const FIELD: &str = "PodDisruptionBudget/orders:spec.minAvailable@kubectl-edit";

fn taken(plan: &Plan) -> Vec<String> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    actions
        .filter_map(|action| match action {
            Action::Apply { object, take, .. } if !take.is_empty() => {
                Some(format!("{}: {take:?}", object.key))
            }
            _ => None,
        })
        .collect()
}

#[test]
fn field_conflict_shows_both_values_and_the_other_manager() {
    let mut world = World::bootstrapped();
    edited(&mut world);
    stops(
        &world,
        "plan::conflict",
        "`spec.minAvailable` of `PodDisruptionBudget/etcd-orders/orders` was set by kubectl-edit, and the \
         plan would change it",
    );
    let blocked = world.plan().into_draft().blocked.remove(0);
    let facts: Vec<(&str, &str)> =
        blocked.facts.iter().map(|fact| (fact.label.as_str(), fact.text.leaked_text())).collect();
    assert_eq!(
        facts,
        [
            ("you want", "2"),
            ("now", "1"),
            ("set by", "kubectl-edit, 2026-11-20T18:25:21Z"),
            ("meaning", "this budget controls how many members a drain may evict at once"),
            ("take it", &format!("--take '{FIELD}'")),
        ]
    );
    assert!(blocked.help.is_some_and(|help| help.text().contains("`[[ownership.tolerate]]`")));
}

#[test]
fn take_flag_resolves_a_conflict_only_if_field_and_manager_match() {
    let mut world = World::bootstrapped();
    edited(&mut world);
    world.intent.take.insert(FIELD.parse().expect("a field"));
    let plan = world.applicable_plan();
    let conflict = Conflict { field: "spec.minAvailable".into(), manager: "kubectl-edit".into() };
    assert_eq!(taken(&plan), [format!("PodDisruptionBudget/etcd-orders/orders: {:?}", [conflict])]);
    assert_eq!(plan.changes[0].fields[0].path, "spec.minAvailable");
    for other in [
        "PodDisruptionBudget/orders:spec.minAvailable@helm",
        "PodDisruptionBudget/orders:spec.selector@kubectl-edit",
    ] {
        world.intent.take = [other.parse().expect("a field")].into();
        assert_eq!(codes(&world.plan()), ["plan::conflict", "plan::nothing_to_take"], "{other}");
    }
    world.intent.take = ["Service/other:spec.ports@helm".parse().expect("a field")].into();
    assert!(codes(&world.plan()).contains(&"plan::no_such_object"));
}

#[test]
fn rejected_or_failed_dry_run_of_a_taken_field_is_reported() {
    let mut world = World::bootstrapped();
    edited(&mut world);
    world.intent.take.insert(FIELD.parse().expect("a field"));
    let key = world.desired.names.budget();
    let mut plan_with = |forced: DryRun| {
        let conflicts = vec![Conflict { field: "spec.minAvailable".into(), manager: "kubectl-edit".into() }];
        world.dry_runs.insert(key.clone(), DryRun::Conflict { conflicts, forced: Box::new(forced) });
        world.plan()
    };
    let message = "minAvailable and maxUnavailable cannot be both set".to_owned();
    let plan = plan_with(DryRun::Rejected { message, fields: vec!["spec".into()] });
    let refused = "the API server rejects `PodDisruptionBudget/etcd-orders/orders` (spec): minAvailable and \
                   maxUnavailable cannot be both set";
    assert_eq!(reasons(&plan), [("plan::refused", refused)]);
    let plan = plan_with(DryRun::Failed("the API server did not answer within 20 s".into()));
    assert_eq!((plan.failed_reads.len(), plan.digest.clone()), (1, None));
}

#[test]
fn image_set_by_another_manager_does_not_determine_the_etcd_version() {
    let mut world = World::bootstrapped();
    let runs = world.desired.stateful_set.clone();
    let body = world.stateful_set();
    body["spec"]["template"]["spec"]["containers"][0]["image"] = json!("registry.k8s.io/etcd:v3.6.1");
    let owner = |manager: &str, operation: &str| {
        let image = json!({ "f:containers": { "k:{\"name\":\"etcd\"}": { "f:image": {} } } });
        let fields = json!({ "f:spec": { "f:template": { "f:spec": image } } });
        json!({ "manager": manager, "operation": operation, "fieldsV1": fields })
    };
    body["metadata"]["managedFields"] = json!([owner("kubectl-set", "Update")]);
    let wanted = adjust_to_live(&stack(""), &world.live).stateful_set;
    assert_eq!(wanted.body["spec"]["template"], runs.body["spec"]["template"]);
    // A version that we set is kept, even if the default has changed since.
    world.stateful_set()["metadata"]["managedFields"] =
        json!([owner("kubectl-set", "Update"), owner("etcdctl-stack", "Apply")]);
    assert_eq!(adjust_to_live(&stack(""), &world.live).stack.version.to_string(), "3.6.1");
}

#[test]
fn field_conflict_is_resolved_by_a_take_rule_or_a_tolerate_rule_in_the_stack_file() {
    let table = |what: &str| {
        format!(
            "[[ownership.{what}]]\nobject = \"PodDisruptionBudget/orders\"\nfield = \"spec.minAvailable\"\n\
             manager = \"kubectl-edit\"\n"
        )
    };
    let mut world = World::wanting(&table("take"));
    edited(&mut world);
    assert_eq!(taken(&world.plan()).len(), 1);
    // Fields that are left to others are neither in the dry-run nor in the apply.
    let adjusted = adjust_to_live(&stack(&table("tolerate")), &world.live);
    assert_eq!(adjusted.budget.expect("a budget").body["spec"].get("minAvailable"), None);
    // Once no other manager owns it, it is ours again.
    world.body(&world.desired.names.budget())["metadata"]["managedFields"] = json!([]);
    let adjusted = adjust_to_live(&stack(&table("tolerate")), &world.live);
    assert_eq!(adjusted.budget.expect("a budget").body["spec"]["minAvailable"], 2);
}

#[test]
fn equal_quantity_is_applied_in_the_notation_of_the_live_object() {
    let mut world = World::bootstrapped();
    let live = &mut world.stateful_set()["spec"];
    let resources = &mut live["template"]["spec"]["containers"][0]["resources"];
    resources["limits"]["memory"] = json!("5368709120");
    resources["requests"]["cpu"] = json!("300m");
    live["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = json!("8589934592");
    let adjusted = adjust_to_live(&stack(""), &world.live).stateful_set.body;
    let resources = &adjusted["spec"]["template"]["spec"]["containers"][0]["resources"];
    assert_eq!(resources["limits"]["memory"], "5368709120");
    // Another amount is what the stack wants.
    assert_eq!(resources["requests"], json!({ "cpu": "250m", "memory": "512Mi" }));
    let pvc = &adjusted["spec"]["volumeClaimTemplates"][0]["spec"];
    assert_eq!(pvc["resources"]["requests"]["storage"], "8589934592");
}

#[test]
fn taking_the_container_args_removes_a_flag_added_by_another_manager() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    let body = world.body(&key);
    let owned_by = |manager: &str| {
        let containers = json!({ "f:containers": { "k:{\"name\":\"etcd\"}": { "f:args": {} } } });
        let fields = json!({ "f:spec": { "f:template": { "f:spec": containers } } });
        json!([{ "manager": manager, "operation": "Apply", "fieldsV1": fields }])
    };
    let mut forced = body.clone();
    forced["metadata"]["managedFields"] = owned_by("etcdctl-stack");
    body["metadata"]["managedFields"] = owned_by("helm");
    let arguments = body["spec"]["template"]["spec"]["containers"][0]["args"].as_array_mut();
    arguments.expect("arguments").push(json!("--max-txn-ops=5"));
    let field = "spec.template.spec.containers[name=\"etcd\"].args";
    let conflicts = vec![Conflict { field: field.into(), manager: "helm".into() }];
    let object = Object { key: key.clone(), body: forced };
    let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    world.intent.take.insert(format!("StatefulSet/orders:{field}@helm").parse().expect("a field"));
    let plan = world.unblocked_plan();
    assert_eq!(plan.changes[0].fields[0].source, ChangeSource::Other);
    assert_eq!(taken(&plan).len(), 1, "{:?}", plan.steps);
}
