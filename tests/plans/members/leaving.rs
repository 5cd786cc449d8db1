//! Plans that remove or replace members: the order of the steps, the allowances they require, and what
//! blocks them.

use std::assert_matches;

use etcdctl_stack::{
    plan::{Action, Cost, Plan, Precondition, Tally, Wait, action_hashes, is_left_of, removed, resumes},
    value::member::{Alarm, Id, Member, Role},
    world::observed::{
        Fetched,
        journal::{Replaced, ResolvedIntent, RunRecord, Snapshot},
    },
};
use serde_json::json;

use crate::harness::{
    records::run,
    warnings::{WarningTexts, first_warning_starts},
    worlds::{NOW, World, codes, node, position, pvc, reasons, titles, voter},
};

const THREE: &str = "[cluster]\nmembers = 3\n";

#[test]
fn scaling_from_five_to_three_removes_the_highest_ordinal_first() {
    let plan = World::of(5, THREE).plan();
    assert_eq!(
        titles(&plan),
        [
            "save a snapshot and verify it",
            "remove orders-4, replicas 5 -> 4, then wait until its pod is gone",
            "remove orders-3, replicas 4 -> 3, then wait until its pod is gone",
            "apply PodDisruptionBudget/etcd-orders/orders: 2 of 3 must stay up",
        ]
    );
    assert!(plan.is_applicable() && plan.complete, "{:?}", plan.blocked);
    assert_eq!((plan.needs().data_loss.len(), plan.restarts().len(), plan.voters.after), (0, 0, 3));
    first_warning_starts(&plan, "the volumes of removed members are kept (data-orders-4, data-orders-3)");
    assert_eq!(plan.lowest(), Some((2, Tally { voters: 4, quorum: 3, can_lose: 1 })));
}

#[test]
fn member_is_removed_from_etcd_before_its_pod_is_deleted() {
    let world = World::of(5, THREE);
    let plan = world.plan();
    let step = &plan.steps[1];
    let names = &world.desired.names;
    let removed = Action::RemoveMember {
        name: "orders-4".into(),
        peer_url: names.peer_url(4),
        id: Some(Id(0xa4)),
        hand_over: vec![0, 1, 2, 3],
    };
    assert_matches!(&step.actions[0], Action::Apply { object, .. } if object.key == names.budget());
    assert_eq!(step.actions[1], removed);
    assert_matches!(&step.actions[2], Action::Apply { object, take, .. }
        if object.body["spec"]["replicas"] == json!(4) && take.is_empty());
    assert_eq!(step.actions[3], Action::ForgetMember { name: "orders-4".into() });
    assert_eq!(step.before, [Precondition::Removable { peer_url: names.peer_url(4) }]);
    assert_eq!(step.after, [Wait::Gone { ordinal: 4 }]);
}

#[test]
fn scale_down_that_deletes_pvcs_requires_the_data_loss_allowance() {
    let plan = World::of(5, "[cluster]\nmembers = 3\n[storage]\non_scale_down = \"delete\"\n").plan();
    let deleted = |title: &&&str| title.starts_with("delete");
    assert_eq!(
        titles(&plan).iter().filter(deleted).collect::<Vec<_>>(),
        [
            &"delete PersistentVolumeClaim/etcd-orders/data-orders-4: `storage.on_scale_down` is `delete`",
            &"delete PersistentVolumeClaim/etcd-orders/data-orders-3: `storage.on_scale_down` is `delete`",
        ]
    );
    let needs: Vec<String> = plan.needs().data_loss.into_iter().collect();
    assert_eq!(needs, ["data-orders-3", "data-orders-4"]);
    let costs: Vec<&Cost> = plan.steps.iter().flat_map(|step| &step.costs).collect();
    assert_eq!(costs[0], &Cost::DataLoss { pvc: "data-orders-4".into() });
}

