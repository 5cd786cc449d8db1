//! Plans that bootstrap a new cluster, and the conditions that block a bootstrap.

use etcdctl_stack::{
    plan::{Intent, PlanInputs, plan},
    world::observed::{DryRun, FailedRead, Fetched, Journal, Lookup, Members, Pvc, journal::BootstrapRecord},
};
use jiff::Timestamp;
use serde_json::json;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{NOW, World, codes, empty, etcd_state, pvc, reasons, stack, titles},
};

#[test]
fn new_cluster_bootstraps_one_member_and_adds_the_rest_as_learners() {
    let desired = stack("[cluster]\nmembers = 2\n");
    let plan = plan(PlanInputs::new(&desired, &empty(&desired), &Intent::default(), NOW));
    assert_eq!(
        titles(&plan),
        [
            "create Namespace/etcd-orders, then check the predicted objects again",
            "issue 5 certificates",
            "apply Service/etcd-orders/orders-peer, PodDisruptionBudget/etcd-orders/orders",
            "allow orders-0, and no other member, to bootstrap the cluster",
            "create StatefulSet/etcd-orders/orders with 1 replica and wait until orders-0 is the leader",
            "record the cluster ID; from now on it can never be bootstrapped again",
            "seal the cluster: members without data can no longer start",
            "create Service/etcd-orders/orders: clients can connect from now on",
            "record orders-0 in the journal",
            "add orders-1 as a learner (only orders-1 may join)",
            "replicas 1 -> 2, then wait until orders-1 has joined",
            "seal the cluster: members without data can no longer start",
            "promote orders-1 once it is connected and has caught up",
        ]
    );
    assert_eq!((plan.voters.before, plan.voters.after, plan.blocked.len()), (0, 2, 0));
}

#[test]
fn plan_digest_depends_on_the_stack_file_but_not_the_time() {
    let desired = stack("");
    let one = plan(PlanInputs::new(&desired, &empty(&desired), &Intent::default(), NOW));
    let later = plan(PlanInputs::new(
        &desired,
        &empty(&desired),
        &Intent::default(),
        Timestamp::constant(1_800_000_600, 0),
    ));
    assert_eq!(one, later);
    let other = stack("labels = { team = \"db\" }\n");
    assert_ne!(plan(PlanInputs::new(&other, &empty(&other), &Intent::default(), NOW)).digest, one.digest);
}

#[test]
fn plan_digest_ignores_the_kubeconfig_context_name() {
    let desired = stack("");
    let mut observed = empty(&desired);
    let here = plan(PlanInputs::new(&desired, &observed, &Intent::default(), NOW)).into_draft().digest;
    observed.live.target.context = "in-cluster".into();
    assert_eq!(plan(PlanInputs::new(&desired, &observed, &Intent::default(), NOW)).digest, here);
}

/// A PVC during the bootstrap, before the cluster ID is known.
fn unmarked(ordinal: usize) -> Pvc {
    Pvc { cluster_id: None, ..pvc(&stack(""), ordinal) }
}

/// A bootstrap that was interrupted before the cluster ID was recorded.
fn interrupted_bootstrap(pvc_uid: Option<&str>) -> World {
    let mut world = World::with_namespace();
    let bootstrap = BootstrapRecord { started_at: NOW, pvc_uid: pvc_uid.map(str::to_owned), snapshot: None };
    world.live.journal = Lookup::Found(Journal { bootstrap: Some(bootstrap), ..Journal::default() });
    world
}

#[test]
fn unrecorded_pvc_blocks_the_bootstrap() {
    let reason = |pvc: &str| {
        format!("PVC `{pvc}` exists, but no cluster is recorded, so it is unclear whose data it holds")
    };
    let mut world = World::with_namespace();
    world.pvcs().push(unmarked(0));
    assert_eq!(reasons(&world.plan()), [("plan::claim_exists", reason("data-orders-0").as_str())]);
    // Only the first member's PVC belongs to the bootstrap.
    let mut world = interrupted_bootstrap(None);
    world.pvcs().push(unmarked(0));
    assert_eq!(reasons(&world.plan()), []);
    world.pvcs()[0] = unmarked(2);
    assert_eq!(reasons(&world.plan()), [("plan::claim_exists", reason("data-orders-2").as_str())]);
}

#[test]
fn leftover_pvc_without_a_volume_is_not_said_to_hold_data() {
    let mut world = World::with_namespace();
    world.pvcs().push(Pvc { phase: "Pending".into(), volume: None, ..unmarked(0) });
    let reason = "PVC `data-orders-0` exists without a volume, but no cluster is recorded";
    assert_eq!(reasons(&world.plan()), [("plan::claim_exists", reason)]);
}

#[test]
fn first_pvc_is_replaced_with_an_allowance_if_the_new_placement_excludes_its_node() {
    let data_loss = |node: &str| {
        let mut world = interrupted_bootstrap(None);
        world.desired = stack(&format!("[placement]\nnode_selector.'kubernetes.io/hostname' = '{node}'\n"));
        world.pvcs().push(unmarked(0));
        world.live.volumes = Fetched::Found(vec![super::room::volume(1, false)]);
        Vec::from_iter(world.plan().needs().data_loss)
    };
    assert_eq!(data_loss("node-2"), ["data-orders-0"]);
    assert_eq!(data_loss("node-1"), [""; 0]);
}

