//! What the dry-run of a StatefulSet does not check and is therefore checked
//! separately, and values that it invents.

use std::collections::BTreeSet;

use etcdctl_stack::{
    clients::kubernetes::Cluster,
    desired::{CLUSTER_ID, Desired, STACK_LABEL, desired},
    plan::{Intent, Plan},
    stack::parse_and_check,
    value::object::Kind,
    world::observed::{Lookup, Observed, Proposal},
};
use serde_json::json;

use crate::space::{ClusterWide, Space, cluster, eventually, kubectl, live, observed, planned, says};

/// The plan once it is blocked by this, although the StatefulSet alone is
/// accepted.
async fn stopped(desired: &Desired, code: &str) -> (Observed, Plan) {
    let stops = async || {
        let (observed, plan) = observed(desired, &Intent::default()).await;
        plan.blocked.iter().any(|blocked| blocked.code == code).then_some((observed, plan))
    };
    let (observed, plan) = eventually(code, stops).await;
    let set = &observed.proposals[&desired.names.stateful_set()];
    assert!(matches!(set, Proposal::Accepted { .. }), "{code}: {set:?}");
    (observed, plan)
}

async fn reason(desired: &Desired, code: &str) -> String {
    let blocked = stopped(desired, code).await.1.blocked;
    blocked.into_iter().find(|blocked| blocked.code == code).expect("it stops for that").reason
}

/// Waits for the default ServiceAccount, without which pods cannot be checked.
async fn with_account(space: &Space) {
    let account = async || space.kubectl(&["get", "serviceaccounts", "-o", "name"]).contains("default");
    eventually("the service account", async || account().await.then_some(())).await;
}

