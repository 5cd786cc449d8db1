//! Members that keep their data in an `emptyDir` on the node's disk. A low ephemeral storage limit
//! could get all of them evicted, which would lose the data.

use etcdctl_stack::{plan::adjust_to_live, world::observed::DryRun};
use serde_json::{Value, json};

use super::bootstrapped_with;
use crate::harness::{
    leaked::LeakedText as _,
    warnings::warns_of,
    worlds::{World, codes, stack},
};

const NODE: &str = "[storage]\nkind = \"node\"\nsize = \"1Gi\"\n";
const DISK: &str = "ephemeral-storage";

/// A new stack whose pods admission changes like this.
fn admitted(rest: &str, change: impl Fn(&mut Value)) -> World {
    let mut world = World::with_namespace();
    world.desired = stack(&format!("{NODE}{rest}"));
    let mut object = world.desired.pod.clone();
    change(&mut object.body["spec"]);
    world.dry_runs.insert(object.key.clone(), DryRun::Accepted { object, warnings: Vec::new() });
    world
}

/// What a LimitRange does.
fn default_limit(container: &mut Value) {
    let limit = &mut container["resources"]["limits"][DISK];
    if limit.is_null() {
        *limit = json!("2Gi");
    }
}

#[test]
fn disk_limit_added_by_admission_blocks_the_plan_until_the_advice_is_followed() {
    let limit_range = |spec: &mut Value| default_limit(&mut spec["containers"][0]);
    let sidecar = |spec: &mut Value| {
        spec["initContainers"] = json!([{ "name": "proxy", "restartPolicy": "Always" }]);
        default_limit(&mut spec["initContainers"][0]);
    };
    let as_requested = |spec: &mut Value| {
        let resources = &mut spec["containers"][0]["resources"];
        resources["limits"][DISK] = resources["requests"][DISK].clone();
    };
    for (change, rounds) in [(&limit_range as &dyn Fn(&mut Value), 1), (&sidecar, 1), (&as_requested, 2)] {
        let mut rest = "[resources]\n".to_owned();
        for _ in 0..rounds {
            let plan = admitted(&rest, change).plan();
            assert_eq!(codes(&plan), ["plan::pod_refused"], "{rest}");
            let advice = plan.blocked[0].help_message().leaked_text().split('`').nth(1);
            rest = format!("{rest}{}\n", advice.expect("a line to add"));
        }
        assert_eq!(codes(&admitted(&rest, change).plan()), [""; 0], "{rest}");
    }
}

#[test]
fn plan_is_blocked_if_admission_adds_a_size_limit_to_the_empty_dir() {
    assert_eq!(codes(&admitted("", |_| {}).plan()), [""; 0]);
    let plan = admitted("", |spec| spec["volumes"][2]["emptyDir"]["sizeLimit"] = json!("100Mi")).plan();
    assert!(plan.blocked[0].reason.text().contains("a `sizeLimit` of 100Mi"), "{:?}", plan.blocked);
}

#[test]
fn low_ephemeral_storage_limit_blocks_a_rollout_but_not_a_repair() {
    let file = format!("{NODE}[resources]\nlimits.{DISK} = \"2Gi\"\n");
    let mut world = bootstrapped_with(NODE);
    world.desired = adjust_to_live(&stack(&file), &world.live);
    assert_eq!(codes(&world.plan()), ["plan::pod_refused"]);

    let mut world = bootstrapped_with(&file);
    super::lose(&mut world, "orders-1");
    let plan = world.plan();
    assert!(plan.is_applicable() && !plan.steps.is_empty(), "{:?}", plan.blocked);
    warns_of(&plan, "all data can be lost");
}
