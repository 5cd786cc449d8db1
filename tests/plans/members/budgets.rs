//! The PodDisruptionBudget (PDB) follows etcd's current voters, rather than the member count in the
//! stack file.

use etcdctl_stack::{
    plan::{Action, Plan},
    value::object::Kind,
    world::observed::Members,
};
use serde_json::json;

use crate::harness::{
    records::snapshot,
    worlds::{World, codes, stack},
};

/// The actions that matter to a drain, in order.
fn story(plan: &Plan) -> Vec<String> {
    let told = |action: &Action| match action {
        Action::Apply { object, .. } if object.key.kind == Kind::PodDisruptionBudget => {
            Some(format!("budget {}", object.body["spec"]["minAvailable"]))
        }
        Action::RemoveMember { name, .. } => Some(format!("remove {name}")),
        Action::Empty { name, .. } => Some(format!("empty {name}")),
        Action::AddLearner { name, .. } => Some(format!("add {name}")),
        Action::StopMembers { .. } => Some("stop".to_owned()),
        _ => None,
    };
    plan.steps.iter().flat_map(|step| &step.actions).filter_map(told).collect()
}

#[test]
fn a_pod_whose_member_has_left_does_not_count() {
    let shrinks = World::of(5, "[cluster]\nmembers = 3\n").plan();
    assert_eq!(story(&shrinks), ["budget 4", "remove orders-4", "remove orders-3", "budget 2"]);
    let mut world = World::founded();
    world.intent.replace.insert("orders-1".into());
    assert_eq!(
        story(&world.plan()),
        ["budget 3", "remove orders-1", "empty orders-1", "budget 2", "add orders-1"]
    );
}

#[test]
fn a_missing_budget_is_created_for_the_members_that_are_still_there() {
    let mut world = World::of(5, "[cluster]\nmembers = 1\n");
    world.delete(&world.desired.names.budget());
    let story = story(&world.plan());
    assert_eq!([&story[0], &story[story.len() - 1]], ["budget 3", "budget 1"]);
}

#[test]
fn a_restore_to_fewer_members_lowers_it_after_they_have_stopped() {
    let mut world = World::of(5, "[cluster]\nmembers = 1\n");
    world.intent.restore = snapshot();
    assert_eq!(story(&world.plan()), ["stop", "budget 1"]);
}

#[test]
fn it_is_not_lowered_by_a_plan_that_cannot_remove_members() {
    let mut world = World::of(3, "[cluster]\nmembers = 1\n");
    let set = world.desired.names.stateful_set();
    world.body(&set)["spec"]["replicas"] = json!(1);
    world.pods().truncate(1);
    world.members = Members::Failed("no quorum".into());
    let plan = world.plan();
    assert_eq!(plan.steps[0].title, "replicas 1 -> 3: bring orders-1, orders-2 back with their data");
    assert_eq!(story(&plan), Vec::<String>::new());
    assert!(plan.unchanged.contains(&world.desired.names.budget()));
}

#[test]
fn a_budget_that_others_also_own_is_not_raised_without_taking_it() {
    let mut world = World::founded();
    world.body(&world.desired.names.budget())["metadata"]["managedFields"] = json!([{ "manager": "kubectl", "operation": "Apply", "fieldsV1": { "f:spec": { "f:minAvailable": {} } } }]);
    world.intent.replace.insert("orders-1".into());
    assert_eq!(codes(&world.plan()), ["plan::conflict"]);
}

#[test]
fn members_without_volumes_are_evicted_one_at_a_time() {
    for (members, least) in [(3, 2), (5, 4), (7, 6)] {
        let desired = stack(&format!("[cluster]\nmembers = {members}\n[storage]\nkind = \"node\"\n"));
        assert_eq!(desired.budget.unwrap().body["spec"]["minAvailable"], least);
    }
}
