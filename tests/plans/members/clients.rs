//! What `status` reports when healthy members may be slow to serve clients.

use etcdctl_stack::report::status::State;

use crate::harness::worlds::World;

fn said(world: &World) -> (State, String) {
    let status = world.report();
    (status.state, format!("{:?}", (status.problems, status.attention, status.remedy)))
}

#[test]
fn pod_resized_to_less_cpu_than_the_stack_requests_needs_attention() {
    let mut world = World::bootstrapped();
    world.pods()[1].counted =
        ["requests.cpu", "limits.cpu"].map(|name| (name.to_owned(), "10m".parse().unwrap())).into();
    assert!(said(&world).1.contains("orders-1 is limited to 10m of cpu"), "{:?}", said(&world));
}
