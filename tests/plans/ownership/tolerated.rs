//! What happens to fields under `[[ownership.tolerate]]` when their object has to be recreated.

use etcdctl_stack::{
    plan::{Action, adjust_to_live},
    value::object::etcd_container,
};
use serde_json::json;

use crate::harness::{
    edits::edits_etcd,
    worlds::{World, codes, stack},
};

const LARGER: &str = "[storage]\nsize = \"16Gi\"\n[etcd]\nquota = \"3686Mi\"\n";
const IMAGE: &str = "[[ownership.tolerate]]\nobject = \"StatefulSet/orders\"\n\
    field = 'spec.template.spec.containers[name=\"etcd\"].image'\nmanager = \"image-updater\"\n";

/// Another manager keeps the image up to date, and is allowed to.
pub fn updated(rest: &str) -> World {
    let mut world = World::bootstrapped();
    world.classes()[0].expandable = true;
    edits_etcd(&mut world, json!({ "f:image": {} }), |etcd| {
        etcd["image"] = json!("registry.k8s.io/etcd:v3.6.17");
    });
    let key = world.desired.names.stateful_set();
    world.body(&key)["metadata"]["managedFields"][0]["manager"] = json!("image-updater");
    world.desired = adjust_to_live(&stack(&format!("{rest}{IMAGE}")), &world.live);
    world
}

#[test]
fn tolerated_field_blocks_recreating_the_stateful_set() {
    assert!(updated("").plan().is_empty());
    let plan = updated(LARGER).plan();
    assert_eq!(codes(&plan), ["plan::tolerated_field"]);
    assert!(plan.blocked[0].reason.text().contains("image"), "{:?}", plan.blocked);
}

#[test]
fn deleted_stateful_set_gets_the_stack_file_value_for_a_tolerated_field() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    world.delete(&key);
    world.desired = adjust_to_live(&stack(IMAGE), &world.live);
    let plan = world.plan();
    let Some(Action::Apply { object, .. }) = plan.steps[0].actions.first() else {
        panic!("{:?}", plan.steps)
    };
    let etcd = etcd_container(&object.body, "/spec/template/spec/containers").expect("a container");
    assert_eq!(etcd["image"], "registry.k8s.io/etcd:v3.6.18");
}