const HOST: &str = "[[pod.extra_volumes]]\nname = \"host\"\nhostPath = { path = \"/tmp\" }\n";

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn a_plan_is_blocked_if_pods_or_claims_are_refused_although_the_stateful_set_is_not() {
    let space = Space::new("pods");
    with_account(&space).await;
    assert_eq!(planned(&space.stack(), &Intent::default()).await.blocked, []);
    let class = space.stack_with("[placement]\npriority_class = \"nobody-made-this\"\n");
    says(&reason(&class, "plan::pod_refused").await, &["no PriorityClass with name nobody-made-this"]);

    kubectl(&["label", "namespace", &space.namespace, "pod-security.kubernetes.io/enforce=baseline"]);
    let host = space.stack_with(HOST);
    says(&reason(&host, "plan::pod_refused").await, &["violates PodSecurity \"baseline:latest\"", "host"]);

    let limits = json!([{ "type": "PersistentVolumeClaim", "max": { "storage": "1Gi" } }]);
    let range = json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "small" }, "spec": { "limits": limits } });
    space.kubectl_with(&range, &["create"]);
    let claim = reason(&space.stack(), "plan::claim_refused").await;
    says(&claim, &["maximum storage usage per PersistentVolumeClaim is 1Gi"]);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn the_longest_name_of_a_stack_fits_every_object() {
    let space = Space::new("long");
    let text = format!(
        "[stack]\nname = \"{}\"\nnamespace = \"{}\"\n[inherited]\nlabels = {{ app = \"long\" }}\n\
         [maintenance]\ndefragment = \"0 3 * * *\"\n\
         [backup]\nbucket = \"s3://backups\"\nschedule = \"0 2 * * *\"\nimage = \"localhost/tool:1\"\n",
        "a".repeat(52),
        space.namespace
    );
    let stack = desired(&parse_and_check("long.toml", &text).unwrap().stack);
    let (observed, _) = observed(&stack, &Intent::default()).await;
    for key in [stack.names.backup(), stack.names.defragment()] {
        assert!(observed.proposals.contains_key(&key), "{key}");
    }
    for (key, proposal) in &observed.proposals {
        assert!(matches!(proposal, Proposal::Accepted { .. }), "{key}: {proposal:?}");
    }
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn a_command_in_a_pod_needs_every_permission_that_an_adoption_checks() {
    let space = Space::new("exec");
    space.kubectl(&["create", "role", "exec", "--verb=create", "--resource=pods/exec"]);
    space.kubectl(&["create", "rolebinding", "exec", "--role=exec", "--user=creator"]);
    let options = space.kubeconfig(|config| config["users"][0]["user"]["as"] = json!("creator"));
    let cluster = Cluster::connect(&options).await.unwrap();
    let granted = async || {
        let all = cluster.reader().permissions_to_adopt(&space.stack().names).await.unwrap();
        let exec = all.into_iter().filter(|one| one.resource == "pods/exec");
        let exec: Vec<_> = exec.map(|one| (one.verb, one.allowed)).collect();
        exec.iter().any(|one| one.1).then_some(exec)
    };
    assert_eq!(eventually("the role", granted).await, [("get".into(), false), ("create".into(), true)]);
    let refused = cluster.writer().run_in(&space.key(Kind::Pod, "orders-0"), "etcd", "true").await;
    says(&refused.unwrap_err().to_string(), &["cannot get resource \"pods/exec\""]);
}

/// The server cannot check an object in a namespace that does not exist.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn without_its_namespace_a_plan_only_predicts() {
    let space = Space::unmade("predicting");
    let confidences = async || {
        let plan = planned(&space.stack(), &Intent::default()).await;
        let all: BTreeSet<_> = plan.changes.iter().map(|change| format!("{:?}", change.confidence)).collect();
        (plan.changes.len(), all)
    };
    let (count, all) = confidences().await;
    assert_eq!(all, ["Predicted".to_owned()].into());
    kubectl(&["create", "namespace", &space.namespace]);
    assert_eq!(confidences().await, (count - 1, ["Verified".to_owned()].into()));
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn only_the_plan_objects_to_a_missing_storage_class() {
    let space = Space::new("no-class");
    with_account(&space).await;
    let desired = space.stack_with("[storage]\nclass = \"nobody-made-this\"\n");
    let (observed, plan) = stopped(&desired, "plan::storage_class").await;
    let accepted = |proposal: &Proposal| matches!(proposal, Proposal::Accepted { .. });
    assert!(
        observed.proposals.contains_key(&desired.claim.as_ref().expect("one").key)
            && observed.proposals.values().all(accepted)
    );
    assert_eq!(plan.blocked.len(), 1, "{:?}", plan.blocked);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn warnings_of_admission_about_a_stateful_set_are_in_the_plan() {
    let space = Space::new("warned");
    kubectl(&["label", "namespace", &space.namespace, "pod-security.kubernetes.io/warn=baseline"]);
    let desired = space.stack_with(HOST);
    let key = desired.names.stateful_set().to_string();
    let warned = async || {
        let plan = planned(&desired, &Intent::default()).await;
        plan.warnings.into_iter().find(|warning| warning.contains(&key))
    };
    says(&eventually("a warning", warned).await, &["would violate PodSecurity", "hostPath"]);
}

/// UIDs, times, addresses and ports of objects that do not exist yet.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn values_that_a_dry_run_invents_are_not_part_of_the_approval() {
    let space = Space::new("made-up");
    with_account(&space).await;
    let desired = space.stack_with("[service]\ntype = \"NodePort\"\n");
    let (first, plan) = observed(&desired, &Intent::default()).await;
    let (second, again) = observed(&desired, &Intent::default()).await;
    let stored = |observed: &Observed| {
        observed.proposals[&desired.names.client_service()].stored().expect("an answer").clone()
    };
    assert_ne!(stored(&first).uid(), stored(&second).uid());
    assert!(plan.digest.is_some() && plan.digest == again.digest, "{:?}, {:?}", plan.digest, again.digest);

    // The stored object has different values than the dry-run.
    let service = &desired.client_service;
    let made = cluster().await.writer().create(service).await.expect("a new Service");
    assert_ne!(made.uid(), stored(&first).uid());
    assert_ne!(made.body["spec"]["clusterIP"], stored(&first).body["spec"]["clusterIP"]);
    let shown = plan.changes.iter().filter(|change| change.key.kind == Kind::Service);
    let fields: Vec<_> = shown.flat_map(|change| &change.fields).collect();
    assert!(fields.is_empty(), "{fields:?}");
}

/// By their claims, which we are allowed to list anyway.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn other_stacks_in_the_namespace_are_found_by_their_data() {
    let space = Space::new("stacks");
    let claim = |name: &str, stack: &str, cluster: Option<&str>| {
        json!({
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": { "name": name, "labels": { STACK_LABEL: stack }, "annotations": { CLUSTER_ID: cluster.unwrap_or_default() } },
            "spec": { "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Mi" } } },
        })
    };
    for one in [
        claim("data-payments-0", "payments", Some("c1")),
        claim("data-payments-1", "payments", Some("c1")),
        claim("data-orders-0", "orders", Some("c2")),
        claim("data-empty-0", "empty", None),
    ] {
        space.kubectl_with(&one, &["create"]);
    }
    let live = live(&cluster().await.reader(), &space.stack()).await.expect("a cluster that answers");
    assert_eq!(live.neighbours.stacks, [("payments".to_owned(), 2)].into());
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn provisioned_volumes_are_read_or_reported_as_unread() {
    let space = Space::new("provisioned");
    let (name, rbac) = (&space.namespace, "rbac.authorization.k8s.io");
    let metadata = json!({ "name": name });
    let items = json!([
        { "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": metadata, "provisioner": "example.test/disk" },
        { "apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": {
            "storageClassName": name, "capacity": { "storage": "8Gi" }, "accessModes": ["ReadWriteOnce"],
            "csi": { "driver": "example.test", "volumeHandle": name },
            "claimRef": { "namespace": name, "name": "data" },
        } },
        { "apiVersion": format!("{rbac}/v1"), "kind": "ClusterRole", "metadata": metadata,
          "rules": [{ "apiGroups": ["storage.k8s.io"], "resources": ["storageclasses"], "verbs": ["list"] }] },
        { "apiVersion": format!("{rbac}/v1"), "kind": "ClusterRoleBinding", "metadata": metadata,
          "roleRef": { "apiGroup": rbac, "kind": "ClusterRole", "name": name },
          "subjects": [{ "kind": "ServiceAccount", "namespace": name, "name": "nobody" }] },
    ]);
    let _all =
        ClusterWide::new(&space, "all.json", &json!({ "apiVersion": "v1", "kind": "List", "items": items }));
    let stack = space.stack_with(&format!("[storage]\nclass = \"{name}\"\n"));
    let read = cluster().await.reader().volumes(&stack).await.expect("an answer");
    assert!(matches!(read.found().map(Vec::as_slice), Some([only]) if only.on_demand), "{read:?}");
    let (reader, unread) =
        (space.nobody().await.reader(), Lookup::Failed("not allowed to list volumes".into()));
    eventually("only volumes are unread", async || {
        reader.volumes(&stack).await.ok().filter(|read| *read == unread)
    })
    .await;
}
