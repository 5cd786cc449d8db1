//! Adopting a running etcd cluster that another tool deployed, and the conditions that block
//! adoption.

use etcdctl_stack::{
    clients::etcd,
    plan::{Action, Verb, adjust_to_live},
    value::{
        access::Auth,
        member::{Alarm, Id, Role},
    },
    world::observed::{
        Fetched, HelmRelease, Journal, Lookup, Members, Needs, PreviousOwner, StopHook,
        journal::{Adopted, Ending, Replaced, ResolvedIntent},
    },
};
use serde_json::{Value, json};

use crate::harness::{
    leaked::LeakedText as _,
    records::snapshot_at,
    warnings::WarningTexts,
    worlds::{World, codes, reasons, stack, titles, uid},
};

mod addresses;
mod bitnami;
mod helm;
mod options;
pub mod previous_owners;

pub const INHERITED: &str = "[cluster]\nversion = \"3.5.37\"\n[inherited]\npeer_service = \"orders\"\n\
                         client_service = \"orders-client\"\nclaim = \"datadir\"\n\
                         data_dir = \"default.etcd\"\nlabels = { app = \"etcd\" }\n";

/// Three members that an older chart runs, as the stack file describes them.
pub fn theirs() -> World {
    let mut world = World::applied(INHERITED);
    let names = world.desired.names.clone();
    world.live.journal = Lookup::Absent;
    for object in stack(INHERITED).objects() {
        if object.key != names.stateful_set() && object.key != names.peer_service() {
            world.delete(&object.key);
        }
    }
    let namespace = world.desired.namespace.clone();
    world.store(namespace);
    for key in [names.stateful_set(), names.peer_service()] {
        world.body(&key)["metadata"]["labels"] = json!({ "app": "etcd", "chart": "etcd-0.4.0" });
        world.body(&key)["metadata"].as_object_mut().expect("metadata").remove("annotations");
        let labels = json!({ ".": {}, "f:app": {}, "f:chart": {} });
        world.body(&key)["metadata"]["managedFields"] = json!([{
            "manager": "helm", "operation": "Update", "fieldsV1": { "f:metadata": { "f:labels": labels } },
        }]);
    }
    let set = world.body(&names.stateful_set());
    set["spec"]["podManagementPolicy"] = json!("OrderedReady");
    set["spec"]["template"]["spec"]["containers"] = json!([{
        "name": "orders", "image": "k8s.gcr.io/etcd-amd64:3.4.23",
        "command": ["/bin/sh", "-ec", "exec etcd --data-dir /var/run/etcd/default.etcd"],
        "volumeMounts": [{ "name": "datadir", "mountPath": "/var/run/etcd" }],
    }]);
    world.pvcs().iter_mut().for_each(|pvc| pvc.cluster_id = None);
    world.pods().iter_mut().for_each(|pod| {
        pod.plain = etcdctl_stack::value::certificate::Side::BOTH.into();
        pod.stop_hook = Some(hook(Some(Needs::Etcdctl)));
    });
    for member in world.listed() {
        member.peer_urls = vec![format!("http://{}.orders:2380", member.name)];
    }
    for ordinal in 0..3 {
        world.status(&names.member(ordinal)).version = "3.4.23".to_owned();
    }
    world.handshakes.clear();
    world.intent.adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    world.desired = adjust_to_live(&stack(INHERITED), &world.live);
    world
}

/// The same, after a run has recorded the cluster and before it has replaced the StatefulSet.
pub fn interrupted() -> World {
    let mut world = theirs();
    let cluster_id = Some(world.etcd_state().membership.cluster_id);
    world.live.journal = Lookup::Found(Journal { cluster_id, ..Journal::default() });
    let key = world.desired.names.stateful_set();
    let adopt = [Adopted { uid: uid(&key), object: key }].into();
    world.journal().run =
        Some(crate::harness::records::run(ResolvedIntent { adopt, ..ResolvedIntent::default() }, None));
    world
}

pub fn etcd(world: &mut World) -> &mut Value {
    &mut world.stateful_set()["spec"]["template"]["spec"]["containers"][0]
}

