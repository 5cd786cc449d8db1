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

/// One change of a running stack of three or five.
struct Operation {
    name: &'static str,
    members: usize,
    flags: &'static [&'static str],
    /// After how many steps something goes wrong.
    steps: usize,
}

const OPERATIONS: [Operation; 4] = [
    Operation { name: "3 -> 5", members: 5, flags: &[], steps: 1 },
    Operation { name: "5 -> 4", members: 4, flags: &[], steps: 2 },
    Operation { name: "4 -> 3", members: 3, flags: &[], steps: 1 },
    Operation { name: "restart", members: 3, flags: &["--restart"], steps: 1 },
];

/// Does the same harm in the middle of each operation. What it does names the
/// member that it hit.
fn amid_operations(place: &Place, harm: impl Fn() -> String) {
    place.apply(&[]);
    let load = Load::start(place);
    for Operation { name, members: count, flags, steps } in OPERATIONS {
        place.write(&members(count));
        let mut hit = String::new();
        let what = format!("{name}, harm after {steps} steps");
        let ended = load.during(&what, || place.apply_while(flags, steps, || hit = harm()));
        place.recovers(&ended, &[&hit, "leader", "healthy"], count);
        load.lap("and until it is as the file says");
    }
    load.finish("harm amid four operations");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_deleting_a_follower_pod_during_each_operation_loses_no_writes() {
    let place = Place::new("deleted", &members(3));
    amid_operations(&place, || {
        // The lowest one never leaves; a restart may be deleting it just now.
        let leader = place.leader();
        let follower = if leader == place.member(0) { place.member(1) } else { place.member(0) };
        let delete = ["delete", "pod", &follower, "--wait=false"];
        wait_until("a follower is deleted", 60, || place.kubectl(&delete).code == 0);
        follower
    });
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn killing_the_leader_during_each_operation_loses_no_writes() {
    skip_unless_may_break!("a killed process");
    let place = Place::new("killed", &members(3));
    amid_operations(&place, || {
        // One that is leaving may be gone before it is killed.
        let mut leader = String::new();
        wait_until("a leader is killed", 60, || {
            leader = place.leader();
            try_fault(&["kill", &place.namespace, &leader, "KILL"]).code == 0
        });
        leader
    });
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_deleting_the_leader_pod_before_each_operation_loses_no_writes() {
    let place = bootstrapped("before", 3);
    let load = Load::start(&place);
    for Operation { name, members: count, flags, .. } in OPERATIONS {
        place.write(&members(count));
        let leader = place.leader();
        place.kubectl(&["delete", "pod", &leader, "--wait=false"]).expect(0);
        let ended = load.during(name, || place.apply_amid_changes(flags));
        // A run that was refused took no intent along.
        let ended = if ended.code == 3 && !flags.is_empty() {
            wait_until("the old leader is back", 120, || place.is_ready(&leader));
            place.apply(flags)
        } else {
            ended
        };
        place.recovers(&ended, &[&leader, "leader", "healthy"], count);
    }
    load.finish("a leader deleted before four operations");
}
