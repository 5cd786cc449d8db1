//! How `status` checks each stage of the network path from clients to members (such as the Service, its
//! endpoints and TLS), and which fix it suggests.

use etcdctl_stack::{
    output::render::{self, Style},
    report::status::State,
    value::{
        certificate::{Refused, Side, Usage},
        command::Target,
        member::Id,
    },
    world::observed::{Conflict, DryRun, Fetched, Members, Pod, Rejection, journal::RunRecord},
};
use jiff::SignedDuration;
use serde_json::{Value, json};

use crate::harness::{
    edits::{adds_env, edits_etcd, edits_pod, sets},
    records::run,
    rendering,
    warnings::{WarningTexts, warns_of},
    worlds::{NOW, World, days, titles},
};

const APP: &str = "[[tls.users]]\nname = \"app\"\nnamespace = \"shop\"\nsecret = \"etcd\"\n";
const CONTROLLER: &str = "endpointslice-controller.k8s.io";

fn slice(service: &str, manager: &str, endpoints: Vec<Value>) -> Value {
    let labels =
        json!({ "kubernetes.io/service-name": service, "endpointslice.kubernetes.io/managed-by": manager });
    let ports = json!([{ "name": "client", "port": 2379 }]);
    json!({ "metadata": { "name": format!("{service}-x"), "labels": labels }, "ports": ports, "endpoints": endpoints })
}

fn endpoint(address: &str, pod: &str) -> Value {
    json!({ "addresses": [address], "targetRef": { "kind": "Pod", "namespace": "etcd-orders", "name": pod } })
}

/// Three healthy members with addresses, which both Services list.
fn routed() -> World {
    let mut world = World::applied(APP);
    let mut endpoints = Vec::new();
    for (ordinal, pod) in world.pods().iter_mut().enumerate() {
        pod.ip = Some([10, 0, 0, ordinal as u8].into());
        endpoints.push(endpoint(&format!("10.0.0.{ordinal}"), &pod.name));
    }
    let slices = ["orders", "orders-peer"].map(|service| slice(service, CONTROLLER, endpoints.clone()));
    world.live.network.slices = Fetched::Found(slices.into());
    world
}

fn slices(world: &mut World) -> &mut Vec<Value> {
    let Fetched::Found(slices) = &mut world.live.network.slices else { panic!("no slices") };
    slices
}

fn sets_in_service(world: &mut World, fields: Value) {
    sets(world, &world.desired.names.client_service(), "kubectl-patch", json!({ "f:spec": fields }));
}

/// The journal records a finished run of a stack file with these lines.
fn was_applied_with(world: &mut World, rest: &str) {
    let stack = format!("[stack]\nname = \"orders\"\nnamespace = \"etcd-orders\"\n{rest}");
    world.journal().run =
        Some(RunRecord { stack, finished_at: Some(days(-100)), ..run(Default::default(), None) });
}

/// Every member has restarted five minutes ago, and none is Ready or answers.
fn none_answers(world: &mut World) {
    for pod in world.pods() {
        (pod.ready, pod.unready_since) = (false, Some(NOW - SignedDuration::from_mins(5)));
    }
    for ordinal in 0..3 {
        world.live.evidence.insert(world.desired.names.member(ordinal), Default::default());
    }
    world.members = Members::Failed("no connection within 5 s".into());
}

#[track_caller]
fn says(world: &World, state: State, words: &[&str]) {
    let status = world.report();
    let text = render::status(
        &status,
        &Target::file("orders.toml"),
        render::Metrics::Hidden,
        Style { color: false, width: 1000 },
    );
    assert!(status.state == state && words.iter().all(|word| text.contains(word)), "{words:?}\n{text}");
    assert!(!text.contains("--replace") && !text.contains("--recover"), "{text}");
}

#[test]
fn healthy_status_lists_the_client_connectivity_checks_that_it_did_not_run() {
    let mut world = routed();
    let untried = "not checked   name, connection, TLS, login: see `etcdctl-stack probe FILE --from shop`";
    says(&world, State::Healthy, &["links passed  Service, endpoints, members, quorum", untried]);
    world.live.network.slices = Fetched::Failed("not allowed to list EndpointSlices".into());
    says(&world, State::Healthy, &["passed  Service, members", "not checked   endpoints: not allowed"]);
    world.live.network.policies = Fetched::Failed("not allowed to list NetworkPolicies".into());
    world.live.network.rejections = Fetched::Failed("not allowed to read logs".into());
    says(
        &world,
        State::Healthy,
        &["shop`; not allowed to list NetworkPolicies", "rejected clients are unknown"],
    );
}

