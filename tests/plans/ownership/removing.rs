//! Removing foreign fields with `--take` or `[[ownership.take]]`.

use etcdctl_stack::plan::{Action, ChangeSource, Plan};
use serde_json::json;

use crate::harness::{
    edits::{adds_env, edits_etcd, sets},
    worlds::{World, codes, reasons, stack, titles},
};

const ENV: &str = "spec.template.spec.containers[name=\"etcd\"].env[name=\"ETCD_LOG_LEVEL\"]";

fn named(field: &str, manager: &str) -> String {
    format!("StatefulSet/orders:{field}@{manager}")
}

fn take(world: &mut World, named: &str) {
    world.intent.take.insert(named.parse().expect("a field"));
}

/// The removed fields, each with its managers.
fn removed(plan: &Plan) -> Vec<String> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let describe = |action: &Action| match action {
        Action::RemoveField { key, uid, field, managers } => {
            Some(format!("{key} ({uid}) {field} {managers:?}"))
        }
        _ => None,
    };
    actions.filter_map(describe).collect()
}

#[test]
fn taking_a_foreign_env_var_removes_it_before_members_restart() {
    let mut world = World::bootstrapped();
    adds_env(&mut world, "ETCD_LOG_LEVEL", "(not shown)");
    world.takes_template_up("orders-7d");
    take(&mut world, &named(ENV, "kubectl-edit"));
    let plan = world.applicable_plan();
    assert_eq!(
        titles(&plan),
        [
            &format!("remove {ENV} (set by kubectl-edit) from StatefulSet/etcd-orders/orders"),
            "restart orders-2",
            "restart orders-1",
            "restart orders-0, which transfers leadership first",
        ]
    );
    let key = "StatefulSet/etcd-orders/orders";
    assert_eq!(removed(&plan), [format!("{key} (uid of {key}) {ENV} {{\"kubectl-edit\"}}")]);
    let field = &plan.changes[0].fields[0];
    assert_eq!((field.path.as_str(), field.source, &field.after), (ENV, ChangeSource::Other, &None));
    assert_eq!(field.before, Some(json!("(not shown)")));
    assert!(plan.foreign.is_empty(), "{:?}", plan.foreign);
}

#[test]
fn taken_finalizer_is_removed_before_the_apply_without_a_restart() {
    let mut world = World::wanting("labels = { team = \"db\" }\n");
    let key = world.desired.names.stateful_set();
    world.body(&key)["metadata"]["finalizers"] = json!(["example.com/keep"]);
    let finalizer = json!({ ".": {}, "v:\"example.com/keep\"": {} });
    sets(&mut world, &key, "helm", json!({ "f:metadata": { "f:finalizers": finalizer } }));
    take(&mut world, &named("metadata.finalizers[=\"example.com/keep\"]", "helm"));
    let plan = world.plan();
    assert!(titles(&plan)[0].starts_with("remove metadata.finalizers"), "{:?}", titles(&plan));
    assert!(titles(&plan)[1].starts_with("apply "), "{:?}", titles(&plan));
    assert_eq!((plan.steps.len(), plan.restarts().len()), (2, 0));
}

#[test]
fn take_rule_in_the_stack_file_removes_a_foreign_field_if_it_is_present() {
    let table = format!(
        "[[ownership.take]]\nobject = \"StatefulSet/orders\"\nfield = '{ENV}'\nmanager = \"kubectl-edit\"\n"
    );
    let mut world = World::bootstrapped();
    world.desired = stack(&table);
    assert!(world.plan().is_empty());
    adds_env(&mut world, "ETCD_LOG_LEVEL", "debug");
    assert_eq!(removed(&world.plan()).len(), 1);
}

#[test]
fn field_with_two_managers_is_removed_only_when_taken_from_both() {
    let mut world = World::bootstrapped();
    adds_env(&mut world, "ETCD_LOG_LEVEL", "debug");
    let item =
        json!({ "f:env": { "k:{\"name\":\"ETCD_LOG_LEVEL\"}": { ".": {}, "f:name": {}, "f:value": {} } } });
    edits_etcd(&mut world, item, |_| {});
    world.stateful_set()["metadata"]["managedFields"][1]["manager"] = json!("helm");
    take(&mut world, &named(ENV, "kubectl-edit"));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::nothing_to_take", "plan::dangerous_field", "plan::dangerous_field"]);
    assert!(plan.blocked[0].reason.text().ends_with("is also set by helm"), "{:?}", reasons(&plan));
    assert_eq!(removed(&plan).len(), 0);
    take(&mut world, &named(ENV, "helm"));
    let plan = world.plan();
    assert!(removed(&plan)[0].ends_with("{\"helm\", \"kubectl-edit\"}"), "{:?}", reasons(&plan));
}

#[test]
fn taking_part_of_a_foreign_field_is_blocked_and_suggests_the_whole_field() {
    let mut world = World::bootstrapped();
    adds_env(&mut world, "ETCD_LOG_LEVEL", "debug");
    take(&mut world, &named(&format!("{ENV}.value"), "kubectl-edit"));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::nothing_to_take", "plan::dangerous_field"]);
    let help = plan.blocked[0].help_message().text();
    assert_eq!(help, format!("name the whole field: --take '{}'", named(ENV, "kubectl-edit")));
}

#[test]
fn foreign_secret_data_and_immutable_flag_cannot_be_removed_with_take() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    // Values of Secrets are not read.
    sets(&mut world, &key, "reflector", json!({ "f:data": { "f:more": {} } }));
    world.body(&key)["immutable"] = json!(true);
    sets(&mut world, &key, "painter", json!({ "f:immutable": {} }));
    take(&mut world, "Secret/orders-server:data.more@reflector");
    take(&mut world, "Secret/orders-server:immutable@painter");
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::nothing_to_take", "plan::nothing_to_take", "plan::dangerous_field"]);
    assert!(!plan.blocked[2].facts.iter().any(|fact| fact.label == "remove"));
}
