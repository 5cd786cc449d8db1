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
    let describe = |action: &Action| match action {
        Action::Apply { object, .. } if object.key.kind == Kind::PodDisruptionBudget => {
            Some(format!("budget {}", object.body["spec"]["minAvailable"]))
        }
        Action::RemoveMember { name, .. } => Some(format!("remove {name}")),
        Action::Empty { name, .. } => Some(format!("empty {name}")),
        Action::AddLearner { name, .. } => Some(format!("add {name}")),
        Action::StopMembers { .. } => Some("stop".to_owned()),
        _ => None,
    };
    plan.steps.iter().flat_map(|step| &step.actions).filter_map(describe).collect()
}

#[test]
fn pdb_min_available_is_raised_while_the_pod_of_a_removed_member_still_exists() {
    let shrinks = World::of(5, "[cluster]\nmembers = 3\n").plan();
    assert_eq!(story(&shrinks), ["budget 4", "remove orders-4", "remove orders-3", "budget 2"]);
    let mut world = World::bootstrapped();
    world.intent.replace.insert("orders-1".into());
    assert_eq!(
        story(&world.plan()),
        ["budget 3", "remove orders-1", "empty orders-1", "budget 2", "add orders-1"]
    );
}

#[test]
fn missing_pdb_is_created_for_the_current_size_before_scaling_down() {
    let mut world = World::of(5, "[cluster]\nmembers = 1\n");
    world.delete(&world.desired.names.budget());
    let story = story(&world.plan());
    assert_eq!([&story[0], &story[story.len() - 1]], ["budget 3", "budget 1"]);
}

#[test]
fn restore_to_fewer_members_lowers_the_pdb_after_they_stop() {
    let mut world = World::of(5, "[cluster]\nmembers = 1\n");
    world.intent.restore = snapshot();
    assert_eq!(story(&world.plan()), ["stop", "budget 1"]);
}

#[test]
fn pdb_is_not_lowered_by_a_plan_that_cannot_remove_members() {
    let mut world = World::of(3, "[cluster]\nmembers = 1\n");
    world.stateful_set()["spec"]["replicas"] = json!(1);
    world.pods().truncate(1);
    world.members = Members::Failed("no quorum".into());
    let plan = world.plan();
    assert_eq!(plan.steps[0].title, "replicas 1 -> 3: bring orders-1, orders-2 back with their data");
    assert_eq!(story(&plan), Vec::<String>::new());
    assert!(plan.unchanged.contains(&world.desired.names.budget()));
}

#[test]
fn raising_a_pdb_shared_with_another_field_manager_is_a_conflict() {
    let mut world = World::bootstrapped();
    world.body(&world.desired.names.budget())["metadata"]["managedFields"] = json!([{ "manager": "kubectl", "operation": "Apply", "fieldsV1": { "f:spec": { "f:minAvailable": {} } } }]);
    world.intent.replace.insert("orders-1".into());
    assert_eq!(codes(&world.plan()), ["plan::conflict"]);
}

#[test]
fn pdb_allows_only_one_eviction_at_a_time_for_members_without_pvcs() {
    for (members, least) in [(3, 2), (5, 4), (7, 6)] {
        let desired = stack(&format!("[cluster]\nmembers = {members}\n[storage]\nkind = \"node\"\n"));
        assert_eq!(desired.budget.unwrap().body["spec"]["minAvailable"], least);
    }
}