#[test]
fn extra_port_on_the_client_service_keeps_the_status_healthy() {
    let mut world = routed();
    let ports = world.body(&world.desired.names.client_service())["spec"]["ports"].as_array_mut().unwrap();
    ports.insert(0, json!({ "name": "metrics", "port": 2381, "targetPort": 2381 }));
    sets_in_service(&mut world, json!({ "f:ports": { r#"k:{"name":"metrics"}"#: {} } }));
    says(&world, State::Healthy, &["links passed  Service, endpoints"]);
}

#[test]
fn status_does_not_suggest_unlabelling_the_pod_of_another_stack() {
    let mut world = routed();
    slices(&mut world).push(slice("orders", CONTROLLER, vec![endpoint("10.0.0.9", "search-0")]));
    says(&world, State::Unhealthy, &["for pod search-0"]);
    assert!(!format!("{:?}", world.report().remedy).contains("label"));
}

#[test]
fn ready_endpoint_that_is_not_a_member_makes_the_status_unhealthy() {
    let mut world = routed();
    let mut stray = json!({ "addresses": ["10.0.0.99"], "conditions": { "ready": false } });
    slices(&mut world).push(slice("orders", "by-hand", vec![stray.clone()]));
    says(&world, State::Healthy, &[]);
    stray["conditions"] = json!({});
    slices(&mut world)[2] = slice("orders", "by-hand", vec![stray]);
    let words = [
        "endpoints: Service orders routes to 10.0.0.99:2379",
        "delete endpointslice orders-x",
        "only if that EndpointSlice was added by mistake",
    ];
    says(&world, State::Unhealthy, &words);
    let failure = &json!(world.report())["path"][2];
    assert_eq!((&failure["link"], &failure["state"]), (&json!("endpoints"), &json!("failed")));
    assert_eq!(failure["failures"][0]["seen"][0]["source"], "EndpointSlice orders-x");
    // kube-proxy ignores a slice without the Service's port.
    slices(&mut world)[2]["ports"][0]["name"] = json!("other");
    says(&world, State::Healthy, &[]);
}

#[test]
fn status_suggests_unlabelling_a_copied_pod_even_without_endpoint_slices() {
    let mut world = routed();
    let copy = Pod { name: "copy".into(), ip: Some([10, 0, 0, 9].into()), ..world.pods()[0].clone() };
    world.pods().push(copy);
    slices(&mut world).push(slice("orders", CONTROLLER, vec![endpoint("10.0.0.9", "copy")]));
    says(&world, State::Unhealthy, &["for pod copy", "label pod copy etcdctl-stack/stack-"]);
    world.live.network.slices = Fetched::Failed("not allowed".into());
    says(&world, State::Unhealthy, &["also selects pod copy", "label pod copy etcdctl-stack/stack-"]);
}

#[test]
fn endpoint_slices_may_be_dual_stack_or_lag_for_30_seconds() {
    let mut world = routed();
    slices(&mut world).push(slice("orders", CONTROLLER, vec![endpoint("fd00::1", "orders-1")]));
    says(&world, State::Healthy, &[]);
    slices(&mut world).pop();
    world.pods()[1].ip = Some([10, 0, 0, 7].into());
    world.pods()[1].readiness_changed = Some(NOW - SignedDuration::from_secs(29));
    says(&world, State::Healthy, &[]);
    world.pods()[1].readiness_changed = Some(NOW - SignedDuration::from_secs(30));
    says(
        &world,
        State::Unhealthy,
        &["routes to 10.0.0.1:2379", "does not route to orders-1", "kube-controller-manager"],
    );
}

#[test]
fn member_missing_from_the_peer_service_makes_the_status_unhealthy() {
    let mut world = routed();
    slices(&mut world)[1]["endpoints"].as_array_mut().unwrap().pop();
    says(
        &world,
        State::Unhealthy,
        &["endpoints between members: Service orders-peer does not route to orders-2"],
    );
}

#[test]
fn status_suggests_restoring_a_missing_pod_label() {
    let mut world = routed();
    world.pods()[2].missing_labels = vec!["etcdctl-stack/stack=orders".into()];
    let next = "Next: kubectl -n etcd-orders label pod orders-2 --overwrite etcdctl-stack/stack=orders\n";
    says(&world, State::Unhealthy, &["the pod of orders-2 lacks a label", next]);
}

#[test]
fn service_without_the_client_port_makes_the_status_unhealthy() {
    let mut world = routed();
    world.body(&world.desired.names.client_service())["spec"]["ports"][0]["port"] = json!(80);
    says(
        &world,
        State::Unhealthy,
        &["Service: ", "ports [80 to \"client\"]", "endpoints: they follow from the Service"],
    );
}

#[test]
fn status_is_unhealthy_if_the_server_certificate_lacks_the_service_dns_name() {
    let mut world = routed();
    world.certificate(&world.desired.names.server_secret()).dns_names.retain(|name| name.starts_with('*'));
    says(&world, State::Unhealthy, &["TLS: the certificate", "is not valid for orders.etcd-orders.svc"]);
}

#[test]
fn status_trusts_a_guard_report_of_an_unreachable_member_until_pod_readiness_changes() {
    let mut world = routed();
    let unreached = json!([{ "member": "orders-1", "address": "10.0.0.1:2379", "error": "timed out" }]);
    let obstacles = json!([{ "text": "its words", "is_of_access": false, "unreached": unreached }]);
    world.live.guard_obstacles = Fetched::Found(serde_json::from_value(obstacles).unwrap());
    let words = [
        "connection: the guard gets no answer from orders-1 at 10.0.0.1:2379",
        "likely: the pod network to node-2",
    ];
    says(&world, State::Unhealthy, &words);
    assert_eq!(world.report().notes.iter().filter(|note| note.text().contains("its words")).count(), 0);
    world.pods()[1].readiness_changed = Some(NOW);
    says(&world, State::Healthy, &["the guard is blocked: its words"]);
}

#[test]
fn status_notes_rejected_client_connections_with_their_reasons() {
    let line = |from: &str, name: &str, error: &str| {
        let message = "rejected connection on client endpoint";
        format!(
            "{NOW} {}\n",
            json!({ "msg": message, "remote-addr": from, "server-name": name, "error": error })
        )
    };
    let log = [
        line("10.0.1.1:1", "etcd", "remote error: tls: bad certificate"),
        line("10.0.1.1:2", "etcd", "remote error: tls: bad certificate"),
        line("10.0.1.2:1", "", "tls: first record does not look like a TLS handshake"),
        line("10.0.1.3:1", "", "EOF"),
        line("127.0.0.1:1", "", "tls: client didn't provide a certificate"),
    ];
    let (mut world, mut rejections) = (routed(), Rejection::in_log("orders-0", &log.concat(), str::to_owned));
    assert_eq!(rejections.len(), 3);
    rejections[0].pod = Some("shop/app".into());
    world.live.network.rejections = Fetched::Found(rejections);
    says(
        &world,
        State::Healthy,
        &["pod shop/app (10.0.1.1) has failed 2 times", "connected to etcd,", "must use https://"],
    );
}

#[test]
fn status_and_verify_note_a_network_policy_that_blocks_the_application() {
    let policy = |name: &str, from: Value| {
        let spec = json!({ "podSelector": {}, "policyTypes": ["Ingress"], "ingress": [{ "from": [from] }] });
        json!({ "metadata": { "name": name, "namespace": "etcd-orders" }, "spec": spec })
    };
    let (mut world, closed) = (routed(), policy("closed", json!({ "podSelector": {} })));
    world.live.network.policies = Fetched::Found(vec![closed.clone()]);
    world.certificate(&world.desired.names.server_secret()).usage = Usage::Server;
    says(
        &world,
        State::Healthy,
        &["NetworkPolicy closed, and no policy allows pods in shop", "usage `client auth`"],
    );
    world.certificate(&world.desired.names.server_secret()).usage = Usage::ServerAndClient;
    assert_eq!(world.plan().warning_texts(), [""; 0]);
    world.intent.verify = true;
    warns_of(&world.plan(), "NetworkPolicy closed");
    world.live.network.policies =
        Fetched::Found(vec![closed, policy("open", json!({ "namespaceSelector": {} }))]);
    assert_eq!(world.plan().warning_texts(), [""; 0]);
    world.pods()[2].missing_labels = vec!["a=b".into()];
    says(&world, State::Unhealthy, &["changed: NetworkPolicy etcd-orders/closed; it selects the members"]);
}

#[test]
fn status_is_unknown_if_only_this_tool_cannot_reach_ready_members() {
    let mut world = routed();
    for name in ["orders-1", "orders-2"] {
        world.etcd_state().statuses.insert(name.into(), Err("no connection within 5 s".into()));
    }
    world.etcd_state().linearizable = false;
    says(
        &world,
        State::Unknown,
        &["does not answer this tool, although its pod is Ready", "do not restart or replace any member"],
    );
    let unknown = world.report();
    assert!(unknown.problems.is_empty() && unknown.healthy.is_none() && unknown.members[1].healthy.is_none());
    world.status("orders-0").leader = Id(0);
    says(&world, State::Unhealthy, &["there is no quorum"]);
}

#[test]
fn status_suggests_patching_a_service_that_routes_to_an_unready_pod() {
    let mut world = routed();
    was_applied_with(&mut world, APP);
    world.etcd_state().statuses.insert("orders-2".into(), Err("connection refused".into()));
    let pod = &mut world.pods()[2];
    (pod.ready, pod.readiness_changed) = (false, Some(NOW - SignedDuration::from_mins(1)));
    world.body(&world.desired.names.client_service())["spec"]["publishNotReadyAddresses"] = json!(true);
    sets_in_service(&mut world, json!({ "f:publishNotReadyAddresses": {} }));
    let patch = r#"patch service orders --type=merge -p '{"spec":{"publishNotReadyAddresses":null}}'"#;
    says(&world, State::Unhealthy, &["endpoints: Service orders sends clients to orders-2", patch]);
}

#[test]
fn status_suggests_patching_the_peer_service_if_no_member_responds() {
    let mut world = routed();
    was_applied_with(&mut world, APP);
    none_answers(&mut world);
    slices(&mut world).clear();
    world.body(&world.desired.names.peer_service())["spec"]["selector"]["team"] = json!("a");
    says(
        &world,
        State::Unhealthy,
        &["Next: kubectl -n etcd-orders patch service orders-peer", r#""team":null"#],
    );
}

#[test]
fn status_is_unhealthy_if_members_report_another_cluster_id() {
    let mut world = routed();
    world.etcd_state().membership.cluster_id = Id(7);
    world.etcd_state().statuses.values_mut().flatten().for_each(|status| status.cluster_id = Id(7));
    says(
        &world,
        State::Unhealthy,
        &[
            "members: the members report a different cluster ID than the recorded c1",
            "Do not write to the new cluster",
            "--restore SNAPSHOT",
        ],
    );
}

#[test]
fn status_suggests_the_take_flag_for_a_foreign_init_container_that_blocks_a_pod() {
    let mut world = routed();
    let fields = json!({ "f:initContainers": { r#"k:{"name":"wait"}"#: { ".": {}, "f:name": {} } } });
    let key = world.desired.names.stateful_set();
    sets(&mut world, &key, "etcdctl-stack", json!({}));
    edits_pod(&mut world, fields, |pod| pod["initContainers"] = json!([{ "name": "wait" }]));
    world.live.evidence.insert("orders-2".into(), Default::default());
    says(&world, State::Healthy, &["Next: etcdctl-stack apply orders.toml --take", "initContainers"]);

    // The rest of that edit would reach the healthy members with their restart.
    let fields = json!({ "f:resources": { "f:limits": { "f:cpu": {} } } });
    edits_etcd(&mut world, fields, |etcd| etcd["resources"]["limits"]["cpu"] = json!("10m"));
    let advice = format!("{:?}", world.report().remedy);
    assert!(advice.contains("initContainers") && advice.contains(".resources"), "{advice}");

    let rejected = DryRun::Rejected { message: "more than 1 handler".into(), fields: Vec::new() };
    world.dry_runs.insert(key, rejected);
    says(&world, State::Healthy, &["shows a repair, but it is blocked", "revert that change with kubectl"]);
}

#[test]
fn status_suggests_no_patch_for_a_selector_changed_only_in_the_stack_file() {
    let mut world = routed();
    was_applied_with(&mut world, APP);
    none_answers(&mut world);
    slices(&mut world).clear();
    world.desired.peer_service.body["spec"]["selector"]["team"] = json!("a");
    assert!(!format!("{:?}", world.report().remedy).contains("patch"));
}

#[test]
fn certificate_without_member_names_is_reissued_even_if_no_member_responds() {
    for side in Side::BOTH {
        let mut world = routed();
        none_answers(&mut world);
        let secret = world.desired.names.mounted(side);
        world.certificate(&secret).dns_names.insert("old.example.com".into());
        assert!(!world.plan().is_applicable(), "a name too many keeps no member from answering");

        world.certificate(&secret).dns_names = ["*.orders-peer.other.example".to_owned()].into();
        assert!(world.plan().is_applicable());
        sets(&mut world, &secret, "kubectl-patch", json!({ "f:data": { "f:tls.crt": {} } }));
        was_applied_with(&mut world, APP);
        let changed = format!(
            "changed: 2026-11-17 09:12:44 `data.tls.crt` of Secret/{}, by kubectl-patch",
            secret.name
        );
        let next =
            format!("Next: etcdctl-stack apply orders.toml --take Secret/{}:data.tls.crt", secret.name);
        says(&world, State::Unhealthy, &[&changed, &next]);
    }
}

/// The members have restarted with a CA for clients that has signed nothing of this stack.
fn trusting_another_ca() -> World {
    let mut world = routed();
    none_answers(&mut world);
    let other = &mut world.trusts(&world.desired.names.server_secret())[0];
    (other.name, other.sha256, other.key_sha256) = ("other".into(), "other".into(), "other key".into());
    for said in world.handshakes.values_mut().filter_map(|said| said.get_mut(&Side::Client)) {
        (said.accepts, said.refused) = (Some(vec!["other".into()]), Some(Refused::Ca));
    }
    world
}

#[test]
fn members_that_trust_the_wrong_ca_fail_the_tls_check_and_apply_repairs_them() {
    let mut world = trusting_another_ca();
    let names = world.desired.names.clone();
    let issuer = world.certificate(&names.client_ca()).subject.clone();
    let leaf = world.certificate(&names.server_secret());
    (leaf.issuer, leaf.signed_by) = (issuer, None);
    let words =
        ["TLS: orders-0, orders-1, orders-2 refuse", "accepts are [other]", "Next: etcdctl-stack apply"];
    says(&world, State::Unhealthy, &words);
    assert_eq!(titles(&world.plan()).len(), 2, "the Secret is written, and the members restart");
    assert!(
        world.report().members.iter().all(|member| !member.cause.as_ref().unwrap().contains("not known"))
    );
}

#[test]
fn server_secret_issued_by_another_ca_requires_a_manual_fix() {
    let mut world = trusting_another_ca();
    world.certificate(&world.desired.names.server_secret()).signed_by = Some("other key".into());
    says(&world, State::Unhealthy, &["Next: `Secret/etcd-orders/orders-client-ca` holds a different CA"]);
}

#[test]
fn plan_reports_quorum_as_unknown_if_only_connections_from_this_tool_time_out() {
    for is_list_confirmed in [true, false] {
        let mut world = World::bootstrapped();
        world
            .etcd_state()
            .statuses
            .values_mut()
            .for_each(|status| *status = Err("no connection within 5 s".into()));
        world.etcd_state().linearizable = is_list_confirmed;
        world.intent.restart = true;
        let about = render::About { file: "orders.toml", permissions: &Default::default(), unfinished: None };
        let text = rendering::text(&world.plan(), about, None, 1000);
        assert!(text.contains("0 of 3 voters known to be healthy  ·  quorum unknown\n"), "{text}");
        assert!(world.plan().blocked[0].help_message().text().contains("This tool cannot connect"));
        assert!(!text.contains("links between members ok") && !text.contains("no quorum"), "{text}");
    }
}

#[test]
fn status_suggests_the_take_flag_for_a_foreign_env_var_only_once_clients_are_rejected() {
    let mut world = routed();
    was_applied_with(&mut world, APP);
    let key = world.desired.names.stateful_set();
    sets(&mut world, &key, "etcdctl-stack", json!({}));
    adds_env(&mut world, "GODEBUG", "fips140=only");
    assert_eq!(world.report().remedy, None);
    let message = "rejected connection on client endpoint";
    let entry = json!({ "msg": message, "remote-addr": "10.0.1.1:1", "error": "tls: no cipher suite" });
    world.live.network.rejections =
        Fetched::Found(Rejection::in_log("orders-0", &format!("{NOW} {entry}"), str::to_owned));
    says(&world, State::Healthy, &["Next: etcdctl-stack apply orders.toml --take", "GODEBUG"]);
}

#[test]
fn status_suggests_the_take_flag_for_a_lowered_memory_limit_after_an_oom_kill() {
    let mut world = routed();
    let key = world.desired.names.stateful_set();
    sets(&mut world, &key, "etcdctl-stack", json!({}));
    let object = world.live.object(&key).unwrap().clone();
    let fields = json!({ "f:resources": { "f:limits": { "f:memory": {} } } });
    edits_etcd(&mut world, fields, |etcd| etcd["resources"]["limits"]["memory"] = json!("192Mi"));
    let field = r#"spec.template.spec.containers[name="etcd"].resources.limits.memory"#.to_owned();
    let conflicts = vec![Conflict { field, manager: "kubectl-edit".into() }];
    let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    assert_eq!(world.report().remedy, None);
    world.pods()[1].killed_for_memory = Some(NOW);
    says(&world, State::Healthy, &["Next: etcdctl-stack apply orders.toml --take", "too little memory"]);
}
