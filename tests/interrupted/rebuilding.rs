//! Tests the second phase of `--restore previous`, which rebuilds the cluster from its own data to raise the revision.
//! Clients write between the phases and between the steps, and none of those writes may be lost.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Action, Intent, Plan, Restore, Step},
    report::{Outcome, Report},
};

use crate::{
    combined::{half_restored, interrupted_after},
    drafts::finished,
    drive::{Goal, bootstrapped, survives_faults},
    problems::Damage,
    restoring::{restoring, save, snapshot},
    simulator::{Ended, Fault, Simulator},
};

/// The data directory that the simulated stack is bootstrapped in.
const FIRST_DATA_DIR: &str = "data.ns.orders";

/// The goal of a plain `apply`. The simulator only lets a run stop all members if `rollback` is set.
fn rebuilt(members: usize) -> Goal {
    Goal { members, downtime: true, rollback: true, ..Goal::default() }
}

fn current_data_dir(world: &Simulator) -> String {
    world.read().data_dirs.in_use.clone()
}

fn keys(world: &Simulator) -> Vec<u64> {
    world.read().furthest().expect("it has data").keys.clone()
}

#[track_caller]
fn completes(world: &Simulator, intent: &Intent) {
    world.state.borrow_mut().rules.downtime = true;
    let plan = world.plan_with(intent);
    assert_eq!(plan.blocked, []);
    world.state.borrow_mut().rules.restores = true;
    let ended = world.run(&plan);
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
    world.let_time_pass(10);
}

/// Returns a cluster whose clients have written since the first phase, and the keys of the restored cluster.
fn switched_back(members: usize) -> (Simulator, Vec<u64>) {
    let world = bootstrapped(members);
    save(&world);
    (0..3).for_each(|_| world.write_a_key());
    restoring(snapshot(), members).reached_from(&world).expect("without faults");
    world.write_a_key();
    let restored = keys(&world);
    completes(&world, &restoring(Restore::Previous, members).intent);
    assert_eq!(current_data_dir(&world), FIRST_DATA_DIR);
    // From here on, the simulator reports any write that clients lose.
    world.state.borrow_mut().clients.are_watched = true;
    (0..3).for_each(|_| world.write_a_key());
    (world, restored)
}

/// Resumes the rebuild, and checks that the new data directory has all of `written`.
#[track_caller]
fn rebuilds_with(world: &Simulator, written: &[u64]) {
    rebuilt(world.desired.stack.members.into()).reached_from(world).expect("without faults");
    assert_ne!(current_data_dir(world), FIRST_DATA_DIR);
    assert!(keys(world).starts_with(written));
    assert_eq!(world.read().clients.harm, None);
}

#[test]
fn rebuild_survives_any_fault_and_another_undo_returns_to_the_restored_data() {
    for members in [1, 3] {
        let (world, restored) = switched_back(members);
        survives_faults(&format!("rebuild {members}"), &world, &rebuilt(members), 2);
        rebuilds_with(&world, &keys(&world));
        world.state.borrow_mut().clients.are_watched = false;
        restoring(Restore::Previous, members).reached_from(&world).expect("without faults");
        assert!(keys(&world).starts_with(&restored));
    }
}

#[test]
fn rebuild_that_is_killed_at_any_call_keeps_all_writes_and_the_route_to_the_restored_data() {
    let (start, _) = switched_back(1);
    let previous = |world: &Simulator| world.read().journal.clone().expect("a journal").before;
    let whole = start.clone();
    rebuilds_with(&whole, &keys(&start));
    for call in start.calls()..whole.calls() {
        let world = start.clone();
        world.fault(call, Fault::CrashAfter);
        rebuilds_with(&world, &keys(&start));
        assert_eq!(previous(&world), previous(&start), "killed after call {call}");
    }
}

#[test]
fn rebuild_keeps_writes_made_after_its_first_snapshot() {
    let (world, _) = switched_back(3);
    let mut rest = world.plan().into_draft();
    interrupted_after(&world, &Intent::default(), |action| *action == Action::Snapshot);
    world.write_a_key();
    let written = keys(&world);
    rest.steps.remove(0);
    world.run(&finished(&rest));
    assert!(world.plan().is_empty());
    rebuilds_with(&world, &written);
}

#[test]
fn postponed_rebuild_serves_the_earlier_data_and_keeps_later_writes_when_it_resumes() {
    let (world, _) = switched_back(3);
    interrupted_after(&world, &Intent::default(), |action| matches!(action, Action::StopMembers { .. }));
    completes(&world, &Intent { postpones_rebuild: true, ..Intent::default() });
    assert_eq!((current_data_dir(&world).as_str(), world.leader().is_some()), (FIRST_DATA_DIR, true));
    world.write_a_key();
    rebuilds_with(&world, &keys(&world));
}

#[test]
fn rebuild_fails_rather_than_skip_a_volume_that_may_have_the_last_write() {
    let (world, _) = switched_back(3);
    let plan = world.plan();
    let reads = |step: &Step| matches!(step.actions[0], Action::ReadVolumes { .. });
    let number = 1 + plan.steps.iter().position(reads).expect("a step that reads the volumes");
    world.state.borrow_mut().before_step = Some((number, |state| {
        let id = state.data(2).expect("a member").id;
        state.problems.damaged.insert(id, Damage::Database);
    }));
    assert_eq!(reason_to_stop(&world, &plan), "the volume of orders-2 has no usable database: unusable");
    assert_eq!(current_data_dir(&world), FIRST_DATA_DIR);
}

#[test]
fn rebuild_keeps_the_last_write_of_members_that_are_killed_while_they_stop() {
    for members in [1, 3] {
        let (start, _) = switched_back(members);
        start.state.borrow_mut().problems.kills_stopping_members = true;
        let stopped = start.clone();
        assert!(reason_to_stop(&stopped, &stopped.plan()).starts_with("orders-0 did not shut down cleanly"));

        // The run may itself be killed before it can see how the members have stopped.
        for call in start.calls()..=stopped.calls() {
            let world = start.clone();
            world.fault(call, Fault::CrashAfter);
            world.run(&world.plan());
            world.let_time_pass(5);
            world.state.borrow_mut().problems.kills_stopping_members = false;
            rebuilds_with(&world, &keys(&world));
        }
    }
}

fn reason_to_stop(world: &Simulator, plan: &Plan) -> String {
    match world.run(plan) {
        Ended::Report(Report { outcome: Outcome::Stopped { reason, .. }, .. }) => reason.text(),
        ended => panic!("{ended:?}"),
    }
}

#[test]
fn undo_of_a_restore_that_never_started_needs_no_rebuild() {
    let world = bootstrapped(3);
    half_restored(&world);
    restoring(Restore::Previous, 3).reached_from(&world).expect("without faults");
    assert_eq!(current_data_dir(&world), FIRST_DATA_DIR);
}