#[test]
fn scale_up_deletes_the_pvc_of_a_former_member_before_adding_a_learner() {
    let mut world = World::wanting("[cluster]\nmembers = 4\n");
    let old = pvc(&world.desired, 3);
    world.pvcs().push(old.clone());
    let plan = world.plan();
    assert_eq!(
        titles(&plan)[1..4],
        [
            "save a snapshot and verify it",
            "delete PersistentVolumeClaim/etcd-orders/data-orders-3: a joining member needs an empty volume",
            "add orders-3 as a learner (only orders-3 may join)",
        ]
    );
    assert!(plan.needs().data_loss.contains("data-orders-3"));
    assert_eq!(
        plan.steps[2].actions,
        [Action::DeletePvc { ordinal: 3, pvc: "data-orders-3".into(), uid: old.uid }]
    );
}

#[test]
fn interrupted_member_removal_resumes_whether_or_not_the_pod_is_gone() {
    let whole = World::of(5, THREE).plan();
    // Removed, and nothing else.
    let mut world = World::of(5, THREE);
    world.listed().pop();
    world.etcd_state().statuses.insert("orders-4".into(), Err("connection refused".into()));
    saved_a_snapshot(&mut world, &whole);
    let plan = world.plan();
    assert_eq!(titles(&plan)[0], "replicas 5 -> 4: etcd does not list orders-4");
    assert_eq!(titles(&plan)[1..], titles(&whole)[2..]);
    // The pod is gone too, and only the journal still has the member.
    world.body(&world.desired.names.stateful_set().clone())["spec"]["replicas"] = json!(4);
    world.pods().pop();
    assert_eq!(titles(&world.plan())[1..], titles(&whole)[2..]);
}

/// A run of this plan that saved a snapshot but did not finish.
fn saved_a_snapshot(world: &mut World, plan: &Plan) {
    let snapshot = Snapshot { path: "/s.db".into(), revision: 1, sha256: "5a".into(), saved_at: NOW };
    let run =
        RunRecord { actions: action_hashes(&plan.steps), ..run(ResolvedIntent::default(), Some(snapshot)) };
    world.journal().run = Some(run);
    world.live.has_snapshot = true;
}

#[test]
fn scale_down_reuses_a_snapshot_only_when_resuming_the_same_run() {
    let saves = |wanted: &str| {
        let mut world = World::of(5, wanted);
        saved_a_snapshot(&mut world, &World::of(5, THREE).plan());
        titles(&world.plan()).contains(&"save a snapshot and verify it")
    };
    assert!(!saves(THREE) && saves("[cluster]\nmembers = 1\n"));
}

#[test]
fn a_follower_is_replaced_by_removing_it_first() {
    let mut world = World::bootstrapped();
    world.intent.replace.insert("orders-1".into());
    let plan = world.plan();
    assert_eq!(
        titles(&plan),
        [
            "save a snapshot and verify it",
            "remove orders-1, so that a new member can take its place",
            "delete PersistentVolumeClaim/etcd-orders/data-orders-1 and the pod of orders-1, then wait until \
             both are recreated",
            "add orders-1 as a learner (only orders-1 may join)",
            "start orders-1 and wait until it has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-1 once it is connected and has caught up",
        ]
    );
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let replaced = Replaced { id: Some(Id(0xa1)), started: true, pvc_uid: Some("claim 1".into()) };
    assert_eq!(plan.resolved_intent.replace["orders-1"], replaced);
    assert!(plan.needs().data_loss.contains("data-orders-1"));
}

#[test]
fn interrupted_replacement_resumes_without_the_flag_and_repeats_no_step() {
    let old = Replaced { id: Some(Id(0xa1)), started: true, pvc_uid: Some("claim 1".into()) };
    let resolved_intent =
        ResolvedIntent { replace: [("orders-1".to_owned(), old)].into(), ..ResolvedIntent::default() };
    let mut world = World::bootstrapped();
    world.journal().run = Some(run(resolved_intent, None));
    world.listed().remove(1);
    assert!(titles(&world.plan()).iter().any(|title| title.contains("data-orders-1 and the pod")));
    // The PVC was already recreated, so it is not deleted again.
    world.pvcs()[1].uid = "claim 1 anew".into();
    let plan = world.plan();
    assert_eq!(titles(&plan)[0], "add orders-1 as a learner (only orders-1 may join)");
    assert!(plan.steps[0].before.contains(&Precondition::PvcIsNot { ordinal: 1, uid: "claim 1".into() }));
    // A new member with its name votes, so the replacement is done.
    let new = Member { id: Id(0xb1), ..voter(&world.desired, 1) };
    world.listed().insert(1, new);
    world.status("orders-1").member_id = Id(0xb1);
    assert_eq!(titles(&world.plan()), ["record orders-1 in the journal"]);
}

