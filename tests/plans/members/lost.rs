//! Plans for members that have lost their data. The plan reports the loss and suggests a fix, but only
//! applies the fix on request.

use etcdctl_stack::value::member::Role;

use crate::{
    harness::{
        faults::dies,
        warnings::{WarningTexts, warns_of},
        worlds::{NOW, World, codes, reasons, stops, titles},
    },
    texts::Texts as _,
};

const EMPTY: &str = r#"{"level":"fatal","msg":"discovery failed","error":"couldn't find local name \"orders-1\" in the initial cluster configuration"}"#;

#[test]
fn wiped_volume_blocks_the_plan_and_suggests_replace() {
    let mut world = World::bootstrapped();
    dies(&mut world, 1, EMPTY);
    stops(
        &world,
        "plan::member_lost",
        "orders-1 is lost: its volume is empty or has no write-ahead log, and the cluster is sealed: members without data cannot start",
    );
    let help = world.plan().blocked[0].help_message().text();
    assert!(
        help.contains("`etcdctl-stack apply FILE --replace orders-1 --allow-data-loss data-orders-1`"),
        "{help}"
    );
    world.intent.replace.insert("orders-1".into());
    let plan = world.applicable_plan();
    // Two of three serve: no other can be lost until the new one votes.
    let can_lose: Vec<usize> = plan.steps.iter().filter_map(|step| Some(step.tally?.can_lose)).collect();
    assert_eq!((plan.can_lose, can_lose.first(), can_lose.last()), (0, Some(&0), Some(&1)));
}

#[test]
fn scale_down_removes_a_member_that_lost_its_data_without_replacing_it() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n");
    dies(&mut world, 4, EMPTY);
    // On a node that nobody knows, it might still serve.
    world.pods()[4].node = world.pods()[0].node.clone();
    let plan = world.plan();
    assert_eq!((reasons(&plan), titles(&plan)[1]), (vec![], "remove orders-4, which is unhealthy"));
}

#[test]
fn scaled_down_member_is_brought_back_before_a_lost_member_is_replaced() {
    let mut world = World::bootstrapped();
    dies(&mut world, 1, EMPTY);
    world.stateful_set()["spec"]["replicas"] = 2.into();
    world.pods().pop();
    let etcd_state = world.etcd_state();
    etcd_state.linearizable = false;
    etcd_state.statuses.remove("orders-2");
    let plan = world.plan();
    assert_eq!(titles(&plan), ["replicas 2 -> 3: bring orders-2 back with its data"]);
    warns_of(&plan, "orders-1 cannot restart with its data");
}

#[test]
fn single_member_is_reported_to_have_lost_its_data_only_once_its_pvc_is_recreated() {
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    dies(&mut world, 0, EMPTY);
    world.etcd_state().linearizable = false;
    // It says the same if only its log is gone.
    let reason = "the cluster has no quorum, because orders-0 cannot start again";
    assert_eq!(reasons(&world.plan()), [("plan::no_quorum", reason)]);
    world.pvcs()[0].uid.push('x');
    world.pvcs()[0].cluster_id = None;
    let plan = world.plan();
    assert_eq!(reasons(&plan), [("plan::data_gone", "orders-0, the only member, has lost its data")]);
    assert!(plan.blocked[0].help_message().text().contains("--restore SNAPSHOT"));
}

#[test]
fn recovery_is_suggested_instead_of_replacement_when_two_of_three_volumes_are_wiped() {
    let mut world = World::bootstrapped();
    dies(&mut world, 0, EMPTY);
    dies(&mut world, 1, EMPTY);
    world.etcd_state().linearizable = false;
    world.intent.replace = ["orders-0".to_owned(), "orders-1".to_owned()].into();
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::no_quorum"]);
    assert!(plan.steps.is_empty());
    let help = plan.blocked[0].help_message().text();
    assert!(help.contains("do not restart orders-2") && help.contains("--recover`"), "{help}");
    let status = etcdctl_stack::report::status::of(&plan, &world.desired, &world.observed(), NOW);
    assert_eq!(status.notes.texts(), [help]);
    assert!(reasons(&plan)[0].1.contains("orders-0, orders-1 cannot start again"), "{:?}", reasons(&plan));
}

