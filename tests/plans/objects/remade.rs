//! Changes to immutable fields, which either recreate the object or block the plan. Also covers
//! resizing PVCs and recreating a StatefulSet that was deleted.

use etcdctl_stack::{
    desired::CLUSTER_ID,
    plan::{Action, Change, Expects, Plan, Precondition, Verb, deletes},
    value::object::Kind,
    world::observed::{Lookup, Members, PodProblem},
};
use serde_json::{Value, json};

use crate::{
    harness::{
        warnings::WarningTexts,
        worlds::{CLUSTER, World, codes, reasons, stops, titles},
    },
    texts::Texts as _,
};

/// A larger volume and the quota that the members have.
const LARGER: &str = "[storage]\nsize = \"16Gi\"\n[etcd]\nquota = \"3686Mi\"\n";
/// The same template, and another class.
const CLASS: &str = "[storage]\nclass = \"local\"\n";

pub fn expandable(rest: &str) -> World {
    let mut world = World::wanting(rest);
    world.classes()[0].expandable = true;
    world
}

fn of(plan: &Plan, kind: Kind) -> &Change {
    plan.changes.iter().find(|change| change.key.kind == kind).expect("a change of that kind")
}

fn is_made_anew(plan: &Plan, fields: &[&str]) {
    let change = of(plan, Kind::StatefulSet);
    let paths: Vec<&str> = change.fields.iter().map(|field| field.path.as_str()).collect();
    assert_eq!((change.verb, paths.as_slice()), (Verb::Recreate, fields));
}

const STORAGE: &str = "spec.volumeClaimTemplates[data].spec.resources.requests.storage";
const CLASS_NAME: &str = "spec.volumeClaimTemplates[data].spec.storageClassName";

#[test]
fn larger_storage_size_expands_pvcs_then_recreates_the_stateful_set() {
    let plan = expandable(LARGER).plan();
    assert_eq!(reasons(&plan), []);
    is_made_anew(&plan, &[STORAGE]);
    let grow = |i| {
        format!(
            "grow PersistentVolumeClaim/etcd-orders/data-orders-{i} 8Gi -> 16Gi and wait until its volume \
             and file system have grown"
        )
    };
    let anew =
        "recreate StatefulSet/etcd-orders/orders without restarting its pods: storage size 8Gi -> 16Gi"
            .to_owned();
    assert_eq!(titles(&plan), [grow(0), grow(1), grow(2), anew]);
    assert_eq!((plan.restarts(), plan.needs().data_loss.len(), plan.complete), (vec![], 0, true));
}

#[test]
fn recreated_stateful_set_keeps_its_replica_count_and_cluster_id() {
    let plan = expandable(LARGER).plan();
    let step = plan.steps.last().expect("a step");
    let [Action::Orphan { uid, replicas, .. }, Action::Apply { object, expects, .. }] =
        step.actions.as_slice()
    else {
        panic!("{:?}", step.actions)
    };
    assert_eq!((uid.as_str(), *replicas), ("uid of StatefulSet/etcd-orders/orders", 3));
    assert_eq!((expects, object.body["spec"]["replicas"].as_u64()), (&Expects::Absent, Some(3)));
    assert_eq!(object.annotation(CLUSTER_ID), Some(CLUSTER.to_string().as_str()));
}

#[test]
fn size_and_template_change_updates_the_stateful_set_before_recreating_it() {
    let plan = expandable("[storage]\nsize = \"16Gi\"\n").plan();
    let titles = titles(&plan);
    assert_eq!(titles[3], "apply StatefulSet/etcd-orders/orders");
    assert!(titles[4].starts_with("recreate StatefulSet"), "{titles:?}");
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    let Action::Apply { object, .. } = &plan.steps[3].actions[0] else { panic!("no apply") };
    assert_eq!(
        object.body.pointer("/spec/volumeClaimTemplates/0/spec/resources/requests/storage"),
        Some(&json!("8Gi"))
    );
}

