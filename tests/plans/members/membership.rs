//! Checks on etcd's membership. Most tests introduce one fault into a healthy three-member cluster, and
//! expect the plan to be blocked for exactly one reason.

use etcdctl_stack::{
    desired::CLUSTER_ID,
    value::member::{Alarm, Id, Member, Role},
    world::observed::{FailedRead, Lookup, Members, PodProblem},
};
use serde_json::json;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{CLUSTER, Change, World, pvc, reasons, stops, stranger, titles, voter},
};

const FIVE: &str = "[cluster]\nmembers = 5\n";

#[test]
fn three_healthy_members_leave_nothing_to_do() {
    let world = World::bootstrapped();
    let plan = world.plan();
    assert!(plan.is_empty() && plan.is_applicable(), "{plan:#?}");
    assert_eq!((plan.voters.before, plan.voters.after, plan.warning_texts()), (3, 3, Vec::new()));
    assert_eq!(plan.unchanged.len(), world.desired.objects().len());
}

#[test]
fn two_unresponsive_members_of_three_are_reported_as_lost_quorum() {
    let mut world = World::bootstrapped();
    world.etcd_state().linearizable = false;
    for unresponsive in ["orders-1", "orders-2"] {
        world.etcd_state().statuses.insert(unresponsive.into(), Err("connection refused".into()));
    }
    let problem = |reason: &str, message: &str, log_tail: Option<&str>| {
        let [reason, message] = [reason, message].map(str::to_owned);
        Some(PodProblem {
            reason: reason.as_str().into(),
            message,
            log_tail: log_tail.map(str::to_owned),
            exit_code: None,
        })
    };
    world.pods()[1].problem = problem("CrashLoopBackOff", "back-off 10s", Some("starting\nno space left"));
    world.pods()[2].problem = problem("Unschedulable", "0/3 nodes", None);
    stops(
        &world,
        "plan::no_quorum",
        "the cluster has no quorum: 1 of 3 members answers, 2 are needed; not answering: \
         orders-1 (CrashLoopBackOff: no space left), orders-2 (Unschedulable: 0/3 nodes)",
    );
}

#[test]
fn recorded_cluster_without_pods_is_reported_as_not_running() {
    let mut world = World::bootstrapped();
    world.members = Members::NotRunning;
    stops(&world, "plan::not_running", "cluster c1 is recorded, but none of the pods of `orders` exist");
}

#[test]
fn pods_with_another_cluster_id_block_the_plan() {
    let mut world = World::bootstrapped();
    world.etcd_state().membership.cluster_id = Id(0xd2);
    stops(&world, "plan::other_cluster", "the pods belong to cluster d2, but the journal records cluster c1");
}

#[test]
fn restore_requires_skip_snapshot_if_members_report_another_cluster_id() {
    let mut world = World::bootstrapped();
    world.etcd_state().membership.cluster_id = Id(0xd2);
    world.intent.restore = crate::harness::records::snapshot();
    let reason = "the members belong to cluster d2, but the journal records cluster c1, so their data \
         cannot be saved automatically before the restore";
    assert_eq!(reasons(&world.plan()), [("plan::no_snapshot", reason)]);
    world.intent.skip_snapshot = true;
    assert!(world.plan().is_applicable());
}

#[test]
fn member_list_of_another_cluster_causes_no_additional_errors() {
    let mut world = World::bootstrapped();
    world.etcd_state().membership.cluster_id = Id(0xd2);
    world.listed().truncate(1);
    stops(&world, "plan::other_cluster", "the pods belong to cluster d2, but the journal records cluster c1");
}

#[test]
fn conflicting_recorded_cluster_ids_block_the_plan() {
    let two = "two clusters are recorded for `orders`: c1 and d2";
    let other = Some(Id(0xd2));
    let mut world = World::bootstrapped();
    world.journal().cluster_id = other;
    stops(&world, "plan::two_clusters", two);
    let mut world = World::bootstrapped();
    world.pvcs()[2].cluster_id = other;
    stops(&world, "plan::two_clusters", two);
    let mut world = World::bootstrapped();
    world.stateful_set()["metadata"]["annotations"][CLUSTER_ID] = json!("d2");
    stops(&world, "plan::two_clusters", two);
}

