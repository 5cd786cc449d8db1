//! Changing the `[tls.client]` and `[tls.peer]` modes, and other settings that decide who can
//! connect.

use std::collections::BTreeSet;

use etcdctl_stack::{
    plan::{Action, Plan, adjust_to_live},
    value::certificate::Side,
};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{TEMPLATE, World, codes, reasons, stack, titles},
};

/// A cluster that was applied with the first stack file, and wants the second one.
pub fn changed(from: &str, to: &str) -> World {
    let mut world = World::bootstrapped();
    let applied = stack(from);
    let set = world.desired.names.stateful_set();
    world.body(&set)["spec"] = applied.stateful_set.body["spec"].clone();
    let is_plain = from.contains("[tls.peer]\nmode = \"off\"");
    let names = applied.names;
    for (ordinal, member) in world.listed().iter_mut().enumerate() {
        member.peer_urls = vec![names.peer_url(ordinal)];
    }
    for pod in world.pods() {
        pod.plain = is_plain.then_some(Side::Peer).into_iter().collect();
    }
    world.revisions().clear();
    world.keeps_template(TEMPLATE);
    world.desired = stack(to);
    world
}

#[test]
fn changing_client_tls_warns_if_some_clients_lose_access_and_is_blocked_if_all_do() {
    const MUTUAL: &str = "mode = \"mutual\"";
    const SERVER: &str = "mode = \"server\"";
    const OFF: &str = "mode = \"off\"";
    const BOTH: &str = "mode = \"mutual\"\naccept_plain = true";
    let table: [(&str, &str, Result<&str, ()>); 9] = [
        (MUTUAL, BOTH, Ok("")),
        (OFF, BOTH, Ok("")),
        (MUTUAL, SERVER, Ok("")),
        (BOTH, MUTUAL, Ok("without TLS")),
        (BOTH, OFF, Ok("with a certificate")),
        (SERVER, MUTUAL, Ok("without a certificate")),
        (SERVER, OFF, Err(())),
        (OFF, MUTUAL, Err(())),
        (MUTUAL, OFF, Err(())),
    ];
    for (from, to, wanted) in table {
        let [old, new] = [from, to].map(|mode| format!("[tls.client]\n{mode}\n"));
        let plan = changed(&old, &new).plan();
        let blocked = codes(&plan);
        let warnings = plan.warning_texts();
        let refused = warnings.iter().find(|one| one.starts_with("members will refuse"));
        match wanted {
            Err(()) => assert_eq!(blocked, ["plan::clients_cut_off"], "{from} -> {to}"),
            Ok(who) => {
                assert!(blocked.is_empty(), "{from} -> {to}: {blocked:?}");
                assert_eq!(refused.is_some(), !who.is_empty(), "{from} -> {to}: {refused:?}");
                assert!(refused.is_none_or(|text| text.contains(who)), "{from} -> {to}: {refused:?}");
            }
        }
    }
}

const PLAIN: &str = "[tls.peer]\nmode = \"off\"\n";

/// How many peer URLs each step sets for each member, and the members that restart.
fn order(plan: &Plan) -> Vec<String> {
    let word = |action: &Action| match action {
        Action::SetPeerUrls { name, peer_urls } => Some(format!("{name} {}", peer_urls.join(" "))),
        Action::Restart { name, .. } => Some(format!("restart {name}")),
        Action::Apply { object, .. } => Some(object.key.kind.to_string()),
        _ => None,
    };
    let host = |word: String| word.replace(".orders-peer.etcd-orders.svc:2380", "");
    plan.steps.iter().flat_map(|step| &step.actions).filter_map(word).map(host).collect()
}

