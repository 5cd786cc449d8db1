//! Plans after manual changes: a scaled StatefulSet, an edited bootstrap ConfigMap, or a member added
//! directly to etcd.

use etcdctl_stack::{
    plan::{Action, Tally},
    value::member::{Id, Member, Role},
    world::observed::{Conflict, DryRun, Fetched},
};
use serde_json::json;

use crate::harness::{
    leaked::LeakedText as _,
    worlds::{CLUSTER, World, codes, node, reasons, stranger, titles, voter},
};

/// `kubectl scale` as the API server remembers it.
fn scaled_by_hand(world: &mut World, replicas: usize) {
    let body = world.stateful_set();
    body["spec"]["replicas"] = json!(replicas);
    body["metadata"]["managedFields"] = json!([
        { "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": { "f:spec": { "f:replicas": {} } } },
        { "manager": "kubectl", "operation": "Update", "subresource": "scale", "time": "2026-11-20T18:25:21Z",
          "fieldsV1": { "f:spec": { "f:replicas": {} } } },
    ]);
}

fn take_replicas(world: &mut World) {
    world.intent.take.insert("StatefulSet/orders:spec.replicas@kubectl".parse().expect("a field"));
}

#[test]
fn manual_scale_down_is_reverted_only_with_the_take_flag_for_replicas() {
    for replicas in [0, 1, 2] {
        let mut world = World::bootstrapped();
        scaled_by_hand(&mut world, replicas);
        let reason = "`spec.replicas` of `StatefulSet/etcd-orders/orders` was set by kubectl, and the plan \
                      would change it";
        assert_eq!(reasons(&world.plan()), [("plan::conflict", reason)]);
        let facts = &world.plan().blocked[0].facts;
        let texts: Vec<&str> = facts.iter().map(|fact| fact.text.leaked_text()).collect();
        let set_by = "kubectl (subresource scale), 2026-11-20T18:25:21Z";
        assert_eq!(texts[..3], ["3", replicas.to_string().as_str(), set_by]);
        take_replicas(&mut world);
        let plan = world.plan();
        assert!(plan.is_applicable(), "{:?} {:?}", plan.blocked, plan.failed_reads);
        assert!(
            titles(&plan)[0].starts_with(&format!("replicas {replicas} -> 3: bring orders-")),
            "{:?}",
            titles(&plan)
        );
        let taken = plan.steps[0]
            .actions
            .iter()
            .any(|action| matches!(action, Action::Apply { take, .. } if take.len() == 1));
        assert!(taken, "{:?}", plan.steps[0].actions);
    }
}

#[test]
fn reverting_a_manual_scale_down_does_not_bring_back_a_member_without_a_pvc() {
    for (members, lost) in [(3, 2), (5, 3)] {
        let mut world = World::of(members, &format!("[cluster]\nmembers = {members}\n"));
        world.live.nodes = Fetched::Found((1..=members).map(node).collect());
        scaled_by_hand(&mut world, lost);
        take_replicas(&mut world);
        world.pods().truncate(lost);
        world.pvcs().remove(lost);
        (lost..members).for_each(|gone| drop(world.etcd_state().statuses.remove(&format!("orders-{gone}"))));
        world.intent.replace.insert(format!("orders-{lost}"));
        let plan = world.unblocked_plan();
        let back = (members == 5).then_some("replicas 3 -> 5: bring orders-4 back with its data");
        let remove = format!("remove orders-{lost}, so that a new member can take its place");
        let add = format!("add orders-{lost} as a learner (only orders-{lost} may join)");
        let first: Vec<&str> =
            back.into_iter().chain(["save a snapshot and verify it", &remove, &add]).collect();
        assert_eq!(titles(&plan)[..first.len()], first);
        assert_eq!(plan.steps[0].tally.map(|tally| tally.can_lose), Some(members / 2 - 1));
    }
}

#[test]
fn manual_scale_up_is_reverted_to_match_the_member_list() {
    let mut world = World::bootstrapped();
    scaled_by_hand(&mut world, 4);
    take_replicas(&mut world);
    assert_eq!(titles(&world.plan()), ["replicas 4 -> 3: etcd does not list orders-3"]);
    assert_eq!(CLUSTER, Id(0xc1));
}

