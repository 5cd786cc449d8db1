//! Tests in-memory stacks (`storage.kind = "memory"`), with a fault injected at each call. Deleting a pod
//! of such a stack also deletes its member's data.

use etcdctl_stack::plan::Intent;

use crate::{
    drive::{Goal, goal, nothing_wrong, stack, survives_faults, titles},
    simulator::{Fault, Simulator},
};

const MEMORY: &str = "[storage]\nkind = \"memory\"\n";

pub fn bootstrapped(members: usize) -> Simulator {
    let world = Simulator::new(stack(members, MEMORY));
    goal(members).reached_from(&world).unwrap_or_else(|why| panic!("founding {members}: {why}"));
    world.write_a_key();
    world
}

pub fn lose_all_pods(world: &Simulator) {
    let all: Vec<usize> = world.read().pods.keys().copied().collect();
    all.into_iter().for_each(|ordinal| world.lose_pod(ordinal));
}

/// Fails unless nobody serves, no second cluster was bootstrapped, and a plan says that the data is gone.
pub fn is_over(world: &Simulator) -> Result<(), String> {
    world.let_time_pass(40);
    let plan = world.plan();
    let codes: Vec<&str> = plan.blocked.iter().map(|blocked| blocked.code.as_str()).collect();
    match (world.bootstraps(), world.leader(), codes.contains(&"plan::data_gone")) {
        (1, None, true) => Ok(()),
        (all, leader, _) => {
            Err(format!("{all} bootstraps, leader {leader:?}, {codes:?}, {:?}", titles(&plan)))
        }
    }
}

fn all(name: &str, world: &Simulator, goal: &Goal) {
    survives_faults(name, world, goal, 2);
}

#[test]
fn interrupted_bootstrap_of_an_in_memory_cluster_completes() {
    all("founding 3 in memory", &Simulator::new(stack(3, MEMORY)), &goal(3));
}

#[test]
fn in_memory_cluster_keeps_its_data_through_a_template_change_or_restart() {
    let mut world = bootstrapped(3);
    world.desired = stack(3, &format!("{MEMORY}[etcd]\nquota = \"100Mi\"\n"));
    all("another quota in memory", &world, &goal(3));
    let intent = Intent { restart: true, ..Intent::default() };
    all("--restart in memory", &bootstrapped(3), &Goal { intent, ..goal(3) });
}

#[test]
fn in_memory_member_is_replaced_after_its_pod_is_lost() {
    for ordinal in [0, 2] {
        let world = bootstrapped(3);
        world.lose_pod(ordinal);
        all(&format!("pod {ordinal} lost with its data"), &world, &goal(3));
    }
}

#[test]
fn interrupted_resize_of_an_in_memory_cluster_completes() {
    for (from, to) in [(3, 5), (5, 3)] {
        let mut world = bootstrapped(from);
        world.desired = stack(to, MEMORY);
        all(&format!("{from} -> {to} in memory"), &world, &goal(to));
    }
}

#[test]
fn no_empty_cluster_forms_when_all_pods_are_deleted_at_once() {
    for members in [3, 5] {
        let world = bootstrapped(members);
        lose_all_pods(&world);
        is_over(&world).unwrap();
    }
}

/// The run dies too, so the bootstrap list stays as it is.
#[test]
fn no_empty_cluster_forms_when_all_pods_are_deleted_after_a_run_is_killed() {
    let (first, last, mut grown) = (bootstrapped(3), bootstrapped(3), bootstrapped(3));
    first.lose_pod(0);
    last.lose_pod(2);
    grown.desired = stack(5, MEMORY);
    let mut wrong = Vec::new();
    let new = Simulator::new(stack(3, MEMORY));
    for (name, world) in [("the first pod", first), ("the last", last), ("3 to 5", grown), ("new", new)] {
        world.let_time_pass(10);
        world.begin();
        let (plan, whole) = (world.plan(), world.clone());
        whole.run(&plan);
        for call in 0..whole.calls() {
            let world = world.clone();
            world.fault(call, Fault::CrashAfter);
            world.run(&plan);
            if world.read().journal.as_ref().is_none_or(|journal| journal.members.is_empty()) {
                continue;
            }
            lose_all_pods(&world);
            wrong.extend(is_over(&world).err().map(|why| format!("{name}, after call {call}: {why}")));
        }
    }
    nothing_wrong(&wrong);
}
