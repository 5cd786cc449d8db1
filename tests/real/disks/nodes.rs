//! Tests disks that have to follow their members to other nodes. These tests must not run in parallel with others.

use super::{Driver, node_of, volumes};
use crate::{
    guard::drains::Drained,
    harness::{
        cleaning::Finally,
        kubernetes::{Place, kubectl, wait_until},
        load::Load,
        nodes::{Cut, is_ready, nodes},
    },
};

/// Disks that can move between all nodes, as they can within one zone.
const MOVABLE: [&str; 3] = ["-zonal=false", "-delay", "3s"];

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_members_keep_their_disks_as_each_node_is_drained() {
    let Some(driver) = Driver::start(&MOVABLE) else { return };
    let place = Place::applied("orders", &driver.stack(3, "1Gi"));
    let load = Load::start(&place);
    let kept = volumes(&place);
    for node in nodes() {
        let _drained = load.during(&format!("{node} is drained"), || Drained::only(&node, &[]));
        place.is_settled(3);
        assert!((0..3).all(|ordinal| node_of(&place, &place.member(ordinal)) != node));
    }
    assert_eq!(volumes(&place), kept);
    load.finish("every node is drained of its CSI disks");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_member_returns_with_its_disk_after_its_node_is_lost() {
    let Some(driver) = Driver::start(&MOVABLE) else { return };
    let place = Place::applied("orders", &driver.stack(3, "1Gi"));
    let load = Load::start(&place);
    let kept = volumes(&place);
    let member = place.follower();
    let cut = Cut::node_of(&place, &member);
    let node = cut.0.clone();
    wait_until("the node is not Ready", 90, || !is_ready(&node));

    // The new pod cannot have the disk as long as the lost node might still be using it.
    place.kubectl(&["delete", "pod", &member, "--force", "--grace-period=0"]).expect(0);
    place.sees(&["FailedAttachVolume", "Multi-Attach error"]);

    let taint = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
    let untaint = Finally(|| drop(kubectl(&["taint", "node", &node, &format!("{taint}-")])));
    kubectl(&["taint", "node", &node, taint]).expect(0);
    wait_until("the member runs on another node", 240, || place.is_ready(&member));
    assert_ne!(node_of(&place, &member), node);
    load.lap("a node is lost");

    drop(untaint);
    cut.heal(&place, &member);
    place.is_settled(3);
    assert_eq!(volumes(&place), kept);
    load.finish("a node with a CSI disk is lost");
}