#[test]
fn invalid_cluster_id_annotation_blocks_the_plan() {
    let mut world = World::bootstrapped();
    world.stateful_set()["metadata"]["annotations"][CLUSTER_ID] = json!("orders");
    stops(
        &world,
        "plan::unreadable_cluster",
        "annotation `etcdctl-stack/cluster-id` of `StatefulSet/etcd-orders/orders` is not a cluster ID",
    );
}

#[test]
fn manually_removing_a_middle_member_is_reported_only_as_a_gap_in_the_ordinals() {
    let mut world = World::bootstrapped();
    world.listed().remove(1);
    stops(
        &world,
        "plan::gap",
        "someone removed orders-1 from etcd's member list, and it cannot rejoin with its old data",
    );
}

#[test]
fn member_with_an_unknown_peer_url_blocks_the_plan() {
    let mut world = World::bootstrapped();
    world.listed().push(Member { name: "backup".into(), ..stranger(Role::Learner) });
    stops(
        &world,
        "plan::foreign_member",
        "etcd lists member bad `backup` at https://10.0.0.9:2380, which does not belong to this stack",
    );
}

#[test]
fn member_with_a_second_peer_url_blocks_the_plan_with_one_error() {
    let mut world = World::bootstrapped();
    world.listed()[2].peer_urls.push("https://10.0.0.9:2380".into());
    stops(
        &world,
        "plan::foreign_member",
        "the peer URL of orders-2 was changed to https://orders-2.orders-peer.etcd-orders.svc:2380, \
         https://10.0.0.9:2380",
    );
}

#[test]
fn leftover_pvc_beyond_the_member_count_is_ignored() {
    let mut world = World::bootstrapped();
    let old = pvc(&world.desired, 4);
    world.pvcs().push(old);
    assert!(world.plan().is_empty());
}

#[test]
fn plan_is_blocked_if_the_pvc_of_a_member_is_terminating_or_recreated_or_missing() {
    let lost = |what: &str| format!("PVC `data-orders-1` {what}, so orders-1 cannot restart with its data");
    let mut world = World::bootstrapped();
    world.pvcs()[1].terminating = true;
    stops(&world, "plan::claim_lost", &lost("is being deleted"));
    let mut world = World::bootstrapped();
    world.pvcs()[1].uid = "another".into();
    stops(&world, "plan::claim_lost", &lost("was recreated"));
    let mut world = World::bootstrapped();
    world.pvcs().remove(1);
    stops(&world, "plan::claim_lost", &lost("is gone"));
}

#[test]
fn scale_up_resumes_when_the_learner_has_no_pod_yet() {
    let mut world = World::wanting("[cluster]\nmembers = 4\n");
    let invited = voter(&world.desired, 3);
    world.listed().push(Member { name: String::new(), role: Role::Learner, ..invited });
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.voters.after), (Vec::new(), 4));
    assert_eq!(
        titles(&plan),
        [
            "apply PodDisruptionBudget/etcd-orders/orders",
            "add orders-3 as a learner (only orders-3 may join)",
            "replicas 3 -> 4, then wait until orders-3 has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-3 once it is connected and has caught up",
        ]
    );
}

