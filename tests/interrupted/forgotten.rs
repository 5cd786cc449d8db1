//! Tests applying a stack whose journal was deleted after a `destroy` that kept the PVCs. The cluster must
//! restart with its data, wherever the run is interrupted.

use std::assert_matches;

use etcdctl_stack::{
    plan::Intent,
    report::{Outcome, Report},
    world::observed::journal::Ending,
};

use crate::{
    drive::{Goal, bootstrapped, fault_stride, nothing_wrong},
    operations::wanting,
    simulator::{Ended, Fault, Simulator},
};

/// Destroyed, and without a journal.
pub fn forgotten(world: Simulator) -> Simulator {
    world.write_a_key();
    let ends = |ends: bool| {
        let mut state = world.state.borrow_mut();
        (state.rules.downtime, state.rules.ends) = (ends, ends);
    };
    ends(true);
    let destroy = Intent { end: Some(Ending::Destroy), ..Intent::default() };
    let ended = world.run(&world.plan_with(&destroy));
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
    ends(false);
    world.state.borrow_mut().journal = None;
    world
}

/// The members are only known once they are back, so another plan records them.
#[track_caller]
fn comes_back(world: &Simulator, members: usize) {
    let goal = Goal { members, ..Goal::default() };
    world.begin();
    let whole = world.clone();
    goal.reached_from(&whole).unwrap_or_else(|why| panic!("{members}: {why}"));
    assert_eq!(whole.read().lost_keys(), Vec::<u64>::new());
    assert_eq!(whole.read().journal.as_ref().map(|journal| journal.members.len()), Some(members));
    let all = (0..whole.calls()).flat_map(|call| Fault::ALL.map(|fault| (call, fault)));
    let mut wrong = Vec::new();
    for (call, fault) in all.step_by(fault_stride(5)) {
        let copy = world.clone();
        copy.fault(call, fault);
        wrong.extend(goal.reached_from(&copy).err().map(|why| format!("{fault:?} at call {call}: {why}")));
    }
    nothing_wrong(&wrong);
}

#[test]
fn members_restart_from_their_pvcs_after_the_journal_is_deleted() {
    for members in [1, 3] {
        comes_back(&forgotten(bootstrapped(members)), members);
    }
}

/// PVCs of removed members look the same, but etcd does not let them in.
#[test]
fn removed_members_do_not_rejoin_from_leftover_pvcs_without_a_journal() {
    let smaller = wanting(&bootstrapped(5), 3, "");
    Goal { members: 3, ..Goal::default() }.reached_from(&smaller).expect("shrinks");
    let world = forgotten(smaller);
    assert_eq!(world.read().pvcs.len(), 5);
    comes_back(&world, 3);
}
