//! Tests disabling and re-enabling peer TLS on a running cluster, with a fault injected at each call.

use crate::{
    drive::{Goal, bootstrapped},
    operations::{all, wanting},
};

const OFF: &str = "[tls.peer]\nmode = \"off\"\n";

#[test]
fn peer_tls_is_disabled_and_re_enabled_despite_interruptions() {
    all(
        "TLS between members",
        [1, 2, 3, 5].into_iter().flat_map(|members| {
            let goal = Goal { members, downtime: members < 3, ..Goal::default() };
            let with = wanting(&bootstrapped(members), members, OFF);
            let without = with.clone();
            goal.reached_from(&without).expect("switched off");
            let without = wanting(&without, members, "");
            [(format!("{members}, off"), with, goal.clone()), (format!("{members}, on"), without, goal)]
        }),
    );
}