#[test]
fn abandon_cancels_the_replacement_requested_by_an_unfinished_run() {
    let old = Replaced { id: Some(Id(0xa1)), started: true, pvc_uid: Some("claim 1".into()) };
    let resolved_intent =
        ResolvedIntent { replace: [("orders-1".to_owned(), old)].into(), ..ResolvedIntent::default() };
    let mut world = World::bootstrapped();
    world.journal().run = Some(run(resolved_intent, None));
    assert!(!world.plan().steps.is_empty());
    world.intent.abandon = true;
    assert!(world.plan().is_empty());
}

#[test]
fn replace_is_blocked_if_no_node_can_run_the_new_member() {
    let mut world = World::bootstrapped();
    world.intent.replace.insert("orders-1".into());
    world.nodes()[1].ready = false;
    assert_eq!(codes(&world.plan()), ["plan::no_node"]);
}

#[test]
fn member_cannot_be_replaced_if_it_is_unknown_or_leaving_or_the_only_one() {
    let mut world = World::bootstrapped();
    world.intent.replace.insert("orders-3".into());
    assert_eq!(
        reasons(&world.plan()),
        [("plan::no_such_member", "there is no member `orders-3` to replace")]
    );
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    world.intent.replace.insert("orders-0".into());
    assert_eq!(codes(&world.plan()), ["plan::only_member"]);
    let mut world = World::of(5, THREE);
    world.intent.replace.insert("orders-4".into());
    assert_eq!(codes(&world.plan()), ["plan::leaves_anyway"]);
}

#[test]
fn only_voter_can_be_replaced_only_if_the_learner_stays() {
    for (members, expected) in [(1, &["plan::only_member"][..]), (3, &[])] {
        let mut world = World::of(2, &format!("[cluster]\nmembers = {members}\n"));
        (world.listed()[1].role, world.status("orders-1").role) = (Role::Learner, Role::Learner);
        world.intent.replace.insert("orders-0".into());
        assert_eq!(codes(&world.plan()), expected);
    }
}

#[test]
fn interrupted_replacement_of_both_members_resumes_while_one_is_removed() {
    let old = |ordinal: u64| {
        let pvc_uid = Some(format!("claim {ordinal}"));
        (format!("orders-{ordinal}"), Replaced { id: Some(Id(0xa0 + ordinal)), started: true, pvc_uid })
    };
    let resolved_intent = ResolvedIntent { replace: [old(0), old(1)].into(), ..ResolvedIntent::default() };
    let mut world = World::of(2, "[cluster]\nmembers = 2\n");
    world.journal().run = Some(run(resolved_intent, None));
    world.listed().remove(1);
    let plan = world.plan();
    assert_eq!(reasons(&plan), []);
    assert!(position(&plan, "promote orders-1") < position(&plan, "remove orders-0"), "{:#?}", titles(&plan));
}

#[test]
fn replacing_dead_members_requires_a_quorum_of_healthy_voters() {
    let dead = |members: usize, unresponsive: &[&str]| {
        let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n"));
        world.live.nodes = Fetched::Found((1..=9).map(node).collect());
        for name in unresponsive {
            world.etcd_state().statuses.insert((*name).into(), Err("timed out".into()));
            world.intent.replace.insert((*name).into());
        }
        world.plan()
    };
    assert!(dead(3, &["orders-1"]).is_applicable());
    let two = dead(5, &["orders-1", "orders-3"]);
    assert!(two.is_applicable(), "{:?}", two.blocked);
    assert_eq!(
        titles(&two)[1..3],
        [
            "remove orders-1, so that a new member can take its place",
            "remove orders-3, so that a new member \
                                                                      can take its place"
        ]
    );
    let reason = "only 1 of 2 voters is known to be healthy, but removing orders-1 needs 2: orders-1 does not answer: timed out";
    assert_eq!(reasons(&dead(2, &["orders-1"])), [("plan::unhealthy", reason)]);
}

