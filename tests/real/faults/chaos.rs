//! Injects faults before or while `apply` changes the members, with clients writing.
//!
//! Each run must either finish or stop and report the cause. Later runs must bring the cluster in line with
//! the stack file, and no acknowledged write may be lost.
//!
//! Tests whose names begin with `alone_` or `soak_alone_` may break a node or the API server, so they must
//! not run in parallel with other tests.

mod manual_edits;
mod nodes;
mod volumes;

use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Place, skip_unless_may_break, try_fault, wait_until},
    load::Load,
};

/// One change of a running stack, and what goes wrong during it.
struct Operation {
    name: &'static str,
    members: usize,
    flags: &'static [&'static str],
    /// After how many steps something goes wrong.
    steps: usize,
    /// Returns the member that it hit.
    harm: fn(&Place) -> String,
}

const OPERATIONS: [Operation; 4] = [
    Operation { name: "3 -> 5", members: 5, flags: &[], steps: 1, harm: kill_the_leader },
    Operation { name: "5 -> 4", members: 4, flags: &[], steps: 2, harm: delete_a_follower },
    Operation { name: "4 -> 3", members: 3, flags: &[], steps: 0, harm: delete_the_leader },
    Operation { name: "restart", members: 3, flags: &["--restart"], steps: 1, harm: kill_the_leader },
];

fn delete_a_follower(place: &Place) -> String {
    // The lowest ordinals never leave.
    let follower = if place.leader() == place.member(0) { place.member(1) } else { place.member(0) };
    place.kubectl(&["delete", "pod", &follower, "--wait=false"]).expect(0);
    follower
}

fn delete_the_leader(place: &Place) -> String {
    let leader = place.leader();
    place.kubectl(&["delete", "pod", &leader, "--wait=false"]).expect(0);
    leader
}

fn kill_the_leader(place: &Place) -> String {
    // A member that is restarting may be gone before it is killed.
    let mut leader = String::new();
    wait_until("a leader is killed", 60, || {
        leader = place.leader();
        try_fault(&["kill", &place.namespace, &leader, "KILL"]).code == 0
    });
    leader
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_killing_or_deleting_a_member_during_each_operation_loses_no_writes() {
    skip_unless_may_break!("a killed process");
    let place = bootstrapped("harmed", 3);
    let load = Load::start(&place);
    for Operation { name, members: count, flags, steps, harm } in OPERATIONS {
        place.write(&members(count));
        let mut hit = String::new();
        let ended = load.during(&format!("{name}, harm after {steps} steps"), || {
            if steps == 0 {
                hit = harm(&place);
                return place.apply_amid_changes(flags);
            }
            place.apply_while(flags, steps, || hit = harm(&place))
        });
        place.recovers(&ended, &[&hit, "leader", "healthy"], count);
        load.lap("and until it is as the file says");
    }
    load.finish("harm amid four operations");
}
