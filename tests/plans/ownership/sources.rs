//! Attributing each changed field to the stack, a server default, admission or another manager,
//! based on the `managedFields` in the dry-run result.

use std::collections::BTreeMap;

use etcdctl_stack::{
    plan::{Change, ChangeSource, Confidence, fields_set_by_others},
    value::object::{Kind, Object, ObjectKey},
    world::observed::DryRun,
};
use serde_json::{Value, json};

use crate::harness::worlds::{World, stack};

/// A manager's entry, as the server records it.
fn managed(manager: &str, operation: &str, fields: Value) -> Value {
    json!({ "manager": manager, "operation": operation, "fieldsV1": fields })
}

fn ours(fields: Value) -> Value {
    managed("etcdctl-stack", "Apply", fields)
}

/// The API server takes the wanted object, with this change and these owners.
fn set_dry_run(world: &mut World, key: &ObjectKey, owners: Value, change: impl Fn(&mut Value)) {
    let objects = world.desired.objects();
    let mut object: Object = (*objects.iter().find(|object| object.key == *key).expect("one")).clone();
    object.body["metadata"]["uid"] = json!(format!("uid of {key}"));
    object.body["metadata"]["managedFields"] = owners;
    change(&mut object.body);
    world.dry_runs.insert(key.clone(), DryRun::Accepted { object, warnings: Vec::new() });
}

/// What differs of the one object that does, with whose doing it is.
fn sources(world: &World) -> Vec<(String, ChangeSource)> {
    let plan = world.plan();
    let fields = plan.changes.iter().flat_map(|change: &Change| &change.fields);
    fields.map(|field| (field.path.clone(), field.source)).collect()
}

fn owned_sources(sources: &[(&str, ChangeSource)]) -> Vec<(String, ChangeSource)> {
    sources.iter().map(|(path, source)| ((*path).to_owned(), *source)).collect()
}

#[test]
fn each_changed_field_is_attributed_to_its_source() {
    let mut world = World::wanting("[service]\ntype = \"NodePort\"\nannotations = { note = \"ours\" }\n");
    let key = world.desired.names.client_service();
    let owners = json!([
        ours(json!({ "f:metadata": { "f:annotations": { "f:note": {} } }, "f:spec": { "f:type": {} } })),
        managed("painter", "Update", json!({ "f:metadata": { "f:labels": { "f:colour": {} } } })),
    ]);
    set_dry_run(&mut world, &key, owners, |body| {
        body["metadata"]["labels"]["colour"] = json!("green");
        body["metadata"]["labels"]["team"] = json!("db");
        body["spec"]["externalTrafficPolicy"] = json!("Cluster");
        body["spec"]["internalTrafficPolicy"] = json!("Local");
        body["spec"]["ports"][0]["nodePort"] = json!(30123);
    });
    let expected = owned_sources(&[
        ("metadata.annotations.note", ChangeSource::Stack),
        ("metadata.labels.colour", ChangeSource::Other),
        ("metadata.labels.team", ChangeSource::Admission),
        ("spec.externalTrafficPolicy", ChangeSource::Default),
        // The table has another value.
        ("spec.internalTrafficPolicy", ChangeSource::Admission),
        ("spec.ports[client].nodePort", ChangeSource::Default),
        ("spec.type", ChangeSource::Stack),
    ]);
    assert_eq!(sources(&world), expected);
}

#[test]
fn stack_field_rewritten_by_a_webhook_is_attributed_to_admission() {
    let mut world = World::wanting("[service]\nannotations = { note = \"ours\" }\n");
    let key = world.desired.names.client_service();
    world.body(&key)["metadata"]["annotations"]["note"] = json!("old");
    let owners = json!([ours(json!({ "f:metadata": { "f:annotations": { "f:note": {} } } }))]);
    set_dry_run(&mut world, &key, owners.clone(), |_| {});
    assert_eq!(sources(&world), owned_sources(&[("metadata.annotations.note", ChangeSource::Stack)]));
    assert_eq!(fields_set_by_others(&world.plan()), BTreeMap::new());
    set_dry_run(&mut world, &key, owners, |body| body["metadata"]["annotations"]["note"] = json!("theirs"));
    assert_eq!(sources(&world), owned_sources(&[("metadata.annotations.note", ChangeSource::Admission)]));
    // An approval that did not show it is not resumed.
    let new: Vec<String> = fields_set_by_others(&world.plan()).into_values().collect();
    assert_eq!(new, ["Service/orders metadata.annotations.note, by admission"]);
}

