//! Fields that another manager added and that the stack does not set. A plan lists them, keeps the
//! harmless ones and is blocked by the dangerous ones.

use etcdctl_stack::{
    desired::CLUSTER_ID,
    plan::{Foreign, Plan, adjust_to_live, fields_set_by_others},
    value::object::ObjectKey,
    world::observed::DryRun,
};
use serde_json::{Value, json};

use crate::harness::{
    edits::{adds_env, edits_etcd, edits_pod, sets},
    leaked::LeakedText as _,
    worlds::{CLUSTER, Change, World, codes, stack},
};

fn foreign_fields(plan: &Plan) -> Vec<String> {
    let describe = |one: &Foreign| format!("{} {} {:?}", one.owned(), one.danger.is_some(), one.value);
    plan.foreign.iter().map(describe).collect()
}

#[test]
fn harmless_foreign_fields_are_listed_once_each_and_kept() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    let annotations =
        json!({ "f:annotations": { ".": {}, "f:kubectl.kubernetes.io/restartedAt": {}, "f:note": {} } });
    world.body(&key)["spec"]["template"]["metadata"]["annotations"]["kubectl.kubernetes.io/restartedAt"] =
        json!("now");
    world.body(&key)["spec"]["template"]["metadata"]["annotations"]["note"] = json!("x");
    sets(
        &mut world,
        &key,
        "kubectl-rollout",
        json!({ "f:spec": { "f:template": { "f:metadata": annotations } } }),
    );
    edits_pod(
        &mut world,
        json!({ "f:volumes": { "k:{\"name\":\"scratch\"}": { ".": {}, "f:emptyDir": {}, "f:name": {} } } }),
        |pod| {
            pod["volumes"].as_array_mut().expect("a list").push(json!({ "name": "scratch", "emptyDir": {} }));
        },
    );
    adds_env(&mut world, "GODEBUG", "secret");
    let plan = world.plan();
    assert_eq!(
        foreign_fields(&plan),
        [
            "StatefulSet/orders:spec.template.metadata.annotations.kubectl.kubernetes.io/restartedAt@kubectl-rollout false Some(String(\"now\"))",
            "StatefulSet/orders:spec.template.metadata.annotations.note@kubectl-rollout false Some(String(\"x\"))",
            "StatefulSet/orders:spec.template.spec.containers[name=\"etcd\"].env[name=\"GODEBUG\"]@kubectl-edit false None",
            "StatefulSet/orders:spec.template.spec.volumes[name=\"scratch\"]@kubectl-edit false Some(Object {\"name\": String(\"scratch\"), \"emptyDir\": Object {}})",
        ]
    );
    assert!(plan.is_empty() && !format!("{plan:?}").contains("\"secret\""), "{plan:?}");
}

#[test]
fn foreign_fields_added_or_changed_after_approval_are_detected() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    let note = |world: &mut World, name: &str, value: &str| {
        world.body(&key)["metadata"]["annotations"][name] = json!(value);
        let field = format!("f:{name}");
        sets(world, &key, "painter", json!({ "f:metadata": { "f:annotations": { field: {} } } }));
    };
    note(&mut world, "seen", "1");
    let shown = fields_set_by_others(&world.plan());
    let since = |world: &World| -> Vec<String> {
        let now = fields_set_by_others(&world.plan()).into_iter();
        now.filter(|(hash, _)| !shown.contains_key(hash)).map(|(_, words)| words).collect()
    };
    assert_eq!((shown.len(), since(&world)), (1, Vec::new()));
    note(&mut world, "new", "2");
    assert_eq!(since(&world), ["Service/orders metadata.annotations.new, set by painter"]);
    note(&mut world, "seen", "another");
    assert_eq!(since(&world).len(), 2);
}

#[test]
fn fields_set_by_kubernetes_or_the_stack_are_not_foreign() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    world.body(&key)["metadata"]["finalizers"] = json!(["service.kubernetes.io/load-balancer-cleanup"]);
    world.body(&key)["metadata"]["annotations"]["ours"] = json!("1");
    let finalizer = json!({ ".": {}, "v:\"service.kubernetes.io/load-balancer-cleanup\"": {} });
    let before = foreign_fields(&world.plan());
    sets(
        &mut world,
        &key,
        "cloud-controller-manager",
        json!({ "f:metadata": { "f:finalizers": finalizer } }),
    );
    sets(
        &mut world,
        &key,
        "kube-controller-manager",
        json!({ "f:status": { "f:loadBalancer": { "f:ingress": {} } } }),
    );
    // The server records our own create as an update.
    sets(
        &mut world,
        &key,
        "etcdctl-stack",
        json!({ "f:metadata": { "f:annotations": { ".": {}, "f:ours": {} } } }),
    );
    // It once had annotations there, and owns the empty table.
    sets(&mut world, &key, "kubectl-edit", json!({ "f:metadata": { "f:annotations": {}, "f:labels": {} } }));
    // What the stack sets is a conflict, or the same value.
    sets(&mut world, &key, "kubectl-patch", json!({ "f:spec": { "f:type": {} } }));
    assert_eq!((foreign_fields(&world.plan()), before), (Vec::new(), Vec::new()));
}

