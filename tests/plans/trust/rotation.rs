//! CA rotation, including resuming it from each point where a run can be interrupted.

use std::collections::BTreeSet;

use etcdctl_stack::{
    plan::{Action, Intent, Plan},
    value::{
        certificate::{Ca, Side},
        object::ObjectKey,
    },
};

use crate::harness::{
    warnings::{WarningTexts, warns_of},
    worlds::{World, ca, codes, days, stack, titles},
};

/// The CAs of a side: the old one and the next one.
fn old(world: &World, side: Side) -> Ca {
    let key = world.desired.names.ca(side);
    ca(&key.to_string())
}

fn leaves(world: &World, side: Side) -> Vec<ObjectKey> {
    let ca = world.desired.names.ca(side);
    let of_it = world.desired.secrets.iter().filter(|secret| secret.ca.as_ref() == Some(&ca));
    of_it.map(|secret| secret.object.key.clone()).collect()
}

/// The next CA exists, and these Secrets hold certificates that it signed. Members
/// have loaded these CAs.
fn begun(side: Side, by_next: &[ObjectKey], loaded: &[&str]) -> World {
    let mut world = World::bootstrapped();
    let (next, old) = (ca("next"), old(&world, side));
    let key = world.desired.names.ca(side);
    world.live.secrets.get_mut(&key).expect("read").next = Some(next.clone());
    for leaf in leaves(&world, side) {
        *world.trusts(&leaf) = vec![old.clone(), next.clone()];
        if by_next.contains(&leaf) {
            world.certificate(&leaf).signed_by = Some(next.key_sha256.clone());
        }
    }
    let presented = by_next.contains(&world.desired.names.mounted(side));
    let names = |name: &&str| if *name == "old" { old.name.clone() } else { (*name).to_owned() };
    for said in world.handshakes.values_mut().filter_map(|said| said.get_mut(&side)) {
        said.accepts = Some(loaded.iter().map(names).collect());
        said.issuer = Some(if presented { next.name.clone() } else { old.name.clone() });
    }
    world
}

/// What is written into which Secret, and which members restart.
fn order(plan: &Plan) -> Vec<String> {
    let word = |action: &Action| match action {
        Action::Issue { object, writes, .. } => Some(format!("{writes:?} {}", object.key.name)),
        Action::Restart { name, .. } => Some(format!("restart {name}")),
        _ => None,
    };
    plan.steps.iter().flat_map(|step| &step.actions).filter_map(word).collect()
}

/// The leader is the last one.
const RESTARTS: [&str; 3] = ["restart orders-2", "restart orders-1", "restart orders-0"];
/// The same again, now that another one leads.
const AGAIN: [&str; 3] = ["restart orders-2", "restart orders-0", "restart orders-1"];

fn asked(sides: &[Side]) -> Intent {
    Intent { rotate: BTreeSet::from_iter(sides.iter().copied()), ..Intent::default() }
}

#[test]
fn peer_ca_is_rotated_in_a_single_plan() {
    let mut world = World::bootstrapped();
    world.intent = asked(&[Side::Peer]);
    let plan = world.plan();
    assert!(codes(&plan).is_empty() && plan.complete, "{:?}", plan.blocked);
    let wanted = [
        &["Next orders-peer-ca", "Another orders-peer-tls"][..],
        &RESTARTS,
        &["ByNext orders-peer-tls"],
        &["TakesOver orders-peer-ca", "Another orders-peer-tls"],
        &AGAIN,
    ];
    assert_eq!(order(&plan), wanted.concat());
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    let titles = titles(&plan);
    assert_eq!(titles[0], "create `orders peer authority 2`, and add it to the trusted CAs");
    assert!(titles.contains(&"trust only `orders peer authority 2`"), "{titles:?}");
}

#[test]
fn old_client_ca_is_retired_only_after_clients_get_new_certificates() {
    let mut world = World::bootstrapped();
    world.desired = stack("[[tls.users]]\nname = \"app\"\nsecret = \"app-etcd\"\n");
    world.intent = asked(&[Side::Client]);
    let plan = world.plan();
    let wanted = [
        &["Next orders-client-ca", "Another orders-server", "Another orders-operator", "First app-etcd"][..],
        &RESTARTS,
        &["ByNext orders-operator", "ByNext app-etcd"],
    ];
    assert_eq!(order(&plan), wanted.concat());
    let says =
        plan.warning_texts().iter().any(|one| one.contains("app-etcd") && one.contains("--retire-ca client"));
    assert!(says, "{:?}", plan.warnings);

    let names = World::bootstrapped().desired.names;
    let retire = Intent { retire: true, ..Intent::default() };
    let mut given = begun(Side::Client, &[names.operator_secret()], &["old", "next"]);
    assert!(given.plan().steps.is_empty());
    given.intent = asked(&[Side::Client]);
    warns_of(&given.plan(), "no other CA is created");
    given.intent = retire.clone();
    let wanted = [
        &["ByNext orders-server"][..],
        &["TakesOver orders-client-ca", "Another orders-server", "Another orders-operator"],
        &RESTARTS,
    ];
    assert_eq!(order(&given.plan()), wanted.concat());

    let mut early = begun(Side::Client, &[], &["old", "next"]);
    early.intent = retire.clone();
    assert_eq!(codes(&early.plan()), ["plan::clients_have_not_moved"]);
    let mut without = World::bootstrapped();
    without.intent = retire;
    assert_eq!(codes(&without.plan()), ["plan::nothing_to_retire"]);
}

