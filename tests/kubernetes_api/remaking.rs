//! Tests changes to immutable fields: how the API server responds, and whether the plan recreates the
//! object or is blocked.

use std::assert_matches;

use etcdctl_stack::{
    clients::kubernetes::{Error, Expect, Reader},
    desired::{CLUSTER_ID, Desired, with_replicas},
    plan::{Intent, Plan, PlanInputs, Verb, adjust_to_live, objects_to_dry_run, plan},
    value::{
        member::Id,
        object::{Kind, Object},
    },
    world::observed::{DryRun, Journal, Members, Observed},
};
use jiff::Timestamp;
use serde_json::json;

use crate::space::{ClusterWide, Space, cluster, eventually, live, refused, same, stale};

/// Stores the StatefulSet of a stack without pods, and a journal that says that
/// the cluster was bootstrapped.
async fn bootstrapped(space: &Space, wanted: &Desired) -> Object {
    let writer = cluster().await.writer();
    let mut set = with_replicas(&wanted.stateful_set, 0);
    set.body["metadata"]["annotations"][CLUSTER_ID] = json!("c1");
    let made = writer.apply(&set, &Expect::Absent).await.expect("a StatefulSet");
    let journal = Journal { cluster_id: Some(Id(0xc1)), ..Journal::default() };
    writer.write_journal(&wanted.names, &journal, None).await.expect("a journal");
    assert_eq!(space.get(&made.key)["spec"]["replicas"], 0);
    made
}

