//! Migrating from Bitnami's Helm chart: values for the parent chart, the user that etcd runs as,
//! the chart's NetworkPolicy, and rolling back an unfinished adoption.

use etcdctl_stack::{
    plan::{Action, Intent, Plan, adjust_to_live},
    value::{access::Auth, options::Started},
    world::observed::{
        Fetched, ForeignPod, GitOps, HelmRelease, Lookup, Needs, PartOfRelease, PreviousOwner,
        journal::Ending,
    },
};
use serde_json::json;

use super::{
    INHERITED, hook, interrupted,
    previous_owners::{blocked_facts, owned_by, parent},
    theirs,
};
use crate::harness::{
    warnings::{WarningTexts, warns_of},
    worlds::{World, reasons, stack},
};

fn previous_owner(world: &mut World) -> &mut PreviousOwner {
    let Lookup::Found(previous_owner) = &mut world.live.previous_owner else {
        panic!("the former owner was not read")
    };
    previous_owner
}

fn subchart_of(chart: &str, mut world: World) -> World {
    previous_owner(&mut world).charts = [chart.to_owned()].into();
    let release = previous_owner(&mut world).release.as_mut().expect("a release");
    release.part.as_mut().expect("a subchart").switch = Some("etcd.enabled".to_owned());
    world.etcd_state().auth = Fetched::Found(Auth::default());
    world
}

fn helm_release_of(chart: &str) -> World {
    subchart_of(chart, owned_by(None, None, Some(parent(true))))
}

