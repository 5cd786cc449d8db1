//! Tests moving an external etcd cluster (the source) into a stack, with a fault injected at each call. No
//! acknowledged write may be lost, and the stack must have no members while the source is running.

use etcdctl_stack::{
    plan::{Intent, Restore},
    value::source::Phase,
};

use crate::{
    drive::{Goal, fault_stride, stack},
    simulator::{Fault, Simulator},
    source::Source,
};

fn before() -> (Simulator, Goal) {
    let world = Simulator::new(stack(3, ""));
    world.state.borrow_mut().source = Some(Source::default());
    let intent = Intent { restore: Some(Restore::Moved), ..Intent::default() };
    (world, Goal { members: 3, intent, downtime: true, undisturbed: true, ..Goal::default() })
}

fn change_source(world: &Simulator, change: impl FnOnce(&mut Source)) {
    change(world.state.borrow_mut().source.as_mut().expect("a source"));
}

fn finish(world: &Simulator, goal: &Goal, what: &str) {
    goal.reached_from(world).unwrap_or_else(|why| panic!("{what}: {why}"));
    let (state, source) = (world.read(), world.read().source.clone().expect("a source"));
    assert!(source.is_stopped && !source.keys.is_empty() && state.alarms.is_empty(), "{what}");
    assert!(state.kept_by(2).expect("it serves").starts_with(&source.keys), "{what}: a write is lost");
}

/// The calls of a whole move, and how many of them come before the source is known to have stopped.
fn calls() -> (usize, usize) {
    let (world, goal) = before();
    finish(&world, &goal, "without faults");
    (
        world.calls(),
        world.history().iter().position(|call| call == "look for the source").expect("a call") + 2,
    )
}

#[test]
fn move_completes_after_a_fault_at_any_call() {
    let all = (0..calls().0).flat_map(|call| Fault::ALL.map(|fault| (call, fault)));
    for (call, fault) in all.step_by(fault_stride(1)) {
        let (world, goal) = before();
        world.fault(call, fault);
        finish(&world, &goal, &format!("{fault:?} at {call}"));
    }
}

#[test]
fn killed_move_can_be_abandoned_and_retried_until_the_source_is_recorded_as_stopped() {
    let (abandon, mut phases) = (Intent { abandon: true, ..Intent::default() }, Vec::new());
    for call in 0..=calls().1 {
        let (world, goal) = before();
        world.fault(call, Fault::CrashAfter);
        world.run(&world.plan_with(&goal.intent));
        let Some(moving) = world.read().journal.clone().and_then(|journal| journal.moving) else { continue };
        phases.push(moving.phase);
        change_source(&world, |source| source.is_stopped = false);
        let plan = world.plan_with(&abandon);
        assert_eq!(plan.is_applicable(), moving.phase != Phase::Stopped, "at {call}");
        if plan.is_applicable() {
            // Giving up is killed too, at another of its calls each time.
            world.fault(world.calls() + call % 6, Fault::CrashAfter);
            world.run(&plan);
            world.state.borrow_mut().faults.clear();
            if world.read().journal.iter().flat_map(|it| &it.moving).any(|it| it.phase != Phase::Open) {
                world.run(&world.plan_with(&abandon));
            }
            change_source(&world, |source| assert_eq!(source.alarms, [], "at {call}"));
            finish(&world, &Goal { undisturbed: false, ..goal }, &format!("again after {call}"));
        }
    }
    phases.dedup();
    assert_eq!(phases, [Phase::Open, Phase::Fenced, Phase::Stopping, Phase::Stopped]);
}

#[test]
fn move_copies_writes_made_after_the_source_alarm_is_manually_disarmed() {
    for call in 0..calls().1 {
        let (world, goal) = before();
        change_source(&world, |source| source.disarmed_at = Some(call));
        goal.until_it_ends(&world).unwrap();
        // If that came just before the stop, the source has to run once more.
        let has_moved = world.voters() > 0;
        change_source(&world, |source| source.is_stopped = has_moved);
        finish(&world, &Goal { intent: Intent::default(), ..goal }, &format!("disarmed at {call}"));
    }
}

#[test]
fn move_retries_a_failed_source_snapshot_in_the_same_run() {
    let (whole, goal) = before();
    finish(&whole, &goal, "without faults");
    let (world, _) = before();
    world
        .fault(whole.history().iter().position(|call| call == "save the source").unwrap(), Fault::EffectLost);
    world.run(&world.plan_with(&goal.intent));
    assert_eq!(world.voters(), 3);
}