#[test]
fn quorum_must_be_regained_before_a_member_that_lost_its_data_is_replaced() {
    let mut world = World::bootstrapped();
    dies(&mut world, 1, EMPTY);
    // Between two starts, it does not answer.
    world.etcd_state().statuses.insert("orders-0".into(), Err("connection refused".into()));
    world.pods()[0].ready = false;
    world.etcd_state().linearizable = false;
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::member_lost", "plan::no_quorum"]);
    let unresponsive = "not answering: orders-0, orders-1 (exit code 1: its volume is empty";
    assert!(reasons(&plan)[1].1.contains(unresponsive), "{:?}", reasons(&plan));
    assert!(plan.steps.is_empty());
    // A restart may bring the quorum back, and the lost member has to wait for that.
    world.intent.restart = true;
    let plan = world.plan();
    assert_eq!(titles(&plan), ["restart orders-0, which currently serves no requests"]);
    assert!(
        !plan.complete && plan.warning_texts().concat().contains("orders-1 cannot restart with its data")
    );
}

#[test]
fn restart_to_regain_quorum_skips_a_member_whose_pvc_was_recreated() {
    let mut world = World::bootstrapped();
    world.pvcs()[0].uid = "claim 0 anew".into();
    for name in ["orders-0", "orders-1"] {
        world.etcd_state().statuses.insert(name.into(), Err("connection refused".into()));
    }
    world.pods().iter_mut().take(2).for_each(|pod| pod.ready = false);
    world.etcd_state().linearizable = false;
    world.intent.restart = true;
    world.intent.replace.insert("orders-0".into());
    assert_eq!(world.plan().restarts(), ["orders-1"]);
}

#[test]
fn responding_learner_is_not_reported_as_lost_even_if_its_pod_still_shows_a_crash() {
    let mut world = World::bootstrapped();
    (world.listed()[2].role, world.status("orders-2").role) = (Role::Learner, Role::Learner);
    let statuses = world.etcd_state().statuses.clone();
    dies(&mut world, 2, EMPTY);
    assert_eq!(codes(&world.plan()), ["plan::member_lost"]);
    world.etcd_state().statuses = statuses;
    assert!(world.plan().is_applicable(), "{:?}", world.plan().blocked);
}

#[test]
fn replace_targets_the_current_uid_of_a_pvc_restored_from_backup() {
    let mut world = World::bootstrapped();
    world.pvcs()[1].uid = "from a backup".into();
    world.intent.replace.insert("orders-1".into());
    assert_eq!(world.plan().resolved_intent.replace["orders-1"].pvc_uid.as_deref(), Some("from a backup"));
}

#[test]
fn plan_suggests_adopting_pvcs_restored_from_a_backup_instead_of_replacing_members() {
    let mut world = World::bootstrapped();
    world.pvcs().iter_mut().for_each(|pvc| pvc.uid.push_str(" from a backup"));
    let help = world.plan().into_draft().blocked.remove(0).help.expect("a way out");
    assert!(help.text().contains("--adopt-restored") && !help.text().contains("--replace"), "{help:?}");
    world.intent.adopt_restored = true;
    assert_eq!(
        world.plan().resolved_intent.adopt.len(),
        3,
        "the run has to record that this data was chosen"
    );
    assert_eq!(
        titles(&world.plan()),
        [0, 1, 2].map(|ordinal| format!("record orders-{ordinal} in the journal"))
    );
    world.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
    assert_eq!(codes(&world.plan()), ["plan::claim_lost"], "only a member that answers shows its data");
}
