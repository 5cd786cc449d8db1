//! Tests whether the members that a step stops will return, and which pod is chosen for the admission
//! dry run.

use super::*;
use crate::{quickstart, world::step::Expects};

#[test]
fn stopped_member_counts_as_returning_if_a_later_step_waits_for_it() {
    let Desired { names, stateful_set, .. } = quickstart::desired("");
    let action = Action::StopMembers { object: stateful_set, expects: Expects::MadeBefore, take: Vec::new() };
    let steps = [
        Step::new("stop", vec![action]).waits_for([Wait::Gone { ordinal: 0 }]),
        Step::new("start", Vec::new()).waits_for([Wait::Bootstrapped { ordinal: 0 }]),
    ];
    let returns =
        |steps: &[Step]| Vec::from_iter(stops_of_first_step(&names, steps).iter().map(|stop| stop.returns));
    assert_eq!((returns(&steps), returns(&steps[..1])), (vec![true], vec![false]));
}

#[test]
fn dry_run_uses_the_lowest_ordinal_whose_pod_is_recreated() {
    let observed = quickstart::observed();
    let restart = |ordinal: usize| {
        let name = quickstart::desired("").names.member(ordinal);
        MemberStop { ordinal, name, deletes_pod: true, deletes_pvc: false, returns: true, others_serve: true }
    };
    let shutdown = |ordinal: usize| MemberStop { returns: false, ..restart(ordinal) };
    assert_eq!(ordinal_to_dry_run(&observed, &[restart(2), restart(1), shutdown(0)]), Some(1));
    assert_eq!(ordinal_to_dry_run(&observed, &[restart(3)]), None);
}
