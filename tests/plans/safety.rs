//! Edge cases of the safety rules for stopping, removing and bringing back members. Each test
//! isolates one condition.

use etcdctl_stack::{
    desired::{Window, window},
    plan::Plan,
    value::{
        member::{Alarm, Id},
        metrics::MemberMetrics,
    },
    world::observed::{Lookup, Members},
};

use crate::{
    harness::{
        faults::dies,
        worlds::{World, codes, position, reasons, titles},
    },
    members::in_pods,
};

/// Links are in no recording, so this plan is not compared with one.
fn planned(world: &World) -> Plan {
    world.unchecked_plan()
}

#[test]
fn membership_change_over_the_step_limit_is_blocked_instead_of_truncated() {
    let mut world = World::bootstrapped();
    // No stack file may have so many members, but their joins take more moves than a plan may have.
    world.desired.stack.members = 99;
    let plan = planned(&world);
    let reason = "the changes to the members could not be planned within the limit of 200 steps";
    assert_eq!(reasons(&plan), [("plan::not_supported_yet", reason)]);
    assert_eq!(titles(&plan), [""; 0]);
}

#[test]
fn unresponsive_member_without_a_pvc_is_removed_before_its_pod_is_deleted() {
    let mut world = in_pods::bootstrapped();
    dies(&mut world, 1, "out of memory");
    world.intent.restart = true;
    let plan = planned(&world);
    assert!(position(&plan, "remove orders-1") < position(&plan, "recreate the pod of orders-1"));
    assert!(!titles(&plan).iter().any(|title| title.starts_with("restart")), "{:#?}", titles(&plan));
}

#[test]
fn corrupt_last_voter_is_removed_only_after_another_is_promoted() {
    let mut world = World::of(2, "[cluster]\nmembers = 1\n");
    world.listed().remove(0);
    world.etcd_state().statuses.remove("orders-0");
    world.status("orders-1").leader = Id(0xa1);
    world.etcd_state().alarms.push(Alarm { member_id: Id(0xa1), name: "CORRUPT".into() });
    world.intent.replace.insert("orders-0".into());
    let plan = planned(&world);
    assert!(position(&plan, "promote orders-0") < position(&plan, "remove orders-1"), "{:#?}", titles(&plan));
}

#[test]
fn deleted_pod_of_a_member_without_a_pvc_is_not_recreated_to_regain_quorum() {
    let mut world = in_pods::bootstrapped();
    world.stateful_set()["spec"]["replicas"] = 2.into();
    world.pods().pop();
    world.pvcs().pop();
    world.etcd_state().statuses.remove("orders-2");
    // Without a quorum, a member that is being replaced would come back too, if it had a volume.
    world.intent.replace.insert("orders-2".into());
    world.etcd_state().linearizable = false;
    let plan = planned(&world);
    assert_eq!((codes(&plan), titles(&plan)), (vec!["plan::no_quorum"], vec![]));
}

#[test]
fn scale_up_from_zero_with_a_lost_pvc_is_blocked_if_members_may_start_without_data() {
    let with_state = |is_sealed: bool| {
        let mut world = World::bootstrapped();
        let names = world.desired.names.clone();
        world.body(&names.stateful_set())["spec"]["replicas"] = 0.into();
        (world.members, world.live.pods) = (Members::NotRunning, Lookup::Found(Vec::new()));
        world.handshakes.clear();
        world.pvcs().remove(0);
        if !is_sealed {
            let open = window(&world.desired.stack, &names, &Window::Bootstrapping);
            world.store(open);
        }
        planned(&world)
    };
    assert_eq!(titles(&with_state(true)), ["replicas 0 -> 3: bring orders-1, orders-2 back with their data"]);
    assert_eq!(codes(&with_state(false)), ["plan::claim_lost"]);
}

/// All members reach each other, except these two.
fn cut(world: &mut World, members: u64, ends: [u64; 2]) {
    for from in 0..members {
        let reaches = |to: &u64| *to != from && !(ends.contains(&from) && ends.contains(to));
        let connected = Some((0..members).filter(reaches).map(|to| Id(0xa0 + to)).collect());
        world
            .etcd_state()
            .metrics
            .insert(format!("orders-{from}"), Ok(MemberMetrics { connected, ..MemberMetrics::default() }));
    }
}

#[test]
fn broken_peer_connection_blocks_defragmentation_but_not_a_restart() {
    let mut world = World::bootstrapped();
    cut(&mut world, 3, [1, 2]);
    world.intent.restart = true;
    assert_eq!(codes(&planned(&world)), [""; 0]);
    (world.intent.restart, world.intent.maintain) = (false, true);
    assert_eq!(codes(&planned(&world)), ["plan::members_cut"]);
}

#[test]
fn scale_down_is_blocked_when_two_remaining_members_cannot_reach_each_other() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n");
    cut(&mut world, 5, [1, 2]);
    let reason =
        "the other members may lose quorum without orders-4: orders-1 and orders-2 cannot reach each other";
    assert_eq!(reasons(&planned(&world)), [("plan::members_cut", reason)]);
}
