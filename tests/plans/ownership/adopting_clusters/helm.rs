//! Adopted objects carry `helm.sh/resource-policy: keep`, so that their former Helm release cannot
//! delete them.

use etcdctl_stack::{
    plan::{Plan, Verb, adjust_to_live},
    value::object::ObjectKey,
};
use serde_json::{Value, json};

use super::{INHERITED, interrupted, theirs};
use crate::harness::worlds::{World, reasons, stack};

const POLICY: &str = "helm.sh/resource-policy";

/// The annotation that an object has once the plan is applied.
#[track_caller]
fn policy<'a>(plan: &'a Plan, key: &ObjectKey) -> &'a Value {
    let change = plan.changes.iter().find(|change| change.key == *key);
    &change.unwrap_or_else(|| panic!("{key}: {:?}", reasons(plan))).wanted["metadata"]["annotations"][POLICY]
}

#[test]
fn objects_of_an_adopted_cluster_get_the_helm_keep_policy() {
    let mut world = theirs();
    let annotated = format!("{INHERITED}[service.annotations]\nteam = \"shop\"\n");
    world.desired = adjust_to_live(&stack(&annotated), &world.live);
    let (plan, names) = (world.plan(), &world.desired.names);
    for key in [names.stateful_set(), names.peer_service(), names.client_service(), names.budget()] {
        assert_eq!(policy(&plan, &key), "keep", "{key}");
    }
}

#[test]
fn stateful_set_recreated_by_a_resumed_adoption_gets_the_helm_keep_policy() {
    let mut world = interrupted();
    world.intent.adopt.clear();
    let key = world.desired.names.stateful_set();
    world.delete(&key);
    world.desired = adjust_to_live(&stack(INHERITED), &world.live);
    assert_eq!(policy(&world.plan(), &key), "keep");
}

#[test]
fn missing_helm_keep_policy_is_restored_without_a_restart() {
    let mut world = World::applied(INHERITED);
    assert_eq!(world.plan().changes, []);
    let keys = [world.desired.names.stateful_set(), world.desired.names.peer_service()];
    for key in &keys {
        world.body(key)["metadata"]["annotations"].as_object_mut().and_then(|all| all.remove(POLICY));
    }
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.changes.len(), plan.restarts().len()), (vec![], 2, 0));
    assert!(keys.iter().all(|key| policy(&plan, key) == "keep"));
}

#[test]
fn individually_adopted_object_retains_its_helm_keep_policy() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    world.body(&key)["metadata"]["labels"] = json!({ "app.kubernetes.io/managed-by": "Helm" });
    world.body(&key)["metadata"]["annotations"] = json!({ POLICY: "keep" });
    let fields = json!({ "f:metadata": { "f:annotations": { format!("f:{POLICY}"): {} } } });
    world.body(&key)["metadata"]["managedFields"] =
        json!([{ "manager": "helm", "operation": "Update", "fieldsV1": fields }]);
    world.intent.adopt = ["Service/orders".parse().expect("an object")].into();
    world.desired = adjust_to_live(&world.desired, &world.live);
    let plan = world.plan();
    assert_eq!((plan.changes[0].verb, policy(&plan, &key)), (Verb::Adopt, &json!("keep")));
}