#[test]
fn resumed_bootstrap_requires_its_original_pvc() {
    let reason = "PVC `data-orders-0` was deleted or recreated after the bootstrap began, and the original \
                  volume may have held the cluster's data";
    // CAs that a running first member trusts are not recreated either.
    let lost = ["plan::authority_lost", "plan::authority_lost"];
    let mut world = interrupted_bootstrap(Some("claim 0"));
    let with = [&lost[..], &["plan::founding_claim"]].concat();
    assert_eq!(codes(&world.plan()), with);
    assert_eq!(reasons(&world.plan()).last(), Some(&("plan::founding_claim", reason)));
    world.pvcs().push(Pvc { uid: "another".into(), ..unmarked(0) });
    assert_eq!(codes(&world.plan()), with);
    world.pvcs()[0] = unmarked(0);
    assert_eq!(codes(&world.plan()), lost);
}

#[test]
fn unrecorded_cluster_with_several_members_blocks_the_bootstrap() {
    let mut world = World::with_namespace();
    world.members = Members::Read(etcd_state(&world.desired, 2));
    let reason = "etcd lists 2 members, but no cluster is recorded";
    assert_eq!(reasons(&world.plan()), [("plan::unrecorded_members", reason)]);
    // A single member may be the first one, whose cluster ID is about to be recorded.
    world.members = Members::Read(etcd_state(&world.desired, 1));
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn missing_namespace_blocks_the_plan_if_the_stack_may_not_create_it() {
    let desired = stack("create_namespace = false\n");
    let reason = "`Namespace/etcd-orders` does not exist, and `create_namespace` is false";
    assert_eq!(
        reasons(&plan(PlanInputs::new(&desired, &empty(&desired), &Intent::default(), NOW))),
        [("plan::namespace_missing", reason)]
    );
    let mut world = World::with_namespace();
    world.desired = desired;
    assert_eq!(reasons(&world.plan()), []);
}

#[test]
fn bootstrap_is_blocked_if_a_dry_run_rejects_a_pod_or_pvc() {
    let desired = stack("");
    for (key, code, reason) in [
        (
            desired.pod.key,
            "plan::pod_refused",
            "the API server would reject `Pod/etcd-orders/orders-0`: exceeded quota",
        ),
        (
            desired.pvc.expect("one").key,
            "plan::claim_refused",
            "the API server would reject `PersistentVolumeClaim/etcd-orders/data-orders-0`: exceeded quota",
        ),
    ] {
        let mut world = World::with_namespace();
        let refused = DryRun::Rejected { message: "exceeded quota".into(), fields: Vec::new() };
        world.dry_runs.insert(key, refused);
        assert_eq!(reasons(&world.plan()), [(code, reason)]);
    }
}

#[test]
fn service_managed_by_helm_blocks_the_bootstrap() {
    let mut world = World::with_namespace();
    let mut object = world.desired.client_service.clone();
    object.body["metadata"]["labels"] = json!({ "app.kubernetes.io/managed-by": "Helm" });
    world.store(object);
    let reason = "`Service/etcd-orders/orders` exists and does not belong to this stack: it is managed by \
                  `Helm`";
    assert_eq!(reasons(&world.plan()), [("plan::foreign_object", reason)]);
}

#[test]
fn missing_storage_class_and_terminating_namespace_are_both_reported() {
    let mut world = World::with_namespace();
    world.desired = stack("[storage]\nclass = \"fast\"\n");
    let key = world.desired.namespace.key.clone();
    world.body(&key)["status"] = json!({ "phase": "Terminating" });
    assert_eq!(
        reasons(&world.plan()),
        [
            ("plan::namespace_terminating", "`Namespace/etcd-orders` is being deleted"),
            ("plan::storage_class", "StorageClass `fast` does not exist"),
        ]
    );
}

#[test]
fn without_a_default_storage_class_the_stack_must_name_one() {
    let mut world = World::with_namespace();
    world.classes()[0].is_default = false;
    let reason = "the cluster has no default StorageClass, and the stack file does not specify a class";
    assert_eq!(reasons(&world.plan()), [("plan::storage_class", reason)]);
    world.desired = stack("[storage]\nclass = \"local\"\n");
    assert_eq!(reasons(&world.plan()), []);
    // What runs has its volumes already.
    let mut world = World::bootstrapped();
    world.live.storage_classes = Fetched::Found(Vec::new());
    assert!(world.plan().is_empty());
}

#[test]
fn unreadable_journal_is_not_treated_as_absent() {
    let mut world = World::with_namespace();
    world.live.journal = Lookup::Failed("forbidden".into());
    let plan = world.plan();
    assert_eq!(plan.failed_reads, [FailedRead::read("the journal", "forbidden")]);
    assert_eq!((plan.digest.clone(), plan.voters.after), (None, 0));
}

#[test]
fn too_few_nodes_are_a_warning_because_an_autoscaler_may_add_some() {
    let desired = stack("[cluster]\nmembers = 5\n");
    let plan = plan(PlanInputs::new(&desired, &empty(&desired), &Intent::default(), NOW));
    let [warning] = &plan.warning_texts()[..] else { panic!("{:?}", plan.warnings) };
    assert!(
        warning.starts_with("3 of 3 nodes accept pods, but 5 members each need their own node: unless"),
        "{warning}"
    );
    assert!(plan.is_applicable());
}