#[test]
fn membership_does_not_change_while_a_voter_is_unhealthy() {
    let sick: [(&str, Change<'_>); 7] = [
        ("has no pod", &|world| {
            world.etcd_state().statuses.remove("orders-2");
        }),
        ("does not answer: timed out", &|world| {
            world.etcd_state().statuses.insert("orders-2".into(), Err("timed out".into()));
        }),
        ("reports etcdserver: corrupt", &|world| {
            world.status("orders-2").errors = vec!["etcdserver: corrupt".into()];
        }),
        ("belongs to cluster d2", &|world| world.status("orders-2").cluster_id = Id(0xd2)),
        ("reports the ID b2, but is listed as a2", &|world| world.status("orders-2").member_id = Id(0xb2)),
        ("has no leader", &|world| world.status("orders-2").leader = Id(0)),
        ("reports a different leader than the other members", &|world| {
            world.status("orders-2").leader = Id(0xa1)
        }),
    ];
    for (words, change) in sick {
        let mut world = World::wanting(FIVE);
        change(&mut world);
        let reason =
            format!("only 2 of 3 voters are known to be healthy, but this change needs 3: orders-2 {words}");
        assert_eq!(reasons(&world.plan()), [("plan::unhealthy", reason.as_str())]);
        // A plan that does not change membership needs no healthy voters.
        let mut world = World::bootstrapped();
        change(&mut world);
        let plan = world.plan();
        let warning = format!("orders-2 {words}");
        assert!(plan.is_empty(), "{words}");
        assert_eq!(plan.warning_texts(), [warning]);
    }
}

#[test]
fn membership_does_not_change_while_an_alarm_is_raised() {
    let alarm = Alarm { member_id: Id(0xa1), name: "CORRUPT".into() };
    let mut world = World::wanting(FIVE);
    world.etcd_state().alarms = vec![alarm.clone()];
    assert_eq!(reasons(&world.plan()), [("plan::alarm", "active alarms: CORRUPT on orders-1")]);
    let mut world = World::bootstrapped();
    world.etcd_state().alarms = vec![alarm];
    assert!(world.plan().is_empty());
}

#[test]
fn scaling_from_three_to_five_adds_members_in_turn_and_warns_about_nodes() {
    let plan = World::wanting(FIVE).plan();
    assert_eq!(
        titles(&plan),
        [
            "apply PodDisruptionBudget/etcd-orders/orders",
            "add orders-3 as a learner (only orders-3 may join)",
            "replicas 3 -> 4, then wait until orders-3 has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-3 once it is connected and has caught up",
            "add orders-4 as a learner (only orders-4 may join)",
            "replicas 4 -> 5, then wait until orders-4 has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-4 once it is connected and has caught up",
        ]
    );
    assert!(plan.is_applicable());
    let [warning] = &plan.warning_texts()[..] else { panic!("{:?}", plan.warnings) };
    assert!(
        warning.starts_with("3 of 3 nodes accept pods, but 5 members each need their own node: unless"),
        "{warning}"
    );
}

#[test]
fn members_are_recorded_again_when_the_journal_is_missing() {
    let mut world = World::bootstrapped();
    world.live.journal = Lookup::Absent;
    let plan = world.plan();
    assert_eq!(
        titles(&plan),
        [
            "record orders-0 in the journal",
            "record orders-1 in the journal",
            "record orders-2 in the journal"
        ]
    );
    assert!(plan.is_applicable() && plan.changes.is_empty());
    assert_eq!((plan.recorded, plan.voters.after), (Some(CLUSTER), 3));
}

#[test]
fn plan_has_no_steps_or_digest_if_existing_members_cannot_be_queried() {
    let mut world = World::bootstrapped();
    world.members = Members::Failed("connection refused".into());
    let plan = world.plan();
    assert_eq!(plan.failed_reads, [FailedRead::members("connection refused")]);
    assert_eq!((plan.digest.clone(), plan.steps.len()), (None, 0));
}

#[test]
fn plan_suggests_disarming_an_alarm_that_a_former_member_raised() {
    let mut world = World::wanting("[cluster]\nmembers = 5\n");
    world.etcd_state().alarms = vec![Alarm { member_id: Id(0xabc), name: "CORRUPT".into() }];
    assert!(format!("{:?}", world.plan().blocked).contains("alarm disarm"));
}
