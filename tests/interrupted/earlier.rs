//! Tests a stack from an earlier release, whose volume claim template lacks the annotations that stop Argo
//! CD from pruning PVCs. A fault is injected at each call.

use serde_json::json;

use crate::{
    drive::{Goal, bootstrapped},
    operations::{all, replacing, wanting},
    simulator::Simulator,
};

fn unprotected(members: usize) -> Simulator {
    let world = wanting(&bootstrapped(3), members, "");
    world.edit(&world.desired.names.stateful_set(), |set| {
        set["spec"]["volumeClaimTemplates"][0]["metadata"]["annotations"] = json!({});
    });
    world.state.borrow_mut().pvcs.values_mut().for_each(|pvc| pvc.prunable = true);
    world
}

#[test]
fn existing_and_new_pvcs_of_an_older_stack_get_prune_protection() {
    let stays = Goal { members: 3, pods: Some(unprotected(3).pods()), ..Goal::default() };
    let replaces = Goal { members: 3, intent: replacing(1), data_loss: true, ..Goal::default() };
    let cases = [stays, Goal { members: 5, ..Goal::default() }, replaces];
    for goal in &cases {
        let world = unprotected(goal.members);
        goal.reached_from(&world).unwrap();
        assert!(world.read().pvcs.values().all(|pvc| !pvc.prunable), "{:?}", world.history());
    }
    all(
        "protecting claims",
        cases.map(|goal| (format!("{} members", goal.members), unprotected(goal.members), goal)),
    );
}