#[test]
fn recreating_a_stateful_set_reports_the_foreign_fields_it_loses() {
    let mut world = expandable(LARGER);
    let key = world.desired.names.stateful_set();
    let body = world.body(&key);
    body["spec"]["template"]["metadata"]["annotations"]["kubectl.kubernetes.io/restartedAt"] = json!("now");
    let owned = json!({ "f:spec": { "f:template": { "f:metadata": { "f:annotations":
        { ".": {}, "f:kubectl.kubernetes.io/restartedAt": {} } } } } });
    body["metadata"]["managedFields"] =
        json!([{ "manager": "kubectl-rollout", "operation": "Update", "fieldsV1": owned }]);
    let stored = etcdctl_stack::value::object::Object { key: key.clone(), body: world.body(&key).clone() };
    let accepted = etcdctl_stack::world::observed::DryRun::Accepted { object: stored, warnings: Vec::new() };
    world.dry_runs.insert(key, accepted);
    let plan = world.plan();
    let gone = "spec.template.metadata.annotations";
    assert!(
        of(&plan, Kind::StatefulSet)
            .fields
            .iter()
            .any(|field| field.path.starts_with(gone) && field.after.is_none())
    );
    assert_eq!(plan.foreign.iter().map(|one| one.lost).collect::<Vec<_>>(), [true]);
    let this = |precondition: &Precondition| matches!(precondition, Precondition::SetByThese { these, .. } if these.len() == 1);
    assert!(plan.steps.iter().any(|step| step.before.iter().any(this)));
    // Without it the pods are from another template.
    assert_eq!(plan.restarts().len(), 3);
}

/// An admission policy of the cluster adds labels to the PVCs of every template.
fn labelled(rest: &str) -> World {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    let pvc = &mut world.body(&key)["spec"]["volumeClaimTemplates"][0];
    pvc["metadata"]["labels"]["team"] = json!("storage");
    pvc["metadata"]["annotations"]["backup"] = json!("daily");
    world.classes()[0].expandable = true;
    world.desired = etcdctl_stack::plan::adjust_to_live(&crate::harness::worlds::stack(rest), &world.live);
    world
}

#[test]
fn metadata_that_admission_adds_to_pvc_templates_does_not_force_recreation() {
    let plan = labelled("").plan();
    assert!(plan.is_empty(), "{:?}", titles(&plan));
    is_made_anew(&labelled(LARGER).plan(), &[STORAGE]);
    is_made_anew(&labelled(CLASS).plan(), &[CLASS_NAME]);
}

#[test]
fn new_storage_class_warns_that_existing_pvcs_keep_the_old_class() {
    let mut world = World::wanting(CLASS);
    for pvc in world.pvcs() {
        pvc.class = Some("slow".into());
    }
    let plan = world.plan();
    is_made_anew(&plan, &[CLASS_NAME]);
    let anew =
        "recreate StatefulSet/etcd-orders/orders without restarting its pods: storage class none -> local";
    assert_eq!(titles(&plan), [anew]);
    assert_eq!(
        plan.warning_texts()[0],
        "PVC `data-orders-0` keeps its StorageClass `slow`, PVC `data-orders-1` keeps its StorageClass `slow`, \
         PVC `data-orders-2` keeps its StorageClass `slow`, but the stack file says `local`: \
         `etcdctl-stack apply FILE --replace orders-0 --replace orders-1 --replace orders-2` deletes these PVCs and \
         their data one at a time, and lets each member rejoin on a new PVC"
    );
}

#[test]
fn only_member_is_not_told_to_replace_a_pvc_that_cannot_grow() {
    let mut world = World::of(1, "[cluster]\nmembers = 1\n");
    world.pvcs()[0].capacity = Some("1Gi".parse().unwrap());
    world.pvcs()[0].requested = world.pvcs()[0].capacity;
    let warnings = world.plan().warning_texts().join("\n");
    assert!(warnings.contains("cannot grow: the only member cannot be replaced"), "{warnings}");
}

#[test]
fn only_member_is_not_told_to_be_replaced_before_the_cluster_has_grown() {
    let mut world = World::of(1, CLASS);
    world.pvcs()[0].class = Some("slow".into());
    let warnings = world.plan().warning_texts().join("\n");
    assert!(warnings.contains("says `local`: the only member cannot be replaced"), "{warnings}");
}

#[test]
fn status_notes_an_old_storage_class_without_asking_for_attention() {
    let mut world = World::applied(CLASS);
    for (pvc, class) in world.pvcs().iter_mut().zip(["slow", "local", "slow"]) {
        pvc.class = Some(class.into());
    }
    let status = world.report();
    assert!(
        status.notes.texts().concat().contains("apply FILE --replace orders-0 --replace orders-2`"),
        "{status:?}"
    );
    assert!(!status.needs_attention() && status.next.is_none() && status.remedy.is_none());
}

#[test]
fn switching_to_a_nonexistent_storage_class_blocks_the_plan() {
    let plan = World::wanting("[storage]\nclass = \"fast\"\n").plan();
    assert_eq!(codes(&plan), ["plan::storage_class"]);
}

