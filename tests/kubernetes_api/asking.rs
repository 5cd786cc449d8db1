//! Tests server-side dry runs. They must store nothing, and the client must distinguish the different
//! reasons for a rejection.

use std::{assert_matches, cell::Cell};

use etcdctl_stack::{
    clients::kubernetes::Expect,
    plan::adjust_to_live,
    value::object::{Kind, Object},
    world::observed::{DryRun, Fetched, Lookup},
};
use serde_json::{Value, json};

use crate::space::{ClusterWide, Space, cluster, eventually, kubectl, live, same, says};

/// The answer to one question, from a reader that has not read anything yet.
async fn ask(object: &Object) -> DryRun {
    let reader = cluster().await.reader();
    let mut dry_runs = reader.ask(std::slice::from_ref(object)).await;
    dry_runs.remove(&object.key).expect("one answer for each question")
}

#[track_caller]
fn accepted(dry_run: DryRun) -> Object {
    match dry_run {
        DryRun::Accepted { object, .. } => object,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn rejected(dry_run: DryRun, words: &[&str]) {
    match dry_run {
        DryRun::Rejected { message, .. } => says(&message, words),
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn failed(dry_run: DryRun, words: &[&str]) {
    match dry_run {
        DryRun::Failed(message) => says(&message, words),
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_neither_creates_nor_modifies_an_object() {
    let space = Space::new("question");
    let absent = ask(&space.config("red")).await;
    assert_matches!(absent, DryRun::Accepted { .. });
    assert_eq!(space.kubectl(&["get", "configmap", "settings", "--ignore-not-found"]), "");

    let made = cluster().await.writer().apply(&space.config("red"), &Expect::Absent).await.unwrap();
    let object = accepted(ask(&space.config("blue")).await);
    assert_eq!(object.body["data"]["colour"], "blue");
    let after = space.get(&made.key);
    assert_eq!(after["data"]["colour"], "red");
    assert_eq!(after["metadata"]["resourceVersion"].as_str(), made.resource_version());
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_of_a_secret_does_not_conflict_with_values_set_by_another_field_manager() {
    let space = Space::new("ask-secret");
    let secret =
        |labels: Value| space.object(Kind::Secret, "keys", json!({ "type": "Opaque", "labels": labels }));
    let other = ["apply", "--server-side", "--field-manager=painter"];
    let mut theirs = space.object(Kind::Secret, "keys", json!({ "type": "Opaque" })).body;
    theirs["data"] = json!({ "tls.key": "cHJpdmF0ZQ==" });
    space.kubectl_with(&theirs, &other);
    // Placeholders instead of the live values would be a conflict here.
    let object = accepted(ask(&secret(json!({ "colour": "red" }))).await);
    assert_eq!((object.label("colour"), object.body.get("data")), (Some("red"), None));
    let absent = space.object(Kind::Secret, "others", json!({ "type": "Opaque" }));
    assert_matches!(ask(&absent).await, DryRun::Accepted { .. });
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_of_a_secret_is_retried_after_a_concurrent_write() {
    let space = Space::new("ask-filled");
    let secret = space.object(Kind::Secret, "keys", json!({ "type": "Opaque" }));
    let made = cluster().await.writer().apply(&secret, &Expect::Absent).await.unwrap();
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    // One write at a time: a question is only repeated a few times, however slow the machine is.
    for write in 0..20 {
        let mut filled = secret.clone();
        filled.body["metadata"]["annotations"] = json!({ "write": write.to_string() });
        let is_written = Cell::new(false);
        let writing = async {
            writer.apply(&filled, &same(&made)).await.unwrap();
            is_written.set(true);
        };
        let asking = async {
            while !is_written.get() {
                accepted(reader.ask(std::slice::from_ref(&secret)).await.remove(&secret.key).unwrap());
            }
        };
        tokio::join!(writing, asking);
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn equal_quantity_in_a_non_canonical_notation_causes_a_field_conflict() {
    let space = Space::new("quantity");
    let set = |cpu: &str| {
        let container =
            json!({ "name": "c", "image": "localhost/pause:1", "resources": { "requests": { "cpu": cpu } } });
        let template =
            json!({ "metadata": { "labels": { "a": "b" } }, "spec": { "containers": [container] } });
        let spec = json!({ "serviceName": "x", "replicas": 0, "selector": { "matchLabels": { "a": "b" } }, "template": template });
        space.object(Kind::StatefulSet, "orders", json!({ "spec": spec }))
    };
    space.kubectl_with(&set("1000m").body, &["apply", "--server-side", "--field-manager=painter"]);
    // The server keeps the canonical form, and compares what is sent with that.
    match ask(&set("1000m")).await {
        DryRun::Conflict { conflicts, forced } => {
            says(&format!("{conflicts:?}"), &["requests.cpu", "painter"]);
            accepted(*forced);
        }
        other => panic!("{other:?}"),
    }
    let object = accepted(ask(&set("1")).await);
    let cpu = "/spec/template/spec/containers/0/resources/requests/cpu";
    assert_eq!(object.body.pointer(cpu), Some(&json!("1")));
}

/// Another manager uses another notation, here the plain number of bytes.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn quantity_that_another_field_manager_set_is_sent_in_its_notation_to_avoid_a_conflict() {
    let space = Space::new("spelling");
    let desired = space.stack();
    let mut theirs = desired.stateful_set.clone();
    let limit = "/spec/template/spec/containers/0/resources/limits/memory";
    *theirs.body.pointer_mut(limit).expect("a limit") = json!("5368709120");
    space.kubectl_with(&theirs.body, &["apply", "--server-side", "--field-manager=painter"]);
    let conflicts = async |object: &Object| match ask(object).await {
        DryRun::Conflict { conflicts, .. } => format!("{conflicts:?}"),
        other => panic!("{other:?}"),
    };
    says(&conflicts(&desired.stateful_set).await, &["limits.memory", "painter"]);
    let live = live(&cluster().await.reader(), &desired).await.unwrap();
    // The only conflict left is the list in which the server sets defaults.
    let left = conflicts(&adjust_to_live(&desired, &live).stateful_set).await;
    says(&left, &["volumeClaimTemplates"]);
    assert!(!left.contains("memory"), "{left}");
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_of_a_pod_reports_when_it_violates_a_quota_or_pod_security() {
    let space = Space::new("quota");
    let pod = space.pod("probe");
    let fine = eventually("the service account", async || match ask(&pod).await {
        DryRun::Failed(_) | DryRun::Rejected { .. } => None,
        other => Some(other),
    });
    assert_matches!(fine.await, DryRun::Accepted { .. });
    space.kubectl(&["create", "quota", "small", "--hard=pods=0"]);
    let over = async || match ask(&pod).await {
        DryRun::Accepted { .. } => None,
        other => Some(other),
    };
    rejected(eventually("the quota", over).await, &["exceeded quota: small", "pods=1"]);
    space.kubectl(&["delete", "quota", "small"]);

    let label = "pod-security.kubernetes.io/enforce=restricted";
    kubectl(&["label", "namespace", &space.namespace, label]);
    let below = async || match ask(&pod).await {
        DryRun::Rejected { message, .. } if message.contains("quota") => None,
        DryRun::Accepted { .. } => None,
        other => Some(other),
    };
    rejected(eventually("the standard", below).await, &["restricted", "runAsNonRoot"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_result_includes_admission_warnings() {
    let space = Space::new("warning");
    kubectl(&["label", "namespace", &space.namespace, "pod-security.kubernetes.io/warn=restricted"]);
    let pod = space.pod("probe");
    let warned = async || match ask(&pod).await {
        DryRun::Accepted { warnings, .. } if !warnings.is_empty() => Some(warnings.join("\n")),
        _ => None,
    };
    let text = eventually("a warning", warned).await;
    says(&text, &["would violate PodSecurity \"restricted:latest\"", "(container \"pause\" must set"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn a_missing_namespace_is_distinguished_from_one_that_is_being_deleted() {
    let missing = Space::unmade("missing");
    assert_eq!(ask(&missing.config("red")).await, DryRun::NamespaceMissing);
    assert_eq!(ask(&missing.pod("probe")).await, DryRun::NamespaceMissing);

    let going = Space::new("going");
    going.hang();
    let dry_run = ask(&going.config("red")).await;
    let Lookup::Found(live) = cluster().await.reader().object(&going.stack().namespace.key).await else {
        panic!("it is still there")
    };
    going.let_go();
    rejected(dry_run, &["is being deleted", &going.namespace]);
    assert_eq!(live.body["status"]["phase"], "Terminating");
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn dry_run_distinguishes_a_policy_denial_from_an_unreachable_webhook() {
    let space = Space::new("policy");
    let here = json!({ "matchLabels": { "kubernetes.io/metadata.name": space.namespace } });
    let rules = json!([{ "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"] }]);
    let name = format!("{}.example.test", space.namespace);
    let policy = json!({ "apiVersion": "v1", "kind": "List", "items": [
        { "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": { "name": name },
          "spec": { "failurePolicy": "Fail", "matchConstraints": { "namespaceSelector": here, "resourceRules": rules },
            "validations": [{ "expression": "false", "message": "User \"you\" cannot paint", "reason": "Forbidden" }] } },
        { "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": { "name": name },
          "spec": { "policyName": name, "validationActions": ["Deny"] } },
    ] });
    let policy = ClusterWide::new(&space, "policy.json", &policy);
    rejected(until_not_accepted(&space.config("red")).await, &["cannot paint"]);
    drop(policy);

    let webhook = json!({ "name": name, "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Fail",
        "timeoutSeconds": 2, "namespaceSelector": here, "rules": rules, "clientConfig": { "url": "https://127.0.0.1:1/nobody" } });
    let webhook = json!({ "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
        "metadata": { "name": name }, "webhooks": [webhook] });
    let _webhook = ClusterWide::new(&space, "webhook.json", &webhook);
    let dead = eventually("the webhook is asked", async || match ask(&space.config("red")).await {
        DryRun::Accepted { .. } | DryRun::Rejected { .. } => None,
        other => Some(other),
    });
    let owner = format!("webhook `{name}` of `ValidatingWebhookConfiguration/{name}` does not answer");
    failed(dead.await, &["failed calling webhook", &owner]);
}

async fn until_not_accepted(object: &Object) -> DryRun {
    eventually("it is refused", async || match ask(object).await {
        DryRun::Accepted { .. } => None,
        other => Some(other),
    })
    .await
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn reads_and_dry_runs_report_each_missing_permission() {
    let space = Space::new("nobody");
    let reader = space.nobody().await.reader();
    let denied = live(&reader, &space.stack()).await.unwrap();
    assert!(
        denied.rights.len() > 20 && denied.rights.iter().all(|right| !right.allowed),
        "{:?}",
        denied.rights
    );
    let verbs = |resource: &str| {
        let of = denied.rights.iter().filter(|right| right.resource == resource);
        of.map(|right| right.verb.as_str()).collect::<Vec<_>>()
    };
    assert_eq!(verbs("pods/portforward"), ["get", "create"]);
    for (key, found) in &denied.objects {
        let Lookup::Failed(reason) = found else { panic!("{key}: {found:?}") };
        says(reason, &[&format!("cannot get resource \"{}\"", key.kind.plural())]);
    }
    assert_matches!(&denied.pods, Lookup::Failed(reason) if reason.contains("cannot list resource \"pods\""));
    assert_matches!(&denied.journal, Lookup::Failed(_));
    assert_matches!(&denied.revisions, Fetched::Failed(reason) if reason.contains("controllerrevisions"));

    let object = space.config("red");
    let dry_runs = reader.ask(std::slice::from_ref(&object)).await;
    failed(dry_runs[&object.key].clone(), &["cannot patch resource \"configmaps\""]);
    let secret = space.object(Kind::Secret, "keys", json!({ "type": "Opaque" }));
    let dry_runs = reader.ask(std::slice::from_ref(&secret)).await;
    failed(dry_runs[&secret.key].clone(), &["secrets"]);

    let admin = live(&cluster().await.reader(), &space.stack()).await.unwrap();
    assert!(admin.rights.iter().all(|right| right.allowed));
    assert!(admin.objects.values().filter(|found| found.is_absent()).count() == admin.objects.len() - 1);
}