/// A Helm release that runs the cluster, and these programs.
fn helm(others: &[&str]) -> Lookup<PreviousOwner> {
    let runs = others.iter().map(|one| (*one).to_owned()).collect();
    let [name, namespace] = ["shop", "etcd-orders"].map(str::to_owned);
    Lookup::Found(PreviousOwner {
        release: Some(HelmRelease { name, namespace, runs, part: None }),
        ..PreviousOwner::default()
    })
}

fn hook(needs: Option<Needs>) -> StopHook {
    StopHook { container: "orders".to_owned(), command: "leave.sh".to_owned(), needs }
}

#[test]
fn cluster_adoption_starts_with_a_snapshot_and_disables_pre_stop_hooks() {
    let mut world = theirs();
    world.live.previous_owner = helm(&[]);
    let plan = world.unblocked_plan();
    let first = [
        "save a snapshot and verify it",
        "record cluster c1: from now on, it belongs to this stack",
        "hide release `shop` from Helm, so that uninstalling it cannot delete the cluster",
        "disable the preStop hooks of orders-0, orders-1, orders-2, so that stopping a pod does not remove its member from etcd",
    ];
    assert_eq!(titles(&plan)[..4], first);
    // No address of a member is lost: the Service selects as before.
    let service = plan.changes.iter().find(|change| change.key == world.desired.names.peer_service());
    let service = service.expect("a change");
    assert_eq!((service.verb, &service.after["spec"]["selector"]), (Verb::Adopt, &json!({ "app": "etcd" })));
    let restarts = plan.steps.iter().flat_map(|step| &step.actions);
    assert_eq!(restarts.filter(|action| matches!(action, Action::Restart { .. })).count(), 3);
    let one_way = "etcd will be upgraded from 3.4.23 to 3.5.37. Once every member runs 3.5, the data can no \
                   longer be used with 3.4";
    assert!(plan.warning_texts().iter().any(|one| one == one_way), "{:?}", plan.warnings);
}

#[test]
fn cluster_is_not_adopted_without_the_adopt_flag() {
    let mut world = theirs();
    world.intent.adopt.clear();
    let plan = world.plan();
    assert_eq!((codes(&plan), plan.steps.len()), (vec!["plan::foreign_cluster"], 0));
    let help = plan.blocked[0].help_message().text();
    assert_eq!(help, "`--adopt StatefulSet/orders` adopts it");
}