#[test]
fn pvcs_that_cannot_expand_block_the_plan_and_suggest_replacement() {
    let world = World::wanting(LARGER);
    let plan = world.plan();
    let has = |i| format!("PVC `data-orders-{i}` has 8Gi");
    let reason = format!(
        "`storage.size` is 16Gi, but {}, {}, {}: StorageClass `local` does not allow volumes to grow",
        has(0),
        has(1),
        has(2)
    );
    assert_eq!(reasons(&plan), [("plan::volume_cannot_grow", reason.as_str())]);
    assert_eq!(plan.blocked[0].key.as_deref(), Some("storage.size"));
    let help = plan.blocked[0].help_message().text();
    assert!(
        help.contains("`etcdctl-stack apply FILE --replace orders-0 --replace orders-1 --replace orders-2`"),
        "{help:?}"
    );
}

#[test]
fn replacing_all_members_allows_a_smaller_or_larger_storage_size() {
    for rest in ["[storage]\nsize = \"4Gi\"\n", LARGER] {
        let mut world = World::wanting(rest);
        world.intent.replace = ["orders-0", "orders-1", "orders-2"].map(str::to_owned).into();
        // A node of its own for each, while one is replaced.
        let plan = world.plan();
        assert_eq!(codes(&plan), Vec::<&str>::new());
        let anew = titles(&plan).iter().position(|title| title.starts_with("recreate StatefulSet"));
        let first_removed = titles(&plan).iter().position(|title| title.starts_with("remove "));
        assert!(anew.is_some() && anew < first_removed, "{:?}", titles(&plan));
        assert_eq!(plan.needs().data_loss.len(), 3);
    }
}

#[test]
fn smaller_storage_size_blocks_the_plan_because_pvcs_cannot_shrink() {
    let mut world = World::wanting("[storage]\nsize = \"4Gi\"\n");
    world.pvcs().truncate(3);
    world.pvcs()[2].requested = "4Gi".parse().ok();
    stops(
        &world,
        "plan::volume_cannot_shrink",
        "`storage.size` is 4Gi, but PVC `data-orders-0` has 8Gi, PVC `data-orders-1` has 8Gi: a volume \
         can never shrink",
    );
    let help = world.plan().into_draft().blocked.remove(0).help_message().text();
    assert!(help.starts_with("set `storage.size` to \"8Gi\". Alternatively"), "{help}");
}

/// The first word of each step's title.
fn verbs(plan: &Plan) -> Vec<&str> {
    titles(plan).into_iter().filter_map(|title| title.split(' ').next()).collect()
}

#[test]
fn larger_quota_is_applied_only_after_the_volumes_have_grown() {
    let mut world = expandable("[storage]\nsize = \"16Gi\"\n");
    let rest = ["apply", "recreate", "restart", "restart", "restart"];
    assert_eq!(verbs(&world.unblocked_plan()), [&["grow", "grow", "grow"][..], &rest].concat());

    // The restart that grows a file system uses the old template, so the member restarts again.
    world.pvcs()[0].requested = "16Gi".parse().ok();
    world.pvcs()[0].growing = Some("FileSystemResizePending".to_owned());
    assert_eq!(verbs(&world.unblocked_plan()), [&["restart", "grow", "grow", "grow"][..], &rest].concat());
}

#[test]
fn file_system_is_not_grown_by_a_restart_with_a_template_that_the_member_has_never_run() {
    let mut world = expandable("[storage]\nsize = \"16Gi\"\n");
    world.pvcs()[0].requested = "16Gi".parse().ok();
    world.pvcs()[0].growing = Some("FileSystemResizePending".to_owned());
    world.pods()[0].revision = Some("orders-earlier".to_owned());
    assert_eq!(verbs(&world.unblocked_plan())[..5], ["grow", "grow", "apply", "restart", "grow"]);
}

#[test]
fn volume_of_a_pending_pod_grows_after_the_new_template_has_started_that_pod() {
    let mut world = expandable("[storage]\nsize = \"16Gi\"\n");
    world.pods()[1].phase = "Pending".into();
    world.pods()[1].ready = false;
    world.etcd_state().statuses.insert("orders-1".into(), Err("its pod is Pending".into()));
    assert_eq!(verbs(&world.unblocked_plan())[..5], ["grow", "grow", "apply", "restart", "grow"]);
}

