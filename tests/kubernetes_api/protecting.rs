//! Tests the admission policies in `deploy/protect.yaml`, which let only this tool scale a stack below its
//! quorum.

use std::process::{Command, Stdio};

use etcdctl_stack::{
    clients::kubernetes::Expect,
    desired::STACK_LABEL,
    value::object::{Kind, Object},
    world::observed::Conflict,
};
use serde_json::{Value, json};

use crate::space::{ClusterWide, Space, cluster, eventually, same, says};

/// As the file's example names it.
const ADOPTED: &str = "my-adopted-etcd";

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn protection_policy_lets_only_this_tool_scale_below_quorum() {
    let space = Space::new("protect");
    let writer = cluster().await.writer();
    let stack = space.stack().stateful_set.body;
    let (labels, theirs) = (&stack["metadata"]["labels"], json!({ "app": "etcd" }));
    let ours = |replicas| set(&space, "orders", labels, &stack["spec"]["selector"]["matchLabels"], replicas);
    let stored = writer.apply(&ours(7), &Expect::Absent).await.expect("a new StatefulSet");
    let similar = json!({ format!("not-{STACK_LABEL}"): "orders" });
    for other in [
        set(&space, ADOPTED, labels, &theirs, 3),
        set(&space, "similar", &similar, &similar, 3),
        set(&space, "unlabelled", &Value::Null, &theirs, 3),
    ] {
        space.kubectl_with(&other.body, &["create"]);
    }

    let _policies = ClusterWide::new(&space, "protect.json", &narrowed(&space));
    for name in ["orders", ADOPTED] {
        let probe = ["scale", "statefulset", name, "--replicas=0", "--dry-run=server"];
        eventually("the policy is obeyed", async || attempt(&space, &probe).err()).await;
    }
    let scale = |name, to: u8| attempt(&space, &["scale", "statefulset", name, &format!("--replicas={to}")]);
    let patch = |name, to: u8| {
        let patch = json!({ "spec": { "replicas": to } }).to_string();
        attempt(&space, &["patch", "statefulset", name, "-p", &patch])
    };

    assert_eq!(scale("orders", 5), Ok(()));
    refuses(scale("orders", 2), "5 to 2");
    assert_eq!(patch("orders", 3), Ok(()));
    for name in ["orders", ADOPTED] {
        refuses(scale(name, 1), "3 to 1");
        refuses(scale(name, 0), "3 to 0");
        refuses(patch(name, 1), "3 to 1");
    }
    refuses(attempt(&space, &["edit", "statefulset", "orders"]), "3 to 1");
    let file = space.file("one.json", &ours(1).body.to_string()).display().to_string();
    refuses(attempt(&space, &["apply", "-f", &file]), "3 to 1");
    refuses(attempt(&space, &["apply", "--server-side", "--force-conflicts", "-f", &file]), "3 to 1");
    assert_eq!((scale("similar", 0), scale("unlabelled", 0)), (Ok(()), Ok(())));
    assert_eq!((patch("similar", 3), patch("unlabelled", 3)), (Ok(()), Ok(())));
    assert_eq!((patch("similar", 0), patch("unlabelled", 0)), (Ok(()), Ok(())));

    // The tool: a dry-run and a forced apply as with `--take`, then a plain apply.
    let take = [Conflict { field: "spec.replicas".to_owned(), manager: "kubectl-patch".to_owned() }];
    writer.apply_taking(&ours(1), &same(&stored), &take).await.expect("it may shrink");
    writer.apply(&ours(0), &same(&stored)).await.expect("it may hibernate");
    assert_eq!((scale("orders", 0), scale("orders", 1)), (Ok(()), Ok(())));
    refuses(scale("orders", 0), "1 to 0");
    writer.delete(&stored.key, stored.uid().expect("a UID")).await.expect("it may destroy");
}

/// The shipped file under names of this test, for its namespace alone.
fn narrowed(space: &Space) -> Value {
    let text = include_str!("../../deploy/protect.yaml")
        .replace("etcdctl-stack-protect", &space.namespace)
        .replace("etcd-orders", &space.namespace);
    let mut list: Value = serde_saphyr::from_str(&text).expect("YAML");
    for item in list["items"].as_array_mut().expect("a list") {
        if item["kind"] == "ValidatingAdmissionPolicy" {
            item["spec"]["matchConstraints"]["namespaceSelector"] =
                json!({ "matchLabels": { "kubernetes.io/metadata.name": space.namespace } });
        }
    }
    list
}

/// A StatefulSet whose pods never get a node.
fn set(space: &Space, name: &str, labels: &Value, selector: &Value, replicas: u8) -> Object {
    let mut pod = space.pod(name).body["spec"].clone();
    pod["schedulingGates"] = json!([{ "name": "example.test/never" }]);
    let spec = json!({
        "replicas": replicas,
        "serviceName": name,
        "selector": { "matchLabels": selector },
        "template": { "metadata": { "labels": selector }, "spec": pod },
    });
    space.object(Kind::StatefulSet, name, json!({ "labels": labels, "spec": spec }))
}

/// Runs kubectl, with an editor that turns three replicas into one. The error is what it said.
fn attempt(space: &Space, arguments: &[&str]) -> Result<(), String> {
    // A refused edit leaves a copy behind.
    let copies = tempfile::tempdir().expect("a folder");
    let mut kubectl = Command::new("kubectl");
    kubectl.args(["-n", &space.namespace]).args(arguments).stdin(Stdio::null());
    kubectl.env("KUBE_EDITOR", "sed -i.old 's/replicas: 3/replicas: 1/'").env("TMPDIR", copies.path());
    let ended = kubectl.output().expect("kubectl is on PATH");
    if ended.status.success() { Ok(()) } else { Err(String::from_utf8_lossy(&ended.stderr).into_owned()) }
}

#[track_caller]
fn refuses(attempt: Result<(), String>, change: &str) {
    let said = attempt.expect_err("must be refused");
    says(&said, &[&format!("scaling from {change} would stop etcd"), "`etcdctl-stack apply FILE`"]);
}
