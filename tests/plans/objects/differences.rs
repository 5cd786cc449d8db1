//! Plans for a running cluster whose objects differ from the stack file, belong to someone else,
//! cannot be read, or are rejected by the API server.

use etcdctl_stack::{
    desired::{MANAGED_BY, STACK_LABEL},
    plan::adjust_to_live,
    value::object::{Kind, ObjectKey},
    world::observed::{DryRun, Lookup, Permission},
};
use serde_json::{Value, json};

use crate::harness::{
    warnings::WarningTexts,
    worlds::{Change, World, days, stack, stops, titles},
};

#[test]
fn new_stack_label_updates_objects_without_restarting_members() {
    let mut world = World::bootstrapped();
    world.desired = stack("labels = { team = \"db\" }\n");
    let plan = world.plan();
    assert!(plan.is_applicable(), "{:#?}", plan.blocked);
    let fields: Vec<Vec<&str>> = plan
        .changes
        .iter()
        .map(|change| change.fields.iter().map(|field| field.path.as_str()).collect())
        .collect();
    // The namespace is left as it is.
    assert_eq!(fields, vec![vec!["metadata.labels.team"]; world.desired.objects().len() - 1]);
    assert_eq!((plan.steps.len(), plan.voters.after), (1, 3));
}

#[test]
fn running_version_is_kept_when_the_stack_file_sets_none() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    let image = &mut world.body(&key)["spec"]["template"]["spec"]["containers"][0]["image"];
    *image = json!("registry.k8s.io/etcd:v3.6.2");
    world.takes_template_up("orders-7d");
    assert_eq!(world.plan().restarts(), ["orders-2", "orders-1", "orders-0"]);
    world.desired = etcdctl_stack::plan::adjust_to_live(&world.desired, &world.live);
    assert!(world.plan().is_empty(), "{:#?}", world.plan().changes);
}

fn rejected(message: &str, fields: &[&str]) -> DryRun {
    DryRun::Rejected {
        message: message.into(),
        fields: fields.iter().map(|field| (*field).to_owned()).collect(),
    }
}

#[test]
fn rejected_dry_run_blocks_the_plan_with_the_api_server_message() {
    let mut world = World::bootstrapped();
    let (service, stateful_set) = (world.desired.names.client_service(), world.desired.names.stateful_set());
    world
        .dry_runs
        .insert(service, rejected("provided port is already allocated", &["spec.ports[0].nodePort"]));
    stops(
        &world,
        "plan::refused",
        "the API server rejects `Service/etcd-orders/orders` (spec.ports[0].nodePort): \
         provided port is already allocated",
    );
    let mut world = World::bootstrapped();
    world.dry_runs.insert(stateful_set, rejected("denied by policy", &[]));
    stops(
        &world,
        "plan::refused",
        "the API server rejects `StatefulSet/etcd-orders/orders`: denied by policy",
    );
}

#[test]
fn object_owned_by_another_tool_or_stack_blocks_the_plan() {
    let foreign = |labels: Value, owner: &str| {
        let mut world = World::bootstrapped();
        let key = world.desired.names.peer_service();
        world.body(&key)["metadata"]["labels"] = labels;
        let reason = format!("`{key}` exists and does not belong to this stack: {owner}");
        stops(&world, "plan::foreign_object", &reason);
    };
    foreign(json!({ MANAGED_BY: "Helm" }), "it is managed by `Helm`");
    foreign(json!({ STACK_LABEL: "orders", MANAGED_BY: "Helm" }), "it is managed by `Helm`");
    foreign(json!({ STACK_LABEL: "payments" }), "it belongs to stack `payments`");
    foreign(json!({}), "it has no label `etcdctl-stack/stack`");
}

#[test]
fn certificate_is_not_issued_into_a_secret_managed_by_another_tool() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    world.body(&key)["metadata"]["labels"] = json!({ MANAGED_BY: "cert-manager" });
    world.certificate(&key).not_after = days(-3);
    let reason = format!("`{key}` exists and does not belong to this stack: it is managed by `cert-manager`");
    stops(&world, "plan::foreign_object", &reason);
    assert_eq!(world.plan().steps, Vec::new());
}

