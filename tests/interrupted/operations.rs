//! Tests resizing, restarting and replacing members, and reverting manual changes, with a fault injected at
//! each call.

use std::collections::BTreeSet;

use etcdctl_stack::{
    plan::Intent,
    value::{field::Owned, member::Role},
};

use crate::{
    drive::{Goal, bootstrapped, fault_stride, interrupted, nothing_wrong, stack},
    simulator::Simulator,
};

/// A usual run takes every seventh fault; `FAULTS=1` takes all.
const USUAL: usize = 7;

/// Runs operations, and prints how many interleavings there were.
#[track_caller]
pub fn all(what: &str, operations: impl IntoIterator<Item = (String, Simulator, Goal)>) {
    let (mut count, mut wrong, stride) = (0, Vec::new(), fault_stride(USUAL));
    for (name, world, goal) in operations {
        let (more, went_wrong) = interrupted(&name, &world, &goal, stride);
        count += more;
        wrong.extend(went_wrong);
    }
    println!("{what}: {count} interleavings (every {stride}th)");
    nothing_wrong(&wrong);
}

pub fn worlds() -> Vec<Simulator> {
    (1..=5).map(bootstrapped).collect()
}

/// The same world with another stack file.
pub fn wanting(world: &Simulator, members: usize, more: &str) -> Simulator {
    Simulator { desired: stack(members, more), ..world.clone() }
}

pub fn replacing(ordinal: usize) -> Intent {
    Intent { replace: BTreeSet::from([format!("orders-{ordinal}")]), ..Intent::default() }
}

#[test]
fn interrupted_resize_completes_between_any_sizes_from_one_to_five() {
    let worlds = worlds();
    let pairs = (1..=5).flat_map(|from| (1..=5).map(move |to| (from, to)));
    all(
        "from n to m members",
        pairs.map(|(from, to)| {
            let world = wanting(&worlds[from - 1], to, "");
            // The first member to be removed is the leader.
            world.let_lead(from - 1);
            (format!("{from} -> {to}"), world, Goal { members: to, ..Goal::default() })
        }),
    );
}

#[test]
fn interrupted_scale_down_with_pvc_deletion_completes() {
    let worlds = worlds();
    let more = "[storage]\non_scale_down = \"delete\"\n";
    let pairs = [(5, 3), (3, 1), (5, 1), (2, 1)];
    all(
        "from n to m members, with their claims",
        pairs.map(|(from, to)| {
            let world = wanting(&worlds[from - 1], to, more);
            (format!("{from} -> {to}"), world, Goal { members: to, data_loss: true, ..Goal::default() })
        }),
    );
}

/// PVCs are kept, and a joining member must not start on an old one.
#[test]
fn interrupted_scale_up_over_retained_pvcs_completes() {
    let worlds = worlds();
    let pairs = [(3, 1), (5, 3), (4, 3)];
    all(
        "from n to m members and back",
        pairs.map(|(from, to)| {
            let smaller = wanting(&worlds[from - 1], to, "");
            Goal { members: to, ..Goal::default() }.reached_from(&smaller).expect("shrinks");
            let world = wanting(&smaller, from, "");
            (
                format!("{from} -> {to} -> {from}"),
                world,
                Goal { members: from, data_loss: true, ..Goal::default() },
            )
        }),
    );
}

#[test]
fn pod_template_change_restarts_members_one_at_a_time() {
    let worlds = worlds();
    let sizes = [(1, true), (2, true), (3, false), (4, false), (5, false)];
    all(
        "another quota",
        sizes.into_iter().flat_map(|(members, downtime)| {
            let leaders = [0, members - 1];
            let worlds = &worlds;
            leaders.into_iter().map(move |leader| {
                let world = wanting(&worlds[members - 1], members, "[etcd]\nquota = \"1Gi\"\n");
                world.let_lead(leader);
                (format!("{members}, led by {leader}"), world, Goal { members, downtime, ..Goal::default() })
            })
        }),
    );
}

#[test]
fn interrupted_restart_request_completes_at_every_cluster_size() {
    let worlds = worlds();
    all(
        "--restart",
        (1..=5).map(|members| {
            let intent = Intent { restart: true, ..Intent::default() };
            let goal = Goal { members, intent, downtime: members < 3, ..Goal::default() };
            (format!("{members}"), worlds[members - 1].clone(), goal)
        }),
    );
}

