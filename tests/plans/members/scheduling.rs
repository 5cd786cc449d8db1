//! Tests the node check of restarts, with anti-affinity and with constraints that others have added.

use etcdctl_stack::{
    plan::{CheckKind, CheckOutcome, Remedy, remedy},
    world::observed::{Fetched, Volume},
};
use serde_json::json;

use super::room::{label, volume};
use crate::harness::{
    edits::{edits_pod, sets},
    faults::waiting,
    worlds::{NOW, World, node, reasons, stack},
};

const SHARED_NODES: &str = "[placement]\nnodes = 'preferred'\n";
const TAKE_SELECTOR: &str = "--take 'StatefulSet/orders:spec.template.spec.nodeSelector@kubectl-edit'";

/// Three members on node-1, whose stack file now wants a node for each.
fn spreading_out() -> World {
    let mut world = World::applied(SHARED_NODES);
    world.pods().iter_mut().for_each(|pod| pod.node = Some("node-1".into()));
    world.desired = stack("");
    world
}

#[test]
fn new_anti_affinity_blocks_a_restart_if_the_volumes_share_a_node() {
    let mut world = spreading_out();
    let on_first_node = |number| Volume { nodes: volume(1, false).nodes, ..volume(number, false) };
    world.live.volumes = Fetched::Found((1..=3).map(on_first_node).collect());
    let reason =
        "no node could run orders-2 again: 1 ruled out by pod anti-affinity; 2 without access to its volume";
    assert_eq!(reasons(&world.plan())[0], ("plan::no_node", reason));
}

#[test]
fn new_anti_affinity_allows_a_restart_only_if_every_member_finds_a_node() {
    let mut world = spreading_out();
    assert_eq!(reasons(&world.plan()), []);
    world.live.nodes = Fetched::Found(vec![node(1), node(2)]);
    assert_eq!(reasons(&world.plan())[0].0, "plan::no_node");
}

#[test]
fn anti_affinity_of_a_running_pod_blocks_a_replacement_on_its_node() {
    let mut world =
        World::wanting(&format!("{SHARED_NODES}node_selector = {{ 'kubernetes.io/hostname' = 'node-2' }}\n"));
    world.intent.replace.extend(["orders-0".into(), "orders-2".into()]);
    let plan = world.plan();
    assert!(
        plan.blocked[0].reason.text().ends_with("1 ruled out by the anti-affinity of a running pod"),
        "{:?}",
        plan.blocked
    );
}

pub fn with_foreign_selector() -> World {
    let mut world = World::bootstrapped();
    let stateful_set = world.desired.names.stateful_set();
    sets(&mut world, &stateful_set, "etcdctl-stack", json!({}));
    edits_pod(&mut world, json!({ "f:nodeSelector": {} }), |pod| {
        pod["nodeSelector"] = json!({ "pool": "nope" })
    });
    world.keeps_template("orders-7d");
    label(&mut world, 1, "pool", "general");
    world
}

#[test]
fn foreign_node_selector_blocks_a_restart_and_names_the_flag_that_removes_it() {
    let plan = with_foreign_selector().plan();
    let reason = "no node could run a member again: 3 excluded by the pod template";
    assert_eq!(reasons(&plan), [("plan::no_node", reason)]);
    assert_eq!(plan.blocked[0].facts[0].text.text(), TAKE_SELECTOR);
}

#[test]
fn member_that_a_foreign_node_selector_keeps_pending_gets_the_flag_as_advice() {
    let mut world = with_foreign_selector();
    world.etcd_state().statuses.insert("orders-2".into(), Err("its pod is Pending".into()));
    let pod = &mut world.pods()[2];
    let message = "3 node(s) didn't match Pod's node affinity/selector";
    pod.problem = waiting("Unschedulable", message);
    pod.ready = false;
    pod.node = None;
    pod.revision = Some("orders-7d".into());
    let advice = remedy(&world.desired, &world.observed(), &world.plan(), NOW);
    let Some(Remedy::Apply { flags, .. }) = advice else { panic!("{advice:?}") };
    assert_eq!(flags, [TAKE_SELECTOR.replace('\'', "")]);
}

#[test]
fn restart_lists_the_node_check_as_not_checked_if_nodes_cannot_be_listed() {
    let mut world = World::wanting("[etcd]\nlog_level = 'warn'\n");
    world.live.nodes = Fetched::Failed("not allowed to list nodes".into());
    let plan = world.plan();
    assert!(
        plan.checks
            .iter()
            .any(|check| check.kind == CheckKind::Nodes && check.outcome == CheckOutcome::Unchecked)
    );
}
