//! Adopting individual objects that another tool created: which objects can be adopted, and the
//! steps that adoption takes.

use etcdctl_stack::{
    desired::{CLUSTER_ID, MANAGED_BY, STACK_LABEL},
    plan::{Action, Plan, Verb, action_hashes, adoptions, resumes},
    value::{
        certificate::Usage,
        object::{Object, ObjectKey},
    },
    world::observed::{
        Conflict, DryRun, Lookup, ResolvedIntent,
        journal::{Adopted, RunRecord},
    },
};
use serde_json::{Value, json};

use crate::harness::{
    leaked::LeakedText as _,
    worlds::{NOW, World, codes, days, reasons, stack, titles},
};

/// Made by Helm: its labels, its annotations, its fields.
fn helms(world: &mut World, key: &ObjectKey) {
    let body = world.body(key);
    body["metadata"]["labels"] = json!({ MANAGED_BY: "Helm", "chart": "etcd-1" });
    body["metadata"]["annotations"]["meta.helm.sh/release-name"] = json!("orders");
    body["metadata"]["annotations"]["meta.helm.sh/release-namespace"] = json!("etcd-orders");
    let labels = json!({ ".": {}, "f:chart": {}, format!("f:{MANAGED_BY}"): {} });
    body["metadata"]["managedFields"] = json!([
        { "manager": "helm", "operation": "Update", "time": "2026-11-20T18:25:21Z",
          "fieldsV1": { "f:metadata": { "f:labels": labels } } },
        { "manager": "kubectl-annotate", "operation": "Update",
          "fieldsV1": { "f:metadata": { "f:annotations": { "f:note": {} } } } },
    ]);
}

fn by_helm(key: impl Fn(&World) -> ObjectKey) -> (World, ObjectKey) {
    let mut world = World::bootstrapped();
    let key = key(&world);
    helms(&mut world, &key);
    (world, key)
}

fn adopt(world: &mut World, named: &str) {
    world.intent.adopt = [named.parse().expect("an object")].into();
}

fn facts(plan: &Plan) -> Vec<(&str, &str)> {
    let facts = plan.blocked.iter().flat_map(|blocked| &blocked.facts);
    facts.map(|fact| (fact.label.as_str(), fact.text.leaked_text())).collect()
}

#[test]
fn error_about_a_foreign_object_names_its_creator_and_the_adopt_flag() {
    let (mut world, key) = by_helm(|world| world.desired.names.client_service());
    let plan = world.plan();
    let reason = format!("`{key}` exists and does not belong to this stack: it is managed by `Helm`");
    assert_eq!(reasons(&plan), [("plan::foreign_object", reason.as_str())]);
    assert_eq!(
        facts(&plan),
        [
            ("made by", "helm (Update, 2026-11-20T18:25:21Z); kubectl-annotate (Update)"),
            ("part of", "Helm release `etcd-orders/orders`, which may apply it again"),
            ("adopt it", "--adopt Service/orders"),
        ]
    );
    let parts = [
        ("kustomize.toolkit.fluxcd.io/name", "Flux Kustomization `apps`, which may apply it again"),
        ("helm.toolkit.fluxcd.io/name", "Flux HelmRelease `apps`, which may apply it again"),
        ("argocd.argoproj.io/instance", "Argo CD application `apps`, which may apply it again"),
    ];
    for (label, words) in parts {
        world.body(&key)["metadata"]["annotations"] = Value::Null;
        world.body(&key)["metadata"]["labels"] = json!({ label: "apps" });
        assert_eq!(facts(&world.plan())[1], ("part of", words));
    }
}

#[test]
fn adoption_takes_ownership_of_an_object_before_applying_it() {
    let (mut world, key) = by_helm(|world| world.desired.names.peer_service());
    adopt(&mut world, "Service/orders-peer");
    let plan = world.applicable_plan();
    assert_eq!(titles(&plan), [format!("adopt {key} from helm"), format!("apply {key}")]);
    let change = &plan.changes[0];
    assert_eq!((change.verb, change.adopting.len()), (Verb::Adopt, 1));
    assert!(change.fields.iter().any(|field| field.path == "metadata.labels.chart" && field.after.is_none()));
    let Action::Adopt { uid, from, object } = &plan.steps[0].actions[0] else {
        panic!("{:?}", plan.steps[0])
    };
    assert_eq!((uid.as_str(), &object.key), (format!("uid of {key}").as_str(), &key));
    assert_eq!(
        from[0].fields,
        ["metadata.labels", "metadata.labels.app.kubernetes.io/managed-by", "metadata.labels.chart"]
    );
    assert_eq!(plan.resolved_intent.adopt, [Adopted { object: key, uid: uid.clone() }].into());
    // The dry-run has the same body as the apply.
    assert_eq!(adoptions(&world.desired, &world.live, &world.intent), std::slice::from_ref(object));
}

