//! Plans that remove a NetworkPolicy's restrictions, on ports where the members do or do not authenticate.

use etcdctl_stack::plan::{Ending, adjust_to_live};

use crate::harness::{
    warnings::warns_of,
    worlds::{World, stack},
};

const POLICY: &str = "[network]\npolicy = true\n";
const LIMITED: &str = "[network]\npolicy = true\nallow_clients = [{ podSelector = {} }]\n";
const NO_CLIENT_CERTIFICATES: &str = "[tls.client]\nmode = 'server'\n";
const NO_PEER_TLS: &str = "[tls.peer]\nmode = 'off'\n";
const FLAG: &str = "--allow-delete Safeguard/network-policy";

fn changed(tls: &str, before: &str, after: &str) -> World {
    let mut world = World::applied(&format!("{tls}{before}"));
    world.desired = adjust_to_live(&stack(&format!("{tls}{after}")), &world.live);
    world
}

fn needs_flag(world: &World) -> bool {
    world.applicable_plan().grants().flags().iter().any(|flag| flag == FLAG)
}

#[test]
fn opening_a_port_needs_an_allowance_only_if_nothing_else_protects_it() {
    for (tls, before, after, opened) in [
        ("", LIMITED, "", None),
        (NO_CLIENT_CERTIFICATES, LIMITED, "", Some("client")),
        (NO_CLIENT_CERTIFICATES, LIMITED, POLICY, Some("client")),
        (NO_CLIENT_CERTIFICATES, POLICY, "", None),
        (NO_CLIENT_CERTIFICATES, POLICY, &format!("{POLICY}[ports]\nclient = 4001\n"), None),
        (NO_CLIENT_CERTIFICATES, LIMITED, &format!("{POLICY}allow_clients = []\n"), None),
        ("[tls.client]\naccept_plain = true\n", LIMITED, "", Some("client")),
        (NO_PEER_TLS, POLICY, "", Some("peer")),
        (NO_PEER_TLS, LIMITED, POLICY, None),
    ] {
        let world = changed(tls, before, after);
        assert_eq!(needs_flag(&world), opened.is_some(), "{tls}{before}-> {after}");
        if let Some(port) = opened {
            warns_of(&world.plan(), &format!("will no longer restrict the {port} port"));
        }
    }
}

#[test]
fn destroy_needs_no_allowance_for_the_network_policy() {
    let mut world = changed(NO_CLIENT_CERTIFICATES, LIMITED, "");
    world.intent.end = Some(Ending::Destroy);
    assert!(!needs_flag(&world));
}
