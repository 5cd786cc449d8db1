//! Tests disks that have to follow their members to other nodes. These tests must not run in parallel with others.

use super::{Driver, node_of, volumes};
use crate::{
    guard::drains::Drained,
    harness::{
        cleaning::Finally,
        kubernetes::{Place, kubectl, wait_until},
        load::Load,
        nodes::{Cut, is_ready},
    },
};

/// Disks that can move between all nodes, as they can within one zone.
const MOVABLE: [&str; 3] = ["-zonal=false", "-delay", "3s"];

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_members_keep_their_disks_when_a_node_is_lost_or_drained() {
    let Some(driver) = Driver::start(&MOVABLE) else { return };
    let place = Place::applied("orders", &driver.stack(3, "1Gi"));
    let load = Load::start(&place);
    let kept = volumes(&place);
    let member = place.follower();
    returns_after_its_node_is_lost(&place, &load, &member);
    // The member that has moved stays where it is, because the lost node may still have its disk mounted.
    let shared = node_of(&place, &member);
    let other = member_nodes(&place).into_iter().find(|node| *node != shared).expect("a second node");
    let _drained = load.during(&format!("{other} is drained"), || Drained::only(&other, &[]));
    place.is_settled(3);
    assert!(!member_nodes(&place).contains(&other));
    assert_eq!(volumes(&place), kept);
    load.finish("nodes with CSI disks are lost and drained");
}

fn member_nodes(place: &Place) -> [String; 3] {
    [0, 1, 2].map(|ordinal| node_of(place, &place.member(ordinal)))
}

fn returns_after_its_node_is_lost(place: &Place, load: &Load, member: &str) {
    let cut = Cut::node_of(place, member);
    let node = cut.0.clone();
    wait_until("the node is not Ready", 90, || !is_ready(&node));

    // The new pod cannot have the disk as long as the lost node might still be using it.
    place.kubectl(&["delete", "pod", member, "--force", "--grace-period=0"]).expect(0);
    place.sees(&["FailedAttachVolume", "attached to another node"]);
    assert!(place.status()["last_resort"].is_null(), "the member has its data, and only has to wait");

    let taint = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
    let untaint = Finally(|| drop(kubectl(&["taint", "node", &node, &format!("{taint}-")])));
    kubectl(&["taint", "node", &node, taint]).expect(0);
    wait_until("the member runs on another node", 240, || place.is_ready(member));
    assert_ne!(node_of(place, member), node);
    load.lap("a node is lost");

    drop(untaint);
    cut.heal(place, member);
    place.is_settled(3);
}
