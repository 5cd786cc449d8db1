//! Plans for a stack whose names are already used by another tool's etcd cluster. The plan must not
//! do or suggest anything that would harm that cluster.

use etcdctl_stack::{
    desired::MANAGED_BY,
    plan::{Plan, Verb},
    world::observed::{DryRun, Lookup, Members, Pvc, journal::Ending},
};
use serde_json::json;

use crate::harness::{
    leaked::LeakedText as _,
    worlds::{World, codes, pvc, reasons},
};

/// A release of a chart: a StatefulSet, a Service and PVCs of our names, with
/// pods that do not carry our labels.
fn chart() -> World {
    let mut world = World::with_namespace();
    for mut object in [world.desired.stateful_set.clone(), world.desired.client_service.clone()] {
        object.body["metadata"]["labels"] = json!({ MANAGED_BY: "Helm" });
        object.body["metadata"]["annotations"] = json!({
            "meta.helm.sh/release-name": "orders", "meta.helm.sh/release-namespace": "etcd-orders",
        });
        world.store(object);
    }
    let container = &mut world.stateful_set()["spec"]["template"]["spec"]["containers"][0];
    container["image"] = json!("docker.io/bitnami/etcd:3.5.9");
    let theirs = |ordinal| Pvc { cluster_id: None, ..pvc(&world.desired, ordinal) };
    world.live.pvcs = Lookup::Found((0..3).map(theirs).collect());
    world
}

/// All text that a plan shows its reader.
fn said(plan: &Plan) -> String {
    let blocked = plan.blocked.iter().flat_map(|one| {
        let facts = one.facts.iter().map(|fact| fact.text.leaked_text());
        [one.reason.leaked_text(), one.help_message().leaked_text()].into_iter().chain(facts)
    });
    blocked
        .chain(plan.warnings.iter().map(|warning| warning.message.leaked_text()))
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn name_clash_with_a_helm_cluster_gives_one_error_and_no_steps() {
    for adopt in [None, Some("Service/orders")] {
        let mut world = chart();
        world.intent.adopt = adopt.into_iter().map(|named| named.parse().expect("an object")).collect();
        let plan = world.plan();
        let reason = "`StatefulSet/etcd-orders/orders` runs 3 pods of an etcd cluster that does not belong \
                      to this stack, and its name conflicts with this stack's objects";
        assert_eq!(reasons(&plan), [("plan::foreign_cluster", reason)]);
        let facts: Vec<(&str, &str)> =
            plan.blocked[0].facts.iter().map(|fact| (fact.label.as_str(), fact.text.leaked_text())).collect();
        assert_eq!(
            facts,
            [
                ("part of", "Helm release `etcd-orders/orders`, which may apply it again"),
                ("its data", "data-orders-0, data-orders-1, data-orders-2"),
                ("it uses", "Service/orders"),
            ]
        );
        assert_eq!((plan.steps.len(), plan.with(Verb::Create), plan.warnings.len()), (0, 0, 0));
        let said = said(&plan);
        assert!(!said.contains("delete") && !said.contains("--adopt"), "{said}");
    }
}

/// Not even one of its PVCs, by name.
#[test]
fn destroy_deletes_nothing_from_a_foreign_cluster_with_the_same_name() {
    let mut world = chart();
    world.intent.end = Some(Ending::Destroy);
    world.intent.delete = ["PersistentVolumeClaim/data-orders-0".parse().expect("a claim")].into();
    let plan = world.plan();
    assert_eq!((codes(&plan), plan.steps.len()), (vec!["plan::foreign_cluster"], 0));
}

#[test]
fn foreign_pod_with_a_member_name_blocks_the_plan() {
    let mut world = chart();
    let names = world.desired.names.clone();
    world.delete(&names.stateful_set());
    world.dry_runs.insert(names.pod(0), DryRun::Exists);
    let reason = "`Pod/etcd-orders/orders-0` is a pod that does not belong to this stack, and its name \
                  conflicts with this stack's objects";
    assert_eq!(reasons(&world.plan()), [("plan::foreign_cluster", reason)]);
}

/// Nothing uses what a chart leaves behind once it is uninstalled.
#[test]
fn each_pvc_left_by_an_uninstalled_chart_is_reported_separately() {
    let mut world = chart();
    let names = world.desired.names.clone();
    world.delete(&names.stateful_set());
    world.delete(&names.client_service());
    assert_eq!(world.members, Members::NotRunning);
    assert_eq!(codes(&world.plan()), ["plan::claim_exists"; 3]);
}