/// The journal after a run that was killed.
fn remembered(world: &mut World, plan: &Plan) {
    world.journal().run = Some(RunRecord {
        digest: "a".into(),
        actions: action_hashes(&plan.steps),
        who: "you".into(),
        tool_version: "1".into(),
        resolved_intent: plan.resolved_intent.clone(),
        ..RunRecord::started(NOW)
    });
    world.intent.adopt.clear();
}

#[test]
fn resumed_adoption_needs_no_flag_unless_the_object_was_recreated() {
    let (mut world, key) = by_helm(|world| world.desired.names.budget());
    adopt(&mut world, "poddisruptionbudget/orders");
    let first = world.plan();
    remembered(&mut world, &first);
    assert_eq!(world.plan().steps, first.steps);
    // Killed between the two writes.
    let all = json!({ "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": { "f:metadata": { "f:labels": { "f:chart": {} } } } });
    world.body(&key)["metadata"]["managedFields"] = json!([all]);
    let plan = world.plan();
    assert_eq!(
        titles(&plan),
        [
            format!("adopt {key} from an earlier run of this tool"),
            format!(
                "apply \
                                                                                                 {key}"
            )
        ]
    );
    assert!(resumes(&action_hashes(&first.steps), &action_hashes(&plan.steps)));
    // Killed before the end.
    let mut done = world.desired.budget.clone().expect("a budget");
    done.body["metadata"]["managedFields"] = json!([all]);
    world.store(done);
    assert!(world.plan().is_empty(), "{:?}", titles(&world.plan()));
    helms(&mut world, &key);
    world.body(&key)["metadata"]["uid"] = json!("another");
    assert_eq!(codes(&world.plan()), ["plan::foreign_object"]);
    adopt(&mut world, "PodDisruptionBudget/orders");
    let adopted = world.plan().into_draft().resolved_intent.adopt;
    assert_eq!(adopted, [Adopted { object: key, uid: "another".into() }].into());
}