#[test]
fn members_have_two_peer_urls_while_peer_tls_is_switched_on_or_off() {
    for (from, to, scheme) in [("", PLAIN, "http"), (PLAIN, "", "https")] {
        let plan = changed(from, to).plan();
        assert!(codes(&plan).is_empty(), "{:?}", plan.blocked);
        let both =
            |ordinal: usize| format!("orders-{ordinal} http://orders-{ordinal} https://orders-{ordinal}");
        let one = |ordinal: usize| format!("orders-{ordinal} {scheme}://orders-{ordinal}");
        let wanted: Vec<String> = (0..3)
            .map(both)
            .chain(["StatefulSet".to_owned()])
            .chain([2, 1, 0].map(|ordinal| format!("restart orders-{ordinal}")))
            .chain((0..3).map(one))
            .collect();
        assert_eq!(order(&plan), wanted);
    }
}

#[test]
fn interrupted_peer_tls_switch_resumes_with_the_remaining_steps() {
    let mut world = changed("", PLAIN);
    let names = world.desired.names.clone();
    let set = world.desired.stateful_set.body["spec"].clone();
    world.body(&names.stateful_set())["spec"] = set;
    for (ordinal, member) in world.listed().iter_mut().enumerate() {
        member.peer_urls = names.both_peer_urls(ordinal).to_vec();
    }
    world.keeps_template("orders-7d");
    for ordinal in [0, 2] {
        world.pods()[ordinal].plain = BTreeSet::from([Side::Peer]);
        world.pods()[ordinal].revision = Some("orders-7d".into());
    }
    let restarts = order(&world.plan());
    assert_eq!(restarts[0], "restart orders-1");
    assert_eq!(restarts.len(), 4, "{restarts:?}");
    world.pods()[1].plain = BTreeSet::from([Side::Peer]);
    world.pods()[1].revision = Some("orders-7d".into());
    assert_eq!(titles(&world.plan()), ["register a single peer URL, without TLS, for each member"]);
}

#[test]
fn peer_tls_switch_is_blocked_during_scale_up_or_without_quorum() {
    let growing = changed("", &format!("[cluster]\nmembers = 5\n{PLAIN}"));
    assert_eq!(codes(&growing.plan()), ["plan::peer_tls"]);
    for (from, to, advice) in [("", PLAIN, "without `mode = \"off\"`"), (PLAIN, "", "with `mode = \"off\"`")]
    {
        let mut lost = changed(from, to);
        lost.etcd_state().linearizable = false;
        let stop = lost.plan().into_draft().blocked.into_iter().find(|stop| stop.code == "plan::peer_tls");
        let help = stop.map_or_default(|stop| stop.help_message().text());
        assert!(help.contains(advice), "{help}");
    }
}

#[test]
fn peer_tls_switch_is_blocked_while_a_member_is_down() {
    let mut world = World::applied(PLAIN);
    world.pods().iter_mut().for_each(|pod| pod.plain = [Side::Peer].into());
    world.desired = adjust_to_live(&stack(""), &world.live);
    assert_eq!(reasons(&world.plan()), []);
    world.pods()[1].ready = false;
    world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
    assert_eq!(codes(&world.plan()), ["plan::peer_tls"]);
}

#[test]
fn plan_warns_only_when_a_network_policy_starts_restricting_clients() {
    let limited = "[network]\npolicy = true\nallow_clients = [{ podSelector = {} }]\n";
    let warned =
        |world: &World| world.plan().warning_texts().iter().any(|one| one.contains("network.allow_clients"));
    let mut world = World::applied("");
    world.desired = adjust_to_live(&stack(limited), &world.live);
    assert!(warned(&world), "{:?}", world.plan().warnings);
    world.desired = adjust_to_live(&stack("[network]\npolicy = true\n"), &world.live);
    assert!(!warned(&world), "everyone can still connect");
    assert!(!warned(&World::applied(limited)), "nothing changes");
}

#[test]
fn plan_warns_when_client_tls_or_port_changes_affect_who_can_connect() {
    let warnings = |file: &str| changed("", file).plan().warning_texts().concat();
    assert!(warnings("[tls.client]\nmode = \"server\"\n").contains("anyone"));
    assert!(warnings("[ports]\nclient = 3379\n").contains("port 2379 will be cut off"));
}
