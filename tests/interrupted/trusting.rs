//! Tests CAs that are about to expire, have expired or are not yet valid, with a fault injected at each
//! call.

use jiff::SignedDuration;

use crate::{
    drive::{Goal, bootstrapped, stack},
    operations::all,
    simulator::{Fault, Simulator},
};

const DAY: SignedDuration = SignedDuration::from_hours(24);

/// A cluster whose CAs expire in this many days.
fn with_days_left(members: usize, days: i32) -> Simulator {
    let world = bootstrapped(members);
    world.state.borrow_mut().now += DAY * (3650 - days);
    world.let_time_pass(10);
    world
}

#[test]
fn cas_renewed_long_before_expiry_need_no_restart() {
    let worlds = (1..=3).map(|members| (members, with_days_left(members, 400)));
    all(
        "400 days before the end of the authorities",
        worlds.map(|(members, world)| {
            let goal = Goal { members, pods: Some(world.pods()), ..Goal::default() };
            (format!("{members}"), world, goal)
        }),
    );
}

#[test]
fn cas_close_to_expiry_are_renewed_with_a_rolling_restart() {
    all(
        "60 days before the end of the authorities",
        [(1, true), (2, true), (3, false), (5, false)].map(|(members, downtime)| {
            (format!("{members}"), with_days_left(members, 60), Goal { members, downtime, ..Goal::default() })
        }),
    );
}

#[test]
fn expired_cas_are_renewed_by_restarting_all_members_together() {
    all(
        "60 days after the end of the authorities",
        [1, 2, 3, 5].map(|members| {
            let goal = Goal { members, downtime: true, ..Goal::default() };
            (format!("{members}"), with_days_left(members, -60), goal)
        }),
    );
}

/// As left by an older version, on a machine whose clock was ahead.
#[test]
fn resumed_bootstrap_completes_if_its_cas_are_not_yet_valid() {
    let world = Simulator::new(stack(3, ""));
    let plan = world.plan();
    let whole = world.clone();
    whole.run(&plan);
    let starts = |call: &String| call.starts_with("apply StatefulSet");
    let call = whole.history().iter().position(starts).expect("a founder");
    world.fault(call, Fault::CrashAfter);
    world.run(&plan);
    // The next plan has not been approved.
    world.state.borrow_mut().journal.as_mut().expect("it began").run = None;
    for facts in world.state.borrow_mut().secrets.values_mut() {
        let Some(Ok(certificate)) = &mut facts.certificate else { panic!("all are issued") };
        certificate.not_before += DAY * 30;
        certificate.not_after += DAY * 30;
        for ca in &mut facts.trusts {
            ca.not_before += DAY * 30;
            ca.not_after += DAY * 30;
        }
    }
    // The first member restarts while it is alone.
    let goal = Goal { members: 3, downtime: true, ..Goal::default() };
    all("an authority of the future", [("3".to_owned(), world, goal)]);
}
