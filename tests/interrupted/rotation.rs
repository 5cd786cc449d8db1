//! Tests rotating the client and peer CAs of a running cluster, and retiring the old CAs.

use std::collections::BTreeSet;

use etcdctl_stack::{plan::Intent, value::certificate::Side};

use crate::{
    drive::{Goal, bootstrapped},
    operations::all,
};

fn rotating(sides: &[Side]) -> Intent {
    Intent { rotate: BTreeSet::from_iter(sides.iter().copied()), ..Intent::default() }
}

#[test]
fn interrupted_rotation_of_both_cas_completes() {
    all(
        "new authorities",
        [1, 2, 3, 5].map(|members| {
            let (downtime, intent) = (members < 3, rotating(&Side::BOTH));
            let goal = Goal { members, downtime, intent, ..Goal::default() };
            (format!("{members}"), bootstrapped(members), goal)
        }),
    );
}

#[test]
fn old_client_ca_is_retired_on_request_after_a_rotation() {
    all(
        "the old client authority",
        [1, 3].map(|members| {
            let world = bootstrapped(members);
            let goal = Goal { members, downtime: members < 3, ..Goal::default() };
            let given = Goal { intent: rotating(&[Side::Client]), ..goal.clone() };
            given.reached_from(&world).expect("clients have new certificates");
            let intent = Intent { retire: true, ..Intent::default() };
            (format!("{members}"), world, Goal { intent, ..goal })
        }),
    );
}

#[test]
fn members_added_during_a_rotation_also_drop_the_old_ca() {
    let mut world = bootstrapped(3);
    world.desired = crate::drive::stack(5, "");
    world.let_time_pass(10);
    let _ended = world.run(&world.plan_with(&rotating(&[Side::Peer])));
    assert_eq!(crate::drive::titles(&world.plan()), [""; 0]);
}