#[test]
fn interrupted_resize_with_a_pod_template_change_completes() {
    let worlds = worlds();
    let pairs = [(3, 5), (5, 3), (3, 1), (1, 3)];
    all(
        "another quota and another size",
        pairs.map(|(from, to)| {
            let world = wanting(&worlds[from - 1], to, "[etcd]\nquota = \"1Gi\"\n");
            let goal = Goal { members: to, downtime: from.min(to) < 3, ..Goal::default() };
            (format!("{from} -> {to}"), world, goal)
        }),
    );
}

/// The state of a member when it is replaced.
#[derive(Clone, Copy, Debug)]
enum Is {
    Healthy,
    Wiped,
    WithoutPvc,
}

#[test]
fn interrupted_replacement_of_a_healthy_or_wiped_member_completes() {
    let worlds = worlds();
    let states = [Is::Healthy, Is::Wiped, Is::WithoutPvc];
    let members = (2..=5).flat_map(|members| (0..members).map(move |ordinal| (members, ordinal)));
    let cases = members.flat_map(|(members, ordinal)| {
        let leaders = if ordinal == 0 { vec![0, 1] } else { vec![0, ordinal] };
        leaders.into_iter().flat_map(move |leader| states.map(|is| (members, ordinal, leader, is)))
    });
    // Two members have no quorum if one has lost its data.
    let cases = cases.filter(|(members, _, _, is)| *members > 2 || matches!(is, Is::Healthy));
    all(
        "--replace",
        cases.map(|(members, ordinal, leader, is)| {
            let world = worlds[members - 1].clone();
            world.let_lead(leader);
            match is {
                Is::Healthy => {}
                Is::Wiped => world.wipe(ordinal),
                Is::WithoutPvc => world.replace_pvc(ordinal),
            }
            world.let_time_pass(20);
            let goal = Goal { members, intent: replacing(ordinal), data_loss: true, ..Goal::default() };
            (format!("{ordinal} of {members}, led by {leader}, {is:?}"), world, goal)
        }),
    );
}

#[test]
fn two_dead_members_out_of_five_are_replaced_at_once() {
    let world = bootstrapped(5);
    world.wipe(1);
    world.replace_pvc(3);
    world.let_time_pass(20);
    let replace = [1, 3].map(|ordinal| format!("orders-{ordinal}")).into();
    let intent = Intent { replace, ..Intent::default() };
    let goal = Goal { members: 5, intent, data_loss: true, ..Goal::default() };
    all("--replace two of five", [("1 and 3".to_owned(), world, goal)]);
}

#[test]
fn apply_reverts_a_manual_scale_down() {
    let worlds = worlds();
    let takes: Owned = "StatefulSet/orders:spec.replicas@kubectl".parse().expect("a field");
    let pairs = (1..=5).flat_map(|members| (0..members).map(move |replicas| (members, replicas)));
    all(
        "kubectl scale down",
        pairs.map(|(members, replicas)| {
            let world = worlds[members - 1].clone();
            world.scale(replicas);
            world.let_time_pass(20);
            // Nobody owns a zero.
            let take = (replicas > 0).then(|| takes.clone()).into_iter().collect();
            let intent = Intent { take, ..Intent::default() };
            (format!("{members} to {replicas}"), world, Goal { members, intent, ..Goal::default() })
        }),
    );
}

#[test]
fn cluster_shrinks_safely_after_a_manual_scale_down() {
    let worlds = worlds();
    let takes: Owned = "StatefulSet/orders:spec.replicas@kubectl".parse().expect("a field");
    for (members, to) in [(3, 1), (5, 1), (5, 3)] {
        let world = wanting(&worlds[members - 1], to, "");
        world.scale(1);
        world.let_time_pass(20);
        let intent = Intent { take: BTreeSet::from([takes.clone()]), ..Intent::default() };
        Goal { members: to, intent, ..Goal::default() }.reached_from(&world).unwrap();
    }
}

#[test]
fn apply_reverts_a_manual_scale_up() {
    let worlds = worlds();
    let takes: Owned = "StatefulSet/orders:spec.replicas@kubectl".parse().expect("a field");
    all(
        "kubectl scale up",
        [(1, 2), (3, 4), (3, 5)].map(|(members, replicas)| {
            let world = worlds[members - 1].clone();
            world.scale(replicas);
            world.let_time_pass(20);
            let intent = Intent { take: BTreeSet::from([takes.clone()]), ..Intent::default() };
            (format!("{members} to {replicas}"), world, Goal { members, intent, ..Goal::default() })
        }),
    );
}

