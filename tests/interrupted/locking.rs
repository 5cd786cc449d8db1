//! Tests runs that cannot reach the API server for a while, or whose lock another run takes.

use std::{assert_matches, time::Duration};

use etcdctl_stack::{
    desired::{Desired, desired},
    engine::{
        execute::{Options, StopSignal},
        observe::Planned,
        rollback,
    },
    plan::{Intent, PlanInputs, adjust_to_live, plan},
    report::{Event, Outcome},
    stack::parse_and_check,
};
use futures::FutureExt;
use jiff::SignedDuration;
use serde_json::Value;

use crate::{
    drive::goal,
    platform::Platform,
    simulator::{Simulator, State},
};

const FILE: &str = "[stack]\nname = 'orders'\nnamespace = 'ns'\n[cluster]\nmembers = 3\n";
const REJECTED_FLAG: &str = "[etcd.extra_args]\ncipher-suites = 'unknown'\n";
const HARMLESS: &str = "[etcd]\nlog_level = 'warn'\n";

fn desired_with(edit: &str) -> Desired {
    desired(&parse_and_check("orders.toml", &format!("{FILE}{edit}")).expect("a good file").stack)
}

fn cluster() -> Simulator {
    let world = Simulator::new(desired_with(""));
    world.state.borrow_mut().platform = Some(Platform { default_class: "local", has_add_on: false });
    world.state.borrow_mut().rules.downtime = true;
    assert_eq!(apply(&world, "", |_, _| ()).0, Outcome::Completed);
    world.let_time_pass(60);
    world.begin();
    world.state.borrow_mut().rules.downtime = false;
    world
}

/// Applies the file with this edit, and calls `disturb` at each of the run's events.
fn apply(
    world: &Simulator,
    edit: &str,
    mut disturb: impl FnMut(&Event, &mut State),
) -> (Outcome, Vec<Event>) {
    let plan_for = |desired: &Desired| {
        let observed = Simulator { desired: desired.clone(), ..world.clone() }.observed(&Intent::default());
        let plan = plan(PlanInputs::new(desired, &observed, &Intent::default(), world.read().now));
        Planned { plan, desired: desired.clone(), observed }
    };
    let planned = plan_for(&adjust_to_live(&desired_with(edit), &world.observed(&Intent::default()).live));
    let options = Options {
        approved: planned.plan.digest.clone().expect("the plan is applicable").0,
        steps_before: 0,
        made_namespace: false,
        who: "test".into(),
        tool_version: "test".into(),
        stack: format!("{FILE}{edit}"),
        commit: None,
        pipeline: Default::default(),
        step_timeout: Duration::from_secs(300),
    };
    let mut events = Vec::new();
    let mut listen = |event| {
        disturb(&event, &mut world.state.borrow_mut());
        events.push(event);
    };
    let replan = async |desired: &Desired| Ok(plan_for(desired));
    let run = rollback::execute(&planned, world, &options, &StopSignal::default(), replan, &mut listen)
        .now_or_never();
    (run.expect("nothing kills the run").outcome, events)
}

/// Returns a disturbance that happens once, as soon as the run sees a member crash.
fn at_first_crash(happen: impl Fn(&mut State)) -> impl FnMut(&Event, &mut State) {
    let mut happen = Some(happen);
    move |event, state| {
        if matches!(event, Event::StepProgress { waiting_for, .. } if waiting_for.contains("exit code"))
            && let Some(happen) = happen.take()
        {
            happen(state);
        }
    }
}

fn template(world: &Simulator) -> Value {
    world.read().objects[&world.desired.names.stateful_set()].body["spec"]["template"].clone()
}

#[test]
fn edit_is_rolled_back_after_an_outage_of_the_api_server() {
    for seconds in [10, 35, 200] {
        let world = cluster();
        let before = template(&world);
        apply(&world, REJECTED_FLAG, at_first_crash(|state| state.begin_outage(seconds)));
        assert!(world.read().obstacles.api_server.outage.is_some());
        assert_eq!(template(&world), before, "{seconds} s");
        assert!((0..3).all(|ordinal| world.read().is_ready(ordinal)), "{seconds} s");
        goal(3).is_sound(&world).expect("a sound cluster");
    }
}

#[test]
fn rolling_restart_completes_despite_an_outage_at_any_call_of_its_steps() {
    let healthy = cluster();
    let whole = healthy.clone();
    let mut steps = 0..0;
    apply(&whole, HARMLESS, |event, state| match event {
        Event::StepStart { number: 1, .. } => steps.start = state.calls,
        Event::StepComplete { .. } => steps.end = state.calls,
        _ => {}
    });
    assert!(steps.len() > 6, "{:?}", whole.history());
    for call in steps {
        let world = healthy.clone();
        world.state.borrow_mut().obstacles.api_server.outage_at_call = Some((call, 35));
        assert_eq!(apply(&world, HARMLESS, |_, _| ()).0, Outcome::Completed, "at {}", whole.history()[call]);
        goal(3).is_sound(&world).expect("a sound cluster");
    }
}

#[test]
fn voters_are_checked_again_before_a_restart_that_an_outage_has_delayed() {
    let healthy = cluster();
    let whole = healthy.clone();
    apply(&whole, HARMLESS, |_, _| ());
    let call = whole.history().iter().position(|call| call == "delete Pod/ns/orders-2").expect("a restart");
    let world = healthy;
    let pod = world.read().pods[&2].uid.clone();
    world.state.borrow_mut().obstacles.api_server.outage_at_call = Some((call, 35));
    let (outcome, _) = apply(&world, HARMLESS, |_, state| {
        if state.is_api_server_down() {
            state.cut.insert(1);
        }
    });
    assert_matches!(&outcome, Outcome::Stopped { reason, .. } if reason.text().starts_with("only 2 of 3 voters"));
    assert_eq!(world.read().pods[&2].uid, pod);
}

#[test]
fn run_that_cannot_renew_its_lock_says_that_it_has_not_rolled_back() {
    let unrenewed = "it could not be renewed: cannot reach the API server";
    for (seconds, reason) in [(35, "another run has taken over: ci"), (3600, unrenewed)] {
        let world = cluster();
        let disturb = at_first_crash(|state| {
            state.begin_outage(seconds);
            state.obstacles.api_server.takeover = Some(state.now + SignedDuration::from_secs(35));
        });
        let expected = format!(
            "{reason}. This run had not seen orders-2 return from its restart, and has not rolled back its edit"
        );
        assert_eq!(apply(&world, REJECTED_FLAG, disturb).0, Outcome::LockLost(expected));
        assert_eq!(world.violations(), Vec::<String>::new());
    }
}

#[test]
fn run_that_has_lost_its_lock_does_not_call_the_cluster_down() {
    let world = cluster();
    world.state.borrow_mut().rules.downtime = true;
    let (outcome, events) = apply(&world, "hibernate = true\n", |event, state| {
        if matches!(event, Event::StepProgress { .. }) && state.replicas() == 0 {
            state.obstacles.api_server.takeover.get_or_insert(state.now);
        }
    });
    assert_eq!(outcome, Outcome::LockLost("another run has taken over: ci".to_owned()));
    assert!(!events.iter().any(|event| matches!(event, Event::ClusterDown { .. })), "{events:?}");
}