#[test]
fn pvc_with_enough_capacity_is_not_expanded() {
    let mut world = World::wanting(LARGER);
    for pvc in world.pvcs() {
        pvc.capacity = "20Gi".parse().ok();
    }
    let plan = world.plan();
    assert_eq!((reasons(&plan), titles(&plan).len()), (Vec::new(), 1));
}

#[test]
fn pending_pvc_is_skipped_during_volume_expansion() {
    let mut world = expandable(LARGER);
    world.pvcs()[1].phase = "Pending".into();
    let plan = world.plan();
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let grown = actions.filter_map(|action| match action {
        Action::Grow { ordinal, .. } => Some(*ordinal),
        _ => None,
    });
    assert_eq!((reasons(&plan), grown.collect::<Vec<_>>()), (Vec::new(), vec![0, 2]));
}

#[test]
fn stateful_set_can_change_its_pod_management_policy_but_not_its_service_or_selector() {
    let refused = |field: &str, value: Value| {
        let mut world = World::bootstrapped();
        world.stateful_set()["spec"][field] = value;
        world.plan()
    };
    let plan = refused("serviceName", json!("other"));
    assert_eq!(codes(&plan), ["plan::immutable"]);
    assert!(reasons(&plan)[0].1.contains("the peer URLs registered in etcd"), "{:?}", reasons(&plan));
    let plan = refused("selector", json!({ "matchLabels": { "app": "etcd" } }));
    assert!(reasons(&plan)[0].1.contains("would be orphaned"), "{:?}", reasons(&plan));
    let plan = refused("podManagementPolicy", json!("OrderedReady"));
    is_made_anew(&plan, &["spec.podManagementPolicy"]);
}

#[test]
fn service_is_recreated_when_it_must_switch_to_or_from_headless() {
    let mut world = World::bootstrapped();
    let (client, peer) = (world.desired.names.client_service(), world.desired.names.peer_service());
    world.body(&client)["spec"]["clusterIP"] = json!("None");
    world.body(&peer)["spec"]["clusterIP"] = json!("10.0.0.7");
    let plan = world.plan();
    assert_eq!(
        titles(&plan),
        [
            "recreate Service/etcd-orders/orders-peer: clusterIP 10.0.0.7 -> None",
            "recreate Service/etcd-orders/orders: clusterIP None -> none",
        ]
    );
    assert!(plan.changes.iter().all(|change| change.verb == Verb::Recreate && change.notes.len() == 1));
}

#[test]
fn secret_with_the_wrong_type_is_recreated_unless_it_holds_a_ca() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    world.body(&key)["type"] = json!("kubernetes.io/tls");
    let plan = world.plan();
    let Some([Action::Delete { .. }, Action::Issue { expects: Expects::Absent, .. }]) =
        plan.steps.first().map(|step| step.actions.as_slice())
    else {
        panic!("{:?}", plan.steps)
    };
    let mut world = World::bootstrapped();
    let key = world.desired.secrets[0].object.key.clone();
    world.body(&key)["type"] = json!("kubernetes.io/tls");
    assert_eq!(codes(&world.plan()), ["plan::immutable"]);
}

#[test]
fn secret_with_extra_keys_is_not_recreated() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    world.body(&key)["type"] = json!("kubernetes.io/tls");
    world.live.secrets.get_mut(&key).expect("its facts").keys.insert("password".to_owned());
    let reason = format!("`{key}` would have to be recreated, but it also holds `password`");
    assert_eq!(reasons(&world.plan()), [("plan::immutable", reason.as_str())]);
}

#[test]
fn deleted_stateful_set_is_recreated_to_adopt_its_running_pods() {
    let mut world = World::bootstrapped();
    world.delete_stateful_set();
    let plan = world.unblocked_plan();
    assert_eq!(
        titles(&plan),
        ["create StatefulSet/etcd-orders/orders with 3 replicas to adopt the running pods"]
    );
    // Only once it exists is it known which template its pods are from.
    assert_eq!((plan.restarts(), plan.complete), (vec![], false));
}

#[test]
fn recreating_a_deleted_stateful_set_brings_back_terminating_pods() {
    let mut world = World::bootstrapped();
    world.delete_stateful_set();
    world.pods()[1].terminating = true;
    let back = "create StatefulSet/etcd-orders/orders with 3 replicas: bring orders-1 back with its data";
    assert_eq!(titles(&world.plan()), [back]);
}