#[test]
fn each_obstacle_to_cluster_adoption_is_reported_and_no_steps_are_planned() {
    type Change<'a> = &'a dyn Fn(&mut World);
    let names = theirs().desired.names;
    let set = names.stateful_set();
    let auth = |found: Lookup<Auth>| move |world: &mut World| world.etcd_state().auth = found.clone().into();
    let is_enabled = auth(Lookup::Found(Auth { enabled: true, ..Auth::default() }));
    // etcd before 3.5 refuses to say.
    let is_refused = auth(Lookup::Failed(etcd::Error::Refused(etcd::NO_USER.to_owned()).to_string()));
    let is_unreachable = etcd::Error::unreachable("pod `auth-etcd-0` is gone");
    let is_unreachable = auth(Lookup::Failed(is_unreachable.to_string()));
    let table: [(Change<'_>, &str); 22] = [
        (
            &is_unreachable,
            "its members are reachable, but requests to them fail: cannot be reached: pod `auth-etcd-0` is gone",
        ),
        (&is_enabled, "its members require a password, and this tool has none"),
        (&is_refused, "its members require a password, and this tool has none"),
        (
            &|world| world.body(&set)["spec"]["serviceName"] = json!("other"),
            "its headless Service is `other`, not `orders`",
        ),
        (
            &|world| world.body(&set)["spec"]["volumeClaimTemplates"][0]["metadata"]["name"] = json!("data"),
            "its claim template is `data`, not `datadir`",
        ),
        (
            &|world| {
                world.body(&set)["spec"]["template"]["spec"]["containers"][0]["command"] =
                    json!(["etcd", "--data-dir=/var/run/etcd/member"]);
            },
            "its data directory is `member`, not `default.etcd`",
        ),
        (
            &|world| world.body(&set)["metadata"]["labels"]["argocd.argoproj.io/instance"] = json!("shop"),
            "Argo CD application `shop` still manages it, and would revert this plan's changes",
        ),
        (
            &|world| {
                world.live.previous_owner = helm(&["deployments/web"]);
            },
            "Helm release `shop` also runs deployments/web, and this tool cannot remove etcd's objects from the release's manifest",
        ),
        (
            &|world| {
                let spec = world.body(&set)["spec"].as_object_mut().expect("a spec");
                spec.remove("volumeClaimTemplates");
                spec["replicas"] = json!(2);
            },
            "its members keep their data inside their pods, without a PVC. With fewer than 3 members, \
             the cluster would lose its quorum while a member moves to a new volume",
        ),
        (
            &|world| world.body(&set)["spec"]["replicas"] = json!(4),
            "it has 4 members, but the stack file says 3",
        ),
        (
            &|world| world.listed()[0].peer_urls = vec!["http://orders-0.orders:7001".into()],
            "its members use peer port 7001, not 2380",
        ),
        (
            &|world| etcd(world)["volumeMounts"][0]["mountPath"] = json!("/data"),
            "its data is in `/var/run/etcd/default.etcd`, which is not on the volume of its first claim template",
        ),
        (
            &|world| {
                let spec = &mut world.body(&set)["spec"];
                spec["volumeClaimTemplates"] = json!([]);
                spec["template"]["spec"]["volumes"] =
                    json!([{ "name": "datadir", "persistentVolumeClaim": { "claimName": "old" } }]);
            },
            "its data is on PVC `old`, which does not come from a claim template",
        ),
        (
            &|world| {
                world.body(&set)["spec"]["volumeClaimTemplates"] = json!([]);
                etcd(world)["args"] = json!(["--peer-auto-tls"]);
                world.pods().iter_mut().for_each(|pod| pod.plain.clear());
            },
            "its members have no volumes, so each must rejoin as a new member. New members cannot join, \
             because the cluster uses self-signed peer certificates",
        ),
        (&|world| world.etcd_state().linearizable = false, "its members have no quorum"),
        (
            &|world| world.members = Members::Failed("no answer".to_owned()),
            "its members cannot be reached: no answer",
        ),
        (&|world| world.members = Members::NotRunning, "no pod has the labels in `inherited.labels`"),
        (&|world| drop(world.listed().remove(1)), "etcd does not list orders-1"),
        (&|world| world.listed()[2].role = Role::Learner, "orders-2 is a learner"),
        (
            &|world| world.status("orders-2").leader = etcdctl_stack::value::member::Id(0),
            "orders-2 has no leader",
        ),
        (
            &|world| {
                let member_id = world.listed()[0].id;
                world.etcd_state().alarms = vec![Alarm { member_id, name: "NOSPACE".to_owned() }];
            },
            "NOSPACE alarm on member a0: etcd refuses every write until the alarm is cleared",
        ),
        (
            &|world| world.pods()[0].stop_hook = Some(hook(None)),
            "orders-0 has a preStop hook (`leave.sh`) that may remove the member from etcd",
        ),
    ];
    for (change, why) in table {
        let mut world = theirs();
        change(&mut world);
        let plan = world.plan();
        let expected = format!("`StatefulSet/etcd-orders/orders` cannot be adopted: {why}");
        let reasons: Vec<&str> = plan.blocked.iter().map(|blocked| blocked.reason.leaked_text()).collect();
        assert!(reasons.contains(&expected.as_str()), "{expected}\n{reasons:#?}");
        assert_eq!(plan.steps, []);
    }
}

#[test]
fn adoption_cannot_skip_a_minor_etcd_version() {
    for (wanted, code) in [("3.5.37", None), ("3.6.18", Some("plan::upgrade"))] {
        let mut world = theirs();
        world.desired = adjust_to_live(&stack(&INHERITED.replace("3.5.37", wanted)), &world.live);
        assert_eq!(codes(&world.plan()).first().copied(), code, "{wanted}");
    }
}

#[test]
fn adopting_a_cluster_again_repeats_the_snapshot_and_the_checks() {
    let mut world = theirs();
    world.pvcs().iter_mut().for_each(|pvc| pvc.cluster_id = Some(crate::harness::worlds::CLUSTER));
    assert_eq!(titles(&world.plan())[0], "save a snapshot and verify it");
    world.live.previous_owner = helm(&["deployments/web"]);
    assert_eq!(codes(&world.plan()), ["plan::adopt_cluster"]);
}

#[test]
fn auth_error_during_adoption_says_that_no_password_was_sent() {
    let mut world = theirs();
    world.desired = adjust_to_live(
        &stack(&format!("{INHERITED}[tls.existing]\nclient_secret = \"theirs\"\n")),
        &world.live,
    );
    world.etcd_state().auth = Fetched::Failed("user name is empty".into());
    assert!(format!("{:?}", world.plan().blocked).contains("instead of a password"));
    world.etcd_state().auth = Fetched::Found(Auth { enabled: true, ..Auth::default() });
    assert!(!format!("{:?}", world.plan().blocked).contains("password"));
}

#[test]
fn adoption_warns_about_containers_and_flags_that_it_removes() {
    let mut world = theirs();
    assert!(!world.plan().warning_texts().concat().contains("no longer have"));
    let containers = &mut world.stateful_set()["spec"]["template"]["spec"]["containers"];
    containers[0]["args"] = json!(["--peer-cert-allowed-cn=member"]);
    containers.as_array_mut().expect("a list").push(json!({ "name": "backup" }));
    let warnings = world.plan().warning_texts().concat();
    assert!(warnings.contains("no longer have container `backup`, `--peer-cert-allowed-cn`"), "{warnings}");
}

#[test]
fn unmounted_pvc_is_not_mistaken_for_the_data_of_an_adopted_member() {
    let mut world = World::applied(INHERITED);
    for ordinal in [1, 2] {
        world.journal().members.remove(&format!("orders-{ordinal}"));
        world.pvcs()[ordinal].cluster_id = None;
        world.pods()[ordinal].mounts_no_pvc = true;
    }
    world.desired =
        adjust_to_live(&stack(&format!("{INHERITED}[pod.annotations]\nnew = \"yes\"\n")), &world.live);
    let steps = titles(&world.plan()).join("\n");
    assert!(steps.contains("recreate the pod of orders-1") && !steps.contains("record orders-1"), "{steps}");
    // Without a quorum, these pods may have the only copies.
    for name in ["orders-1", "orders-2"] {
        world.etcd_state().statuses.insert(name.into(), Err("connection refused".into()));
    }
    world.etcd_state().linearizable = false;
    let steps = titles(&world.plan()).join("\n");
    assert!(!steps.contains("orders-1"), "{steps}");
}

#[test]
fn resumed_adoption_gives_a_volume_to_a_member_that_rejoined_with_a_new_id() {
    let mut world = World::applied(INHERITED);
    world.journal().members.remove("orders-1");
    world.pvcs()[1].cluster_id = None;
    world.pods()[1].mounts_no_pvc = true;
    let earlier = Replaced { id: Some(Id(0xdead)), started: true, pvc_uid: None };
    let resolved_intent =
        ResolvedIntent { replace: [("orders-1".to_owned(), earlier)].into(), ..ResolvedIntent::default() };
    world.journal().run = Some(crate::harness::records::run(resolved_intent, None));
    let steps = titles(&world.plan()).join("\n");
    assert!(steps.contains("recreate the pod of orders-1"), "{steps}");
}

#[test]
fn adopting_members_without_volumes_is_blocked_by_existing_pvcs_or_etcd_3_3() {
    let mut world = theirs();
    world.stateful_set()["spec"]["volumeClaimTemplates"] = json!([]);
    assert!(reasons(&world.plan())[0].1.contains("PVC `datadir-orders-0` already exists"));
    world.status("orders-1").version = "3.3.27".into();
    assert!(reasons(&world.plan())[0].1.contains("as learners, but etcd 3.3.27 does not"));
}

#[test]
fn restore_and_destroy_are_blocked_while_an_adopted_pod_has_no_pvc() {
    let mut world = World::applied(INHERITED);
    world.pods()[2].mounts_no_pvc = true;
    world.intent.restore = snapshot_at("a.db", "5a", 1);
    assert!(codes(&world.plan()).contains(&"plan::adopt_cluster"));
    (world.intent.restore, world.intent.end) = (None, Some(Ending::Destroy));
    assert!(codes(&world.plan()).contains(&"plan::adopt_cluster"));
}

#[test]
fn adoption_without_quorum_suggests_scaling_up_only_if_members_have_pvcs() {
    let mut world = interrupted();
    world.stateful_set()["spec"]["replicas"] = json!(1);
    world.pods().truncate(1);
    world.etcd_state().statuses.retain(|name, _| name == "orders-0");
    world.etcd_state().linearizable = false;
    let help = |world: &World| {
        world
            .plan()
            .into_draft()
            .blocked
            .into_iter()
            .filter_map(|one| Some(one.help?.text()))
            .collect::<String>()
    };
    assert!(help(&world).contains("scale statefulset orders --replicas 3"), "{}", help(&world));
    world.stateful_set()["spec"]["volumeClaimTemplates"] = json!([]);
    for replicas in [1, 3] {
        world.stateful_set()["spec"]["replicas"] = json!(replicas);
        let help = help(&world);
        assert!(
            help.contains("save a snapshot of orders-0") && help.contains("--restore SNAPSHOT"),
            "{help}"
        );
    }
}

#[test]
fn adoption_warns_when_the_data_directory_cannot_be_verified() {
    let mut world = theirs();
    let warns = |world: &World| {
        world.plan().warning_texts().concat().contains("directory `default.etcd` on each volume")
    };
    assert!(!warns(&world));
    etcd(&mut world)["command"] = json!(["/scripts/start.sh"]);
    assert!(warns(&world));
}

#[test]
fn plan_suggests_a_restore_when_the_cluster_is_uninstalled_during_adoption() {
    let mut world = interrupted();
    world.journal().cluster_id = None;
    world.journal().run.as_mut().expect("a run").snapshot = crate::harness::records::saved();
    world.delete(&world.desired.names.stateful_set());
    world.pods().clear();
    (world.members, world.intent.adopt) = (Members::NotRunning, Default::default());
    let blocked = format!("{:?}", world.plan().blocked);
    assert!(blocked.contains("--restore ") && !blocked.contains("delete the PVC"), "{blocked}");
}

#[test]
fn adoption_ignores_a_pod_volume_shadowed_by_a_pvc_template() {
    let mut world = theirs();
    world.stateful_set()["spec"]["template"]["spec"]["volumes"] =
        json!([{ "name": "datadir", "persistentVolumeClaim": { "claimName": "datadir" } }]);
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn adoption_detects_argo_cd_by_its_field_manager() {
    let mut world = theirs();
    world.stateful_set()["metadata"]["managedFields"][0]["manager"] = json!("argocd-controller");
    assert!(reasons(&world.plan())[0].1.contains("an Argo CD application still manages it"));
}

#[test]
fn adoption_is_blocked_if_it_would_change_the_client_service_port() {
    let mut world = theirs();
    let mut service = world.desired.client_service.clone();
    service.body["spec"]["ports"][0]["port"] = json!(4001);
    world.store(service);
    assert!(reasons(&world.plan())[0].1.contains("would move to port 2379"));
}

#[test]
fn adoption_that_upgrades_etcd_includes_the_upgrade_preparation() {
    for (runs, wanted, first) in [
        ("3.5.37", "3.6.18", "check that no member is wrongly marked as removed"),
        ("3.6.18", "3.7.3", "switch the data format to 3.5 and back"),
    ] {
        let mut world = theirs();
        etcd(&mut world)["image"] = json!(format!("k8s.gcr.io/etcd-amd64:{runs}"));
        for member in ["orders-0", "orders-1", "orders-2"] {
            crate::members::upgrading::run(&mut world, member, runs);
        }
        world.desired = adjust_to_live(&stack(&INHERITED.replace("3.5.37", wanted)), &world.live);
        let plan = world.unblocked_plan();
        let replaces = titles(&plan).into_iter().find(|title| title.contains("replace StatefulSet/"));
        assert!(replaces.is_some_and(|title| title.starts_with(first)), "{:?}", titles(&plan));
        // The pods are still those of the chart.
        let names_their_data_dir = |one: &String| one.contains("--data-dir=/var/run/etcd/default.etcd`");
        assert_eq!(plan.warning_texts().iter().any(names_their_data_dir), wanted == "3.6.18");
    }
}
