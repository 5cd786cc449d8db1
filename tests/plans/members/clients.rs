//! What `status` says when the members are healthy, and their clients fail.

use etcdctl_stack::{
    report::status::{self, State},
    world::observed::Pod,
};

use crate::harness::worlds::{NOW, World};

fn said(world: &World) -> (State, String) {
    let status = status::of(&world.plan(), &world.desired, &world.observed(), NOW);
    (status.state, format!("{:?}", (status.problems, status.attention, status.remedy)))
}

#[test]
fn a_copy_of_a_members_pod_is_taken_out_of_the_service() {
    let mut world = World::founded();
    let copy = Pod { name: "copy".into(), client_port: Some(2379), ..world.pods()[0].clone() };
    world.pods().push(copy);
    let (state, text) = said(&world);
    assert!(state == State::Unhealthy && text.contains(r#""label", "pod", "copy""#), "{text}");
}

#[test]
fn a_certificate_without_the_name_of_the_service_is_a_problem() {
    let mut world = World::founded();
    let key = world.desired.names.server_secret();
    world.certificate(&key).dns_names.retain(|name| name.starts_with('*'));
    let (state, text) = said(&world);
    assert!(state == State::Unhealthy && text.contains("does not name orders.etcd-orders.svc"), "{text}");
}

#[test]
fn a_pod_that_was_resized_below_its_request_needs_attention() {
    let mut world = World::founded();
    world.pods()[1].counted =
        ["requests.cpu", "limits.cpu"].map(|name| (name.to_owned(), "10m".parse().unwrap())).into();
    assert!(said(&world).1.contains("orders-1 is limited to 10m of cpu"), "{:?}", said(&world));
}

#[test]
fn a_pod_that_the_stateful_set_has_let_go_of_gets_its_labels_back() {
    let mut world = World::founded();
    world.pods()[2].owner = None;
    world.body(&world.desired.names.stateful_set())["status"]["replicas"] = 2.into();
    assert!(said(&world).1.contains("label pod orders-2 --overwrite app.kubernetes.io/component=etcd"));
}