#[test]
fn foreign_edit_of_initial_cluster_blocks_a_scale_up_without_the_take_flag() {
    let mut world = World::wanting("[cluster]\nmembers = 5\n");
    let key = world.desired.names.bootstrap();
    world.body(&key)["metadata"]["managedFields"] = json!([
        { "manager": "kubectl-patch", "operation": "Update", "fieldsV1": { "f:data": { "f:initial-cluster": {} } } },
    ]);
    let reason = "`data.initial-cluster` of `ConfigMap/etcd-orders/orders-bootstrap` was set by \
                  kubectl-patch, and the plan would change it";
    assert_eq!(reasons(&world.plan()), [("plan::conflict", reason)]);
    // The dry run may meet the same field.
    let conflicts = vec![Conflict { field: "data.initial-cluster".into(), manager: "kubectl-patch".into() }];
    let forced = Box::new(world.observed().dry_runs[&key].clone());
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    assert_eq!(reasons(&world.plan()), [("plan::conflict", reason)]);
    let take = "ConfigMap/orders-bootstrap:data.initial-cluster@kubectl-patch";
    world.intent.take.insert(take.parse().expect("a field"));
    assert!(world.plan().is_applicable(), "{:?}", reasons(&world.plan()));
}

#[test]
fn unknown_learner_can_be_removed_from_a_single_member_cluster() {
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    world.listed().push(stranger(Role::Learner));
    world.intent.remove.insert(Id(0xbad));
    assert!(world.plan().is_applicable(), "{:?}", world.plan().blocked);
}

#[test]
fn unknown_member_is_removed_by_id_unless_it_is_the_leader() {
    let mut world = World::bootstrapped();
    world.listed().push(stranger(Role::Voter));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::foreign_member"]);
    assert_eq!(plan.blocked[0].help_message().text(), "`etcdctl-stack apply FILE --remove bad` removes it");
    world.intent.remove.insert(Id(0xbad));
    let title = "remove member bad at https://10.0.0.9:2380, which does not belong to this stack";
    // Until then, four voters need three pods.
    let budget = "apply PodDisruptionBudget/etcd-orders/orders";
    let lowered = format!("{budget}: 2 of 3 must stay up");
    assert_eq!(titles(&world.plan()), [budget, "save a snapshot and verify it", title, &lowered]);
    // It votes, but its health is unknown.
    assert_eq!(world.plan().steps[1].tally, Some(Tally { voters: 4, quorum: 3, can_lose: 0 }));
    for name in ["orders-0", "orders-1", "orders-2"] {
        world.status(name).leader = Id(0xbad);
    }
    assert!(codes(&world.plan()).contains(&"plan::stranger_leads"), "{:?}", reasons(&world.plan()));
    world.intent.remove = [Id(0xa1)].into();
    assert_eq!(codes(&world.plan()), ["plan::no_such_member", "plan::foreign_member"]);
}

#[test]
fn voter_that_never_started_blocks_the_plan_until_it_is_replaced() {
    let mut world = World::wanting("[cluster]\nmembers = 4\n");
    let unstarted = Member { name: String::new(), client_urls: Vec::new(), ..voter(&world.desired, 3) };
    world.listed().push(unstarted);
    assert_eq!(codes(&world.plan())[0], "plan::unstarted_voter");
    world.intent.replace.insert("orders-3".into());
    let plan = world.applicable_plan();
    assert_eq!(titles(&plan)[2], "remove orders-3, so that a new member can take its place");
}

#[test]
fn unstarted_voter_that_takes_the_quorum_of_a_single_member_is_named_in_the_help() {
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    let unstarted = Member { name: String::new(), client_urls: Vec::new(), ..voter(&world.desired, 1) };
    world.listed().push(unstarted);
    world.etcd_state().linearizable = false;
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::unstarted_voter", "plan::no_quorum"]);
    let help = plan.blocked[0].help_message();
    assert!(help.text().contains("apply FILE --replace orders-1`"), "{help:?}");
}
