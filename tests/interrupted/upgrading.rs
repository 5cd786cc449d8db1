//! Tests upgrades and downgrades between minor versions of etcd, with a fault injected at each call. No
//! member may ever start on data that its version cannot read.

use crate::{
    drive::{Goal, fault_stride, interrupted, nothing_wrong, stack, survives_faults},
    simulator::{Fault, Simulator},
};

fn version(version: &str) -> String {
    format!("version = \"{version}\"\n")
}

/// Three members that run this version.
pub fn bootstrapped(runs: &str) -> Simulator {
    let world = Simulator::new(stack(3, &version(runs)));
    let goal = Goal { members: 3, ..Goal::default() };
    goal.reached_from(&world).unwrap_or_else(|why| panic!("founding with {runs}: {why}"));
    world
}

/// Every fault at every call on the way to this version. Returns the world without faults.
fn to(world: &Simulator, wanted: &str) -> Simulator {
    let mut world = world.clone();
    world.desired = stack(3, &version(wanted));
    let goal = Goal { members: 3, ..Goal::default() };
    survives_faults(&format!("to {wanted}"), &world, &goal, 2);
    goal.reached_from(&world).expect("without faults");
    let runs: Vec<String> = (0..3).map(|ordinal| world.read().version(ordinal).to_string()).collect();
    assert_eq!(runs, [wanted; 3]);
    let crashed = world.read().pods.values().any(|pod| pod.restarts > 0 && pod.words.is_some());
    assert!(!crashed, "a member could not read its data");
    world
}

#[test]
fn interrupted_upgrade_of_an_in_memory_cluster_completes() {
    let memory = "[storage]\nkind = \"memory\"\n";
    let mut world = Simulator::new(stack(3, &format!("{}{memory}", version("3.6.18"))));
    let goal = Goal { members: 3, ..Goal::default() };
    goal.reached_from(&world).expect("a founding");
    world.desired = stack(3, &format!("{}{memory}", version("3.7.3")));
    let (_, wrong) = interrupted("in memory, to 3.7.3", &world, &goal, fault_stride(2));
    nothing_wrong(&wrong);
}

#[test]
fn cluster_upgrades_and_downgrades_through_every_minor_version() {
    let oldest = bootstrapped("3.5.37");
    let middle = to(&oldest, "3.6.18");
    let newest = to(&middle, "3.7.3");
    to(&to(&newest, "3.6.18"), "3.5.37");
}

#[test]
fn upgrade_to_a_3_7_that_reads_old_log_entries_never_switches_the_format() {
    let calls = to(&bootstrapped("3.5.37"), "3.7.4").history();
    assert!(!calls.iter().any(|call| call == "downgrade"), "{calls:?}");
}

#[test]
fn one_plan_upgrades_3_5_to_3_7_with_a_snapshot_before_each_minor_version() {
    let mut world = bootstrapped("3.5.20");
    world.desired = stack(3, &version("3.7.3"));
    let plan = world.plan();
    let names = |version: &str| {
        plan.warnings.iter().any(|one| one.message.text().contains(&format!("/etcd:v{version}")))
    };
    assert!(["3.5.37", "3.6.18", "3.7.3"].into_iter().all(names), "{:?} {:?}", plan.warnings, plan.blocked);
    let calls = to(&world, "3.7.3").history();
    assert_eq!(calls.iter().filter(|call| *call == "snapshot").count(), 2);
    // A sample of faults may miss the moment in which the format is switched.
    let switch = calls.iter().position(|call| call == "downgrade").expect("a call");
    world.begin();
    world.fault(switch, Fault::CrashAfter);
    let goal = Goal { members: 3, undisturbed: true, ..Goal::default() };
    goal.reached_from(&world).expect("the approval holds");
}
