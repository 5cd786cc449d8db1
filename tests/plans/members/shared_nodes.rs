//! The warning for plans that have to put two members on one node.

use etcdctl_stack::{
    plan::WarningCode,
    world::observed::{Fetched, Volume},
};
use serde_json::Value;

use super::room::{label, volume};
use crate::harness::worlds::{World, node, stack};

const PREFERRED: &str = "[placement]\nnodes = 'preferred'\n";
const LOSES_QUORUM: &str = "members will share a node, because no node without a member could run orders-2. The \
    failure of one node can then cost the cluster its quorum. To avoid that, first add nodes that `[placement]` allows";

fn warning(world: &World) -> Option<String> {
    let plan = world.unchecked_plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let warning = plan.warnings.iter().find(|warning| warning.code == WarningCode::MembersShareNode)?;
    Some(warning.message.text())
}

/// The stack file adds a node selector, which excludes the node of `orders-2`.
fn narrowed_to_two_nodes(placement: &str) -> World {
    let mut world = World::applied(PREFERRED);
    world.desired = stack(&format!("{PREFERRED}node_selector = {{ pool = 'etcd' }}\n{placement}"));
    [1, 2].into_iter().for_each(|number| label(&mut world, number, "pool", "etcd"));
    world
}

fn replacing_the_last(mut world: World) -> World {
    world.intent.replace.insert("orders-2".into());
    world
}

#[test]
fn replacement_warns_if_every_allowed_node_has_a_member() {
    let mut world = replacing_the_last(narrowed_to_two_nodes(""));
    assert_eq!(warning(&world).as_deref(), Some(LOSES_QUORUM));
    world.nodes().push(node(4));
    label(&mut world, 4, "pool", "etcd");
    assert_eq!(warning(&world), None);
}

#[test]
fn replacement_warns_if_the_only_free_volume_is_beside_another_member() {
    let mut world = replacing_the_last(World::applied(PREFERRED));
    assert_eq!(warning(&world), None);
    let spare = Volume { name: "spare".into(), ..volume(1, true) };
    world.live.volumes = Fetched::Found((1..=3).map(|number| volume(number, false)).chain([spare]).collect());
    assert_eq!(warning(&world).as_deref(), Some(LOSES_QUORUM));
}

#[test]
fn restart_warns_if_it_moves_a_member_to_the_node_of_another() {
    let mut world = narrowed_to_two_nodes("");
    let anywhere = |number| Volume { nodes: Value::Null, ..volume(number, false) };
    world.live.volumes = Fetched::Found((1..=3).map(anywhere).collect());
    assert_eq!(warning(&world).as_deref(), Some(LOSES_QUORUM));
}

#[test]
fn restart_does_not_warn_of_members_that_already_share_a_node() {
    let mut world = World::applied(PREFERRED);
    world.desired = stack(&format!("{PREFERRED}[etcd]\nquota = '1Gi'\n"));
    world.pods()[2].node = Some("node-1".into());
    assert_eq!(warning(&world), None);
}

#[test]
fn new_stack_warns_if_it_has_more_members_than_nodes() {
    let mut world = World::with_namespace();
    world.desired = stack(PREFERRED);
    assert_eq!(warning(&world), None);
    world.nodes().pop();
    assert_eq!(warning(&world).as_deref(), Some(LOSES_QUORUM));
}

#[test]
fn scale_up_says_how_many_members_one_node_takes_down_if_the_quorum_survives() {
    let mut world = World::applied(PREFERRED);
    world.desired = stack(&format!("[cluster]\nmembers = 5\n{PREFERRED}"));
    assert_eq!(
        warning(&world).as_deref(),
        Some(
            "members will share a node, because no node without a member could run orders-3 and orders-4. The \
             failure of one node can then stop 2 of the 5 members. To avoid that, first add nodes that \
             `[placement]` allows"
        )
    );
}

#[test]
fn sharing_is_not_stated_as_a_fact_with_an_autoscaler_or_unread_nodes() {
    let mut world = replacing_the_last(narrowed_to_two_nodes("autoscaler = true\n"));
    assert_eq!(warning(&world), Some(LOSES_QUORUM.replace("will share", "may share")));
    world.live.nodes = Fetched::Failed("not allowed to list nodes".into());
    assert_eq!(warning(&world), None);
}
