//! TLS and peer URLs during an adoption. Members that have restarted with the stack's settings must
//! still be able to reach those that have not.

use etcdctl_stack::{
    plan::{WarningCode, adjust_to_live},
    value::certificate::Side,
};
use serde_json::json;

use crate::{
    harness::worlds::{World, codes, reasons, stack, stack_file, titles},
    ownership::adopting_clusters::{INHERITED, etcd, interrupted, theirs},
    texts::Texts as _,
};

#[test]
fn adoption_is_blocked_if_peer_tls_is_unknown_or_would_reject_the_new_ca() {
    let mut world = theirs();
    world.pods().iter_mut().for_each(|pod| pod.plain.clear());
    assert!(reasons(&world.plan())[0].1.contains("does not show that it listens"));
    for member in world.listed() {
        member.peer_urls = vec![format!("https://{}.orders:2380", member.name)];
    }
    assert!(reasons(&world.plan())[0].1.contains("would reject certificates from a new CA"));
}

#[test]
fn adoption_with_a_member_down_can_disable_peer_tls_only_if_it_uses_auto_tls() {
    for (is_self_signed, expected) in [("true", vec![]), ("false", vec!["plan::peer_tls"])] {
        let mut world = interrupted();
        etcd(&mut world)["env"] = json!([{ "name": "ETCD_PEER_AUTO_TLS", "value": is_self_signed }]);
        world.pods().iter_mut().for_each(|pod| pod.plain = [Side::Client].into());
        for member in world.listed() {
            member.peer_urls = vec![format!("https://{}.orders:2380", member.name)];
        }
        world.desired =
            adjust_to_live(&stack(&format!("{INHERITED}[tls.peer]\nmode = \"off\"\n")), &world.live);
        world.pods()[1].ready = false;
        world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
        world.intent.replace.insert("orders-1".into());
        let plan = world.plan();
        assert_eq!(codes(&plan), expected, "{:?}", reasons(&plan));
    }
}

/// Gives every member a self-signed peer certificate. The stack file asks for mutual TLS.
fn with_self_signed_peers(mut world: World) -> World {
    etcd(&mut world)["args"] = json!(["--peer-auto-tls"]);
    for pod in world.pods() {
        pod.plain = [Side::Client].into();
        pod.has_self_signed_peers = true;
    }
    for member in world.listed() {
        member.peer_urls = vec![format!("https://{}.orders:2380", member.name)];
    }
    world.desired = adjust_to_live(&stack(INHERITED), &world.live);
    world
}

fn unfinished_adoption_notice(world: &World) -> Option<String> {
    world.report().attention.texts().into_iter().find(|line| line.starts_with("the adoption is unfinished"))
}

#[test]
fn adoption_of_self_signed_peers_announces_a_plaintext_stage_and_a_second_plan() {
    let world = with_self_signed_peers(theirs());
    let plan = world.unblocked_plan();
    assert!(titles(&plan).contains(&"register a single peer URL, without TLS, for each member"));
    assert!(plan.warnings.iter().any(|warning| warning.code == WarningCode::PlaintextPeerStage));
    assert_eq!((plan.restarts().len(), plan.complete), (3, false));
    assert_eq!(unfinished_adoption_notice(&world), None, "it has not begun");
}

#[test]
fn peer_tls_is_postponed_until_the_last_self_signed_member_has_restarted() {
    let mut world = with_self_signed_peers(interrupted());
    world.journal().run.as_mut().expect("a run").stack = stack_file(INHERITED);
    for (ordinal, has_peer_tls) in [(2, false), (1, false), (0, true)] {
        world.pods()[ordinal].has_self_signed_peers = false;
        world.pods()[ordinal].plain.insert(Side::Peer);
        world.desired = adjust_to_live(&stack(INHERITED), &world.live);
        assert_eq!(world.desired.names.peer_tls, has_peer_tls, "after orders-{ordinal}");
        let notice = "the adoption is unfinished: traffic between members may be unencrypted until `apply` \
                      has restarted orders-0, orders-1, orders-2 with mutual TLS";
        assert_eq!(unfinished_adoption_notice(&world).as_deref(), Some(notice));
    }
    world.pods().iter_mut().for_each(|pod| pod.plain.clear());
    assert_eq!(unfinished_adoption_notice(&world), None);
}

#[test]
fn plaintext_is_no_stage_if_the_stack_file_turns_peer_tls_off() {
    let mut world = with_self_signed_peers(theirs());
    world.desired = adjust_to_live(&stack(&format!("{INHERITED}[tls.peer]\nmode = \"off\"\n")), &world.live);
    let plan = world.unblocked_plan();
    assert!(
        plan.complete && plan.warnings.iter().all(|warning| warning.code != WarningCode::PlaintextPeerStage)
    );
}

#[test]
fn adoption_detects_client_certificate_requirements_from_tls_handshakes() {
    let with = |more: &str, ca: Option<&str>| {
        let mut world = theirs();
        let ours = World::applied(INHERITED);
        world.live.secrets = ours.live.secrets;
        world.handshakes = ours.handshakes;
        if let Some(name) = ca {
            let all = world.handshakes.values_mut().flat_map(|said| said.values_mut());
            all.for_each(|said| said.accepts = Some(vec![name.to_owned()]));
        }
        etcd(&mut world)["args"] = json!(["--listen-client-urls=https://0.0.0.0:2379"]);
        world.desired = adjust_to_live(&stack(&format!("{INHERITED}{more}")), &world.live);
        let plan = world.plan();
        format!("{:?} {:?}", plan.warnings, reasons(&plan))
    };
    assert!(!with("", None).contains("client"), "{}", with("", None));
    assert!(
        with("[tls.client]\nmode = \"server\"\n", None)
            .contains("client certificates will no longer be required")
    );
    assert!(with("", Some("CN=apps")).contains("accept client certificates from `CN=apps`"));
}

#[test]
fn members_keep_both_peer_urls_if_their_restarts_are_deferred_to_the_next_plan() {
    let mut world = interrupted();
    world.intent.adopt.clear();
    world.delete_stateful_set();
    let plan = world.plan();
    assert_eq!((reasons(&plan), plan.restarts().len(), plan.complete), (vec![], 0, false));
    assert!(!titles(&plan).iter().any(|title| title.contains("single peer URL")), "{:?}", titles(&plan));
}

#[test]
fn a_failed_last_member_is_restarted_before_the_old_peer_urls_are_removed() {
    let mut world = World::applied(INHERITED);
    for member in world.listed() {
        member.peer_urls.push(member.peer_urls[0].replace("https:", "http:"));
    }
    for member in ["orders-1", "orders-2"] {
        crate::members::upgrading::run(&mut world, member, "3.5.37");
    }
    (world.pods()[0].ready, world.pods()[0].revision) = (false, Some("orders-5b".into()));
    world.etcd_state().statuses.insert("orders-0".into(), Err("connection refused".into()));
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[0], "restart orders-0, which currently serves no requests");
    assert_eq!(titles(&plan).last(), Some(&"register a single peer URL, with TLS, for each member"));
}
