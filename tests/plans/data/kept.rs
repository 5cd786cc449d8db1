//! `destroy` must not lose anything by accident. These tests cover PVCs that Kubernetes would delete,
//! writes made after the last snapshot, CAs that kept volumes need, and Secrets that `apply` cannot
//! create again.

use etcdctl_stack::{
    plan::{Cost, Intent, Plan, Precondition},
    value::{field::Owned, object::Named},
    world::observed::{
        Members, Pvc,
        journal::{Ending, Snapshot},
    },
};
use serde_json::json;

use crate::{
    data::ending::{DELETES_DATA, begun, destroyed, stop},
    harness::{
        records::saved,
        worlds::{NOW, World, codes, reasons, titles},
    },
    objects::pruned::with_former_user,
};

fn deletes_pvcs(world: &mut World) {
    world.stateful_set()["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = json!("Delete");
}

#[test]
fn destroy_is_blocked_if_the_retention_policy_would_delete_pvcs() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    deletes_pvcs(&mut world);
    assert_eq!(
        reasons(&world.plan()),
        [(
            "plan::claims_not_kept",
            "deleting `StatefulSet/etcd-orders/orders` would delete its PVCs and their data \
             (`spec.persistentVolumeClaimRetentionPolicy`)"
        )]
    );
    world.intent = Intent { end: Some(Ending::Release), ..Intent::default() };
    assert!(world.plan().is_applicable(), "it is handed over as it is");
    let field = "StatefulSet/orders:spec.persistentVolumeClaimRetentionPolicy.whenDeleted@kubectl-patch";
    assert_eq!(
        field.parse::<Owned>().expect("a field").needed(),
        Some("volumes must be kept when members are removed")
    );
}

#[test]
fn destroy_is_blocked_if_a_pvc_to_keep_has_an_owner_or_is_terminating() {
    let mut world = destroyed(World::bootstrapped(), &[]);
    world.pvcs()[1].owners = vec!["StatefulSet/orders".to_owned()];
    let expected = "Kubernetes would garbage-collect these PVCs and their data when their owners are deleted: \
                PersistentVolumeClaim/data-orders-1 belongs to StatefulSet/orders";
    assert_eq!(reasons(&world.plan()), [("plan::claims_not_kept", expected)]);
    world.intent.delete = ["PersistentVolumeClaim/data-orders-1".parse().expect("a claim")].into();
    assert!(world.plan().is_applicable(), "it goes anyway");

    let mut world = destroyed(World::bootstrapped(), &[]);
    let precondition = Precondition::PvcsStay { ordinals: vec![0, 1, 2] };
    assert_eq!(world.plan().steps[3].before, [precondition]);
    world.pvcs()[2].terminating = true;
    let expected =
        "PersistentVolumeClaim/data-orders-2 is marked for deletion, and will be gone once its pod stops";
    assert_eq!(reasons(&world.plan()), [("plan::claims_not_kept", expected)]);
}

/// A run that has just saved a snapshot and was then interrupted.
fn with_a_fresh_snapshot(world: &mut World) -> Plan {
    let whole = world.plan();
    let fresh = saved().map(|saved| Snapshot { saved_at: NOW, ..saved });
    let mut run = begun(Ending::Destroy, &whole, fresh);
    run.resolved_intent = whole.resolved_intent.clone();
    world.journal().run = Some(run);
    world.live.has_snapshot = true;
    whole
}

#[test]
fn resumed_destroy_reuses_its_snapshot_only_after_all_pods_are_gone() {
    let mut world = destroyed(World::wanting(DELETES_DATA), &[]);
    let whole = with_a_fresh_snapshot(&mut world);
    assert_eq!(titles(&world.plan()), titles(&whole), "the members run, and take writes");
    world.delete_stateful_set();
    assert_eq!(codes(&world.plan()), ["plan::no_snapshot"], "nobody can tell them to listen elsewhere");
    world.members = Members::Failed("connection refused".into());
    assert_eq!(codes(&world.plan()), ["plan::no_snapshot"], "pods are there still");
    stop(&mut world);
    let plan = world.plan();
    assert!(plan.is_applicable() && !titles(&plan)[0].contains("snapshot"), "{:?}", plan.blocked);
}

#[test]
fn ca_cannot_be_deleted_while_a_kept_pvc_holds_cluster_data() {
    let plan = destroyed(World::bootstrapped(), &["Secret/orders-peer-ca"]).plan();
    assert_eq!(
        reasons(&plan),
        [(
            "plan::authority_needed",
            "PersistentVolumeClaim/data-orders-0, PersistentVolumeClaim/data-orders-1, \
             PersistentVolumeClaim/data-orders-2 would be unusable without `Secret/etcd-orders/orders-peer-ca`"
        )]
    );
    let two = ["Secret/orders-client-ca", "PersistentVolumeClaim/data-orders-0"];
    assert_eq!(codes(&destroyed(World::bootstrapped(), &two).plan()), ["plan::authority_needed"]);
    // A PVC without data of this cluster needs none.
    let mut world = destroyed(World::bootstrapped(), &["Secret/orders-peer-ca"]);
    let pvc = world.pvcs()[0].clone();
    world.journal().members.clear();
    world.journal().bootstrap = None;
    *world.pvcs() = vec![Pvc { cluster_id: None, ..pvc }];
    assert_eq!(codes(&world.plan()), [""; 0]);
}

fn title_of<'a>(plan: &'a Plan, secret: &str) -> &'a str {
    titles(plan).into_iter().find(|title| title.contains(secret)).expect("a step")
}

#[test]
fn deleting_a_secret_that_cannot_be_recreated_requires_an_allowance() {
    let (world, key) = with_former_user();
    let plan = destroyed(world, &[]).plan();
    assert_eq!(
        title_of(&plan, "orders-user-app"),
        "delete Secret/etcd-orders/orders-user-app: the Secret is not in the stack file, so `apply` \
         cannot recreate it and its data will be lost"
    );
    assert_eq!(plan.needs().delete, [Named::from(&key)].into());

    let mut world = destroyed(World::bootstrapped(), &[]);
    let names = world.desired.names.clone();
    let facts = world.live.secrets.get_mut(&names.server_secret()).expect("read");
    facts.keys.insert("keystore.jks".into());
    world.body(&names.operator_secret())["metadata"]["managedFields"] =
        json!([{ "manager": "reloader", "operation": "Update", "fieldsV1": { "f:data": {} } }]);
    let plan = world.applicable_plan();
    assert_eq!(
        title_of(&plan, "orders-server"),
        "delete Secret/etcd-orders/orders-server: the Secret's data under `keystore.jks` will be lost, \
         and `apply` cannot recreate that data"
    );
    assert_eq!(
        title_of(&plan, "orders-operator"),
        "delete Secret/etcd-orders/orders-operator: the values that reloader set in the Secret will be \
         lost, and `apply` cannot recreate them"
    );
    let secrets = [names.server_secret(), names.operator_secret()];
    assert_eq!(plan.needs().delete, secrets.iter().map(Named::from).collect());
    let last =
        plan.steps.iter().filter(|step| step.costs.iter().any(|cost| matches!(cost, Cost::Deletion { .. })));
    assert_eq!(last.count(), 2);
}
