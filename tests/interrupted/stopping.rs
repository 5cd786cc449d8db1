//! Tests that a run only stops a member if that member can restart and the others can keep a quorum. The
//! conditions in `obstacles` are injected both before planning and during the run.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Action, Intent, Plan},
    report::{Outcome, Report},
};

use crate::{
    drive::{Goal, bootstrapped, nothing_wrong},
    obstacles::Obstacles,
    operations::{replacing, wanting},
    simulator::{Ended, Happening as Fault, Simulator},
};

/// Member 1 leads in all of these worlds.
const LEADER: usize = 1;

/// Each with the code of the reason that a plan gives. Without one, only the run can find out.
const FAULTS: [(&str, Fault, Option<&str>); 6] = [
    ("a cut", |state| state.obstacles.severed = [(0, 2)].into(), Some("plan::members_cut")),
    (
        "a cut that a log confirms",
        |state| state.obstacles = Obstacles { shows_logs: true, ..half_seen_peer_failure() },
        Some("plan::members_cut"),
    ),
    ("a cut that one member misses", |state| state.obstacles = half_seen_peer_failure(), None),
    ("a webhook that is down", |state| state.obstacles.refuses_pods = true, Some("plan::pod_refused")),
    ("a finalizer on a pod", |state| state.obstacles.held_pods = [LEADER].into(), Some("plan::finalizer")),
    ("a finalizer on a claim", |state| state.obstacles.held_pvcs = [LEADER].into(), Some("plan::finalizer")),
];

fn half_seen_peer_failure() -> Obstacles {
    Obstacles { severed: [(0, 2)].into(), overcounts: true, ..Obstacles::default() }
}

fn three() -> Simulator {
    let world = bootstrapped(3);
    world.let_lead(LEADER);
    world.let_time_pass(10);
    world
}

fn serving(world: &Simulator) -> usize {
    (0..3).filter(|ordinal| world.pod_of(*ordinal).is_some_and(|pod| pod.ready && !pod.terminating)).count()
}

/// Carries out a plan, with a fault from the beginning of this step on. Returns why it stopped.
fn stopped(world: &Simulator, plan: &Plan, step: usize, fault: Fault) -> Option<String> {
    world.state.borrow_mut().before_step = Some((step + 1, fault));
    let ended = world.run(plan);
    world.let_time_pass(60);
    match ended {
        Ended::Report(Report { outcome: Outcome::Stopped { reason, .. }, .. }) => Some(reason.text()),
        _ => None,
    }
}

#[test]
fn leader_replacement_stops_if_a_partition_or_webhook_or_finalizer_makes_it_unsafe() {
    let (healthy, mut wrong) = (three(), Vec::new());
    let goal = Goal { members: 3, intent: replacing(LEADER), data_loss: true, ..Goal::default() };
    let plan = healthy.plan_with(&goal.intent);
    let removes = |action: &Action| matches!(action, Action::RemoveMember { .. });
    let removal = plan.steps.iter().position(|step| step.actions.iter().any(removes)).expect("a removal");
    for (name, fault, code) in FAULTS {
        let world = healthy.clone();
        fault(&mut world.state.borrow_mut());
        let codes: Vec<String> =
            world.plan_with(&goal.intent).into_draft().blocked.into_iter().map(|one| one.code).collect();
        assert_eq!(codes, code.as_slice(), "{name}");
        for step in 0..=removal {
            let world = healthy.clone();
            let reason = stopped(&world, &plan, step, fault);
            if reason.is_none() || serving(&world) != 3 || world.leader() != Some(LEADER) {
                wrong.push(format!("{name} at step {step}: {} serve after {reason:?}", serving(&world)));
            }
            world.state.borrow_mut().obstacles = Obstacles::default();
            wrong.extend(goal.reached_from(&world).err().map(|why| format!("{name} at step {step}: {why}")));
        }
    }
    nothing_wrong(&wrong);
}

#[test]
fn rolling_restart_that_becomes_unsafe_stops_with_all_members_serving() {
    let secret_gone: Fault = |state| {
        state.problems.pruned = true;
        state.secrets.remove(&state.names.peer_secret());
    };
    let (healthy, mut wrong) = (three(), Vec::new());
    let plan = healthy.plan_with(&Intent { restart: true, ..Intent::default() });
    assert_eq!(plan.steps.len(), 3);
    let faults =
        FAULTS[..5].iter().map(|(name, fault, _)| (*name, *fault)).chain([("a deleted Secret", secret_gone)]);
    for ((name, fault), step) in faults.flat_map(|fault| (0..3).map(move |step| (fault, step))) {
        let world = healthy.clone();
        let reason = stopped(&world, &plan, step, fault);
        if reason.is_none() || serving(&world) != 3 || !world.violations().is_empty() {
            wrong.push(format!(
                "{name} at step {step}: {} serve, {reason:?}, {:?}",
                serving(&world),
                world.violations()
            ));
        }
    }
    nothing_wrong(&wrong);
}

#[test]
fn dead_member_is_replaced_despite_a_partition_between_two_others() {
    let world = bootstrapped(5);
    world.let_lead(LEADER);
    world.state.borrow_mut().obstacles.severed = [(0, 2)].into();
    world.wipe(4);
    world.let_time_pass(30);
    let plan = world.plan_with(&replacing(4));
    assert_eq!(plan.blocked, []);
    assert!(
        plan.warnings
            .iter()
            .any(|warning| warning.message.text().contains("orders-0 and orders-2 cannot reach each other")),
        "{:?}",
        plan.warnings
    );
    Goal { members: 5, intent: replacing(4), data_loss: true, ..Goal::default() }
        .reached_from(&world)
        .expect("repaired");
}

#[test]
fn replacement_timeout_names_the_pod_that_was_not_recreated() {
    let world = three();
    let plan = world.plan_with(&replacing(2));
    let empties = |action: &Action| matches!(action, Action::Empty { .. });
    let step = plan.steps.iter().position(|step| step.actions.iter().any(empties)).expect("a deletion");
    let reason = stopped(&world, &plan, step, |state| state.obstacles.refuses_pods = true);
    assert_eq!(
        reason.as_deref(),
        Some("timed out on orders-2: waited 120 s for the pod of orders-2 to be recreated")
    );
}

#[test]
fn members_join_and_restart_in_an_idle_cluster() {
    let restart = Intent { restart: true, ..Intent::default() };
    for (members, intent) in [(5, Intent::default()), (3, replacing(2)), (3, restart)] {
        let world = wanting(&three(), members, "");
        world.state.borrow_mut().obstacles.is_idle = true;
        let ended = world.run(&world.plan_with(&intent));
        assert_matches!(
            ended,
            Ended::Report(Report { outcome: Outcome::Completed, .. }),
            "{intent:?}: {ended:?}"
        );
        assert_eq!((world.voters(), world.violations()), (members, Vec::new()));
    }
}
