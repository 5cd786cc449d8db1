//! Tests that the members' hashes decide whose data is corrupt, whomever the alarm names.

use etcdctl_stack::{
    plan::Action,
    report::status,
    value::member::{Alarm, Id},
    world::observed::Damage,
};

use crate::harness::worlds::{NOW, World};

/// `orders-0` leads, and has raised an alarm in the name of `named`.
fn with_alarm(named: u64, damage: Damage) -> World {
    let mut world = World::bootstrapped();
    world.etcd_state().alarms = vec![Alarm { member_id: Id(named), name: "CORRUPT".into() }];
    world.etcd_state().damage = damage;
    world
}

fn advice(world: &World) -> String {
    let plan = world.unchecked_plan();
    let status = status::of(&plan, &world.desired, &world.observed(), NOW);
    serde_json::json!([status, plan.blocked]).to_string()
}

#[test]
fn damaged_leader_is_replaced_instead_of_the_member_that_the_alarm_names() {
    // etcd 3.5 names no member.
    for named in [0xa1, 0] {
        let mut world = with_alarm(named, Damage::Found([Id(0xa0)].into()));
        let advice = advice(&world);
        assert!(advice.contains("--replace orders-0") && !advice.contains("--replace orders-1"), "{advice}");

        world.intent.replace = ["orders-1".to_owned()].into();
        assert!(!world.unchecked_plan().is_applicable());

        world.intent.replace = ["orders-0".to_owned()].into();
        let plan = world.unchecked_plan();
        assert!(plan.is_applicable(), "{:?}", plan.blocked);
        let hands_over = |action: &Action| matches!(action, Action::RemoveMember { hand_over, .. } if !hand_over.is_empty());
        assert!(plan.steps.iter().flat_map(|step| &step.actions).any(hands_over));
    }
}

#[test]
fn without_a_majority_the_advice_is_a_restore_but_a_typed_replacement_works_after_a_snapshot() {
    let mut world = with_alarm(0xa1, Damage::Undecided);
    let advice = advice(&world);
    assert!(advice.contains("restore a backup") && !advice.contains("--replace"), "{advice}");

    world.intent.replace = ["orders-1".to_owned()].into();
    let plan = world.unchecked_plan();
    assert!(plan.is_applicable() && plan.steps[0].saves_snapshot(), "{:?}", plan.blocked);
}