#[test]
fn lagging_voter_can_be_replaced_but_blocks_replacing_another() {
    let behind = |replaced: &str| {
        let mut world = World::bootstrapped();
        world.status("orders-1").raft_applied_index = 3;
        world.intent.replace.insert(replaced.into());
        world.plan()
    };
    let reason = "only 2 of 3 voters are known to be healthy, but removing orders-2 needs 3: orders-1 is not keeping up with the leader: it is \
                  4 entries behind";
    assert_eq!(reasons(&behind("orders-2")), [("plan::unhealthy", reason)]);
    assert!(behind("orders-1").is_applicable());
}

#[test]
fn mixed_minor_versions_block_a_scale_down() {
    let mut world = World::of(5, THREE);
    world.status("orders-1").version = "3.7.3".into();
    let reason = "the members run different minor versions of etcd: orders-0 3.6.18, orders-1 3.7.3, \
                  orders-2 3.6.18, orders-3 3.6.18, orders-4 3.6.18";
    assert_eq!(reasons(&world.plan()), [("plan::version_skew", reason)]);
}

#[test]
fn scale_down_removes_a_dead_member_before_healthy_ones() {
    let mut world = World::of(5, THREE);
    world.etcd_state().statuses.insert("orders-3".into(), Err("timed out".into()));
    let plan = world.applicable_plan();
    assert_eq!(
        titles(&plan)[1..],
        [
            "remove orders-3, which is unhealthy",
            "remove orders-4, replicas 5 -> 4, then wait until its pod is gone",
            "replicas 4 -> 3: etcd does not list orders-3",
            "apply PodDisruptionBudget/etcd-orders/orders: 2 of 3 must stay up",
        ]
    );
}

#[test]
fn scale_down_proceeds_if_a_leaving_member_has_no_pvc_or_was_already_removed() {
    let mut world = World::of(5, THREE);
    world.pvcs().remove(3);
    assert!(world.plan().is_applicable(), "{:?}", world.plan().blocked);
    world.listed().remove(3);
    assert!(world.plan().is_applicable(), "{:?}", world.plan().blocked);
}

#[test]
fn stale_members_in_the_journal_do_not_raise_the_replica_count() {
    let mut world = World::of(5, THREE);
    world.listed().truncate(3);
    world.pods().truncate(3);
    world.stateful_set()["spec"]["replicas"] = json!(3);
    let plan = world.plan();
    let raised = plan.steps.iter().flat_map(|step| &step.actions).any(|action| {
        matches!(action, Action::Apply { object, .. } if object.body["spec"]["replicas"].as_u64() > Some(3))
    });
    assert!(plan.is_applicable() && !raised, "{:?} {:?}", plan.blocked, plan.steps);
}

#[test]
fn dead_member_can_be_replaced_even_if_its_pod_has_an_outdated_template() {
    let mut world = World::bootstrapped();
    world.etcd_state().statuses.insert("orders-1".into(), Err("timed out".into()));
    (world.pods()[1].ready, world.pods()[1].revision) = (false, Some("orders-5b".into()));
    world.intent.replace.insert("orders-1".into());
    assert_eq!(titles(&world.plan())[1], "remove orders-1, so that a new member can take its place");
}

#[test]
fn replace_rejects_a_member_that_has_not_joined_yet() {
    let mut world = World::wanting("[cluster]\nmembers = 5\n");
    world.intent.replace.insert("orders-4".into());
    assert_eq!(codes(&world.plan()), ["plan::no_such_member"]);
}

#[test]
fn plan_digest_covers_the_uid_of_a_pvc_to_delete() {
    let with = |uid: &str| {
        let mut world = World::wanting("[cluster]\nmembers = 4\n");
        let mut old = pvc(&world.desired, 3);
        old.uid = uid.into();
        world.pvcs().push(old);
        world.plan().into_draft().digest
    };
    assert_ne!(with("a"), with("b"));
}