/// The server's answers and the plan for them, without etcd.
async fn planned(reader: &Reader, wanted: &Desired) -> (Observed, Plan) {
    let live = live(reader, wanted).await.expect("an answer");
    let wanted = adjust_to_live(wanted, &live);
    let dry_runs = reader.ask(&objects_to_dry_run(&wanted, &live)).await;
    let observed = Observed { live, dry_runs, members: Members::NotRunning, handshakes: Default::default() };
    let plan =
        plan(PlanInputs::new(&wanted, &observed, &Intent::default(), Timestamp::constant(1_800_000_000, 0)));
    (observed, plan)
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn stateful_set_still_gets_a_dry_run_when_a_new_storage_size_recreates_it() {
    let space = Space::new("template");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    bootstrapped(&space, &space.stack()).await;
    let larger = space.stack_with("[storage]\nsize = \"16Gi\"\n[etcd]\nquota = \"3686Mi\"\n");
    let key = larger.names.stateful_set();

    let (observed, plan) = planned(&reader, &larger).await;
    let accepted = &observed.dry_runs[&key];
    assert_matches!(accepted, DryRun::Accepted { .. });
    let change = plan.changes.iter().find(|change| change.key == key).expect("a change");
    let paths: Vec<&str> = change.fields.iter().map(|field| field.path.as_str()).collect();
    let storage = "spec.volumeClaimTemplates[data].spec.resources.requests.storage";
    assert_eq!((change.verb, paths), (Verb::Recreate, vec![storage]));

    // Otherwise the server refuses the change.
    let made = reader.object(&key).await.found().cloned().expect("it is there");
    let set = with_replicas(&larger.stateful_set, 0);
    let error = refused(writer.apply(&set, &same(&made)).await);
    assert_refuses_field(&error, "spec.volumeClaimTemplates");
    // Without a change, it is not recreated.
    let (_, plan) = planned(&reader, &space.stack()).await;
    assert!(plan.changes.iter().all(|change| change.key != key), "{:?}", plan.changes);
}

/// Before Kubernetes 1.37, the server only says that something in a StatefulSet's `spec` is immutable.
#[track_caller]
fn assert_refuses_field(error: &Error, path: &str) {
    assert_matches!(error, Error::Invalid { fields, .. } if *fields == ["spec"] || *fields == [path]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn plan_names_the_immutable_field_that_the_api_server_refuses() {
    let space = Space::new("never");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let wanted = space.stack();
    let made = bootstrapped(&space, &wanted).await;
    let table = [
        ("serviceName", json!("other"), "spec.serviceName", false),
        ("podManagementPolicy", json!("OrderedReady"), "spec.podManagementPolicy", true),
        ("selector", json!({ "matchLabels": { "app.kubernetes.io/name": "etcd" } }), "spec.selector", false),
    ];
    for (field, value, path, is_made_anew) in table {
        let mut other = wanted.clone();
        other.stateful_set.body["spec"][field] = value;
        let error = refused(writer.apply(&with_replicas(&other.stateful_set, 0), &same(&made)).await);
        assert_refuses_field(&error, &format!("spec.{field}"));

        let (_, plan) = planned(&reader, &other).await;
        let stops = plan.blocked.iter().any(|blocked| {
            blocked.code == "plan::immutable" && blocked.reason.text().contains(&format!("`{path}"))
        });
        let anew = plan.changes.iter().any(|change| {
            change.verb == Verb::Recreate && change.fields.iter().any(|field| field.path.starts_with(path))
        });
        assert_eq!((stops, anew), (!is_made_anew, is_made_anew), "{field}: {:?}", plan.blocked);
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn immutable_or_wrongly_typed_secret_is_planned_for_recreation() {
    let space = Space::new("frozen");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let wanted = space.stack();
    let values = || [("tls.crt".to_owned(), Vec::new()), ("tls.key".to_owned(), Vec::new())].into();
    for (key, field) in [(wanted.names.server_secret(), "type"), (wanted.names.peer_secret(), "immutable")] {
        let ours = wanted.secret(&key).expect("a Secret");
        let mut theirs = ours.object.clone();
        theirs.body["data"] = json!({ "tls.crt": "eA==", "tls.key": "eA==" });
        if field == "type" {
            theirs.body["type"] = json!("kubernetes.io/tls");
        }
        let made = writer.apply(&theirs, &Expect::Absent).await.unwrap();
        if field == "immutable" {
            space.kubectl(&["patch", "secret", &key.name, "--type=merge", "-p", "{\"immutable\":true}"]);
        }
        let claimed = writer.claim_secret(&ours.object, made.uid()).await.unwrap();
        let error = refused(writer.put_secret(&ours.object, values(), &claimed, &[]).await);
        assert!(error.to_string().contains("field is immutable"), "{error}");

        let (_, plan) = planned(&reader, &wanted).await;
        let change = plan.changes.iter().find(|change| change.key == key).expect("a change");
        let paths: Vec<&str> = change.fields.iter().map(|field| field.path.as_str()).collect();
        assert!(change.verb == Verb::Recreate && paths.contains(&field), "{change:?}");
    }
}

/// We own the fields that control pods and data, so that a different value is
/// noticed.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn edited_update_strategy_or_pvc_retention_policy_is_a_conflict() {
    let space = Space::new("policies");
    let reader = cluster().await.reader();
    let wanted = space.stack();
    bootstrapped(&space, &wanted).await;
    let edits = [
        (json!({ "persistentVolumeClaimRetentionPolicy": { "whenScaled": "Delete" } }), "whenScaled"),
        (json!({ "updateStrategy": { "type": "RollingUpdate" } }), "updateStrategy.type"),
    ];
    for (edit, field) in edits {
        space.edits_set(&edit);
        let (_, plan) = planned(&reader, &wanted).await;
        let stops =
            plan.blocked.iter().any(|one| one.code == "plan::conflict" && one.reason.text().contains(field));
        assert!(stops, "{field}: {:?}", plan.blocked);
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn stateful_set_is_deleted_without_its_pods_and_only_if_it_is_unchanged() {
    let space = Space::new("orphan");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let pause = json!({ "name": "c", "image": "localhost/pause:1", "imagePullPolicy": "IfNotPresent" });
    let template = json!({ "metadata": { "labels": { "a": "b" } }, "spec": { "containers": [pause] } });
    let spec = json!({
        "serviceName": "x", "replicas": 1, "selector": { "matchLabels": { "a": "b" } }, "template": template,
        "updateStrategy": { "type": "OnDelete" },
    });
    let set = space.object(Kind::StatefulSet, "orders", json!({ "spec": spec }));
    let made = writer.apply(&set, &Expect::Absent).await.unwrap();
    let uid = made.uid().unwrap().to_owned();
    let pod = space.key(Kind::Pod, "orders-0");
    let found = eventually("its pod", async || reader.object(&pod).await.found().cloned()).await;
    let owner = |object: &Object| object.body.pointer("/metadata/ownerReferences/0/uid").cloned();
    assert_eq!(owner(&found), Some(json!(uid)));
    space.kubectl(&["label", "statefulset", "orders", "seen=no"]);

    stale(writer.orphan(&made.key, &uid, made.resource_version().unwrap()).await);
    stale(writer.orphan(&made.key, "another", "1").await);
    eventually("the version that is there", async || {
        let live = reader.object(&made.key).await.found().cloned()?;
        writer.orphan(&made.key, &uid, live.resource_version()?).await.ok()
    })
    .await;
    eventually("its end", async || reader.object(&made.key).await.is_absent().then_some(())).await;
    writer.orphan(&made.key, &uid, "1").await.expect("what is gone is deleted");
    let left = reader.object(&pod).await.found().cloned().expect("the pod stays");
    assert_eq!((left.uid(), owner(&left)), (found.uid(), None));

    let again = writer.apply(&set, &Expect::Absent).await.unwrap();
    let uid = eventually("the pod to be taken over", async || {
        let pod = reader.object(&pod).await.found().cloned()?;
        (owner(&pod) == again.uid().map(|uid| json!(uid))).then(|| pod.uid().map(str::to_owned))
    })
    .await;
    assert_eq!(uid.as_deref(), found.uid());
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn pvc_expansion_requires_the_observed_uid_and_resource_version() {
    let space = Space::new("grow");
    let writer = cluster().await.writer();
    let mut spec =
        json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    // Without a class, no provisioner writes to it.
    spec["storageClassName"] = json!("");
    let pvc = space.object(Kind::PersistentVolumeClaim, "data", json!({ "spec": spec }));
    let made = writer.create(&pvc).await.unwrap();
    let (uid, version) = (made.uid().unwrap(), made.resource_version().unwrap());
    let size = "2Gi".parse().unwrap();
    stale(writer.grow(&made.key, "another", version, size).await);
    stale(writer.grow(&made.key, uid, "1", size).await);
    // It is not bound, and has no class that allows expansion.
    let error = refused(writer.grow(&made.key, uid, version, size).await);
    assert_matches!(error, Error::Forbidden { .. } | Error::Invalid { .. });
    assert_eq!(space.get(&made.key)["spec"]["resources"]["requests"]["storage"], "1Gi");
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn headless_client_service_is_recreated_because_an_apply_cannot_give_it_an_ip() {
    let space = Space::new("headless");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let wanted = space.stack();
    bootstrapped(&space, &wanted).await;
    let mut headless = wanted.client_service.clone();
    headless.body["spec"]["clusterIP"] = json!("None");
    let made = writer.create(&headless).await.unwrap();
    let applied = writer.apply(&wanted.client_service, &same(&made)).await;
    assert_eq!(applied.expect("without a word").body["spec"]["clusterIP"], "None");

    let (observed, plan) = planned(&reader, &wanted).await;
    assert!(!observed.dry_runs.contains_key(&made.key));
    let change = plan.changes.iter().find(|change| change.key == made.key).expect("a change");
    assert_eq!((change.verb, change.fields[0].path.as_str()), (Verb::Recreate, "spec.clusterIP"));
}

/// A policy that adds to the claim template of each StatefulSet.
fn labels_pvcs(space: &Space) -> ClusterWide {
    let expression = "[JSONPatch{op: \"add\", path: \"/spec/volumeClaimTemplates/0/metadata/labels/team\", value: \"db\"}]";
    let mutation = json!({ "patchType": "JSONPatch", "jsonPatch": { "expression": expression } });
    ClusterWide::policy(space, "apps", "statefulsets", &mutation)
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn stateful_set_is_not_recreated_when_a_policy_adds_fields_to_its_pvc_templates() {
    let space = Space::new("claims");
    let reader = cluster().await.reader();
    let wanted = space.stack();
    let key = wanted.names.stateful_set();
    let _policy = labels_pvcs(&space);
    let team = |body: &serde_json::Value| {
        body.pointer("/spec/volumeClaimTemplates/0/metadata/labels/team") == Some(&json!("db"))
    };
    let obeyed = async || match &planned(&reader, &wanted).await.0.dry_runs[&key] {
        DryRun::Accepted { object, .. } => team(&object.body).then_some(()),
        _ => None,
    };
    eventually("the policy is obeyed", obeyed).await;
    let made = bootstrapped(&space, &wanted).await;
    assert!(team(&made.body), "{}", made.body);

    let of_the_set = async |wanted: &Desired| {
        let (_, plan) = planned(&reader, wanted).await;
        plan.changes.clone().into_iter().find(|change| change.key == key)
    };
    let change = of_the_set(&wanted).await;
    assert!(change.is_none(), "{change:?}");
    let larger = space.stack_with("[storage]\nsize = \"16Gi\"\n[etcd]\nquota = \"3686Mi\"\n");
    let change = of_the_set(&larger).await.expect("a change");
    let paths: Vec<&str> = change.fields.iter().map(|field| field.path.as_str()).collect();
    let size = "spec.volumeClaimTemplates[data].spec.resources.requests.storage";
    assert_eq!((change.verb, paths.as_slice()), (Verb::Recreate, [size].as_slice()));
}