/// Someone adds an etcd option to a stack with this many members, and it is to
/// be removed by name.
fn edited(world: &Simulator, to: usize) -> (Simulator, Intent) {
    let world = wanting(world, to, "");
    world.add_variable("ETCD_LOG_LEVEL");
    world.let_time_pass(20);
    let field = "spec.template.spec.containers[name=\"etcd\"].env[name=\"ETCD_LOG_LEVEL\"]";
    let takes: Owned = format!("StatefulSet/orders:{field}@kubectl-edit").parse().expect("a field");
    (world, Intent { take: BTreeSet::from([takes]), ..Intent::default() })
}

#[test]
fn removing_a_foreign_env_var_restarts_the_pods_that_have_it() {
    let worlds = worlds();
    let sizes = [(1, 1), (3, 3), (5, 5), (3, 5), (5, 3)];
    all(
        "kubectl edit, and a restart",
        sizes.map(|(members, to)| {
            let (world, intent) = edited(&worlds[members - 1], to);
            world.delete_pod(0);
            world.let_time_pass(20);
            let goal = Goal { members: to, intent, downtime: members == 1, ..Goal::default() };
            (format!("{members} to {to}"), world, goal)
        }),
    );
}

#[test]
fn removing_a_foreign_env_var_that_no_pod_has_restarts_nothing() {
    let worlds = worlds();
    all(
        "kubectl edit",
        (1..=5).map(|members| {
            let (world, intent) = edited(&worlds[members - 1], members);
            let goal = Goal { members, intent, pods: Some(world.pods()), ..Goal::default() };
            (format!("{members}"), world, goal)
        }),
    );
}

#[test]
fn manually_added_learner_is_promoted_or_removed() {
    let worlds = worlds();
    let learners = [(1, 1), (3, 3), (3, 5)];
    all(
        "a learner added by hand",
        learners.map(|(members, to)| {
            let world = wanting(&worlds[members - 1], to, "");
            world.add_member(&world.desired.names.peer_url(members), Role::Learner);
            (format!("{members}, wanted {to}"), world, Goal { members: to, ..Goal::default() })
        }),
    );
}

#[test]
fn manually_added_voter_is_replaced_or_removed() {
    let worlds = worlds();
    let voters = [(3, 3), (3, 5)];
    all(
        "a voter added by hand",
        voters.map(|(members, to)| {
            let world = wanting(&worlds[members - 1], to, "");
            world.add_member(&world.desired.names.peer_url(members), Role::Voter);
            let intent = if to > members { replacing(members) } else { Intent::default() };
            let goal = Goal { members: to, intent, data_loss: true, ..Goal::default() };
            (format!("{members}, wanted {to}"), world, goal)
        }),
    );
}

#[test]
fn apply_regains_quorum_by_starting_a_second_voter_that_was_added_manually() {
    let world = wanting(&bootstrapped(1), 2, "");
    world.add_member(&world.desired.names.peer_url(1), Role::Voter);
    world.let_time_pass(10);
    let goal = Goal { members: 2, intent: replacing(1), data_loss: true, ..Goal::default() };
    all("a voter added to one", [("1 and 1".to_owned(), world, goal)]);
}

#[test]
fn unknown_member_is_removed_on_request() {
    let world = bootstrapped(3);
    world.add_member("https://elsewhere.example:2380", Role::Voter);
    let stranger = world.read().furthest().and_then(|log| Some(log.members.last()?.id));
    let intent = Intent { remove: stranger.into_iter().collect(), ..Intent::default() };
    all("--remove", [("a voter".to_owned(), world, Goal { members: 3, intent, ..Goal::default() })]);
}

#[test]
fn stateful_set_gets_its_new_storage_class_before_a_dead_member_is_replaced() {
    let world = wanting(&bootstrapped(3), 3, "[storage]\nclass = \"local\"\n");
    world.wipe(2);
    world.let_time_pass(20);
    let plan = world.plan_with(&replacing(2));
    let at = |start: &str| plan.steps.iter().position(|step| step.title.starts_with(start)).expect(start);
    assert!(at("recreate StatefulSet") < at("remove orders-2"));
    let goal = Goal { members: 3, intent: replacing(2), data_loss: true, ..Goal::default() };
    all("--replace with another class", [("a dead member".to_owned(), world, goal)]);
}