#[test]
fn missing_permission_blocks_only_a_plan_with_changes() {
    let mut world = World::bootstrapped();
    world.live.rights.push(Permission {
        verb: "get".into(),
        group: String::new(),
        resource: "nodes".into(),
        namespace: None,
        allowed: false,
    });
    // Without anything to apply, no permissions are needed.
    assert_eq!(world.plan().blocked, Vec::new());
    world.intent.restart = true;
    let blocked = world.plan().into_draft().blocked;
    assert_eq!((blocked.len(), blocked[0].code.as_str()), (1, "plan::missing_rights"), "{blocked:?}");
    assert!(blocked[0].reason.text().starts_with("1 of 2 permissions is missing: get nodes"), "{blocked:?}");
}

#[test]
fn failed_read_or_dry_run_leaves_the_plan_without_a_digest() {
    let names = World::bootstrapped().desired.names;
    let failed = "forbidden";
    let pod = names.pod(3);
    let unread: [(&str, Change<'_>); 7] = [
        ("the journal cannot be read", &|world| world.live.journal = Lookup::Failed(failed.into())),
        ("PVCs cannot be read", &|world| world.live.pvcs = Lookup::Failed(failed.into())),
        ("pods cannot be read", &|world| world.live.pods = Lookup::Failed(failed.into())),
        ("`Namespace/etcd-orders` cannot be read", &|world| fail(world, &names.namespace_key())),
        ("`Secret/etcd-orders/orders-server` cannot be read", &|world| fail(world, &names.server_secret())),
        ("`Service/etcd-orders/orders` cannot be checked", &|world| {
            world.dry_runs.insert(names.client_service(), DryRun::Failed(failed.into()));
        }),
        ("`Pod/etcd-orders/orders-3` cannot be checked", &|world| {
            world.dry_runs.insert(pod.clone(), DryRun::Failed(failed.into()));
        }),
    ];
    for (words, change) in unread {
        let mut world = World::wanting("[cluster]\nmembers = 5\n");
        change(&mut world);
        let plan = world.plan();
        let failed_reads: Vec<String> = plan.failed_reads.iter().map(ToString::to_string).collect();
        assert_eq!(failed_reads, [format!("{words}: forbidden")]);
        assert_eq!((plan.digest.clone(), plan.voters.after), (None, 3));
    }
}

fn fail(world: &mut World, key: &ObjectKey) {
    world.live.objects.insert(key.clone(), Lookup::Failed("forbidden".into()));
}

#[test]
fn changing_the_client_service_type_takes_one_step() {
    let world = World::wanting("[service]\ntype = \"NodePort\"\nnode_port = 30079\n");
    let plan = world.plan();
    assert_eq!(titles(&plan), ["apply Service/etcd-orders/orders"]);
    let changed: Vec<&str> = plan.changes[0].fields.iter().map(|field| field.path.as_str()).collect();
    assert_eq!(plan.changes[0].key.kind, Kind::Service);
    assert_eq!(changed, ["spec.ports[client].nodePort", "spec.type"]);
}

#[test]
fn pod_monitor_is_skipped_with_a_warning_when_its_crd_is_missing() {
    let monitoring = "[monitoring]\npod_monitor = true\n";
    let mut world = World::applied("");
    world.desired = adjust_to_live(&stack(monitoring), &world.live);
    let has_monitor = |world: &World| world.plan().changes.iter().any(|one| one.key.kind == Kind::PodMonitor);
    assert!(has_monitor(&world));
    world.live.unknown_kinds = [Kind::PodMonitor].into();
    world.desired = adjust_to_live(&stack(monitoring), &world.live);
    assert!(!has_monitor(&world));
    let warnings = world.plan().warning_texts();
    assert!(warnings[0].starts_with("Kubernetes does not know the kind PodMonitor"), "{warnings:?}");
}