#[test]
fn stateful_set_deleted_with_its_pods_is_recreated_for_all_recorded_members() {
    let mut world = World::of(5, "[cluster]\nmembers = 3\n");
    world.delete_stateful_set();
    world.live.pods = Lookup::Found(Vec::new());
    world.members = Members::NotRunning;
    let plan = world.unblocked_plan();
    let all = "create StatefulSet/etcd-orders/orders with 5 replicas: bring orders-0, orders-1, orders-2, orders-3, \
               orders-4 back with their data";
    assert_eq!(titles(&plan).last(), Some(&all));
    // Which members to remove is decided once a quorum confirms the list.
    assert!(!plan.complete);
}

#[test]
fn recreating_a_deleted_stateful_set_needs_recorded_members_and_a_quorum_of_pvcs() {
    let gone = |change: &dyn Fn(&mut World)| {
        let mut world = World::bootstrapped();
        world.delete_stateful_set();
        world.live.pods = Lookup::Found(Vec::new());
        world.members = Members::NotRunning;
        change(&mut world);
        world.plan()
    };
    let plan = gone(&|world| world.journal().members.clear());
    assert_eq!(
        reasons(&plan),
        [(
            "plan::stateful_set_gone",
            "`StatefulSet/etcd-orders/orders` and its pods are gone, and the journal records no \
             members of cluster c1. 3 of 3 PVCs are annotated with that cluster ID: data-orders-0, \
             data-orders-1, data-orders-2"
        )]
    );
    let plan = gone(&|world| drop(world.pvcs().drain(1..)));
    assert_eq!(codes(&plan), ["plan::no_quorum"]);
    assert!(plan.steps.is_empty(), "{:?}", titles(&plan));
    // Two of three are enough.
    let plan = gone(&|world| drop(world.pvcs().remove(1)));
    let some = "create StatefulSet/etcd-orders/orders with 3 replicas: bring orders-0, orders-2 back with their data";
    assert_eq!(titles(&plan), [some]);
}

#[test]
fn version_comes_from_pods_or_the_journal_when_the_stateful_set_is_deleted() {
    let mut world = World::bootstrapped();
    world.delete_stateful_set();
    world.journal().version = Some("3.6.2".into());
    world.pods().iter_mut().for_each(|pod| pod.image = None);
    let version = |world: &World| {
        etcdctl_stack::plan::adjust_to_live(&world.desired, &world.live).stack.version.to_string()
    };
    assert_eq!(version(&world), "3.6.2");
    world.pods()[0].image = Some("registry.k8s.io/etcd:v3.6.4".into());
    assert_eq!(version(&world), "3.6.4");
}

#[test]
fn delete_permission_is_needed_only_for_recreated_kinds() {
    assert_eq!(deletes(&expandable(LARGER).plan()), [Kind::StatefulSet].into());
    assert!(deletes(&World::bootstrapped().plan()).is_empty());
}

#[test]
fn full_volumes_are_expanded_even_without_a_quorum() {
    let mut world = expandable(LARGER);
    for ordinal in [1, 2] {
        let (reason, log_tail) = ("CrashLoopBackOff".into(), Some("no space left on device".into()));
        let pod = &mut world.pods()[ordinal];
        pod.problem = Some(PodProblem { reason, message: String::new(), log_tail, exit_code: Some(1) });
        pod.ready = false;
        world.etcd_state().statuses.insert(format!("orders-{ordinal}"), Err("connection refused".into()));
    }
    world.etcd_state().linearizable = false;
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan).iter().filter(|title| title.starts_with("grow")).count(), 2, "{plan:?}");
}

#[test]
fn pvcs_and_their_template_are_resized_before_a_dead_member_is_replaced() {
    let mut world = expandable(LARGER);
    world.etcd_state().statuses.insert("orders-1".into(), Err("connection refused".into()));
    world.intent.replace = ["orders-1".to_owned()].into();
    let plan = world.plan();
    let step = |start: &str| titles(&plan).iter().position(|title| title.starts_with(start)).expect(start);
    assert!(
        step("grow") < step("recreate StatefulSet") && step("recreate StatefulSet") < step("remove orders-1")
    );
}

#[test]
fn pvc_with_another_capacity_is_said_to_request_its_size() {
    let mut world = World::wanting("[storage]\nsize = \"4Gi\"\n");
    world.pvcs()[0].capacity = "10Gi".parse().ok();
    let plan = world.plan();
    let reason = format!("{:?}", plan.blocked[0].reason);
    assert!(reason.contains("`data-orders-0` requests 8Gi, PVC `data-orders-1` has 8Gi"), "{reason}");
}
