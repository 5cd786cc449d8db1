//! Adopting members whose peer URLs do not use their pod's DNS name.

use etcdctl_stack::{plan::Action, world::observed::Lookup};

use super::theirs;
use crate::harness::worlds::{World, reasons, titles};

fn listed_at(scheme: &str) -> World {
    let mut world = theirs();
    world.live.previous_owner = Lookup::Found(Default::default());
    for (member, number) in world.listed().iter_mut().zip(1..) {
        (member.name, member.peer_urls) =
            (format!("n{number}"), vec![format!("{scheme}://10.0.0.{number}:2380")]);
    }
    world
}

#[test]
fn adoption_replaces_ip_addresses_in_peer_urls_with_dns_names() {
    let plan = listed_at("http").plan();
    assert_eq!(reasons(&plan), []);
    assert_eq!(
        titles(&plan)[0],
        "change the peer URL of orders-0 from http://10.0.0.1:2380 to its pod's DNS name"
    );
    let peer_urls = vec!["http://orders-0.orders.etcd-orders.svc:2380".to_owned()];
    assert_eq!(plan.steps[0].actions, [Action::SetPeerUrls { name: "orders-0".into(), peer_urls }]);
    assert_eq!(plan.etcd.clone().expect("they answer").healthy, ["n1", "n2", "n3"]);
}

#[test]
fn ip_addresses_in_peer_urls_block_adoption_if_tls_is_on_or_no_peer_service_exists() {
    let mut without_service = listed_at("http");
    without_service.delete(&without_service.desired.names.peer_service());
    for (world, help) in
        [(without_service, "create service clusterip orders"), (listed_at("https"), "member update")]
    {
        let plan = world.plan();
        assert_eq!((plan.blocked.len(), plan.steps.len()), (1, 0), "{:?}", reasons(&plan));
        assert!(
            plan.blocked[0].help.as_ref().is_some_and(|it| it.text().contains(help)),
            "{:?}",
            plan.blocked
        );
    }
}