#[test]
fn removed_field_is_attributed_to_its_previous_owner() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    let body = world.body(&key);
    body["metadata"]["labels"]["mine"] = json!("1");
    body["metadata"]["labels"]["nobodys"] = json!("1");
    body["spec"]["revisionHistoryLimit"] = json!(3);
    body["metadata"]["managedFields"] = json!([ours(json!({
        "f:metadata": { "f:labels": { "f:mine": {} } }, "f:spec": { "f:revisionHistoryLimit": {} },
    }))]);
    // What is not sent any more goes back to its default, for the same reason.
    set_dry_run(&mut world, &key, json!([ours(json!({ "f:spec": { "f:type": {} } }))]), |body| {
        body["spec"]["revisionHistoryLimit"] = json!(10);
    });
    let expected = owned_sources(&[
        ("metadata.labels.mine", ChangeSource::Stack),
        ("metadata.labels.nobodys", ChangeSource::Admission),
        ("spec.revisionHistoryLimit", ChangeSource::Stack),
    ]);
    assert_eq!(sources(&world), expected);
}

#[test]
fn container_argument_is_attributed_to_the_manager_of_the_args_list() {
    let mut world = World::wanting("[etcd]\nquota = \"1Gi\"\n");
    let key = world.desired.names.stateful_set();
    let container = json!({ "k:{\"name\":\"etcd\"}": { ".": {}, "f:args": {}, "f:name": {} } });
    let owners =
        json!([ours(json!({ "f:spec": { "f:template": { "f:spec": { "f:containers": container } } } }))]);
    set_dry_run(&mut world, &key, owners, |body| {
        let pod = &mut body["spec"]["template"]["spec"];
        pod["containers"]
            .as_array_mut()
            .expect("a list")
            .insert(0, json!({ "name": "sidecar", "image": "i" }));
    });
    let found = sources(&world);
    let of = |path: &str| found.iter().find(|one| one.0.ends_with(path)).map(|one| one.1);
    assert_eq!(of("containers[etcd].args[--quota-backend-bytes]"), Some(ChangeSource::Stack));
    assert_eq!(of("containers[sidecar]"), Some(ChangeSource::Admission));
}

#[test]
fn new_object_lists_only_the_fields_added_by_admission() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    world.delete(&key);
    let owners = json!([ours(json!({ "f:spec": { "f:type": {} } }))]);
    set_dry_run(&mut world, &key, owners, |body| {
        body["metadata"]["labels"]["team"] = json!("db");
        body["spec"]["clusterIP"] = json!("10.96.0.7");
        body["spec"]["sessionAffinity"] = json!("None");
    });
    assert_eq!(world.plan().changes[0].confidence, Confidence::Verified);
    assert_eq!(sources(&world), owned_sources(&[("metadata.labels.team", ChangeSource::Admission)]));
}

#[test]
fn changes_without_managed_fields_are_attributed_to_the_stack() {
    let mut world = World::bootstrapped();
    world.desired = stack("labels = { team = \"db\" }\n");
    let found = sources(&world);
    assert!(found.iter().all(|(_, source)| *source == ChangeSource::Stack), "{found:?}");
}

#[test]
fn planned_secrets_contain_no_data_values() {
    let world = World::with_namespace();
    let plan = world.plan();
    let secrets: Vec<&Change> =
        plan.changes.iter().filter(|change| change.key.kind == Kind::Secret).collect();
    assert_eq!(secrets.len(), world.desired.secrets.len());
    let values = |change: &&Change| ["data", "stringData"].iter().any(|key| change.wanted.get(key).is_some());
    assert!(!secrets.iter().any(values));
}