#[test]
fn scale_down_does_not_delete_a_pvc_of_unknown_origin() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n[storage]\non_scale_down = \"delete\"\n");
    let mut foreign = pvc(&world.desired, 6);
    foreign.cluster_id = None;
    world.pvcs().push(foreign);
    assert!(!world.plan().needs().data_loss.contains("data-orders-6"));
}

#[test]
fn alarm_blocks_a_scale_down_unless_the_corrupt_member_is_being_removed() {
    let mut world = World::of(5, THREE);
    let alarm = |id: u64, name: &str| Alarm { member_id: Id(id), name: name.into() };
    world.etcd_state().alarms = vec![alarm(0xa4, "CORRUPT")];
    assert!(world.plan().is_applicable(), "{:?}", reasons(&world.plan()));
    assert_eq!(world.plan().into_draft().etcd.map(|etcd| etcd.healthy.len()), Some(4));
    for (alarm, reason, help) in [
        (alarm(0xa1, "CORRUPT"), "CORRUPT on orders-1", "`etcdctl-stack apply FILE --replace orders-1 "),
        (alarm(0xa1, "9"), "9 on orders-1", "fix the cause"),
    ] {
        world.etcd_state().alarms = vec![alarm];
        let plan = world.plan();
        assert!(plan.blocked[0].reason.text().ends_with(reason), "{:?}", plan.blocked);
        assert!(plan.blocked[0].help.as_ref().is_some_and(|found| found.text().contains(help)));
    }
}

#[test]
fn corrupt_member_is_removed_before_other_live_voters() {
    let corrupt = |id: u64| vec![Alarm { member_id: Id(id), name: "CORRUPT".into() }];
    let mut shrinks = World::of(5, THREE);
    shrinks.etcd_state().alarms = corrupt(0xa3);
    let mut one_is_dead = World::of(5, "[cluster]\nmembers = 5\n");
    one_is_dead.live.nodes = Fetched::Found((1..=5).map(node).collect());
    one_is_dead.etcd_state().alarms = corrupt(0xa3);
    one_is_dead.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
    one_is_dead.intent.replace = ["orders-1", "orders-3"].map(str::to_owned).into();
    for (world, place, can_lose) in [(shrinks, 1, 1), (one_is_dead, 2, 0)] {
        let plan = world.unblocked_plan();
        assert!(titles(&plan)[place].starts_with("remove orders-3"), "{:?}", titles(&plan));
        assert_eq!(plan.can_lose, can_lose);
    }
}

#[test]
fn approval_to_remove_a_member_no_longer_applies_if_its_member_id_changes() {
    let mut world = World::of(5, THREE);
    world.etcd_state().statuses.insert("orders-4".into(), Err("connection refused".into()));
    let plan = world.plan();
    let approved = RunRecord {
        actions: action_hashes(&plan.steps),
        removed: removed(&plan.steps).collect(),
        ..run(ResolvedIntent::default(), None)
    };
    assert!(is_left_of(&approved, &plan, false));
    // Someone has replaced it by hand in the meantime.
    world.listed()[4].id = Id(0xff);
    let again = world.plan();
    assert!(resumes(&approved.actions, &action_hashes(&again.steps)));
    assert!(!is_left_of(&approved, &again, false));
}

#[test]
fn scaling_to_one_member_warns_about_downtime_and_lost_redundancy() {
    let warnings = World::wanting("[cluster]\nmembers = 1\n").plan().warning_texts().concat();
    assert!(
        warnings.contains("every restart means downtime, and one member has the only copy"),
        "{warnings}"
    );
}

#[test]
fn replace_flag_is_rejected_if_the_highest_member_was_already_removed() {
    let mut world = World::bootstrapped();
    world.listed().pop();
    world.intent.replace = ["orders-2".to_owned()].into();
    assert!(format!("{:?}", world.plan().blocked).contains("leave out `--replace`"));
}