/// What was changed, and the field that blocks the plan because of it.
fn dangers() -> Vec<(Change<'static>, &'static str)> {
    vec![
        (
            &|world| adds_env(world, "ETCD_FORCE_NEW_CLUSTER", "true"),
            "containers[name=\"etcd\"].env[name=\"ETCD_FORCE_NEW_CLUSTER\"]",
        ),
        (
            &|world| adds_env(world, "ETCD_LOG_LEVEL", "debug"),
            "containers[name=\"etcd\"].env[name=\"ETCD_LOG_LEVEL\"]",
        ),
        (
            &|world| {
                edits_etcd(world, json!({ "f:envFrom": {} }), |etcd| {
                    etcd["envFrom"] = json!([{ "configMapRef": { "name": "a" } }]);
                })
            },
            "containers[name=\"etcd\"].envFrom",
        ),
        (
            &|world| {
                let probe = json!({ ".": {}, "f:httpGet": { ".": {}, "f:path": {} }, "f:periodSeconds": {} });
                edits_etcd(world, json!({ "f:livenessProbe": probe }), |etcd| {
                    etcd["livenessProbe"] = json!({ "httpGet": { "path": "/" }, "periodSeconds": 1 });
                });
            },
            "containers[name=\"etcd\"].livenessProbe",
        ),
        (
            &|world| {
                edits_etcd(world, json!({ "f:readinessProbe": { "f:initialDelaySeconds": {} } }), |etcd| {
                    etcd["readinessProbe"]["initialDelaySeconds"] = json!(3);
                })
            },
            "containers[name=\"etcd\"].readinessProbe.initialDelaySeconds",
        ),
        (
            &|world| {
                edits_etcd(
                    world,
                    json!({ "f:lifecycle": { ".": {}, "f:preStop": { ".": {}, "f:sleep": {} } } }),
                    |etcd| {
                        etcd["lifecycle"] = json!({ "preStop": { "sleep": 5 } });
                    },
                )
            },
            "containers[name=\"etcd\"].lifecycle",
        ),
        (
            &|world| {
                let mount = json!({ "k:{\"mountPath\":\"/var/lib/etcd/member\"}": { ".": {}, "f:mountPath": {}, "f:name": {} } });
                edits_etcd(world, json!({ "f:volumeMounts": mount }), |etcd| {
                    etcd["volumeMounts"]
                        .as_array_mut()
                        .expect("a list")
                        .push(json!({ "mountPath": "/var/lib/etcd/member", "name": "a" }));
                });
            },
            "containers[name=\"etcd\"].volumeMounts[mountPath=\"/var/lib/etcd/member\"]",
        ),
        (&|world| adds_container(world, "containers"), "containers[name=\"proxy\"]"),
        (&|world| adds_container(world, "initContainers"), "initContainers[name=\"proxy\"]"),
    ]
}

fn adds_container(world: &mut World, list: &str) {
    let item = json!({ ".": {}, "f:env": { ".": {}, "k:{\"name\":\"PASSWORD\"}": { ".": {}, "f:name": {}, "f:value": {} } }, "f:name": {} });
    edits_pod(world, json!({ format!("f:{list}"): { ".": {}, "k:{\"name\":\"proxy\"}": item } }), |pod| {
        let proxy = json!({ "name": "proxy", "env": [{ "name": "PASSWORD", "value": "(not shown)" }] });
        if !pod[list].is_array() {
            pod[list] = json!([]);
        }
        pod[list].as_array_mut().expect("a list").push(proxy);
    });
}

#[test]
fn dangerous_foreign_field_blocks_the_plan_until_it_is_tolerated() {
    const WITHOUT: &str = "[probes]\nliveness = false\n";
    for (change, field) in dangers() {
        let mut world = World::bootstrapped();
        world.desired = stack(WITHOUT);
        world.store(world.desired.stateful_set.clone());
        let key = world.desired.names.stateful_set();
        world.body(&key)["metadata"]["annotations"][CLUSTER_ID] = json!(CLUSTER.to_string());
        change(&mut world);
        let plan = world.plan();
        let fields: Vec<&str> = plan.foreign.iter().map(|one| one.field.as_str()).collect();
        assert_eq!(
            (codes(&plan), fields),
            (vec!["plan::dangerous_field"], vec![format!("spec.template.spec.{field}").as_str()])
        );
        assert!(plan.changes.is_empty(), "{field}");
        let tolerate = format!(
            "[[ownership.tolerate]]\nobject = \"StatefulSet/orders\"\nfield = 'spec.template.spec.{field}'\nmanager = \"kubectl-edit\"\n"
        );
        world.desired = adjust_to_live(&stack(&format!("{WITHOUT}{tolerate}")), &world.live);
        let plan = world.plan();
        assert!(plan.is_applicable() && plan.foreign[0].tolerated, "{field}: {:?}", plan.blocked);
    }
}