#[test]
fn plan_explains_why_an_object_cannot_be_adopted() {
    let names = World::bootstrapped().desired.names;
    type Change<'a> = &'a dyn Fn(&mut Value);
    let stays: [(&str, ObjectKey, Change<'_>, &str); 10] = [
        (
            "Service/orders",
            names.client_service(),
            &|body| {
                body["metadata"]["ownerReferences"] =
                    json!([{ "kind": "EtcdCluster", "name": "orders", "controller": true }]);
            },
            "it belongs to EtcdCluster/orders, which controls its lifecycle",
        ),
        (
            "Service/orders",
            names.client_service(),
            &|body| {
                body["metadata"]["labels"] = json!({ STACK_LABEL: "payments" });
            },
            "it belongs to stack `payments`",
        ),
        (
            "Service/orders-peer",
            names.peer_service(),
            &|body| body["spec"]["clusterIP"] = json!("10.0.0.1"),
            "it has a cluster IP (`spec.clusterIP`), which cannot be removed",
        ),
        (
            "Service/orders",
            names.client_service(),
            &|body| body["spec"]["clusterIP"] = json!("None"),
            "it is headless (`spec.clusterIP` is None), which cannot be changed",
        ),
        (
            "Secret/orders-server",
            names.server_secret(),
            &|body| body["type"] = json!("kubernetes.io/tls"),
            "its `type` is `kubernetes.io/tls`, not `Opaque`, and the type of a Secret is immutable",
        ),
        (
            "Secret/orders-server",
            names.server_secret(),
            &|body| body["immutable"] = json!(true),
            "it is `immutable`, so its certificate could not be renewed",
        ),
        (
            "ConfigMap/orders-bootstrap",
            names.bootstrap(),
            &|body| {
                body["data"]["initial-cluster"] = json!("orders-0=https://orders-0:2380");
            },
            "its contents do not match this stack's sealed bootstrap ConfigMap, and could let a member start without data",
        ),
        (
            "StatefulSet/orders",
            names.stateful_set(),
            &|body| {
                body["metadata"]["annotations"].as_object_mut().unwrap().remove(CLUSTER_ID);
            },
            "it has no `etcdctl-stack/cluster-id` annotation to show that it belongs to cluster c1",
        ),
        (
            "StatefulSet/orders",
            names.stateful_set(),
            &|body| body["spec"]["serviceName"] = json!("etcd"),
            "its `spec.serviceName` differs, and that StatefulSet field is immutable",
        ),
        (
            "PodDisruptionBudget/orders",
            names.budget(),
            &|body| {
                body["metadata"]["deletionTimestamp"] = json!("2026-11-20T18:25:21Z");
            },
            "it is being deleted",
        ),
    ];
    for (named, key, change, why) in stays {
        let (mut world, key) = by_helm(|_| key.clone());
        change(world.body(&key));
        cannot_be_adopted(world, named, why);
    }
    // Issuing a certificate into it would delete its other keys.
    let (mut world, key) = by_helm(|_| names.server_secret());
    world.live.secrets.get_mut(&key).expect("its facts").keys.insert("DB_PASSWORD".to_owned());
    let why = "it also holds `DB_PASSWORD`, which would be deleted when the next certificate is issued";
    cannot_be_adopted(world, "Secret/orders-server", why);
}

fn cannot_be_adopted(mut world: World, named: &str, why: &str) {
    for asked in [false, true] {
        if asked {
            adopt(&mut world, named);
        }
        let plan = world.plan();
        assert_eq!(codes(&plan)[0], "plan::foreign_object", "{named}: {why}");
        let fact = plan.blocked[0].facts.last().expect("a way out").clone();
        assert_eq!(
            (fact.label.as_str(), fact.text.text()),
            ("stays", format!("it cannot be adopted: {why}"))
        );
        assert_eq!(plan.resolved_intent, ResolvedIntent::default());
    }
}

#[test]
fn foreign_cluster_cannot_be_adopted_unless_the_stack_file_has_inherited_settings() {
    let mut world = World::with_namespace();
    let desired = stack("");
    for object in [desired.stateful_set.clone(), desired.bootstrap.clone()] {
        let key = object.key.clone();
        world.store(object);
        world.body(&key)["metadata"]["annotations"] = json!({});
        helms(&mut world, &key);
    }
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::foreign_cluster"]);
    assert_eq!(facts(&plan).last(), Some(&("it uses", "ConfigMap/orders-bootstrap")));
    adopt(&mut world, "StatefulSet/orders");
    assert_eq!(codes(&world.plan()), ["plan::foreign_cluster"]);
}

#[test]
fn stateful_set_restored_by_velero_is_adopted_on_request() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.stateful_set();
    world.body(&key)["metadata"]["managedFields"] = json!([
        { "manager": "velero-server", "operation": "Update", "fieldsV1": { "f:spec": { "f:replicas": {} } } },
    ]);
    assert!(world.plan().is_empty(), "its labels are the stack's");
    adopt(&mut world, "StatefulSet/orders");
    let plan = world.plan();
    assert_eq!(titles(&plan), [format!("adopt {key} from velero-server"), format!("apply {key}")]);
    assert_eq!(plan.restarts(), Vec::<&str>::new());
    world.body(&key)["metadata"]["annotations"][CLUSTER_ID] = json!("c2");
    assert!(codes(&world.plan()).contains(&"plan::two_clusters"));
}

/// `status` plans the adoption that it suggests from the dry runs of a plain plan.
#[test]
fn conflict_with_the_backup_tool_does_not_block_adopting_a_restored_object() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.client_service();
    world.body(&key)["metadata"]["managedFields"] = json!([
        { "manager": "velero-server", "operation": "Update", "fieldsV1": { "f:spec": { "f:type": {} } } },
    ]);
    let forced = Box::new(world.observed().dry_runs[&key].clone());
    let conflicts = vec![Conflict { field: "spec.type".into(), manager: "velero-server".into() }];
    world.dry_runs.insert(key, DryRun::Conflict { conflicts, forced });
    assert!(!world.unchecked_plan().is_applicable());
    world.intent.adopt_restored = true;
    assert_eq!(codes(&world.unchecked_plan()), [""; 0]);
}