/// A certificate is only presented to members that have loaded its CA, and a
/// CA is only dropped when nobody presents its certificates.
#[test]
fn peer_ca_rotation_resumes_in_a_safe_order_from_each_stage() {
    let mounted = World::bootstrapped().desired.names.peer_secret();
    let last = ["TakesOver orders-peer-ca", "Another orders-peer-tls"];
    let switch = [&["ByNext orders-peer-tls"][..], &last, &RESTARTS].concat();
    let table = [
        (vec![], vec!["old"], [&RESTARTS[..], &["ByNext orders-peer-tls"], &last, &AGAIN].concat()),
        (vec![], vec!["old", "next"], switch.clone()),
        (vec![mounted.clone()], vec!["old", "next"], [&last[..], &RESTARTS].concat()),
    ];
    for (by_next, loaded, wanted) in table {
        let world = begun(Side::Peer, &by_next, &loaded);
        assert_eq!(order(&world.plan()), wanted, "{by_next:?} {loaded:?}");
    }
    // The kubelet has not brought the certificate to one of the members yet.
    let mut late = begun(Side::Peer, &[mounted], &["old", "next"]);
    let old = old(&late, Side::Peer).name;
    late.handshakes.get_mut("orders-1").expect("it answers").get_mut(&Side::Peer).expect("TLS").issuer =
        Some(old);
    assert_eq!(order(&late.plan()), switch);
}

#[test]
fn members_restart_to_stop_trusting_a_ca_that_an_interrupted_run_removed() {
    let mut world = begun(Side::Peer, &[], &["old", "next"]);
    let (names, next) = (world.desired.names.clone(), ca("next"));
    let key = names.peer_ca();
    world.live.secrets.get_mut(&key).expect("read").next = None;
    let certificate = world.certificate(&key);
    (certificate.subject, certificate.issuer) = (next.name.clone(), next.name.clone());
    (certificate.sha256, certificate.key_sha256) = (next.sha256.clone(), next.key_sha256.clone());
    world.certificate(&names.peer_secret()).signed_by = Some(next.key_sha256.clone());
    assert_eq!(order(&world.plan()), [&["Another orders-peer-tls"][..], &RESTARTS].concat());
    *world.trusts(&names.peer_secret()) = vec![next];
    assert_eq!(order(&world.plan()), RESTARTS);
}

#[test]
fn certificate_renewed_during_ca_rotation_keeps_its_issuer() {
    let names = World::bootstrapped().desired.names;
    for (by_next, wanted) in [(vec![], "Another"), (vec![names.operator_secret()], "ByNext")] {
        let mut world = begun(Side::Client, &by_next, &["old", "next"]);
        world.certificate(&names.operator_secret()).not_after = days(5);
        assert_eq!(order(&world.plan())[0], format!("{wanted} orders-operator"));
    }
}

#[test]
fn each_ca_rotation_gives_the_new_ca_a_different_name() {
    for (present, next) in [
        ("orders peer authority", "orders peer authority 2"),
        ("orders peer authority 2", "orders peer authority 3"),
        ("Example Intermediate", "orders peer authority"),
    ] {
        let mut world = World::bootstrapped();
        let key = world.desired.names.peer_ca();
        world.certificate(&key).subject = present.into();
        world.intent = asked(&[Side::Peer]);
        let plan = world.plan();
        assert!(titles(&plan)[0].contains(&format!("`{next}`")), "{:?}", titles(&plan));
    }
}

#[test]
fn unfinished_ca_retirement_does_not_carry_over_to_the_next_rotation() {
    let mut world = World::bootstrapped();
    let retire = Some("an earlier key".into());
    let resolved_intent = etcdctl_stack::world::observed::ResolvedIntent { retire, ..Default::default() };
    world.journal().run = Some(crate::harness::records::run(resolved_intent, None));
    world.intent = asked(&[Side::Client]);
    assert!(!order(&world.plan()).contains(&"TakesOver orders-client-ca".to_owned()));
}
