//! Tests the guard when nodes are drained, partitioned or deleted. These tests must not run in parallel
//! with others.

use std::{thread, time::Duration};

use super::{Log, MEMORY, bucket, guarded};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, kubectl, may_break, skip_unless_may_break},
    load::Load,
    nodes::{Cut, Registered, nodes},
    s3::server,
};

const PODS: &str = "repairs = [\"lost-pod\"]";

/// A node that takes no pods until this is dropped.
pub struct Drained(String);

impl Drained {
    pub fn only(node: &str, flags: &[&str]) -> Self {
        let drained = Drained(node.to_owned());
        kubectl(&[&["drain", node, "--delete-emptydir-data", "--force", "--timeout=240s"], flags].concat())
            .expect(0);
        drained
    }
}

impl Drop for Drained {
    fn drop(&mut self) {
        kubectl(&["uncordon", &self.0]);
    }
}

/// Drains every node in turn, as an upgrade of Kubernetes does: only the budget holds the next drain.
fn drain_all(place: &Place) {
    let (load, _log) = (Load::start(place), Log(place));
    let pods = |place: &Place| (0..3).map(|one| place.uid("pod", &place.member(one))).collect::<Vec<_>>();
    let before = pods(place);
    for node in nodes() {
        load.during(&format!("{node} is drained"), || drop(Drained::only(&node, &[])));
    }
    place.until("all members are back", 180, || {
        (0..3).all(|one| place.is_ready(&place.member(one)))
            && !place.journal()["run"]["finished_at"].is_null()
    });
    assert!(pods(place).iter().all(|pod| !before.contains(pod)), "a member was never evicted");
    let proofs = place.proofs("lost-pod").join("\n");
    for member in (0..3).map(|one| place.member(one)) {
        assert!(proofs.contains(&format!("{member} kept its data in its pod")), "{proofs}");
    }
    place.ends_well(3);
    let verdict = load.finish("every node is drained");
    assert!(verdict.longest_gap < Duration::from_secs(10), "the quorum was lost: {verdict}");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn alone_guard_repairs_in_memory_members_as_each_node_is_drained() {
    if may_break("drained nodes") {
        drain_all(&guarded(MEMORY, PODS));
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_guard_replaces_a_partitioned_member_only_after_its_node_is_deleted() {
    skip_unless_may_break!("a node that is deleted");
    let server = server();
    let place = guarded(&bucket(&server), "repairs = [\"lost-node\", \"lost-volume\"]\nwait = \"10s\"");
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let load = Load::start(&place);
    let node_of = |member: &String| place.get("pod", member)["spec"]["nodeName"].as_str().map(str::to_owned);
    let mut members: Vec<String> = (0..3).map(|one| place.member(one)).collect();
    let nodes: Vec<_> = members.iter().map(node_of).collect();
    let of_guard = place.guard_pod()["spec"]["nodeName"].as_str().map(str::to_owned);
    let is_alone = |node: &Option<String>| nodes.iter().filter(|other| *other == node).count() == 1;
    members.retain(|member| is_alone(&node_of(member)) && node_of(member) != of_guard);
    let member = members.first().expect("a member with a node of its own");
    let pvc = place.uid("pvc", &place.pvc(member));
    let _node = Registered::as_it_is(&place, &node_of(member).expect("a node"));
    let cut = Cut::node_of(&place, member);
    place.tells("RepairBlocked", "no proof that its data is lost");
    // Twice `guard.wait`.
    thread::sleep(Duration::from_secs(20));
    assert_eq!(place.writes_of_guard(), ["create events"]);

    place.expect_repair("lost-node", 3, || drop(kubectl(&["delete", "node", &cut.0]).expect(0)));
    assert_ne!(place.uid("pvc", &place.pvc(member)), pvc);
    place.ends_well(3);
    load.finish("a node is deleted");
}
