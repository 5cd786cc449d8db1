//! Drift detection: fields, objects and members that someone else changed since the last apply.

use etcdctl_stack::{
    plan::{Drift, SetBy, drift},
    value::{member::Role, object::Object},
    world::observed::{Conflict, DryRun, Lookup, Members},
};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::harness::worlds::{World, stranger};

/// 2026-09-21T14:13:20Z and a half.
const SINCE: Timestamp = Timestamp::constant(1_790_000_000, 500_000_000);

fn drift_of(world: &World) -> Drift {
    drift(&world.desired, &world.observed(), SINCE)
}

/// Object and path, the value that was applied, the value now, and who set it.
type DriftedField = (String, Option<Value>, Option<Value>, Option<String>);

fn fields(drift: &Drift) -> Vec<DriftedField> {
    let rows = drift.fields.iter().map(|one| {
        let by = one.by.as_ref().map(|SetBy { manager, .. }| manager.clone());
        (format!("{} {}", one.object, one.path), one.applied.clone(), one.now.clone(), by)
    });
    rows.collect()
}

#[test]
fn untouched_stack_has_no_drift() {
    assert!(drift_of(&World::bootstrapped()).is_none(), "{:?}", drift_of(&World::bootstrapped()));
}

#[test]
fn drift_reports_both_values_of_a_field_and_its_manager() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.budget();
    let wanted = world.body(&key).clone();
    let body = world.body(&key);
    body["spec"]["minAvailable"] = json!(0);
    body["metadata"]["labels"]["app.kubernetes.io/name"].take();
    body["metadata"]["managedFields"] = json!([
        { "manager": "kubectl-edit", "operation": "Update", "time": "2026-11-20T18:25:21Z",
          "fieldsV1": { "f:spec": { "f:minAvailable": {} } } },
    ]);
    let conflicts = vec![Conflict { field: "spec.minAvailable".into(), manager: "kubectl-edit".into() }];
    let object = Object { key: key.clone(), body: wanted };
    let forced = Box::new(DryRun::Accepted { object, warnings: Vec::new() });
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    let drifted_field = |path: &str, applied: Value, now: Option<Value>, by: Option<&str>| {
        let path = format!("PodDisruptionBudget/etcd-orders/orders {path}");
        (path, Some(applied), now, by.map(str::to_owned))
    };
    assert_eq!(
        fields(&drift_of(&world)),
        [
            drifted_field("metadata.labels[\"app.kubernetes.io/name\"]", json!("etcd"), None, None),
            drifted_field("spec.minAvailable", json!(2), Some(json!(0)), Some("kubectl-edit")),
        ]
    );
}

#[test]
fn foreign_field_is_drift_only_if_added_since_the_last_apply() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.budget();
    let body = world.body(&key);
    body["metadata"]["annotations"]["new"] = json!("a");
    body["metadata"]["annotations"]["old"] = json!("b");
    let entry = |time: &str, field: &str| {
        let fields = json!({ "f:metadata": { "f:annotations": { field: {} } } });
        json!({ "manager": field, "operation": "Update", "time": time, "fieldsV1": fields })
    };
    body["metadata"]["managedFields"] =
        json!([entry("2026-09-21T14:13:20Z", "f:new"), entry("2026-09-21T14:13:19Z", "f:old")]);
    // An apply leaves them, and so does a dry-run.
    let object = Object { key: key.clone(), body: body.clone() };
    world.dry_runs.insert(key, DryRun::Accepted { object, warnings: Vec::new() });
    let path = "PodDisruptionBudget/etcd-orders/orders metadata.annotations.new".to_owned();
    assert_eq!(fields(&drift_of(&world)), [(path, None, Some(json!("a")), Some("f:new".to_owned()))]);
}

#[test]
fn manual_edit_of_replicas_or_the_bootstrap_config_map_is_reported_as_drift() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    world.body(&key)["spec"]["replicas"] = json!(5);
    let path = "StatefulSet/etcd-orders/orders spec.replicas".to_owned();
    assert_eq!(fields(&drift_of(&world)), [(path, Some(json!(3)), Some(json!(5)), None)]);
    assert_eq!(drift_of(&world).count(), 1, "also where nobody left a name");

    let mut world = World::bootstrapped();
    let key = world.desired.names.bootstrap();
    world.body(&key)["data"]["initial-cluster-state"] = json!("new");
    let path = "ConfigMap/etcd-orders/orders-bootstrap data.initial-cluster-state".to_owned();
    assert_eq!(fields(&drift_of(&world)), [(path, Some(json!("existing")), Some(json!("new")), None)]);
}

#[test]
fn drift_reports_deleted_objects_and_added_or_removed_members() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.budget();
    world.live.objects.insert(key.clone(), Lookup::Absent);
    let stranger = stranger(Role::Learner);
    world.listed().push(stranger.clone());
    world.listed().retain(|member| member.name != "orders-1");
    let drift = drift_of(&world);
    assert_eq!(drift.gone, [key]);
    assert_eq!((drift.added, drift.removed), (vec![stranger], vec!["orders-1".to_owned()]));

    world.members = Members::Failed("no route".into());
    assert_eq!(drift_of(&world).failed_reads, ["the members cannot be queried: no route"]);
}

#[test]
fn object_that_was_never_created_is_not_reported_as_deleted() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.budget();
    world.live.objects.insert(key.clone(), Lookup::Absent);
    world.journal().inventory.forget(&key);
    assert!(drift_of(&world).is_none(), "{:?}", drift_of(&world));
    world.journal().inventory.announce(&key);
    assert!(drift_of(&world).is_none(), "a run died before it made it");
}