#[test]
fn adoption_reissues_a_broken_leaf_certificate_but_blocks_on_a_broken_ca() {
    let (mut world, server) = by_helm(|world| world.desired.names.server_secret());
    adopt(&mut world, "Secret/orders-server");
    let kept = world.plan();
    assert_eq!(titles(&kept), [format!("adopt {server} from helm"), format!("apply {server}")]);
    world.certificate(&server).key_matches = false;
    let renewed = world.plan();
    assert_eq!(titles(&renewed)[0], format!("adopt {server} from helm"));
    assert!(titles(&renewed)[1].starts_with("renew 1 certificate"), "{:?}", titles(&renewed));

    let (mut world, ca) = by_helm(|world| {
        let cas = world.desired.secrets.iter().find(|one| one.request.usage == Usage::Ca);
        cas.expect("an authority").object.key.clone()
    });
    world.intent.adopt = [format!("Secret/{}", ca.name).parse().expect("an object")].into();
    world.certificate(&ca).key_matches = false;
    world.certificate(&ca).not_after = days(1000);
    assert_eq!(codes(&world.plan()), ["plan::authority_broken"]);
}

#[test]
fn client_service_is_adopted_only_after_the_new_cluster_has_finished_bootstrapping() {
    let mut world = World::with_namespace();
    let service: Object = world.desired.client_service.clone();
    world.store(service.clone());
    helms(&mut world, &service.key);
    adopt(&mut world, "Service/orders");
    let plan = world.applicable_plan();
    let place = |title: &str| titles(&plan).iter().position(|one| one.starts_with(title));
    let sealed = place("seal").expect("a seal");
    assert_eq!(place(&format!("adopt {}", service.key)), Some(sealed + 1), "{:#?}", titles(&plan));
    assert_eq!(place(&format!("apply {}: clients can connect", service.key)), Some(sealed + 2));
}

#[test]
fn adopting_an_already_owned_or_missing_object_blocks_the_plan() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.budget();
    world.body(&key)["metadata"]["managedFields"] = json!([
        { "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": { "f:spec": {} } },
    ]);
    let mut code = |named: &str| {
        adopt(&mut world, named);
        reasons(&world.plan()).iter().map(|(code, reason)| format!("{code}: {reason}")).collect::<Vec<_>>()
    };
    let expected = [
        (
            "PodDisruptionBudget/orders",
            "nothing_to_adopt: `PodDisruptionBudget/etcd-orders/orders` already belongs to this stack",
        ),
        (
            "Namespace/etcd-orders",
            "nothing_to_adopt: `Namespace/etcd-orders` is used as is, no matter who created it",
        ),
        ("Service/other", "no_such_object: `Service/other` is not part of this stack"),
    ];
    for (named, words) in expected {
        assert_eq!(code(named), [format!("plan::{words}")]);
    }
    let key = world.desired.names.client_service();
    world.live.objects.insert(key.clone(), Lookup::Absent);
    adopt(&mut world, "Service/orders");
    assert_eq!(
        reasons(&world.plan()),
        [("plan::nothing_to_adopt", format!("`{key}` does not exist").as_str())]
    );
}

#[test]
fn error_about_a_foreign_object_names_the_missing_label() {
    for label in ["app.kubernetes.io/managed-by", "etcdctl-stack/stack"] {
        let mut world = World::bootstrapped();
        let key = world.desired.names.budget();
        world.body(&key)["metadata"]["labels"].as_object_mut().expect("labels").remove(label);
        let plan = world.plan();
        let reason = format!("`{key}` exists and does not belong to this stack: it has no label `{label}`");
        assert_eq!(reasons(&plan), [("plan::foreign_object", reason.as_str())]);
    }
}

#[test]
fn released_stateful_set_can_be_adopted_again() {
    let set = stack("").names.stateful_set();
    let (mut world, _) = by_helm(|_| set.clone());
    world.live.journal = Lookup::Absent;
    adopt(&mut world, "StatefulSet/orders");
    assert!(!codes(&world.plan()).contains(&"plan::foreign_object"));
}