#[test]
fn known_parent_chart_gets_the_same_values_under_helm_and_argo_cd_and_flux() {
    for (chart, external) in [
        ("apisix-2.14.0", r#"{"host":["http://orders.etcd-orders.svc:2379"],"user":""}"#),
        ("milvus-5.0.19", r#"{"enabled":true,"endpoints":["orders.etcd-orders.svc:2379"]}"#),
    ] {
        let values = format!(r#"{{"etcd":{{"enabled":false}},"externalEtcd":{external}}}"#);
        let warnings = helm_release_of(chart).plan().warning_texts().concat();
        assert!(warnings.contains(&values) && warnings.contains("upgrade shop CHART"), "{warnings}");
        for label in ["argocd.argoproj.io/instance", "helm.toolkit.fluxcd.io/name"] {
            let world = owned_by(Some(label), Some(GitOps::Applies("git/shop".into())), Some(parent(true)));
            let steps = blocked_facts(&subchart_of(chart, world));
            assert!(steps.contains(&values), "{steps}");
        }
    }
}

#[test]
fn later_minor_version_of_a_known_chart_gets_the_values_and_the_advice_to_compare() {
    let warnings = |chart| helm_release_of(chart).plan().warning_texts().concat();
    let later = warnings("apisix-2.18.0");
    for text in [r#""user":"""#, "last checked on version 2.14", "get manifest shop"] {
        assert!(later.contains(text), "{later}");
    }
    assert!(!warnings("apisix-2.14.3").contains("last checked"));
}

#[test]
fn suggested_apisix_values_reference_the_root_password_secret() {
    let mut world = helm_release_of("apisix-2.14.0");
    world.desired = adjust_to_live(&stack(&format!("{INHERITED}root_password = 'login/key'\n")), &world.live);
    world.etcd_state().auth = Fetched::Found(Auth { enabled: true, ..Auth::default() });
    let plan = world.plan();
    let login = r#""user":"root","existingSecret":"login","secretPasswordKey":"key""#;
    assert!(plan.warning_texts().concat().contains(login), "{:?} {:?}", plan.warnings, reasons(&plan));
}

#[test]
fn unknown_parent_chart_gets_the_etcd_address_but_no_upgrade_command() {
    for chart in ["shop-1.0.0", "apisix-1.3.0", "apisix-3.0.0", "apisix-dashboard-2.14.0"] {
        let warnings = helm_release_of(chart).plan().warning_texts().concat();
        assert!(warnings.contains("external etcd to orders.etcd-orders.svc:2379"), "{warnings}");
        assert!(warnings.contains("get manifest shop") && !warnings.contains("upgrade shop"), "{warnings}");
    }
}

#[test]
fn external_etcd_values_are_not_suggested_if_two_known_charts_could_be_the_parent() {
    let mut world = helm_release_of("apisix-2.14.0");
    previous_owner(&mut world).charts.insert("milvus-5.0.19".to_owned());
    assert!(!world.plan().warning_texts().concat().contains("externalEtcd"));
}

#[test]
fn adoption_steps_protect_network_policies_from_pruning_or_say_that_listing_failed() {
    let mut world =
        owned_by(Some("argocd.argoproj.io/instance"), Some(GitOps::Applies("git/shop".into())), None);
    assert!(blocked_facts(&world).contains("NetworkPolicies could not be listed"));
    previous_owner(&mut world).policies = Some(["members".to_owned()].into());
    let steps = blocked_facts(&world);
    assert!(steps.contains(" networkpolicy/members ") && !steps.contains("could not be listed"), "{steps}");
}

#[test]
fn old_chart_network_policy_is_recognized_by_its_pod_selector_and_blocks_the_plan() {
    let mut world = World::applied(&format!("{INHERITED}[network]\npolicy = true\n"));
    let key = world.desired.network_policy.as_ref().unwrap().key.clone();
    world.body(&key)["metadata"]["labels"] = json!({ "app.kubernetes.io/managed-by": "Helm" });
    let by_label = json!({ "matchLabels": { "app": "etcd" } });
    let by_expression = json!({ "matchExpressions": [{ "key": "app", "operator": "Exists" }] });
    for selector in [by_label, by_expression] {
        world.body(&key)["spec"]["podSelector"] = selector;
        assert!(world.plan().blocked[0].reason.text().contains("its existing NetworkPolicy"));
    }
    world.body(&key)["spec"]["podSelector"] = json!({ "matchLabels": { "app": "web" } });
    assert!(world.plan().blocked[0].reason.text().contains("exists and does not belong"));
}

/// Plans the adoption of members that run as `user`, with these keys under `[pod]`.
fn adoption(user: Option<i64>, pod: &str, host_path_pvcs: &[&str]) -> Plan {
    let mut world = theirs();
    let set = world.desired.names.stateful_set();
    let spec = &mut world.body(&set)["spec"]["template"]["spec"];
    spec["securityContext"] = json!({});
    spec["containers"][0]["securityContext"] = json!({});
    let options = [("data-dir".to_owned(), "/var/run/etcd/default.etcd".to_owned())].into();
    let started = Started { options, user, ..Started::default() };
    world.live.previous_owner = Lookup::Found(PreviousOwner {
        starts: (0..3).map(|ordinal| (format!("orders-{ordinal}"), Ok(started.clone()))).collect(),
        pvcs_without_fs_group: host_path_pvcs.iter().map(|&name| name.to_owned()).collect(),
        ..PreviousOwner::default()
    });
    world.desired = adjust_to_live(&stack(&format!("{INHERITED}[pod]\n{pod}\n")), &world.live);
    world.plan()
}

#[test]
fn adoption_warns_when_etcd_will_run_as_a_different_user() {
    let plan = adoption(Some(1001), "", &["another-pvc"]);
    assert_eq!(reasons(&plan), []);
    warns_of(&plan, "etcd runs as user 1001, and will run as user 65532");
    assert!(
        !adoption(Some(1001), "run_as_user = 1001", &[]).warning_texts().concat().contains("will run as")
    );
}

#[test]
fn adoption_requires_a_user_id_if_another_user_owns_the_host_path_volumes() {
    let pvcs = ["datadir-orders-1"];
    for (user, fix) in [(Some(1001), "run_as_user = 1001"), (Some(0), "run_as_user = 0"), (None, "the owner")]
    {
        assert!(adoption(user, "", &pvcs).blocked[0].help.as_ref().unwrap().text().contains(fix));
        assert_eq!(reasons(&adoption(user, "run_as_user = 65532", &pvcs)), []);
    }
    assert_eq!(reasons(&adoption(Some(65532), "", &pvcs)), []);
}

/// A release after an adoption has given each member two peer URLs. `POD` in `advertised` stands for the pod's name.
fn going_back(advertised: &str) -> World {
    let mut world = interrupted();
    let names = world.desired.names.clone();
    for (ordinal, member) in world.listed().iter_mut().enumerate() {
        member.peer_urls = names.both_peer_urls(ordinal).to_vec();
    }
    for pod in world.pods() {
        pod.foreign = Some(ForeignPod { peer_urls: Some(advertised.replace("POD", &pod.name)) });
        pod.stop_hook = Some(hook(Some(Needs::MemberId)));
    }
    world.intent = Intent { end: Some(Ending::Release), ..Intent::default() };
    world
}

#[test]
fn releasing_an_unfinished_adoption_restores_the_peer_urls_first() {
    for (advertised, restored) in [
        (
            "http://POD.orders.etcd-orders.svc.cluster.local:2380",
            "http://orders-0.orders.etcd-orders.svc.cluster.local:2380",
        ),
        ("http://localhost:2380", "http://orders-0.orders.etcd-orders.svc:2380"),
    ] {
        let plan = going_back(advertised).plan();
        let expected =
            Action::SetPeerUrls { name: "orders-0".to_owned(), peer_urls: vec![restored.to_owned()] };
        assert_eq!((&plan.steps[0].actions[0], plan.steps[0].actions.len()), (&expected, 3));
        assert_eq!(plan.warning_texts().concat().matches("$ETCD_DATA_DIR/member_id").count(), 3);
        let waits = "updatedReplicas}=3' --timeout=30m && kubectl --namespace etcd-orders rollout status";
        assert_eq!(plan.warning_texts().concat().matches(waits).count(), 3);
    }
}

#[test]
fn releasing_a_stack_keeps_peer_urls_once_the_adoption_has_restarted_a_member() {
    let mut world = going_back("http://POD.orders:2380");
    world.pods()[2].foreign = None;
    let plan = world.plan();
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    assert!(!actions.any(|action| matches!(action, Action::SetPeerUrls { .. })));
    warns_of(&plan, "has already restarted orders-2");
}

#[test]
fn release_keeps_both_peer_urls_once_the_adoption_has_replaced_the_stateful_set() {
    let mut world = going_back("http://POD.orders.etcd-orders.svc:2380");
    let ours = world.desired.stateful_set.clone();
    // The labels are left out, as after an interrupted release.
    world.body(&ours.key)["spec"] = ours.body["spec"].clone();
    let plan = world.plan();
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    assert!(!actions.any(|action| matches!(action, Action::SetPeerUrls { .. })));
    let warnings = plan.warning_texts().concat();
    let (before, after) = warnings.split_once("delete statefulset orders --cascade=orphan").unwrap();
    assert_eq!([before, after].map(|text| text.matches("etcdctl member update").count()), [0, 3]);
    assert!(after.contains("--peer-urls=http://orders-2.orders.etcd-orders.svc:2380"), "{after}");
}

#[test]
fn release_warns_if_the_adoption_has_left_the_pods_without_a_stateful_set() {
    let mut world = going_back("http://POD.orders.etcd-orders.svc:2380");
    world.delete(&world.desired.names.stateful_set());
    warns_of(&world.plan(), "a deleted pod is not recreated");
}

#[test]
fn steps_for_going_back_require_that_no_pod_has_been_recreated() {
    let mut world = going_back("http://POD.orders.etcd-orders.svc:2380");
    let ours = world.desired.stateful_set.clone();
    world.body(&ours.key)["spec"] = ours.body["spec"].clone();
    let warnings = world.plan().warning_texts().concat();
    let (before, _) = warnings.split_once("delete statefulset").unwrap();
    for text in ["If a pod has been recreated", "lose its quorum", "leave the StatefulSet and the peer URLs"]
    {
        assert!(before.contains(text), "{before}");
    }
}

#[test]
fn steps_for_going_back_ignore_the_helm_release_of_the_namespace() {
    let mut world = going_back("http://POD.orders.etcd-orders.svc:2380");
    let names = world.desired.names.clone();
    let annotation = "meta.helm.sh/release-name";
    for key in [names.stateful_set(), names.peer_service()] {
        world.body(&key)["metadata"]["annotations"] = json!({});
    }
    world.body(&names.namespace_key())["metadata"]["annotations"][annotation] = json!("tenants");
    assert!(!world.plan().warning_texts().concat().contains("tenants"));
    world.body(&names.peer_service())["metadata"]["annotations"][annotation] = json!("shop");
    let warnings = world.plan().warning_texts().concat();
    assert!(warnings.contains("upgrade the Helm release shop "), "{warnings}");
}

#[test]
fn steps_for_going_back_depend_on_what_the_adoption_did_to_the_helm_release() {
    let taken_out = PartOfRelease::default();
    let untouched = PartOfRelease { is_current: true, ..PartOfRelease::default() };
    let upgrade = "`helm --namespace apps upgrade shop CHART --version 2.14.0-rc.1 --reuse-values";
    let texts = ["owner=helm", "--take-ownership", "annotate --overwrite statefulset/orders ", "--no-hooks"];
    for (part, wanted) in [
        (None, [true, false, false, false]),
        (Some(untouched), [false, true, false, false]),
        (Some(taken_out), [false, true, true, true]),
    ] {
        let mut world = going_back("http://POD.orders.etcd-orders.svc:2380");
        let release = HelmRelease { name: "shop".into(), namespace: "apps".into(), runs: [].into(), part };
        let charts = ["shop-2-api-2.14.0-rc.1".to_owned()].into();
        world.live.previous_owner =
            Lookup::Found(PreviousOwner { release: Some(release), charts, ..PreviousOwner::default() });
        let warnings = world.plan().warning_texts().concat();
        assert!(warnings.contains(upgrade), "{warnings}");
        assert_eq!(texts.map(|text| warnings.contains(text)), wanted, "{warnings}");
    }
}