#[test]
fn dangerous_field_on_a_config_map_secret_or_pdb_blocks_the_plan() {
    let names = World::bootstrapped().desired.names;
    let table: [(ObjectKey, &str, Value, Value); 4] = [
        (
            names.bootstrap(),
            "data.more",
            json!({ "f:data": { "f:more": {} } }),
            json!({ "data": { "more": "x" } }),
        ),
        (names.bootstrap(), "immutable", json!({ "f:immutable": {} }), json!({ "immutable": true })),
        (names.server_secret(), "immutable", json!({ "f:immutable": {} }), json!({ "immutable": true })),
        (
            names.budget(),
            "metadata.ownerReferences[uid=\"1\"]",
            json!({ "f:metadata": { "f:ownerReferences": { ".": {}, "k:{\"uid\":\"1\"}": {} } } }),
            json!({ "metadata": { "ownerReferences": [{ "uid": "1", "kind": "Deployment" }] } }),
        ),
    ];
    for (key, field, fields, value) in table {
        let mut world = World::bootstrapped();
        merge(world.body(&key), &value);
        sets(&mut world, &key, "painter", fields);
        let plan = world.plan();
        assert_eq!(codes(&plan), ["plan::dangerous_field"], "{field}");
        assert_eq!((&plan.foreign[0].key, plan.foreign[0].field.as_str()), (&key, field));
        assert!(!plan.blocked[0].facts.iter().any(|fact| fact.label == "now"
            && key.kind.to_string() == "Secret"
            && fact.text.text() != "(not shown)"));
    }
}

fn merge(into: &mut Value, from: &Value) {
    match (into, from) {
        (Value::Object(into), Value::Object(from)) => {
            from.iter()
                .for_each(|(name, value)| merge(into.entry(name.clone()).or_insert(Value::Null), value));
        }
        (into, from) => *into = from.clone(),
    }
}

#[test]
fn dangerous_field_error_shows_the_manager_and_the_effect_and_the_take_flag() {
    let mut world = World::bootstrapped();
    adds_env(&mut world, "ETCD_FORCE_NEW_CLUSTER", "true");
    let blocked = world.plan().into_draft().blocked.remove(0);
    let facts: Vec<(&str, &str)> =
        blocked.facts.iter().map(|fact| (fact.label.as_str(), fact.text.leaked_text())).collect();
    assert_eq!(
        facts,
        [
            ("now", "(not shown)"),
            ("set by", "kubectl-edit, 2026-11-17T09:12:44Z"),
            (
                "meaning",
                "this variable permanently splits the cluster: each member that restarts becomes a separate one-member cluster"
            ),
            (
                "remove",
                "--take 'StatefulSet/orders:spec.template.spec.containers[name=\"etcd\"].env[name=\"ETCD_FORCE_NEW_CLUSTER\"]@kubectl-edit'"
            ),
        ]
    );
}

#[test]
fn plan_digest_includes_the_manager_and_value_of_a_foreign_field_but_not_its_timestamp() {
    let digest = |manager: &str, value: &str, time: &str| {
        let mut world = World::wanting("labels = { team = \"db\" }\n");
        let key = world.desired.names.budget();
        world.body(&key)["metadata"]["annotations"]["note"] = json!(value);
        sets(&mut world, &key, manager, json!({ "f:metadata": { "f:annotations": { "f:note": {} } } }));
        world.body(&key)["metadata"]["managedFields"][0]["time"] = json!(time);
        world.plan().into_draft().digest.expect("all was read")
    };
    let one = digest("helm", "x", "2026-11-17T09:12:44Z");
    assert_eq!(one, digest("helm", "x", "2026-11-18T09:12:44Z"));
    assert_ne!(one, digest("painter", "x", "2026-11-17T09:12:44Z"));
    assert_ne!(one, digest("helm", "y", "2026-11-17T09:12:44Z"));
}

#[test]
fn foreign_start_ordinal_on_the_stateful_set_blocks_the_plan() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    world.body(&key)["spec"]["ordinals"] = json!({ "start": 1 });
    sets(&mut world, &key, "kubectl-edit", json!({ "f:spec": { "f:ordinals": { ".": {}, "f:start": {} } } }));
    assert_eq!(codes(&world.plan()), ["plan::dangerous_field"]);
}

#[test]
fn foreign_field_that_the_api_server_drops_is_not_listed_as_kept() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    let object = world.live.object(&key).unwrap().clone();
    world.body(&key)["spec"]["type"] = json!("NodePort");
    world.body(&key)["spec"]["externalTrafficPolicy"] = json!("Local");
    sets(&mut world, &key, "kubectl-patch", json!({ "f:spec": { "f:externalTrafficPolicy": {} } }));
    assert_eq!(world.unchecked_plan().foreign.len(), 1);

    world.dry_runs.insert(key, DryRun::Accepted { object, warnings: Vec::new() });
    let plan = world.unchecked_plan();
    assert!(plan.changes[0].fields.iter().any(|field| field.path == "spec.externalTrafficPolicy"));
    assert_eq!(plan.foreign, []);
}
